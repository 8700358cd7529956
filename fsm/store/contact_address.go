package store

import (
	"cmp"
	"iter"
	"slices"
)

// An address can be spelled in many ways that share one normal form. The proposing node computes
// the normal form and sends it with the original spelling. Invariant: Apply never computes a
// normal form, because the normalisation tables change between versions. Contacts are looked up
// by normal form and displayed with the original spelling.

// A ContactAddressKey is a key in the address index.
type ContactAddressKey struct {
	Address string // the normal form or, if written is set, a spelling that differs from it
	Handle  ContactHandle
	Written bool
}

// MaxContactsPerAddress limits how many contacts with the same normal form are examined. Such duplicates
// predate normalisation and have not been merged.
const MaxContactsPerAddress = 64

// NormalizedAddress returns the normal form of address i, or the address itself if none is known.
func (c Contact) NormalizedAddress(i int) string {
	if i < len(c.NormalizedAddresses) {
		return c.NormalizedAddresses[i]
	}
	return c.Addresses[i]
}

// HasNormalizedAddress reports whether one of the contact's addresses has the given normal form.
func (c Contact) HasNormalizedAddress(normalized string) bool {
	for i := range c.Addresses {
		if c.NormalizedAddress(i) == normalized {
			return true
		}
	}
	return false
}

// SetAddresses sets the contact's addresses and their normal forms. If normals is nil, the
// leader computes them later.
func (c *Contact) SetAddresses(addresses, normalizedAddresses []string) {
	was := *c
	c.Addresses, c.NormalizedAddresses = slices.Clone(addresses), nil
	forms := make([]string, len(addresses))
	for i, address := range addresses {
		forms[i] = address
		if len(normalizedAddresses) > 0 {
			forms[i] = normalizedAddresses[i]
		}
		// Keep the normal form of an existing address: it was computed with more context, such
		// as the inbox's phone region. The leader recomputes it when needed.
		if at := slices.Index(was.Addresses, address); at >= 0 {
			forms[i] = was.NormalizedAddress(at)
		}
	}
	c.SetNormalizedAddresses(forms)
}

// SetNormalizedAddresses sets the normal form of each address.
func (c *Contact) SetNormalizedAddresses(normalizedAddresses []string) {
	c.NormalizedAddresses = nil
	if !slices.Equal(normalizedAddresses, c.Addresses) {
		c.NormalizedAddresses = slices.Clone(normalizedAddresses)
	}
}

// AddAddresses adds the addresses of from that c does not have in any spelling.
func (c *Contact) AddAddresses(from Contact) {
	addresses, normalizedAddresses := slices.Clone(c.Addresses), make([]string, 0, len(c.Addresses)+len(from.Addresses))
	for i := range c.Addresses {
		normalizedAddresses = append(normalizedAddresses, c.NormalizedAddress(i))
	}
	for i, address := range from.Addresses {
		if !slices.Contains(normalizedAddresses, from.NormalizedAddress(i)) {
			addresses, normalizedAddresses = append(addresses, address), append(normalizedAddresses, from.NormalizedAddress(i))
		}
	}
	c.SetAddresses(addresses, normalizedAddresses)
}

// AddressKeys returns the contact's keys in the address index.
func (c *Contact) AddressKeys() (keys []ContactAddressKey) {
	if c == nil {
		return nil
	}
	for i, address := range c.Addresses {
		normalized := c.NormalizedAddress(i)
		keys = append(keys, ContactAddressKey{Address: normalized, Handle: c.Handle})
		if normalized != address {
			keys = append(keys, ContactAddressKey{Address: address, Handle: c.Handle, Written: true})
		}
	}
	return keys
}

// reindexAddresses updates the address indexes after old was replaced by row.
func (t Contacts) reindexAddresses(old, row *Contact) {
	if old != nil && slices.Equal(old.Addresses, row.Addresses) && slices.Equal(old.NormalizedAddresses, row.NormalizedAddresses) {
		return
	}
	before, after := old.AddressKeys(), row.AddressKeys()
	for _, key := range before {
		if !slices.Contains(after, key) {
			t.Addresses.Remove(key)
			t.updateDuplicateIndex(key)
		}
	}
	for _, key := range after {
		if !slices.Contains(before, key) {
			t.Addresses.Add(key)
			t.updateDuplicateIndex(key)
		}
	}
}

