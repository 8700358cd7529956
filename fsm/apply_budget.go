package fsm

import (
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A turn in a large team can visit every member, and so cost a hundred times as much as another step. An entry therefore also
// counts the members that it visits. At visitsPerEntry it pauses: it withholds its remaining steps, so that all work is
// deferred exactly as if they had run out. They are returned at the end of the entry, for the queues of the other teams.

const (
	// maxSmallTeam is the size up to which a step pays for all the visits of a turn.
	maxSmallTeam = 64
	// visitsPerDecision is what storing a decision costs.
	visitsPerDecision = 64
	// visitsPerEntry is about 20 ms of CPU time.
	visitsPerEntry = 12_000
)

// A visitBudget is what an entry has spent on the members of large teams.
type visitBudget struct {
	spent         int16 // at most visitsPerEntry; both are small, to keep a Tx in its size class
	withheldSteps int16
}

func (b visitBudget) isExhausted() bool { return b.spent >= visitsPerEntry }

func isLargeTeam(s *store.State, team store.Team) bool {
	return team.Members > maxSmallTeam && s.Has(feature.BudgetCountsMembers)
}

// chargeVisits counts visits to the members of a team, and pauses the entry if they exhaust its budget.
func (tx *Tx) chargeVisits(team store.Team, visits int) {
	if !isLargeTeam(tx.State, team) {
		return
	}
	tx.visits.spent = int16(min(int(tx.visits.spent)+visits, visitsPerEntry))
	if tx.visits.isExhausted() {
		tx.visits.withheldSteps += int16(tx.steps)
		tx.steps = 0
	}
}

// chargeTurn charges for the search for c's assignee. As with steps, a command's own conversation is free: the command cannot
// be deferred, and a busy team would otherwise keep jobs and queues from ever running.
func (tx *Tx) chargeTurn(c *store.Conversation, team store.Team, turn rotation.Turn, comparesAll bool) {
	if tx.request.command != nil && c.Handle == tx.subject {
		return
	}
	visits := 0
	for _, skipped := range turn.Counts {
		visits += int(skipped.N)
	}
	if comparesAll {
		visits = int(team.Members)
	}
	tx.chargeVisits(team, visitsPerDecision+visits)
}

// resumeQueuesAfterPause offers the withheld steps to each queue that is left to serve. A large team pauses the entry again
// with its first turn, so every team advances in every entry.
func (tx *Tx) resumeQueuesAfterPause() {
	if tx.visits.withheldSteps == 0 || tx.isInstantUnfinished {
		return
	}
	for team, found := tx.Queues.Unserved.Next(0); ; team, found = tx.Queues.Unserved.Next(team + 1) {
		tx.steps += int(tx.visits.withheldSteps)
		tx.visits.withheldSteps = 0
		if !found || tx.steps == 0 {
			return
		}
		tx.resumeQueue(team)
	}
}
