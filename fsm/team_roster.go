package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A RosterEntry is an agent, or a group that stands for all its members. Set exactly one of
// `agent` and `group`.
type RosterEntry struct {
	// The id of an agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint,omitempty"`
	// The id of a group.
	Group store.GroupID `json:"group" cbor:"2,keyasint,omitempty"`
}

// checkRoster validates a roster without consulting the state. Duplicate entries are errors.
func checkRoster(c *store.Validator, pointer string, entries []RosterEntry, limit int) {
	if len(entries) > limit {
		c.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(entries), limit)
		return
	}
	seen := make(map[RosterEntry]bool, len(entries))
	for i, e := range entries {
		at := fmt.Sprintf("%s/%d", pointer, i)
		switch {
		case e.Agent != "" && e.Group != "":
			c.Add(at, "ambiguous", "specify either an agent or a group, not both")
		case e == (RosterEntry{}):
			c.Add(at, "required", "an agent or a group is required")
		case e.Group != "":
			c.CheckID(at+"/group", string(e.Group))
		default:
			c.CheckID(at+"/agent", string(e.Agent))
		}
		if seen[e] && e != (RosterEntry{}) {
			resourceKind, id := e.kindAndID()
			c.Add(at+"/"+resourceKind, "duplicate", "%s %q is listed twice", resourceKind, store.TruncateText(id))
		}
		seen[e] = true
	}
}

func (e RosterEntry) kindAndID() (resourceKind, id string) {
	if e.Group != "" {
		return "group", string(e.Group)
	}
	return "agent", string(e.Agent)
}

// resolveRoster converts entries to a Roster, and adds unknown references to c.
func resolveRoster(s *store.State, c *store.Validator, pointer string, entries []RosterEntry) store.Roster {
	var roster store.Roster
	for i, e := range entries {
		roster = append(roster, resolveRosterEntry(s, c, pointer, i, e))
	}
	return roster
}

func resolveRosterEntry(s *store.State, c *store.Validator, pointer string, index int, e RosterEntry) store.RosterEntry {
	agent, ok := s.Agents.ByID(e.Agent)
	group, known := s.Groups.ByID(e.Group)
	if !ok && !known {
		kind, id := e.kindAndID()
		c.Add(fmt.Sprintf("%s/%d/%s", pointer, index, kind), "unknown_"+kind, "there is no %s %q; create it first", kind, id)
	}
	return store.RosterEntry{Agent: agent.Handle, Group: group.Handle}
}

// A ListedAgent is an entry in a list that accepts agents but not groups.
type ListedAgent struct {
	// The id of the agent.
	Agent store.AgentID `json:"agent" cbor:"1,keyasint"`
}

func checkAgentList(c *store.Validator, pointer string, list []ListedAgent, limit int) {
	entries := make([]RosterEntry, 0, len(list))
	for _, l := range list {
		entries = append(entries, RosterEntry{Agent: l.Agent})
	}
	checkRoster(c, pointer, entries, limit)
}

func resolveAgentList(s *store.State, c *store.Validator, pointer string, list []ListedAgent) []store.AgentHandle {
	var handles []store.AgentHandle
	for i, l := range list {
		agent, ok := s.Agents.ByID(l.Agent)
		if !ok {
			c.Add(fmt.Sprintf("%s/%d/agent", pointer, i), "unknown_agent", "there is no agent %q; create it first", l.Agent)
		}
		handles = append(handles, agent.Handle)
	}
	return handles
}

// replaceTeamRoster replaces the team old with row, and makes agents, the expansion of roster, its
// members. Remaining members keep their position. If anything changed, it emits the event.
func (tx *Tx) replaceTeamRoster(old, row store.Team, roster store.Roster, agents []store.Agent) store.Team {
	row.Roster = nil
	if roster.HasGroup() {
		row.Roster = roster
	}
	row.Members = uint32(len(agents))
	tx.Jobs.Delete(store.SyncMembersJob(row.Handle))
	if !tx.setMembers(row, old.Rotation.Order, agents) && store.IsSameRow(row, old) {
		return row
	}
	listing := make([]store.AgentHandle, len(agents))
	for i, agent := range agents {
		listing[i] = agent.Handle
	}
	tx.changeTeamListing(row, listing)
	row.Revision = tx.Seq
	tx.legacyUpdateTeamEligibility(row)
	return row
}

