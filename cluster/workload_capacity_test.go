package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// A capacityWorkload is a client with two rate-limited teams and constantly changing capacities of agents,
// teams and inboxes. More conversations arrive than may be assigned, so they wait for windows to slide and
// slots to free up, while leaders die and clocks jump. Like a contactWorkload, it retries each command until
// the outcome is known before it sends the next.
type capacityWorkload struct {
	*contactWorkload
	opened int
}

const (
	capacityAgents = 3
	capacityKeys   = 2_000_000 // first request number
)

// capacityRates are the teams' rate limits, which never change.
var capacityRates = []fsm.RateSettings{{Limit: 2, WindowSeconds: 15}, {Limit: 3, WindowSeconds: 11}}

func capacityAgentID(i int) store.AgentID { return store.AgentID(fmt.Sprintf("q%d", i)) }
func capacityTeamID(i int) store.TeamID   { return store.TeamID(fmt.Sprintf("qt%d", i)) }
func capacityInboxID(i int) store.InboxID { return store.InboxID(fmt.Sprintf("qi%d", i)) }
func capacityConversationID(n int) store.ConversationID {
	return store.ConversationID(fmt.Sprintf("qm%d", n))
}
func newCapacityWorkload(s *simulation, seed uint64) *capacityWorkload {
	return &capacityWorkload{contactWorkload: &contactWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 700))}}
}

func (r *capacityWorkload) run(load context.Context) {
	r.requests = capacityKeys
	for i := range capacityAgents {
		r.propose("system:test", r.randomAgent(i))
		r.propose("system:test", fsm.PutPresence{Agent: capacityAgentID(i), Status: "available"})
	}
	r.propose("system:test", fsm.PutContact{ID: "qp", Name: "Contact"})
	for i := range capacityRates {
		r.propose("system:test", r.randomTeam(i))
		r.propose("system:test", r.randomInbox(i))
	}
	for ; load.Err() == nil; sleep(load, time.Duration(r.rng.IntN(1200))*time.Millisecond) {
		if r.rng.IntN(5) < 3 {
			r.openConversations()
			continue
		}
		r.doManualAction()
	}
}

// openConversations opens several conversations at once, each through a different node.
func (r *capacityWorkload) openConversations() {
	var arriving sync.WaitGroup
	for at := range 1 + r.rng.IntN(3) {
		r.opened++
		c := fsm.OpenConversation{MintedID: capacityConversationID(r.opened), Inbox: capacityInboxID(r.rng.IntN(len(capacityRates))), Contact: "qp"}
		arriving.Go(func() { r.proposeVia(at, "connector:test", c, string(c.MintedID)) })
	}
	arriving.Wait()
}

// randomLimit returns no limit, or one low enough to be reached.
func (r *capacityWorkload) randomLimit(of ...uint32) *uint32 {
	if n := of[r.rng.IntN(len(of))]; n > 0 {
		return &n
	}
	return nil
}

func (r *capacityWorkload) randomAgent(i int) fsm.Command {
	id := capacityAgentID(i)
	return fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version,
		Limits: &fsm.LimitSettings{Open: r.randomLimit(0, 0, 4, 6, 9)}}
}

func (r *capacityWorkload) randomCapacity(of ...uint32) *fsm.CapacitySettings {
	c := &fsm.CapacitySettings{Open: r.randomLimit(of...)}
	if n := r.randomLimit(of...); n != nil && r.rng.IntN(2) == 0 {
		c.Agents = map[store.AgentID]uint32{capacityAgentID(1): *n}
	}
	return c
}

func (r *capacityWorkload) randomTeam(i int) fsm.Command {
	team := fsm.PutTeam{ID: capacityTeamID(i), Name: "Rationed", Rate: &capacityRates[i], Capacity: r.randomCapacity(0, 0, 3, 5),
		Rotation: &store.RotationSettings{DrainBurst: new(uint32), Strategy: []string{"round_robin", "least_open", "weighted"}[r.rng.IntN(3)]}}
	for at := i; at < capacityAgents; at++ { // the second team has one member fewer
		team.Members = append(team.Members, fsm.TeamMember{Agent: capacityAgentID(at), Weight: new(uint32(at + 1))})
	}
	return team
}

func (r *capacityWorkload) randomInbox(i int) fsm.Command {
	return fsm.PutInbox{ID: capacityInboxID(i), Name: "Rationed", Capacity: r.randomCapacity(0, 0, 0, 4, 6),
		Assignment: fsm.InboxAssignment{Mode: "rotation", Team: capacityTeamID(i)}}
}

// doManualAction performs a manual action, which ignores capacity and rate limits.
func (r *capacityWorkload) doManualAction() {
	id, who := capacityConversationID(max(1, r.opened-r.rng.IntN(14))), capacityAgentID(r.rng.IntN(capacityAgents))
	principal := principalOf(who)
	switch r.rng.IntN(16) {
	case 0, 1, 2, 3, 4, 5, 6:
		r.propose(principal, fsm.CloseConversation{Conversation: id})
	case 7:
		r.propose(principal, fsm.ClaimConversation{Conversation: id, Agent: who})
	case 8:
		r.propose(principal, fsm.RequeueConversation{Conversation: id})
	case 9:
		r.propose(principal, fsm.TransferConversation{Conversation: id, Team: capacityTeamID(r.rng.IntN(len(capacityRates)))})
	case 10:
		r.propose(principal, fsm.UnassignConversation{Conversation: id})
	case 11, 12:
		r.propose(principal, fsm.PutPresence{Agent: who, Status: []string{"available", "available", "away"}[r.rng.IntN(3)]})
	case 13:
		r.propose("system:test", r.randomAgent(r.rng.IntN(capacityAgents)))
	case 14:
		r.propose("system:test", r.randomTeam(r.rng.IntN(len(capacityRates))))
	default:
		r.propose("system:test", r.randomInbox(r.rng.IntN(len(capacityRates))))
	}
}
