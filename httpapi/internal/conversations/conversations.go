package conversations

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/intake"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var conversationRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations", Permission: "conversations.open", Action: rest.BodyAction[fsm.OpenConversation, openedView](openConversation), RouteDoc: rest.RouteDoc{
		ID: "openConversation", Summary: "Open a conversation", Statuses: rest.OKOrCreated,
		Description: "Opens a conversation and immediately assigns it to the agent whose turn it is. The decision in the response " +
			"explains why. If no agent is eligible, the conversation is queued or goes to the team's fallback. The id " +
			"`count` is reserved. If the id is that of a closed conversation, " +
			"nothing is routed, and the response has the warning `conversation_closed`.",
		Rejections:  []store.RejectionReason{store.UnknownReference, store.IDTaken, store.MergedAway, store.ErasedContact},
		ExamplePath: "/v1/conversations", ExampleBody: `{"id":"c1","inbox":"sms","contact":"ben","attributes":{"campaign":"autumn"}}`,
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/close", Permission: "conversations.close", Action: rest.CommandAction[fsm.CloseConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "closeConversation", Summary: "Close a conversation",
		Description: "The assignee is kept in case the conversation is reopened. " +
			"A bot cannot close, snooze or move a conversation that has passed from it to people, and gets `not_pending`.",
		Rejections:  []store.RejectionReason{store.AlreadyClosed, store.NotPending},
		ExamplePath: "/v1/conversations/c1/close",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations/count", Permission: "conversations.read", Query: append(conversationParameters(), searchParameter, "up_to", "group_by"), Action: rest.ReadAction[countView](countConversations), RouteDoc: rest.RouteDoc{
		ID: "countConversations", Summary: "Count conversations",
		Description: filtersText + " The count is exact up to `up_to`, unless the scan limit is reached. " + visibilityText + " ",
		Parameters: map[string]rest.ParameterDoc{
			searchParameter: searchDoc,
			"up_to":         {Description: "The number at which counting stops.", Schema: `{"type":"integer","minimum":1,"maximum":100000,"default":10000}`},
			"group_by":      {Description: "Also returns a count for each assignee, inbox or team. `assignee` is rejected while figures per agent are switched off.", Schema: rest.EnumSchema(groupings)},
		},
		ExamplePath: "/v1/conversations/count?status=open",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations/{id}", Permission: "conversations.read", Action: rest.ReadAction[render.ConversationView](getConversation), RouteDoc: rest.RouteDoc{
		ID: "getConversation", Summary: "Get a conversation",
		Description: hiddenText,
		ExamplePath: "/v1/conversations/c1",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/claim", Permission: "conversations.claim", Action: rest.CommandAction[fsm.ClaimConversation](renderConversation, defaultClaimingAgent), RouteDoc: rest.RouteDoc{
		ID: "claimConversation", Summary: "Claim a conversation",
		Description: "Assigns an unassigned conversation, or takes a pending one over from its bot. " +
			"If several agents claim it at once, exactly one succeeds, and the others " +
			"get an error that names the assignee. `agent` defaults to the agent in the `Rondo-Actor` header.",
		Rejections: []store.RejectionReason{
			store.UnknownReference, store.AtCapacity, store.AlreadyAssigned, store.ConversationClosed, store.NoAccess,
			store.NotPermitted, store.DecisionChanged, store.ConversationPending, store.NotPending,
		},
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/assignee", Permission: "conversations.assign", Action: rest.CommandAction[fsm.AssignConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "assignConversation", Summary: "Assign or reassign a conversation",
		Description: "Manually assigns the conversation to an agent, replacing the current assignee. No turn is used. " + preconditionText,
		Rejections: []store.RejectionReason{
			store.UnknownReference, store.AtCapacity, store.AssigneeChanged, store.ConversationClosed, store.DecisionChanged,
			store.DecidedByPerson, store.NotPermitted, store.NoAccess, store.NotPending,
		},
		ExamplePath: "/v1/conversations/c1/assignee", ExampleBody: `{"agent":"mallory"}`,
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/conversations/{id}/assignee", Permission: "conversations.assign", Query: []string{"if_assignee", "if_decision"}, Action: rest.CommandAction[fsm.UnassignConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "unassignConversation", Summary: "Unassign a conversation",
		Description: "The conversation is held: it stays unassigned until it is claimed, assigned or requeued. " + preconditionText,
		Rejections: []store.RejectionReason{
			store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess,
			store.ConversationClosed, store.NotPending,
		},
		ExamplePath: "/v1/conversations/c1/assignee",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/team", Permission: "conversations.assign",
		Action: transferAction, RouteDoc: rest.RouteDoc{
			ID: "transferConversation", Summary: "Transfer a conversation to a team",
			Description: "The assignee keeps the conversation if they are a member of that team, unless `reassign` is set " +
				"or they do not meet a new `requires`. Otherwise the team's rotation assigns " +
				"or queues it; without `auto_assign`, it waits for manual assignment. Later requeues go to this team. " +
				"A pending conversation is handed off to the team, with the event `conversation.handed_off`. " + preconditionText,
			Rejections: []store.RejectionReason{
				store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess,
				store.ConversationClosed, store.InAnotherTeam, store.UnknownReference, store.NotPending,
			},
			ExamplePath: "/v1/conversations/c1/team", ExampleBody: `{"team":"sales","reason":"billing"}`,
		}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/conversations/{id}/team", Permission: "conversations.assign", Query: []string{"if_team", "if_decision"}, Action: rest.CommandAction[fsm.RemoveFromTeam](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "removeConversationFromTeam", Summary: "Remove a conversation from its team",
		Description: "An assigned conversation keeps its assignee. A queued one is left for manual assignment until it is requeued, when its inbox routes it again. " + preconditionText,
		Rejections: []store.RejectionReason{
			store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess,
			store.ConversationClosed, store.InAnotherTeam, store.NotPending,
		},
		ExamplePath: "/v1/conversations/c1/team",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/requeue", Permission: "conversations.assign",
		Action: requeueAction, RouteDoc: rest.RouteDoc{
			ID: "requeueConversation", Summary: "Requeue a conversation",
			Description: "Returns the conversation to the rotation of the team it was transferred to, " +
				"or else routes it by its inbox's settings. " + preconditionText,
			Rejections: []store.RejectionReason{
				store.AssigneeChanged, store.DecisionChanged, store.DecidedByPerson, store.NotPermitted, store.NoAccess,
				store.ConversationClosed, store.AlreadyWaiting, store.NoRotation, store.ConversationPending, store.UnknownReference,
				store.NotPending,
			},
			ExamplePath: "/v1/conversations/c1/requeue",
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/worked", Permission: "conversations.close", Action: rest.CommandAction[fsm.WorkLead](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "workLead", Summary: "Mark a lead as worked",
		Description: "Records the first response to an assigned lead that was opened with `keep_open`, and closes the lead. To discard a " +
			"lead without a response, close it instead.",
		Rejections: []store.RejectionReason{store.NotWorkable, store.AlreadyClosed, store.UpgradeUnfinished},
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/reopen", Permission: "conversations.close", Action: rest.CommandAction[fsm.ReopenConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "reopenConversation", Summary: "Reopen a conversation",
		Rejections:  []store.RejectionReason{store.AlreadyOpen, store.InboxRemoved, store.NotForLeads},
		ExamplePath: "/v1/conversations/c1/reopen",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/tags/{tag}", Permission: "conversations.tag", Action: rest.CommandAction[fsm.PutTag](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "putTag", Summary: "Tag a conversation", Statuses: rest.OKOrCreated,
		Description: "If the conversation is queued and its team's rotation excludes the tag, it leaves the queue and must be claimed.",
		Rejections:  []store.RejectionReason{store.TooManyTags},
		ExamplePath: "/v1/conversations/c1/tags/vip",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/conversations/{id}/tags/{tag}", Permission: "conversations.tag", Action: rest.CommandAction[fsm.DeleteTag](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "deleteTag", Summary: "Remove a tag from a conversation",
		Description: "If this was the last tag that excluded the conversation from the rotation, it joins the queue at its original age.",
		ExamplePath: "/v1/conversations/c1/tags/vip",
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/handoff", Permission: "conversations.assign",
		Action: handOffAction, RouteDoc: rest.RouteDoc{
			ID: "handOffConversation", Summary: "Hand off a conversation from a bot",
			Description: "Sent by or for the bot that holds a pending conversation. " +
				"The conversation is routed as a new one would be without the bot, and uses a turn now. " +
				"After a transfer, which has already handed it off, the request succeeds and changes nothing.",
			Rejections: []store.RejectionReason{store.NotPending, store.ConversationClosed, store.UnknownReference},
		}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/snooze", Permission: "conversations.close", Action: rest.CommandAction[fsm.SnoozeConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "snoozeConversation", Summary: "Snooze a conversation",
		Description: "The conversation reopens at `until`, or earlier if the customer writes, unless `wake_on_message` is false. " +
			"The assignee keeps it unless they are absent at that time. A snoozed conversation does not count as open.",
		Rejections: []store.RejectionReason{
			store.ConversationClosed, store.ConversationPending, store.NotForLeads, store.NotPending,
		},
		ExamplePath: "/v1/conversations/c1/snooze", ExampleBody: `{"until":"2026-11-28T09:00:00Z"}`,
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/priority", Permission: "conversations.assign", Action: rest.CommandAction[fsm.PutPriority](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "putPriority", Summary: "Set a conversation's priority",
		Description: "A team's queue is served highest priority first, then oldest first.",
		Rejections:  []store.RejectionReason{store.ConversationClosed},
		ExamplePath: "/v1/conversations/c1/priority", ExampleBody: `{"priority":5}`,
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/read", Permission: "conversations.note", Action: rest.CommandAction[fsm.ReadConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "readConversation", Summary: "Mark a conversation as read",
		Description: "Sets `unread` to 0. A read by the assignee, or by a program, also clears `unseen`. " +
			"Emits an event only if something changed.",
		ExamplePath: "/v1/conversations/c1/read",
	}},
	{Kind: rest.KindMessage, Method: "POST", Path: "/v1/conversations/{id}/messages", Permission: "messages.receive", Action: rest.BodyAction[fsm.AddMessage, ReceivedMessageView](addMessage), RouteDoc: rest.RouteDoc{
		ID: "addMessage", Summary: "Add a message to a conversation", Statuses: rest.OKOrCreated,
		Description: "Records an inbound message from the customer or an outbound message from the actor. An inbound message to a " +
			"conversation that was closed long ago opens a new one. Messages are deduplicated by id within the " +
			"conversation, so `Idempotency-Key` is rejected.",
		Rejections:  []store.RejectionReason{store.InboxRemoved, store.NotForLeads, store.NotWorkable, store.AlreadyClosed},
		ExamplePath: "/v1/conversations/c1/messages", ExampleBody: `{"id":"SM82","direction":"outbound","sent_at":"2026-11-21T09:10:00Z"}`,
	}},
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/conversations/{id}/notes", Permission: "conversations.note",
		Action: rest.CommandAction[fsm.NoteConversation](renderConversation, normalizeNote), RouteDoc: rest.RouteDoc{
			ID: "noteConversation", Summary: "Add a note",
			Description: "Emits a `conversation.noted` event, which does not carry the text. The conversation's timeline shows the note. " +
				"Line ends are stored as line feeds, and tabs as spaces.",
		}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations/{id}/decisions", Permission: "decisions.read", Query: rest.ListParameters("explain"), Action: rest.ListAction[render.DecisionView](listConversationDecisions), RouteDoc: rest.RouteDoc{
		ID: "listDecisionsOfConversation", Summary: "List a conversation's decisions", Tag: "decisions",
		Description: "Returns decisions, oldest first. " + hiddenText,
		ExamplePath: "/v1/conversations/c1/decisions?limit=1",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations/{id}/story", Permission: "decisions.read", Query: []string{"text"}, Action: rest.ReadAction[TimelineView](getTimeline), RouteDoc: rest.RouteDoc{
		ID: "getStory", Summary: "Get a conversation's timeline",
		Description: "Returns everything that happened to the conversation, in plain language and with timestamps: what arrived, " +
			"which rule matched and why earlier rules did not, whose turn it was, and who was skipped and why. Only the " +
			"newest 500 entries are returned. With `text`, the response is plain text with one line per entry. The wording " +
			"can change at any time, so programs should use the structured fields.",
		Parameters: map[string]rest.ParameterDoc{
			"text": {Description: "If empty or `true`, returns plain text.", Schema: `{"type":"string","enum":["","true"]}`},
		},
		ExamplePath: "/v1/conversations/c1/story",
	}},
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/conversations", Permission: "conversations.read", Query: rest.ListParameters(append(conversationParameters(), searchParameter, "q")...), Action: rest.ListAction[render.ConversationView](listConversations), RouteDoc: rest.RouteDoc{
		ID: "listConversations", Summary: "List conversations",
		Parameters: map[string]rest.ParameterDoc{searchParameter: searchDoc, "q": {Description: "An id prefix. Results are sorted by id, and `sort` is not allowed.", Schema: rest.LongIDSchema}},
		Description: "Returns conversations, oldest first by default. `sort=activity` uses the latest of the opening, the last " +
			"message, the last assignment change and the closing. `sort=-priority` returns the highest priority first, " +
			"then the oldest. `sort=deadline` returns the customers who are waiting for a reply by their deadline, then the " +
			"others; ties go by priority, then age. `sort=queue` is the queue order, and the default when listing one team's " +
			"queued conversations. " + filtersText + " " + visibilityText + " " + pagesText + " ",
		ExamplePath: "/v1/conversations?team=sales&status=open,closed&sort=-activity&limit=1",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/conversations/{id}/followers/{agent}", Permission: "contacts.follow", Action: rest.CommandAction[fsm.FollowConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "followConversation", Summary: "Follow a conversation's contact", Statuses: rest.OKOrCreated,
		Description: "Follows the contact, and therefore all its current and future conversations.",
		Rejections:  []store.RejectionReason{store.TooManyFollowers},
		ExamplePath: "/v1/conversations/c1/followers/mallory",
	}},
	{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/conversations/{id}/followers/{agent}", Permission: "contacts.follow", Action: rest.CommandAction[fsm.UnfollowConversation](renderConversation), RouteDoc: rest.RouteDoc{
		ID: "unfollowConversation", Summary: "Unfollow a conversation's contact",
	}},
}

