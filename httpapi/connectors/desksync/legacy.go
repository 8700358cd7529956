package desksync

import (
	"context"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

// How assignees are synced until the cluster has feature.HelpDeskTickets.

// legacyApplyDeskAssignee applies the help desk's assignee in Rondo.
func (v conversationSync) legacyApplyDeskAssignee(ctx context.Context, note *fsm.NoteMirror, deskAssignee string) error {
	agent, known := v.agentFor(deskAssignee)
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
