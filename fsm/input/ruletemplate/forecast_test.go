package ruletemplate

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func drawOne[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func drawCondition(r *rand.Rand, depth int) *store.Condition {
	switch kind := r.IntN(6); {
	case depth > 0 && kind == 0:
		return &store.Condition{Not: drawCondition(r, depth-1)}
	case depth > 0 && kind == 1:
		return &store.Condition{All: []store.Condition{*drawCondition(r, depth-1), *drawCondition(r, depth-1)}}
	case depth > 0 && kind == 2:
		return &store.Condition{Any: []store.Condition{*drawCondition(r, depth-1), *drawCondition(r, depth-1)}}
	}
	return new(drawOne(r,
		store.Condition{Field: "contact.field.size", Op: store.OpAtLeast, Value: "500", ReadAs: drawOne(r, "", store.ReadAsNumber)},
		store.Condition{Field: "contact.field.topics", Op: store.OpIs, Value: "Demo", ReadAs: drawOne(r, "", store.ReadAsList)},
		store.Condition{Field: "contact.language", Op: store.OpIs, Value: "de", ReadAs: drawOne(r, "", store.ReadAsLanguage)},
		store.Condition{Field: "conversation.inbox", Op: store.OpIs, Value: drawOne(r, departments...)},
		store.Condition{Field: "conversation.text", Op: store.OpHas, Value: "refund"},
		store.Condition{Field: "conversation.source", Op: store.OpIs, Value: "ad"},
		store.Condition{Field: "conversation.status", Op: store.OpIs, Value: "open"},
		store.Condition{Field: "conversation.tags", Op: store.OpHas, Value: "gold"},
		store.Condition{Field: "conversation.age_seconds", Op: store.OpMoreThan, Value: "5"},
		store.Condition{Field: "contact.new", Op: store.OpIs, Value: "true"},
		store.Condition{Field: "contact.owner", Op: store.OpSet},
		store.Condition{Field: "form", Op: store.OpIs, Value: "demo"},
	))
}

// The inboxes beside those of the departments.
var otherInboxes = []store.InboxID{"manual", "default", "suspended", "bot", "known"}

func newCompanyWithEveryInbox(t *testing.T) *fixture {
	d := newCompany(t)
	d.applyCommands(
		fsm.PutAgent{ID: "sam", Name: "Sam", Suspended: new(true)},
		fsm.PutAgent{ID: "robot", Name: "Robot", Kind: "bot"},
		fsm.PutInbox{ID: "by-rules", Name: "By rules"})
	assignments := []fsm.InboxAssignment{
		{Mode: "manual", Team: "sales"},
		{Mode: "default_assignee", Agent: "special"},
		{Mode: "default_assignee", Agent: "sam"},
		{Mode: "rotation", Team: "support", Bot: "robot"},
		{Mode: "rotation", Team: "billing", KnownWithoutOwner: "team_inbox"},
	}
	for i, id := range otherInboxes {
		assignments[i].Forms = "assign"
		d.applyCommands(fsm.PutInbox{ID: id, Name: string(id), Previews: true, Assignment: assignments[i]})
	}
	onCall := store.Trigger{On: store.OnRule}
	d.publish("called", store.RuleBody{On: onCall, Steps: []store.Step{{Assign: &store.AssignStep{Team: "billing"}}}})
	onTag := store.Trigger{On: store.OnTagApplied, Tag: "routes"}
	d.publish("tagged", store.RuleBody{On: onTag, Steps: []store.Step{{Assign: &store.AssignStep{Team: "special"}}}})
	return d
}

func drawTeam(r *rand.Rand) store.TeamID {
	return drawOne[store.TeamID](r, "sales", "billing", "special")
}

func drawAssignStep(r *rand.Rand, depth int) *store.AssignStep {
	step := drawOne(r,
		store.AssignStep{Team: drawTeam(r)}, store.AssignStep{Team: drawTeam(r)}, store.AssignStep{Team: drawTeam(r), WithinSeconds: 60},
		store.AssignStep{Agent: drawOne[store.AgentID](r, "sam", "special")}, store.AssignStep{Owner: true},
		store.AssignStep{Field: "manager"}, store.AssignStep{Nobody: true})
	if step.Nobody {
		return &step
	}
	step.KeepOpen = r.IntN(3) > 0
	if step.WithinSeconds > 0 || depth > 0 && r.IntN(2) == 0 {
		step.Otherwise = []store.Step{{Assign: &store.AssignStep{Team: drawTeam(r), KeepOpen: step.KeepOpen}}}
	}
	return &step
}

// drawSteps draws every kind of step, except for the jump that drawRule adds.
func drawSteps(r *rand.Rand, depth int) (steps []store.Step) {
	for range r.IntN(3) + depth {
		switch kind := r.IntN(10); {
		case kind < 4:
			steps = append(steps, store.Step{Assign: drawAssignStep(r, depth)})
		case kind == 4 && depth > 0:
			then := append(drawSteps(r, 0), store.Step{Assign: drawAssignStep(r, 0)})
			steps = append(steps, store.Step{Branch: &store.BranchStep{If: drawCondition(r, 1), Then: then, Else: drawSteps(r, 0)}})
		case kind == 5:
			wait := drawOne(r, store.WaitStep{Seconds: 60}, store.WaitStep{Seconds: 60}, store.WaitStep{Schedule: "office"})
			steps = append(steps, store.Step{Wait: &wait})
		default:
			var step store.Step
			text := drawOne(r, `{"add_tag":{"tag":"gold"}}`, `{"add_tag":{"tag":"routes"}}`, `{"remove_tag":{"tag":"gold"}}`,
				`{"set_field":{"field":"plan","value":"pro"}}`, `{"set_priority":{"priority":4}}`, `{"move":{"team":"special"}}`,
				`{"move":{"team":"sales"}}`, `{"move":{"inbox":"billing"}}`, `{"send_assignment_message":{"template":"Hello"}}`,
				`{"add_comment":{"note":"n"}}`, `{"notify":{"assignee":true}}`, `{"follow":{"agent":"special"}}`, `{"close":{}}`,
				`{"reopen":{}}`, `{"snooze":{"seconds":60}}`, `{"trigger_rule":{"rule":"called"}}`, `{"requeue":{}}`,
				`{"close":{}}`, `{"webhook":{"url":"https://crm.example.com"}}`)
			if err := json.Unmarshal([]byte(text), &step); err != nil {
				panic(err)
			}
			steps = append(steps, step)
		}
	}
	return steps
}

func drawRule(r *rand.Rand) store.RuleBody {
	on := store.Trigger{On: drawOne(r, store.OnOpened, store.OnOpened, store.OnFormSubmitted, store.OnFirstInbound)}
	on.Inbox = drawOne(r, "", "", "", "sales", "by-rules", drawOne(r, otherInboxes...))
	if on.On == store.OnFormSubmitted {
		on.Form = drawOne(r, "", "demo", "Demo")
	}
	steps := drawSteps(r, 1)
	if len(steps) > 1 && r.IntN(8) == 0 {
		steps[len(steps)-1].Label = "last"
		steps = slices.Insert(steps, 0, store.Step{Jump: &store.JumpStep{To: "last"}})
	}
	return store.RuleBody{On: on, When: drawOne(r, nil, drawCondition(r, 2), drawCondition(r, 2)), Steps: steps, EvenIfOwned: r.IntN(4) == 0}
}

// drawArrival returns the commands by which a customer arrives.
func drawArrival(r *rand.Rand, id string) []fsm.Command {
	from := store.Sender{Address: id + "@" + id + ".example"}
	inbox := drawOne(r, store.InboxID(drawOne(r, departments...)), drawOne(r, otherInboxes...))
	excerpt := store.Excerpt{Text: drawOne(r, "a refund, please", "hello")}
	source := drawOne(r, "ad", "news")
	contact := fsm.PutContact{
		ID: store.ContactID(id), Name: id, Addresses: []string{from.Address}, Language: drawOne(r, "de", "Deutsch", "fr"),
		Owner:  drawOne[store.AgentID](r, "", "", "", "", "shared", "special"),
		Fields: map[string]string{"manager": drawOne(r, "special", "sam", "nobody")},
	}
	if r.IntN(2) == 0 {
		return []fsm.Command{contact, fsm.ReceiveMessage{
			Inbox: inbox, ID: id, From: from, MintedContact: "new", MintedID: store.ConversationID(id), Excerpt: excerpt,
			Attributes: map[string]string{"source": source}, Tags: drawOne(r, nil, []string{"gold"}),
		}}
	}
	return []fsm.Command{contact, fsm.SubmitForm{
		Inbox: drawOne(r, inbox, inbox, "by-rules"), ID: id, Form: drawOne(r, "demo", "contact"), From: from, MintedContact: "new",
		Excerpt: excerpt, Answers: []store.Answer{{Label: "utm_source", Value: source}},
		RuleFields: []store.Attribute{
			{Name: "size", Value: drawOne(r, "80", "800", "1,000", "many")},
			{Name: "topics", Value: drawOne(r, "Demo", "Demo, Pricing", "Pricing")},
		},
	}}
}

// TestForecastPredictsThePublishedRule plays the same arrival in two companies, of which one has published the draft.
func TestForecastPredictsThePublishedRule(t *testing.T) {
	tier.Require(t, tier.All)
	moved, matched, doubted := 0, 0, 0
	for _, seed := range tier.CoveringSeeds(600) {
		r := rand.New(rand.NewPCG(seed, 0))
		before, after := newCompanyWithEveryInbox(t), newCompanyWithEveryInbox(t)
		published := []store.RuleBody{drawRule(r), drawRule(r), drawRule(r)}[:r.IntN(4)]
		draft := fsm.PutRule{ID: drawOne[store.RuleID](r, "new", "r0", "r1"), Name: "Draft", RuleBody: drawRule(r)}
		draft.Steps = append([]store.Step{{AddTag: &store.TagStep{Tag: "ran", Of: store.OfTheContact}}}, draft.Steps...)
		for _, d := range []*fixture{before, after} {
			for i, body := range published {
				d.publish(store.RuleID(fmt.Sprint("r", i)), body)
			}
		}
		after.publish(draft.ID, draft.RuleBody)
		for i := range 8 {
			id := fmt.Sprint("c", i)
			arrival := drawArrival(r, id)
			want := [2]fsm.RuleDestination{before.playArrival(id, arrival), after.playArrival(id, arrival)}
			hasRun := slices.Contains(after.state.ContactOf(after.firstConversationOf(id)).Tags, "ran")
			was, is := before.firstConversationOf(id), after.firstConversationOf(id)
			before.ageConversation(r, was)
			after.advanceSeconds(10)

			forecast := fsm.ForecastRule(before.state, draft, before.firstConversationOf(id), nil)
			willRun := forecast.Matches && forecast.HiddenBy == ""
			isRight := before.isAt(was, want[0], forecast.Before) && after.isAt(is, want[1], forecast.After) && willRun == hasRun
			if forecast.Before == (fsm.RuleDestination{}) { // it names no destination
				// A step records no decision if the rotation has happened to choose the owner already.
				bothReachOwner := was.Assignment.Assignee == is.Assignment.Assignee &&
					slices.Contains(want[:], fsm.RuleDestination{Kind: fsm.DestinationOwner})
				isRight = forecast.Doubt != "" || want[0] == want[1] || bothReachOwner
			}
			if !isRight {
				rules, _ := json.Marshal([]any{published, draft})
				t.Errorf("seed %d: got %+v, want %v and a run: %t\n%+v\n%s", seed, forecast, want, hasRun, arrival, rules)
				break
			}
			switch {
			case forecast.Doubt != "":
				doubted++
			case want[0] != want[1]:
				moved++
				matched++
			case willRun:
				matched++
			}
		}
	}
	if moved < 150 || doubted > 2*matched {
		t.Errorf("%d conversations moved, %d matched, and %d were in doubt", moved, matched, doubted)
	}
}

// firstConversationOf returns the zero value while a waiting rule has not opened the contact's lead yet.
func (d *fixture) firstConversationOf(id string) (first store.Conversation) {
	contact, _ := d.state.Contacts.ByID(store.ContactID(id))
	for c := range d.state.Conversations.OfContact(contact.Handle) {
		if first.Handle == 0 || c.Handle < first.Handle {
			first = c
		}
	}
	return first
}

// playArrival returns the first place to which an arrival goes, after any waits that precede it.
func (d *fixture) playArrival(id string, arrival []fsm.Command) fsm.RuleDestination {
	d.applyCommands(arrival...)
	for range 100 {
		c := d.firstConversationOf(id)
		if c.Handle != 0 && (!c.AwaitsRule() || c.Status == store.StatusClosed || d.isMoved(c)) {
			break
		}
		d.advanceSeconds(60)
	}
	return d.destinationOf(d.firstConversationOf(id))
}

func (d *fixture) isMoved(c store.Conversation) bool {
	return slices.ContainsFunc(slices.Collect(d.state.ConversationHistory(c)), func(rec store.Record) bool {
		return rec.Event == store.ConversationMoved
	})
}

// ageConversation changes what a forecast must not take for the state at arrival.
func (d *fixture) ageConversation(r *rand.Rand, c store.Conversation) {
	d.advanceSeconds(10)
	c, _ = d.state.Conversations.Get(c.Handle)
	if c.Status != store.StatusClosed {
		d.applyCommands(drawOne[fsm.Command](r, fsm.PutTag{Conversation: c.ID, Tag: "gold"}, fsm.CloseConversation{Conversation: c.ID}))
	}
}

// isAt also accepts the agent who has c, because a step that names the assignee records no decision.
func (d *fixture) isAt(c store.Conversation, actual, forecast fsm.RuleDestination) bool {
	assignee := fsm.RuleDestination{Kind: fsm.DestinationAgent, ID: string(d.state.Agents.IDOf(c.Assignment.Assignee))}
	return forecast == actual || forecast == assignee && actual.Kind != fsm.DestinationClosed
}

// destinationOf reads where the router has put a conversation.
func (d *fixture) destinationOf(c store.Conversation) fsm.RuleDestination {
	var kind store.DecisionKind
	for rec := range d.state.ConversationHistory(c) {
		isClosedByStep := rec.Event == store.ConversationIsClosed && rec.Rule != 0 && !(c.ClosesOnAssignment() && c.Assignment.Assignee != 0)
		if isClosedByStep {
			return fsm.RuleDestination{Kind: fsm.DestinationClosed}
		}
		if rec.Decision != nil && kind == 0 {
			kind = rec.Decision.Kind
		}
	}
	switch at := c.Assignment; {
	case d.isMoved(c):
		return fsm.RuleDestination{Kind: fsm.DestinationInbox, ID: string(d.state.Inboxes.IDOf(c.Inbox))}
	case at.Assignee == 0:
		return fsm.RuleDestination{Kind: fsm.DestinationNobody}
	case kind == store.DecidedOwner:
		return fsm.RuleDestination{Kind: fsm.DestinationOwner}
	case kind == store.DecidedRule, kind == store.DecidedDefaultAssignee, kind == store.DecidedBot:
		return fsm.RuleDestination{Kind: fsm.DestinationAgent, ID: string(d.state.Agents.IDOf(at.Assignee))}
	default:
		return fsm.RuleDestination{Kind: fsm.DestinationTeam, ID: string(d.state.Teams.IDOf(at.Team))}
	}
}

// TestForecastOfUsualDrafts makes sure that a doubt does not stand in for an answer that the configuration gives.
func TestForecastOfUsualDrafts(t *testing.T) {
	const toSales = `{"assign":{"team":"sales"}}`
	for _, c := range []struct{ inbox, owner, steps, want string }{
		{"bot", "", toSales, "{ } { } bot"},
		{"manual", "", toSales, "{nobody } {team sales} "},
		{"support", "", toSales + `,{"wait":{"seconds":259200}},{"close":{}}`, "{team support} {team sales} "},
		{"support", "", `{"wait":{"seconds":60}},` + toSales, "{team support} {team sales} "},
		{"support", "", `{"assign":{"agent":"sam","otherwise":[` + toSales + `]}}`, "{team support} {team sales} "},
		{"billing", "special", toSales, "{ } { } owner"},
		{"support", "special", toSales, "{owner } {owner } "},
	} {
		d := newCompanyWithEveryInbox(t)
		steps := []store.Step{{Assign: &store.AssignStep{Team: "sales"}}}
		d.publish("r", store.RuleBody{On: store.Trigger{On: store.OnOpened, Inbox: "billing"}, Steps: steps, EvenIfOwned: true})
		d.applyCommands(
			fsm.PutContact{ID: "kim", Name: "Kim", Owner: store.AgentID(c.owner)},
			fsm.OpenConversation{ID: "c", Inbox: store.InboxID(c.inbox), Contact: "kim"})
		draft := fsm.PutRule{ID: "r"}
		if err := json.Unmarshal([]byte(`{"on":{"on":"conversation_opened"},"steps":[`+c.steps+`]}`), &draft.RuleBody); err != nil {
			t.Fatal(err)
		}
		forecast := fsm.ForecastRule(d.state, draft, d.conversationOf("kim"), nil)
		if got := fmt.Sprint(forecast.Before, " ", forecast.After, " ", forecast.Doubt); got != c.want {
			t.Errorf("%s in %s: got %q, want %q", c.steps, c.inbox, got, c.want)
		}
	}
}

func TestForecastCannotTell(t *testing.T) {
	d := newCompany(t)
	d.applyCommands(
		fsm.PutInbox{ID: "plain", Name: "Without previews", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.ReceiveMessage{Inbox: "plain", ID: "m", From: store.Sender{Address: "+1"}, MintedContact: "kim", MintedID: "c"})
	const toSpecial = `"steps":[{"assign":{"team":"special"}}]`
	const isOpen = `{"field":"schedule.open","of":"office","op":"is","value":"true"}`
	for body, want := range map[string]string{
		`"when":{"field":"conversation.text","op":"has","value":"refund"},` + toSpecial:        fsm.DoubtText,
		`"when":{"field":"contact.field.due","op":"before","value":"today"},` + toSpecial:      fsm.DoubtTime,
		`"when":{"field":"team.eligible","op":"is","value":"true"},` + toSpecial:               fsm.DoubtPresence,
		`"when":{"all":[` + isOpen + `,{"field":"contact.tags","op":"set"}]},` + toSpecial:     "",
		`"steps":[{"branch":{"if":` + isOpen + `,"then":[{"assign":{"team":"special"}}]}}]`:    fsm.DoubtTime,
		`"steps":[{"branch":{"if":` + isOpen + `,"then":[{"wait":{"seconds":5}}]}}]`:           "",
		`"steps":[{"assign":{"agent":"special","only_available":true}}]`:                       fsm.DoubtPresence,
		`"steps":[{"label":"a","jump":{"to":"a"}}]`:                                            fsm.DoubtSteps,
		`"steps":[{"label":"a","branch":{"if":` + isOpen + `,"then":[{"jump":{"to":"a"}}]}}]`:  fsm.DoubtSteps,
		`"steps":[{"webhook":{"url":"https://crm.example.com","save":{"manager":"manager"}}}]`: fsm.DoubtSteps,
	} {
		draft := fsm.PutRule{ID: "new"}
		if err := json.Unmarshal([]byte(`{"on":{"on":"conversation_opened"},`+body+`}`), &draft.RuleBody); err != nil {
			t.Fatal(err)
		}
		if got := fsm.ForecastRule(d.state, draft, d.conversationOf("kim"), nil); got.Doubt != want || got.Before != got.After {
			t.Errorf("%s: got %+v, want the doubt %q", body, got, want)
		}
	}
}

func TestForecastLeavesAnOwnersCustomer(t *testing.T) {
	d := newCompany(t)
	d.applyCommands(
		fsm.PutContact{ID: "kim", Name: "Kim", Owner: "sales"},
		fsm.OpenConversation{ID: "c", Inbox: "sales", Contact: "kim"})
	for evenIfOwned, want := range map[bool]string{false: fsm.DestinationOwner, true: fsm.DestinationTeam} {
		steps := []store.Step{{Assign: &store.AssignStep{Team: "special"}}}
		draft := fsm.PutRule{ID: "new", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: steps, EvenIfOwned: evenIfOwned}}
		if got := fsm.ForecastRule(d.state, draft, d.conversationOf("kim"), nil); got.After.Kind != want {
			t.Errorf("even_if_owned %t: got %+v, want %s", evenIfOwned, got.After, want)
		}
	}
}