const (
	visibilityText   = "Agents see the conversations in inboxes they can access and, with `assignee=me`, all conversations assigned to them."
	filtersText      = "Filters can be combined; results match all of them."
	hiddenText       = "Agents see only conversations that are assigned to them or are in inboxes they can access. Others are treated as not found."
	preconditionText = "To override a person's decision, automation (a system, connector or bot) must send `if_decision`, a non-null " +
		"`if_assignee`, or `If-Match`. Otherwise the request fails with `decided_by_person`."
	pagesText = "Each page scans a limited number of rows, so a page can be short or empty and still have a next page."
)

// The decoders of the commands that open a conversation or add a message.
var (
	OpenInput       = rest.NewCommandInput[fsm.OpenConversation]().WithExtraFields(excerptFields...)
	MessageInput    = rest.NewCommandInput[fsm.ReceiveMessage]().WithExtraFields(excerptFields...)
	AddMessageInput = rest.NewCommandInput[fsm.AddMessage]().WithExtraFields(excerptFields...)
)

// GenerateConversationIDs generates time-ordered ids for a conversation and a contact, for use if
// the client names no conversation or no contact has the address.
func GenerateConversationIDs() (conversation store.ConversationID, contact store.ContactID, err error) {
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

func openConversation(a *rest.API, c *rest.Request) (rest.Response, error) {
	conversation, contact, err := GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	var clean customertext.Cleaner
	c.Body = intake.QuoteNumericID(c.Body)
	command, err := OpenInput.Decode(c, func(o *fsm.OpenConversation) {
		o.ID = store.ConversationID(cleanMessageID(c, &clean, string(o.ID)))
		cleanOpening(&clean, o)
		switch o.ID {
		case "":
			o.MintedID = conversation
		case countID:
			c.FieldErrors = append(c.FieldErrors, ReservedIDError(countID))
		}
		if o.From != nil {
			o.MintedContact = contact
		}
	})
	if err != nil {
		return rest.Response{}, err
	}
	command.Excerpt, err = excerptToKeep(a, c, &clean, excerptTarget{inbox: command.Inbox, unwanted: isOutbound(command.Direction)})
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (openedView, error) {
		if isRepeatedOpening(d) {
			c.MarkRepetitionOf(openingSeq(d.State, store.ConversationHandle(d.Subject.Handle)))
		}
		what, err := renderConversation(d)
		what.Warnings = slices.Concat(what.Warnings, warnOfClosedConversation(d), render.ViewTextWarnings(clean.Warnings))
		return openedView{Opened: d.Created, Blocked: IsContactBlocked(d), ConversationChangeView: what}, err
	})
}

