package simulate_test

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// drawRequest returns a request and its actor. Some are rejected, as real ones are.
func (d *randomDesk) drawRequest() (actor string, c fsm.Command) {
	me := d.agent()
	person := anyOf(d, "agent:"+string(me), "agent:"+string(me), "agent:boss", "system:crm")
	switch roll := d.random.IntN(100); {
	case roll < 22:
		return "connector:web", d.drawArrival()
	case roll < 52:
		return "agent:" + string(me), d.drawWork(me)
	case roll < 66:
		return person, d.drawIntervention(me)
	case roll < 78:
		return person, d.drawPresence(me)
	case roll < 85:
		return person, d.drawContactRequest(me)
	case roll < 87:
		return "system:node", d.drawRunRequest()
	case roll < 95:
		return person, d.drawMembership(me)
	default:
		return "system:crm", d.drawConfiguration()
	}
}

func (d *randomDesk) drawArrival() fsm.Command {
	id, inbox, contact := d.newID(), d.inbox(), d.contact()
	from, minted := senderOf(contact), store.ConversationID(id)
	if _, taken := d.state.Contacts.ByIDIncludingRemoved(contact); taken || slices.Contains(d.mintedInEntry, contact) {
		contact = store.ContactID(id)
	}
	d.mintedInEntry = append(d.mintedInEntry, contact)
	tags := sometimes(d, anyOf(d, []string{"vip"}, []string{"vip"}, []string{"spam"}, nil))
	requires := sometimes(d, anyOf(d, &store.Requirement{Language: "de-AT"}, &store.Requirement{Not: []store.AgentID{"a"}},
		&store.Requirement{Skills: []store.SkillNeed{{Skill: "law", Level: 3, Relax: []store.RelaxStep{{AfterSeconds: 20, Level: 1}}}}}))
	switch d.random.IntN(12) {
	case 0, 1, 2, 3:
		return fsm.OpenConversation{ID: minted, Inbox: inbox, From: &from, MintedContact: contact, Priority: sometimes(d, anyOf[uint8](d, 3, 7)), Tags: tags,
			Requires: requires, Status: sometimes(d, sometimes(d, anyOf(d, "open", "pending"))), Attributes: sometimes(d, map[string]string{"topic": "refund"})}
	case 4:
		return anyOf[fsm.Command](d, fsm.ReceiveMessage{Inbox: inbox, ID: id, Direction: "outbound", To: &from, Tags: tags, MintedContact: contact, MintedID: minted},
			fsm.OpenConversation{ID: minted, Inbox: inbox, From: &from, MintedContact: contact, Direction: "outbound", RepliesTo: &fsm.ReplyDesk{Team: d.team()}})
	case 5:
		return fsm.SubmitForm{
			Inbox: inbox, ID: id, Form: anyOf(d, "demo", "demo", "news"), From: from, MintedContact: contact,
			Fields: map[string]string{"plan": anyOf(d, "", "free", "gold")}, Answers: []store.Answer{{Label: "Message", Value: "Hello"}},
			Public: anyOf(d, false, true), Anonymous: sometimes(d, true),
		}
	case 6, 7:
		return fsm.AddMessage{Conversation: d.conversation().ID, ID: id, Automatic: d.random.IntN(8) == 0, MintedID: minted}
	default:
		return fsm.ReceiveMessage{Inbox: inbox, ID: id, From: from, Tags: tags, Requires: requires, MintedContact: contact, MintedID: minted}
	}
}

// conversation returns a conversation, and mostly a recent one.
func (d *randomDesk) conversation() store.Conversation {
	skip, last := d.random.IntN(anyOf(d, 6, 20, 60)), store.Conversation{ID: "none"}
	for last = range d.state.Conversations.Descend(store.ConversationHandle(d.state.LastHandle)) {
		if skip--; skip < 0 {
			break
		}
	}
	return last
}

