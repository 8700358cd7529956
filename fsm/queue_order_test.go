package fsm

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
)

var orderSeeds = flag.Int("order-seeds", 40, "how many seeds TestQueueOrderHolds runs")

// A queueOrderModel applies random commands, and derives the queue order independently from the events.
type queueOrderModel struct {
	*harness
	*rand.Rand
	opened   int
	seq      map[store.ConversationHandle]uint64 // position of each queued conversation
	began    map[store.ConversationHandle]uint64
	coverage map[string]int
}

const orderAgents = 4

// TestQueueOrderHolds checks that no automatic assignment takes a slot from an earlier conversation, and that
// the queues are listed in that order. It uses escalations, snoozes, owners, accounts, wrap-up, drain limits,
// skills and transfers. Every third cluster is upgraded while conversations wait.
func TestQueueOrderHolds(t *testing.T) {
	tier.Require(t, tier.CI)
	met := map[string]int{}
	seeds := []uint64{96, 535} // a reservation behind an obsolete one; an account's owner who has a drain allowance left
	seeds = append(seeds, tier.CoveringSeeds(*orderSeeds)...)
	for _, seed := range seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			m := &queueOrderModel{harness: newHarnessAt(t, feature.StrictQueueOrder.Level()-uint32(store.BoolToBit(seed%3 == 0))), Rand: rand.New(rand.NewPCG(seed, 1)),
				seq: map[store.ConversationHandle]uint64{}, began: map[store.ConversationHandle]uint64{}, coverage: met}
			m.setUp()
			for step := range 300 {
				if step == 100 {
					m.applyAndCheck(RaiseSemantics{To: feature.StrictQueueOrder.Level()})
				}
				m.advance(drawOne[int64](m, 0, 0, 1000, 9000))
				m.applyAndCheck(m.drawCommand())
			}
		})
	}
	for _, want := range []string{"rotation", "owner", "account_owner", "default_assignee", "last_assignee", "escalation", "fallback", "owner_wrap_up",
		"drain_allowance", "on agent.wrap_up_ended", "on conversation.transferred", "on conversation.reopened", "ahead of a queued one", "ahead of a reserved one"} {
		if met[want] == 0 {
			t.Errorf("the histories never reach %q: %v", want, met)
		}
	}
}

func drawOne[T any](m *queueOrderModel, values ...T) T { return values[m.IntN(len(values))] }

func (m *queueOrderModel) anyAgent() store.AgentID { return agentID(m.IntN(orderAgents)) }
func (m *queueOrderModel) anyTeam() store.TeamID   { return drawOne[store.TeamID](m, "t", "u") }
func (m *queueOrderModel) anyContact() store.ContactID {
	return store.ContactID(fmt.Sprint("p", m.IntN(12)))
}

func (m *queueOrderModel) setUp() {
	for i := range orderAgents {
		m.mustApply(m.agentWithLimit(i), setAvailable(i))
	}
	m.mustApply(PutTeam{ID: "t", Name: "T"}, PutTeam{ID: "u", Name: "U"}, m.drawTeam("t", "u", 0), m.drawTeam("u", "t", 1))
	for _, id := range []store.InboxID{"i", "j", "k"} {
		inbox := PutInbox{ID: id, Name: "I", Capacity: &CapacitySettings{Open: limitOrNil(drawOne(m, 0, 0, 0, 1))}, Assignment: InboxAssignment{Mode: "rotation", Team: m.anyTeam(),
			LastAssignee: m.IntN(3) == 0, WhenOwnerAbsent: drawOne(m, "wait", "wait", "keep", "reassign"), SameCompany: drawOne(m, nil, &store.SameCompany{})}}
		if id == "k" && m.IntN(2) == 0 {
			inbox.Assignment.Mode, inbox.Assignment.Agent = "default_assignee", m.anyAgent()
		}
		m.mustApply(inbox)
	}
	for i := range 12 {
		m.mustApply(PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P", Addresses: []string{fmt.Sprintf("p%d@firm%d.example", i, i%8)},
			Owner: drawOne(m, "", "", m.anyAgent())})
	}
}

func (m *queueOrderModel) agentWithLimit(i int) PutAgent {
	a := putAgent(i).(PutAgent)
	a.Limits, a.Skills = &LimitSettings{Open: limitOrNil(drawOne(m, 0, 1, 1, 2, 3))}, []string{"law", "tax"}
	a.SkillLevels = map[string]uint8{"law": uint8(1 + m.IntN(4)), "tax": uint8(1 + m.IntN(4))}
	return a
}

