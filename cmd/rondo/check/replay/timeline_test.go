package replay

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

const kindRotation = "rotation"

// TestGoodTimelinesPass checks that every timeline of a correct team passes, with every strategy and
// capacity, even when lost responses make the indexes imprecise.
func TestGoodTimelinesPass(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var order []string
		var weights []int
		for i := range rapid.IntRange(1, 36).Draw(t, "agents") {
			order = append(order, fmt.Sprintf("a%d", i))
			weights = append(weights, rapid.IntRange(1, 5).Draw(t, "weight"))
		}
		strategy := rapid.SampledFrom([]string{RoundRobin, LeastOpen, Weighted}).Draw(t, "strategy")
		s := newTeamHistoryBuilder(strategy, rapid.IntRange(0, 3).Draw(t, "capacity"), weights, order...)
		s.indexSlack = func() uint64 { return rapid.Uint64Range(0, 3).Draw(t, "loose") }
		var live []string
		for i := range rapid.IntRange(1, 80).Draw(t, "steps") {
			agent := order[rapid.IntRange(0, len(order)-1).Draw(t, "agent")]
			switch rapid.IntRange(0, 7).Draw(t, "step") {
			case 0, 1:
				s.makeAvailable(agent)
			case 2:
				s.makeUnavailable(agent)
			case 3, 4:
				if len(live) > 0 {
					at := rapid.IntRange(0, len(live)-1).Draw(t, "close")
					s.addClose(live[at])
					live = slices.Delete(live, at, at+1)
				}
			default:
				ticket := fmt.Sprintf("c%d", i)
				s.addArrival(ticket)
				live = append(live, ticket)
			}
		}
		c := s.timeline()
		if f := CheckTimeline(c); !f.OK() {
			t.Fatal(formatFindings(f))
		}
		o := measureWaits(c, c.decisionsWithSteps())
		sum := 0
		for _, bar := range o.Histogram {
			sum += bar.Count
		}
		if n := len(c.Tickets); sum != n || o.Conversations != n || o.AssignedAtOnce+o.Waited+o.ClosedWaiting+o.StillWaiting != n ||
			o.WaitOfAll.Count != o.AssignedAtOnce+o.Waited || o.WaitOfWaited.Count != o.Waited || o.NeverAssigned.Count != o.ClosedWaiting+o.StillWaiting {
			t.Fatalf("%d tickets: %+v", n, o)
		}
	})
}

// capacityHistory builds a history with everything that a capacity of two can cause: slots filling up, a
// queue while all available agents are full, a close that frees a slot, a close that frees a slot of an
// agent who has left, a conversation closed while waiting, and an agent who becomes available and takes
// two.
func capacityHistory(strategy string) *historyBuilder {
	s := newTeamHistoryBuilder(strategy, 2, []int{2, 1, 1}, "a", "b", "c")
	s.makeAvailable("a")
	s.makeAvailable("b")
	for i := range 4 {
		s.addArrival(fmt.Sprintf("c%d", i)) // fills all slots of a and b
	}
	for i := range 5 {
		s.addArrival(fmt.Sprintf("w%d", i))
	}
	s.addClose("w2")
	s.addClose("c0") // w0
	s.makeUnavailable("b")
	s.addClose("c1")     // frees a slot of b, who is away
	s.makeAvailable("c") // w1 and w3
	s.addArrival("d0")
	s.makeAvailable("b") // w4
	s.addClose("w0")
	s.addClose("w1")
	s.addArrival("d1")
	s.addClose("c3")
	s.addArrival("d2")
	return s
}

