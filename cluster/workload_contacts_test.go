package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// A contactWorkload is a client that acts on contacts and conversations as people and programs do: message
// bursts, claims that race with automation, snoozes, handoffs, transfers, undo, merging, erasure and
// following. It has two inboxes, one of them served by a bot. So that the log can be checked, it retries each
// command until the outcome is known before it sends the next. Commands that are meant to race are sent
// through several nodes at once.
type contactWorkload struct {
	*simulation
	rng      *rand.Rand
	number   int           // number of the next burst or race
	requests int           // sequential requests so far
	contacts []testContact // contacts whose bursts have ended and that are not erased
}

// A testContact is all the addresses of one contact.
type testContact []string

// The agents of a contactWorkload: b0 is the supervisor, and the others are members.
const (
	contactWorkloadAgents = 4
	contactWorkloadBot    = store.AgentID("bbot")
)

var contactWorkloadInboxes = []store.InboxID{"bi", "bp"}

func contactWorkloadAgentID(i int) store.AgentID   { return store.AgentID(fmt.Sprintf("b%d", i)) }
func workloadKey(text string) store.IdempotencyKey { return clientKey("loadClient-" + text) }
func principalOf(agent store.AgentID) string       { return "agent:" + string(agent) }

// These addresses, names and values appear nowhere else in a simulation.
func contactAddress(n int) string   { return fmt.Sprintf("zq%05d@guests.test", n) }
func contactName(n int) string      { return fmt.Sprintf("Zq%05d Quetzalcoatl", n) }
func contactAttribute(n int) string { return fmt.Sprintf("wants-zq%05d-back", n) }

func burstMessageID(burst, message int) string    { return fmt.Sprintf("burst-%05d-%d", burst, message) }
func claimRaceKey(number int, side string) string { return fmt.Sprintf("contest-%d-%s", number, side) }

const (
	sideClaim = "claim"
	sideAgent = "assign" // by automation that names the decision it is based on
)

func (b *contactWorkload) run(load context.Context) {
	for _, c := range b.setupCommands() {
		b.propose("system:test", c)
	}
	for ; load.Err() == nil; sleep(load, time.Duration(b.rng.IntN(400))*time.Millisecond) {
		switch b.rng.IntN(10) {
		case 0, 1:
			b.sendMessageBurst(load)
		case 2:
			b.raceClaimWithAutomation()
		default:
			b.doRandomAction()
		}
	}
}

func (b *contactWorkload) setupCommands() (list []fsm.Command) {
	put := func(id store.AgentID, kind, role string) {
		list = append(list, fsm.PutAgent{ID: id, Name: string(id), Kind: kind, Role: role, SortKey: sortKey(string(id)), Collation: collation.Version})
	}
	put(contactWorkloadBot, "bot", "agent")
	put(contactWorkloadAgentID(0), "person", "supervisor")
	soon := uint32(2)
	one := fsm.PutTeam{ID: "b1", Name: "One", Supervisors: []fsm.ListedAgent{{Agent: contactWorkloadAgentID(0)}}, HeldAlertSeconds: &soon}
	for i := 1; i < contactWorkloadAgents; i++ {
		put(contactWorkloadAgentID(i), "person", "agent")
		one.Members = append(one.Members, fsm.TeamMember{Agent: contactWorkloadAgentID(i)})
		list = append(list, fsm.PutPresence{Agent: contactWorkloadAgentID(i), Status: "available"})
	}
	two := one
	two.ID, two.Name, two.Members = "b2", "Two", one.Members[1:]
	off := false
	muted := &fsm.ChannelPreferences{List: &off, Stream: &off, Webhook: &off}
	return append(list, one, two,
		fsm.PutInbox{ID: contactWorkloadInboxes[0], Name: "Inbox", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "b1"}},
		fsm.PutInbox{ID: contactWorkloadInboxes[1], Name: "Bot's", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "b1", Bot: contactWorkloadBot}},
		fsm.PutPreferences{Agent: contactWorkloadAgentID(2), Notifications: fsm.NoticePreferences{Message: &fsm.ChannelPreferences{List: &off}}},
		fsm.PutPreferences{Agent: contactWorkloadAgentID(3), Notifications: fsm.NoticePreferences{Followed: muted}})
}

// propose retries a command until its outcome is known.
func (b *contactWorkload) propose(principal string, c fsm.Command) store.Outcome {
	b.requests++
	return b.proposeVia(b.rng.IntN(len(b.nodes)), principal, c, fmt.Sprint(b.requests))
}

