package store

// A RecordText is the free text of a record about a conversation. It may describe the customer, so it
// is stored beside the record, where an erasure can delete it without breaking the hash chain.
// Readers never see the difference: Records puts the text back into each record that it returns.
type RecordText struct {
	Record  RecordID      `cbor:"1,keyasint"`
	Contact ContactHandle `cbor:"2,keyasint"` // as in the record; a merge does not change it
	Reason  string        `cbor:"3,keyasint,omitempty"`
	Tags    []string      `cbor:"4,keyasint,omitempty"`
	Note    string        `cbor:"5,keyasint,omitempty"`

	// MessageTags are the tags that the record's message added. They are not part of the event.
	MessageTags []string `cbor:"6,keyasint,omitempty" since:"10"`
}

// textRowBytes is about what a row costs besides its strings.
const textRowBytes = 32

// Size returns the bytes that the text counts for, or 0 if t is nil.
func (t *RecordText) Size() int {
	if t == nil {
		return 0
	}
	size := textRowBytes + len(t.Reason) + len(t.Note)
	for _, tag := range t.Tags {
		size += len(tag)
	}
	for _, tag := range t.MessageTags {
		size += len(tag)
	}
	return size
}

// RecordTexts is the table of free text. Invariant: the record of every row is still retained.
type RecordTexts struct {
	Table[RecordID, RecordText]
	ofContact Index[contactTextKey, RecordText]
	Bytes     *int // derived; counts towards Settings.RecordBytes
}

type contactTextKey struct {
	contact ContactHandle
	record  RecordID
}

func newRecordTexts() RecordTexts {
	return RecordTexts{
		newTable[RecordText](recordKeys),
		newIndex(contactTextKeys, func(t *RecordText) (contactTextKey, bool) { return contactTextKey{t.Contact, t.Record}, true }),
		new(int),
	}
}

func (t RecordTexts) clone() RecordTexts {
	return RecordTexts{cloneTable(t.Table), cloneIndex(t.ofContact), new(*t.Bytes)}
}

// Put stores row under the id of its record.
func (t RecordTexts) Put(row RecordText) { t.reindex(t.set(row.Record, &row), &row) }

func (t RecordTexts) delete(id RecordID) { t.reindex(t.Remove(id), nil) }

func (t RecordTexts) reindex(old, row *RecordText) {
	t.ofContact.reindex(old, row)
	*t.Bytes += row.Size() - old.Size()
}

// DeleteThrough deletes the texts of the records up to and including last.
func (t RecordTexts) DeleteThrough(last RecordID) {
	for row, ok := First(t.All()); ok && row.Record.Compare(last) <= 0; row, ok = First(t.All()) {
		t.delete(row.Record)
	}
}

// DeleteOfContact deletes up to limit texts of a contact, and reports whether there were any.
func (t RecordTexts) DeleteOfContact(contact ContactHandle, limit int) (found bool) {
	for range limit {
		key, ok := t.ofContact.Next(contactTextKey{contact: contact})
		if !ok || key.contact != contact {
			break
		}
		t.delete(key.record)
		found = true
	}
	return found
}

// HasFreeText reports whether a record carries free text about a conversation. The reason of a
// withdrawn offer is one of Rondo's own words.
func (rec *Record) HasFreeText() bool {
	return rec.Conversation != 0 && rec.Event != OfferWithdrawn && (rec.Reason != "" || rec.Note != "" || len(rec.Tags) > 0)
}

// CopyInto copies the free text into rec.
func (t RecordText) CopyInto(rec *Record) { rec.Reason, rec.Tags, rec.Note = t.Reason, t.Tags, t.Note }

// CompleteRecord prepares a stored record for a reader: it adds the text, and hides all text about an
// erased contact. That includes text which earlier feature levels wrote into the record itself.
//
// Invariant: Apply never decides by the text of a stored record, so hiding changes no outcome.
func (r *Records) CompleteRecord(rec *Record) {
	if rec.Conversation == 0 {
		return
	}
	if text := r.Texts.Find(rec.ID); text != nil {
		text.CopyInto(rec)
	}
	if rec.HasFreeText() && IsErased(r.contacts, rec.Contact) {
		RecordText{}.CopyInto(rec)
	}
}

// IsErased reports whether a contact, or the contact that it was merged into, has been erased.
func IsErased(t *Contacts, contact ContactHandle) bool {
	row := t.Find(contact)
	for row != nil && row.MergedInto != 0 {
		row = t.Find(row.MergedInto)
	}
	return row != nil && row.ErasedMs != 0
}
