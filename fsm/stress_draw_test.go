package fsm

import (
	"cmp"
	"fmt"
	"strings"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// Generators for the stress test. Most commands refer to resources that exist or once existed.

func (w *stressRun) draw(t *rapid.T) Command {
	draws := []func(*rapid.T) Command{w.drawMessage, w.drawMessage, w.drawMessage, w.drawReassignment, w.drawReassignment, w.drawStatusChange, w.drawStatusChange,
		w.drawContact, w.drawContact, w.drawAgentCommand, w.drawConfiguration, w.drawRules, w.drawRules, w.drawRuleTriggeringCommand, w.drawSchedule, w.drawOffer, w.drawChanges}
	return draws[drawUpTo(t, len(draws)-1, "draw")](t)
}

// drawChanges draws several configuration changes as one MakeChanges.
func (w *stressRun) drawChanges(t *rapid.T) Command {
	var several MakeChanges
	for range 1 + drawUpTo(t, 3, "changes") {
		draw := drawFrom(t, []func(*rapid.T) Command{w.drawAgentCommand, w.drawConfiguration, w.drawRules, w.drawSchedule}, "change")
		if c := draw(t); IsBatchablePermission(PermissionOf(c)) {
			several.Changes = append(several.Changes, NewChange(NewItem(c, "", "", store.IdempotencyKey{})))
		}
	}
	return several
}

func drawAgentID(t *rapid.T) store.AgentID {
	return drawFrom(t, []store.AgentID{"a", "a", "b", "b", "c", "d", "bot", "e", "no-such"}, "agent")
}

func drawTeamID(t *rapid.T) store.TeamID {
	return drawFrom(t, []store.TeamID{"t", "t", "t", "u", "v", "no-such"}, "team")
}

func drawInboxID(t *rapid.T) store.InboxID {
	return drawFrom(t, []store.InboxID{"i", "i", "i", "j", "k", "no-such"}, "inbox")
}

func drawContactID(t *rapid.T) store.ContactID {
	return drawFrom(t, []store.ContactID{"p", "p", "q", "q", "r", "s", "m1", "m2", "no-such"}, "contact")
}

func drawAddress(t *rapid.T) string { return fmt.Sprint(secret, drawUpTo(t, 5, "address")) }

// drawSender draws a sender whose address has one of two spellings, as proposed by a node that normalizes
// addresses or by one that does not.
func (w *stressRun) drawSender(t *rapid.T) store.Sender {
	from := store.Sender{Address: drawAddress(t), Name: secret}
	if w.state.FeatureLevel >= 3 && drawUpTo(t, 3, "read") > 0 {
		from.Normalized = from.Address
		if drawUpTo(t, 2, "spelled") == 0 {
			from.Address = strings.ToUpper(from.Address)
		}
	}
	return from
}

func (w *stressRun) drawConversationID(t *rapid.T) store.ConversationID {
	ids := []store.ConversationID{"no-such"}
	if left, ok := store.First(w.state.Tombstones.All()); ok {
		ids = append(ids, left.ID)
	}
	n := 0
	for c := range w.state.Conversations.Descend(store.ConversationHandle(w.state.LastHandle)) {
		if ids = append(ids, c.ID); n == 14 {
			break
		}
		n++
	}
	return drawFrom(t, ids, "conversation")
}

// drawDecisionID draws the newest decision of a conversation, or another one.
func (w *stressRun) drawDecisionID(t *rapid.T) string {
	row, _ := w.state.Conversations.ByID(w.drawConversationID(t))
	at := row.Latest
	for range drawUpTo(t, 2, "back") {
		if rec, ok := w.state.Records.At(at); ok && rec.Previous != 0 {
			at = rec.Previous
		}
	}
	rec, ok := w.state.Records.At(at)
	if newest := w.state.LastDecision(row); drawUpTo(t, 3, "newest") > 0 {
		return newest.String()
	}
	if !ok {
		return "99999.0"
	}
	return rec.ID.String()
}

func (w *stressRun) drawExpectedDecision(t *rapid.T) string {
	if drawUpTo(t, 3, "shows") > 0 {
		return ""
	}
	return w.drawDecisionID(t)
}

func (w *stressRun) newID() string { return fmt.Sprint("x", w.n) }

func (w *stressRun) drawMessage(t *rapid.T) Command {
	from := w.drawSender(t)
	generated := store.ContactID(drawFrom(t, []string{"m1", "m2", w.newID()}, "minted"))
	if _, taken := w.state.Contacts.ByIDIncludingRemoved(generated); taken {
		generated = store.ContactID(w.newID())
	}
	inbox, id := drawInboxID(t), store.ConversationID(w.newID())
	var tags []string
	if drawUpTo(t, 4, "tagged") == 0 {
		tags = []string{"spam"}
	}
	switch drawUpTo(t, 7, "talk") {
	case 0, 1:
		return ReceiveMessage{Inbox: inbox, ID: w.newID(), From: from, Tags: tags, MintedContact: generated, MintedID: id}
	case 2:
		return ReceiveMessage{Inbox: inbox, ID: w.newID(), Direction: "outbound", To: &from, Automatic: drawUpTo(t, 5, "automatic") == 0, MintedContact: generated, MintedID: id}
	case 3:
		return AddMessage{Conversation: w.drawConversationID(t), ID: w.newID(), Direction: drawFrom(t, []string{"inbound", "outbound"}, "direction"), Automatic: drawUpTo(t, 5, "automatic") == 0, MintedID: id}
	case 4:
		return OpenConversation{ID: id, Inbox: inbox, From: &from, MintedContact: generated, Attributes: map[string]string{"order": secret}}
	case 5:
		return OpenConversation{ID: id, Inbox: inbox, Contact: drawContactID(t), Direction: "outbound", RepliesTo: &ReplyDesk{Team: drawTeamID(t)}}
	case 6:
		return OpenConversation{ID: w.drawConversationID(t), Inbox: inbox, Contact: drawContactID(t)}
	default:
		return OpenConversation{ID: id, Inbox: inbox, Contact: drawContactID(t), Status: drawFrom(t, []string{"", "open", "pending"}, "status"),
			Priority: uint8(drawUpTo(t, 10, "priority")), Tags: tags, Attributes: map[string]string{"order": secret}}
	}
}

// drawReassignment draws a command that changes a conversation's assignee or team.
func (w *stressRun) drawReassignment(t *rapid.T) Command {
	id, agent, team := w.drawConversationID(t), drawAgentID(t), drawTeamID(t)
	switch drawUpTo(t, 9, "move") {
	case 0:
		return ClaimConversation{Conversation: id, Agent: agent, IfDecision: w.drawExpectedDecision(t)}
	case 1:
		return AssignConversation{Conversation: id, Agent: agent, IfDecision: w.drawExpectedDecision(t)}
	case 2:
		return AssignConversation{Conversation: id, Agent: agent, Team: team, Reason: "skill", IfDecision: w.drawExpectedDecision(t)}
	case 3:
		return UnassignConversation{Conversation: id, IfDecision: w.drawExpectedDecision(t)}
	case 4:
		return RequeueConversation{Conversation: id, IfDecision: w.drawExpectedDecision(t)}
	case 5:
		return TransferConversation{Conversation: id, Team: team, IfDecision: w.drawExpectedDecision(t)}
	case 6:
		return RemoveFromTeam{Conversation: id, IfDecision: w.drawExpectedDecision(t)}
	case 7, 8:
		return UndoDecision{Decision: w.drawDecisionID(t)}
	default:
		id := w.drawConversationID(t)
		return rapid.SampledFrom([]Command{
			RefundDecision{Decision: w.drawDecisionID(t), Reason: "spam"},
			MarkJunk{Conversation: id}, MarkJunk{Conversation: id, Block: true, Action: "a"}, UndoJunk{id},
		}).Draw(t, "junk")
	}
}

func (w *stressRun) drawStatusChange(t *rapid.T) Command {
	id := w.drawConversationID(t)
	switch drawUpTo(t, 10, "life") {
	case 0, 1:
		return CloseConversation{id}
	case 2:
		return ReopenConversation{id}
	case 3, 4:
		return SnoozeConversation{Conversation: id, Until: formatRFC3339(w.nowMs + drawFrom(t, []int64{1, 60_000, 40 * 60_000, MaxSnoozeMs, MaxSnoozeMs + 1000}, "until")),
			WakeOnMessage: drawFrom(t, []*bool{nil, nil, new(false)}, "wake")}
	case 5:
		return HandOffConversation{Conversation: id}
	case 6:
		return PutPriority{id, new(uint8(drawUpTo(t, 10, "priority")))}
	case 7:
		return ReadConversation{id}
	case 8:
		return PutTag{id, drawFrom(t, []string{"spam", "vip"}, "tag")}
	case 9:
		row, _ := w.state.Conversations.ByID(id)
		return ForgetArchived{[]ArchivedConversation{ArchivedVersionOf(row)}}
	default:
		return DeleteTag{id, drawFrom(t, []string{"spam", "vip"}, "tag")}
	}
}

func (w *stressRun) drawContact(t *rapid.T) Command {
	id, agent := drawContactID(t), drawAgentID(t)
	which := drawFrom(t, []string{"", "all", "none"}, "conversations")
	switch drawUpTo(t, 14, "contact") {
	case 0:
		from := w.drawSender(t)
		return PutContact{ID: id, Name: secret, Addresses: []string{from.Address}, NormalizedAddresses: from.NormalizedAddresses(), Owner: drawFrom(t, []store.AgentID{"", agent}, "owner"),
			Tags: []string{secret}, Fields: map[string]string{"f": secret}, Language: "es", Blocked: drawUpTo(t, 4, "blocked") == 0, Conversations: which}
	case 1, 2:
		return PutContactOwner{Contact: id, Agent: agent, Conversations: which}
	case 3:
		return DeleteContactOwner{Contact: id, Conversations: which}
	case 4:
		return PutContactTag{id, drawFrom(t, []string{secret, secret + "more"}, "tag")}
	case 5:
		return DeleteContactTag{id, secret}
	case 6, 7:
		if drawUpTo(t, 3, "work") == 0 {
			contact, _ := w.state.Contacts.ByID(id)
			lead, _ := openLeadForForm(w.state, contact.Handle, 0)
			return WorkLead{cmp.Or(lead.ID, "none")}
		}
		return AssignContact{id, drawTeamID(t), drawUpTo(t, 1, "keep open") == 0, false, store.ConversationID(w.newID())}
	case 8, 9:
		return MergeContacts{id, drawContactID(t)}
	case 10:
		return EraseContact{id}
	case 11:
		return FollowContact{id, agent}
	case 12:
		return UnfollowContact{id, agent}
	case 13:
		return FollowConversation{w.drawConversationID(t), agent}
	default:
		return UnfollowConversation{w.drawConversationID(t), agent}
	}
}

func (w *stressRun) drawAgentCommand(t *rapid.T) Command {
	agent := drawAgentID(t)
	row, _ := w.state.Agents.ByID(agent)
	newest, some := store.First(w.state.Notifications.Descend(row.Handle, store.RecordID{Index: 1 << 60, N: 0}))
	switch drawUpTo(t, 9, "person") {
	case 0, 1, 2:
		return PutPresence{Agent: agent, Status: drawFrom(t, statusPool, "status")}
	case 3:
		return ReadNotifications{Agent: agent, UpTo: newest.Record.String()}
	case 4:
		if !some {
			return ReadNotifications{Agent: agent, IDs: []string{"1.0"}}
		}
		return ReadNotifications{Agent: agent, IDs: []string{newest.Record.String(), newest.Record.String()}}
	case 5:
		off := &ChannelPreferences{List: new(drawUpTo(t, 1, "list") == 0), Stream: new(drawUpTo(t, 1, "stream") == 0), Webhook: new(false)}
		return PutPreferences{Agent: agent, Notifications: NoticePreferences{Assigned: off, Message: off}}
	case 6:
		conversations := drawFrom(t, []string{"", "keep"}, "conversations")
		return drawFrom(t, []Command{DeleteAgent{ID: agent, Conversations: conversations}, DeleteAgent{agent, conversations, "", drawTeamID(t)},
			RedistributeAgent{agent, "", drawTeamID(t), conversations}}, "leave")
	case 7:
		release := ReleaseAgent{Agent: agent, To: drawFrom(t, []string{"requeue", "keep"}, "to")}
		reject := RejectSignOn{ID: agent, Reason: store.SignOnNotAdmitted}
		return drawFrom(t, []Command{release, release, reject, DismissSignOnRejection{agent}}, "off duty")
	case 8:
		return PutAgent{ID: agent, Name: string(agent), SortKey: sortKeyOf(string(agent)), Kind: drawFrom(t, []string{"", "bot"}, "kind"),
			Restore: true,
			Role:    drawFrom(t, []string{"", "supervisor", "admin"}, "role"),
			Limits:  &LimitSettings{Open: drawLimit(t), BindsPeople: drawUpTo(t, 3, "binds") == 0}}
	default:
		return PutView{ID: store.ViewID(drawFrom(t, []string{"v", "w"}, "view")), Name: "V", Owner: drawFrom(t, []store.AgentID{"", agent}, "owner"), Filter: "status=open"}
	}
}

func (w *stressRun) drawConfiguration(t *rapid.T) Command {
	agent, team, inbox := drawAgentID(t), drawTeamID(t), drawInboxID(t)
	switch drawUpTo(t, 15, "place") {
	case 0, 1:
		return PutTeam{ID: team, Name: "T", Members: []TeamMember{{Agent: drawFrom(t, []store.AgentID{"a", "b"}, "member"), Weight: drawWeight(t)}, {Agent: "c"}},
			Capacity: drawCapacity(t), Rate: drawRate(t), Escalations: drawEscalations(t),
			Supervisors: []ListedAgent{{drawFrom(t, []store.AgentID{"c", "b"}, "supervisor")}}, AutoAssign: new(drawUpTo(t, 3, "auto") > 0),
			UnassignOnClose: drawUpTo(t, 1, "on close") == 0, WhenAway: drawFrom(t, store.AwayPolicyNames, "when away"),
			Greeting: drawFrom(t, []string{"", "Hello {{contact.name}}, {{agent.name}}"}, "greeting"),
			Rotation: &store.RotationSettings{ExcludeTags: drawFrom(t, [][]string{nil, {"spam"}}, "exclude"),
				Strategy: drawFrom(t, []string{"", "least_open", "weighted"}, "strategy"), Fallback: w.drawFallback(t),
				LeastOpenBy: drawFrom(t, store.LeastOpenByNames, "by"), RespectCapacity: new(drawUpTo(t, 4, "respected") > 0), OfferSeconds: drawOfferSeconds(t)}}
	case 2:
		return DeleteTeam{team}
	case 3, 4:
		return PutInbox{ID: inbox, Name: "I", Assignment: InboxAssignment{Mode: drawFrom(t, []string{"manual", "rotation", "rotation", "default_assignee"}, "mode"),
			Team: team, Agent: agent, Bot: drawFrom(t, []store.AgentID{"", "", "bot", "a"}, "bot"), LastAssignee: drawUpTo(t, 1, "last") == 0,
			FormOwners:        drawFrom(t, []string{"", "use", "ignore"}, "form owners"),
			UnclaimedWaits:    drawFrom(t, store.WaitPolicyNames, "unclaimed waits"),
			UnansweredWaits:   drawFrom(t, store.WaitPolicyNames, "unanswered waits"),
			CloseInactiveDays: drawFrom(t, []uint32{0, 0, 1}, "close inactive"),
			Forms:             drawFrom(t, store.FormRoutingNames, "forms"),
			SetOwner:          drawFrom(t, store.SetOwnerNames, "set owner"), Reassign: drawFrom(t, store.ReassignNames, "reassign"),
			AnsweringTakes: drawFrom(t, []*bool{nil, nil, new(false)}, "answering"), ReplyGoesTo: drawFrom(t, []string{"", "writer"}, "replies"),
			WhenOwnerAbsent: drawFrom(t, store.OwnerAbsentPolicyNames, "owner absent"), Hours: drawFrom(t, []store.ScheduleID{"", "", "s"}, "hours")}, Capacity: drawCapacity(t), Access: drawFrom(t, [][]RosterEntry{nil, nil, {{Agent: "a"}, {Agent: "c"}}}, "access")}
	case 5:
		return DeleteInbox{inbox}
	case 6:
		return PutMember{Team: team, Agent: agent, Weight: drawWeight(t)}
	case 7:
		return DeleteMember{Team: team, Agent: agent}
	case 8:
		return PutInboxAccess{inbox, agent}
	case 9:
		return DeleteInboxAccess{inbox, agent, drawFrom(t, []string{"", "keep", "requeue"}, "what she has")}
	case 10:
		return DeleteView{drawFrom(t, []store.ViewID{"v", "w"}, "view")}
	case 11:
		return PutGroupMember{"g", agent}
	case 12:
		return DeleteGroupMember{"g", agent}
	case 13:
		return drawFrom(t, []Command{PutGroup{ID: "g", Name: "G"}, PutGroup{ID: "h", Name: "H"}, DeleteGroup{"h"}}, "group")
	case 14:
		return drawFrom(t, []Command{PutInboxMember{inbox, agent}, DeleteInboxMember{inbox, agent}}, "inbox member")
	default:
		return drawFrom(t, []Command{ResortRotation{team}, SkipTurn{Team: team, Agent: agent, Reason: "call"}, SkipTurn{Team: team, Agent: agent, Reason: ""}, UnskipTurn{team, agent}, PutView{ID: "tv", Name: "V", Team: team},
			PutCriteria{&store.Condition{Field: "contact.tags", Op: "has", Value: "lead"}},
			PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: "conversation_opened"}, Steps: []store.Step{{Close: &store.PlainStep{}}}}}, DeleteRule{"r"}}, "sort")
	}
}

