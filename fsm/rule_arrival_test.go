package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestRulesOnOpeningForAReturningCustomer(t *testing.T) {
	away, owned := PutPresence{Agent: agentID(0), Status: "away"}, PutContactOwner{Contact: "kim", Agent: agentID(0)}
	for name, c := range map[string]struct {
		included     bool
		text         string
		before       Command
		agent, turns int
	}{
		"the rule is only for new ones": {false, "invoice", nil, 0, 1},
		"another team":                  {true, "invoice", nil, 2, 2},
		"the assignee is away":          {true, "invoice", away, 2, 2},
		"the same team":                 {true, "demo", nil, 0, 1},
		"no keyword":                    {true, "thanks", nil, 0, 1},
		"a colleague is the owner":      {true, "invoice", PutContactOwner{Contact: "kim", Agent: agentID(1)}, 0, 1},
		"the assignee is the owner":     {true, "invoice", owned, 0, 1},
	} {
		t.Run(name, func(t *testing.T) {
			h := newSalesHarness(t, PutTeam{})
			h.mustApply(PutInbox{ID: "i", Name: "I", Previews: true})
			on := store.Trigger{On: store.OnOpened, IncludeReopened: c.included}
			h.publishKeywordRule(on, "demo", assignToTeamStep("sales"))
			h.publishKeywordRule(on, "invoice", assignToTeamStep("t"))
			id := h.sendText("i", "kim", "demo", nil)
			h.mustApply(CloseConversation{id})
			if c.before != nil {
				h.mustApply(c.before)
			}
			h.sendText("i", "kim", c.text, nil)
			h.wantAssignee(id, agentID(c.agent), store.StatusOpen)
			h.wantTurnsTaken(c.turns)
		})
	}
}

func TestOnlyACustomerBringsANewSource(t *testing.T) {
	h := newInboxLeadHarness(t)
	id := h.sendText("web", "kim", "", map[string]string{"source": "ad", "ad": "spring", "order": "7"})
	body := store.RuleBody{On: store.Trigger{On: store.OnOpened, IncludeReopened: true}, Steps: []store.Step{assignToTeamStep("t")}}
	h.mustApply(PutRule{ID: "r", Name: "R", RuleBody: body}, PublishRule{ID: "r"}, CloseConversation{id}, ReopenConversation{id})
	h.wantAssignee(id, agentID(0), store.StatusOpen)
	h.mustApply(CloseConversation{id})
	h.sendText("web", "kim", "", map[string]string{"source": "newsletter", "order": "8"})
	h.wantAssignee(id, agentID(2), store.StatusOpen)
	want := []store.Attribute{{Name: "order", Value: "7"}, {Name: "source", Value: "newsletter"}}
	if got := h.conversation(id).Attributes; !store.IsSameRow(got, want) {
		t.Errorf("attributes: %v", got)
	}
}