// rejectRosterOverLimits checks the membership limits for an expanded roster, before any member is
// added.
func (tx *Tx) rejectRosterOverLimits(team store.Team, roster store.Roster, agents []store.Agent) error {
	if len(agents) > store.MaxMembers {
		return store.Reject(store.TeamFull, "team %q would have %d members; the limit is %d", team.ID, len(agents), store.MaxMembers)
	}
	for _, p := range roster {
		if err := tx.rejectAtTeamsPerGroupLimit(team.Handle, p.Group); err != nil {
			return err
		}
	}
	waiting := len(tx.State.TeamsAwaitingMemberSync()) > 0
	for _, agent := range agents {
		if err := tx.rejectAtTeamLimit(team.Handle, agent, waiting); err != nil {
			return err
		}
	}
	return nil
}

// rejectAtTeamsPerGroupLimit enforces MaxTeamsOfGroup. The limit bounds the cost of changing a group,
// which updates every team that includes it.
func (tx *Tx) rejectAtTeamsPerGroupLimit(team store.TeamHandle, group store.GroupHandle) error {
	if group == 0 {
		return nil
	}
	n := 0
	for other := range tx.Teams.OfGroup(group) {
		if other == team {
			return nil
		}
		n++
	}
	if n >= store.MaxTeamsOfGroup {
		row, _ := tx.Groups.Get(group)
		return store.Reject(store.TooManyTeams, "group %q is already in %d teams, which is the limit; remove it from a team first", row.ID, n)
	}
	return nil
}

// lastPosition returns the position after the last member of a team.
func (tx *Tx) lastPosition(team store.TeamHandle) (position uint32) {
	for s := range tx.Members.Ring(team).After(rotation.Key{}) {
		m, _ := tx.Members.Lookup(team, store.AgentHandle(s.Agent))
		position = max(position, m.Position+1)
	}
	return position
}

// syncMembership updates one agent's seat in a team after they joined or left one of its groups,
// without visiting the other seats. It returns false, having changed nothing, if the whole team
// must be reseated instead.
func (tx *Tx) syncMembership(team store.Team, handle store.AgentHandle) (done bool) {
	byList := team.Rotation.Order == store.OrderList
	if seat, some := store.First(tx.Members.Ring(team.Handle).After(rotation.Key{})); byList && some && len(seat.Rank) == len(store.PositionRank(0)) {
		return false // ranked before feature level 6
	}
	agent, _ := tx.Agents.Get(handle)
	entry := team.Roster.EntryIndexOf(tx.State, handle)
	m, seated := tx.Members.Lookup(team.Handle, handle)
	tx.seatBudget.spent += store.CostOfTeam
	switch {
	case seated && entry < 0:
		team = tx.removeMember(team, handle)
		tx.legacyServeChangedTeam(team)
	case agent.Removed || entry < 0: // a removed agent is about to leave every other list
	case seated:
		return m.Weight == weightOf(tx.State, team, handle) && (!byList || m.Rank == store.RosterRank(entry, agent))
	default:
		tx.addMember(team, agent, entry)
	}
	return true
}

// addMember seats an agent whom the given entry of the team's roster includes.
func (tx *Tx) addMember(team store.Team, agent store.Agent, entry int) {
	listing, rank := membersInListOrder(tx.State, team), store.RosterRank(entry, agent)
	at := indexInListing(tx.State, team, listing, store.NameKey{Key: rank, Handle: agent.Handle})
	if team.Rotation.Order != store.OrderList {
		rank = tx.rankOf(team.Rotation.Order, agent, uint32(at))
	}
	m := tx.newMember(team, agent.Handle)
	m.Rank = rank
	tx.Members.Put(m)
	team.Members++
	tx.seatBudget.moved = agent.Handle
	tx.changeTeamListing(team, slices.Concat(listing[:at], []store.AgentHandle{agent.Handle}, listing[at:]))
	tx.legacyServeGroupMember(team, m, agent)
}

