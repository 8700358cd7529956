package fsm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
	"github.com/rondohq/rondo/scripts/tier"
	_ "github.com/rondohq/rondo/scripts/tier/rapidseed"
)

// A capacityFixture is a state with limits at every level, plus the assignments observed so far. It counts by
// scanning, and never reads the state's verdicts, counters or rate windows.
type capacityFixture struct {
	*harness
	t          *rapid.T
	assignedAt map[[2]uint32][]int64 // times of automatic assignments, by team and agent
	coverage   map[string]int

	later []store.Record // later records of the same entry: a team without limits may have assigned more
}

// TestAutomationNeverExceedsLimits checks that for any commands and timing, automatic assignment respects
// every limit and the rate, and leaves no conversation queued while an agent has a slot for it.
func TestAutomationNeverExceedsLimits(t *testing.T) {
	tier.Require(t, tier.CI)
	met, steps := map[string]int{}, 150
	if underRace {
		steps = 12
	}
	missing := uncoveredCases(met, "at_capacity", "rate_limited", "over_capacity", "on conversation.closed", "on conversation.snoozed", "on window.passed",
		"rotation", "least_open", "owner", "last_assignee", "default_assignee", "fallback", "transfer", "undo")
	checkUntilCovered(t, missing, func(r *rapid.T) {
		w := &capacityFixture{harness: newHarness(t), t: r, assignedAt: map[[2]uint32][]int64{}, coverage: met}
		w.setUp()
		for n := range steps {
			if drawUpTo(r, 4, "action") == 0 {
				w.nowMs += drawFrom(r, []int64{0, 1000, 20_000, 60_000, 280_000}, "pass")
				w.applyAndCheck()
			} else {
				w.applyAndCheck(w.item(w.draw(n)))
			}
		}
	})
	t.Log(met)
}

func (w *capacityFixture) setUp() {
	r := w.t
	for i := range 4 {
		w.mustApply(w.agentWith(i, drawFrom(r, []int{0, 1, 2, 3, 5, 8}, "limit")), setAvailable(i))
	}
	w.mustApply(w.drawTeam("t", []int{0, 1, 2}), w.drawTeam("u", []int{1, 2, 3}))
	capacity := func() *CapacitySettings {
		return &CapacitySettings{Open: limitOrNil(drawFrom(r, []int{0, 0, 2, 6}, "inbox limit")), Agents: map[store.AgentID]uint32{agentID(1): 2}}
	}
	w.mustApply(
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", LastAssignee: true}, Capacity: capacity()},
		PutInbox{ID: "j", Name: "J", Assignment: InboxAssignment{Mode: "rotation", Team: "u", WhenOwnerAbsent: "wait"}, Capacity: capacity()},
		PutInbox{ID: "k", Name: "K", Assignment: InboxAssignment{Mode: "default_assignee", Team: "t", Agent: agentID(0)}, Capacity: capacity()})
	for i := range 5 {
		contact := PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P"}
		if i < 2 {
			contact.Owner = agentID(i + 1)
		}
		w.mustApply(contact)
	}
}

func limitOrNil(n int) *uint32 {
	if n == 0 {
		return nil
	}
	return new(uint32(n))
}

func (w *capacityFixture) agentWith(i, limit int) PutAgent {
	c := putAgent(i).(PutAgent)
	c.Limits = &LimitSettings{Open: limitOrNil(limit)}
	return c
}

// drawTeam draws a team. The rate limit is the same in every draw.
func (w *capacityFixture) drawTeam(id store.TeamID, agents []int) PutTeam {
	c := PutTeam{ID: id, Name: string(id), Rate: &RateSettings{Limit: 2, WindowSeconds: 300},
		Capacity: &CapacitySettings{Open: limitOrNil(drawFrom(w.t, []int{0, 1, 2, 3, 6}, "team limit"))},
		Rotation: &store.RotationSettings{Strategy: drawFrom(w.t, []string{"round_robin", "least_open", "weighted"}, "strategy")}}
	for _, i := range agents {
		c.Members = append(c.Members, TeamMember{Agent: agentID(i), Weight: new(uint32(i + 1))})
	}
	if id == "t" {
		c.Rate = nil
		c.Rotation.RespectCapacity = new(drawUpTo(w.t, 5, "respected") > 0)
		c.Rotation.Fallback = &store.FallbackSettings{To: "agent", Agent: agentID(3), AfterSeconds: new(uint32(30))}
	}
	return c
}

