package fsm

import (
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// A step that has an equivalent command applies that command as the rule, so tagging, closing
// and following each have one implementation. A step that has nothing to change succeeds.

// applyStepCommand applies a command. Rejections with a reason in already mean that there was
// nothing to change, and are ignored.
func (tx *Tx) applyStepCommand(c Command, already ...store.RejectionReason) error {
	_, err := c.apply(tx)
	var r *store.Rejection
	if errors.As(err, &r) && slices.Contains(already, r.Reason) {
		return nil
	}
	return err
}

// requireConversation returns the run's conversation, or a rejection if it has none.
func (exec *ruleExecution) requireConversation(tx *Tx) (store.Conversation, error) {
	c, ok := exec.conversation(tx)
	if !ok {
		return c, store.Reject(store.NotFound, "this step needs a conversation, but the run has only a contact")
	}
	return c, nil
}

// requireContact returns the run's contact, or a rejection if it was erased.
func (exec *ruleExecution) requireContact(tx *Tx) (store.Contact, error) {
	contact, ok := exec.contact(tx)
	if !ok {
		return contact, store.Reject(store.NotFound, "the contact no longer exists")
	}
	return contact, nil
}

// isContactTagStep reports whether the step tags the contact: either explicitly, or by default because
// the run has no conversation.
func isContactTagStep(s *store.TagStep, exec *ruleExecution) bool {
	return s.Of == store.OfTheContact || s.Of == "" && exec.run.Conversation == 0
}

func runAddTagStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.AddTag
	if isContactTagStep(s, exec) {
		contact, err := exec.requireContact(tx)
		if err != nil {
			return err
		}
		return tx.applyStepCommand(PutContactTag{contact.ID, s.Tag})
	}
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(PutTag{c.ID, s.Tag})
}

func runRemoveTagStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.RemoveTag
	if isContactTagStep(s, exec) {
		contact, err := exec.requireContact(tx)
		if err != nil {
			return err
		}
		return tx.applyStepCommand(DeleteContactTag{contact.ID, s.Tag}, store.NotFound)
	}
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(DeleteTag{c.ID, s.Tag}, store.NotFound)
}

func runSetFieldStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.SetField
	contact, err := exec.requireContact(tx)
	if err != nil {
		return err
	}
	return tx.setContactFields(contact, []store.Attribute{{Name: s.Field, Value: s.Value}})
}

// setContactFields sets fields of a contact. An empty value removes the field.
func (tx *Tx) setContactFields(contact store.Contact, fields []store.Attribute) error {
	row := contact
	row.Fields = slices.Clone(contact.Fields)
	for _, field := range fields {
		at := slices.IndexFunc(row.Fields, func(have store.Attribute) bool { return have.Name == field.Name })
		switch {
		case at >= 0 && field.Value == "":
			row.Fields = slices.Delete(row.Fields, at, at+1)
		case at >= 0:
			row.Fields[at].Value = field.Value
		case field.Value != "":
			row.Fields = append(row.Fields, field)
		}
	}
	if len(row.Fields) > store.MaxAttributes {
		return store.Reject(store.ListFull, "contact %q has %d fields, and the limit is %d; remove some first", row.ID, len(contact.Fields), store.MaxAttributes)
	}
	row.Fields = store.NilIfEmpty(row.Fields)
	store.SortAttributes(row.Fields)
	tx.putContact(row, contact)
	return nil
}

func runSetPriorityStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.SetPriority
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if c.PrioritizedSeq > exec.run.StartedSeq && c.Priority != s.Priority {
		return store.Reject(store.DecidedByPerson, "a person changed the priority after the run started")
	}
	return tx.applyStepCommand(PutPriority{c.ID, &s.Priority})
}

func runFollowStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Follow
	contact, err := exec.requireContact(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(FollowContact{contact.ID, s.Agent})
}

func runCloseStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	if tx.tryDiscardSubmission(exec) {
		return nil
	}
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(CloseConversation{c.ID}, store.AlreadyClosed)
}

func runReopenStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(ReopenConversation{c.ID}, store.AlreadyOpen)
}

func runRequeueStep(tx *Tx, exec *ruleExecution, _ store.Instruction) error {
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	tx.useAsFormLead(exec, &c)
	return tx.applyStepCommand(RequeueConversation{Conversation: c.ID}, store.AlreadyWaiting)
}

func runSnoozeStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Snooze
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if c.RuleSnoozes >= MaxRuleSnoozes {
		exec.outcome = OutcomeTooManyRounds
		return nil
	}
	until := time.UnixMilli(tx.NowMs + int64(s.Seconds)*1000).UTC().Format("2006-01-02T15:04:05.000Z07:00")
	return tx.applyStepCommand(SnoozeConversation{c.ID, until, s.WakeOnMessage})
}

func runAddCommentStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.AddComment
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	return tx.applyStepCommand(NoteConversation{Conversation: c.ID, Note: s.Note})
}

// The control flow steps follow.

func runBranchStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Branch
	f := exec.firing()
	facts := f.facts(tx.State)
	f.limitFactsToRule(&facts, exec.run.Rule, exec.run.Version)
	met, _ := s.If.Evaluate(facts)
	exec.nextStep = in.Otherwise
	if met {
		exec.nextStep = in.Then
	}
	return nil
}

func runJumpStep(_ *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Jump
	at, ok := exec.program.IndexOfLabel(s.To)
	if !ok {
		return store.Reject(store.NotFound, "no step has the label %q", s.To)
	}
	exec.nextStep = at
	return nil
}

// runWaitStep does not wait if the schedule is already in the awaited state or has been deleted.
func runWaitStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Wait
	if s.Schedule == "" {
		exec.pending = &store.RunWait{For: store.PendingTime, DueMs: tx.NowMs + int64(s.Seconds)*1000}
		return nil
	}
	handle, open, ok := scheduleStatus(tx.State, s.Schedule)
	switch closes := s.Until == untilClosed; {
	case !ok:
		return store.Reject(store.NotFound, "there is no schedule %q", s.Schedule)
	case closes && open:
		exec.pending = &store.RunWait{For: store.PendingClosed, Schedule: handle}
	case !closes && !open:
		exec.pending = &store.RunWait{For: store.PendingOpened, Schedule: handle}
	}
	return nil
}

const untilClosed = "closed"

// scheduleStatus returns a schedule's handle and whether it is open now. ok is false if it does not
// exist.
func scheduleStatus(s *store.State, id store.ScheduleID) (handle store.ScheduleHandle, open, ok bool) {
	handle, ok = s.ScheduleHandleByID(id)
	return handle, ok && s.IsScheduleOpen(handle), ok
}

// runTriggerRuleStep queues the other rule. It runs after the current run ends or waits, and sees the state at
// that time.
func runTriggerRuleStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.TriggerRule
	rule, ok := tx.Rules.ByID(s.Rule)
	switch {
	case !ok:
		return store.Reject(store.NotFound, "there is no rule %q", s.Rule)
	case rule.State != store.RulePublished || rule.Live == nil || rule.Live.On.On != store.OnRule:
		return store.Reject(store.NotFound, "rule %q is not published, or its trigger is not rule", s.Rule)
	}
	f := exec.firing()
	f.triggerName, f.rule, f.firingCause, f.Seconds = store.OnRule, rule.Handle, firingCause{event: exec.run.Trigger, form: f.form}, 0
	tx.queueFiring(f)
	return nil
}

func runMoveStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Move
	c, err := exec.requireConversation(tx)
	if err != nil {
		return err
	}
	if s.Inbox == "" {
		return tx.applyStepCommand(TransferConversation{Conversation: c.ID, Team: s.Team})
	}
	row, err := tx.findUnclosedConversation(c.ID)
	if err != nil {
		return err
	}
	inbox, ok := tx.Inboxes.ByID(s.Inbox)
	switch {
	case !ok:
		return store.Reject(store.NotFound, "there is no inbox %q", s.Inbox)
	case row.IsStandaloneLead():
		return rejectIfLead(row)
	case row.Inbox != inbox.Handle:
		if err := rejectSecondInboxLead(tx.State, row, inbox.Handle); err != nil {
			return err
		}
		tx.moveToInbox(&row, inbox)
	}
	return nil
}

