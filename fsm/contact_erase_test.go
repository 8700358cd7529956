package fsm

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// personalDataMarkers are what nobody would find by chance.
var personalDataMarkers = []string{"Zyxwvut", "+49777123", "zyx@vut.example", "fieldvalue77", "fieldname77", "tagmark77", "zz-lang77", "region77", "attrvalue77", "secondname77"}

// findMarkers returns which of the marks stand in data.
func findMarkers(data []byte) (found []string) {
	for _, mark := range personalDataMarkers {
		if bytes.Contains(data, []byte(mark)) {
			found = append(found, mark)
		}
	}
	return found
}

// createMarkedContacts is two contacts with a mark in everything, who have written, were changed,
// and were refused things.
func (l *harness) createMarkedContacts() {
	l.t.Helper()
	l.setUpTeam(2, store.RotationSettings{})
	l.mustApply(setAvailable(0),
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
	// What is refused is remembered, too.
	for _, c := range []Command{
		PutContact{ID: "p", Name: "P", Addresses: []string{"+49777123"}}, DeleteContactTag{"x", "tagmark77c"},
		OpenConversation{ID: "c1", Inbox: "i", From: &store.Sender{Address: "zyx@vut.example", Name: "Zyxwvut"}, MintedContact: "m3", Attributes: map[string]string{"order": "attrvalue77b"}},
		PutContact{ID: "x", Name: "Zyxwvut", Addresses: []string{"zyx@vut.example"}},
	} {
		_ = l.mustReject(c)
	}
}

// TestNothingOfAnErasedContactIsLeft: not in any table, record, revision, index or
// refusal; and the chain of hashes still verifies.
func TestNothingOfAnErasedContactIsLeft(t *testing.T) {
	l := newHarness(t)
	l.createMarkedContacts()
	before := snapshotBytes(t, l.state)
	if found := findMarkers(before); len(found) != len(personalDataMarkers) {
		t.Fatalf("before, only %v are found of %v: the test looks at nothing", found, personalDataMarkers)
	}
	var records bytes.Buffer
	for rec := range l.state.Records.From(store.RecordID{}) {
		records.Write(store.Encode(rec))
	}
	if found := findMarkers(records.Bytes()); found != nil {
		t.Fatalf("the records hold %v", found)
	}

	l.mustApply(MergeContacts{"x", "y"})
	l.mustApply(EraseContact{"x"})
	after := snapshotBytes(t, l.state)
	if found := findMarkers(after); found != nil {
		t.Errorf("the snapshot still holds %v", found)
	}
	for _, s := range []*store.State{l.state, restoreSnapshot(t, after)} {
		contact, _ := s.Contacts.ByID("x")
		if contact.ErasedMs != l.nowMs || contact.Name != "" {
			t.Errorf("the row is %+v", contact)
		}
		for key := range s.Contacts.Addresses.From(store.ContactAddress{}) {
			t.Errorf("the index still has %v", key)
		}
		for key := range s.Contacts.Aspects.From(store.ContactPropertyKey{}) {
			if row, _ := s.Contacts.Get(key.Handle); row.ID != "p" { // somebody else
				t.Errorf("the index still has %v", key)
			}
		}
	}
	if l.conversation("lead").Status != store.StatusClosed {
		t.Error("the lead still waits")
	}
	if got, want := computeHashChain(l.state), l.state.Chain; got != want {
		t.Errorf("the records give the chain %x, want %x", got, want)
	}
	checkRevisions(t, l.state)
}

// computeHashChain computes the chain of hashes from the records alone.
func computeHashChain(s *store.State) (chain [32]byte) {
	entries, order := map[uint64][]byte{}, []uint64(nil)
	for _, rec := range store.PackedRecords(&s.Records) {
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

// TestContactJobsContinueAcrossEntries: what an owner, a merge or an erasure has to do
// for more conversations than an entry has steps is done by the next ones, by whoever
// asked for it; and all of it is done once.
func TestContactJobsContinueAcrossEntries(t *testing.T) {
	const many = 2*StepsPerEntry + 10
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(setAvailable(0), putAgent(1), putAgent(2), PutContact{ID: "q", Name: "Q"})
	var opens []Command
	for i := range many {
		opens = append(opens, OpenConversation{ID: store.ConversationID(fmt.Sprint("c", i)), Inbox: "i", Contact: "p", Attributes: map[string]string{"a": "b"}})
	}
	l.mustApplyAll(opens)
	settle := func() {
		for range 4 {
			l.apply()
		}
		if due, ok := l.state.NextDue(); ok && due == 0 {
			t.Fatal("it does not come to an end")
		}
	}
	count := func(want string, is func(store.Conversation) bool) {
		t.Helper()
		n := 0
		for i := range many {
			if is(l.conversation(store.ConversationID(fmt.Sprint("c", i)))) {
				n++
			}
		}
		if n != many {
			t.Errorf("%d of %d %s", n, many, want)
		}
	}

	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(1)})
	if n := l.state.OpenOf(agentHandleOf(l, 1)); n == 0 || n > StepsPerEntry {
		t.Fatalf("%d were given in the entry itself", n)
	}
	if due, ok := l.state.NextDue(); !ok || due != 0 {
		t.Fatal("nobody goes on")
	}
	l.mustApply(PutContactOwner{Contact: "p", Agent: agentID(2)}) // who comes later wins
	settle()
	count("are the last owner's", func(c store.Conversation) bool { return c.Assignment.Assignee == agentHandleOf(l, 2) })
	for rec := range l.state.Records.From(store.RecordID{}) {
		if rec.Event == store.ConversationAssigned && !strings.HasPrefix(rec.Actor, "agent:x") {
			t.Fatalf("%+v was not by who asked", rec)
		}
	}

	l.mustApply(MergeContacts{"q", "p"})
	settle()
	q, _ := l.state.Contacts.ByID("q")
	count("were moved", func(c store.Conversation) bool { return c.Contact == q.Handle })
	l.mustApply(EraseContact{"q"})
	settle()
	count("are blank", func(c store.Conversation) bool { return c.Attributes == nil })
}

func agentHandleOf(l *harness, i int) store.AgentHandle {
	agent, _ := l.state.Agents.ByID(agentID(i))
	return agent.Handle
}

// TestMergeLimits: what would be too much for one contact is refused.
func TestMergeLimits(t *testing.T) {
	l := newHarness(t)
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
	l.mustApply(full("a"), PutContact{ID: "b", Addresses: []string{"one"}}, tags, fields, more, other)
	for c, want := range map[Command]store.Reason{
		MergeContacts{"a", "b"}: store.ListFull, MergeContacts{"tags", "more"}: store.TooManyTags, MergeContacts{"other", "fields"}: store.ListFull,
		PutContactTag{"tags", "new"}: store.TooManyTags,
	} {
		if r := l.mustReject(c); r.Reason != want {
			t.Errorf("%+v: %s, want %s", c, r.Reason, want)
		}
	}
	l.mustApply(PutContactTag{"tags", "t0"}, MergeContacts{"tags", "fields"})
}
