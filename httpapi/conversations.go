package httpapi

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var conversationRoutes = []route{
	{kindWrite, "POST", "/v1/conversations", "conversations.open", nil, bodyAction[fsm.OpenConversation, openedView](openConversation), routeDoc{
		id: "openConversation", summary: "Open a conversation", statuses: okOrCreated,
		description: "Opens a conversation and immediately assigns it to the agent whose turn it is. The decision in the response " +
			"explains why. If no agent is eligible, the conversation is queued or goes to the team's fallback. The id " +
			"`count` is reserved.",
		rejections:  []store.Reason{store.UnknownReference, store.IDTaken, store.MergedAway, store.ErasedContact},
		examplePath: "/v1/conversations", exampleBody: `{"id":"c1","inbox":"sms","contact":"ben","attributes":{"campaign":"autumn"}}`,
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/close", "conversations.close", nil, commandAction[fsm.CloseConversation](renderConversation), routeDoc{
		id: "closeConversation", summary: "Close a conversation",
		description: "The assignee is kept in case the conversation is reopened.",
		rejections:  []store.Reason{store.AlreadyClosed},
		examplePath: "/v1/conversations/c1/close",
	}},
	{kindRead, "GET", "/v1/conversations/count", "conversations.read", append(conversationParameters(), "up_to", "group_by"), readAction[countView](countConversations), routeDoc{
		id: "countConversations", summary: "Count conversations",
		description: filtersText + " The count is exact up to `up_to`, unless the scan limit is reached. " + seenText + " ",
		parameters: map[string]parameterDoc{
			"up_to":    {"The number at which counting stops.", `{"type":"integer","minimum":1,"maximum":100000,"default":10000}`},
			"group_by": {"Also returns a count for each assignee, inbox or team. `assignee` is rejected while figures per agent are switched off.", enumSchema(groupings)},
		},
		examplePath: "/v1/conversations/count?status=open",
	}},
	{kindRead, "GET", "/v1/conversations/{id}", "conversations.read", nil, readAction[conversationView](getConversation), routeDoc{
		id: "getConversation", summary: "Get a conversation",
		description: hiddenText,
		examplePath: "/v1/conversations/c1",
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/claim", "conversations.claim", nil, commandAction[fsm.ClaimConversation](renderConversation, defaultClaimingAgent), routeDoc{
		id: "claimConversation", summary: "Claim a conversation",
		description: "Assigns an unassigned conversation. If several agents claim it at once, exactly one succeeds, and the others " +
			"get an error that names the assignee. `agent` defaults to the agent in the `Rondo-Actor` header.",
		rejections: []store.Reason{store.UnknownReference, store.AtCapacity, store.AlreadyAssigned, store.ConversationClosed, store.NoAccess, store.NotPermitted, store.DecisionChanged, store.ConversationPending},
	}},
	{kindWrite, "PUT", "/v1/conversations/{id}/assignee", "conversations.assign", nil, commandAction[fsm.AssignConversation](renderConversation), routeDoc{
		id: "assignConversation", summary: "Assign a conversation",
		description: "Manually assigns the conversation to an agent, replacing the current assignee. No turn is used. " + preconditionText,
		rejections:  []store.Reason{store.UnknownReference, store.AtCapacity, store.AssigneeChanged, store.ConversationClosed, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess},
		examplePath: "/v1/conversations/c1/assignee", exampleBody: `{"agent":"mallory"}`,
	}},
	{kindWrite, "DELETE", "/v1/conversations/{id}/assignee", "conversations.assign", []string{"if_assignee", "if_decision"}, commandAction[fsm.UnassignConversation](renderConversation), routeDoc{
		id: "unassignConversation", summary: "Unassign a conversation",
		description: "The conversation is held: it stays unassigned until it is claimed, assigned or requeued. " + preconditionText,
		rejections:  []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed},
		examplePath: "/v1/conversations/c1/assignee",
	}},
	{kindWrite, "PUT", "/v1/conversations/{id}/team", "conversations.assign", nil, commandAction[fsm.TransferConversation](renderConversation), routeDoc{
		id: "transferConversation", summary: "Transfer a conversation to a team",
		description: "The assignee keeps the conversation if they are a member of that team, unless `reassign` is set. Otherwise the team's rotation assigns " +
			"or queues it; without `auto_assign`, it waits for manual assignment. Later requeues go to this team. " + preconditionText,
		rejections:  []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.InAnotherTeam, store.UnknownReference},
		examplePath: "/v1/conversations/c1/team", exampleBody: `{"team":"sales","reason":"billing"}`,
	}},
	{kindWrite, "DELETE", "/v1/conversations/{id}/team", "conversations.assign", []string{"if_team", "if_decision"}, commandAction[fsm.RemoveFromTeam](renderConversation), routeDoc{
		id: "removeConversationFromTeam", summary: "Remove a conversation from its team",
		description: "An assigned conversation keeps its assignee. A queued one is left for manual assignment until it is requeued, when its inbox routes it again. " + preconditionText,
		rejections:  []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.InAnotherTeam},
		examplePath: "/v1/conversations/c1/team",
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/requeue", "conversations.assign", nil, commandAction[fsm.RequeueConversation](renderConversation), routeDoc{
		id: "requeueConversation", summary: "Requeue a conversation",
		description: "Returns the conversation to the rotation of the team it was transferred to, or else routes it by its inbox's settings. " + preconditionText,
		rejections:  []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.AlreadyWaiting, store.NoRotation, store.ConversationPending},
		examplePath: "/v1/conversations/c1/requeue",
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/worked", "conversations.close", nil, commandAction[fsm.WorkLead](renderConversation), routeDoc{
		id: "workLead", summary: "Mark a lead as worked",
		description: "Records the first response to an assigned lead that was opened with `keep_open`, and closes the lead. To discard a " +
			"lead without a response, close it instead.",
		rejections: []store.Reason{store.NotWorkable, store.AlreadyClosed, store.UpgradeUnfinished},
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/reopen", "conversations.close", nil, commandAction[fsm.ReopenConversation](renderConversation), routeDoc{
		id: "reopenConversation", summary: "Reopen a conversation",
		rejections:  []store.Reason{store.AlreadyOpen, store.InboxRemoved, store.NotForLeads},
		examplePath: "/v1/conversations/c1/reopen",
	}},
	{kindWrite, "PUT", "/v1/conversations/{id}/tags/{tag}", "conversations.tag", nil, commandAction[fsm.PutTag](renderConversation), routeDoc{
		id: "putTag", summary: "Tag a conversation", statuses: okOrCreated,
		description: "If the conversation is queued and its team's rotation excludes the tag, it leaves the queue and must be claimed.",
		rejections:  []store.Reason{store.TooManyTags},
		examplePath: "/v1/conversations/c1/tags/vip",
	}},
	{kindWrite, "DELETE", "/v1/conversations/{id}/tags/{tag}", "conversations.tag", nil, commandAction[fsm.DeleteTag](renderConversation), routeDoc{
		id: "deleteTag", summary: "Remove a tag from a conversation",
		description: "If this was the last tag that excluded the conversation from the rotation, it joins the queue at its original age.",
		examplePath: "/v1/conversations/c1/tags/vip",
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/handoff", "conversations.assign", nil, commandAction[fsm.HandOffConversation](renderConversation), routeDoc{
		id: "handOffConversation", summary: "Hand off a conversation from a bot",
		description: "Sent by or for the bot that holds a pending conversation. The conversation is routed as a new one would be without the bot, and uses a turn now.",
		rejections:  []store.Reason{store.NotPending, store.ConversationClosed},
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/snooze", "conversations.close", nil, commandAction[fsm.SnoozeConversation](renderConversation), routeDoc{
		id: "snoozeConversation", summary: "Snooze a conversation",
		description: "The conversation reopens at `until`, or earlier if the customer writes, unless `wake_on_message` is false. " +
			"The assignee keeps it unless they are absent at that time. A snoozed conversation does not count as open.",
		rejections:  []store.Reason{store.ConversationClosed, store.ConversationPending, store.NotForLeads},
		examplePath: "/v1/conversations/c1/snooze", exampleBody: `{"until":"2026-11-28T09:00:00Z"}`,
	}},
	{kindWrite, "PUT", "/v1/conversations/{id}/priority", "conversations.assign", nil, commandAction[fsm.PutPriority](renderConversation), routeDoc{
		id: "putPriority", summary: "Set a conversation's priority",
		description: "A team's queue is served highest priority first, then oldest first.",
		rejections:  []store.Reason{store.ConversationClosed},
		examplePath: "/v1/conversations/c1/priority", exampleBody: `{"priority":5}`,
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/read", "conversations.note", nil, commandAction[fsm.ReadConversation](renderConversation), routeDoc{
		id: "readConversation", summary: "Mark a conversation as read",
		description: "Sets `unread` to 0. Emits an event only if there were unread messages.",
		examplePath: "/v1/conversations/c1/read",
	}},
	{kindMessage, "POST", "/v1/conversations/{id}/messages", "messages.receive", nil, bodyAction[fsm.AddMessage, receivedMessageView](addMessage), routeDoc{
		id: "addMessage", summary: "Add a message to a conversation", statuses: okOrCreated,
		description: "Records an inbound message from the customer or an outbound message from the actor. An inbound message to a " +
			"conversation that was closed long ago opens a new one. Messages are deduplicated by id within the " +
			"conversation, so `Idempotency-Key` is rejected.",
		rejections:  []store.Reason{store.InboxRemoved, store.NotForLeads, store.NotWorkable, store.AlreadyClosed},
		examplePath: "/v1/conversations/c1/messages", exampleBody: `{"id":"SM82","direction":"outbound","sent_at":"2026-11-21T09:10:00Z"}`,
	}},
	{kindWrite, "POST", "/v1/conversations/{id}/notes", "conversations.note", nil, commandAction[fsm.NoteConversation](renderConversation), routeDoc{
		id: "noteConversation", summary: "Add a note",
		description: "Emits a `conversation.noted` event, which does not carry the text. The conversation's timeline shows the note.",
	}},
	{kindRead, "GET", "/v1/conversations/{id}/decisions", "decisions.read", listParameters("explain"), listAction[decisionView](listConversationDecisions), routeDoc{
		id: "listDecisionsOfConversation", summary: "List a conversation's decisions", tag: "decisions",
		description: "Returns decisions, oldest first. " + hiddenText,
		examplePath: "/v1/conversations/c1/decisions?limit=1",
	}},
	{kindRead, "GET", "/v1/conversations/{id}/story", "decisions.read", []string{"text"}, readAction[timelineView](getTimeline), routeDoc{
		id: "getStory", summary: "Get a conversation's timeline",
		description: "Returns everything that happened to the conversation, in plain language and with timestamps: what arrived, " +
			"which rule matched and why earlier rules did not, whose turn it was, and who was skipped and why. Only the " +
			"newest 500 entries are returned. With `text`, the response is plain text with one line per entry. The wording " +
			"can change at any time, so programs should use the structured fields.",
		parameters: map[string]parameterDoc{
			"text": {"If empty or `true`, returns plain text.", `{"type":"string","enum":["","true"]}`},
		},
		examplePath: "/v1/conversations/c1/story",
	}},
	{kindRead, "GET", "/v1/conversations", "conversations.read", listParameters(append(conversationParameters(), "q")...), listAction[conversationView](listConversations), routeDoc{
		id: "listConversations", summary: "List conversations",
		parameters: map[string]parameterDoc{"q": {"An id prefix. Results are sorted by id, and `sort` is not allowed.", longIDSchema}},
		description: "Returns conversations, oldest first by default. `sort=activity` uses the latest of the opening, the last " +
			"message, the last assignment change and the closing. `sort=-priority` returns the highest priority first, " +
			"then the oldest. `sort=deadline` returns the customers who are waiting for a reply by their deadline, then the " +
			"others, oldest first. `sort=queue` is the queue order, and the default when listing one team's queued conversations. " + filtersText + " " + seenText + " " + pagesText + " ",
		examplePath: "/v1/conversations?team=sales&status=open,closed&sort=-activity&limit=1",
	}},
	{kindWrite, "PUT", "/v1/conversations/{id}/followers/{agent}", "contacts.follow", nil, commandAction[fsm.FollowConversation](renderConversation), routeDoc{
		id: "followConversation", summary: "Follow a conversation's contact", statuses: okOrCreated,
		description: "Follows the contact, and therefore all its current and future conversations.",
		rejections:  []store.Reason{store.TooManyFollowers},
		examplePath: "/v1/conversations/c1/followers/mallory",
	}},
	{kindWrite, "DELETE", "/v1/conversations/{id}/followers/{agent}", "contacts.follow", nil, commandAction[fsm.UnfollowConversation](renderConversation), routeDoc{
		id: "unfollowConversation", summary: "Unfollow a conversation's contact",
	}},
}