func (m *queueOrderModel) drawTeam(id, other store.TeamID, first int) PutTeam {
	return PutTeam{ID: id, Name: "T", Members: []TeamMember{{Agent: agentID(first)}, {Agent: agentID(first + 1)}, {Agent: agentID(first + 2)}},
		Capacity: &CapacitySettings{Open: limitOrNil(drawOne(m, 0, 1, 2))}, WrapUpSeconds: drawOne[uint32](m, 0, 5, 20),
		Rotation: &store.RotationSettings{DrainBurst: new(drawOne[uint32](m, 0, 1, 3)), Fallback: drawOne(m, nil, nil,
			&store.FallbackSettings{To: "agent", Agent: m.anyAgent(), AfterSeconds: new(uint32(45))})},
		Escalations: drawOne(m, nil,
			[]EscalationSettings{{When: "no_first_reply", AfterSeconds: 30, Do: "team", Team: other}},
			[]EscalationSettings{{When: "no_first_reply", AfterSeconds: 30, Do: "agent", Agent: m.anyAgent()}},
			[]EscalationSettings{{When: "waiting", AfterSeconds: 30, Do: "priority", Priority: new(uint8(7))}})}
}

func (m *queueOrderModel) drawCommand() Command {
	id := store.ConversationID(fmt.Sprint("c", m.opened-m.IntN(15)))
	switch roll := m.IntN(100); {
	case roll < 30:
		m.opened++
		open := OpenConversation{ID: store.ConversationID(fmt.Sprint("c", m.opened)), Inbox: drawOne[store.InboxID](m, "i", "j", "k"), Contact: m.anyContact(), Priority: drawOne[uint8](m, 0, 0, 0, 7)}
		if m.IntN(3) == 0 {
			open.Requires = &store.Requirement{Skills: []store.SkillNeed{{Skill: drawOne(m, "law", "tax"), Level: uint8(1 + m.IntN(4))}}}
		}
		return open
	case roll < 60:
		held, _ := nextUnclosedOfAgent(m.state.Conversations, m.agentHandle(m.IntN(orderAgents)), 0)
		return CloseConversation{cmp.Or(held.ID, id)}
	case roll < 70:
		return PutPresence{Agent: m.anyAgent(), Status: drawOne(m, "available", "available", "away")}
	}
	return drawOne[Command](m, TransferConversation{Conversation: id, Team: m.anyTeam()}, TransferConversation{Conversation: id, Team: m.anyTeam(), Reassign: true},
		SnoozeConversation{Conversation: id, Until: time.UnixMilli(m.nowMs + 20_000).UTC().Format(time.RFC3339)}, ReopenConversation{id},
		RequeueConversation{Conversation: id}, PutPriority{Conversation: id, Priority: new(drawOne[uint8](m, 0, 7))}, EndWrapUp{m.anyAgent()},
		PutContactOwner{Contact: m.anyContact(), Agent: m.anyAgent(), Conversations: moveNoConversations}, DeleteContactOwner{Contact: m.anyContact()},
		PutAccount{ID: "firm", Domains: []string{fmt.Sprintf("firm%d.example", m.IntN(8))}, Owner: drawOne(m, "", m.anyAgent())}, m.agentWithLimit(m.IntN(orderAgents)))
}

// advance lets time pass, with an entry for each instant at which timers are due.
func (m *queueOrderModel) advance(ms int64) {
	for end := m.nowMs + ms; ; m.applyAndCheck() {
		timer, set := m.state.Timers.Earliest()
		if !set || timer.DueMs > end {
			m.nowMs = end
			return
		}
		m.nowMs = max(m.nowMs, timer.DueMs)
	}
}

// applyAndCheck applies an entry and checks it.
func (m *queueOrderModel) applyAndCheck(commands ...Command) {
	before := m.state.Clone()
	var items []Item
	for _, c := range commands {
		items = append(items, m.item(c))
	}
	m.apply(items...)
	for _, rec := range m.lastRecords() {
		if d := rec.Decision; d != nil && d.Assignee != 0 && d.Assignee != d.PreviousAssignee && d.Kind != store.DecidedTransfer && before.FeatureLevel >= feature.StrictQueueOrder.Level() {
			m.checkAssignment(before, rec)
		}
		m.trackRecord(rec, before.FeatureLevel)
	}
	m.checkQueues()
}

