package fsm

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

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

// Check implements Command.
func (c RefundDecision) Check() error {
	var check store.Checker
	if _, err := store.ParseRecordID(c.Decision); err != nil {
		check.Add("/decision", "format", "%q is not a decision id; use the form 1042.0", store.ClipText(c.Decision))
	}
	check.Text("/reason", c.Reason, store.MaxReasonRunes)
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
	row, _ := store.EverConversation(tx.State, rec.Conversation)
	m, seated := tx.Members.Of(rec.Team, agent.Handle)
	switch {
	case !rec.Decision.Turn:
		return store.Result{}, store.Reject(store.NoTurn, "decision %s did not use a turn, so there is nothing to refund", id)
	case tx.Credits.Refunded(id), tx.Semantics >= longRefundsSince && isRefunded(tx.State, row, rec):
		return store.Result{}, store.Reject(store.AlreadyRefunded, "the turn of decision %s was already refunded", id)
	case tx.Semantics >= longRefundsSince && tx.NowMs-rec.TimeMs >= RefundLifeMs:
		return store.Result{}, store.Reject(store.RefundTooLate, "decision %s was made at %s; a turn can only be refunded within 30 days", id, formatTime(rec.TimeMs))
	case tx.Semantics < longRefundsSince && tx.NowMs-rec.TimeMs >= CreditLifeMs: // the credit of an earlier refund may have expired
		return store.Result{}, store.Reject(store.RefundTooLate, "decision %s was made at %s; a turn can only be refunded within 24 hours", id, formatTime(rec.TimeMs))
	case !seated:
		return store.Result{}, store.Reject(store.NotAMember, "agent %q is no longer a member of team %q", agent.ID, team.ID)
	}
	if err := tx.rejectAtRefundLimit(team.Handle); err != nil {
		return store.Result{}, err
	}

	tx.subject = row.Handle
	tx.refundTurn(&row, m, rec, c.Reason)
	tx.lastDecision = id
	result := tx.conversationResult(false)
	if now, _ := tx.Members.Of(m.Team, m.Agent); now.Given != m.Given {
		m.Verdict = store.VerdictOn(tx.State, team, agent, now, store.PolicyOverride{}) // the refund may have lifted the rate limit
	}
	if m.Verdict != rotation.Eligible {
		result.Warnings = store.WarnRefundedAbsent
	}
	return result, nil
}

// isRefunded reports whether c's history has a refund of turn. A refund from before
// longRefundsSince can outlive its credit. At most 10,000 records are read.
func isRefunded(s *store.State, c store.Conversation, turn store.Record) bool {
	if s.NowMs-turn.TimeMs < CreditLifeMs || s.NowMs-turn.TimeMs >= RefundLifeMs {
		return false
	}
	rec, ok := s.Records.At(c.Latest)
	for left := 10_000; ok && left > 0 && rec.ID.Compare(turn.ID) > 0; left-- {
		if rec.Refunds == turn.ID {
			return true
		}
		rec, ok = s.Records.At(rec.Previous)
	}
	return false
}

// rejectAtRefundLimit rejects a refund if the team has MaxRefunds unused ones. Up to feature level 6,
// return credits are counted too, and the limit leaves room for one per member.
func (tx *Tx) rejectAtRefundLimit(handle store.TeamHandle) error {
	pending, limit := 0, MaxRefunds
	if tx.Semantics < 7 {
		limit += store.MaxMembers
	}
	for credit := range tx.Credits.Of(handle) {
		if tx.Semantics < 7 || !credit.Decision.IsZero() {
			pending++
		}
	}
	if pending >= limit {
		team, _ := tx.Teams.Get(handle)
		return store.Reject(store.TooManyRefunds, "team %q already has %d unused refunds; wait until some are used", team.ID, pending)
	}
	return nil
}

// refundTurn grants m a credit for the turn used by rec, a decision about c. Retention may have
// reduced c to a tombstone.
func (tx *Tx) refundTurn(c *store.Conversation, m store.Member, rec store.Record, reason string) {
	team, _ := tx.Teams.Get(m.Team)
	credit := store.Credit{Team: team.Handle, Agent: m.Agent, Seq: tx.Seq, ExpiresMs: tx.NowMs + CreditLifeMs,
		Decision: rec.ID, Restriction: rec.Decision.Restriction}
	if tx.Semantics < textsSince { // later levels omit it: it is never shown, and an erasure could not find it
		credit.Reason = reason
	}
	refund := store.Record{Event: store.TurnRefunded, Agent: m.Agent, Refunds: rec.ID}
	if tx.Semantics >= longRefundsSince {
		credit.ExpiresMs = tx.NowMs + RefundLifeMs
		refund.UntilMs = credit.ExpiresMs
	}
	_, deleted := tx.Tombstones.Get(c.Handle)
	if deleted {
		c.RepliesTo.Inbox = rec.Routing.Desk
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
