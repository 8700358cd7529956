package fsm

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// UndoDecision undoes the latest decision about a conversation, within 24 hours. It restores the
// previous assignee or state, and refunds the turn if one was used. Undoing a conversation's
// first automatic assignment puts it on hold, because it had no earlier assignee. One that came from
// the queue returns to its place there, unless it would go straight back to the same agent.
type UndoDecision struct {
	// The id of the decision, such as `1042.0`.
	Decision string `json:"decision" cbor:"1,keyasint"`
	// The reason, shown in the event history. At most 200 characters. Do not include personal data
	// about the customer.
	Reason DecisionReason `json:"reason" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c UndoDecision) Validate() error {
	var check store.Validator
	if c.Decision == "" {
		check.Add("/decision", "required", "a decision id is required, such as 1042.0")
	}
	checkDecisionID(&check, "/decision", c.Decision)
	checkDecisionReason(&check, "/reason", c.Reason)
	return check.Err()
}

// isAllowed requires a supervisor of the team that the decision was made for, or the agent who asked for it.
func (c UndoDecision) isAllowed(tx *Tx, by store.Agent) bool {
	id, _ := store.ParseRecordID(c.Decision)
	rec, _ := tx.Records.ByID(id)
	team, _ := tx.Teams.Get(rec.Team)
	return store.SupervisesTeam(team, by) || isOwnDecision(tx.State, rec, by)
}

func (c UndoDecision) apply(tx *Tx) (store.Result, error) {
	id, _ := store.ParseRecordID(c.Decision)
	rec, ok := tx.Records.ByID(id)
	if !ok || rec.Decision == nil {
		return store.Result{}, store.Reject(store.NotFound, "there is no decision %q", c.Decision)
	}
	row, _ := tx.State.ConversationIncludingDeleted(rec.Conversation)
	if row, err := tx.findUnclosedConversation(row.ID); err != nil {
		return store.Result{}, err
	} else if err := tx.rejectInvalidUndo(row, rec); err != nil {
		return store.Result{}, err
	}
	if err := tx.rejectLateOwnUndo(row, rec); err != nil {
		return store.Result{}, err
	}
	refund, member, err := tx.refundForUndo(rec)
	if err != nil {
		return store.Result{}, err
	}

	tx.subject, tx.callerReason, tx.undoes = row.Handle, string(c.Reason), id
	tx.restoreBeforeDecision(&row, *rec.Decision)
	if refund {
		row, _ = tx.Conversations.Get(row.Handle)
		tx.refundTurn(&row, member, rec, string(c.Reason))
	}
	tx.uncountAssignment(rec)
	result := tx.conversationResult(false)
	if agent, ok := tx.Agents.Get(row.Assignment.Assignee); ok {
		result.Warnings = tx.assigneeWarnings(row, agent)
	}
	return result, nil
}

func (tx *Tx) rejectInvalidUndo(row store.Conversation, rec store.Record) error {
	switch newest := tx.LastDecision(row); {
	case newest != rec.ID:
		return tx.conflictRejection(row, store.Superseded, "decision %s is no longer the latest about conversation %q; review decision %s and undo that one instead",
			rec.ID, row.ID, newest)
	case tx.NowMs-rec.TimeMs >= CreditLifeMs:
		return tx.conflictRejection(row, store.UndoTooLate, "decision %s was made at %s and can only be undone within 24 hours; assign or unassign conversation %q instead",
			rec.ID, formatTime(rec.TimeMs), row.ID)
	case rec.Decision.Assignee == 0 && rec.Decision.PreviousState == nil:
		return tx.conflictRejection(row, store.NothingToUndo, "decision %s neither assigned nor unassigned conversation %q, so there is nothing to undo", rec.ID, row.ID)
	}
	return nil
}

// isUncountedByUndo reports whether d gave its assignee a conversation that may count for them, and has no turn to refund.
func isUncountedByUndo(s *store.State, d *store.Decision) bool {
	isNew := d != nil && d.Assignee != 0 && d.Assignee != d.PreviousAssignee
	return isNew && !d.Turn && s.Has(feature.UndoUncounts)
}

// uncountAssignment takes an undone assignment that used no turn off its assignee's quota and total.
func (tx *Tx) uncountAssignment(rec store.Record) {
	m, isMember := tx.Members.Lookup(rec.Team, rec.Decision.Assignee)
	if !isMember || !isUncountedByUndo(tx.State, rec.Decision) {
		return
	}
	m, _ = m.WithoutRateCharge(&rec)
	team, _ := tx.Teams.Get(rec.Team)
	if team.Rotation.Strategy == store.FewestGiven && team.Rotation.Totals.CountsDecision(rec.Decision) {
		if total := tx.TeamTotalsReader(team).TotalOf(m); rec.TimeMs >= total.FromMs {
			m.Total = store.MemberTotal{FromMs: total.FromMs, Count: max(total.Count, 1) - 1, Level: max(total.Level, 1) - 1}
		}
	}
	tx.Members.Put(m)
}

// refundForUndo reports whether undoing rec refunds a turn, and to which member. There is no refund
// if the turn was already refunded or the agent has left the team.
func (tx *Tx) refundForUndo(rec store.Record) (refund bool, member store.Member, err error) {
	member, seated := tx.Members.Lookup(rec.Team, rec.Decision.Assignee)
	if !rec.Decision.Turn || !seated || tx.Credits.IsRefunded(rec.ID) {
		return false, member, nil
	}
	return true, member, tx.rejectAtRefundLimit(rec.Team)
}

// restoreBeforeDecision wakes c and restores its state from before d. The caller must refund d's turn
// afterwards; otherwise the agent who loses c would be first to get it from the queue.
func (tx *Tx) restoreBeforeDecision(c *store.Conversation, d store.Decision) {
	var was store.PreviousAssignment
	if d.PreviousState != nil && d.PreviousState.Status != store.StatusClosed {
		was = *d.PreviousState
	} else if d.PreviousState != nil {
		was.HomeTeam = d.PreviousState.HomeTeam
	}
	tx.unsnooze(c)
	now := c.Assignment
	from, _ := tx.Teams.Get(now.Team)
	team, _ := tx.Teams.Get(was.Team)
	tx.removeFromQueue(c, from)
	c.HomeTeam = was.HomeTeam
	if was.Status == store.StatusPending {
		c.Status = store.StatusPending
	} else if was.State != store.StateNone && tx.Has(feature.PendingFollowsBot) {
		c.Status = store.StatusOpen // the decision may have given it back to the bot
	}
	staysOutOfQueue := false
	if was.State == store.StateWaiting && now.Assignee != 0 {
		staysOutOfQueue = tx.prepareUndoIntoQueue(c, team, &d)
	}
	back := store.Assignment{State: was.State, Cause: was.Cause, SinceMs: was.SinceMs, Team: was.Team, ReservedFor: was.ReservedFor, Individual: was.Individual}
	switch {
	case team.Removed, was.Cause == store.CauseRule: // the rule has already run
		back = store.Assignment{}
	case was.State == store.StateOutbound && c.IsOwedResponse() && tx.Has(feature.UndoKeepsRequest):
		back = store.Assignment{} // no list or alert has outbound conversations
	case was.State == store.StateAssigned && isActiveAgent(tx.State, d.PreviousAssignee):
		back.Assignee, back.SinceMs = d.PreviousAssignee, tx.NowMs
	case was.State == store.StateAssigned, was.ReservedFor != 0 && was.ReservedFor == now.Assignee:
		back = store.Assignment{}
	case was.State == store.StateWaiting && !staysOutOfQueue:
		tx.routeToTeamAt(c, store.Assignment{SinceMs: was.SinceMs, Team: was.Team, Assignee: now.Assignee, QueueSeq: was.QueueSeq,
			FallbackProgress: store.FallbackProgress{Chain: was.Team, StepMs: tx.NowMs}}, store.DecisionUndone)
		return
	case was.State == store.StateWaiting:
		back = store.Assignment{}
	case was.State == store.StateManual && was.Cause == store.CauseExcluded, was.ReservedFor != 0:
		back.QueueSeq = was.QueueSeq
	case was.State == store.StateHeld:
		back.SinceMs = tx.NowMs // the hold starts again
	}
	if back.State == store.StateNone {
		back = store.Assignment{State: store.StateHeld, Cause: store.CauseUnassigned, SinceMs: tx.NowMs, Team: cmp.Or(was.Team, now.Team)}
	}
	tx.setAssignment(c, back, store.Decision{Kind: store.DecidedUndo, Trigger: store.DecisionUndone, PreviousAssignee: now.Assignee, Cause: back.Cause}, store.DecisionUndone)
	tx.legacyServeAfterUndo(c, back)
}

// prepareUndoIntoQueue makes the assignee of c serve others first. It reports whether c would still return to them at once, because
// no colleague is free and nobody else waits for them. The undo must then hold c, or it would change nothing.
func (tx *Tx) prepareUndoIntoQueue(c *store.Conversation, team store.Team, d *store.Decision) (returnsAtOnce bool) {
	agent := c.Assignment.Assignee
	if team.Removed || !tx.Has(feature.PutBackInPlace) {
		return wouldQueueAssign(tx.State, team, *c, agent)
	}
	c.TakenFrom, c.IsPutBackInPlace = agent, true
	m, isMember := tx.Members.Lookup(team.Handle, agent)
	isCandidate := isMember && m.Verdict.IsPresent() && assigneeCriteriaOf(tx.State, team.Handle, c).allows(agent)
	isFreed := !isOverLimit(tx.State, *c) && (d.Turn || !tx.IsRateLimited(m))
	isCandidate = isCandidate || d.Kind == store.DecidedFallback
	return isCandidate && isFreed && wouldQueueAssign(tx.State, team, *c, agent) && !hasQueuedFor(tx.State, team, agent, 0)
}

// wouldQueueAssign reports whether the team's queue would assign c to the agent, either immediately
// or once c no longer occupies the agent's slot or rate allowance.
func wouldQueueAssign(s *store.State, team store.Team, c store.Conversation, agent store.AgentHandle) bool {
	had := c
	c.Assignment.Team = team.Handle
	ch := pickNext(s, team, &c)
	if ch.Found {
		return store.AgentHandle(ch.Next.Agent) == agent
	}
	m, member := s.Members.Lookup(team.Handle, agent)
	if had.LoadKey().Agent == agent && s.IsAtCapacityFor(&c, team.Handle, agent) {
		return true
	}
	return s.Has(feature.RateLimitBehindVerdict) && member && m.HasReachedRateLimit(s, team)
}

// RefundDecision refunds the turn that a decision used, for example because the conversation was
// spam. The agent goes first, once, for the next conversation they are eligible for within 30
// days. The conversation is unchanged. A turn can be refunded once, within 30 days of the
// decision.
type RefundDecision struct {
	// The id of the decision, such as `1042.0`.
	Decision string `json:"decision" cbor:"1,keyasint"`
	// The reason for the refund, such as spam. At most 200 characters.
	Reason string `json:"reason" cbor:"2,keyasint,omitempty"`
}

// Validate implements Command.
func (c RefundDecision) Validate() error {
	var check store.Validator
	if _, err := store.ParseRecordID(c.Decision); err != nil {
		check.Add("/decision", "format", "%q is not a decision id; use the form 1042.0", store.TruncateText(c.Decision))
	}
	check.CheckText("/reason", c.Reason, store.MaxReasonRunes)
	return check.Err()
}

func (c RefundDecision) apply(tx *Tx) (store.Result, error) {
	id, _ := store.ParseRecordID(c.Decision)
	rec, ok := tx.Records.ByID(id)
	if !ok || rec.Decision == nil {
		return store.Result{}, store.Reject(store.NotFound, "there is no decision %q", c.Decision)
	}
	agent, _ := tx.Agents.Get(rec.Decision.Assignee)
	team, _ := tx.Teams.Get(rec.Team)
	row, _ := tx.State.ConversationIncludingDeleted(rec.Conversation)
	m, seated := tx.Members.Lookup(rec.Team, agent.Handle)
	if !rec.Decision.Turn {
		return store.Result{}, store.Reject(store.NoTurn, "decision %s did not use a turn, so there is nothing to refund", id)
	}
	if err := tx.rejectRepeatedOrLateRefund(row, rec); err != nil {
		return store.Result{}, err
	}
	if !seated {
		return store.Result{}, store.Reject(store.NotAMember, "agent %q is no longer a member of team %q", agent.ID, team.ID)
	}
	if err := tx.rejectAtRefundLimit(team.Handle); err != nil {
		return store.Result{}, err
	}

	tx.subject = row.Handle
	tx.refundTurn(&row, m, rec, c.Reason)
	tx.lastDecision = id
	result := tx.conversationResult(false)
	if now, _ := tx.Members.Lookup(m.Team, m.Agent); now.AssignmentTimes != m.AssignmentTimes {
		m.Verdict = tx.State.MemberVerdict(team, agent, now, store.PolicyOverride{}) // the refund may have lifted the rate limit
	}
	if m.Verdict != rotation.Eligible {
		result.Warnings = store.WarnRefundedAbsent
	}
	return result, nil
}

// isRefunded reports whether c's history has a refund of turn. A refund from before
// feature.LongRefunds can outlive its credit. At most 10,000 records are read.
func isRefunded(s *store.State, c store.Conversation, turn store.Record) bool {
	if s.NowMs-turn.TimeMs < CreditLifeMs || s.NowMs-turn.TimeMs >= RefundLifeMs {
		return false
	}
	rec, ok := s.Records.At(c.Latest)
	for left := 10_000; ok && left > 0 && rec.ID.Compare(turn.ID) > 0; left-- {
		if rec.Refunds == turn.ID {
			return rec.Event == store.TurnRefunded // and not its cancellation
		}
		rec, ok = s.Records.At(rec.Previous)
	}
	return false
}

// rejectRepeatedOrLateRefund rejects a refund of rec, a decision about c, that can no longer be made.
func (tx *Tx) rejectRepeatedOrLateRefund(c store.Conversation, rec store.Record) error {
	switch {
	case !tx.Has(feature.LongRefunds):
		return tx.legacyRejectRepeatedOrLateRefund(rec)
	case tx.Credits.IsRefunded(rec.ID), isRefunded(tx.State, c, rec):
		return alreadyRefundedRejection(rec.ID)
	case tx.NowMs-rec.TimeMs >= RefundLifeMs:
		return store.Reject(store.RefundTooLate, "decision %s was made at %s; a turn can only be refunded within 30 days", rec.ID, formatTime(rec.TimeMs))
	default:
		return nil
	}
}

func alreadyRefundedRejection(id store.RecordID) error {
	return store.Reject(store.AlreadyRefunded, "the turn of decision %s was already refunded", id)
}

// rejectAtRefundLimit rejects a refund if the team has MaxRefunds unused ones.
func (tx *Tx) rejectAtRefundLimit(handle store.TeamHandle) error {
	if pending, limit := tx.countUnusedRefunds(handle); pending >= limit {
		team, _ := tx.Teams.Get(handle)
		return store.Reject(store.TooManyRefunds, "team %q already has %d unused refunds; wait until some are used", team.ID, pending)
	}
	return nil
}

// countUnusedRefunds returns the number of a team's unused refunds, and its limit.
func (tx *Tx) countUnusedRefunds(team store.TeamHandle) (pending, limit int) {
	if !tx.Has(feature.RefundLimitCountsRefunds) {
		return tx.legacyCountUnusedRefunds(team)
	}
	for credit := range tx.Credits.UnspentOfTeam(team) {
		if !credit.Decision.IsZero() {
			pending++
		}
	}
	return pending, MaxRefunds
}

// refundTurn grants m a credit for the turn used by rec, a decision about c. Retention may have
// reduced c to a tombstone.
func (tx *Tx) refundTurn(c *store.Conversation, m store.Member, rec store.Record, reason string) {
	team, _ := tx.Teams.Get(m.Team)
	credit := store.TurnCredit{Team: team.Handle, Agent: m.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + CreditLifeMs,
		Decision: rec.ID, Restriction: rec.Decision.Restriction}
	if !tx.Has(feature.ErasableText) { // later levels omit it: it is never shown, and an erasure could not find it
		credit.Reason = reason
	}
	refund := store.Record{Event: store.TurnRefunded, Agent: m.Agent, Refunds: rec.ID}
	if tx.Has(feature.LongRefunds) {
		credit.ExpiresMs = tx.NowMs + RefundLifeMs
		refund.UntilMs = credit.ExpiresMs
	}
	_, deleted := tx.Tombstones.Get(c.Handle)
	if deleted {
		c.RepliesTo.Inbox = rec.Routing.ReplyInbox
	}
	if team.Rotation.Per == store.PerInbox {
		credit.Inbox = servingInbox(tx.State, *c).Handle
	}
	tx.Credits.Put(credit)
	tx.Timers.Put(credit.Timer())
	if tx.emit(refund, c); deleted {
		tx.storeTombstone(*c)
	} else {
		tx.Conversations.Put(*c)
	}
	tx.refundRateLimit(rec)
}
