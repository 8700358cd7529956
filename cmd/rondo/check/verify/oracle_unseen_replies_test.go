package verify

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	features "github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestOracleWithUnseenReplies adds inboxes that are worked in another tool, returning customers, campaigns and rules that
// respect office hours to the load.
func TestOracleWithUnseenReplies(t *testing.T) {
	var last *randomWorkload
	var read store.RecordID
	seen := featureCounts{}
	percent := runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if l != last {
			last, read = l, store.RecordID{}
		}
		for rec := range l.state.Records.From(read) {
			read = rec.ID.Next()
			seen[nameUnseenReplyCase(&rec)]++
		}
		if !l.state.Has(features.UnseenReplies) {
			return nil
		}
		return l.unseenReplyCommands()
	})
	if percent < 95 {
		t.Errorf("only %d%% of the decisions were checkable", percent)
	}
	for _, name := range []string{"closing", "routed return", "hold by a rule"} {
		t.Logf("%s: %d", name, seen[name])
		if seen[name] == 0 && *seeds >= 40 {
			t.Errorf("the load reaches no %s", name)
		}
	}
}

func nameUnseenReplyCase(rec *store.Record) string {
	switch d := rec.Decision; {
	case rec.Event == store.ConversationIsClosed && rec.Actor == fsm.InactivityPrincipal:
		return "closing"
	case rec.Event == store.ConversationReopened && rec.NewRequest:
		return "routed return"
	case d != nil && d.Rule != "" && d.Cause == store.CauseOutsideHours:
		return "hold by a rule"
	default:
		return ""
	}
}

func (l *randomWorkload) unseenReplyCommands() []fsm.Command {
	id := l.newConversationID()
	visitor := l.IntN(12)
	from, contact := store.Sender{Address: fmt.Sprint("visitor", visitor, "@example.com")}, store.ContactID("of-"+id)
	message := fsm.ReceiveMessage{Inbox: l.randomInbox(), ID: string(id), MintedContact: contact, MintedID: id}
	switch roll := l.IntN(60); {
	case roll == 0 || l.state.Schedules.Len() == 0:
		l.nowMs += oneOf[int64](l, 1, 4) * store.DayMs
		return []fsm.Command{shiftSchedule(l.nowMs, "a0", "a1")}
	case roll < 8:
		inbox := l.putInbox(l.randomInbox()).(fsm.PutInbox)
		settings := &inbox.Assignment
		settings.Forms, settings.UnansweredWaits, settings.CloseInactiveDays = "assign", oneOf(l, "ignore", "ignore", ""), l.Uint32N(3)
		settings.Hours, settings.OutsideHours = "shifts", oneOf(l, store.OutsideHoursNames...)
		return []fsm.Command{inbox}
	case roll < 11:
		step := oneOf(l, store.AssignStep{Team: l.randomTeam()}, store.AssignStep{Team: l.randomTeam()}, store.AssignStep{Agent: l.randomAgent()})
		on := oneOf(l, store.Trigger{On: store.OnFormSubmitted}, store.Trigger{On: store.OnOpened, IncludeReopened: true})
		body := store.RuleBody{On: on, Steps: []store.Step{{Assign: &step}}, OfficeHours: "respect", EvenIfOwned: rareValue(l, true)}
		return []fsm.Command{fsm.PutRule{ID: "hours", Name: "Hours", RuleBody: body}, fsm.PublishRule{ID: "hours"}}
	case roll < 13:
		return []fsm.Command{fsm.ReleaseAgent{Agent: l.randomAgent(), To: "requeue"}}
	case roll < 35:
		return []fsm.Command{fsm.SubmitForm{Inbox: message.Inbox, ID: string(id), Form: "demo", From: from, MintedContact: contact}}
	case roll < 48:
		message.Direction, message.To, message.Automatic = "outbound", &from, maybeValue(l, true)
	default:
		message.From = from
	}
	return []fsm.Command{message}
}

// TestOracleWithUnseenRepliesToStandaloneLeads is the same load with the forms left to rules.
func TestOracleWithUnseenRepliesToStandaloneLeads(t *testing.T) {
	tier.Require(t, tier.CI)
	var last *randomWorkload
	var read store.RecordID
	returns := 0
	runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if !l.state.Has(features.UnseenReplies) {
			return nil
		}
		if l != last {
			last, read = l, store.RecordID{}
			step := store.AssignStep{Team: l.randomTeam(), KeepOpen: true}
			body := store.RuleBody{On: store.Trigger{On: store.OnFormSubmitted}, Steps: []store.Step{{Assign: &step}}}
			return []fsm.Command{fsm.PutRule{ID: "leads", Name: "Leads", RuleBody: body}, fsm.PublishRule{ID: "leads"}}
		}
		for rec := range l.state.Records.From(read) {
			read = rec.ID.Next()
			if rec.Inbox == 0 && nameUnseenReplyCase(&rec) == "routed return" {
				returns++
			}
		}
		commands := l.unseenReplyCommands()
		if inbox, isInbox := commands[0].(fsm.PutInbox); isInbox {
			inbox.Assignment.Forms = "rules"
			commands[0] = inbox
		}
		return commands
	})
	t.Logf("routed returns: %d", returns)
	if returns == 0 && *seeds >= 40 {
		t.Error("the load reaches no routed return")
	}
}
