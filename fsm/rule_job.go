package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// startPresenceTriggerJob starts the job that fires presence_changed for an agent's conversations.
func (tx *Tx) startPresenceTriggerJob(rec *store.Record) {
	if tx.Rules.HasTrigger(store.OnPresence) {
		tx.startJob(store.Job{Kind: store.JobRule, Agent: rec.Agent, Trigger: rec.Event,
			RuleJobParams: store.RuleJobParams{On: store.OnPresence, StatusOrShift: rec.Status.String()}})
	}
}

// startShiftEndTriggerJob starts the job that fires shift_ended for an agent's conversations. Call
// it for each agent who was on the shift and is now on none.
func (tx *Tx) startShiftEndTriggerJob(schedule store.ScheduleHandle, shift string, agent store.AgentHandle) {
	if tx.Rules.HasTrigger(store.OnShiftEnded) {
		tx.startJob(store.Job{Kind: store.JobRule, Agent: agent, Trigger: store.ShiftEnded,
			RuleJobParams: store.RuleJobParams{On: store.OnShiftEnded, Schedule: schedule, StatusOrShift: shift}})
	}
}

// startScheduleTriggerJobs starts the jobs for a schedule that opens or closes. They resume the
// runs that wait for it, and fire the trigger for the conversations of the teams and inboxes that
// rules name.
func (tx *Tx) startScheduleTriggerJobs(schedule store.ScheduleHandle, opens bool) {
	on, waits, trigger := store.OnScheduleClosed, store.PendingClosed, store.ScheduleClosed
	if opens {
		on, waits, trigger = store.OnScheduleOpened, store.PendingOpened, store.ScheduleOpened
	}
	tx.startResumeRunsJob(schedule, waits, trigger)
	for rule := range tx.Rules.PublishedFor(on) {
		if handle, ok := tx.State.ScheduleHandleByID(rule.Live.On.Schedule); !ok || handle != schedule {
			continue
		}
		of := store.RuleJobParams{On: on, Schedule: schedule}
		if team, ok := tx.Teams.ByID(rule.Live.On.Team); ok {
			tx.startJob(store.Job{Kind: store.JobRule, Team: team.Handle, Trigger: trigger, RuleJobParams: of})
		} else if inbox, ok := tx.Inboxes.ByID(rule.Live.On.Inbox); ok {
			tx.startJob(store.Job{Kind: store.JobRule, Trigger: trigger, RuleJobParams: of, Inbox: inbox.Handle})
		}
	}
}

// resumeRunsOfDeletedSchedule resumes all runs that wait for a deleted schedule, which would
// otherwise wait forever.
func (tx *Tx) resumeRunsOfDeletedSchedule(schedule store.ScheduleHandle) {
	tx.startResumeRunsJob(schedule, store.PendingOpened, store.ScheduleRemoved)
	tx.startResumeRunsJob(schedule, store.PendingClosed, store.ScheduleRemoved)
}

// startResumeRunsJob starts the job that resumes the runs waiting for a schedule, if there are any.
func (tx *Tx) startResumeRunsJob(schedule store.ScheduleHandle, waits store.RunWaitKind, trigger store.EventType) {
	if key, ok := tx.Runs.Pending.Next(store.PendingRunKey{Waits: waits, Schedule: schedule}); ok && key.Waits == waits && key.Schedule == schedule {
		tx.startJob(store.Job{Kind: store.JobRule, Trigger: trigger, RuleJobParams: store.RuleJobParams{Schedule: schedule, WaitKind: waits, Seq: tx.Seq}})
	}
}

// stepRuleJob performs one step of JobRule: it fires the trigger for the next open conversation, or
// resumes the next waiting run. It then stores the job's progress, or deletes the finished job.
func (tx *Tx) stepRuleJob(c store.Job) {
	next, found := c.NextRuleTarget(tx.State)
	if !found {
		tx.Jobs.Delete(c)
		return
	}
	if !tx.spendBudgetStep() {
		return
	}
	c.Resume = store.JobPosition(next) + 1
	tx.Jobs.Put(c)
	tx.beginTimerWork()
	tx.actor, tx.via = c.Actor, c.Via
	if run, _ := tx.Runs.Get(store.RunHandle(next)); c.On == "" && run.Pending.SinceSeq > c.Seq {
		return // the run began waiting after this transition
	} else if c.On == "" {
		tx.rules.firings = append(tx.rules.firings, triggerFiring{run: store.RunHandle(next), conditionMet: true})
	} else if row, ok := tx.Conversations.Get(store.ConversationHandle(next)); ok && shouldJobFire(tx.State, c, row) {
		tx.queueFiring(triggerFiring{triggerName: c.On, conversation: row.Handle, contact: row.Contact, agent: c.Agent, schedule: c.Schedule, value: c.StatusOrShift,
			firingCause: firingCause{event: c.Trigger}})
	}
	tx.releasesBacklog = c.Trigger == store.ScheduleOpened && tx.Has(feature.SharedMornings)
	tx.runRules()
	tx.releasesBacklog = false
}

// shouldJobFire reports whether the job should fire for a conversation. An inbox's job skips
// conversations that their team's job covers.
func shouldJobFire(s *store.State, c store.Job, row store.Conversation) bool {
	if c.Inbox == 0 {
		return true
	}
	team, _ := s.Teams.Get(row.Assignment.Team)
	for rule := range s.Rules.PublishedFor(c.On) {
		if handle, ok := s.ScheduleHandleByID(rule.Live.On.Schedule); ok && handle == c.Schedule && rule.Live.On.Team == team.ID && team.ID != "" {
			return false
		}
	}
	return true
}

// fireScheduleTriggers fires the triggers and resumes the runs for a schedule's transition from was
// to row.
func (tx *Tx) fireScheduleTriggers(was, row store.Schedule) {
	wasOpen, open := was.Horizon.On&1 == 1, row.Horizon.On&1 == 1
	if wasOpen != open {
		tx.startScheduleTriggerJobs(row.Handle, open)
	}
	tx.markStaleOffers()
	tx.legacyServeQueuesOnShiftStart(was, row)
	if !tx.Rules.HasTrigger(store.OnShiftEnded) {
		return
	}
	on := row.AppliedShiftNames()
	for i, shift := range was.Hours.Shifts {
		if was.Horizon.On>>(1+i)&1 == 0 || slices.Contains(on, shift.Name) && !tx.shiftChangedAgents(was, row, shift.Name) {
			continue
		}
		for _, agent := range was.AppliedShift(i).Agents.Expand(tx.State) {
			if !tx.State.IsOnShift(row.Handle, agent.Handle) {
				tx.startShiftEndTriggerJob(row.Handle, shift.Name, agent.Handle)
			}
		}
	}
}