// isRepeatedOpening reports whether a request to open a conversation has found the conversation with its id.
func isRepeatedOpening(d rest.Applied) bool {
	isExisting := !d.Created && d.Subject.Kind == store.ResourceConversation
	return isExisting && !IsContactBlocked(d)
}

// unknownOpeningSeq precedes the revision of every conversation, so as an ETag it matches none.
const unknownOpeningSeq = 1

// openingSeq returns the Seq of the write that opened a conversation, or unknownOpeningSeq if its event is no longer retained.
func openingSeq(s *store.State, conversation store.ConversationHandle) uint64 {
	row, _ := s.Conversations.Get(conversation)
	rec, isRetained := s.Records.At(row.Opening)
	for isRetained && rec.Previous != 0 { // if a rule held the conversation, Opening is the decision of a later write
		rec, isRetained = s.Records.At(rec.Previous)
	}
	if !isRetained {
		return unknownOpeningSeq
	}
	return rec.Seq
}

// warnOfClosedConversation warns if a request to open a conversation has found a closed one with its id. The
// response then has the old decision, although nobody is working on the customer's new request.
func warnOfClosedConversation(d rest.Applied) []render.WarningView {
	row, _ := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if d.Created || d.Subject.Kind != store.ResourceConversation || row.Status != store.StatusClosed {
		return nil
	}
	return []render.WarningView{render.Warningf("conversation_closed",
		"conversation %q already exists and is closed, so nothing was routed; for a returning customer, add a message to it or choose a new id",
		strictjson.TruncateInput(string(row.ID)))}
}

