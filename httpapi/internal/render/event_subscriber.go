package render

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/webhook/templates"
)

// A Subscriber is a stream or a webhook. It decides what events and templates show besides the record.
//
// Invariant: contacts, owners and answers come from the current rows and not from the record. An old event
// therefore shows neither an erased contact nor an outdated owner.
type Subscriber struct {
	Filter           store.EventFilter
	By               fsm.Caller // zero for a webhook
	Details, Answers bool
}

func newWebhookSubscriber(row store.Webhook) Subscriber {
	return Subscriber{Filter: row.EventFilter, Details: row.Format.Details, Answers: row.Format.Answers}
}

// CompleteEvent adds the assignment, the ownership and the submissions to the event of rec.
// The event was rendered from v, and latest is at least as new.
func (s Subscriber) CompleteEvent(e *EventView, v, latest *store.State, rec store.Record) {
	e.Type = s.selectType(rec)
	if rec.Decision != nil {
		contact, owner := s.findContactAndOwner(latest, rec)
		e.addAssignment(v, rec)
		e.Data.Assignment.Owner = owner.ID
		if s.Details {
			e.Data.Assignment.AssignmentDetails = viewAssignmentDetails(latest, rec, contact, owner)
			e.Data.Assignment.Attributes = s.viewAttributes(latest, rec.Conversation)
			e.Data.Assignment.BotNote = latest.BotNoteOf(s.findReadableConversation(latest, rec.Conversation))
		}
	}
	if s.Filter.SelectsAsOwnerChange(&rec) {
		e.Data.Ownership = s.viewOwnership(latest, rec)
	}
	e.Data.Submissions = s.viewSubmissions(latest, rec)
}

// selectType returns the type under which rec is sent. A subscriber who also lists the record's own type keeps
// that type, so adding assignment.changed or owner.changed to a subscription takes nothing away from it.
func (s Subscriber) selectType(rec store.Record) string {
	switch {
	case slices.Contains(s.Filter.Types, rec.Event):
	case s.Filter.SelectsAsAssignment(&rec):
		return store.AssignmentChanged
	case s.Filter.SelectsAsOwnerChange(&rec):
		return store.OwnerChanged
	}
	return rec.Event.String()
}

func (s Subscriber) findContactAndOwner(v *store.State, rec store.Record) (store.Contact, store.Agent) {
	contact, _ := v.Contacts.Get(rec.Contact)
	for contact.MergedInto != 0 {
		contact, _ = v.Contacts.Get(contact.MergedInto)
	}
	return contact, s.findVisibleOwner(v, contact.Owner)
}

// findVisibleOwner hides an owner who may belong to another isolated inbox. A webhook has no caller to ask, but
// one that a scoped token has saved always has a filter and never has details.
func (s Subscriber) findVisibleOwner(v *store.State, handle store.AgentHandle) store.Agent {
	mayBeScoped := (s.Filter.Inbox != 0 || s.Filter.Team != 0) && !s.Details
	if v.Settings.IsolateInboxes && mayBeScoped || s.By.Hides(v, store.ResourceAgent, uint64(handle)) {
		return store.Agent{}
	}
	owner, _ := v.Agents.Get(handle)
	return owner
}

func (s Subscriber) viewSubmissions(v *store.State, rec store.Record) []SubmissionView {
	reader := SubmissionReader{By: s.By, Inbox: s.Filter.Inbox, Team: s.Filter.Team, Answers: s.Answers}
	switch {
	case rec.Event == store.FormSubmitted, s.Filter.SelectsAsAssignment(&rec):
		return ViewEventSubmissions(v, rec, reader)
	case s.Answers && s.Filter.SelectsAsOwnerChange(&rec):
		contact, _ := s.findContactAndOwner(v, rec)
		return reader.viewNewestOfContact(v, contact.Handle)
	}
	return nil
}

