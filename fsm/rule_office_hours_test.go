package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func officeHoursRule(step store.AssignStep) PutRule {
	body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted}, Steps: []store.Step{{Assign: &step}}, OfficeHours: "respect"}
	return PutRule{ID: "r", Name: "R", RuleBody: body}
}

func TestRuleRespectsOfficeHours(t *testing.T) {
	const nightMs = 8 * 3600 * 1000
	otherwise := []store.Step{assignToTeamStep("t")}
	for name, test := range map[string]struct {
		step  store.AssignStep
		cause store.AssignmentCause
		turns int
	}{
		"team":           {store.AssignStep{Team: "sales"}, store.CauseOutsideHours, 1},
		"with a timeout": {store.AssignStep{Team: "sales", WithinSeconds: 60, Otherwise: otherwise}, store.CauseRule, 1},
		"agent":          {store.AssignStep{Agent: agentID(0)}, store.CauseRule, 0},
	} {
		for _, mode := range []string{"manual", "rotation"} {
			t.Run(name+" "+mode, func(t *testing.T) {
				h := newSalesHarness(t, PutTeam{})
				h.putInboxWithOfficeHours(nightMs)
				inbox := formInbox("web", "t")
				inbox.Assignment.Mode, inbox.Assignment.Hours, inbox.Assignment.OutsideHours = mode, "office", "wait"
				h.mustApply(inbox, officeHoursRule(test.step), PublishRule{ID: "r"}, putOwnedContact("lou", 2))
				h.publishRule("all", store.OnOpened, otherwise...) // by day, it also leaves a routed lead alone
				lead, owned := h.sendForm("web", "kim", ""), h.sendForm("web", "lou", "")
				h.sendForm("web", "kim", "")
				h.runClock(nightMs / 2)
				h.wantUnassigned(lead, test.cause, "")
				h.wantUnassigned(owned, test.cause, "")
				h.runClock(nightMs)
				h.wantAssignee(lead, agentID(0), store.StatusOpen)
				h.wantAssignee(owned, agentID(2), store.StatusOpen)
				h.wantTurnsTaken(test.turns)
				h.wantEventCount(store.QueueAlert, 0)
			})
		}
	}
}