// removeMember removes a seated agent's seat, and stores and returns the team.
func (tx *Tx) removeMember(team store.Team, agent store.AgentHandle) store.Team {
	var listing []store.AgentHandle
	if tx.Has(feature.SeatBudget) {
		listing = slices.DeleteFunc(slices.Clone(membersInListOrder(tx.State, team)), func(h store.AgentHandle) bool { return h == agent })
	}
	tx.deleteMemberRow(team.Handle, agent)
	team.Members--
	tx.seatBudget.moved = agent
	tx.changeTeamListing(team, listing)
	return team
}

// MemberPositions returns a function that gives a member's place in the team's listing, from 0.
func MemberPositions(s *store.State, team store.Team) func(store.Member) uint32 {
	if !s.IgnoresMemberPositions(team) {
		return func(m store.Member) uint32 { return m.Position }
	}
	places := make(map[store.AgentHandle]uint32, team.Members)
	for i, agent := range membersInListOrder(s, team) {
		places[agent] = uint32(i)
	}
	return func(m store.Member) uint32 { return places[m.Agent] }
}

// membersInListOrder returns the seated agents of a stored team, as listed. The caller must not modify
// the slice.
func membersInListOrder(s *store.State, team store.Team) []store.AgentHandle {
	if r, ok := s.Revisions.CurrentAt(store.ResourceRef{Kind: store.ResourceTeam, Handle: uint64(team.Handle)}, s.Seq); ok && len(r.Seats) == int(team.Members) {
		return r.Seats
	}
	return s.MembersInListOrder(team)
}

// indexInListing returns the index at which an agent with a RosterRank belongs in a listing.
func indexInListing(s *store.State, team store.Team, listing []store.AgentHandle, newcomer store.NameKey) int {
	at, _ := slices.BinarySearchFunc(listing, newcomer, func(handle store.AgentHandle, target store.NameKey) int {
		agent, _ := s.Agents.Get(handle)
		return store.NameKey{Key: store.RosterRank(max(0, team.Roster.EntryIndexOf(s, handle)), agent), Handle: handle}.Compare(target)
	})
	return at
}

// changeTeamListing is changeTeam for a caller who knows the new listing, which spares the
// revision a visit to every seat. A nil listing is computed.
func (tx *Tx) changeTeamListing(team store.Team, listing []store.AgentHandle) {
	tx.seatBudget.listed = listing
	tx.changeTeam(team)
	tx.seatBudget.listed = nil
}

// membershipWorkBudget is the work that an entry has done on seats.
type membershipWorkBudget struct {
	spent  int                 // of SeatsPerEntry
	listed []store.AgentHandle // the seats of the team being changed, if known; see changeTeamListing
	moved  store.AgentHandle   // the only agent who joins or leaves that team, if known; see ringOrder

	multipleTeams bool // a group is changing several teams, whose queues may compete for its members
}

func (tx *Tx) isOverMembershipWorkBudget() bool {
	return tx.Has(feature.SeatBudget) && tx.seatBudget.spent >= store.SeatsPerEntry
}

// stepSyncMembersJob is JobSyncMembers. It reads the groups as they are now, so one job covers any
// number of changes.
func (tx *Tx) stepSyncMembersJob(job store.Job) (more bool) {
	if tx.isOverMembershipWorkBudget() || !tx.spendBudgetStep() {
		return false
	}
	tx.Jobs.Delete(job)
	team, _ := tx.Teams.Get(job.Team)
	if team.Roster == nil { // removed since
		return true
	}
	tx.beginTimerWork()
	tx.actor, tx.via = job.Actor, job.Via
	tx.replaceTeamRoster(team, team, team.Roster, store.ExpandRoster(tx.State, team.Roster))
	tx.finishUnitOfWork()
	tx.runRules()
	return true
}
