package fsm

import (
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A request that a failover or rollback has lost is applied again like any other, with its rules. But where it
// reaches a team's rotation, its former assignee gets it without a turn. Ordinary commands then correct what still
// differs from the lost outcome.
//
// Invariant: what this cluster has decided since the histories parted takes precedence over a lost outcome.

// resendPrincipal tells the events of resent requests from newer activity.
const resendPrincipal = "system:resend"

// maxResendLookBack limits the events of a conversation that are searched for newer activity.
const maxResendLookBack = 256

// A LostOutcome is what had become of a request's conversation when a failover or rollback lost it.
type LostOutcome struct {
	// When the lost history began, in RFC 3339. Changes that this cluster has made since then take precedence. Required.
	Since string `json:"since" cbor:"1,keyasint"`
	// The id of the assignee. The conversation is routed normally if that agent is unknown, suspended or not allowed in the inbox.
	Assignee store.AgentID `json:"assignee,omitempty" cbor:"2,keyasint,omitempty"`
	// The id of the team in which the assignee had the conversation.
	Team store.TeamID `json:"team,omitempty" cbor:"3,keyasint,omitempty"`
	// The id of the contact's owner.
	Owner store.AgentID `json:"owner,omitempty" cbor:"4,keyasint,omitempty"`
	// Whether the conversation was closed after this request.
	Closed bool `json:"closed,omitempty" cbor:"5,keyasint,omitempty"`
}

// ResendRequest applies a lost message, form or new conversation, and restores its outcome. It is
// deduplicated as that request would be.
type ResendRequest struct {
	Request Change      `cbor:"1,keyasint"`
	Outcome LostOutcome `cbor:"2,keyasint"`
}

// NewResentItem returns an item with the outcome added.
func NewResentItem(it Item, outcome LostOutcome) Item {
	c := ResendRequest{Request: Change{Kind: it.Kind, Body: it.Body}, Outcome: outcome}
	it.Kind, it.Body = kindOf(c), store.Encode(c)
	return it
}

// Validate implements Command.
func (c ResendRequest) Validate() error {
	var check store.Validator
	if _, err := parseTime(c.Outcome.Since); err != nil || c.Outcome.Since == "" {
		check.Add("/outcome/since", "format", "invalid time; use RFC 3339, such as 2026-11-21T09:14:02Z")
	}
	if c.decodeRequest() == nil {
		check.Add("/outcome", "unexpected", "only a message to an inbox, a form or a new conversation can have an outcome; omit it")
	}
	return check.Err()
}

// decodeRequest returns nil for a request that cannot be resent.
func (c ResendRequest) decodeRequest() Command {
	request, err := DecodeItem(c.Request.item())
	if err != nil {
		return nil
	}
	switch request.(type) {
	case ReceiveMessage, SubmitForm, OpenConversation:
		return request
	default:
		return nil
	}
}

// unwrapResentItem returns the item and command by which an item is deduplicated.
func unwrapResentItem(it Item, c Command) (Item, Command) {
	if resent, ok := c.(ResendRequest); ok {
		if request := resent.decodeRequest(); request != nil {
			it.Kind, it.Body = resent.Request.Kind, resent.Request.Body
			return it, request
		}
	}
	return it, c
}

// An activeResend is the ResendRequest that is being applied.
type activeResend struct {
	LostOutcome
	sinceMs       int64
	contact       store.ContactHandle // 0: the request creates it
	lastHandle    uint64              // before the request
	hasNewerOwner bool
}

func (c ResendRequest) apply(tx *Tx) (result store.Result, err error) {
	request := c.decodeRequest()
	if err := tx.authorize(request); err != nil {
		return store.Result{}, err
	}
	tx.resend = newActiveResend(tx.State, request, c.Outcome)
	tx.runInFrame(ownActor, frame{actor: resendPrincipal}, func() { result, err = c.applyAndRestoreOutcome(tx, request) })
	tx.resend = nil
	return result, err
}

// applyAndRestoreOutcome applies the request, and then restores its lost outcome.
func (c ResendRequest) applyAndRestoreOutcome(tx *Tx, request Command) (store.Result, error) {
	first := store.RecordID{Index: tx.Index, N: tx.records}
	result, err := tx.executeCommand(c.Request.Kind, request, Precondition{})
	if err != nil || tx.records == first.N || result.Warnings&store.WarnContactBlocked != 0 {
		return result, err
	}
	contact, conversation := findResentRows(tx.State, result, first)
	err = tx.restoreOutcome(contact, conversation)
	if row, found := tx.Conversations.Get(conversation); found && !result.Decision.IsZero() {
		result.Decision = tx.LastDecision(row)
	}
	tx.resetCommandState()
	return result, err
}

func newActiveResend(s *store.State, request Command, outcome LostOutcome) *activeResend {
	contact := findSenderOf(s, request)
	r := &activeResend{LostOutcome: outcome, contact: contact.Handle, lastHandle: s.LastHandle}
	r.sinceMs, _ = parseTime(outcome.Since) // validated by Validate
	owner, _ := s.Agents.Get(contact.Owner)
	r.hasNewerOwner = owner.ID != outcome.Owner && hasOwnerChangedSince(s, contact, r.sinceMs)
	return r
}

func findSenderOf(s *store.State, request Command) (contact store.Contact) {
	switch c := request.(type) {
	case ReceiveMessage:
		contact, _ = s.Contacts.BySender(c.From)
	case SubmitForm:
		contact, _ = s.Contacts.BySender(c.identifyingSender(s))
	case OpenConversation:
		contact, _ = s.Contacts.ByID(c.Contact)
		if c.From != nil {
			contact, _ = s.Contacts.BySender(*c.From)
		}
	}
	return contact
}

func hasOwnerChangedSince(s *store.State, contact store.Contact, sinceMs int64) bool {
	var owner store.AgentHandle
	for revision := range s.Revisions.OfResource(store.ResourceRef{Kind: store.ResourceContact, Handle: uint64(contact.Handle)}) {
		row, _ := store.DecodeRevisionRow[store.Contact](revision) // this state has written it
		if row.Owner != owner && revision.TimeMs > sinceMs && revision.Actor != resendPrincipal {
			return true
		}
		owner = row.Owner
	}
	return false
}

// findResentRows returns the rows of a request whose records begin at first. A form has no lead while its rule waits.
func findResentRows(s *store.State, result store.Result, first store.RecordID) (store.ContactHandle, store.ConversationHandle) {
	if result.Subject.Kind == store.ResourceConversation {
		row, _ := s.Conversations.Get(store.ConversationHandle(result.Subject.Handle))
		return s.ContactOf(row).Handle, row.Handle
	}
	for rec := range s.Records.From(first) {
		if rec.Event == store.FormSubmitted {
			submission, _ := s.Submissions.OfEvent(rec.Number)
			return rec.Contact, submission.Lead
		}
	}
	return 0, 0
}

// findNewerEvent returns c's latest request, decision or closing since the histories parted, or EventNone. It
// ignores rules, which resent requests trigger too.
func (r *activeResend) findNewerEvent(s *store.State, c *store.Conversation) store.EventType {
	at := c.Latest
	for looked := 0; at != 0 && looked < maxResendLookBack; looked++ {
		rec, found := s.Records.At(at)
		if !found || rec.TimeMs <= r.sinceMs {
			break
		}
		isRelevant := rec.Decision != nil || isCustomerEvent(rec.Event) || rec.Event == store.ConversationIsClosed
		if isRelevant && rec.Actor != resendPrincipal && !strings.HasPrefix(rec.Actor, rulePrincipal) {
			return rec.Event
		}
		at = rec.Previous
	}
	return store.EventNone
}

// findAssignee returns the former assignee, if c is to return to them. Presence and limits do not count, because
// the agent already had c.
func (r *activeResend) findAssignee(s *store.State, c *store.Conversation) (store.Agent, bool) {
	agent, found := s.Agents.ByID(r.Assignee)
	if !found || agent.IsLockedOut() || failedClaimChecks(s, *c, agent)&checkAccessList != 0 {
		return agent, false
	}
	return agent, !r.hasNewerOwner && r.findNewerEvent(s, c) == store.EventNone
}

// tryAssignResent assigns c in place of its team's rotation, if c is the conversation of the resent request.
func (tx *Tx) tryAssignResent(c *store.Conversation, event store.EventType) bool {
	r := tx.resend
	isOfSender := c.Contact == r.contact || uint64(c.Contact) > r.lastHandle
	if !isOfSender || c.Handle != tx.subject {
		return false
	}
	agent, returns := r.findAssignee(tx.State, c)
	if !returns || agent.Kind == store.Bot {
		return false
	}
	c.Greeted = agent.Handle // the customer already knows the assignee
	tx.triggerOverride = store.EventNone
	next := store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: c.Assignment.Team, Assignee: agent.Handle}
	tx.setAssignment(c, next, store.Decision{Kind: store.DecidedManual, Trigger: event, PreviousAssignee: c.Assignment.Assignee}, event)
	return true
}

