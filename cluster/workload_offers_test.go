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

// An offerWorkload is a client with two teams that offer conversations, and one that assigns and escalates
// them. Offers are accepted, declined and ignored. Responses come twice at once, at the deadline, and from
// the wrong agent. Agents come and go, and make manual decisions. Like a contactWorkload, it retries each
// command until the outcome is known before it sends the next.
type offerWorkload struct {
	*contactWorkload
	contacts int
}

const (
	offerAgents = 4 // the last agent is in no team and is the fallback
	offerTeams  = 3 // the last one escalates
	offerKeys   = 4_000_000
)

func offerAgentID(i int) store.AgentID { return store.AgentID(fmt.Sprintf("o%d", i)) }
func offerTeamID(i int) store.TeamID   { return store.TeamID(fmt.Sprintf("ot%d", i)) }
func offerInboxID(i int) store.InboxID { return store.InboxID(fmt.Sprintf("oi%d", i)) }
func offerConversationID(n int) store.ConversationID {
	return store.ConversationID(fmt.Sprintf("om%d", n))
}
func offerContactAddress(n int) string               { return fmt.Sprintf("courting%d@guests.test", n) }
func (k *offerWorkload) pickOne(of ...uint32) uint32 { return of[k.rng.IntN(len(of))] }

func newOfferWorkload(s *simulation, seed uint64) *offerWorkload {
	return &offerWorkload{contactWorkload: &contactWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 900))}}
}

func (k *offerWorkload) run(load context.Context) {
	k.requests = offerKeys
	for i := range offerAgents {
		id := offerAgentID(i)
		k.propose("system:test", fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version})
		k.propose("system:test", fsm.PutPresence{Agent: id, Status: "available"})
	}
	for i := offerTeams - 1; i >= 0; i-- { // the first team refers to the second
		k.propose("system:test", k.randomTeam(i))
		k.propose("system:test", fsm.PutInbox{ID: offerInboxID(i), Name: "Courting", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: offerTeamID(i)}})
	}
	for ; load.Err() == nil; sleep(load, time.Duration(k.rng.IntN(2600))*time.Millisecond) {
		k.respondToOffer(load)
		switch roll := k.rng.IntN(20); {
		case roll < 8:
			k.openConversations()
		case roll < 11:
			k.changePresence()
		case roll < 13:
			k.propose("system:test", k.randomTeam(k.rng.IntN(offerTeams)))
		default:
			k.doManualAction()
		}
	}
}

// randomTeam generates a team's settings. No two of its escalation steps are equal.
func (k *offerWorkload) randomTeam(i int) fsm.Command {
	rotation := &store.RotationSettings{DrainBurst: new(uint32)}
	team := fsm.PutTeam{ID: offerTeamID(i), Name: "Courting", Rotation: rotation}
	for at := range offerAgents - 1 {
		if at != k.rng.IntN(8) { // sometimes one is missing
			team.Members = append(team.Members, fsm.TeamMember{Agent: offerAgentID(at)})
		}
	}
	if i < offerTeams-1 {
		rotation.OfferSeconds, rotation.OfferPauseSeconds = new(k.pickOne(5, 5, 7)), new(k.pickOne(2, 4))
		team.Escalations = []fsm.EscalationSettings{{When: "no_acceptance", AfterSeconds: 11, Do: "priority", Priority: new(uint8(3))}}
	}
	last := &store.FallbackSettings{To: "agent", Agent: offerAgentID(offerAgents - 1), AfterSeconds: new(uint32(300))}
	switch {
	case i == offerTeams-1:
		team.Escalations = k.randomEscalations()
	case i == 0 && k.rng.IntN(2) == 0:
		rotation.Fallback = &store.FallbackSettings{To: "team", Team: offerTeamID(1), AfterSeconds: new(uint32(300)), Then: last}
	case k.rng.IntN(2) == 0:
		rotation.Fallback = last
	}
	return team
}

func (k *offerWorkload) randomEscalations() (steps []fsm.EscalationSettings) {
	for _, step := range []fsm.EscalationSettings{
		{When: "no_acceptance", AfterSeconds: 5, Do: "supervisors"},
		{When: "no_reply", AfterSeconds: 6, Do: "next"},
		{When: "no_first_reply", AfterSeconds: 8, Do: "priority", Priority: new(uint8(5))},
		{When: "waiting", AfterSeconds: 7, Do: "team", Team: offerTeamID(1)},
		{When: "no_reply", AfterSeconds: 13, Do: "supervisors"},
		{When: "no_first_reply", AfterSeconds: 30, Do: "agent", Agent: offerAgentID(offerAgents - 1)},
	} {
		if k.rng.IntN(4) > 0 {
			steps = append(steps, step)
		}
	}
	return steps
}

