package fsm

import (
	"cmp"
	"iter"
	"slices"
)

// One person writes one address in many ways. All of them have one normal form, which is
// computed at the edge of the cluster and comes beside what was written: the tables behind
// it change between versions, so Apply never computes one. Contacts are found by it, and
// show what was written.

// A contactAddress is a key of the index of addresses.
type contactAddress struct {
	address string // the normal form, or, if written, what was written where that differs
	handle  ContactHandle
	written bool
}

// maxSharing is how many contacts with one normal form are looked at: those that were there
// before there were normal forms, and have not been merged.
const maxSharing = 64

// Normal returns the normal form of the address with a number, as far as it is known.
func (c Contact) Normal(i int) string {
	if i < len(c.Normals) {
		return c.Normals[i]
	}
	return c.Addresses[i]
}

// hasNormal says whether an address of the contact has a normal form.
func (c Contact) hasNormal(normal string) bool {
	for i := range c.Addresses {
		if c.Normal(i) == normal {
			return true
		}
	}
	return false
}

// setAddresses gives a contact addresses with their normal forms. normals may be nil: then
// the leader finds them out.
func (c *Contact) setAddresses(addresses, normals []string) {
	was := *c
	c.Addresses, c.Normals = slices.Clone(addresses), nil
	forms := make([]string, len(addresses))
	for i, address := range addresses {
		forms[i] = address
		if len(normals) > 0 {
			forms[i] = normals[i]
		}
		// What the contact has already was read where more was known, such as the inbox
		// that it came to; the leader reads it anew when there is a reason.
		if at := slices.Index(was.Addresses, address); at >= 0 {
			forms[i] = was.Normal(at)
		}
	}
	c.readAs(forms)
}

// readAs sets the normal forms of the addresses, one for each.
func (c *Contact) readAs(normals []string) {
	c.Normals = nil
	if !slices.Equal(normals, c.Addresses) {
		c.Normals = slices.Clone(normals)
	}
}

// addAddresses gives a contact those of another one that it has not, in whatever spelling.
func (c *Contact) addAddresses(from Contact) {
	addresses, normals := slices.Clone(c.Addresses), make([]string, 0, len(c.Addresses)+len(from.Addresses))
	for i := range c.Addresses {
		normals = append(normals, c.Normal(i))
	}
	for i, address := range from.Addresses {
		if !slices.Contains(normals, from.Normal(i)) {
			addresses, normals = append(addresses, address), append(normals, from.Normal(i))
		}
	}
	c.setAddresses(addresses, normals)
}

func (c *Contact) addressKeys() (keys []contactAddress) {
	if c == nil {
		return nil
	}
	for i, address := range c.Addresses {
		normal := c.Normal(i)
		keys = append(keys, contactAddress{address: normal, handle: c.Handle})
		if normal != address {
			keys = append(keys, contactAddress{address: address, handle: c.Handle, written: true})
		}
	}
	return keys
}

// moveAddresses brings the indexes of addresses up to date after old became row.
func (t Contacts) moveAddresses(old, row *Contact) {
	if old != nil && slices.Equal(old.Addresses, row.Addresses) && slices.Equal(old.Normals, row.Normals) {
		return
	}
	before, after := old.addressKeys(), row.addressKeys()
	for _, key := range before {
		if !slices.Contains(after, key) {
			t.addresses.remove(key)
			noteDoubled(t, key)
		}
	}
	for _, key := range after {
		if !slices.Contains(before, key) {
			t.addresses.add(key)
			noteDoubled(t, key)
		}
	}
}

// noteDoubled finds out whether several contacts have a normal form, after one has got it
// or lost it.
func noteDoubled(t Contacts, key contactAddress) {
	if key.written {
		return
	}
	form := contactAddress{address: key.address}
	shared := 0
	for range t.sharing(form) {
		if shared++; shared > 1 {
			t.doubled.add(form)
			return
		}
	}
	if t.doubled.Len() > 0 {
		t.doubled.remove(form)
	}
}