// proposeVia retries a command under one idempotency key until its outcome is known, starting at node number
// first. It is safe for concurrent use.
func (b *contactWorkload) proposeVia(first int, principal string, c fsm.Command, key string) store.Outcome {
	for at := first; b.ctx.Err() == nil; at++ {
		if node := b.nodes[at%len(b.nodes)].node.Load(); node != nil {
			attempt, cancel := context.WithTimeout(b.ctx, 700*time.Millisecond)
			outcome, _, err := node.group.Propose(attempt, fsm.NewItem(c, principal, "", workloadKey(key)))
			cancel()
			if err == nil && !isExpired(outcome) {
				return outcome
			}
		}
		sleep(b.ctx, 5*time.Millisecond)
	}
	b.history.addViolation("loadClient %s %T: no outcome until the end", key, c)
	return store.Outcome{Result: store.Result{}, Rejection: &store.Rejection{}}
}

// sendMessageBurst simulates a new contact who sends several messages at once, or within about half a second.
// Each message arrives at a different node, and one arrives twice.
func (b *contactWorkload) sendMessageBurst(load context.Context) {
	number, inbox := b.number, contactWorkloadInboxes[b.rng.IntN(3)/2]
	b.number++
	within := []time.Duration{time.Millisecond, time.Millisecond, 600 * time.Millisecond}[b.rng.IntN(3)]
	deliver := func(message, at int, after time.Duration) func() {
		c := fsm.ReceiveMessage{Inbox: inbox, ID: burstMessageID(number, message),
			From:          store.Sender{Address: contactAddress(number), Name: contactName(number)},
			MintedContact: store.ContactID(fmt.Sprintf("bc%d-%d", number, at)), MintedID: store.ConversationID(fmt.Sprintf("bm%d-%d", number, at))}
		return func() {
			sleep(load, after)
			b.proposeVia(at, "connector:test", c, c.ID)
		}
	}
	var arriving sync.WaitGroup
	for i := range 3 + b.rng.IntN(2) {
		arriving.Go(deliver(i, i, time.Duration(b.rng.Int64N(int64(within)))))
	}
	arriving.Go(deliver(0, 1, 0))
	arriving.Wait()
	b.contacts = append(b.contacts, testContact{contactAddress(number)})
}

// raceClaimWithAutomation has an agent claim a conversation that another has released, while three
// automations try to assign it: one based on the latest decision, one on an older decision, and one on none.
func (b *contactWorkload) raceClaimWithAutomation() {
	c, ok := b.recentConversation(func(c store.Conversation) bool { return c.Status == store.StatusOpen })
	if !ok {
		return
	}
	before := b.latestDecision(c)
	given := b.propose(principalOf(contactWorkloadAgentID(0)), fsm.UnassignConversation{Conversation: c.ID})
	if given.Rejection != nil {
		return
	}
	number, claimer := b.number, 1+b.rng.IntN(2)
	b.number++
	var wg sync.WaitGroup
	side := func(side, principal string, c fsm.Command) {
		at, after := b.rng.IntN(len(b.nodes)), time.Duration(b.rng.IntN(20))*time.Millisecond
		wg.Go(func() {
			sleep(b.ctx, after)
			b.proposeVia(at, principal, c, claimRaceKey(number, side))
		})
	}
	assign := func(decision string) fsm.Command {
		return fsm.AssignConversation{Conversation: c.ID, Agent: contactWorkloadAgentID(3), IfDecision: decision}
	}
	side(sideClaim, principalOf(contactWorkloadAgentID(claimer)), fsm.ClaimConversation{Conversation: c.ID, Agent: contactWorkloadAgentID(claimer)})
	side(sideAgent, "system:robot", assign(given.Decision.String()))
	side("blind", "system:blind", assign(""))
	if before != given.Decision {
		side("late", "system:late", assign(before.String()))
	}
	wg.Wait()
}

func (b *contactWorkload) latestDecision(c store.Conversation) store.RecordID {
	rec, _ := b.randomLiveNode(b.rng).group.Latest().Records.At(c.LastDecision)
	return rec.ID
}

// recentConversation returns one of the workload's newest conversations that a random node knows.
func (b *contactWorkload) recentConversation(fits func(store.Conversation) bool) (store.Conversation, bool) {
	state := b.randomLiveNode(b.rng).group.Latest()
	for range min(len(b.contacts), 8) {
		of := b.contacts[len(b.contacts)-1-b.rng.IntN(min(len(b.contacts), 12))]
		contact, _ := state.Contacts.BySender(store.Sender{Address: of[0]})
		for i := range contactWorkloadInboxes {
			inbox, _ := state.Inboxes.ByID(contactWorkloadInboxes[(i+len(b.contacts))%len(contactWorkloadInboxes)])
			if c, ok := state.Conversations.LatestInInbox(contact.Handle, inbox.Handle); ok && fits(c) {
				return c, true
			}
		}
	}
	return store.Conversation{}, false
}