func (w *stressRun) drawFallback(t *rapid.T) *store.FallbackSettings {
	return drawFrom(t, []*store.FallbackSettings{nil, {To: "wait"}, {To: "team_inbox"}, {To: "agent", Agent: "b"}, {To: "team", Team: "u"}}, "fallback")
}

// The stress test's limits, rates and weights are often unset, and otherwise small enough to be reached.

func drawLimit(t *rapid.T) *uint32 { return limitOrNil(drawFrom(t, []int{0, 0, 1, 2, 4}, "limit")) }

func drawWeight(t *rapid.T) *uint32 { return limitOrNil(drawFrom(t, []int{0, 0, 1, 3}, "weight")) }

func drawCapacity(t *rapid.T) *CapacitySettings {
	if drawUpTo(t, 1, "capacity") == 0 {
		return nil
	}
	return &CapacitySettings{Open: drawLimit(t), Agents: drawFrom(t, []map[store.AgentID]uint32{nil, {"a": 1}, {"b": 2, "c": 1}}, "agents' limits")}
}

func drawRate(t *rapid.T) *RateSettings {
	return drawFrom(t, []*RateSettings{nil, nil, {Limit: 1, WindowSeconds: 60}, {Limit: 2, WindowSeconds: 3600}}, "rate")
}
