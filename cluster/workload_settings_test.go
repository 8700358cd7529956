package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// A settingsWorkload is a client that changes every setting of two teams that the model does not cover.
// Agents come and go, hold leases, and are released and removed. Groups and inboxes change, and turns are
// refunded. The responses are ignored, and the log is checked against invariants that hold in any order.
type settingsWorkload struct {
	*simulation
	rng      *rand.Rand
	requests int
}

const settingsAgents = 6

func (u *settingsWorkload) run(load context.Context) {
	for _, c := range u.setupCommands() {
		u.send(c)
	}
	for ; load.Err() == nil; sleep(load, time.Duration(u.rng.IntN(400))*time.Millisecond) {
		u.send(u.randomCommand())
	}
}

// send proposes a command once, through any node. Half of the random commands are rejected, and some never
// get a response.
func (u *settingsWorkload) send(c fsm.Command) {
	u.requests++
	attempt, cancel := context.WithTimeout(u.ctx, time.Second)
	defer cancel()
	_, _, _ = u.randomLiveNode(u.rng).group.Propose(attempt, newItem(c, fmt.Sprintf("upheaval-%d", u.requests)))
}

func (u *settingsWorkload) setupCommands() (list []fsm.Command) {
	for i := range settingsAgents {
		list = append(list, u.putAgent(i))
	}
	return append(list, u.randomGroup(), u.randomTeam("h2"), u.randomTeam("h1"), u.randomInbox())
}

func (u *settingsWorkload) randomAgentID() store.AgentID {
	return store.AgentID(fmt.Sprintf("h%d", u.rng.IntN(settingsAgents)))
}

func (u *settingsWorkload) putAgent(i int) fsm.Command {
	id := store.AgentID(fmt.Sprintf("h%d", i))
	c := fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version}
	if u.rng.IntN(2) == 0 {
		c.Languages = []string{"es"}
	}
	return c
}

func (u *settingsWorkload) randomGroup() fsm.Command {
	c := fsm.PutGroup{ID: "hg", Name: "Group"}
	for i := range settingsAgents {
		if u.rng.IntN(2) == 0 {
			c.Members = append(c.Members, fsm.ListedAgent{Agent: store.AgentID(fmt.Sprintf("h%d", i))})
		}
	}
	return c
}

// randomTeam generates a team that falls back to the other team, or to one agent, if nobody is available.
func (u *settingsWorkload) randomTeam(id store.TeamID) fsm.Command {
	one := func(words ...string) string { return words[u.rng.IntN(len(words))] }
	dwell, soon := uint32(u.rng.IntN(3)), uint32(u.rng.IntN(20))
	rotation := &store.RotationSettings{Strategy: one("round_robin", "least_open"), Order: one("name", "list", "least_recently_assigned"),
		OnReturn: one("wait_turn", "next"), ExcludeTags: []string{"spam"}}
	if id == "h1" && u.rng.IntN(2) == 0 {
		rotation.Fallback = &store.FallbackSettings{To: "team", Team: "h2", AfterSeconds: &soon,
			Then: &store.FallbackSettings{To: "agent", Agent: u.randomAgentID(), AfterSeconds: &soon}}
	}
	return fsm.PutTeam{ID: id, Name: "Team", Members: []fsm.TeamMember{{Group: "hg"}}, Rotation: rotation,
		WhenAway: one("keep", "next_message", "at_once"), DwellSeconds: &dwell}
}

func (u *settingsWorkload) randomInbox() fsm.Command {
	c := fsm.PutInbox{ID: "hi", Name: "Inbox", Assignment: fsm.InboxAssignment{Mode: "rotation",
		Team: store.TeamID(fmt.Sprintf("h%d", 1+u.rng.IntN(2))), WhenOwnerAbsent: []string{"reassign", "keep", "wait"}[u.rng.IntN(3)], LastAssignee: u.rng.IntN(2) == 0}}
	if u.rng.IntN(2) == 0 {
		c.Access = []fsm.RosterEntry{{Group: "hg"}, {Agent: u.randomAgentID()}}
	}
	return c
}

