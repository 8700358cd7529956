package explain

import (
	"cmp"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// reasons holds how each kind of decision chose its assignee.
var reasons = map[store.DecisionKind]string{
	store.DecidedRotation:        "by the rotation of {team}",
	store.DecidedLeastOpen:       "as the least busy member of {team}",
	store.DecidedOwner:           "as the contact's owner",
	store.DecidedAccountOwner:    "as the account's owner",
	store.DecidedLastAssignee:    "as the contact's previous assignee",
	store.DecidedDefaultAssignee: "as the inbox's default assignee",
	store.DecidedRule:            "by {rule}",
	store.DecidedFallback:        "by the fallback of {team}",
	store.DecidedOffer:           "after an accepted offer",
	store.DecidedClaim:           "by a claim",
	store.DecidedManual:          "manually by {actor}",
	store.DecidedTransfer:        "with a transfer",
	store.DecidedEscalation:      "by an escalation",
	store.DecidedUndo:            "because a decision was undone",
	store.DecidedBot:             "as the inbox's bot",
	store.DecidedWriter:          "as the agent who wrote first",
	store.DecidedDeputy:          "as the deputy of an absent agent",
}

// unassignments holds why an event leaves a conversation without an assignee.
var unassignments = map[store.EventType]string{
	store.ConversationUnassigned:  "by {actor}",
	store.ConversationIsClosed:    "because the conversation was closed",
	store.ConversationRequeued:    "because the conversation was requeued",
	store.ConversationReturned:    "because the agent was unavailable",
	store.ConversationTransferred: "because the conversation was transferred",
	store.ConversationMoved:       "because the conversation was moved to another inbox",
	store.ConversationHandedOff:   "because the conversation was handed off",
	store.ConversationReopened:    "because the reopened conversation is routed again",
	store.ConversationTagged:      "because the conversation has an excluded tag",
	store.DecisionUndone:          "because a decision was undone",
	store.OfferMade:               "because the conversation was offered to an agent",
}

// AssignmentReason explains a change of assignee in one sentence. Unlike Decision, it uses ids and no names,
// so it holds no personal data and never changes.
func AssignmentReason(state *store.State, rec store.Record) string {
	d := rec.Decision
	text := "Assigned to {assignee} " + cmp.Or(reasons[d.Kind], "by "+humanizeValue(d.Kind.String()))
	if d.Assignee == 0 {
		text = "Unassigned from {before} " + cmp.Or(unassignments[rec.Event], "because the conversation is routed again")
	}
	return strings.NewReplacer(
		"{assignee}", string(state.Agents.IDOf(d.Assignee)), "{before}", string(state.Agents.IDOf(d.PreviousAssignee)), "{actor}", rec.Actor,
		"{team}", resourceLabel("team", string(state.Teams.IDOf(rec.Team))), "{rule}", resourceLabel("rule", d.Rule),
	).Replace(text) + "."
}

// resourceLabel returns a noun followed by an id, or with an article if the id is not known.
func resourceLabel(noun, id string) string {
	if id == "" {
		return "a " + noun
	}
	return noun + " " + id
}
