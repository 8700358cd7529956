package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
)

// This file has the options of PutContactOwner with which a CRM reports every change in one kind of request.

// crmIDField is the contact's custom field that PutContactOwner.CRMID sets.
const crmIDField = "crm_id"

// Values of PutContactOwner.IfNoAgent.
const (
	removeOwner = "remove"
	keepOwner   = "keep"
)

func (c PutContactOwner) checkCRMOptions(check *store.Validator) {
	if c.Agent != "" || c.IfNoAgent != removeOwner && c.IfNoAgent != keepOwner {
		check.CheckID("/agent", string(c.Agent))
	}
	check.CheckOneOf("/if_unknown", c.IfUnknown, "reject", "create")
	check.CheckOneOf("/if_no_agent", c.IfNoAgent, "reject", removeOwner, keepOwner)
	check.CheckText("/crm_id", c.CRMID, store.MaxAttributeRunes)
	if c.Address.Address != "" {
		check.CheckAddress("/contact", c.Address.Address)
	}
}

func (c PutContactOwner) withoutGenerated() Command {
	if c.Address.Address != "" {
		c.Contact = ""
		c.Address.Normalized = ""
	}
	return c
}

// withCurrentContact returns c for the contact who has the address now. A form may have created one since the node looked.
func (c PutContactOwner) withCurrentContact(s *store.State) PutContactOwner {
	if c.Address.Address == "" {
		return c
	}
	if contact, found := s.Contacts.BySender(c.Address); found {
		c.Contact = contact.ID
	}
	return c
}

func (c PutContactOwner) keepsOwner() bool { return c.Agent == "" && c.IfNoAgent == keepOwner }

// appliedTo returns row with the command's values.
func (c PutContactOwner) appliedTo(row store.Contact, owner store.AgentHandle) store.Contact {
	row.Known = true
	if !c.keepsOwner() {
		row.Owner = owner
	}
	if c.CRMID != "" {
		fields := map[string]string{}
		for _, field := range row.Fields {
			fields[field.Name] = field.Value
		}
		fields[crmIDField] = c.CRMID
		row.Fields = store.SortedAttributes(fields)
	}
	return row
}

func (c PutContactOwner) createContact(tx *Tx) (store.Result, error) {
	put := PutContact{
		ID:                  c.Contact,
		Owner:               c.Agent,
		Addresses:           []string{c.Address.Address},
		NormalizedAddresses: c.Address.NormalizedAddresses(),
	}
	if c.CRMID != "" {
		put.Fields = map[string]string{crmIDField: c.CRMID}
	}
	tx.request = pendingRequest{kindOf(put), put} // a simulation then creates the contact too
	return put.apply(tx)
}
