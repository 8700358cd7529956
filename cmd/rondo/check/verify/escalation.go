package verify

import (
	"slices"
	"strings"
)

// Events do not say whether an inbox's replies are reported. But only there does `next` move a conversation more often than
// the team lists it, so such a move must obey the rules of a repetition.

// maxRepeatedMoves is the number of moves after which `next` gives up.
const maxRepeatedMoves = 3

// checkRepeatedMove follows the agents from whom `next` has taken a conversation. It starts again at every event that can
// end an episode or change its terms.
func (v *Verifier) checkRepeatedMove(e *Event) {
	id, d := e.Data.Conversation, e.Data.Decision
	switch {
	case e.Type == "team.changed", e.Type == "inbox.changed", e.Type == "routing.baseline":
		v.silentAgents = nil
		return
	case e.Type == "message.sent", e.Data.Routing != nil && e.Data.Routing.Status == "closed":
		delete(v.silentAgents, id)
		return
	case d == nil, strings.HasPrefix(d.Trigger, "offer.") && d.Rule == "" && d.FallbackStep == nil:
		return
	}
	listed, isMove := v.countNextSteps(e)
	if !isMove {
		delete(v.silentAgents, id)
		return
	}
	if v.silentAgents == nil {
		v.silentAgents = map[string][]string{}
	}
	silent := append(v.silentAgents[id], v.escalated.Data.Agent)
	v.silentAgents[id] = silent
	switch {
	case len(silent) <= listed:
	case len(silent) > maxRepeatedMoves || !v.mayHave(nextRepeats):
		v.addViolation(CheckReasons, e, "an escalation moved it %d times without a reply", len(silent))
	case slices.Contains(silent, d.recipient()):
		v.addViolation(CheckReasons, e, "an escalation returned it to %s, who had not replied", d.recipient())
	}
}

// countNextSteps returns how often the team of e lists `next`, and whether e is the decision of such a step.
func (v *Verifier) countNextSteps(e *Event) (listed int, isMove bool) {
	ran, t := v.escalated, v.team(e.Data.Team)
	followsStep := ran != nil && ran.Data.Escalation != nil && ran.Data.Conversation == e.Data.Conversation && ran.Data.Team == t.id
	if !followsStep || e.Data.Decision.Trigger != "conversation.escalated" || t.unknownConfigReason() != "" {
		return 0, false
	}
	for i, step := range t.config.Escalations {
		if step.Do == "next" {
			listed++
			isMove = isMove || i+1 == ran.Data.Escalation.Step
		}
	}
	return listed, isMove
}
