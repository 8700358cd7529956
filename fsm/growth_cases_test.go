package fsm

import (
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// growthCases returns at least one case for every command. See newGrowthLab for the names.
func growthCases() []growthCase {
	return slices.Concat(conversationGrowth(), contactGrowth(), teamGrowth(), ruleGrowth(), accessGrowth(), connectorGrowth(), clusterGrowth())
}

// caseSending returns a case that sends the last of the commands after the others.
func caseSending(name string, commands ...Command) growthCase {
	last := len(commands) - 1
	return caseMaking(name, func(*lab) Command { return commands[last] }, commands[:last]...)
}

// caseMaking returns a case whose command depends on the state.
func caseMaking(name string, command func(*lab) Command, setUp ...Command) growthCase {
	return growthCase{name: name, setUp: setUp, command: command}
}

func (c growthCase) growsWith(respects string) growthCase {
	c.grows = respects
	return c
}

func (l *lab) inAnHour() string {
	return time.UnixMilli(l.nowMs + 3_600_000).UTC().Format(time.RFC3339)
}

// A decision for which no one is eligible counts the skip reasons of all members, and in a turn of the
// shared ring every candidate earns a part. Both grow with the members.
func conversationGrowth() []growthCase {
	open := OpenConversation{ID: "c", Inbox: "small", Contact: "p"}
	needs := &store.Requirement{Skills: []store.SkillNeed{{Skill: "s1", Level: 2}, {Skill: "s2", Level: 3}}}
	offering := PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "spare"}}, Rotation: &store.RotationSettings{OfferSeconds: new(uint32(30))}}
	offer := func(l *lab) store.OfferHandle {
		agent, _ := l.state.Agents.ByID("spare")
		row, _ := l.state.Offers.OfAgent(agent.Handle)
		return row.Handle
	}
	decision := func(l *lab) string { return l.state.LastDecision(l.conversation("c")).String() }
	return []growthCase{
		caseSending("conversation.open", OpenConversation{ID: "c", Inbox: "idle", Contact: "p"}),
		caseSending("conversation.open, in the shared ring", OpenConversation{ID: "c", Inbox: "idle", Contact: "p", Requires: needs}).growsWith("members"),
		caseSending("conversation.open, queued", OpenConversation{ID: "c", Inbox: "i", Contact: "p", Requires: needs}).growsWith("members"),
		caseSending("conversation.open, past the queue", CloseConversation{"c-novice"}, OpenConversation{ID: "c", Inbox: "i", Contact: "p"}).growsWith("members"),
		caseSending("conversation.open, reserved", OpenConversation{ID: "c", Inbox: "firms", Contact: "p-r1"}),
		caseSending("conversation.close", open, CloseConversation{"c"}),
		caseSending("conversation.close, and serve the queue", CloseConversation{"c-expert"}).growsWith("members"),
		caseSending("conversation.close, and find nothing to take", CloseConversation{"c-novice"}),
		caseSending("conversation.close, queued", CloseConversation{"q0"}),
		caseSending("conversation.reopen", open, CloseConversation{"c"}, ReopenConversation{"c"}),
		caseSending("conversation.assign", AssignConversation{Conversation: "queued", Agent: "expert"}),
		caseSending("conversation.unassign", UnassignConversation{Conversation: "c-novice"}),
		caseSending("conversation.claim", ClaimConversation{Conversation: "r0", Agent: "spare"}),
		caseSending("conversation.requeue", open, RequeueConversation{Conversation: "c"}),
		caseSending("conversation.transfer", TransferConversation{Conversation: "c-novice", Team: "small"}),
		caseSending("conversation.leave_team", RemoveFromTeam{Conversation: "queued"}),
		caseSending("conversation.priority", PutPriority{Conversation: "queued", Priority: new(uint8(7))}),
		caseSending("conversation.handoff", OpenConversation{ID: "c", Inbox: "small", Contact: "p", Status: "pending"}, HandOffConversation{"c"}),
		caseMaking("conversation.snooze", func(l *lab) Command { return SnoozeConversation{Conversation: "queued", Until: l.inAnHour()} }),
		caseSending("conversation.tag_put", PutTag{"queued", "vip"}),
		caseSending("conversation.tag_delete", PutTag{"queued", "vip"}, DeleteTag{"queued", "vip"}),
		caseSending("conversation.read", ReadConversation{"c-expert"}),
		caseSending("conversation.note", NoteConversation{Conversation: "queued", Note: "n1"}),
		caseSending("conversation.message", AddMessage{Conversation: "queued", ID: "m", Direction: "inbound", MintedID: "c"}),
		caseSending("conversation.follow", FollowConversation{"queued", "spare"}),
		caseSending("conversation.unfollow", FollowConversation{"queued", "spare"}, UnfollowConversation{"queued", "spare"}),
		caseSending("message.receive", ReceiveMessage{Inbox: "idle", ID: "m", From: store.Sender{Address: "+15550111"}, MintedContact: "new", MintedID: "c"}),
		caseSending("form.submit", SubmitForm{Inbox: "idle", ID: "f", Form: "demo", From: store.Sender{Address: "+15550111"}, MintedContact: "new"}),
		caseMaking("offer.accept", func(l *lab) Command { return AcceptOffer{Offer: offer(l)} }, offering, open),
		caseMaking("offer.decline", func(l *lab) Command { return DeclineOffer{Offer: offer(l)} }, offering, open),
		caseMaking("decision.refund", func(l *lab) Command { return RefundDecision{Decision: decision(l)} }, open),
		caseMaking("decision.undo", func(l *lab) Command { return UndoDecision{Decision: decision(l)} },
			OpenConversation{ID: "c", Inbox: "firms", Contact: "p-r1"}, AssignConversation{Conversation: "c", Agent: "spare"}),
	}
}

