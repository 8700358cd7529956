package rest

import (
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/rondohq/rondo/fsm/fold"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// CheckContactSearch validates the query parameter that holds the text of a contact search.
func CheckContactSearch(parameter, text string) error {
	if strings.TrimSpace(text) == "" || utf8.RuneCountInString(text) > store.MaxNameRunes || !utf8.ValidString(text) {
		return ValidationProblem(strictjson.QueryError(parameter, "out_of_range", "must be a name, address or id prefix of 1 to "+strconv.Itoa(store.MaxNameRunes)+" characters"))
	}
	return nil
}

// maxSearchCandidates limits the candidates that a search sorts. With more matches, scanning all
// contacts is faster.
const maxSearchCandidates = 5000

// A ContactSearch is a parsed contact search query.
type ContactSearch struct {
	text      string   // folded: see fold.Text
	addresses []string // possible prefixes of a normalised address
}

// ParseContactSearch parses the text of a contact search.
func ParseContactSearch(v *store.State, text string) ContactSearch {
	how := InboxAddressNormalizer(v, "")
	s := ContactSearch{fold.Text(strings.TrimSpace(text)), append([]string{how.Normalize(text)}, how.NormalizedPrefixes(text)...)}
	if s.text != s.addresses[0] {
		s.addresses = append(s.addresses, s.text)
	}
	return s
}

// Matches reports whether the query is a prefix of a word in the contact's name, of its id, or of
// one of its addresses in any format.
func (s ContactSearch) Matches(row store.Contact) bool {
	if s.text == "" {
		return true
	}
	name := strings.Join(strings.Fields(fold.Text(row.Name)), " ")
	if strings.HasPrefix(name, s.text) || strings.Contains(name, " "+s.text) || strings.HasPrefix(fold.Text(string(row.ID)), s.text) {
		return true
	}
	for i, written := range row.Addresses {
		normal := row.NormalizedAddress(i)
		if strings.HasPrefix(fold.Text(written), s.text) || strings.HasPrefix(fold.Text(normal), s.text) ||
			slices.ContainsFunc(s.addresses, func(begin string) bool { return strings.HasPrefix(normal, begin) }) {
			return true
		}
	}
	return false
}

// Candidates returns the contacts that may match, in creation order. few is false if there are
// more than maxSearchCandidates.
func (s ContactSearch) Candidates(v *store.State) (found []store.ContactHandle, few bool) {
	word, _, _ := strings.Cut(s.text, " ")
	rowsRead := 0
	for handle := range v.Contacts.SearchByPrefix(word, s.addresses) {
		if rowsRead++; rowsRead > maxSearchCandidates {
			return nil, false
		}
		found = append(found, handle)
	}
	slices.Sort(found)
	return slices.Compact(found), true
}
