package mailbox

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/leaderloop"
)

// switchMailbox returns the position for a changed user name. A mailbox that contains known mail
// is the old one, renamed or migrated, and is read from Floor. Any other may be a stranger with a
// backlog, so it is read only from when the polls of the old one ended.
func (p *poller) switchMailbox(ctx context.Context, at mailboxPosition, cursor *leaderloop.Cursor) (mailboxPosition, error) {
	at = at.rescanFrom(at.Floor)
	at.Mailbox = mailboxIdentity(p.connector)
	found, err := p.listNewMail(ctx, at, p.folderAddedAt(at, cursor.Reason))
	known := func(it mailItem) bool {
		e := p.channel.Event(it.Mail)
		_, seen := at.seenAt(p.channel, e, it.Mail)
		return seen && e.Kind != connectors.Unknown
	}
	if err != nil || slices.ContainsFunc(found.items, known) {
		return at, err
	}
	ended := p.configured
	if cursor.Reason != "" && cursor.FailedMs < ended.UnixMilli() {
		ended = time.UnixMilli(cursor.FailedMs)
	}
	at.Floor = max(at.Floor, ended.Add(-pollInterval(p.connector)-requestTimeout).Unix())
	wasGraph := slices.ContainsFunc(slices.Collect(maps.Values(at.Folders)), func(b folderBookmark) bool { return b.Link != "" })
	if wasGraph != (p.connector.Kind == fsm.Microsoft365Kind) { // the kinds give one email different ids, so they must not overlap
		for _, received := range at.Seen {
			at.Floor = max(at.Floor, min(received, p.configured.Unix())+1)
		}
	}
	at.Start = at.Floor
	return at.rescanFrom(at.Floor), nil
}
