package fsm

import (
	"cmp"
	"iter"
	"slices"
)

// An address can be spelled in many ways that share one normal form. The proposing node computes
// the normal form and sends it with the original spelling. Invariant: Apply never computes a
// normal form, because the normalisation tables change between versions. Contacts are looked up
// by normal form and displayed with the original spelling.

// A contactAddress is a key in the address index.
type contactAddress struct {
	address string // the normal form or, if written is set, a spelling that differs from it
	handle  ContactHandle
	written bool
}

// maxSharing limits how many contacts with the same normal form are examined. Such duplicates
// predate normalisation and have not been merged.
const maxSharing = 64

// Normal returns the normal form of address i, or the address itself if none is known.
func (c Contact) Normal(i int) string {
	if i < len(c.Normals) {
		return c.Normals[i]
	}
	return c.Addresses[i]
}

// hasNormal reports whether one of the contact's addresses has the given normal form.
func (c Contact) hasNormal(normal string) bool {
	for i := range c.Addresses {
		if c.Normal(i) == normal {
			return true
		}
	}
	return false
}

// setAddresses sets the contact's addresses and their normal forms. If normals is nil, the
// leader computes them later.
func (c *Contact) setAddresses(addresses, normals []string) {
	was := *c
	c.Addresses, c.Normals = slices.Clone(addresses), nil
	forms := make([]string, len(addresses))
	for i, address := range addresses {
		forms[i] = address
		if len(normals) > 0 {
			forms[i] = normals[i]
		}
		// Keep the normal form of an existing address: it was computed with more context, such
		// as the inbox's phone region. The leader recomputes it when needed.
		if at := slices.Index(was.Addresses, address); at >= 0 {
			forms[i] = was.Normal(at)
		}
	}
	c.readAs(forms)
}

// readAs sets the normal form of each address.
func (c *Contact) readAs(normals []string) {
	c.Normals = nil
	if !slices.Equal(normals, c.Addresses) {
		c.Normals = slices.Clone(normals)
	}
}

// addAddresses adds the addresses of from that c does not have in any spelling.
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

// moveAddresses updates the address indexes after old was replaced by row.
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

// noteDoubled updates the index of duplicates after a contact gained or lost key.
func noteDoubled(t Contacts, key contactAddress) {
	if key.written {
		return
	}
	form := contactAddress{address: key.address}
	shared := 0
	eachSharing(t, form, func(ContactHandle) bool { shared++; return shared < 2 })
	if shared > 1 {
		t.doubled.add(form)
		return
	}
	if t.doubled.Len() > 0 {
		t.doubled.remove(form)
	}
}

// sharing yields the contacts that have key, oldest first.
func (t Contacts) sharing(key contactAddress) iter.Seq[Contact] {
	return func(yield func(Contact) bool) {
		eachSharing(t, key, func(handle ContactHandle) bool { return yield(*t.find(handle)) })
	}
}

// eachSharing is sharing for the path of every message: it neither allocates nor copies rows.
func eachSharing(t Contacts, key contactAddress, do func(ContactHandle) bool) {
	for range maxSharing {
		next, ok := t.addresses.next(key)
		if !ok || next.address != key.address || next.written != key.written || !do(next.handle) {
			return
		}
		key.handle = next.handle + 1
	}
}

// Writer returns the contact that has the sender's address. Among unmerged duplicates it prefers
// a blocked contact, then one with the exact spelling, then a known contact, then the oldest.
func (t Contacts) Writer(from Sender) (Contact, bool) {
	keys := []contactAddress{
		{address: cmp.Or(from.Normal, from.Address)},
		{address: from.Address}, // a contact that has not been normalised yet
		{address: from.Address, written: true},
	}
	if from.Normal == from.Address || from.Normal == "" {
		keys = slices.Delete(keys, 1, 2)
	} else {
		keys = keys[:2] // the same spelling may be another number in another country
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
	eachSharing(t, key, func(handle ContactHandle) bool {
		if row := t.find(handle); !found || rank(*row) > rank(best) {
			best, found = *row, true
		}
		return true
	})
	return best, found
}

// normals returns the sender's normal form as a one-element list, or nil.
func (s Sender) normals() []string {
	if s.Normal == "" {
		return nil
	}
	return []string{s.Normal}
}

// ByAddress returns the contact with the given address, as entered or in normal form.
func (t Contacts) ByAddress(address string) (Contact, bool) {
	return t.Writer(Sender{Address: address})
}

// A Double is a set of duplicate contacts that share a normalised address.
type Double struct {
	Address  string
	Contacts []Contact // oldest first; at most 64
}

// Doubles yields the duplicate contacts in address order, starting after the given address.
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

// An AddressReader returns the normal form of an address in the context of an inbox, or of no
// inbox if inbox is "".
type AddressReader func(inbox InboxID, written string) (normal string)

// NormalForms returns c with the normal forms of all its addresses filled in. The proposing node
// must call it from feature level 3 on, and not before.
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
