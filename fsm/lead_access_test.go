package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

func inboxOnlyFor(id store.InboxID, agent int) PutInbox {
	return PutInbox{ID: id, Name: "I", Access: []RosterEntry{{Agent: agentID(agent)}}}
}

func TestStandaloneLeadGoesOnlyToAgentsWithAccess(t *testing.T) {
	named := store.Step{Assign: &store.AssignStep{Agent: agentID(0), KeepOpen: true, Otherwise: []store.Step{assignToSalesStep(true)}}}
	for _, step := range []store.Step{assignToSalesStep(true), assignToSalesStep(false), named} {
		h := newFormHarness(t, step)
		h.mustApply(inboxOnlyFor("north", 1))
		for _, who := range []string{"kim", "lou"} {
			h.sendForm("north", who, "")
			h.wantOwner(store.ContactID(who), agentID(1))
		}
	}
}

func TestSubmissionJoinsOnlyALeadWithTheSameAccessList(t *testing.T) {
	for _, wait := range [][]store.Step{nil, {waitAMinuteStep}} {
		h := newFormHarness(t, append(wait, assignToSalesStep(true))...)
		h.mustApply(inboxOnlyFor("north", 0), inboxOnlyFor("north-shop", 0), inboxOnlyFor("south", 1))
		for _, inbox := range []store.InboxID{"north", "south", "north-shop", "south"} {
			h.sendForm(inbox, "p", "")
		}
		h.passSeconds(61)
		contact, _ := h.state.Contacts.ByID("p")
		leads := openStandaloneLeads(h.state, contact.Handle)
		if len(leads) != 2 {
			t.Fatalf("%d open leads", len(leads))
		}
		for i, lead := range leads {
			h.wantAssignee(h.state.Conversations.IDOf(lead), agentID(i), store.StatusOpen)
			if rows := h.state.Submissions.OfLead(lead); len(rows) != 2 {
				t.Errorf("lead %d has %d submissions", i, len(rows))
			}
		}
	}
}

func TestUpgradeAndConversionLoseNoOpenLead(t *testing.T) {
	h := newFormHarness(t)
	h.state.FeatureLevel = uint32(feature.InboxLeads) - 1
	h.mustApply(inboxOnlyFor("north", 0), PutInbox{ID: "web", Name: "Web"})
	for _, inbox := range []store.InboxID{"north", "web"} {
		body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Inbox: inbox}, Steps: []store.Step{assignToSalesStep(true)}}
		h.mustApply(PutRule{ID: store.RuleID(inbox), Name: "R", RuleBody: body}, PublishRule{ID: store.RuleID(inbox)})
	}
	assigned := h.sendForm("web", "kim", "")
	h.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, PutPresence{Agent: agentID(1), Status: "away"})
	restricted, queued := h.sendForm("north", "lou", ""), h.sendForm("web", "max", "")

	h.applyAsSystem(RaiseSemantics{To: store.MaxFeatureLevel})
	h.mustApply(formInbox("web", "t"), setAvailable(1))
	h.wantAssignee(restricted, "", store.StatusOpen)
	h.wantAssignee(queued, agentID(1), store.StatusOpen)
	h.mustApply(setAvailable(0))
	h.wantAssignee(restricted, agentID(0), store.StatusOpen)

	if again := h.sendForm("web", "kim", ""); again != assigned || len(h.state.SubmissionsOfLead(h.conversation(again))) != 2 {
		t.Errorf("a further form went to %s instead of %s", again, assigned)
	}
	h.wantAssignee(assigned, agentID(0), store.StatusOpen)
	h.wantAssignee(h.sendForm("web", "new", ""), agentID(2), store.StatusOpen)
	h.wantAssignee(h.sendForm("north", "other", ""), agentID(0), store.StatusOpen)
}

func TestRevokedAccessRequeuesAStandaloneLead(t *testing.T) {
	h := newFormHarness(t, assignToSalesStep(true))
	h.mustApply(inboxOnlyFor("north", 0), PutInboxAccess{Inbox: "north", Agent: agentID(1)})
	lead := h.sendForm("north", "kim", "")
	h.mustApply(DeleteInboxAccess{Inbox: "north", Agent: agentID(0), Conversations: toRequeue})
	h.wantAssignee(lead, agentID(1), store.StatusOpen)
}

func TestIsolatedInboxesShareNoLeadAndNoAnswers(t *testing.T) {
	h := newFormHarness(t, store.Step{Assign: &store.AssignStep{Field: "plan", KeepOpen: true}})
	h.state.Settings.IsolateInboxes = true
	form := formFrom("p", "1")
	form.Fields = map[string]string{"plan": string(agentID(1))}
	h.mustApply(PutInbox{ID: "south", Name: "South"}, form)
	first := h.latestLeadOf("p")
	h.wantAssignee(first.ID, agentID(1), store.StatusOpen)
	if second, fields := h.sendForm("south", "p", ""), h.state.ContactOf(first).Fields; second == first.ID || len(fields) > 0 {
		t.Errorf("leads %s and %s, and the contact has %v", first.ID, second, fields)
	}
}
