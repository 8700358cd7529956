package fsm

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// TestArchivedRevisions changes one member of a large team at a time. Every revision stays
// readable while its event is retained, costs little, and goes when the event does.
func TestArchivedRevisions(t *testing.T) {
	const members, changes = 1000, 200
	l := newHarness(t)
	var commands []Command
	group := PutGroup{ID: "g", Name: "G"}
	for i := range members {
		commands, group.Members = append(commands, putAgent(i)), append(group.Members, ListedAgent{agentID(i)})
	}
	l.mustApplyAll(append(commands, group, PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: agentID(500)}, {Group: "g"}}}))
	team, _ := l.state.Teams.ByID("t")
	resource := store.Subject{Noun: store.NounTeam, Handle: uint64(team.Handle)}

	var want []store.Revision
	dice := rand.New(rand.NewPCG(1, 1))
	for range changes / 2 {
		agent := agentID([]int{0, members - 1, dice.IntN(500)}[dice.IntN(3)])
		for _, change := range []Command{DeleteGroupMember{Group: "g", Agent: agent}, PutGroupMember{Group: "g", Agent: agent}} {
			l.mustApply(change)
			r, _ := l.state.Revisions.InForce(resource, l.state.Seq)
			var ring []store.AgentHandle
			for seat := range l.state.Members.Ring(team.Handle).After(rotation.Key{}) {
				ring = append(ring, store.AgentHandle(seat.Agent))
			}
			if !slices.Equal(r.RingOrder(), ring) {
				t.Fatalf("after %+v the revision has another ring order than the team", change)
			}
			want = append(want, r)
		}
	}

	restored, err := store.ReadSnapshot(bytes.NewReader(snapshotBytes(t, l.state)))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range []*store.State{l.state, restored} {
		for _, r := range want {
			rec, _ := s.Records.ByID(r.Event)
			if got, ok := s.Revisions.MadeBy(rec); !ok || !bytes.Equal(store.Encode(got), store.Encode(r)) {
				t.Fatalf("revision %d has changed, or is gone", r.Revision)
			}
		}
		if n := len(slices.Collect(s.Revisions.Of(resource))); n != store.MaxRevisions || *s.Revisions.Bytes != *l.state.Revisions.Bytes {
			t.Errorf("%d revisions are listed, and the archive has %d bytes", n, *s.Revisions.Bytes)
		}
	}
	if each := *l.state.Revisions.Bytes / (changes - store.MaxRevisions); each > 4000 { // 11,000 in full
		t.Errorf("a change to the group and its team takes %d bytes in the archive", each)
	}

	l.mustApply(PutHistoryRetention{Days: MinHistoryDays})
	l.nowMs += (MinHistoryDays + 1) * store.DayMs
	for range 20 {
		l.apply()
	}
	if _, kept := l.state.Revisions.InForce(resource, want[0].Revision); kept || *l.state.Revisions.Bytes != 0 {
		t.Errorf("the events have expired, but the archive has %d bytes", *l.state.Revisions.Bytes)
	}
}

// TestOpeningTagsAreErased: the tags on an opening event are free text about the contact.
func TestOpeningTagsAreErased(t *testing.T) {
	l := newHarness(t)
	l.setUpTeam(1, store.RotationSettings{})
	l.mustApply(OpenConversation{ID: "c", Inbox: "i", Contact: "p", Priority: 7, Tags: []string{"diabetes"}})
	opening := l.lastRecords()[0]
	if opening.Routing.Priority != 7 || len(opening.Tags) != 1 {
		t.Fatalf("the opening event is %+v", opening)
	}
	l.mustApply(EraseContact{Contact: "p"})
	if bytes.Contains(snapshotBytes(t, l.state), []byte("diabetes")) {
		t.Error("the tag is still stored")
	}
}
