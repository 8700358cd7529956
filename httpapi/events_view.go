package httpapi

import (
	"bytes"
	"net/url"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// An feedEvent is a record as clients see it. Streams share it, and the first to send it renders it.
type feedEvent struct {
	record store.Record
	view   *store.State // at least as new as record
	text   func() encodedEvent
	brief  func() encodedEvent // without eventVerification, for callers who cannot see every event
}

// A encodedEvent is an encoded event. Its two forms share memory.
type encodedEvent struct {
	frame []byte // a server-sent event
	line  []byte // an NDJSON line
}

// newFeedEvent returns the event for rec. Names are resolved in v, which must be at least as new as
// rec.
func newFeedEvent(v *store.State, rec store.Record) *feedEvent {
	e := &feedEvent{record: rec, view: v}
	e.text = sync.OnceValue(func() encodedEvent { return newEncodedEvent(viewEvent(v, e.record)) })
	e.brief = sync.OnceValue(func() encodedEvent { return newEncodedEvent(viewBriefEvent(v, e.record)) })
	return e
}

// prepare renders the event in advance. It swallows a panic so that the node survives. e.text
// panics again in each stream that sends the event, where the server logs it and ends the
// stream.
func (e *feedEvent) prepare() {
	defer func() { _ = recover() }()
	e.text()
}

func newEncodedEvent(shown eventView) encodedEvent {
	b := bufferPool.Get().(*bytes.Buffer)
	defer releaseBuffer(b)
	b.WriteString("id: " + shown.ID + "\nevent: " + shown.Type + "\ndata: ")
	jsonAt := b.Len()
	_ = encodeValue(b, &shown) // cannot fail; see marshalView
	b.WriteString("\n\n")
	frame := bytes.Clone(b.Bytes())
	return encodedEvent{frame, frame[jsonAt : len(frame)-1]}
}

// An eventView is an event in CloudEvents 1.0 format. It contains ids and no personal data,
// except that an assignment message may include the customer's name, and with `include_details`.
type eventView struct {
	SpecVersion string    `json:"specversion"` // The CloudEvents version.
	ID          string    `json:"id"`
	Source      string    `json:"source"`            // The cluster that emitted the event.
	Type        string    `json:"type"`              // The event type, such as `conversation.opened`.
	Time        timestamp `json:"time"`              // When the event happened, in cluster time.
	Subject     *string   `json:"subject,omitempty"` // The event's subject as a path below `/v1`, such as `conversations/c1`.
	Data        eventData `json:"data"`
}

// An eventData is the payload of an event. Fields that do not apply are null.
type eventData struct {
	Seq      uint64 `json:"seq"`      // The sequence number of the command.
	Actor    string `json:"actor"`    // The actor who caused the event.
	Asserted bool   `json:"asserted"` // Whether the actor was only asserted, not authenticated.
	eventResources
	eventDetails
	eventRouting
	eventVerification
	Notices  []notifiedAgentView `json:"notices"` // The agents notified of the event. Each appears once, and the actor never does.
	Message  *messageView        `json:"message"`
	Decision *decisionView       `json:"decision"` // The decision, as returned by `GET /v1/decisions/{id}`.

	// The change of assignee. Sent only to subscribers of `assignment.changed`.
	Assignment *eventAssignment `json:"assignment,omitempty"`
}

// eventResources are the ids of the resources that an event concerns.
type eventResources struct {
	Conversation *string `json:"conversation"`
	Contact      *string `json:"contact"` // The contact's id.
	Inbox        *string `json:"inbox"`
	Team         *string `json:"team"`
	Agent        *string `json:"agent"`
	Status       *string `json:"status"`   // The agent's presence status, in presence events.
	Node         *string `json:"node"`     // The node's id.
	Group        *string `json:"group"`    // The group's id.
	View         *string `json:"view"`     // The view's id.
	Schedule     *string `json:"schedule"` // The schedule's id.
	Rule         *string `json:"rule"`     // The rule's id.
	Webhook      *string `json:"webhook"`  // The id of the webhook that changed or is failing.

	Account *string `json:"account,omitempty"` // The id of the saved account. Omitted in other events.
}

// eventDetails is the type-specific details of an event.
type eventDetails struct {
	Tags      []string  `json:"tags"`       // The tags that were added or removed, or that a conversation was opened with.
	Refunds   *string   `json:"refunds"`    // The id of the decision whose turn was refunded.
	From      timestamp `json:"from"`       // When a planned presence begins.
	Until     timestamp `json:"until"`      // When a current or planned presence or a wrap-up time ends, or a refund expires.
	PlannedBy *string   `json:"planned_by"` // The actor who planned the presence that now begins.
	Merged    *string   `json:"merged"`     // In `contact.merged`, the id of the contact that was merged into this one.
	Shift     *string   `json:"shift"`      // The name of the shift that began or ended.
	Priority  *uint8    `json:"priority"`   // The new priority, or the one that a conversation was opened with.
	// How many turns were credited, added to a member's skips, or cancelled. Omitted for a single skip.
	Turns uint8 `json:"turns,omitempty"`
	// Whether a service level target was met or breached for a reply after the first. Omitted if false.
	LaterReply bool `json:"later_reply,omitempty"`

	eventRun

	// In `assignment.message_due`, the message to send to the customer, using the names at the
	// time the event is read. Null if there is no longer one to send.
	AssignmentMessage *string `json:"assignment_message"`
}

func viewEventDetails(v *store.State, rec store.Record) eventDetails {
	reported := eventDetails{Tags: append([]string{}, rec.Tags...), From: formatTimestamp(rec.FromMs), Until: formatTimestamp(rec.UntilMs), PlannedBy: orNull(rec.PlannedBy), Merged: orNull(v.Contacts.IDOf(rec.Other)), Shift: orNull(rec.Shift), Turns: rec.Turns, LaterReply: rec.LaterReply, eventRun: viewEventRun(rec)}
	if rec.Event == store.ConversationPrioritized {
		reported.Priority = new(rec.Priority)
	}
	if rec.Event == store.ConversationOpened && rec.HasRouting() {
		reported.Priority = new(rec.Routing.Priority)
	}
	if !rec.Refunds.IsZero() {
		id := rec.Refunds.String()
		reported.Refunds = &id
	}
	return reported
}

// A messageView is a received message. Its text is never stored.
type messageView struct {
	ID     string    `json:"id"`
	SentAt timestamp `json:"sent_at"` // When the message was sent, according to the channel.

	Automatic bool `json:"automatic,omitempty"` // Whether the message was generated automatically.
}

// eventSource returns the CloudEvents source of this cluster.
func eventSource(v *store.State) string { return "/clusters/" + url.PathEscape(v.ClusterID) }

func viewEvent(v *store.State, rec store.Record) eventView {
	shown := viewBriefEvent(v, rec)
	shown.Data.eventVerification = viewEventVerification(v, rec)
	return shown
}

// viewBriefEvent is viewEvent without eventVerification.
func viewBriefEvent(v *store.State, rec store.Record) eventView {
	subjects := eventResources{
		Conversation: conversationName(v, rec.Conversation), Contact: orNull(v.Contacts.IDOf(rec.Contact)), Inbox: inboxName(v, rec.Inbox),
		Team: teamName(v, rec.Team), Agent: agentName(v, rec.Agent), Node: orNull(rec.Node), Group: orNull(v.Groups.IDOf(rec.Group)),
		View: viewName(v, rec.View), Account: orNull(v.Accounts.IDOf(rec.Account)),
		Schedule: orNull(v.Schedules.IDOf(rec.Schedule)), Rule: ruleName(v, rec.Rule), Webhook: webhookName(v, rec.Webhook),
	}
	if rec.Event == store.PresenceChanged || rec.Event == store.PresencePlanned {
		subjects.Status = orNull(rec.Status.String())
	}
	shown := eventView{
		SpecVersion: "1.0", ID: rec.ID.String(), Source: eventSource(v),
		Type: rec.Event.String(), Time: formatTimestamp(rec.TimeMs), Subject: subjects.subject(),
		Data: eventData{Seq: rec.Seq, Actor: rec.Actor, Asserted: rec.Via == viaAsserted, eventResources: subjects, eventDetails: viewEventDetails(v, rec), Notices: viewNotifiedAgents(v, rec)},
	}
	shown.Data.eventRouting = viewEventRouting(v, rec)
	if text, due := fsm.AssignmentMessage(v, rec); due {
		shown.Data.AssignmentMessage = &text
	}
	if rec.MessageID != "" {
		shown.Data.Message = &messageView{rec.MessageID, formatTimestamp(rec.SentMs), rec.Automatic}
	}
	if rec.Decision != nil {
		decision := viewDecision(v, rec)
		shown.Data.Decision = &decision
	}
	return shown
}

// subject returns the path below /v1 of the most specific resource that the event concerns.
func (t *eventResources) subject() *string {
	for _, subject := range []struct {
		path string
		id   *string
	}{
		{"conversations/", t.Conversation}, {"agents/", t.Agent}, {"contacts/", t.Contact},
		{"inboxes/", t.Inbox}, {"teams/", t.Team}, {"cluster/nodes/", t.Node}, {"groups/", t.Group}, {"views/", t.View}, {"schedules/", t.Schedule}, {"rules/", t.Rule}, {"webhooks/", t.Webhook},
		{"accounts/", t.Account},
	} {
		if subject.id != nil {
			path := subject.path + url.PathEscape(*subject.id)
			return &path
		}
	}
	return nil
}
