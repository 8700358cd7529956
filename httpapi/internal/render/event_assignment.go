package render

import (
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
)

// An eventAssignment is a change of a conversation's assignee.
type eventAssignment struct {
	Conversation     *string `json:"conversation"` // The id of the conversation or lead.
	Contact          *string `json:"contact"`      // The contact's id.
	Inbox            *string `json:"inbox"`        // The inbox's id; null for a lead.
	Team             *string `json:"team"`
	Assignee         *string `json:"assignee"`          // The new assignee; null if there is none.
	PreviousAssignee *string `json:"previous_assignee"` // The previous assignee; null if there was none.
	Reason           string  `json:"reason"`            // Why the assignee changed, in one sentence.
	Event            string  `json:"event"`             // The type under which other subscriptions receive this event.

	// The contact's owner at the time of sending, who need not be the assignee. Omitted if there is none.
	Owner store.AgentID `json:"owner,omitempty"`
	AssignmentDetails
}

// AssignmentDetails are the personal data of an assignment, as of the time it is sent.
type AssignmentDetails struct {
	AssigneeName   *string `json:"assignee_name"`   // The assignee's name. Null without `include_details`.
	AssigneeEmail  *string `json:"assignee_email"`  // The assignee's email address. Null without `include_details`.
	ContactName    *string `json:"contact_name"`    // The contact's name. Null without `include_details`, or after an erasure.
	ContactAddress *string `json:"contact_address"` // The contact's first address. Null without `include_details`, or after an erasure.
	OwnerDetails

	// The conversation's custom attributes. Omitted without `include_details`, or if there are none.
	Attributes map[string]string `json:"attributes,omitempty"`
	// The newest note of a bot, such as its summary for the assignee. Omitted without `include_details`, or if there is none.
	BotNote string `json:"bot_note,omitempty"`
}

// addAssignment adds the change of assignee to the event of a record with a decision.
func (e *EventView) addAssignment(v *store.State, rec store.Record) {
	d := e.Data.Decision
	e.Data.Assignment = &eventAssignment{
		Conversation: e.Data.Conversation, Contact: e.Data.Contact, Inbox: e.Data.Inbox, Team: e.Data.Team,
		Assignee: d.Assignee, PreviousAssignee: d.PreviousAssignee, Reason: explain.AssignmentReason(v, rec), Event: rec.Event.String(),
	}
}

func viewAssignmentDetails(v *store.State, rec store.Record, contact store.Contact, owner store.Agent) AssignmentDetails {
	agent, _ := v.Agents.GetUnlessRemoved(rec.Decision.Assignee)
	details := AssignmentDetails{AssigneeName: OrNull(agent.Name), AssigneeEmail: OrNull(agent.Email), ContactName: OrNull(contact.Name)}
	details.OwnerDetails = viewOwnerDetails(contact, owner)
	if len(contact.Addresses) > 0 {
		details.ContactAddress = OrNull(contact.Addresses[0])
	}
	return details
}

// findReadableConversation returns the zero row unless the subscriber may read the conversation's attributes and notes. An erasure
// hides them at once, however long deleting them takes.
func (s Subscriber) findReadableConversation(v *store.State, handle store.ConversationHandle) store.Conversation {
	row, _ := v.Conversations.Get(handle)
	if store.IsErased(&v.Contacts, row.Contact) || s.By.CheckPermission("conversations.read") != nil || !s.By.SeesConversation(v, row) {
		return store.Conversation{}
	}
	return row
}

func (s Subscriber) viewAttributes(v *store.State, handle store.ConversationHandle) map[string]string {
	attributes := map[string]string{}
	for _, attribute := range s.findReadableConversation(v, handle).Attributes {
		attributes[attribute.Name] = attribute.Value
	}
	return attributes
}
