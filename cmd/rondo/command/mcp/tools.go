package mcp

import (
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/command/report"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A tool is one tool of the protocol.
type tool struct {
	name, description string
	operations        string // their ids; the token needs the permission of each
	inputs            string // each is a field of the first operation that has it, or in ownInputs; ! marks a required one
	run               func(*call)
	writes, suitsBot  bool // suitsBot: it remains with --conversation
}

// ownInputs are the arguments that are no field of the API.
var ownInputs = map[string]*schema{
	"by":        {Type: "string", Enum: report.Groupings, Description: "What each row stands for. The default is teams and inboxes."},
	"from_line": {Type: "integer", Description: "Continues a result that was cut. That result gives the value."},
	"note":      {Type: "string", Description: "What the customer needs and what was tried, in at most 2,000 characters."},
	"revision":  {Type: "integer", Description: "The conversation's REVISION when you read it. The call fails if it has changed since."},
}

func allTools() []tool {
	return []tool{{
		name: "find_conversations",
		description: "Find conversations and leads by the customer's name or address (search), or by other filters, latest first. " +
			"Returns each one's id, assignee and revision. To learn why a customer went to an agent, pass the id to explain.",
		operations: "listConversations", inputs: "search assignee team inbox status tag sla opened_after opened_before sort page_token",
		run: func(c *call) { c.listConversations(c.withDefaults(cli.Doc{"sort": "-activity"})) },
	}, {
		name: "explain",
		description: "Explain why a conversation went to its agent, or why it waits: which rule matched, whose turn it was, " +
			"who was skipped and why, and all later changes and notes. Also returns its current state and revision.",
		operations: "getConversation getStory", inputs: "conversation!",
		run: explainConversation, suitsBot: true,
	}, {
		name: "list_waiting",
		description: "List the customers who are waiting for an agent now, oldest first. STATE and REASON say why, and explain " +
			"gives the details. It omits intended waits, such as outside office hours, unless waiting names them. " +
			"For customers whose agent is at work but late, use find_conversations with sla.",
		operations: "listConversations", inputs: "team inbox waiting page_token",
		run: func(c *call) { c.listConversations(c.withDefaults(cli.Doc{"waiting": "any"})) },
	}, {
		name: "overview",
		description: "Show each team's waiting customers, available agents, load and service level today, " +
			"the problems that need attention with their fixes, and the inboxes. Use it to learn the ids of teams and inboxes.",
		operations: "reportOverview reportProblems", inputs: "team inbox",
		run: showOverview,
	}, {
		name: "fairness",
		description: "Show whether work was shared fairly in a period: what each agent received and kept, how far that is from " +
			"their share, and the cause, such as an absence. For a calendar month, pass its first and last date.",
		operations: "reportTurns", inputs: "from to team inbox zone",
		run: func(c *call) { c.show(report.PrintTurns, "reportTurns", c.args) },
	}, {
		name: "response_times",
		description: "Show how long customers waited in a period for an agent and for the first reply, " +
			"each as median, 95th percentile and maximum, and the service level.",
		operations: "reportWaiting", inputs: "from to team inbox tag language zone hours compare by",
		run: showResponseTimes,
	}, {
		name: "agents",
		description: "List agents with their id, presence, open conversations and teams. With agent, show what one agent holds, " +
			"and so what must move if they are sick or leave: their conversations and the contacts that they own. " +
			"q matches only the start of the full name; to find a surname, omit q and read the list.",
		operations: "listAgents getAgent", inputs: "q agent page_token",
		run: showAgents,
	}, {
		name: "who_is_free",
		description: "Show which agent would get a new conversation in an inbox now, or why it would wait. Use it before you promise a " +
			"customer a person. It changes and reserves nothing. An unnamed customer counts as new, and so has no owner.",
		operations: "previewInbox openConversation", // a preview opens a conversation in a dry run
		inputs:     "inbox! requires tags from",
		run:        previewAssignment, suitsBot: true,
	}, {
		name: "set_absence",
		description: "Mark an agent as absent, now or later, or as available again. For a sick day, pass to: requeue, which also " +
			"gives their open conversations to colleagues at once. Without to, their teams' settings decide what moves.",
		operations: "putPresence releaseAgent", inputs: "agent! status! reason from until indefinite deputy to",
		run: setAbsence, writes: true,
	}, {
		name:        "reassign",
		description: "Give a conversation to an agent, or to a team, whose rotation then chooses the agent. Pass agent, team or both.",
		operations:  "assignConversation transferConversation", inputs: "conversation! revision! agent team reassign reason",
		run: reassignConversation, writes: true, suitsBot: true,
	}, {
		name: "hand_off",
		description: "Hand a pending conversation from its bot to people, with a note for the agent who gets it. " +
			"Without team, the inbox routes it. The result names the agent, or says that the customer is queued.",
		operations: "handOffConversation transferConversation", inputs: "conversation! revision! team requires attributes note",
		run: handOffConversation, writes: true, suitsBot: true,
	}, {
		name:        "close",
		description: "Close a conversation that needs no further reply. The customer's next message can reopen it.",
		operations:  "closeConversation", inputs: "conversation! revision!",
		run: func(c *call) { c.changeConversation("closeConversation") }, writes: true, suitsBot: true,
	}}
}

// buildInputSchema returns the schema of a tool's arguments.
func (s *server) buildInputSchema(t tool) *schema {
	input := &schema{Type: "object", Properties: map[string]*schema{}, AdditionalProperties: false}
	if !t.writes {
		t.inputs += " from_line"
	}
	for word := range strings.FieldsSeq(t.inputs) {
		name, isRequired := strings.CutSuffix(word, "!")
		if s.conversation != "" && (name == "conversation" || name == "from") { // either could name another customer
			continue
		}
		input.Properties[name] = s.api.findSchema(t.operations, name)
		if isRequired {
			input.Required = append(input.Required, name)
		}
	}
	return input
}

func (d *document) findSchema(operationIDs, name string) *schema {
	for id := range strings.FieldsSeq(operationIDs) {
		if f, exists := d.operations[id].fields[name]; exists {
			return d.inline(f.schema)
		}
	}
	return ownInputs[name]
}
