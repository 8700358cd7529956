package store

// A ContactActivity is what retention must know about a contact besides its stored conversations. It is not
// part of the Contact, so that it changes no revision and unpacks no row.
//
// The row of contact 0 is the upgrade that began this tracking. It counts as activity of every contact.
type ContactActivity struct {
	Contact  ContactHandle  `cbor:"1,keyasint,omitempty" since:"11"`
	ActiveMs int64          `cbor:"2,keyasint,omitempty" since:"11"`
	Latest   RecordPosition `cbor:"3,keyasint,omitempty" since:"11"` // the newest record that names the contact

	// WorkedMs is the time of the last event in one of its conversations that Conversation.ActivityMs does
	// not show, such as a note or the end of a snooze.
	WorkedMs int64 `cbor:"4,keyasint,omitempty" since:"11"`

	LatestInList RecordPosition `cbor:"5,keyasint,omitempty" since:"12"` // see Record.InContactList
}

// ContactActivities is the table of contact activity.
type ContactActivities struct {
	Table[ContactHandle, ContactActivity]
}

func newContactActivities() ContactActivities {
	return ContactActivities{newTable[ContactActivity](numberKeys[ContactHandle]().keyPacking)}
}

func (t ContactActivities) clone() ContactActivities { return ContactActivities{cloneTable(t.Table)} }

// Advance stores row, keeping each stored value that is later.
func (t ContactActivities) Advance(row ContactActivity) {
	old, _ := t.Get(row.Contact)
	if later := row.laterOf(old); later != old {
		t.set(row.Contact, &later)
	}
}

// OfContact returns a contact's activity, including the upgrade.
func (t ContactActivities) OfContact(contact ContactHandle) ContactActivity {
	row, _ := t.Get(contact)
	upgrade, _ := t.Get(0)
	return row.laterOf(upgrade)
}

func (a ContactActivity) laterOf(b ContactActivity) ContactActivity {
	return ContactActivity{
		Contact:      a.Contact,
		ActiveMs:     max(a.ActiveMs, b.ActiveMs),
		Latest:       max(a.Latest, b.Latest),
		WorkedMs:     max(a.WorkedMs, b.WorkedMs),
		LatestInList: max(a.LatestInList, b.LatestInList),
	}
}

// InactiveRetention holds the days without activity after which conversations are closed and contacts
// are deleted. 0 means never.
type InactiveRetention struct {
	ConversationDays uint32 `cbor:"1,keyasint,omitempty" since:"11"`
	ContactDays      uint32 `cbor:"2,keyasint,omitempty" since:"11"`
	Revision         uint64 `cbor:"3,keyasint,omitempty" since:"11"` // Seq of the last change; 0: never
}

// An InactiveSweep is the progress of the daily search for inactive conversations and contacts.
type InactiveSweep struct {
	NextMs int64 `cbor:"1,keyasint,omitempty" since:"11"` // when the sweep continues or the next one starts
	Stage  uint8 `cbor:"2,keyasint,omitempty" since:"11"` // see fsm.sweepInactive

	// The position at which the stage continues.
	Contact      ContactHandle      `cbor:"3,keyasint,omitempty" since:"11"`
	Inbox        InboxHandle        `cbor:"4,keyasint,omitempty" since:"11"`
	Conversation ConversationHandle `cbor:"5,keyasint,omitempty" since:"11"`

	// Totals since the cluster was created.
	ClosedConversations uint64 `cbor:"6,keyasint,omitempty" since:"11"`
	DeletedContacts     uint64 `cbor:"7,keyasint,omitempty" since:"11"`
}

// StartStage moves the sweep to the beginning of a stage.
func (w *InactiveSweep) StartStage(stage uint8, atMs int64) {
	*w = InactiveSweep{NextMs: atMs, Stage: stage, ClosedConversations: w.ClosedConversations, DeletedContacts: w.DeletedContacts}
}

// NextInactiveSweep returns the sweep's deadline for NextDueTime.
func (s *State) NextInactiveSweep() (ms int64, ok bool) {
	r := s.Settings.Inactive
	return s.InactiveSweep.NextMs, r.ConversationDays != 0 || r.ContactDays != 0 || s.Inboxes.ClosesInactive()
}
