package fsm

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// newFullHarness returns a harness whose state has a row in every table.
func newFullHarness(t *testing.T) *harness {
	h := newHarness(t)
	h.setUpTeam(5, store.RotationSettings{Per: "inbox", DrainBurst: uint32Ptr(1)})
	h.mustApply(setAvailable(0), openCommand("c1"), openCommand("c2"), PutPresence{Agent: agentID(0), Status: "away"}, openCommand("c3"), openCommand("c4"), openCommand("c5"))
	h.mustApply(setAvailable(1), AnnounceNode{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601"},
		CloseConversation{"c1"}, ReceiveMessage{Inbox: "i", ID: "m1", From: store.Sender{Address: "+1", Name: "Ann"}, MintedContact: "p-m1", MintedID: "m1"})
	_ = h.mustReject(ClaimConversation{Conversation: "c2", Agent: agentID(3)})
	h.mustApply(officeSchedule(newHorizon(h.nowMs, 1, store.ScheduleTransition{AtMs: h.nowMs + 1000, On: 3}), "early"))
	s := h.state
	for name, rows := range map[string]int{
		"agents": s.Agents.Len(), "teams": s.Teams.Len(), "members": s.Members.Len(), "cursors": s.Cursors.Len(), "inboxes": s.Inboxes.Len(),
		"contacts": s.Contacts.Len(), "conversations": s.Conversations.Len(), "queues": s.Queues.Len(), "timers": s.Timers.Len(),
		"keys": s.Keys.Len(), "nodes": s.Nodes.Len(), "revisions": s.Revisions.Len(), "records": s.Records.Bytes(),
		"schedules": s.Schedules.Len(),
	} {
		if rows == 0 {
			t.Fatalf("there are no %s", name)
		}
	}
	return h
}

func requireSnapshotRejected(t *testing.T, data []byte, what string) {
	t.Helper()
	s, err := store.ReadSnapshot(bytes.NewReader(data))
	if err == nil || s != nil {
		t.Fatalf("a snapshot was accepted with %s", what)
	}
	if !errors.Is(err, store.ErrSnapshot) {
		t.Fatalf("%s: %v, want an error that is ErrSnapshot", what, err)
	}
}

// TestCorruptSnapshotsAreRejected checks that a snapshot is rejected if any byte is changed or it is
// truncated anywhere.
func TestCorruptSnapshotsAreRejected(t *testing.T) {
	tier.Require(t, tier.All)
	data := snapshotBytes(t, newFullHarness(t).state)
	random := rand.New(rand.NewPCG(tier.Seed()+1, 2))
	for at := range data {
		if underRace && at%16 > 0 {
			continue
		}
		damaged := bytes.Clone(data)
		damaged[at] ^= byte(1 + random.IntN(255))
		requireSnapshotRejected(t, damaged, fmt.Sprintf("byte %d changed from %02x to %02x", at, data[at], damaged[at]))
		if at%7 == 0 || at > len(data)-2*sha256.Size {
			requireSnapshotRejected(t, data[:at], fmt.Sprint("only the first bytes, ", at))
		}
	}
	requireSnapshotRejected(t, append(bytes.Clone(data), 0), "a byte behind it")
	requireSnapshotRejected(t, append(bytes.Clone(data), data...), "itself behind it")
	requireSnapshotRejected(t, nil, "nothing")
	if _, err := store.ReadSnapshot(io.MultiReader(bytes.NewReader(data[:100]), failingIO{})); !errors.Is(err, errDisk) {
		t.Errorf("got %v, want the error of the disk", err)
	}
}

var errDisk = errors.New("the disk is gone")

type failingIO struct{}

func (failingIO) Read([]byte) (int, error)  { return 0, errDisk }
func (failingIO) Write([]byte) (int, error) { return 0, errDisk }

// TestSnapshotWriterReportsDiskErrors makes the disk fail at several points in the file.
func TestSnapshotWriterReportsDiskErrors(t *testing.T) {
	s := newFullHarness(t).state
	size := len(snapshotBytes(t, s))
	for _, room := range []int{0, 1, size / 2, size - sha256.Size, size - 1} {
		if err := s.WriteSnapshot(&limitedWriter{room}); !errors.Is(err, errDisk) {
			t.Errorf("with room for %d of %d bytes: %v", room, size, err)
		}
	}
	if err := s.WriteSnapshot(&limitedWriter{size}); err != nil {
		t.Error(err)
	}
}

type limitedWriter struct{ room int }

func (d *limitedWriter) Write(p []byte) (int, error) {
	if len(p) > d.room {
		return d.room, errDisk
	}
	d.room -= len(p)
	return len(p), nil
}

// withSnapshotHeader modifies the header of a snapshot and recomputes the checksum.
func withSnapshotHeader(t *testing.T, data []byte, change func(*store.SnapshotHeader)) []byte {
	t.Helper()
	var header store.SnapshotHeader
	rest, err := store.DecMode.UnmarshalFirst(data[:len(data)-sha256.Size], &header)
	if err != nil {
		t.Fatal(err)
	}
	change(&header)
	body := append(store.Encode(header), rest...)
	sum := sha256.Sum256(body)
	return append(body, sum[:]...)
}

// TestNewerSnapshotsAreRejected checks that the error says what to do.
func TestNewerSnapshotsAreRejected(t *testing.T) {
	data := snapshotBytes(t, newFullHarness(t).state)
	if same := withSnapshotHeader(t, data, func(*store.SnapshotHeader) {}); !bytes.Equal(same, data) {
		t.Fatal("the test writes snapshots in another way")
	}
	for name, change := range map[string]func(*store.SnapshotHeader){
		"format":    func(h *store.SnapshotHeader) { h.Format++ },
		"semantics": func(h *store.SnapshotHeader) { h.Meta.FeatureLevel++ },
	} {
		newer := withSnapshotHeader(t, data, change)
		requireSnapshotRejected(t, newer, "a newer "+name)
		if _, err := store.ReadSnapshot(bytes.NewReader(newer)); !strings.Contains(err.Error(), "upgrade") {
			t.Errorf("a newer %s: %v, want an error that asks for an upgrade", name, err)
		}
	}
	requireSnapshotRejected(t, withSnapshotHeader(t, data, func(h *store.SnapshotHeader) { h.Magic = "other" }), "another magic word")

	type newerHeader struct {
		store.SnapshotHeader
		Tenth uint64 `cbor:"10,keyasint"`
	}
	var header store.SnapshotHeader
	rest, err := store.DecMode.UnmarshalFirst(data[:len(data)-sha256.Size], &header)
	if err != nil {
		t.Fatal(err)
	}
	body := append(store.Encode(newerHeader{header, 1}), rest...)
	sum := sha256.Sum256(body)
	newer := append(body, sum[:]...)
	requireSnapshotRejected(t, newer, "a field nobody knows")
	if _, err := store.ReadSnapshot(bytes.NewReader(newer)); !strings.Contains(err.Error(), "upgrade") {
		t.Errorf("a newer field: %v, want an error that asks for an upgrade", err)
	}
}

// TestRecordsOverManySegments checks that records are found by position, by id and in order across segment
// boundaries, also after a restore and further writes.
func TestRecordsOverManySegments(t *testing.T) {
	tier.Require(t, tier.CI)
	h := newHarness(t)
	h.setUpTeam(40, store.RotationSettings{}) // all absent: each decision names 32 of them
	for i := 0; h.state.Records.SegmentCount() < 5; i++ {
		h.mustApply(openCommands(fmt.Sprint("c", i, "-"), 50)...)
	}
	data := snapshotBytes(t, h.state)
	twin := restoreSnapshot(t, data)
	if !bytes.Equal(snapshotBytes(t, twin), data) {
		t.Fatal("the snapshot has changed on its way")
	}
	view := h.state.Clone()
	seen := slices.Collect(view.Records.From(store.RecordID{}))

	// Both states continue, and the view must not change.
	it := h.item(openCommand("later"))
	h.apply(it)
	if _, err := Apply(twin, twin.Index+1, Entry{MinFeatureLevel: 1, TimeMs: h.nowMs, Items: []Item{it}}); err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(snapshotBytes(t, twin), snapshotBytes(t, h.state)) {
		t.Fatal("the restored state went another way")
	}
	if !bytes.Equal(snapshotBytes(t, view), data) {
		t.Fatal("the view has changed")
	}

	for name, s := range map[string]*store.State{"grown": h.state, "restored": twin} {
		checkRecordsOf(t, name, s, len(seen)+1)
	}
}

// TestPeekRecordID checks that ids of every size are read without decoding the record, and that other data is
// left to the decoder.
func TestPeekRecordID(t *testing.T) {
	for _, n := range []uint64{0, 1, 23, 24, 255, 256, 1<<16 - 1, 1 << 16, 1<<32 - 1, 1 << 32, 1<<64 - 1} {
		for _, rec := range []store.Record{{ID: store.RecordID{Index: n, N: uint32(n)}}, {ID: store.RecordID{Index: 1, N: uint32(n)}, Seq: n, Decision: &store.Decision{}}} {
			packed := store.Encode(rec)
			if id, ok := store.PeekRecordID(packed); !ok || id != rec.ID {
				t.Errorf("%v is seen as %v, %v", rec.ID, id, ok)
			}
			for end := range 5 {
				if id, ok := store.PeekRecordID(packed[:end]); ok {
					t.Errorf("%x is seen as %v", packed[:end], id)
				}
			}
		}
	}
	if id, ok := store.PeekRecordID([]byte{0xb8, 24, 1, 0xa2, 1, 5, 2, 6}); !ok || id != (store.RecordID{Index: 5, N: 6}) {
		t.Errorf("a record of 24 fields is seen as %v, %v", id, ok)
	}
	for _, other := range [][]byte{{0x80, 1, 0xa2, 1, 5, 2, 5}, {0xa1, 2, 0xa2, 1, 5, 2, 5}, {0xa1, 1, 0xa3, 1, 5, 2, 5}, {0xa1, 1, 0xa2, 1, 0x25, 2, 5}} {
		if id, ok := store.PeekRecordID(other); ok {
			t.Errorf("%x is seen as %v", other, id)
		}
	}
}

func checkRecordsOf(t *testing.T, name string, s *store.State, count int) {
	all := slices.Collect(s.Records.From(store.RecordID{}))
	if len(all) != count {
		t.Fatalf("%s: %d records, want %d", name, len(all), count)
	}
	// Choose the records on both sides of a segment boundary, the last ones, and some in between.
	border := 0
	chosen := func(i int, id store.RecordID) bool {
		if slices.ContainsFunc(s.Records.Full, func(s store.Segment) bool { return s.First == id }) {
			border++
			return true
		}
		last := i+1 == len(all) || slices.ContainsFunc(s.Records.Full, func(s store.Segment) bool { return s.First == all[i+1].ID })
		return last || i%401 == 0 || i+3 > len(all)
	}
	for i, rec := range all {
		if id, ok := store.PeekRecordID(store.Encode(rec)); !ok || id != rec.ID {
			t.Fatalf("%s: %s is skipped as %v, %v", name, rec.ID, id, ok)
		}
		if !chosen(i, rec.ID) {
			continue
		}
		if got, ok := s.Records.ByID(rec.ID); !ok || got.Seq != rec.Seq {
			t.Fatalf("%s: %s is found as %+v", name, rec.ID, got)
		}
		next := i
		for got := range s.Records.From(rec.ID) {
			if got.ID != all[next].ID {
				t.Fatalf("%s: %s comes behind %s, want %s", name, got.ID, rec.ID, all[next].ID)
			}
			if next++; next > i+3 {
				break
			}
		}
		if next < min(i+3, len(all)) {
			t.Fatalf("%s: %d records behind %s", name, next-i, rec.ID)
		}
	}
	if border < 4 {
		t.Fatalf("%s: only %d borders of segments were met", name, border)
	}
	last := all[len(all)-1].ID
	for _, id := range []store.RecordID{{}, {Index: last.Index, N: last.N + 1}, {Index: last.Index + 1, N: 0}} {
		if _, ok := s.Records.ByID(id); ok {
			t.Fatalf("%s: there is a record %v", name, id)
		}
	}
	for c := range s.Conversations.All() {
		if rec, ok := s.Records.At(c.Opening); !ok || rec.Conversation != c.Handle || rec.Event != store.ConversationOpened {
			t.Fatalf("%s: the opening of %s is %+v", name, c.ID, rec)
		}
	}
	if _, ok := s.Records.At(store.RecordPosition(99 << store.SegmentBits)); ok {
		t.Fatalf("%s: there is a record in a segment that does not exist", name)
	}
}

// TestRestoredStateMatchesOriginal checks that a state restored from a snapshot stays byte-identical to the
// original over 500 random entries, however often one of them is copied.
func TestRestoredStateMatchesOriginal(t *testing.T) {
	random := rand.New(rand.NewPCG(tier.Seed()+3, 4))
	h := newHarness(t)
	h.setUpTeam(6, store.RotationSettings{DrainBurst: uint32Ptr(2), DrainIntervalSeconds: uint32Ptr(5), AlertAfterSeconds: uint32Ptr(30)})
	twin := restoreSnapshot(t, snapshotBytes(t, h.state))
	for n := range 500 {
		var items []Item
		for range random.IntN(4) {
			items = append(items, h.item(randomCommand(random, h.keyCount)))
		}
		h.nowMs += random.Int64N(4000)
		e := Entry{MinFeatureLevel: 1, TimeMs: h.nowMs, Items: items}
		a, errA := Apply(h.state, h.state.Index+1, e)
		b, errB := Apply(twin, twin.Index+1, e)
		if errA != nil || errB != nil {
			t.Fatal(errA, errB)
		}
		if !bytes.Equal(store.Encode(a), store.Encode(b)) {
			t.Fatalf("entry %d: outcomes differ:\n%+v\n%+v", n, a, b)
		}
		if n%3 == 0 {
			h.state.Clone()
		}
		if n%20 == 0 && !bytes.Equal(snapshotBytes(t, h.state), snapshotBytes(t, twin)) {
			t.Fatalf("after entry %d the twins differ", n)
		}
		if n%60 == 59 {
			twin = restoreSnapshot(t, snapshotBytes(t, twin))
		}
	}
	if !bytes.Equal(snapshotBytes(t, h.state), snapshotBytes(t, twin)) || dumpDerivedState(h.state) != dumpDerivedState(twin) {
		t.Fatal("the twins differ")
	}
	if h.state.Conversations.Len() < 100 || h.state.Chain == [32]byte{} {
		t.Fatalf("only %d conversations", h.state.Conversations.Len())
	}
}

func randomCommand(random *rand.Rand, n int) Command {
	agent := random.IntN(6)
	some := store.ConversationID(fmt.Sprint("c", max(0, n-random.IntN(20))))
	switch random.IntN(12) {
	case 0, 1, 2, 3:
		return openCommand(fmt.Sprint("c", n))
	case 4, 5:
		return PutPresence{Agent: agentID(agent), Status: []string{"available", "away", "in_break"}[random.IntN(3)]}
	case 6:
		return ReceiveMessage{Inbox: "i", ID: fmt.Sprint("m", n), From: store.Sender{Address: fmt.Sprint("+", random.IntN(9))},
			MintedContact: store.ContactID(fmt.Sprint("p", n)), MintedID: store.ConversationID(fmt.Sprint("m", n))}
	case 7:
		return CloseConversation{some}
	case 8:
		return ReopenConversation{some}
	case 9:
		return RequeueConversation{Conversation: some}
	case 10:
		return ClaimConversation{Conversation: some, Agent: agentID(agent)}
	default:
		if random.IntN(2) == 0 {
			return DeleteMember{Team: "t", Agent: agentID(agent)}
		}
		return PutMember{Team: "t", Agent: agentID(agent)}
	}
}

// TestEqualStatesGiveEqualBytes checks that rows are written in key order, not in insertion order.
func TestEqualStatesGiveEqualBytes(t *testing.T) {
	s := newFullHarness(t).state
	want := snapshotBytes(t, s)
	again := store.NewState()
	again.Meta = s.Meta
	for _, row := range slices.Backward(slices.Collect(s.Agents.All())) {
		again.Agents.Put(row)
	}
	for _, row := range slices.Backward(slices.Collect(s.Members.All())) {
		again.Members.Put(row)
	}
	for _, row := range slices.Backward(slices.Collect(s.Keys.All())) {
		again.Keys.Put(row)
	}
	other := s.Clone()
	other.Agents, other.Members, other.Keys = again.Agents, again.Members, again.Keys
	if !bytes.Equal(snapshotBytes(t, other), want) || dumpDerivedState(other) != dumpDerivedState(s) {
		t.Error("rows that were put in another order are written in another order")
	}
}

// TestSnapshotOfAnOlderVersion checks that tables missing from an older snapshot are empty, and that an
// unknown table is rejected.
func TestSnapshotOfAnOlderVersion(t *testing.T) {
	s := newFullHarness(t).state
	write := func(names ...string) *bytes.Buffer {
		var file bytes.Buffer
		sum := sha256.New()
		out := store.NewSnapshotWriter(io.MultiWriter(&file, sum))
		out.WriteValue(store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: s.Meta})
		for _, name := range names {
			store.WriteRows(&out, name, 0, slices.Values([]store.Agent(nil)))
		}
		store.WriteRows(&out, "records", s.Records.SegmentCount(), s.Records.AllSegments())
		if out.Err != nil {
			t.Fatal(out.Err)
		}
		file.Write(sum.Sum(nil))
		return &file
	}
	if old, err := store.ReadSnapshot(write("agents", "teams", "nodes")); err != nil || old.Chain != s.Chain || old.Groups.Len() > 0 {
		t.Errorf("an older snapshot: %v", err)
	}
	if _, err := store.ReadSnapshot(write("agents", "novelties", "nodes")); err == nil {
		t.Error("a table of a newer version was skipped in silence")
	}
}

