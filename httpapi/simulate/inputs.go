package simulate

import (
	"slices"

	"github.com/rondohq/rondo/fsm"
)

// The history holds events, not requests. This file infers the request from the records that it wrote.

// openingOf returns the input that opens a conversation. row is the conversation as it is today.
func openingOf(now *fsm.State, rec fsm.Record, row fsm.Conversation, id fsm.ConversationID) func(*run) {
	inbox, _ := now.Inboxes.Get(rec.Inbox)
	open := fsm.OpenConversation{ID: id, Inbox: inbox.ID, Priority: rec.Routing.Priority, Tags: rec.Tags, Attributes: fieldMap(row.Attributes)}
	if requires := rec.Routing.Requires; !requires.IsZero() {
		requires.Skills = row.Requires.Skills // events omit the steps of relaxation
		open.Requires = &requires
	}
	switch {
	case rec.Routing.State == fsm.StateOutbound:
		open.Direction = fsm.Outbound.String()
		if to := row.RepliesTo; to != (fsm.ReplyTarget{}) {
			open.RepliesTo = &fsm.ReplyDesk{Team: now.Teams.IDOf(to.Team), Inbox: now.Inboxes.IDOf(to.Inbox)}
		}
	case rec.Routing.Status == fsm.StatusPending && (rec.Decision == nil || rec.Decision.Kind != fsm.DecidedBot):
		open.Status = fsm.StatusPending.String()
	case rec.Routing.Status == fsm.StatusOpen && inbox.Rules.Bot != 0 && rec.MessageID == "":
		open.Status = fsm.StatusOpen.String()
	}
	contact, seq, actor, written, lead, team := rec.Contact, rec.Seq, rec.Actor, rec.MessageID != "", rec.Routing.Lead, now.Teams.IDOf(rec.Team)
	keepOpen := row.KeepOpen
	return func(r *run) {
		customer := r.contact(contact, seq-1)
		open := open
		open.Contact = customer.ID
		switch {
		case lead:
			r.apply(actor, fsm.AssignContact{Contact: customer.ID, Team: team, KeepOpen: keepOpen, MintedID: id})
		case written:
			openByMessage(r, actor, open, customer)
		default:
			r.apply(actor, open)
		}
	}
}

// openByMessage opens a conversation with the customer's message.
func openByMessage(r *run, actor string, open fsm.OpenConversation, customer fsm.Contact) {
	s := r.State
	inbox, _ := s.Inboxes.ByID(open.Inbox)
	latest, found := s.Conversations.LatestOf(customer.Handle, inbox.Handle)
	if !found || latest.Status == fsm.StatusClosed && r.NowMs-latest.ClosedMs > fsm.ReopenWithinMs {
		r.apply(actor, fsm.ReceiveMessage{Inbox: open.Inbox, ID: r.mint(), From: senderOf(customer), Tags: open.Tags, Requires: open.Requires,
			Attributes: open.Attributes, MintedContact: customer.ID, MintedID: open.ID})
		return
	}
	// The message would join an earlier conversation that lasts longer here. Both keep their own work.
	r.apply(actor, open)
	if c, opened := s.Conversations.ByID(open.ID); opened {
		r.apply(actor, messageCommand(fsm.Inbound, false)(r, c))
	}
}

func senderOf(c fsm.Contact) fsm.Sender {
	from := fsm.Sender{Address: c.Addresses[0], Normal: c.Addresses[0]}
	if len(c.Normals) > 0 {
		from.Normal = c.Normals[0]
	}
	return from
}

func fieldMap(list []fsm.Attribute) map[string]string {
	if len(list) == 0 {
		return nil
	}
	fields := make(map[string]string, len(list))
	for _, a := range list {
		fields[a.Name] = a.Value
	}
	return fields
}

// on returns a step that sends a command about the conversation.
func on(work bool, command func(fsm.ConversationID) fsm.Command) step {
	return step{work: work, command: func(_ *run, c fsm.Conversation) fsm.Command { return command(c.ID) }}
}

// when returns a step of work that only applies to a conversation in one of the statuses.
func when(command func(*run, fsm.ConversationID) fsm.Command, statuses ...fsm.ConversationStatus) []step {
	return []step{{work: true, command: func(r *run, c fsm.Conversation) fsm.Command {
		if !slices.Contains(statuses, c.Status) {
			return nil
		}
		return command(r, c.ID)
	}}}
}

