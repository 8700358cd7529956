package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// SeesSetAside reports whether the caller may read what was set aside for an inbox.
func (by Caller) SeesSetAside(s *store.State, handle store.InboxHandle) bool {
	supervises := func(role store.Role) bool { return role == store.RoleSupervisor || role == store.RoleAdmin }
	hasLowerRole := by.accessControlOn && !supervises(by.role)
	actsAsLowerRole := by.Agent.Handle != 0 && !supervises(by.Agent.Role)
	if hasLowerRole || actsAsLowerRole {
		return false
	}
	inbox, _ := s.Inboxes.Get(handle)
	return by.CheckPermission("conversations.read") == nil && by.SeesInbox(s, inbox) && !by.HidesInbox(s, handle)
}

// SeesSenderDecisions reports whether the caller may read and change a connector's decisions on senders, which apply to all its inboxes.
func (by Caller) SeesSenderDecisions(s *store.State, handle store.ConnectorHandle) bool {
	connector, _ := s.Connectors.Get(handle)
	isHidden := func(inbox store.InboxHandle) bool { return !by.SeesSetAside(s, inbox) }
	return !isHidden(connector.Inbox) && !slices.ContainsFunc(connector.MappedInboxes, isHidden)
}

func setAsideAccessRejection() *store.Rejection {
	return store.Reject(store.NoAccess, "this request concerns an inbox that you do not have access to; ask an admin")
}

func blockedItemRejection() *store.Rejection {
	return store.Reject(store.BlockedContact, "the item's sender is blocked; unblock the contact first")
}

func setAsideResult(list store.SetAsideList) store.Result {
	return store.Result{Subject: store.ResourceRef{Kind: store.ResourceConnector, Handle: uint64(list.Connector)}}
}

// RecoverSetAside turns an item that was set aside into a customer's message, or a form that failed its CAPTCHA into a lead.
// For generated mail and bots, it also accepts the sender.
type RecoverSetAside struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the item.
	Item string `json:"item" cbor:"2,keyasint"`

	MintedContact store.ContactID      `json:"-" cbor:"20,keyasint"`
	MintedID      store.ConversationID `json:"-" cbor:"21,keyasint"`
}

// Validate implements Command.
func (c RecoverSetAside) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckIDUpTo("/item", c.Item, store.MaxLongIDBytes)
	check.CheckID("/item", string(c.MintedContact))
	check.CheckIDUpTo("/item", string(c.MintedID), store.MaxLongIDBytes)
	return check.Err()
}

func (c RecoverSetAside) withoutGenerated() Command {
	return RecoverSetAside{Connector: c.Connector, Item: c.Item}
}

func (RecoverSetAside) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c RecoverSetAside) apply(tx *Tx) (store.Result, error) {
	list, err := tx.setAsideListOf(c.Connector)
	if err != nil {
		return store.Result{}, err
	}
	at, by := list.IndexOf(c.Item), tx.caller()
	if at < 0 || !by.SeesSetAside(tx.State, list.Items[at].Inbox) {
		return store.Result{}, store.Reject(store.NotFound, "there is no %s %q", "item", c.Item)
	}
	item := list.Items[at]
	if _, blocked := findBlockedContact(tx.State, item.Customer[0], item.Customer[1:]); blocked {
		return store.Result{}, blockedItemRejection()
	}
	if form, isForm := decodeSetAsideForm(item); isForm {
		return tx.recoverSetAsideForm(list, at, form)
	}
	if item.Reason.DependsOnSender() && by.SeesSenderDecisions(tx.State, list.Connector) {
		if list.Senders, err = withDecision(list.Senders, item.Sender(), true, tx.NowMs); err != nil {
			return store.Result{}, err
		}
	}
	link, _ := tx.Links.ByRemoteID(list.Connector, item.Remote)
	if row, _ := tx.Conversations.Get(link.Conversation); item.Reason == store.AsideJunkFolder && tx.JunkMarkOf(&row) != nil {
		return UndoJunk{Conversation: row.ID}.apply(tx)
	}
	inbox, _ := tx.Inboxes.Get(item.Inbox)
	result, err := ReceiveMessage{
		Inbox: inbox.ID, ID: item.ID, From: item.Customer[0], OtherAddresses: item.Customer[1:], Channel: item.Channel, Traits: item.Traits,
		MintedContact: c.MintedContact, MintedID: c.MintedID,
	}.apply(tx)
	if err != nil {
		return store.Result{}, err
	}
	list.Items = slices.Delete(slices.Clone(list.Items), at, at+1)
	tx.putSetAsideList(list)
	if _, isLinked := tx.Links.ByRemoteID(list.Connector, item.Remote); !isLinked {
		row, _ := tx.Conversations.Get(store.ConversationHandle(result.Subject.Handle))
		_, _ = LinkConversation{c.Connector, item.Remote, item.URL, row.ID}.apply(tx) // both exist
	}
	return result, nil
}