// drawWork responds to an offer, or works on one of the agent's conversations.
func (d *randomDesk) drawWork(me store.AgentID) fsm.Command {
	agent, _ := d.state.Agents.ByID(me)
	if offer, open := d.state.Offers.OpenOfferOfAgent(agent.Handle); open {
		return anyOf[fsm.Command](d, fsm.AcceptOffer{Offer: offer.Handle}, fsm.AcceptOffer{Offer: offer.Handle}, fsm.DeclineOffer{Offer: offer.Handle})
	}
	c := d.conversation()
	if key, ok := d.state.Conversations.OpenByAssignee.Next(store.AssigneeKey{Agent: agent.Handle}); ok && key.Agent == agent.Handle {
		c, _ = d.state.Conversations.Get(key.Handle)
	}
	id := d.newID()
	switch roll := d.random.IntN(20); {
	case roll < 11 && c.KeepOpen:
		return fsm.WorkLead{Conversation: c.ID}
	case roll < 11:
		return fsm.CloseConversation{Conversation: c.ID}
	case roll < 15:
		return fsm.AddMessage{Conversation: c.ID, ID: id, Direction: "outbound", MintedID: store.ConversationID(id)}
	default:
		return d.drawChangeOf(c, me)
	}
}

func (d *randomDesk) drawIntervention(me store.AgentID) fsm.Command {
	c := d.conversation()
	// The history does not keep the relaxation steps of the skills that a conversation was opened with.
	if d.worksElsewhere && len(c.Requires.Skills) == 0 && d.random.IntN(4) == 0 {
		return d.drawNewRequirement(c.ID)
	}
	return d.drawChangeOf(c, me)
}

func (d *randomDesk) drawNewRequirement(id store.ConversationID) fsm.Command {
	requires := anyOf(d, &store.Requirement{}, &store.Requirement{Language: "de"}, &store.Requirement{Not: []store.AgentID{"a"}})
	return anyOf[fsm.Command](d,
		fsm.HandOffConversation{Conversation: id, Requires: requires},
		fsm.RequeueConversation{Conversation: id, Requires: requires},
		fsm.TransferConversation{Conversation: id, Team: d.team(), Requires: requires})
}

func (d *randomDesk) drawChangeOf(c store.Conversation, me store.AgentID) fsm.Command {
	id, newest, tag := c.ID, d.state.LastDecision(c).String(), anyOf(d, "vip", "spam")
	turns := []string{newest}
	for rec := range d.state.ConversationHistory(c) {
		if rec.Decision != nil && rec.Decision.Turn {
			turns = append(turns, rec.ID.String())
		}
	}
	return anyOf[fsm.Command](d,
		fsm.ClaimConversation{Conversation: id, Agent: me}, fsm.AssignConversation{Conversation: id, Agent: d.agent(), Team: sometimes(d, d.team()), IfDecision: newest},
		fsm.UnassignConversation{Conversation: id, IfDecision: newest}, fsm.RequeueConversation{Conversation: id, IfDecision: newest}, fsm.RequeueConversation{Conversation: id},
		fsm.TransferConversation{Conversation: id, Team: d.team(), IfDecision: newest}, fsm.TransferConversation{Conversation: id, Team: d.team(), Reassign: true},
		fsm.RemoveFromTeam{Conversation: id}, fsm.UndoDecision{Decision: newest}, fsm.RefundDecision{Decision: anyOf(d, turns...), Reason: "spam"},
		fsm.RefundDecision{Decision: turns[len(turns)-1]}, fsm.CloseConversation{Conversation: id}, fsm.ReopenConversation{Conversation: id},
		fsm.SnoozeConversation{Conversation: id, Until: formatTime(d.nowMs + anyOf(d, 30*second, hour, day)), WakeOnMessage: sometimes(d, new(false))},
		fsm.PutPriority{Conversation: id, Priority: new(anyOf[uint8](d, 0, 5, 9))}, fsm.HandOffConversation{Conversation: id}, fsm.ReadConversation{Conversation: id},
		fsm.PutTag{Conversation: id, Tag: tag}, fsm.DeleteTag{Conversation: id, Tag: tag}, fsm.NoteConversation{Conversation: id, Note: d.newID()})
}

