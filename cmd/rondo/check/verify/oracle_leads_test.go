package verify

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	features "github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestOracleWithLeads adds forms, leads that stay open, late refunds, redistributions and silent
// customers to the load. It fails if the seeds no longer reach one of salesFeatures.
func TestOracleWithLeads(t *testing.T) {
	tier.Require(t, tier.All)
	regressions := []uint64{
		52000017, // a message changes the age of a blocked escalation
		52000029, // a queued contact is merged, and then gets another owner
		5,        // a message requeues a conversation whose absent assignee is still eligible
		2077,     // the queue goes before a fallback, which ends a drain limit
		800128,   // a lead that stays open waits behind one that needs no slot
		1100326,  // a deleted owner leaves a group while conversations wait for them
		1100455,  // a successor leaves during their wrap-up time
		4100221,  // a queue is served while a job moves its conversation from one owner to another
		4100448,  // a message is sent while the conversation is pending
		4200154,  // a held-back conversation also fails its fewer_than condition

		868573349, // a transfer follows a reply, so the customer is not silent
		349843252, // a deleted owner's contact has a queued lead, and its account has another owner
	}
	seen := featureCounts{}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		l.checkInvariants(seen)
		return l.leadCommands()
	}, regressions...)
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
	for _, feature := range salesFeatures {
		if t.Logf("%s: %d", feature, seen[feature]); seen[feature] < 3 && *seeds >= 40 {
			t.Errorf("the load reaches %q only %d times", feature, seen[feature])
		}
	}
}

func (l *randomWorkload) leadCommands() []fsm.Command {
	l.auditLeads()
	contact, _ := l.state.Contacts.ByID(l.contactWithOpenLead())
	lead, _ := l.state.Conversations.LatestInInbox(contact.Handle, 0)
	_, routesForms := l.state.Rules.ByID("form")
	switch roll := l.IntN(100); {
	case !routesForms || roll < 3:
		step := oneOf(l, store.AssignStep{Team: l.randomTeam()}, store.AssignStep{Team: l.randomTeam()}, store.AssignStep{Agent: l.randomAgent()}, store.AssignStep{Owner: true})
		step.KeepOpen = l.IntN(4) > 0
		body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted, Form: "demo"}, Steps: []store.Step{{Assign: &step}}, EvenIfOwned: maybeValue(l, true)}
		return []fsm.Command{fsm.PutRule{ID: "form", Name: "Form", RuleBody: body}, fsm.PublishRule{ID: "form"}}
	case roll < 30:
		id := l.randomContact()
		from := store.Sender{Address: string(id) + "@example.com"}
		return []fsm.Command{fsm.PutContact{ID: id, Name: "P", Addresses: []string{from.Address}, Owner: oneOf(l, "", l.randomAgent()), Conversations: "none"},
			fsm.SubmitForm{Inbox: l.randomInbox(), ID: string(l.newConversationID()), Form: "demo", From: from, Tags: maybeValue(l, []string{l.randomID("r", 3)}), MintedContact: store.ContactID(fmt.Sprint("new", l.opened))}}
	case roll < 50:
		id := l.randomContact()
		return []fsm.Command{fsm.DeleteContactOwner{Contact: id}, fsm.AssignContact{Contact: id, Team: l.randomTeam(), KeepOpen: true, MintedID: l.newConversationID()}}
	case roll < 54:
		leavingAgent := l.randomAgent()
		return oneOf(l, []fsm.Command{fsm.RedistributeAgent{Agent: leavingAgent, ToAgent: l.randomAgent(), Conversations: maybeValue(l, "keep")}},
			[]fsm.Command{fsm.RedistributeAgent{Agent: leavingAgent, ToTeam: l.randomTeam()}}, []fsm.Command{fsm.DeleteAgent{ID: leavingAgent, ToTeam: l.randomTeam()}, l.putAgent(leavingAgent)})
	case roll < 55:
		l.nowMs += 2 * fsm.CreditLifeMs // refunds outlast this, returns do not
		return nil
	}
	turn, _ := l.state.Records.At(lead.LastDecision)
	return []fsm.Command{oneOf[fsm.Command](l, fsm.WorkLead{Conversation: lead.ID}, fsm.WorkLead{Conversation: lead.ID}, fsm.RefundDecision{Decision: turn.ID.String()},
		fsm.RequeueConversation{Conversation: lead.ID}, fsm.TransferConversation{Conversation: lead.ID, Team: l.randomTeam()},
		fsm.AddMessage{Conversation: l.randomConversation(), ID: string(l.newConversationID()), Direction: "outbound", MintedID: l.newConversationID()})}
}