// stepsOf returns the requests that a record about a conversation reports. Most records are
// consequences, and report none.
func stepsOf(r *reader, rec *fsm.Record) []step {
	switch event := rec.Event; {
	case event == fsm.MessageReceived, rec.MessageID != "" && event == fsm.ConversationReopened:
		return []step{{kind: stepMessage, command: messageCommand(fsm.Inbound, rec.Automatic)}}
	case event == fsm.MessageSent:
		return []step{{kind: stepReply, work: !rec.Automatic, command: messageCommand(fsm.Outbound, rec.Automatic)}}
	case event == fsm.ConversationIsClosed:
		return []step{{kind: stepClose, work: true, command: closeCommand}}
	case event == fsm.ConversationReopened:
		return when(func(_ *run, id fsm.ConversationID) fsm.Command { return fsm.ReopenConversation{Conversation: id} }, fsm.StatusClosed, fsm.StatusSnoozed)
	case event == fsm.ConversationHandedOff:
		return when(func(_ *run, id fsm.ConversationID) fsm.Command { return fsm.HandOffConversation{Conversation: id} }, fsm.StatusPending)
	case event == fsm.ConversationSnoozed:
		lastsMs := rec.UntilMs - rec.TimeMs
		return when(func(r *run, id fsm.ConversationID) fsm.Command {
			return fsm.SnoozeConversation{Conversation: id, Until: timeText(r.NowMs + lastsMs)}
		}, fsm.StatusOpen, fsm.StatusSnoozed)
	case event == fsm.LeadWorked:
		return when(func(_ *run, id fsm.ConversationID) fsm.Command { return fsm.WorkLead{Conversation: id} }, fsm.StatusOpen)
	case event == fsm.ConversationRead:
		return []step{on(true, func(id fsm.ConversationID) fsm.Command { return fsm.ReadConversation{Conversation: id} })}
	case event == fsm.ConversationPrioritized:
		priority := rec.Priority
		return when(func(_ *run, id fsm.ConversationID) fsm.Command {
			return fsm.PutPriority{Conversation: id, Priority: &priority}
		}, fsm.StatusOpen, fsm.StatusPending, fsm.StatusSnoozed)
	case event == fsm.ConversationTagged, event == fsm.ConversationUntagged:
		return tagSteps(rec)
	default:
		return decisionSteps(r, rec)
	}
}

