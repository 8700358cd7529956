package mailbox

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-imap/v2"
	"github.com/emersion/go-imap/v2/imapclient"

	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/provider"
)

const (
	fetchBatch     = 200
	maxHeaderBytes = 64 << 10
)

// sentNames lists the usual names of the sent folder, for servers without SPECIAL-USE.
var sentNames = []string{"sent", "sent items", "sent messages", "sent mail", "gesendet", "gesendete elemente", "gesendete objekte"}

// list implements source. The connection stays open between polls, and is reopened once if the
// server has closed it.
func (s *imapSource) list(ctx context.Context, f folder, from bookmark, since time.Time) (listing, error) {
	for retry := s.client != nil; ; retry = false {
		if err := s.connect(ctx); err != nil {
			return listing{}, err
		}
		name, found, err := cmp.Or(f.name, "INBOX"), listing{}, error(nil)
		if f.sent && f.name == "" {
			name, err = s.findSent(ctx)
		}
		if err == nil && name != "" {
			found, err = s.listFolder(ctx, name, from, since)
		}
		if err == nil {
			return found, nil
		}
		s.close()
		if f := s.describe(err); !retry || f.reason != connection || ctx.Err() != nil {
			return listing{}, f
		}
	}
}

// findSent returns the name of the sent folder, or "" if there is none. Many servers create it
// only with the first reply.
func (s *imapSource) findSent(ctx context.Context) (string, error) {
	if s.sent != "" {
		return s.sent, nil
	}
	folders, err := within(ctx, s, func() ([]*imap.ListData, error) { return s.client.List("", "*", nil).Collect() })
	for _, f := range folders {
		if slices.Contains(f.Attrs, imap.MailboxAttrSent) {
			s.sent = f.Mailbox
			break
		}
		if s.sent == "" && slices.Contains(sentNames, strings.ToLower(strings.TrimPrefix(f.Mailbox, "INBOX"+string(f.Delim)))) {
			s.sent = f.Mailbox
		}
	}
	return s.sent, err
}

func (s *imapSource) listFolder(ctx context.Context, name string, from bookmark, since time.Time) (listing, error) {
	box, err := examine(ctx, s, name)
	if no, ok := errors.AsType[*imap.Error](err); ok && (no.Code == "" || no.Code == imap.ResponseCodeNonExistent) {
		return listing{}, fail(notFound, "cannot open the folder %q; check the settings folders and sent_folder", name).because(no.Text)
	}
	if err != nil {
		return listing{}, err
	}
	next := bookmark{Name: name, Server: s.server, Validity: box.UIDValidity, NextUID: max(uint32(box.UIDNext), 1)}
	rewound := box.UIDNext != 0 && next.NextUID < from.NextUID // restored from a backup
	found := listing{next: next, scanned: from.Name != name || from.Server != s.server || from.Validity != next.Validity || rewound}
	// SINCE compares days in an unspecified time zone.
	criteria, first := &imap.SearchCriteria{Since: since.UTC().AddDate(0, 0, -1)}, imap.UID(1)
	if !found.scanned {
		first, found.next.NextUID = imap.UID(from.NextUID), max(next.NextUID, from.NextUID)
		criteria = &imap.SearchCriteria{UID: []imap.UIDSet{{{Start: first}}}}
	}
	if box.NumMessages == 0 || box.UIDNext == first {
		return found, nil
	}
	matches, err := within(ctx, s, func() (*imap.SearchData, error) { return s.client.UIDSearch(criteria, nil).Wait() })
	if err != nil {
		return listing{}, err
	}
	// The range N:* includes the last message even if its UID is below N.
	uids := slices.DeleteFunc(matches.AllUIDs(), func(uid imap.UID) bool { return uid < first })
	slices.Sort(uids)
	for batch := range slices.Chunk(uids, fetchBatch) {
		if err := s.fetchEach(ctx, &found, batch); err != nil {
			return listing{}, err
		}
		found.next.NextUID = max(found.next.NextUID, uint32(batch[len(batch)-1])+1)
	}
	return found, nil
}

