package httpapi

import (
	"bytes"
	"net/url"
	"sync"

	"github.com/rondohq/rondo/fsm"
)

// An event is a record as clients see it. Streams share it, and the first that shows it makes
// its text.
type event struct {
	record fsm.Record
	text   func() sentEvent
}

// A sentEvent is an event as it is sent. Both forms share their memory.
type sentEvent struct {
	frame []byte // a server-sent event
	line  []byte // of JSON
}

// newEvent shows a record with the names of v, which is at least as new.
func newEvent(v *fsm.State, rec fsm.Record) *event {
	e := &event{record: rec}
	e.text = sync.OnceValue(func() sentEvent { return newSentEvent(viewEvent(v, e.record)) })
	return e
}

// prepare makes the text ahead. A panic must not end the node: text repeats it in the streams
// that show the event, which the server ends and logs.
func (e *event) prepare() {
	defer func() { _ = recover() }()
	e.text()
}

func newSentEvent(shown eventView) sentEvent {
	b := buffers.Get().(*bytes.Buffer)
	defer release(b)
	b.WriteString("id: " + shown.ID + "\nevent: " + shown.Type + "\ndata: ")
	jsonAt := b.Len()
	_ = encodeValue(b, &shown) // it cannot fail; see jsonOf
	b.WriteString("\n\n")
	frame := bytes.Clone(b.Bytes())
	return sentEvent{frame, frame[jsonAt : len(frame)-1]}
}

// An eventView is something that happened: a CloudEvent, version 1.0. It holds ids
// and no personal data, but for the text of an assignment message, which may have the
// customer's name.
type eventView struct {
	SpecVersion string    `json:"specversion"` // of CloudEvents
	ID          string    `json:"id"`
	Source      string    `json:"source"`            // the cluster
	Type        string    `json:"type"`              // such as conversation.opened
	Time        moment    `json:"time"`              // the cluster's
	Subject     *string   `json:"subject,omitempty"` // what it is about, as a path below /v1, such as conversations/c1
	Data        eventData `json:"data"`
}

// An eventData is what is known of an event; null what it is not about.
type eventData struct {
	Seq      uint64 `json:"seq"`      // of the command
	Actor    string `json:"actor"`    // who asked for it
	Asserted bool   `json:"asserted"` // the actor is believed, not proven
	eventThings
	eventTelling
	Notices  []noticeView  `json:"notices"` // who is told of it: each agent once, never the actor
	Message  *messageView  `json:"message"`
	Decision *decisionView `json:"decision"` // as of GET /v1/decisions/{id}
}

// eventThings are the ids of what the event is about.
type eventThings struct {
	Conversation *string `json:"conversation"`
	Contact      *string `json:"contact"` // the id of the contact
	Inbox        *string `json:"inbox"`
	Team         *string `json:"team"`
	Agent        *string `json:"agent"`
	Status       *string `json:"status"`   // of the agent, where it has changed
	Node         *string `json:"node"`     // the id of a machine of the cluster
	Group        *string `json:"group"`    // the group
	View         *string `json:"view"`     // the view
	Schedule     *string `json:"schedule"` // the schedule
	Rule         *string `json:"rule"`     // the rule
	Webhook      *string `json:"webhook"`  // the webhook that was changed, or that does not get through
}

// eventTelling is what an event says besides.
type eventTelling struct {
	Tags      []string `json:"tags"`       // which tags were put or taken away
	Refunds   *string  `json:"refunds"`    // the id of the decision whose turn was given back
	From      moment   `json:"from"`       // when a planned presence begins
	Until     moment   `json:"until"`      // when a presence, planned or not, ends
	PlannedBy *string  `json:"planned_by"` // who had planned the presence that begins now
	Merged    *string  `json:"merged"`     // of contact.merged: the contact that has become part of this one
	Shift     *string  `json:"shift"`      // the name of the shift that began or ended
	Priority  *uint8   `json:"priority"`   // the priority it has now, where that was changed

	eventRun

	// Of `assignment.message_due`: what the customer is to be told, with the names of when
	// it is looked at. null: nothing any more.
	AssignmentMessage *string `json:"assignment_message"`
}

func viewTelling(v *fsm.State, rec fsm.Record) eventTelling {
	told := eventTelling{Tags: append([]string{}, rec.Tags...), From: momentOf(rec.FromMs), Until: momentOf(rec.UntilMs), PlannedBy: orNull(rec.PlannedBy), Merged: orNull(v.Contacts.IDOf(rec.Other)), Shift: orNull(rec.Shift), eventRun: viewEventRun(rec)}
	if rec.Event == fsm.ConversationPrioritized {
		told.Priority = new(rec.Priority)
	}
	if !rec.Refunds.IsZero() {
		id := rec.Refunds.String()
		told.Refunds = &id
	}
	return told
}

// A messageView is a message that arrived; its text is never kept.
type messageView struct {
	ID     string `json:"id"`
	SentAt moment `json:"sent_at"` // what the channel says

	Automatic bool `json:"automatic,omitempty"` // nobody wrote it
}

// sourceOf is what events name as their source.
func sourceOf(v *fsm.State) string { return "/clusters/" + url.PathEscape(v.ClusterID) }

func viewEvent(v *fsm.State, rec fsm.Record) eventView {
	things := eventThings{
		Conversation: conversationName(v, rec.Conversation), Contact: orNull(v.Contacts.IDOf(rec.Contact)), Inbox: inboxName(v, rec.Inbox),
		Team: teamName(v, rec.Team), Agent: agentName(v, rec.Agent), Node: orNull(rec.Node), Group: orNull(v.Groups.IDOf(rec.Group)),
		View:     viewName(v, rec.View),
		Schedule: orNull(v.Schedules.IDOf(rec.Schedule)), Rule: ruleName(v, rec.Rule), Webhook: webhookName(v, rec.Webhook),
	}
	if rec.Event == fsm.PresenceChanged || rec.Event == fsm.PresencePlanned {
		things.Status = orNull(rec.Status.String())
	}
	shown := eventView{
		SpecVersion: "1.0", ID: rec.ID.String(), Source: sourceOf(v),
		Type: rec.Event.String(), Time: momentOf(rec.TimeMs), Subject: things.subject(),
		Data: eventData{Seq: rec.Seq, Actor: rec.Actor, Asserted: rec.Via == asserted, eventThings: things, eventTelling: viewTelling(v, rec), Notices: viewNotices(v, rec)},
	}
	if text, due := fsm.AssignmentMessage(v, rec); due {
		shown.Data.AssignmentMessage = &text
	}
	if rec.MessageID != "" {
		shown.Data.Message = &messageView{rec.MessageID, momentOf(rec.SentMs), rec.Automatic}
	}
	if rec.Decision != nil {
		decision := viewDecision(v, rec)
		shown.Data.Decision = &decision
	}
	return shown
}

// subject is the path below /v1 of what the event is about: the narrowest of its
// things.
func (t *eventThings) subject() *string {
	for _, thing := range []struct {
		path string
		id   *string
	}{
		{"conversations/", t.Conversation}, {"agents/", t.Agent}, {"contacts/", t.Contact},
		{"inboxes/", t.Inbox}, {"teams/", t.Team}, {"cluster/nodes/", t.Node}, {"groups/", t.Group}, {"views/", t.View}, {"schedules/", t.Schedule}, {"rules/", t.Rule}, {"webhooks/", t.Webhook},
	} {
		if thing.id != nil {
			path := thing.path + url.PathEscape(*thing.id)
			return &path
		}
	}
	return nil
}