// TestScanCountsWhatReadRestores also checks that ScanSnapshot detects the same damage.
func TestScanCountsWhatReadRestores(t *testing.T) {
	tier.Require(t, tier.CI)
	s := newFullHarness(t).state
	var whole bytes.Buffer
	if err := s.WriteSnapshot(&whole); err != nil {
		t.Fatal(err)
	}
	meta, sizes, err := store.ScanSnapshot(bytes.NewReader(whole.Bytes()))
	if err != nil || !reflect.DeepEqual(meta, s.Meta) {
		t.Fatalf("%+v, %v, want %+v", meta, err, s.Meta)
	}
	rows := func(name string) uint64 {
		at := slices.IndexFunc(sizes, func(t store.TableSize) bool { return t.Name == name })
		if at < 0 || sizes[at].Rows > 0 && sizes[at].Bytes == 0 {
			t.Errorf("table %s: %+v", name, sizes)
			return 0
		}
		return sizes[at].Rows
	}
	for name, want := range map[string]int{
		"agents": s.Agents.Len(), "conversations": s.Conversations.Len(), "keys": s.Keys.Len(),
		"nodes": s.Nodes.Len(), "records": s.Records.SegmentCount(),
	} {
		if got := rows(name); want == 0 || got != uint64(want) {
			t.Errorf("%s: %d rows, want %d and some", name, got, want)
		}
	}
	for i := range whole.Len() {
		flipped := bytes.Clone(whole.Bytes())
		flipped[i] ^= 4
		if _, _, err := store.ScanSnapshot(bytes.NewReader(flipped)); err == nil {
			t.Fatalf("a flipped bit of byte %d is not noticed", i)
		}
	}
}

// TestResetAsNewCluster checks that a reset changes the cluster id, drops the nodes and keeps the rest.
func TestResetAsNewCluster(t *testing.T) {
	s := newFullHarness(t).state
	other := s.Clone()
	ResetAsNewCluster(other, "another")
	if other.ClusterID != "another" || other.Leader != "" || other.Nodes.Len() != 0 {
		t.Errorf("cluster %q led by %q with %d nodes", other.ClusterID, other.Leader, other.Nodes.Len())
	}
	if s.ClusterID == "another" || s.Nodes.Len() == 0 {
		t.Error("the old state has changed")
	}
	other.ClusterID, other.Leader, other.Nodes = s.ClusterID, s.Leader, s.Nodes
	var a, b bytes.Buffer
	if err := s.WriteSnapshot(&a); err != nil {
		t.Fatal(err)
	}
	if err := other.WriteSnapshot(&b); err != nil || !bytes.Equal(a.Bytes(), b.Bytes()) {
		t.Errorf("something else has changed (%v)", err)
	}
}
