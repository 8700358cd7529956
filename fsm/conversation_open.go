package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// OpenConversation opens a conversation and, if it is inbound, routes it. Specify either
// `contact` or `from`. If `id` is omitted, one is generated.
type OpenConversation struct {
	// Your own id for the conversation, in any format. An id with other characters than letters, digits and `. _ : @ + -`,
	// or with more than 128 bytes, is stored in a shorter spelling that ends in a digest. If it already exists, an identical
	// request returns the existing conversation and a different request is rejected. If omitted,
	// an id is generated.
	ID store.ConversationID `json:"id" cbor:"1,keyasint,omitempty"`
	// The id of the inbox.
	Inbox store.InboxID `json:"inbox" cbor:"2,keyasint"`
	// The id of an existing contact. Specify either this or `from`.
	Contact store.ContactID `json:"contact" cbor:"3,keyasint,omitempty"`
	// The customer. The contact with this address is used, or a new one is created. Specify either
	// this or `contact`.
	From *store.Sender `json:"from" cbor:"4,keyasint,omitempty"`
	// `inbound` (the default) if the customer started the conversation, or `outbound` if you did.
	// An outbound conversation stays unassigned until the customer replies.
	Direction string `json:"direction" cbor:"5,keyasint,omitempty"`
	// Custom attributes, at most 32. Names have the same format as ids, and values have at most
	// 500 characters.
	Attributes map[string]string `json:"attributes" cbor:"6,keyasint,omitempty"`

	// `open` routes the conversation to agents immediately, bypassing the inbox's bot. `pending`
	// leaves it unassigned until it is handed off. If omitted, it goes to the inbox's bot if there
	// is one, and otherwise to agents.
	Status string `json:"status" cbor:"18,keyasint,omitempty"`
	// From 0 (normal, the default) to 9. Higher priorities are served first.
	Priority uint8 `json:"priority" cbor:"19,keyasint,omitempty"`

	// For an outbound conversation, the team or inbox whose rotation receives the reply, even if
	// the contact has an owner. If omitted, the conversation's inbox routes the reply.
	RepliesTo *ReplyDesk `json:"replies_to" cbor:"17,keyasint,omitempty"`
	// The conversation's tags, at most 32, in the same format as ids.
	Tags []string `json:"tags" cbor:"15,keyasint,omitempty"`
	// The language, region and skills that the assignee must have, and the agents to exclude.
	Requires *store.Requirement `json:"requires" cbor:"16,keyasint,omitempty"`

	MintedContact store.ContactID      `json:"-" cbor:"20,keyasint,omitempty"`
	MintedID      store.ConversationID `json:"-" cbor:"21,keyasint,omitempty"`

	// Excerpt is set by the proposing node if the inbox keeps previews.
	Excerpt store.Excerpt `json:"-" cbor:"240,keyasint,omitzero" since:"11"`
}

// ReplyDesk is the destination of the reply to an outbound conversation: a team or an inbox, but
// not both. It takes precedence over the contact's owner.
type ReplyDesk struct {
	// The id of the team that receives the reply.
	Team store.TeamID `json:"team" cbor:"1,keyasint,omitempty"`
	// The id of the inbox whose settings route the reply.
	Inbox store.InboxID `json:"inbox" cbor:"2,keyasint,omitempty"`
}

func (d *ReplyDesk) check(check *store.Validator, direction string) {
	switch {
	case d == nil:
	case direction != store.Outbound.String():
		check.Add("/replies_to", "unexpected", `only allowed with "direction":"outbound"`)
	case d.Team != "" && d.Inbox != "":
		check.Add("/replies_to/inbox", "unexpected", `specify either "team" or "inbox", not both`)
	case d.Inbox != "":
		check.CheckID("/replies_to/inbox", string(d.Inbox))
	default:
		check.CheckID("/replies_to/team", string(d.Team))
	}
}

// resolve returns the reply target, and rejects an unknown team or inbox.
func (d *ReplyDesk) resolve(tx *Tx) (store.ReplyDestination, error) {
	if d == nil {
		return store.ReplyDestination{}, nil
	}
	team, isTeam := tx.Teams.ByID(d.Team)
	inbox, isInbox := tx.Inboxes.ByID(d.Inbox)
	switch {
	case d.Inbox != "" && !isInbox:
		return store.ReplyDestination{}, store.RejectUnknownReference("/replies_to/inbox", "inbox", string(d.Inbox))
	case d.Inbox == "" && !isTeam:
		return store.ReplyDestination{}, store.RejectUnknownReference("/replies_to/team", "team", string(d.Team))
	default:
		return store.ReplyDestination{Team: team.Handle, Inbox: inbox.Handle}, nil
	}
}

// Validate implements Command.
func (c OpenConversation) Validate() error {
	var check store.Validator
	check.CheckIDUpTo("/id", string(cmp.Or(c.ID, c.MintedID)), store.MaxLongIDBytes)
	check.CheckID("/inbox", string(c.Inbox))
	check.CheckOneOf("/direction", c.Direction, store.DirectionNames...)
	switch {
	case c.From != nil && c.Contact != "":
		check.Add("/contact", "unexpected", `specify either "contact" or "from", not both`)
	case c.From != nil:
		check.CheckAddress("/from/address", c.From.Address)
		check.CheckText("/from/name", c.From.Name, store.MaxNameRunes)
		check.CheckID("/from", string(c.MintedContact))
	default:
		check.CheckID("/contact", string(c.Contact))
	}
	checkFields(&check, "/attributes", c.Attributes)
	store.CheckTags(&check, "/tags", c.Tags)
	c.Requires.Check(&check, "/requires")
	c.RepliesTo.check(&check, c.Direction)
	c.checkStatus(&check)
	checkPriority(&check, c.Priority)
	c.Excerpt.Check(&check)
	return check.Err()
}

