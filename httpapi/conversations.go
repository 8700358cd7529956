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
	{writes, "POST", "/v1/conversations", "conversations.open", nil, takes[fsm.OpenConversation, openedView](openConversation), doc{
		id: "openConversation", summary: "Open a conversation", answers: okOrCreated,
		about: "Opens a conversation and immediately assigns it to the agent whose turn it is. The decision in the response " +
			"explains why. If no agent is eligible, the conversation is queued or goes to the team's fallback. The id " +
			"`count` is reserved.",
		refusals: []store.Reason{store.UnknownReference, store.IDTaken, store.MergedAway, store.ErasedContact},
		call:     "/v1/conversations", sent: `{"id":"c1","inbox":"sms","contact":"ben","attributes":{"campaign":"autumn"}}`,
	}},
	{writes, "POST", "/v1/conversations/{id}/close", "conversations.close", nil, does[fsm.CloseConversation](changedConversation), doc{
		id: "closeConversation", summary: "Close a conversation",
		about:    "The assignee is kept in case the conversation is reopened.",
		refusals: []store.Reason{store.AlreadyClosed},
		call:     "/v1/conversations/c1/close",
	}},
	{reads, "GET", "/v1/conversations/count", "conversations.read", append(conversationParameters(), "up_to", "group_by"), shows[countView](countConversations), doc{
		id: "countConversations", summary: "Count conversations",
		about: filtersText + " The count is exact up to `up_to`, unless the scan limit is reached. " + seenText + " ",
		parameters: map[string]parameter{
			"up_to":    {"The number at which counting stops.", `{"type":"integer","minimum":1,"maximum":100000,"default":10000}`},
			"group_by": {"Also returns a count for each assignee, inbox or team. `assignee` is rejected while figures per agent are switched off.", oneOf(groupings)},
		},
		call: "/v1/conversations/count?status=open",
	}},
	{reads, "GET", "/v1/conversations/{id}", "conversations.read", nil, shows[conversationView](getConversation), doc{
		id: "getConversation", summary: "Get a conversation",
		about: hiddenText,
		call:  "/v1/conversations/c1",
	}},
	{writes, "POST", "/v1/conversations/{id}/claim", "conversations.claim", nil, does[fsm.ClaimConversation](changedConversation, claimant), doc{
		id: "claimConversation", summary: "Claim a conversation",
		about: "Assigns an unassigned conversation. If several agents claim it at once, exactly one succeeds, and the others " +
			"get an error that names the assignee. `agent` defaults to the agent in the `Rondo-Actor` header.",
		refusals: []store.Reason{store.UnknownReference, store.AtCapacity, store.AlreadyAssigned, store.ConversationClosed, store.NoAccess, store.NotPermitted, store.DecisionChanged, store.ConversationPending},
	}},
	{writes, "PUT", "/v1/conversations/{id}/assignee", "conversations.assign", nil, does[fsm.AssignConversation](changedConversation), doc{
		id: "assignConversation", summary: "Assign a conversation",
		about:    "Manually assigns the conversation to an agent, replacing the current assignee. No turn is used. " + believeText,
		refusals: []store.Reason{store.UnknownReference, store.AtCapacity, store.AssigneeChanged, store.ConversationClosed, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess},
		call:     "/v1/conversations/c1/assignee", sent: `{"agent":"mallory"}`,
	}},
	{writes, "DELETE", "/v1/conversations/{id}/assignee", "conversations.assign", []string{"if_assignee", "if_decision"}, does[fsm.UnassignConversation](changedConversation), doc{
		id: "unassignConversation", summary: "Unassign a conversation",
		about:    "The conversation is held: it stays unassigned until it is claimed, assigned or requeued. " + believeText,
		refusals: []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed},
		call:     "/v1/conversations/c1/assignee",
	}},
	{writes, "PUT", "/v1/conversations/{id}/team", "conversations.assign", nil, does[fsm.TransferConversation](changedConversation), doc{
		id: "transferConversation", summary: "Transfer a conversation to a team",
		about: "The assignee keeps the conversation if they are a member of that team, unless `reassign` is set. Otherwise the team's rotation assigns " +
			"or queues it; without `auto_assign`, it waits for manual assignment. Later requeues go to this team. " + believeText,
		refusals: []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.InAnotherTeam, store.UnknownReference},
		call:     "/v1/conversations/c1/team", sent: `{"team":"sales","reason":"billing"}`,
	}},
	{writes, "DELETE", "/v1/conversations/{id}/team", "conversations.assign", []string{"if_team", "if_decision"}, does[fsm.RemoveFromTeam](changedConversation), doc{
		id: "removeConversationFromTeam", summary: "Remove a conversation from its team",
		about:    "An assigned conversation keeps its assignee. A queued one is left for manual assignment until it is requeued, when its inbox routes it again. " + believeText,
		refusals: []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.InAnotherTeam},
		call:     "/v1/conversations/c1/team",
	}},
	{writes, "POST", "/v1/conversations/{id}/requeue", "conversations.assign", nil, does[fsm.RequeueConversation](changedConversation), doc{
		id: "requeueConversation", summary: "Requeue a conversation",
		about:    "Returns the conversation to the rotation of the team it was transferred to, or else routes it by its inbox's settings. " + believeText,
		refusals: []store.Reason{store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.ConversationClosed, store.AlreadyWaiting, store.NoRotation, store.ConversationPending},
		call:     "/v1/conversations/c1/requeue",
	}},
	{writes, "POST", "/v1/conversations/{id}/worked", "conversations.close", nil, does[fsm.WorkLead](changedConversation), doc{
		id: "workLead", summary: "Mark a lead as worked",
		about: "Records the first response to an assigned lead that was opened with `keep_open`, and closes the lead. To discard a " +
			"lead without a response, close it instead.",
		refusals: []store.Reason{store.NotWorkable, store.AlreadyClosed, store.UpgradeUnfinished},
	}},
	{writes, "POST", "/v1/conversations/{id}/reopen", "conversations.close", nil, does[fsm.ReopenConversation](changedConversation), doc{
		id: "reopenConversation", summary: "Reopen a conversation",
		refusals: []store.Reason{store.AlreadyOpen, store.InboxRemoved, store.NotForLeads},
		call:     "/v1/conversations/c1/reopen",
	}},
	{writes, "PUT", "/v1/conversations/{id}/tags/{tag}", "conversations.tag", nil, does[fsm.PutTag](changedConversation), doc{
		id: "putTag", summary: "Tag a conversation", answers: okOrCreated,
		about:    "If the conversation is queued and its team's rotation excludes the tag, it leaves the queue and must be claimed.",
		refusals: []store.Reason{store.TooManyTags},
		call:     "/v1/conversations/c1/tags/vip",
	}},
	{writes, "DELETE", "/v1/conversations/{id}/tags/{tag}", "conversations.tag", nil, does[fsm.DeleteTag](changedConversation), doc{
		id: "deleteTag", summary: "Remove a tag from a conversation",
		about: "If this was the last tag that excluded the conversation from the rotation, it joins the queue at its original age.",
		call:  "/v1/conversations/c1/tags/vip",
	}},
	{writes, "POST", "/v1/conversations/{id}/handoff", "conversations.assign", nil, does[fsm.HandOffConversation](changedConversation), doc{
		id: "handOffConversation", summary: "Hand off a conversation from a bot",
		about:    "Sent by or for the bot that holds a pending conversation. The conversation is routed as a new one would be without the bot, and uses a turn now.",
		refusals: []store.Reason{store.NotPending, store.ConversationClosed},
	}},
	{writes, "POST", "/v1/conversations/{id}/snooze", "conversations.close", nil, does[fsm.SnoozeConversation](changedConversation), doc{
		id: "snoozeConversation", summary: "Snooze a conversation",
		about: "The conversation reopens at `until`, or earlier if the customer writes, unless `wake_on_message` is false. " +
			"The assignee keeps it unless they are absent at that time. A snoozed conversation does not count as open.",
		refusals: []store.Reason{store.ConversationClosed, store.ConversationPending, store.NotForLeads},
		call:     "/v1/conversations/c1/snooze", sent: `{"until":"2026-11-28T09:00:00Z"}`,
	}},
	{writes, "PUT", "/v1/conversations/{id}/priority", "conversations.assign", nil, does[fsm.PutPriority](changedConversation), doc{
		id: "putPriority", summary: "Set a conversation's priority",
		about:    "A team's queue is served highest priority first, then oldest first.",
		refusals: []store.Reason{store.ConversationClosed},
		call:     "/v1/conversations/c1/priority", sent: `{"priority":5}`,
	}},
	{writes, "POST", "/v1/conversations/{id}/read", "conversations.note", nil, does[fsm.ReadConversation](changedConversation), doc{
		id: "readConversation", summary: "Mark a conversation as read",
		about: "Sets `unread` to 0. Emits an event only if there were unread messages.",
		call:  "/v1/conversations/c1/read",
	}},
	{messages, "POST", "/v1/conversations/{id}/messages", "messages.receive", nil, takes[fsm.AddMessage, receivedView](addMessage), doc{
		id: "addMessage", summary: "Add a message to a conversation", answers: okOrCreated,
		about: "Records an inbound message from the customer or an outbound message from the actor. An inbound message to a " +
			"conversation that was closed long ago opens a new one. Messages are deduplicated by id within the " +
			"conversation, so `Idempotency-Key` is rejected.",
		refusals: []store.Reason{store.InboxRemoved, store.NotForLeads, store.NotWorkable, store.AlreadyClosed},
		call:     "/v1/conversations/c1/messages", sent: `{"id":"SM82","direction":"outbound","sent_at":"2026-11-21T09:10:00Z"}`,
	}},
	{writes, "POST", "/v1/conversations/{id}/notes", "conversations.note", nil, does[fsm.NoteConversation](changedConversation), doc{
		id: "noteConversation", summary: "Add a note",
		about: "Emits a `conversation.noted` event, which does not carry the text. The conversation's timeline shows the note.",
	}},
	{reads, "GET", "/v1/conversations/{id}/decisions", "decisions.read", listing("explain"), lists[decisionView](listDecisionsOf), doc{
		id: "listDecisionsOfConversation", summary: "List a conversation's decisions", tag: "decisions",
		about: "Returns decisions, oldest first. " + hiddenText,
		call:  "/v1/conversations/c1/decisions?limit=1",
	}},
	{reads, "GET", "/v1/conversations/{id}/story", "decisions.read", []string{"text"}, shows[storyView](getStory), doc{
		id: "getStory", summary: "Get a conversation's timeline",
		about: "Returns everything that happened to the conversation, in plain language and with timestamps: what arrived, " +
			"which rule matched and why earlier rules did not, whose turn it was, and who was skipped and why. Only the " +
			"newest 500 entries are returned. With `text`, the response is plain text with one line per entry. The wording " +
			"can change at any time, so programs should use the structured fields.",
		parameters: map[string]parameter{
			"text": {"If empty or `true`, returns plain text.", `{"type":"string","enum":["","true"]}`},
		},
		call: "/v1/conversations/c1/story",
	}},
	{reads, "GET", "/v1/conversations", "conversations.read", listing(append(conversationParameters(), "q")...), lists[conversationView](listConversations), doc{
		id: "listConversations", summary: "List conversations",
		parameters: map[string]parameter{"q": {"An id prefix. Results are sorted by id, and `sort` is not allowed.", longIDSchema}},
		about: "Returns conversations, oldest first by default. `sort=activity` uses the latest of the opening, the last " +
			"message, the last assignment change and the closing. `sort=-priority` returns the highest priority first, " +
			"then the oldest. `sort=deadline` returns the customers who are waiting for a reply by their deadline, then the " +
			"others, oldest first. `sort=queue` is the queue order, and the default when listing one team's queued conversations. " + filtersText + " " + seenText + " " + pagesText + " ",
		call: "/v1/conversations?team=sales&status=open,closed&sort=-activity&limit=1",
	}},
	{writes, "PUT", "/v1/conversations/{id}/followers/{agent}", "contacts.follow", nil, does[fsm.FollowConversation](changedConversation), doc{
		id: "followConversation", summary: "Follow a conversation's contact", answers: okOrCreated,
		about:    "Follows the contact, and therefore all its current and future conversations.",
		refusals: []store.Reason{store.TooManyFollowers},
		call:     "/v1/conversations/c1/followers/mallory",
	}},
	{writes, "DELETE", "/v1/conversations/{id}/followers/{agent}", "contacts.follow", nil, does[fsm.UnfollowConversation](changedConversation), doc{
		id: "unfollowConversation", summary: "Unfollow a conversation's contact",
	}},
}

