package render

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// eventRouting is what routing knew about a conversation. It is present, from feature level 6, in
// decisions and in the events that open, close, snooze or reprioritise a conversation, or relax its
// skills.
type eventRouting struct {
	Requires *store.Requirement `json:"requires,omitempty"` // What the assignee must have, including a rule's requirements. Omitted if nothing.
	Routing  *routingView       `json:"routing,omitempty"`  // The conversation's other routing inputs after the event.
}

// A routingView is the state of a conversation after an event, as far as routing depends on it.
// Empty fields are omitted.
type routingView struct {
	Status     string        `json:"status"`                         // The conversation's status.
	State      string        `json:"state,omitempty"`                // The conversation's assignment state.
	Priority   uint8         `json:"priority,omitempty"`             // From 0 to 9.
	QueuedAt   uint64        `json:"queued_at_seq,omitempty"`        // The `seq` that orders it among queued conversations of equal priority.
	Lead       bool          `json:"lead,omitempty"`                 // Whether it is a lead, which counts towards no capacity unless `keep_open` is set.
	KeepOpen   bool          `json:"keep_open,omitempty"`            // Whether it is a lead that stays open until it is worked.
	ReplyInbox *string       `json:"replies_to_inbox,omitempty"`     // The inbox whose lists and ring apply instead of its own.
	Override   *overrideView `json:"override,omitempty"`             // The team settings that a rule replaced for it.
	Refunded   string        `json:"refunded_restriction,omitempty"` // In `turn.refunded`, the `restriction` of the refunded decision.
	// In a turn without `cursor_before`, the members who were ineligible for a reason that begins
	// or ends without an event, such as `drain_allowance`. In other turns, those of them who have a
	// planned skip.
	Paused []store.AgentID `json:"paused,omitempty"`
	// In `turn.refunded` or an undo, when the assignment had counted towards the team's rate limit, in Unix milliseconds.
	ChargedMs int64 `json:"charged_at_ms,omitempty"`
	// For a lead without an inbox, the inbox of its first form, whose access list applies.
	FormInbox *string `json:"form_inbox,omitempty"`
	// Whether it is a ticket whose assignee needs an account. If so, `paused` includes every member to whom `no_account` applies.
	Ticket bool `json:"ticket,omitempty"`
}

// An overrideView is the options of a rule's `assign` step that replace a team's settings.
type overrideView struct {
	Strategy    string  `json:"strategy,omitempty"`      // Replaces the team's `strategy`.
	AssignTo    string  `json:"assign_to,omitempty"`     // Replaces the team's `assign_to`.
	FewerThan   uint32  `json:"fewer_than,omitempty"`    // Only agents with fewer open conversations are eligible.
	IgnoreLimit bool    `json:"ignore_limits,omitempty"` // Whether capacity limits are ignored.
	Schedule    *string `json:"on_shift,omitempty"`      // Only agents on a shift of this schedule are eligible.
}

func viewEventRouting(v *store.State, rec store.Record) (view eventRouting) {
	if !rec.HasRouting() {
		return view
	}
	return viewRouting(v, rec.Routing)
}

func viewRouting(v *store.State, r store.RoutingInputs) (view eventRouting) {
	view.Routing = &routingView{
		Status: r.Status.String(), State: r.State.String(), Priority: r.Priority, QueuedAt: r.QueueSeq,
		Lead: r.Lead, KeepOpen: r.KeepOpen, ReplyInbox: InboxIDOrNull(v, r.ReplyInbox), Refunded: r.Refunded, Paused: agentIDs(v, r.Paused), ChargedMs: r.ChargedMs,
		FormInbox: InboxIDOrNull(v, r.FormInbox), Ticket: r.Ticket != 0 || r.DeskTicket,
	}
	if !r.Requires.IsZero() {
		view.Requires = new(r.Requires)
	}
	if o := r.Override; o != (store.PolicyOverride{}) {
		strategy, assignTo := o.Names()
		view.Routing.Override = &overrideView{strategy, assignTo, o.FewerThan, o.AnyLoad, OrNull(v.Schedules.IDOf(o.Shift))}
	}
	return view
}

