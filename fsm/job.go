package fsm

import "github.com/rondohq/rondo/fsm/store"

// jobHandlers maps each kind to its step function, which reports whether the entry may continue with
// more jobs. A duplicate number does not compile.
var jobHandlers = [...]func(*Tx, store.Job) (more bool){
	store.JobRequeue:          (*Tx).stepRequeueJob,
	store.JobReroute:          (*Tx).stepRerouteJob,
	store.JobSyncMembers:      (*Tx).stepSyncMembersJob,
	store.JobMerge:            (*Tx).runContactJob,
	store.JobOwner:            (*Tx).runContactJob,
	store.JobErase:            (*Tx).runContactJob,
	store.JobLeads:            (*Tx).runContactJob,
	store.JobBlocked:          (*Tx).runContactJob,
	store.JobRule:             func(tx *Tx, c store.Job) bool { tx.stepRuleJob(c); return tx.steps > 0 },
	store.JobReplyTimers:      func(tx *Tx, c store.Job) bool { tx.stepReplyTimersJob(c); return tx.steps > 0 },
	store.JobEndRuns:          func(tx *Tx, c store.Job) bool { tx.stepOrphanedRunsJob(c); return tx.steps > 0 },
	store.JobOutgoingRequests: func(tx *Tx, c store.Job) bool { tx.stepResumeOutgoingJob(c); return tx.steps > 0 },
	store.JobEscalate:         func(tx *Tx, c store.Job) bool { tx.stepEscalationJob(c); return tx.steps > 0 },
	store.JobDeadlines:        (*Tx).stepDeadlineJob,

	store.JobRedistribute: (*Tx).stepRedistributeJob,

	store.JobEraseTexts: (*Tx).stepEraseTextsJob,
	store.JobReerase:    (*Tx).stepRepeatErasureJob,

	store.JobBaseline:       (*Tx).stepBaselineJob,
	store.JobDeletePreviews: (*Tx).stepDeletePreviewsJob,
	store.JobSettle:         (*Tx).stepSettleJob,
	store.JobAttend:         (*Tx).stepAttendJob,
}

// startJob stores the job with the current command's actor. It starts after the entry's commands.
func (tx *Tx) startJob(c store.Job) {
	c.Actor, c.Via, c.StartedMs = tx.actor, tx.via, tx.NowMs
	tx.Jobs.Put(c)
}

// runJobs runs jobs until the entry has no steps left. store.State.NextDueTime requests another entry while
// any remain.
func (tx *Tx) runJobs() {
	for tx.Jobs.Len() > 0 { // iterating allocates, even over an empty table
		job, _ := store.First(tx.Jobs.All())
		more := jobHandlers[job.Kind](tx, job)
		tx.finishBackgroundWork()
		if !more {
			return
		}
	}
}

// stepRequeueJob requeues the agent's next conversation.
func (tx *Tx) stepRequeueJob(job store.Job) (more bool) {
	c, found := nextUnclosedOfAgent(tx.Conversations, job.Agent, job.Resume.Conversation())
	more = tx.advanceJob(job, store.JobPosition(c.Handle), found)
	if found && more && c.Assignment.SinceMs <= job.StartedMs && (job.Team == 0 || c.Assignment.Team == job.Team) &&
		(job.Inbox == 0 || tx.State.AccessInboxOf(&c) == job.Inbox) && (job.Trigger != store.AgentReleased || !staysOnRelease(tx.State, &c)) {
		tx.unassignForJob(job, c)
	}
	return more
}

// stepRerouteJob reroutes the next conversation that is queued in a removed team or by that team's
// fallback.
func (tx *Tx) stepRerouteJob(job store.Job) (more bool) {
	c, found := tx.nextToReroute(job)
	more = tx.advanceJob(job, store.JobPosition(c.Handle), found)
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

// advanceJob spends a step on the row at next and advances the job past it. If found is false, it deletes the
// job.
func (tx *Tx) advanceJob(c store.Job, next store.JobPosition, found bool) (more bool) {
	if !found {
		tx.Jobs.Delete(c)
		return true
	}
	if !tx.spendBudgetStep() {
		return false
	}
	c.Resume = next + 1
	tx.Jobs.Put(c)
	return true
}

// beginJobStep starts a unit of work on behalf of the job's actor.
func (tx *Tx) beginJobStep(c store.Job) {
	tx.beginTimerWork()
	tx.actor, tx.via, tx.triggerOverride = c.Actor, c.Via, c.Trigger
	tx.isBulk = c.Kind == store.JobRedistribute
}

// unassignForJob takes row from its assignee on behalf of the job's actor.
func (tx *Tx) unassignForJob(c store.Job, row store.Conversation) {
	tx.beginJobStep(c)
	tx.unassignFromRemovedAgent(&row)
	tx.finishUnitOfWork()
	tx.runRules()
}

// nextToReroute returns the next conversation for JobReroute.
func (tx *Tx) nextToReroute(c store.Job) (store.Conversation, bool) {
	if team, _ := tx.Teams.Get(c.Team); !team.Removed {
		return store.Conversation{}, false // the team was restored and serves its own queue
	}
	if row, ok := store.First(tx.Conversations.Queue(c.Team)); ok && row.Assignment.SinceMs <= c.StartedMs {
		return row, true // the time check prevents an endless loop if it is queued here again
	}
	return findInFallbackChain(tx.State, c.Team)
}

// Request values for what happens to open conversations.
const (
	toRequeue = "requeue"
	toKeep    = "keep"
)
