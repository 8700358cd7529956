package render

import "github.com/rondohq/rondo/fsm/store"

// offerTerms are the terms on which a conversation is offered to an agent.
type offerTerms struct {
	ID        string    `json:"id"`         // The offer's numeric id.
	Agent     *string   `json:"agent"`      // The agent who received the offer.
	MadeAt    Timestamp `json:"made_at"`    // When the offer was made.
	ExpiresAt Timestamp `json:"expires_at"` // When the offer expires and goes to the next agent.
	// The time left to accept, in cluster time and rounded up; 0 if it is too late.
	SecondsLeft int64 `json:"seconds_left"`
}

// An OfferView is an open or ended offer of a conversation to an agent.
type OfferView struct {
	offerTerms
	Conversation *string   `json:"conversation"` // The conversation's id.
	Team         *string   `json:"team"`         // The team whose rotation made the offer.
	Decision     string    `json:"decision"`     // The id of the decision that made the offer, which shows whose turn it was and who was skipped.
	State        string    `json:"state"`        // The offer's state.
	EndedAt      Timestamp `json:"ended_at"`     // When the offer ended; null while it is open.
	By           *string   `json:"by"`           // The actor who ended the offer; null while it is open.
	// For a declined offer, the agent's reason. For a withdrawn offer: `decided` (another
	// decision was made about the conversation), `presence` (the agent became unavailable),
	// `member` (they left the team), `access` (they lost access to the inbox) or `limits`
	// (accepting would exceed their limits).
	Reason *string `json:"reason"`
}

// secondsLeft rounds up, so that 0 always means too late.
func secondsLeft(v *store.State, row store.Offer) int64 {
	const msPerSecond = 1000
	if row.StatusAt(v.NowMs) != store.OfferOpen {
		return 0
	}
	return (max(row.DueMs-v.NowMs, 0) + msPerSecond - 1) / msPerSecond
}

func viewOfferTerms(v *store.State, row store.Offer) offerTerms {
	return offerTerms{row.Handle.String(), AgentIDOrNull(v, row.Agent), FormatTimestamp(row.MadeMs), FormatTimestamp(row.DueMs), secondsLeft(v, row)}
}

// ViewOffer renders an open or ended offer.
func ViewOffer(v *store.State, row store.Offer) OfferView {
	view := OfferView{
		offerTerms:   viewOfferTerms(v, row),
		Conversation: ConversationIDOrNull(v, row.Conversation), Team: TeamIDOrNull(v, row.Team),
		Decision: row.DecisionRecord.String(), State: row.StatusAt(v.NowMs).String(), EndedAt: FormatTimestamp(row.EndedMs),
	}
	if rec, ok := findOfferEnd(v, row); ok {
		view.By, view.Reason = OrNull(rec.Actor), OrNull(rec.Reason)
	}
	return view
}

// maxOfferRecordsScanned limits the records scanned for the end of an offer. Beyond that, the offer
// is returned without its actor and reason.
const maxOfferRecordsScanned = 1000

// findOfferEnd returns the record that ended an offer.
func findOfferEnd(v *store.State, row store.Offer) (store.Record, bool) {
	conversation, ok := v.Conversations.Get(row.Conversation)
	if !ok || row.Status == store.OfferOpen {
		return store.Record{}, false
	}
	scanBudget := maxOfferRecordsScanned
	for rec := range v.ConversationHistory(conversation) {
		if scanBudget--; scanBudget < 0 || rec.ID.Compare(row.DecisionRecord) <= 0 {
			break
		}
		if rec.Offer == row.Handle {
			return rec, true
		}
	}
	return store.Record{}, false
}

// viewOpenOffer returns a conversation's open offer, or nil.
func viewOpenOffer(v *store.State, row store.Conversation) *offerTerms {
	if row.Assignment.State != store.StateOffered {
		return nil
	}
	offer, ok := v.Offers.OpenOfferOfConversation(row.Handle)
	if !ok {
		return nil
	}
	terms := viewOfferTerms(v, offer)
	return &terms
}
