package desksync

import (
	"cmp"
	"context"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// How assignees are synced until the cluster has feature.HelpDeskTickets.

func (v *conversationSync) legacySyncAssignee(ctx context.Context, note *fsm.NoteMirror) error {
	seen, err := v.desk.Conversation(ctx, v.Remote)
	seen.ID = v.Remote
	wanted, hasAccount := v.assigneeDeskAccount()
	wasReassigned := seen.Assignee != v.RemoteAssignee && cmp.Or(seen.Assignee, triedUnassign) != v.UnconfirmedAssignee
	switch {
	case err != nil:
	case v.connector.AssignmentSyncMode() == store.AssignmentsCompare, hasAccount && seen.Assignee == wanted.ID:
		v.noteInSync(note, seen.Assignee)
	case wasReassigned && (v.RemoteKnown || v.agent.Handle == 0): // on the first sync, Rondo wins if it has an assignee
		return v.legacyApplyDeskAssignee(ctx, note, seen.Assignee)
	default:
		return v.writeAssignee(ctx, note, seen)
	}
	return err
}

// legacyApplyDeskAssignee applies the help desk's assignee in Rondo.
func (v conversationSync) legacyApplyDeskAssignee(ctx context.Context, note *fsm.NoteMirror, deskAssignee string) error {
	agent, known := v.view.AgentOfAccountID(v.team, deskAssignee)
	note.RemoteAgent, note.Agent = deskAssignee, v.agent.ID
	if deskAssignee != "" && !known {
		note.RemoteKnown = true
		note.Reason, note.Detail = NoMatchingAgent, v.describeUnknownAssignee(deskAssignee)
		return nil
	}
	holder := fsm.ExpectedAssignee{Set: true, Agent: v.agent.ID}
	var command fsm.Command = fsm.AssignConversation{Conversation: v.conversation.ID, Agent: agent.ID, IfAssignee: holder}
	if deskAssignee == "" {
		command = fsm.UnassignConversation{Conversation: v.conversation.ID, IfAssignee: fsm.OptionalExpectation{Set: true, Agent: v.agent.ID}}
	}
	rejection, done := v.propose(ctx, command, v.actor())
	if !done {
		note.Retryable = true
		if rejection != nil {
			note.Reason, note.Detail = ChangeRejected, rejection.Detail
		}
		return nil
	}
	note.RemoteKnown, note.Agent = true, agent.ID
	return nil
}

// legacyReadUnlistedTickets follows an unlisted ticket until it reads as closed. It applies below feature.TicketHolders.
func (s *Syncer) legacyReadUnlistedTickets(ctx context.Context, a *account, view *store.State, open []helpdesk.Conversation) {
	for _, remote := range listUnlisted(view, a, open) {
		if ticket, err := a.fetchTicket(ctx, remote); err == nil {
			s.applyListedTickets(ctx, a, []helpdesk.Conversation{ticket}, pollPosition{}, changedList)
		} else {
			s.recordTicketFailure(ctx, a, remote, err)
		}
		if ctx.Err() != nil || a.isBackingOff() || !s.Cluster.Leads() {
			return
		}
	}
}
