package store

import (
	"cmp"
	"iter"
	"slices"
	"strings"
)

// RuleID and RuleHandle identify a rule, and RunHandle identifies one run.
type (
	RuleID     string
	RuleHandle uint32
	RunHandle  uint64
)

// A Rule runs steps when its trigger fires and its conditions are met. Edits change the draft,
// which has no effect until it is published. Publishing is atomic.
//
// Read rule.go (the row) first, then rule_body.go (the definition), condition.go, rule_match.go
// (matching), rule_run.go (runs, which can span many entries) and the files for the kinds of step.
type Rule struct {
	Handle   RuleHandle `cbor:"1,keyasint"`
	ID       RuleID     `cbor:"2,keyasint"`
	Name     string     `cbor:"3,keyasint"`
	Position uint32     `cbor:"4,keyasint"` // evaluation order, lowest first
	State    RuleState  `cbor:"5,keyasint,omitempty"`
	Draft    RuleBody   `cbor:"6,keyasint"`
	Version  uint64     `cbor:"7,keyasint,omitempty"` // published version: the Seq at which it was published; 0: never published
	Live     *RuleBody  `cbor:"8,keyasint,omitempty"` // the published body, kept while paused; never modified in place
	Revision uint64     `cbor:"9,keyasint"`           // Seq of the last change
	Removed  bool       `cbor:"10,keyasint,omitempty"`

	// ReadsThousands is set when the rule is created. Older rules read 1.000 as 1, and keep that meaning when they are edited.
	ReadsThousands bool `cbor:"310,keyasint,omitempty" since:"17"`
}

// A RuleState is the publication state of a rule.
type RuleState uint8

const (
	RuleDraft     RuleState = iota // never published
	RulePublished                  // the published version is active
	RulePaused                     // starts no new runs; existing runs continue
)

// RuleStateNames holds the API names of the values, indexed by their stored numbers.
var RuleStateNames = []string{"draft", "published", "paused"}

func (r RuleState) String() string { return enumName(RuleStateNames, int(r)) }

// Rules is the table of rules.
type Rules struct {
	NamedTable[RuleID, RuleHandle, Rule]
	Order Index[RuleOrderKey, Rule] // all rules that are not removed
	Live  Index[RuleOrderKey, Rule] // published rules, by trigger

	byScope     Index[RuleOrderKey, Rule] // published rules, by trigger and inbox or team
	byThreshold Index[RuleOrderKey, Rule] // published rules, by trigger and hours, with ForSeconds as the position

	configuration *ConfigurationVersion
}

// A RuleOrderKey is a key in the indexes of rules by their order of evaluation.
type RuleOrderKey struct {
	on       string // the trigger, and whatever else the index groups by; empty in Rules.Order
	Position uint32
	Handle   RuleHandle
}

func (p RuleOrderKey) compare(other RuleOrderKey) int {
	return cmp.Or(strings.Compare(p.on, other.on), cmp.Compare(p.Position, other.Position), cmp.Compare(p.Handle, other.Handle))
}

func newRules() Rules {
	return Rules{
		newSoftDeleteTable(func(r *Rule) (RuleID, RuleHandle) { return r.ID, r.Handle }, func(r *Rule) bool { return r.Removed }),
		newIndex(ruleOrderKeys, func(r *Rule) (RuleOrderKey, bool) { return RuleOrderKey{"", r.Position, r.Handle}, !r.Removed }),
		newIndex(ruleOrderKeys, func(r *Rule) (RuleOrderKey, bool) {
			if !r.isPublished() {
				return RuleOrderKey{}, false
			}
			return RuleOrderKey{r.Live.On.On, r.Position, r.Handle}, true
		}),
		newIndex(ruleOrderKeys, (*Rule).scopeKey),
		newIndex(ruleOrderKeys, (*Rule).thresholdKey),
		nil,
	}
}

func (t Rules) clone() Rules {
	return Rules{cloneNamedTable(t.NamedTable), cloneIndex(t.Order), cloneIndex(t.Live), cloneIndex(t.byScope), cloneIndex(t.byThreshold), nil}
}

// Put stores row under its handle.
func (t Rules) Put(row Rule) {
	old := t.put(row.Handle, &row)
	t.Order.reindex(old, &row)
	t.Live.reindex(old, &row)
	t.byScope.reindex(old, &row)
	t.byThreshold.reindex(old, &row)
	t.configuration.renew()
}

// Count returns the number of rules that are not removed.
func (t Rules) Count() int { return t.Order.Len() }

// InOrder yields all rules in evaluation order.
func (t Rules) InOrder() iter.Seq[Rule] { return t.inIndexOrder(t.Order, "") }

// PublishedFor yields the published rules for a trigger, in evaluation order.
func (t Rules) PublishedFor(trigger string) iter.Seq[Rule] { return t.inIndexOrder(t.Live, trigger) }

func (t Rules) inIndexOrder(index Index[RuleOrderKey, Rule], on string) iter.Seq[Rule] {
	return func(yield func(Rule) bool) {
		for key := range index.From(RuleOrderKey{on: on}) {
			if key.on != on {
				return
			}
			if row, ok := t.Get(key.Handle); ok && !yield(row) {
				return
			}
		}
	}
}