// EventVerification is what `rondo verify` needs besides. It is present from feature level 6, and
// only for callers who can see every event: admins and auditors with an unscoped token.
type EventVerification struct {
	Number uint64 `json:"number,omitempty"` // Counts the cluster's events from 1, without gaps.
	// The routing configuration after a change to a team, agent, inbox or group. Omitted if the
	// same command changed the resource again.
	Configuration *eventConfiguration `json:"configuration,omitempty"`
	// In `routing.baseline`, one part of the state of routing.
	Baseline *baselineView `json:"baseline,omitempty"`
	// In the event with number 1, the feature level at which the cluster was created, if that is 7 or higher.
	FoundedAt uint32 `json:"founded_at_level,omitempty"`
	// The active feature level, if it is 10 or higher, in `team.changed`, `rotation.resorted`, `routing.baseline`,
	// `cluster.upgraded` and `outgoing.paused`.
	FeatureLevel uint32 `json:"feature_level,omitempty"`
	// From feature level 9, the owner after `contact.changed`, `contact.merged` or `account.changed`. Omitted if there is none,
	// or the contact is blocked.
	Owner store.AgentID `json:"owner,omitempty"`
	// From feature level 9, what made the assignee the owner in a decision of the kind `account_owner`.
	OwnerFrom *ownerSource `json:"owner_from,omitempty"`
}

// An ownerSource is what makes an agent the owner of an account.
type ownerSource struct {
	Account   store.AccountID `json:"account,omitempty"`   // The id of the saved account. Omitted if the account is not saved.
	Colleague store.ContactID `json:"colleague,omitempty"` // The id of the contact from whom the owner is derived. Omitted if the saved account names the owner.
}

// ViewEventVerification renders the fields of an event that `rondo verify` needs.
func ViewEventVerification(v *store.State, rec store.Record) EventVerification {
	view := EventVerification{Number: rec.Number, Configuration: viewConfiguration(v, rec), Baseline: viewBaseline(v, rec), Owner: v.Agents.IDOf(rec.Owner),
		FeatureLevel: rec.FeatureLevel}
	if d := rec.Decision; d != nil && (d.Account != 0 || d.Colleague != 0) {
		view.OwnerFrom = &ownerSource{v.Accounts.IDOf(d.Account), v.Contacts.IDOf(d.Colleague)}
	}
	if rec.Number == 1 && feature.FoundingLevelInEvents.ActiveAt(v.FoundedAt) {
		view.FoundedAt = v.FoundedAt
	}
	return view
}

// CanSeeEveryEvent reports whether no event, and no configuration in one, is hidden from the caller.
func CanSeeEveryEvent(by fsm.Caller) bool {
	lacks := func(right fsm.Permission) bool { return by.CheckPermission(right) != nil }
	return by.IsUnrestricted() || by.Agent.Handle == 0 && !slices.ContainsFunc([]fsm.Permission{
		"access.read", "agents.read", "cluster.read", "connectors.read", "contacts.read", "conversations.read",
		"groups.read", "inboxes.read", "teams.read", "webhooks.read",
	}, lacks)
}

// An eventConfiguration is the part of a resource's configuration that routing depends on. It
// has no names or other personal data; the revision numbered `seq` has the rest.
type eventConfiguration struct {
	Created bool          `json:"created,omitempty"` // Whether the resource never existed before.
	Removed bool          `json:"removed,omitempty"` // Whether the resource was deleted.
	Team    *teamRouting  `json:"team,omitempty"`
	Agent   *agentRouting `json:"agent,omitempty"`
	Inbox   *inboxRouting `json:"inbox,omitempty"`
	Group   *groupRouting `json:"group,omitempty"`
}

// A teamRouting is a team's routing configuration.
type teamRouting struct {
	Ring     []store.AgentID          `json:"ring"`    // The members, with groups expanded, in the order of the ring.
	Weights  map[store.AgentID]uint32 `json:"weights"` // The weights other than 1, by agent id.
	Rotation rotationConfig           `json:"rotation"`
	teamRules
	teamLimits
	store.PlainTeamSettings
	Offsets []utcOffset `json:"utc_offsets,omitempty"` // The offsets of `time_zone` that the cluster uses, in order.
}

// A utcOffset is the difference between local time and UTC from an instant on.
type utcOffset struct {
	FromMs  int64 `json:"from_ms"` // When the offset takes effect, in Unix milliseconds.
	Seconds int64 `json:"seconds"` // Local time minus UTC.
}

