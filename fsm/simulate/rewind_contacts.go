package simulate

import "github.com/rondohq/rondo/fsm/store"

// putContacts copies the period's contacts, and all that had an owner: those decide who owns an account,
// and how a redistribution shares the others.
func (w *stateRewinder) putContacts(period *historyReader, progress ProgressFunc) error {
	n, total := 0, w.now.Contacts.Len()
	for today := range w.now.Contacts.All() {
		if n++; n%recordsPerProgress == 0 {
			if err := progress(float64(n) / float64(total)); err != nil {
				return err
			}
		}
		mentioned := period.contacts[today.Handle]
		if today.CreatedMs >= w.first.TimeMs || !mentioned && today.Owner == 0 && today.Revision < w.first.Seq {
			continue
		}
		if row := contactAt(w.now, today.Handle, w.first.Seq-1); mentioned || row.Owner != 0 {
			w.State.Contacts.Put(row)
		}
	}
	return nil
}

// setReplyTimers sets the timers of no_reply and customer_silent rules. A deadline that has passed counts
// as handled.
func (w *stateRewinder) setReplyTimers() {
	s, watched := w.State, false
	for rule := range s.Rules.All() {
		watched = watched || rule.Live != nil && (rule.Live.On.On == store.OnNoReply || rule.Live.On.On == store.OnCustomerSilent)
	}
	for _, handle := range w.unclosed {
		c, _ := s.Conversations.Get(handle)
		talk := &c.Messages
		sinceMs := talk.SinceMs
		if sinceMs == 0 && talk.OutboundMs != 0 {
			sinceMs = max(talk.OutboundMs, c.Assignment.SinceMs)
		}
		if !watched || sinceMs == 0 {
			continue
		}
		talk.TriggeredSeconds, talk.TriggeredByClock, talk.DueMs = max(talk.TriggeredSeconds, uint32(max(w.NowMs-sinceMs, 0)/secondMs)), nil, w.NowMs
		for schedule := range s.Schedules.AscendByID("") {
			talk.TriggeredByClock = append(talk.TriggeredByClock, store.TriggeredWait{Clock: schedule.Handle, Seconds: talk.TriggeredSeconds})
		}
		s.Conversations.Put(c)
		s.Timers.Put(store.Timer{DueMs: w.NowMs, Kind: store.TimerNoReply, Ref: uint64(handle)})
	}
}