func contactGrowth() []growthCase {
	owned := PutContactOwner{Contact: "p", Agent: "absent"}
	lead := AssignContact{Contact: "p", Team: "idle", KeepOpen: true, MintedID: "lead"}
	return []growthCase{
		caseSending("contact.put", PutContact{ID: "p-r0", Name: "Renamed", Addresses: []string{"r0@firm0.example"}}),
		caseSending("contact.owner_put", owned, PutContactOwner{Contact: "p", Agent: "spare"}),
		caseSending("contact.owner_delete", owned, DeleteContactOwner{Contact: "p"}),
		caseSending("contact.tag_put", PutContactTag{"p-r0", "vip"}),
		caseSending("contact.tag_delete", PutContactTag{"p-r0", "vip"}, DeleteContactTag{"p-r0", "vip"}),
		caseSending("contact.assign", lead),
		caseSending("lead.work", lead, WorkLead{"lead"}),
		caseSending("contact.merge", MergeContacts{Contact: "p-r0", From: "p-r1"}),
		caseSending("contact.erase", owned, EraseContact{"p"}),
		caseSending("contact.qualify", QualifyContact{"p"}),
		caseSending("contact.follow", FollowContact{"p", "spare"}),
		caseSending("contact.unfollow", FollowContact{"p", "spare"}, UnfollowContact{"p", "spare"}),
		caseSending("account.put", PutAccount{ID: "new", Name: "New", Domains: []string{"new.example"}, Owner: "absent"}),
		caseSending("account.put, another owner", firm(0, "spare")),
		caseSending("account.delete", DeleteAccount{"firm0"}),
		caseSending("account_settings.put", PutAccountSettings{Field: "firm"}).growsWith("waiting"), // any contact may be in another account
		caseSending("numbering.put", PutNumbering{Region: "DE"}),
		caseMaking("addresses.read", func(l *lab) Command {
			return ReadAddresses{Rules: 1, From: l.state.AddressPass.Next, Next: l.state.AddressPass.Next + 1}
		}),
	}
}