const (
	seenText         = "Agents see the conversations in inboxes they can access and, with `assignee=me`, all conversations assigned to them."
	filtersText      = "Filters can be combined; results match all of them."
	hiddenText       = "Agents see only conversations that are assigned to them or are in inboxes they can access. Others are treated as not found."
	preconditionText = "To override a person's decision, automation (a system, connector or bot) must send `if_decision`, a non-null " +
		"`if_assignee`, or `If-Match`. Otherwise the request fails with `decided_by_person`."
	pagesText = "Each page scans a limited number of rows, so a page can be short or empty and still have a next page."
)

var (
	openInput       = newCommandInput[fsm.OpenConversation]()
	messageInput    = newCommandInput[fsm.ReceiveMessage]().ignoringFields(messageText)
	addMessageInput = newCommandInput[fsm.AddMessage]().ignoringFields(messageText)
)

// generateConversationIDs generates time-ordered ids for a conversation and a contact, for use if the client names
// no conversation or no contact has the address.
func generateConversationIDs() (conversation store.ConversationID, contact store.ContactID, err error) {
	c, err := uuid.NewV7()
	if err != nil {
		return "", "", fmt.Errorf("generate id: %w", err)
	}
	p, err := uuid.NewV7()
	if err != nil {
		return "", "", fmt.Errorf("generate id: %w", err)
	}
	return store.ConversationID(c.String()), store.ContactID(p.String()), nil
}

