package fsm

import (
	"cmp"
	"slices"
	"strings"
)

// OpenConversation opens a conversation and, if it is inbound, routes it. Specify either
// `contact` or `from`. If `id` is omitted, one is generated.
type OpenConversation struct {
	// Your own id for the conversation, at most 128 bytes. If it already exists, an identical
	// request returns the existing conversation and a different request is rejected. If omitted,
	// an id is generated.
	ID ConversationID `json:"id" cbor:"1,keyasint,omitempty"`
	// The id of the inbox.
	Inbox InboxID `json:"inbox" cbor:"2,keyasint"`
	// The id of an existing contact. Specify either this or `from`.
	Contact ContactID `json:"contact" cbor:"3,keyasint,omitempty"`
	// The customer. The contact with this address is used, or a new one is created. Specify either
	// this or `contact`.
	From *Sender `json:"from" cbor:"4,keyasint,omitempty"`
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
	Requires *Requirement `json:"requires" cbor:"16,keyasint,omitempty"`

	MintedContact ContactID      `json:"-" cbor:"20,keyasint,omitempty"`
	MintedID      ConversationID `json:"-" cbor:"21,keyasint,omitempty"`
}

// ReplyDesk is the destination of the reply to an outbound conversation: a team or an inbox, but
// not both. It takes precedence over the contact's owner.
type ReplyDesk struct {
	// The id of the team that receives the reply.
	Team TeamID `json:"team" cbor:"1,keyasint,omitempty"`
	// The id of the inbox whose settings route the reply.
	Inbox InboxID `json:"inbox" cbor:"2,keyasint,omitempty"`
}

func (d *ReplyDesk) check(check *checker, direction string) {
	switch {
	case d == nil:
	case direction != Outbound.String():
		check.add("/replies_to", "unexpected", `only allowed with "direction":"outbound"`)
	case d.Team != "" && d.Inbox != "":
		check.add("/replies_to/inbox", "unexpected", `specify either "team" or "inbox", not both`)
	case d.Inbox != "":
		check.id("/replies_to/inbox", string(d.Inbox))
	default:
		check.id("/replies_to/team", string(d.Team))
	}
}

// resolve returns the reply target, and rejects an unknown team or inbox.
func (d *ReplyDesk) resolve(tx *Tx) (ReplyTarget, error) {
	if d == nil {
		return ReplyTarget{}, nil
	}
	team, isTeam := tx.Teams.ByID(d.Team)
	inbox, isInbox := tx.Inboxes.ByID(d.Inbox)
	switch {
	case d.Inbox != "" && !isInbox:
		return ReplyTarget{}, unknown("/replies_to/inbox", "inbox", string(d.Inbox))
	case d.Inbox == "" && !isTeam:
		return ReplyTarget{}, unknown("/replies_to/team", "team", string(d.Team))
	default:
		return ReplyTarget{team.Handle, inbox.Handle}, nil
	}
}

// Check implements Command.
func (c OpenConversation) Check() error {
	var check checker
	check.idUpTo("/id", string(cmp.Or(c.ID, c.MintedID)), MaxLongIDBytes)
	check.id("/inbox", string(c.Inbox))
	check.oneOf("/direction", c.Direction, directions...)
	switch {
	case c.From != nil && c.Contact != "":
		check.add("/contact", "unexpected", `specify either "contact" or "from", not both`)
	case c.From != nil:
		check.address("/from/address", c.From.Address)
		check.text("/from/name", c.From.Name, MaxNameRunes)
		check.id("/from", string(c.MintedContact))
	default:
		check.id("/contact", string(c.Contact))
	}
	checkFields(&check, "/attributes", c.Attributes)
	checkTags(&check, "/tags", c.Tags)
	c.Requires.check(&check, "/requires")
	c.RepliesTo.check(&check, c.Direction)
	c.checkStatus(&check)
	checkPriority(&check, c.Priority)
	return check.err()
}

func (c OpenConversation) checkStatus(check *checker) {
	check.oneOf("/status", c.Status, StatusOpen.String(), StatusPending.String())
	if c.Status == StatusPending.String() && c.Direction == Outbound.String() {
		check.add("/status", "unexpected", "an outbound conversation cannot be pending, because it is unassigned until the customer replies; omit the status")
	}
}

// checkFields validates custom fields or attributes.
func checkFields(check *checker, pointer string, fields map[string]string) {
	if len(fields) > MaxAttributes {
		check.add(pointer, "too_many", "%d items, but at most %d are allowed", len(fields), MaxAttributes)
		return
	}
	for _, a := range sortedAttributes(fields) {
		at := fieldPointer(pointer, a.Name)
		check.id(at, a.Name)
		check.text(at, a.Value, MaxAttributeRunes)
	}
}

