package cluster

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// escalationTimes are the times from which escalation steps are measured.
type escalationTimes struct {
	teamMs         int64             // when the team got the conversation, a person decided, or an agent replied
	assignedMs     int64             // when it was assigned
	offeredMs      int64             // first offer since then
	messageMs      int64             // oldest unanswered message or transfer; 0 if none
	owedByTransfer bool              // only a transfer has made the customer wait
	replied        bool              // at least once
	seen           bool              // by the assignee
	done           map[string]string // the outcomes of this episode, by team and step

	// These also end with the episode.
	ranMs    map[string]int64           // the latest run, by team and step
	earlyMs  map[string]int64           // the start of a step whose time a move did not restart
	silent   map[store.AgentHandle]bool // the assignees for whom `next` has run
	nextRuns int                        // that moved the conversation
	isNamed  bool                       // an `agent` step has moved it since `next` first ran
}

func (t *escalationTimes) endEpisode() {
	t.done, t.ranMs, t.earlyMs, t.silent, t.nextRuns, t.isNamed = nil, nil, nil, nil, 0, false
}

// settled is the number of entries after which a settings change has taken effect everywhere.
const settled = 5

func stepKey(team store.TeamHandle, step fsm.EscalationSettings) string {
	return fmt.Sprint(team, step.When, step.AfterSeconds, step.Do)
}

// followTransfer makes an answered customer wait for the new team, unless the assignee stays. rec changes the team.
func (t *offerConversationModel) followTransfer(rec store.Record) {
	keepsAssignee := rec.Decision != nil && t.holder != 0 && rec.Decision.Assignee == t.holder
	if rec.Event == store.ConversationTransferred && t.messageMs == 0 && !keepsAssignee && !t.closed {
		t.messageMs, t.owedByTransfer = rec.TimeMs, true
	}
}

// updateEscalationTimes updates the escalation times after a record. holder is the principal who has the
// conversation at that point.
func (t *offerConversationModel) updateEscalationTimes(rec store.Record, holder string) {
	switch rec.Event {
	case store.ConversationOpened, store.MessageReceived, store.ConversationReopened:
		if t.messageMs == 0 && rec.MessageID != "" {
			t.messageMs = rec.TimeMs
		}
		t.owedByTransfer = t.owedByTransfer && rec.MessageID == ""
		if rec.Event == store.ConversationReopened { // earlier time does not count
			t.teamMs = rec.TimeMs
		}
	case store.MessageSent:
		t.endEpisode()
		t.replied, t.seen, t.teamMs = true, true, rec.TimeMs
		if !t.owedByTransfer || t.holder != 0 { // without an assignee, the writer is not known to be in the new team
			t.messageMs, t.owedByTransfer = 0, false
		}
		if t.offeredMs != 0 {
			t.offeredMs = rec.TimeMs
		}
	case store.ConversationRead:
		t.seen = t.seen || rec.Actor == holder
	case store.ConversationIsClosed:
		t.endEpisode()
		t.offeredMs, t.assignedMs, t.seen = 0, 0, false
		if t.owedByTransfer {
			t.messageMs, t.owedByTransfer = 0, false
		}
		return
	case store.OfferMade:
		if t.offeredMs == 0 {
			t.offeredMs = rec.TimeMs
		}
		return
	}
	d := rec.Decision
	if d == nil {
		return
	}
	if d.Kind == store.DecidedClaim || d.Kind == store.DecidedManual || rec.Event == d.Trigger && strings.HasPrefix(rec.Actor, "agent:") {
		t.endEpisode()
		t.teamMs, t.offeredMs = rec.TimeMs, 0
	}
	if d.Assignee != 0 {
		t.offeredMs = 0
		if d.Assignee != d.PreviousAssignee || t.assignedMs == 0 {
			t.assignedMs = rec.TimeMs
			t.seen = d.Kind == store.DecidedClaim || d.Kind == store.DecidedOffer || rec.Event == d.Trigger && rec.Actor == holder
		}
	} else {
		t.assignedMs = 0
	}
}

// escalationStart returns when a step's condition began to hold, or false if it does not hold.
func (t *offerConversationModel) escalationStart(step fsm.EscalationSettings) (int64, bool) {
	assigned := t.assignedMs != 0 && t.holder != 0
	from := max(t.teamMs, t.assignedMs)
	if earlyMs := t.earlyMs[stepKey(t.team, step)]; earlyMs >= t.teamMs && earlyMs != 0 {
		from = earlyMs
		assigned = assigned || step.Do == "supervisors" && t.waitMs != 0
	}
	switch step.When {
	case "waiting":
		return t.teamMs, t.waitMs != 0
	case "no_acceptance":
		if t.offeredMs != 0 {
			return t.offeredMs, t.offer != 0 || t.waitMs != 0
		}
		return from, assigned && !t.seen
	case "no_first_reply":
		return from, assigned && !t.replied
	default:
		return max(from, t.messageMs), assigned && t.messageMs != 0
	}
}

