package fsm

import "github.com/rondohq/rondo/fsm/store"

// checkInbox validates the inbox, which every connector except a notifier needs.
func (c PutConnector) checkInbox(check *store.Checker) {
	switch {
	case store.NotifierChannel(c.Kind) == 0:
		check.ID("/inbox", string(c.Inbox))
	case c.Inbox != "":
		check.Add("/inbox", "unexpected", "a connector of the kind %s sends notifications and has no inbox; omit it", c.Kind)
	}
}

// inbox returns the connector's inbox, which is the zero value for a notifier. It rejects a
// second notifier of a kind, which would send every notification twice.
func (c PutConnector) inbox(s *store.State) (store.Inbox, error) {
	if store.NotifierChannel(c.Kind) == 0 {
		inbox, ok := s.Inboxes.ByID(c.Inbox)
		if !ok {
			return inbox, store.RejectUnknown("/inbox", "inbox", string(c.Inbox))
		}
		return inbox, nil
	}
	for other := range s.Connectors.Listed() {
		if other.Kind == c.Kind && other.ID != c.ID {
			return store.Inbox{}, store.Reject(store.TooManyConnectors, "connector %q already sends notifications through %s; change or delete it", other.ID, c.Kind)
		}
	}
	return store.Inbox{}, nil
}
