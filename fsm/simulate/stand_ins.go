package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// An erased contact or a deleted account has lost the values by which it was routed, and a single turn that goes
// elsewhere shifts all later ones. A stand-in therefore gets what the retained events imply: the owner, the
// account's domain, and values that satisfy the rules that ran.
//
// Invariant: stand-ins exist only in a run's copy of the state, and no result shows them.

// A contactStandIn holds the implied values of an erased contact.
type contactStandIn struct {
	store.ContactTraits

	domain string
}

// A conversationStandIn holds the implied values of an erased contact's conversation.
type conversationStandIn struct {
	tags       []string // at its opening, or at the start
	attributes map[string]string
	latestTags *[]string // those that the latest request added
}

// withStandIn completes the row of a contact, if it is erased.
func (h *History) withStandIn(row store.Contact) store.Contact {
	if s := h.contactStandIns[row.Handle]; s != nil {
		row.Tags, row.Fields, row.Language, row.Region = s.Tags, s.Fields, s.Language, s.Region
		if s.domain != "" {
			row.Addresses, row.NormalizedAddresses = []string{fmt.Sprintf("erased-%d@%s", row.Handle, s.domain)}, nil
		}
	}
	return row
}

// standInOf returns the stand-in of a contact, or nil if it is not erased.
func (r *historyReader) standInOf(contact store.ContactHandle) *contactStandIn {
	if r.contactStandIns[contact] == nil && store.IsErased(&r.now.Contacts, contact) {
		r.contactStandIns[contact] = &contactStandIn{}
	}
	return r.contactStandIns[contact]
}

// readStandIns adds what a record implies about deleted data.
func (r *historyReader) readStandIns(rec *store.Record) {
	d := rec.Decision
	if d != nil && (d.Account != 0 || d.Colleague != 0) {
		r.readAccountDecision(rec)
	}
	r.readAccountEvidence(rec)
	contact := r.standInOf(rec.Contact)
	if contact == nil {
		return
	}
	conversation := &conversationStandIn{}
	if rec.Conversation != 0 {
		conversation = &r.trackOf(rec).standIn
	}
	if team, ok := rowAt[store.Team](r.now, store.ResourceTeam, uint64(rec.Team), rec.Seq); ok && d != nil && d.Cause == store.CauseExcluded && len(team.Rotation.ExcludeTags) > 0 {
		conversation.addTag(team.Rotation.ExcludeTags[0])
	}
	if rule, ok := rowAt[store.Rule](r.now, store.ResourceRule, uint64(rec.Rule), rec.Seq); ok && rule.Live != nil {
		if on := rule.Live.On; on.On == store.OnTagApplied && on.Tag != "" {
			conversation.addTag(on.Tag)
		}
		satisfyCondition(rule.Live.When, contact, conversation)
	}
}

// rowAt returns the row of a resource as it was after seq.
func rowAt[R any](s *store.State, kind store.ResourceKind, handle, seq uint64) (R, bool) {
	revision, found := s.Revisions.CurrentAt(store.ResourceRef{Kind: kind, Handle: handle}, seq)
	row, err := store.DecodeRevisionRow[R](revision)
	return row, found && err == nil
}

func (c *conversationStandIn) addTag(tag string) {
	tags := cmp.Or(c.latestTags, &c.tags)
	if !slices.Contains(c.tags, tag) {
		*tags = store.SortedTags(append(*tags, tag))
	}
}

// tagStep returns the step that adds the tag that later records imply, or removes one.
func (c *conversationStandIn) tagStep(adds bool) trackStep {
	tags := new([]string)
	if adds {
		c.latestTags = tags
	}
	return trackStep{command: func(_ *replay, row store.Conversation) fsm.Command {
		switch {
		case len(*tags) > 0:
			return fsm.PutTag{Conversation: row.ID, Tag: (*tags)[0]}
		case !adds && len(row.Tags) > 0:
			return fsm.DeleteTag{Conversation: row.ID, Tag: row.Tags[0]}
		default:
			return nil
		}
	}}
}

