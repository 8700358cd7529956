package fsm

import "github.com/rondohq/rondo/fsm/store"

// Work in Apply nests. For example, a close frees a slot, which retries a blocked escalation of another conversation. The
// escalation must not carry the actor or the reason of the close, and the close must get both back afterwards.
//
// Invariant: nested work gets its context only through runInFrame, which restores what it has replaced. Work that is not nested
// sets the frame directly: a command, a timer, a job's step, and each of the rules that follow them.

// A frame is the context of the work that is running.
type frame struct {
	actor, via string         // who acts
	rule       *ruleExecution // the run whose steps are executing; nil outside a rule

	// routing is the conversation that yields to older ones, or 0. Its stored row is out of date until the yield ends.
	routing store.ConversationHandle

	commandState
}

// A commandState is the state of one command.
type commandState struct {
	// subject is the command's conversation, and lastDecision is the last decision about it.
	subject         store.ConversationHandle
	lastDecision    store.RecordID
	message         message              // the command's message, if any
	notes           []store.DecisionNote // notes for the next decision, such as routes that did not apply
	triggerOverride store.EventType      // overrides the trigger of decisions about the subject
	matchedRevision bool                 // the caller proved with If-Match that they saw the subject's current state

	isFirstInbound bool                // the message is the customer's first
	returned       bool                // see Record.Returned
	restoresJunk   bool                // see isRestoringJunk
	reopens        bool                // the command explicitly reopens a closed conversation
	movesFirstLead bool                // a hand-over moves the subject with the ownership that it has brought
	servesHeldBack bool                // the assignment replaces a younger one, so no escalation may go first
	replyTo        *store.ReplyAddress // of the sender, until storeReplyPath has stored it

	reassigned store.ConversationHandle // the conversation that the command assigns, unassigns or requeues

	callerReason   string            // the caller's reason
	undoes         store.RecordID    // the decision being undone
	offer          store.OfferHandle // the offer being accepted
	evaluatedRules evaluatedRules    // rules evaluated before the next decision
}

// frameParts is a set of the parts of a frame.
type frameParts uint8

const (
	ownActor          frameParts = 1 << iota // actor and via
	ownRule                                  // rule
	ownRouting                               // routing
	ownCommand                               // all of commandState
	ownServesHeldBack                        // only that field of commandState
)

// runInFrame runs work with its own parts of the frame, which start as in inner. It shares the other parts with the caller, who
// therefore sees what work has written to them.
func (tx *Tx) runInFrame(own frameParts, inner frame, work func()) {
	outer := tx.frame
	tx.copyParts(own, &inner)
	work()
	tx.copyParts(own, &outer)
}

func (f *frame) copyParts(parts frameParts, from *frame) {
	if parts&ownActor != 0 {
		f.actor, f.via = from.actor, from.via
	}
	if parts&ownRule != 0 {
		f.rule = from.rule
	}
	if parts&ownRouting != 0 {
		f.routing = from.routing
	}
	if parts&ownCommand != 0 {
		f.commandState = from.commandState
	}
	if parts&ownServesHeldBack != 0 {
		f.servesHeldBack = from.servesHeldBack
	}
}

// isNested reports whether the frame has a part that only runInFrame sets.
func (f *frame) isNested() bool {
	isYielding := f.routing != 0 || f.servesHeldBack
	return isYielding || f.rule != nil
}
