package fsm

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// personalDataMarkers are strings that cannot occur in a snapshot by chance.
var personalDataMarkers = []string{"Zyxwvut", "+49777123", "zyx@vut.example", "fieldvalue77", "fieldname77", "tagmark77", "zz-lang77", "region77", "attrvalue77", "secondname77"}

// findPlantedMarkers returns the personalDataMarkers that occur in data.
func findPlantedMarkers(data []byte) (found []string) {
	for _, mark := range personalDataMarkers {
		if bytes.Contains(data, []byte(mark)) {
			found = append(found, mark)
		}
	}
	return found
}

// createMarkedContacts creates two contacts with a marker in every field. They have messages, changes and
// rejected commands.
func (h *harness) createMarkedContacts() {
	h.t.Helper()
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0),
		PutContact{ID: "x", Name: "Zyxwvut", Addresses: []string{"+49777123"}, Tags: []string{"tagmark77"},
			Fields: map[string]string{"fieldname77": "fieldvalue77"}, Language: "zz-lang77", Region: "region77"},
		PutContact{ID: "y", Name: "secondname77", Addresses: []string{"zyx@vut.example"}},
		OpenConversation{ID: "c1", Inbox: "i", From: &store.Sender{Address: "+49777123"}, MintedContact: "m1", Attributes: map[string]string{"order": "attrvalue77"}},
		OpenConversation{ID: "c2", Inbox: "i", Contact: "y", Attributes: map[string]string{"order": "attrvalue77"}},
		CloseConversation{"c2"}, AssignConversation{Conversation: "c1", Agent: agentID(1)},
		ReceiveMessage{Inbox: "i", ID: "M1", From: store.Sender{Address: "zyx@vut.example", Name: "Zyxwvut"}, MintedContact: "m2", MintedID: "c9"},
		PutContact{ID: "x", Name: "Zyxwvut II", Addresses: []string{"+49777123"}, Tags: []string{"tagmark77"}},
		PutContactTag{"x", "tagmark77b"}, DeleteContactTag{"x", "tagmark77b"},
		PutContactOwner{Contact: "y", Agent: agentID(1)}, DeleteContactOwner{Contact: "y"},
		PutPresence{Agent: agentID(0), Status: "away"}, AssignContact{Contact: "x", Team: "t", MintedID: "lead"})
	// Rejections are stored too.
	for _, c := range []Command{
		PutContact{ID: "p", Name: "P", Addresses: []string{"+49777123"}}, DeleteContactTag{"x", "tagmark77c"},
		OpenConversation{ID: "c1", Inbox: "i", From: &store.Sender{Address: "zyx@vut.example", Name: "Zyxwvut"}, MintedContact: "m3", Attributes: map[string]string{"order": "attrvalue77b"}},
		PutContact{ID: "x", Name: "Zyxwvut", Addresses: []string{"zyx@vut.example"}},
	} {
		_ = h.mustReject(c)
	}
}

// TestNothingOfAnErasedContactIsLeft checks that no table, record, revision, index or rejection holds the
// contact's data, and that the hash chain still verifies.
func TestNothingOfAnErasedContactIsLeft(t *testing.T) {
	h := newHarness(t)
	h.createMarkedContacts()
	before := snapshotBytes(t, h.state)
	if found := findPlantedMarkers(before); len(found) != len(personalDataMarkers) {
		t.Fatalf("before, only %v are found of %v: the test looks at nothing", found, personalDataMarkers)
	}
	var records bytes.Buffer
	for rec := range h.state.Records.From(store.RecordID{}) {
		records.Write(store.Encode(rec))
	}
	if found := findPlantedMarkers(records.Bytes()); found != nil {
		t.Fatalf("the records hold %v", found)
	}

	h.mustApply(MergeContacts{"x", "y"})
	h.mustApply(EraseContact{"x"})
	after := snapshotBytes(t, h.state)
	if found := findPlantedMarkers(after); found != nil {
		t.Errorf("the snapshot still holds %v", found)
	}
	for _, s := range []*store.State{h.state, restoreSnapshot(t, after)} {
		contact, _ := s.Contacts.ByID("x")
		if contact.ErasedMs != h.nowMs || contact.Name != "" {
			t.Errorf("the row is %+v", contact)
		}
		for key := range s.Contacts.Addresses.From(store.ContactAddressKey{}) {
			t.Errorf("the index still has %v", key)
		}
		for key := range s.Contacts.Properties.From(store.ContactPropertyKey{}) {
			if row, _ := s.Contacts.Get(key.Handle); row.ID != "p" { // "p" is another contact
				t.Errorf("the index still has %v", key)
			}
		}
	}
	if h.conversation("lead").Status != store.StatusClosed {
		t.Error("the lead still waits")
	}
	if got, want := computeHashChain(h.state), h.state.Chain; got != want {
		t.Errorf("the records give the chain %x, want %x", got, want)
	}
	checkRevisions(t, h.state)
}

