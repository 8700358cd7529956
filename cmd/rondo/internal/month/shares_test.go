package month

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/verify"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/scripts/tier"
)

func checkEveryoneWasServed(c *company) {
	// An owner's customer can use up a quota before the member's first turn.
	served := c.countReceipts(func(r *receipt) bool { return r.isTurn() || c.setup.exhaustsQuotas && r.way == asOwner })
	for _, p := range c.staff {
		if p.cohort == fullTime && p.role == c.staff[0].role && served[p.id] == 0 {
			c.t.Errorf("%s worked all month and got no turn", p.id)
		}
	}
	if c.setup.exhaustsQuotas {
		return
	}
	for id, r := range c.open {
		if row, _ := c.clock.State.Conversations.ByID(id); r == nil && !isLeftToClaim(&row) {
			c.t.Errorf("%s still waits at the end of the month (%s)", id, row.Assignment.Cause)
		}
	}
}

func checkAbsentGotNoTurns(c *company) {
	for _, r := range c.receipts {
		if r.way != byTurn {
			continue
		}
		p := c.findPerson(r.to)
		isAbsent := func(at time.Duration) bool {
			return absences[p.cohort].contains(at) || !p.isAtWork(at) && !c.setup.picksSignedOut
		}
		// People go to lunch with a request each, so one may get a turn in the millisecond in which they leave.
		if isAbsent(r.at) && isAbsent(r.at-time.Millisecond) {
			c.t.Errorf("%s: %s (%s) got a turn while absent", timestamp(r.at), p.id, p.cohort)
			return
		}
	}
}

// peerGroups returns the groups of people who have the same team, hours, absences and skills.
func (c *company) peerGroups() map[string][]*person {
	groups := map[string][]*person{}
	for _, p := range c.staff {
		name := fmt.Sprint(p.team, " ", p.cohort, " ", p.settings)
		groups[name] = append(groups[name], p)
	}
	return groups
}

func checkShares(c *company) {
	rings := map[string][]*receipt{}
	for _, r := range c.receipts {
		if r.isTurn() {
			rings[r.team+" "+r.ring] = append(rings[r.team+" "+r.ring], r)
		}
	}
	for _, peers := range c.peerGroups() {
		isFullTime := peers[0].cohort == fullTime
		switch {
		case c.setup.aim == equalTotals && isFullTime:
			c.wantEqualShares("totals", peers, c.countReceipts((*receipt).addsToTotal))
		case c.setup.aim == equalTurns && (isFullTime || !c.setup.refundsJunk): // a refund can outlast an absence, or expire in it
			for _, turns := range rings {
				for _, part := range c.splitAtNewRounds(turns) {
					c.checkTurnsOfRing(peers, part)
				}
			}
		}
	}
}

// splitAtNewRounds splits the turns of a team with different weights where a member joins or leaves. As the manual says,
// that rearranges the round, which can move a turn.
func (c *company) splitAtNewRounds(turns []*receipt) (parts [][]*receipt) {
	if slices.ContainsFunc(c.staff, func(p *person) bool { return p.weight > 1 }) {
		for _, change := range []time.Duration{absences[newcomer].until, absences[leaver].from} {
			at := slices.IndexFunc(turns, func(r *receipt) bool { return r.at >= change })
			parts = append(parts, turns[:at])
			turns = turns[at:]
		}
	}
	return append(parts, turns)
}

// addsToTotal is the manual's definition of what fewest_given counts.
func (r *receipt) addsToTotal() bool {
	return r.from != r.to && !r.hadBefore && (r.way != byHand || r.actor == supervisor)
}

// checkTurnsOfRing checks the manual's bound. The count starts again only when a colleague takes a turn while the peers
// are absent. Nights and weekends do not restart it, so for full-time staff it usually covers the whole month.
func (c *company) checkTurnsOfRing(peers []*person, turns []*receipt) {
	counts := map[store.AgentID]int{}
	for _, r := range turns {
		isAbsent := absences[peers[0].cohort].contains(r.at) || !peers[0].isAtWork(r.at) && !c.setup.picksSignedOut
		if isAbsent && !c.setup.remembersTurns {
			c.wantEqualShares("turns until "+timestamp(r.at), peers, counts)
			clear(counts)
		} else {
			counts[r.to]++
		}
	}
	c.wantEqualShares("turns until "+timestamp(turns[len(turns)-1].at), peers, counts)
}

// wantEqualShares checks that the peers are at most one round apart, in which each gets as many as their weight.
func (c *company) wantEqualShares(subject string, peers []*person, counts map[store.AgentID]int) {
	var rounds []float64
	for _, p := range peers {
		rounds = append(rounds, float64(counts[p.id])/float64(p.weight))
	}
	if slices.Max(rounds)-slices.Min(rounds) > 1.001 {
		c.t.Errorf("%s: the %s staff of %s got %v per unit of weight, want at most 1 apart", subject, peers[0].cohort, peers[0].team, rounds)
	}
}

func checkHistoryVerifies(c *company) {
	var lines bytes.Buffer
	for rec := range c.clock.State.Records.From(store.RecordID{}) {
		lines.Write(httpapi.RenderEvent(c.clock.State, rec))
		lines.WriteByte('\n')
	}
	verifier := verify.New()
	if err := verify.Read(c.t.Context(), &lines, verifier.Add); err != nil {
		c.t.Fatal(err)
	}
	if report := verifier.Report(true); !report.OK {
		c.t.Errorf("rondo verify rejects the month: %+v", report.First)
	}
}

// Where totals drift, the colleague who comes first by some label must not get more or fewer than the one who comes last.
func TestLabelsGiveNoAdvantage(t *testing.T) {
	tier.Require(t, tier.All)
	drifting := slices.DeleteFunc(allSetups(t), func(s setup) bool { return s.aim != noAdvantage })
	for _, s := range drifting {
		t.Run(s.name, func(t *testing.T) {
			var leads [labelCount][]float64
			for _, seed := range tier.Seeds(24) {
				c := newCompany(t, s, seed)
				c.live(drawArrivals(c.random))
				for l := range labelCount {
					leads[l] = append(leads[l], c.leadOfFirstBy(l))
				}
			}
			for l := range labelCount {
				mean, standardError := meanAndError(leads[l])
				t.Logf("%s: %+.1f ± %.1f turns", l, mean, standardError)
				if limit := 1 + 4*standardError; math.Abs(mean) > limit { // somebody has to take the first turn
					t.Errorf("the first by %s gets %+.1f turns a month against the last, want at most %.1f", l, mean, limit)
				}
			}
		})
	}
}

// leadOfFirstBy returns how many more turns the first full-time person of a role got than the last, averaged over the roles.
func (c *company) leadOfFirstBy(l label) float64 {
	turns := c.countReceipts((*receipt).isTurn)
	roles := map[string][]int{}
	for _, p := range c.staffBy(l) {
		if p.cohort == fullTime {
			roles[p.role] = append(roles[p.role], turns[p.id])
		}
	}
	lead := 0
	for _, counts := range roles {
		lead += counts[0] - counts[len(counts)-1]
	}
	return float64(lead) / float64(len(roles))
}

func meanAndError(samples []float64) (mean, standardError float64) {
	n := float64(len(samples))
	for _, x := range samples {
		mean += x / n
	}
	variance := 0.0
	for _, x := range samples {
		variance += (x - mean) * (x - mean) / (n - 1)
	}
	return mean, math.Sqrt(variance / n)
}
