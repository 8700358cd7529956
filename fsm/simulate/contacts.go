package simulate

import (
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
			if slices.Equal(then.Addresses, row.Addresses) {
				then.NormalizedAddresses = row.NormalizedAddresses
			}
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

// ensureContact returns the simulated contact for a real one, and creates it if this is its first mention.
func (r *replay) ensureContact(real store.ContactHandle, seq uint64) store.Contact {
	s, now := r.State, r.history.Current
	if row, ok := s.Contacts.ByID(now.Contacts.IDOf(real)); ok && len(row.Addresses) > 0 {
		return row
	}
	return r.overwriteContact(contactAt(now, real, seq))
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
		return r.formInput(rec, before, after)
	case rec.Event == store.ContactQualified:
		return func(run *replay) {
			run.tryApply(rec.Actor, fsm.QualifyContact{Contact: run.ensureContact(rec.Contact, rec.Seq-1).ID})
		}
	case rec.Event == store.ContactMerged:
		r.contacts[rec.Other] = true
		return func(run *replay) {
			run.tryApply(system, fsm.MergeContacts{Contact: run.ensureContact(rec.Contact, rec.Seq-1).ID, From: run.ensureContact(rec.Other, rec.Seq-1).ID})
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
		if put.Normals, put.Conversations = after.NormalizedAddresses, moves; exists && before.Owner == after.Owner {
			put.Owner = run.State.Agents.IDOf(simulated.Owner) // the router may have chosen another
		}
		if len(put.Normals) == 0 {
			put.Normals = put.Addresses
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

// formInput returns the input for a form. Its name has no record, so it is taken from a rule that it
// triggered.
func (r *historyReader) formInput(rec store.Record, before, after store.Contact) func(*replay) {
	form := fsm.SubmitForm{Inbox: r.now.Inboxes.IDOf(rec.Inbox), Form: "form", Fields: fieldMap(after.Fields),
		Language: after.Language, Region: after.Region, Tags: after.Tags, MintedContact: after.ID}
	for _, other := range r.group {
		revision, _ := revisionAt(r.now, store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(other.Rule)}, rec.Seq, true)
		if rule, err := store.DecodeRevisionRow[store.Rule](revision); other.Rule != 0 && err == nil && rule.Live != nil && rule.Live.On.Form != "" {
			form.Form = rule.Live.On.Form
			break
		}
	}
	return func(run *replay) {
		form := form
		form.ID, form.From = run.newMessageID(), senderOf(after)
		if before.CreatedMs < rec.TimeMs {
			form.From = senderOf(run.ensureContact(rec.Contact, rec.Seq-1))
		}
		run.apply(rec.Actor, form)
	}
}