// sharing yields the contacts with a key, the oldest first.
func (t Contacts) sharing(key contactAddress) iter.Seq[Contact] {
	return func(yield func(Contact) bool) {
		for range maxSharing {
			next, ok := t.addresses.next(key)
			if !ok || next.address != key.address || next.written != key.written {
				return
			}
			if row, _ := t.Get(next.handle); !yield(row) {
				return
			}
			key.handle = next.handle + 1
		}
	}
}

// Writer returns the contact who writes from an address. Of several who are one person and
// have not been merged a blocked one comes first, then the one with the address as it is
// written here, then one whom somebody has put, then the oldest.
func (t Contacts) Writer(from Sender) (Contact, bool) {
	keys := []contactAddress{
		{address: cmp.Or(from.Normal, from.Address)},
		{address: from.Address}, // of one whose normal form nobody has found out yet
		{address: from.Address, written: true},
	}
	if from.Normal == from.Address || from.Normal == "" {
		keys = slices.Delete(keys, 1, 2)
	} else {
		keys = keys[:2] // others who write so may be people in another country
	}
	for _, key := range keys {
		if row, found := likeliestWriter(t, key, from.Address); found {
			return row, true
		}
	}
	return Contact{}, false
}

func likeliestWriter(t Contacts, key contactAddress, written string) (best Contact, found bool) {
	rank := func(c Contact) int {
		switch {
		case c.Blocked:
			return 3
		case slices.Contains(c.Addresses, written):
			return 2
		case c.Known:
			return 1
		default:
			return 0
		}
	}
	for row := range t.sharing(key) {
		if !found || rank(row) > rank(best) {
			best, found = row, true
		}
	}
	return best, found
}

// normals returns the normal form of the address as a list, or none.
func (s Sender) normals() []string {
	if s.Normal == "" {
		return nil
	}
	return []string{s.Normal}
}

// ByAddress returns the contact with an address that is written so, or in normal form.
func (t Contacts) ByAddress(address string) (Contact, bool) {
	return t.Writer(Sender{Address: address})
}

// A Double is a normal form that several contacts have: they are one person.
type Double struct {
	Address  string
	Contacts []Contact // the oldest first; 64 at most
}

// Doubles yields them in the order of their addresses, behind after.
func (t Contacts) Doubles(after string) iter.Seq[Double] {
	return func(yield func(Double) bool) {
		for key := range t.doubled.From(contactAddress{address: after}) {
			if key.address == after {
				continue
			}
			if !yield(Double{key.address, slices.Collect(t.sharing(key))}) {
				return
			}
		}
	}
}

// An AddressReader returns the normal form of an address that somebody has written who
// brings it to an inbox, or, with "", to none.
type AddressReader func(inbox InboxID, written string) (normal string)

// NormalForms returns the command with the normal forms of all addresses in it. Whoever
// proposes a command calls it once RaiseSemantics has put 3 in force, and not before.
func NormalForms(c Command, read AddressReader) Command {
	switch c := c.(type) {
	case ReceiveMessage:
		c.From.Normal = read.of(c.Inbox, c.From)
		if c.To != nil {
			c.To = &Sender{c.To.Address, c.To.Name, read.of(c.Inbox, *c.To)}
		}
		c.Also = slices.Clone(c.Also)
		for i, other := range c.Also {
			c.Also[i].Normal = read.of(c.Inbox, other)
		}
		return c
	case OpenConversation:
		if c.From != nil {
			c.From = &Sender{c.From.Address, c.From.Name, read.of(c.Inbox, *c.From)}
		}
		return c
	case SubmitForm:
		c.From.Normal = read.of(c.Inbox, c.From)
		return c
	case PutContact:
		c.Normals = nil
		for _, address := range c.Addresses {
			c.Normals = append(c.Normals, read("", address))
		}
		return c
	default:
		return c
	}
}

func (read AddressReader) of(inbox InboxID, from Sender) string {
	if from.Address == "" {
		return ""
	}
	return read(inbox, from.Address)
}
