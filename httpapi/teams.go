package httpapi

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

var teamResource = resource[store.TeamID, store.TeamHandle, store.Team, teamView, fsm.PutTeam]{
	kind:         store.NounTeam,
	rows:         func(v *store.State) resourceTable[store.TeamID, store.TeamHandle, store.Team] { return v.Teams },
	key:          func(row store.Team) (store.TeamID, store.TeamHandle) { return row.ID, row.Handle },
	view:         viewTeam,
	commandInput: newCommandInput[fsm.PutTeam](),
	setWarnings:  func(view *teamView, warnings []warningView) { view.Warnings = warnings },
	warnOfNew:    warnOfAbsentTeam,
	warnOfRow:    warnOfUnusedPause,
	prepare:      addUTCOffsets,
	viewPast: func(v *store.State, row store.Team, r store.Revision) teamView {
		return viewTeamWithMembers(v, row, r.Seats)
	},
}

var teamRoutes = append([]route{
	{kindWrite, "PUT", "/v1/teams/{id}", "teams.write", nil, teamResource.putAction(), routeDoc{
		id: "putTeam", summary: "Create or replace a team", statuses: okOrCreated,
		description: "However the member list changes, existing members keep their position in the ring, and new members wait for their turn.",
		rejections:  []store.Reason{store.UnknownReference, store.TooManyTeams, store.FallbackCycle, store.LimitReached, store.NotPermitted},
		examplePath: "/v1/teams/sales", exampleBody: `{"name":"Sales","members":[{"agent":"mallory"}],"rotation":{"fallback":{"to":"wait"}}}`,
	}},
	{kindWrite, "PATCH", "/v1/teams/{id}", "teams.write", nil, teamResource.patchAction(), routeDoc{
		id: "patchTeam", summary: "Update a team",
		description: patchText,
		rejections:  []store.Reason{store.UnknownReference, store.TooManyTeams, store.Outdated, store.LimitReached, store.NotPermitted},
		examplePath: "/v1/teams/sales", exampleBody: `{"rotation":{"alert_after_seconds":600}}`,
	}},
	{kindRead, "GET", "/v1/teams/{id}", "teams.read", nil, teamResource.getAction(), routeDoc{
		id: "getTeam", summary: "Get a team",
		examplePath: "/v1/teams/sales",
	}},
	{kindRead, "GET", "/v1/teams", "teams.read", listParameters(), teamResource.listAction(), routeDoc{
		id: "listTeams", summary: "List teams",
		description: "Returns teams sorted by id.",
		examplePath: "/v1/teams",
	}},
	{kindRead, "GET", "/v1/teams/{id}/rotation", "teams.read", []string{"inbox"}, readAction[rotationView](getRotation), routeDoc{
		id: "getRotation", summary: "Get a team's rotation",
		description: "Returns the ring, the agent who had the last turn, the skip reason of each ineligible member, and the next turns.",
		parameters: map[string]parameterDoc{
			"inbox": {"Uses the ring that serves this inbox.", ""},
		},
		examplePath: "/v1/teams/sales/rotation",
	}},
	{kindWrite, "POST", "/v1/teams/{id}/rotation/resort", "teams.write", nil, commandAction[fsm.ResortRotation](teamResource.renderChanged), routeDoc{
		id: "resortRotation", summary: "Re-sort a rotation by name",
		description: "Renaming an agent does not move them in the ring, and `order_stale` shows when the order is out of date. This " +
			"request sorts by the current names. The agent who was next stays next. Rings that are not ordered by name do not change.",
		examplePath: "/v1/teams/sales/rotation/resort",
	}},
	{kindWrite, "POST", "/v1/teams/{id}/rotation/skip", "teams.write", nil, commandAction[fsm.SkipTurn](renderRotation), routeDoc{
		id: "skipTurn", summary: "Skip a member's next turns",
		description: "The member's next turn, or as many as `turns`, goes to the following agent. Until then, the rotation shows them as `skipping`. A " +
			"skip stays pending while they are away. If no one else is eligible, they get the conversation anyway.",
		rejections:  []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/teams/sales/rotation/skip", exampleBody: `{"agent":"mallory","reason":"a long call"}`,
	}},
	{kindWrite, "DELETE", "/v1/teams/{id}/rotation/skip/{agent}", "teams.write", nil, commandAction[fsm.UnskipTurn](renderRotation), routeDoc{
		id: "unskipTurn", summary: "Cancel a member's pending skips",
		rejections: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindWrite, "POST", "/v1/teams/{id}/rotation/credit", "teams.write", nil, commandAction[fsm.CreditTurns](renderRotation), routeDoc{
		id: "creditTurns", summary: "Credit extra turns to a member",
		description: "The member goes first for that many conversations that they are eligible for, within 31 days. Limits and quotas " +
			"still apply. The turns report lists the credit with its reason.",
		rejections:  []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/teams/sales/rotation/credit", exampleBody: `{"agent":"mallory","turns":2,"reason":"two no-shows"}`,
	}},
	{kindWrite, "DELETE", "/v1/teams/{id}/rotation/credit/{agent}", "teams.write", nil, commandAction[fsm.CancelCredits](renderRotation), routeDoc{
		id: "cancelCredits", summary: "Cancel a member's credited turns",
		rejections: []store.Reason{store.NotAMember, store.NotPermitted, store.UpgradeUnfinished},
	}},
	{kindRead, "GET", "/v1/teams/{id}/members/{agent}", "teams.read", nil, readAction[memberView](getMember), routeDoc{
		id: "getMember", summary: "Get a team member",
		examplePath: "/v1/teams/sales/members/mallory",
	}},
	{kindWrite, "PUT", "/v1/teams/{id}/members/{agent}", "teams.write", nil, commandAction[fsm.PutMember](teamResource.renderChanged), routeDoc{
		id: "putMember", summary: "Add a member to a team", statuses: okOrCreated,
		description: "Adds one member without replacing the list, so concurrent edits do not overwrite each other. In a ring ordered by list, the member goes last.",
		rejections:  []store.Reason{store.TeamFull, store.TooManyTeams, store.LimitReached, store.NotPermitted},
		examplePath: "/v1/teams/sales/members/mallory",
	}},
	{kindWrite, "DELETE", "/v1/teams/{id}/members/{agent}", "teams.write", []string{"conversations"}, commandAction[fsm.DeleteMember](teamResource.renderChanged), routeDoc{
		id: "deleteMember", summary: "Remove a member from a team",
		description: "By default the agent keeps their conversations. Other members' turns do not change.",
		rejections:  []store.Reason{store.ThroughGroup, store.NotPermitted},
	}},
	{kindWrite, "DELETE", "/v1/teams/{id}", "teams.write", nil, commandAction[fsm.DeleteTeam](teamResource.renderChanged), routeDoc{
		id: "deleteTeam", summary: "Delete a team",
		description: "Fails while anything routes to the team. Its queued conversations are routed again by their inboxes, and assigned conversations keep their assignee. " + removedText,
		rejections:  []store.Reason{store.InUse, store.NotPermitted},
	}},
}, teamResource.revisable().routes("sales")...)

// addUTCOffsets adds the UTC offsets of the team's time zone to a command.
func addUTCOffsets(a *api, put *fsm.PutTeam) error {
	if put.TimeZone == "" {
		return nil
	}
	zone, err := loadTimeZone("/time_zone", put.TimeZone)
	if err != nil {
		return err
	}
	put.Offsets = hours.Offsets(zone, a.cluster.View(0).NowMs)
	return nil
}

// renderRotation renders the rotation of the team that a command changed.
func renderRotation(d applied) (rotationView, error) {
	row, ok := d.state.Teams.Get(store.TeamHandle(d.Subject.Handle))
	if !ok {
		return rotationView{}, missingSubjectError(d.Subject)
	}
	return viewRotation(d.state, row, 0), nil
}

const removedText = "Returns the deleted resource. Creating one with the same id restores its identity, for both past and future decisions."

func (v teamView) rowsRead() int { return len(v.Seats) }

// A teamView is a team and its assignment settings.
type teamView struct {
	ID      store.TeamID     `json:"id"`
	Name    string           `json:"name"`
	Members []teamMemberView `json:"members"` // The agents and groups, in the order listed.
	Seats   []*string        `json:"seats"`   // The ids of all agents in the team, with groups expanded and duplicates removed.

	Supervisors []listedAgentView `json:"supervisors"` // The team's supervisors.
	SelfJoin    bool              `json:"self_join"`   // Whether agents can join and leave the team themselves.
	Rotation    rotationConfig    `json:"rotation"`
	Revision    uint64            `json:"revision"` // Increases with every change to this resource.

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
	return viewTeamWithMembers(v, row, now.Seats)
}

// viewTeamWithMembers renders a team with the given agents, in list order.
func viewTeamWithMembers(v *store.State, row store.Team, seats []store.AgentHandle) teamView {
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
		Supervisors: viewListedAgents(v, row.Supervisors), SelfJoin: row.SelfJoin,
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

// teamFromPath returns the team named in the path.
func (a *api) teamFromPath(c *request) (*store.State, store.Team, error) {
	v, err := a.readState(c)
	if err != nil {
		return nil, store.Team{}, err
	}
	row, ok := v.Teams.ByID(store.TeamID(c.path["id"]))
	if !ok {
		return nil, row, notFoundError(v, "team", c.path["id"])
	}
	return v, row, nil
}
