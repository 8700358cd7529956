package desksync

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// settleTime is how long after a change is first listed another change may still appear with the same or an earlier time.
const settleTime = 4 * time.Second

// A pollPosition is the stored position of a ticket system's polls.
//
// Invariant: its times are Unix seconds by the ticket system's clock, and are never compared with Rondo's.
type pollPosition struct {
	since  int64 // where a new leader starts to list changes
	newest int64 // the latest change that a poll has listed

	// These separate new tickets from those that predate the connector, which are left to the import until they change.
	// A backlog is left to it even then, because one new label would assign all of it.
	began     int64
	highestID int64 // among the older open tickets, if ids are numbers. It holds even if the clock is set back.
}

func (p pollPosition) String() string { return fmt.Sprint(p.since, p.began, p.highestID, p.newest) }

func parsePollPosition(text string) (p pollPosition, ok bool) {
	parsed, _ := fmt.Sscan(text, &p.since, &p.began, &p.highestID, &p.newest) // earlier releases stored no newest
	return p, parsed >= 3
}

func (p pollPosition) isNew(ticket helpdesk.Conversation) bool {
	if ticket.Details().MayBeBacklog && ticketNumber(ticket) > 0 {
		return ticketNumber(ticket) > p.highestID
	}
	if ticket.Details().MayBeBacklog {
		return ticket.At.Unix() >= p.began
	}
	return ticket.Updated.IsZero() || ticket.Updated.Unix() >= p.began || p.highestID > 0 && ticketNumber(ticket) > p.highestID
}

// rewind follows a clock that was set back.
func (p *pollPosition) rewind(to time.Time) {
	p.since, p.newest = to.Unix(), 0
	if p.highestID == 0 {
		p.began = min(p.began, p.since)
	}
}

// ticketNumber returns a ticket's id as a number, or 0.
func ticketNumber(ticket helpdesk.Conversation) int64 {
	number, _ := strconv.ParseInt(ticket.ID, 10, 64)
	return number
}

// findFirstPosition returns the position at which the connector got its token, so that the tickets which
// arrive while its host is not yet allowed are assigned too.
func (s *Syncer) findFirstPosition(ctx context.Context, a *account) (position pollPosition, err error) {
	open, err := s.listOpenTickets(ctx, a.poller.system.ReadOpenPage)
	if err != nil {
		return position, err
	}
	now := leaderloop.Now(s.Cluster)
	var age time.Duration
	for _, secret := range a.connector.Secrets {
		age = max(age, now.Sub(time.UnixMilli(secret.SinceMs)))
	}
	if systemTime, hasClock := a.poller.system.LastResponseTime(); hasClock {
		now = systemTime
	}
	connectedAt := now.Add(-age).Unix()

	// The position comes from the tickets' own times, because the time of a response may be a proxy's.
	for _, ticket := range open {
		if ticket.Updated.Unix() < connectedAt {
			position.began = max(position.began, ticket.Updated.Unix()+1)
		}
		if ticket.At.Unix() < connectedAt {
			position.highestID = max(position.highestID, ticketNumber(ticket))
		}
	}
	position.since = position.began
	if position.since == 0 {
		const lookBackSeconds = 2 * 24 * 3600 // spares the first poll the system's whole history
		position.since = connectedAt - lookBackSeconds
	}
	return position, nil
}

// A changeWindow decides from which time a poll lists changes.
//
// Invariant: since passes a change only after two complete polls, settleTime apart, have listed it. The second finds
// the tickets that changed in the same second, were committed late, or slipped between two pages of the first.
type changeWindow struct {
	since int64

	next   int64     // the value for since once a later poll has confirmed it
	nextAt time.Time // when next was chosen, by the local clock
	newest int64     // the time of the latest change that was listed
}

// advance records a complete poll, and reports whether it listed a later change than the polls before.
// systemTime is zero if it is unknown.
func (w *changeWindow) advance(listed []helpdesk.Conversation, startedAt, systemTime time.Time) (hasNewChange bool) {
	if len(listed) == 0 {
		return false
	}
	var newest int64
	for _, ticket := range listed {
		if systemTime.IsZero() || ticket.Updated.Unix() <= systemTime.Unix() { // a date in the future would hide later changes
			newest = max(newest, ticket.Updated.Unix())
		}
	}
	if startedAt.Sub(w.nextAt) >= settleTime {
		w.since = max(w.since, w.next)
		w.next = newest + 1
		w.nextAt = time.Now()
	}
	hasNewChange = newest > w.newest
	w.newest = max(w.newest, newest)
	return hasNewChange
}