// A revision of a team lists its members, so every change of the configuration grows with them.
func teamGrowth() []growthCase {
	group := PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{"novice"}}}
	listed := PutInbox{ID: "small", Name: "Small", Access: []RosterEntry{{Agent: "spare"}, {Agent: "novice"}}, Members: []RosterEntry{{Agent: "spare"}, {Agent: "novice"}},
		Assignment: InboxAssignment{Mode: "rotation", Team: "small"}}
	away, free := PutPresence{Agent: "novice", Status: "away"}, CloseConversation{"c-novice"}
	plan := func(l *lab) Command { return PutPresence{Agent: "novice", Status: "away", From: l.inAnHour()} }
	credit, skip := CreditTurns{Team: "t", Agent: "novice"}, SkipTurn{Team: "t", Agent: "novice"}
	berlin := store.Zone{Name: "Europe/Berlin", Offsets: berlin}
	return []growthCase{
		caseSending("agent.put", free, skilled("novice", 1), PutAgent{ID: "novice", Name: "Novice", Skills: []string{"other"}}),
		caseSending("agent.presence", free, away, PutPresence{Agent: "novice", Status: "available"}),
		caseMaking("agent.presence, planned", plan),
		caseMaking("agent.presence_plan_delete", func(l *lab) Command { l.accept(plan(l)); return DeletePlan{"novice"} }),
		caseSending("presence.renew", PutPresence{Agent: "novice", Status: "available", LeaseSeconds: new(uint32(60))}, RenewPresence{[]store.AgentID{"novice"}}),
		caseSending("agent.release", free, ReleaseAgent{Agent: "novice", To: toRequeue}),
		caseSending("agent.delete", DeleteAgent{ID: "spare"}).growsWith("others"), // it looks for references
		caseSending("agent.redistribute", PutContactOwner{Contact: "p", Agent: "spare"}, RedistributeAgent{Agent: "spare", ToTeam: "t"}),
		caseSending("agent.wrap_up_end", PutTeam{ID: "small", Name: "Small", Members: []TeamMember{{Agent: "spare"}}, WrapUpSeconds: 60},
			AssignConversation{Conversation: "r0", Agent: "absent"}, CloseConversation{"r0"}, EndWrapUp{"absent"}),
		caseSending("agent.preferences_put", PutPreferences{Agent: "novice"}),
		caseMaking("notifications.read", func(l *lab) Command {
			return ReadNotifications{Agent: "novice", UpTo: l.state.LastDecision(l.conversation("c-novice")).String()}
		}),
		caseSending("team.put", PutTeam{ID: "new", Name: "New", Members: []TeamMember{{Agent: "novice"}}}),
		caseMaking("team.put, with a queue", func(l *lab) Command {
			row, _ := l.state.Teams.ByID("t")
			team := PutTeam{ID: "t", Name: "Renamed", Capacity: &CapacitySettings{Open: new(uint32(1))}}
			for _, m := range l.state.MembersOf(row.Handle) {
				team.Members = append(team.Members, TeamMember{Agent: l.state.Agents.IDOf(m.Agent)})
			}
			return team
		}, free).growsWith("members"),
		caseSending("team.delete", PutTeam{ID: "new", Name: "New"}, DeleteTeam{"new"}).growsWith("others"),
		caseSending("team.member_put", PutMember{Team: "t", Agent: "spare"}).growsWith("members"),
		caseSending("team.member_delete", DeleteMember{Team: "t", Agent: "novice"}).growsWith("members"),
		caseSending("team.zone_refresh", PutTeam{ID: "new", Name: "New", TimeZone: berlin.Name, Offsets: berlin.Offsets[:1]}, RefreshZone{"new", berlin}),
		caseSending("rotation.resort", ResortRotation{"t"}).growsWith("members"),
		caseSending("rotation.skip", skip),
		caseSending("rotation.unskip", skip, UnskipTurn{"t", "novice"}),
		caseSending("rotation.credit", credit),
		caseSending("rotation.credit_cancel", credit, CancelCredits{"t", "novice"}),
		caseSending("group.put", group),
		caseSending("group.member_put", group, PutGroupMember{"g", "spare"}),
		caseSending("group.member_delete", group, DeleteGroupMember{"g", "novice"}),
		caseSending("group.delete", group, DeleteGroup{"g"}),
		caseSending("inbox.put", free, listed),
		caseSending("inbox.access_put", free, listed, PutInboxAccess{"small", "expert"}),
		caseSending("inbox.access_delete", listed, DeleteInboxMember{"small", "novice"}, DeleteInboxAccess{Inbox: "small", Agent: "novice"}),
		caseSending("inbox.member_put", listed, PutInboxAccess{"small", "expert"}, PutInboxMember{"small", "expert"}),
		caseSending("inbox.member_delete", listed, DeleteInboxMember{"small", "novice"}),
		caseSending("inbox.delete", DeleteInbox{"small"}),
		caseSending("view.put", PutView{ID: "v", Name: "V", Filter: "status=open"}),
		caseSending("view.delete", PutView{ID: "v", Name: "V", Filter: "status=open"}, DeleteView{"v"}),
		caseMaking("changes.make", func(l *lab) Command { return MakeChanges{[]Change{NewChange(l.item(group))}} }),
	}
}

