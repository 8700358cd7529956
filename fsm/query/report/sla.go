package report

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Level counts the waits that met or breached their service level target.
type Level struct {
	Met, Breached int

	targeted, targetSum int // the waits whose inbox or team still has a target, and the sum of its percentages
}

func (l *Level) add(o outcome, targetPercent int) {
	if o.met {
		l.Met++
	} else {
		l.Breached++
	}
	if targetPercent > 0 {
		l.targeted++
		l.targetSum += targetPercent
	}
}

// Percent returns the share of waits that met their target, rounded down to a tenth so that a
// missed target never appears to be reached. It returns false if there were no waits.
func (l Level) Percent() (float64, bool) { return tenths(100*l.Met, l.Met+l.Breached) }

// TargetPercent returns the mean of the current targets of the waits, or false if none has one.
func (l Level) TargetPercent() (float64, bool) { return tenths(l.targetSum, l.targeted) }

func tenths(sum, n int) (float64, bool) {
	if n == 0 {
		return 0, false
	}
	return float64(10*sum/n) / 10, true
}

// targets caches the current target percentage of each inbox and team.
type targets struct {
	state   *store.State
	percent map[source]int
}

func (t targets) of(from source) int {
	percent, known := t.percent[from]
	if !known {
		percent = int(fsm.ServiceLevelOf(t.state, from.inbox, from.team).Percent)
		t.percent[from] = percent
	}
	return percent
}

// Levels holds the service levels of a period.
type Levels struct {
	All     Level
	Teams   map[store.TeamHandle]Level  // handle 0 means no team
	Inboxes map[store.InboxHandle]Level // handle 0 means leads
}

// Levels returns the same service levels as Waiting, at a fraction of its cost.
func (l *Ledger) Levels(s *store.State, period Period) Levels {
	l.catchUp(s)
	period = period.kept(s)
	l.mu.RLock()
	defer l.mu.RUnlock()
	levels := Levels{Teams: map[store.TeamHandle]Level{}, Inboxes: map[store.InboxHandle]Level{}}
	current := targets{s, map[source]int{}}
	for _, o := range during(l.cases.outcomes, period) {
		if period.Counts(o.inbox, o.team) {
			team, inbox, percent := levels.Teams[o.team], levels.Inboxes[o.inbox], current.of(o.source)
			levels.All.add(o, percent)
			team.add(o, percent)
			inbox.add(o, percent)
			levels.Teams[o.team], levels.Inboxes[o.inbox] = team, inbox
		}
	}
	return levels
}
