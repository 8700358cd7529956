package fsm

// A customer waits for a first response from the moment that a conversation needs a person: when
// it opens or is handed off, when the customer answers an outbound conversation, and when they
// write again after it was closed. The wait ends with a person's reply or, for a lead, when it is
// worked or closes on assignment.
//
// Invariant: a wait emits at most one of ServiceLevelMet and ServiceLevelBreached. Reports count
// these events, so a later change of the target does not rewrite the past.

// serviceLevelsSince is the feature level from which first responses and queues are timed.
const serviceLevelsSince = 7

// returnsSince is the feature level from which a conversation stores when its customer returned.
const returnsSince = 8

// A Response is the state of a customer's wait for the first response. It is tracked even
// without a target, because a transfer or a new target can give the wait a deadline.
type Response struct {
	SinceMs  int64 `cbor:"1,keyasint,omitempty"` // 0: the clock has not started
	DueMs    int64 `cbor:"2,keyasint,omitempty"` // the last millisecond that is in time; 0: no target applies
	EndedMs  int64 `cbor:"3,keyasint,omitempty"` // when it was answered, or closed after a breach
	Breached bool  `cbor:"4,keyasint,omitempty"` // DueMs no longer changes
	Owed     bool  `cbor:"5,keyasint,omitempty"` // the clock starts once the conversation is neither pending nor closed

	// Quiet is set if a change of settings moved the deadline into the past. The breach then
	// notifies no one, because it may be one of thousands.
	Quiet bool `cbor:"6,keyasint,omitempty"`
}

func (r Response) waits() bool { return r.SinceMs != 0 && r.EndedMs == 0 }

// Running reports whether the customer is waiting and the deadline has not been breached.
func (r Response) Running() bool { return r.waits() && r.DueMs != 0 && !r.Breached }

// Overdue reports whether the customer is still waiting after a breach.
func (r Response) Overdue() bool { return r.waits() && r.Breached }

func deadlineTimer(c *Conversation) Timer {
	return Timer{DueMs: c.Response.DueMs + 1, Kind: TimerDeadline, Ref: uint64(c.Handle)}
}

// owedResponse returns the state of a wait that starts with the conversation's next record.
func owedResponse(s *State) Response { return Response{Owed: s.Semantics >= serviceLevelsSince} }

// customerReturns starts a new wait, because the customer has written after c was closed.
func customerReturns(tx *Tx, c *Conversation) {
	if c.Response = owedResponse(tx.State); tx.Semantics >= returnsSince {
		c.Talk.ReturnedMs = tx.NowMs
	}
}

// watchResponse updates c's wait from rec. consequences calls it for each record, before the
// caller stores c.
func watchResponse(tx *Tx, rec *Record, c *Conversation) {
	r := &c.Response
	if !r.Owed && !r.waits() || rec.Event == ServiceLevelMet || rec.Event == ServiceLevelBreached {
		return
	}
	if r.Owed && c.Status != StatusPending && c.Status != StatusClosed {
		*r = Response{SinceMs: tx.NowMs}
		setDeadline(tx, c)
	} else if rec.Decision != nil || rec.Event == ConversationReopened {
		setDeadline(tx, c) // the team or inbox may have changed
	}
	if by, answered := responder(tx.State, rec, c); answered {
		respond(tx, c, by)
	} else if r.waits() && (c.Status == StatusClosed || c.Status == StatusPending) {
		suspendResponse(tx, c)
	}
}

// responder reports whether rec is a response, and returns the agent to credit. A program is
// assumed to write for the assignee, or for the bot while the conversation is pending.
func responder(s *State, rec *Record, c *Conversation) (AgentHandle, bool) {
	if closesOnAssignment(c) {
		return c.Assignment.Assignee, rec.Decision != nil && c.Assignment.Assignee != 0
	}
	if rec.Event != MessageSent && rec.Event != LeadWorked || rec.Automatic {
		return 0, false
	}
	if by, known := actingAgent(s, rec.Actor); known {
		return by.Handle, by.Kind != Bot
	}
	return c.holder(), c.Status != StatusPending
}