func ruleGrowth() []growthCase {
	rule := PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnTagApplied, Tag: "vip"},
		Steps: []store.Step{{Webhook: &store.WebhookStep{URL: "https://crm.example/hook"}}}}}
	publish, tag := PublishRule{"r"}, PutTag{"queued", "vip"}
	run := func(l *lab) store.Run { row, _ := store.First(l.state.Runs.All()); return row }
	hours := func(l *lab) Command { return office(horizon(l.nowMs, 1), "early") }
	return []growthCase{
		caseSending("rule.put", rule),
		caseSending("rule.publish", rule, publish),
		caseSending("rule.pause", rule, publish, PauseRule{"r"}),
		caseSending("rule.resume", rule, publish, PauseRule{"r"}, ResumeRule{"r"}),
		caseMaking("rule.rollback", func(l *lab) Command { row, _ := l.state.Rules.ByID("r"); return RollBackRule{"r", row.Revision} }, rule, publish),
		caseSending("rule.delete", rule, publish, DeleteRule{"r"}),
		caseSending("rules.order", rule, OrderRules{[]store.RuleID{"r"}}),
		caseSending("criteria.put", PutCriteria{}),
		caseMaking("run.end", func(l *lab) Command { return EndRun{run(l).Handle} }, rule, publish, tag),
		caseMaking("run.answer", func(l *lab) Command {
			return AnswerRun{WebhookTry: store.WebhookTry{Run: run(l).Handle, Call: run(l).Pending.Call, Try: run(l).Pending.Tries}, OK: true, Status: 200}
		}, rule, publish, tag),
		caseMaking("schedule.put", hours),
		caseMaking("schedule.delete", func(l *lab) Command { l.accept(hours(l)); return DeleteSchedule{"office"} }),
		caseMaking("schedule.extend", func(l *lab) Command {
			l.accept(hours(l))
			return ExtendSchedule{"office", l.state.Seq, horizon(l.nowMs+1000, 1)}
		}),
	}
}

