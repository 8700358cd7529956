package simulate

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// contactAt returns a contact as it was after seq, as far as its revisions reach. An erased contact
// becomes an anonymous one, because its conversations still took up agents' time.
func contactAt(now *store.State, handle store.ContactHandle, seq uint64) store.Contact {
	row, _ := now.Contacts.Get(handle)
	resource := store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(handle)}
	if _, revised := now.Revisions.CurrentAt(resource, now.Seq); revised && row.Revision > seq {
		r, _ := revisionAt(now, resource, seq, true)
		if then, err := store.DecodeRevisionRow[store.Contact](r); err == nil {
			then.NormalizedAddresses = normalForms(then.Addresses, now.SurvivingContact(row))
			row = then
		}
		if r.Revision > seq && r.TimeMs == row.CreatedMs { // the request that created the contact also found its owner
			row.Owner, row.OwnedSeq = 0, 0
		}
	}
	if store.IsErased(&now.Contacts, handle) {
		row = store.Contact{Handle: handle, ID: row.ID, CreatedMs: row.CreatedMs}
	}
	row.ContactEnd = store.ContactEnd{}
	if len(row.Addresses) == 0 {
		row.Addresses, row.NormalizedAddresses = []string{"contact:" + string(row.ID)}, nil
	}
	return row
}

// normalForms returns the normal forms of addresses, which revisions omit, as far as today's row has them.
func normalForms(addresses []string, today store.Contact) []string {
	normals := slices.Clone(addresses)
	for i, address := range addresses {
		if at := slices.Index(today.Addresses, address); at >= 0 {
			normals[i] = today.NormalizedAddress(at)
		}
	}
	return store.NilIfEmpty(normals)
}

// ensureContact returns the simulated contact for a real one, and creates it if this is its first mention.
func (r *replay) ensureContact(real store.ContactHandle, seq uint64) store.Contact {
	s, now := r.State, r.history.Current
	if row, ok := s.Contacts.ByID(now.Contacts.IDOf(real)); ok {
		return row
	}
	return r.overwriteContact(r.history.withStandIn(contactAt(now, real, seq)))
}

// overwriteContact stores a real contact's row without an event.
func (r *replay) overwriteContact(row store.Contact) store.Contact {
	s := r.State
	old, exists := s.Contacts.ByID(row.ID)
	if row.Handle = old.Handle; !exists {
		s.LastHandle++
		row.Handle = store.ContactHandle(s.LastHandle)
	}
	owner, _ := s.Agents.ByID(r.history.Current.Agents.IDOf(row.Owner))
	if row.Owner = owner.Handle; row.Owner == old.Owner {
		row.OwnedSeq = old.OwnedSeq // a run has its own sequence numbers
	}
	s.Contacts.Put(row)
	return row
}

// contactInput returns the input for a request that changed a contact.
func (r *historyReader) contactInput(rec store.Record) func(*replay) {
	now := r.now
	before, after := contactAt(now, rec.Contact, rec.Seq-1), contactAt(now, rec.Contact, rec.Seq)
	switch {
	case store.IsErased(&now.Contacts, rec.Contact) && rec.Event != store.FormSubmitted:
		return nil
	case rec.Event == store.FormSubmitted:
		return formInput(rec, fsm.SubmitForm{Inbox: now.Inboxes.IDOf(rec.Inbox), Form: r.inferFormName(rec.Seq)}, before, after)
	case rec.Event == store.ContactQualified:
		return func(run *replay) {
			run.tryApply(rec.Actor, fsm.QualifyContact{Contact: run.ensureContact(rec.Contact, rec.Seq-1).ID})
		}
	case rec.Event == store.ContactMerged:
		return func(run *replay) {
			run.tryApply(system, fsm.MergeContacts{Contact: run.ensureContact(rec.Contact, rec.Seq-1).ID, From: run.ensureContact(rec.MergedContact, rec.Seq-1).ID})
		}
	}
	moves := conversationsMovedMode(now, rec)
	return func(run *replay) {
		simulated, exists := run.State.Contacts.ByID(after.ID)
		if !after.Known {
			if exists && before.Owner != 0 && after.Owner == 0 {
				run.tryApply(system, fsm.DeleteContactOwner{Contact: after.ID, Conversations: moves})
			}
			if row := run.overwriteContact(after); exists && before.Owner == after.Owner {
				row.Owner, row.OwnedSeq = simulated.Owner, simulated.OwnedSeq // the router may have chosen another
				run.State.Contacts.Put(row)
			}
			return
		}
		revision, _ := revisionAt(now, store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(rec.Contact)}, rec.Seq, true)
		put, ok := run.commandForRevision(revision).(fsm.PutContact)
		if !ok {
			return
		}
		if put.NormalizedAddresses, put.Conversations = after.NormalizedAddresses, moves; exists && before.Owner == after.Owner {
			put.Owner = run.State.Agents.IDOf(simulated.Owner) // the router may have chosen another
		}
		if len(put.NormalizedAddresses) == 0 {
			put.NormalizedAddresses = put.Addresses
		}
		run.tryApply(rec.Actor, put)
	}
}

// conversationsMovedMode returns which of a contact's conversations followed a change of the contact: all or none.
func conversationsMovedMode(now *store.State, change store.Record) string {
	for rec := range now.Records.From(change.ID) {
		if rec.ID.Index != change.ID.Index {
			break
		}
		if rec.Decision != nil && rec.Contact == change.Contact && rec.Actor == change.Actor {
			return "all"
		}
	}
	return "none"
}