func openConversation(a *api, c *request) (response, error) {
	conversation, contact, err := generateConversationIDs()
	if err != nil {
		return response{}, err
	}
	command, err := openInput.decode(c, func(o *fsm.OpenConversation) {
		switch o.ID {
		case "":
			o.MintedID = conversation
		case countID:
			c.fieldErrors = append(c.fieldErrors, reservedIDError(countID))
		}
		if o.From != nil {
			o.MintedContact = contact
		}
	})
	if err != nil {
		return response{}, err
	}
	return proposeAndRender(a, c, command, func(d applied) (openedView, error) {
		what, err := renderConversation(d)
		return openedView{Opened: d.Created, Blocked: isContactBlocked(d), conversationChangeView: what}, err
	})
}

// receiveMessage uses the message id as the idempotency key, so a redelivery to any node gets
// the original decision.
func receiveMessage(a *api, c *request) (response, error) {
	conversation, contact, err := generateConversationIDs()
	if err != nil {
		return response{}, err
	}
	command, err := messageInput.decode(c, func(m *fsm.ReceiveMessage) { m.MintedID, m.MintedContact = conversation, contact })
	if err != nil {
		return response{}, err
	}
	c.key = store.IdempotencyKey{Source: store.KeyMessage, Scope: string(command.Inbox), Text: command.ID}
	return proposeMessage(a, c, command, func(d applied) []warningView { return warnOfDuplicateMessage(d, command) })
}

