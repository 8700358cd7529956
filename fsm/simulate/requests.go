package simulate

import (
	"cmp"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A request is a command that the router has recorded.
type request struct {
	command fsm.Command    // with only its recorded options
	records []store.Record // its own and those of its consequences; never empty
}

func (q request) actor() string { return q.records[0].Actor }

// subject returns the conversation that the command named.
func (q request) subject() store.ConversationHandle {
	if details := q.records[0].Replay; details != nil && details.Subject != 0 {
		return details.Subject
	}
	return q.records[0].Conversation
}

// findRecord returns the first record that matches, or nil.
func (q request) findRecord(matches func(*store.Record) bool) *store.Record {
	for i := range q.records {
		if matches(&q.records[i]) {
			return &q.records[i]
		}
	}
	return nil
}

// findEvent returns the first record with one of the events, or nil.
func (q request) findEvent(events ...store.EventType) *store.Record {
	return q.findRecord(func(rec *store.Record) bool { return slices.Contains(events, rec.Event) })
}

// findOpening returns the first record of the conversation that the request opened, or nil.
func (q request) findOpening() *store.Record {
	return q.findRecord(func(rec *store.Record) bool { return rec.Conversation != 0 && rec.Previous == 0 })
}

func (r *historyReader) addInput(q request, play func(*replay)) {
	r.inputs = append(r.inputs, globalInput{q.records[0].TimeMs, r.order, play})
}

// addRequestStep adds the step for a request about a conversation.
func (r *historyReader) addRequestStep(q request, conversation store.ConversationHandle, s trackStep) {
	if rec := q.findRecord(func(rec *store.Record) bool { return rec.Conversation == conversation }); rec != nil && conversation != 0 {
		r.addStep(r.trackOf(rec), s, &q.records[0])
	}
}

func (r *historyReader) readByInference(request) {
	r.inferring = true
	r.inferred++
}

func (r *historyReader) readOpening(q request) {
	if rec := q.findOpening(); rec != nil {
		options, _ := q.command.(fsm.OpenConversation)
		c, open := r.trackOfOpening(rec)
		open.Status, open.Priority, open.RepliesTo = options.Status, options.Priority, options.RepliesTo
		actor, contact, seq := q.actor(), rec.Contact, rec.Seq
		c.opening = &globalInput{rec.TimeMs, r.order, func(run *replay) {
			open := c.completeOpening(open)
			open.Contact = run.ensureContact(contact, seq-1).ID
			run.apply(actor, open)
		}}
	}
}

// completeOpening adds the values of the stand-in, which are known once the whole period is read.
func (t *conversationTrack) completeOpening(open fsm.OpenConversation) fsm.OpenConversation {
	if t.erased {
		open.Tags, open.Attributes = t.standIn.tags, t.standIn.attributes
	}
	return open
}

// trackOfOpening begins the track of a conversation that a request opened, and returns the fields that
// are common to all ways of opening one.
func (r *historyReader) trackOfOpening(rec *store.Record) (*trackInProgress, fsm.OpenConversation) {
	c := r.trackOf(rec)
	row, _ := r.now.Conversations.Get(rec.Conversation)
	open := fsm.OpenConversation{ID: c.id, Inbox: r.now.Inboxes.IDOf(rec.Inbox), Tags: rec.Tags, Attributes: fieldMap(row.Attributes)}
	open.Excerpt = r.now.PreviewOf(&row).Opening()
	open.Requires = openingRequirement(rec, row.Requires)
	if rec.Routing.State == store.StateOutbound {
		open.Direction = store.Outbound.String()
	}
	c.leadOf = ""
	return c, open
}

// openingRequirement returns what a conversation required when it was opened, or nil. Records omit the steps
// of relaxation, so those come from today's requirement, unless a later request has replaced the skills.
func openingRequirement(opening *store.Record, today store.Requirement) *store.Requirement {
	requires := opening.Routing.Requires
	if requires.IsZero() {
		return nil
	}
	unrelaxed := (&store.Conversation{Requires: today}).EffectiveRequirement()
	if store.IsSameRow(store.Requirement{Skills: unrelaxed.Skills}, store.Requirement{Skills: requires.Skills}) {
		requires.Skills = today.Skills
	}
	return &requires
}

// readWork reads a request that changes a conversation's status or priority.
func (r *historyReader) readWork(q request) {
	for _, step := range workSteps(q.command, q.records[0].TimeMs) {
		if step.kind == stepClose && q.actor() == fsm.InactivityPrincipal {
			step.command = closeInactiveCommand
		}
		r.addRequestStep(q, q.subject(), step)
	}
}

// workSteps returns the step for a change of status or priority that was requested at atMs.
func workSteps(command fsm.Command, atMs int64) []trackStep {
	var step trackStep
	unclosed := []store.ConversationStatus{store.StatusOpen, store.StatusPending, store.StatusSnoozed}
	switch c := command.(type) {
	case fsm.CloseConversation:
		step = trackStep{kind: stepClose, work: true, command: closeCommand}
	case fsm.ReopenConversation:
		step = stepIfStatus(func(_ *replay, id store.ConversationID) fsm.Command { return fsm.ReopenConversation{Conversation: id} }, store.StatusClosed, store.StatusSnoozed, store.StatusPending)
	case fsm.HandOffConversation:
		step = handOffStep(c)
	case fsm.WorkLead:
		step = stepIfStatus(func(_ *replay, id store.ConversationID) fsm.Command { return fsm.WorkLead{Conversation: id} }, unclosed...)
	case fsm.PutPriority:
		step = stepIfStatus(func(_ *replay, id store.ConversationID) fsm.Command {
			return fsm.PutPriority{Conversation: id, Priority: c.Priority}
		}, unclosed...)
	case fsm.SnoozeConversation:
		until, _ := time.Parse(time.RFC3339, c.Until)
		step = stepIfStatus(func(r *replay, id store.ConversationID) fsm.Command {
			return fsm.SnoozeConversation{Conversation: id, Until: formatTime(r.NowMs + until.UnixMilli() - atMs), WakeOnMessage: c.WakeOnMessage}
		}, store.StatusOpen, store.StatusSnoozed)
	default:
		return nil
	}
	return []trackStep{step}
}

// handOffStep repeats a handoff if the conversation still allows one.
func handOffStep(recorded fsm.HandOffConversation) trackStep {
	return trackStep{work: true, command: func(r *replay, c store.Conversation) fsm.Command {
		if !fsm.CanHandOff(r.State, &c) {
			return nil
		}
		return fsm.HandOffConversation{Conversation: c.ID, Requires: recorded.Requires, RequiresNothing: recorded.RequiresNothing}
	}}
}

// readStepOfEvent reads a request that its event describes completely.
func (r *historyReader) readStepOfEvent(q request) {
	rec := q.findEvent(store.ConversationRead, store.ConversationNoted, store.ConversationTagged, store.ConversationUntagged)
	if rec == nil {
		return
	}
	steps := r.stepsOf(rec)
	changesTags := rec.Event == store.ConversationTagged || rec.Event == store.ConversationUntagged
	if track := r.trackOf(rec); track.erased && changesTags {
		steps = []trackStep{track.standIn.tagStep(rec.Event == store.ConversationTagged)}
	}
	for _, step := range steps {
		r.addRequestStep(q, rec.Conversation, step)
	}
}

func (r *historyReader) readReassignment(q request) {
	if rec := q.findRecord(func(rec *store.Record) bool { return rec.Conversation == q.subject() }); rec != nil {
		r.addRequestStep(q, rec.Conversation, reassignmentStep(q.command, r.trackOf(rec).tenure.holder))
	}
}

// reassignmentStep returns the step for a person's decision. A transfer is about the conversation's subject, so it
// is always made. The others respond to one assignee, and are only made while the conversation has the same one.
func reassignmentStep(command fsm.Command, holder store.AgentID) trackStep {
	return trackStep{kind: stepDecision, work: true, command: func(run *replay, c store.Conversation) fsm.Command {
		var decision string
		if id := run.State.LastDecision(c); !id.IsZero() {
			decision = id.String()
		}
		addressed, always := addressReassignment(command, c.ID, decision)
		if c.Status == store.StatusClosed || !always && run.State.Agents.IDOf(c.Assignment.Assignee) != holder {
			return nil
		}
		return addressed
	}}
}

// addressReassignment completes a recorded command. Callers who are not people must name the decision that they replace.
func addressReassignment(command fsm.Command, id store.ConversationID, decision string) (_ fsm.Command, isTransfer bool) {
	switch c := command.(type) {
	case fsm.AssignConversation:
		c.Conversation, c.IfDecision = id, decision
		return c, false
	case fsm.ClaimConversation:
		c.Conversation = id
		return c, false
	case fsm.UnassignConversation:
		return fsm.UnassignConversation{Conversation: id, IfDecision: decision}, false
	case fsm.RequeueConversation:
		return fsm.RequeueConversation{Conversation: id, IfDecision: decision, Requires: c.Requires, RequiresNothing: c.RequiresNothing}, false
	case fsm.TransferConversation:
		c.Conversation, c.IfDecision = id, decision
		return c, true
	default:
		return fsm.RemoveFromTeam{Conversation: id, IfDecision: decision}, true
	}
}

func (r *historyReader) readCorrection(q request) {
	_, isRefund := q.command.(fsm.RefundDecision)
	if rec := q.findRecord(func(rec *store.Record) bool {
		return isRefund && !rec.Refunds.IsZero() || !isRefund && !rec.Undoes.IsZero()
	}); rec != nil {
		r.addRequestStep(q, rec.Conversation, correctionStep(r.trackOf(rec), cmp.Or(rec.Undoes, rec.Refunds), isRefund))
	}
}

// correctionStep returns the step that undoes or refunds a decision. A run gives its decisions other ids, so one
// that was made during the period is identified by its place among the conversation's decisions, or its turns.
func correctionStep(track *trackInProgress, id store.RecordID, isRefund bool) trackStep {
	place, holder := slices.Index(track.decisions.ids(isRefund), id), track.tenure.holder
	return trackStep{kind: stepDecision, work: true, command: func(run *replay, c store.Conversation) fsm.Command {
		simulated := id
		if ids := run.players.byHandle[c.Handle].decisions.ids(isRefund); place >= len(ids) {
			return nil
		} else if place >= 0 {
			simulated = ids[place]
		}
		switch {
		case isRefund:
			return fsm.RefundDecision{Decision: simulated.String()}
		case run.State.Agents.IDOf(c.Assignment.Assignee) != holder:
			return nil
		default:
			return fsm.UndoDecision{Decision: simulated.String()}
		}
	}}
}

// decisionIDs lists a conversation's decisions since the start.
type decisionIDs struct{ all, turns []store.RecordID }

func (d *decisionIDs) add(rec *store.Record) {
	if d.all = append(d.all, rec.ID); rec.Decision.Turn {
		d.turns = append(d.turns, rec.ID)
	}
}

func (d *decisionIDs) ids(onlyTurns bool) []store.RecordID {
	if onlyTurns {
		return d.turns
	}
	return d.all
}

// readEndOfRun reads a request to end a rule's run, which is identified by its rule and its subject.
func (r *historyReader) readEndOfRun(q request) {
	rec := q.findEvent(store.RuleRan)
	if rec == nil {
		return
	}
	rule, contact := r.now.Rules.IDOf(rec.Rule), r.now.Contacts.IDOf(rec.Contact)
	end := func(s *store.State, conversation store.ConversationHandle, contact store.ContactHandle) fsm.Command {
		for run := range s.Runs.OfSubject(conversation, contact) {
			if s.Rules.IDOf(run.Rule) == rule {
				return fsm.EndRun{Run: run.Handle}
			}
		}
		return nil
	}
	if rec.Conversation != 0 {
		r.addRequestStep(q, rec.Conversation, trackStep{command: func(run *replay, c store.Conversation) fsm.Command { return end(run.State, c.Handle, 0) }})
		return
	}
	actor := q.actor()
	r.addInput(q, func(run *replay) {
		row, _ := run.State.Contacts.ByID(contact)
		if command := end(run.State, 0, row.Handle); command != nil {
			run.repeat(actor, command)
		}
	})
}
