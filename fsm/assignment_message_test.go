package fsm

import (
	"maps"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	maps.Copy(laterRows, map[string]any{
		"conversations, with a deferred message": store.Conversation{Handle: 1, ID: "c1", Deferred: &store.DeferredMessage{Rule: 2, Version: 3, Run: 4, Step: 5}},
	})
}

func messageRule(template string, before ...store.Step) PutRule {
	steps := append(before, store.Step{Assign: &store.AssignStep{Team: "t"}}, store.Step{SendMessage: &store.MessageStep{Template: template}})
	return PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened}, Steps: steps}}
}

func messagesDue(s *store.State) (texts []string) {
	for rec := range s.Records.From(store.RecordID{}) {
		if text, due := AssignmentMessage(s, rec); due {
			texts = append(texts, text)
		}
	}
	return texts
}

func TestDeferredMessage(t *testing.T) {
	available := PutPresence{Agent: "ann", Status: "available"}
	team := PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "ann"}}}
	greeting, offers := team, team
	greeting.Greeting, offers.Rotation = "From the team", &store.RotationSettings{OfferSeconds: new(uint32(30))}
	hello := []string{"Hello from Ann"}
	for name, test := range map[string]struct {
		level uint32
		then  []Command
		want  []string
	}{
		"from the queue": {7, []Command{available}, hello},
		"before level 7": {6, []Command{available}, nil},
		"assigned by hand, and only once": {7, []Command{
			AssignConversation{Conversation: "c", Agent: "ann"}, AssignConversation{Conversation: "c", Agent: "ben"}}, hello},
		"instead of the team's message": {7, []Command{greeting, available}, hello},
		"not while it is only offered":  {7, []Command{offers, available}, nil},
		"after the rule was published again": {7, []Command{
			messageRule("Welcome", store.Step{SetPriority: &store.PriorityStep{Priority: 1}}), PublishRule{"r"}, available}, []string{"Welcome"}},
		"not after the rule was deleted": {7, []Command{DeleteRule{"r"}, available}, nil},
		"not after closing": {7, []Command{
			PauseRule{"r"}, CloseConversation{Conversation: "c"}, available, ReopenConversation{Conversation: "c"}}, nil},
		"not to a blocked contact": {7, []Command{PutContact{ID: "p", Name: "P", Blocked: true}, available}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHarnessAt(t, test.level)
			h.mustApply(PutAgent{ID: "ann", Name: "Ann"}, PutAgent{ID: "ben", Name: "Ben"}, team, PutInbox{ID: "i", Name: "I"}, PutContact{ID: "p", Name: "P"})
			h.mustApply(messageRule("Hello from {{agent.name}}"), PublishRule{"r"}, OpenConversation{ID: "c", Inbox: "i", Contact: "p"})
			if early := messagesDue(h.state); len(early) > 0 || h.state.Runs.Len() > 0 {
				t.Fatalf("before the assignment: messages %q, %d waiting runs", early, h.state.Runs.Len())
			}
			for _, command := range test.then {
				h.mustApply(command)
			}
			if got := messagesDue(h.state); !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
