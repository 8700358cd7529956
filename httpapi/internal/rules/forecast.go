package rules

import (
	"cmp"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/conversations"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An UnsavedRuleTestView is the result of testing a rule on recent conversations.
type UnsavedRuleTestView struct {
	Index uint64                   `json:"index"` // The Raft index of the state used for the test.
	Items []testedConversationView `json:"items"` // The results, newest conversation first.
	// What publishing the rule would change. Null unless its trigger is an opening, a first message or a form; for other
	// triggers, use `POST /v1/simulations`.
	Difference *ruleDifferenceView `json:"difference"`
}

// A ruleDifferenceView compares the routing of recent conversations under the published rules with that after publishing.
type ruleDifferenceView struct {
	Moves      []ruleMoveView    `json:"moves"`       // The conversations that would go elsewhere, largest group first.
	Unchanged  int               `json:"unchanged"`   // How many would go to the same place.
	CannotTell []ruleDoubtView   `json:"cannot_tell"` // The conversations for which the result is not known, by reason.
	Hidden     []hidingRuleView  `json:"hidden"`      // The earlier rules that take conversations that this rule matches.
	Values     []missedValueView `json:"values"`      // The values that missed or cannot be read, most frequent first.
}

// A ruleMoveView is a group of conversations that would go elsewhere.
type ruleMoveView struct {
	Inbox store.InboxID       `json:"inbox"` // The inbox in which they arrived; empty for leads without an inbox or a form.
	From  ruleDestinationView `json:"from"`  // Where the published rules send them.
	To    ruleDestinationView `json:"to"`    // Where they would go after publishing.
	Count int                 `json:"count"` // How many there are.
}

// A ruleDestinationView is where a new conversation goes.
type ruleDestinationView struct {
	Kind string `json:"kind"`         // The kind of destination. `owner` is the owner of the contact or of their account.
	ID   string `json:"id,omitempty"` // The id of the team, agent or inbox.
}

// A ruleDoubtView counts the conversations whose result is not known.
type ruleDoubtView struct {
	// `text`: a condition reads text that was not kept. `time` and `presence`: a condition or step depends on the moment of
	// arrival. `steps`: a webhook, another rule or a later step decides.
	// `history`: a value has changed since. `bot`: a bot has the conversation first.
	// `owner`: the contact has an owner, who did not get the conversation or is suspended.
	Reason string `json:"reason"`
	Count  int    `json:"count"` // How many there are.
}

// A hidingRuleView is an earlier rule that runs instead of the tested one.
type hidingRuleView struct {
	Rule  store.RuleID `json:"rule"`  // The earlier rule's id.
	Count int          `json:"count"` // On how many conversations it does so.
}

// A missedValueView is a value that missed the rule, or that cannot be read.
type missedValueView struct {
	render.ComparedValueView
	Count int `json:"count"` // How many conversations have it.
}

// A testedConversationView is what a rule would do with one conversation.
type testedConversationView struct {
	Conversation store.ConversationID `json:"conversation"` // The conversation's id.
	ruleMatchView
	// JSON pointers to the steps that would run, up to the first wait or jump. Branches are
	// evaluated before any step runs.
	Steps []string `json:"steps"`
	// The answers that missed the rule, or that cannot be read. Omitted if there are none.
	Values []render.ComparedValueView `json:"values,omitempty"`

	From       *ruleDestinationView `json:"from,omitempty"`        // Where the published rules send it. Omitted unless it would go elsewhere.
	To         *ruleDestinationView `json:"to,omitempty"`          // Where it would go after publishing. Omitted like `from`.
	CannotTell string               `json:"cannot_tell,omitempty"` // Why the result is not known. Omitted if it is.
}

func testUnsavedRule(a *rest.API, c *rest.Request) (rest.Response, error) {
	written, v, err := decodeUnsavedRule(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	where, err := conversations.ResolveConversationFilters(c, v, conversations.ConversationList{})
	if err != nil {
		return rest.Response{}, err
	}
	saved, _ := v.Rules.ByID(written.ID)
	isOnFormsOnly := written.On.On == store.OnFormSubmitted && (saved.Live == nil || saved.Live.On.On == store.OnFormSubmitted)
	if isOnFormsOnly { // other conversations would crowd out the leads, and neither version can route them
		where.Lead = store.NewValueSetFilter[uint8](1)
	}
	view := UnsavedRuleTestView{Index: v.Index, Items: []testedConversationView{}}
	caller := c.Principal.Caller(v)
	var forecasts []fsm.RuleForecast
	rows := v.SelectConversations(where, math.MaxUint64, true, rest.MaxScanned)
	for row, ok := rows.Next(); ok && len(view.Items) < MaxTestedConversations; row, ok = rows.Next() {
		forecast := redactForecast(v, caller, fsm.ForecastRule(v, written, row, &caller))
		forecasts = append(forecasts, forecast)
		view.Items = append(view.Items, viewTestedConversation(row.ID, written.RuleBody, forecast))
	}
	if fsm.IsArrivalTrigger(written.On.On) {
		view.Difference = viewRuleDifference(forecasts)
	}
	return rest.Response{Status: http.StatusOK, Body: view, Index: v.Index}, nil
}

var destinationResources = map[string]store.ResourceKind{
	fsm.DestinationTeam: store.ResourceTeam, fsm.DestinationAgent: store.ResourceAgent, fsm.DestinationInbox: store.ResourceInbox,
}

// redactForecast removes the hidden resources, before they are counted.
func redactForecast(v *store.State, by fsm.Caller, forecast fsm.RuleForecast) fsm.RuleForecast {
	for _, destination := range []*fsm.RuleDestination{&forecast.Before, &forecast.After} {
		if destination.ID != "" && by.HidesID(v, destinationResources[destination.Kind], destination.ID) {
			destination.ID = mention.Hidden
		}
	}
	if forecast.HiddenBy != "" && by.HidesID(v, store.ResourceRule, string(forecast.HiddenBy)) {
		forecast.HiddenBy = mention.Hidden
	}
	if forecast.Inbox != "" && by.HidesID(v, store.ResourceInbox, string(forecast.Inbox)) {
		forecast.Inbox = mention.Hidden
	}
	return forecast
}

func viewTestedConversation(id store.ConversationID, body store.RuleBody, forecast fsm.RuleForecast) testedConversationView {
	view := testedConversationView{
		Conversation:  id,
		ruleMatchView: viewRuleMatch(body, forecast.RuleTrialResult),
		Steps:         append([]string{}, forecast.Steps...),
		Values:        render.ViewComparedValues(forecast.Values),
		CannotTell:    forecast.Doubt,
	}
	if forecast.Before != forecast.After {
		view.From, view.To = new(ruleDestinationView(forecast.Before)), new(ruleDestinationView(forecast.After))
	}
	return view
}

func viewRuleDifference(forecasts []fsm.RuleForecast) *ruleDifferenceView {
	var moves []ruleMoveView
	var doubts []ruleDoubtView
	var hiding []hidingRuleView
	var values []missedValueView
	unchanged := 0
	for _, forecast := range forecasts {
		switch {
		case forecast.Doubt != "":
			doubts = append(doubts, ruleDoubtView{Reason: forecast.Doubt})
		case forecast.Before != forecast.After:
			move := ruleMoveView{Inbox: forecast.Inbox, From: ruleDestinationView(forecast.Before), To: ruleDestinationView(forecast.After)}
			moves = append(moves, move)
		default:
			unchanged++
		}
		if forecast.HiddenBy != "" {
			hiding = append(hiding, hidingRuleView{Rule: forecast.HiddenBy})
		}
		for _, value := range render.ViewComparedValues(forecast.Values) {
			values = append(values, missedValueView{ComparedValueView: value})
		}
	}
	if slices.ContainsFunc(forecasts, isOfNamedForm) { // the name is not misspelled, so the other forms are meant to miss
		values = slices.DeleteFunc(values, func(value missedValueView) bool { return value.Field == formNameField })
	}
	return &ruleDifferenceView{
		Moves:      countDistinct(moves, func(move *ruleMoveView) *int { return &move.Count }),
		Unchanged:  unchanged,
		CannotTell: countDistinct(doubts, func(doubt *ruleDoubtView) *int { return &doubt.Count }),
		Hidden:     countDistinct(hiding, func(rule *hidingRuleView) *int { return &rule.Count }),
		Values:     countDistinct(values, func(value *missedValueView) *int { return &value.Count }),
	}
}

// formNameField is the field of a missed value that is the name of a form.
const formNameField = "form"

// isOfNamedForm reports whether a conversation got past the rule's trigger, and did not miss by the name of its form.
func isOfNamedForm(forecast fsm.RuleForecast) bool {
	missesByName := slices.ContainsFunc(forecast.Values, func(value store.ComparedValue) bool { return value.Field == formNameField })
	missesCondition := strings.HasPrefix(forecast.Pointer, "/when")
	return forecast.Matches || missesCondition && !missesByName
}

// countDistinct returns each distinct item once, with its count set, most frequent first.
func countDistinct[T comparable](items []T, countOf func(*T) *int) []T {
	counted := []T{}
	positions := map[T]int{}
	for _, item := range items {
		if _, isKnown := positions[item]; !isKnown {
			positions[item] = len(counted)
			counted = append(counted, item)
		}
		*countOf(&counted[positions[item]])++
	}
	slices.SortStableFunc(counted, func(a, b T) int { return cmp.Compare(*countOf(&b), *countOf(&a)) })
	return counted
}
