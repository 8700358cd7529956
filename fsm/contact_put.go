package fsm

import (
	"fmt"
	"iter"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// PutContact creates or replaces a contact and marks it as known. If the owner changes, the
// contact's conversations go to the new owner by default.
type PutContact struct {
	// The handle of the contact.
	ID store.ContactID `json:"id" cbor:"1,keyasint"`
	// The contact's name, at most 200 characters.
	Name string `json:"name" cbor:"2,keyasint"`
	// The addresses that the contact writes from, in any spelling. At most 16. An address can
	// belong to only one contact.
	Addresses []string `json:"addresses" cbor:"3,keyasint,omitempty"`
	// The id of the agent who receives the contact's conversations. Null or omitted means no
	// owner.
	Owner store.AgentID `json:"owner" cbor:"10,keyasint,omitempty"`

	// The contact's tags, at most 32, in the same format as ids.
	Tags []string `json:"tags" cbor:"11,keyasint,omitempty"`
	// Custom fields, at most 32. Names have the same format as ids, and values have at most 500
	// characters.
	Fields map[string]string `json:"fields" cbor:"12,keyasint,omitempty"`
	// The contact's language, in the same format as an id.
	Language string `json:"language" cbor:"13,keyasint,omitempty"`
	// The contact's region, in the same format as an id.
	Region string `json:"region" cbor:"14,keyasint,omitempty"`
	// Whether the contact is blocked. A blocked contact's messages open no conversation and reach
	// no one. Blocking closes the contact's leads, and the conversations that are waiting for
	// automatic assignment.
	Blocked bool `json:"blocked" cbor:"15,keyasint,omitempty"`

	// What happens to the contact's open, pending and snoozed conversations if this request
	// changes the owner. With `all` (the default) they go to the new owner, except those that a
	// person assigned or unassigned individually; if the owner is removed, they are requeued. With
	// `none` they stay where they are. The value applies to this request only and is neither
	// stored nor returned. It can also be given as a query parameter.
	Conversations string `json:"conversations" cbor:"16,keyasint,omitempty"`

	// Normals holds the normal form of each address, computed by the proposing node. It is empty
	// if that node did not normalise addresses.
	Normals []string `json:"-" cbor:"17,keyasint,omitempty" since:"3"`
}

// Check implements Command.
func (c PutContact) Check() error {
	var check store.Checker
	check.ID("/id", string(c.ID))
	check.Text("/name", c.Name, store.MaxNameRunes)
	if c.Owner != "" {
		check.ID("/owner", string(c.Owner))
	}
	store.CheckTags(&check, "/tags", c.Tags)
	checkFields(&check, "/fields", c.Fields)
	if c.Language != "" {
		check.ID("/language", c.Language)
	}
	if c.Region != "" {
		check.ID("/region", c.Region)
	}
	check.OneOf("/conversations", c.Conversations, moveAllConversations, moveNoConversations)
	if len(c.Addresses) > store.MaxAddresses {
		check.Add("/addresses", "too_many", "%d items, but at most %d are allowed", len(c.Addresses), store.MaxAddresses)
		return check.Err()
	}
	for i, address := range c.Addresses {
		pointer := fmt.Sprintf("/addresses/%d", i)
		check.Address(pointer, address)
		if slices.Contains(c.Addresses[:i], address) {
			check.Add(pointer, "duplicate", "this address is listed twice")
		}
	}
	if len(c.Normals) > 0 && len(c.Normals) != len(c.Addresses) {
		check.Add("/addresses", "format", "internal error: the node sent %d addresses with %d normal forms", len(c.Addresses), len(c.Normals))
	}
	return check.Err()
}

func (c PutContact) withoutGenerated() Command {
	c.Normals = nil
	return c
}

func (c PutContact) apply(tx *Tx) (store.Result, error) {
	if old, ever := tx.Contacts.EverByID(c.ID); ever {
		if err := rejectMergedOrErased(tx.State, old); err != nil {
			return store.Result{}, err
		}
	}
	old, known := tx.Contacts.ByID(c.ID)
	if other, at := c.findAddressConflict(tx.Contacts, old); at >= 0 {
		// Omit the address, because stored rejections outlive an erasure.
		return store.Result{}, store.Reject(store.AddressTaken, "contact %q already has the address at /addresses/%d", other.ID, at)
	}
	owner, ok := tx.Agents.ByID(c.Owner)
	if c.Owner != "" && !ok {
		return store.Result{}, store.RejectUnknown("/owner", "agent", string(c.Owner))
	}
	row := old
	if !known {
		row = store.Contact{Handle: store.ContactHandle(tx.Mint()), ID: c.ID, CreatedMs: tx.NowMs}
	}
	row.Name, row.Known, row.Owner = c.Name, true, owner.Handle
	row.SetAddresses(c.Addresses, c.Normals)
	if len(c.Addresses) > 0 {
		tx.scheduleNormalization(row.Handle, c.Normals)
	}
	row.Traits = store.Traits{Tags: store.SortedTags(c.Tags), Fields: store.SortedAttributes(c.Fields), Language: c.Language, Region: c.Region, Blocked: c.Blocked}
	result := tx.putContact(row, old)
	result.Created = !known
	if !old.Blocked {
		tx.closeWaitingOfBlocked(row)
	}
	if c.Conversations != moveNoConversations {
		tx.cascadeOwnerChange(row, old)
	} else {
		tx.closeLeadsOfOwnedContact(row, old)
	}
	return result, nil
}

// findAddressConflict returns another contact that has one of the addresses, and the index of that address, or
// -1. Addresses that old already has are exempt, because duplicates can predate normalisation.
func (c PutContact) findAddressConflict(all store.Contacts, old store.Contact) (other store.Contact, at int) {
	for i, address := range c.Addresses {
		from := store.Sender{Address: address}
		if len(c.Normals) > 0 {
			from.Normal = c.Normals[i]
		}
		if slices.Contains(old.Addresses, address) || from.Normal != "" && old.HasNormal(from.Normal) {
			continue
		}
		if other, found := all.Writer(from); found && other.ID != c.ID {
			return other, i
		}
	}
	return store.Contact{}, -1
}

// EndedContacts yields the contacts that were merged or erased, in handle order.
func EndedContacts(t store.Contacts) iter.Seq[store.Contact] {
	return func(yield func(store.Contact) bool) {
		t.Ended.Each(0, func(handle store.ContactHandle) bool { return yield(*t.Find(handle)) })
	}
}
