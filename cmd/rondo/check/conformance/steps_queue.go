package conformance

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// queueSteps are assertions on teams, inboxes and agents: next turns, queues and assignment
// order.
var queueSteps = []stepDefinition{
	{isAssertion: true, pattern: `the last turn of {name}(?: in inbox {name})? went to {name}`, run: assertLastTurn},
	{isAssertion: true, pattern: `the next in {name} are {list}`, run: assertNextTurns},
	{isAssertion: true, pattern: `the members of {name} are {list}`, run: assertRingMembers},
	{isAssertion: true, pattern: `team {name} handed out {list}`, run: assertAssignmentOrder},
	{isAssertion: true, pattern: `{convs} waits? in {name}`, run: assertQueued},
	{isAssertion: true, pattern: `{convs} (?:is|are) (held|manual) in {name}`, run: assertConversationsInState},
	{isAssertion: true, pattern: `{convs} (?:is|are) outbound in inbox {name}`, run: assertOutboundConversations},
	{isAssertion: true, pattern: `team {name} served the oldest first`, run: assertOldestAssignedFirst},
	{isAssertion: true, pattern: `team {name} gave {name} at most {n} at once and then one each {n} seconds?`, run: assertDrainRate},
	{isAssertion: true, pattern: `those without demands differ by at most {n} between {list}`, run: assertEvenDistribution},
	{isAssertion: true, pattern: `inbox {name} has the mode {word}`, run: assertAssignmentMode},
	{isAssertion: true, pattern: `{name} is {status}`, run: assertPresence},
	{isAssertion: true, pattern: `the presence of {name} was set by {name}`, run: assertPresenceChangedBy},
	{isAssertion: true, pattern: `inbox {name} does not name {name}`, run: assertInboxOmitsAgent},
}

func assertLastTurn(ctx context.Context, w *caseState, a []string) error {
	r, err := w.get(ctx, w.resourcePath("teams", a[0])+"/rotation")
	if err != nil {
		return err
	}
	inbox := ""
	switch {
	case a[1] != "":
		inbox = w.id("inboxes", a[1])
	case w.preset.hasRingPerInbox() && r.stringAt("per") == "inbox":
		inbox = w.id("inboxes", w.inbox)
	}
	got := "nobody"
	for _, c := range r.objectsAt("cursors") {
		if c.stringAt("inbox") == inbox && c.stringAt("restriction") == "" {
			got = w.agentName(c.stringAt("agent"))
		}
	}
	return expectEqual(a[2], got)
}

func assertNextTurns(ctx context.Context, w *caseState, a []string) error {
	r, err := w.get(ctx, w.resourcePath("teams", a[0])+"/rotation")
	if err != nil {
		return err
	}
	want := splitNames(a[1])
	list, _ := r.valueAt("next").([]any)
	var got []string
	for _, id := range list[:min(len(list), len(want))] {
		got = append(got, w.agentName(fmt.Sprint(id)))
	}
	return expectList(want, got)
}

func assertRingMembers(ctx context.Context, w *caseState, a []string) error {
	team, err := w.get(ctx, w.resourcePath("teams", a[0]))
	if err != nil {
		return err
	}
	list, _ := team.valueAt("seats").([]any)
	var got []string
	for _, id := range list {
		got = append(got, w.agentName(fmt.Sprint(id)))
	}
	return expectList(splitNames(a[1]), got)
}

// listAssignments returns the team's decisions that have an assignee, in order.
func listAssignments(ctx context.Context, w *caseState, team string) ([]jsonObject, error) {
	list, err := w.listAll(ctx, "/v1/decisions", url.Values{"team": {w.id("teams", team)}})
	return slices.DeleteFunc(list, func(d jsonObject) bool { return d.stringAt("assignee") == "" }), err
}

func assertAssignmentOrder(ctx context.Context, w *caseState, a []string) error {
	list, err := listAssignments(ctx, w, a[0])
	if err != nil {
		return err
	}
	var got []string
	for _, d := range list {
		got = append(got, w.conversationNumber(d.stringAt("conversation"))+" to "+w.agentName(d.stringAt("assignee")))
	}
	return expectList(splitNames(a[1]), got)
}

// assertConversationList checks a list of conversations, in arrival order.
func assertConversationList(ctx context.Context, w *caseState, numbers string, query url.Values) error {
	items, err := w.listAll(ctx, "/v1/conversations", query)
	if err != nil {
		return err
	}
	var got []string
	for _, id := range stringsAt(items, "id") {
		got = append(got, w.conversationNumber(id))
	}
	return expectList(splitNames(numbers), got)
}

func assertQueued(ctx context.Context, w *caseState, a []string) error {
	return assertConversationList(ctx, w, a[0], url.Values{"team": {w.id("teams", a[1])}, "state": {"waiting"}})
}

func assertConversationsInState(ctx context.Context, w *caseState, a []string) error {
	return assertConversationList(ctx, w, a[0], url.Values{"team": {w.id("teams", a[2])}, "state": {a[1]}})
}

func assertOutboundConversations(ctx context.Context, w *caseState, a []string) error {
	return assertConversationList(ctx, w, a[0], url.Values{"inbox": {w.id("inboxes", a[1])}, "state": {"outbound"}})
}

// listTurnDecisions returns the team's decisions that consumed a turn.
func listTurnDecisions(ctx context.Context, w *caseState, team string) ([]jsonObject, error) {
	list, err := listAssignments(ctx, w, team)
	return slices.DeleteFunc(list, func(d jsonObject) bool { return d.valueAt("consumed_turn") != true }), err
}

