package desksync

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// The list of open tickets defines what belongs to a connector. A ticket that a complete listing lacks is marked as missing,
// which stops its routing and its writes. Pages shift while they are read, so only a second miss closes its conversation.
// The mark outlasts the closing, and only that list can bring the ticket back.

const (
	// Tickets vanish together if they are manyVanished and a tenth of all, or allVanished and none is left.
	manyVanished = 10
	allVanished  = 5

	// indexLag is how long the list of open tickets may lack a new ticket that a poll has shown.
	indexLag = 2 * time.Minute

	// minSweepGap limits the sweeps that tickets request.
	minSweepGap = 5 * time.Second

	missingItem store.ItemID = store.ItemRequest + ":missing_tickets"
)

// forbiddenItem outlasts the ticket's conversation, unlike its ticketItem.
func forbiddenItem(remote string) store.ItemID {
	return store.NewItemID(store.ItemRequest, "forbidden_ticket:"+remote)
}

// A sighting is the version of a ticket that is known to belong to the connector.
type sighting struct {
	updated   time.Time
	contested time.Time // the version for which another connector was asked to give it up
}

func (a *account) rememberListed(tickets []helpdesk.Conversation) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, ticket := range tickets {
		seen := a.poller.sightings[ticket.ID]
		if ticket.Updated.After(seen.updated) {
			seen.updated = ticket.Updated
		}
		a.poller.sightings[ticket.ID] = seen
	}
}

func (a *account) sightingOf(remote string) sighting {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.poller.sightings[remote]
}

// forgetUnlisted keeps the poller's memory in proportion to the open tickets.
func (a *account) forgetUnlisted(listed map[string]bool) {
	a.poller.applying.Lock()
	maps.DeleteFunc(a.declined, func(id string, _ time.Time) bool { return !listed[id] })
	a.poller.applying.Unlock()
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.poller.sightings, func(id string, _ sighting) bool { return !listed[id] })
	clear(a.poller.projects)
}

// confirmOwnTicket reports whether a ticket that was just read still belongs to the connector. A read would also find it in
// another project, so a list must have shown its latest change.
func (s *Syncer) confirmOwnTicket(ctx context.Context, a *account, ticket helpdesk.Conversation) (isOwn bool, err error) {
	if !a.followsHolders(s.Cluster.Latest()) {
		return true, nil
	}
	taker, err := s.findOtherTaker(ctx, a, ticket)
	isOwn = err == nil && taker == nil
	if isOwn && a.sightingOf(ticket.ID).updated.Unix() < ticket.Updated.Unix() {
		isOwn, err = a.poller.system.ListsAsChanged(ctx, ticket)
	}
	if !isOwn && err == nil {
		a.requestSweep(0)
	}
	return isOwn, err
}

// suspectRemoval requests a sweep if a ticket has become unreadable, as one does in a queue that the token may not see.
func (v *conversationSync) suspectRemoval(err error) {
	if f, failed := errors.AsType[*provider.Failure](err); failed && f.Reason == provider.Forbidden && v.Reason == "" && v.poller != nil {
		v.requestSweep(0)
	}
}

// A listingResult is what listings have shown about a ticket that has a conversation.
type listingResult uint8

const (
	ticketFound listingResult = iota
	ticketMissing
	ticketLeft
)

func (s *Syncer) reportListing(ctx context.Context, a *account, remote string, result listingResult) (done bool) {
	plan := s.planTicket(s.Cluster.Latest(), a, helpdesk.Conversation{ID: remote, Status: store.TicketDeleted})
	command := plan.command
	command.Polled.IsMissing = result != ticketFound
	if result == ticketFound {
		a.items.RecordSuccess(ctx, forbiddenItem(remote))
	}
	if result != ticketLeft {
		command.Status = ""
		if command.Polled.IsMissing == plan.row.Messages.IsTicketMissing {
			return true
		}
	}
	_, done = s.propose(ctx, command, a.actor())
	if done && result == ticketLeft {
		a.items.RecordSuccess(ctx, ticketItem(remote))
	}
	if done && result != ticketFound {
		s.wakeWaitingConnectors(a)
	}
	return done
}

// followUnlistedTickets decides about the tickets that were unresolved in view, but are not among the open ones.
func (s *Syncer) followUnlistedTickets(ctx context.Context, a *account, view *store.State, open []helpdesk.Conversation) error {
	missing, closed, err := s.markMissingTickets(ctx, a, listUnlisted(view, a, open), len(open) > 0)
	if err != nil {
		return err
	}
	s.applyListedTickets(ctx, a, closed, pollPosition{}, changedList) // only now, because they free slots
	if len(missing) > 0 {
		open, err = s.listOpenTickets(ctx, a.poller.system.ListOpen)
		if err != nil {
			return err
		}
	}
	listed, wasMissing := collectIDs(open), collectIDs(missing)
	found := slices.DeleteFunc(slices.Clone(open), func(ticket helpdesk.Conversation) bool { return !wasMissing[ticket.ID] })
	s.applyListedTickets(ctx, a, found, pollPosition{}, openList)
	vanished := slices.DeleteFunc(missing, func(ticket helpdesk.Conversation) bool { return listed[ticket.ID] })
	return s.closeVanishedTickets(ctx, a, vanished, len(listed))
}

