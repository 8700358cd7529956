package cluster

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// escalationTimes are what the steps of escalations count from.
type escalationTimes struct {
	teamMs    int64           // since when the team has it, a person decided, or somebody answered
	givenMs   int64           // since when somebody has it
	offeredMs int64           // first offer since
	messageMs int64           // the oldest without an answer; 0: none
	replied   bool            // ever
	seen      bool            // by who has it
	done      map[string]bool // in this episode, by team and step
}

// settled is behind how many entries a change of settings has reached everything.
const settled = 5

func stepKey(team store.TeamHandle, step fsm.EscalationSettings) string {
	return fmt.Sprint(team, step.When, step.AfterSeconds, step.Do)
}

// updateEscalationTimes notes what steps count from, behind a record; holder is the principal who has
// the conversation then.
func (t *offerConversationModel) updateEscalationTimes(rec store.Record, holder string) {
	switch rec.Event {
	case store.ConversationOpened, store.MessageReceived, store.ConversationReopened:
		if t.messageMs == 0 && rec.MessageID != "" {
			t.messageMs = rec.TimeMs
		}
		if rec.Event == store.ConversationReopened { // no time before counts
			t.teamMs = rec.TimeMs
		}
	case store.MessageSent:
		t.messageMs, t.replied, t.seen, t.done, t.teamMs = 0, true, true, nil, rec.TimeMs
		if t.offeredMs != 0 {
			t.offeredMs = rec.TimeMs
		}
	case store.ConversationRead:
		t.seen = t.seen || rec.Actor == holder
	case store.ConversationIsClosed:
		t.done, t.offeredMs, t.givenMs, t.seen = nil, 0, 0, false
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
		t.done, t.teamMs, t.offeredMs = nil, rec.TimeMs, 0
	}
	if d.Assignee != 0 {
		t.offeredMs = 0
		if d.Assignee != d.PreviousAssignee || t.givenMs == 0 {
			t.givenMs = rec.TimeMs
			t.seen = d.Kind == store.DecidedClaim || d.Kind == store.DecidedOffer || rec.Event == d.Trigger && rec.Actor == holder
		}
	} else {
		t.givenMs = 0
	}
}

// escalationStart returns when what a step waits for began; false: it is not so.
func (t *offerConversationModel) escalationStart(step fsm.EscalationSettings) (int64, bool) {
	assigned := t.givenMs != 0 && t.holder != 0
	from := max(t.teamMs, t.givenMs)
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

// checkEscalation judges a step: once an episode, and not before its time.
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
	if conversation.done[key] {
		k.addViolation("record %s does %s %s of conversation %d a second time in an episode", rec.ID, step.When, step.Do, rec.Conversation)
	}
	if conversation.done == nil {
		conversation.done = map[string]bool{}
	}
	conversation.done[key] = true
	if since, counts := conversation.escalationStart(step); !counts || rec.TimeMs < since+int64(step.AfterSeconds)*1000 {
		k.addViolation("record %s does %s %s of conversation %d at %d, less than %d s after %d, or it is not so", rec.ID, step.When, step.Do, rec.Conversation, rec.TimeMs, step.AfterSeconds, since)
	}
}

// checkNoOverdueEscalation: no step is left undone whose time has come.
func (k *offerChecker) checkNoOverdueEscalation(at replayedEntry, handle store.ConversationHandle, conversation *offerConversationModel) {
	team := k.teams[conversation.team]
	if team == nil || k.entry < team.changed+settled || k.entry < conversation.touched+2 {
		return // what is due at once is done in the next entry
	}
	for _, step := range team.Escalations {
		since, counts := conversation.escalationStart(step)
		if !counts || at.nowMs < since+int64(step.AfterSeconds)*1000 || conversation.done[stepKey(conversation.team, step)] {
			continue
		}
		k.addViolation("after entry %d, at %d, %s %s was not done for conversation %d, which is so since %d", at.index, at.nowMs, step.When, step.Do, handle, since)
		conversation.touched = k.entry + 1<<20 // once is enough
	}
}