// moveToInbox moves a conversation to another inbox, and clears its transfer team and reply target.
// The assignee keeps it if they have access to the new inbox and capacity there. An unassigned
// conversation is routed as if it had arrived there, unless it is pending, snoozed, outbound, held
// or left to a rule.
func (tx *Tx) moveToInbox(c *store.Conversation, inbox store.Inbox) {
	tx.subject = c.Handle
	was := c.Assignment
	team, _ := tx.Teams.Get(was.Team)
	tx.removeFromQueue(c, team)
	c.Inbox, c.HomeTeam, c.RepliesTo = inbox.Handle, 0, store.ReplyDestination{}
	if c.Lead {
		tx.setFormInbox(c, inbox.Handle)
	}
	stays := c.Status != store.StatusOpen || slices.Contains([]store.AssignmentState{store.StateOutbound, store.StateHeld}, was.State) || c.AwaitsRule()
	stays = stays || was.State == store.StateExternal
	if was.Assignee != 0 {
		stays = tx.yieldAndCheckAssignee(routeMoved, *c, inbox.Team)
	}
	switch {
	case stays:
		was.Team = inbox.Team
		tx.setAssignment(c, was, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationMoved, PreviousAssignee: was.Assignee, Cause: was.Cause}, store.ConversationMoved)
	case c.Status == store.StatusPending && tx.Has(feature.LeavingBotOpens):
		c.Status = store.StatusOpen
		tx.routeWithoutRules(c, inbox, store.ConversationMoved)
	case c.Status != store.StatusOpen:
		next := store.Assignment{SinceMs: tx.NowMs, Team: inbox.Team}
		if c.Status == store.StatusPending {
			next.State, next.Cause = store.StateManual, store.CausePending
		}
		tx.setAssignment(c, next, store.Decision{Kind: store.DecidedTransfer, Trigger: store.ConversationMoved, PreviousAssignee: was.Assignee, Cause: next.Cause}, store.ConversationMoved)
	default:
		tx.routeWithoutRules(c, inbox, store.ConversationMoved)
	}
}

// runNotifyStep sends the rule's notification. Agents who cannot see the inbox are not notified.
func runNotifyStep(tx *Tx, exec *ruleExecution, in store.Instruction) error {
	s := in.Step.Notify
	c, hasConversation := exec.conversation(tx)
	rec := store.Record{Event: store.RuleNotified, Contact: exec.run.Contact}
	switch {
	case s.Agent != "":
		agent, ok := tx.Agents.ByID(s.Agent)
		if !ok {
			return store.Reject(store.NotFound, "there is no agent %q", s.Agent)
		}
		inbox, _ := tx.Inboxes.Get(tx.State.AccessInboxOf(&c))
		if hasConversation && c.CurrentAssignee() != agent.Handle && !tx.State.MayFollowInInbox(inbox, agent.Handle) {
			return store.Reject(store.NoAccess, "agent %q has no access to inbox %q", agent.ID, inbox.ID)
		}
		rec.Agent = agent.Handle
	case s.Assignee:
		if rec.Agent = c.CurrentAssignee(); rec.Agent == 0 {
			return store.Reject(store.NotFound, "the conversation has no assignee to notify")
		}
	default:
		team, ok := tx.Teams.ByID(s.Supervisors)
		if !ok {
			return store.Reject(store.NotFound, "there is no team %q", s.Supervisors)
		}
		rec.Team = team.Handle
	}
	if !hasConversation {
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
	contact, exists := exec.contact(tx)
	waits := tx.awaitsAssignee(c)
	switch {
	case !waits && (c.CurrentAssignee() == 0 || c.IsStandaloneLead() || c.Status != store.StatusOpen):
		return store.Reject(store.NotFound, "an assignment message needs an open, assigned conversation that is not a lead")
	case !exists || contact.Blocked:
		return store.Reject(store.BlockedContact, "the contact is blocked or no longer exists")
	case s.Template == "" && team.Greeting == "":
		return store.Reject(store.NotFound, "neither the step nor team %q has an assignment message template", team.ID)
	case tx.hasGeneratedRequest(&c):
		return nil
	case waits:
		tx.deferStepMessage(s, exec, c)
		return nil
	case s.Template == "" && c.Greeted == c.CurrentAssignee():
		return nil
	}
	c.Greeted = c.CurrentAssignee()
	tx.emit(store.Record{Event: store.AssignmentMessageDue, Agent: c.Greeted}, &c)
	tx.Conversations.Put(c)
	return nil
}

// assignmentMessageTemplate returns the template of an assignment message: that of the rule step that requested
// it, if that published version is still stored, otherwise the team's.
func assignmentMessageTemplate(s *store.State, rec store.Record, team store.Team) string {
	if version, ok := s.RuleVersions.Get(store.RuleVersionKey{Rule: rec.Rule, Version: rec.Version}); ok && rec.Rule != 0 {
		p := store.NewRuleProgram(version.Body.Steps)
		if at := int(rec.Step); at < len(p) && p[at].Step.SendMessage != nil && p[at].Step.SendMessage.Template != "" {
			return p[at].Step.SendMessage.Template
		}
	}
	return team.Greeting
}
