package httpapi

import (
	"slices"

	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// An eventAssignment is a change of a conversation's assignee. Every field is always present.
type eventAssignment struct {
	Conversation     *string `json:"conversation"` // The id of the conversation or lead.
	Contact          *string `json:"contact"`      // The contact's id.
	Inbox            *string `json:"inbox"`        // The inbox's id; null for a lead.
	Team             *string `json:"team"`
	Assignee         *string `json:"assignee"`          // The new assignee; null if there is none.
	PreviousAssignee *string `json:"previous_assignee"` // The previous assignee; null if there was none.
	Reason           string  `json:"reason"`            // Why the assignee changed, in one sentence.
	Event            string  `json:"event"`             // The type under which other subscriptions receive this event.
	assignmentDetails
}

// assignmentDetails are the personal data of an assignment, as of the time it is sent.
type assignmentDetails struct {
	AssigneeName   *string `json:"assignee_name"`   // The assignee's name. Null without `include_details`.
	AssigneeEmail  *string `json:"assignee_email"`  // The assignee's email address. Null without `include_details`.
	ContactName    *string `json:"contact_name"`    // The contact's name. Null without `include_details`, or after an erasure.
	ContactAddress *string `json:"contact_address"` // The contact's first address. Null without `include_details`, or after an erasure.
}

// asAssignment turns the event of a record that changes the assignee into the one that subscribers
// of assignment.changed receive. A subscriber who also lists the record's own type keeps that type,
// so adding assignment.changed to a subscription takes nothing away from it.
func (e *eventView) asAssignment(v *store.State, rec store.Record, listed []store.Event) {
	d := e.Data.Decision
	e.Data.Assignment = &eventAssignment{
		Conversation: e.Data.Conversation, Contact: e.Data.Contact, Inbox: e.Data.Inbox, Team: e.Data.Team,
		Assignee: d.Assignee, PreviousAssignee: d.PreviousAssignee, Reason: explain.Reason(v, rec), Event: e.Type,
	}
	if !slices.Contains(listed, rec.Event) {
		e.Type = store.AssignmentChanged
	}
}

// viewAssignmentDetails reads the current rows and not the record, so an erased contact has no
// details even in an event from before the erasure.
func viewAssignmentDetails(v *store.State, rec store.Record) assignmentDetails {
	agent, _ := v.Agents.Shown(rec.Decision.Assignee)
	contact, _ := v.Contacts.Get(rec.Contact)
	for contact.MergedInto != 0 {
		contact, _ = v.Contacts.Get(contact.MergedInto)
	}
	details := assignmentDetails{AssigneeName: orNull(agent.Name), AssigneeEmail: orNull(agent.Email), ContactName: orNull(contact.Name)}
	if len(contact.Addresses) > 0 {
		details.ContactAddress = orNull(contact.Addresses[0])
	}
	return details
}

// RenderAssignment encodes a record that changes the assignee, for a webhook that subscribes to
// assignment.changed. view must be at least as new as rec.
func RenderAssignment(view *store.State, rec store.Record, row store.Webhook) []byte {
	shown := viewEvent(view, rec)
	if shown.asAssignment(view, rec, row.Types); row.Format.Details {
		shown.Data.Assignment.assignmentDetails = viewAssignmentDetails(view, rec)
	}
	return marshalView(shown)
}

// encodeAssignment encodes a record that changes the assignee for a stream. The result is not shared with
// other streams, because it depends on the filter and on the caller's current permissions.
func (s *eventStream) encodeAssignment(to streamViewer, e *feedEvent) encodedEvent {
	shown := viewBriefEvent(e.view, e.record)
	if canSeeEveryEvent(to.by) {
		shown.Data.eventVerification = viewEventVerification(e.view, e.record)
	}
	if shown.asAssignment(e.view, e.record, s.filter.Types); s.filter.details && to.by.Lacks("contacts.read") == nil {
		shown.Data.Assignment.assignmentDetails = viewAssignmentDetails(s.events.api.cluster.View(0), e.record) // the stream's views can predate an erasure
	}
	return newEncodedEvent(shown)
}