// TestCapacityHistoryMatchesKnownResult compares with results worked out by hand.
func TestCapacityHistoryMatchesKnownResult(t *testing.T) {
	c := capacityHistory(RoundRobin).timeline()
	f := CheckTimeline(c)
	if !f.OK() {
		t.Fatal(formatFindings(f))
	}
	var got []string
	for _, d := range c.Decisions {
		var why []string
		for _, p := range d.Skipped {
			why = append(why, p.Agent+" "+p.Reason)
		}
		got = append(got, strings.TrimRight(fmt.Sprintf("%s %s %s", d.Conversation, d.Assignee, strings.Join(why, ", ")), " "))
	}
	want := []string{
		"c0 a", "c1 b", "c2 a c unavailable", "c3 b",
		"w0  c unavailable, a at_capacity, b at_capacity",
		"w1  c unavailable, a at_capacity, b at_capacity",
		"w2  c unavailable, a at_capacity, b at_capacity",
		"w3  c unavailable, a at_capacity, b at_capacity",
		"w4  c unavailable, a at_capacity, b at_capacity",
		"w0 a c unavailable",
		"w1 c b unavailable", "w3 c a at_capacity, b unavailable",
		"d0  a at_capacity, b unavailable, c at_capacity",
		"w4 b a at_capacity",
		"d0 a c at_capacity", // w0's slot
		"d1 c b at_capacity", // w1's slot
		"d2 b a at_capacity", // c3's slot
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if fmt.Sprint(f.Waiting, f.ClosedWaiting) != "[] [w2]" {
		t.Errorf("waiting %v, closed waiting %v", f.Waiting, f.ClosedWaiting)
	}
	// Each step takes a minute: a becomes available at 0, b at 1, c0 arrives at 2 ... w0 at 6 ... w4 at 10,
	// w2 is closed at 11, c0 at 12, c becomes available at 15, d0 arrives at 16, b becomes available at 17,
	// and w0 is closed at 18.
	o := measureWaits(c, c.decisionsWithSteps())
	if o.AssignedAtOnce != 6 || o.Waited != 5 || o.ClosedWaiting != 1 || o.StillWaiting != 0 || o.FoundAllFull != 6 {
		t.Errorf("%+v", o)
	}
	quiet := newTeamHistoryBuilder(RoundRobin, 1, nil, "a")
	quiet.addArrival("c0") // no agent is available, so none is full
	if c := quiet.timeline(); measureWaits(c, c.decisionsWithSteps()).FoundAllFull != 0 {
		t.Error("found somebody full where nobody was")
	}
	if o.WaitOfWaited != (WaitStats{5, 6 * 60, 8 * 60, 8 * 60}) || o.WaitOfAll != (WaitStats{11, 0, 8 * 60, 8 * 60}) || o.NeverAssigned != (WaitStats{1, 180, 180, 180}) {
		t.Errorf("waited %+v, all %+v, in vain %+v", o.WaitOfWaited, o.WaitOfAll, o.NeverAssigned)
	}
}

// timelineCorruptions are the ways in which a cluster could violate a guarantee about capacity. The named
// check must detect each, with the given message. The default strategy is round_robin.
var timelineCorruptions = []struct {
	name, strategy, check, says string
	corrupt                     func(c *Timeline)
}{
	{"more than the limit", "", Capacity, "a has 3 open at once, the limit is 2", func(c *Timeline) {
		w := findDecision(&c.History, "w0", kindWaiting)
		*w = Decision{ID: w.ID, Conversation: "w0", Kind: kindRotation, Assignee: "a", ConsumedTurn: true, Cursor: Cursor{"b", "a"}}
	}},
	{"a slot left idle", "", QueueKept, "although a could take it", func(c *Timeline) { dropDecisions(&c.History, "w0", kindRotation) }},
	{"not the one with the fewest", LeastOpen, TurnOrder, "it was the turn of", func(c *Timeline) { findDecision(&c.History, "c1", LeastOpen).Assignee = "a" }},
	{"not by the weight", Weighted, TurnOrder, "it was the turn of", func(c *Timeline) { findDecision(&c.History, "c2", kindRotation).Assignee = "b" }},
	{"other weights", Weighted, TurnOrder, "not those that the replay requested", func(c *Timeline) { c.Weights = []int{1, 1, 2} }},
	{"two in a row", "", WindowFairness, "more than", func(c *Timeline) { findDecision(&c.History, "c1", kindRotation).Assignee = "a" }},
}

// TestEveryCheckOfATimelineCanFail applies each of timelineCorruptions to a valid timeline.
func TestEveryCheckOfATimelineCanFail(t *testing.T) {
	for _, test := range timelineCorruptions {
		t.Run(test.name, func(t *testing.T) {
			strategy := test.strategy
			if strategy == "" {
				strategy = RoundRobin
			}
			c := capacityHistory(strategy).timeline()
			if f := CheckTimeline(c); !f.OK() {
				t.Fatal(formatFindings(f))
			}
			test.corrupt(&c)
			c.Events = numberEvents(capacityHistory(strategy).events(c.Decisions))
			f := CheckTimeline(c)
			for _, check := range f.Checks {
				if check.Name == test.check && !check.OK && strings.Contains(fmt.Sprint(check.First), test.says) {
					return
				}
			}
			t.Errorf("%s did not say %q:\n%s", test.check, test.says, formatFindings(f))
		})
	}
}

// TestCapacityAgainstEveryStep compares the sweep over hold intervals with a count at every step.
func TestCapacityAgainstEveryStep(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var list []ticketHoldInterval
		for range rapid.IntRange(0, 12).Draw(t, "tenures") {
			from := rapid.IntRange(0, 20).Draw(t, "from")
			until := rapid.SampledFrom([]int{-1, from + 1, from + 3, from + 9}).Draw(t, "until")
			list = append(list, ticketHoldInterval{from, until})
		}
		want := 0
		for step := range 40 {
			n := 0
			for _, intervals := range list {
				if intervals.from <= step && (intervals.until < 0 || step < intervals.until) {
					n++
				}
			}
			want = max(want, n)
		}
		if got, _ := maxOverlap(list); got != want {
			t.Fatalf("%d at once, want %d, of %v", got, want, list)
		}
	})
}

func TestNearestRank(t *testing.T) {
	list := []int64{15, 20, 35, 40, 50}
	for p, want := range map[int]int64{5: 15, 20: 15, 21: 20, 30: 20, 40: 20, 50: 35, 60: 35, 61: 40, 80: 40, 81: 50, 95: 50, 100: 50} {
		if got := NearestRank(list, p); got != want {
			t.Errorf("percentile %d: %d, want %d", p, got, want)
		}
	}
	var hundred []int64
	for i := range int64(100) {
		hundred = append(hundred, i+1)
	}
	if a, b := NearestRank(hundred, 50), NearestRank(hundred, 95); a != 50 || b != 95 {
		t.Errorf("of 1 to 100: %d and %d", a, b)
	}
	if NearestRank(nil, 95) != 0 || newWaitStats(nil) != (WaitStats{}) || newWaitStats([]int64{7, 3}) != (WaitStats{2, 3, 7, 7}) {
		t.Error("nothing, or two")
	}
}