func (d *randomDesk) drawPresence(me store.AgentID) fsm.Command {
	until := formatTime(d.nowMs + anyOf(d, 30*second, 10*minute, 3*hour))
	agent, _ := d.state.Agents.ByID(me)
	switch roll := d.random.IntN(20); {
	case roll%2 == 0 && agent.Plan.FromMs != 0: // plans are rare and start soon
		return fsm.DeletePlan{Agent: me}
	case roll < 9:
		return fsm.PutPresence{Agent: me, Status: "available", LeaseSeconds: sometimes(d, sometimes(d, new(uint32(300))))}
	case roll < 12:
		return fsm.RenewPresence{Agents: anyOf(d, []store.AgentID{me}, randomAgents)}
	case roll < 16:
		var keepPlans *bool
		if d.state.Has(feature.TimeOffStays) {
			keepPlans = sometimes(d, new(false))
		}
		return fsm.PutPresence{Agent: me, Status: anyOf(d, "away", "in_break", "unavailable"), From: sometimes(d, formatTime(d.nowMs+20*second)),
			Until: anyOf(d, "", until, until), Deputy: sometimes(d, d.agent()),
			KeepPlans: keepPlans}
	case roll < 17 && agent.Calendar != nil && d.state.Has(feature.LeaveCalendars):
		fromMs := d.nowMs + anyOf[int64](d, 0, hour/4)
		periods := sometimes(d, []store.LeavePeriod{{FromMs: fromMs, UntilMs: fromMs + hour}})
		leave := fsm.NoteLeave{Agents: []fsm.AgentLeave{{Agent: me, Periods: periods}}}
		return anyOf[fsm.Command](d, leave, leave, fsm.DeleteCalendar{Agent: me})
	case roll < 17 && agent.Calendar != nil:
		return anyOf[fsm.Command](d, fsm.NoteCalendar{Agent: me, SetMs: agent.Calendar.SetMs, FromMs: d.nowMs, UntilMs: d.nowMs + hour},
			fsm.NoteCalendar{Agent: me, SetMs: agent.Calendar.SetMs}, fsm.DeleteCalendar{Agent: me})
	default:
		return anyOf[fsm.Command](d, fsm.DeletePlan{Agent: me}, fsm.EndWrapUp{Agent: me}, fsm.ReleaseAgent{Agent: me, To: anyOf(d, "requeue", "keep"), Until: until},
			fsm.SignOut{ID: me},
			putCalendar(me), fsm.FollowAvailability{Connector: "desk", RemoteAgent: string(me), Agent: me, Status: anyOf(d, "available", "available", "away")})
	}
}

func (d *randomDesk) drawContactRequest(me store.AgentID) fsm.Command {
	id, moves := d.contact(), anyOf(d, "", "all", "none")
	if recent := d.conversation(); d.random.IntN(2) == 0 && recent.Contact != 0 {
		id = d.state.Contacts.IDOf(recent.Contact)
	}
	if d.random.IntN(40) == 0 {
		return anyOf[fsm.Command](d, fsm.EraseContact{Contact: id}, fsm.DeleteAccount{ID: "firm"})
	}
	assign := fsm.AssignContact{Contact: id, Team: d.team(), KeepOpen: sometimes(d, true), MintedID: store.ConversationID(d.newID())}
	return anyOf[fsm.Command](d, assign, assign, fsm.PutContactOwner{Contact: id, Agent: me, Conversations: moves}, fsm.DeleteContactOwner{Contact: id, Conversations: moves},
		d.putContact(d.contact(), moves), d.putContact(d.contact(), moves), fsm.PutContactTag{Contact: id, Tag: "vip"}, fsm.DeleteContactTag{Contact: id, Tag: "vip"},
		fsm.QualifyContact{Contact: id}, fsm.MergeContacts{Contact: id, From: d.contact()}, d.putAccount())
}

// drawRunRequest responds to a rule's webhook call, or ends a run.
func (d *randomDesk) drawRunRequest() fsm.Command {
	if due, ok := store.First(fsm.DueWebhooks(d.state)); ok {
		return anyOf(d, fsm.AnswerRun{WebhookTry: due.WebhookTry, OK: true, Values: map[string]string{"plan": anyOf(d, "free", "gold")}},
			fsm.AnswerRun{WebhookTry: due.WebhookTry, Failure: store.WebhookStatus, Status: 503})
	}
	runs := append(slices.Collect(d.state.Runs.All()), store.RuleRun{Handle: 1})
	return anyOf[fsm.Command](d, fsm.EndRun{Run: anyOf(d, runs...).Handle}, fsm.PauseOutgoing{}, fsm.ResumeOutgoing{}, fsm.ResumeOutgoing{})
}

