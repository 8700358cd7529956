package report

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// An Action is something that an agent does themself, and that can change their share of the work.
type Action uint8

// The actions, in the order of ActionLabels.
const (
	ActionClaimed Action = iota
	ActionCreated
	ActionReassigned
	ActionReopened
	ActionDeclined
	ActionClosedAtOnce
	ActionRejoined
	ActionChangedWeight
	actionCount
)

// ActionLabels holds the API name of each Action, and the phrase that its count follows.
var ActionLabels = [actionCount]struct{ Name, Phrase string }{
	ActionClaimed:       {"claimed", "claimed"},
	ActionCreated:       {"created", "created"},
	ActionReassigned:    {"reassigned", "reassigned"},
	ActionReopened:      {"reopened", "reopened for colleagues"},
	ActionDeclined:      {"declined", "offers not accepted"},
	ActionClosedAtOnce:  {"closed_at_once", "closed or snoozed within a minute"},
	ActionRejoined:      {"rejoined", "left or joined the team"},
	ActionChangedWeight: {"changed_weight", "changed own weight"},
}

// ActionNames returns the API names of the actions.
func ActionNames() (names []string) {
	for _, w := range ActionLabels {
		names = append(names, w.Name)
	}
	return names
}

// atOnceMs is how soon after its assignment a conversation counts as closed at once.
const atOnceMs = 60_000

// An agentAction is one Action in the history.
type agentAction struct {
	ms           int64
	seq          uint64
	conversation store.ConversationHandle
	inboxTeam
	agent  store.AgentHandle
	action Action
}

// agentActionLog collects the agents' actions from records.
type agentActionLog struct {
	list []agentAction // in record order

	// recent and earlier hold the automatic assignments of the minute from recentMs, and of the one before.
	recent, earlier map[store.ConversationHandle]agentAction
	recentMs        int64

	withdrewSeq uint64 // the latest command that withdrew a colleague's offer, which counts as one reassignment
}

func (l *agentActionLog) addRecord(s *store.State, rec *store.Record) {
	one, d := agentAction{ms: rec.TimeMs, seq: rec.Seq, conversation: rec.Conversation, inboxTeam: sourceOf(rec)}, rec.Decision
	if !rec.Undoes.IsZero() {
		undone, _ := s.Records.ByID(rec.Undoes)
		l.removeMove(&undone)
	}
	if rec.TimeMs >= l.recentMs+atOnceMs {
		l.recent, l.earlier, l.recentMs = map[store.ConversationHandle]agentAction{}, l.recent, rec.TimeMs
	}
	if id, isAgent := strings.CutPrefix(rec.Actor, "agent:"); isAgent {
		agent, _ := s.AgentIncludingRemoved(store.AgentID(id))
		one.agent = agent.Handle
	}
	if rec.Event == store.OfferDeclined || rec.Event == store.OfferTimedOut {
		one.agent = rec.Agent
	}
	if action, found := l.actionOf(rec, one.agent); found && (action != ActionReassigned || rec.Seq != l.withdrewSeq) {
		if one.action = action; rec.Event == store.OfferWithdrawn {
			l.withdrewSeq = rec.Seq
		}
		l.list = appendOne(l.list, one)
	}
	if d != nil && d.Assignee != 0 && d.Assignee != d.PreviousAssignee && d.IsAutomatic() && (rec.Inbox != 0 || rec.Routing.KeepOpen) {
		l.recent[rec.Conversation] = agentAction{ms: rec.TimeMs, agent: d.Assignee}
	}
}

// removeMove removes the claim or reassignment that led to an undone decision.
func (l *agentActionLog) removeMove(undone *store.Record) {
	for i := len(l.list) - 1; i >= 0 && undone.Seq != 0 && l.list[i].seq >= undone.Seq; i-- {
		one := l.list[i]
		isMove := one.action == ActionClaimed || one.action == ActionReassigned
		if isMove && one.seq == undone.Seq && one.conversation == undone.Conversation {
			l.list = slices.Delete(l.list, i, i+1)
		}
	}
}

// actionOf returns what rec says that the agent did. The assignments that follow from a command have
// its actor too, but are not the actor's doing.
func (l *agentActionLog) actionOf(rec *store.Record, agent store.AgentHandle) (Action, bool) {
	d := rec.Decision
	switch {
	case agent == 0, undoesJunk(rec):
		return 0, false
	case rec.Event == store.OfferDeclined, rec.Event == store.OfferTimedOut:
		return ActionDeclined, true
	case rec.Event == store.OfferWithdrawn:
		return ActionReassigned, rec.Agent != agent
	case rec.Event == store.ConversationOpened:
		return ActionCreated, d == nil || d.Cause != store.CauseOutbound
	case rec.Event == store.ConversationIsClosed, rec.Event == store.ConversationSnoozed:
		given, found := l.recent[rec.Conversation]
		if !found {
			given = l.earlier[rec.Conversation]
		}
		return ActionClosedAtOnce, given.agent == agent && rec.TimeMs < given.ms+atOnceMs
	case rec.Event == store.ConversationReopened:
		return ActionReopened, d == nil || d.Assignee != agent
	case d == nil:
		return ActionReassigned, rec.Event == store.ConversationRequeued || rec.Event == store.ConversationTransferred
	case d.Assignee == d.PreviousAssignee && d.Assignee != 0, d.Trigger.EndsOffer():
		return 0, false
	case rec.Event == store.ConversationAssigned && d.Assignee == agent:
		return ActionClaimed, !d.IsAutomatic()
	case rec.Event == store.ConversationAssigned:
		return ActionReassigned, d.Assignee != 0 && !d.IsAutomatic()
	default:
		return ActionReassigned, rec.Event == store.ConversationRequeued || rec.Event == store.ConversationTransferred || rec.Event == store.ConversationUnassigned
	}
}

// addActions counts the period's actions of the agents who are in the report.
func (s *TurnReport) addActions(list []agentAction, period Period) {
	for _, one := range list {
		if share := s.agentTurns(one.agent); share != nil && period.FromMs <= one.ms && one.ms < period.ToMs && period.Counts(one.inbox, one.team) {
			share.Actions[one.action]++
		}
	}
}

// addMembershipChanges counts the revisions of a team in which an agent changed their own seat.
func (s *TurnReport) addMembershipChanges(state *store.State, rings []store.RingRevision, period Period) {
	for i := 1; i < len(rings); i++ {
		id, isAgent := strings.CutPrefix(rings[i].Actor, "agent:")
		agent, _ := state.AgentIncludingRemoved(store.AgentID(id))
		share := s.agentTurns(agent.Handle)
		if !isAgent || share == nil || rings[i].SinceMs < period.FromMs || rings[i].SinceMs >= period.ToMs {
			continue
		}
		before, after := weightIn(rings[i-1], agent.Handle), weightIn(rings[i], agent.Handle)
		if (before == 0) != (after == 0) {
			share.Actions[ActionRejoined]++
		}
		if after != 0 && after != max(before, 1) {
			share.Actions[ActionChangedWeight]++
		}
	}
}

// weightIn returns the agent's weight in a ring, or 0 if they have no seat.
func weightIn(ring store.RingRevision, agent store.AgentHandle) uint32 {
	if i := slices.IndexFunc(ring.Seats, func(seat store.SeatRevision) bool { return seat.Agent == agent }); i >= 0 {
		return ring.Seats[i].Weight
	}
	return 0
}
