package outbound

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestEscalationSaysWhatHappenedAndWhoHasTheCustomer(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	steps := []fsm.EscalationSettings{
		{When: "no_reply", AfterSeconds: 60, Do: "next"},
		{When: "no_reply", AfterSeconds: 60, Do: "supervisors"},
	}
	f.mustApply(fsm.PutAgent{ID: "mia", Name: "Mia", Role: "supervisor"}, fsm.PutPresence{Agent: "ben", Status: "available"},
		fsm.PutTeam{ID: "help", Name: "Help", Members: []fsm.TeamMember{{Agent: "ana"}, {Agent: "ben"}}, Escalations: steps})
	f.receiveMessage("c1", "Kim", nil)
	view := f.Latest().Clone()
	for _, want := range []string{
		"No reply in time: Kim (Support), now with Ben",
		"No reply from several agents: Kim (Support), now with Ben",
	} {
		entry := fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: view.NowMs + 61_000}
		if _, err := fsm.Apply(view, view.Index+1, entry); err != nil {
			t.Fatal(err)
		}
		got := ""
		for rec := range view.Records.From(store.RecordID{Index: view.Index}) {
			if rec.Event == store.ConversationEscalated && len(rec.Notices) > 0 {
				got += buildDigest(view, store.Connector{}, []notification{{rec.Notices[0], &rec}}).subject
			}
		}
		if got != want {
			t.Errorf("got the subject %q, want %q", got, want)
		}
	}
	for language, w := range translations {
		for _, reason := range store.EscalationReasons {
			if w.escalations[reason] == "" {
				t.Errorf("%s has no text for %s", language, reason)
			}
		}
	}
}
