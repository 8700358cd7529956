package report

import (
	"github.com/rondohq/rondo/fsm/store"
)

// Work is the conversations and leads that an agent received in a period, with or without a turn.
//
// Invariant: Kept = ByTurn + AsOwner + ByHand + ByOtherRoutes - PassedOn, and the Causes add up to Difference.
type Work struct {
	ByTurn        int // without refunded turns
	AsOwner       int // of the contact or the account
	ByHand        int // assigned by a person, or claimed
	ByOtherRoutes int // named by a rule or a setting
	PassedOn      int // of those, the ones that left the agent unfinished before the end of the period
	Kept          int

	Share      int            // hundredths: the agent's part of all that was kept in their teams while they were a member
	Difference int            // Kept less Share, rounded
	Causes     []WorkCause    // the largest in the direction of Difference first
	Strategy   store.Strategy // under which most of that work arrived

	OverridesWeights bool // for most of that work, a rule replaced the team's unequal weights with an even share
}

// A workRoute is a way in which work reaches or leaves an agent.
type workRoute uint8

const (
	routeTurn workRoute = iota
	routeRefundedTurn
	routeOwner
	routeHand
	routeOther
	routePassedOn
	workRouteCount
)

// A move is a decision that gave a conversation to an agent, or took it from one.
type move struct {
	ms           int64
	seq          uint64
	conversation store.ConversationHandle
	inboxTeam
	agent    store.AgentHandle // 0: nobody, or a bot
	kind     store.DecisionKind
	route    workRoute
	strategy uint8 // a rule's strategy; see store.PolicyOverride
	stays    bool  // the agent had it already, and it counts only in AsAccountOwner
	reopens  bool  // it was closed, so its last assignee had finished it
	retracts bool  // it undoes the move that gave the conversation to its last assignee
}

func (m move) timeMs() int64 { return m.ms }

func (m move) isDirect() bool {
	return m.agent != 0 && m.route != routeTurn && m.route != routeRefundedTurn
}

// addMove adds rec to the ledger if it is a move. Unassigning a closed conversation is none, and neither is leaving an open one
// to a rule.
func (l *EventLedger) addMove(s *store.State, rec *store.Record) {
	d := rec.Decision
	if d == nil || d.Cause == store.CauseClosed {
		return
	}
	one := move{
		ms: rec.TimeMs, seq: rec.Seq, conversation: rec.Conversation, inboxTeam: sourceOf(rec),
		agent: d.Assignee, kind: d.Kind, route: routeOf(d), strategy: rec.Routing.Override.Strategy,
		stays: d.Assignee != 0 && d.Assignee == d.PreviousAssignee && !d.Turn,
	}
	if d.Kind == store.DecidedBot {
		one.agent = 0
	}
	if reversesTransfer(s, rec) {
		one.kind = store.DecidedUndo
	}
	if !rec.Undoes.IsZero() {
		undone, _ := s.Records.ByID(rec.Undoes)
		one.retracts = undone.Decision != nil && undone.Decision.Assignee != undone.Decision.PreviousAssignee
	}
	one.reopens = !one.stays && reopensClosed(s, rec)
	if d.Cause == store.CauseRule && !one.reopens {
		return
	}
	opensUnassigned := one.agent == 0 && d.PreviousAssignee == 0 && d.Trigger == store.ConversationOpened
	if !opensUnassigned && (!one.stays || d.Kind == store.DecidedAccountOwner) {
		l.moves = appendOne(l.moves, one)
	}
}

// reversalWindowMs is how long after a transfer its author can reverse it without either step counting as manual.
const reversalWindowMs = 60 * 1000

// reversesTransfer reports whether rec gives a conversation straight back to the agent from whom the same person has just
// taken it. Agents undo a transfer in this way, because only supervisors may undo a decision.
func reversesTransfer(s *store.State, rec *store.Record) bool {
	d := rec.Decision
	if d.Assignee == 0 || routeOf(d) != routeHand {
		return false
	}
	full, _ := s.Records.ByID(rec.ID)
	earlier, exists := s.Records.At(full.Previous)
	for exists && rec.TimeMs-earlier.TimeMs <= reversalWindowMs {
		if earlier.Decision != nil {
			return earlier.Actor == full.Actor && earlier.Decision.PreviousAssignee == d.Assignee
		}
		earlier, exists = s.Records.At(earlier.Previous)
	}
	return false
}

