package httpapi

import (
	"iter"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
)

// maxSearchCandidates limits the candidates that a search sorts. With more matches, scanning all contacts
// is faster.
const maxSearchCandidates = 5000

// A contactSearch is a parsed contact search query.
type contactSearch struct {
	text      string   // folded: see fold.Text
	addresses []string // possible prefixes of a normalised address
}

func parseContactSearch(v *store.State, text string) contactSearch {
	how := inboxAddressRules(v, "")
	s := contactSearch{fold.Text(strings.TrimSpace(text)), append([]string{how.Form(text)}, how.Beginnings(text)...)}
	if s.text != s.addresses[0] {
		s.addresses = append(s.addresses, s.text)
	}
	return s
}

// matches reports whether the query is a prefix of a word in the contact's name, of its id, or of
// one of its addresses in any format.
func (s contactSearch) matches(row store.Contact) bool {
	if s.text == "" {
		return true
	}
	name := strings.Join(strings.Fields(fold.Text(row.Name)), " ")
	if strings.HasPrefix(name, s.text) || strings.Contains(name, " "+s.text) || strings.HasPrefix(fold.Text(string(row.ID)), s.text) {
		return true
	}
	for i, written := range row.Addresses {
		normal := row.Normal(i)
		if strings.HasPrefix(fold.Text(written), s.text) || strings.HasPrefix(fold.Text(normal), s.text) ||
			slices.ContainsFunc(s.addresses, func(begin string) bool { return strings.HasPrefix(normal, begin) }) {
			return true
		}
	}
	return false
}

// candidates returns the contacts that may match, in creation order. few is false if there are
// more than maxSearchCandidates.
func (s contactSearch) candidates(v *store.State) (found []store.ContactHandle, few bool) {
	word, _, _ := strings.Cut(s.text, " ")
	rowsRead := 0
	for handle := range v.Contacts.Beginning(word, s.addresses) {
		if rowsRead++; rowsRead > maxSearchCandidates {
			return nil, false
		}
		found = append(found, handle)
	}
	slices.Sort(found)
	return slices.Compact(found), true
}

// candidateContacts yields the candidates that follow after, or precede it if falling.
func candidateContacts(v *store.State, found []store.ContactHandle, after store.ContactHandle, descending bool) iter.Seq[store.Contact] {
	return func(yield func(store.Contact) bool) {
		at, there := slices.BinarySearch(found, after)
		rest := found[at:]
		switch {
		case descending:
			rest = slices.Clone(found[:at])
			slices.Reverse(rest)
		case there:
			rest = rest[1:]
		}
		for _, handle := range rest {
			if row, ok := v.Contacts.Get(handle); ok && !yield(row) {
				return
			}
		}
	}
}