// computeHashChain computes the hash chain from the records alone.
func computeHashChain(s *store.State) (chain [32]byte) {
	entries, order := map[uint64][]byte{}, []uint64(nil)
	for _, rec := range s.Records.PackedRecords() {
		if !slices.Contains(order, rec.ID.Index) {
			order = append(order, rec.ID.Index)
		}
		entries[rec.ID.Index] = append(entries[rec.ID.Index], rec.Framed...)
	}
	for _, index := range order {
		chain = sha256.Sum256(append(chain[:], entries[index]...))
	}
	return chain
}

// TestContactJobsContinueAcrossEntries covers owner changes, merges and erasures that exceed an entry's step
// budget. Later entries finish the work on behalf of the original actor, and process each conversation
// exactly once.
func TestContactJobsContinueAcrossEntries(t *testing.T) {
	const many = 2*StepsPerEntry + 10
	h := newHarness(t)
	h.setUpTeam(1, store.RotationSettings{})
	h.mustApply(setAvailable(0), putAgent(1), putAgent(2), PutContact{ID: "q", Name: "Q"})
	var opens []Command
	for i := range many {
		opens = append(opens, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Attributes: map[string]string{"a": "b"}})
	}
	h.mustApplyAll(opens)
	settle := func() {
		for range 4 {
			h.apply()
		}
		if due, ok := h.state.NextDueTime(); ok && due == 0 {
			t.Fatal("it does not come to an end")
		}
	}
	count := func(want string, is func(store.Conversation) bool) {
		t.Helper()
		n := 0
		for i := range many {
			if is(h.conversation(store.ConversationID(fmt.Sprint("c", i)))) {
				n++
			}
		}
		if n != many {
			t.Errorf("%d of %d %s", n, many, want)
		}
	}

	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	if n := h.state.OpenConversationCount(agentHandleOf(h, 1)); n == 0 || n > StepsPerEntry {
		t.Fatalf("%d were given in the entry itself", n)
	}
	if due, ok := h.state.NextDueTime(); !ok || due != 0 {
		t.Fatal("nobody goes on")
	}
	h.mustApply(PutContactOwner{Contact: "p", Agent: agentID(2)}) // the later command wins
	settle()
	count("are the last owner's", func(c store.Conversation) bool { return c.Assignment.Assignee == agentHandleOf(h, 2) })
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Event == store.ConversationAssigned && !strings.HasPrefix(rec.Actor, "agent:x") {
			t.Fatalf("%+v was not by who asked", rec)
		}
	}

	h.mustApply(MergeContacts{"q", "p"})
	settle()
	q, _ := h.state.Contacts.ByID("q")
	count("were moved", func(c store.Conversation) bool { return c.Contact == q.Handle })
	h.mustApply(EraseContact{"q"})
	settle()
	count("are blank", func(c store.Conversation) bool { return c.Attributes == nil })
}

func agentHandleOf(h *harness, i int) store.AgentHandle {
	agent, _ := h.state.Agents.ByID(agentID(i))
	return agent.Handle
}

// TestMergeLimits checks that a merge is rejected if the result would exceed a contact's limits.
func TestMergeLimits(t *testing.T) {
	h := newHarness(t)
	full := func(id string) PutContact {
		c := PutContact{ID: store.ContactID(id), Fields: map[string]string{}}
		for i := range store.MaxAddresses {
			c.Addresses = append(c.Addresses, fmt.Sprint(id, i))
		}
		return c
	}
	tags, fields := PutContact{ID: "tags"}, PutContact{ID: "fields", Fields: map[string]string{}}
	more, other := PutContact{ID: "more", Tags: []string{"x"}}, PutContact{ID: "other", Fields: map[string]string{"x": "y"}}
	for i := range store.MaxTags {
		tags.Tags = append(tags.Tags, fmt.Sprint("t", i))
	}
	for i := range store.MaxAttributes {
		fields.Fields[fmt.Sprint("f", i)] = "v"
	}
	h.mustApply(full("a"), PutContact{ID: "b", Addresses: []string{"one"}}, tags, fields, more, other)
	for c, want := range map[Command]store.RejectionReason{
		MergeContacts{"a", "b"}: store.ListFull, MergeContacts{"tags", "more"}: store.TooManyTags, MergeContacts{"other", "fields"}: store.ListFull,
		PutContactTag{"tags", "new"}: store.TooManyTags,
	} {
		if r := h.mustReject(c); r.Reason != want {
			t.Errorf("%+v: %s, want %s", c, r.Reason, want)
		}
	}
	h.mustApply(PutContactTag{"tags", "t0"}, MergeContacts{"tags", "fields"})
}

