package fsm

import (
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// AcceptOffer accepts an offer, which assigns the conversation and counts as the agent's turn. A
// supervisor can accept on the agent's behalf. A response at or after the offer's expiry time is
// rejected.
type AcceptOffer struct {
	// The id of the offer.
	Offer store.OfferHandle `json:"offer" cbor:"1,keyasint"`
}

// Check implements Command.
func (c AcceptOffer) Check() error {
	var check store.Checker
	checkOffer(&check, c.Offer)
	return check.Err()
}

func checkOffer(check *store.Checker, offer store.OfferHandle) {
	if offer == 0 {
		check.Add("/offer", "required", "an offer id is required; GET /v1/offers lists the open offers")
	}
}

func (c AcceptOffer) apply(tx *Tx) (store.Result, error) {
	offer, row, err := tx.findOpenOffer(c.Offer)
	if err != nil {
		return store.Result{}, err
	}
	agent, _ := tx.Agents.Get(offer.Agent)
	tx.subject = row.Handle
	tx.endOffer(&row, offer, store.OfferEndAccepted, store.OfferAccepted)
	tx.emitOfferOutcome(&row, offer, store.OfferAccepted, "")
	tx.assignAcceptedOffer(&row, offer)
	result := tx.conversationResult(false)
	result.Warnings = tx.assigneeWarnings(row, agent)
	return result, nil
}

// assignAcceptedOffer assigns c to the agent who accepted the offer. The cursor already moved when the
// offer was made.
func (tx *Tx) assignAcceptedOffer(c *store.Conversation, offer store.Offer) {
	team, _ := tx.Teams.Get(offer.Team)
	cursor := cursorOf(tx.State, team, c)
	tx.offer = offer.Handle
	tx.setAssignment(c, store.Assignment{State: store.StateAssigned, SinceMs: tx.NowMs, Team: offer.Team, Assignee: offer.Agent},
		store.Decision{Kind: store.DecidedOffer, Trigger: store.OfferAccepted, Turn: true,
			CursorBefore: cursor.Agent, CursorAfter: cursor.Agent, Restriction: cursor.Restriction},
		store.ConversationAssigned)
	tx.offer = 0
}

// DeclineOffer declines an offer, so that the conversation goes to the next agent. It is not
// offered to this agent again until all other eligible agents have had an offer.
type DeclineOffer struct {
	// The id of the offer.
	Offer store.OfferHandle `json:"offer" cbor:"1,keyasint"`
	// An optional reason for declining, shown in the event history. At most 200 characters. Do not
	// include personal data about the customer.
	Reason Remark `json:"reason" cbor:"2,keyasint,omitempty"`
}

// Check implements Command.
func (c DeclineOffer) Check() error {
	var check store.Checker
	checkOffer(&check, c.Offer)
	checkRemark(&check, "/reason", c.Reason)
	return check.Err()
}

func (c DeclineOffer) apply(tx *Tx) (store.Result, error) {
	offer, row, err := tx.findOpenOffer(c.Offer)
	if err != nil {
		return store.Result{}, err
	}
	tx.subject = row.Handle
	tx.endUnacceptedOffer(&row, offer, store.OfferEndDeclined, string(c.Reason))
	return tx.conversationResult(false), nil
}

// findOpenOffer returns an offer that is still open, and its conversation.
func (tx *Tx) findOpenOffer(handle store.OfferHandle) (store.Offer, store.Conversation, error) {
	offer, ok := tx.Offers.Get(handle)
	if !ok {
		return offer, store.Conversation{}, store.Reject(store.NotFound, "there is no offer %d; it never existed, or it ended and is no longer retained", handle)
	}
	row, _ := tx.Conversations.Get(offer.Conversation)
	agent, _ := tx.Agents.Get(offer.Agent)
	switch offer.EndAt(tx.NowMs) {
	case store.OfferOpen:
		return offer, row, nil
	case store.OfferEndAccepted:
		return offer, row, tx.offerEndedRejection(offer, row, "agent %q already accepted offer %d for conversation %q at %s", agent.ID, handle, row.ID, formatTime(offer.EndedMs))
	case store.OfferEndDeclined:
		return offer, row, tx.offerEndedRejection(offer, row, "agent %q already declined offer %d for conversation %q at %s", agent.ID, handle, row.ID, formatTime(offer.EndedMs))
	case store.OfferEndTimedOut:
		return offer, row, tx.offerEndedRejection(offer, row, "offer %d for conversation %q expired at %s", handle, row.ID, formatTime(offer.DueMs))
	default:
		return offer, row, tx.offerEndedRejection(offer, row, "offer %d for conversation %q to agent %q was withdrawn (reason: %s)", handle, row.ID, agent.ID, offer.Because)
	}
}

func (tx *Tx) offerEndedRejection(offer store.Offer, row store.Conversation, format string, args ...any) *store.Rejection {
	r := tx.conflictRejection(row, store.OfferEnded, format, args...)
	r.SinceMs = offer.EndedMs
	if offer.End == store.OfferOpen {
		r.SinceMs = min(offer.DueMs, tx.NowMs)
	}
	return r
}

// isAllowed admits the offer's recipient and the team's supervisors.
func (c AcceptOffer) isAllowed(tx *Tx, by store.Agent) bool {
	return tx.canRespondToOffer(c.Offer, by)
}
func (c DeclineOffer) isAllowed(tx *Tx, by store.Agent) bool {
	return tx.canRespondToOffer(c.Offer, by)
}

func (c AcceptOffer) forbiddenRejection(tx *Tx, by store.Agent) *store.Rejection {
	return tx.notRecipientRejection(c.Offer, by)
}
func (c DeclineOffer) forbiddenRejection(tx *Tx, by store.Agent) *store.Rejection {
	return tx.notRecipientRejection(c.Offer, by)
}

// notRecipientRejection returns the rejection for an agent who responds to someone else's offer.
func (tx *Tx) notRecipientRejection(handle store.OfferHandle, by store.Agent) *store.Rejection {
	offer, _ := tx.Offers.Get(handle)
	agent, _ := tx.Agents.Get(offer.Agent)
	team, _ := tx.Teams.Get(offer.Team)
	return store.Reject(store.NotPermitted, "agent %q received offer %d, and agent %q cannot respond on their behalf; only the recipient, a supervisor of team %q or an admin can",
		agent.ID, handle, by.ID, team.ID)
}

func (tx *Tx) canRespondToOffer(handle store.OfferHandle, by store.Agent) bool {
	offer, known := tx.Offers.Get(handle)
	team, _ := tx.Teams.Get(offer.Team)
	return !known || offer.Agent == by.Handle || store.Supervises(team, by) // an unknown offer is reported as not found
}

// OfferEndNames returns the names of all offer statuses, including open.
func OfferEndNames() []string { return slices.Clone(store.OfferEnds) }
