package fsm

import "github.com/rondohq/rondo/fsm/store"

// rejectIsolatedWrite returns why isolation forbids a command, or nil.
//
// Invariant: an isolated caller's command names no hidden resource, at any depth. A reference from the caller's
// own team or rule would make the resource visible.
func rejectIsolatedWrite(s *store.State, by Caller, c Command) *store.Rejection {
	if !by.IsIsolated() {
		return nil
	}
	var body *store.RuleBody
	switch command := c.(type) {
	case ReceiveMessage:
		c = ReceiveMessage{Inbox: command.Inbox} // a customer's message must not be lost over an agent in its requirement
	case OrderRules, PutCriteria:
		return store.Reject(store.NotPermitted, "this setting applies to every inbox, and isolate_inboxes is on; ask an admin")
	case PutRule:
		body = &command.RuleBody
	case PublishRule:
		if rule, exists := s.Rules.ByID(command.ID); exists {
			body = &rule.Draft
		}
	case RollBackRule:
		body = draftAt(s, command.ID, command.Revision)
	case PutContact:
		if old, _ := s.Contacts.ByID(command.ID); s.Agents.IDOf(old.Owner) == command.Owner {
			command.Owner = "" // a shared contact can keep an owner from another inbox
			c = command
		}
	}
	check := hiddenIDCheck{state: s, caller: by}
	forEachNestedID(c, check.checkID)
	eachRuleReference(s, body, check.checkID)
	if check.rejection == nil && body != nil && !by.visibleSet(s).coversRule(body) {
		return store.Reject(store.NotPermitted,
			"while isolate_inboxes is on, your rule can name only your own inboxes and teams; set on.inbox or on.team to one of them")
	}
	return check.rejection
}

// RejectHiddenIDs returns a rejection if a request's value holds the id of a resource that isolation hides, or else nil.
func (by Caller) RejectHiddenIDs(s *store.State, value any) *store.Rejection {
	check := hiddenIDCheck{state: s, caller: by}
	if by.IsIsolated() {
		forEachNestedID(value, check.checkID)
		if rule, isRule := value.(PutRule); isRule { // conditions hold their ids as plain text
			eachRuleReference(s, &rule.RuleBody, check.checkID)
		}
	}
	return check.rejection
}

// A hiddenIDCheck finds the first id of a hidden resource in a value.
type hiddenIDCheck struct {
	state     *store.State
	caller    Caller
	rejection *store.Rejection
}

func (h *hiddenIDCheck) checkID(kind store.ResourceKind, id string) {
	if h.rejection == nil && id != "" && h.caller.HidesID(h.state, kind, id) {
		h.rejection = store.Reject(store.NotFound, "there is no %s %q", kind.String(), id)
	}
}
