package simulate

import "math"

// An ErlangQueue is a textbook queue: Poisson arrivals, exponential handling and patience, first come, first served.
type ErlangQueue struct {
	PerSecond       float64 // arrivals
	HandlingSeconds float64 // mean
	PatienceSeconds float64 // mean; 0: nobody gives up
}

// erlangB returns the probability that all servers are busy if nobody can wait.
func erlangB(servers int, load float64) float64 {
	b := 1.0
	for n := 1; n <= servers; n++ {
		b = load * b / (float64(n) + load*b)
	}
	return b
}

// ServiceShares returns the share of arrivals that are served within a time, and the share that give up. It uses
// Erlang C or, with patience, Erlang A.
func (q ErlangQueue) ServiceShares(servers int, withinSeconds float64) (inTime, abandoned float64) {
	load, n := q.PerSecond*q.HandlingSeconds, float64(servers)
	b := erlangB(servers, load)
	switch {
	case servers == 0:
		return 0, 1
	case q.PatienceSeconds > 0:
		return q.erlangA(n/q.HandlingSeconds, b, withinSeconds)
	case n <= load:
		return 0, 0
	}
	waits := n * b / (n - load*(1-b))
	return 1 - waits*math.Exp(-(n-load)*withinSeconds/q.HandlingSeconds), 0
}

// erlangA integrates the density of the offered wait, which is proportional to
// exp(arrivals × patience × (1 − exp(−x / patience)) − rate × x). rate is that of all servers together, and b
// is Erlang B.
func (q ErlangQueue) erlangA(rate, b, withinSeconds float64) (inTime, abandoned float64) {
	exponent := func(x float64) float64 {
		return -q.PerSecond*q.PatienceSeconds*math.Expm1(-x/q.PatienceSeconds) - rate*x
	}
	if b < 1e-12 {
		return 1, 0
	}
	peak := q.PatienceSeconds * math.Log(max(q.PerSecond/rate, 1))
	top, end := exponent(peak), peak+1/rate
	for exponent(end) > top-30 {
		end = peak + 2*(end-peak)
	}
	// All weights are relative to the peak, so that they do not overflow.
	integral := func(to float64, ofServed bool) (sum float64) {
		const steps = 2000
		for i := range steps {
			x := (float64(i) + 0.5) * to / steps
			e := exponent(x) - top
			if ofServed {
				e -= x / q.PatienceSeconds
			}
			sum += rate * math.Exp(e) * to / steps
		}
		return sum
	}
	atOnce, waiting := (1/b-1)*math.Exp(-top), integral(end, false)
	return (atOnce + integral(min(withinSeconds, end), true)) / (atOnce + waiting), (waiting - integral(end, true)) / (atOnce + waiting)
}

// minAgentsFor returns the fewest agents, each with the given number of slots, who serve a share of arrivals
// within a time. share must be below 1.
func (q ErlangQueue) minAgentsFor(slots int, share, withinSeconds float64) int {
	if q.PerSecond == 0 {
		return 0
	}
	// No more than the servers' capacity can be served at all.
	agents := max(int(share*q.PerSecond*q.HandlingSeconds)/slots, 1)
	for {
		if inTime, _ := q.ServiceShares(agents*slots, withinSeconds); inTime >= share {
			return agents
		}
		agents++
	}
}