func accessGrowth() []growthCase {
	secret := func(n byte) NewSecret { return NewSecret{Minted: store.SecretHash{n}} }
	start, token := StartAccess{NewSecret: secret(1)}, PutToken{ID: "k", Name: "K", Role: "admin", NewSecret: secret(2)}
	invite, join := InviteAgent{"spare", secret(3)}, CreateJoinToken{"first", 2, 60, secret(4)}
	password := SetPassword{Link: store.SecretHash{3}, Password: "$argon2id$x", Address: 1, Minted: store.SecretHash{5}}
	signIn := SignIn{ID: "spare", Identity: store.Identity{Issuer: "https://id.example", Subject: "7"}, Minted: store.SecretHash{6}}
	return []growthCase{
		caseSending("access.start", start),
		caseSending("access.stop", start, StopAccess{}),
		caseSending("access.settings_put", PutAccessSettings{RestrictSupervisors: new(true)}),
		caseSending("token.put", token),
		caseSending("token.exchange", token, ExchangeToken{ID: "k", NewSecret: secret(7)}),
		caseSending("token.delete", token, DeleteToken{"k"}),
		caseSending("token.note", token, NoteTokens{[]store.TokenID{"k"}}),
		caseSending("join_token.create", join),
		caseSending("join_token.revoke", join, RevokeJoinToken{"first"}),
		caseSending("join_token.use", join, UseJoinToken{"n2", [32]byte{2}, store.SecretHash{4}}),
		caseSending("agent.invite", invite),
		caseSending("password.set", invite, password),
		caseMaking("password.change", func(l *lab) Command {
			return ChangePassword{Session: store.SecretHash{5}, Verified: l.state.Seq, Password: "$argon2id$y", TryMarks: TryMarks{1, 2}}
		}, invite, password),
		caseSending("session.try", TrySignIn{TryMarks{1, 2}}),
		caseSending("session.begin", signIn),
		caseMaking("session.note", func(l *lab) Command {
			session, _ := store.First(l.state.Sessions.All())
			return NoteSessions{[]store.SessionMark{store.MarkOf(session.Hash)}}
		}, signIn),
		caseSending("agent.sign_out", signIn, SignOut{"spare"}),
		caseSending("agent.identity_unlink", signIn, UnlinkIdentity{"spare"}),
	}
}

func connectorGrowth() []growthCase {
	desk := PutConnector{ID: "cw", Name: "Chatwoot", Kind: "chatwoot", Inbox: "idle", Settings: map[string]string{store.AssignmentsSetting: store.AssignmentsWrite}}
	link, customer := LinkConversation{"cw", "51", "", "queued"}, store.Sender{Address: "+15550111"}
	ticket := Ticket{Connector: "cw", Remote: "52", Inbox: "idle", Customer: []store.Sender{customer}, Status: TicketOpen, AtMs: 5, FirstID: "t52", MintedContact: "new", MintedID: "c"}
	failed := NoteFailedItem{Connector: "cw", Item: "ticket:51", Reason: "forbidden"}
	calendar := PutCalendar{Agent: "novice", Zone: "UTC", Host: "calendar.example", Address: store.Sealed{1, 2}}
	return []growthCase{
		caseSending("connector.put", desk),
		caseSending("connector.delete", desk, link, DeleteConnector{"cw"}),
		caseSending("connector.note", desk, NoteConnectors{[]ConnectorNote{{ID: "cw"}}}),
		caseMaking("connector.cursor_put", func(l *lab) Command {
			return PutPollCursor{Connector: "cw", Revision: l.state.Seq, Stream: "inbox", Position: "17"}
		}, desk),
		caseSending("connector.item_note", desk, failed),
		caseSending("connector.items_retry", desk, failed, RetryFailedItems{Connector: "cw"}),
		caseSending("connector.items_dismiss", desk, failed, DismissFailedItems{Connector: "cw"}),
		caseSending("connector.secret_rotate", mailboxWithToken(1, "idle"), RotateConnectorSecret{"mail", "refresh_token", store.Sealed{1}, store.Sealed{2}}),
		caseSending("conversation.link", desk, link),
		caseSending("conversation.await", desk, AwaitConversation{"cw", "53", "", []store.Sender{customer}}),
		caseSending("conversation.import", desk, ImportConversation{Connector: "cw", Remote: "54", From: customer, ShareOut: true, MintedContact: "new", MintedID: "c"}),
		caseSending("mirror.look", desk, link, LookAtDesk{Connector: "cw", Remote: "51", Assignee: "7"}),
		caseSending("mirror.note", desk, link, NoteMirror{Connector: "cw", Conversation: "queued", Asked: 1, Looked: true}),
		caseSending("help_desk.note", desk, NoteHelpDesk{Connector: "cw", Listed: true, Agents: []store.DeskAgent{{ID: "7", Name: "Ann"}}}),
		caseSending("help_desk.import", desk, ImportDesk{Connector: "cw"}),
		caseSending("help_desk.import_stop", desk, ImportDesk{Connector: "cw"}, StopImport{Connector: "cw"}),
		caseMaking("help_desk.import_note", func(l *lab) Command { return NoteImport{Connector: "cw", Run: l.state.Seq, Next: "2"} }, desk, ImportDesk{Connector: "cw"}),
		caseSending("ticket.follow", desk, FollowTicket{Ticket: ticket}),
		caseSending("ticket.message", desk, ReceiveTicketMessage{Ticket: ticket, ID: "m"}),
		caseSending("presence.follow", desk, FollowAvailability{Connector: "cw", There: "7", Agent: "novice", Status: "away"}),
		caseSending("reply.claim", ClaimReply{"queued", 5, ReleaseReply}),
		caseSending("agent.calendar_put", calendar),
		caseSending("agent.calendar_delete", calendar, DeleteCalendar{"novice"}),
		caseMaking("agent.calendar_note", func(l *lab) Command {
			return NoteCalendar{Agent: "novice", SetMs: l.nowMs, FromMs: l.nowMs, UntilMs: l.nowMs + 60_000}
		}, calendar),
	}
}

