package explain

// Templates for full explanations. The templates for events, causes and notes are next to their
// names in package fsm, and skip reasons are in package rotation. fill expands the placeholders
// in braces. A capitalised placeholder starts a sentence, and an empty one leaves no gap.

// arrivals is the set of triggers that concern the conversation itself. With any other trigger,
// the conversation was already waiting.
var arrivals = map[string]bool{
	"conversation.opened": true, "message.received": true, "conversation.requeued": true, "conversation.reopened": true,
	"conversation.assigned": true, "conversation.unassigned": true, "conversation.closed": true,
	"conversation.returned": true, "conversation.untagged": true,
	"conversation.handed_off": true,
	"offer.declined":          true, "offer.timed_out": true, "offer.withdrawn": true,
}

// A decisionKindTemplate is the template for one kind of decision.
type decisionKindTemplate struct {
	text            string
	includesTrigger bool // the template includes the trigger

	describe func(explainer) string // replaces text if the template depends on the decision
}

// kinds holds the template for each kind of decision, keyed by its API name.
var kinds = map[string]decisionKindTemplate{
	"":         {text: "The assignee is {assignee}."},
	"rotation": {text: "{Step} {Team} uses round robin {order}{ring}. {Only} {Last} {Passed} {Next} and was assigned, using a turn."},
	"least_open": {text: "{Step} {Team} assigns to the agent with the fewest open conversations and breaks ties by round robin " +
		"{order}{ring}. {Only} {Last} {Passed} {Chosen} and was assigned, using a turn."},
	kindFewestGiven: {text: "{Step} {Team} assigns to the agent with the fewest assignments and breaks ties by round robin " +
		"{order}{ring}. {Only} {Last} {Passed} {Chosen} and was assigned, using a turn."},
	"owner":            {describe: explainOwnerAssignment},
	"account_owner":    {text: "It was assigned to {assignee}, the owner of the contact's account. No turn was used."},
	"writer":           {text: "The reply was assigned to {assignee}, who started the conversation. No turn was used."},
	"last_assignee":    {text: "It was assigned to {assignee}, who last handled {lastHad}. No turn was used."},
	"default_assignee": {text: "It was assigned to {assignee}, the default assignee of {inbox}. No turn was used."},
	"rule":             {text: "The rule assigned it to {assignee}. No turn was used."},
	"fallback":         {describe: explainFallback},
	"offer":            {text: "{Step} {Asks} {Only} {Last} {Passed} {Next} and received an offer, with {answerTime} to accept."},
	kindAccepted:       {text: "{Answer} {Conversation} was assigned to {assignee}, using a turn.", includesTrigger: true},
	"claim":            {text: "{Assignee} claimed {conversation}{asked}. No turn was used.", includesTrigger: true},
	"manual":           {text: "{Actor} assigned {conversation} to {assignee}. No turn was used.", includesTrigger: true},
	"transfer":         {describe: explainTransfer, includesTrigger: true},
	"requeue":          {text: "{Conversation} was requeued in {team}.", includesTrigger: true},
	"escalation":       {describe: explainEscalatedAssignment, includesTrigger: true},
	"unassign":         {describe: explainUnassignment, includesTrigger: true},
	"waiting":          {text: "{Step} {cause} {Only} {Absent} {Place} {Later}"},
	"undo":             {describe: explainUndo, includesTrigger: true},
	"deputy":           {text: "{Absent} It was assigned to the deputy, {assignee}. No turn was used."},
	"bot":              {text: "It was assigned to {assignee}, the bot of {inbox}. No turn was used."},
}

// orders describes each rotation order, keyed by its API name.
var orders = map[string]string{
	"name": "in name order",
	"list": "in list order",

	"least_recently_assigned": "in order of longest wait for a turn",
}

// statuses is the set of skip reasons that are also statuses.
var statuses = map[string]bool{"away": true, "in_break": true, "unavailable": true}