// satisfyCondition gives stand-ins the values that a condition asks for by name.
func satisfyCondition(when *store.Condition, contact *contactStandIn, conversation *conversationStandIn) {
	if when == nil {
		return
	}
	for _, part := range slices.Concat(when.All, when.Any[:min(len(when.Any), 1)]) {
		satisfyCondition(&part, contact, conversation)
	}
	value := when.Value
	if len(when.Values) > 0 {
		value = when.Values[0]
	}
	field, isField := strings.CutPrefix(when.Field, "contact.field.")
	attribute, isAttribute := strings.CutPrefix(when.Field, "conversation.attribute.")
	switch {
	case !slices.Contains([]string{"is", "in", "has"}, when.Op):
	case when.Field == "contact.tags":
		contact.Tags = store.SortedTags(append(contact.Tags, value))
	case when.Field == "contact.language":
		contact.Language = value
	case when.Field == "contact.region":
		contact.Region = value
	case when.Field == "contact.domain":
		contact.domain = value
	case when.Field == "conversation.tags":
		conversation.addTag(value)
	case isField && store.AttributeValue(contact.Fields, field) == "":
		contact.Fields = append(contact.Fields, store.Attribute{Name: field, Value: value})
		store.SortAttributes(contact.Fields)
	case isAttribute:
		if conversation.attributes == nil {
			conversation.attributes = map[string]string{}
		}
		conversation.attributes[attribute] = value
	}
}

// readAccountDecision reads an assignment to an account's owner, which shows that its parties share a domain.
func (r *historyReader) readAccountDecision(rec *store.Record) {
	d := rec.Decision
	account, known := rowAt[store.Account](r.now, store.ResourceAccount, uint64(d.Account), rec.Seq)
	var shared string
	if known && len(account.Domains) > 0 {
		shared = account.Domains[0]
	}
	for _, handle := range []store.ContactHandle{rec.Contact, d.Colleague} {
		if handle == 0 || store.IsErased(&r.now.Contacts, handle) {
			continue
		}
		domain := domainAt(r.now, handle, rec.Seq)
		if shared = cmp.Or(shared, domain); d.Account != 0 && !known && domain != "" {
			r.ensureAccountStandIn(d.Account).addDomain(domain)
		}
	}
	for _, handle := range []store.ContactHandle{rec.Contact, d.Colleague} {
		if s := r.standInOf(handle); s != nil {
			s.domain = cmp.Or(s.domain, shared)
		}
	}
}

// putStandIns completes the start, which is the state after the entry at index. The latest events about
// contacts and accounts name their owners.
func (r *historyReader) putStandIns(index uint64, progress ProgressFunc) error {
	if len(r.contactStandIns)+len(r.accountStandIns) == 0 {
		return nil
	}
	s, n := r.start, 0
	// A stand-in may lack the account for whose owner its conversation is reserved.
	s.Jobs.Put(store.Job{Kind: store.JobSettle, Trigger: store.QueueResumed, StartedMs: s.NowMs})
	for handle, track := range r.open {
		if c, ok := s.Conversations.Get(handle); ok && track.erased {
			c.Tags, c.Attributes = track.standIn.tags, store.SortedAttributes(track.standIn.attributes)
			s.Conversations.Put(c)
		}
	}
	seen := map[store.ResourceRef]bool{}
	for rec := range r.now.Records.Before(store.RecordID{Index: index + 1}) {
		if n++; n%recordsPerProgress == 0 {
			if err := progress(float64(n) / lookBack); err != nil || n >= lookBack {
				return err
			}
		}
		resource, _ := rec.ChangedResource()
		switch domains := r.accountDomainsAtStart(rec.Account); {
		case rec.Event == store.ContactChanged && r.contactStandIns[rec.Contact] != nil:
			if row, ok := s.Contacts.Get(rec.Contact); ok && row.ErasedMs == 0 {
				s.Contacts.Put(withEarlierChange(row, &rec, !seen[resource]))
			}
		case rec.Event == store.AccountChanged && !seen[resource] && domains != nil && s.Accounts.Find(rec.Account) == nil:
			s.Accounts.Put(store.Account{Handle: rec.Account, ID: r.now.Accounts.IDOf(rec.Account), Domains: domains, Owner: rec.Owner})
		}
		seen[resource] = seen[resource] || rec.Event != store.ContactQualified
	}
	return nil
}

// withEarlierChange adds to an erased contact what one of their changes tells. Changes come newest first.
func withEarlierChange(row store.Contact, rec *store.Record, newest bool) store.Contact {
	if newest {
		row.Owner = rec.Owner
	}
	if row.Owner != 0 && rec.Owner != 0 {
		row.OwnedSeq = rec.Seq
	}
	command, _ := fsm.RecordedCommand(rec) // an unreadable one tells nothing
	if put, ok := command.(fsm.PutContact); ok && !row.Known {
		row.Known, row.Blocked = true, put.Blocked
	}
	return row
}
