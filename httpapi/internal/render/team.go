package render

import "github.com/rondohq/rondo/fsm/store"

// RevisionNumber returns the revision for the ETag.
func (v TeamView) RevisionNumber() uint64 { return v.Revision }

// RowsRead returns the number of other rows that were read to build the view.
func (v TeamView) RowsRead() int { return len(v.Seats) }

// A TeamView is a team and its assignment settings.
type TeamView struct {
	ID      store.TeamID     `json:"id"`
	Name    string           `json:"name"`
	Members []teamMemberView `json:"members"` // The agents and groups, in the order listed.
	Seats   []*string        `json:"seats"`   // The ids of all agents in the team, with groups expanded and duplicates removed.

	Supervisors []listedAgentView `json:"supervisors"` // The team's supervisors.
	SelfJoin    bool              `json:"self_join"`   // Whether agents can join and leave the team themselves.
	ShowTurns   bool              `json:"show_turns"`  // Whether members can see their own turns.
	Rotation    rotationConfig    `json:"rotation"`
	Revision    uint64            `json:"revision"` // Increases with every change to this resource.

	teamRules
	teamLimits
	store.PlainTeamSettings

	Warnings []WarningView `json:"warnings,omitempty"` // Warnings about the change, and settings without effect. Omitted if empty.
}

// teamRules are a team's settings for absences, transfers, customer messages and escalations.
type teamRules struct {
	WhenAway     string `json:"when_away"`     // What happens to the open conversations of a member who goes away.
	DwellSeconds int64  `json:"dwell_seconds"` // How long a member must have been available again before being picked.

	UnassignOnClose bool `json:"unassign_on_close"` // Whether closing a conversation unassigns it.
	// Whether the team assigns new conversations by rotation. If false, they wait for manual
	// assignment, and conversations that are already queued stay queued.
	AutoAssign bool `json:"auto_assign"`
	// How long a conversation can be held (manually unassigned) before `conversation.held_alert`
	// is emitted. 0 disables the alert.
	HeldAlertSeconds int64 `json:"held_alert_seconds"`
	// The template of the message for the customer when a conversation gets a new assignee; null
	// for no message.
	AssignmentMessage *string `json:"assignment_message"`

	// Up to 10 escalation steps, which run independently. Steps that are due at the same time
	// run in list order, except that `supervisors` precedes `next`. Only `next` succeeds more than
	// once before there is a reply or a person makes a decision.
	Escalations []escalationView `json:"escalations"`

	// The target for replies, unless a conversation's inbox has its own; null for none.
	ServiceLevel *serviceLevelView `json:"service_level"`
}

// teamLimits are a team's limits per member.
type teamLimits struct {
	// The number of open conversations from this team at which an agent gets no more
	// automatically. A manual assignment can exceed it, with a warning.
	Capacity capacityView `json:"capacity"`
	// The rate limit or quota on automatic assignments per member; null for no limit.
	Rate *rateView `json:"rate"`
	// How long an agent gets no automatic assignments after one of their conversations in this team is closed.
	WrapUpSeconds int64 `json:"wrap_up_seconds"`
	// The time zone in which the periods of `rate` and of the `fewest_given` strategy begin; null for UTC.
	TimeZone *string `json:"time_zone"`
}

// A rotationConfig is the settings of a team's rotation.
type rotationConfig struct {
	Strategy string `json:"strategy"` // How the next agent is chosen.
	Order    string `json:"order"`    // Whether the ring is ordered by name or by the member list.
	// What a returning member gets. `wait_turn`: their normal turn. `next`: the next
	// conversation they are eligible for, once.
	OnReturn string `json:"on_return"`
	// Which open conversations count for `least_open`: all the agent's (`overall`), those in
	// this `team`, or those in the conversation's `inbox`.
	LeastOpenBy     string       `json:"least_open_by"`
	RespectCapacity bool         `json:"respect_capacity"` // If false, the rotation ignores members' capacity.
	ExcludeTags     []string     `json:"exclude_tags"`     // Conversations with any of these tags are left for manual assignment.
	AssignTo        string       `json:"assign_to"`        // Which presence statuses are eligible for a turn.
	Per             string       `json:"per"`              // Whether there is one ring per team or per inbox.
	Fallback        fallbackView `json:"fallback"`
	// How many queued conversations a returning member gets at once; 0 for no limit.
	DrainBurst           uint32 `json:"drain_burst"`
	DrainIntervalSeconds int64  `json:"drain_interval_seconds"` // The interval between those batches.
	AlertAfterSeconds    int64  `json:"alert_after_seconds"`    // The working time before `queue.alert`. 0 disables the alert.
	// How long the agent has to accept an offer, from 5 to 3600 seconds. 0 assigns conversations
	// directly, without an offer.
	OfferSeconds int64 `json:"offer_seconds"`
	// The delay before a new round of offers, if no eligible agent accepted and there is no
	// fallback.
	OfferPauseSeconds int64 `json:"offer_pause_seconds"`
	// After how many expired offers in a row an agent is set to away. 0 means never, and events omit it.
	PauseAfterMissed *uint32 `json:"pause_after_missed,omitempty"`
	Period           string  `json:"period"`       // The calendar period over which `fewest_given` evens out totals.
	CountManual      bool    `json:"count_manual"` // Whether `fewest_given` counts claims and manual assignments.
	CountOwned       bool    `json:"count_owned"`  // Whether `fewest_given` counts assignments to a contact's or account's owner, or to a last assignee.
	MaxCatchUp       uint32  `json:"max_catch_up"` // How many assignments a member can catch up on under `fewest_given`.
}

