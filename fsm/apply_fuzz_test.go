package fsm

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// FuzzDecodeEntry checks that no input makes the decoder panic, and that an accepted entry is unchanged after
// encoding and decoding it again.
func FuzzDecodeEntry(f *testing.F) {
	for _, c := range samples {
		data := EncodeEntry(sampleEntry(c))
		f.Add(data)
		f.Add(data[entryHeader:])
	}
	f.Add([]byte("\xa4\x01\x01\x02\x01\x030\x05\x81\xa0")) // an item without a body
	f.Fuzz(func(t *testing.T, data []byte) {
		// The checksum rejects corrupt data, so also try a valid checksum to reach the decoder.
		for _, data := range [][]byte{data, entryWithChecksum(data)} {
			e, err := DecodeEntry(data)
			if err != nil {
				continue
			}
			again, err := DecodeEntry(EncodeEntry(e))
			if err != nil {
				t.Fatalf("what was accepted cannot be read again: %v", err)
			}
			if e.Items == nil {
				e.Items = []Item{}
			}
			if !reflect.DeepEqual(normalizeEntry(again), normalizeEntry(e)) {
				t.Fatalf("got  %+v\nwant %+v", again, e)
			}
		}
	})
}

// normalizeEntry makes nil and empty byte slices compare equal. A missing body, which no node writes, is encoded as null.
func normalizeEntry(e Entry) Entry {
	const cborNull = 0xf6
	for i := range e.Items {
		e.Items[i].Key = append([]byte{}, e.Items[i].Key...)
		if len(e.Items[i].Body) == 0 {
			e.Items[i].Body = []byte{cborNull}
		}
	}
	return e
}

// FuzzApply checks that any decodable entry can be applied, at any time and by any principal, to a state with
// agents, teams, inboxes, contacts and conversations, and that the resulting state survives a snapshot.
func FuzzApply(f *testing.F) {
	for i, c := range samples {
		it := NewItem(c, "agent:mallory", "", store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:mallory", Text: "k"})
		f.Add(int64(i), int64(60_000), uint16(it.Kind), []byte(it.Body), "agent:mallory", it.Key, uint16(8), store.Encode(samples[7]))
	}
	base := newHarness(f)
	base.setUpTeam(3, store.RotationSettings{})
	base.mustApply(setAvailable(0), openCommand("c1"))
	base.mustApply(PutPresence{Agent: agentID(0), Status: "away"}, openCommand("c2"),
		PutAgent{ID: "chris", Name: "Chris"}, PutAgent{ID: "uk", Name: "UK"}, PutAgent{ID: "boss", Name: "Boss"},
		PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "chris"}}},
		PutInbox{ID: "sms", Name: "SMS", Assignment: InboxAssignment{Mode: "rotation", Team: "sales"}},
		CloseConversation{"c1"})
	f.Fuzz(func(t *testing.T, afterMs, lifeMs int64, kind uint16, body []byte, principal string, key []byte, kind2 uint16, body2 []byte) {
		e := Entry{MinFeatureLevel: 1, TimeMs: base.nowMs + afterMs, Items: []Item{
			{Kind: Kind(kind), Principal: principal, Key: key, NotAfterMs: base.nowMs + lifeMs, Body: body},
			{Kind: Kind(kind2), Principal: principal, Key: append(key, 1), NotAfterMs: base.nowMs + lifeMs, Body: body2},
		}}
		e, ok := roundTripIfValid(e)
		if !ok {
			return
		}
		s := base.state.Clone()
		outcomes, err := Apply(s, s.Index+1, e)
		if err != nil {
			t.Fatalf("it was decoded and cannot be applied: %v", err)
		}
		for i, o := range outcomes {
			if r := o.Rejection; r != nil && (r.Reason == "" || r.Detail == "" || o.Created || !o.Decision.IsZero()) {
				t.Fatalf("item %d: %+v, %+v", i, o, r)
			}
		}
		if _, err := Apply(s, s.Index+1, Entry{MinFeatureLevel: 1, TimeMs: e.TimeMs}); err != nil {
			t.Fatalf("a tick behind it: %v", err)
		}
		data := snapshotBytes(t, s)
		restored, err := store.ReadSnapshot(bytes.NewReader(data))
		if err != nil {
			t.Fatalf("its snapshot cannot be read: %v", err)
		}
		if !bytes.Equal(snapshotBytes(t, restored), data) {
			t.Fatal("its snapshot has changed on the way")
		}
	})
}

// roundTripIfValid returns e as it is read back from the log. ok reports whether a leader would propose it: a
// leader decodes what it encoded before proposing.
func roundTripIfValid(e Entry) (read Entry, ok bool) {
	for _, it := range e.Items {
		if store.DecMode.Wellformed(it.Body) != nil { // real bodies come from an equally strict decoder
			return read, false
		}
	}
	read, err := DecodeEntry(EncodeEntry(e))
	if err != nil {
		return read, false
	}
	for _, it := range read.Items {
		if _, err := DecodeItem(it); err != nil {
			return read, false
		}
	}
	return read, true
}