// An agentRouting is an agent's routing configuration.
type agentRouting struct {
	Onboarded bool       `json:"onboarded"` // Whether the agent can take turns.
	Languages []string   `json:"languages"` // The agent's languages.
	Regions   []string   `json:"regions"`   // The agent's regions.
	Skills    []string   `json:"skills"`    // The agent's skills.
	Limits    limitsView `json:"limits"`

	SkillLevels map[string]uint8 `json:"skill_levels,omitempty"` // The levels of the agent's skills. A skill that is not listed has level 1.
	Suspended   bool             `json:"suspended,omitempty"`    // Whether the agent is suspended.
	NotAdmitted bool             `json:"not_admitted,omitempty"` // Whether the identity provider does not admit the agent.
}

// An inboxRouting is an inbox's routing configuration.
type inboxRouting struct {
	Mode     string            `json:"mode"`    // How conversations are assigned.
	Team     *string           `json:"team"`    // The id of the inbox's team.
	Access   []ParticipantView `json:"access"`  // Who can read its conversations. Empty means everyone.
	Members  []ParticipantView `json:"members"` // Who takes turns. Empty means everyone with access.
	Capacity capacityView      `json:"capacity"`

	Excluded []ParticipantView `json:"excluded,omitempty"` // Whom the inbox's own team skips. Omitted if empty.
}

// A groupRouting is a group's routing configuration.
type groupRouting struct {
	Members []store.AgentID `json:"members"` // The ids of the group's agents.
}

// viewConfiguration renders the revision that rec reports, so records need no copy of it.
func viewConfiguration(v *store.State, rec store.Record) *eventConfiguration {
	r, ok := v.Revisions.ForChangeEvent(rec)
	if !ok {
		return nil
	}
	view := viewRevisionConfiguration(v, r)
	if view != nil {
		view.Created = v.Revisions.IsFirst(r)
	}
	return view
}

func viewRevisionConfiguration(v *store.State, r store.Revision) *eventConfiguration {
	switch r.Kind {
	case store.ResourceTeam:
		return decodeConfiguration(r, func(row store.Team) eventConfiguration {
			return eventConfiguration{Removed: row.Removed, Team: viewTeamRouting(v, row, r)}
		})
	case store.ResourceAgent:
		return decodeConfiguration(r, func(row store.Agent) eventConfiguration {
			return eventConfiguration{Removed: row.Removed, Agent: &agentRouting{
				!row.NotOnboarded, OrEmpty(row.Languages), OrEmpty(row.Regions), OrEmpty(row.Skills), viewLimits(row.Limits),
				viewSkillLevels(row), row.Suspended, row.NotAdmitted}}
		})
	case store.ResourceInbox:
		return decodeConfiguration(r, func(row store.Inbox) eventConfiguration {
			return eventConfiguration{Removed: row.Removed, Inbox: &inboxRouting{row.Mode.String(), TeamIDOrNull(v, row.Team),
				ViewRoster(v, row.People.Access), ViewRoster(v, row.People.Members), viewCapacity(v, row.Capacity), ViewRoster(v, row.People.Excluded)}}
		})
	case store.ResourceGroup:
		return decodeConfiguration(r, func(row store.Group) eventConfiguration {
			return eventConfiguration{Removed: row.Removed, Group: &groupRouting{agentIDs(v, row.Members)}}
		})
	default:
		return nil
	}
}

func decodeConfiguration[V any](r store.Revision, view func(V) eventConfiguration) *eventConfiguration {
	row, err := store.DecodeRevisionRow[V](r)
	if err != nil {
		return nil // written by a newer release
	}
	return new(view(row))
}

func viewTeamRouting(v *store.State, row store.Team, r store.Revision) *teamRouting {
	team, weights := ViewTeamWithMembers(v, row, nil), v.WeightsAtRevision(row, r)
	view := &teamRouting{agentIDs(v, r.RingOrder()), map[store.AgentID]uint32{}, team.Rotation, team.teamRules, team.teamLimits, row.PlainTeamSettings, nil}
	if row.Rotation.PauseAfterMissed == 0 {
		view.Rotation.PauseAfterMissed = nil // nodes of older releases send the same event
	}
	if row.Zone != nil {
		for _, o := range row.Zone.Offsets {
			view.Offsets = append(view.Offsets, utcOffset{o.FromMs, int64(o.Seconds)})
		}
	}
	for i, agent := range r.RingOrder() {
		if weights[agent] > 1 {
			view.Weights[view.Ring[i]] = weights[agent]
		}
	}
	return view
}