// reopensClosed tells a reopening from the end of a snooze, which a partial record does not.
func reopensClosed(s *store.State, rec *store.Record) bool {
	if rec.Event != store.ConversationReopened && rec.Decision.Trigger != store.ConversationReopened {
		return false
	}
	full, _ := s.Records.ByID(rec.ID)
	return full.Decision != nil && full.Decision.PreviousState != nil && full.Decision.PreviousState.Status == store.StatusClosed
}

func routeOf(d *store.Decision) workRoute {
	switch {
	case d.Turn:
		return routeTurn
	case d.Kind == store.DecidedOwner, d.Kind == store.DecidedAccountOwner:
		return routeOwner
	case d.IsAutomatic():
		return routeOther
	default:
		return routeHand
	}
}

// A workTally is one agent's work, and their share of the work of their teams.
type workTally struct {
	own            [workRouteCount]int
	share          [workRouteCount]float64
	strategies     []float64 // the share, by strategy
	asAccountOwner int
	overridden     float64 // the part of the share for which a rule ignored the weights, less the rest
}

// A workPool identifies the work that is divided among the same members by the same weights.
type workPool struct {
	revision *store.RingRevision
	strategy store.Strategy
}

// A workCounter follows each conversation from one assignee to the next.
type workCounter struct {
	*turnCounter
	totals    agentTotals
	pools     map[workPool]*[workRouteCount]int
	homeTeams map[store.AgentHandle]store.TeamHandle // where each agent took their latest turn
}

// A heldWork is a conversation's latest move that the report counts.
type heldWork struct {
	received *move
	finished bool // its customer has come back, and it has not returned to the agent
}

// countWork adds the period's moves to totals. A move in any team or inbox ends the previous one, whether or not it counts.
func (t *turnCounter) countWork(moves []move, period Period, totals agentTotals) {
	w := workCounter{t, totals, map[workPool]*[workRouteCount]int{}, map[store.AgentHandle]store.TeamHandle{}}
	for _, one := range moves {
		if one.route == routeTurn && period.Counts(one.inbox, one.team) {
			w.homeTeams[one.agent] = one.team
		}
	}
	mayRecur := findRecurring(moves)
	held := map[store.ConversationHandle]heldWork{}
	passedOn := map[store.ConversationHandle]*move{} // what the latest move took from an agent
	undone := map[store.ConversationHandle]bool{}    // the latest move is an undo, so another would repeat a person's choice
	for i, one := range moves {
		counts := one.agent != 0 && period.Counts(one.inbox, one.team)
		if counts && one.kind == store.DecidedAccountOwner {
			totals.totalFor(one.agent).work.asAccountOwner++
		}
		if one.kind == store.DecidedUndo && one.agent != 0 && !one.stays && !undone[one.conversation] {
			undone[one.conversation] = true
			w.undoMove(held, one.conversation, passedOn[one.conversation])
			continue
		}
		latest := held[one.conversation].received
		isRetracted := one.retracts && !one.stays && !undone[one.conversation] && latest != nil && latest.isDirect()
		delete(undone, one.conversation)
		if isRetracted { // nobody had it before, as with a claim
			undone[one.conversation] = one.agent == 0
			w.undoMove(held, one.conversation, nil)
		}
		delete(passedOn, one.conversation)
		switch previous, isHeld := held[one.conversation]; {
		case one.stays:
			continue
		case !isHeld:
		case previous.received.agent == one.agent && one.isDirect():
			held[one.conversation] = heldWork{received: previous.received}
			continue
		case previous.finished || one.reopens:
			held[one.conversation] = heldWork{received: previous.received, finished: true}
		default:
			w.countReceived(previous.received, routePassedOn, 1)
			delete(held, one.conversation)
			passedOn[one.conversation] = previous.received
		}
		if counts {
			w.countReceived(&one, one.route, 1)
		}
		if counts && mayRecur[one.conversation] {
			held[one.conversation] = heldWork{received: &moves[i]}
		}
	}
	for pool, counts := range w.pools {
		w.dividePool(pool, counts)
	}
}

