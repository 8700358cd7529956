package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// startHelpDeskSync starts syncing a conversation with the help desk conversation remote. An existing
// row for the same remote id is kept.
func (tx *Tx) startHelpDeskSync(connector store.Connector, remote string, conversation store.Conversation) {
	row, known := tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: conversation.Handle, Connector: connector.Handle})
	if remote == "" || connector.AssignmentSyncMode() == "" || conversation.IsStandaloneLead() ||
		conversation.Status == store.StatusClosed || known && row.Remote == remote {
		return
	}
	row = store.DeskSync{Conversation: conversation.Handle, Connector: connector.Handle, Remote: remote}
	tx.requestHelpDeskSync(&row)
	tx.recordFirstAssignee(&row, conversation)
	if at, due := tx.recentAssignmentMessage(conversation); due {
		tx.scheduleAssignmentMessage(&row, connector, at)
	}
	tx.DeskSyncs.Put(row)
}

// recentAssignmentMessage returns a recent assignment.message_due record for the current assignee,
// which could not be sent because the conversation was not linked yet.
func (tx *Tx) recentAssignmentMessage(conversation store.Conversation) (store.RecordPosition, bool) {
	const nearest = 8 // how many records to search back
	at := conversation.Latest
	for range nearest {
		rec, ok := tx.Records.At(at)
		switch {
		case !ok || rec.TimeMs < tx.NowMs-store.LinkGraceMs:
			return 0, false
		case rec.Event == store.AssignmentMessageDue:
			return at, rec.Agent == conversation.CurrentAssignee()
		}
		at = rec.Previous
	}
	return 0, false
}

// stopHelpDeskSync stops syncing a conversation whose link has moved to another conversation.
func (tx *Tx) stopHelpDeskSync(old store.ConversationLink) {
	if row, ok := tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: old.Conversation, Connector: old.Connector}); ok && row.Remote == old.Remote {
		row.DueMs, row.Message = 0, 0
		tx.DeskSyncs.Put(row)
	}
}

// requestHelpDeskSync requests a sync. The caller stores the row.
func (tx *Tx) requestHelpDeskSync(m *store.DeskSync) {
	m.DueMs, m.RequestSeq, m.Attempts = max(tx.NowMs, 1), tx.Seq, 0
}

// scheduleAssignmentMessage schedules the assignment message for the record at, if the connector
// sends them.
func (tx *Tx) scheduleAssignmentMessage(m *store.DeskSync, connector store.Connector, at store.RecordPosition) {
	if !connector.SendsAssignmentMessagesViaHelpDesk() || claimedByChannel(tx.State, m.Conversation, at) {
		return
	}
	m.Message, m.MessageMs = at, tx.NowMs
	tx.requestHelpDeskSync(m)
}

// recordFirstAssignee records the conversation's first assignee in the cluster. A claim does not count,
// because it uses no turn.
func (tx *Tx) recordFirstAssignee(m *store.DeskSync, conversation store.Conversation) {
	agent := cmp.Or(conversation.CurrentAssignee(), conversation.Assignment.Offered)
	if m.FirstAssignee != 0 || agent == 0 {
		return
	}
	if rec, ok := tx.Records.At(conversation.LastDecision); ok && rec.Decision != nil && rec.Decision.Kind != store.DecidedClaim {
		m.FirstAssignee, m.FirstDecision = agent, conversation.LastDecision
	}
}