// A RuleVersion is a published version of a rule. It is kept while it is the current version or a
// run still uses it.
type RuleVersion struct {
	Rule    RuleHandle `cbor:"1,keyasint"`
	Version uint64     `cbor:"2,keyasint"`
	Body    RuleBody   `cbor:"3,keyasint"`

	// Publisher limits the conversations that the version runs on; nil: no limit. See rule_publish.go.
	Publisher *TokenScope `cbor:"4,keyasint,omitempty" since:"6"`
}

// A RuleVersionKey identifies a published version of a rule.
type RuleVersionKey struct {
	Rule    RuleHandle
	Version uint64
}

// RuleVersions is the table of published versions.
type RuleVersions struct {
	Table[RuleVersionKey, RuleVersion]
}

func newRuleVersions() RuleVersions { return RuleVersions{newTable[RuleVersion](ruleVersionKeys)} }

func (t RuleVersions) clone() RuleVersions { return RuleVersions{cloneTable(t.Table)} }

// Put stores row under its rule and number.
func (t RuleVersions) Put(row RuleVersion) { t.set(RuleVersionKey{row.Rule, row.Version}, &row) }

// Delete removes a published version.
func (t RuleVersions) Delete(rule RuleHandle, version uint64) {
	t.Remove(RuleVersionKey{rule, version})
}

// Has reports whether a published version is still stored.
func (t RuleVersions) Has(rule RuleHandle, version uint64) bool {
	_, ok := t.Get(RuleVersionKey{rule, version})
	return ok
}

// HasTrigger reports whether any published rule has the trigger.
func (t Rules) HasTrigger(trigger string) bool {
	if t.Live.Len() == 0 {
		return false
	}
	key, ok := t.Live.Next(RuleOrderKey{on: trigger})
	return ok && key.on == trigger
}

// AwaitsRule reports whether c is waiting for a rule to assign it.
func (c *Conversation) AwaitsRule() bool {
	return c.Assignment.State == StateManual && c.Assignment.Cause == CauseRule
}

// A UnmatchedRule is a published rule that was evaluated and did not match.
type UnmatchedRule struct {
	_      struct{} `cbor:",toarray"`
	Rule   RuleHandle
	Failed string // JSON pointer of the first condition that failed
}

// ManualDecisions records when people last decided about a conversation, so that running rules do not
// override them. The newest decision is not enough: a run can wait for days, and other decisions
// may follow the person's.
type ManualDecisions struct {
	ManualSeq      uint64 `cbor:"36,keyasint,omitempty"` // Seq of a person's last change to the assignment or status
	PrioritizedSeq uint64 `cbor:"37,keyasint,omitempty"` // Seq of a person's last change to the priority
	RuleSnoozes    uint8  `cbor:"38,keyasint,omitempty"` // consecutive snoozes by rules with no other activity

	// These describe the customer's wait; here they fill padding. WithBot is set while a bot has an open conversation,
	// because an index cannot ask for the assignee's kind. For the others, see Conversation.SetWaitStart.
	WithBot       bool   `cbor:"253,keyasint,omitempty" since:"13"`
	WaitStartLow  uint16 `cbor:"254,keyasint,omitempty" since:"13"`
	WaitStartHigh uint32 `cbor:"255,keyasint,omitempty" since:"13"`
}

// After yields the rules that come after the given place and handle in evaluation order.
func (t Rules) After(position uint32, handle RuleHandle) iter.Seq[Rule] {
	return func(yield func(Rule) bool) {
		for row := range t.InOrder() {
			if (RuleOrderKey{"", row.Position, row.Handle}).compare(RuleOrderKey{"", position, handle}) > 0 && !yield(row) {
				return
			}
		}
	}
}

// A triggerKind lists the filters that a trigger accepts.
type triggerKind struct {
	on      string
	members []string // allowed filters
	needs   []string // required filters
}

// triggerKinds lists all triggers. Their names are stored and must never change.
var triggerKinds = []triggerKind{
	{OnOpened, []string{"inbox", "team", "include_reopened"}, nil},
	{OnFirstInbound, []string{"inbox", "team"}, nil},
	{OnReply, []string{"inbox", "team"}, nil},
	{OnClosed, []string{"inbox", "team"}, nil},
	{OnReopened, []string{"inbox", "team"}, nil},
	{OnTagApplied, []string{"inbox", "team", "tag"}, nil},
	{OnTagRemoved, []string{"inbox", "team", "tag"}, nil},
	{OnFieldChanged, []string{"field"}, nil},
	{OnContactQualified, nil, nil},
	{OnFormSubmitted, []string{"inbox", "form"}, nil},
	{OnNoReply, []string{"inbox", "team", "for_seconds", "hours"}, []string{"for_seconds"}},
	{OnCustomerSilent, []string{"inbox", "team", "for_seconds", "hours"}, []string{"for_seconds"}},
	{OnRule, nil, nil},
	{OnPresence, []string{"inbox", "team", "status"}, nil},
	{OnScheduleOpened, []string{"inbox", "team", "schedule"}, []string{"schedule"}},
	{OnScheduleClosed, []string{"inbox", "team", "schedule"}, []string{"schedule"}},
	{OnShiftEnded, []string{"inbox", "team", "schedule", "shift"}, []string{"schedule"}},
}