const (
	seenText    = "Agents see the conversations in inboxes they can access and, with `assignee=me`, all conversations assigned to them."
	filtersText = "Filters can be combined; results match all of them."
	hiddenText  = "Agents see only conversations that are assigned to them or are in inboxes they can access. Others are treated as not found."
	believeText = "To override a person's decision, automation (a system, connector or bot) must send `if_decision`, a non-null " +
		"`if_assignee`, or `If-Match`. Otherwise the request fails with `decided_by_person`."
	pagesText = "Each page scans a limited number of rows, so a page can be short or empty and still have a next page."
)

var (
	openInput       = inputOf[fsm.OpenConversation]()
	messageInput    = inputOf[fsm.ReceiveMessage]().dropping(messageText)
	addMessageInput = inputOf[fsm.AddMessage]().dropping(messageText)
)

// mint generates time-ordered ids for a conversation and a contact, for use if the client names
// no conversation or no contact has the address.
func mint() (conversation store.ConversationID, contact store.ContactID, err error) {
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

func openConversation(a *api, c *call) (answer, error) {
	conversation, contact, err := mint()
	if err != nil {
		return answer{}, err
	}
	command, err := openInput.read(c, func(o *fsm.OpenConversation) {
		switch o.ID {
		case "":
			o.MintedID = conversation
		case countID:
			c.fieldErrors = append(c.fieldErrors, reserved(countID))
		}
		if o.From != nil {
			o.MintedContact = contact
		}
	})
	if err != nil {
		return answer{}, err
	}
	return carryOut(a, c, command, func(d done) (openedView, error) {
		what, err := changedConversation(d)
		return openedView{Opened: d.Created, Blocked: blocked(d), actionView: what}, err
	})
}

// receiveMessage uses the message id as the idempotency key, so a redelivery to any node gets
// the original decision.
func receiveMessage(a *api, c *call) (answer, error) {
	conversation, contact, err := mint()
	if err != nil {
		return answer{}, err
	}
	command, err := messageInput.read(c, func(m *fsm.ReceiveMessage) { m.MintedID, m.MintedContact = conversation, contact })
	if err != nil {
		return answer{}, err
	}
	c.key = store.IdempotencyKey{Source: store.KeyMessage, Scope: string(command.Inbox), Text: command.ID}
	return receiveAs(a, c, command, func(d done) []warningView { return cameElsewhere(d, command) })
}

// claimant defaults the claiming agent to the request's actor.
func claimant(c *call, p *fsm.ClaimConversation) {
	if id, ok := strings.CutPrefix(c.principal.Name, "agent:"); ok && p.Agent == "" {
		p.Agent = store.AgentID(id)
	}
}

// changedConversation renders the conversation that a command affected.
func changedConversation(d done) (actionView, error) {
	what, _, err := viewAction(d)
	return what, err
}

// addMessage adds a message to a known conversation, using the message id as the idempotency
// key.
func addMessage(a *api, c *call) (answer, error) {
	conversation, _, err := mint()
	if err != nil {
		return answer{}, err
	}
	command, err := addMessageInput.read(c, func(m *fsm.AddMessage) { m.MintedID = conversation })
	if err != nil {
		return answer{}, err
	}
	// Inbox ids contain no slash, so this scope cannot collide with an inbox's.
	c.key = store.IdempotencyKey{Source: store.KeyMessage, Scope: conversationScope + string(command.Conversation), Text: command.ID}
	return receiveAs(a, c, command, nil)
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

// receiveAs proposes a message command and renders the result.
func receiveAs(a *api, c *call, command fsm.Command, warn func(done) []warningView) (answer, error) {
	d, err := a.propose(c, command)
	if err != nil {
		return answer{}, err
	}
	what, decided, err := viewAction(d)
	if err != nil {
		return answer{}, err
	}
	received := receivedView{Opened: d.Created, Reopened: decided.Event == store.ConversationReopened, Blocked: blocked(d), actionView: what}
	if warn != nil {
		received.Warnings = append(received.Warnings, warn(d)...)
	}
	if hasText(c.body) {
		received.Warnings = append(received.Warnings, warningView{"text_not_kept", "message text is not stored; the text field was ignored and can be omitted"})
	}
	return d.answer(received), nil
}

// cameElsewhere warns if the same message id already arrived for this contact in another inbox.
// The usual cause is a channel that delivers to two inboxes.
func cameElsewhere(d done, m fsm.ReceiveMessage) []warningView {
	row, ok := d.view.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if !ok || d.Subject.Noun != store.NounConversation {
		return nil
	}
	for handle := range d.view.Conversations.InboxesOf(row.Contact) {
		inbox, _ := d.view.Inboxes.Get(handle)
		if inbox.ID == m.Inbox {
			continue
		}
		key := store.IdempotencyKey{Source: store.KeyMessage, Scope: string(inbox.ID), Text: m.ID}
		if op, known := d.view.Keys.Operation(key, d.view.NowMs); known && op.Seq < d.Seq {
			return []warningView{{"message_in_other_inbox", fmt.Sprintf("message %q already arrived in inbox %q, so the contact also has a conversation there; check whether one channel delivers to both inboxes", clip(m.ID), inbox.ID)}}
		}
	}
	return nil
}

func getConversation(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	row, ok := visible(c, v, c.path["id"])
	if !ok {
		return answer{}, absentConversation(c, v, c.path["id"])
	}
	return show(v, viewConversation(v, row))
}
