package desksync

import (
	"context"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
)

// listOrphans returns the conversations that deleted connectors have left open for a ticket, and that a may take over.
// Their links are gone, so the ticket's URL shows that it is the same ticket.
func (s *Syncer) listOrphans(view *store.State, a *account, ticket helpdesk.Conversation) (ids []store.ConversationID) {
	if ticket.URL == "" || a.connector.AssignmentSyncMode() != store.AssignmentsWrite {
		return nil
	}
	for former := range view.Connectors.All() {
		if !former.Removed || !former.PollsTickets() {
			continue
		}
		if _, isReplaced := view.Connectors.ByID(former.ID); isReplaced {
			continue
		}
		row, _ := view.Conversations.ByID(ingest.TicketFromListing(view, s.Normalize, former, a.eventFor(ticket)).FirstID)
		if row.Status != store.StatusClosed && store.AttributeValue(row.Attributes, fsm.URLAttribute) == ticket.URL {
			ids = append(ids, row.ID)
		}
	}
	return ids
}

// closeOrphans waits until a follows the ticket, so that the queue does not take the assignee's slot in between.
func (s *Syncer) closeOrphans(ctx context.Context, a *account, ticket helpdesk.Conversation) {
	view := s.Cluster.Latest()
	if a.followedConversation(view, ticket.ID) == 0 && ticket.Status != store.TicketClosed {
		return
	}
	for _, id := range s.listOrphans(view, a, ticket) {
		_, _ = s.propose(ctx, fsm.CloseConversation{Conversation: id}, a.actor()) // the next listing tries again
	}
}