// doRandomAction performs one everyday action.
func (b *contactWorkload) doRandomAction() {
	someone := contactWorkloadAgentID(1 + b.rng.IntN(contactWorkloadAgents-1))
	if b.rng.IntN(5) == 0 {
		status := []string{"available", "available", "away"}[b.rng.IntN(3)]
		b.propose(principalOf(someone), fsm.PutPresence{Agent: someone, Status: status})
		return
	}
	if len(b.contacts) < 3 {
		return
	}
	if b.rng.IntN(3) == 0 {
		b.doContactAction(someone)
		return
	}
	c, ok := b.recentConversation(func(store.Conversation) bool { return true })
	if !ok {
		return
	}
	principal := []string{principalOf(someone), principalOf(contactWorkloadAgentID(0)), "system:robot"}[b.rng.IntN(3)]
	b.propose(principal, b.randomCommand(c, someone))
}

func (b *contactWorkload) randomCommand(c store.Conversation, someone store.AgentID) fsm.Command {
	switch b.rng.IntN(14) {
	case 0, 1:
		return fsm.CloseConversation{Conversation: c.ID}
	case 2:
		return fsm.ReopenConversation{Conversation: c.ID}
	case 3, 4:
		until := time.Now().Add(time.Duration(1+b.rng.IntN(5)) * time.Second)
		return fsm.SnoozeConversation{Conversation: c.ID, Until: until.UTC().Format(time.RFC3339)}
	case 5, 6:
		return fsm.HandOffConversation{Conversation: c.ID}
	case 7:
		return fsm.RequeueConversation{Conversation: c.ID}
	case 8:
		return fsm.AssignConversation{Conversation: c.ID, Agent: someone}
	case 9:
		return fsm.TransferConversation{Conversation: c.ID, Team: []store.TeamID{"b1", "b2"}[b.rng.IntN(2)]}
	case 10:
		return fsm.UndoDecision{Decision: b.latestDecision(c).String()}
	case 11:
		return fsm.UnassignConversation{Conversation: c.ID}
	default:
		return fsm.FollowConversation{Conversation: c.ID, Agent: someone}
	}
}

// doContactAction acts on a contact. Most often the contact writes again, which wakes or reopens their
// conversation.
func (b *contactWorkload) doContactAction(someone store.AgentID) {
	state := b.randomLiveNode(b.rng).group.Latest()
	at := max(0, len(b.contacts)-1-b.rng.IntN(12))
	one := b.contacts[at]
	contact, _ := state.Contacts.BySender(store.Sender{Address: one[0]})
	switch roll := b.rng.IntN(20); {
	case roll < 2:
		b.contacts = slices.Delete(b.contacts, at, at+1)
		b.propose(principalOf(contactWorkloadAgentID(0)), fsm.EraseContact{Contact: contact.ID})
	case roll < 5 && at > 0 && len(one) < 5:
		into, _ := state.Contacts.BySender(store.Sender{Address: b.contacts[at-1][0]})
		if b.propose(principalOf(contactWorkloadAgentID(0)), fsm.MergeContacts{Contact: into.ID, From: contact.ID}).Rejection == nil {
			b.contacts[at-1] = slices.Concat(b.contacts[at-1], one)
			b.contacts = slices.Delete(b.contacts, at, at+1)
		}
	case roll < 7:
		b.propose("system:test", fsm.OpenConversation{MintedID: store.ConversationID(fmt.Sprintf("bo%d", b.requests)), Inbox: contactWorkloadInboxes[0],
			Contact: contact.ID, Attributes: map[string]string{"wish": attributeOf(one)}})
	case roll < 12:
		b.propose(principalOf(someone), fsm.FollowContact{Contact: contact.ID, Agent: someone})
	case roll < 13:
		b.propose(principalOf(someone), fsm.UnfollowContact{Contact: contact.ID, Agent: someone})
	default:
		b.propose("connector:test", fsm.ReceiveMessage{Inbox: contactWorkloadInboxes[0], ID: fmt.Sprintf("again-%d", b.requests),
			From:          store.Sender{Address: one[b.rng.IntN(len(one))]},
			MintedContact: store.ContactID(fmt.Sprintf("ba%d", b.requests)), MintedID: store.ConversationID(fmt.Sprintf("bn%d", b.requests))})
	}
}

// attributeOf returns an attribute value that is unique to one contact.
func attributeOf(one testContact) string {
	var number int
	_, _ = fmt.Sscanf(one[0], "zq%05d@", &number)
	return contactAttribute(number)
}
