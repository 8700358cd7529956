package fsm

import (
	"bytes"
	"fmt"
	"runtime"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// newLargeHarness returns a lab with n conversations, a tenth as many contacts, 20 agents in
// one team, and the bytes of heap that each conversation took, with its records
// and its share of the contacts, without keys.
func newLargeHarness(b *testing.B, n int) (*harness, float64) {
	b.Helper()
	l := newHarness(b)
	l.setUpTeam(20, store.RotationSettings{})
	for i := range 20 {
		l.mustApply(setAvailable(i))
	}
	before := heapBytes()
	var batch []Command
	for i := range n {
		if i < n/10 {
			batch = append(batch, PutContact{ID: store.ContactID(fmt.Sprint("contact-", i)), Name: "Ann Example", Addresses: []string{fmt.Sprint("+1555", i)}})
		}
		batch = append(batch, openCommandNumbered(i, n/10))
		if len(batch) > MaxEntryItems-2 {
			l.nowMs += store.MintedKeyLifeMs + 1
			l.mustApply(batch...)
			batch = batch[:0]
		}
	}
	l.mustApply(batch...)
	l.expireKeys()
	if l.state.Conversations.Len() != n {
		b.Fatalf("%d conversations", l.state.Conversations.Len())
	}
	return l, float64(heapBytes()-before) / float64(n)
}

// openCommandNumbered opens conversation i for one of so many contacts, under an id of the
// length of a minted one.
func openCommandNumbered(i, contacts int) Command {
	return OpenConversation{ID: store.ConversationID(fmt.Sprintf("01KAM8Q4TZ5R0W9%011d", i)), Inbox: "i", Contact: store.ContactID(fmt.Sprint("contact-", i%contacts))}
}

func heapBytes() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

// BenchmarkOpen is one decision, in an entry of its own, at half a million
// conversations: without copies, and with a view of the state made every 64
// entries and after every one.
func BenchmarkOpen(b *testing.B) {
	const existing = 500_000
	l, size := newLargeHarness(b, existing)
	next := existing
	for _, every := range []int{0, 64, 1} {
		b.Run(fmt.Sprint("clone-every-", every), func(b *testing.B) {
			b.ReportAllocs()
			var view *store.State
			for n := 0; b.Loop(); n++ {
				l.nowMs++
				l.apply(l.item(openCommandNumbered(next, existing/10)))
				next++
				if every > 0 && n%every == 0 {
					view = store.ViewOf(l.state, view)
				}
			}
			b.ReportMetric(size, "B/conversation")
			runtime.KeepAlive(view)
		})
	}
}

// BenchmarkSnapshot writes and reads a state of 200,000 conversations.
func BenchmarkSnapshot(b *testing.B) {
	const existing = 200_000
	l, _ := newLargeHarness(b, existing)
	data := snapshotBytes(b, l.state)
	perConversation := float64(len(data)) / existing
	b.Run("write", func(b *testing.B) {
		var out bytes.Buffer
		for b.Loop() {
			out.Reset()
			if err := l.state.WriteSnapshot(&out); err != nil {
				b.Fatal(err)
			}
		}
		b.SetBytes(int64(len(data)))
		b.ReportMetric(perConversation, "B/conversation")
	})
	b.Run("read", func(b *testing.B) {
		for b.Loop() {
			if _, err := store.ReadSnapshot(bytes.NewReader(data)); err != nil {
				b.Fatal(err)
			}
		}
		b.SetBytes(int64(len(data)))
	})
	b.Run("clone", func(b *testing.B) {
		for b.Loop() {
			l.state.Clone()
		}
	})
}

// BenchmarkRecordByID finds a record in the middle of a segment, as every answer
// with a decision does.
func BenchmarkRecordByID(b *testing.B) {
	l, _ := newLargeHarness(b, 20_000)
	l.mustApply(openCommandNumbered(20_000, 2000))
	newest := l.lastRecords()[0].ID
	for b.Loop() {
		if _, ok := l.state.Records.ByID(newest); !ok {
			b.Fatal("it is not there")
		}
	}
}
