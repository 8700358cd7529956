package fsm

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestRecordSketchesMatchRecords: a sketch says what the whole record says, of each that reports count, from
// any record on and over several segments.
func TestRecordSketchesMatchRecords(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(4, store.RotationSettings{OfferSeconds: uint32Ptr(30)})
	l.mustApply(setAvailable(0), setAvailable(1))
	for i := range 700 {
		id := store.ConversationID(fmt.Sprint("c", i))
		l.mustApply(openCommand(string(id)), PutPresence{Agent: agentID(1), Status: []string{"away", "available"}[i%2], Reason: strings.Repeat("\u20ac", 150)})
		l.mustApply(AddMessage{Conversation: id, ID: fmt.Sprint("m", i), MintedID: id + "n", Direction: store.Outbound.String(), Automatic: i%3 == 0})
		if i%5 == 0 {
			l.mustApply(CloseConversation{Conversation: id})
		}
		l.nowMs += 20_000
	}
	if n := len(l.state.Records.Full); n < 1 {
		t.Fatalf("%d full segments", n)
	}
	var want []store.Record
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Decision == nil && !store.SketchedEvents[rec.Event] {
			continue
		}
		kept := store.Record{ID: rec.ID, Seq: rec.Seq, TimeMs: rec.TimeMs, Event: rec.Event, Conversation: rec.Conversation, Agent: rec.Agent, Team: rec.Team, Inbox: rec.Inbox, Actor: rec.Actor}
		if rec.Automatic = rec.Automatic && rec.Event == store.MessageSent; rec.Event == store.MessageSent {
			kept.Automatic = rec.Automatic
		}
		if kept.Routing.Override.Strategy = rec.Routing.Override.Strategy; rec.MessageID != "" {
			kept.MessageID = store.SketchedMessage
		}
		if d := rec.Decision; d != nil {
			kept.Decision = &store.Decision{Kind: d.Kind, Assignee: d.Assignee, Before: d.Before, Turn: d.Turn, Passed: d.Passed, Cause: d.Cause,
				Trigger: d.Trigger, Notes: d.Notes}
		}
		want = append(want, kept)
	}
	for _, from := range []int{0, 1, len(want) / 2, len(want) - 1, len(want)} {
		after := store.RecordID{}
		if from > 0 {
			after = want[from-1].ID
		}
		i := from
		for rec := range store.Sketches(&l.state.Records, after) {
			got := *rec
			if d := got.Decision; d != nil {
				one := *d
				one.Passed, one.Notes = slices.Clone(d.Passed), store.OrNil(slices.Clone(d.Notes))
				if got.Decision = &one; len(one.Passed) == 0 {
					one.Passed = nil
				}
			}
			if i >= len(want) || !reflect.DeepEqual(got, want[i]) {
				t.Fatalf("from %d, sketch %d is %+v", from, i, got)
			}
			i++
		}
		if i != len(want) {
			t.Errorf("from %d there are %d sketches, want %d", from, i-from, len(want)-from)
		}
	}
}