// openConversations sends one or two concurrent first messages, each through a different node.
func (k *offerWorkload) openConversations() {
	var arriving sync.WaitGroup
	for at := range 1 + k.rng.IntN(2) {
		k.contacts++
		c := fsm.ReceiveMessage{Inbox: offerInboxID(k.rng.IntN(offerTeams)), ID: fmt.Sprintf("courting-%d", k.contacts),
			From:          store.Sender{Address: offerContactAddress(k.contacts)},
			MintedContact: store.ContactID(fmt.Sprintf("oc%d", k.contacts)), MintedID: offerConversationID(k.contacts)}
		arriving.Go(func() { k.proposeVia(at, "connector:test", c, c.ID) })
	}
	arriving.Wait()
}

// changePresence sets a random agent to away or available.
func (k *offerWorkload) changePresence() {
	who := offerAgentID(k.rng.IntN(offerAgents - 1))
	status := []string{"available", "available", "away"}[k.rng.IntN(3)]
	k.propose(principalOf(who), fsm.PutPresence{Agent: who, Status: status})
}

// respondToOffer responds to an open offer in one of the ways that people and programs do.
func (k *offerWorkload) respondToOffer(load context.Context) {
	state, i := k.randomLiveNode(k.rng).group.Latest(), k.rng.IntN(offerAgents-1)
	agent, _ := state.Agents.ByID(offerAgentID(i))
	offer, open := state.Offers.OpenOfferOfAgent(agent.Handle)
	if !open {
		return
	}
	who, other := principalOf(agent.ID), principalOf(offerAgentID((i+1)%(offerAgents-1)))
	accept, decline := fsm.AcceptOffer{Offer: offer.Handle}, fsm.DeclineOffer{Offer: offer.Handle, Reason: "busy"}
	switch k.rng.IntN(14) {
	case 0, 1, 12, 13:
		k.propose(who, accept)
	case 2, 3, 4:
		k.propose(who, decline)
	case 5, 6: // the recipient responds from three screens
		var wg sync.WaitGroup
		for at, c := range []fsm.Command{accept, accept, decline} {
			k.requests++
			key := fmt.Sprint(k.requests)
			wg.Go(func() { k.proposeVia(at, who, c, key) })
		}
		wg.Wait()
	case 7: // at the deadline
		sleep(load, time.Duration(offer.DueMs-state.NowMs+k.rng.Int64N(400)-200)*time.Millisecond)
		k.propose(who, accept)
	case 8: // an agent who did not get the offer
		k.propose(other, accept)
	case 9: // twice, and the second time too late
		k.propose("system:desk", decline)
		k.propose(who, accept)
	}
}

// doManualAction performs a manual action that disregards offers.
func (k *offerWorkload) doManualAction() {
	i := k.rng.IntN(offerAgents - 1)
	n := max(1, k.contacts-k.rng.IntN(10))
	id, who := offerConversationID(n), offerAgentID(i)
	principal := principalOf(who)
	switch k.rng.IntN(14) {
	case 0, 1, 2:
		k.propose(principal, fsm.CloseConversation{Conversation: id})
	case 3:
		k.propose(principal, fsm.ClaimConversation{Conversation: id, Agent: who})
	case 4:
		k.propose(principal, fsm.RequeueConversation{Conversation: id})
	case 5:
		k.propose(principal, fsm.TransferConversation{Conversation: id, Team: offerTeamID(k.rng.IntN(offerTeams))})
	case 6:
		k.propose(principal, fsm.UnassignConversation{Conversation: id})
	case 7:
		k.propose(principal, fsm.ReadConversation{Conversation: id})
	case 8, 9, 10:
		k.sendMessage(id, "outbound")
	default:
		k.sendMessage(id, "inbound")
	}
}

func (k *offerWorkload) sendMessage(id store.ConversationID, direction string) {
	k.propose("connector:test", fsm.AddMessage{Conversation: id, ID: fmt.Sprintf("courting-again-%d", k.requests), Direction: direction,
		MintedID: store.ConversationID(fmt.Sprintf("on%d", k.requests))})
}
