package resource

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/google/uuid"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const (
	inboxHelp = `Manage inboxes. An inbox receives the conversations of one channel. Its settings
define who has access, which of those agents are eligible for assignment, and the
assignment mode: manual, default assignee or rotation.`
	inboxExamples = `  rondo inbox create sms --channel sms --address +15550100 --team sales
  rondo inbox test sms --from +15550111          # show who would be assigned, and why
  rondo inbox access add sms mallory`

	conversationHelp = "Open, assign and close conversations, and see why each was assigned as it was."

	conversationExamples = `  rondo conversation message sms --from +15550111 --name Ann    # simulate an inbound message
  rondo conversation create --inbox sms --from +15550111 --requires language=es --wait
  rondo conversation claim c1 mallory
  rondo conversation transfer c1 support --reason billing
  rondo conversation snooze c1 --until 2h
  rondo conversation note c1 --text 'Call back after 14:00'
  rondo conversation bulk requeue --assignee ann --status open --yes
  rondo conversation undo c1                                    # undo the latest decision
  rondo explain c1
  rondo conversation list --filter 'assignee=ann status=open tag=vip' --sort -activity`

	decisionHelp = `Inspect assignment decisions: the outcome, the rule that applied, and which
agents were skipped and why.`
	decisionExamples = `  rondo decision list --agent mallory
  rondo explain 1042.0
  rondo decision refund 1042.0 --reason spam
  rondo decision undo 1042.0`
)

var (
	fromAddress = catalog.Field{Pointer: "/from/address", Kind: catalog.Text, Flag: "from", Help: "sender's address"}
	fromName    = catalog.Field{Pointer: "/from/name", Kind: catalog.Text, Flag: "name", Help: "sender's name"}
	tagsField   = catalog.Field{Pointer: "/tags", Kind: catalog.List, Flag: "tags", Help: "comma-separated tags, case-sensitive"}
	requires    = catalog.Field{Pointer: "/requires", Kind: catalog.Mapping, Flag: "requires", Help: "requirement for the agent, such as language=es, region=EU or skill=vip (repeatable)"}

	requiredSkills = catalog.Field{Pointer: "/requires/skills", Kind: catalog.Skills, Flag: "skills", Help: "required skills, such as tax,billing=4; billing=4/2@1m/0@5m asks for level 2 after a minute and for none after five"}
	excludedAgents = catalog.Field{Pointer: "/requires/not", Kind: catalog.List, Flag: "not", Help: "comma-separated agents who must not be assigned automatically", CompletesFrom: "agents"}

	direction   = catalog.Field{Pointer: "/direction", Kind: catalog.Choice, Flag: "direction", Choices: []string{"inbound", "outbound"}, Help: "message direction"}
	sentAt      = catalog.Field{Pointer: "/sent_at", Kind: catalog.PastTime, Flag: "sent-at", Help: "when it was sent; informational only"}
	ifAssignee  = catalog.Field{Pointer: "/if_assignee", Kind: catalog.Text, Flag: "if-assignee", Help: "fail unless this agent is the assignee", CompletesFrom: "agents"}
	ifDecision  = catalog.Field{Pointer: "/if_decision", Kind: catalog.Text, Flag: "if-decision", Help: "fail unless this is the latest decision"}
	contactFlag = catalog.Field{Pointer: "/contact", Kind: catalog.Text, Flag: "contact", CompletesFrom: "contacts",
		Help: "id or address of an existing contact (alternative to --from)"}

	subjectField   = catalog.Field{Pointer: "/subject", Kind: catalog.Text, Flag: "subject", Help: "subject, if the inbox keeps previews"}
	textField      = catalog.Field{Pointer: "/text", Kind: catalog.Text, Flag: "text", Help: "customer's text, if the inbox keeps previews"}
	automaticField = catalog.Field{Pointer: "/automatic", Kind: catalog.Bool, Flag: "automatic", Help: "no person wrote the message"}
	attributeField = catalog.Field{
		Pointer: "/attributes", Kind: catalog.Mapping, Flag: "attribute", Help: "attribute as NAME=VALUE (repeatable)",
	}
)

// updateFields change a conversation before it is routed again.
var updateFields = []catalog.Field{requires, requiredSkills, excludedAgents, attributeField}