// ReceiveMessage uses the message id as the idempotency key, so a redelivery to any node gets
// the original decision.
func ReceiveMessage(a *rest.API, c *rest.Request) (rest.Response, error) {
	conversation, contact, err := GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	var clean customertext.Cleaner
	c.Body = intake.QuoteNumericID(c.Body)
	command, err := MessageInput.Decode(c, func(m *fsm.ReceiveMessage) {
		m.MintedID, m.MintedContact = conversation, contact
		m.ID = cleanMessageID(c, &clean, m.ID)
		m.Tags = clean.Tags("tags", m.Tags)
		cleanSender(&clean, "from", &m.From)
		cleanSender(&clean, "to", m.To)
		cleanAttributes(&clean, m.Attributes)
	})
	if err != nil {
		return rest.Response{}, err
	}
	c.Key = store.IdempotencyKey{Source: store.KeyMessage, Scope: string(command.Inbox), Text: command.ID}
	target := excerptTarget{inbox: command.Inbox, unwanted: command.Automatic || isOutbound(command.Direction)}
	command.Excerpt, err = excerptToKeep(a, c, &clean, target)
	if err != nil {
		return rest.Response{}, err
	}
	return proposeMessage(a, c, command, func(d rest.Applied) []render.WarningView {
		return slices.Concat(warnOfDuplicateMessage(d, command), warnOfIgnoredValues(a, d, command), render.ViewTextWarnings(clean.Warnings))
	})
}