// RenderAssignment encodes a record whose body depends on the webhook: an assignment, a change of owner, or a
// submission with its answers. view must be at least as new as rec.
func RenderAssignment(view *store.State, rec store.Record, row store.Webhook) []byte {
	event := ViewEvent(view, rec)
	newWebhookSubscriber(row).CompleteEvent(&event, view, view, rec)
	return MarshalView(event)
}

// CollectTemplateValues returns what a record offers to a webhook's placeholders. v must be at least as new as rec.
func CollectTemplateValues(v *store.State, rec store.Record, row store.Webhook) *templates.Values {
	s := newWebhookSubscriber(row)
	values := &templates.Values{EventID: rec.ID.String(), EventType: s.selectType(rec)}
	if at := FormatTimestamp(rec.TimeMs); at != nil {
		values.EventTime = *at
	}
	values.Contact, values.Owner = s.findContactAndOwner(v, rec)
	if erasure := values.Contact.Erasure; erasure != nil && erasure.Event == rec.ID && len(row.Format.ErasureFields) > 0 {
		values.Contact.Fields = erasure.Fields
	}
	values.Email = findAddress(values.Contact, emailAddress)
	values.Phone = findAddress(values.Contact, phoneNumber)
	values.Team, _ = v.Teams.Get(rec.Team)
	values.Inbox, _ = v.Inboxes.Get(rec.Inbox)
	values.Conversation, _ = v.ConversationIncludingDeleted(rec.Conversation)
	readable := s.findReadableConversation(v, rec.Conversation)
	values.Conversation.Attributes = readable.Attributes
	if s.Details {
		values.BotNote = v.BotNoteOf(readable)
	}
	assignee := findAssigneeAt(v, rec)
	values.Assignee, _ = v.Agents.Get(assignee)
	values.Agent, _ = v.Agents.Get(cmp.Or(rec.Agent, assignee))
	if submissions := s.viewSubmissions(v, rec); len(submissions) > 0 {
		newest := submissions[len(submissions)-1]
		values.Form, values.Answers = newest.Form, newest.Answers
	}
	return values
}

// SeesDelivery reports whether a caller may read everything that a webhook can send for rec. A test must not use
// a redacted event instead: without its hidden owner, it would remove that owner in the receiver.
func SeesDelivery(v *store.State, rec store.Record, row store.Webhook, by fsm.Caller) bool {
	needed := []fsm.Permission{"events.read", "conversations.read"}
	if row.Format.Details {
		needed = append(needed, "contacts.read", "agents.read")
	}
	if slices.ContainsFunc(needed, func(p fsm.Permission) bool { return by.CheckPermission(p) != nil }) || !by.SeesRecord(v, rec) {
		return false
	}
	if by.IsUnrestricted() {
		return true
	}
	if row.Format.Body == "" && (by.IsIsolated() || rec.Conversation == 0) { // the stream redacts such events
		return false
	}
	values := CollectTemplateValues(v, rec, row)
	for _, agent := range []store.Agent{values.Owner, values.Assignee, values.Agent} {
		if by.Hides(v, store.ResourceAgent, uint64(agent.Handle)) {
			return false
		}
	}
	webhook := newWebhookSubscriber(row)
	caller := webhook
	caller.By = by
	hasTexts := len(values.Conversation.Attributes) > 0 || values.BotNote != ""
	if row.Format.Details && hasTexts && caller.findReadableConversation(v, rec.Conversation).Handle == 0 {
		return false
	}
	return !by.HidesTeam(v, rec.Team) && reflect.DeepEqual(webhook.viewSubmissions(v, rec), caller.viewSubmissions(v, rec))
}

// findAssigneeAt returns the assignee that the record's conversation had after it. The present assignee
// could be outside the webhook's filter.
func findAssigneeAt(v *store.State, rec store.Record) store.AgentHandle {
	for retained := rec.Conversation != 0; retained; rec, retained = v.Records.At(rec.Previous) {
		if rec.Decision != nil {
			return rec.Decision.Assignee
		}
	}
	return 0
}
