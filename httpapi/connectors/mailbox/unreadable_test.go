package mailbox

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/retry"
)

// A brokenFolder is an IMAP folder whose only email, with UID 1, cannot be fetched.
type brokenFolder struct {
	mailSource
	fetches int
}

func (b *brokenFolder) listNewMail(ctx context.Context, _ folder, from folderBookmark, _ time.Time) (folderListing, error) {
	found := folderListing{next: folderBookmark{Name: "INBOX", Validity: 7, NextUID: 2}, scanned: from.NextUID == 0}
	if found.scanned {
		return found, b.fetchInto(ctx, &found, []uint32{1})
	}
	return found, nil
}

func (b *brokenFolder) fetchInto(_ context.Context, found *folderListing, uids []uint32) error {
	for _, uid := range uids {
		b.fetches++
		found.unreadable = append(found.unreadable, unreadableEmail{uid: uid, cause: unavailableError("mail.example").withCause("it is corrupt")})
	}
	return nil
}

func (*brokenFolder) close() {}

func TestUnreadableEmailIsSkippedOnlyOnceItIsStored(t *testing.T) {
	f, server := newFixture(t, fsm.IMAPKind, map[string]string{"sent_folder": SentFolderOff}, nil, nil), &brokenFolder{}
	f.poller.source, f.state.FeatureLevel = server, feature.FailedItems.Level()-1
	for range retry.ShowAfterAttempts + 1 {
		f.wantFailure(reasonServerError, "the email with UID 1 in INBOX cannot be read")
	}
	f.state.FeatureLevel = store.MaxFeatureLevel
	f.poll()
	f.wantIdle()
	if items := slices.Collect(f.Latest().FailedItems.All()); len(items) != 1 || !strings.Contains(items[0].Detail, "it is corrupt") || server.fetches != retry.ShowAfterAttempts+2 {
		t.Fatalf("after %d fetches, the failed items are %+v", server.fetches, items)
	}
	f.mustApply(fsm.DismissFailedItems{Connector: "mail"})
	f.failOver()
	f.poller.source, server.fetches = server, 0
	if f.poll(); f.Latest().FailedItems.Len() != 0 || server.fetches != 0 {
		t.Errorf("a dismissed email was fetched %d times, or is still stored", server.fetches)
	}
}
