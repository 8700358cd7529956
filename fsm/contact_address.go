package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// An AddressReader returns the normal form of an address in the context of an inbox, or of no
// inbox if inbox is "".
type AddressReader func(inbox store.InboxID, written string) (normal string)

// NormalForms returns c with the normal forms of all its addresses filled in. The proposing node
// must call it from feature level 3 on, and not before.
func NormalForms(c Command, read AddressReader) Command {
	switch c := c.(type) {
	case ReceiveMessage:
		c.From.Normal = read.normalize(c.Inbox, c.From)
		if c.To != nil {
			c.To = &store.Sender{Address: c.To.Address, Name: c.To.Name, Normal: read.normalize(c.Inbox, *c.To)}
		}
		c.Also = slices.Clone(c.Also)
		for i, other := range c.Also {
			c.Also[i].Normal = read.normalize(c.Inbox, other)
		}
		return c
	case OpenConversation:
		if c.From != nil {
			c.From = &store.Sender{Address: c.From.Address, Name: c.From.Name, Normal: read.normalize(c.Inbox, *c.From)}
		}
		return c
	case SubmitForm:
		c.From.Normal = read.normalize(c.Inbox, c.From)
		return c
	case PutContact:
		c.Normals = nil
		for _, address := range c.Addresses {
			c.Normals = append(c.Normals, read("", address))
		}
		return c
	default:
		return c
	}
}

func (read AddressReader) normalize(inbox store.InboxID, from store.Sender) string {
	if from.Address == "" {
		return ""
	}
	return read(inbox, from.Address)
}