func TestErasureReplacesAnIDThatIsAnAddress(t *testing.T) {
	for id, replaced := range map[store.ContactID]bool{
		"kim@example.com": true, "+12025550100": true, "whatsapp:+12025550100": true, "202-555-0111": true, "9876543210": false, "kim": false, "5550111x": false,
		"555-050-0022": true, "030.1234567": true, "2026-000123": false, "1234-5678-9012-3456": false,
	} {
		h := newHarness(t)
		h.mustApply(PutContact{ID: id, Addresses: []string{"+12025550111"}}, PutContact{ID: "lee@example.com"}, PutContact{ID: "k@example.com"})
		h.mustApply(MergeContacts{"lee@example.com", "k@example.com"}, MergeContacts{id, "lee@example.com"})
		backup := h.state.Clone()
		before, _ := h.state.Contacts.ByID(id)
		h.mustApply(EraseContact{id})
		after, _ := h.state.Contacts.Get(before.Handle)
		if _, found := h.state.Contacts.ByIDIncludingRemoved(id); found == replaced || (after.ID != id) != replaced {
			t.Errorf("%s became %s", id, after.ID)
		}
		if done, err := Restore(backup, "restored", Removed{Contacts: []store.ContactID{after.ID}}, h.nowMs); err != nil || done.Contacts != 1 {
			t.Errorf("%s: a restore erased %d contacts: %v", id, done.Contacts, err)
		}
		for _, s := range []*store.State{h.state, backup} {
			for row := range s.Contacts.All() {
				if strings.Contains(string(row.ID), "@") {
					t.Errorf("erasing %s left %s", id, row.ID)
				}
			}
		}
	}
}

func TestErasingAgainReplacesAnIDThatWasLeft(t *testing.T) {
	const id = "kim@example.com"
	h := newHarnessAt(t, feature.ErasureReplacesIDs.Level()-1)
	h.mustApply(PutContact{ID: id}, EraseContact{id})
	if r := h.mustReject(EraseContact{id}); r.Reason != store.ErasedContact {
		t.Errorf("rejected with %+v", r)
	}
	h.state.FeatureLevel = feature.ErasureReplacesIDs.Level()
	h.mustApply(EraseContact{id})
	if row, found := h.state.Contacts.ByIDIncludingRemoved(id); found {
		t.Errorf("left %+v", row)
	}
}

func init() {
	laterRows["texts"] = store.RecordText{Record: store.RecordID{Index: 1, N: 2}, Contact: 3, Reason: "asked for Ben", Tags: []string{"vip"}, Note: "n1"}
}

// writeFreeText writes name into every kind of free text about a new conversation of a contact.
// Agent 0 is available and agent 1 is not.
func (h *harness) writeFreeText(id store.ConversationID, contact store.ContactID, name string) {
	h.t.Helper()
	opened := h.mustApply(OpenConversation{ID: id, Inbox: "i", Contact: contact, Tags: []string{name + "-first"}})[0]
	h.mustApply(RefundDecision{opened.Decision.String(), name + " is no spam"},
		AssignConversation{Conversation: id, Agent: agentID(1), Reason: DecisionReason(name + " asked")},
		PutTag{id, name + "-put"}, PutTag{id, name + "-taken"}, DeleteTag{id, name + "-taken"}, NoteConversation{Conversation: id, Note: name + "-note"})
	for h.state.Jobs.Find(store.JobKey{Kind: store.JobBaseline}) != nil { // it would write records in the entry of the rejection
		h.apply()
	}
	_ = h.mustReject(DeleteTag{id, name + "-missing"})
}

// visibleFreeText returns the free text in the records, and checks that every way of reading them shows the
// same.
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
	s.Records.Before(store.RecordID{})(compare)
	for c := range s.Conversations.All() {
		s.ConversationHistory(c)(compare)
		fmt.Fprint(&all, c.Tags)
	}
	return all.String()
}

func newTextHarness(t *testing.T, level uint32) *harness {
	h := newHarness(t)
	h.state.FeatureLevel = level
	h.setUpTeam(2, store.RotationSettings{})
	h.mustApply(setAvailable(0), PutContact{ID: "q", Name: "Q"}, PutContact{ID: "r", Name: "R"}, PutContact{ID: "other", Name: "O"})
	return h
}

func (h *harness) finishErasing() (entries int) {
	for ; IsErasureInProgress(h.state); entries++ {
		h.apply()
	}
	return entries
}