func (u *settingsWorkload) randomCommand() fsm.Command {
	seconds := uint32(10 + u.rng.IntN(20))
	ahead := func() string {
		return time.Now().Add(time.Duration(1+u.rng.IntN(60)) * time.Second).UTC().Format(time.RFC3339)
	}
	switch u.rng.IntN(20) {
	case 0:
		return u.putAgent(u.rng.IntN(settingsAgents))
	case 1:
		return u.randomGroup()
	case 2:
		return u.randomTeam(store.TeamID(fmt.Sprintf("h%d", 1+u.rng.IntN(2))))
	case 3:
		return u.randomInbox()
	case 4:
		return fsm.DeleteAgent{ID: u.randomAgentID(), Conversations: []string{"requeue", "keep"}[u.rng.IntN(2)]}
	case 5:
		return fsm.DeleteTeam{ID: store.TeamID(fmt.Sprintf("h%d", 1+u.rng.IntN(2)))}
	case 6:
		return fsm.ReleaseAgent{Agent: u.randomAgentID(), To: "requeue", Until: ahead()}
	case 7:
		return fsm.PutPresence{Agent: u.randomAgentID(), Status: "away", From: ahead()}
	case 8, 9:
		return fsm.PutPresence{Agent: u.randomAgentID(), Status: "available", LeaseSeconds: &seconds}
	case 10:
		return fsm.PutPresence{Agent: u.randomAgentID(), Status: []string{"available", "away", "in_break"}[u.rng.IntN(3)]}
	case 11:
		return fsm.RenewPresence{Agents: []store.AgentID{"h0", "h1", "h2"}}
	case 12:
		return fsm.PutContact{ID: "hp", Name: "Contact", Addresses: []string{"+1"}, Owner: u.randomAgentID()}
	case 13:
		return fsm.DeleteContactOwner{Contact: "hp"}
	case 14:
		return u.randomConversationCommand()
	default:
		return u.randomMessage()
	}
}

func (u *settingsWorkload) randomMessage() fsm.Command {
	c := fsm.ReceiveMessage{Inbox: "hi", ID: fmt.Sprint(u.requests), From: store.Sender{Address: fmt.Sprintf("+%d", 1+u.rng.IntN(9))},
		MintedContact: store.ContactID(fmt.Sprintf("hc%d", u.requests)), MintedID: store.ConversationID(fmt.Sprintf("hm%d", u.requests))}
	switch u.rng.IntN(5) {
	case 0:
		c.Tags = []string{"spam"}
	case 1:
		c.Requires = &store.Requirement{Language: "es"}
	}
	return c
}

// randomConversationCommand does something to one of the settingsWorkload's own conversations.
func (u *settingsWorkload) randomConversationCommand() fsm.Command {
	state := u.randomLiveNode(u.rng).group.Latest()
	inbox, _ := state.Inboxes.ByID("hi")
	for c := range state.Conversations.Descend(store.ConversationHandle(1) << 62) {
		if c.Inbox != inbox.Handle || u.rng.IntN(3) == 0 {
			continue
		}
		switch u.rng.IntN(3) {
		case 0:
			return fsm.CloseConversation{Conversation: c.ID}
		case 1:
			return fsm.DeleteTag{Conversation: c.ID, Tag: "spam"}
		}
		for rec := range state.Records.From(store.RecordID{Index: state.Index / 2}) {
			if rec.Conversation == c.Handle && rec.Decision != nil && rec.Decision.Turn {
				return fsm.RefundDecision{Decision: rec.ID.String()}
			}
		}
	}
	return u.randomMessage()
}

// checkAgentRemovals checks that nothing is assigned to a removed agent, that every chore has finished, and
// that no conversation waits in a queue that nobody serves.
func checkAgentRemovals(s *store.State) (removals, rerouted int, violations []string) {
	removed := map[store.AgentHandle]bool{}
	for rec := range s.Records.From(store.RecordID{}) {
		switch rec.Event {
		case store.AgentRemoved:
			removed[rec.Agent] = true
			removals++
		case store.AgentChanged:
			delete(removed, rec.Agent)
		}
		switch d := rec.Decision; {
		case d == nil:
		case removed[d.Assignee]:
			violations = append(violations, fmt.Sprintf("record %s: %s gives to an agent who was removed", rec.ID, d.Kind))
		case d.Trigger == store.AgentRemoved || d.Trigger == store.AgentReleased || d.Trigger == store.TeamRemoved:
			rerouted++
		}
	}
	for agent := range removed {
		for team := range s.Members.TeamsOf(agent) {
			violations = append(violations, fmt.Sprintf("agent %d was removed and is in team %d", agent, team))
		}
	}
	if n := s.Jobs.Len(); n > 0 {
		violations = append(violations, fmt.Sprintf("%d chores have not ended", n))
	}
	for q := range s.Queues.All() {
		if team, _ := s.Teams.Get(q.Team); team.Removed {
			violations = append(violations, fmt.Sprintf("%d conversations wait in team %s, which was removed", q.Waiting, team.ID))
		}
	}
	return removals, rerouted, violations
}
