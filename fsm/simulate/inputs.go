package simulate

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The history holds events, not requests. This file infers the request from the records that it wrote.

// openingInput returns the input that opens a conversation. row is the conversation as it is today.
func openingInput(now *store.State, rec store.Record, row store.Conversation, id store.ConversationID) func(*replay) {
	inbox, _ := now.Inboxes.Get(rec.Inbox)
	open := fsm.OpenConversation{ID: id, Inbox: inbox.ID, Priority: rec.Routing.Priority, Tags: rec.Tags, Attributes: fieldMap(row.Attributes)}
	if requires := rec.Routing.Requires; !requires.IsZero() {
		requires.Skills = row.Requires.Skills // events omit the steps of relaxation
		open.Requires = &requires
	}
	switch {
	case rec.Routing.State == store.StateOutbound:
		open.Direction = store.Outbound.String()
		if to := row.RepliesTo; to != (store.ReplyDestination{}) {
			open.RepliesTo = &fsm.ReplyDesk{Team: now.Teams.IDOf(to.Team), Inbox: now.Inboxes.IDOf(to.Inbox)}
		}
	case rec.Routing.Status == store.StatusPending && (rec.Decision == nil || rec.Decision.Kind != store.DecidedBot):
		open.Status = store.StatusPending.String()
	case rec.Routing.Status == store.StatusOpen && inbox.Rules.Bot != 0 && rec.MessageID == "":
		open.Status = store.StatusOpen.String()
	}
	contact, seq, actor, written, lead, team := rec.Contact, rec.Seq, rec.Actor, rec.MessageID != "", rec.Routing.Lead, now.Teams.IDOf(rec.Team)
	keepOpen := row.KeepOpen
	return func(r *replay) {
		customer := r.ensureContact(contact, seq-1)
		open := open
		open.Contact = customer.ID
		switch {
		case lead:
			r.apply(actor, fsm.AssignContact{Contact: customer.ID, Team: team, KeepOpen: keepOpen, MintedID: id})
		case written:
			r.openByMessage(actor, open, customer)
		default:
			r.apply(actor, open)
		}
	}
}

// openByMessage opens a conversation with the customer's message.
func (r *replay) openByMessage(actor string, open fsm.OpenConversation, customer store.Contact) {
	s := r.State
	inbox, _ := s.Inboxes.ByID(open.Inbox)
	latest, found := s.Conversations.LatestInInbox(customer.Handle, inbox.Handle)
	if !found || !fsm.ConversationAcceptsMessage(inbox, &latest, r.NowMs) {
		r.apply(actor, fsm.ReceiveMessage{Inbox: open.Inbox, ID: r.newMessageID(), From: senderOf(customer), Tags: open.Tags, Requires: open.Requires,
			Attributes: open.Attributes, MintedContact: customer.ID, MintedID: open.ID})
		return
	}
	// The message would join an earlier conversation that lasts longer here. Both keep their own work.
	r.apply(actor, open)
	if c, opened := s.Conversations.ByID(open.ID); opened {
		r.apply(actor, messageCommand(store.Inbound, false)(r, c))
	}
}

func senderOf(c store.Contact) store.Sender {
	from := store.Sender{Address: c.Addresses[0], Normal: c.Addresses[0]}
	if len(c.NormalizedAddresses) > 0 {
		from.Normal = c.NormalizedAddresses[0]
	}
	return from
}

func fieldMap(list []store.Attribute) map[string]string {
	if len(list) == 0 {
		return nil
	}
	fields := make(map[string]string, len(list))
	for _, a := range list {
		fields[a.Name] = a.Value
	}
	return fields
}

// commandStep returns a step that sends a command about the conversation.
func commandStep(work bool, command func(store.ConversationID) fsm.Command) trackStep {
	return trackStep{work: work, command: func(_ *replay, c store.Conversation) fsm.Command { return command(c.ID) }}
}

// stepsIfStatus returns a step of work that only applies to a conversation in one of the statuses.
func stepsIfStatus(command func(*replay, store.ConversationID) fsm.Command, statuses ...store.ConversationStatus) []trackStep {
	return []trackStep{{work: true, command: func(r *replay, c store.Conversation) fsm.Command {
		if !slices.Contains(statuses, c.Status) {
			return nil
		}
		return command(r, c.ID)
	}}}
}