// inferFormName returns the name of the current group's form, from a rule that it triggered.
func (r *historyReader) inferFormName(seq uint64) string {
	for _, other := range r.group {
		revision, _ := revisionAt(r.now, store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(other.Rule)}, seq, true)
		if rule, err := store.DecodeRevisionRow[store.Rule](revision); other.Rule != 0 && err == nil && rule.Live != nil && rule.Live.On.Form != "" {
			return rule.Live.On.Form
		}
	}
	return "form"
}

// formInput returns the input for a form, whose values are those that the contact had afterwards.
func formInput(rec store.Record, form fsm.SubmitForm, before, after store.Contact) func(*replay) {
	actor, seq, existed := rec.Actor, rec.Seq, before.CreatedMs < rec.TimeMs
	return func(run *replay) {
		form, after := form, run.history.withStandIn(after)
		form.Language, form.Region, form.Tags, form.MintedContact, form.Fields = after.Language, after.Region, after.Tags, after.ID, map[string]string{}
		for _, field := range slices.Concat(before.Fields, after.Fields) {
			value := store.AttributeValue(after.Fields, field.Name)
			isChanged := !existed || value != store.AttributeValue(before.Fields, field.Name)
			if isChanged { // in an inbox that keeps answers off the contact, any other field would pass for an answer
				form.Fields[field.Name] = value
			}
		}
		if form.ID, form.From = run.newMessageID(), senderOf(after); existed {
			if known := run.ensureContact(after.Handle, seq-1); len(known.Addresses) > 0 {
				form.From = senderOf(known)
			}
		}
		run.apply(actor, form)
	}
}

// readContactRequest reads a request about a contact. The values that describe the customer come from
// the contact's revisions.
func (r *historyReader) readContactRequest(q request) {
	rec := cmp.Or(q.findEvent(store.FormSubmitted, store.ContactMerged, store.ContactErased, store.ContactChanged, store.ContactQualified), &q.records[0])
	if _, assigns := q.command.(fsm.AssignContact); assigns {
		rec = cmp.Or(q.findOpening(), rec)
	}
	before, after := contactAt(r.now, rec.Contact, rec.Seq-1), contactAt(r.now, rec.Contact, rec.Seq)
	actor, command := q.actor(), completeContactCommand(r.now, q.command, rec, before, after)
	switch c := q.command.(type) {
	case fsm.SubmitForm:
		submission, _ := r.now.Submissions.OfEvent(rec.Number)
		c.RuleFields, c.Answers, c.Excerpt = submission.RuleFields, submission.Answers, submission.Excerpt
		c.ListItems = submission.ListItems
		r.addInput(q, formInput(*rec, c, before, after))
	case fsm.PutContact:
		keepsOwner := c.Owner == r.now.Agents.IDOf(before.Owner)
		r.addInput(q, func(run *replay) { run.putContact(actor, c, after, keepsOwner) })
	default:
		if command != nil {
			r.addInput(q, func(run *replay) { run.repeat(actor, command) })
		}
	}
}

// completeContactCommand adds to a recorded command what rec and the contact's revisions tell. It returns
// nil if they do not tell enough.
func completeContactCommand(now *store.State, command fsm.Command, rec *store.Record, before, after store.Contact) fsm.Command {
	switch c := command.(type) {
	case fsm.PutContactOwner:
		c.Contact = after.ID
		return c
	case fsm.DeleteContactOwner:
		c.Contact = after.ID
		return c
	case fsm.AssignContact:
		c.Contact, c.MintedID = after.ID, store.ConversationID("lead-"+rec.ID.String())
		return c
	case fsm.MergeContacts:
		return fsm.MergeContacts{Contact: after.ID, From: now.Contacts.IDOf(rec.MergedContact)}
	case fsm.EraseContact:
		return fsm.EraseContact{Contact: after.ID}
	case fsm.QualifyContact:
		return fsm.QualifyContact{Contact: after.ID}
	case fsm.PutContactTag:
		if tag, ok := firstMissing(after.Tags, before.Tags); ok {
			return fsm.PutContactTag{Contact: after.ID, Tag: tag}
		}
	case fsm.DeleteContactTag:
		if tag, ok := firstMissing(before.Tags, after.Tags); ok {
			return fsm.DeleteContactTag{Contact: after.ID, Tag: tag}
		}
	}
	return nil
}

// firstMissing returns the first of tags that others lacks.
func firstMissing(tags, others []string) (string, bool) {
	for _, tag := range tags {
		if !slices.Contains(others, tag) {
			return tag, true
		}
	}
	return "", false
}

// putContact gives a contact the values of row. A request that kept the owner keeps the simulated one,
// because the router may have chosen another.
func (r *replay) putContact(actor string, options fsm.PutContact, row store.Contact, keepsOwner bool) {
	row = r.history.withStandIn(row)
	revision := store.Revision{Kind: store.ResourceContact, Handle: uint64(row.Handle), Revision: row.Revision, Row: store.Encode(row)}
	put, ok := r.commandForRevision(revision).(fsm.PutContact)
	if !ok {
		return
	}
	put.Owner, put.Conversations, put.Blocked, put.NormalizedAddresses = options.Owner, options.Conversations, options.Blocked, normalForms(put.Addresses, row)
	if simulated, exists := r.State.Contacts.ByID(row.ID); exists && keepsOwner {
		owner, _ := r.State.Agents.GetUnlessRemoved(simulated.Owner)
		put.Owner = owner.ID
	}
	r.repeat(actor, put)
}
