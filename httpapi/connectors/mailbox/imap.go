package mailbox

import (
	"cmp"
	"context"
	"errors"
	"slices"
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

// listNewMail implements mailSource.
func (s *imapSource) listNewMail(ctx context.Context, f folder, from folderBookmark, since time.Time) (found folderListing, err error) {
	err = s.withConnection(ctx, func() (err error) {
		found, err = s.listFolder(ctx, cmp.Or(f.name, "INBOX"), from, since)
		return err
	})
	return found, err
}

// withConnection runs commands. The connection stays open between polls, and is reopened once if the server has closed it.
func (s *imapSource) withConnection(ctx context.Context, run func() error) error {
	for retry := s.client != nil; ; retry = false {
		if err := s.connect(ctx); err != nil {
			return err
		}
		err := run()
		if err == nil {
			return nil
		}
		s.close()
		if f := s.classifyError(err); !retry || f.reason != reasonConnection || ctx.Err() != nil {
			return f
		}
	}
}

func (s *imapSource) listFolder(ctx context.Context, name string, from folderBookmark, since time.Time) (folderListing, error) {
	box, err := s.examineFolder(ctx, name)
	if no, ok := errors.AsType[*imap.Error](err); ok && (no.Code == "" || no.Code == imap.ResponseCodeNonExistent) {
		return folderListing{}, newPollError(reasonNotFound, "cannot open the folder %q; check the settings folders and sent_folder", name).withCause(no.Text)
	}
	if err != nil {
		return folderListing{}, err
	}
	next := folderBookmark{Name: name, Server: s.server, Validity: box.UIDValidity, NextUID: max(uint32(box.UIDNext), 1)}
	rewound := box.UIDNext != 0 && next.NextUID < from.NextUID // restored from a backup
	found := folderListing{next: next, scanned: from.Name != name || from.Server != s.server || from.Validity != next.Validity || rewound}
	// SINCE compares days in an unspecified time zone.
	criteria, first := &imap.SearchCriteria{Since: since.UTC().AddDate(0, 0, -1)}, imap.UID(1)
	if !found.scanned {
		first, found.next.NextUID = imap.UID(from.NextUID), max(next.NextUID, from.NextUID)
		criteria = &imap.SearchCriteria{UID: []imap.UIDSet{{{Start: first}}}}
	}
	if box.NumMessages == 0 || box.UIDNext == first {
		return found, nil
	}
	matches, err := runCommand(ctx, s, func() (*imap.SearchData, error) { return s.client.UIDSearch(criteria, nil).Wait() })
	if err != nil {
		return folderListing{}, err
	}
	// The range N:* includes the last message even if its UID is below N.
	uids := slices.DeleteFunc(matches.AllUIDs(), func(uid imap.UID) bool { return uid < first })
	slices.Sort(uids)
	for batch := range slices.Chunk(uids, fetchBatch) {
		if err := s.fetchEach(ctx, &found, batch); err != nil {
			return folderListing{}, err
		}
		found.next.NextUID = max(found.next.NextUID, uint32(batch[len(batch)-1])+1)
	}
	return found, nil
}

// fetchInto implements mailSource.
func (s *imapSource) fetchInto(ctx context.Context, found *folderListing, uids []uint32) error {
	for _, uid := range uids {
		if err := s.fetchEach(ctx, found, []imap.UID{imap.UID(uid)}); err != nil {
			return s.classifyError(err)
		}
	}
	return nil
}

// fetchEach adds emails to a listing. If the batch fails, it fetches them one by one to find the
// ones that the server cannot send.
func (s *imapSource) fetchEach(ctx context.Context, found *folderListing, uids []imap.UID) error {
	items, err := s.fetch(ctx, uids)
	if err == nil {
		for i := range items {
			items[i].folder = found.next
		}
		found.items = append(found.items, items...)
		return nil
	}
	cause := s.classifyError(err)
	if !cause.mayConcernItem || ctx.Err() != nil {
		return err
	}
	if err := s.reopenFolder(ctx, found.next); err != nil {
		return err
	}
	if len(uids) == 1 {
		found.unreadable = append(found.unreadable, unreadableEmail{uint32(uids[0]), s.receivedAt(ctx, uids[0]), cause})
		return s.reopenFolder(ctx, found.next)
	}
	for one := range slices.Chunk(uids, 1) {
		if err := s.fetchEach(ctx, found, one); err != nil {
			return err
		}
	}
	return nil
}

// reopenFolder opens a folder again after a failed command, on a new connection if the server has
// hung up.
func (s *imapSource) reopenFolder(ctx context.Context, mark folderBookmark) error {
	box, err := s.examineFolder(ctx, mark.Name)
	if err != nil {
		s.close()
		if err = s.connect(ctx); err == nil {
			box, err = s.examineFolder(ctx, mark.Name)
		}
	}
	if err == nil && box.UIDValidity != mark.Validity {
		return unavailableError(s.server).withCause("the folder's UIDs changed during the poll")
	}
	return err
}

// examineFolder opens a folder with EXAMINE, which cannot change any flag.
func (s *imapSource) examineFolder(ctx context.Context, name string) (*imap.SelectData, error) {
	return runCommand(ctx, s, func() (*imap.SelectData, error) {
		return s.client.Select(name, &imap.SelectOptions{ReadOnly: true}).Wait()
	})
}

// receivedAt returns when an email arrived, or the zero time if the server cannot tell.
func (s *imapSource) receivedAt(ctx context.Context, uid imap.UID) time.Time {
	messages, _ := runCommand(ctx, s, func() ([]*imapclient.FetchMessageBuffer, error) {
		return s.client.Fetch(imap.UIDSetNum(uid), &imap.FetchOptions{UID: true, InternalDate: true}).Collect()
	})
	if len(messages) == 0 {
		return time.Time{}
	}
	return messages[0].InternalDate
}

func (s *imapSource) fetch(ctx context.Context, uids []imap.UID) (items []mailItem, err error) {
	header := &imap.FetchItemBodySection{
		Specifier: imap.PartSpecifierHeader, HeaderFields: connectors.MailFields, Peek: true, Partial: &imap.SectionPartial{Size: maxHeaderBytes},
	}
	options := &imap.FetchOptions{UID: true, InternalDate: true, Flags: true, BodySection: []*imap.FetchItemBodySection{header}}
	return runCommand(ctx, s, func() ([]mailItem, error) {
		messages, err := s.client.Fetch(imap.UIDSetNum(uids...), options).Collect()
		for _, m := range messages {
			if len(m.BodySection) > 0 && !slices.Contains(m.Flags, imap.FlagDraft) {
				mail := connectors.Mail{Header: m.BodySection[0].Bytes, Received: m.InternalDate}
				items = append(items, mailItem{Mail: mail, uid: uint32(m.UID)})
			}
		}
		return items, err //nolint:wrapcheck // describe words it
	})
}

// completeHeader implements mailSource.
func (*imapSource) completeHeader(context.Context, *mailItem) error { return nil }

// classifyError converts the error of an IMAP command.
func (s *imapSource) classifyError(err error) *pollError {
	if f, ok := errors.AsType[*pollError](err); ok {
		return f
	}
	no, ok := errors.AsType[*imap.Error](err)
	if !ok {
		return unreachableError(s.server, err)
	}
	f, class := unavailableError(s.server), provider.IMAP.ClassifyCode(0, string(no.Code), no.Text)
	switch class.Reason {
	case provider.RateLimited:
		f = throttledError(s.server)
	case provider.Forbidden:
		f = newPollError(reasonForbidden, "%s denied access to a folder; give the account permission to read it", s.server)
	default:
	}
	f.mayConcernItem = !class.AffectsConnector()
	return f.withCause(no.Text)
}