// stepsOf returns the requests that a record about a conversation reports. Most records are
// consequences, and report none.
func (r *historyReader) stepsOf(rec *store.Record) []trackStep {
	switch event := rec.Event; {
	case event == store.MessageReceived, rec.MessageID != "" && event == store.ConversationReopened:
		return []trackStep{{kind: stepMessage, command: messageCommand(store.Inbound, rec.Automatic)}}
	case event == store.MessageSent:
		return []trackStep{{kind: stepReply, work: !rec.Automatic, command: messageCommand(store.Outbound, rec.Automatic)}}
	case event == store.ConversationIsClosed:
		return []trackStep{{kind: stepClose, work: true, command: closeCommand}}
	case event == store.ConversationReopened:
		return stepsIfStatus(func(_ *replay, id store.ConversationID) fsm.Command { return fsm.ReopenConversation{Conversation: id} }, store.StatusClosed, store.StatusSnoozed)
	case event == store.ConversationHandedOff:
		return stepsIfStatus(func(_ *replay, id store.ConversationID) fsm.Command { return fsm.HandOffConversation{Conversation: id} }, store.StatusPending)
	case event == store.ConversationSnoozed:
		lastsMs := rec.UntilMs - rec.TimeMs
		return stepsIfStatus(func(r *replay, id store.ConversationID) fsm.Command {
			return fsm.SnoozeConversation{Conversation: id, Until: formatTime(r.NowMs + lastsMs)}
		}, store.StatusOpen, store.StatusSnoozed)
	case event == store.LeadWorked:
		return stepsIfStatus(func(_ *replay, id store.ConversationID) fsm.Command { return fsm.WorkLead{Conversation: id} }, store.StatusOpen)
	case event == store.ConversationRead:
		return []trackStep{commandStep(true, func(id store.ConversationID) fsm.Command { return fsm.ReadConversation{Conversation: id} })}
	case event == store.ConversationPrioritized:
		priority := rec.Priority
		return stepsIfStatus(func(_ *replay, id store.ConversationID) fsm.Command {
			return fsm.PutPriority{Conversation: id, Priority: &priority}
		}, store.StatusOpen, store.StatusPending, store.StatusSnoozed)
	case event == store.ConversationTagged, event == store.ConversationUntagged:
		return tagSteps(rec)
	default:
		return r.decisionSteps(rec)
	}
}

func tagSteps(rec *store.Record) (steps []trackStep) {
	added := rec.Event == store.ConversationTagged
	for _, tag := range rec.Tags {
		steps = append(steps, trackStep{command: func(_ *replay, c store.Conversation) fsm.Command {
			switch {
			case added == slices.Contains(c.Tags, tag):
				return nil
			case added:
				return fsm.PutTag{Conversation: c.ID, Tag: tag}
			default:
				return fsm.DeleteTag{Conversation: c.ID, Tag: tag}
			}
		}})
	}
	return steps
}

// decisionSteps returns the step for a person's decision. A transfer is about the conversation's
// subject, so it is always made. The others respond to one assignee, and are only made while the
// conversation has the same one.
func (r *historyReader) decisionSteps(rec *store.Record) []trackStep {
	holder, refund := r.open[rec.Conversation].tenure.holder, rec.Event == store.TurnRefunded
	command, always := decisionCommand(r.now, rec)
	if command == nil {
		return nil
	}
	return []trackStep{{kind: stepDecision, work: true, command: func(run *replay, c store.Conversation) fsm.Command {
		if c.Status == store.StatusClosed && !refund || !always && run.State.Agents.IDOf(c.Assignment.Assignee) != holder {
			return nil
		}
		return command(run, c)
	}}}
}