// trackRecord updates the model's order from an event.
func (m *queueOrderModel) trackRecord(rec store.Record, level uint32) {
	if rec.Event == store.ConversationOpened {
		m.began[rec.Conversation] = rec.Seq
	}
	d := rec.Decision
	if d == nil {
		if rec.HasRouting() && rec.Routing.Status != store.StatusOpen {
			delete(m.seq, rec.Conversation)
		}
		return
	}
	for _, word := range []string{d.Kind.String(), d.Cause.String(), "on " + d.Trigger.String()} {
		m.coverage[word]++
	}
	for _, skip := range d.Skipped {
		m.coverage[skip.Verdict.String()]++
	}
	waits := rec.Routing.State == store.StateWaiting || rec.Routing.State == store.StateManual && rec.Routing.Status == store.StatusOpen &&
		(len(d.Skipped) > 0 || slices.Contains([]store.AssignmentCause{store.CauseOwnerAbsent, store.CauseAccountOwnerAbsent, store.CauseOwnerWrapUp}, d.Cause))
	if level < feature.StrictQueueOrder.Level() && d.PreviousState != nil && d.PreviousState.ReservedFor != 0 {
		delete(m.seq, rec.Conversation)
	}
	if m.seq[rec.Conversation] = m.seqOf(rec); !waits {
		delete(m.seq, rec.Conversation)
	}
}

// seqOf returns the position that the conversation of a decision has, or would get.
func (m *queueOrderModel) seqOf(rec store.Record) uint64 {
	if d := rec.Decision; d.Trigger == store.ConversationEscalated && d.PreviousState.State != store.StateWaiting {
		return cmp.Or(rec.Routing.QueueSeq, m.began[rec.Conversation]) // a return after a close counts as the opening
	}
	return cmp.Or(m.seq[rec.Conversation], rec.Seq)
}

func (m *queueOrderModel) compare(a, b store.Conversation) int {
	return cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(m.seq[a.Handle], m.seq[b.Handle]), cmp.Compare(a.Handle, b.Handle))
}

// checkAssignment fails if rec took the slot of an earlier conversation that has waited throughout
// the entry.
func (m *queueOrderModel) checkAssignment(before *store.State, rec store.Record) {
	c, _ := m.state.Conversations.Get(rec.Conversation)
	agent, _ := m.state.Agents.Get(rec.Decision.Assignee)
	freesLater := func(r store.Record) bool {
		return r.Seq > rec.Seq && r.Decision != nil && r.Decision.PreviousAssignee == agent.Handle
	}
	if c.Latest != c.LastDecision || c.Assignment.Assignee != agent.Handle || agent.WrapUpMs != 0 || slices.ContainsFunc(m.lastRecords(), freesLater) {
		return
	}
	m.seq[c.Handle], c.Priority = m.seqOf(rec), rec.Routing.Priority
	for w := range m.state.Conversations.All() {
		if old, _ := before.Conversations.Get(w.Handle); m.seq[w.Handle] == 0 || w.Handle == c.Handle || old.Latest != w.Latest || !m.couldTake(agent, w, c) {
			continue
		}
		if m.compare(w, c) < 0 {
			m.t.Fatalf("event %s: %s (priority %d) went to %s as %s on %s, and overtook %s (priority %d, %s)",
				rec.ID, c.ID, c.Priority, agent.ID, rec.Decision.Kind, rec.Decision.Trigger, w.ID, w.Priority, w.Assignment.Cause)
		}
		m.coverage[map[bool]string{true: "ahead of a queued one", false: "ahead of a reserved one"}[w.Assignment.ReservedFor == 0]]++
	}
}

// couldTake reports whether only the slot that c has keeps the agent from taking w.
func (m *queueOrderModel) couldTake(agent store.Agent, w, c store.Conversation) bool {
	_, member := m.state.Members.Lookup(w.Assignment.Team, agent.Handle)
	wanted := w.Assignment.ReservedFor == agent.Handle && !isReservationObsoleteFor(m.state, &w, agent.Handle) || w.Assignment.ReservedFor == 0 && member && w.Requires.IsMetBy(agent)
	return wanted && agent.Presence.Status == rotation.StatusAvailable && !m.hasRoom(agent, w, 0) && m.hasRoom(agent, w, c.Handle)
}

func (m *queueOrderModel) hasRoom(agent store.Agent, w store.Conversation, without store.ConversationHandle) bool {
	var all, inTeam, inInbox uint32
	for c := range m.state.Conversations.All() {
		if c.Status == store.StatusOpen && c.Assignment.Assignee == agent.Handle && c.Handle != without {
			all++
			inTeam += uint32(store.BoolToBit(c.Assignment.Team == w.Assignment.Team))
			inInbox += uint32(store.BoolToBit(c.Inbox == w.Inbox))
		}
	}
	team, _ := m.state.Teams.Get(w.Assignment.Team)
	inbox, _ := m.state.Inboxes.Get(w.Inbox)
	below := func(n, limit uint32) bool { return limit == 0 || n < limit }
	return below(all, agent.Limits.Open) && below(inTeam, team.Capacity.LimitFor(agent.Handle)) && below(inInbox, inbox.Capacity.LimitFor(agent.Handle))
}

