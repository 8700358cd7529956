package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

var teams = noun[store.TeamID, store.TeamHandle, store.Team, teamView, fsm.PutTeam]{
	kind:     store.NounTeam,
	rows:     func(v *store.State) table[store.TeamID, store.TeamHandle, store.Team] { return v.Teams },
	key:      func(row store.Team) (store.TeamID, store.TeamHandle) { return row.ID, row.Handle },
	view:     viewTeam,
	input:    inputOf[fsm.PutTeam](),
	warn:     func(view *teamView, warnings []warningView) { view.Warnings = warnings },
	idle:     warnOfAbsentTeam,
	review:   warnOfUnusedPause,
	prepare:  listOffsets,
	viewPast: func(v *store.State, row store.Team, r store.Revision) teamView { return viewTeamOf(v, row, r.Seats) },
}

var teamRoutes = append([]route{
	{writes, "PUT", "/v1/teams/{id}", "teams.write", nil, teams.put(), doc{
		id: "putTeam", summary: "Create or replace a team", answers: okOrCreated,
		about:    "However the member list changes, existing members keep their position in the ring, and new members wait for their turn.",
		refusals: []store.Reason{store.UnknownReference, store.TooManyTeams, store.FallbackCycle, store.LimitReached, store.NotPermitted},
		call:     "/v1/teams/sales", sent: `{"name":"Sales","members":[{"agent":"mallory"}],"rotation":{"fallback":{"to":"wait"}}}`,
	}},
	{writes, "PATCH", "/v1/teams/{id}", "teams.write", nil, teams.patch(), doc{
		id: "patchTeam", summary: "Update a team",
		about:    patchText,
		refusals: []store.Reason{store.UnknownReference, store.TooManyTeams, store.Outdated, store.LimitReached, store.NotPermitted},
		call:     "/v1/teams/sales", sent: `{"rotation":{"alert_after_seconds":600}}`,
	}},
	{reads, "GET", "/v1/teams/{id}", "teams.read", nil, teams.get(), doc{
		id: "getTeam", summary: "Get a team",
		call: "/v1/teams/sales",
	}},
	{reads, "GET", "/v1/teams", "teams.read", listing(), teams.list(), doc{
		id: "listTeams", summary: "List teams",
		about: "Returns teams sorted by id.",
		call:  "/v1/teams",
	}},
	{reads, "GET", "/v1/teams/{id}/rotation", "teams.read", []string{"inbox"}, shows[rotationView](getRotation), doc{
		id: "getRotation", summary: "Get a team's rotation",
		about: "Returns the ring, the agent who had the last turn, the skip reason of each ineligible member, and the next turns.",
		parameters: map[string]parameter{
			"inbox": {"Uses the ring that serves this inbox.", ""},
		},
		call: "/v1/teams/sales/rotation",
	}},
	{writes, "POST", "/v1/teams/{id}/rotation/resort", "teams.write", nil, does[fsm.ResortRotation](teams.changed), doc{
		id: "resortRotation", summary: "Re-sort a rotation by name",
		about: "Renaming an agent does not move them in the ring, and `order_stale` shows when the order is out of date. This " +
			"request sorts by the current names. The agent who was next stays next. Rings that are not ordered by name do not change.",
		call: "/v1/teams/sales/rotation/resort",
	}},
	{writes, "POST", "/v1/teams/{id}/rotation/skip", "teams.write", nil, does[fsm.SkipTurn](ringAfter), doc{
		id: "skipTurn", summary: "Skip a member's next turns",
		about: "The member's next turn, or as many as `turns`, goes to the following agent. Until then, the rotation shows them as `skipping`. A " +
			"skip stays pending while they are away. If no one else is eligible, they get the conversation anyway.",
		refusals: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/teams/sales/rotation/skip", sent: `{"agent":"mallory","reason":"a long call"}`,
	}},
	{writes, "DELETE", "/v1/teams/{id}/rotation/skip/{agent}", "teams.write", nil, does[fsm.UnskipTurn](ringAfter), doc{
		id: "unskipTurn", summary: "Cancel a member's pending skips",
		refusals: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{writes, "POST", "/v1/teams/{id}/rotation/credit", "teams.write", nil, does[fsm.CreditTurns](ringAfter), doc{
		id: "creditTurns", summary: "Credit extra turns to a member",
		about: "The member goes first for that many conversations that they are eligible for, within 31 days. Limits and quotas " +
			"still apply. The turns report lists the credit with its reason.",
		refusals: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		call:     "/v1/teams/sales/rotation/credit", sent: `{"agent":"mallory","turns":2,"reason":"two no-shows"}`,
	}},
	{writes, "DELETE", "/v1/teams/{id}/rotation/credit/{agent}", "teams.write", nil, does[fsm.CancelCredits](ringAfter), doc{
		id: "cancelCredits", summary: "Cancel a member's credited turns",
		refusals: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{reads, "GET", "/v1/teams/{id}/members/{agent}", "teams.read", nil, shows[seatView](getMember), doc{
		id: "getMember", summary: "Get a team member",
		call: "/v1/teams/sales/members/mallory",
	}},
	{writes, "PUT", "/v1/teams/{id}/members/{agent}", "teams.write", nil, does[fsm.PutMember](teams.changed), doc{
		id: "putMember", summary: "Add a member to a team", answers: okOrCreated,
		about:    "Adds one member without replacing the list, so concurrent edits do not overwrite each other. In a ring ordered by list, the member goes last.",
		refusals: []store.Reason{store.TeamFull, store.TooManyTeams, store.LimitReached, store.NotPermitted},
		call:     "/v1/teams/sales/members/mallory",
	}},
	{writes, "DELETE", "/v1/teams/{id}/members/{agent}", "teams.write", []string{"conversations"}, does[fsm.DeleteMember](teams.changed), doc{
		id: "deleteMember", summary: "Remove a member from a team",
		about:    "By default the agent keeps their conversations. Other members' turns do not change.",
		refusals: []store.Reason{store.ThroughGroup, store.NotPermitted},
	}},
	{writes, "DELETE", "/v1/teams/{id}", "teams.write", nil, does[fsm.DeleteTeam](teams.changed), doc{
		id: "deleteTeam", summary: "Delete a team",
		about:    "Fails while anything routes to the team. Its queued conversations are routed again by their inboxes, and assigned conversations keep their assignee. " + removedText,
		refusals: []store.Reason{store.InUse, store.NotPermitted},
	}},
}, teams.revisable().routes("sales")...)

// listOffsets adds the UTC offsets of the team's time zone to a command.
func listOffsets(a *api, put *fsm.PutTeam) error {
	if put.TimeZone == "" {
		return nil
	}
	zone, err := zoneOf("/time_zone", put.TimeZone)
	if err != nil {
		return err
	}
	put.Offsets = hours.Offsets(zone, a.cluster.View(0).NowMs)
	return nil
}

// ringAfter renders the rotation of the team that a command changed.
func ringAfter(d done) (rotationView, error) {
	row, ok := d.view.Teams.Get(store.TeamHandle(d.Subject.Handle))
	if !ok {
		return rotationView{}, errLost(d.Subject)
	}
	return viewRotation(d.view, row, 0), nil
}

const removedText = "Returns the deleted resource. Creating one with the same id restores its identity, for both past and future decisions."

func (v teamView) looked() int { return len(v.Seats) }

// A teamView is a team and its assignment settings.
type teamView struct {
	ID      store.TeamID     `json:"id"`
	Name    string           `json:"name"`
	Members []teamMemberView `json:"members"` // The agents and groups, in the order listed.
	Seats   []*string        `json:"seats"`   // The ids of all agents in the team, with groups expanded and duplicates removed.

	Supervisors []listedView   `json:"supervisors"` // The team's supervisors.
	SelfJoin    bool           `json:"self_join"`   // Whether agents can join and leave the team themselves.
	Rotation    rotationConfig `json:"rotation"`
	Revision    uint64         `json:"revision"` // Increases with every change to this resource.

	teamRules
	teamLimits

	Warnings []warningView `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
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
	// run in list order. Each runs at most once until there is a reply or a person makes a
	// decision.
	Escalations []escalationView `json:"escalations"`

	// The target for replies, unless a conversation's inbox has its own; null for none.
	ServiceLevel *serviceLevelView `json:"service_level"`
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
	AlertAfterSeconds    int64  `json:"alert_after_seconds"`    // How long the oldest conversation can wait before `queue.alert` is emitted. 0 disables the alert.
	// How long the agent has to accept an offer, from 5 to 3600 seconds. 0 assigns conversations
	// directly, without an offer.
	OfferSeconds int64 `json:"offer_seconds"`
	// The delay before a new round of offers, if no eligible agent accepted and there is no
	// fallback.
	OfferPauseSeconds int64 `json:"offer_pause_seconds"`
	// After how many expired offers in a row an agent is set to away. Omitted if never.
	PauseAfterMissed uint32 `json:"pause_after_missed,omitempty"`
	Period           string `json:"period"`       // The calendar period over which `fewest_given` evens out totals.
	CountManual      bool   `json:"count_manual"` // Whether `fewest_given` counts claims and manual assignments.
	CountOwned       bool   `json:"count_owned"`  // Whether `fewest_given` counts assignments to a contact's or account's owner, or to a last assignee.
	MaxCatchUp       uint32 `json:"max_catch_up"` // How many assignments a member can catch up on under `fewest_given`.
}

func viewTeam(v *store.State, row store.Team) teamView {
	now, _ := store.PresentRevision(v, store.Subject{Noun: store.NounTeam, Handle: uint64(row.Handle)})
	return viewTeamOf(v, row, now.Seats)
}

// viewTeamOf renders a team with the given agents, in list order.
func viewTeamOf(v *store.State, row store.Team, seats []store.AgentHandle) teamView {
	names := make([]*string, 0, len(seats))
	var roster store.Roster
	for _, agent := range seats {
		names = append(names, agentName(v, agent))
		roster = append(roster, store.Participant{Agent: agent})
	}
	if row.Roster != nil {
		roster = row.Roster
	}
	return teamView{ID: row.ID, Name: row.Name, Members: viewTeamMembers(v, row, roster), Seats: names,
		Supervisors: viewListed(v, row.Supervisors), SelfJoin: row.SelfJoin,
		teamRules: teamRules{
			WhenAway: row.WhenAway.String(), DwellSeconds: row.DwellMs / 1000, UnassignOnClose: row.UnassignOnClose,
			AutoAssign: !row.ByHand, HeldAlertSeconds: row.HeldAlertSeconds(),
			AssignmentMessage: orNull(row.Greeting), Escalations: viewEscalations(v, row.Escalations), ServiceLevel: viewServiceLevel(v, row.ServiceLevel),
		},
		teamLimits: viewTeamLimits(v, row),
		Rotation:   viewRotationConfig(v, row.Rotation), Revision: row.Revision}
}

func viewRotationConfig(v *store.State, r store.Rotation) rotationConfig {
	const msPerSecond = 1000
	return rotationConfig{
		Strategy: r.Strategy.String(), Order: r.Order.String(), AssignTo: r.AssignTo.String(), Per: r.Per.String(),
		LeastOpenBy: r.LeastOpenBy.String(), RespectCapacity: !r.IgnoreCapacity,
		OnReturn: r.OnReturn.String(), ExcludeTags: orEmpty(r.ExcludeTags), Fallback: viewFallback(v, r.Steps()),
		DrainBurst: r.DrainBurst, DrainIntervalSeconds: r.DrainIntervalMs / msPerSecond, AlertAfterSeconds: r.AlertAfterMs / msPerSecond,
		OfferSeconds: r.OfferMs / msPerSecond, OfferPauseSeconds: r.Pause() / msPerSecond, PauseAfterMissed: r.PauseAfterMissed,
		Period: r.Totals.Period().String(), CountManual: !r.Totals.IgnoreManual, CountOwned: !r.Totals.IgnoreOwned, MaxCatchUp: r.Totals.MaxCatchUp(),
	}
}

// team returns the team named in the path.
func (a *api) team(c *call) (*store.State, store.Team, error) {
	v, err := a.view(c)
	if err != nil {
		return nil, store.Team{}, err
	}
	row, ok := v.Teams.ByID(store.TeamID(c.path["id"]))
	if !ok {
		return nil, row, absent(v, "team", c.path["id"])
	}
	return v, row, nil
}
