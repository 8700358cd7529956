package render

import (
	"net/url"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// An EventView is an event in CloudEvents 1.0 format. It contains ids and no personal data,
// except that an assignment message may include the customer's name, and with `include_details`
// or `include_answers`.
type EventView struct {
	SpecVersion string    `json:"specversion"` // The CloudEvents version.
	ID          string    `json:"id"`
	Source      string    `json:"source"`            // The cluster that emitted the event.
	Type        string    `json:"type"`              // The event type, such as `conversation.opened`.
	Time        Timestamp `json:"time"`              // When the event happened, in cluster time.
	Subject     *string   `json:"subject,omitempty"` // The event's subject as a path below `/v1`, such as `conversations/c1`.
	Data        EventData `json:"data"`
}

// An EventData is the payload of an event. Fields that do not apply are null.
type EventData struct {
	Seq      uint64 `json:"seq"`      // The sequence number of the command.
	Actor    string `json:"actor"`    // The actor who caused the event.
	Asserted bool   `json:"asserted"` // Whether the actor was only asserted, not authenticated.
	EventResources
	EventDetails
	eventRouting
	EventVerification
	Notices  []NotifiedAgentView `json:"notices"` // The agents notified of the event. Each appears once, and the actor never does.
	Message  *messageView        `json:"message"`
	Decision *DecisionView       `json:"decision"` // The decision, as returned by `GET /v1/decisions/{id}`.

	// The change of assignee. Sent only to subscribers of `assignment.changed`.
	Assignment *eventAssignment `json:"assignment,omitempty"`
	// The change of the contact's owner. Sent only to subscribers of `owner.changed`.
	Ownership *eventOwnership `json:"ownership,omitempty"`
	// In `form.submitted`, the submission. With `assignment`, the lead's first submission and its newest nine
	// at that time. With `ownership` and `include_answers`, the contact's newest submission.
	// Omitted if there are none, and after an erasure or the lead's deletion.
	Submissions []SubmissionView `json:"submissions,omitempty"`

	Checkpoint string      `json:"checkpoint,omitempty"` // In `checkpoint.signed`, the checkpoint as a signed note.
	Proof      *eventProof `json:"proof,omitempty"`      // Sent only in a stream with `signed=true`.
}

// EventResources are the ids of the resources that an event concerns.
type EventResources struct {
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

// EventDetails is the type-specific details of an event.
type EventDetails struct {
	Tags      []string  `json:"tags"`       // The tags that were added or removed, or that a conversation was opened with.
	Refunds   *string   `json:"refunds"`    // The id of the decision whose turn was refunded.
	From      Timestamp `json:"from"`       // When a planned presence begins, a turn that counts again was taken, or undone junk was closed.
	Until     Timestamp `json:"until"`      // When a current or planned presence or a wrap-up time ends, or a refund expires.
	PlannedBy *string   `json:"planned_by"` // The actor who planned the presence that now begins.
	Merged    *string   `json:"merged"`     // In `contact.merged`, the id of the contact that was merged into this one.
	Shift     *string   `json:"shift"`      // The name of the shift that began or ended.
	Priority  *uint8    `json:"priority"`   // The new priority, or the one that a conversation was opened with.
	// How many turns were credited, added to a member's skips, or cancelled. Omitted for a single skip.
	Turns uint8 `json:"turns,omitempty"`
	// Whether a service level target was met or breached for a reply after the first. Omitted if false.
	LaterReply bool `json:"later_reply,omitempty"`
	// Whether an agent reported the reply, and not the channel. Omitted if false.
	SelfReported bool `json:"self_reported,omitempty"`
	// Why the customers of a `queue.alert` wait. Omitted for other events.
	WaitReasons []string `json:"wait_reasons,omitempty"`
	// Whether nobody was at work for the customers of a `queue.alert`. Omitted if false.
	Unstaffed bool `json:"unstaffed,omitempty"`

	eventRun

	// In `assignment.message_due`, the message to send to the customer, using the names at the
	// time the event is read. Null if there is no longer one to send.
	AssignmentMessage *string `json:"assignment_message"`
}

func viewEventDetails(v *store.State, rec store.Record) EventDetails {
	reported := EventDetails{Tags: append([]string{}, rec.Tags...), From: FormatTimestamp(rec.FromMs), Until: FormatTimestamp(rec.UntilMs), PlannedBy: OrNull(rec.PlannedBy), Merged: OrNull(v.Contacts.IDOf(rec.MergedContact)), Shift: OrNull(rec.Shift), Turns: rec.Turns, LaterReply: rec.LaterReply, eventRun: viewEventRun(rec)}
	reported.SelfReported = rec.SelfReported
	reported.WaitReasons, reported.Unstaffed = rec.WaitReasons.Names(), rec.Unstaffed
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

// A messageView is a received message. Events never have its text.
type messageView struct {
	ID     string    `json:"id"`
	SentAt Timestamp `json:"sent_at"` // When the message was sent, according to the channel.

	Automatic bool `json:"automatic,omitempty"` // Whether the message was generated automatically.
	Late      bool `json:"late,omitempty"`      // Whether a later message had overtaken it, so that it started or ended no wait.
}

// EventSource returns the CloudEvents source of this cluster.
func EventSource(v *store.State) string { return "/clusters/" + url.PathEscape(v.ClusterID) }

// ViewEvent renders a record as an event.
func ViewEvent(v *store.State, rec store.Record) EventView {
	view := ViewBriefEvent(v, rec)
	view.Data.EventVerification = ViewEventVerification(v, rec)
	return view
}

// ViewBriefEvent is ViewEvent without EventVerification.
func ViewBriefEvent(v *store.State, rec store.Record) EventView {
	subjects := EventResources{
		Conversation: ConversationIDOrNull(v, rec.Conversation), Contact: OrNull(v.Contacts.IDOf(rec.Contact)), Inbox: InboxIDOrNull(v, rec.Inbox),
		Team: TeamIDOrNull(v, rec.Team), Agent: AgentIDOrNull(v, rec.Agent), Node: OrNull(rec.Node), Group: OrNull(v.Groups.IDOf(rec.Group)),
		View: viewIDOrNull(v, rec.View), Account: OrNull(v.Accounts.IDOf(rec.Account)),
		Schedule: OrNull(v.Schedules.IDOf(rec.Schedule)), Rule: RuleIDOrNull(v, rec.Rule), Webhook: webhookIDOrNull(v, rec.Webhook),
	}
	if rec.Event == store.PresenceChanged || rec.Event == store.PresencePlanned {
		subjects.Status = OrNull(rec.Status.String())
	}
	view := EventView{
		SpecVersion: "1.0", ID: rec.ID.String(), Source: EventSource(v),
		Type: rec.Event.String(), Time: FormatTimestamp(rec.TimeMs), Subject: subjects.Subject(),
		Data: EventData{Seq: rec.Seq, Actor: rec.Actor, Asserted: rec.Via == ViaAsserted, EventResources: subjects, EventDetails: viewEventDetails(v, rec), Notices: viewNotifiedAgents(v, rec)},
	}
	view.Data.eventRouting, view.Data.Checkpoint = viewEventRouting(v, rec), rec.Checkpoint
	if rec.Event == store.FormSubmitted {
		view.Data.Submissions = ViewEventSubmissions(v, rec, SubmissionReader{})
	}
	if text, due := fsm.AssignmentMessage(v, rec); due {
		view.Data.AssignmentMessage = &text
	}
	if rec.MessageID != "" {
		view.Data.Message = &messageView{rec.MessageID, FormatTimestamp(rec.SentMs), rec.Automatic && !rec.Late, rec.Late}
	}
	if rec.Decision != nil {
		decision := ViewDecision(v, rec)
		view.Data.Decision = &decision
	}
	return view
}

// Subject returns the path below /v1 of the most specific resource that the event concerns.
func (t *EventResources) Subject() *string {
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

// A NotifiedAgentView is an agent who is notified of an event.
type NotifiedAgentView struct {
	Agent    *string  `json:"agent"`
	Kind     string   `json:"kind"`     // The kind of notification.
	Channels []string `json:"channels"` // The agent's chosen channels: `list`, `stream`, `webhook`, `slack` or `email`.
}

func viewNotifiedAgents(v *store.State, rec store.Record) []NotifiedAgentView {
	list := make([]NotifiedAgentView, 0, len(rec.Notices))
	for _, n := range rec.Notices {
		list = append(list, NotifiedAgentView{AgentIDOrNull(v, n.Agent), n.Kind.String(), n.Channels.Names()})
	}
	return list
}

// An eventRun is the event fields for runs, notes, offers and escalations.
type eventRun struct {
	Run     *string `json:"run"`     // The id of the rule run that caused the event or that the event concerns.
	Step    *uint16 `json:"step"`    // In `rule.waits`, the next step. In `rule.ran`, the step at which the run ended.
	Outcome *string `json:"outcome"` // In `rule.ran`, `done` or the reason the run ended early. In `term.begun`, a replaced cluster.
	Note    *string `json:"note"`    // In `conversation.noted`, the note's id.
	Offer   *string `json:"offer"`   // The id of the offer that the event concerns.

	Escalation *eventEscalation `json:"escalation"` // In `conversation.escalated`, the escalation step.
}

func viewEventRun(rec store.Record) eventRun {
	view := eventRun{Run: OrNull(rec.Run.String()), Outcome: OrNull(rec.Outcome), Note: OrNull(rec.Note), Offer: OrNull(rec.Offer.String()), Escalation: viewEventEscalation(rec)}
	if rec.Event == store.RuleWaits || rec.Event == store.RuleRan {
		view.Step = new(rec.Step)
	}
	return view
}
