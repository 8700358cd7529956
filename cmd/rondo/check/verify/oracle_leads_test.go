package verify

import (
	"fmt"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOracleWithLeads adds forms, leads that stay open, late refunds, redistributions and silent
// customers to the load. It fails if the seeds no longer reach one of salesFeatures.
func TestOracleWithLeads(t *testing.T) {
	seen := tally{}
	percent := runMixed(t, func(l *load) []fsm.Command {
		l.probe(seen)
		return l.leadCommands()
	})
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
	for _, feature := range salesFeatures {
		if t.Logf("%s: %d", feature, seen[feature]); seen[feature] < 3 && *seeds >= 40 {
			t.Errorf("the load reaches %q only %d times", feature, seen[feature])
		}
	}
}

func (l *load) leadCommands() []fsm.Command {
	l.auditLeads()
	contact, _ := l.state.Contacts.ByID(l.waitingLead())
	lead, _ := l.state.Conversations.LatestOf(contact.Handle, 0)
	_, routesForms := l.state.Rules.ByID("form")
	switch roll := l.IntN(100); {
	case !routesForms || roll < 3:
		step := oneOf(l, store.AssignStep{Team: l.team()}, store.AssignStep{Team: l.team()}, store.AssignStep{Agent: l.agent()}, store.AssignStep{Owner: true})
		step.KeepOpen = l.IntN(4) > 0
		body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Form: "demo"}, Steps: []store.Step{{Assign: &step}}, EvenIfOwned: maybe(l, true)}
		return []fsm.Command{fsm.PutRule{ID: "form", Name: "Form", RuleBody: body}, fsm.PublishRule{ID: "form"}}
	case roll < 30:
		id := l.contact()
		from := store.Sender{Address: string(id) + "@example.com"}
		return []fsm.Command{fsm.PutContact{ID: id, Name: "P", Addresses: []string{from.Address}, Owner: oneOf(l, "", l.agent()), Conversations: "none"},
			fsm.SubmitForm{Inbox: l.inbox(), ID: string(l.fresh()), Form: "demo", From: from, Tags: maybe(l, []string{l.id("r", 3)}), MintedContact: store.ContactID(fmt.Sprint("new", l.opened))}}
	case roll < 50:
		id := l.contact()
		return []fsm.Command{fsm.DeleteContactOwner{Contact: id}, fsm.AssignContact{Contact: id, Team: l.team(), KeepOpen: true, MintedID: l.fresh()}}
	case roll < 54:
		leaver := l.agent()
		return oneOf(l, []fsm.Command{fsm.RedistributeAgent{Agent: leaver, ToAgent: l.agent(), Conversations: maybe(l, "keep")}},
			[]fsm.Command{fsm.RedistributeAgent{Agent: leaver, ToTeam: l.team()}}, []fsm.Command{fsm.DeleteAgent{ID: leaver, ToTeam: l.team()}, l.putAgent(leaver)})
	case roll < 55:
		l.nowMs += 2 * fsm.CreditLifeMs // refunds outlast this, returns do not
		return nil
	}
	turn, _ := l.state.Records.At(lead.Decided)
	return []fsm.Command{oneOf[fsm.Command](l, fsm.WorkLead{Conversation: lead.ID}, fsm.WorkLead{Conversation: lead.ID}, fsm.RefundDecision{Decision: turn.ID.String()},
		fsm.RequeueConversation{Conversation: lead.ID}, fsm.TransferConversation{Conversation: lead.ID, Team: l.team()},
		fsm.AddMessage{Conversation: l.conversation(), ID: string(l.fresh()), Direction: "outbound", MintedID: l.fresh()})}
}

// auditLeads checks the invariants of leads, which events do not reveal.
func (l *load) auditLeads() {
	var open []store.ContactHandle
	for c := range l.state.Conversations.All() {
		if !c.Lead || c.Status == store.StatusClosed {
			continue
		}
		if slices.Contains(open, c.Contact) || !c.KeepOpen && c.Assignment.Assignee != 0 {
			l.t.Fatalf("entry %d: lead %s is its contact's second open lead, or did not close on assignment", l.state.Index, c.ID)
		}
		open = append(open, c.Contact)
	}
}