// isSuccessfulRetry reports whether a step that had found no colleague has now found one.
func isSuccessfulRetry(earlierOutcome, outcome string) bool {
	foundNobody := earlierOutcome == store.EscalationNobodyElse.String() || earlierOutcome == store.EscalationAtCapacity.String()
	return foundNobody && outcome == store.EscalationDone.String()
}

// owesRun reports whether a step that has run is due again, because the conversation has had a new assignee since.
func (t *offerConversationModel) owesRun(step fsm.EscalationSettings) bool {
	key := stepKey(t.team, step)
	repeats := step.Do == "next" || t.done[key] == store.EscalationAtCapacity.String()
	return repeats && t.holder != 0 && t.assignedMs >= t.ranMs[key]
}

// followMove notes the steps whose time goes on when an escalation moves the conversation.
func (t *offerConversationModel) followMove(steps []fsm.EscalationSettings, isRepeated bool) {
	earlyMs := map[string]int64{}
	for _, step := range steps {
		since, counts := t.escalationStart(step)
		if counts && step.When != "waiting" && (step.Do == "supervisors" || isRepeated && step.Do != "next") {
			earlyMs[stepKey(t.team, step)] = since
		}
	}
	t.earlyMs = earlyMs
}

// checkNextRun checks that `next` moves until its third move or that of an `agent` step, and then tells the supervisors.
func (k *offerChecker) checkNextRun(rec store.Record, conversation *offerConversationModel) {
	mustStay := conversation.nextRuns == 3 || conversation.isNamed
	if isExhausted := rec.Outcome == store.EscalationExhausted.String(); isExhausted != mustStay {
		k.addViolation("record %s is %s after %d moves of conversation %d", rec.ID, rec.Outcome, conversation.nextRuns, rec.Conversation)
	}
	conversation.silent[rec.Agent] = true
	if rec.Outcome == store.EscalationDone.String() {
		conversation.nextRuns++
	}
}

// checkEscalation checks that a step does not run early, and runs once per episode, apart from one successful retry and from
// the runs that it owes to a new assignee.
func (k *offerChecker) checkEscalation(rec store.Record, conversation *offerConversationModel) {
	team := k.teams[rec.Team]
	if team == nil || int(rec.Escalation) > len(team.Escalations) || rec.Escalation == 0 {
		k.addViolation("record %s does step %d of team %d, which has no such", rec.ID, rec.Escalation, rec.Team)
		return
	}
	step := team.Escalations[rec.Escalation-1]
	k.counts["escalations"]++
	k.counts["escalations: "+step.When+" "+step.Do]++
	key := stepKey(rec.Team, step)
	earlier, hasRun := conversation.done[key]
	isRepeated := hasRun && (conversation.owesRun(step) || step.Do == "next" && conversation.nextRuns > 0)
	if hasRun && !conversation.owesRun(step) {
		k.counts["escalations retried"]++
		if conversation.holder == 0 || !isSuccessfulRetry(earlier, rec.Outcome) {
			k.addViolation("record %s does %s %s of conversation %d a second time in an episode: %s, then %s",
				rec.ID, step.When, step.Do, rec.Conversation, earlier, rec.Outcome)
		}
	}
	if conversation.done == nil {
		conversation.done, conversation.ranMs, conversation.silent = map[string]string{}, map[string]int64{}, map[store.AgentHandle]bool{}
	}
	conversation.done[key], conversation.ranMs[key] = rec.Outcome, rec.TimeMs
	if since, counts := conversation.escalationStart(step); !counts || rec.TimeMs < since+int64(step.AfterSeconds)*1000 {
		k.addViolation("record %s does %s %s of conversation %d at %d, less than %d s after %d, or it is not so", rec.ID, step.When, step.Do, rec.Conversation, rec.TimeMs, step.AfterSeconds, since)
	}
	if step.Do == "next" {
		k.checkNextRun(rec, conversation)
	}
	if rec.Outcome == store.EscalationDone.String() && (step.Do == "next" || step.Do == "agent") {
		conversation.followMove(team.Escalations, isRepeated)
		conversation.isNamed = conversation.isNamed || step.Do == "agent" && len(conversation.silent) > 0
	}
}

// checkNoOverdueEscalation checks that every step that is due has run.
func (k *offerChecker) checkNoOverdueEscalation(at replayedEntry, handle store.ConversationHandle, conversation *offerConversationModel) {
	team := k.teams[conversation.team]
	if team == nil || k.entry < team.changed+settled || k.entry < conversation.touched+2 {
		return // a step that is due immediately runs in the next entry
	}
	for _, step := range team.Escalations {
		since, counts := conversation.escalationStart(step)
		ranMs, hasRun := conversation.ranMs[stepKey(conversation.team, step)]
		if hasRun && conversation.owesRun(step) {
			since, hasRun = max(since, ranMs), false
		}
		if !counts || at.nowMs < since+int64(step.AfterSeconds)*1000 || hasRun {
			continue
		}
		k.addViolation("after entry %d, at %d, %s %s was not done for conversation %d, which is so since %d", at.index, at.nowMs, step.When, step.Do, handle, since)
		conversation.touched = k.entry + 1<<20 // report only once
	}
}
