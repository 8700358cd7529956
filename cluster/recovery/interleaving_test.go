package recovery

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	modelRecoveryMs = 10_000_000
	modelNowMs      = 20_000_000
	modelBurst      = 100 // enough writes to change any rank
)

// A modelOrigin is the part of a cluster that no step changes.
type modelOrigin struct {
	parent   int // -1: the lost cluster "old"
	work     uint64
	skewMs   int64
	isChosen bool
}

// A modelCluster is a cluster's place in the protocol of DecideMeeting.
type modelCluster struct {
	laterWork                        uint64
	lacksQuorum, isOffering, isEnded bool

	// The result of step 2, which grows stale until step 3.
	hasChecked bool
	maxWork    uint64
}

type modelState struct {
	clusters             [3]modelCluster
	bursts, quorumLosses int
}

type meetingModel struct {
	t        *testing.T
	origins  []modelOrigin
	lineages []Lineage
	seen     map[modelState]bool
}

func newMeetingModel(t *testing.T, origins []modelOrigin) *meetingModel {
	m := &meetingModel{t: t, origins: origins, seen: map[modelState]bool{}}
	for i, origin := range origins {
		id := fmt.Sprint(i)
		r := wire.Replacement{
			Predecessor: "old", Successor: id, Founder: id, FounderAddress: id, IsCounted: true, CreatedMs: modelRecoveryMs + origin.skewMs,
			Descent: wire.Descent{Branch: id, Members: map[string]string{"0": "0", "1": "1", "2": "2"}},
		}
		var lineage Lineage
		if origin.parent >= 0 {
			lineage, r.Predecessor = m.lineages[origin.parent], fmt.Sprint(origin.parent)
		}
		lineage = lineage.With(r)
		if origin.isChosen {
			lineage = lineage.WithChoice(r.CreatedMs)
		}
		m.lineages = append(m.lineages, lineage)
	}
	return m
}

func (m *meetingModel) standingOf(s modelState, i int) Standing {
	c, origin := s.clusters[i], m.origins[i]
	work := store.Work{Count: origin.work + c.laterWork}
	if work.Count > 0 {
		workMs := modelRecoveryMs + 1000 + origin.skewMs
		work.Newest = store.WorkSpan{FirstMs: workMs, LastMs: workMs, Count: work.Count}
	}
	return Standing{
		ClusterID: fmt.Sprint(i), Lineage: m.lineages[i], Work: work, ClockMs: modelNowMs + origin.skewMs,
		CanLead: !c.lacksQuorum, HasLeader: !c.lacksQuorum, IsOffering: c.isOffering, HasConceded: c.isEnded,
	}
}

func (m *meetingModel) explore(s modelState) {
	if m.seen[s] {
		return
	}
	m.seen[s] = true
	remaining := 0
	for i := range m.origins {
		if !s.clusters[i].isEnded {
			remaining++
			m.exploreOwnSteps(s, i)
			m.exploreMeetings(s, i)
		}
	}
	if remaining == 0 {
		m.t.Fatalf("every cluster has stopped: %+v", m.origins)
	}
}

// exploreOwnSteps lets a cluster offer at any time, which stands for every stale count that a poll can bring.
func (m *meetingModel) exploreOwnSteps(s modelState, i int) {
	c := s.clusters[i]
	step := func(isEnabled bool, next modelCluster, bursts, quorumLosses int) {
		after := modelState{s.clusters, s.bursts + bursts, s.quorumLosses + quorumLosses}
		after.clusters[i] = next
		if isEnabled && after.bursts <= 1 && after.quorumLosses <= 1 {
			m.explore(after)
		}
	}
	busy := c
	busy.laterWork += modelBurst
	step(!c.lacksQuorum, busy, 1, 0)
	step(!c.lacksQuorum, modelCluster{laterWork: c.laterWork, isOffering: true}, 0, 0)
	step(!c.lacksQuorum, modelCluster{laterWork: c.laterWork, lacksQuorum: true}, 0, 1)
	step(true, modelCluster{laterWork: c.laterWork}, 0, 0) // the offer expires, or the quorum returns
	step(c.hasChecked && m.origins[i].work+c.laterWork <= c.maxWork, modelCluster{laterWork: c.laterWork, isEnded: true}, 0, 0)
}