// markMissingTickets reads the unlisted tickets, and marks those that are not simply closed. A system that hides every
// ticket also makes each look deleted.
func (s *Syncer) markMissingTickets(
	ctx context.Context, a *account, unlisted []string, trustsDeletions bool,
) (missing, closed []helpdesk.Conversation, err error) {
	for _, remote := range unlisted {
		ticket, err := a.fetchTicket(ctx, remote)
		f, _ := errors.AsType[*provider.Failure](err)
		switch {
		case f.AffectsConnector():
			return nil, nil, err
		case ticket.Status == store.TicketClosed, ticket.Status == store.TicketDeleted && trustsDeletions:
			closed = append(closed, ticket)
		case !ticket.Updated.IsZero() && s.isNewAndPolled(ctx, a, ticket):
		case s.Cluster.Leads() && s.reportListing(ctx, a, remote, ticketMissing):
			ticket.ID = remote // also if it cannot be read
			missing = append(missing, ticket)
		default:
			return nil, nil, context.Canceled
		}
	}
	return missing, closed, nil
}

// isNewAndPolled reports whether a ticket has just arrived, and a poll still shows it.
func (s *Syncer) isNewAndPolled(ctx context.Context, a *account, ticket helpdesk.Conversation) bool {
	_, row, _ := fsm.FindTicket(s.Cluster.Latest(), a.connector.Handle, ticket.ID)
	if leaderloop.Now(s.Cluster).Sub(time.UnixMilli(row.OpenedMs)) > indexLag {
		return false
	}
	isListed, err := a.poller.system.ListsAsChanged(ctx, ticket)
	return isListed && err == nil
}

// closeVanishedTickets closes the conversations of tickets that two listings have lacked, unless the listings are in doubt.
func (s *Syncer) closeVanishedTickets(ctx context.Context, a *account, vanished []helpdesk.Conversation, stillListed int) error {
	if len(vanished) > 0 {
		if err := a.poller.system.CheckCredential(ctx); err != nil {
			return err
		}
	}
	view := s.Cluster.Latest()
	isTaken := func(ticket helpdesk.Conversation) bool { return s.isTakenByOther(view, a, ticket.ID) }
	count := len(slices.DeleteFunc(slices.Clone(vanished), isTaken))
	areMany := count >= manyVanished && 10*count >= count+stillListed || count >= allVanished && stillListed == 0
	item, _ := view.FailedItems.ByID(a.connector.Handle, missingItem)
	inDoubt := 0
	for _, ticket := range vanished {
		switch {
		case isTaken(ticket), item.Dismissed && areMany:
		case !item.Dismissed && (areMany || stillListed == 0 && s.isUnchanged(view, a, ticket)):
			inDoubt++
			continue
		default:
			if mayClose, err := s.reportIfForbidden(ctx, a, ticket.ID); err != nil {
				return err
			} else if !mayClose {
				continue
			}
		}
		if !s.Cluster.Leads() || !s.reportListing(ctx, a, ticket.ID, ticketLeft) {
			return context.Canceled
		}
	}
	var problem *provider.Failure
	if inDoubt > 0 {
		problem = &provider.Failure{Reason: provider.NotFound, Recovery: provider.NeedsOperator, Detail: fmt.Sprintf(
			"open tickets (%d) have vanished from the list, and are not routed; check the token's access to the project, "+
				"or dismiss this item to close their conversations", inDoubt)}
	}
	a.recordRequestResult(ctx, missingItem, problem)
	return nil
}

// isUnchanged reports whether a ticket could be read, and shows no change that polls have not listed, such as a move.
func (s *Syncer) isUnchanged(view *store.State, a *account, ticket helpdesk.Conversation) bool {
	plan := s.planTicket(view, a, ticket)
	position, _ := parsePollPosition(LastPoll(view, a.connector.Handle).Position)
	wasListed := !ticket.Updated.IsZero() && ticket.Updated.Unix() <= max(position.newest, position.since, plan.link.AtMs/1000)
	return wasListed && !plan.facts.has(isClosed) && slices.Equal(plan.attributes, plan.row.Attributes)
}

// reportIfForbidden stores a failed item for a vanished ticket that the token may not read, because it may still need an agent.
func (s *Syncer) reportIfForbidden(ctx context.Context, a *account, remote string) (mayClose bool, err error) {
	if !a.poller.system.HasPrivateTickets() { // then only a move forbids a single ticket
		return true, nil
	}
	_, err = a.fetchTicket(ctx, remote)
	f, failed := errors.AsType[*provider.Failure](err)
	if f.AffectsConnector() {
		return false, err
	}
	if !failed || f.Reason != provider.Forbidden {
		return true, nil
	}
	_, row, _ := fsm.FindTicket(s.Cluster.Latest(), a.connector.Handle, remote)
	problem := &provider.Failure{Reason: provider.Forbidden, Recovery: provider.Final, Detail: fmt.Sprintf(
		"the token may no longer read ticket %s, so its conversation was closed; let the token's user see all tickets of the project, "+
			"including private ones, or dismiss this item if the ticket has moved", remote)}
	return a.items.RecordFailure(ctx, retry.Item{ID: forbiddenItem(remote), Conversation: row.ID}, problem, time.Now()), nil
}
