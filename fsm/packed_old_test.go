package fsm

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"
)

// TestOldConversationsArePacked: packing changes no result, skips conversations that wait, and
// also happens when a snapshot is read.
func TestOldConversationsArePacked(t *testing.T) {
	l := newLab(t)
	l.staff(1, RotationSettings{})
	l.accept(available(0), openIt("a"), openIt("b"), UnassignConversation{Conversation: "b"})
	before := l.conversation("a")
	l.state.LastHandle += recentHandles
	l.accept(openIt("c"))
	for _, s := range []*State{l.state, restore(t, snapshotIn(t, l.state))} {
		for id, want := range map[ConversationID]bool{"a": true, "b": false, "c": false} {
			stored, _ := storedRows(s.Conversations.Named).Get(numberKeyOf(l.conversation(id).Handle))
			if _, packed := stored.(*packedRow); packed != want {
				t.Errorf("%s is packed: %v", id, packed)
			}
		}
		if !same(l.conversation("a"), before) || derivedOf(s) != derivedOf(l.state) || !bytes.Equal(snapshotIn(t, s), snapshotIn(t, l.state)) {
			t.Error("packing changed the state")
		}
	}
	l.accept(CloseConversation{"a"})
	if open := l.state.Conversations.load.Of(before.Assignment.Assignee); open != 1 {
		t.Errorf("the agent has %d open conversations", open)
	}
}

// TestOldContactsArePacked: an old contact costs the garbage collector about one object instead of
// five, and is still found by its handle, id and address.
func TestOldContactsArePacked(t *testing.T) {
	const contacts, gap = 20_000, recentHandles / 100
	contact := func(i int) Contact {
		return Contact{Handle: ContactHandle(gap * (i + 1)), ID: ContactID(fmt.Sprintf("customer-%016d", i*997%contacts)),
			Name: fmt.Sprintf("Customer %016d", i), Addresses: []string{fmt.Sprintf("+4917%012d", i)}}
	}
	objects := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapObjects)
	}
	table, before := newContacts(), objects()
	for i := range contacts {
		table.Put(contact(i))
	}
	if n := objects() - before; n > 2*contacts {
		t.Errorf("%d contacts take %d objects", contacts, n)
	}
	for i := range contacts {
		want := contact(i)
		byHandle, _ := table.Get(want.Handle)
		byID, _ := table.ByID(want.ID)
		if !same(byHandle, want) || !same(byID, want) || !table.addresses.has(contactAddress{address: want.Addresses[0], handle: want.Handle}) {
			t.Fatalf("contact %d is %+v by handle and %+v by id", i, byHandle, byID)
		}
	}
}

// TestRecordLookupsAgree compares the lookups that skip records with a plain scan, across a
// segment boundary and for entries older than Records.recent.
func TestRecordLookupsAgree(t *testing.T) {
	l := newLab(t)
	l.staff(1, RotationSettings{})
	var outcomes []Outcome
	for i := 0; len(l.state.Records.full) == 0 || len(l.state.Records.tail.data) < SegmentBytes/4; i++ {
		items := []Item{l.item(putAgent(0)), l.item(openIt(fmt.Sprint("c", i))), l.item(PutContact{ID: "c", Name: fmt.Sprint(i)})}
		for k := range items {
			items[k].Principal = fmt.Sprintf("agent:%02000d", 0)
		}
		outcomes = append(outcomes, l.apply(items...)...)
	}
	r, emitted := &l.state.Records, map[uint64]bool{}
	for rec := range r.From(RecordID{}) {
		emitted[rec.Seq] = true
		if found, ok := r.ByID(rec.ID); !ok || !same(found, rec) {
			t.Fatalf("record %v was not found", rec.ID)
		}
		if _, ok := r.ByID(RecordID{rec.ID.Index, 99}); ok {
			t.Fatalf("entry %d has a record 99", rec.ID.Index)
		}
	}
	for _, out := range outcomes {
		if got := Emitted(r, out.Index, out.Seq); got != emitted[out.Seq] {
			t.Fatalf("item %d emitted a record: %v", out.Seq, got)
		}
	}
}
