package store

import (
	"iter"
	"slices"
)

// An Inbox is a channel address together with its assignment settings.
type Inbox struct {
	Handle   InboxHandle    `cbor:"1,keyasint"`
	ID       InboxID        `cbor:"2,keyasint"`
	Name     string         `cbor:"3,keyasint"`
	Channel  Channel        `cbor:"4,keyasint"`
	Mode     AssignmentMode `cbor:"5,keyasint"`
	Team     TeamHandle     `cbor:"6,keyasint,omitempty"` // 0: none
	Revision uint64         `cbor:"7,keyasint"`           // Seq of the last change
	People   InboxPeople    `cbor:"10,keyasint,omitzero"`
	Rules    InboxRouting   `cbor:"11,keyasint,omitzero"`
	Removed  bool           `cbor:"12,keyasint,omitempty"` // the row is kept so that records can refer to it
	Capacity Capacity       `cbor:"24,keyasint,omitzero"`

	PhoneRegion string `cbor:"41,keyasint,omitempty" since:"3"` // country of numbers without a country code; "": the cluster's

	ServiceLevel ServiceLevel `cbor:"55,keyasint,omitzero" since:"7"`

	SameCompany *SameCompany `cbor:"100,keyasint,omitempty" since:"8"` // nil: off; copy on write

	Previews bool   `cbor:"240,keyasint,omitempty" since:"11"`
	ReplyURL string `cbor:"241,keyasint,omitempty" since:"11"` // a template; see fsm.ReplyPlaceholders
}

// A Channel is the medium and address that customers write to.
type Channel struct {
	// The type of channel, such as `sms` or `email`. Required if `address` is set.
	Kind string `json:"kind" cbor:"1,keyasint,omitempty"`
	// The address that customers write to. Optional. No two inboxes can have the same kind and
	// address.
	Address string `json:"address" cbor:"2,keyasint,omitempty"`
}

// InboxPeople holds an inbox's access and member lists, which are copied on write. An empty
// Access allows everyone, and an empty Members allows everyone with access.
type InboxPeople struct {
	Access  Roster `cbor:"1,keyasint,omitempty"` // who may read and claim
	Members Roster `cbor:"2,keyasint,omitempty"` // who, among those with access, the rotation may pick

	Excluded Roster `cbor:"3,keyasint,omitempty" since:"11"` // whom the inbox's own team skips
}

// Equal reports whether both values are the same.
func (p InboxPeople) Equal(other InboxPeople) bool {
	return slices.Equal(p.Access, other.Access) && slices.Equal(p.Members, other.Members) && slices.Equal(p.Excluded, other.Excluded)
}

// InboxRouting are an inbox's routing settings other than its mode and team.
type InboxRouting struct {
	DefaultAssignee   AgentHandle          `cbor:"1,keyasint,omitempty"` // only in ModeDefaultAssignee
	HoldUnknown       bool                 `cbor:"2,keyasint,omitempty"` // assign_unknown is off
	KnownWithoutOwner UnownedContactPolicy `cbor:"3,keyasint,omitempty"`
	WhenOwnerAbsent   OwnerAbsentPolicy    `cbor:"4,keyasint,omitempty"`
	LastAssignee      bool                 `cbor:"5,keyasint,omitempty"` // prefer the contact's last assignee
	SetOwner          SetOwnerPolicy       `cbor:"20,keyasint,omitempty"`
	Reassign          ReassignPolicy       `cbor:"23,keyasint,omitempty"`

	OfficeHours   // 28 and 29
	ReplySettings // 30 and 31

	Bot AgentHandle `cbor:"21,keyasint,omitempty"` // receives new conversations before any person

	ReopenMs int64 `cbor:"180,keyasint,omitempty" since:"10"` // the reopen period; 0: the default; negative: never

	Forms FormRouting `cbor:"250,keyasint,omitempty" since:"12"`

	FormOwners FormOwnerPolicy `cbor:"251,keyasint,omitempty" since:"13"`
	Waits      WaitPolicies    `cbor:"252,keyasint,omitzero" since:"13"`

	CloseInactiveDays uint32 `cbor:"253,keyasint,omitempty" since:"14"` // 0: never

	AllowUnassignedForms bool `cbor:"300,keyasint,omitempty" since:"17"`
	SilentBotKeeps       bool `cbor:"360,keyasint,omitempty" since:"17"` // hand_off_unanswered is off
}

// A FormOwnerPolicy determines whether the leads from an inbox's forms have anything to do with owners.
type FormOwnerPolicy uint8

const (
	FormsUseOwners    FormOwnerPolicy = iota // a lead goes to the owner, or makes its assignee the owner
	FormsIgnoreOwners                        // it does neither
)

// FormOwnerPolicyNames holds the API names of the values, indexed by their stored numbers.
var FormOwnerPolicyNames = []string{"use", "ignore"}