// defaultClaimingAgent defaults the claiming agent to the request's actor.
func defaultClaimingAgent(c *request, p *fsm.ClaimConversation) {
	if id, ok := strings.CutPrefix(c.principal.Name, "agent:"); ok && p.Agent == "" {
		p.Agent = store.AgentID(id)
	}
}

// renderConversation renders the conversation that a command affected.
func renderConversation(d applied) (conversationChangeView, error) {
	what, _, err := viewConversationChange(d)
	return what, err
}

// addMessage adds a message to a known conversation, using the message id as the idempotency
// key.
func addMessage(a *api, c *request) (response, error) {
	conversation, _, err := generateConversationIDs()
	if err != nil {
		return response{}, err
	}
	command, err := addMessageInput.decode(c, func(m *fsm.AddMessage) { m.MintedID = conversation })
	if err != nil {
		return response{}, err
	}
	// Inbox ids contain no slash, so this scope cannot collide with an inbox's.
	c.key = store.IdempotencyKey{Source: store.KeyMessage, Scope: conversationScope + string(command.Conversation), Text: command.ID}
	return proposeMessage(a, c, command, nil)
}

// messageText is the field with a message's content, which Rondo accepts and discards.
const messageText = "text"

const conversationScope = "conversation/"

func hasText(body []byte) bool {
	if !bytes.Contains(body, []byte(messageText)) && bytes.IndexByte(body, '\\') < 0 { // a name can contain escapes
		return false
	}
	var sent struct{ Text json.RawMessage }
	return json.Unmarshal(body, &sent) == nil && len(sent.Text) > 0
}