func (m *meetingModel) exploreMeetings(s modelState, i int) {
	own := m.standingOf(s, i)
	for k := range m.origins {
		if k == i {
			continue
		}
		other := m.standingOf(s, k)
		maxWork, isOutranked := MaxOutrankedWork(own, other)
		if _, outranks := MaxOutrankedWork(other, own); outranks == isOutranked {
			m.t.Fatalf("%d and %d disagree: %+v in %+v", i, k, m.origins, s)
		}
		yields := DecideMeeting(own, other) == Yield
		if isOutranked && !yields && other.HasLeader && !other.IsOffering && !other.HasConceded {
			m.t.Fatalf("%d and %d both continue: %+v in %+v", i, k, m.origins, s)
		}
		if yields && !other.HasLeader {
			m.t.Fatalf("%d gives way to %d, which has no leader: %+v", i, k, m.origins)
		}
		if yields && (own.IsOffering || !own.HasLeader) {
			after := s
			after.clusters[i].hasChecked, after.clusters[i].maxWork = true, maxWork
			m.explore(after)
		}
	}
}

// The counts 50, 10 and 30 make a cycle of a parent, its child and its sibling.
func TestExactlyOneClusterContinuesInEveryInterleaving(t *testing.T) {
	tier.Require(t, tier.All)
	counts := [][3]uint64{{50, 10, 30}, {0, 0, 0}, {11, 1, 1}, {10, 1, 0}, {1, 1, 1}, {0, 1, 50}, {200, 30, 10}, {30, 50, 10}}
	for _, parents := range [][]int{{-1, 0}, {-1, -1}, {-1, 0, 0}, {-1, 0, 1}, {-1, 0, -1}, {-1, -1, -1}} {
		for _, work := range counts {
			for _, second := range []modelOrigin{{}, {skewMs: 3_600_000}, {skewMs: -3_600_000}, {isChosen: true}} {
				origins := make([]modelOrigin, len(parents))
				origins[1] = second
				for i, parent := range parents {
					origins[i].parent, origins[i].work = parent, work[i]
				}
				newMeetingModel(t, origins).explore(modelState{})
			}
		}
	}
}

func TestRankOfTwoClusters(t *testing.T) {
	for name, c := range map[string]struct {
		firstWork  uint64
		second     modelOrigin
		secondWins bool
	}{
		"a parent with ten times the work":   {30, modelOrigin{work: 3}, true},
		"a parent with more":                 {31, modelOrigin{work: 3}, false},
		"a successor whose clock is fast":    {31, modelOrigin{work: 3, skewMs: 3_600_000}, false},
		"a confirmed successor":              {1000, modelOrigin{isChosen: true}, true},
		"a sibling with more work":           {3, modelOrigin{parent: -1, work: 4}, true},
		"a sibling with as much":             {3, modelOrigin{parent: -1, work: 3}, false},
		"a confirmed sibling that is unused": {3, modelOrigin{parent: -1, isChosen: true}, false},
	} {
		m := newMeetingModel(t, []modelOrigin{{parent: -1, work: c.firstWork}, c.second})
		if _, got := MaxOutrankedWork(m.standingOf(modelState{}, 0), m.standingOf(modelState{}, 1)); got != c.secondWins {
			t.Errorf("%s: the second cluster wins is %t, want %t", name, got, c.secondWins)
		}
	}
}

func TestLaterChoiceOutranksEarlier(t *testing.T) {
	m := newMeetingModel(t, []modelOrigin{{parent: -1, work: 100}, {parent: -1}})
	first, second := m.standingOf(modelState{}, 0), m.standingOf(modelState{}, 1)
	first.Lineage = first.WithNewsFrom(second, first.ClusterID).WithChoice(1)
	second.Lineage = second.WithNewsFrom(first, second.ClusterID).WithChoice(2)
	if got := DecideMeeting(first, second); got != Yield {
		t.Errorf("the earlier choice gets the verdict %s, want %s", got, Yield)
	}
}
