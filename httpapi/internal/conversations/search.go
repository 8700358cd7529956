package conversations

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// searchParameter is not a filter field, so that saved views never hold a customer's name.
const searchParameter = "search"

var searchDoc = rest.ParameterDoc{
	Description: "Only the conversations of customers who match this text, as with `q` in the list of contacts. If there is no such " +
		"customer, or you cannot read contacts, the customers of the first 1,000 conversations whose ids start with it.",
	Schema: `{"type":"string","minLength":1,"maxLength":200}`,
}

// maxSearchedIDs limits the conversations that a search for an id prefix reads.
const maxSearchedIDs = 1000

// resolveSearch returns the filter for a search text.
func resolveSearch(c *rest.Request, v *store.State, text string) (w store.ConversationFilter, err error) {
	if err := rest.CheckContactSearch(searchParameter, text); err != nil {
		return w, err
	}
	var contacts []store.ContactHandle
	if c.Principal.Caller(v).CheckPermission("contacts.read") == nil {
		search := rest.ParseContactSearch(v, text)
		candidates, few := search.Candidates(v)
		if !few {
			w.ContactTests = append(w.ContactTests, search.Matches)
			return w, nil
		}
		contacts = slices.DeleteFunc(candidates, func(handle store.ContactHandle) bool {
			row, ok := v.Contacts.Get(handle)
			return !ok || !search.Matches(row)
		})
	}
	if len(contacts) == 0 {
		contacts = contactsByConversationID(c, v, strings.TrimSpace(text))
	}
	w.Contact = store.NewValueSetFilter(contacts...)
	return w, nil
}

// contactsByConversationID returns the contacts of the visible conversations whose ids start with prefix.
func contactsByConversationID(c *rest.Request, v *store.State, prefix string) (contacts []store.ContactHandle) {
	read := 0
	for row := range v.Conversations.AscendByID(store.ConversationID(prefix)) {
		if read++; read > maxSearchedIDs || !strings.HasPrefix(string(row.ID), prefix) {
			break
		}
		if _, visible := c.FindVisibleConversation(v, string(row.ID)); visible {
			contacts = append(contacts, row.Contact)
		}
	}
	return contacts
}
