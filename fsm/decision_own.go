package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An agent can take back a slip of their own, for as long as nothing has come of it.
//
// Invariant: the agent ends up with no more work, and no more turns, than without the slip.

const (
	ownUndoMs         = 60_000
	maxOwnUndoRecords = 10_000 // the most records that are read to see what has happened since
)

// isOwnDecision reports whether rec is the result of the agent's request to move its conversation.
func isOwnDecision(s *store.State, rec store.Record, by store.Agent) bool {
	d := rec.Decision
	if d == nil || rec.Actor != agentPrincipal+string(by.ID) || !s.Has(feature.AgentsUndo) {
		return false
	}
	if d.Turn && d.Assignee == by.Handle {
		return false // the agent would refund their own turn
	}
	first, _ := store.First(s.Records.OfItem(rec.ID.Index, rec.Seq))
	moves := []Command{ClaimConversation{}, AssignConversation{}, UnassignConversation{}, TransferConversation{}, RequeueConversation{}}
	isMove := slices.ContainsFunc(moves, func(c Command) bool { return kindOf(c) == Kind(first.Command) })
	return isMove && first.Conversation == rec.Conversation
}

// rejectLateOwnUndo applies the limits of an agent who does not supervise the team of rec, the latest decision about c.
func (tx *Tx) rejectLateOwnUndo(c store.Conversation, rec store.Record) error {
	by := tx.caller().Agent
	team, _ := tx.Teams.Get(rec.Team)
	if by.Role == store.RoleAdmin || store.SupervisesTeam(team, by) || !isOwnDecision(tx.State, rec, by) {
		return nil
	}
	isWithColleague := c.Assignment.Assignee != 0 && c.Assignment.Assignee != by.Handle
	read := 0
	for later := range tx.Records.From(rec.ID) {
		read++
		isAboutIt := later.Conversation == c.Handle
		switch {
		case tx.NowMs-rec.TimeMs > ownUndoMs, read > maxOwnUndoRecords:
			return tx.conflictRejection(c, store.UndoTooLate, "an agent has one minute to undo decision %s; ask a supervisor", rec.ID)
		case isAboutIt && isWithColleague && isReadOrReply(&later) && readsAsAssignee(tx.State, &c, later.Actor):
			return tx.conflictRejection(c, store.UndoTooLate,
				"the assignee has already opened conversation %q; ask them or a supervisor", c.ID)
		case !isAboutIt && rec.Decision.PreviousAssignee == by.Handle && givesWorkTo(&later, by.Handle):
			return tx.conflictRejection(c, store.UndoTooLate, "you have received other work since decision %s; ask a supervisor", rec.ID)
		}
	}
	return nil
}

func isReadOrReply(rec *store.Record) bool {
	return rec.Event == store.ConversationRead || rec.Event == store.MessageSent && !rec.Automatic
}

// givesWorkTo reports whether rec assigns or offers a conversation to an agent who did not have it.
func givesWorkTo(rec *store.Record, agent store.AgentHandle) bool {
	if rec.Event == store.OfferMade {
		return rec.Agent == agent
	}
	return rec.Decision != nil && rec.Decision.Assignee == agent && rec.Decision.PreviousAssignee != agent
}
