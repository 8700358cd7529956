package contacts

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var (
	setOwnerInput   = rest.NewCommandInput[fsm.PutContactOwner]()
	putOwnerAction  = rest.BodyAction[fsm.PutContactOwner, render.ContactView](setOwner)
	postOwnerAction = rest.BodyAction[SetOwner, render.ContactView](setOwner)

	deleteOwnerInput  = rest.NewCommandInput[fsm.DeleteContactOwner]()
	deleteOwnerAction = rest.BodyAction[fsm.DeleteContactOwner, render.ContactView](deleteOwner)
)

// SetOwner makes an agent the owner of a contact, and names both in the body.
type SetOwner fsm.PutContactOwner

func setOwner(a *rest.API, c *rest.Request) (rest.Response, error) {
	c.Body = quoteNumericIDs(c.Body)
	var lookupErr error
	command, err := setOwnerInput.Decode(c, func(put *fsm.PutContactOwner) {
		lookupErr = cmp.Or(resolveAgent(a, c, put), resolveContact(a, c, put))
	})
	if err := cmp.Or(lookupErr, err); err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, ContactResource.RenderChanged)
}

func deleteOwner(a *rest.API, c *rest.Request) (rest.Response, error) {
	var lookupErr error
	command, err := deleteOwnerInput.Decode(c, func(remove *fsm.DeleteContactOwner) {
		lookupErr = resolveContactEmail(a, c, &remove.Contact)
	})
	if err := cmp.Or(lookupErr, err); err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, ContactResource.RenderChanged)
}

const ownerOnlyText = " For a token that cannot read contacts, all fields but `id`, `owner` and `warnings` are empty."

// resolveContactEmail replaces an email address with its contact's id. An id can look like an address, and then wins.
// An unknown customer's address is rejected here, so that it never reaches the log, where no erasure would find it.
func resolveContactEmail(a *rest.API, c *rest.Request, id *store.ContactID) error {
	address := string(*id)
	if !strings.Contains(address, "@") {
		return nil
	}
	v, err := a.ReadState(c)
	if err != nil {
		return err
	}
	if _, isID := v.Contacts.ByIDIncludingRemoved(*id); isID {
		return nil
	}
	by := c.Principal.Caller(v)
	row, found := rest.FindContactByAddress(v, address)
	if !found || by.HidesID(v, store.ResourceContact, string(row.ID)) {
		return rest.NotFoundError(v, "contact", address)
	}
	*id = row.ID
	return nil
}

// resolveAgentEmail does the same for an agent. It leaves an unknown address for the command to reject.
func resolveAgentEmail(a *rest.API, c *rest.Request, id *store.AgentID) error {
	address := string(*id)
	if !strings.Contains(address, "@") {
		return nil
	}
	v, err := a.ReadState(c)
	if err != nil {
		return err
	}
	if _, isID := v.Agents.ByID(*id); isID {
		return nil
	}
	by := c.Principal.Caller(v)
	matches := 0
	for row := range v.Agents.AscendByID("") {
		if store.IsSameEmail(row.Email, address) && !by.HidesID(v, store.ResourceAgent, string(row.ID)) {
			*id = row.ID
			matches++
		}
	}
	if matches > 1 {
		detail := fmt.Sprintf("%d agents have this email address; use the agent's id", matches)
		c.AddFieldError(store.FieldError{Pointer: "/agent", Code: "ambiguous", Detail: detail})
	}
	return nil
}