// defaultClaimingAgent defaults the claiming agent to the request's actor.
func defaultClaimingAgent(c *rest.Request, p *fsm.ClaimConversation) {
	if id, ok := strings.CutPrefix(c.Principal.Name, "agent:"); ok && p.Agent == "" {
		p.Agent = store.AgentID(id)
	}
}

// renderConversation renders the conversation that a command affected.
func renderConversation(d rest.Applied) (ConversationChangeView, error) {
	what, _, err := ViewConversationChange(d)
	return what, err
}

var noteWhiteSpace = strings.NewReplacer("\r\n", "\n", "\r", "\n", "\t", " ")

// normalizeNote lets a note quote what a customer has typed, although the log allows no control character but the line feed.
func normalizeNote(_ *rest.Request, note *fsm.NoteConversation) {
	note.Text = noteWhiteSpace.Replace(note.Text)
}

// addMessage adds a message to a known conversation, using the message id as the idempotency
// key.
func addMessage(a *rest.API, c *rest.Request) (rest.Response, error) {
	conversation, _, err := GenerateConversationIDs()
	if err != nil {
		return rest.Response{}, err
	}
	var clean customertext.Cleaner
	c.Body = intake.QuoteNumericID(c.Body)
	command, err := AddMessageInput.Decode(c, func(m *fsm.AddMessage) {
		m.MintedID = conversation
		m.ID = cleanMessageID(c, &clean, m.ID)
	})
	if err != nil {
		return rest.Response{}, err
	}
	// Inbox ids contain no slash, so this scope cannot collide with an inbox's.
	c.Key = store.IdempotencyKey{Source: store.KeyMessage, Scope: rest.ConversationScope + string(command.Conversation), Text: command.ID}
	target := excerptTarget{conversation: command.Conversation, unwanted: command.Automatic || isOutbound(command.Direction)}
	command.Excerpt, err = excerptToKeep(a, c, &clean, target)
	if err != nil {
		return rest.Response{}, err
	}
	return proposeMessage(a, c, command, func(rest.Applied) []render.WarningView { return render.ViewTextWarnings(clean.Warnings) })
}