// scheduleHelpDeskSync is called for every record about a conversation. It requests a sync with each
// linked help desk if the assignee changed or an assignment message is due. Closed conversations
// are not synced.
func (tx *Tx) scheduleHelpDeskSync(rec *store.Record, conversation *store.Conversation) {
	greets := rec.Event == store.AssignmentMessageDue
	if rec.Decision == nil && !greets || tx.DeskSyncs.Len() == 0 || conversation.Status == store.StatusClosed {
		return
	}
	// A sync that is under way may still write the assignee who has just been replaced.
	isReassigned := !greets && rec.Decision.Assignee != rec.Decision.PreviousAssignee && tx.Has(feature.ReturnsAreSynced)
	for row := range tx.DeskSyncs.OfConversation(conversation.Handle) {
		connector, _ := tx.Connectors.Get(row.Connector)
		link, _ := tx.Links.ByRemoteID(row.Connector, row.Remote)
		if connector.AssignmentSyncMode() == "" || link.Conversation != conversation.Handle { // sync is off, or the link has moved on
			continue
		}
		before := row
		tx.recordFirstAssignee(&row, *conversation)
		known := row.RemoteKnown && row.Agent == conversation.CurrentAssignee() || !row.RemoteKnown && conversation.CurrentAssignee() == 0
		switch {
		case greets:
			tx.scheduleAssignmentMessage(&row, connector, conversation.Latest)
		case !known, isReassigned, row.IsExternal != (conversation.Assignment.State == store.StateExternal):
			tx.requestHelpDeskSync(&row)
		}
		if row != before {
			tx.DeskSyncs.Put(row)
		}
	}
}

// maxDeskIDRunes limits the length of help desk ids.
const maxDeskIDRunes = 200

// LookAtDesk requests a sync because the help desk reported a new assignee. An assignee that the
// cluster already knows is the echo of its own write, and is ignored.
type LookAtDesk struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	Remote    string            `json:"remote" cbor:"2,keyasint"`   // conversation id at the help desk
	Assignee  string            `json:"assignee" cbor:"3,keyasint"` // help desk id; "": unassigned
}

// Validate implements Command.
func (c LookAtDesk) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckText("/remote", c.Remote, maxDeskIDRunes)
	check.CheckText("/assignee", c.Assignee, maxDeskIDRunes)
	return check.Err()
}

func (LookAtDesk) isAllowed(*Tx, store.Agent) bool { return false }

func (c LookAtDesk) apply(tx *Tx) (store.Result, error) {
	connector, _ := tx.Connectors.ByID(c.Connector)
	link, ok := tx.Links.ByRemoteID(connector.Handle, c.Remote)
	if !ok {
		return store.Result{}, store.Reject(store.NotFound, "no conversation is linked to %q at connector %q", c.Remote, c.Connector)
	}
	conversation, _ := tx.Conversations.Get(link.Conversation)
	tx.startHelpDeskSync(connector, c.Remote, conversation)
	row, ok := tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: conversation.Handle, Connector: connector.Handle})
	if !ok || row.RemoteKnown && row.RemoteAssignee == c.Assignee || conversation.Status == store.StatusClosed || connector.AssignmentSyncMode() == "" {
		return store.Result{}, nil
	}
	tx.requestHelpDeskSync(&row)
	tx.DeskSyncs.Put(row)
	return store.Result{}, nil
}

// NoteMirror reports the result of the leader's sync with a help desk.
type NoteMirror struct {
	// The id of the connector.
	Connector store.ConnectorID `json:"connector" cbor:"1,keyasint"`
	// The id of the conversation.
	Conversation store.ConversationID `json:"conversation" cbor:"2,keyasint"`
	RequestSeq   uint64               `json:"asked" cbor:"3,keyasint"` // DeskSync.RequestSeq when the sync started

	RemoteKnown         bool          `json:"looked" cbor:"4,keyasint,omitempty"` // the help desk's assignee is known
	RemoteAgent         string        `json:"there" cbor:"5,keyasint,omitempty"`  // help desk id; "": unassigned
	Agent               store.AgentID `json:"agent" cbor:"6,keyasint,omitempty"`  // the cluster's assignee, who matches RemoteAgent or has no help desk account
	UnconfirmedAssignee string        `json:"tried" cbor:"7,keyasint,omitempty"`  // possible help desk assignee, if the response was lost

	Reason string `json:"reason" cbor:"8,keyasint,omitempty"` // error code if out of sync
	// The error message.
	Detail    string `json:"detail" cbor:"9,keyasint,omitempty"`
	Retryable bool   `json:"again" cbor:"10,keyasint,omitempty"` // a retry may succeed

	NotedMessage
}

