package simulate

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// Records before feature level 10 do not name their request, and a help desk's requests need its connector.
// This file infers a request from the records that it wrote.

// openingInput returns the input that opens a conversation. row is the conversation as it is today.
func openingInput(now *store.State, rec store.Record, row store.Conversation, id store.ConversationID) func(*replay) {
	inbox, _ := now.Inboxes.Get(rec.Inbox)
	open := fsm.OpenConversation{ID: id, Inbox: inbox.ID, Priority: rec.Routing.Priority, Tags: rec.Tags, Attributes: fieldMap(row.Attributes)}
	open.Excerpt = now.PreviewOf(&row).Opening()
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
	keepOpen, channel := row.KeepOpen, row.Channel
	ticket := rec.Routing.Ticket
	return func(r *replay) {
		customer := r.ensureContact(contact, seq-1)
		open := open
		open.Contact = customer.ID
		switch {
		case lead:
			r.apply(actor, fsm.AssignContact{Contact: customer.ID, Team: team, KeepOpen: keepOpen, MintedID: id})
		case written:
			r.openByMessage(actor, open, customer, channel)
		default:
			r.apply(actor, open)
		}
		if ticket != 0 {
			r.markAsTicket(id, ticket)
		}
	}
}

// markAsTicket keeps escalations from taking a ticket whose replies are not seen.
func (r *replay) markAsTicket(id store.ConversationID, replies store.TicketReplies) {
	if c, found := r.State.Conversations.ByID(id); found {
		fsm.SetTicketReplies(r.State, &c, replies)
		c.SetAttended(r.State.AttendedMs(&c))
		r.State.Conversations.Put(c)
	}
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

// stepIfStatus returns a step of work that only applies to a conversation in one of the statuses.
func stepIfStatus(command func(*replay, store.ConversationID) fsm.Command, statuses ...store.ConversationStatus) trackStep {
	return trackStep{work: true, command: func(r *replay, c store.Conversation) fsm.Command {
		if !slices.Contains(statuses, c.Status) {
			return nil
		}
		return command(r, c.ID)
	}}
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
		return workSteps(fsm.CloseConversation{}, rec.TimeMs)
	case event == store.ConversationReopened:
		return workSteps(fsm.ReopenConversation{}, rec.TimeMs)
	case event == store.ConversationHandedOff:
		return workSteps(fsm.HandOffConversation{}, rec.TimeMs)
	case event == store.ConversationSnoozed:
		return workSteps(fsm.SnoozeConversation{Until: formatTime(rec.UntilMs)}, rec.TimeMs)
	case event == store.LeadWorked:
		return workSteps(fsm.WorkLead{}, rec.TimeMs)
	case event == store.ConversationRead:
		return []trackStep{commandStep(true, func(id store.ConversationID) fsm.Command { return fsm.ReadConversation{Conversation: id} })}
	case event == store.ConversationNoted: // an assignee's note shows that they have seen the request before their time off
		return []trackStep{commandStep(false, func(id store.ConversationID) fsm.Command {
			return fsm.NoteConversation{Conversation: id, Note: "note"}
		})}
	case event == store.ConversationPrioritized:
		return workSteps(fsm.PutPriority{Priority: new(rec.Priority)}, rec.TimeMs)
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

// decisionSteps returns the step for a person's decision, if the record reports one.
func (r *historyReader) decisionSteps(rec *store.Record) []trackStep {
	d, track := rec.Decision, r.open[rec.Conversation]
	if d == nil {
		d = &store.Decision{Trigger: rec.Event} // the decision is an offer, with a record of its own
	}
	agent, team := r.now.Agents.IDOf(d.Assignee), r.now.Teams.IDOf(rec.Team)
	assigned := rec.Event == store.ConversationAssigned && !slices.Contains(d.Notes, store.AssignedByReply)
	var command fsm.Command
	switch {
	case assigned && d.Kind == store.DecidedClaim:
		command = fsm.ClaimConversation{Agent: agent}
	case assigned && d.Kind == store.DecidedManual:
		command = fsm.AssignConversation{Agent: agent}
	case assigned && d.Kind == store.DecidedTransfer:
		command = fsm.AssignConversation{Agent: agent, Team: team}
	case rec.Event == store.ConversationUnassigned && d.Kind == store.DecidedUnassign:
		command = fsm.UnassignConversation{}
	case rec.Event == store.ConversationRequeued && d.Trigger == store.ConversationRequeued:
		command = fsm.RequeueConversation{}
	case rec.Event == store.ConversationTransferred && team == "":
		command = fsm.RemoveFromTeam{}
	case rec.Event == store.ConversationTransferred:
		command = fsm.TransferConversation{Team: team, Reassign: d.Assignee == 0 || d.Assignee != d.PreviousAssignee || d.Turn}
	case rec.Event == store.DecisionUndone:
		return []trackStep{correctionStep(track, rec.Undoes, false)}
	case rec.Event == store.TurnRefunded:
		return []trackStep{correctionStep(track, rec.Refunds, true)}
	default:
		return nil
	}
	return []trackStep{reassignmentStep(command, track.tenure.holder)}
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
		if !rec.Refunds.IsZero() {
			return nil // no command cancels only a refund
		}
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

// readPresence makes an input of a presence change. Heartbeats have no record, so a lease is played
// as the changes that it caused.
func (r *historyReader) readPresence(rec *store.Record) {
	agent, untilMs := r.now.Agents.IDOf(rec.Agent), r.absences[rec.Agent]
	r.absences[rec.Agent] = rec.UntilMs
	put := fsm.PutPresence{Agent: agent, Status: rec.Status.String(), Reason: rec.Reason, Until: formatTime(rec.UntilMs)}
	derived := rec.Reason == fsm.ReasonShift || rec.Actor == timer && rec.PlannedBy == "" && untilMs != 0 && untilMs <= rec.TimeMs
	r.presences[rec.Agent] = &put
	if today, _ := r.now.Agents.Get(rec.Agent); today.Presence.Deputy != 0 {
		if latest, _ := r.now.Records.At(today.LatestPresence); latest.ID == rec.ID {
			put.Deputy = r.now.Agents.IDOf(today.Presence.Deputy)
		}
	}
	paused := rec.PausesAgent()
	r.inputs = append(r.inputs, globalInput{rec.TimeMs, r.order, func(run *replay) {
		if !paused || pausesAgent(run.State, agent) {
			recorded := put
			if run.State.Has(feature.TimeOffStays) {
				recorded.KeepPlans = new(false) // the record shows the result, and not what was asked for
			}
			run.setPresence(system, recorded, derived || paused)
		}
	}})
}

// readDeputy completes an absence with its deputy. Only the decisions that went to a deputy name them.
func (r *historyReader) readDeputy(rec *store.Record) {
	d := rec.Decision
	if d.Kind != store.DecidedDeputy || len(d.Skipped) == 0 {
		return
	}
	absent := d.Skipped[0].Agent
	put, deputy := r.presences[absent], r.now.Agents.IDOf(d.Assignee)
	if put == nil {
		r.deputies[absent] = cmp.Or(r.deputies[absent], d.Assignee)
		return
	}
	if put.Status != rotation.StatusAvailable.String() {
		put.Deputy = cmp.Or(put.Deputy, deputy)
	}
	// The first decision may have gone to the deputy's deputy, so each later one corrects the absence.
	r.inputs = append(r.inputs, globalInput{rec.TimeMs - 1, r.order, func(run *replay) {
		agent, _ := run.State.Agents.ByID(put.Agent)
		if named, ok := run.State.Agents.ByID(deputy); ok && agent.Handle != 0 && agent.Presence.Status != rotation.StatusAvailable {
			agent.Presence.Deputy = named.Handle
			run.State.Agents.Put(agent)
		}
	}})
}

// inferRequest reads the request that a record reports, if any. configured is set once the group has yielded an
// input, because its later changes are consequences.
func (r *historyReader) inferRequest(rec *store.Record, first bool, configured *bool) {
	switch {
	case rec.Conversation != 0:
		r.inferSteps(rec)
	case rec.Event == store.PresenceChanged:
		r.readPresence(rec)
	case r.effects[rec.ID]:
	case isFromRequest(rec) && !*configured:
		if play := r.generalInput(rec, first); play != nil {
			r.inputs, *configured = append(r.inputs, globalInput{rec.TimeMs, r.order, play}), true
		}
	}
}

func (r *historyReader) inferSteps(rec *store.Record) {
	c := r.trackOf(rec)
	switch {
	case rec.Previous != 0:
	case rec.Decision != nil && rec.Decision.Trigger == store.FormSubmitted: // playing the form opens it again
		c.formSeq = rec.Seq
	case isFromRequest(rec):
		row, _ := r.now.ConversationIncludingDeleted(rec.Conversation)
		c.leadOf, c.opening = "", &globalInput{rec.TimeMs, r.order, openingInput(r.now, *rec, row, c.id)}
	}
	if isFromRequest(rec) && !r.effects[rec.ID] && rec.Seq != c.formSeq {
		for _, s := range r.stepsOf(rec) {
			r.addStep(c, s, rec)
		}
	}
	if rec.Decision != nil {
		r.readDeputy(rec)
	}
}

// inferEarlierPresence reads the effects of leases, plans and deputies, which a rebuilt start lacks.
func (r *historyReader) inferEarlierPresence(rec *store.Record) {
	switch {
	case rec.Decision != nil:
		r.readDeputy(rec)
	case rec.Event != store.PresenceChanged:
	case rec.Actor == timer:
		r.readPresence(rec)
	default:
		r.absences[rec.Agent], r.presences[rec.Agent] = rec.UntilMs, &fsm.PutPresence{Agent: r.now.Agents.IDOf(rec.Agent), Status: rec.Status.String()}
	}
}
