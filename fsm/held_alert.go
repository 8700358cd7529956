package fsm

import "github.com/rondohq/rondo/fsm/store"

// handoverRules converts the team's settings to HandoverRules.
func (c PutTeam) handoverRules() (r store.HandoverRules) {
	r.ByHand = c.AutoAssign != nil && !*c.AutoAssign
	switch after := store.ValueOr(c.HeldAlertSeconds, store.DefaultHeldAlertSeconds); after {
	case store.DefaultHeldAlertSeconds:
	case 0:
		r.HeldAlertMs = -1
	default:
		r.HeldAlertMs = int64(after) * 1000
	}
	return r
}

// holdAlertTimer returns the alert timer for a conversation held since sinceMs, and whether its team
// has the alert on.
func holdAlertTimer(s *store.State, c store.Conversation, sinceMs int64) (store.Timer, bool) {
	team, _ := s.Teams.Get(c.Assignment.Team)
	after := team.HeldAlertSeconds() * 1000
	return store.Timer{DueMs: sinceMs + after, Kind: store.TimerHeld, Ref: uint64(c.Handle)}, after > 0
}

// setHoldAlert sets the alert for a conversation that has just been put on hold.
func (tx *Tx) setHoldAlert(c store.Conversation) {
	if t, wanted := holdAlertTimer(tx.State, c, c.Assignment.SinceMs); wanted {
		tx.Timers.Put(t)
	}
}

// cancelHoldAlert cancels the alert. A timer set under earlier settings still fires, and finds that
// the hold has ended.
func (tx *Tx) cancelHoldAlert(c store.Conversation) {
	t, _ := holdAlertTimer(tx.State, c, c.Assignment.SinceMs)
	tx.Timers.Delete(t)
}

// cancelHoldAlertOnDecision cancels the alert if rec is a decision that ends a hold.
func (tx *Tx) cancelHoldAlertOnDecision(rec *store.Record, about *store.Conversation) {
	if d := rec.Decision; d != nil && d.Former != nil && d.Former.State == store.StateHeld {
		old, _ := tx.Conversations.Get(about.Handle)
		tx.cancelHoldAlert(old)
	}
}

// emitHoldAlert emits HeldAlert, once per hold. For a snoozed conversation it postpones the alert.
func (tx *Tx) emitHoldAlert(handle store.ConversationHandle) {
	c, _ := tx.Conversations.Get(handle)
	if c.Assignment.State != store.StateHeld || c.Status == store.StatusClosed {
		return
	}
	since := c.Assignment.SinceMs
	if c.Status == store.StatusSnoozed {
		since = c.UntilMs
	}
	t, wanted := holdAlertTimer(tx.State, c, since)
	switch {
	case !wanted:
	case t.DueMs > tx.NowMs: // a new hold, a snooze (see restartHoldAlert) or changed settings
		tx.Timers.Put(t)
	default:
		tx.emit(store.Record{Event: store.HeldAlert}, &c)
		tx.Conversations.Put(c)
	}
}

// restartHoldAlert restarts a held conversation's alert from its wake time, if the alert was postponed
// by the snooze. c.UntilMs must still be set.
func (tx *Tx) restartHoldAlert(c store.Conversation) {
	t, _ := holdAlertTimer(tx.State, c, c.UntilMs)
	if _, waits := tx.Timers.Get(t); !waits || c.Assignment.State != store.StateHeld {
		return
	}
	tx.Timers.Delete(t)
	t, _ = holdAlertTimer(tx.State, c, tx.NowMs)
	tx.Timers.Put(t)
}