func (w *capacityFixture) draw(n int) Command {
	r := w.t
	some := store.ConversationID(fmt.Sprint("c", max(0, n-drawUpTo(r, 20, "conversation"))))
	agent := drawUpTo(r, 3, "agent")
	switch drawUpTo(r, 19, "command") {
	case 0, 1, 2, 3, 4, 5:
		return OpenConversation{ID: store.ConversationID(fmt.Sprint("c", n)), Inbox: drawFrom(r, []store.InboxID{"i", "i", "j", "j", "k"}, "inbox"),
			Contact: store.ContactID(fmt.Sprint("p", drawUpTo(r, 4, "contact")))}
	case 6, 7:
		return CloseConversation{some}
	case 8:
		return ReopenConversation{some}
	case 9:
		until := w.nowMs + drawFrom(r, []int64{1000, 60_000}, "until")
		return SnoozeConversation{Conversation: some, Until: time.UnixMilli(until).UTC().Format(time.RFC3339)}
	case 10, 11:
		return AssignConversation{Conversation: some, Agent: agentID(agent)}
	case 12:
		return UnassignConversation{Conversation: some}
	case 13:
		return RequeueConversation{Conversation: some}
	case 14:
		return TransferConversation{Conversation: some, Team: drawFrom(r, []store.TeamID{"t", "u"}, "team")}
	case 15:
		c, _ := w.state.Conversations.ByID(some)
		rec, ok := w.state.Records.At(c.LastDecision)
		if !ok {
			return ClaimConversation{Conversation: some, Agent: agentID(agent)}
		}
		return UndoDecision{Decision: rec.ID.String()}
	case 16:
		return w.agentWith(agent, drawFrom(r, []int{0, 1, 2, 3, 5, 8}, "limit"))
	case 17:
		if drawUpTo(r, 1, "team") == 0 {
			return w.drawTeam("t", []int{0, 1, 2})
		}
		return w.drawTeam("u", []int{1, 2, 3})
	default:
		return PutPresence{Agent: agentID(agent), Status: drawFrom(r, []string{"available", "available", "away", "in_break"}, "status")}
	}
}

// applyAndCheck applies an entry and checks its automatic assignments.
func (w *capacityFixture) applyAndCheck(items ...Item) {
	w.apply(items...)
	records := w.lastRecords()
	for i, rec := range records {
		if refunded, ok := w.state.Records.ByID(rec.Refunds); ok && rec.Event == store.TurnRefunded {
			w.refund(refunded)
		}
		d := rec.Decision
		if d == nil {
			continue
		}
		if undone, ok := w.state.Records.ByID(rec.Undoes); ok && d.PreviousAssignee == undone.Decision.Assignee {
			if undone.Decision.IsAutomatic() && !undone.Decision.Turn {
				w.refund(undone)
			}
		}
		w.coverage[d.Kind.String()]++
		w.coverage["on "+d.Trigger.String()]++
		for _, p := range d.Skipped {
			w.coverage[p.Verdict.String()]++
		}
		for _, note := range d.Notes {
			w.coverage[note.String()]++
		}
		c, _ := w.state.Conversations.Get(rec.Conversation)
		if d.Assignee == 0 || !slices.Contains([]store.DecisionKind{store.DecidedRotation, store.DecidedLeastOpen, store.DecidedOwner, store.DecidedLastAssignee,
			store.DecidedDefaultAssignee, store.DecidedFallback}, d.Kind) {
			continue
		}
		if d.Assignee != d.PreviousAssignee {
			w.assignedAt[[2]uint32{uint32(rec.Team), uint32(d.Assignee)}] = append(w.assignedAt[[2]uint32{uint32(rec.Team), uint32(d.Assignee)}], w.nowMs)
		}
		w.later = records[i+1:]
		if broken := w.exceededLimit(c, rec.Team, d.Assignee, 0); broken != "" {
			w.t.Fatalf("%s was given to %d as %s on %s, and so she is above %s", c.ID, d.Assignee, d.Kind, d.Trigger, broken)
		}
		if n := w.countInRateWindow(rec.Team, d.Assignee); d.Assignee != d.PreviousAssignee && n > w.rateOf(rec.Team) {
			w.t.Fatalf("%s was given to %d as the %dth within the window of team %d", c.ID, d.Assignee, n, rec.Team)
		}
	}
	w.later = nil
	w.checkNoFreeSlotWhileQueued()
}

