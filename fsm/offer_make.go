package fsm

import "github.com/rondohq/rondo/fsm/store"

// makeOffer offers c, which must not be in a queue, to the chosen agent. c keeps its queue
// position and age.
func (tx *Tx) makeOffer(c *store.Conversation, team store.Team, ch turnPick, o decisionContext) {
	agent := store.AgentHandle(ch.Next.Agent)
	d := turnDecision(c, ch, o)
	d.Kind, d.Turn = store.DecidedOffer, false
	if ch.credit.Seq == 0 {
		tx.consumeTurn(team, ch)
	}
	was := c.Assignment
	c.Assignment = store.Assignment{State: store.StateOffered, SinceMs: was.SinceMs, Team: team.Handle, QueueSeq: was.QueueSeq, Offered: agent, Progress: was.Progress}
	c.Revision = tx.Seq
	if o.event != store.ConversationAssigned {
		tx.emit(store.Record{Event: o.event}, c) // the event that led to the offer
	}
	offer := store.Offer{
		Handle: store.OfferHandle(tx.Mint()), Conversation: c.Handle, Team: team.Handle, Agent: agent,
		MadeMs: tx.NowMs, DueMs: tx.NowMs + team.Rotation.OfferMs, Credit: ch.credit.Seq, Made: store.RecordID{Index: tx.Index, N: tx.records},
	}
	tx.emit(store.Record{Event: store.OfferMade, Agent: agent, Decision: &d, Telling: store.Telling{Offering: store.Offering{Offer: offer.Handle}}}, c)
	tx.Conversations.Put(*c)
	tx.Offers.Put(offer)
	tx.Timers.Put(offer.Timer())
	tx.spendDrainAllowance(team, agent)
	row, _ := tx.Agents.Get(agent)
	for handle := range tx.Members.TeamsOf(agent) {
		other, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent)
		tx.updateEligibility(other, m, row)
	}
	tx.processLoadChanges()
}

// endOffer ends an offer. The agent can become eligible again when the command is done. The
// caller stores c.
func (tx *Tx) endOffer(c *store.Conversation, offer store.Offer, end store.OfferEnd, trigger store.Event) {
	tx.Timers.Delete(offer.Timer())
	offer.End, offer.EndedMs = end, tx.NowMs
	tx.Offers.Put(offer)
	if offer.Credit != 0 && end != store.OfferEndWithdrawn {
		if credit, ok := tx.Credits.Get(store.CreditKey{Team: offer.Team, Seq: offer.Credit, Agent: offer.Agent}); ok && !credit.Spent {
			tx.spendCredit(credit)
		}
	}
	if end == store.OfferEndAccepted || end == store.OfferEndDeclined {
		tx.resetMissedOffers(offer.Agent)
	}
	c.Assignment.State, c.Assignment.Offered = store.StateNone, 0
	tx.vacancies = append(tx.vacancies, vacancy{store.LoadKey{Agent: offer.Agent}, trigger})
}

// endUnacceptedOffer ends a declined or expired offer. c keeps its queue position and goes to the next
// agent who has not had an offer.
func (tx *Tx) endUnacceptedOffer(c *store.Conversation, offer store.Offer, end store.OfferEnd, reason string) {
	trigger := store.OfferDeclined
	if end == store.OfferEndTimedOut {
		trigger = store.OfferTimedOut
	}
	tx.endOffer(c, offer, end, trigger)
	addOffered(tx.State, c, offer.Agent)
	tx.emitOfferOutcome(c, offer, trigger, reason)
	tx.rerouteAfterOffer(c, trigger)
}

// emitOfferOutcome emits the record of an offer's outcome.
func (tx *Tx) emitOfferOutcome(c *store.Conversation, offer store.Offer, what store.Event, reason string) {
	c.Revision = tx.Seq
	tx.emit(store.Record{Event: what, Agent: offer.Agent, Telling: store.Telling{Reason: reason, Offering: store.Offering{Offer: offer.Handle}}}, c)
}

// expireOffer expires an offer when its timer fires.
func (tx *Tx) expireOffer(handle store.OfferHandle) {
	offer, ok := tx.Offers.Get(handle)
	if !ok || offer.End != store.OfferOpen || offer.Because != store.WithdrawnNot {
		return // already ended, or about to be withdrawn
	}
	c, _ := tx.Conversations.Get(offer.Conversation)
	tx.subject = c.Handle
	tx.endUnacceptedOffer(&c, offer, store.OfferEndTimedOut, "")
	tx.countMissedOffer(offer)
}
