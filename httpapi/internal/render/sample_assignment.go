package render

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// AddSampleAssignment adds an invented assignment to a test event. Every field that the webhook can
// receive has a value, because low-code tools offer only those fields for mapping.
func (e *EventView) AddSampleAssignment(v *store.State, row store.Webhook) {
	e.Data.Assignment = &eventAssignment{
		Conversation:     new("sample-lead"),
		Contact:          new("sample-contact"),
		Inbox:            cmp.Or(InboxIDOrNull(v, row.Inbox), new("sample-inbox")),
		Team:             cmp.Or(TeamIDOrNull(v, row.Team), new("sample-team")),
		Assignee:         new("sample-agent"),
		PreviousAssignee: new("sample-previous-agent"),
		Reason:           "This is a test. Nothing was assigned.",
		Event:            store.ConversationAssigned.String(),
		Owner:            "sample-agent",
	}
	if row.Format.Details {
		e.Data.Assignment.AssignmentDetails = AssignmentDetails{
			AssigneeName:   new("Sample Agent"),
			AssigneeEmail:  new("agent@example.com"),
			ContactName:    new("Sample Customer"),
			ContactAddress: new("customer@example.com"),
			OwnerDetails:   sampleOwnerDetails,
			Attributes:     map[string]string{store.SourceAttribute: "sample-source"},
		}
	}
}

var sampleOwnerDetails = OwnerDetails{
	ContactEmail: "customer@example.com",
	ContactPhone: "+12025550100",
	OwnerName:    "Sample Agent",
	OwnerEmail:   "agent@example.com",
}

// AddSampleOwnership is AddSampleAssignment for a change of owner.
func (e *EventView) AddSampleOwnership(row store.Webhook) {
	e.Data.Ownership = &eventOwnership{
		Contact:     "sample-contact",
		Owner:       new("sample-agent"),
		ChangedFrom: new("sample-previous-agent"),
		ChangedTo:   new("sample-agent"),
		Event:       store.ContactChanged.String(),
	}
	if row.Format.Details {
		e.Data.Ownership.ContactName = "Sample Customer"
		e.Data.Ownership.OwnerDetails = sampleOwnerDetails
	}
}

// AddSampleSubmission adds an invented submission to a test event, with the inputs of the form that Rondo offers to paste.
func (e *EventView) AddSampleSubmission(v *store.State, row store.Webhook) {
	sample := store.Submission{ID: "sample-submission", Form: "sample-form", TimeMs: v.NowMs, Answers: []store.Answer{
		{Label: "name", Value: "Sample Customer"},
		{Label: "email", Value: "customer@example.com"},
		{Label: "company", Value: "Sample Company"},
		{Label: "topics", Value: "Demo, Pricing"},
		{Label: "message", Value: "This is a test."},
	}}
	e.Data.Submissions = SubmissionReader{Answers: row.Format.Answers}.view(v, []store.Submission{sample})
	e.Data.Submissions[0].Inbox = cmp.Or(v.Inboxes.IDOf(row.Inbox), "sample-inbox")
}