// respond ends the wait with a response.
func respond(tx *Tx, c *Conversation, by AgentHandle) {
	r := &c.Response
	if r.DueMs == 0 {
		*r = Response{}
		return
	}
	if breachIfLate(tx, c); !r.Breached {
		tx.Timers.Delete(deadlineTimer(c))
		emitAside(tx, Record{Event: ServiceLevelMet, Agent: by}, c)
	}
	r.EndedMs = tx.NowMs
}

// suspendResponse stops the clock of a conversation that was closed, or returned to a bot,
// without a response. Unless it was breached, the clock restarts when people get it again.
func suspendResponse(tx *Tx, c *Conversation) {
	if breachIfLate(tx, c); c.Response.Breached {
		c.Response.EndedMs = tx.NowMs
		return
	}
	tx.Timers.Delete(deadlineTimer(c))
	c.Response = Response{Owed: true}
}

// setDeadline computes the deadline of a wait that has not been breached, and sets its timer.
func setDeadline(tx *Tx, c *Conversation) {
	r := &c.Response
	if !r.waits() || r.Breached {
		return
	}
	due := int64(0)
	if target := ServiceLevelOf(tx.State, c.Inbox, c.Assignment.Team); target.WithinMs != 0 {
		due = passedBy(tx.State, c, target.Clock, r.SinceMs, target.WithinMs)
	}
	if due == r.DueMs {
		return
	}
	if r.DueMs != 0 {
		tx.Timers.Delete(deadlineTimer(c))
	}
	if r.DueMs = due; due != 0 {
		tx.Timers.Put(deadlineTimer(c))
	}
}

// breachIfLate records the breach if the deadline has passed. Commands call it too, because a
// timer is late if its entry runs out of steps.
func breachIfLate(tx *Tx, c *Conversation) {
	if c.Response.Running() && tx.NowMs > c.Response.DueMs {
		tx.Timers.Delete(deadlineTimer(c))
		c.Response.Breached = true
		emitAside(tx, Record{Event: ServiceLevelBreached, Agent: c.holder()}, c)
	}
}

// emitAside emits a record that is neither the command's message nor the trigger of later
// decisions.
func emitAside(tx *Tx, rec Record, c *Conversation) {
	sent, told := tx.message, tx.told
	tx.message = message{}
	tx.emit(rec, c)
	tx.message, tx.told = sent, told
}

// deadlineDue handles TimerDeadline. It recomputes the deadline first, which can be early if it
// was beyond a schedule's horizon.
func deadlineDue(tx *Tx, handle ConversationHandle) {
	if c, ok := tx.Conversations.Get(handle); ok {
		setDeadline(tx, &c)
		breachIfLate(tx, &c)
		tx.Conversations.Put(c)
	}
}

// breached notifies the assignee of a breach or, if no person has the conversation, the team's
// supervisors.
func (n *notices) breached(about *Conversation) {
	if about.Response.Quiet {
		return
	}
	if assignee, _ := n.state.Agents.Get(n.rec.Agent); assignee.Handle != 0 && assignee.Kind != Bot {
		n.add(assignee.Handle, NoticeBreached)
		return
	}
	inbox, _ := n.state.Inboxes.Get(about.Inbox)
	n.leaders(n.rec.Team, NoticeBreached, &inbox)
}

// retarget starts ChoreDeadlines if a change of target moves deadlines.
func retarget(tx *Tx, was, now ServiceLevel, because Event) {
	if was.WithinMs != now.WithinMs || was.Clock != now.Clock {
		Chore{Kind: ChoreDeadlines, Because: because}.begin(tx)
	}
}

// moveDeadline runs one step of ChoreDeadlines. Snoozed conversations catch up when they wake.
func moveDeadline(tx *Tx, chore Chore) (more bool) {
	next, found := nextOpenOn(tx.Conversations.marks, markPhase, chore.Resume)
	c, _ := tx.Conversations.Get(ConversationHandle(next))
	if more = chore.goOn(tx, c, found); !more || !found {
		return more
	}
	was := c.Response.DueMs
	if setDeadline(tx, &c); c.Response.DueMs != was {
		c.Response.Quiet = c.Response.DueMs != 0 && c.Response.DueMs < tx.NowMs
		tx.Conversations.Put(c)
	}
	return true
}
