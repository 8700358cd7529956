package verify

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// An Event is the part of an event from GET /v1/events that the checks read.
type Event struct {
	ID   string    `json:"id"`
	Type string    `json:"type"`
	Time time.Time `json:"time"`
	Data Data      `json:"data"`

	JSON []byte `json:"-"` // the whole event; valid only until the next is read
}

// Data is the payload of an event. Fields that do not apply are empty.
type Data struct {
	Number       uint64 `json:"number"` // 0: before feature level 6, or hidden from the token
	Seq          uint64 `json:"seq"`    // of the command
	Conversation string `json:"conversation"`
	Contact      string `json:"contact"`
	Inbox        string `json:"inbox"`
	Team         string `json:"team"`
	Agent        string `json:"agent"`
	Group        string `json:"group"`
	Status       string `json:"status"`
	Refunds      string `json:"refunds"`
	Actor        string `json:"actor"`
	PlannedBy    string `json:"planned_by"`
	Turns        int    `json:"turns"`
	Outcome      string `json:"outcome"`
	FoundedAt    int    `json:"founded_at_level"`
	FeatureLevel int    `json:"feature_level"`
	Account      string `json:"account"`
	Rule         string `json:"rule"`
	Merged       string `json:"merged"`
	Owner        string `json:"owner"`

	From  time.Time `json:"from"`
	Until time.Time `json:"until"`

	Requires      Requirement    `json:"requires"`
	Routing       *Routing       `json:"routing"`
	Decision      *Decision      `json:"decision"`
	Configuration *Configuration `json:"configuration"`
	Baseline      *Baseline      `json:"baseline"`
	OwnerFrom     *OwnerSource   `json:"owner_from"`
	Escalation    *struct {
		Step int `json:"step"` // from 1
	} `json:"escalation"`
	Proof *struct{} `json:"proof,omitempty"` // nil: unsigned
}

// An OwnerSource is what the cluster says made an agent the owner of an account.
type OwnerSource struct {
	Account   string `json:"account"`   // "": the account is not saved
	Colleague string `json:"colleague"` // "": the saved account names the owner
}

// Routing is the state of a conversation after an event.
type Routing struct {
	Status     string   `json:"status"`
	State      string   `json:"state"`
	Priority   int      `json:"priority"`
	QueuedAt   uint64   `json:"queued_at_seq"`
	Lead       bool     `json:"lead"`
	KeepOpen   bool     `json:"keep_open"`
	ReplyInbox string   `json:"replies_to_inbox"`
	Override   Override `json:"override"`
	Refunded   string   `json:"refunded_restriction"`
	Paused     []string `json:"paused"`
	ChargedMs  int64    `json:"charged_at_ms"`
	FormInbox  string   `json:"form_inbox"`
	Ticket     bool     `json:"ticket"`
}

// closesOnAssignment reports whether the conversation is a lead that needs no slot.
func (r *Routing) closesOnAssignment() bool { return r.Lead && !r.KeepOpen }

// An Override holds the team settings that a rule replaced for one conversation.
type Override struct {
	Strategy     string `json:"strategy"`
	AssignTo     string `json:"assign_to"`
	FewerThan    int    `json:"fewer_than"`
	IgnoreLimits bool   `json:"ignore_limits"`
	OnShift      string `json:"on_shift"`
}

// A Decision is what the cluster says it decided about a conversation.
type Decision struct {
	Kind             string         `json:"kind"`
	Rule             string         `json:"rule"`
	Trigger          string         `json:"trigger"`
	Reason           string         `json:"reason"`
	Restriction      string         `json:"restriction"`
	Undoes           string         `json:"undoes"`
	Assignee         string         `json:"assignee"`
	OfferedTo        string         `json:"offered_to"`
	PreviousAssignee string         `json:"previous_assignee"`
	CursorBefore     string         `json:"cursor_before"`
	CursorAfter      string         `json:"cursor_after"`
	ConsumedTurn     bool           `json:"consumed_turn"`
	Skipped          []Skip         `json:"passed_over"`
	SkipCounts       map[string]int `json:"passed_over_counts"`
	FallbackStep     *int           `json:"fallback_step"`
	Notes            []string       `json:"notes"`
}

// A Skip is a skipped member and the skip reason.
type Skip struct {
	Agent  string `json:"agent"`
	Reason string `json:"reason"`
}

// recipient returns the agent who was assigned or offered the conversation.
func (d *Decision) recipient() string { return cmp.Or(d.Assignee, d.OfferedTo) }

func (d *Decision) hasNote(note string) bool { return slices.Contains(d.Notes, note) }