// updateDuplicateIndex updates the index of duplicates after a contact gained or lost key.
func (t Contacts) updateDuplicateIndex(key ContactAddressKey) {
	if key.Written {
		return
	}
	form := ContactAddressKey{Address: key.Address}
	shared := 0
	t.eachWithAddressKey(form, func(ContactHandle) bool { shared++; return shared < 2 })
	if shared > 1 {
		t.DuplicateAddresses.Add(form)
		return
	}
	if t.DuplicateAddresses.Len() > 0 {
		t.DuplicateAddresses.Remove(form)
	}
}

// WithAddressKey yields the contacts that have key, oldest first.
func (t Contacts) WithAddressKey(key ContactAddressKey) iter.Seq[Contact] {
	return func(yield func(Contact) bool) {
		t.eachWithAddressKey(key, func(handle ContactHandle) bool { return yield(*t.Find(handle)) })
	}
}

// eachWithAddressKey is WithAddressKey for the path of every message: it neither allocates nor copies rows.
func (t Contacts) eachWithAddressKey(key ContactAddressKey, do func(ContactHandle) bool) {
	for range MaxContactsPerAddress {
		next, ok := t.Addresses.Next(key)
		if !ok || next.Address != key.Address || next.Written != key.Written || !do(next.Handle) {
			return
		}
		key.Handle = next.Handle + 1
	}
}

// BySender returns the contact that has the sender's address. Among unmerged duplicates it prefers
// a blocked contact, then one with the exact spelling, then a known contact, then the oldest.
func (t Contacts) BySender(from Sender) (Contact, bool) {
	keys := []ContactAddressKey{
		{Address: cmp.Or(from.Normalized, from.Address)},
		{Address: from.Address}, // a contact that has not been normalised yet
		{Address: from.Address, Written: true},
	}
	if from.Normalized == from.Address || from.Normalized == "" {
		keys = slices.Delete(keys, 1, 2)
	} else {
		keys = keys[:2] // the same spelling may be another number in another country
	}
	for _, key := range keys {
		if row, found := t.bestSenderMatch(key, from.Address); found {
			return row, true
		}
	}
	return Contact{}, false
}

func (t Contacts) bestSenderMatch(key ContactAddressKey, written string) (best Contact, found bool) {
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
	t.eachWithAddressKey(key, func(handle ContactHandle) bool {
		if row := t.Find(handle); !found || rank(*row) > rank(best) {
			best, found = *row, true
		}
		return true
	})
	return best, found
}

// NormalizedAddresses returns the sender's normal form as a one-element list, or nil.
func (s Sender) NormalizedAddresses() []string {
	if s.Normalized == "" {
		return nil
	}
	return []string{s.Normalized}
}

// A DuplicateContacts is a set of duplicate contacts that share a normalised address.
type DuplicateContacts struct {
	Address  string
	Contacts []Contact // oldest first; at most 64
}

// Duplicates yields the duplicate contacts in address order, starting after the given address.
func (t Contacts) Duplicates(after string) iter.Seq[DuplicateContacts] {
	return func(yield func(DuplicateContacts) bool) {
		for key := range t.DuplicateAddresses.From(ContactAddressKey{Address: after}) {
			if key.Address == after {
				continue
			}
			if !yield(DuplicateContacts{key.Address, slices.Collect(t.WithAddressKey(key))}) {
				return
			}
		}
	}
}

// An AddressNormalization tracks the leader's progress in normalising the addresses of all contacts. The
// pass restarts when the cluster's phone region or the normalisation rules change. A new leader
// continues where the previous one stopped.
type AddressNormalization struct {
	Rules  uint32        `cbor:"1,keyasint,omitempty" since:"3"` // version of the normalisation rules; 0: no pass yet
	Region string        `cbor:"2,keyasint,omitempty" since:"3"` // phone region of this pass
	Before string        `cbor:"3,keyasint,omitempty" since:"3"` // phone region that was used for the remaining contacts
	Next   ContactHandle `cbor:"4,keyasint,omitempty" since:"3"` // first contact not yet processed
	Done   bool          `cbor:"5,keyasint,omitempty" since:"3"` // the pass is complete
}