// refund returns the rate allowance that a refunded turn or an undone assignment used.
func (w *capacityFixture) refund(turn store.Record) {
	key := [2]uint32{uint32(turn.Team), uint32(turn.Decision.Assignee)}
	if i := slices.Index(w.assignedAt[key], turn.TimeMs); i >= 0 && turn.Decision.Assignee != turn.Decision.PreviousAssignee {
		w.assignedAt[key] = slices.Delete(w.assignedAt[key], i, i+1)
	}
}

// exceededLimit names the limit that the agent would exceed with more additional conversations, ignoring the
// assignments in w.later. It returns "" if there is none.
func (w *capacityFixture) exceededLimit(c store.Conversation, team store.TeamHandle, agent store.AgentHandle, more int) string {
	t, _ := w.state.Teams.Get(team)
	if t.Rotation.IgnoreCapacity {
		return ""
	}
	all, inTeam, inInbox := more, more, more
	for row := range w.state.Conversations.All() {
		if row.Status == store.StatusOpen && row.Assignment.Assignee == agent {
			all++
			if row.Assignment.Team == team {
				inTeam++
			}
			if row.Inbox == c.Inbox {
				inInbox++
			}
		}
	}
	for _, rec := range w.later {
		if d := rec.Decision; d != nil && d.Assignee == agent && d.PreviousAssignee != agent {
			all--
			if rec.Team == team {
				inTeam--
			}
			if rec.Inbox == c.Inbox {
				inInbox--
			}
		}
	}
	a, _ := w.state.Agents.Get(agent)
	i, _ := w.state.Inboxes.Get(c.Inbox)
	above := func(n int, limit uint32) bool { return limit > 0 && n > int(limit) }
	switch {
	case above(all, a.Limits.Open):
		return "her own limit"
	case team != 0 && above(inTeam, t.Capacity.LimitFor(agent)):
		return "the team's limit"
	case above(inInbox, i.Capacity.LimitFor(agent)):
		return "the inbox's limit"
	default:
		return ""
	}
}

func (w *capacityFixture) rateOf(team store.TeamHandle) int {
	if t, _ := w.state.Teams.Get(team); t.Rate.Limit > 0 {
		return int(t.Rate.Limit)
	}
	return 1 << 20
}

// countInRateWindow counts a member's automatic assignments within the team's rate window.
func (w *capacityFixture) countInRateWindow(team store.TeamHandle, agent store.AgentHandle) (n int) {
	t, _ := w.state.Teams.Get(team)
	if _, member := w.state.Members.Lookup(team, agent); !member {
		return 0
	}
	for _, ms := range w.assignedAt[[2]uint32{uint32(team), uint32(agent)}] {
		if ms > w.nowMs-t.Rate.WindowMs {
			n++
		}
	}
	return n
}

// checkNoFreeSlotWhileQueued fails if an available agent has a slot for a waiting conversation.
func (w *capacityFixture) checkNoFreeSlotWhileQueued() {
	for c := range w.state.Conversations.All() {
		at := c.Assignment
		var mayGet []store.AgentHandle
		switch q, _ := w.state.Queues.Get(at.Team); {
		case c.Status != store.StatusOpen:
		case at.ReservedFor != 0:
			mayGet = []store.AgentHandle{at.ReservedFor}
		case at.State == store.StateWaiting && !q.Unserved:
			for m := range w.state.Members.All() {
				if m.Team == at.Team {
					mayGet = append(mayGet, m.Agent)
				}
			}
		}
		for _, handle := range mayGet {
			agent, _ := w.state.Agents.Get(handle)
			m, _ := w.state.Members.Lookup(at.Team, handle)
			if agent.Presence.Status == rotation.StatusAvailable && m.Verdict != rotation.DrainAllowance &&
				w.exceededLimit(c, at.Team, handle, 1) == "" && w.countInRateWindow(at.Team, handle) < w.rateOf(at.Team) {
				w.t.Fatalf("%s waits in team %d, and %s is there and has a place", c.ID, at.Team, agent.ID)
			}
		}
	}
}