func assertOldestAssignedFirst(ctx context.Context, w *caseState, a []string) error {
	list, err := listTurnDecisions(ctx, w, a[0])
	if err != nil {
		return err
	}
	var got []int
	for _, d := range list {
		n, err := strconv.Atoi(w.conversationNumber(d.stringAt("conversation")))
		if err != nil {
			return fmt.Errorf("team %s assigned %s, which does not belong to this case", a[0], d.stringAt("conversation"))
		}
		got = append(got, n)
	}
	if len(got) < 2 || !slices.IsSorted(got) {
		return &mismatchError{"two or more, the oldest first", fmt.Sprint(got)}
	}
	return nil
}

// assertDrainRate checks, using the cluster's timestamps, for an initial burst followed by one
// assignment per interval, counted from the start of the burst.
func assertDrainRate(ctx context.Context, w *caseState, a []string) error {
	times, err := agentTurnTimestamps(ctx, w, a[0], a[1])
	if err != nil {
		return err
	}
	burst, interval := parseNumber(a[2]), time.Duration(parseNumber(a[3]))*time.Second
	if len(times) <= burst {
		return &mismatchError{fmt.Sprintf("%d at once and some later", burst), fmt.Sprintf("%d in all", len(times))}
	}
	for i, at := range times {
		since := at.Sub(times[0])
		switch {
		case i < burst && since != 0:
			return &mismatchError{fmt.Sprintf("number %d of the first %d at once", i+1, burst), fmt.Sprint("after ", since)}
		case i >= burst && since < time.Duration(i-burst+1)*interval:
			return &mismatchError{fmt.Sprintf("number %d not before %s", i+1, time.Duration(i-burst+1)*interval), fmt.Sprint("after ", since)}
		}
	}
	return nil
}

// assertEvenDistribution checks that the last batch's conversations without requirements were distributed
// evenly.
func assertEvenDistribution(_ context.Context, w *caseState, a []string) error {
	counts := map[string]int{}
	for _, response := range w.caseConversations.batch {
		if response.stringAt("decision.restriction") == "" {
			counts[w.agentName(response.stringAt("conversation.assignee"))]++
		}
	}
	minCount, limit := len(w.caseConversations.batch), 0
	var got []string
	for _, name := range splitNames(a[1]) {
		minCount, limit = min(minCount, counts[name]), max(limit, counts[name])
		got = append(got, fmt.Sprintf("%s %d", name, counts[name]))
		delete(counts, name)
	}
	if limit-minCount > parseNumber(a[0]) || limit == 0 || len(counts) > 0 {
		return &mismatchError{"at most " + a[0] + " between any two of them, and nobody else", fmt.Sprint(strings.Join(got, ", "), ", others ", counts)}
	}
	return nil
}

func assertAssignmentMode(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.get(ctx, w.resourcePath("inboxes", a[0]))
	if err != nil {
		return err
	}
	return expectEqual(a[1], inbox.stringAt("assignment.mode"))
}

func assertInboxOmitsAgent(ctx context.Context, w *caseState, a []string) error {
	inbox, err := w.get(ctx, w.resourcePath("inboxes", a[0]))
	if err != nil {
		return err
	}
	text, err := json.Marshal(inbox)
	if err != nil {
		return fmt.Errorf("encode the inbox: %w", err)
	}
	if strings.Contains(w.replaceIDsWithNames(string(text)), `"`+a[1]+`"`) {
		return &mismatchError{"no " + a[1], w.replaceIDsWithNames(string(text))}
	}
	return nil
}

func assertPresence(ctx context.Context, w *caseState, a []string) error {
	agent, err := w.get(ctx, w.resourcePath("agents", a[0]))
	if err != nil {
		return err
	}
	return expectEqual(parsePresenceStatus(a[1]), agent.stringAt("presence.status"))
}

func assertPresenceChangedBy(ctx context.Context, w *caseState, a []string) error {
	agent, err := w.get(ctx, w.resourcePath("agents", a[0]))
	if err != nil {
		return err
	}
	return expectEqual(a[1], w.actorName(agent.stringAt("presence.by")))
}

// compareEvent compares an event with a description such as "actor Boss, assignee B, kind manual".
func (w *caseState) compareEvent(e client.Event, want string) error {
	var body jsonObject
	if err := json.Unmarshal(e.JSON, &body); err != nil {
		return fmt.Errorf("read the event %s: %w", e.ID, err)
	}
	var expected, got []string
	for _, pair := range splitNames(want) {
		what, _, _ := strings.Cut(pair, " ")
		expected = append(expected, pair)
		switch what {
		case "actor":
			got = append(got, "actor "+w.actorName(body.stringAt("data.actor")))
		case "assignee":
			got = append(got, "assignee "+w.agentName(body.stringAt("data.decision.assignee")))
		case "agent":
			got = append(got, "agent "+w.agentName(body.stringAt("data.agent")))
		case "team":
			got = append(got, "team "+w.names["teams/"+body.stringAt("data.team")])
		default:
			got = append(got, what+" "+body.stringAt("data.decision."+what))
		}
	}
	return expectList(expected, got)
}

// agentTurnTimestamps returns the cluster timestamps of an agent's turns in a team.
func agentTurnTimestamps(ctx context.Context, w *caseState, team, agent string) (times []time.Time, err error) {
	list, err := listTurnDecisions(ctx, w, team)
	if err != nil {
		return nil, err
	}
	for _, d := range list {
		if w.agentName(d.stringAt("assignee")) != agent {
			continue
		}
		at, err := time.Parse(time.RFC3339, d.stringAt("at"))
		if err != nil {
			return nil, fmt.Errorf("the time of decision %s: %w", d.stringAt("id"), err)
		}
		times = append(times, at)
	}
	return times, nil
}
