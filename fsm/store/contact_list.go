package store

import (
	"iter"
	"math"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// A ContactPropertyKey is a key in the index that contacts are filtered by. A contact has one for each
// searchable property, ordered by kind and value.
type ContactPropertyKey struct {
	kind   propertyKind
	value  string
	Handle ContactHandle
}

type propertyKind uint8

const (
	propertyTag propertyKind = iota
	propertyLanguage
	propertyRegion
	propertyBlocked // only blocked contacts, which are few
	propertyUnknown
	propertyWord // a word for the contact search
)

// propertyKeys yields the contact's index keys. A merged or erased contact has none.
func (c *Contact) propertyKeys() iter.Seq[ContactPropertyKey] {
	return func(yield func(ContactPropertyKey) bool) {
		if c == nil || c.ContactEnd != (ContactEnd{}) {
			return
		}
		for _, tag := range c.Tags {
			if !yield(ContactPropertyKey{propertyTag, tag, c.Handle}) {
				return
			}
		}
		for _, a := range []struct {
			kind  propertyKind
			value string
			has   bool
		}{
			{propertyLanguage, c.Language, c.Language != ""},
			{propertyRegion, c.Region, c.Region != ""},
			{propertyBlocked, "", c.Blocked},
			{propertyUnknown, "", !c.Known},
		} {
			if a.has && !yield(ContactPropertyKey{a.kind, a.value, c.Handle}) {
				return
			}
		}
		for word := range c.searchWords() {
			if !yield(ContactPropertyKey{propertyWord, word, c.Handle}) {
				return
			}
		}
	}
}

func (t Contacts) reindexProperties(old, row *Contact) {
	if old != nil && old.ContactEnd == row.ContactEnd && old.Known == row.Known && old.Name == row.Name && old.ContactTraits.equal(row.ContactTraits) &&
		slices.Equal(old.Addresses, row.Addresses) && slices.Equal(old.NormalizedAddresses, row.NormalizedAddresses) {
		return
	}
	for key := range old.propertyKeys() {
		t.Properties.Remove(key)
	}
	for key := range row.propertyKeys() {
		t.Properties.Add(key)
	}
}

// A ContactFilter is a filter on contacts. Zero-valued fields do not filter.
type ContactFilter struct {
	Owner            AgentHandle
	Tag              string
	Language, Region string
	Known, Blocked   *bool
}

// Matches reports whether c passes the filter.
func (w ContactFilter) Matches(c Contact) bool {
	return (w.Owner == 0 || c.Owner == w.Owner) && (w.Language == "" || c.Language == w.Language) &&
		(w.Region == "" || c.Region == w.Region) && (w.Known == nil || c.Known == *w.Known) &&
		(w.Blocked == nil || c.Blocked == *w.Blocked) && (w.Tag == "" || slices.Contains(c.Tags, w.Tag)) && c.MergedInto == 0
}

// A contactPostingList returns the first matching contact at or after handle, or at or before it
// if descending is set.
type contactPostingList func(handle ContactHandle, descending bool) (ContactHandle, bool)

// Candidates yields candidates for w in creation order, or newest first if descending is set, starting
// after the given handle. To start at the beginning, pass 0, or math.MaxUint64 if descending. It
// leapfrogs through the indexes of w's filters and yields every contact it lands on, matching or
// not, so that the caller can limit the work. The caller must check each with
// ContactFilter.Matches.
func (t Contacts) Candidates(w ContactFilter, after ContactHandle, descending bool) iter.Seq[Contact] {
	return t.PrefilteredCandidates(w, nil, after, descending)
}

// PrefilteredCandidates is Candidates without the contacts that accepts rejects, whose rows it does not read. accepts may be nil.
func (t Contacts) PrefilteredCandidates(
	w ContactFilter, accepts func(ContactHandle) bool, after ContactHandle, descending bool,
) iter.Seq[Contact] {
	lists := t.postingLists(w)
	if accepts != nil || len(lists) == 0 {
		lists = append(lists, t.acceptedPostings(accepts))
	}
	return func(yield func(Contact) bool) {
		for at := after; ; {
			if descending && at == 0 || !descending && at == math.MaxUint64 {
				return
			}
			at = adjacentContactHandle(at, descending)
			for _, next := range lists {
				var ok bool
				if at, ok = next(at, descending); !ok {
					return
				}
			}
			if row, ok := t.Get(at); ok && !yield(row) {
				return
			}
		}
	}
}

func adjacentContactHandle(at ContactHandle, descending bool) ContactHandle {
	if descending {
		return at - 1
	}
	return at + 1
}

func (t Contacts) postingLists(w ContactFilter) []contactPostingList {
	var lists []contactPostingList
	along := func(kind propertyKind, value string) {
		lists = append(lists, func(h ContactHandle, descending bool) (ContactHandle, bool) {
			k, ok := nearestKey(t.Properties, ContactPropertyKey{kind, value, h}, descending)
			return k.Handle, ok && k.kind == kind && k.value == value
		})
	}
	if w.Owner != 0 {
		lists = append(lists, func(h ContactHandle, descending bool) (ContactHandle, bool) {
			k, ok := nearestKey(t.Owners, OwnerKey{w.Owner, h}, descending)
			return k.Contact, ok && k.Owner == w.Owner
		})
	}
	if w.Tag != "" {
		along(propertyTag, w.Tag)
	}
	if w.Language != "" {
		along(propertyLanguage, w.Language)
	}
	if w.Region != "" {
		along(propertyRegion, w.Region)
	}
	if w.Blocked != nil && *w.Blocked {
		along(propertyBlocked, "")
	}
	if w.Known != nil && !*w.Known {
		along(propertyUnknown, "")
	}
	return lists
}

func nearestKey[K comparable](x Index[K, Contact], key K, descending bool) (K, bool) {
	if descending {
		return First(x.Descend(key))
	}
	return x.Next(key)
}

// Contacts are searched by the prefix of a word in the name, of the id or of an address. Because
// there may be millions of contacts, the words are kept in the property index, folded by
// fold.Text.

const (
	maxSearchWords    = 16 // per name
	maxSearchedLetter = 32 // bytes per word
)

// searchWords yields the contact's search words: the words of its name, and its folded id and
// addresses where folding changes them. Otherwise the id and address indexes serve the search.
func (c *Contact) searchWords() iter.Seq[string] {
	return func(yield func(string) bool) {
		words := unicode17.Fields(fold.Text(c.Name))
		words = words[:min(len(words), maxSearchWords)]
		for i, word := range words {
			if !slices.Contains(words[:i], word) && !yield(truncateSearchWord(word)) {
				return
			}
		}
		if folded := fold.Text(string(c.ID)); folded != string(c.ID) && !yield(truncateSearchWord(folded)) {
			return
		}
		for i := range c.Addresses {
			if folded := fold.Text(c.NormalizedAddress(i)); folded != c.NormalizedAddress(i) && !yield(truncateSearchWord(folded)) {
				return
			}
		}
	}
}

func truncateSearchWord(word string) string { return word[:min(len(word), maxSearchedLetter)] }

// SearchByPrefix yields candidates that have a word or id starting with word, which must be folded,
// or an address starting with one of addresses. It may yield a contact more than once, and may
// yield false matches because only the first 32 bytes of a word are indexed.
func (t Contacts) SearchByPrefix(word string, addresses []string) iter.Seq[ContactHandle] {
	word = truncateSearchWord(word)
	return func(yield func(ContactHandle) bool) {
		for key := range t.Properties.From(ContactPropertyKey{kind: propertyWord, value: word}) {
			if key.kind != propertyWord || !strings.HasPrefix(key.value, word) {
				break
			}
			if !yield(key.Handle) {
				return
			}
		}
		for row := range t.AscendByID(ContactID(word)) {
			if !strings.HasPrefix(string(row.ID), word) {
				break
			}
			if !yield(row.Handle) {
				return
			}
		}
		for _, address := range addresses {
			for _, written := range []bool{false, true} {
				for key := range t.Addresses.From(ContactAddressKey{Address: address, Written: written}) {
					if key.Written != written || !strings.HasPrefix(key.Address, address) {
						break
					}
					if !yield(key.Handle) {
						return
					}
				}
			}
		}
	}
}