// checkQueues compares the lists and positions of the queues with the model's order.
func (m *queueOrderModel) checkQueues() {
	for team := range m.state.Teams.All() {
		queue := slices.Collect(m.state.Conversations.QueueFrom(team.Handle, store.FirstInQueue))
		for i := range queue {
			if c := &queue[i]; m.state.QueuePosition(c) != i+1 || i > 0 && m.compare(queue[i-1], *c) > 0 {
				m.t.Fatalf("entry %d: %s is out of order at %d, and has position %d", m.state.Index, c.ID, i+1, m.state.QueuePosition(c))
			}
		}
	}
}

// setUpEscalatedBeforeReserved leaves the only slot of a0000 in team t to "busy". The queue starts
// with "escalated", which arrived first but joined last, and "owned", the newest, waits for a0000.
func setUpEscalatedBeforeReserved(h *harness) {
	h.mustApply(putAgent(0), putAgent(1), setAvailable(0), setAvailable(1),
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(0)}}, Capacity: &CapacitySettings{Open: new(uint32(1))}},
		PutTeam{ID: "front", Name: "Front", Members: []TeamMember{{Agent: agentID(1)}},
			Escalations: []EscalationSettings{{When: "no_first_reply", AfterSeconds: 5, Do: "team", Team: "t"}}},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", WhenOwnerAbsent: "wait"}}, rotationInbox("desk", "front"),
		PutContact{ID: "p", Name: "P"}, PutContact{ID: "customer", Name: "C", Owner: agentID(0)})
	h.mustApply(openCommand("busy"), OpenConversation{ID: "escalated", Inbox: "desk", Contact: "p"}, openCommand("queued"))
	h.nowMs += 1000
	h.mustApply(OpenConversation{ID: "owned", Inbox: "i", Contact: "customer"})
	h.nowMs += 5000
	h.mustApply(openCommand("last"))
}

func TestReservationsKeepQueueOrder(t *testing.T) {
	inOrder := []store.ConversationID{"busy", "escalated", "queued", "owned", "last"}
	for name, c := range map[string]struct {
		from, to uint32
		served   []store.ConversationID
	}{
		"present":  {feature.StrictQueueOrder.Level(), feature.StrictQueueOrder.Level(), inOrder},
		"upgraded": {feature.StrictQueueOrder.Level() - 1, feature.StrictQueueOrder.Level(), inOrder},
		"replayed": {feature.StrictQueueOrder.Level() - 1, feature.StrictQueueOrder.Level() - 1, []store.ConversationID{"busy", "owned", "escalated", "queued", "last"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarnessAt(t, c.from)
			setUpEscalatedBeforeReserved(h)
			h.mustApply(RaiseSemantics{To: c.to})
			for _, id := range c.served {
				h.wantAssignee(id, agentID(0), store.StatusOpen)
				h.mustApply(CloseConversation{id})
			}
		})
	}
}

// A queue has many lines, most of which an agent cannot take. The search must agree with a scan.
func TestLineSearchAgreesWithScan(t *testing.T) {
	tier.Require(t, tier.CI)
	h, random := newGrowthHarness(t, growthSize{300, 8, 0}), rand.New(rand.NewPCG(tier.Seed()+3, 4))
	team, _ := h.state.Teams.ByID("t")
	for i := range 200 {
		id := store.ConversationID(fmt.Sprint("q", random.IntN(300)))
		h.apply(h.item([]Command{PutPriority{id, new(uint8(random.IntN(3)))}, CloseConversation{id},
			OpenConversation{ID: id + "+", Inbox: "i", Contact: "p", Requires: new(h.conversation(id).Requires)}}[i%3]))
		agent, without := h.agentHandle(2+i%6), h.conversation(store.ConversationID(fmt.Sprint("q", random.IntN(300)))).Handle
		takes := func(c *store.Conversation, agent store.AgentHandle) bool {
			return assigneeCriteriaOf(h.state, c.Assignment.Team, c).allows(agent)
		}
		var got, want []store.ConversationID
		seen := map[store.QueueLine]bool{}
		for c := range h.state.Conversations.Queue(team.Handle) {
			if line := c.QueueLine(); c.Handle != without && !seen[line] && takes(&c, agent) {
				want, seen[line] = append(want, c.ID), true
			}
		}
		queueLineSearch{team: team.Handle, agent: agent, without: without, canTake: takes}.forEachHead(h.state, func(c *store.Conversation) bool {
			got = append(got, c.ID)
			return true
		})
		if len(want) == 0 || !slices.Equal(got, want) {
			t.Fatalf("round %d: the search finds %v, a scan %v", i, got, want)
		}
	}
}