// A fallbackView is what happens when no member is eligible.
type fallbackView struct {
	// What happens to the conversation: it waits in the queue, appears in the team inbox, or
	// goes to a specific agent or another team.
	To    string  `json:"to"`
	Agent *string `json:"agent"`
	Team  *string `json:"team"`
	// The delay before this step, counted from the previous step.
	AfterSeconds int64         `json:"after_seconds"`
	Then         *fallbackView `json:"then"` // The next step, if this one does not assign the conversation. A chain has at most 8 steps.
}

// A teamMemberView is an agent, or a group that stands for all its members.
type teamMemberView struct {
	Agent *string `json:"agent"` // The agent's id; null for a group.
	Group *string `json:"group"` // The group's id; null for an agent.
	// The member's turns per round of a `weighted` rotation, from 1 to 100. While the same
	// members are eligible, each gets exactly their weight in any run of turns as long as the
	// sum of the weights.
	Weight uint32 `json:"weight"`
}

// ViewTeam renders a team.
func ViewTeam(v *store.State, row store.Team) TeamView {
	now, _ := v.CurrentRevision(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(row.Handle)})
	return ViewTeamWithMembers(v, row, now.Seats)
}

// ViewTeamWithMembers renders a team with the given agents, in list order.
func ViewTeamWithMembers(v *store.State, row store.Team, seats []store.AgentHandle) TeamView {
	names := make([]*string, 0, len(seats))
	var roster store.Roster
	for _, agent := range seats {
		names = append(names, AgentIDOrNull(v, agent))
		roster = append(roster, store.RosterEntry{Agent: agent})
	}
	if row.Roster != nil {
		roster = row.Roster
	}
	return TeamView{ID: row.ID, Name: row.Name, Members: viewTeamMembers(v, row, roster), Seats: names,
		Supervisors: viewListedAgents(v, row.Supervisors), SelfJoin: row.SelfJoin, ShowTurns: row.ShowTurns,
		teamRules: teamRules{
			WhenAway: row.WhenAway.String(), DwellSeconds: row.DwellMs / 1000, UnassignOnClose: row.UnassignOnClose,
			AutoAssign: !row.AutoAssignOff, HeldAlertSeconds: row.HeldAlertSeconds(),
			AssignmentMessage: OrNull(row.Greeting), Escalations: viewEscalations(v, row.Escalations), ServiceLevel: viewServiceLevel(v, row.ServiceLevel),
		},
		teamLimits: viewTeamLimits(v, row), PlainTeamSettings: store.ShowUnsetSettings(row.PlainTeamSettings),
		Rotation: viewRotationConfig(v, row.Rotation), Revision: row.Revision}
}

func viewRotationConfig(v *store.State, r store.Rotation) rotationConfig {
	const msPerSecond = 1000
	return rotationConfig{
		Strategy: r.Strategy.String(), Order: r.Order.String(), AssignTo: r.AssignTo.String(), Per: r.Per.String(),
		LeastOpenBy: r.LeastOpenBy.String(), RespectCapacity: !r.IgnoreCapacity,
		OnReturn: r.OnReturn.String(), ExcludeTags: OrEmpty(r.ExcludeTags), Fallback: viewFallback(v, r.Steps()),
		DrainBurst: r.DrainBurst, DrainIntervalSeconds: r.DrainIntervalMs / msPerSecond, AlertAfterSeconds: r.AlertAfterMs / msPerSecond,
		OfferSeconds: r.OfferMs / msPerSecond, OfferPauseSeconds: r.LapPauseMs() / msPerSecond, PauseAfterMissed: &r.PauseAfterMissed,
		Period: r.Totals.Period().String(), CountManual: !r.Totals.IgnoreManual, CountOwned: !r.Totals.IgnoreOwned, MaxCatchUp: r.Totals.MaxCatchUp(),
	}
}

// viewFallback renders a chain of steps, which must not be empty.
func viewFallback(v *store.State, steps []store.FallbackStep) fallbackView {
	const msPerSecond = 1000
	step := steps[0]
	view := fallbackView{To: step.To.String(), Agent: AgentIDOrNull(v, step.Agent), Team: TeamIDOrNull(v, step.Team), AfterSeconds: step.AfterMs / msPerSecond}
	if len(steps) > 1 {
		then := viewFallback(v, steps[1:])
		view.Then = &then
	}
	return view
}

func viewTeamLimits(v *store.State, row store.Team) teamLimits {
	view := teamLimits{Capacity: viewCapacity(v, row.Capacity), WrapUpSeconds: row.WrapUpMs / 1000}
	if r := row.Rate; r.HasLimits() {
		view.Rate = &rateView{r.Limit, r.WindowMs / 1000, r.Period.String(), viewCapacity(v, store.Capacity{Agents: r.Agents}).Agents}
	}
	if row.Zone != nil {
		view.TimeZone = &row.Zone.Name
	}
	return view
}

func viewTeamMembers(v *store.State, row store.Team, roster store.Roster) []teamMemberView {
	list := make([]teamMemberView, 0, len(roster))
	for i, p := range ViewRoster(v, roster) {
		list = append(list, teamMemberView{p.Agent, p.Group, row.WeightOf(roster[i])})
	}
	return list
}