// undoMove takes a conversation's latest move out of the counts. earlier is how its restored assignee had received it, or nil if
// that does not count. A turn stays and is passed on, because the turns count it too.
func (w workCounter) undoMove(held map[store.ConversationHandle]heldWork, conversation store.ConversationHandle, earlier *move) {
	switch latest := held[conversation]; {
	case latest.received == nil || latest.finished:
	case latest.received.isDirect():
		w.countReceived(latest.received, latest.received.route, -1)
	default:
		w.countReceived(latest.received, routePassedOn, 1)
	}
	delete(held, conversation)
	if earlier != nil {
		w.countReceived(earlier, routePassedOn, -1)
		held[conversation] = heldWork{received: earlier}
	}
}

// findRecurring returns a superset of the conversations with several moves, so that a report need not remember the others.
// Handles increase, and a handle above all earlier ones cannot have occurred before.
func findRecurring(moves []move) map[store.ConversationHandle]bool {
	recurring := map[store.ConversationHandle]bool{}
	var highest store.ConversationHandle
	for _, one := range moves {
		if one.conversation <= highest {
			recurring[one.conversation] = true
		}
		highest = max(highest, one.conversation)
	}
	return recurring
}

// countReceived counts a received conversation for its agent and for their team. One without a team, such as an owner's lead in
// an inbox that only rules route, is compared within the team in which the agent takes turns.
// A refund says that the conversation was no work, so it counts neither as received nor as passed on.
func (w workCounter) countReceived(received *move, route workRoute, n int) {
	if received.route == routeRefundedTurn {
		return
	}
	w.totals.totalFor(received.agent).work.own[route] += n
	team := received.team
	if team == 0 {
		team = w.homeTeams[received.agent]
	}
	revision := w.teamAt(team, received.ms).revisionAt(received.seq)
	pool := workPool{revision, revision.Strategy}
	if received.strategy != 0 {
		pool.strategy = store.Strategy(received.strategy - 1)
	}
	if w.pools[pool] == nil {
		w.pools[pool] = new([workRouteCount]int)
	}
	w.pools[pool][route] += n
}

// dividePool gives each member their share of a pool.
func (w workCounter) dividePool(pool workPool, counts *[workRouteCount]int) {
	var weights float64
	overridden := -1.0
	isOverride := pool.revision.Strategy == store.Weighted && pool.strategy != store.Weighted
	for _, seat := range pool.revision.Seats {
		weights += float64(seat.Weight)
		if isOverride && seat.Weight != pool.revision.Seats[0].Weight {
			overridden = 1
		}
	}
	for _, seat := range pool.revision.Seats {
		part := 1 / float64(len(pool.revision.Seats))
		if pool.strategy == store.Weighted {
			part = float64(seat.Weight) / weights
		}
		work := &w.totals.totalFor(seat.Agent).work
		if work.strategies == nil {
			work.strategies = make([]float64, len(store.StrategyNames))
		}
		for route, n := range counts {
			work.share[route] += part * float64(n)
			work.strategies[pool.strategy] += part * float64(n)
			work.overridden += overridden * part * float64(n)
		}
	}
}

func (m *agentTotal) toWork() Work {
	own, share := m.work.own, m.work.share
	work := Work{
		ByTurn:        own[routeTurn],
		AsOwner:       own[routeOwner],
		ByHand:        own[routeHand],
		ByOtherRoutes: own[routeOther],
		PassedOn:      own[routePassedOn],
	}
	work.OverridesWeights = m.work.overridden > negligible
	received := m.fair + share[routeOwner] + share[routeHand] + share[routeOther]
	work.Share = toHundredths(received - share[routePassedOn])
	work.Kept = work.ByTurn + work.AsOwner + work.ByHand + work.ByOtherRoutes - work.PassedOn
	work.Difference, work.Causes = roundCauses(m.measureCauses(), 100*work.Kept-work.Share)
	for strategy, size := range m.work.strategies {
		if size > m.work.strategies[work.Strategy]+negligible {
			work.Strategy = store.Strategy(strategy)
		}
	}
	return work
}