func (c OpenConversation) checkStatus(check *store.Validator) {
	check.CheckOneOf("/status", c.Status, store.StatusOpen.String(), store.StatusPending.String())
	if c.Status == store.StatusPending.String() && c.Direction == store.Outbound.String() {
		check.Add("/status", "unexpected", "an outbound conversation cannot be pending, because it is unassigned until the customer replies; omit the status")
	}
}

// checkFields validates custom fields or attributes.
func checkFields(check *store.Validator, pointer string, fields map[string]string) {
	if len(fields) > store.MaxAttributes {
		check.Add(pointer, "too_many", "%d items, but at most %d are allowed", len(fields), store.MaxAttributes)
		return
	}
	for _, a := range store.SortedAttributes(fields) {
		at := store.FieldPointer(pointer, a.Name)
		check.CheckID(at, a.Name)
		check.CheckText(at, a.Value, store.MaxAttributeRunes)
	}
}

func (c OpenConversation) withoutGenerated() Command {
	c.MintedContact, c.MintedID = "", ""
	c.Excerpt = store.Excerpt{}
	if c.From != nil {
		c.From = &store.Sender{Address: c.From.Address, Name: c.From.Name}
	}
	return c
}

func (c OpenConversation) apply(tx *Tx) (store.Result, error) {
	inbox, ok := tx.Inboxes.ByID(c.Inbox)
	if !ok {
		return store.Result{}, store.RejectUnknownReference("/inbox", "inbox", string(c.Inbox))
	}
	var contact store.Contact
	if c.From == nil {
		if contact, ok = tx.Contacts.ByIDIncludingRemoved(c.Contact); !ok {
			return store.Result{}, store.RejectUnknownReference("/contact", "contact", string(c.Contact))
		}
		if err := rejectMergedOrErased(tx.State, contact); err != nil {
			return store.Result{}, err
		}
	} else {
		contact, _ = tx.Contacts.BySender(*c.From)
	}
	replyTo, err := c.RepliesTo.resolve(tx)
	if err != nil {
		return store.Result{}, err
	}
	if old, taken := tx.Conversations.ByID(cmp.Or(c.ID, c.MintedID)); taken {
		return c.applyDuplicate(tx, old, replyTo)
	}

	if err := c.Requires.RejectUnknown(tx.State); err != nil {
		return store.Result{}, err
	}
	if contact.Blocked {
		return tx.blockedContactResult(contact, inbox), nil
	}
	if contact.Handle == 0 {
		contact = tx.createContact(*c.From, c.MintedContact)
	}
	direction, _ := store.EnumValue(store.DirectionNames, c.Direction)
	row := tx.newConversation(cmp.Or(c.ID, c.MintedID), inbox, contact)
	row.Direction, row.Attributes = store.Direction(direction), store.SortedAttributes(c.Attributes)
	row.RepliesTo, row.Priority = replyTo, c.Priority
	row.Tags, row.Requires = store.SortedTags(c.Tags), c.Requires.OrZero()
	if row.Direction == store.Outbound {
		tx.recordFirstWriter(&row)
		tx.holdUntilReply(&row)
	} else {
		tx.addToPreview(&row, c.Excerpt)
		tx.routeNewConversation(&row, inbox, c.Status)
	}
	result := tx.conversationResult(true)
	result.Warnings = tx.replyRoutingWarnings(row)
	return result, nil
}

// applyDuplicate handles a request whose id already exists. An identical request gets the original
// decision, and a different one is rejected with the fields that differ.
func (c OpenConversation) applyDuplicate(tx *Tx, old store.Conversation, replyTo store.ReplyDestination) (store.Result, error) {
	var differs []string
	opening, known := tx.Records.At(old.Opening)
	if inbox, _ := tx.Inboxes.Get(old.Inbox); inbox.ID != c.Inbox {
		differs = append(differs, "inbox")
	}
	contact, _ := tx.Contacts.Get(old.Contact)
	if c.From != nil && !slices.Contains(contact.Addresses, c.From.Address) && !contact.HasNormalizedAddress(c.From.Normalized) {
		differs = append(differs, "from")
	}
	if c.From == nil && contact.ID != c.Contact {
		differs = append(differs, "contact")
	}
	if direction, _ := store.EnumValue(store.DirectionNames, c.Direction); store.Direction(direction) != old.Direction {
		differs = append(differs, "direction")
	}
	if !slices.Equal(store.SortedAttributes(c.Attributes), old.Attributes) && !wasUpdated(tx.State, &old) {
		differs = append(differs, "attributes")
	}
	if replyTo != old.RepliesTo {
		differs = append(differs, "replies_to")
	}
	if !store.IsSameRow(c.Requires.OrZero(), old.Requires) && !wasUpdated(tx.State, &old) { // tags are not compared: they can change later
		differs = append(differs, "requires")
	}
	if c.Status != "" && (c.Status == store.StatusPending.String()) != wasOpenedPending(opening) && known {
		differs = append(differs, "status") // nor is the priority
	}
	if len(differs) > 0 {
		r := store.Reject(store.IDTaken, "conversation %q already exists with different properties; choose a new id", old.ID)
		r.DifferingFields = differs
		return store.Result{}, r
	}
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConversation, Handle: uint64(old.Handle)}, Decision: opening.ID}, nil
}

// wasOpenedPending reports whether the conversation was opened as pending.
func wasOpenedPending(opening store.Record) bool {
	d := opening.Decision
	return d != nil && (d.Kind == store.DecidedBot || d.Cause == store.CausePending)
}
