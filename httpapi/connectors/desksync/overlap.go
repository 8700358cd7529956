package desksync

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

// Several connectors can list one ticket: that of a project and that of its parent, or one for each of its labels.
//
// Invariant: one of them routes it. That is the connector of the nearest project or, among equals, the one that had it first.

// maxProjectDepth ends a cycle of parents.
const maxProjectDepth = 16

// listOverlapping returns the other connectors for which a ticket's id means the same ticket. One that only compares never
// takes a ticket from one that writes.
func (s *Syncer) listOverlapping(view *store.State, a *account) (others []*account) {
	if !a.followsHolders(view) {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for handle, other := range s.accounts {
		if handle == a.connector.Handle || other.poller == nil || other.poller.ticketAddress != a.poller.ticketAddress {
			continue
		}
		current, _ := view.Connectors.Get(handle)
		if mode := current.AssignmentSyncMode(); !current.Links && (mode == store.AssignmentsWrite || mode == a.connector.AssignmentSyncMode()) {
			others = append(others, other)
		}
	}
	slices.SortFunc(others, func(x, y *account) int { return cmp.Compare(x.connector.Handle, y.connector.Handle) })
	return others
}

// followedConversation returns the conversation of a ticket that the connector currently follows, or 0.
func (a *account) followedConversation(view *store.State, remote string) store.ConversationHandle {
	link, row, own := fsm.FindTicket(view, a.connector.Handle, remote)
	if !own || link.Status == store.TicketClosed || row.Status == store.StatusClosed || row.Messages.IsTicketMissing {
		return 0
	}
	return row.Handle
}

func (s *Syncer) isTakenByOther(view *store.State, a *account, remote string) bool {
	return slices.ContainsFunc(s.listOverlapping(view, a), func(other *account) bool { return other.followedConversation(view, remote) != 0 })
}

// isKnownToOthers reports whether another connector has had a ticket, which must then not wait for an import.
func (s *Syncer) isKnownToOthers(a *account, remote string) bool {
	hasLink := func(other *account) bool { return s.isLinked(other, helpdesk.Conversation{ID: remote}) }
	return slices.ContainsFunc(s.listOverlapping(s.Cluster.Latest(), a), hasLink)
}

// wakeWaitingConnectors follows a's giving up a ticket.
func (s *Syncer) wakeWaitingConnectors(a *account) {
	for _, other := range s.listOverlapping(s.Cluster.Latest(), a) {
		if other.poller.awaitsTicket.Swap(false) {
			other.requestSweep(0)
		}
	}
}

// findOtherTaker returns the connector that must route a ticket instead of a, or that has yet to give it up, or nil.
func (s *Syncer) findOtherTaker(ctx context.Context, a *account, ticket helpdesk.Conversation) (*account, error) {
	view := s.Cluster.Latest()
	others := s.listOverlapping(view, a)
	if len(others) == 0 {
		return nil, nil
	}
	nearest, err := a.findNearest(ctx, view, ticket, append([]*account{a}, others...))
	if err != nil {
		return nil, err
	}
	if !slices.Contains(nearest, a) {
		return nearest[0], nil
	}
	own := a.followedConversation(view, ticket.ID)
	for _, other := range others {
		switch theirs := other.followedConversation(view, ticket.ID); {
		case theirs == 0:
		case own == 0:
			a.awaitTicketFrom(other, ticket)
			return other, nil
		case theirs < own && slices.Contains(nearest, other):
			return other, nil
		}
	}
	return nil, nil
}

// awaitTicketFrom has the other connector check whether it still has a ticket, once for each change of the ticket.
func (a *account) awaitTicketFrom(other *account, ticket helpdesk.Conversation) {
	a.poller.awaitsTicket.Store(true)
	a.mu.Lock()
	seen := a.poller.sightings[ticket.ID]
	isNewChange := !seen.contested.Equal(ticket.Updated)
	seen.contested = ticket.Updated
	a.poller.sightings[ticket.ID] = seen
	a.mu.Unlock()
	if isNewChange {
		other.requestSweep(0)
	}
}

// findNearest returns the connectors of a ticket's project, or else of the closest ancestor that has any, or else all.
func (a *account) findNearest(ctx context.Context, view *store.State, ticket helpdesk.Conversation, all []*account) ([]*account, error) {
	byProject := map[string][]*account{}
	for _, one := range all {
		project, err := a.readProject(ctx, one.connector.Setting(helpdesk.ProjectSetting))
		if err != nil || one == a && project.ID == "" {
			return all, err
		}
		if !ingest.IsExcludedByMapping(view, one.connector, one.eventFor(ticket)) {
			byProject[project.ID] = append(byProject[project.ID], one)
		}
	}
	id := ticket.Details().Project
	for depth := 0; id != "" && depth < maxProjectDepth; depth++ {
		if nearest := byProject[id]; nearest != nil {
			return nearest, nil
		}
		project, err := a.readProject(ctx, id)
		if err != nil {
			return nil, err
		}
		id = project.Parent
	}
	return all, nil
}

// readProject returns the zero value for a project that the token cannot see. It remembers the result until the next sweep.
func (a *account) readProject(ctx context.Context, name string) (helpdesk.Project, error) {
	a.mu.Lock()
	project, isKnown := a.poller.projects[name]
	a.mu.Unlock()
	if isKnown {
		return project, nil
	}
	project, err := a.poller.system.ReadProject(ctx, name)
	if f, failed := errors.AsType[*provider.Failure](err); failed && f.Reason != provider.NotFound && f.Reason != provider.Forbidden {
		return project, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.poller.projects[name] = project
	a.poller.projects[project.ID] = project
	return project, nil
}

// leaveTicketTo closes a's conversation for a ticket, if it has one.
func (s *Syncer) leaveTicketTo(ctx context.Context, taker, a *account, plan *ticketPlan) (done bool) {
	if plan.row.Handle == 0 || plan.link.Status == store.TicketClosed {
		return true
	}
	defer taker.requestSweep(0)
	return s.reportListing(ctx, a, plan.link.Remote, ticketLeft)
}

// openUnlessTaken proposes a command that opens a conversation. done is false if a connector has just opened one.
func (s *Syncer) openUnlessTaken(ctx context.Context, a *account, open fsm.FollowTicket, actor string) (_ *store.Rejection, done bool) {
	select {
	case s.opening <- struct{}{}:
		defer func() { <-s.opening }()
	case <-ctx.Done():
		return nil, false
	}
	view := s.Cluster.Latest()
	if a.followedConversation(view, open.Remote) != 0 || s.isTakenByOther(view, a, open.Remote) {
		return nil, false
	}
	for _, other := range s.listOverlapping(view, a) {
		if _, row, _ := fsm.FindTicket(view, other.connector.Handle, open.Remote); row.Handle != 0 && row.Status != store.StatusClosed {
			other.requestSweep(minSweepGap) // it has not vanished after all
		}
	}
	return s.propose(ctx, open, actor)
}