// TestOracleWithInboxLeads switches inboxes between the two ways of routing forms, and handles their leads like conversations.
func TestOracleWithInboxLeads(t *testing.T) {
	tier.Require(t, tier.All)
	regressions := []uint64{
		53000019,  // a load falls below the fewer_than of a blocked escalation
		5043,      // a lead is reopened while its owner is absent
		5303,      // a customer who is put back keeps their place on the way to a fallback agent
		4200371,   // a colleague's timer gives a deputy's last slot to an earlier reservation
		784219286, // an owner at the drain limit gets a held-back lead, which restarts the drain interval
	}
	handled := 0
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if !l.state.Has(features.InboxLeads) {
			return l.leadCommands()
		}
		l.auditLeads()
		leads := slices.DeleteFunc(slices.Collect(l.state.Conversations.All()), func(c store.Conversation) bool { return !c.IsInboxLead() })
		switch n := l.IntN(12); {
		case n < 2:
			inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
			inbox.Assignment.Forms = "assign"
			return []fsm.Command{inbox}
		case n == 2:
			body := store.RuleBody{
				On:    store.Trigger{On: store.OnOpened, Inbox: l.randomInbox(), IncludeReopened: true},
				Steps: []store.Step{{Assign: &store.AssignStep{Team: l.randomTeam()}}},
			}
			return []fsm.Command{fsm.PutRule{ID: "return", Name: "Return", RuleBody: body}, fsm.PublishRule{ID: "return"}}
		case n < 6:
			id := string(l.newConversationID())
			from := store.Sender{Address: l.randomID("visitor", 8) + "@example.com"}
			form := oneOf(l, "demo", "quote")
			return []fsm.Command{fsm.SubmitForm{Inbox: l.randomInbox(), ID: id, Form: form, From: from, MintedContact: store.ContactID("of-" + id)}}
		case n < 10 && len(leads) > 0:
			handled++
			return []fsm.Command{l.inboxLeadCommand(oneOf(l, leads...).ID)}
		default:
			return l.leadCommands()
		}
	}, regressions...)
	if percent < 98 || handled == 0 {
		t.Errorf("%d%% of the decisions were checkable, with %d commands on inbox leads", percent, handled)
	}
}

func (l *randomWorkload) inboxLeadCommand(id store.ConversationID) fsm.Command {
	until := time.UnixMilli(l.state.NowMs).Add(time.Minute).UTC().Format(time.RFC3339)
	return oneOf[fsm.Command](l,
		fsm.WorkLead{Conversation: id},
		fsm.CloseConversation{Conversation: id},
		fsm.ReopenConversation{Conversation: id},
		fsm.SnoozeConversation{Conversation: id, Until: until},
		fsm.RequeueConversation{Conversation: id},
		fsm.TransferConversation{Conversation: id, Team: l.randomTeam()},
		fsm.AddMessage{Conversation: id, ID: fmt.Sprint("m", l.keys), Direction: "outbound", MintedID: l.newConversationID()})
}

// A leadSlot holds at most one open lead, however the access lists have changed.
type leadSlot struct {
	contact     store.ContactHandle
	inbox, form store.InboxHandle
}

func slotOfLead(s *store.State, c *store.Conversation) leadSlot {
	return leadSlot{c.Contact, c.Inbox, s.RestrictingFormInbox(c)}
}

// auditLeads checks the invariants of leads, which events do not reveal.
func (l *randomWorkload) auditLeads() {
	var open []leadSlot
	for c := range l.state.Conversations.All() {
		if !c.Lead || c.Status == store.StatusClosed {
			continue
		}
		if slices.Contains(open, slotOfLead(l.state, &c)) || !c.KeepOpen && c.Assignment.Assignee != 0 {
			l.t.Fatalf("entry %d: lead %s is its contact's second open lead, or did not close on assignment", l.state.Index, c.ID)
		}
		open = append(open, slotOfLead(l.state, &c))
	}
}
