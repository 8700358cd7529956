package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// PutGroup creates or replaces a group. Changes to its members apply wherever the group is
// listed.
//
// For when teams are updated, see team_roster.go.
type PutGroup struct {
	// The id of the group.
	ID store.GroupID `json:"id" cbor:"1,keyasint"`
	// The display name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The agents in the group, at most 2000.
	Members []ListedAgent `json:"members" cbor:"3,keyasint,omitempty"`
}

// Validate implements Command.
func (c PutGroup) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	check.CheckName("/name", c.Name)
	checkAgentList(&check, "/members", c.Members, store.MaxMembers)
	return check.Err()
}

func (c PutGroup) target(s *store.State) Target {
	row, ok := s.Groups.ByID(c.ID)
	return Target{store.ResourceGroup.String(), string(c.ID), ok, row.Revision, true}
}

func (c PutGroup) apply(tx *Tx) (store.Result, error) {
	var check store.Validator
	members := resolveAgentList(tx.State, &check, "/members", c.Members)
	if err := check.ErrWithReason(store.UnknownReference); err != nil {
		return store.Result{}, err
	}
	old, known := tx.Groups.ByID(c.ID)
	if !known {
		old, _ = tx.Groups.ByIDIncludingRemoved(c.ID)
		if err := tx.State.CheckMaxGroups(); err != nil {
			return store.Result{}, err
		}
	}
	row := old
	row.ID, row.Name, row.Members, row.Removed = c.ID, c.Name, members, false
	if err := tx.rejectAtGroupLimit(row.Handle, members); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectGroupOverLimits(old, row); err != nil {
		return store.Result{}, err
	}

	if row.Handle == 0 {
		row.Handle = store.GroupHandle(tx.NewSmallHandle())
	}
	if !store.IsSameRow(row, old) {
		tx.changeGroup(old, row)
	}
	return store.Result{Created: !known, Subject: store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(row.Handle)}}, nil
}

// findGroupAndAgent looks up a group and an agent.
func (tx *Tx) findGroupAndAgent(group store.GroupID, agent store.AgentID) (store.Group, store.Agent, error) {
	g, ok := tx.Groups.ByID(group)
	if !ok {
		return g, store.Agent{}, store.Reject(store.NotFound, "there is no group %q", group)
	}
	a, ok := tx.Agents.ByID(agent)
	if !ok {
		return g, a, store.Reject(store.NotFound, "there is no agent %q", agent)
	}
	return g, a, nil
}

// PutGroupMember adds one agent to a group, without overwriting concurrent changes to its other
// members.
type PutGroupMember struct {
	// The id of the group.
	Group store.GroupID `json:"group" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c PutGroupMember) Validate() error { return checkGroupMember(c.Group, c.Agent) }

func checkGroupMember(group store.GroupID, agent store.AgentID) error {
	var check store.Validator
	check.CheckID("/group", string(group))
	check.CheckID("/agent", string(agent))
	return check.Err()
}

func (c PutGroupMember) target(s *store.State) Target {
	return groupMemberTarget(s, c.Group, c.Agent, true)
}
func (c DeleteGroupMember) target(s *store.State) Target {
	return groupMemberTarget(s, c.Group, c.Agent, false)
}

// groupMemberTarget returns the Target of a group membership, which has the group's revision.
func groupMemberTarget(s *store.State, group store.GroupID, agent store.AgentID, creates bool) Target {
	g, ok := s.Groups.ByID(group)
	a, known := s.Agents.ByID(agent)
	return Target{"member", string(agent), ok && known && g.Has(a.Handle), g.Revision, creates && ok && known}
}

func (c PutGroupMember) apply(tx *Tx) (store.Result, error) {
	old, agent, err := tx.findGroupAndAgent(c.Group, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	result := store.Result{Subject: store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(old.Handle)}}
	if old.Has(agent.Handle) {
		return result, nil
	}
	if len(old.Members) >= store.MaxMembers {
		return store.Result{}, store.Reject(store.TeamFull, "group %q already has the maximum of %d members", old.ID, len(old.Members))
	}
	row := old
	row.Members = append(slices.Clone(old.Members), agent.Handle)
	if err := tx.rejectAtGroupLimit(row.Handle, []store.AgentHandle{agent.Handle}); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectGroupOverLimits(old, row); err != nil {
		return store.Result{}, err
	}
	tx.changeGroup(old, row)
	result.Created = true
	return result, nil
}

// DeleteGroupMember removes one agent from a group, and from every team that the agent is in
// only through that group. The agent keeps their conversations.
type DeleteGroupMember struct {
	// The id of the group.
	Group store.GroupID `json:"group" cbor:"1,keyasint"`
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"2,keyasint"`
}

