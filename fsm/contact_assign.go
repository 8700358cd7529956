package fsm

import "github.com/rondohq/rondo/fsm/store"

// AssignContact finds an owner for a contact through a team's rotation, without a conversation.
// It creates a lead, which is queued, falls back, and can be claimed or assigned like a
// conversation. The assignee becomes the contact's owner, and the lead closes unless
// `keep_open` is set.
type AssignContact struct {
	// The id of the contact.
	Contact store.ContactID `json:"contact" cbor:"1,keyasint"`
	// The id of the team whose rotation picks the owner.
	Team store.TeamID `json:"team" cbor:"2,keyasint"`
	// If true, the lead stays open after it is assigned, until it is worked or closed. Capacity,
	// escalations and the service level target then apply to it. The default is false.
	KeepOpen bool `json:"keep_open" cbor:"90,keyasint,omitempty" since:"8"`

	MintedID store.ConversationID `json:"-" cbor:"21,keyasint"` // id of the lead
}

// Check implements Command.
func (c AssignContact) Check() error {
	var check store.Checker
	check.ID("/contact", string(c.Contact))
	check.ID("/team", string(c.Team))
	check.IDUpTo("/lead", string(c.MintedID), store.MaxLongIDBytes)
	return check.Err()
}

func (c AssignContact) withoutGenerated() Command {
	c.MintedID = ""
	return c
}

func (c AssignContact) apply(tx *Tx) (store.Result, error) {
	contact, err := findContact(tx.State, c.Contact)
	if err != nil {
		return store.Result{}, err
	}
	team, ok := tx.Teams.ByID(c.Team)
	if !ok {
		return store.Result{}, store.RejectUnknown("/team", "team", string(c.Team))
	}
	lead, asked := tx.Conversations.LatestOf(contact.Handle, 0)
	switch owner, owned := tx.Agents.Shown(contact.Owner); {
	case contact.Blocked:
		return store.Result{}, store.Reject(store.BlockedContact, "contact %q is blocked and cannot be assigned an owner", contact.ID)
	case owned:
		r := store.Reject(store.AlreadyOwned, "agent %q already owns contact %q; change the owner, or remove the owner first", owner.ID, contact.ID)
		r.Assignee = owner.ID
		return store.Result{}, r
	case asked && lead.Status != store.StatusClosed:
		return store.Result{}, tx.conflictRejection(lead, store.AlreadyWaiting, "contact %q is already waiting for an owner as lead %q", contact.ID, lead.ID)
	}

	row := tx.newLead(c.MintedID, contact, team.Handle, c.KeepOpen)
	tx.subject = row.Handle
	if !tx.tryAccountOwnerForLead(&row, team.Handle, 0, store.ConversationOpened) {
		tx.routeToTeam(&row, team, store.ConversationOpened)
	}
	result := tx.conversationResult(true)
	if row.Status != store.StatusClosed && row.Holder() == 0 {
		result.Warnings = tx.inboxRotationWarnings(team, store.Inbox{})
	}
	return result, nil
}

func (c AssignContact) target(s *store.State) Target { return contactTarget(s, c.Contact) }
