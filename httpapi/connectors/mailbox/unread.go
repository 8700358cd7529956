package mailbox

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// An unread is an email that the server lists but fails to send.
//
// Invariant: a bookmark moves past such an email only once it is stored as a failed item, which is
// fetched again until that succeeds or an operator dismisses it.
type unread struct {
	uid      uint32
	received time.Time // zero if unknown
	cause    *failure
}

// emailItem returns the id of an email in an IMAP folder.
func emailItem(f folder, mark bookmark, uid uint32) store.ItemID {
	return store.NewItemID(store.ItemEmail, fmt.Sprintf("%s/%d/%d", f.key(), mark.Validity, uid))
}

// storedEmails returns the emails that earlier polls have skipped.
func storedEmails(p *poller) (rows []store.FailedItem) {
	for row := range p.Cluster.Latest().FailedItems.Of(p.connector.Handle) {
		if kind, _ := row.ID.Split(); kind == store.ItemEmail && !row.Final {
			rows = append(rows, row)
		}
	}
	return rows
}

// addSkipped fetches the skipped emails of a folder whose backoff has ended, and adds them to
// found. It returns the ids of those that must keep waiting.
func addSkipped(ctx context.Context, p *poller, f folder, found *listing) (waiting []store.ItemID, err error) {
	var due []uint32
	for _, row := range storedEmails(p) {
		var uid uint32
		_, subject := row.ID.Split()
		_, err := fmt.Sscanf(subject, f.key()+"/%d/%d", new(uint32), &uid)
		switch {
		case err != nil || row.ID != emailItem(f, found.next, uid) || row.Dismissed || found.scanned: // a scan has tried it
		case p.items.IsDue(row.ID, time.Now()):
			due = append(due, uid)
		default:
			waiting = append(waiting, row.ID)
		}
	}
	return waiting, p.source.fetchInto(ctx, found, due)
}

// skipUnread counts a failed attempt for each email of a listing that was received since the given
// time and could not be read. It returns their ids, and an error unless all may be skipped.
func skipUnread(ctx context.Context, p *poller, f folder, found listing, since time.Time) (ids []store.ItemID, err error) {
	for _, u := range found.unread {
		name := fmt.Sprintf("the email with UID %d in %s", u.uid, found.next.Name)
		if !u.received.IsZero() {
			if u.received.Before(since) {
				continue
			}
			name += ", received at " + u.received.UTC().Format(time.RFC3339) + ","
		}
		id, why := emailItem(f, found.next, u.uid), fail(u.cause.reason, "%s cannot be read; open it in a mail client, and answer it there", name).because(u.cause.cause)
		if ids = append(ids, id); !p.items.Fail(ctx, retry.Item{ID: id}, &provider.Failure{Reason: provider.Reason(why.reason), Detail: why.Error()}, time.Now()) {
			why.ofEmail, err = p.items.Failures(id) < retry.ShownAfter, why
		}
	}
	return ids, err
}

// forgetRead deletes the skipped emails that a poll has read, or has found to be gone or
// dismissed.
func forgetRead(ctx context.Context, p *poller, stillUnread []store.ItemID) {
	for _, row := range storedEmails(p) {
		if !slices.Contains(stillUnread, row.ID) {
			p.items.Done(ctx, row.ID)
		}
	}
}

// completeOrSkip adds an email's remaining header fields. If that keeps failing for this email, it
// is assigned from its listing alone, and reported.
func completeOrSkip(ctx context.Context, p *poller, it *item) error {
	id := store.NewItemID(store.ItemEmail, shortHash(it.id))
	err := p.source.complete(ctx, it)
	f, failed := errors.AsType[*failure](err)
	if !failed || !f.ofItem || ctx.Err() != nil {
		if err == nil && p.items.Failures(id) > 0 {
			p.items.Done(ctx, id)
		}
		return err
	}
	report := &provider.Failure{Reason: provider.Reason(f.reason), Detail: fmt.Sprintf(
		"the header of the email received at %s cannot be read, so it was assigned even if it is an automatic reply (%s)", it.Received.UTC().Format(time.RFC3339), f.cause)}
	if f.ofEmail = true; p.items.Failures(id)+1 >= retry.ShownAfter {
		report.Kind, err = provider.Final, nil
	}
	p.items.Fail(ctx, retry.Item{ID: id}, report, time.Now())
	return err
}

// newestRetry returns the Seq of the latest request to retry a connector's failed items.
func newestRetry(v *store.State, connector store.ConnectorHandle) (seq uint64) {
	for row := range v.FailedItems.Of(connector) {
		seq = max(seq, row.RetrySeq)
	}
	return seq
}