func clusterGrowth() []growthCase {
	secret := NewWebhookSecret{Given: store.Sealed{1}}
	hook := PutWebhook{ID: "w", Name: "W", URL: "https://crm.example/hook", NewWebhookSecret: secret}
	node := AnnounceNode{ID: "n2", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Semantics: store.Semantics}
	return []growthCase{
		caseSending("term.begin", BeginTerm{Node: "n1", Term: 2, ClusterID: "test"}),
		caseSending("node.announce", node),
		caseSending("node.forget", node, ForgetNode{"n2"}),
		caseSending("checkpoint.begin", BeginCheckpoint{}),
		caseMaking("checkpoint.report", func(l *lab) Command { return ReportCheckpoint{Node: "n1", Index: l.state.Index, Hash: [32]byte{8}} }, BeginCheckpoint{}),
		caseSending("semantics.raise", RaiseSemantics{To: store.Semantics}),
		caseSending("outgoing.pause", PauseOutgoing{}),
		caseSending("outgoing.resume", PauseOutgoing{}, ResumeOutgoing{}),
		caseSending("hosts.put", PutHosts{[]string{"crm.example.com"}}),
		caseSending("node_settings.note", NoteNodeSettings{store.NodeSettings{AdminHosts: "on"}}),
		caseSending("regions.prefer", PreferRegions{[]string{"eu"}}),
		caseSending("retention.put", PutRetention{ClosedDays: 30, Archive: ArchiveNone}),
		caseMaking("retention.forget", func(l *lab) Command {
			c := l.conversation("queued")
			return ForgetArchived{[]ArchivedConversation{{Conversation: c.Handle, Revision: c.Revision}}}
		}, CloseConversation{"queued"}),
		caseSending("history_retention.put", PutHistoryRetention{Days: 400}),
		caseSending("limits.put", PutLimits{HistoryMiB: 512}),
		caseSending("cluster.purge", RequestPurge{}),
		caseSending("report_settings.put", PutReportSettings{new(true)}),
		caseSending("webhook.put", hook),
		caseSending("webhook.exchange", hook, ExchangeWebhookSecret{"w", nil, secret}),
		caseSending("webhook.delete", hook, DeleteWebhook{"w"}),
		caseSending("webhook.test", hook, TestWebhook{"w"}),
		caseSending("webhook.resend", hook, ResendDeliveries{Webhook: "w"}),
		caseSending("webhook.drop", hook, DropDeliveries{Webhook: "w", Waiting: true}),
		caseMaking("webhook.report", func(l *lab) Command {
			row, _ := l.state.Webhooks.ByID("w")
			return ReportDeliveries{Webhooks: []DeliveryReport{{Webhook: row.Handle, Era: row.Era}}, Term: 1}
		}, hook),
	}
}
