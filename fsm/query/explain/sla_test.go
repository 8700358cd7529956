package explain

import (
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestTimelineNamesTheTargetThatApplied(t *testing.T) {
	d := newFixture(t)
	d.state.FeatureLevel = store.MaxFeatureLevel
	d.applyAndExplain("system:anonymous", fsm.PutContact{ID: "ben", Name: "Ben"}, fsm.PutInbox{ID: "mail", Name: "Mail", ServiceLevel: &fsm.ServiceLevelSettings{
		WithinSeconds: 3600, ByPriority: []fsm.PriorityTargetSettings{{Priority: 5, WithinSeconds: 600, NextWithinSeconds: new(uint32(1200))}}}})
	d.applyAndExplain("system:anonymous", fsm.OpenConversation{ID: "c", Inbox: "mail", Contact: "ben", Priority: 7},
		fsm.AddMessage{Conversation: "c", ID: "m1", Direction: "outbound", MintedID: "x"}, fsm.AddMessage{Conversation: "c", ID: "m2", MintedID: "x"})
	d.nowMs += 1_200_001
	d.applyAndExplain("system:anonymous", fsm.PutInbox{ID: "mail", Name: "Mail"})
	var got []string
	for rec := range d.state.Records.From(store.RecordID{}) {
		if _, phrase, found := strings.Cut(TimelineEntry(d.state, rec), "answered within the service level "); found {
			got = append(got, phrase)
		}
	}
	want := []string{"target. From priority 5, the target is 10 minutes.", "target for later replies. From priority 5, the target is 20 minutes."}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