// TriggerNames returns the names of all triggers.
func TriggerNames() []string {
	names := make([]string, 0, len(triggerKinds))
	for _, kind := range triggerKinds {
		names = append(names, kind.on)
	}
	return names
}

// check validates a trigger without consulting the state.
func (t Trigger) check(check *Validator, pointer string) {
	at := slices.IndexFunc(triggerKinds, func(k triggerKind) bool { return k.on == t.On })
	switch {
	case t.On == "":
		check.Add(pointer+"/on", "required", "a trigger is required: one of %s", strings.Join(TriggerNames(), ", "))
		return
	case at < 0:
		addUnknownNameError(check, pointer+"/on", t.On, TriggerNames())
		return
	}
	kind := triggerKinds[at]
	for _, member := range t.filters() {
		mine := slices.Contains(kind.members, member.name)
		switch {
		case member.set && !mine && len(kind.members) == 0:
			check.Add(pointer+"/"+member.name, "unexpected", "the trigger %s takes no filters; omit this field", t.On)
		case member.set && !mine:
			check.Add(pointer+"/"+member.name, "unexpected", "the trigger %s can be filtered only by %s", t.On, strings.Join(kind.members, ", "))
		case member.set || !slices.Contains(kind.needs, member.name):
		case member.name == "for_seconds":
			check.Add(pointer+"/"+member.name, "required", "the trigger %s requires the number of seconds without a reply (at least 1)", t.On)
		default:
			check.Add(pointer+"/"+member.name, "required", "the trigger %s requires the id of a %s", t.On, member.name)
		}
		if member.set && member.isID {
			check.CheckID(pointer+"/"+member.name, member.id)
		}
	}
	if t.Status != "" && !slices.Contains(presenceStatuses, t.Status) {
		addUnknownNameError(check, pointer+"/status", t.Status, presenceStatuses)
	}
	if t.ForSeconds > MaxSeconds {
		check.Add(pointer+"/for_seconds", "out_of_range", "%d is out of range; use 1 to %d (30 days)", t.ForSeconds, MaxSeconds)
	}
	if (t.On == OnScheduleOpened || t.On == OnScheduleClosed) && t.Inbox == "" && t.Team == "" {
		check.Add(pointer, "required", "a team or an inbox is required to select the conversations")
	}
}

// A triggerFilter is one filter field of a Trigger.
type triggerFilter struct {
	name string
	set  bool
	isID bool
	id   string
}

func (t Trigger) filters() []triggerFilter {
	id := func(name, id string) triggerFilter { return triggerFilter{name, id != "", true, id} }
	return []triggerFilter{
		id("inbox", string(t.Inbox)), id("team", string(t.Team)), id("tag", t.Tag), id("field", t.Field), id("form", t.Form),
		id("schedule", string(t.Schedule)), id("shift", t.Shift),
		{"status", t.Status != "", false, ""}, {"for_seconds", t.ForSeconds != 0, false, ""},
		id("hours", t.Hours), {"include_reopened", t.IncludeReopened, false, ""},
	}
}

// UnmatchedFilter is the part of missed that checks the conversation. ok is false if there is none.
func (t Trigger) UnmatchedFilter(s *State, c *Conversation, ok bool) string {
	switch {
	case t.Inbox != "" && !(ok && t.matchesInbox(s, c)):
		return "inbox"
	case t.Team != "" && !(ok && t.matchesTeam(s, c)):
		return "team"
	case t.ForSeconds != 0 && !(ok && t.hasWaitedLongEnough(s, c)):
		return "for_seconds"
	default:
		return ""
	}
}

// matchesInbox reports whether c is in the trigger's inbox or, for reply_to_outbound, has its replies
// routed there.
func (t Trigger) matchesInbox(s *State, c *Conversation) bool {
	inbox, ok := s.Inboxes.ByID(t.Inbox)
	return ok && (c.Inbox == inbox.Handle || t.On == OnReply && c.RepliesTo.Inbox == inbox.Handle)
}

// matchesTeam is like matchesInbox, for the trigger's team.
func (t Trigger) matchesTeam(s *State, c *Conversation) bool {
	team, ok := s.Teams.ByID(t.Team)
	return ok && (c.Assignment.Team == team.Handle || t.On == OnReply && c.RepliesTo.Team == team.Handle)
}

// hasWaitedLongEnough reports whether the customer has waited for a reply, or been silent, for at least
// ForSeconds.
func (t Trigger) hasWaitedLongEnough(s *State, c *Conversation) bool {
	on, since := c.CurrentWait()
	return since != 0 && on == t.On && s.DeadlineOnClock(c, t.Clock(s), since, int64(t.ForSeconds)*1000) <= s.NowMs
}
