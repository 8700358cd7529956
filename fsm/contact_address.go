package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// An AddressNormalizer returns the normal form of an address in the context of an inbox, or of no
// inbox if inbox is "".
type AddressNormalizer func(inbox store.InboxID, written string) (normalized string)

// WithNormalizedAddresses returns c with the normal forms of all its addresses filled in. The proposing node
// must call it from feature level 3 on, and not before.
func WithNormalizedAddresses(c Command, read AddressNormalizer) Command {
	switch c := c.(type) {
	case ReceiveMessage:
		c.From.Normalized = read.normalize(c.Inbox, c.From)
		if c.To != nil {
			c.To = &store.Sender{Address: c.To.Address, Name: c.To.Name, Normalized: read.normalize(c.Inbox, *c.To)}
		}
		c.OtherAddresses = slices.Clone(c.OtherAddresses)
		for i, other := range c.OtherAddresses {
			c.OtherAddresses[i].Normalized = read.normalize(c.Inbox, other)
		}
		return c
	case OpenConversation:
		if c.From != nil {
			c.From = &store.Sender{Address: c.From.Address, Name: c.From.Name, Normalized: read.normalize(c.Inbox, *c.From)}
		}
		return c
	case SubmitForm:
		c.Phone.Normalized = read.normalize(c.Inbox, c.Phone)
		c.From.Normalized = read.normalize(c.Inbox, c.From)
		return c
	case DecideOnSender:
		c.Normalized = read.normalize("", store.Sender{Address: c.Address})
		return c
	case EraseSetAside:
		c.Normalized = read.normalize("", store.Sender{Address: c.Address})
		return c
	case PutContact:
		c.NormalizedAddresses = nil
		for _, address := range c.Addresses {
			c.NormalizedAddresses = append(c.NormalizedAddresses, read("", address))
		}
		return c
	default:
		return c
	}
}

func (read AddressNormalizer) normalize(inbox store.InboxID, from store.Sender) string {
	if from.Address == "" {
		return ""
	}
	return read(inbox, from.Address)
}

// scheduleNormalization schedules a contact for normalisation if its addresses arrived without
// normal forms. That happens when the proposing node had not yet seen feature level 3.
func (tx *Tx) scheduleNormalization(contact store.ContactHandle, normalizedAddresses []string) {
	if !tx.Has(feature.NormalizedAddresses) {
		return
	}
	pass := &tx.AddressNormalization
	if len(normalizedAddresses) > 0 || !pass.Done && pass.Next <= contact {
		return
	}
	if pass.Done {
		pass.Before = pass.Region
	}
	pass.Done, pass.Next = false, contact
}

// ReadAddresses stores the normal forms of a batch of contacts' addresses. The leader proposes
// it repeatedly until the pass is complete. Contacts whose addresses are already in normal form
// are omitted.
type ReadAddresses struct {
	// The version of the normalisation rules.
	Rules uint32 `json:"rules" cbor:"1,keyasint"`
	// The phone region of the pass.
	Region string              `json:"region" cbor:"2,keyasint,omitempty"`
	From   store.ContactHandle `json:"from" cbor:"3,keyasint,omitempty"` // position of the pass before this batch; 0 starts a pass
	Next   store.ContactHandle `json:"next" cbor:"4,keyasint"`           // position after this batch
	// Whether this batch completes the pass.
	Done bool `json:"done" cbor:"5,keyasint,omitempty"`
	// The normal forms, for at most 250 contacts.
	Contacts []ContactNormalizedAddresses `json:"contacts" cbor:"6,keyasint,omitempty"`
}

// ContactNormalizedAddresses holds the normal forms of one contact's addresses.
type ContactNormalizedAddresses struct {
	// The handle of the contact.
	Contact  store.ContactHandle `json:"contact" cbor:"1,keyasint"`
	Revision uint64              `json:"revision" cbor:"2,keyasint"` // revision that was read; the contact is skipped if it has changed
	// The normal form of each address, in order.
	Addresses []string `json:"normals" cbor:"3,keyasint"`
}

// MaxNormalizedContacts limits the contacts in one ReadAddresses, so that its entry takes no longer to
// apply than an entry full of messages.
const MaxNormalizedContacts = 250

// Validate implements Command.
func (c ReadAddresses) Validate() error {
	var check store.Validator
	if len(c.Contacts) > MaxNormalizedContacts {
		check.Add("/contacts", "too_many", "%d items, but at most %d are allowed", len(c.Contacts), MaxNormalizedContacts)
	}
	checkPhoneRegion(&check, "/region", c.Region)
	if c.Rules == 0 || c.Next < c.From {
		check.Add("/next", "out_of_range", "rules must be set, and next must not be less than from")
	}
	return check.Err()
}

// isAllowed rejects every agent: only the cluster itself proposes this command.
func (ReadAddresses) isAllowed(*Tx, store.Agent) bool { return false }

func (c ReadAddresses) apply(tx *Tx) (store.Result, error) {
	pass := tx.AddressNormalization
	if pass.Done || pass.Rules == 0 {
		pass = store.AddressNormalization{Rules: c.Rules, Region: c.Region, Before: pass.Region}
	}
	if c.From != pass.Next || c.Rules != pass.Rules || c.Region != pass.Region {
		return store.Result{}, store.Reject(store.RevisionMismatch, "the address normalisation pass has moved to another position; read its position again")
	}
	for _, read := range c.Contacts {
		row, ok := tx.Contacts.Get(read.Contact)
		if !ok || row.Revision != read.Revision || len(row.Addresses) != len(read.Addresses) {
			continue
		}
		row.SetNormalizedAddresses(read.Addresses)
		tx.Contacts.Put(row)
	}
	pass.Next, pass.Done = c.Next, c.Done
	tx.AddressNormalization = pass
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceContact}}, nil
}