// advancesRingCursor reports whether the rotation picked the recipient. The turn of an offer is picked when
// the offer is made, not when it is accepted.
func (d *Decision) advancesRingCursor() bool {
	return d.OfferedTo != "" || d.Kind == "rotation" || d.Kind == "least_open" || d.ConsumedTurn && d.Kind != "offer"
}

// usedCredit reports whether the turn was taken on a credit.
func (d *Decision) usedCredit() bool {
	return slices.ContainsFunc(d.Notes, func(note string) bool {
		return note == "returned" || note == "turn_refunded" || note == "turn_credited"
	})
}

// A Configuration is the routing configuration of one team, agent, inbox or group.
type Configuration struct {
	Created bool         `json:"created"`
	Removed bool         `json:"removed"`
	Team    *TeamConfig  `json:"team"`
	Agent   *AgentConfig `json:"agent"`
	Inbox   *InboxConfig `json:"inbox"`
	Group   *struct {
		Members []string `json:"members"`
	} `json:"group"`
}

// A Rate limits the automatic assignments per member in a sliding window or a calendar period.
type Rate struct {
	Limit         int            `json:"limit"`
	WindowSeconds int64          `json:"window_seconds"`
	Period        string         `json:"period"`
	Agents        map[string]int `json:"agents"`
}

func (r Rate) limitFor(agent string) int { return cmp.Or(r.Agents[agent], r.Limit) }

// A Rotation is how a team distributes conversations.
type Rotation struct {
	Strategy             string `json:"strategy"`
	Order                string `json:"order"`
	AssignTo             string `json:"assign_to"`
	Per                  string `json:"per"`
	OnReturn             string `json:"on_return"`
	LeastOpenBy          string `json:"least_open_by"`
	RespectCapacity      bool   `json:"respect_capacity"`
	DrainBurst           int    `json:"drain_burst"`
	DrainIntervalSeconds int64  `json:"drain_interval_seconds"`
	OfferSeconds         int64  `json:"offer_seconds"`
	OfferPauseSeconds    int64  `json:"offer_pause_seconds"`
	PauseAfterMissed     int    `json:"pause_after_missed"`
	Period               string `json:"period"`
	CountManual          bool   `json:"count_manual"`
	CountOwned           bool   `json:"count_owned"`
	MaxCatchUp           int    `json:"max_catch_up"`

	Fallback *Step `json:"fallback"`
}

// A Step is a step of a fallback or an escalation.
type Step struct {
	Agent string `json:"agent"` // "": it names none
	Then  *Step  `json:"then"`  // the next step of a fallback
	Do    string `json:"do"`    // the action of an escalation
}

// A Capacity limits the open conversations per agent. 0 means no limit.
type Capacity struct {
	Open   int            `json:"open"`
	Agents map[string]int `json:"agents"`
}

func (c Capacity) limitFor(agent string) int { return cmp.Or(c.Agents[agent], c.Open) }

// An AgentConfig is an agent's abilities and overall capacity.
type AgentConfig struct {
	Onboarded bool `json:"onboarded"`
	Suspended bool `json:"suspended"`

	NotAdmitted bool     `json:"not_admitted"`
	Languages   []string `json:"languages"`
	Regions     []string `json:"regions"`
	Skills      []string `json:"skills"`
	Limits      Capacity `json:"limits"`

	SkillLevels map[string]int `json:"skill_levels"`
	Removed     bool           `json:"-"` // copied from the Configuration
}

// An InboxConfig is an inbox's lists and capacity.
type InboxConfig struct {
	Mode     string        `json:"mode"`
	Access   []Participant `json:"access"`
	Members  []Participant `json:"members"`
	Capacity Capacity      `json:"capacity"`
	Team     string        `json:"team"`
	Excluded []Participant `json:"excluded"` // only from the turns of Team
}

// A Participant is an agent or a group.
type Participant struct {
	Agent string `json:"agent"`
	Group string `json:"group"`
}

// An EventID is a parsed event id: the index of the log entry, and the event's place in that entry.
type EventID struct{ Index, N uint64 }

// ParseEventID parses an id of the form INDEX.N.
func ParseEventID(text string) (EventID, bool) {
	index, n, _ := strings.Cut(text, ".")
	i, err := strconv.ParseUint(index, 10, 64)
	if err != nil {
		return EventID{}, false
	}
	j, err := strconv.ParseUint(n, 10, 64)
	return EventID{i, j}, err == nil
}

// Compare orders ids as the cluster does.
func (id EventID) Compare(other EventID) int {
	return cmp.Or(cmp.Compare(id.Index, other.Index), cmp.Compare(id.N, other.N))
}
