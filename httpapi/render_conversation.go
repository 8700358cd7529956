package httpapi

import (
	"fmt"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A conversationView is a customer conversation or lead, the unit of assignment.
type conversationView struct {
	ID        store.ConversationID `json:"id"`
	Inbox     *string              `json:"inbox"`
	Contact   store.ContactID      `json:"contact"` // The contact's id.
	Direction string               `json:"direction"`
	Status    string               `json:"status"`
	Team      *string              `json:"team"`     // The team that the conversation was routed to.
	Assignee  *string              `json:"assignee"` // The current assignee, or the assignee at the time of closing.
	OpenedAt  timestamp            `json:"opened_at"`
	ClosedAt  timestamp            `json:"closed_at"`

	// Where the reply to an outbound conversation is routed; null if the inbox's settings apply.
	RepliesTo *replyTargetView `json:"replies_to"`

	// The progress through the team's escalations; null if none has run and none is due.
	Escalated  *escalatedView    `json:"escalated"`
	Attributes map[string]string `json:"attributes"` // The custom attributes set when the conversation was opened.
	Priority   uint8             `json:"priority"`   // 0 is normal. Higher priorities are served first.
	Tags       []string          `json:"tags"`       // Tags set by people or rules, for use in lists, rules and views.
	Requires   requirementView   `json:"requires"`
	Followers  []string          `json:"followers"` // The ids of the agents who follow the contact.
	conversationActivity
	conversationWait
	Revision   uint64         `json:"revision"` // Increases with every change to this resource.
	Assignment assignmentView `json:"assignment"`
}

// conversationActivity is a conversation's kind and message activity.
type conversationActivity struct {
	Kind string `json:"kind"` // `conversation` or `lead`. A lead has no messages and exists to find an owner for its contact.
	// Whether it is a lead that stays open after its assignment, until it is worked or closed.
	KeepOpen bool `json:"keep_open"`
	// Whether a person assigned or unassigned this conversation individually. If so, a change of
	// the contact's owner does not move it.
	Individual   bool      `json:"individual"`
	SnoozedUntil timestamp `json:"snoozed_until"` // When a snoozed conversation reopens.
	// Whether a customer message ends the snooze early.
	WakeOnMessage  bool      `json:"wake_on_message"`
	Unread         uint32    `json:"unread"`           // The number of customer messages since the conversation was last read or answered.
	LastInboundAt  timestamp `json:"last_inbound_at"`  // The time of the latest message from the customer.
	LastOutboundAt timestamp `json:"last_outbound_at"` // The time of the latest message to the customer.
	FirstReplyAt   timestamp `json:"first_reply_at"`   // The time of the first reply to the customer, or when a lead was worked.
}

// Values of a conversation's kind.
const (
	kindConversation = "conversation"
	kindLead         = "lead"
)

func viewConversationActivity(row store.Conversation) conversationActivity {
	kind := kindConversation
	if row.Lead {
		kind = kindLead
	}
	return conversationActivity{Kind: kind, KeepOpen: row.KeepOpen, Individual: row.Assignment.Individual, SnoozedUntil: formatTimestamp(row.UntilMs), WakeOnMessage: !row.SleepsOn, Unread: row.Talk.Unread, LastInboundAt: formatTimestamp(row.Talk.InboundMs),
		LastOutboundAt: formatTimestamp(row.Talk.OutboundMs), FirstReplyAt: formatTimestamp(row.Talk.FirstReplyMs)}
}

// An assignmentView is a conversation's assignment state and the reason for it.
type assignmentView struct {
	// The state. `manual`: an agent must claim the conversation. `held`: a person unassigned it.
	// `outbound`: the customer has not replied yet. Null if it was closed without an assignee.
	State  *string   `json:"state"`
	Reason *string   `json:"reason"` // Why the conversation is not assigned.
	Since  timestamp `json:"since"`  // When the conversation entered this state.

	Offer *offerTerms `json:"offer"` // The open offer, in the state `offered`.
	// The agents who did not accept an offer in this round. Other agents get offers first.
	Asked []string `json:"asked"`
}

func viewConversation(v *store.State, row store.Conversation) conversationView {
	attributes := make(map[string]string, len(row.Attributes))
	for _, a := range row.Attributes {
		attributes[a.Name] = a.Value
	}
	return conversationView{
		ID: row.ID, Inbox: inboxName(v, row.Inbox), Contact: v.Contacts.IDOf(row.Contact),
		Direction: row.Direction.String(), Status: row.Status.String(),
		Team: teamName(v, row.Assignment.Team), Assignee: agentName(v, row.Assignment.Assignee),
		OpenedAt: formatTimestamp(row.OpenedMs), ClosedAt: formatTimestamp(row.ClosedMs),
		RepliesTo: viewReplyTarget(v, row), Escalated: viewEscalated(v, row),
		Attributes: attributes, Priority: row.Priority, Tags: orEmpty(row.Tags), Requires: viewRequirement(row.Requires, row.Relaxed), Followers: followerIDs(v, row.Contact),
		conversationActivity: viewConversationActivity(row),
		conversationWait:     viewConversationWait(v, &row),
		Revision:             row.Revision,
		Assignment: assignmentView{
			orNull(row.Assignment.State.String()), orNull(row.Assignment.Cause.String()), formatTimestamp(row.Assignment.SinceMs),
			viewOpenOffer(v, row), agentNames(v, row.Asked),
		},
	}
}

// An conversationChangeView is the updated conversation and the resulting decision.
type conversationChangeView struct {
	Conversation *conversationView `json:"conversation"`       // The updated conversation; null if a blocked contact has no open conversation, or an automatic message matched none.
	Decision     *decisionView     `json:"decision"`           // The decision; null if none was needed.
	Warnings     []warningView     `json:"warnings,omitempty"` // Warnings about the change. Omitted if there are none.
}

// A receivedMessageView is the result of receiving a message.
type receivedMessageView struct {
	Opened   bool `json:"opened"`   // Whether a new conversation was opened.
	Reopened bool `json:"reopened"` // Whether a conversation closed within the inbox's reopen period was reopened.
	Blocked  bool `json:"blocked"`  // Whether the contact is blocked, in which case nothing was opened and no one was notified.
	conversationChangeView
}

// viewConversationChange renders the conversation and the decision that a command produced, and returns the
// decision's record.
func viewConversationChange(d applied) (conversationChangeView, store.Record, error) {
	if d.Subject.Noun == store.NounContact { // blocked contact or automatic message
		return conversationChangeView{Warnings: viewWarnings(d.Warnings)}, store.Record{}, nil
	}
	row, ok := d.state.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if !ok {
		if left, ever := store.EverConversation(d.state, store.ConversationHandle(d.Subject.Handle)); ever {
			return conversationChangeView{}, store.Record{}, rejectionProblem(fsm.NoConversation(d.state, left.ID), store.IdempotencyKey{}) // replayed after the conversation was deleted
		}
		return conversationChangeView{}, store.Record{}, missingSubjectError(d.Subject)
	}
	shown := viewConversation(d.state, row)
	action := conversationChangeView{Conversation: &shown}
	if d.Decision.IsZero() {
		action.Warnings = viewWarnings(d.Warnings)
		return action, store.Record{}, nil
	}
	if !d.state.Forgotten.Last.IsZero() && d.Decision.Compare(d.state.Forgotten.Last) <= 0 {
		action.Warnings = viewWarnings(d.Warnings, warningView{"decision_forgotten",
			fmt.Sprintf("decision %s was made but is no longer retained", d.Decision)})
		return action, store.Record{}, nil
	}
	rec, ok := d.state.RecordOf(row, d.Decision)
	if !ok || rec.Decision == nil {
		return action, rec, fmt.Errorf("decision %s of a command is missing from the view", d.Decision)
	}
	decision := viewDecision(d.state, rec)
	action.Decision = &decision
	for _, note := range rec.Decision.Notes {
		if note == store.AssigneeAbsent {
			assignee, _ := d.state.Agents.Get(rec.Decision.Assignee)
			action.Warnings = append(action.Warnings, warningView{note.String(),
				fmt.Sprintf("%q was assigned the conversation but is not available", assignee.ID)})
		}
	}
	action.Warnings = viewWarnings(d.Warnings, action.Warnings...)
	return action, rec, nil
}
