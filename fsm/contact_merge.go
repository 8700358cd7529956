package fsm

import (
	"cmp"
	"slices"
)

// MergeContacts merges a duplicate into this contact, which receives everything that the
// duplicate has. Where both have a name, field, language, region or owner, this contact's value
// wins. The duplicate can no longer be looked up, but past events still refer to it.
//
// The duplicate's revisions are deleted, so that erasing the survivor leaves no copy of its
// data.
type MergeContacts struct {
	// The id of the contact that remains.
	Contact ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the duplicate to merge into this contact.
	From ContactID `json:"from" cbor:"2,keyasint"`
}

// Check implements Command.
func (c MergeContacts) Check() error {
	var check checker
	check.id("/contact", string(c.Contact))
	check.id("/from", string(c.From))
	if c.From == c.Contact {
		check.add("/from", "same", "a contact cannot be merged into itself; specify another contact")
	}
	return check.err()
}

func (c MergeContacts) apply(tx *Tx) (Result, error) {
	into, err := findContact(tx.State, c.Contact)
	if err != nil {
		return Result{}, err
	}
	from, err := findContact(tx.State, c.From)
	if err != nil {
		return Result{}, err
	}
	row := into.with(from, ownerOf(tx.State, into))
	if tx.Semantics >= 3 && from.Blocked {
		row.Blocked = true // a merge must not unblock anyone
	}
	switch {
	case len(row.Addresses) > MaxAddresses:
		return Result{}, reject(ListFull, "the merged contact would have %d addresses, but at most %d are allowed; remove some first", len(row.Addresses), MaxAddresses)
	case len(row.Fields) > MaxAttributes:
		return Result{}, reject(ListFull, "the merged contact would have %d fields, but at most %d are allowed; remove some first", len(row.Fields), MaxAttributes)
	case len(row.Tags) > MaxTags:
		return Result{}, reject(TooManyTags, "the merged contact would have %d tags, but at most %d are allowed; remove some first", len(row.Tags), MaxTags)
	}

	keepFirst(tx, Subject{NounContact, uint64(into.Handle)}, into.Revision)
	tx.Revisions.DeleteOf(Subject{NounContact, uint64(from.Handle)})
	tx.Contacts.Put(Contact{Handle: from.Handle, ID: from.ID, CreatedMs: from.CreatedMs, Revision: tx.Seq, End: End{MergedInto: into.Handle}})
	row.Revision, row.OwnedSeq = tx.Seq, mergedOwnedSeq(row, into, from)
	tx.Contacts.Put(row)
	if pass := tx.AddressPass; !pass.Done && pass.Next <= from.Handle {
		unread(tx, row.Handle, nil)
	}
	moveFollowers(tx, from.Handle, row.Handle)
	moveRuns(tx, from.Handle, row.Handle)
	mergeAssignees(tx, from.Handle, row.Handle)
	tx.emit(Record{Event: ContactMerged, Contact: row.Handle, Telling: Telling{Other: from.Handle}}, nil)
	if into.Owner != row.Owner && into.Owner != 0 { // the previous owner was removed
		letGo(tx, into.Owner)
	}
	contactFires(tx, row, into)
	Chore{Kind: ChoreMerge, Because: ContactMerged, OfContact: OfContact{Contact: from.Handle}}.run(tx)
	blockFollows(tx, row)
	if row.Owner != 0 && (row.Owner != from.Owner || row.Owner != into.Owner) {
		withinLimits(tx.State, handOver(row.Handle, 0)).run(tx)
	}
	return Result{Subject: Subject{NounContact, uint64(row.Handle)}}, nil
}

// with returns c with the data of from added. owner is c's owner, or 0 if there is none or the
// owner was removed.
func (c Contact) with(from Contact, owner AgentHandle) Contact {
	c.Name = cmp.Or(c.Name, from.Name)
	c.addAddresses(from)
	c.Known = c.Known || from.Known
	if owner == 0 {
		c.Owner = cmp.Or(from.Owner, c.Owner)
	}
	c.Tags = sortedTags(append(slices.Clone(c.Tags), from.Tags...))
	c.Fields = slices.Clone(c.Fields)
	for _, field := range from.Fields {
		if !slices.ContainsFunc(c.Fields, func(own Attribute) bool { return own.Name == field.Name }) {
			c.Fields = append(c.Fields, field)
		}
	}
	slices.SortFunc(c.Fields, func(a, b Attribute) int { return cmp.Compare(a.Name, b.Name) })
	c.QualifiedMs = cmp.Or(c.QualifiedMs, from.QualifiedMs)
	c.Language, c.Region = cmp.Or(c.Language, from.Language), cmp.Or(c.Region, from.Region)
	return c
}

// moveOver moves a conversation from a merged contact to the surviving contact.
func (c Chore) moveOver(tx *Tx, row Conversation) {
	from, _ := tx.Contacts.Get(c.Contact)
	into := survivorOf(tx.State, from)
	other, asked := tx.Conversations.LatestOf(into.Handle, 0)
	row.Contact, row.Revision = into.Handle, tx.Seq
	tx.Conversations.Put(row)
	if tx.Semantics >= 6 && row.Lead && row.Status != StatusClosed && asked && other.Status != StatusClosed {
		dismiss(tx, laterLead(row, other))
	}
	if into.MergedInto != 0 { // the chain of merges is longer than survivorOf follows
		Chore{Kind: ChoreMerge, Because: ContactMerged, OfContact: OfContact{Contact: into.Handle}}.begin(tx)
	}
}

// laterLead returns which of two open leads is further from being assigned. A contact needs only
// one owner, so that lead would waste a turn.
func laterLead(a, b Conversation) Conversation {
	stage := func(c Conversation) int {
		return slices.Index([]AssignmentState{StateWaiting, StateOffered, StateAssigned}, c.Assignment.State)
	}
	if cmp.Or(cmp.Compare(stage(b), stage(a)), cmp.Compare(ranked(&a), ranked(&b))) < 0 {
		return b
	}
	return a
}

// dismiss closes a conversation that is not closed, as a side effect of another change.
func dismiss(tx *Tx, c Conversation) {
	_, _ = CloseConversation{c.ID}.apply(tx) // it rejects only unknown and closed conversations
}

func (c MergeContacts) target(s *State) Target { return contactTarget(s, c.Contact) }