func (p FormOwnerPolicy) String() string { return enumName(FormOwnerPolicyNames, int(p)) }

// FormRouting selects what routes an inbox's form submissions.
type FormRouting uint8

const (
	FormsByRules FormRouting = iota // only rules, as standalone leads
	FormsByInbox                    // rules and then the inbox, as leads in the inbox
)

// FormRoutingNames holds the API names of the values, indexed by their stored numbers.
var FormRoutingNames = []string{"rules", "assign"}

func (f FormRouting) String() string { return enumName(FormRoutingNames, int(f)) }

// Inboxes is the table of inboxes. A removed inbox can only be found by handle.
type Inboxes struct {
	NamedTable[InboxID, InboxHandle, Inbox]
	channels Index[inboxChannelKey, Inbox]
	listed   Index[InboxListKey, Inbox]
	Hours    Index[InboxScheduleKey, Inbox]
	Limited  Index[InboxHandle, Inbox] // with a capacity

	ByCompany Index[CompanyInboxKey, Inbox]
	closing   Index[InboxHandle, Inbox] // that close inactive conversations

	changes       *ChangeLog
	configuration *ConfigurationVersion
}

type inboxChannelKey struct {
	Channel
	handle InboxHandle
}

// An InboxListKey is an entry in an inbox's access or member list.
type InboxListKey struct {
	Agent AgentHandle
	group GroupHandle
	Inbox InboxHandle
	List  InboxList
}

// An InboxList selects one of an inbox's lists of people.
type InboxList uint8

const (
	ListAccess   InboxList = iota // selects the access list
	ListMembers                   // selects the member list
	ListExcluded                  // selects the excluded agents
)

func newInboxes() Inboxes {
	return Inboxes{
		newNamedTable(func(i *Inbox) (InboxID, InboxHandle) { return i.ID, i.Handle }),
		newIndex(channelKeys,
			func(i *Inbox) (inboxChannelKey, bool) {
				return inboxChannelKey{i.Channel, i.Handle}, i.Channel.Address != "" && !i.Removed
			}),
		newMultiKeyIndex[Inbox](inboxListKeys), // maintained by Put
		newInboxScheduleIndex(),
		newIndex(numberKeys[InboxHandle](), func(i *Inbox) (InboxHandle, bool) { return i.Handle, i.Capacity.HasLimits() }),
		newCompanyInboxIndex(),
		newIndex(numberKeys[InboxHandle](), func(i *Inbox) (InboxHandle, bool) {
			return i.Handle, i.Rules.CloseInactiveDays != 0 && !i.Removed
		}),
		nil,
		nil,
	}
}

func (t Inboxes) clone() Inboxes {
	return Inboxes{
		cloneNamedTable(t.NamedTable),
		cloneIndex(t.channels),
		cloneIndex(t.listed),
		cloneIndex(t.Hours),
		cloneIndex(t.Limited),
		cloneIndex(t.ByCompany),
		cloneIndex(t.closing),
		nil,
		nil,
	}
}

// Put stores row under its handle.
func (t Inboxes) Put(row Inbox) {
	old := t.put(row.Handle, &row)
	t.changes.addInbox(old)
	t.configuration.renew()
	t.channels.reindex(old, &row)
	t.Hours.reindex(old, &row)
	t.Limited.reindex(old, &row)
	t.ByCompany.reindex(old, &row)
	t.closing.reindex(old, &row)
	if old != nil && old.Removed == row.Removed && old.People.Equal(row.People) {
		return
	}
	if old != nil {
		for key := range old.listKeys() {
			t.listed.Remove(key)
		}
	}
	for key := range row.listKeys() {
		t.listed.Add(key)
	}
}

// ClosesInactive reports whether any inbox closes inactive conversations.
func (t Inboxes) ClosesInactive() bool { return t.closing.Len() > 0 }

// listKeys yields the inbox's index keys. A removed inbox has none.
func (i *Inbox) listKeys() iter.Seq[InboxListKey] {
	return func(yield func(InboxListKey) bool) {
		if i.Removed {
			return
		}
		for _, list := range [...]InboxList{ListAccess, ListMembers, ListExcluded} {
			for _, p := range *i.People.Roster(list) {
				if !yield(InboxListKey{p.Agent, p.Group, i.Handle, list}) {
					return
				}
			}
		}
	}
}

// ByID returns the inbox with the given id, unless it was removed.
func (t Inboxes) ByID(id InboxID) (Inbox, bool) {
	row, ok := t.NamedTable.ByID(id)
	if !ok || row.Removed {
		return Inbox{}, false
	}
	return row, true
}

// AscendByID yields the inboxes that are not removed, in id order, starting at id.
func (t Inboxes) AscendByID(id InboxID) iter.Seq[Inbox] {
	return skipRemovedInboxes(t.NamedTable.AscendByID(id))
}

