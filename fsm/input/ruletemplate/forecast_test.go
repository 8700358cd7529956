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

func drawRule(r *rand.Rand) store.RuleBody {
	on := store.Trigger{On: drawOne(r, store.OnOpened, store.OnOpened, store.OnFormSubmitted, store.OnFirstInbound)}
	on.Inbox = drawOne[store.InboxID](r, "", "", "sales", "support", "by-rules")
	if on.On == store.OnFormSubmitted {
		on.Form = drawOne(r, "", "demo", "Demo")
	}
	assign := func() []store.Step {
		team := drawOne[store.TeamID](r, "sales", "billing", "special")
		return []store.Step{{Assign: &store.AssignStep{Team: team, KeepOpen: r.IntN(3) > 0}}}
	}
	steps := drawOne(r, assign(), assign(), nil,
		[]store.Step{{Branch: &store.BranchStep{If: drawCondition(r, 1), Then: assign(), Else: drawOne(r, nil, assign())}}})
	return store.RuleBody{On: on, When: drawOne(r, nil, drawCondition(r, 2), drawCondition(r, 2)), Steps: steps, EvenIfOwned: r.IntN(4) == 0}
}

// drawArrival returns the commands by which a customer arrives.
func drawArrival(r *rand.Rand, id string) []fsm.Command {
	from := store.Sender{Address: id + "@" + id + ".example"}
	inbox := store.InboxID(drawOne(r, departments...))
	excerpt := store.Excerpt{Text: drawOne(r, "a refund, please", "hello")}
	source := drawOne(r, "ad", "news")
	contact := fsm.PutContact{
		ID: store.ContactID(id), Name: id, Addresses: []string{from.Address}, Language: drawOne(r, "de", "Deutsch", "fr"),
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

// TestForecastPredictsThePublishedRule plays the same arrivals in two companies, of which one has published the draft.
func TestForecastPredictsThePublishedRule(t *testing.T) {
	moved, matched, doubted := 0, 0, 0
	for _, seed := range tier.CoveringSeeds(150) {
		r := rand.New(rand.NewPCG(seed, 0))
		before, after := newCompany(t), newCompany(t)
		published := []store.RuleBody{drawRule(r), drawRule(r), drawRule(r)}
		draft := fsm.PutRule{ID: drawOne[store.RuleID](r, "new", "r0", "r1"), Name: "Draft", RuleBody: drawRule(r)}
		draft.Steps = append([]store.Step{{AddTag: &store.TagStep{Tag: "ran", Of: store.OfTheContact}}}, draft.Steps...)
		for _, d := range []*fixture{before, after} {
			d.applyCommands(fsm.PutInbox{ID: "by-rules", Name: "By rules"})
			for i, body := range published {
				d.publish(store.RuleID(fmt.Sprint("r", i)), body)
			}
		}
		after.publish(draft.ID, draft.RuleBody)
		for i := range 12 {
			id := fmt.Sprint("c", i)
			arrival := drawArrival(r, id)
			before.applyCommands(arrival...)
			after.applyCommands(arrival...)
			was, is := before.conversationOf(id), after.conversationOf(id)
			before.ageConversation(r, was)

			forecast := fsm.ForecastRule(before.state, draft, before.conversationOf(id), nil)
			want := [2]fsm.RuleDestination{before.destinationOf(was), after.destinationOf(is)}
			if forecast.Before == (fsm.RuleDestination{}) { // a condition reads the owner of a lead
				doubted++
				if forecast.Doubt == "" && want[0] != want[1] {
					t.Errorf("seed %d: got no change, want %v", seed, want)
				}
				continue
			}
			willRun := forecast.Matches && forecast.HiddenBy == ""
			hasRun := slices.Contains(after.state.ContactOf(is).Tags, "ran")
			if got := [2]fsm.RuleDestination{forecast.Before, forecast.After}; got != want || willRun != hasRun {
				rules, _ := json.Marshal([]any{published, draft})
				t.Errorf("seed %d: got %+v, want %v and a run: %t\n%+v\n%s", seed, forecast, want, hasRun, arrival[1], rules)
				break
			}
			if willRun {
				matched++
			}
			if want[0] != want[1] {
				moved++
			}
		}
	}
	if moved < 50 || matched < 100 || doubted > matched/2 {
		t.Errorf("%d conversations moved, %d matched, and %d were in doubt", moved, matched, doubted)
	}
}

// ageConversation changes what a forecast must not take for the state at arrival.
func (d *fixture) ageConversation(r *rand.Rand, c store.Conversation) {
	d.advanceSeconds(10)
	if c.Status != store.StatusClosed {
		d.applyCommands(drawOne[fsm.Command](r, fsm.PutTag{Conversation: c.ID, Tag: "gold"}, fsm.CloseConversation{Conversation: c.ID}))
	}
}

func (d *fixture) destinationOf(c store.Conversation) fsm.RuleDestination {
	if c.Assignment.Assignee == 0 {
		return fsm.RuleDestination{Kind: fsm.DestinationNobody}
	}
	return fsm.RuleDestination{Kind: fsm.DestinationTeam, ID: string(d.state.Teams.IDOf(c.Assignment.Team))}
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