func fieldPointer(pointer, name string) string {
	if len(name) > MaxIDBytes {
		name = clip(name)
	}
	return pointer + "/" + strings.ReplaceAll(strings.ReplaceAll(name, "~", "~0"), "/", "~1") // RFC 6901
}

func sortedAttributes(attributes map[string]string) []Attribute {
	var list []Attribute
	for name, value := range attributes { //tidy:ordered sorted below
		list = append(list, Attribute{name, value})
	}
	sortAttributes(list)
	return list
}

func sortAttributes(list []Attribute) {
	slices.SortFunc(list, func(a, b Attribute) int { return cmp.Compare(a.Name, b.Name) })
}

func (c OpenConversation) withoutMinted() Command {
	c.MintedContact, c.MintedID = "", ""
	if c.From != nil {
		c.From = &Sender{Address: c.From.Address, Name: c.From.Name}
	}
	return c
}

func (c OpenConversation) apply(tx *Tx) (Result, error) {
	inbox, ok := tx.Inboxes.ByID(c.Inbox)
	if !ok {
		return Result{}, unknown("/inbox", "inbox", string(c.Inbox))
	}
	var contact Contact
	if c.From == nil {
		if contact, ok = tx.Contacts.EverByID(c.Contact); !ok {
			return Result{}, unknown("/contact", "contact", string(c.Contact))
		}
		if err := refuseEnded(tx.State, contact); err != nil {
			return Result{}, err
		}
	} else {
		contact, _ = tx.Contacts.Writer(*c.From)
	}
	desk, err := c.RepliesTo.resolve(tx)
	if err != nil {
		return Result{}, err
	}
	if old, taken := tx.Conversations.ByID(cmp.Or(c.ID, c.MintedID)); taken {
		return c.repeat(tx, old, desk)
	}

	if err := c.Requires.refuseUnknown(tx.State); err != nil {
		return Result{}, err
	}
	if contact.Blocked {
		return turnedAway(tx, contact, inbox), nil
	}
	if contact.Handle == 0 {
		contact = newContact(tx, *c.From, c.MintedContact)
	}
	direction, _ := numberOf(directions, c.Direction)
	row := openOne(tx, cmp.Or(c.ID, c.MintedID), inbox, contact)
	row.Direction, row.Attributes = Direction(direction), sortedAttributes(c.Attributes)
	row.RepliesTo, row.Priority = desk, c.Priority
	row.Tags, row.Requires = sortedTags(c.Tags), c.Requires.value()
	if row.Direction == Outbound {
		begunBy(tx, &row)
		hold(tx, &row)
	} else {
		begin(tx, &row, inbox, c.Status)
	}
	result := tx.accept(true)
	result.Warnings = warnOfReplies(tx, row)
	return result, nil
}

// repeat handles a request whose id already exists. An identical request gets the original
// decision, and a different one is rejected with the fields that differ.
func (c OpenConversation) repeat(tx *Tx, old Conversation, desk ReplyTarget) (Result, error) {
	var differs []string
	opening, known := tx.Records.At(old.Opening)
	if inbox, _ := tx.Inboxes.Get(old.Inbox); inbox.ID != c.Inbox {
		differs = append(differs, "inbox")
	}
	contact, _ := tx.Contacts.Get(old.Contact)
	if c.From != nil && !slices.Contains(contact.Addresses, c.From.Address) && !contact.hasNormal(c.From.Normal) {
		differs = append(differs, "from")
	}
	if c.From == nil && contact.ID != c.Contact {
		differs = append(differs, "contact")
	}
	if direction, _ := numberOf(directions, c.Direction); Direction(direction) != old.Direction {
		differs = append(differs, "direction")
	}
	if !slices.Equal(sortedAttributes(c.Attributes), old.Attributes) {
		differs = append(differs, "attributes")
	}
	if desk != old.RepliesTo {
		differs = append(differs, "replies_to")
	}
	if !same(c.Requires.value(), old.Requires) { // tags are not compared: they can change later
		differs = append(differs, "requires")
	}
	if c.Status != "" && (c.Status == StatusPending.String()) != beganPending(opening) && known {
		differs = append(differs, "status") // nor is the priority
	}
	if len(differs) > 0 {
		r := reject(IDTaken, "conversation %q already exists with different properties; choose a new id", old.ID)
		r.Differs = differs
		return Result{}, r
	}
	return Result{Subject: Subject{NounConversation, uint64(old.Handle)}, Decision: opening.ID}, nil
}

// beganPending reports whether the conversation was opened as pending.
func beganPending(opening Record) bool {
	d := opening.Decision
	return d != nil && (d.Kind == DecidedBot || d.Cause == CausePending)
}