// capacityLimitCases returns the cases for capacity limits, rates and weights.
func capacityLimitCases() []sizeLimitCase {
	agents := func(n int) *CapacitySettings {
		s := &CapacitySettings{Agents: map[store.AgentID]uint32{}}
		for i := range n {
			s.Agents[agentID(i)] = 1
		}
		return s
	}
	team := func(c PutTeam) Command {
		c.ID, c.Name = "t-capacity", "T"
		return c
	}
	inbox := func(s *CapacitySettings) Command { return PutInbox{ID: "i-capacity", Name: "I", Capacity: s} }
	agent := func(n int) Command {
		return PutAgent{ID: "a-capacity", Name: "A", Limits: &LimitSettings{Open: uint32Ptr(uint32(n))}}
	}
	open := func(n int) *CapacitySettings { return &CapacitySettings{Open: uint32Ptr(uint32(n))} }
	one := func(n int) *CapacitySettings {
		return &CapacitySettings{Agents: map[store.AgentID]uint32{agentID(0): uint32(n)}}
	}
	rate := func(limit, window int) Command {
		return team(PutTeam{Rate: &RateSettings{Limit: uint32(limit), WindowSeconds: uint32(window)}})
	}
	member := func(n int) Command {
		return team(PutTeam{Members: []TeamMember{{Agent: agentID(0), Weight: uint32Ptr(uint32(n))}}})
	}
	minimum := func(name string, build func(n int) Command, pointer, code string) sizeLimitCase {
		return sizeLimitCase{"no " + name, build(1), build(0), pointer, code}
	}
	ofTeam := func(s *CapacitySettings) Command { return team(PutTeam{Capacity: s}) }
	of := "/capacity/agents/" + string(agentID(0))
	list := []sizeLimitCase{
		newSizeLimitCase("open of an agent", MaxOpenLimit, agent, "/limits/open", "out_of_range"),
		minimum("open of an agent", agent, "/limits/open", "out_of_range"),
		newSizeLimitCase("rate", MaxRateLimit, func(n int) Command { return rate(n, 1) }, "/rate/limit", "out_of_range"),
		minimum("rate", func(n int) Command { return rate(n, 1) }, "/rate/limit", "required"),
		newSizeLimitCase("rate window", MaxRateWindowSeconds, func(n int) Command { return rate(1, n) }, "/rate/window_seconds", "out_of_range"),
		minimum("rate window", func(n int) Command { return rate(1, n) }, "/rate/window_seconds", "required"),
		newSizeLimitCase("weight", rotation.MaxWeight, member, "/members/0/weight", "out_of_range"),
		minimum("weight", member, "/members/0/weight", "out_of_range"),
		newSizeLimitCase("weight of one", rotation.MaxWeight, func(n int) Command {
			return PutMember{Team: "t", Agent: agentID(0), Weight: uint32Ptr(uint32(n))}
		}, "/weight", "out_of_range"),
		minimum("weight of one", func(n int) Command {
			return PutMember{Team: "t", Agent: agentID(0), Weight: uint32Ptr(uint32(n))}
		}, "/weight", "out_of_range"),
	}
	for name, build := range map[string]func(*CapacitySettings) Command{"team": ofTeam, "inbox": inbox} {
		list = append(list,
			newSizeLimitCase("capacity of "+name, MaxOpenLimit, func(n int) Command { return build(open(n)) }, "/capacity/open", "out_of_range"),
			minimum("capacity of "+name, func(n int) Command { return build(open(n)) }, "/capacity/open", "out_of_range"),
			newSizeLimitCase("her capacity in "+name, MaxOpenLimit, func(n int) Command { return build(one(n)) }, of, "out_of_range"),
			minimum("her capacity in "+name, func(n int) Command { return build(one(n)) }, of, "out_of_range"),
			newSizeLimitCase("members with capacity in "+name, store.MaxMembers, func(n int) Command { return build(agents(n)) }, "/capacity/agents", "too_many"))
	}
	return list
}

func TestSlotRefilledAtPauseCounts(t *testing.T) {
	transcript := givenThree + limitOfA +
		teamTranscriptLine("calls", "a", `,"rotation":{"offer_seconds":10,"pause_after_missed":1}`) +
		teamTranscriptLine("mail", "a", `,"rotation":{"assign_to":"anyone"}`) +
		openTranscriptLine("call", "calls", 0) + openTranscriptLine("m1", "mail", 0) + openTranscriptLine("m2", "mail", 0) + "+11s\n"
	requireChangedAtLevel(t, 11, "pause", transcript, "call:waiting m1:a m2:a", "call:waiting m1:a m2:waiting")
}