// proposeMessage proposes a message command and renders the result.
func proposeMessage(a *rest.API, c *rest.Request, command fsm.Command, warn func(rest.Applied) []render.WarningView) (rest.Response, error) {
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	what, decided, err := ViewConversationChange(d)
	if err != nil {
		return rest.Response{}, err
	}
	received := ReceivedMessageView{Opened: d.Created, Reopened: decided.Event == store.ConversationReopened, Blocked: IsContactBlocked(d), ConversationChangeView: what}
	received.Warnings = append(received.Warnings, warn(d)...)
	return d.Response(received), nil
}

// warnOfDuplicateMessage warns if the same message id already arrived for this contact in another
// inbox. The usual cause is a channel that delivers to two inboxes.
func warnOfDuplicateMessage(d rest.Applied, m fsm.ReceiveMessage) []render.WarningView {
	row, ok := d.State.Conversations.Get(store.ConversationHandle(d.Subject.Handle))
	if !ok || d.Subject.Kind != store.ResourceConversation {
		return nil
	}
	for handle := range d.State.Conversations.InboxesOf(row.Contact) {
		inbox, _ := d.State.Inboxes.Get(handle)
		if inbox.ID == m.Inbox {
			continue
		}
		key := store.IdempotencyKey{Source: store.KeyMessage, Scope: string(inbox.ID), Text: m.ID}
		if op, known := d.State.Keys.StoredOutcome(key, d.State.NowMs); known && op.Seq < d.Seq {
			return []render.WarningView{render.Warningf("message_in_other_inbox",
				"message %q already arrived in inbox %q, so the contact also has a conversation there; "+
					"check whether one channel delivers to both inboxes", strictjson.TruncateInput(m.ID), inbox.ID)}
		}
	}
	return nil
}

func getConversation(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	row, ok := c.FindVisibleConversation(v, c.Path["id"])
	if !ok {
		return rest.Response{}, c.ConversationNotFound(v, c.Path["id"])
	}
	view := render.NewRequestViewer(v, c.Principal.Caller(v)).View(row)
	view.Submissions = render.ViewLeadSubmissions(v, row, c.Principal.Caller(v))
	return rest.OKResponse(v, view)
}