var inboxActions = []action{
	{use: "delete INBOX", short: "Delete an inbox that has no open conversations", args: []string{"inboxes"}, route: "DELETE /v1/inboxes/{0}", show: showDeleted},
	{use: "test INBOX", short: "Show who would get the next conversation and why (dry run)",
		args:  []string{"inboxes"},
		route: "POST /v1/inboxes/{0}/preview", fields: []catalog.Field{
			contactFlag, fromAddress, fromName, tagsField, requires, requiredSkills, excludedAgents, attributeField, subjectField, textField,
		}, show: showPreview},
	{parent: "access", use: "add INBOX AGENT", short: "Grant an agent access to an inbox", args: []string{"inboxes", "agents"}, route: "PUT /v1/inboxes/{0}/access/{1}", show: showStateSummary(catalog.Inbox)},
	{parent: "access", use: "remove INBOX AGENT", short: "Revoke an agent's access to an inbox", args: []string{"inboxes", "agents"}, route: "DELETE /v1/inboxes/{0}/access/{1}", fields: []catalog.Field{conversationsField("?conversations")}, show: showStateSummary(catalog.Inbox)},
	{parent: "members", use: "add INBOX AGENT", short: "Make an agent eligible for assignment in an inbox", args: []string{"inboxes", "agents"}, route: "PUT /v1/inboxes/{0}/members/{1}", show: showStateSummary(catalog.Inbox)},
	{parent: "members", use: "remove INBOX AGENT", short: "Remove an agent from an inbox's eligible agents", args: []string{"inboxes", "agents"}, route: "DELETE /v1/inboxes/{0}/members/{1}", show: showStateSummary(catalog.Inbox)},
}