// fetchInto implements source.
func (s *imapSource) fetchInto(ctx context.Context, found *listing, uids []uint32) error {
	for _, uid := range uids {
		if err := s.fetchEach(ctx, found, []imap.UID{imap.UID(uid)}); err != nil {
			return s.describe(err)
		}
	}
	return nil
}

// fetchEach adds emails to a listing. If the batch fails, it fetches them one by one to find the
// ones that the server cannot send.
func (s *imapSource) fetchEach(ctx context.Context, found *listing, uids []imap.UID) error {
	items, err := s.fetch(ctx, uids)
	if err == nil {
		found.items = append(found.items, items...)
		return nil
	}
	cause := s.describe(err)
	if !cause.ofItem || ctx.Err() != nil {
		return err
	}
	if err := reopen(ctx, s, found.next); err != nil {
		return err
	}
	if len(uids) == 1 {
		found.unread = append(found.unread, unread{uint32(uids[0]), receivedAt(ctx, s, uids[0]), cause})
		return reopen(ctx, s, found.next)
	}
	for one := range slices.Chunk(uids, 1) {
		if err := s.fetchEach(ctx, found, one); err != nil {
			return err
		}
	}
	return nil
}

// reopen opens a folder again after a failed command, on a new connection if the server has hung up.
func reopen(ctx context.Context, s *imapSource, mark bookmark) error {
	box, err := examine(ctx, s, mark.Name)
	if err != nil {
		s.close()
		if err = s.connect(ctx); err == nil {
			box, err = examine(ctx, s, mark.Name)
		}
	}
	if err == nil && box.UIDValidity != mark.Validity {
		return unavailable(s.server).because("the folder's UIDs changed during the poll")
	}
	return err
}

// examine opens a folder with EXAMINE, which cannot change any flag.
func examine(ctx context.Context, s *imapSource, name string) (*imap.SelectData, error) {
	return within(ctx, s, func() (*imap.SelectData, error) {
		return s.client.Select(name, &imap.SelectOptions{ReadOnly: true}).Wait()
	})
}

// receivedAt returns when an email arrived, or the zero time if the server cannot tell.
func receivedAt(ctx context.Context, s *imapSource, uid imap.UID) time.Time {
	messages, _ := within(ctx, s, func() ([]*imapclient.FetchMessageBuffer, error) {
		return s.client.Fetch(imap.UIDSetNum(uid), &imap.FetchOptions{UID: true, InternalDate: true}).Collect()
	})
	if len(messages) == 0 {
		return time.Time{}
	}
	return messages[0].InternalDate
}

func (s *imapSource) fetch(ctx context.Context, uids []imap.UID) (items []item, err error) {
	header := &imap.FetchItemBodySection{
		Specifier: imap.PartSpecifierHeader, HeaderFields: connectors.MailFields, Peek: true, Partial: &imap.SectionPartial{Size: maxHeaderBytes},
	}
	options := &imap.FetchOptions{UID: true, InternalDate: true, Flags: true, BodySection: []*imap.FetchItemBodySection{header}}
	return within(ctx, s, func() ([]item, error) {
		messages, err := s.client.Fetch(imap.UIDSetNum(uids...), options).Collect()
		for _, m := range messages {
			if len(m.BodySection) > 0 && !slices.Contains(m.Flags, imap.FlagDraft) {
				items = append(items, item{Mail: connectors.Mail{Header: m.BodySection[0].Bytes, Received: m.InternalDate}})
			}
		}
		return items, err //nolint:wrapcheck // describe words it
	})
}

// complete implements source.
func (*imapSource) complete(context.Context, *item) error { return nil }

// describe converts the error of an IMAP command.
func (s *imapSource) describe(err error) *failure {
	if f, ok := errors.AsType[*failure](err); ok {
		return f
	}
	no, ok := errors.AsType[*imap.Error](err)
	if !ok {
		return unreachable(s.server, err)
	}
	f, class := unavailable(s.server), provider.IMAP.ClassifyCode(0, string(no.Code), no.Text)
	switch class.Reason {
	case provider.Limited:
		f = throttled(s.server)
	case provider.Forbidden:
		f = fail(forbidden, "%s denied access to a folder; give the account permission to read it", s.server)
	default:
	}
	f.ofItem = !class.OfConnector()
	return f.because(no.Text)
}
