package fsm

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterRows["texts"] = store.Text{Record: store.RecordID{Index: 1, N: 2}, Contact: 3, Reason: "asked for Ben", Tags: []string{"vip"}, Note: "n1"}
}

// writeFreeText writes name into every kind of free text about a new conversation of a contact. Agent 0
// is available and agent 1 is not.
func (l *harness) writeFreeText(id store.ConversationID, contact store.ContactID, name string) {
	l.t.Helper()
	opened := l.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: contact, Tags: []string{name + "-first"}})[0]
	l.mustApply(RefundDecision{opened.Decision.String(), name + " is no spam"},
		AssignConversation{Conversation: id, Agent: agentID(1), Reason: Remark(name + " asked")},
		PutTag{id, name + "-put"}, PutTag{id, name + "-taken"}, DeleteTag{id, name + "-taken"}, NoteConversation{Conversation: id, Note: name + "-note"})
	_ = l.mustReject(DeleteTag{id, name + "-missing"})
}

// visibleFreeText returns the free text that each way of reading records shows, which must be the same.
func visibleFreeText(t *testing.T, s *store.State) string {
	t.Helper()
	var all strings.Builder
	text := func(rec store.Record) string { return fmt.Sprint(rec.Reason, rec.Tags, rec.Note) }
	shown := map[store.RecordID]string{}
	for rec := range s.Records.From(store.RecordID{}) {
		shown[rec.ID] = text(rec)
		all.WriteString(text(rec))
	}
	compare := func(rec store.Record) bool {
		if text(rec) != shown[rec.ID] {
			t.Errorf("record %s shows %q and %q", rec.ID, text(rec), shown[rec.ID])
		}
		return true
	}
	s.Records.Back(store.RecordID{})(compare)
	for c := range s.Conversations.All() {
		s.History(c)(compare)
		fmt.Fprint(&all, c.Tags)
	}
	return all.String()
}

func newTextHarness(t *testing.T, level uint32) *harness {
	l := newHarness(t)
	l.state.Semantics = level
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0), PutContact{ID: "q", Name: "Q"}, PutContact{ID: "r", Name: "R"}, PutContact{ID: "other", Name: "O"})
	return l
}

func (l *harness) finishErasing() (entries int) {
	for ; Erasing(l.state); entries++ {
		l.apply()
	}
	return entries
}

func TestErasureDeletesFreeText(t *testing.T) {
	l := newTextHarness(t, store.Semantics)
	l.writeFreeText("forgotten", "r", "Zyxwvut")
	l.mustApply(CloseConversation{"forgotten"})
	l.setRetentionDays(7)
	l.nowMs += 8 * store.DayMs
	l.runRetentionRound()
	if _, kept := l.state.Conversations.ByID("forgotten"); kept {
		t.Fatal("the closed conversation is still there")
	}
	l.writeFreeText("own", "p", "Zyxwvut")
	l.writeFreeText("merged", "q", "Zyxwvut")
	l.writeFreeText("others", "other", "Abcdefg")
	l.mustApply(MergeContacts{"q", "r"}, MergeContacts{"p", "q"})
	before := l.state.Clone()

	l.mustApply(EraseContact{"p"}, AssignConversation{Conversation: "own", Agent: agentID(0), Reason: "Zyxwvut was erased"})
	l.finishErasing()
	snapshot := snapshotBytes(t, l.state)
	if at := bytes.Index(snapshot, []byte("Zyxwvut")); at >= 0 {
		t.Errorf("the snapshot still holds %q", snapshot[at:at+20])
	}
	for _, s := range []*store.State{l.state, restoreSnapshot(t, snapshot)} {
		verifyChain(t, s)
		shown := visibleFreeText(t, s)
		if strings.Contains(shown, "Zyxwvut") {
			t.Errorf("the erased contact's text is shown: %s", shown)
		}
		for _, want := range []string{" asked", "-put", "-taken", "-note"} {
			if !strings.Contains(shown, "Abcdefg"+want) || !strings.Contains(visibleFreeText(t, before), "Zyxwvut"+want) {
				t.Errorf("%q is missing for the other contact, or in the view from before the erasure", want)
			}
		}
	}
}

func TestErasingTextsIsBounded(t *testing.T) {
	l := newTextHarness(t, store.Semantics)
	l.mustApply(openCommand("c"))
	var notes []Command
	for i := range 2 * StepsPerEntry * textsErasedPerStep {
		notes = append(notes, NoteConversation{Conversation: "c", Note: fmt.Sprint("Zyxwvut", i)})
	}
	l.mustApplyAll(notes)
	l.mustApply(EraseContact{"p"})
	if left := l.state.Texts.Len(); left < len(notes)/2 || left == len(notes) {
		t.Errorf("%d of %d texts are left after one entry", left, len(notes))
	}
	if strings.Contains(visibleFreeText(t, l.state), "Zyxwvut") {
		t.Error("text is shown until it is deleted")
	}
	if l.finishErasing(); l.state.Texts.Len() != 0 || *l.state.Texts.Bytes != 0 {
		t.Errorf("%d texts with %d bytes are left", l.state.Texts.Len(), *l.state.Texts.Bytes)
	}
}

// Text from before feature level 6 is inside the hash chain, so it is hidden until it expires.
func TestOlderTextIsHiddenAndExpires(t *testing.T) {
	l := newTextHarness(t, textsSince-1)
	l.writeFreeText("early", "p", "Zyxwvut")
	l.writeFreeText("late", "q", "Zyxwvut")
	l.mustApply(EraseContact{"p"})
	if l.state.Texts.Len() != 0 || l.conversation("early").Tags == nil {
		t.Fatal("entries of feature level 5 have changed their meaning")
	}
	l.mustApply(RaiseSemantics{To: textsSince}, EraseContact{"q"})
	l.finishErasing()
	snapshot := snapshotBytes(t, l.state)
	if shown := visibleFreeText(t, restoreSnapshot(t, snapshot)); strings.Contains(shown, "Zyxwvut") {
		t.Errorf("older text is shown: %s", shown)
	}
	if !bytes.Contains(snapshot, []byte("Zyxwvut asked")) {
		t.Fatal("the older text is not in the records, so this test shows nothing")
	}
	l.mustApply(PutHistoryRetention{7})
	l.nowMs += 8 * store.DayMs
	l.apply()
	if bytes.Contains(snapshotBytes(t, l.state), []byte("Zyxwvut")) {
		t.Error("the older text has outlived the retention period")
	}
}
