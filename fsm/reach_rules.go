package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A rule cannot do what its publisher could not do by hand. A rule that names an inbox or team
// beyond the caller's reach is rejected when it is written. A rule that names none is checked
// each time it runs, because access lists change after publishing.

// checkRule checks the inboxes and teams that a rule names. body may be nil.
func (r *scopeChecker) checkRule(body *store.RuleBody) {
	if body == nil {
		return
	}
	inbox, _ := r.state.Inboxes.ByID(body.On.Inbox)
	team, _ := r.state.Teams.ByID(body.On.Team)
	r.recordScope(r.by.token.HasInbox(inbox) || slices.Contains(r.by.token.Teams, team.Handle))
	r.outside = r.outside || changesContact(body.Steps)
	body.Refer(store.References{State: r.state, Compared: false, Found: func(name store.Reference) {
		switch name.Noun {
		case store.NounInbox.String():
			r.checkID(store.InboxID(name.ID))
		case store.NounTeam.String():
			r.checkID(store.TeamID(name.ID))
		}
	}})
}

// changesContact reports whether a step writes to the contact, which belongs to no scope.
func changesContact(steps []store.Step) bool {
	return slices.ContainsFunc(steps, func(s store.Step) bool {
		tag := cmp.Or(s.AddTag, s.RemoveTag)
		then, otherwise := s.Nested()
		return s.SetField != nil || tag != nil && tag.Of == store.OfTheContact || changesContact(then) || changesContact(otherwise)
	})
}

// draftAt returns the draft of a rule at a revision, or nil if that revision is not kept.
func draftAt(s *store.State, id store.RuleID, revision uint64) *store.RuleBody {
	rule, _ := s.Rules.ByID(id)
	for kept := range s.Revisions.Of(store.Subject{Noun: store.NounRule, Handle: uint64(rule.Handle)}) {
		if kept.Revision != revision {
			continue
		}
		if then, err := store.RowOf[store.Rule](kept); err == nil {
			return &then.Draft
		}
	}
	return nil
}

// publisherScope returns the limits of the current caller, to be stored with an edition; nil if there
// are none. The scope is copied, so that the rule outlives the token.
func (tx *Tx) publisherScope() *store.TokenScope {
	by := tx.caller()
	if !by.accessControlOn || by.Unlimited() {
		return nil
	}
	publisher := &store.TokenScope{Role: store.RoleAdmin, Inboxes: by.token.Inboxes, Teams: by.token.Teams}
	if by.Agent.Handle != 0 {
		publisher.Role = by.Agent.Role
	}
	if by.Agent.Handle != store.NoAgent {
		publisher.Agent = by.Agent.Handle
	}
	return publisher
}

// setRulePublisher makes the current caller the publisher of a rule's live edition, even if the
// rule has not changed. An edition without limits stays so.
func (tx *Tx) setRulePublisher(handle store.RuleHandle) {
	rule, _ := tx.Rules.Get(handle)
	if edition, _ := tx.Editions.Get(store.EditionKey{Rule: handle, Edition: rule.Edition}); edition.Publisher != nil {
		edition.Publisher = tx.publisherScope()
		tx.Editions.Put(edition)
	}
}

// publisherSees reports whether an edition may run on a conversation, which may be nil.
func publisherSees(s *store.State, rule store.RuleHandle, number uint64, c *store.Conversation) bool {
	if c == nil || !s.Settings.Access {
		return true
	}
	edition, _ := s.Editions.Get(store.EditionKey{Rule: rule, Edition: number})
	p := edition.Publisher
	if p == nil {
		return true
	}
	by := Caller{token: store.Token{TokenScope: *p}}
	if p.Role != store.RoleAdmin {
		by.Agent = store.Agent{Handle: store.NoAgent, Role: p.Role}
		// A removed agent stays on an access list as its last entry, but only to keep the inbox closed.
		if agent, known := s.Agents.Get(p.Agent); known && !agent.Removed {
			by.Agent.Handle = p.Agent
		}
	}
	return by.SeesConversation(s, *c)
}

// hasPublisherLostAccess reports whether a run's conversation left the publisher's reach while the run waited.
func (tx *Tx) hasPublisherLostAccess(exec *ruleExecution) bool {
	if exec.run.Waits == 0 {
		return false
	}
	c, ok := exec.conversation(tx)
	return ok && !publisherSees(tx.State, exec.run.Rule, exec.run.Edition, &c)
}
