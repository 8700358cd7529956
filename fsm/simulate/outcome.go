package simulate

import "github.com/rondohq/rondo/fsm/store"

// An outcome is what became of one conversation, in reality or in a run.
type outcome struct {
	arrivedMs  int64 // when it first needed a person; 0: never
	assignedMs int64 // when it first got one; 0: never
	closedMs   int64 // when it was first closed after its arrival
	agent      store.AgentID
	team       store.TeamID // of the first assignment, or else the latest
	fellBack   bool
	level      store.EventType // ServiceLevelMet or ServiceLevelBreached, for its first reply
	levelInbox store.InboxID   // in which that was
	decisions  []decision

	laterMet, laterBreached int // targets for later replies
}

// A decision is an assignment or offer that the router made.
type decision struct {
	atMs  int64
	agent store.AgentID
	offer bool
}

// applyRecord updates the outcome from one of the conversation's records in s.
func (o *outcome) applyRecord(s *store.State, rec *store.Record) {
	if rec.Event == store.ConversationOpened && o.arrivedMs == 0 {
		o.arrivedMs = notYet
	}
	if o.arrivedMs == notYet && rec.HasRouting() && rec.Routing.Status == store.StatusOpen && rec.Routing.State != store.StateOutbound {
		o.arrivedMs = rec.TimeMs
	}
	switch {
	case rec.Event == store.ConversationIsClosed && o.closedMs == 0 && o.arrivedMs > 0:
		o.closedMs = rec.TimeMs
	case rec.LaterReply && rec.Event == store.ServiceLevelMet:
		o.laterMet++
	case rec.LaterReply:
		o.laterBreached++
	case o.level == store.EventNone && (rec.Event == store.ServiceLevelMet || rec.Event == store.ServiceLevelBreached):
		o.levelInbox = s.Inboxes.IDOf(rec.OriginInbox())
		o.level = rec.Event
	}
	d := rec.Decision
	if d == nil {
		return
	}
	if o.assignedMs == 0 && o.closedMs == 0 {
		o.team, o.fellBack = s.Teams.IDOf(rec.Team), o.fellBack || d.FallbackStep != nil || d.Kind == store.DecidedFallback
		if d.Assignee != 0 && o.arrivedMs > 0 {
			o.assignedMs, o.agent = rec.TimeMs, s.Agents.IDOf(d.Assignee)
		}
	}
	switch {
	case rec.Event == store.OfferMade:
		o.decisions = append(o.decisions, decision{rec.TimeMs, s.Agents.IDOf(rec.Agent), true})
	case d.Assignee != 0 && !isManualDecision(d.Kind):
		o.decisions = append(o.decisions, decision{rec.TimeMs, s.Agents.IDOf(d.Assignee), false})
	}
}

// notYet is the arrival time of a conversation that is with a bot, or is outbound and unanswered.
const notYet = -1

// isManualDecision reports whether a person chose the assignee. A simulation copies such decisions, so
// they do not count as reproduced.
func isManualDecision(kind store.DecisionKind) bool {
	switch kind {
	case store.DecidedOffer, store.DecidedClaim, store.DecidedManual, store.DecidedTransfer, store.DecidedUndo:
		return true
	default:
		return false
	}
}

// waitMs returns the time from arrival to assignment, or false if there was no assignment.
func (o *outcome) waitMs() (int64, bool) { return o.assignedMs - o.arrivedMs, o.assignedMs != 0 }

// countReproduced returns how many of the actual decisions from fromMs on are in o, at the same position.
func (o *outcome) countReproduced(actual *outcome, fromMs int64) (same, of int) {
	for i, d := range actual.decisions {
		if d.atMs < fromMs {
			continue
		}
		if of++; i < len(o.decisions) && o.decisions[i].agent == d.agent && o.decisions[i].offer == d.offer {
			same++
		}
	}
	return same, of
}