func tagSteps(rec *fsm.Record) (steps []step) {
	added := rec.Event == fsm.ConversationTagged
	for _, tag := range rec.Tags {
		steps = append(steps, step{command: func(_ *run, c fsm.Conversation) fsm.Command {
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
func decisionSteps(r *reader, rec *fsm.Record) []step {
	holder, refund := r.open[rec.Conversation].tenure.holder, rec.Event == fsm.TurnRefunded
	command, always := decisionCommand(r.now, rec)
	if command == nil {
		return nil
	}
	return []step{{kind: stepDecision, work: true, command: func(run *run, c fsm.Conversation) fsm.Command {
		if c.Status == fsm.StatusClosed && !refund || !always && run.State.Agents.IDOf(c.Assignment.Assignee) != holder {
			return nil
		}
		return command(run, c)
	}}}
}

func decisionCommand(now *fsm.State, rec *fsm.Record) (command func(*run, fsm.Conversation) fsm.Command, always bool) {
	d := rec.Decision
	if d == nil {
		d = &fsm.Decision{Trigger: rec.Event} // the decision is an offer, with a record of its own
	}
	agent, team := now.Agents.IDOf(d.Assignee), now.Teams.IDOf(rec.Team)
	switch {
	case rec.Event == fsm.ConversationAssigned && !slices.Contains(d.Notes, fsm.HasAnswered) &&
		(d.Kind == fsm.DecidedClaim || d.Kind == fsm.DecidedManual || d.Kind == fsm.DecidedTransfer):
		return assignCommand(d.Kind, agent, team), false
	case rec.Event == fsm.ConversationUnassigned && d.Kind == fsm.DecidedUnassign:
		return func(_ *run, c fsm.Conversation) fsm.Command { return fsm.UnassignConversation{Conversation: c.ID} }, false
	case rec.Event == fsm.ConversationRequeued && d.Trigger == fsm.ConversationRequeued:
		return func(_ *run, c fsm.Conversation) fsm.Command { return fsm.RequeueConversation{Conversation: c.ID} }, false
	case rec.Event == fsm.ConversationTransferred && team == "":
		return func(_ *run, c fsm.Conversation) fsm.Command { return fsm.RemoveFromTeam{Conversation: c.ID} }, true
	case rec.Event == fsm.ConversationTransferred:
		reassign := d.Assignee == 0 || d.Assignee != d.Before
		return func(_ *run, c fsm.Conversation) fsm.Command {
			return fsm.TransferConversation{Conversation: c.ID, Team: team, Reassign: reassign}
		}, true
	case rec.Event == fsm.DecisionUndone:
		return func(r *run, c fsm.Conversation) fsm.Command {
			return fsm.UndoDecision{Decision: newestDecision(r.State, c, false)}
		}, false
	case rec.Event == fsm.TurnRefunded:
		return func(r *run, c fsm.Conversation) fsm.Command {
			return fsm.RefundDecision{Decision: newestDecision(r.State, c, true), Reason: "spam"}
		}, true
	default:
		return nil, false
	}
}

func assignCommand(kind fsm.DecisionKind, agent fsm.AgentID, team fsm.TeamID) func(*run, fsm.Conversation) fsm.Command {
	if kind != fsm.DecidedTransfer {
		team = ""
	}
	return func(r *run, c fsm.Conversation) fsm.Command {
		switch _, exists := r.State.Agents.ByID(agent); {
		case !exists:
			return nil
		case kind == fsm.DecidedClaim:
			return fsm.ClaimConversation{Conversation: c.ID, Agent: agent}
		default:
			return fsm.AssignConversation{Conversation: c.ID, Agent: agent, Team: team}
		}
	}
}

// newestDecision returns the id of a conversation's newest decision, or of the newest that used a turn.
func newestDecision(s *fsm.State, c fsm.Conversation, turn bool) string {
	for rec := range s.History(c) {
		if rec.Decision != nil && (rec.Decision.Turn || !turn) {
			return rec.ID.String()
		}
	}
	return ""
}

// generalInput returns the input for a record about no conversation, or nil. first means that it is
// the first record of its request.
func generalInput(r *reader, rec *fsm.Record, first bool) func(*run) {
	now := r.now
	agent, team := now.Agents.IDOf(rec.Agent), now.Teams.IDOf(rec.Team)
	send := func(c fsm.Command) func(*run) { return func(run *run) { run.attempt(system, c) } }
	switch rec.Event {
	case fsm.SkipPlanned:
		skip := fsm.SkipTurn{Team: team, Agent: agent}
		if rec.Turns > 0 {
			skip.Turns = new(uint32(rec.Turns))
		}
		return send(skip)
	case fsm.TurnsCredited:
		return send(fsm.CreditTurns{Team: team, Agent: agent, Turns: new(uint32(rec.Turns))})
	case fsm.CreditCancelled:
		return send(fsm.CancelCredits{Team: team, Agent: agent})
	case fsm.WrapUpEnded:
		return send(fsm.EndWrapUp{Agent: agent})
	case fsm.AgentRedistributed:
		return send(redistributionOf(r, rec))
	case fsm.SkipCancelled:
		return send(fsm.UnskipTurn{Team: team, Agent: agent})
	case fsm.RotationResorted:
		return send(fsm.ResortRotation{Team: team})
	case fsm.ClusterUpgraded:
		return send(fsm.RaiseSemantics{To: now.Semantics})
	case fsm.AgentReleased:
		return send(fsm.ReleaseAgent{Agent: agent, To: handedBack(now, rec, fsm.AgentReleased)})
	case fsm.FormSubmitted, fsm.ContactChanged, fsm.ContactMerged, fsm.ContactQualified:
		if !first {
			return nil
		}
		return contactInput(r, *rec)
	default:
		return configurationInput(r, rec)
	}
}

// handedBack returns what a request did with an agent's conversations: requeue or keep.
func handedBack(now *fsm.State, request *fsm.Record, trigger fsm.Event) string {
	for rec := range now.Records.From(request.ID) {
		if rec.ID.Index != request.ID.Index {
			break
		}
		if rec.Event == trigger && rec.Conversation != 0 || rec.Decision != nil && rec.Decision.Trigger == trigger && rec.Decision.Before != 0 {
			return "requeue"
		}
	}
	return "keep"
}
