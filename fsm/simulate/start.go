package simulate

import (
	"fmt"
	"maps"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// disableSideEffects removes from a state what would delete history, deny requests or prepare calls to other
// systems.
func disableSideEffects(s *store.State) *store.State {
	empty := store.NewState()
	s.Settings.AccessControlOn, s.Settings.Retention, s.Settings.History = false, store.ConversationRetention{}, store.HistoryRetention{}
	s.Settings.RestrictAgents = false
	s.Settings.Inactive = store.InactiveRetention{} // its closings are replayed as requests
	s.Keys, s.Webhooks, s.Deliveries, s.Links, s.DeskSyncs, s.Awaited = empty.Keys, empty.Webhooks, empty.Deliveries, empty.Links, empty.DeskSyncs, empty.Awaited
	return s
}

// findStartingPoint returns the starting point for a period: the newest before it, unless more than
// maxWarmUp events lie in between. If there is none, a later one serves as long as little of the period is lost.
func findStartingPoint(s *store.State, fromMs, toMs int64, maxWarmUp int) (store.StartingPoint, bool) {
	points := slices.DeleteFunc(slices.Clone(s.StartingPoints), func(p store.StartingPoint) bool { return len(p.Rows) == 0 })
	if len(points) == 0 {
		return store.StartingPoint{}, false
	}
	for _, p := range slices.Backward(points) {
		if p.TimeMs < fromMs {
			return p, maxWarmUp == 0 || !hasRecordsBefore(s, p.Index, maxWarmUp, fromMs)
		}
	}
	for rec := range s.Records.From(firstRecordSince(s, fromMs)) {
		if rec.ID.Index > points[0].Index {
			break
		}
		if rec.Conversation != 0 {
			const lostShare = 4
			return points[0], points[0].TimeMs-rec.TimeMs < (toMs-rec.TimeMs)/lostShare
		}
	}
	return points[0], points[0].TimeMs <= toMs
}

// firstRecordSince returns a record at most one segment before the first one at or after ms.
func firstRecordSince(s *store.State, ms int64) (id store.RecordID) {
	for i := range uint64(s.Records.SegmentCount()) {
		if segment := s.Records.RetainedSegment(i); segment.FirstMs < ms {
			id = segment.First
		}
	}
	return id
}

// hasRecordsBefore reports whether more than n records lie between the entry at index and the segment with ms.
func hasRecordsBefore(s *store.State, index uint64, n int, ms int64) bool {
	first, _ := store.First(s.Records.From(store.RecordID{Index: index + 1}))
	last, _ := store.First(s.Records.From(firstRecordSince(s, ms)))
	return last.Number > first.Number+uint64(n)
}

// loadStartingPoint returns the state at a starting point, still without the rows that completeStart adds.
func loadStartingPoint(now *store.State, p store.StartingPoint) (*store.State, error) {
	s, unclosed, err := now.StateAt(p)
	if err != nil {
		return nil, err
	}
	for _, c := range unclosed {
		today, _ := now.ConversationIncludingDeleted(c.Handle)
		today.Handle = c.Handle
		then, _ := undoTextChanges(now, today, p.Index)
		copyConversation(s, now, withTextOf(c, then))
		if preview := now.PreviewOf(&today); preview.Conversation != 0 {
			s.Previews.Put(store.Preview{Conversation: c.Handle, Subject: preview.Subject, First: preview.First})
		}
		for _, row := range now.Submissions.OfLead(c.Handle) { // rules read an inbox lead's message
			if c.IsInboxLead() && row.Event <= s.Events {
				s.Submissions.Put(row)
			}
		}
	}
	for run := range s.Runs.All() { // a waiting run still reads its answers
		if row, kept := now.Submissions.OfEvent(run.Submission); kept {
			row.Lead, row.Contact = run.Conversation, run.Contact
			s.Submissions.Put(row)
		}
	}
	for today := range now.Accounts.All() {
		r, existed := revisionAt(now, store.ResourceRef{Kind: store.ResourceAccount, Handle: uint64(today.Handle)}, p.Seq, false)
		row, err := store.DecodeRevisionRow[store.Account](r)
		if err != nil {
			return nil, err
		}
		if existed && row.Revision <= p.Seq {
			s.Accounts.Put(row)
		}
	}
	return disableSideEffects(s), nil
}

// copyConversation stores a conversation in another state, with the list of form inboxes that its row only refers to.
func copyConversation(to, from *store.State, c store.Conversation) {
	c.FormInboxes = to.Conversations.InternInboxList(from.Conversations.FormInboxesOf(&c))
	to.Conversations.Put(c)
}

// undoTextChanges returns today's row of a conversation with the tags that it had after the entry at index,
// and its first record since then, or nil.
func undoTextChanges(now *store.State, c store.Conversation, index uint64) (_ store.Conversation, next *store.Record) {
	for rec := range now.ConversationHistory(c) {
		if rec.ID.Index <= index {
			break
		}
		next, c.Tags = &rec, tagsBefore(now, c.Tags, &rec)
	}
	return c, next
}

// tagsBefore returns the tags that a conversation had before a record, given those after it.
func tagsBefore(now *store.State, tags []string, rec *store.Record) []string {
	if rec.Event == store.ConversationUntagged {
		return store.SortedTags(slices.Concat(tags, rec.Tags))
	}
	added := tagsAddedBy(now, rec)
	return store.NilIfEmpty(slices.DeleteFunc(slices.Clone(tags), func(tag string) bool { return slices.Contains(added, tag) }))
}

func tagsAddedBy(now *store.State, rec *store.Record) []string {
	if rec.Event == store.ConversationTagged {
		return rec.Tags
	}
	text, _ := now.Texts.Get(rec.ID)
	return text.MessageTags
}

// withTextOf is the inverse of store.Conversation.RoutingRow.
func withTextOf(c, source store.Conversation) store.Conversation {
	c.ID, c.Tags, c.Attributes = source.ID, source.Tags, source.Attributes
	if c.ID == "" {
		c.ID = store.ConversationID(fmt.Sprint("deleted-", c.Handle))
	}
	return c
}

// completeStart adds to the state at p the closed conversations and the contacts that the period needs.
func (r *historyReader) completeStart(p store.StartingPoint, progress ProgressFunc) error {
	s := r.start
	wanted := map[store.ConversationHandle]bool{}
	for handle := range r.open {
		wanted[handle] = true
	}
	for handle := range r.contacts { // their earlier conversations decide who the last assignee is
		contact, _ := r.now.Contacts.Get(handle)
		for c := range r.now.Conversations.OfContact(r.now.SurvivingContact(contact).Handle) {
			wanted[c.Handle] = wanted[c.Handle] || c.OpenedMs <= p.TimeMs
		}
	}
	for i, handle := range slices.Sorted(maps.Keys(wanted)) {
		if i%recordsPerProgress == 0 {
			if err := progress(float64(i) / float64(2*len(wanted))); err != nil {
				return err
			}
		}
		if wanted[handle] && s.Conversations.Find(handle) == nil {
			if err := r.putClosedConversation(handle, p); err != nil {
				return err
			}
		}
	}
	for c := range s.Conversations.All() {
		r.contacts[c.Contact] = true
	}
	return r.putContacts(s, p.Seq, progress.Subrange(0.5, 1))
}

// updateAwaitedOwners comes last in building a start, because it reads all contacts and accounts, including their stand-ins.
func updateAwaitedOwners(s *store.State) {
	var changed []store.Conversation
	for c := range s.Conversations.All() {
		if fsm.UpdateAwaitedOwner(s, &c) {
			changed = append(changed, c)
		}
	}
	for _, c := range changed {
		s.Conversations.Put(c)
	}
}

// putClosedConversation adds a conversation to the state at p, if it had been closed by then.
func (r *historyReader) putClosedConversation(handle store.ConversationHandle, p store.StartingPoint) error {
	today, _ := r.now.ConversationIncludingDeleted(handle)
	c, next := undoTextChanges(r.now, today, p.Index)
	if next != nil {
		then, found, err := closedRowBefore(next)
		if !found || next.Previous >= p.End {
			return err
		}
		c = withTextOf(then, c)
	}
	if last, ok := r.now.Records.At(c.Latest); ok { // a merge moves a conversation without a record
		c.Contact = survivorAt(r.now, last.Contact, p.Seq)
	}
	copyConversation(r.start, r.now, c)
	return nil
}

// closedRowBefore returns the row of a record's conversation before the record, if the record has it.
func closedRowBefore(rec *store.Record) (c store.Conversation, found bool, err error) {
	if rec.Replay == nil || rec.Replay.Closed == nil {
		return c, false, nil
	}
	if err := store.Decode(rec.Replay.Closed, &c); err != nil {
		return c, false, fmt.Errorf("read the conversation in record %s: %w", rec.ID, err)
	}
	return c, true, nil
}

// survivorAt follows the merges of a contact up to seq.
func survivorAt(now *store.State, handle store.ContactHandle, seq uint64) store.ContactHandle {
	for row := now.Contacts.Find(handle); row != nil && row.MergedInto != 0 && row.Revision <= seq; row = now.Contacts.Find(handle) {
		handle = row.MergedInto
	}
	return handle
}

// putContacts adds to s the period's contacts as they were after seq, and all that had an owner: those
// decide who owns an account, and how a redistribution shares the others.
func (r *historyReader) putContacts(s *store.State, seq uint64, progress ProgressFunc) error {
	n, total := 0, r.now.Contacts.Len()
	for today := range r.now.Contacts.All() {
		if n++; n%recordsPerProgress == 0 {
			if err := progress(float64(n) / float64(total)); err != nil {
				return err
			}
		}
		mentioned := r.contacts[today.Handle]
		if today.CreatedMs > s.NowMs || !mentioned && today.Owner == 0 && today.Revision <= seq {
			continue
		}
		row := r.withStandIn(contactAt(r.now, today.Handle, seq))
		if today.CreatedMs == s.NowMs && row.Revision > seq {
			continue
		}
		if today.Revision <= seq {
			row.ErasedMs = today.ErasedMs
		}
		if mentioned || row.Owner != 0 {
			s.Contacts.Put(row)
		}
	}
	return nil
}
