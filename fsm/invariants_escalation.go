package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// checkUntried checks that `next` does not return c, which replaces the row stored, to an agent who was silent.
func (k *routingChecker) checkUntried(c, stored *store.Conversation, agent store.AgentHandle) {
	if stored.Escalation == nil || c.Escalation == nil || len(c.Escalation.Completed) <= len(stored.Escalation.Completed) {
		return
	}
	run := c.Escalation.Completed[len(c.Escalation.Completed)-1]
	if run.Repeats && slices.Contains(stored.Escalation.TriedAgents, agent) {
		k.report("barred agent: %s returns to %s, who was tried", c.ID, k.tx.Agents.IDOf(agent))
	}
}

// checkEscalationsGoOn checks that a customer for whom `no_reply ... next` has run has an answer, a timer or a place on the list.
func (k *routingChecker) checkEscalationsGoOn() {
	s := k.tx.State
	for key := range s.Conversations.OpenByAssignee.From(store.AssigneeKey{}) {
		c := s.Conversations.Find(key.Handle)
		w, isOwed := s.Conversations.PossibleWait(c)
		e := c.Escalation
		if e == nil || e.DueMs != 0 || len(e.Completed) >= MaxStepsOfEpisode || !isOwed || w.Reason != store.WaitAssigneeAbsent {
			continue
		}
		team, _ := s.Teams.GetUnlessRemoved(c.Assignment.Team)
		isExempt := c.Messages.SinceMs == 0 || c.IsExemptFromReplyTimes() || c.ClosesOnAssignment()
		if isExempt || s.Jobs.Find(store.Job{Kind: store.JobEscalate, Team: team.Handle}.Key()) != nil {
			continue
		}
		var latest store.CompletedEscalation
		for _, run := range e.Completed {
			if run.Team == team.Handle && run.Step.When == store.WhenNoReply && run.Step.Do == store.EscalateNext {
				latest = run
			}
		}
		if latest.Repeats && latest.Outcome != store.EscalationUnnecessary && slices.Contains(team.Escalations, latest.Step) {
			k.report("unlisted wait: the escalation of %s has ended without an answer", c.ID)
		}
	}
}
