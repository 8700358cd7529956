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

// An unreadableEmail is an email that the server lists but fails to send.
//
// Invariant: a bookmark moves past such an email only once it is stored as a failed item, which is
// fetched again until that succeeds or an operator dismisses it.
type unreadableEmail struct {
	uid      uint32
	received time.Time // zero if unknown
	cause    *pollError
}

// emailItem returns the id of an email in an IMAP folder.
func emailItem(f folder, mark folderBookmark, uid uint32) store.ItemID {
	return store.NewItemID(store.ItemEmail, fmt.Sprintf("%s/%d/%d", f.key(), mark.Validity, uid))
}

// skippedEmails returns the emails that earlier polls have skipped.
func (p *poller) skippedEmails() (rows []store.FailedItem) {
	for row := range p.Cluster.Latest().FailedItems.OfConnector(p.connector.Handle) {
		if kind, _ := row.ID.Split(); kind == store.ItemEmail && !row.Final {
			rows = append(rows, row)
		}
	}
	return rows
}

// retrySkipped fetches the skipped emails of a folder whose backoff has ended, and adds them to
// found. It returns the ids of those that must keep waiting.
func (p *poller) retrySkipped(ctx context.Context, f folder, found *folderListing) (waiting []store.ItemID, err error) {
	var due []uint32
	for _, row := range p.skippedEmails() {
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

// skipUnreadable counts a failed attempt for each email of a listing that was received since the given
// time and could not be read. It returns their ids, and an error unless all may be skipped.
func (p *poller) skipUnreadable(ctx context.Context, f folder, found folderListing, since time.Time) (ids []store.ItemID, err error) {
	for _, u := range found.unreadable {
		name := fmt.Sprintf("the email with UID %d in %s", u.uid, found.next.Name)
		if !u.received.IsZero() {
			if u.received.Before(since) {
				continue
			}
			name += ", received at " + u.received.UTC().Format(time.RFC3339) + ","
		}
		id, cause := emailItem(f, found.next, u.uid), newPollError(u.cause.reason, "%s cannot be read; open it in a mail client, and answer it there", name).withCause(u.cause.cause)
		if ids = append(ids, id); !p.items.RecordFailure(ctx, retry.Item{ID: id}, &provider.Failure{Reason: provider.Reason(cause.reason), Detail: cause.Error()}, time.Now()) {
			cause.skippable, err = p.items.Failures(id) < retry.ShowAfterAttempts, cause
		}
	}
	return ids, err
}

// clearResolvedSkips deletes the skipped emails that a poll has read, or has found to be gone or
// dismissed.
func (p *poller) clearResolvedSkips(ctx context.Context, stillUnreadable []store.ItemID) {
	for _, row := range p.skippedEmails() {
		if !slices.Contains(stillUnreadable, row.ID) {
			p.items.RecordSuccess(ctx, row.ID)
		}
	}
}

// completeHeaderOrSkip adds an email's remaining header fields. If that keeps failing for this email, it
// is assigned from its listing alone, and reported.
func (p *poller) completeHeaderOrSkip(ctx context.Context, it *mailItem) error {
	id := store.NewItemID(store.ItemEmail, shortHash(it.id))
	err := p.source.completeHeader(ctx, it)
	f, failed := errors.AsType[*pollError](err)
	if !failed || !f.mayConcernItem || ctx.Err() != nil {
		if err == nil && p.items.Failures(id) > 0 {
			p.items.RecordSuccess(ctx, id)
		}
		return err
	}
	report := &provider.Failure{Reason: provider.Reason(f.reason), Detail: fmt.Sprintf(
		"the header of the email received at %s cannot be read, so it was assigned even if it is an automatic reply (%s)", it.Received.UTC().Format(time.RFC3339), f.cause)}
	if f.skippable = true; p.items.Failures(id)+1 >= retry.ShowAfterAttempts {
		report.Recovery, err = provider.Final, nil
	}
	p.items.RecordFailure(ctx, retry.Item{ID: id}, report, time.Now())
	return err
}

// latestRetrySeq returns the Seq of the latest request to retry a connector's failed items.
func latestRetrySeq(v *store.State, connector store.ConnectorHandle) (seq uint64) {
	for row := range v.FailedItems.OfConnector(connector) {
		seq = max(seq, row.RetrySeq)
	}
	return seq
}
