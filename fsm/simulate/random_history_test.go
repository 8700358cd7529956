package simulate_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/scripts/tier"
)

const fixedHistories = 200

var histories = flag.Int("histories", fixedHistories, "number of random histories that the unchanged simulation must reproduce")

// commandsNotDrawn are replayed, but need a help desk, a sign-in, an upgrade or an older feature level.
var commandsNotDrawn = strings.Fields(`ticket.follow ticket.message conversation.import mirror.look mirror.note conversation.link
	conversation.await set_aside.recover junk.mark junk.undo junk.follow_folder semantics.raise agent.calendar_note
	session.begin password.set`)

// An erasure or a deleted account takes facts that routing has read, such as a contact's domain, so only the other histories must be
// exact. How close the rest come depends on the draw, which is why their shares are asserted only for the fixed seeds.
func TestUnchangedSimulationReproducesRandomHistories(t *testing.T) {
	tier.Require(t, tier.All)
	if *histories < fixedHistories {
		replayRandomHistories(t, *firstSeed, *histories)
		return
	}
	if *firstSeed != 0 || *histories != fixedHistories {
		replayRandomHistories(t, *firstSeed, *histories)
	}
	got := replayRandomHistories(t, 0, fixedHistories)
	if 100*got.reproduced < 99*got.decisions {
		t.Errorf("the fixed seeds reproduce %d of %d decisions, want 99%%", got.reproduced, got.decisions)
	}
	if 100*got.trusted < 95*fixedHistories {
		t.Errorf("%d of %d fixed seeds are trusted, want 95%%", got.trusted, fixedHistories)
	}
	for _, name := range simulate.ReplayedCommands() {
		if got.accepted[name] == 0 && !slices.Contains(commandsNotDrawn, name) {
			t.Errorf("no period has the command %s: draw it in fsm/simulate/random_requests_test.go", name)
		}
	}
}

// replayTotals sums up the unchanged simulations of several histories.
type replayTotals struct {
	decisions, reproduced int
	trusted               int            // histories
	accepted              map[string]int // commands in periods
}

// replayRandomHistories fails the test for each history that has no deleted data and is not reproduced exactly.
func replayRandomHistories(t *testing.T, first uint64, count int) replayTotals {
	t.Helper()
	totals := replayTotals{accepted: map[string]int{}}
	withoutDeletions := 0
	for seed := first; seed < first+uint64(count); seed++ {
		d := newRandomDesk(t, seed, totals.accepted)
		c := runComparison(t, httpapi.Offline{State: d.state}, `{"since":%q}`, formatTime(d.run()))
		f := c.Fidelity
		totals.decisions += f.Decisions
		totals.reproduced += f.Reproduced
		if f.Trusted {
			totals.trusted++
		}
		rejected, deleted := assumptionValue(c, "rejected"), assumptionValue(c, "deleted_data")
		report := t.Logf
		if deleted == 0 {
			withoutDeletions++
			report = t.Errorf
		}
		if f.Reproduced != f.Decisions || rejected != 0 {
			report("seed %d: %d of %d decisions, %d rejected requests, %d erased contacts and deleted accounts",
				seed, f.Reproduced, f.Decisions, rejected, deleted)
		}
	}
	t.Logf("seeds from %d: %d of %d decisions; of %d histories, %d are trusted and %d have no deleted data",
		first, totals.reproduced, totals.decisions, count, totals.trusted, withoutDeletions)
	return totals
}

func formatTime(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339Nano) }

// A randomDesk is a busy company whose configuration keeps changing. It forms entries as a leader does: with several
// requests, with timers that fire a little late, and with pauses for elections.
type randomDesk struct {
	t        *testing.T
	random   *rand.Rand
	state    *store.State
	nowMs    int64
	ids      int
	inPeriod bool

	mintedInEntry []store.ContactID // by the requests of the entry being formed; a node never mints an id twice

	worksElsewhere bool           // it draws unseen replies, closing, rules' office hours and new requirements; failed seeds do not
	accepted       map[string]int // commands in periods
}

func newRandomDesk(t *testing.T, seed uint64, accepted map[string]int) *randomDesk {
	d := &randomDesk{t: t, random: rand.New(rand.NewPCG(seed, 11)), state: store.NewState(), accepted: accepted}
	d.nowMs = monday + d.random.Int64N(40*day)
	d.worksElsewhere = seed%3 == 1
	d.elect()
	d.applyEntry(d.item("system:test", fsm.RaiseSemantics{To: store.MaxFeatureLevel, Founding: true}))
	for _, c := range d.drawSetup() {
		d.applyEntry(d.item("system:test", c))
	}
	return d
}

// run plays about three days, and returns a time in their middle, while work is in flight.
func (d *randomDesk) run() (fromMs int64) {
	const entries = 300
	begin := entries/4 + d.random.IntN(entries/4)
	for i := 0; i < entries || d.countOpenedAfter(fromMs) < simulate.MinConversations; i++ {
		pauseMs := anyOf(d, 0, 1, second, 5*second, 20*second, minute) + d.random.Int64N(3)
		if d.random.IntN(25) == 0 {
			pauseMs = d.random.Int64N(12 * hour)
		}
		d.fireTimersUntil(d.nowMs + pauseMs)
		if i == begin {
			fromMs, d.inPeriod = d.nowMs, true
		}
		if d.random.IntN(100) == 0 {
			d.nowMs += 5 * second
			d.elect()
		}
		var items []fsm.Item
		for range anyOf(d, 1, 1, 2, 4) {
			items = append(items, d.item(d.drawRequest()))
		}
		d.applyEntry(items...)
	}
	return fromMs
}

func (d *randomDesk) countOpenedAfter(ms int64) (n int) {
	for c := range d.state.Conversations.All() {
		if c.OpenedMs > ms {
			n++
		}
	}
	return n
}

func (d *randomDesk) elect() {
	d.applyEntry(d.item("system:test", fsm.BeginTerm{Node: "n1", Term: d.state.Term + 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"}))
}

func (d *randomDesk) fireTimersUntil(endMs int64) {
	for due, ok := d.state.NextDueTime(); ok; due, ok = d.state.NextDueTime() {
		if d.nowMs = max(d.nowMs, due) + d.random.Int64N(3); d.nowMs >= endMs {
			break
		}
		d.applyEntry()
	}
	d.nowMs = endMs
}

func (d *randomDesk) newID() string {
	d.ids++
	return fmt.Sprint("x", d.ids)
}

func (d *randomDesk) item(actor string, c fsm.Command) fsm.Item {
	it := fsm.NewItem(c, actor, "asserted", store.IdempotencyKey{Source: store.KeyGenerated, Text: d.newID()})
	it.NotAfterMs = d.nowMs
	return it
}

func (d *randomDesk) applyEntry(items ...fsm.Item) {
	d.mintedInEntry = nil
	outcomes, err := fsm.Apply(d.state, d.state.Index+1, fsm.NewEntry(d.state.FeatureLevel, d.nowMs, items))
	if err != nil {
		d.t.Fatal(err)
	}
	for i, out := range outcomes {
		if out.Rejection == nil && d.inPeriod {
			d.accepted[items[i].Kind.Name()]++
		}
	}
}

func anyOf[T any](d *randomDesk, values ...T) T { return values[d.random.IntN(len(values))] }

// sometimes returns value in one of three draws, and otherwise the zero value.
func sometimes[T any](d *randomDesk, value T) (zero T) { return anyOf(d, value, zero, zero) }
