package fsm

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// hashChainErrorsByReader returns each reader's error for s. A snapshot of s has a valid checksum.
func hashChainErrorsByReader(t *testing.T, s *store.State) map[string]error {
	t.Helper()
	data := snapshotBytes(t, s)
	_, read := store.ReadSnapshot(bytes.NewReader(data))
	_, _, scan := store.ScanSnapshot(bytes.NewReader(data))
	return map[string]error{"VerifyChain": s.VerifyChain(), "ReadSnapshot": read, "ScanSnapshot": scan}
}

// TestAlteredHistoryIsRejected checks that every reader detects a change, both in a complete history and
// after old records were deleted.
func TestAlteredHistoryIsRejected(t *testing.T) {
	tier.Require(t, tier.CI)
	random := rand.New(rand.NewPCG(tier.Seed()+5, 6))
	flip := func(data []byte, from int) []byte {
		data = bytes.Clone(data)
		data[from+random.IntN(len(data)-from)] ^= 1 << random.IntN(8)
		return data
	}
	alterations := map[string]func(s *store.State){
		"a bit of the oldest segment": func(s *store.State) {
			oldest := &s.Records.Full[0]
			*oldest = store.CompressSegment(store.Segment{First: oldest.First, Data: flip(oldest.ReadAll(new([]byte)), store.SegmentBytes/2)})
		},
		"a bit of the newest segment": func(s *store.State) { s.Records.Tail.Data = flip(s.Records.Tail.Data, 0) },
		"a missing segment":           func(s *store.State) { s.Records.Full = s.Records.Full[1:] },
		"a missing end":               func(s *store.State) { s.Records.Tail = store.Segment{} },
		"swapped segments":            func(s *store.State) { slices.Reverse(s.Records.Full) },
		"an extra byte":               func(s *store.State) { s.Records.Tail.Data = append(bytes.Clone(s.Records.Tail.Data), 9) },
		"the id of a segment":         func(s *store.State) { s.Records.Tail.First.N++ },
		"the chain":                   func(s *store.State) { s.Chain[0]++ },
		"the start of the chain":      func(s *store.State) { s.Deleted.Chain[0]++ },
	}
	h := newHarness(t)
	h.setUpTeam(40, store.RotationSettings{})
	h.state.Settings.RecordBytes = 3 * store.SegmentBytes
	h.fillSegments(5)
	for _, deleted := range []uint64{0, 2} {
		if h.state.Deleted.Segments != deleted {
			t.Fatalf("%d segments are deleted, want %d", h.state.Deleted.Segments, deleted)
		}
		for reader, err := range hashChainErrorsByReader(t, h.state) {
			if err != nil {
				t.Errorf("%d deleted segments, intact: %s: %v", deleted, reader, err)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(alterations)) {
			s := h.state.Clone()
			s.Records.Full = slices.Clone(s.Records.Full)
			alterations[name](s)
			for reader, err := range hashChainErrorsByReader(t, s) {
				if !errors.Is(err, store.ErrChain) {
					t.Errorf("%d deleted segments, %s: %s: %v", deleted, name, reader, err)
				}
			}
		}
		h.nowMs += store.KeyLifetimeMs + 1
		h.apply()
	}
}

// TestRecordsChangedSince compares the lookup with a scan of all records.
func TestRecordsChangedSince(t *testing.T) {
	h := newHarness(t)
	type change struct{ index, revision uint64 }
	var changes []change
	for i := range 20 {
		c := putAgent(i % 5).(PutAgent)
		c.Name += string(rune('a' + i))
		h.mustApply(c)
		h.apply() // an entry without a record
		a, _ := h.state.Agents.ByID(agentID(i % 5))
		changes = append(changes, change{h.state.Index - 1, a.Revision})
	}
	for _, c := range changes {
		for index := range h.state.Index + 2 {
			if got, want := h.state.Records.ChangedSince(c.revision, index), c.index > index; got != want {
				t.Errorf("revision %d of entry %d, since %d: %v", c.revision, c.index, index, got)
			}
		}
	}
}

// TestHasEventSince checks that a rare event after a given record is found among many, also after old records
// were deleted, and that the result matches a full scan.
func TestHasEventSince(t *testing.T) {
	h := newHarness(t)
	h.createMarkedContacts()
	before := h.state.Records.NewestRecordID()
	if h.state.HasEventSince(before, store.ContactErased) {
		t.Error("nobody has been erased yet")
	}
	h.mustApply(EraseContact{"x"})
	erased := h.state.Records.NewestRecordID()
	for rec := range h.state.Records.From(store.RecordID{}) {
		want := false
		for later := range h.state.Records.From(rec.ID) {
			want = want || later.ID != rec.ID && later.Event == store.ContactErased
		}
		if got := h.state.HasEventSince(rec.ID, store.TokenRevoked, store.ContactErased); got != want {
			t.Errorf("behind %v: %v, want %v", rec.ID, got, want)
		}
	}
	if h.state.HasEventSince(before, store.TokenRevoked) {
		t.Error("no token was revoked")
	}
	h.fillSegments(3)
	if !h.state.HasEventSince(before, store.ContactErased) || h.state.HasEventSince(erased, store.ContactErased) {
		t.Error("segments later it is found no more, or twice")
	}
	h.state.Records.DeleteOldestSegment(false)
	if !h.state.HasEventSince(before, store.TokenRevoked) {
		t.Error("what was forgotten may have told of anything")
	}
}

// uncompressedClone returns a clone of s whose segments are not compressed.
func uncompressedClone(s *store.State) *store.State {
	plain := s.Clone()
	plain.Records.Full = nil
	for _, full := range s.Records.Full {
		plain.Records.Full = append(plain.Records.Full, store.Segment{First: full.First, FirstMs: full.FirstMs, Data: full.ReadAll(new([]byte))})
	}
	return plain
}

// TestCompressedHistoryReadsBack compares every reader with the records as they were written, while
// the front of the history expires and after a restore.
func TestCompressedHistoryReadsBack(t *testing.T) {
	tier.Require(t, tier.All)
	random := rand.New(rand.NewPCG(tier.Seed()+4, 1))
	h := newHarness(t)
	h.setUpTeam(3, store.RotationSettings{})
	h.mustApply(setAvailable(0), PutHistoryRetention{Days: 7})
	written := slices.Collect(h.state.Records.From(store.RecordID{}))
	for round := 0; h.state.Deleted.Segments < 2; round++ {
		h.nowMs += store.DayMs / 16
		items := make([]Item, 1+random.IntN(80))
		for k := range items {
			items[k] = h.item(openCommand(fmt.Sprint("c", round, "-", k)))
			if random.IntN(40) == 0 { // larger than a block
				items[k].Principal = fmt.Sprintf("agent:%05000d", k)
			}
		}
		h.apply(items...)
		written = append(written, h.lastRecords()...)
		if round%40 == 39 {
			checkRecordReaders(t, h.state, written, random)
		}
	}
	if r := &h.state.Records; len(r.Full) < 2 || r.Full[1].Blocks == nil {
		t.Fatalf("%d full segments, and the second is not compressed", len(r.Full))
	}
	data := snapshotBytes(t, h.state)
	if !bytes.Equal(data, snapshotBytes(t, uncompressedClone(h.state))) {
		t.Error("compression changes the snapshot")
	}
	restored, err := store.ReadSnapshot(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	checkRecordReaders(t, h.state, written, random)
	checkRecordReaders(t, restored, written, random)
}

func checkRecordReaders(t *testing.T, s *store.State, written []store.Record, random *rand.Rand) {
	t.Helper()
	r := &s.Records
	gone, _ := slices.BinarySearchFunc(written, s.Deleted.Last.Next(), func(rec store.Record, id store.RecordID) int { return rec.ID.Compare(id) })
	want := written[gone:]
	if !slices.EqualFunc(slices.Collect(r.From(store.RecordID{})), want, store.IsSameRow) {
		t.Fatalf("entry %d: the history differs from the %d records written", s.Index, len(want))
	}
	for i, rec := range written {
		if found, ok := r.ByID(rec.ID); ok != (i >= gone) || ok && !store.IsSameRow(found, rec) {
			t.Fatalf("entry %d: ByID(%s) returns %s, %t", s.Index, rec.ID, found.ID, ok)
		}
	}
	for c := range s.Conversations.All() {
		if rec, ok := r.At(c.Latest); ok && rec.Conversation != c.Handle || !ok && c.OpenedMs > want[0].TimeMs {
			t.Fatalf("entry %d: the newest record of %s is %+v, %t", s.Index, c.ID, rec, ok)
		}
	}
	const steps = 60 // more than a block
	for range 20 {
		i := random.IntN(len(want))
		back := slices.Clone(want[max(i-steps, 0):i])
		slices.Reverse(back)
		if !startsWith(r.From(want[i].ID), want[i:min(i+steps, len(want))]) || !startsWith(r.Before(want[i].ID), back) {
			t.Fatalf("entry %d: the records around %s differ", s.Index, want[i].ID)
		}
		if ms := r.TimeOfSeq(want[i].Seq); ms != want[i].TimeMs {
			t.Fatalf("entry %d: item %d has the time %d, want %d", s.Index, want[i].Seq, ms, want[i].TimeMs)
		}
	}
}

func startsWith(records iter.Seq[store.Record], want []store.Record) bool {
	for rec := range records {
		if len(want) == 0 || !store.IsSameRow(rec, want[0]) {
			break
		}
		want = want[1:]
	}
	return len(want) == 0
}

func TestHistoryIsCompressedToLessThanHalf(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(20, store.RotationSettings{})
	h.mustApply(setAvailable(0), setAvailable(7))
	h.fillSegments(3)
	if full := h.state.Records.Full[1]; full.Data != nil || cap(full.Compressed) > store.SegmentBytes/2 {
		t.Errorf("a full segment keeps %d uncompressed and %d compressed bytes", len(full.Data), cap(full.Compressed))
	}
}

// TestRecordSketchesMatchRecords checks that a sketch agrees with the full record for every event that
// reports count, from any starting record and across segments.
func TestRecordSketchesMatchRecords(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{OfferSeconds: uint32Ptr(30)})
	h.mustApply(setAvailable(0), setAvailable(1))
	for i := range 700 {
		id := store.ConversationID(fmt.Sprint("c", i))
		h.mustApply(openCommand(string(id)), PutPresence{Agent: agentID(1), Status: []string{"away", "available"}[i%2], Reason: strings.Repeat("\u20ac", 150)})
		h.mustApply(AddMessage{Conversation: id, ID: fmt.Sprint("m", i), MintedID: id + "n", Direction: store.Outbound.String(), Automatic: i%3 == 0})
		if i%5 == 0 {
			h.mustApply(CloseConversation{Conversation: id})
		}
		h.nowMs += 20_000
	}
	if n := len(h.state.Records.Full); n < 1 {
		t.Fatalf("%d full segments", n)
	}
	var want []store.Record
	for rec := range h.state.Records.From(store.RecordID{}) {
		if rec.Decision == nil && !store.PartiallyDecodedEvents[rec.Event] {
			continue
		}
		kept := store.Record{ID: rec.ID, Seq: rec.Seq, TimeMs: rec.TimeMs, Event: rec.Event, Conversation: rec.Conversation, Agent: rec.Agent, Team: rec.Team, Inbox: rec.Inbox, Actor: rec.Actor}
		if rec.Automatic = rec.Automatic && rec.Event == store.MessageSent; rec.Event == store.MessageSent {
			kept.Automatic = rec.Automatic
		}
		kept.Status, kept.Routing.Status = rec.Status, rec.Routing.Status
		if kept.Routing.Override.Strategy = rec.Routing.Override.Strategy; rec.MessageID != "" {
			kept.MessageID = store.PlaceholderMessageID
		}
		if d := rec.Decision; d != nil {
			kept.Decision = &store.Decision{Kind: d.Kind, Assignee: d.Assignee, PreviousAssignee: d.PreviousAssignee, Turn: d.Turn, Skipped: d.Skipped, Cause: d.Cause,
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
		for rec := range h.state.Records.PartialRecords(after) {
			got := *rec
			if d := got.Decision; d != nil {
				one := *d
				one.Skipped, one.Notes = slices.Clone(d.Skipped), store.NilIfEmpty(slices.Clone(d.Notes))
				if got.Decision = &one; len(one.Skipped) == 0 {
					one.Skipped = nil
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

// searchSkipped returns all results of a search, and the number of pages it took.
func searchSkipped(s *store.State, q store.SkippedAgentSearch) (list []string, pages int) {
	for {
		pages++
		q.From = q.Each(s, func(rec store.Record, p store.SkippedMember) { list = append(list, fmt.Sprint(rec.ID, p.Verdict)) })
		if q.From.IsZero() {
			return list, pages
		}
	}
}

// searchPassedOverNaively is searchSkipped implemented as a scan of all records.
func searchPassedOverNaively(s *store.State, q store.SkippedAgentSearch) (list []string) {
	for rec := range s.Records.From(store.RecordID{}) {
		if rec.Decision == nil || rec.TimeMs < q.SinceMs || q.UntilMs > 0 && rec.TimeMs >= q.UntilMs {
			continue
		}
		for _, p := range rec.Decision.Skipped {
			if p.Agent == q.Agent {
				list = append(list, fmt.Sprint(rec.ID, p.Verdict))
			}
		}
	}
	return list
}

// TestSkipHistorySearchMatchesFullScan checks that the search agrees with a full scan: across segments, for
// any time range and page size, and after a restore.
func TestSkipHistorySearchMatchesFullScan(t *testing.T) {
	h := newHarness(t)
	h.setUpTeam(4, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	h.mustApply(setAvailable(0), setAvailable(1))
	var moments []int64
	for i := range 900 {
		h.nowMs += 1000
		h.mustApply(openCommand(fmt.Sprint("c", i)), PutPresence{Agent: agentID(1), Status: []string{"away", "available"}[i%2], Reason: strings.Repeat("\u20ac", 150)})
		moments = append(moments, h.nowMs)
	}
	h.nowMs++
	h.mustApply(setAvailable(2))
	if n := len(h.state.Records.Full); n < 1 {
		t.Fatalf("%d full segments", n)
	}
	restored := restoreSnapshot(t, snapshotBytes(t, h.state))
	for i := range 4 {
		row, _ := h.state.Agents.ByID(agentID(i))
		for _, q := range []store.SkippedAgentSearch{
			{SinceMs: 0}, {SinceMs: moments[100]}, {SinceMs: moments[100] + 1}, {SinceMs: moments[99], UntilMs: moments[400]},
			{SinceMs: moments[len(moments)-1]}, {SinceMs: h.nowMs + 1}, {UntilMs: moments[0]},
		} {
			q.Agent = row.Handle
			want := searchPassedOverNaively(h.state, q)
			for _, q.Limit = range []int{50, 100_000} {
				if got, _ := searchSkipped(h.state, q); !slices.Equal(got, want) {
					t.Errorf("%+v finds %d, not %d", q, len(got), len(want))
				}
				if got, pages := searchSkipped(restored, q); !slices.Equal(got, want) || q.Limit > 10_000 && pages != 1 {
					t.Errorf("%+v finds %d, not %d, in %d pages after a restore", q, len(got), len(want), pages)
				}
			}
		}
	}
	if want := searchPassedOverNaively(h.state, store.SkippedAgentSearch{Agent: 0}); len(want) > 0 {
		t.Errorf("nobody was passed over: %v", want)
	}
}

// TestPeekedRecordMatchesDecoded checks that PeekRecord agrees with the decoder on a record with every field
// set, and never accepts truncated data.
func TestPeekedRecordMatchesDecoded(t *testing.T) {
	packed := store.Encode(sampleRecord)
	p, ok := store.PeekRecord(packed)
	if !ok || p.ID != sampleRecord.ID || p.TimeMs != sampleRecord.TimeMs {
		t.Fatalf("%+v", p)
	}
	var d store.Decision
	if err := store.DecMode.Unmarshal(p.Decision, &d); err != nil || !reflect.DeepEqual(&d, sampleRecord.Decision) {
		t.Errorf("%+v, %v", d, err)
	}
	for agent := range store.AgentHandle(50) {
		if named := agent == 9 || agent == 10; p.SkipsAgent(agent) != named {
			t.Errorf("agent %d: %v", agent, !named)
		}
	}
	for n := range packed {
		short, _ := store.PeekRecord(packed[:n])
		short.SkipsAgent(9)
	}
	for key, field := range map[int]string{store.RecordTimeKey: "TimeMs", store.RecordDecisionKey: "Decision"} {
		f, _ := reflect.TypeFor[store.Record]().FieldByName(field)
		if !strings.HasPrefix(f.Tag.Get("cbor"), fmt.Sprint(key, ",")) {
			t.Errorf("Record.%s is not %d", field, key)
		}
	}
}

// checkAssignmentEvents follows the subscription assignment.changed from one state to a later one.
// Each event must continue from the previous assignee, and the last must match the conversation.
func checkAssignmentEvents(t interface{ Fatalf(string, ...any) }, before, after *store.State) {
	if before.FeatureLevel < feature.ErasedLeadKeepsAssignee.Level() {
		return
	}
	filter := store.EventFilter{Assignments: true}
	assignees := map[store.ConversationHandle]store.AgentHandle{}
	for c := range before.Conversations.All() {
		assignees[c.Handle] = c.Assignment.Assignee
	}
	for rec := range after.Records.From(before.Records.NewestRecordID().Next()) {
		if !filter.Matches(&rec) {
			continue
		}
		if was := assignees[rec.Conversation]; rec.Decision.PreviousAssignee != was {
			t.Fatalf("%s %s of conversation %d has the previous assignee %d, want %d: %+v", rec.ID, rec.Event, rec.Conversation, rec.Decision.PreviousAssignee, was, rec.Decision)
		}
		assignees[rec.Conversation] = rec.Decision.Assignee
	}
	for c := range after.Conversations.All() {
		if got := assignees[c.Handle]; got != c.Assignment.Assignee {
			rec, _ := after.NewestDecision(c)
			t.Fatalf("%s is assigned to %d, but its events end with %d: %s %+v", c.ID, c.Assignment.Assignee, got, rec.Event, rec.Decision)
		}
	}
}

func TestErasureKeepsTheAssigneeOfALead(t *testing.T) {
	for level, want := range map[uint32]store.AgentID{feature.ErasedLeadKeepsAssignee.Level() - 1: "", feature.ErasedLeadKeepsAssignee.Level(): agentID(0)} {
		h := newSalesHarness(t, PutTeam{})
		h.state.FeatureLevel = level
		before := h.state.Clone()
		h.openLead("lead", "p")
		h.wantAssignee("lead", agentID(0), store.StatusOpen)
		h.mustApply(EraseContact{"p"})
		h.wantAssignee("lead", want, store.StatusClosed)
		checkAssignmentEvents(t, before, h.state)
	}
}
