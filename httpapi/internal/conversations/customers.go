package conversations

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// maxCustomers limits the conversations per request to one page of a list.
const maxCustomers = 200

var customerRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/customers", Permission: "contacts.read", Query: []string{"conversations"}, Action: rest.ListAction[customerView](listCustomers), RouteDoc: rest.RouteDoc{
		ID: "listCustomers", Summary: "Look up customers by conversation", Tag: "contacts",
		Description: "Returns the contact's name and address for each conversation, on a single page, for display in conversation " +
			"lists. Conversations that do not exist or that you cannot see are omitted.",
		Parameters: map[string]rest.ParameterDoc{
			"conversations": {Description: fmt.Sprintf("A comma-separated list of 1 to %d conversation ids.", maxCustomers), Schema: rest.IDsSchema},
		},
		ExamplePath: "/v1/customers?conversations=c1",
	}},
}

// A customerView is the contact of a conversation.
type customerView struct {
	Conversation store.ConversationID `json:"conversation"`
	Contact      store.ContactID      `json:"contact"` // The contact's id.
	Name         *string              `json:"name"`    // The contact's name; null if unknown.
	Address      *string              `json:"address"` // The contact's first address.
}

func listCustomers(a *rest.API, c *rest.Request) (rest.Response, error) {
	ids := strings.Split(c.Query["conversations"], ",")
	if ids[0] == "" || len(ids) > maxCustomers {
		return rest.Response{}, rest.ValidationProblem(strictjson.QueryError("conversations", "limit", fmt.Sprintf("must be a comma-separated list of 1 to %d conversation ids", maxCustomers)))
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	list := render.ListView{Items: []any{}}
	for _, id := range ids {
		row, ok := c.FindVisibleConversation(v, id)
		if !ok {
			continue
		}
		contact, _ := v.Contacts.Get(row.Contact)
		view := customerView{Conversation: row.ID, Contact: contact.ID, Name: render.OrNull(contact.Name)}
		if len(contact.Addresses) > 0 {
			view.Address = render.OrNull(contact.Addresses[0])
		}
		list.Items = append(list.Items, view)
	}
	return rest.OKResponse(v, list)
}
