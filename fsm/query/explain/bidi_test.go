package explain

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestNamesCannotReorderATimeline(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous", putAgent("ann", "\u2069\u202eAnn"), putAgent("lea", "לאה"), putPresence("ann", "available"),
		putTeam("sales", "\u202eSales", store.RotationSettings{}, "ann"), putInbox("sms", "\u202eSMS", "sales"), fsm.PutContact{ID: "ben", Name: "Ben"})
	d.applyAndExplain("agent:ann", openCommand("c1", "sms"))
	d.applyAndExplain("agent:lea", fsm.NoteConversation{Conversation: "c1", Note: "n1", Text: "\u202eCall\nback"})
	d.out.Reset()
	d.writeAllEntries("c1")
	got := d.out.String()
	if strings.Contains(got, "\u202e") || !strings.Contains(got, "Assigned to Ann by") || !strings.Contains(got, "Note added by \u2068לאה\u2069: Call back.") {
		t.Errorf("timeline: %+q", got)
	}
}