// A NotedMessage reports the progress of an assignment message.
type NotedMessage struct {
	Sending  store.RecordPosition `json:"sends" cbor:"11,keyasint,omitempty"`   // about to be sent; the leader must not send it if this is rejected
	Unsent   store.RecordPosition `json:"unsent" cbor:"12,keyasint,omitempty"`  // definitely not sent
	Finished store.RecordPosition `json:"over" cbor:"13,keyasint,omitempty"`    // sent, or the result is unknowable
	SentAs   string               `json:"sent_as" cbor:"14,keyasint,omitempty"` // message id at the help desk; "": unknown
}

// Validate implements Command.
func (c NoteMirror) Validate() error {
	var check store.Validator
	check.CheckID("/connector", string(c.Connector))
	check.CheckIDUpTo("/conversation", string(c.Conversation), store.MaxLongIDBytes)
	check.CheckText("/there", c.RemoteAgent, maxDeskIDRunes)
	check.CheckText("/tried", c.UnconfirmedAssignee, maxDeskIDRunes)
	check.CheckText("/sent_as", c.SentAs, maxDeskIDRunes)
	check.CheckText("/reason", c.Reason, store.MaxIDBytes)
	check.CheckText("/detail", c.Detail, store.MaxAttributeRunes)
	return check.Err()
}

func (c NoteMirror) apply(tx *Tx) (store.Result, error) {
	connector, _ := tx.Connectors.ByID(c.Connector)
	conversation, _ := tx.Conversations.ByID(c.Conversation)
	row, ok := tx.DeskSyncs.Get(store.DeskSyncKey{Conversation: conversation.Handle, Connector: connector.Handle})
	switch {
	case !ok:
		return store.Result{}, store.Reject(store.NotFound, "conversation %q is not linked to connector %q", c.Conversation, c.Connector)
	case c.Sending != 0 && row.Message != c.Sending:
		return store.Result{}, store.Reject(store.NotFound, "the message was already sent or has been replaced by a newer one")
	case c.Sending != 0:
		row.Sending, row.Message = row.Message, 0
		tx.DeskSyncs.Put(row)
		return store.Result{}, nil
	}
	c.applyTo(&row)
	if c.RemoteKnown {
		agent, _ := tx.Agents.ByID(c.Agent)
		row.IsExternal = row.IsExternal && row.RemoteAssignee == c.RemoteAgent
		row.RemoteKnown, row.RemoteAssignee, row.Agent, row.UnconfirmedAssignee = true, c.RemoteAgent, agent.Handle, ""
		row.FirstRemoteAssignee = cmp.Or(row.FirstRemoteAssignee, c.RemoteAgent)
	}
	if c.UnconfirmedAssignee != "" {
		row.UnconfirmedAssignee = c.UnconfirmedAssignee
	}
	c.scheduleNextSync(tx, &row, conversation)
	tx.DeskSyncs.Put(row)
	if link, _ := tx.Links.ByRemoteID(connector.Handle, row.Remote); link.Conversation != conversation.Handle {
		tx.stopHelpDeskSync(store.ConversationLink{Connector: connector.Handle, Remote: row.Remote, Conversation: conversation.Handle})
	}
	return store.Result{}, nil
}

// applyTo applies the message's progress to row.
func (c NotedMessage) applyTo(row *store.DeskSync) {
	if c.Unsent != 0 && row.Message == 0 && row.Sending == c.Unsent {
		row.Message, row.Sending = c.Unsent, 0
	}
	if c.Finished != 0 && row.Sending == c.Finished {
		row.Sending = 0
	}
	row.Sent = cmp.Or(c.SentAs, row.Sent)
}

// scheduleNextSync schedules the next sync: only after a transient failure, or if something has
// changed since this sync started.
func (c NoteMirror) scheduleNextSync(tx *Tx, row *store.DeskSync, conversation store.Conversation) {
	row.Reason, row.Detail = c.Reason, c.Detail
	switch {
	case c.Retryable && row.Attempts < store.MaxDeskSyncAttempts:
		row.Attempts++
		row.DueMs = tx.NowMs + store.RetryBackoffMs(row.Attempts)
	case c.RequestSeq != row.RequestSeq && (conversation.Status != store.StatusClosed || tx.Has(feature.HelpDeskTickets)):
	default:
		row.DueMs, row.Attempts = 0, 0
		if c.Retryable || conversation.Status == store.StatusClosed {
			row.Message = 0 // the message is stale
		}
	}
}