var conversationActions = []action{
	{use: "create", short: "Create a conversation", route: "POST /v1/conversations",
		fields: []catalog.Field{
			{Pointer: "/inbox", Kind: catalog.Text, Flag: "inbox", Help: "inbox to open the conversation in", CompletesFrom: "inboxes"},
			{Pointer: "/id", Kind: catalog.Text, Flag: "id", Help: "conversation id (default: generated)"},
			contactFlag, fromAddress, fromName, direction, tagsField, requires, requiredSkills, excludedAgents,
			{Pointer: "/status", Kind: catalog.Choice, Flag: "status", Choices: []string{"open", "pending"},
				Help: "initial status; a pending conversation is not assigned until it is handed off"},
			{Pointer: "/priority", Kind: catalog.Number, Flag: "priority", Help: "priority from 0 (default) to 9; higher is assigned first"},
			attributeField, subjectField, textField,
			{Pointer: "/replies_to/team", Kind: catalog.Text, Flag: "replies-to-team",
				Help: "team that gets the reply to an outbound conversation", CompletesFrom: "teams"},
			{Pointer: "/replies_to/inbox", Kind: catalog.Text, Flag: "replies-to-inbox",
				Help: "inbox that gets the reply to an outbound conversation", CompletesFrom: "inboxes"},
		}, show: showAction, supportsWait: true},
	{use: "claim CONVERSATION AGENT", short: "Claim an unassigned conversation for an agent", args: []string{"conversations", "agents"}, route: "POST /v1/conversations/{0}/claim", fields: []catalog.Field{argField(1, "/agent")}, show: showAction},
	{use: "assign CONVERSATION AGENT", short: "Assign a conversation to an agent, replacing any assignee", args: []string{"conversations", "agents"}, route: "PUT /v1/conversations/{0}/assignee", fields: []catalog.Field{argField(1, "/agent"),
		{Pointer: "/team", Kind: catalog.Text, Flag: "team", Help: "also transfer the conversation to this team", CompletesFrom: "teams"},
		reasonField, ifAssignee, ifDecision}, show: showManualAssignment, repeatsDecision: true},
	{use: "transfer CONVERSATION TEAM", short: "Transfer a conversation to a team; an assignee who is a member keeps it", args: []string{"conversations", "teams"}, route: "PUT /v1/conversations/{0}/team",
		fields: []catalog.Field{argField(1, "/team"), {Pointer: "/if_team", Kind: catalog.Text, Flag: "if-team", Help: "fail unless the conversation is in this team", CompletesFrom: "teams"},
			{Pointer: "/reassign", Kind: catalog.Bool, Flag: "reassign", Help: "assign it to another member, even if its assignee is in the team"},
			reasonField, ifAssignee, ifDecision, requires, requiredSkills, excludedAgents, attributeField}, show: showAction, supportsWait: true},
	{parent: "team", use: "clear CONVERSATION", short: "Remove a conversation from its team", args: []string{"conversations"}, route: "DELETE /v1/conversations/{0}/team", show: showAction},
	{use: "handoff CONVERSATION", short: "Hand off a pending conversation to human agents", args: []string{"conversations"},
		route: "POST /v1/conversations/{0}/handoff", fields: updateFields, show: showAction, supportsWait: true},
	{use: "snooze CONVERSATION", short: "Snooze a conversation until a given time or the next message", args: []string{"conversations"}, route: "POST /v1/conversations/{0}/snooze", fields: []catalog.Field{
		{Pointer: "/until", Kind: catalog.Time, Flag: "until", Help: "end of the snooze: a date, a timestamp, 17:30 or 2h"},
		{Pointer: "/wake_on_message", Kind: catalog.Bool, Flag: "wake-on-message",
			Help: "end the snooze when the customer writes (default true)"}}, show: showAction, repeatsDecision: true},
	{use: "priority CONVERSATION NUMBER", short: "Set a conversation's priority, from 0 (default) to 9", args: []string{"conversations", ""},
		route: "PUT /v1/conversations/{0}/priority", fields: []catalog.Field{numberArgField(1, "/priority")},
		show: showConversationPriority, repeatsDecision: true},
	noteAction,
	{use: "read CONVERSATION", short: "Mark a conversation as read", args: []string{"conversations"},
		route: "POST /v1/conversations/{0}/read", show: showReadConversation, repeatsDecision: true},
	{use: "follow CONVERSATION AGENT", short: "Notify an agent of messages from the conversation's contact",
		args: []string{"conversations", "agents"}, route: "PUT /v1/conversations/{0}/followers/{1}",
		show: showContactFollowers, repeatsDecision: true},
	{use: "unfollow CONVERSATION AGENT", short: "Stop notifying an agent of messages from the conversation's contact",
		args: []string{"conversations", "agents"}, route: "DELETE /v1/conversations/{0}/followers/{1}",
		show: showContactFollowers, repeatsDecision: true},
	sendAction,
	{use: "unassign CONVERSATION", short: "Unassign a conversation and put it on hold", args: []string{"conversations"}, route: "DELETE /v1/conversations/{0}/assignee", show: showAction},
	{use: "requeue CONVERSATION", short: "Return a conversation to its team's queue", args: []string{"conversations"},
		route: "POST /v1/conversations/{0}/requeue", fields: updateFields, show: showAction, supportsWait: true},
	{use: "close CONVERSATION", short: "Close a conversation", args: []string{"conversations"}, route: "POST /v1/conversations/{0}/close", show: showAction},
	{use: "junk CONVERSATION", short: "Close a conversation as junk, remove the owner it created and refund its turn",
		args: []string{"conversations"}, route: "PUT /v1/conversations/{0}/junk", show: showMarkedJunk,
		fields: []catalog.Field{{Pointer: "/block", Kind: catalog.Bool, Flag: "block", Help: blockJunkHelp}}},
	{use: "not-junk CONVERSATION", short: "Undo junk: restore the assignee and the owner, and cancel the refund",
		args: []string{"conversations"}, route: "DELETE /v1/conversations/{0}/junk", show: showAction},
	{use: "reopen CONVERSATION", short: "Reopen a conversation", args: []string{"conversations"}, route: "POST /v1/conversations/{0}/reopen", show: showAction, supportsWait: true},
	{use: "tag CONVERSATION TAG", short: "Add a tag to a conversation",
		args: []string{"conversations", ""}, route: "PUT /v1/conversations/{0}/tags/{1}",
		show: showConversationTags, repeatsDecision: true},
	{use: "untag CONVERSATION TAG", short: "Remove a tag from a conversation", args: []string{"conversations", ""},
		route: "DELETE /v1/conversations/{0}/tags/{1}", show: showConversationTags, repeatsDecision: true},
	messageAction,
}