func (d *randomDesk) drawMembership(me store.AgentID) fsm.Command {
	team, inbox := d.team(), d.inbox()
	join := fsm.PutMember{Team: team, Agent: me, Weight: sometimes(d, d.smallLimit())}
	return anyOf[fsm.Command](d, join, join, join, fsm.DeleteMember{Team: team, Agent: me}, fsm.DeleteMember{Team: team, Agent: me, Conversations: "requeue"},
		fsm.CreditTurns{Team: team, Agent: me, Turns: d.smallLimit()}, fsm.CancelCredits{Team: team, Agent: me},
		fsm.SkipTurn{Team: team, Agent: me, Turns: sometimes(d, d.smallLimit())}, fsm.UnskipTurn{Team: team, Agent: me}, fsm.ResortRotation{Team: team},
		fsm.PutGroupMember{Group: "g", Agent: me}, fsm.DeleteGroupMember{Group: "g", Agent: me},
		anyOf[fsm.Command](d, fsm.PutInboxAccess{Inbox: inbox, Agent: me}, fsm.DeleteInboxAccess{Inbox: inbox, Agent: me, Conversations: sometimes(d, "requeue")},
			fsm.PutInboxMember{Inbox: inbox, Agent: me}, fsm.DeleteInboxMember{Inbox: "spare", Agent: me}))
}

func (d *randomDesk) drawConfiguration() fsm.Command {
	agent, team, rule := d.agent(), d.team(), store.RuleID(fmt.Sprint("r", d.random.IntN(randomRules)))
	switch d.random.IntN(12) {
	case 0, 1, 2:
		return d.putTeam(team)
	case 3:
		return d.putInbox(d.inbox(), team)
	case 4:
		return anyOf(d, d.putAgent(agent), d.putAgent("f"), d.putGroup("g"), d.putGroup("h"))
	case 5:
		return anyOf(d, d.putSchedule("office"), d.putSchedule("extra"))
	case 6:
		return d.putRule(rule)
	case 7, 8:
		row, _ := d.state.Rules.ByID(rule)
		return anyOf[fsm.Command](d, fsm.PublishRule{ID: rule}, fsm.PublishRule{ID: rule}, fsm.PauseRule{ID: rule}, fsm.ResumeRule{ID: rule}, fsm.RollBackRule{ID: rule, Revision: row.Version},
			fsm.OrderRules{Rules: d.ruleOrder()}, fsm.PutCriteria{Qualified: sometimes(d, &store.Condition{Field: "contact.field.plan", Op: "is", Value: "gold"})})
	case 9:
		return anyOf[fsm.Command](d, fsm.RedistributeAgent{Agent: agent, ToTeam: team, Conversations: sometimes(d, "keep")},
			fsm.RejectSignOn{ID: agent, Reason: store.SignOnNotAdmitted}, fsm.DismissSignOnRejection{ID: agent})
	case 10:
		return anyOf[fsm.Command](d, fsm.DeleteAgent{ID: anyOf[store.AgentID](d, "e", "f"), ToTeam: sometimes(d, team)}, fsm.DeleteTeam{ID: "v"}, fsm.DeleteInbox{Inbox: "spare"},
			fsm.DeleteGroup{ID: "h"}, fsm.DeleteSchedule{ID: "extra"}, fsm.DeleteRule{ID: rule})
	default:
		var batch fsm.MakeChanges
		for _, c := range []fsm.Command{d.drawMembership(agent), d.putTeam(team), d.putInbox("k", d.team()), fsm.DeleteMember{Team: team, Agent: d.agent(), Conversations: "requeue"}} {
			batch.Changes = append(batch.Changes, fsm.NewChange(fsm.NewItem(c, "", "", store.IdempotencyKey{})))
		}
		batch.Changes = batch.Changes[d.random.IntN(2) : 3+d.random.IntN(2)]
		if d.state.FeatureLevel == store.MaxFeatureLevel {
			for _, id := range sometimes(d, randomAgents[:4]) {
				for _, status := range []string{"away", "available"} {
					presence := fsm.NewItem(fsm.PutPresence{Agent: id, Status: status}, "", "", store.IdempotencyKey{})
					batch.Changes = append(batch.Changes, fsm.NewChange(presence))
				}
			}
		}
		return batch
	}
}
