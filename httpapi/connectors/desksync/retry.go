package desksync

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

const (
	// maxQuickRetries is how often a ticket is retried with the backoff in its store.DeskSync, which
	// takes five minutes. queueFailedTickets retries it from then on.
	maxQuickRetries = 6

	// MaxRetried limits the failed tickets that are retried every five minutes, so that they
	// leave most of the help desk's rate limit to new ones.
	MaxRetried = 100
)

// The periodic requests that can fail without stopping assignments.
const (
	statusesItem store.ItemID = store.ItemRequest + ":agent_statuses"
	missedItem   store.ItemID = store.ItemRequest + ":missed_messages"
	changesItem  store.ItemID = store.ItemRequest + ":changed_tickets"
)

func ticketItem(remote string) store.ItemID { return store.NewItemID(store.ItemTicket, remote) }

// asRetryable returns f as a failure that is not final. Only account.ticket may conclude that a ticket
// is gone.
func asRetryable(f *provider.Failure) *provider.Failure {
	again := *f
	again.Recovery = min(f.Recovery, provider.NeedsOperator)
	return &again
}

// recordRequestResult records the result of a periodic request. f is nil if it succeeded. Only
// missedItem is retried within seconds.
func (a *account) recordRequestResult(ctx context.Context, id store.ItemID, f *provider.Failure) {
	if f == nil {
		a.items.RecordSuccess(ctx, id)
	} else {
		a.items.RecordFailure(ctx, retry.Item{ID: id, Periodic: id != missedItem}, asRetryable(f), time.Now())
	}
}

// needsRetry reports whether a conversation is out of sync for a reason that may have ended.
func needsRetry(view *store.State, m store.DeskSync) bool {
	if slices.Contains([]string{"", NoMatchingAgent, MessageUnsure, Dismissed}, m.Reason) {
		return false
	}
	row, _ := view.Conversations.Get(m.Conversation)
	if m.Reason != NoDeskAccount || row.Status == store.StatusClosed {
		return row.Status != store.StatusClosed
	}
	desk, _ := view.HelpDesks.Get(m.Connector)
	agent, _ := view.Agents.Get(row.CurrentAssignee())
	_, hasAccount := desk.AccountOfAgent(agent)
	return hasAccount || desk.SkipsAgent(agent.Handle) && !row.Assignment.Individual
}

// queueFailedTickets queues the next MaxRetried failed tickets, or all of them if the leader or the
// connector has changed or the help desk has recovered. It adds the tickets of agents who have just lost
// their accounts, which Chatwoot unassigns without an event.
func (a *account) queueFailedTickets(view *store.State, all bool, leavers ...store.AgentHandle) {
	var remotes []string
	for m := range view.DeskSyncs.NewestOfConnector(a.connector.Handle) {
		isLeavers := a.poller == nil && slices.Contains(leavers, m.Agent) && a.followedConversation(view, m.Remote) != 0
		if isLeavers || needsRetry(view, m) {
			remotes = append(remotes, m.Remote)
		}
	}
	for row := range view.FailedItems.OfConnector(a.connector.Handle) {
		if kind, remote := row.ID.Split(); kind == store.ItemTicket {
			remotes = append(remotes, remote)
		}
	}
	slices.Sort(remotes)
	remotes = slices.Compact(remotes)
	a.mu.Lock()
	defer a.mu.Unlock()
	if !all && len(remotes) > MaxRetried {
		next, _ := slices.BinarySearch(remotes, a.lastRetried+"\x00")
		remotes = slices.Concat(remotes[next:], remotes[:next])[:MaxRetried]
		a.lastRetried = remotes[MaxRetried-1]
	}
	a.retries = remotes
}

// queueRequestedRetries makes the items due that an operator has asked to retry.
func (a *account) queueRequestedRetries(view *store.State) {
	ids := a.items.TakeRetryRequests(view)
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, id := range ids {
		a.backoffUntil = time.Time{}
		switch kind, remote := id.Split(); {
		case kind == store.ItemTicket:
			a.retries = append(a.retries, remote)
		case id == statusesItem, id == usersItem:
			a.agentsListedAt = time.Time{}
		case strings.HasPrefix(string(id), string(missedItem)):
			a.nextFetch = time.Time{}
		case id == changesItem, id == missingItem:
			a.nextReconcile = time.Time{}
		}
	}
}

// startRetries starts as many queued retries and dismissals as the limits allow.
func (s *Syncer) startRetries(ctx context.Context, a *account, view *store.State) {
	start := func(remote string) bool {
		at := taskKey{connector: a.connector.Handle, item: ticketItem(remote)}
		if m, linked := view.DeskSyncByRemoteID(at.connector, remote); linked {
			at = taskKey{connector: at.connector, conversation: m.Conversation}
		}
		return s.startTask(at, func() { s.retryTicket(ctx, a, remote) })
	}
	for row := range view.FailedItems.OfConnector(a.connector.Handle) {
		if kind, remote := row.ID.Split(); kind == store.ItemTicket && row.Dismissed {
			start(remote)
		}
	}
	a.mu.Lock()
	queue := a.retries
	a.retries = nil
	a.mu.Unlock()
	for len(queue) > 0 && start(queue[0]) {
		queue = queue[1:]
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.retries == nil { // otherwise queueFailedTickets has chosen again
		a.retries = queue
	}
}

// retryTicket tries a failed ticket again, unless it has been dismissed.
func (s *Syncer) retryTicket(ctx context.Context, a *account, remote string) {
	view, id := s.Cluster.Latest(), ticketItem(remote)
	row, _ := view.FailedItems.ByID(a.connector.Handle, id)
	m, linked := view.DeskSyncByRemoteID(a.connector.Handle, remote)
	switch {
	case linked && !row.Dismissed:
		s.syncConversation(ctx, a, m, true)
		return
	case linked:
		conversation, _ := view.Conversations.Get(m.Conversation)
		note := fsm.NoteMirror{Connector: a.connector.ID, Conversation: conversation.ID, RequestSeq: m.RequestSeq, Reason: Dismissed, Detail: row.Detail}
		if rejection, done := s.propose(ctx, note, principal); !done && rejection == nil {
			return
		}
	case !row.Dismissed && !s.openConversationForTicket(ctx, a, remote):
		return
	}
	a.items.RecordSuccess(ctx, id)
}

// openConversationForTicket opens a conversation for a ticket that reconciliation could not read.
func (s *Syncer) openConversationForTicket(ctx context.Context, a *account, remote string) (done bool) {
	deskTicket, err := a.fetchTicket(ctx, remote)
	if err != nil {
		if a.followsHolders(s.Cluster.Latest()) && a.sightingOf(remote).updated.IsZero() {
			return true // no list has it; one that does records the failure again
		}
		s.recordTicketFailure(ctx, a, remote, err)
		return false
	}
	view := s.Cluster.Latest()
	if a.followsHolders(view) {
		a.requestSweep(0) // only a list shows that the ticket is still the connector's
		return true
	}
	command := s.planTicket(view, a, deskTicket).command
	if a.connector.Links || !lacksConversation(view, command.Ticket, a.connector, true) {
		return true
	}
	rejection, done := s.propose(ctx, command, a.actor())
	return done || rejection != nil
}