// messageAction delivers a message as a channel would. Messages are deduplicated by id; without
// --id, a new id is generated.
var messageAction = action{
	use: "message INBOX", short: "Deliver a message to an inbox", args: []string{"inboxes"}, route: "POST /v1/inboxes/{0}/messages",
	fields: []catalog.Field{
		{Pointer: "/id", Kind: catalog.Text, Flag: "id", Help: "the channel's message id (default: generated)"},
		fromAddress, fromName, direction,
		{Pointer: "/to/address", Kind: catalog.Text, Flag: "to", Help: "recipient's address, for an outbound message"},
		{Pointer: "/to/name", Kind: catalog.Text, Flag: "to-name", Help: "recipient's name, for an outbound message"},
		sentAt, tagsField, requires, requiredSkills, excludedAgents, attributeField, subjectField, textField, automaticField,
	}, body: cli.Doc{"direction": "inbound"}, completeBody: generateMessageID, show: showAction, supportsWait: true,
}

// sendAction records a message in an existing conversation.
var sendAction = action{
	use: "send CONVERSATION", short: "Record a message in a conversation (outbound unless --direction is set)", args: []string{"conversations"}, route: "POST /v1/conversations/{0}/messages",
	fields: []catalog.Field{
		{Pointer: "/id", Kind: catalog.Text, Flag: "id", Help: "the channel's message id (default: generated)"},
		{Pointer: "/self_reported", Kind: catalog.Bool, Flag: "self-reported", Help: "an agent reports the reply, not the channel"},
		direction, sentAt, subjectField, textField, automaticField,
	},
	body: cli.Doc{"direction": "outbound"}, completeBody: generateMessageID, show: showAction,
}

func generateMessageID(body cli.Doc) error {
	if body["id"] != nil {
		return nil
	}
	id, err := uuid.NewV7()
	if err != nil {
		return fmt.Errorf("generate a message id: %w", err)
	}
	body["id"] = id.String()
	return nil
}

var decisionActions = []action{
	{use: "undo DECISION", short: "Undo a decision: restore the previous assignee and refund the turn", args: []string{"decisions"}, route: "POST /v1/decisions/{0}/undo",
		fields: []catalog.Field{reasonField}, show: showAction},
	{use: "refund DECISION", short: "Refund the turn that a decision used", args: []string{"decisions"}, route: "POST /v1/decisions/{0}/refund",
		fields: []catalog.Field{reasonField}, show: showRefundedTurn},
}

const blockJunkHelp = "also block the contact, unless it has one of the company's addresses"

// A junkResult holds what marking a conversation as junk has done, besides closing it.
type junkResult struct {
	Refunded     bool `json:"refunded"`
	OwnerRemoved bool `json:"owner_removed"`
	Blocked      bool `json:"blocked"`
}

func (r junkResult) describe() string {
	effects := []string{"no turn refunded"}
	if r.Refunded {
		effects[0] = "turn refunded"
	}
	if r.OwnerRemoved {
		effects = append(effects, "owner removed")
	}
	if r.Blocked {
		effects = append(effects, "contact blocked")
	}
	return strings.Join(effects, ", ")
}

func showMarkedJunk(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error {
		id, _ := cli.Get(doc, "/conversation/id")
		result := junkResult{doc["refunded"] == true, doc["owner_removed"] == true, doc["blocked"] == true}
		return p.Line("%s is closed as junk: %s", cli.FormatValue(id), result.describe())
	})
}

// showRefundedTurn prints whose turn was refunded.
func showRefundedTurn(p *cli.Printer, raw []byte) error {
	return showDocOrName(p, raw, func(doc cli.Doc) error {
		id, _ := cli.Get(doc, "/decision/id")
		agent, _ := cli.Get(doc, "/decision/assignee")
		return p.Line("refunded the turn of decision %s to %s", cli.FormatValue(id), p.Colourize(cli.Green, cli.FormatValue(agent)))
	})
}

// showPreview prints the explanation of a preview.
func showPreview(p *cli.Printer, raw []byte) error {
	return showDoc(p, raw, func(doc cli.Doc) error {
		if p.Format == cli.FormatName {
			assignee, _ := cli.Get(doc, "/conversation/assignee")
			return p.Line("%s", cli.FormatValue(assignee))
		}
		text, ok := doc["explanation"].(string)
		if !ok {
			text = describeConversation(p, doc)
		}
		return p.Text(cli.SanitizeForTerminal(text) + "\n")
	})
}

// replaceField sets one field of a JSON object.
func replaceField(raw []byte, name string, value []byte) ([]byte, error) {
	var doc map[string]json.RawMessage
	if err := json.Unmarshal(raw, &doc); err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	doc[name] = value
	replaced, err := json.Marshal(doc)
	if err != nil {
		return nil, fmt.Errorf("encode the response: %w", err)
	}
	return replaced, nil
}