// proposeMessage proposes a message command and renders the result.
func proposeMessage(a *api, c *request, command fsm.Command, warn func(applied) []warningView) (response, error) {
	d, err := a.propose(c, command)
	if err != nil {
		return response{}, err
	}
	what, decided, err := viewConversationChange(d)
	if err != nil {
		return response{}, err
	}
	received := receivedMessageView{Opened: d.Created, Reopened: decided.Event == store.ConversationReopened, Blocked: isContactBlocked(d), conversationChangeView: what}
	if warn != nil {
		received.Warnings = append(received.Warnings, warn(d)...)
	}
	if hasText(c.body) {
		received.Warnings = append(received.Warnings, warningView{"text_not_kept", "message text is not stored; the text field was ignored and can be omitted"})
	}
	return d.response(received), nil
}

// warnOfDuplicateMessage warns if the same message id already arrived for this contact in another inbox.
// The usual cause is a channel that delivers to two inboxes.
func warnOfDuplicateMessage(d applied, m fsm.ReceiveMessage) []warningView {
	row, ok := d.state.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if !ok || d.Subject.Noun != store.NounConversation {
		return nil
	}
	for handle := range d.state.Conversations.InboxesOf(row.Contact) {
		inbox, _ := d.state.Inboxes.Get(handle)
		if inbox.ID == m.Inbox {
			continue
		}
		key := store.IdempotencyKey{Source: store.KeyMessage, Scope: string(inbox.ID), Text: m.ID}
		if op, known := d.state.Keys.Operation(key, d.state.NowMs); known && op.Seq < d.Seq {
			return []warningView{{"message_in_other_inbox", fmt.Sprintf("message %q already arrived in inbox %q, so the contact also has a conversation there; check whether one channel delivers to both inboxes", truncateInput(m.ID), inbox.ID)}}
		}
	}
	return nil
}

func getConversation(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	row, ok := findVisibleConversation(c, v, c.path["id"])
	if !ok {
		return response{}, conversationNotFound(c, v, c.path["id"])
	}
	return okResponse(v, viewConversation(v, row))
}