func decisionCommand(now *store.State, rec *store.Record) (command func(*replay, store.Conversation) fsm.Command, always bool) {
	d := rec.Decision
	if d == nil {
		d = &store.Decision{Trigger: rec.Event} // the decision is an offer, with a record of its own
	}
	agent, team := now.Agents.IDOf(d.Assignee), now.Teams.IDOf(rec.Team)
	switch {
	case rec.Event == store.ConversationAssigned && !slices.Contains(d.Notes, store.HasAnswered) &&
		(d.Kind == store.DecidedClaim || d.Kind == store.DecidedManual || d.Kind == store.DecidedTransfer):
		return assignCommand(d.Kind, agent, team), false
	case rec.Event == store.ConversationUnassigned && d.Kind == store.DecidedUnassign:
		return func(_ *replay, c store.Conversation) fsm.Command { return fsm.UnassignConversation{Conversation: c.ID} }, false
	case rec.Event == store.ConversationRequeued && d.Trigger == store.ConversationRequeued:
		return func(_ *replay, c store.Conversation) fsm.Command { return fsm.RequeueConversation{Conversation: c.ID} }, false
	case rec.Event == store.ConversationTransferred && team == "":
		return func(_ *replay, c store.Conversation) fsm.Command { return fsm.RemoveFromTeam{Conversation: c.ID} }, true
	case rec.Event == store.ConversationTransferred:
		reassign := d.Assignee == 0 || d.Assignee != d.PreviousAssignee
		return func(_ *replay, c store.Conversation) fsm.Command {
			return fsm.TransferConversation{Conversation: c.ID, Team: team, Reassign: reassign}
		}, true
	case rec.Event == store.DecisionUndone:
		return func(r *replay, c store.Conversation) fsm.Command {
			return fsm.UndoDecision{Decision: newestDecision(r.State, c, false)}
		}, false
	case rec.Event == store.TurnRefunded:
		return func(r *replay, c store.Conversation) fsm.Command {
			return fsm.RefundDecision{Decision: newestDecision(r.State, c, true), Reason: "spam"}
		}, true
	default:
		return nil, false
	}
}

func assignCommand(kind store.DecisionKind, agent store.AgentID, team store.TeamID) func(*replay, store.Conversation) fsm.Command {
	if kind != store.DecidedTransfer {
		team = ""
	}
	return func(r *replay, c store.Conversation) fsm.Command {
		switch _, exists := r.State.Agents.ByID(agent); {
		case !exists:
			return nil
		case kind == store.DecidedClaim:
			return fsm.ClaimConversation{Conversation: c.ID, Agent: agent}
		default:
			return fsm.AssignConversation{Conversation: c.ID, Agent: agent, Team: team}
		}
	}
}

// newestDecision returns the id of a conversation's newest decision, or of the newest that used a turn.
func newestDecision(s *store.State, c store.Conversation, turn bool) string {
	for rec := range s.ConversationHistory(c) {
		if rec.Decision != nil && (rec.Decision.Turn || !turn) {
			return rec.ID.String()
		}
	}
	return ""
}

// generalInput returns the input for a record about no conversation, or nil. first means that it is
// the first record of its request.
func (r *historyReader) generalInput(rec *store.Record, first bool) func(*replay) {
	now := r.now
	agent, team := now.Agents.IDOf(rec.Agent), now.Teams.IDOf(rec.Team)
	send := func(c fsm.Command) func(*replay) { return func(run *replay) { run.tryApply(system, c) } }
	switch rec.Event {
	case store.SkipPlanned:
		skip := fsm.SkipTurn{Team: team, Agent: agent}
		if rec.Turns > 0 {
			skip.Turns = new(uint32(rec.Turns))
		}
		return send(skip)
	case store.TurnsCredited:
		return send(fsm.CreditTurns{Team: team, Agent: agent, Turns: new(uint32(rec.Turns))})
	case store.CreditCancelled:
		return send(fsm.CancelCredits{Team: team, Agent: agent})
	case store.WrapUpEnded:
		return send(fsm.EndWrapUp{Agent: agent})
	case store.AgentRedistributed:
		return send(r.redistributionCommand(rec))
	case store.SkipCancelled:
		return send(fsm.UnskipTurn{Team: team, Agent: agent})
	case store.RotationResorted:
		return send(fsm.ResortRotation{Team: team})
	case store.ClusterUpgraded:
		return send(fsm.RaiseSemantics{To: now.FeatureLevel})
	case store.AgentReleased:
		return send(fsm.ReleaseAgent{Agent: agent, To: requeueMode(now, rec, store.AgentReleased)})
	case store.FormSubmitted, store.ContactChanged, store.ContactMerged, store.ContactQualified:
		if !first {
			return nil
		}
		return r.contactInput(*rec)
	default:
		return r.configurationInput(rec)
	}
}

// requeueMode returns what a request did with an agent's conversations: requeue or keep.
func requeueMode(now *store.State, request *store.Record, trigger store.EventType) string {
	for rec := range now.Records.From(request.ID) {
		if rec.ID.Index != request.ID.Index {
			break
		}
		if rec.Event == trigger && rec.Conversation != 0 || rec.Decision != nil && rec.Decision.Trigger == trigger && rec.Decision.PreviousAssignee != 0 {
			return "requeue"
		}
	}
	return "keep"
}
