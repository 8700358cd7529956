package month

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

func init() { fsm.SetInvariantChecks(true) }

// stepChecks run after each action of a person or a customer, once the work that is due has been done. They also run
// every idleStep, so that they see what only time changes.
var stepChecks = []func(*company){
	checkLedgerMatchesAssignees,
	checkFairnessReportMidMonth,
	checkWaitsAreNoticed,
}

// finalChecks run at the end of the month.
var finalChecks = []func(*company){
	checkEveryoneWasServed,
	checkAlertsWereWorthReading,
	checkAbsentGotNoTurns,
	checkShares,
	checkFairnessReport,
	checkHistoryVerifies,
}

const (
	day         = 24 * time.Hour
	monthLength = 30*day + 16*time.Hour // it ends on a Wednesday afternoon
	idleStep    = time.Hour
)

// monthStart is a Monday. Times in this package are durations since then.
var monthStart = time.Date(2027, time.March, 1, 0, 0, 0, 0, time.UTC)

func timestamp(at time.Duration) string { return monthStart.Add(at).Format(time.RFC3339) }

// A company is one run of a month.
type company struct {
	t       *testing.T
	setup   setup
	random  *rand.Rand
	clock   *timeline.Timeline
	cluster *virtualCluster
	api     http.Handler

	inbox  store.InboxID
	staff  []*person
	lastID int
	ledger
	waitLedger
}

// newCompany configures a company. The seed decides what its customers do, and how its people are named and ordered.
func newCompany(t *testing.T, s setup, seed uint64) *company {
	c := &company{t: t, setup: s, random: rand.New(rand.NewPCG(seed, 0))}
	c.open = map[store.ConversationID]*receipt{}
	c.formerHolders = map[store.ConversationID][]store.AgentHandle{}
	c.waits = map[store.ConversationID]*customerWait{}
	c.startCluster(store.MaxFeatureLevel, c.observe)
	c.configure(seed)
	return c
}

// live runs the month with customers who arrive at the given times.
func (c *company) live(arrivals []arrival) {
	c.planAbsences()
	for _, a := range arrivals {
		c.schedule(a.at, func() { c.arrive(a) })
	}
	for at := idleStep; at < monthLength; at += idleStep {
		c.schedule(at, func() {})
	}
	if err := c.clock.RunUntil(c.t.Context(), monthStart.Add(monthLength).UnixMilli()); err != nil {
		c.t.Fatalf("%s: %v", timestamp(c.now()), err)
	}
}

func (c *company) now() time.Duration { return time.UnixMilli(c.clock.NowMs).Sub(monthStart) }

// schedule plans one step of the month.
func (c *company) schedule(at time.Duration, action func()) {
	ms := monthStart.Add(at).UnixMilli()
	c.clock.ScheduleAt(ms, 0, action)
	c.clock.ScheduleAt(ms, 0, func() {
		for _, check := range stepChecks {
			check(c)
		}
	})
}

func (c *company) judge() {
	for _, check := range finalChecks {
		check(c)
	}
}

// TestMonth keeps its own record of who got what, and judges the outcomes by people's schedules.
func TestMonth(t *testing.T) {
	setups := allSetups(t)
	for _, s := range setups[:tier.Pick(1, 1, len(setups))] {
		for _, seed := range tier.Seeds(8) {
			t.Run(fmt.Sprint(s.name, "/", seed), func(t *testing.T) {
				c := newCompany(t, s, seed)
				c.live(drawArrivals(c.random))
				c.judge()
			})
		}
	}
}

func TestMonthOfRealHelpDesk(t *testing.T) {
	tier.Require(t, tier.All)
	c := newCompany(t, allSetups(t)[0], tier.Seed())
	c.live(readHelpDeskArrivals(t))
	c.judge()
}
