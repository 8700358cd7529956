package fsm

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// searchPassedOver returns what a search finds, a page of `most` records at a time.
func searchPassedOver(s *store.State, q store.PassedOverSearch) (list []string, pages int) {
	for {
		pages++
		q.From = q.Each(s, func(rec store.Record, p store.PassedOver) { list = append(list, fmt.Sprint(rec.ID, p.Verdict)) })
		if q.From.IsZero() {
			return list, pages
		}
	}
}

// searchPassedOverNaively is the dumb search.
func searchPassedOverNaively(s *store.State, q store.PassedOverSearch) (list []string) {
	for rec := range s.Records.From(store.RecordID{}) {
		if rec.Decision == nil || rec.TimeMs < q.SinceMs || q.UntilMs > 0 && rec.TimeMs >= q.UntilMs {
			continue
		}
		for _, p := range rec.Decision.Passed {
			if p.Agent == q.Agent {
				list = append(list, fmt.Sprint(rec.ID, p.Verdict))
			}
		}
	}
	return list
}

// TestPassedOverSearch: it finds what a walk over every record finds, over several
// segments, from and to any moment, in pages of any size, and after a restore.
func TestPassedOverSearch(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(4, store.RotationSettings{DrainBurst: uint32Ptr(0)})
	l.mustApply(setAvailable(0), setAvailable(1))
	var moments []int64
	for i := range 900 {
		l.nowMs += 1000
		l.mustApply(openCommand(fmt.Sprint("c", i)), PutPresence{Agent: agentID(1), Status: []string{"away", "available"}[i%2], Reason: strings.Repeat("\u20ac", 150)})
		moments = append(moments, l.nowMs)
	}
	l.nowMs++
	l.mustApply(setAvailable(2))
	if n := len(l.state.Records.Full); n < 1 {
		t.Fatalf("%d full segments", n)
	}
	restored := restoreSnapshot(t, snapshotBytes(t, l.state))
	for i := range 4 {
		row, _ := l.state.Agents.ByID(agentID(i))
		for _, q := range []store.PassedOverSearch{
			{SinceMs: 0}, {SinceMs: moments[100]}, {SinceMs: moments[100] + 1}, {SinceMs: moments[99], UntilMs: moments[400]},
			{SinceMs: moments[len(moments)-1]}, {SinceMs: l.nowMs + 1}, {UntilMs: moments[0]},
		} {
			q.Agent = row.Handle
			want := searchPassedOverNaively(l.state, q)
			for _, q.Most = range []int{50, 100_000} {
				if got, _ := searchPassedOver(l.state, q); !slices.Equal(got, want) {
					t.Errorf("%+v finds %d, not %d", q, len(got), len(want))
				}
				if got, pages := searchPassedOver(restored, q); !slices.Equal(got, want) || q.Most > 10_000 && pages != 1 {
					t.Errorf("%+v finds %d, not %d, in %d pages after a restore", q, len(got), len(want), pages)
				}
			}
		}
	}
	if want := searchPassedOverNaively(l.state, store.PassedOverSearch{Agent: 0}); len(want) > 0 {
		t.Errorf("nobody was passed over: %v", want)
	}
}

// TestPeekedRecordMatchesDecoded: what is peeked at is what is written, for the fullest record there
// is, and nothing that is cut off is believed.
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
		if named := agent == 9 || agent == 10; p.Passes(agent) != named {
			t.Errorf("agent %d: %v", agent, !named)
		}
	}
	for n := range packed {
		short, _ := store.PeekRecord(packed[:n])
		short.Passes(9)
	}
	for key, field := range map[int]string{store.RecordTimeKey: "TimeMs", store.RecordDecisionKey: "Decision"} {
		f, _ := reflect.TypeFor[store.Record]().FieldByName(field)
		if !strings.HasPrefix(f.Tag.Get("cbor"), fmt.Sprint(key, ",")) {
			t.Errorf("Record.%s is not %d", field, key)
		}
	}
}