// Validate implements Command.
func (c DeleteGroupMember) Validate() error { return checkGroupMember(c.Group, c.Agent) }

func (c DeleteGroupMember) apply(tx *Tx) (store.Result, error) {
	old, agent, err := tx.findGroupAndAgent(c.Group, c.Agent)
	if err != nil {
		return store.Result{}, err
	}
	if !old.Has(agent.Handle) {
		return store.Result{}, store.Reject(store.NotFound, "agent %q is not in group %q", agent.ID, old.ID)
	}
	tx.changeGroup(old, old.WithoutAgent(agent.Handle))
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(old.Handle)}}, nil
}

// DeleteGroup removes a group. It is rejected while a team, inbox or schedule lists the group.
type DeleteGroup struct {
	// The id of the group.
	ID store.GroupID `json:"id" cbor:"1,keyasint"`
}

// Validate implements Command.
func (c DeleteGroup) Validate() error {
	var check store.Validator
	check.CheckID("/id", string(c.ID))
	return check.Err()
}

func (c DeleteGroup) target(s *store.State) Target {
	row, ok := s.Groups.ByID(c.ID)
	return Target{store.ResourceGroup.String(), string(c.ID), ok, row.Revision, false}
}

func (c DeleteGroup) apply(tx *Tx) (store.Result, error) {
	group, ok := tx.Groups.ByID(c.ID)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "there is no group %q", c.ID)
	}
	if err := rejectIfInUse(tx.State, "group", string(c.ID), group.Handle, usesOfGroup); err != nil {
		return store.Result{}, err
	}
	group.Removed, group.Members, group.Revision = true, nil, tx.Seq
	tx.Groups.Put(group)
	tx.emit(store.Record{Event: store.GroupRemoved, Group: group.Handle}, nil)
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceGroup, Handle: uint64(group.Handle)}}, nil
}

// changeGroup stores a changed group, emits the event, and updates the teams and inboxes that
// list it.
func (tx *Tx) changeGroup(old, row store.Group) {
	row.Revision = tx.Seq
	tx.Groups.Put(row)
	tx.emit(store.Record{Event: store.GroupChanged, Group: row.Handle}, nil)
	if !slices.Equal(old.Members, row.Members) {
		moved := slices.Concat(store.AgentsMissingFrom(old.Members, row.Members), store.AgentsMissingFrom(row.Members, old.Members))
		tx.syncTeamsOfGroup(row.Handle, moved)
		tx.legacyServeQueuesAfterGroupChange(row)
		tx.syncPresenceAfterGroupEdit(old, moved)
	}
}

