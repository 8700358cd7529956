package simulate

import (
	"context"
	"flag"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

var calls = flag.Int("calls", 6000, "calls per queue that are compared with Erlang's formulas")

func TestErlangFormulas(t *testing.T) {
	// Ten erlangs on 13 servers wait with the probability 0.2853, by Erlang C.
	monday := ErlangQueue{PerSecond: 120.0 / 3600, HandlingSeconds: 300}
	if atOnce, _ := monday.ServiceShares(13, 0); math.Abs(1-atOnce-0.2853) > 1e-4 || monday.minAgentsFor(1, 0.8, 120) != 13 || monday.minAgentsFor(3, 0.8, 120) != 5 {
		t.Errorf("%.4f wait, %d agents", 1-atOnce, monday.minAgentsFor(1, 0.8, 120))
	}
	// With patience equal to the handling time, the number in the system is Poisson. For one erlang on
	// one server, 1/e of the customers give up, and 1/e are served at once.
	if atOnce, abandoned := (ErlangQueue{1, 1, 1}).ServiceShares(1, 0); math.Abs(abandoned-1/math.E) > 1e-3 || math.Abs(atOnce-1/math.E) > 1e-3 {
		t.Errorf("%.4f at once, %.4f give up", atOnce, abandoned)
	}
	patient := monday
	patient.PatienceSeconds = 1e7
	a, _ := patient.ServiceShares(13, 120)
	if c, _ := monday.ServiceShares(13, 120); math.Abs(a-c) > 1e-3 {
		t.Errorf("Erlang A with endless patience gives %.4f, and Erlang C %.4f", a, c)
	}
}

// confidenceInterval returns the mean of a series and the half-width of its 99% confidence interval, from ten batch means.
func confidenceInterval(series []float64) (centre, half float64) {
	const batches, student = 10, 3.25
	var means []float64
	for batch := range slices.Chunk(series[:len(series)/batches*batches], len(series)/batches) {
		sum := 0.0
		for _, x := range batch {
			sum += x
		}
		means, centre = append(means, sum/float64(len(batch))), centre+sum/float64(len(batch))/batches
	}
	for _, m := range means {
		half += (m - centre) * (m - centre) / (batches - 1)
	}
	return centre, student * math.Sqrt(half/batches)
}

func TestRouterMatchesQueueingTheory(t *testing.T) {
	tier.Require(t, tier.All)
	for _, c := range []struct {
		agents int
		queue  ErlangQueue
	}{{3, ErlangQueue{1.0 / 150, 300, 0}}, {13, ErlangQueue{1.0 / 30, 300, 0}}, {10, ErlangQueue{1.0 / 30, 300, 300}}} {
		random, atMs := rand.New(rand.NewPCG(tier.Seed()+1, uint64(c.agents))), int64(deskEpochMs)
		draw := func(meanSeconds float64) int64 { return int64(math.Ceil(random.ExpFloat64() * meanSeconds * secondMs)) }
		callers := make([]syntheticArrival, *calls)
		for i := range callers {
			atMs += draw(1 / c.queue.PerSecond)
			callers[i] = syntheticArrival{atMs, draw(c.queue.HandlingSeconds), draw(c.queue.PatienceSeconds)}
		}
		desk, err := newStaffedState(c.agents, 1)
		if err != nil {
			t.Fatal(err)
		}
		waits, err := simulateWaits(context.Background(), desk, callers, atMs+dayMs)
		if err != nil {
			t.Fatal(err)
		}
		free, inTime, gaveUp := make([]int64, c.agents), make([]float64, len(waits)), make([]float64, len(waits))
		for i, one := range callers { // a textbook queue
			first := slices.Index(free, slices.Min(free))
			want := max(free[first]-one.atMs, 0)
			if one.abandonAfterMs > 0 && want > one.abandonAfterMs {
				want, gaveUp[i] = -1, 1
			} else if free[first] = one.atMs + want + one.handlingMs; want <= 120*secondMs {
				inTime[i] = 1
			}
			if waits[i] != want {
				t.Fatalf("%d agents: call %d waited %d ms, want %d", c.agents, i, waits[i], want)
			}
		}
		wantInTime, wantGaveUp := c.queue.ServiceShares(c.agents, 120)
		for i, want := range []float64{wantInTime, wantGaveUp} {
			got, half := confidenceInterval([][]float64{inTime, gaveUp}[i])
			t.Logf("%d agents, %s: %.1f ± %.1f%%, formula %.1f%%", c.agents, []string{"in time", "gave up"}[i], 100*got, 100*half, 100*want)
			if math.Abs(got-want) > half {
				t.Error("the formula is outside the confidence interval")
			}
		}
	}
}

func TestConfirmationShowsTheUncertainty(t *testing.T) {
	tier.Require(t, tier.CI)
	p := &staffingPlan{StaffingOptions: StaffingOptions{Goal: Goal{80, 120}, WorkMs: 5 * minuteMs}, slots: 1}
	p.arrivals[10] = []int{20}
	c, err := p.confirmBySimulation(context.Background(), 10, 3, ProgressFunc(nil).Subrange(0, 1))
	if err != nil {
		t.Fatal(err)
	}
	if few, enough, many := c.Trials[0], c.Trials[1], c.Trials[2]; c.Runs != 100 || enough.Agents != 3 || few.Met >= enough.Met || enough.Met >= many.Met || enough.Met < 60 {
		t.Errorf("%+v", c)
	}
}
