package fsm

// runNotifyStep sends the rule's notification. Agents who cannot see the inbox are not notified.
func runNotifyStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.Notify
	c, about := co.conversation(tx)
	rec := Record{Event: RuleNotified, Contact: co.run.Contact}
	switch {
	case s.Agent != "":
		agent, ok := tx.Agents.ByID(s.Agent)
		if !ok {
			return reject(NotFound, "there is no agent %q", s.Agent)
		}
		inbox, _ := tx.Inboxes.Get(c.Inbox)
		if about && c.holder() != agent.Handle && !mayFollowIn(tx.State, inbox, agent.Handle) {
			return reject(NoAccess, "agent %q has no access to inbox %q", agent.ID, inbox.ID)
		}
		rec.Agent = agent.Handle
	case s.Assignee:
		if rec.Agent = c.holder(); rec.Agent == 0 {
			return reject(NotFound, "the conversation has no assignee to notify")
		}
	default:
		team, ok := tx.Teams.ByID(s.Supervisors)
		if !ok {
			return reject(NotFound, "there is no team %q", s.Supervisors)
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

// notified adds the recipients of a rule's notification: one agent, or a team's supervisors.
func (n *notices) notified() {
	if n.rec.Agent != 0 {
		n.add(n.rec.Agent, NoticeRule)
		return
	}
	if n.rec.Conversation == 0 {
		n.leaders(n.rec.Team, NoticeRule, nil)
		return
	}
	inbox, _ := n.state.Inboxes.Get(n.rec.Inbox)
	n.leaders(n.rec.Team, NoticeRule, &inbox)
}

// runSendMessageStep emits assignment.message_due, with the step's template or else the team's. The team's
// template is used only once for the same assignee. Without an assignee, the message is deferred.
func runSendMessageStep(tx *Tx, co *execution, in instruction) error {
	s := in.step.SendMessage
	c, err := co.subject(tx)
	if err != nil {
		return err
	}
	team, _ := tx.Teams.Get(c.Assignment.Team)
	contact, there := co.contact(tx)
	waits := awaitsAssignee(tx, c)
	switch {
	case !waits && (c.holder() == 0 || c.Lead || c.Status != StatusOpen):
		return reject(NotFound, "an assignment message needs an open, assigned conversation that is not a lead")
	case !there || contact.Blocked:
		return reject(BlockedContact, "the contact is blocked or no longer exists")
	case s.Template == "" && team.Greeting == "":
		return reject(NotFound, "neither the step nor team %q has an assignment message template", team.ID)
	case waits:
		s.deferMessage(tx, co, c)
		return nil
	case s.Template == "" && c.Greeted == c.holder():
		return nil
	}
	c.Greeted = c.holder()
	tx.emit(Record{Event: AssignmentMessageDue, Agent: c.Greeted}, &c)
	tx.Conversations.Put(c)
	return nil
}

// templateOf returns the template of an assignment message: that of the rule step that requested
// it, if that published version is still stored, otherwise the team's.
func templateOf(s *State, rec Record, team Team) string {
	if edition, ok := s.Editions.Get(editionKey{rec.Rule, rec.Edition}); ok && rec.Rule != 0 {
		p := newProgram(edition.Body.Steps)
		if at := int(rec.Step); at < len(p) && p[at].step.SendMessage != nil && p[at].step.SendMessage.Template != "" {
			return p[at].step.SendMessage.Template
		}
	}
	return team.Greeting
}