// DescendByID is like AscendByID in descending order, starting before id, or at the end if id is "".
func (t Inboxes) DescendByID(id InboxID) iter.Seq[Inbox] {
	return skipRemovedInboxes(t.NamedTable.DescendByID(id))
}

func skipRemovedInboxes(rows iter.Seq[Inbox]) iter.Seq[Inbox] {
	return func(yield func(Inbox) bool) {
		for row := range rows {
			if !row.Removed && !yield(row) {
				return
			}
		}
	}
}

// ByChannel returns the inbox that has a channel address.
func (t Inboxes) ByChannel(c Channel) (Inbox, bool) {
	key, ok := t.channels.Next(inboxChannelKey{Channel: c})
	if !ok || key.Channel != c {
		return Inbox{}, false
	}
	return t.Get(key.handle)
}

// HasListEntry reports whether an inbox's list contains the entry.
func (t Inboxes) HasListEntry(key InboxListKey) bool {
	ok := t.listed.Has(key)
	return ok
}

// ListingParticipant yields each inbox that has p on one of its lists, once.
func (t Inboxes) ListingParticipant(p RosterEntry) iter.Seq[InboxHandle] {
	return func(yield func(InboxHandle) bool) {
		last := InboxHandle(0)
		for key := range t.listed.From(InboxListKey{Agent: p.Agent, group: p.Group}) {
			if key.Agent != p.Agent || key.group != p.Group {
				return
			}
			if key.Inbox != last && !yield(key.Inbox) {
				return
			}
			last = key.Inbox
		}
	}
}

func (l InboxList) String() string {
	return [...]string{"access", "members", "excluded"}[l]
}

// Roster returns the selected list.
func (p *InboxPeople) Roster(list InboxList) *Roster {
	return [...]*Roster{&p.Access, &p.Members, &p.Excluded}[list]
}

// Equal reports whether both values are the same.
func (i Inbox) Equal(other Inbox) bool {
	return IsSameRow(i.SameCompany, other.SameCompany) && i.People.Equal(other.People) && i.Capacity.Equal(other.Capacity) && i.Handle == other.Handle && i.Name == other.Name && i.Channel == other.Channel && i.Mode == other.Mode &&
		i.Team == other.Team && i.Rules == other.Rules && i.Removed == other.Removed && i.PhoneRegion == other.PhoneRegion &&
		i.Previews == other.Previews && i.ReplyURL == other.ReplyURL &&
		i.ServiceLevel.Percent == other.ServiceLevel.Percent && i.ServiceLevel.HasSameDeadlines(other.ServiceLevel)
}

// RejectUnknownReference returns the rejection for a reference to a resource that does not exist.
func RejectUnknownReference(pointer, kind, id string) *Rejection {
	var check Validator
	check.Add(pointer, "unknown_"+kind, "there is no %s %q; create it first", kind, id)
	r, _ := AsRejection(check.ErrWithReason(UnknownReference))
	return r
}

// OutsideHoursPolicy determines what happens to conversations that arrive while an inbox's schedule is
// closed.
type OutsideHoursPolicy uint8

// Actions outside office hours.
const (
	OutsideAssign    OutsideHoursPolicy = iota // assign as usual
	OutsideTeamInbox                           // leave to be claimed
	OutsideWait                                // hold until the schedule opens
)

// OutsideHoursNames holds the API names of the values, indexed by their stored numbers.
var OutsideHoursNames = []string{"assign", "team_inbox", "wait"}

func (o OutsideHoursPolicy) String() string { return enumName(OutsideHoursNames, int(o)) }

// OfficeHours are an inbox's schedule and its action outside that schedule.
type OfficeHours struct {
	Hours   ScheduleHandle     `cbor:"28,keyasint,omitempty"` // 0: always open
	Outside OutsideHoursPolicy `cbor:"29,keyasint,omitempty"`
}

// An OfficeHoursKey is a key in the index of conversations held for office hours.
type OfficeHoursKey struct {
	Inbox   InboxHandle
	sinceMs int64
	Handle  ConversationHandle
}

func newOfficeHoursIndex() Index[OfficeHoursKey, Conversation] {
	return newIndex(officeHoursKeys, func(c *Conversation) (OfficeHoursKey, bool) {
		at := c.Assignment
		return OfficeHoursKey{c.Inbox, at.SinceMs, c.Handle}, at.Cause == CauseOutsideHours && at.State == StateManual && c.Status == StatusOpen
	})
}

// An InboxScheduleKey is a key in the index of inboxes by schedule.
type InboxScheduleKey struct {
	Schedule ScheduleHandle
	Inbox    InboxHandle
}

func newInboxScheduleIndex() Index[InboxScheduleKey, Inbox] {
	return newIndex(inboxScheduleKeys, func(i *Inbox) (InboxScheduleKey, bool) {
		return InboxScheduleKey{i.Rules.Hours, i.Handle}, i.Rules.Hours != 0 && !i.Removed
	})
}
