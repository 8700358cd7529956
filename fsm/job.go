package fsm

import "github.com/rondohq/rondo/fsm/store"

// jobHandlers maps each kind to its step function, which reports whether the entry may continue with
// more jobs. A duplicate number does not compile.
var jobHandlers = [...]func(*Tx, store.Chore) (more bool){
	store.ChoreRequeue:     (*Tx).stepRequeueJob,
	store.ChoreRehome:      (*Tx).stepRerouteJob,
	store.ChoreReseat:      (*Tx).stepSyncMembersJob,
	store.ChoreMerge:       (*Tx).runContactJob,
	store.ChoreOwner:       (*Tx).runContactJob,
	store.ChoreErase:       (*Tx).runContactJob,
	store.ChoreLeads:       (*Tx).runContactJob,
	store.ChoreBlocked:     (*Tx).runContactJob,
	store.ChoreRule:        func(tx *Tx, c store.Chore) bool { tx.stepRuleJob(c); return tx.steps > 0 },
	store.ChoreReplyTimers: func(tx *Tx, c store.Chore) bool { tx.stepReplyTimersJob(c); return tx.steps > 0 },
	store.ChoreDisowned:    func(tx *Tx, c store.Chore) bool { tx.stepOrphanedRunsJob(c); return tx.steps > 0 },
	store.ChoreCalls:       func(tx *Tx, c store.Chore) bool { tx.stepResumeCallsJob(c); return tx.steps > 0 },
	store.ChoreEscalate:    func(tx *Tx, c store.Chore) bool { tx.stepEscalationJob(c); return tx.steps > 0 },
	store.ChoreDeadlines:   (*Tx).stepDeadlineJob,

	store.ChoreRedistribute: (*Tx).stepRedistributeJob,

	store.ChoreEraseTexts: (*Tx).stepEraseTextsJob,
	store.ChoreReerase:    (*Tx).stepRepeatErasureJob,

	store.ChoreBaseline: (*Tx).stepBaselineJob,
}

// startJob stores the job with the current command's actor. It starts after the entry's commands.
func (tx *Tx) startJob(c store.Chore) {
	c.Actor, c.Via, c.BegunMs = tx.actor, tx.via, tx.NowMs
	tx.Chores.Put(c)
}

// runJobs runs jobs until the entry has no steps left. NextDue requests another entry while
// any remain.
func (tx *Tx) runJobs() {
	for tx.Chores.Len() > 0 { // iterating allocates, even over an empty table
		job, _ := store.First(tx.Chores.All())
		if !jobHandlers[job.Kind](tx, job) {
			return
		}
	}
}

// stepRequeueJob requeues the agent's next conversation.
func (tx *Tx) stepRequeueJob(job store.Chore) (more bool) {
	c, found := nextUnclosedOfAgent(tx.Conversations, job.Agent, job.Resume)
	more = tx.advanceJob(job, c, found)
	if found && more && c.Assignment.SinceMs <= job.BegunMs && (job.Team == 0 || c.Assignment.Team == job.Team) &&
		(job.Inbox == 0 || c.Inbox == job.Inbox) {
		tx.unassignForJob(job, c)
	}
	return more
}

// stepRerouteJob reroutes the next conversation that is queued in a removed team or by that team's
// fallback.
func (tx *Tx) stepRerouteJob(job store.Chore) (more bool) {
	c, found := tx.nextToReroute(job)
	more = tx.advanceJob(job, c, found)
	switch {
	case !found || !more:
	case c.Assignment.Team == job.Team:
		tx.unassignForJob(job, c)
	default:
		tx.restartFallbackChain(&c)
		tx.finishUnitOfWork()
		tx.runRules()
	}
	return more
}

// advanceJob spends a step on next and advances the job past it. If found is false, it deletes the
// job.
func (tx *Tx) advanceJob(c store.Chore, next store.Conversation, found bool) (more bool) {
	if !found {
		tx.Chores.Delete(c)
		return true
	}
	if !tx.takeStep() {
		return false
	}
	c.Resume = next.Handle + 1
	tx.Chores.Put(c)
	return true
}

// beginJobStep starts a unit of work on behalf of the job's actor.
func (tx *Tx) beginJobStep(c store.Chore) {
	tx.beginTimerWork()
	tx.actor, tx.via, tx.triggerOverride = c.Actor, c.Via, c.Because
}

// unassignForJob takes row from its assignee on behalf of the job's actor.
func (tx *Tx) unassignForJob(c store.Chore, row store.Conversation) {
	tx.beginJobStep(c)
	tx.unassignFromRemovedAgent(&row)
	tx.finishUnitOfWork()
	tx.runRules()
}

// nextToReroute returns the next conversation for ChoreRehome.
func (tx *Tx) nextToReroute(c store.Chore) (store.Conversation, bool) {
	if team, _ := tx.Teams.Get(c.Team); !team.Removed {
		return store.Conversation{}, false // the team was restored and serves its own queue
	}
	if row, ok := store.First(tx.Conversations.Queue(c.Team)); ok && row.Assignment.SinceMs <= c.BegunMs {
		return row, true // the time check prevents an endless loop if it is queued here again
	}
	return findInFallbackChain(tx.State, c.Team)
}

// Request values for what happens to open conversations.
const (
	toRequeue = "requeue"
	toKeep    = "keep"
)
