package httpapi

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// maxCustomers limits the conversations per request to one page of a list.
const maxCustomers = 200

var customerRoutes = []route{
	{kindRead, "GET", "/v1/customers", "contacts.read", []string{"conversations"}, listAction[customerView](listCustomers), routeDoc{
		id: "listCustomers", summary: "Look up customers by conversation", tag: "contacts",
		description: "Returns the contact's name and address for each conversation, on a single page, for display in conversation " +
			"lists. Conversations that do not exist or that you cannot see are omitted.",
		parameters: map[string]parameterDoc{
			"conversations": {fmt.Sprintf("A comma-separated list of 1 to %d conversation ids.", maxCustomers), idsSchema},
		},
		examplePath: "/v1/customers?conversations=c1",
	}},
}

// A customerView is the contact of a conversation.
type customerView struct {
	Conversation store.ConversationID `json:"conversation"`
	Contact      store.ContactID      `json:"contact"` // The contact's id.
	Name         *string              `json:"name"`    // The contact's name; null if unknown.
	Address      *string              `json:"address"` // The contact's first address.
}

func listCustomers(a *api, c *request) (response, error) {
	ids := strings.Split(c.query["conversations"], ",")
	if ids[0] == "" || len(ids) > maxCustomers {
		return response{}, validationProblem(queryError("conversations", "limit", fmt.Sprintf("must be a comma-separated list of 1 to %d conversation ids", maxCustomers)))
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	list := listView{Items: []any{}}
	for _, id := range ids {
		row, ok := findVisibleConversation(c, v, id)
		if !ok {
			continue
		}
		contact, _ := v.Contacts.Get(row.Contact)
		view := customerView{Conversation: row.ID, Contact: contact.ID, Name: orNull(contact.Name)}
		if len(contact.Addresses) > 0 {
			view.Address = orNull(contact.Addresses[0])
		}
		list.Items = append(list.Items, view)
	}
	return okResponse(v, list)
}
