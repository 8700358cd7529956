package fsm

import "github.com/rondohq/rondo/rotation"

// A team with rotation.offer_seconds set offers conversations instead of assigning them. The
// agent that the rotation picks becomes the assignee on accepting. Assignments that use no turn
// are still direct: by a fallback, to an owner, by a rule that names an agent, or by a person.
//
// The cursor moves when the offer is made, so that the next conversation goes to the next
// member, but the turn counts only on acceptance. An agent with an open offer is ineligible in
// all teams, and the offer counts as one of their open conversations.

// hasOffer reports whether the agent has an open offer. It returns immediately if there are no
// open offers.
func hasOffer(s *State, agent AgentHandle) bool {
	if s.Offers.ofAgent.Len() == 0 {
		return false
	}
	_, open := s.Offers.OfAgent(agent)
	return open
}

// ratedByOffer reports whether the member would be at the team's rate limit after accepting
// their open offer.
func ratedByOffer(s *State, m Member) bool {
	if m.Verdict != rotation.Offered {
		return false
	}
	offer, _ := s.Offers.OfAgent(m.Agent)
	team, _ := s.Teams.Get(m.Team)
	n, limit := RateUsed(s, team, m), team.Rate.Of(m.Agent)
	return limit > 0 && (n >= limit || offer.Team == m.Team && n+1 >= limit)
}

func (o Offer) timer() Timer { return Timer{DueMs: o.DueMs, Kind: TimerOffer, Ref: uint64(o.Handle)} }

// makeOffer offers c, which must not be in a queue, to the chosen agent. c keeps its queue
// position and age.
func makeOffer(tx *Tx, c *Conversation, team Team, ch choice, o decisionContext) {
	agent := AgentHandle(ch.Next.Agent)
	d := turnDecision(c, ch, o)
	d.Kind, d.Turn = DecidedOffer, false
	if ch.credit.Seq == 0 {
		consume(tx, team, ch)
	}
	was := c.Assignment
	c.Assignment = Assignment{State: StateOffered, SinceMs: was.SinceMs, Team: team.Handle, QueueSeq: was.QueueSeq, Offered: agent, Progress: was.Progress}
	c.Revision = tx.Seq
	if o.event != ConversationAssigned {
		tx.emit(Record{Event: o.event}, c) // the event that led to the offer
	}
	offer := Offer{
		Handle: OfferHandle(tx.mint()), Conversation: c.Handle, Team: team.Handle, Agent: agent,
		MadeMs: tx.NowMs, DueMs: tx.NowMs + team.Rotation.OfferMs, Credit: ch.credit.Seq, Made: RecordID{tx.Index, tx.records},
	}
	tx.emit(Record{Event: OfferMade, Agent: agent, Decision: &d, Telling: Telling{Offering: Offering{offer.Handle}}}, c)
	tx.Conversations.Put(*c)
	tx.Offers.Put(offer)
	tx.Timers.Put(offer.timer())
	spendAllowance(tx, team, agent)
	row, _ := tx.Agents.Get(agent)
	for handle := range tx.Members.TeamsOf(agent) {
		other, _ := tx.Teams.Get(handle)
		m, _ := tx.Members.Of(handle, agent)
		rejudge(tx, other, m, row)
	}
	watchLimits(tx)
}

// endOffer ends an offer. The agent can become eligible again when the command is done. The
// caller stores c.
func endOffer(tx *Tx, c *Conversation, offer Offer, end OfferEnd, because Event) {
	tx.Timers.Delete(offer.timer())
	offer.End, offer.EndedMs = end, tx.NowMs
	tx.Offers.Put(offer)
	if offer.Credit != 0 && end != OfferEndWithdrawn {
		if credit, ok := tx.Credits.Get(creditKey{offer.Team, offer.Credit, offer.Agent}); ok && !credit.Spent {
			spendCredit(tx, credit)
		}
	}
	c.Assignment.State, c.Assignment.Offered = StateNone, 0
	tx.vacant = append(tx.vacant, vacancy{share{agent: offer.Agent}, because})
}

// turnedDown ends a declined or expired offer. c keeps its queue position and goes to the next
// agent who has not had an offer.
func turnedDown(tx *Tx, c *Conversation, offer Offer, end OfferEnd, reason string) {
	because := OfferDeclined
	if end == OfferEndTimedOut {
		because = OfferTimedOut
	}
	endOffer(tx, c, offer, end, because)
	addAsked(tx.State, c, offer.Agent)
	tell(tx, c, offer, because, reason)
	offerOn(tx, c, because)
}

// tell emits the record of an offer's outcome.
func tell(tx *Tx, c *Conversation, offer Offer, what Event, reason string) {
	c.Revision = tx.Seq
	tx.emit(Record{Event: what, Agent: offer.Agent, Telling: Telling{Reason: reason, Offering: Offering{offer.Handle}}}, c)
}

// offerDue expires an offer when its timer fires.
func offerDue(tx *Tx, handle OfferHandle) {
	offer, ok := tx.Offers.Get(handle)
	if !ok || offer.End != OfferOpen || offer.Because != WithdrawnNot {
		return // already ended, or about to be withdrawn
	}
	c, _ := tx.Conversations.Get(offer.Conversation)
	tx.subject = c.Handle
	turnedDown(tx, &c, offer, OfferEndTimedOut, "")
}
