package verify

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm"
	features "github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// TestOracleWithOwners adds support forms, owned customers who queue, qualifications, and unrouted leads that are reopened.
func TestOracleWithOwners(t *testing.T) {
	seen := featureCounts{}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if !l.state.Has(features.FormOwners) {
			return l.leadCommands()
		}
		l.auditLeads()
		seen.countOwnerRoutes(l.state)
		return l.ownershipCommands()
	})
	if percent < 98 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
	for _, feature := range []string{"queue to owner", "qualified handover", "reopened submission"} {
		if seen[feature] == 0 && *seeds >= 40 {
			t.Errorf("the load never reaches %q", feature)
		}
	}
}

func (seen featureCounts) countOwnerRoutes(s *store.State) {
	for c := range s.Conversations.All() {
		rec, _ := s.NewestDecision(c)
		switch d := rec.Decision; {
		case d == nil || d.PreviousState == nil:
		case d.Kind == store.DecidedOwner && d.IsAutomatic() && d.PreviousState.State == store.StateWaiting:
			seen["queue to owner"]++
		case d.Trigger == store.ContactQualified && slices.Contains(d.Notes, store.OwnershipLost):
			seen["qualified handover"]++
		case d.PreviousState.Cause == store.CauseNoRule && c.IsInboxLead():
			seen["reopened submission"]++
		}
	}
}

func (l *randomWorkload) ownershipCommands() []fsm.Command {
	all := slices.Collect(l.state.Conversations.All())
	queued := slices.DeleteFunc(slices.Clone(all), func(c store.Conversation) bool { return !c.Assignment.IsQueued() })
	leads := slices.DeleteFunc(all, func(c store.Conversation) bool { return !c.Lead })
	switch n := l.IntN(16); {
	case n < 2:
		inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
		inbox.Assignment.Forms = oneOf(l, store.FormRoutingNames...)
		inbox.Assignment.FormOwners = oneOf(l, "use", "use", "ignore")
		return []fsm.Command{inbox}
	case n == 2:
		steps := []store.Step{{Assign: &store.AssignStep{Team: l.randomTeam(), KeepOpen: true}}}
		body := store.RuleBody{On: store.Trigger{On: store.OnContactQualified}, Steps: steps, EvenIfOwned: maybeValue(l, true)}
		return []fsm.Command{fsm.PutRule{ID: "qualified", Name: "Qualified", RuleBody: body}, fsm.PublishRule{ID: "qualified"}}
	case n < 7:
		id := string(l.newConversationID())
		from := store.Sender{Address: l.randomID("visitor", 12) + "@example.com"}
		form := oneOf(l, "demo", "quote")
		return []fsm.Command{fsm.SubmitForm{Inbox: l.randomInbox(), ID: id, Form: form, From: from, MintedContact: store.ContactID("of-" + id)}}
	case n < 10 && len(queued) > 0:
		contact := l.state.ContactOf(oneOf(l, queued...))
		return []fsm.Command{fsm.PutContactOwner{Contact: contact.ID, Agent: l.randomAgent(), Conversations: "none"}}
	case n < 15 && len(leads) > 0:
		lead := oneOf(l, leads...)
		return []fsm.Command{oneOf[fsm.Command](l,
			fsm.QualifyContact{Contact: l.state.ContactOf(lead).ID},
			fsm.ReopenConversation{Conversation: lead.ID},
			fsm.UnassignConversation{Conversation: lead.ID},
			l.inboxLeadCommand(lead.ID))}
	default:
		return l.leadCommands()
	}
}
