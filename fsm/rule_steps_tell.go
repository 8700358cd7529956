package fsm

import "github.com/rondohq/rondo/fsm/store"

// runNotifyStep sends the rule's notification. Agents who cannot see the inbox are not notified.
func runNotifyStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Notify
	c, about := exec.conversation(tx)
	rec := store.Record{Event: store.RuleNotified, Contact: exec.run.Contact}
	switch {
	case s.Agent != "":
		agent, ok := tx.Agents.ByID(s.Agent)
		if !ok {
			return store.Reject(store.NotFound, "there is no agent %q", s.Agent)
		}
		inbox, _ := tx.Inboxes.Get(c.Inbox)
		if about && c.Holder() != agent.Handle && !store.MayFollowIn(tx.State, inbox, agent.Handle) {
			return store.Reject(store.NoAccess, "agent %q has no access to inbox %q", agent.ID, inbox.ID)
		}
		rec.Agent = agent.Handle
	case s.Assignee:
		if rec.Agent = c.Holder(); rec.Agent == 0 {
			return store.Reject(store.NotFound, "the conversation has no assignee to notify")
		}
	default:
		team, ok := tx.Teams.ByID(s.Supervisors)
		if !ok {
			return store.Reject(store.NotFound, "there is no team %q", s.Supervisors)
		}
		rec.Team = team.Handle
	}
	if !about {
		tx.emit(rec, nil)
		return nil
	}
	tx.emit(rec, &c)
	tx.Conversations.Put(c)
	return nil
}

// runSendMessageStep emits assignment.message_due, with the step's template or else the team's. The team's
// template is used only once for the same assignee. Without an assignee, the message is deferred.
func runSendMessageStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.SendMessage
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	contact, there := exec.contact(tx)
	waits := tx.awaitsAssignee(c)
	switch {
	case !waits && (c.Holder() == 0 || c.Lead || c.Status != store.StatusOpen):
		return store.Reject(store.NotFound, "an assignment message needs an open, assigned conversation that is not a lead")
	case !there || contact.Blocked:
		return store.Reject(store.BlockedContact, "the contact is blocked or no longer exists")
	case s.Template == "" && team.Greeting == "":
		return store.Reject(store.NotFound, "neither the step nor team %q has an assignment message template", team.ID)
	case waits:
		tx.deferStepMessage(s, exec, c)
		return nil
	case s.Template == "" && c.Greeted == c.Holder():
		return nil
	}
	c.Greeted = c.Holder()
	tx.emit(store.Record{Event: store.AssignmentMessageDue, Agent: c.Greeted}, &c)
	tx.Conversations.Put(c)
	return nil
}

// templateOf returns the template of an assignment message: that of the rule step that requested
// it, if that published version is still stored, otherwise the team's.
func templateOf(s *store.State, rec store.Record, team store.Team) string {
	if edition, ok := s.Editions.Get(store.EditionKey{Rule: rec.Rule, Edition: rec.Edition}); ok && rec.Rule != 0 {
		p := store.NewProgram(edition.Body.Steps)
		if at := int(rec.Step); at < len(p) && p[at].Step.SendMessage != nil && p[at].Step.SendMessage.Template != "" {
			return p[at].Step.SendMessage.Template
		}
	}
	return team.Greeting
}