func TestErasureDeletesFreeText(t *testing.T) {
	h := newTextHarness(t, store.MaxFeatureLevel)
	h.writeFreeText("forgotten", "r", "Zyxwvut")
	h.mustApply(CloseConversation{"forgotten"})
	h.setRetentionDays(7)
	h.nowMs += 8 * store.DayMs
	h.runRetentionRound()
	if _, kept := h.state.Conversations.ByID("forgotten"); kept {
		t.Fatal("the closed conversation is still there")
	}
	h.writeFreeText("own", "p", "Zyxwvut")
	h.writeFreeText("merged", "q", "Zyxwvut")
	h.writeFreeText("others", "other", "Abcdefg")
	h.mustApply(MergeContacts{"q", "r"}, MergeContacts{"p", "q"})
	before := h.state.Clone()

	h.mustApply(EraseContact{"p"}, AssignConversation{Conversation: "own", Agent: agentID(0), Reason: "Zyxwvut was erased"})
	h.finishErasing()
	snapshot := snapshotBytes(t, h.state)
	if at := bytes.Index(snapshot, []byte("Zyxwvut")); at >= 0 {
		t.Errorf("the snapshot still holds %q", snapshot[at:at+20])
	}
	for _, s := range []*store.State{h.state, restoreSnapshot(t, snapshot)} {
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
	h := newTextHarness(t, store.MaxFeatureLevel)
	h.mustApply(openCommand("c"))
	var notes []Command
	for i := range 2 * StepsPerEntry * textsErasedPerStep {
		notes = append(notes, NoteConversation{Conversation: "c", Note: fmt.Sprint("Zyxwvut", i)})
	}
	h.mustApplyAll(notes)
	h.mustApply(EraseContact{"p"})
	if left := h.state.Texts.Len(); left < len(notes)/2 || left == len(notes) {
		t.Errorf("%d of %d texts are left after one entry", left, len(notes))
	}
	if strings.Contains(visibleFreeText(t, h.state), "Zyxwvut") {
		t.Error("text is shown until it is deleted")
	}
	if h.finishErasing(); h.state.Texts.Len() != 0 || *h.state.Texts.Bytes != 0 {
		t.Errorf("%d texts with %d bytes are left", h.state.Texts.Len(), *h.state.Texts.Bytes)
	}
}

// Text from before feature level 6 is inside the hash chain, so it is hidden until it expires.
func TestOlderTextIsHiddenAndExpires(t *testing.T) {
	h := newTextHarness(t, feature.ErasableText.Level()-1)
	h.writeFreeText("early", "p", "Zyxwvut")
	h.writeFreeText("late", "q", "Zyxwvut")
	h.mustApply(EraseContact{"p"})
	if h.state.Texts.Len() != 0 || h.conversation("early").Tags == nil {
		t.Fatal("entries of feature level 5 have changed their meaning")
	}
	h.mustApply(RaiseSemantics{To: feature.ErasableText.Level()}, EraseContact{"q"})
	h.finishErasing()
	snapshot := snapshotBytes(t, h.state)
	if shown := visibleFreeText(t, restoreSnapshot(t, snapshot)); strings.Contains(shown, "Zyxwvut") {
		t.Errorf("older text is shown: %s", shown)
	}
	if !bytes.Contains(snapshot, []byte("Zyxwvut asked")) {
		t.Fatal("the older text is not in the records, so this test shows nothing")
	}
	h.mustApply(PutHistoryRetention{7})
	h.nowMs += 8 * store.DayMs
	h.apply()
	if bytes.Contains(snapshotBytes(t, h.state), []byte("Zyxwvut")) {
		t.Error("the older text has outlived the retention period")
	}
}

// The rule runs of an erased contact end one conversation at a time, over many entries. A webhook response
// that arrives in between must not write fields to the contact.
func TestWebhookResponseForErasedContact(t *testing.T) {
	s := store.NewState()
	s.Contacts.Put(store.Contact{Handle: 7, ID: "p", ContactEnd: store.ContactEnd{ErasedMs: 1}})
	s.Conversations.Put(store.Conversation{Handle: 9, ID: "c", Contact: 7})
	tx := &Tx{State: s}
	for _, run := range []store.RuleRun{{Handle: 1, Conversation: 9}, {Handle: 2, Contact: 7}} {
		tx.saveWebhookValues(store.WebhookStep{Save: map[string]string{"plan": "plan"}}, &run, map[string]string{"plan": "gold"})
		if row, _ := s.Contacts.Get(7); len(row.Fields) != 0 {
			t.Errorf("run %d: an erased contact has the fields %v", run.Handle, row.Fields)
		}
	}
}