// syncTeamsOfGroup updates the teams of a group that the agents in moved have joined or left.
func (tx *Tx) syncTeamsOfGroup(group store.GroupHandle, moved []store.AgentHandle) {
	budgeted := tx.Has(feature.SeatBudget)
	if budgeted && len(moved) == 0 {
		return // teams list a group's members by name, whatever their order in the group
	}
	teams := slices.Collect(tx.Teams.OfGroup(group))
	tx.seatBudget.multipleTeams = len(teams) > 1
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		switch {
		case tx.isOverMembershipWorkBudget() || tx.State.AwaitsMemberSync(handle):
			tx.startJob(store.SyncMembersJob(handle))
		case budgeted && len(moved) == 1 && tx.syncMembership(team, moved[0]):
		default:
			tx.replaceTeamRoster(team, team, team.Roster, store.ExpandRoster(tx.State, team.Roster))
		}
	}
	tx.seatBudget.multipleTeams = false
	tx.seatBudget.spent += len(moved) // checking their limits is work too
}

// rejectGroupOverLimits rejects a change of a group that would break a limit of teams or seats.
func (tx *Tx) rejectGroupOverLimits(old, changed store.Group) error {
	teams, joining := slices.Collect(tx.Teams.OfGroup(changed.Handle)), store.AgentsMissingFrom(old.Members, changed.Members)
	budgeted := tx.Has(feature.SeatBudget)
	if budgeted && len(joining) == 0 {
		return nil
	}
	exact, more := !tx.State.HasRoomForSeats(len(teams)*len(joining)), 0
	for _, handle := range teams {
		team, _ := tx.Teams.Get(handle)
		roomy := budgeted && int(team.Members)+len(joining) <= store.MaxMembers && !tx.State.AwaitsMemberSync(handle)
		if !exact && (roomy || team.Roster.MaxAgents(tx.State, changed) <= store.MaxMembers) {
			continue
		}
		n := len(team.Roster.EntryIndexes(tx.State, &changed))
		if n > store.MaxMembers {
			return store.Reject(store.TeamFull, "team %q includes group %q and would have %d members; the limit is %d",
				team.ID, changed.ID, n, store.MaxMembers)
		}
		more += n - tx.State.SeatCountAfterSync(team)
	}
	waiting := len(tx.State.TeamsAwaitingMemberSync()) > 0
	for _, handle := range joining {
		has, joins := teamsOfAgent(tx.State, handle, waiting), 0
		if len(has)+len(teams) <= store.MaxTeamsOfAgent {
			continue
		}
		for _, team := range teams {
			if _, member := slices.BinarySearch(has, team); !member {
				joins++
			}
		}
		if joins > 0 && len(has)+joins > store.MaxTeamsOfAgent {
			agent, _ := tx.Agents.Get(handle)
			return store.Reject(store.TooManyTeams, "agent %q is already in %d teams and would join %d more through group %q; the limit is %d",
				agent.ID, len(has), joins, changed.ID, store.MaxTeamsOfAgent)
		}
	}
	return tx.State.CheckMaxSeats(more)
}

// teamsOfAgent returns an agent's teams, sorted. If any team is waiting to be reseated, that
// includes the teams in which the agent is about to get a seat.
func teamsOfAgent(s *store.State, agent store.AgentHandle, waiting bool) []store.TeamHandle {
	teams := slices.Collect(s.Members.TeamsOf(agent))
	if !waiting {
		return teams
	}
	for group := range s.Groups.OfAgent(agent) {
		teams = slices.AppendSeq(teams, s.Teams.OfGroup(group))
	}
	slices.Sort(teams)
	return slices.Compact(teams)
}

// rejectAtGroupLimit enforces MaxGroupsOfAgent. The limit bounds the cost of removing an agent,
// which changes each of their groups.
func (tx *Tx) rejectAtGroupLimit(group store.GroupHandle, agents []store.AgentHandle) error {
	for _, handle := range agents {
		n, member := 0, false
		for other := range tx.Groups.OfAgent(handle) {
			member = member || other == group
			n++
		}
		if !member && n >= store.MaxGroupsOfAgent {
			agent, _ := tx.Agents.Get(handle)
			return store.Reject(store.TooManyGroups, "agent %q is already in %d groups, which is the limit; remove the agent from a group first", agent.ID, n)
		}
	}
	return nil
}