// DecideOnSender sets whether a sender's generated mail, or a bot's messages, open conversations.
// Auto-replies, bounces, blocked contacts and Rondo's own mail are never admitted.
type DecideOnSender struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The sender's address.
	Address string `json:"address" cbor:"2,keyasint"`
	// Whether to accept the sender. If false, their generated mail is set aside even if they are a contact.
	Accepted bool `json:"accepted" cbor:"3,keyasint,omitempty"`

	Normalized string `json:"-" cbor:"4,keyasint,omitempty"`
}

// Validate implements Command.
func (c DecideOnSender) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckAddress("/address", c.Address)
	return check.Err()
}

func (DecideOnSender) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c DecideOnSender) apply(tx *Tx) (store.Result, error) {
	list, err := tx.setAsideListOf(c.Connector)
	if err != nil {
		return store.Result{}, err
	}
	if !tx.caller().SeesSenderDecisions(tx.State, list.Connector) {
		return store.Result{}, setAsideAccessRejection()
	}
	list.Senders, err = withDecision(list.Senders, store.Sender{Address: c.Address, Normalized: c.Normalized}, c.Accepted, tx.NowMs)
	if err != nil {
		return store.Result{}, err
	}
	tx.putSetAsideList(list)
	return setAsideResult(list), nil
}

func withoutDecisionOn(decisions []store.SenderDecision, sender store.Sender) []store.SenderDecision {
	return slices.DeleteFunc(slices.Clone(decisions), func(d store.SenderDecision) bool { return sender.HasSameAddress(d.Sender) })
}

func withDecision(decisions []store.SenderDecision, sender store.Sender, accepted bool, nowMs int64) ([]store.SenderDecision, error) {
	others := withoutDecisionOn(decisions, sender)
	if len(others) >= store.MaxSenderDecisions {
		return nil, store.Reject(store.ListFull, "a connector can have decisions on at most %d senders; erase one of them first",
			store.MaxSenderDecisions)
	}
	sender.Name = ""
	return append(others, store.SenderDecision{Sender: sender, Accepted: accepted, AtMs: nowMs}), nil
}

// ReviewSetAside marks the items that the caller sees as reviewed, so that they no longer count as new. They stay listed.
type ReviewSetAside struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the newest item that you have seen. Later items stay new. If omitted, all items are marked.
	UpTo string `json:"up_to" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c ReviewSetAside) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/up_to", c.UpTo, store.MaxLongIDBytes)
	return check.Err()
}

func (ReviewSetAside) isAllowed(_ *Tx, by store.Agent) bool { return by.Role == store.RoleSupervisor }

func (c ReviewSetAside) apply(tx *Tx) (store.Result, error) {
	list, err := tx.setAsideListOf(c.Connector)
	if err != nil {
		return store.Result{}, err
	}
	last, by := len(list.Items)-1, tx.caller()
	if c.UpTo != "" {
		last = list.IndexOf(c.UpTo)
		if last < 0 || !by.SeesSetAside(tx.State, list.Items[last].Inbox) {
			return store.Result{}, store.Reject(store.NotFound, "there is no %s %q", "item", c.UpTo)
		}
	}
	list.Items = slices.Clone(list.Items)
	for i := range last + 1 {
		if by.SeesSetAside(tx.State, list.Items[i].Inbox) {
			list.Items[i].Reviewed = true
		}
	}
	tx.putSetAsideList(list)
	return setAsideResult(list), nil
}
