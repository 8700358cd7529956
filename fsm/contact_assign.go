package fsm

// AssignContact finds an owner for a contact through a team's rotation, without a conversation.
// It creates a lead, which is queued, falls back, and can be claimed or assigned like a
// conversation. The assignee becomes the contact's owner, and the lead closes unless
// `keep_open` is set.
type AssignContact struct {
	// The id of the contact.
	Contact ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the team whose rotation picks the owner.
	Team TeamID `json:"team" cbor:"2,keyasint"`
	// If true, the lead stays open after it is assigned, until it is worked or closed. Capacity,
	// escalations and the service level target then apply to it. The default is false.
	KeepOpen bool `json:"keep_open" cbor:"90,keyasint,omitempty" since:"8"`

	MintedID ConversationID `json:"-" cbor:"21,keyasint"` // id of the lead
}

// Check implements Command.
func (c AssignContact) Check() error {
	var check checker
	check.id("/contact", string(c.Contact))
	check.id("/team", string(c.Team))
	check.idUpTo("/lead", string(c.MintedID), MaxLongIDBytes)
	return check.err()
}

func (c AssignContact) withoutMinted() Command {
	c.MintedID = ""
	return c
}

func (c AssignContact) apply(tx *Tx) (Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return Result{}, err
	}
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return Result{}, unknown("/team", "team", string(c.Team))
	}
	lead, asked := tx.Conversations.LatestOf(contact.Handle, 0)
	switch owner, owned := tx.Agents.shown(contact.Owner); {
	case contact.Blocked:
		return Result{}, reject(BlockedContact, "contact %q is blocked and cannot be assigned an owner", contact.ID)
	case owned:
		r := reject(AlreadyOwned, "agent %q already owns contact %q; change the owner, or remove the owner first", owner.ID, contact.ID)
		r.Assignee = owner.ID
		return Result{}, r
	case asked && lead.Status != StatusClosed:
		return Result{}, lost(tx, lead, AlreadyWaiting, "contact %q is already waiting for an owner as lead %q", contact.ID, lead.ID)
	}

	row := newLead(tx, c.MintedID, contact, team.Handle, c.KeepOpen)
	tx.subject = row.Handle
	if !leadToAccountOwner(tx, &row, team.Handle, 0, ConversationOpened) {
		enqueue(tx, &row, team, ConversationOpened)
	}
	result := tx.accept(true)
	if row.Status != StatusClosed && row.holder() == 0 {
		result.Warnings = warnOfTurns(tx, team, Inbox{})
	}
	return result, nil
}

func (c AssignContact) target(s *State) Target { return contactTarget(s, c.Contact) }