func (tx *Tx) restoreOutcome(contact store.ContactHandle, conversation store.ConversationHandle) error {
	r := tx.resend
	row, found := tx.Conversations.Get(conversation)
	isUnclosed := found && row.Status != store.StatusClosed
	agent, returns := r.findAssignee(tx.State, &row)
	if isUnclosed && returns {
		row.Greeted = agent.Handle
		row.ManualSeq = tx.Seq + 1 // a rule that still waits must not reassign it
		tx.Conversations.Put(row)
		team, _ := tx.Teams.ByID(r.Team)
		assign := AssignConversation{Conversation: row.ID, Agent: agent.ID, Team: team.ID, IfDecision: tx.LastDecision(row).String()}
		if err := tx.executeCorrection(assign); err != nil {
			return err
		}
	}
	newer := r.findNewerEvent(tx.State, &row)
	if isUnclosed && r.Closed && (newer == store.EventNone || newer == store.ConversationIsClosed) {
		if err := tx.closeResent(row, !returns && newer == store.EventNone); err != nil {
			return err
		}
	}
	return tx.restoreOwner(contact, returns || r.Closed)
}

// closeResent closes c. If routing has chosen another assignee, that agent never worked on c, and does not keep it.
func (tx *Tx) closeResent(c store.Conversation, wasRouted bool) error {
	if wasRouted && c.CurrentAssignee() != 0 {
		if err := tx.executeCorrection(UnassignConversation{Conversation: c.ID}); err != nil {
			return err
		}
	}
	return tx.executeCorrection(CloseConversation{c.ID})
}

// restoreOwner removes an owner only if mayRemove is set, because a lead that is routed again makes its assignee the owner.
func (tx *Tx) restoreOwner(contact store.ContactHandle, mayRemove bool) error {
	r := tx.resend
	owner, isKnown := tx.Agents.ByID(r.Owner)
	customer, found := tx.Contacts.Get(contact)
	if !found || r.hasNewerOwner || customer.Owner == owner.Handle {
		return nil
	}
	if r.Owner == "" && mayRemove {
		return tx.executeCorrection(DeleteContactOwner{Contact: customer.ID, Conversations: moveNoConversations})
	}
	if isKnown {
		return tx.executeCorrection(PutContactOwner{Contact: customer.ID, Agent: owner.ID, Conversations: moveNoConversations})
	}
	return nil
}

// executeCorrection executes a command under its own Seq. It ignores a rejection, because the request has already
// been applied: for example, a rule may have closed the conversation meanwhile.
func (tx *Tx) executeCorrection(c Command) error {
	tx.resetCommandState()
	tx.Seq++
	if _, err := tx.executeCommand(kindOf(c), c, Precondition{}); err != nil {
		_, bug := store.AsRejection(err)
		return bug
	}
	return nil
}
