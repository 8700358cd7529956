package fsm

import "github.com/rondohq/rondo/fsm/store"

// triggerMatches reports whether a firing matches the trigger. c is the firing's conversation, which may
// be nil or not yet stored.
func triggerMatches(t store.Trigger, s *store.State, f triggerFiring, c *store.Conversation) bool {
	return t.On == f.on && firstMissedFilter(t, s, f, c) == ""
}

// firstMissedFilter returns the name of the first filter that the firing does not match, or "".
func firstMissedFilter(t store.Trigger, s *store.State, f triggerFiring, c *store.Conversation) string {
	switch {
	case t.Tag != "" && t.Tag != f.word:
		return "tag"
	case t.Field != "" && t.Field != f.word:
		return "field"
	case t.Form != "" && t.Form != f.word:
		return "form"
	case t.Status != "" && t.Status != f.word:
		return "status"
	case t.Shift != "" && t.Shift != f.word:
		return "shift"
	}
	if t.Schedule != "" {
		if schedule, ok := store.ScheduleNamed(s, t.Schedule); !ok || schedule != f.schedule {
			return "schedule"
		}
	}
	if t.On == store.OnFormSubmitted {
		// Match the form's inbox: the contact may have no conversation, or one in another inbox.
		if inbox, ok := s.Inboxes.ByID(t.Inbox); t.Inbox != "" && (!ok || inbox.Handle != f.inbox) {
			return "inbox"
		}
		return ""
	}
	if t.Inbox == "" && t.Team == "" && t.ForSeconds == 0 {
		return ""
	}
	return t.MissedBy(s, c, c != nil)
}
