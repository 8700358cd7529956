package contacts

import (
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/intake"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// This file reads the ids and addresses with which a CRM names a contact and its owner.

// quoteNumericIDs accepts the ids that a workflow sends as JSON numbers.
func quoteNumericIDs(body []byte) []byte {
	members, _ := customertext.JSONMembers(body)
	changed := false
	for i, member := range members {
		if (member.Name == "agent" || member.Name == "crm_id") && strings.Trim(string(member.Value), "0123456789") == "" {
			members[i].Value = intake.QuoteScalar(member.Value)
			changed = true
		}
	}
	if !changed {
		return body
	}
	return intake.EncodeMembers(members)
}

// resolveAgent sets put.Agent to an agent's id. A CRM's id is never tried as Rondo's, because both can be numbers.
func resolveAgent(a *rest.API, c *rest.Request, put *fsm.PutContactOwner) error {
	if put.AgentField == "" || put.Agent == "" {
		return resolveAgentEmail(a, c, &put.Agent)
	}
	v, err := a.ReadState(c)
	if err != nil {
		return err
	}
	by := c.Principal.Caller(v)
	given := string(put.Agent)
	matches := 0
	for row := range v.Agents.AscendByID("") {
		if store.AttributeValue(row.Fields, put.AgentField) == given && !by.HidesID(v, store.ResourceAgent, string(row.ID)) {
			put.Agent = row.ID
			matches++
		}
	}
	field := store.TruncateText(put.AgentField)
	switch {
	case matches > 1:
		detail := fmt.Sprintf("%d agents have this value in the custom field %s; give each agent their own id", matches, field)
		c.AddFieldError(store.FieldError{Pointer: "/agent", Code: "ambiguous", Detail: detail})
	case matches == 0 && strings.Contains(given, "@"):
		return resolveAgentEmail(a, c, &put.Agent)
	case matches == 0:
		return unknownAgentProblem(fmt.Sprintf("no agent has %q in the custom field %s; set that field first", store.TruncateText(given), field))
	}
	return nil
}

func unknownAgentProblem(detail string) error {
	fields := []store.FieldError{{Pointer: "/agent", Code: "unknown_agent", Detail: detail}}
	return rest.RejectionProblem(&store.Rejection{Reason: store.UnknownReference, Detail: detail, Fields: fields}, store.IdempotencyKey{})
}

// resolveContact is resolveContactEmail for a request that may create the contact. The agent must be resolved.
func resolveContact(a *rest.API, c *rest.Request, put *fsm.PutContactOwner) error {
	address := string(put.Contact)
	if put.IfUnknown != "create" || !customertext.IsEmailAddress(address) || customertext.IsPlaceholderAddress(address) {
		return resolveContactEmail(a, c, &put.Contact)
	}
	v, err := a.ReadState(c)
	if err != nil {
		return err
	}
	if _, isID := v.Contacts.ByIDIncludingRemoved(put.Contact); isID {
		return nil
	}
	put.Address = store.Sender{Address: address, Normalized: rest.InboxAddressNormalizer(v, "").Normalize(address)}
	if _, found := rest.FindContactByAddress(v, address); found {
		return resolveContactEmail(a, c, &put.Contact)
	}
	_, isAgent := v.Agents.ByID(put.Agent)
	if put.Agent != "" && (!isAgent || c.Principal.Caller(v).HidesID(v, store.ResourceAgent, string(put.Agent))) {
		// Rejecting it here keeps the address out of the log.
		return unknownAgentProblem(fmt.Sprintf("there is no agent %q; create the agent first", store.TruncateText(string(put.Agent))))
	}
	put.Contact = store.ContactID(uuid.NewString())
	return nil
}
