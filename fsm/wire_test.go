package fsm

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/sentence"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

const wireGolden = "testdata/wire.golden"

// samples holds one command of every kind with every field set.
var samples = []Command{
	BeginTerm{Node: "n1", Term: 7, Version: "v0.1.0", Semantics: 1, Collation: 1, ClusterID: "cl-1"},
	PutAgent{ID: "chris", Name: "Chris Brisson", Kind: "person", SortKey: "\x16\x1d\x00", Collation: 1},
	PutPresence{Agent: "chris", Status: "away", Reason: "lunch"},
	PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "chris"}, {Agent: "mallory"}}, Rotation: &store.RotationSettings{
		Strategy: "round_robin", Order: "list", AssignTo: "not_away", Per: "inbox",
		Fallback:   &store.FallbackSettings{To: "agent", Agent: "boss"},
		DrainBurst: new(uint32(0)), DrainIntervalSeconds: new(uint32(1)), AlertAfterSeconds: new(uint32(300))}},
	PutInbox{ID: "sms", Name: "SMS", Channel: store.Channel{Kind: "sms", Address: "+15550100"}, Assignment: InboxAssignment{Mode: "rotation", Team: "sales"}},
	PutContact{ID: "p1", Name: "Ann", Addresses: []string{"+15550111", "ann@example.com"}},
	OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", From: &store.Sender{Address: "+15550111", Name: "Ann"}, Direction: "inbound",
		Attributes: map[string]string{"order": "42", "area": "uk"}, MintedContact: "p9", MintedID: "c9"},
	ReceiveMessage{Inbox: "sms", ID: "SM1", Direction: "inbound", From: store.Sender{Address: "+15550111", Name: "Ann"}, SentAt: "2026-11-21T09:14:02Z",
		MintedContact: "p9", MintedID: "c9"},
	AssignConversation{Conversation: "c1", Agent: "uk", IfAssignee: ExpectedAssignee{Set: true, Agent: "chris"}},
	UnassignConversation{Conversation: "c1"},
	ClaimConversation{Conversation: "c1", Agent: "uk"},
	RequeueConversation{Conversation: "c1"},
	CloseConversation{"c1"},
	ReopenConversation{"c1"},
	AnnounceNode{ID: "n1", HTTP: "127.0.0.1:4600", Cluster: "127.0.0.1:4601", Zone: "a", Region: "eu", Version: "v0.1.0", Semantics: 1},
	PutMember{Team: "sales", Agent: "uk"},
	DeleteMember{Team: "sales", Agent: "uk"},
	ForgetNode{"n4"},
	RaiseSemantics{2, true},
	BeginCheckpoint{},
	ReportCheckpoint{Node: "n1", Index: 7, Hash: [32]byte{8}},
	PutGroup{ID: "uk", Name: "UK", Members: []ListedAgent{{"chris"}}},
	PutGroupMember{"uk", "chris"},
	DeleteGroupMember{"uk", "chris"},
	RenewPresence{Agents: []store.AgentID{"chris", "mallory"}},
	DeletePlan{Agent: "chris"},
	DeleteGroup{"uk"},
	DeleteAgent{ID: "chris", Conversations: "keep"},
	RedistributeAgent{"chris", "mallory", "sales", "keep"},
	DeleteTeam{"sales"},
	ReleaseAgent{Agent: "chris", To: "requeue", Reason: "sick"},
	PutInboxAccess{"sms", "uk"},
	DeleteInboxAccess{Inbox: "sms", Agent: "uk"},
	PutInboxMember{"sms", "uk"},
	DeleteInboxMember{"sms", "uk"},
	DeleteInbox{"sms"},
	PutContactOwner{Contact: "p1", Agent: "uk"},
	DeleteContactOwner{Contact: "p1"},
	FollowContact{"p1", "uk"},
	UnfollowContact{"p1", "uk"},
	FollowConversation{"c1", "uk"},
	UnfollowConversation{"c1", "uk"},
	ReadNotifications{"uk", "1042.3", []string{"1042.0"}},
	PutPreferences{Agent: "uk", Notifications: NoticePreferences{
		Assigned: &ChannelPreferences{List: new(false), Stream: new(false), Webhook: new(true)}, Reassigned: &ChannelPreferences{},
		Unassigned: &ChannelPreferences{}, Message: &ChannelPreferences{}, Followed: &ChannelPreferences{}, Waiting: &ChannelPreferences{},
		Held: &ChannelPreferences{}, Offered: &ChannelPreferences{}, Escalated: &ChannelPreferences{}}},
	ResortRotation{"sales"},
	RefundDecision{"1042.0", "spam"},
	PutTag{"c1", "spam"},
	DeleteTag{"c1", "spam"},
	PutContactTag{"p1", "vip"},
	DeleteContactTag{"p1", "vip"},
	AssignContact{Contact: "p1", Team: "sales", MintedID: "c9"},
	WorkLead{"c1"},
	MergeContacts{"p1", "p2"},
	EraseContact{"p1"},
	PutView{ID: "hers", Name: "Ann's", Owner: "ann", Team: "sales", Filter: "assignee=ann,bob&status=open", Sort: "-activity"},
	DeleteView{"hers"},
	PutSchedule{ID: "office", Name: "Office", Zone: "Europe/Berlin", Weekly: []WeeklyHours{{[]string{"mon", "tue"}, "09:00", "17:30"}},
		Exceptions: []ScheduleException{{Date: "2026-12-24", From: "09:00", To: "12:00"}, {Date: "2026-12-25", Closed: true, Name: "Christmas"}},
		Shifts:     []Shift{{Name: "early", Days: []string{"mon"}, From: "06:00", To: "14:00", Agents: []RosterEntry{{Agent: "chris"}, {Group: "uk"}}}}, Ahead: sampleHorizon},
	DeleteSchedule{"office"},
	ExtendSchedule{"office", 7, sampleHorizon},
	StartAccess{"root", NewSecret{Minted: store.SecretHash{1}}},
	StopAccess{},
	PutToken{"gateway", "Gateway", "connector", "mallory", true, []store.InboxID{"sms"}, []store.TeamID{"sales"}, "2027-01-01T00:00:00Z",
		nil, NewSecret{Minted: store.SecretHash{1}}},
	ExchangeToken{"gateway", new(uint32(60)), NewSecret{SHA256: "00"}},
	DeleteToken{"gateway"},
	NoteTokens{[]store.TokenID{"gateway"}},
	TrySignIn{TryMarks{1, 2}},
	SignIn{ID: "chris", Password: 7, Role: "admin", TryMarks: TryMarks{1, 2}, Minted: store.SecretHash{1}},
	SetPassword{store.SecretHash{1}, "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA", 2, store.SecretHash{2}},
	ChangePassword{store.SecretHash{1}, 7, "$argon2id$v=19$m=19456,t=2,p=1$c2FsdA$aGFzaA", TryMarks{1, 2}},
	NoteSessions{[]store.SessionID{1}},
	InviteAgent{ID: "chris", NewSecret: NewSecret{Minted: store.SecretHash{1}}},
	SignOut{"chris"},
}

func sampleEntry(c Command) Entry {
	it := NewItem(c, "agent:mallory", "asserted", store.IdempotencyKey{Source: store.KeyClient, Scope: "agent:mallory", Text: "key-1"})
	it.NotAfterMs = 1_800_000_060_000
	return Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: 1_800_000_000_000, Items: []Item{it}}
}

// goldenLines returns the named encodings that must never change.
func goldenLines() (lines [][2]string) {
	add := func(name, value string) { lines = append(lines, [2]string{name, value}) }
	for _, r := range registrations {
		add(fmt.Sprintf("kind %d", r.kind), r.name)
	}
	add("entry of nothing", hex.EncodeToString(EncodeEntry(Entry{MinFeatureLevel: 1, TimeMs: 1_800_000_000_000})))
	for _, c := range samples {
		add("entry of "+kindOf(c).Name(), hex.EncodeToString(EncodeEntry(sampleEntry(c))))
	}
	for _, name := range slices.Sorted(maps.Keys(laterSamples)) {
		add(name, hex.EncodeToString(EncodeEntry(sampleEntry(laterSamples[name]))))
	}
	for _, name := range slices.Sorted(maps.Keys(laterRecords)) {
		add(name, hex.EncodeToString(store.Encode(laterRecords[name])))
	}
	add("entry with a precondition", hex.EncodeToString(EncodeEntry(conditionalEntry())))
	add("entry with an amendment", hex.EncodeToString(EncodeEntry(amendingEntry())))
	add("entry with a client hash", hex.EncodeToString(EncodeEntry(clientHashEntry())))
	for _, key := range []store.IdempotencyKey{{Source: store.KeyMessage, Scope: "sms", Text: "SM1"}, {Source: store.KeyClient, Scope: "agent:mallory", Text: "key-1"}, {Source: store.KeyGenerated, Scope: "", Text: "01J"}} {
		hash := key.Hash()
		add(fmt.Sprint("key of source ", key.Source), hex.EncodeToString(key.Bytes())+" "+hex.EncodeToString(hash[:]))
	}
	add("rejection", hex.EncodeToString(store.Encode(sampleRejection)))
	add("rejection of a lost race", hex.EncodeToString(store.Encode(lostRejection)))
	add("record", hex.EncodeToString(store.Encode(sampleRecord)))
	add("record of a group", hex.EncodeToString(store.Encode(sampleGroupRecord)))
	add("record without anything", hex.EncodeToString(store.Encode(store.Record{})))
	rows := sampleRows()
	maps.Copy(rows, laterRows)
	for _, name := range slices.Sorted(maps.Keys(rows)) {
		add("row of "+name, hex.EncodeToString(store.Encode(rows[name])))
	}
	for number, s := range sentence.Catalog() {
		add(fmt.Sprint("arguments of sentence ", number), cmp.Or(sentence.FormatVerbsOf(s.Text), "none"))
	}
	enums := enumerations()
	for _, name := range slices.Sorted(maps.Keys(enums)) {
		for i, n := range enums[name] {
			add(fmt.Sprintf("%s %d", name, i), n)
		}
	}
	for v := range rotation.Settling + 1 {
		add(fmt.Sprintf("verdict %d", v), v.String())
	}
	for s := range rotation.StatusInBreak + 1 {
		add(fmt.Sprintf("presence %d", s), s.String())
	}
	return lines
}

// enumerations returns the names of each enum in the state, indexed by their stored numbers.
func enumerations() map[string][]string {
	return map[string][]string{
		"form owners":  store.FormOwnerPolicyNames,
		"wait policy":  store.WaitPolicyNames[1:],
		"office hours": store.RuleOfficeHoursNames,

		"set owner": store.SetOwnerNames,
		"forms":     store.FormRoutingNames,
		"event":     store.LabelNames(store.EventLabels[:]), "decision": store.DecisionKinds, "cause": store.LabelNames(store.CauseLabels[:]), "note": store.LabelNames(store.NoteLabels[:]), "state": store.AssignmentStates, "status": store.ConversationStatuses,
		"order": store.OrderNames, "per": store.RingScopeNames, "fallback": store.FallbackNames, "mode": store.ModeNames, "direction": store.DirectionNames, "agent kind": store.AgentKindNames, "role": store.AgentRoleNames,
		"notice": store.NoticeKinds, "channel": store.ChannelNames, "when away": store.AwayPolicyNames, "known without owner": store.UnownedContactPolicyNames, "when owner absent": store.OwnerAbsentPolicyNames,
	}
}

var sampleHorizon = store.ScheduleHorizon{Zones: "2025c", FromMs: 1_800_000_000_000, UntilMs: 1_803_000_000_000, On: 3, Transitions: []store.ScheduleTransition{{AtMs: 1_800_000_000_001, On: 1}, {AtMs: 1_800_000_000_002, On: 0}}}

var sampleRecord = store.Record{
	ID: store.RecordID{Index: 1042, N: 1}, Seq: 77, TimeMs: 1_800_000_000_000, Actor: "agent:mallory", Via: "asserted", Event: store.ConversationAssigned,
	Conversation: 11, Contact: 12, Agent: 3, Team: 4, Inbox: 5, Status: rotation.StatusAway, Previous: 1<<store.SegmentBits | 99,
	Node: "n1", MessageID: "SM1", SentMs: 1_800_000_000_001,
	Decision: &store.Decision{
		Kind: store.DecidedFallback, Trigger: store.MessageReceived, Assignee: 3, PreviousAssignee: 6, CursorBefore: 7, CursorAfter: 8, Turn: true,
		Skipped: []store.SkippedMember{{Agent: 9, Verdict: rotation.Away}, {Agent: 10, Verdict: rotation.DrainAllowance}},
		Counts:  []store.SkipCount{{Verdict: rotation.Away, N: 1}, {Verdict: rotation.DrainAllowance, N: 40}}, Notes: []store.DecisionNote{store.AssigneeAbsent},
		Cause: store.CauseFallback, Restriction: "area=uk", Rule: "r1", RuleRevision: 2, FallbackStep: new(uint8(1)),
	},
}

var sampleGroupRecord = store.Record{ID: store.RecordID{Index: 1043, N: 0}, Seq: 78, TimeMs: 1_800_000_000_000, Actor: "agent:mallory", Event: store.GroupChanged, Group: 9}

// sampleRows returns a sample of each kind of row in a snapshot.
func sampleRows() map[string]any {
	return map[string]any{
		"header": store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1, Seq: 2, NowMs: 3, Chain: [32]byte{4}, ClusterID: "cl-1", FeatureLevel: 1,
			Collation: 1, Term: 5, Leader: "n1", LastHandle: 6, Settings: store.Settings{MaxKeys: 7}, LastConfigHandle: 8}},
		"header, records forgotten": store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1, Settings: store.Settings{RecordBytes: 2},
			Deleted: store.DeletedRecords{Segments: 3, Last: store.RecordID{Index: 4, N: 5}, Chain: [32]byte{6}, Early: 7}}},
		"header, checkpoint": store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1,
			Checkpoint: store.Checkpoint{Index: 2, StartedMs: 3, Reports: []store.CheckpointReport{{Node: "n1", Hash: [32]byte{4}}}}}},
		"table":   store.SnapshotTable{Name: "agents", Rows: 3},
		"segment": store.SnapshotSegment{First: store.RecordID{Index: 1, N: 2}, Data: []byte{3}},
		"agents": store.Agent{Handle: 1, ID: "chris", Name: "Chris", SortKey: "\x01", Kind: store.Shared, CreatedMs: 2, Revision: 3,
			Presence: store.Presence{Status: rotation.StatusAway, Reason: "lunch", SinceMs: 4, By: "agent:chris"}},
		"agents, attributes": store.Agent{Handle: 1, ID: "chris", Languages: []string{"es"}, Regions: []string{"EU"}, Skills: []string{"vip"},
			Email: "chris@example.com", Role: store.RoleAdmin, NotOnboarded: true, Fields: []store.Attribute{{Name: "desk", Value: "4"}}, Removed: true},
		"teams, groups": store.Team{Handle: 1, ID: "sales", Roster: store.Roster{{Agent: 2}, {Group: 3}}, Supervisors: []store.AgentHandle{4}, SelfJoin: true, Removed: true},
		"chores":        store.Job{Kind: store.JobReroute, Agent: 1, Team: 2, Trigger: store.AgentRemoved, Actor: "agent:boss", Via: "asserted", StartedMs: 3, Resume: 4},
		"groups":        store.Group{Handle: 1, ID: "uk", Name: "UK", Members: []store.AgentHandle{2}, Revision: 3, Removed: true},
		"agents, planned": store.Agent{Handle: 1, ID: "chris", Name: "Chris", Presence: store.Presence{Status: rotation.StatusUnavailable, By: "system:timer", UntilMs: 5,
			Lease: store.Lease{PeriodMs: 6, ExpiresMs: 7, Awaiting: true, TimerMs: 8}},
			Plan: store.PlannedPresence{Status: rotation.StatusAway, Reason: "dentist", FromMs: 9, UntilMs: 10, LeaseMs: 11, By: "agent:boss"}, LeftMs: 12, LatestPresence: 13, LatestLoss: 14},
		"agents, absent": store.Agent{Handle: 1, ID: "chris", Presence: store.Presence{Status: rotation.StatusInBreak, UntilMs: 5,
			Before: []store.PreviousPresence{{Status: rotation.StatusAway, Reason: "training", UntilMs: 6, AwaitMs: 0, Deputy: 0}, {Status: rotation.StatusUnavailable, Reason: "", UntilMs: 0, AwaitMs: 7, Deputy: 0}}}},
		"agents, with a deputy": store.Agent{Handle: 1, ID: "chris", Presence: store.Presence{Deputy: 2, Before: []store.PreviousPresence{{Deputy: 3}}}, Plan: store.PlannedPresence{FromMs: 1, Deputy: 2}},
		"agents, with a calendar": store.Agent{Handle: 1, ID: "chris", Calendar: &store.AbsenceCalendar{Address: store.EncryptedSecret{1}, Host: "calendar.example.com", Zone: "Europe/Berlin",
			SetMs: 2, FromMs: 3, UntilMs: 4, Reason: "status", Detail: "gone", FailedMs: 5}},
		"teams, when away":    store.Team{Handle: 1, ID: "sales", WhenAway: store.RequeueImmediately, DwellMs: 2},
		"members, settling":   store.Member{Team: 1, Agent: 2, Rank: "\x01", Verdict: rotation.Settling, SettledMs: 3},
		"timers, resumed":     store.Timer{DueMs: 1, Kind: store.TimerRequeue, Team: 2, Agent: 3, Resume: 4},
		"header, lease grace": store.SnapshotHeader{Magic: store.SnapshotMagic, Format: store.SnapshotFormat, Meta: store.Meta{Index: 1, LeaseGraceMs: 2}},
		"teams": store.Team{Handle: 1, ID: "sales", Name: "Sales", Members: 2, Revision: 3, Rotation: store.Rotation{Order: store.OrderList, AssignTo: rotation.AssignToAnyone,
			Per: store.PerInbox, FallbackChain: store.FallbackChain{Fallback: store.FallbackAgent, FallbackAgent: 4}, DrainBurst: 5, DrainIntervalMs: 6, AlertAfterMs: 7}},
		"teams, by hand":           store.Team{Handle: 1, ID: "sales", ManualHandling: store.ManualHandling{AutoAssignOff: true, HeldAlertMs: 60_000}},
		"conversations, passed on": store.Conversation{Handle: 1, ID: "c1", LastDecision: 12, HomeTeam: 6},
		"inboxes, of supervisors":  store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRouting{Reassign: store.ReassignSupervisors}},
		"members":                  store.Member{Team: 1, Agent: 2, Rank: "\x01", Position: 3, Verdict: rotation.Away, JoinedMs: 4, Draining: true, Allowance: 5, AllowanceMs: 6},
		"cursors":                  store.Cursor{Team: 1, Inbox: 2, Restriction: "area=uk", Rank: "\x01", Agent: 3, UsedSeq: 4},
		"inboxes":                  store.Inbox{Handle: 1, ID: "sms", Name: "SMS", Channel: store.Channel{Kind: "sms", Address: "+1"}, Mode: store.ModeRotation, Team: 2, Revision: 3},
		"inboxes, with people": store.Inbox{Handle: 1, ID: "sms", Name: "SMS", Mode: store.ModeDefaultAssignee, Team: 2, Revision: 3, Removed: true,
			People: store.InboxPeople{Access: store.Roster{{Agent: 4}, {Group: 5}}, Members: store.Roster{{Agent: 6}}},
			Rules:  store.InboxRouting{DefaultAssignee: 7, HoldUnknown: true, KnownWithoutOwner: store.KnownToTeamInbox, WhenOwnerAbsent: store.OwnerWait, LastAssignee: true}},
		"contacts":                 store.Contact{Handle: 1, ID: "p1", Name: "Ann", Addresses: []string{"+1"}, Known: true, CreatedMs: 2, Revision: 3},
		"contacts, with traits":    store.Contact{Handle: 1, ID: "p1", ContactTraits: store.ContactTraits{Tags: []string{"vip"}, Fields: []store.Attribute{{Name: "shoe", Value: "44"}}, Language: "es", Region: "EU", Blocked: true}},
		"contacts, ended":          store.Contact{Handle: 1, ID: "p1", ContactEnd: store.ContactEnd{MergedInto: 2, ErasedMs: 3}},
		"chores of a contact":      store.Job{Kind: store.JobOwner, Agent: 1, Trigger: store.ContactChanged, Resume: 4, Contact: 5, Inbox: 6},
		"inboxes, set owner":       store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRouting{SetOwner: store.FirstAssigneeOwns}},
		"contacts, qualified":      store.Contact{Handle: 1, ID: "p1", Revision: 3, QualifiedMs: 5},
		"chores of rules":          store.Job{Kind: store.JobRule, Trigger: store.ScheduleOpened, RuleJobParams: store.RuleJobParams{On: "schedule_opened", Schedule: 7, StatusOrShift: "early", WaitKind: store.PendingOpened, Seq: 0, Rule: 0}},
		"conversations, in rounds": store.Conversation{Handle: 1, ID: "c1", ManualDecisions: store.ManualDecisions{RuleSnoozes: 38}},
		"chores of rules, whose":   store.Job{Kind: store.JobEndRuns, Trigger: store.RuleRemoved, Actor: "agent:boss", RuleJobParams: store.RuleJobParams{Rule: 8}},
		"chores of rules, since":   store.Job{Kind: store.JobRule, Trigger: store.ScheduleOpened, RuleJobParams: store.RuleJobParams{Schedule: 7, WaitKind: store.PendingOpened, Seq: 24}},
		"conversations, willed":    store.Conversation{Handle: 1, ID: "c1", ManualDecisions: sampleManualDecisions},
		"conversations, waited":    store.Conversation{Handle: 1, ID: "c1", Messages: store.MessageStats{ReplyWait: store.ReplyWait{SinceMs: 5, TriggeredSeconds: 60, DueMs: 7}}},
		"contacts, owned":          store.Contact{Handle: 1, ID: "p1", Revision: 3, Owner: 4},
		"conversations, for an owner, of a desk": store.Conversation{Handle: 1, ID: "c1", RepliesTo: store.ReplyDestination{Team: 2, Inbox: 3},
			Assignment: store.Assignment{State: store.StateManual, Cause: store.CauseOwnerAbsent, SinceMs: 5, ReservedFor: 7}},
		"conversations": store.Conversation{Handle: 1, ID: "c1", Inbox: 2, Contact: 3, Direction: store.Outbound, Status: store.StatusClosed, Priority: 4,
			Assignment: store.Assignment{State: store.StateWaiting, Cause: store.QueueAhead, SinceMs: 5, Team: 6, Assignee: 7, QueueSeq: 8}, OpenedMs: 9, ClosedMs: 10,
			Attributes: []store.Attribute{{Name: "area", Value: "uk"}}, Opening: 11, Latest: 12, Revision: 13},
		"conversations, leads":     store.Conversation{Handle: 1, ID: "c1", Contact: 3, Lead: true, Assignment: store.Assignment{State: store.StateAssigned, Assignee: 7, Individual: true}},
		"conversations, talked in": store.Conversation{Handle: 1, ID: "c1", Status: store.StatusSnoozed, UntilMs: 5, Messages: store.MessageStats{Unread: 1, InboundMs: 2, OutboundMs: 3, FirstReplyMs: 4}},
		"rejections, merged":       store.Rejection{Reason: store.MergedAway, Detail: "x", Contact: "p1"},
		"queues":                   store.Queue{Team: 1, Waiting: 2, SinceMs: 3, AlertMs: 4, Alerted: true, Unserved: true},
		"timers":                   store.Timer{DueMs: 1, Kind: store.TimerAllowance, Team: 2, Agent: 3},
		"keys": store.IdempotencyRow{Hash: store.KeyHash{1}, Request: store.KeyHash{2}, ExpiresMs: 3, Created: true, Subject: store.ResourceRef{Kind: store.ResourceConversation, Handle: 4}, Decision: store.RecordID{Index: 5, N: 6},
			Rejection: &store.Rejection{Reason: store.AlreadyAssigned, Detail: "x", Fields: []store.FieldError{{Pointer: "/a", Code: "b", Detail: "c"}}, Assignee: "uk", Decision: store.RecordID{Index: 7, N: 8}, DifferingFields: []string{"inbox"}},
			Seq:       9, Index: 10},
		"keys, warned": store.IdempotencyRow{Hash: store.KeyHash{1}, Request: store.KeyHash{2}, ExpiresMs: 3, Subject: store.ResourceRef{Kind: store.ResourceTeam, Handle: 4}, Seq: 9, Index: 10,
			Warnings: store.WarnFallbackAbsent | store.WarnTeamEmpty},
		"nodes": store.Node{ID: "n1", HTTP: "h", Cluster: "c", Zone: "z", Region: "r", Version: "v", FeatureLevel: 1, Revision: 2},
		"teams, rules": store.Team{Rotation: store.Rotation{Strategy: store.LeastOpen, Order: store.OrderLeastRecent, OnReturn: store.GoNext, ExcludeTags: []string{"spam"},
			FallbackChain: store.FallbackChain{Fallback: store.FallbackTeam, FallbackTeam: 2, FallbackAfterMs: 3, Then: []store.FallbackStep{{To: store.FallbackAgent, Agent: 4, Team: 5, AfterMs: 6}}}}},
		"members, returned": store.Member{ReturnState: store.ReturnState{WasEligible: true, ReturnSeq: 1}},
		"credits":           store.TurnCredit{Team: 1, Agent: 2, Seq: 3, ExpiresMs: 4, Decision: store.RecordID{Index: 5, N: 6}, Inbox: 7, Restriction: "area=uk", Reason: "spam", Spent: true},
		"timers, credit":    store.Timer{DueMs: 1, Kind: store.TimerCredit, Team: 2, Agent: 3, Ref: 4},
		"conversations, tagged": store.Conversation{Tags: []string{"spam"}, Requires: store.Requirement{Language: "es", Region: "EU", Skill: "vip"},
			Assignment: store.Assignment{FallbackProgress: store.FallbackProgress{Chain: 1, Step: 2, StepMs: 3}}},
		"record, refund":            store.Record{Refunds: store.RecordID{Index: 1, N: 2}},
		"agents, muted":             store.Agent{Handle: 1, ID: "chris", Muted: 2},
		"teams, assignment message": store.Team{Handle: 1, ID: "sales", Greeting: "Hello"},
		"conversations, greeted":    store.Conversation{Handle: 1, ID: "c1", Greeted: 2},
		"followers":                 store.Follow{Contact: 1, Agent: 2, SinceMs: 3},
		"notifications":             store.Notification{Agent: 1, Kind: store.NoticeAssigned, Read: true, Team: 2, Record: store.RecordID{Index: 3, N: 4}, Conversation: 5, TimeMs: 6},
		"views":                     store.SavedView{Handle: 1, ID: "hers", Name: "Ann's", Owner: 2, Team: 3, Filter: "assignee=ann&status=open", Sort: "-activity", Revision: 4, Removed: true},
		"nodes, removed":            store.Node{ID: "n4", Removed: true, Revision: 3},

		"conversations, snoozed": store.Conversation{Handle: 1, ID: "c1", Status: store.StatusSnoozed, UntilMs: 2, Lead: true, Messages: store.MessageStats{Unread: 3, InboundMs: 4, OutboundMs: 5, FirstReplyMs: 6}},
		"teams, on close":        store.Team{Handle: 1, ID: "sales", UnassignOnClose: true},
		"teams, deserted":        store.Team{Handle: 1, ID: "sales", Unattended: true},
		"inboxes, its bot":       store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRouting{Bot: 2}},
		"timers, snooze":         store.Timer{DueMs: 1, Kind: store.TimerWake, Ref: 2},
		"schedules": store.Schedule{Handle: 1, ID: "office", Name: "Office", Zone: "Europe/Berlin", Revision: 2, Removed: true, Horizon: sampleHorizon, Hours: store.ScheduleHours{
			Weekly: []store.HoursRow{{Days: 3, From: 540, To: 1050}}, Exceptions: []store.ExceptionRow{{Date: 20811, Closed: true, From: 1, To: 2, Name: "Christmas"}}, Shifts: []store.ShiftRow{{Name: "early", Hours: store.HoursRow{Days: 1, From: 360, To: 840}, Agents: store.Roster{{Agent: 3}, {Group: 4}}}}}},
		"inboxes, office hours":    store.Inbox{Handle: 1, ID: "sms", Rules: store.InboxRouting{OfficeHours: store.OfficeHours{Hours: 2, Outside: store.OutsideWait}}},
		"schedules, edited shifts": store.Schedule{Handle: 1, ID: "office", Hours: store.ScheduleHours{Exceptions: []store.ExceptionRow{{Date: 20811, CoverOnly: true}}, Shifts: []store.ShiftRow{{Name: "early", TurnOffset: 2}}}},
		"schedules, a holiday":     store.Schedule{Handle: 1, ID: "office", Hours: store.ScheduleHours{Exceptions: []store.ExceptionRow{{Date: 20811, Closed: true, UID: "x@example.com"}}}},
		"schedules, duty": store.Schedule{Handle: 1, ID: "office", Horizon: store.ScheduleHorizon{ShiftAssignments: []store.ShiftAssignment{{AtMs: 1, Shift: 2, Turn: -3, Cover: 4}}}, Hours: store.ScheduleHours{
			Exceptions: []store.ExceptionRow{{Date: 20811, Agents: store.Roster{{Agent: 2}}, Shift: "early", Covers: true, UsualHours: true}},
			Shifts:     []store.ShiftRow{{Name: "early", Rotate: store.RotateWeekly, FirstDate: 20811}}}},
		"schedules, presence": store.Schedule{Handle: 1, ID: "office", Presence: true},
		"timers, shift":       store.Timer{DueMs: 1, Kind: store.TimerShift, Ref: 2, Agent: 3, Resume: 4<<32 | 8},
		"timers, hours":       store.Timer{DueMs: 1, Kind: store.TimerHours, Ref: 2},
		"timers, schedule":    store.Timer{DueMs: 1, Kind: store.TimerSchedule, Ref: 2},

		"conversations, offered": store.Conversation{Handle: 1, ID: "c1", Assignment: store.Assignment{State: store.StateOffered, Offered: 4}, OfferedTo: []store.AgentHandle{2, 3}},
		"offers":                 store.Offer{Handle: 1, Conversation: 2, Team: 3, Agent: 4, MadeMs: 5, DueMs: 6, Credit: 7, Status: store.OfferEndDeclined, EndedMs: 8, DecisionRecord: store.RecordID{Index: 9, N: 1}, WithdrawalReason: 0},
		"conversations, escalated": store.Conversation{Handle: 1, ID: "c1", Escalation: &store.Escalation{Team: 2, DueMs: 3,
			Completed: []store.CompletedEscalation{{Team: 2, Number: 1, AtMs: 4, Step: store.EscalationStep{When: store.WhenNoReply, AfterMs: 5, Do: store.EscalateToAgent, Team: 6, Agent: 7, Priority: 8, OnlyFirst: true, Clock: 0}, Outcome: store.EscalationAtCapacity}}, TriedAgents: []store.AgentHandle{9}, SinceMs: 10, OfferedMs: 11, Seq: 12, AssignmentCount: 13, Seen: true}},
		"teams, escalations":      store.Team{Handle: 1, ID: "sales", Escalations: []store.EscalationStep{{When: store.WhenNoReply, AfterMs: 5, Do: store.EscalateToAgent, Team: 6, Agent: 7, Priority: 8, OnlyFirst: true, Clock: 0}}},
		"conversations, narrowed": store.Conversation{Handle: 1, ID: "c1", Constraints: &store.RuleConstraints{Team: 4, Requires: store.Requirement{Language: "de"}, Override: store.PolicyOverride{AssignTo: 3, Strategy: 2, FewerThan: 5, AnyLoad: true, Shift: 7}}},
		"agents, limits":          store.Agent{Handle: 1, ID: "chris", Limits: store.AgentLimits{Open: 2}},
		"teams, limits": store.Team{Handle: 1, ID: "sales", Capacity: store.Capacity{Open: 2, Agents: []store.AgentLimit{{Agent: 3, Open: 4}}}, Rate: store.RateLimit{Limit: 5, WindowMs: 6},
			Weights: []store.RosterWeight{{RosterEntry: store.RosterEntry{Agent: 3}, Weight: 7}}},
		"inboxes, capacity": store.Inbox{Handle: 1, ID: "sms", Capacity: store.Capacity{Open: 2}},
		"members, limits":   store.Member{Team: 1, Agent: 2, AssignmentTimes: "\x00\x00\x00\x00\x00\x00\x00\x03", RateMs: 4, Weight: 5},
		"cursors, slot":     store.Cursor{Team: 1, Agent: 2, Slot: rotation.Slot{N: 3, Of: 4}},
		"timers, rate":      store.Timer{DueMs: 1, Kind: store.TimerRate, Team: 2, Agent: 3},
	}
}

// TestWireIsForEver checks that the kinds, names, numbers and fields in logs and snapshots never change.
// scripts/generate appends new lines to the golden file, but never rewrites an existing one.
func TestWireIsForEver(t *testing.T) {
	data, err := os.ReadFile(wireGolden)
	if err != nil && !*update {
		t.Fatal(err)
	}
	golden := map[string]string{}
	for line := range strings.Lines(string(data)) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), ": ")
		golden[name] = value
	}
	lines := goldenLines()
	_, filled := handWrittenSamples()
	for _, s := range generatedSamples() {
		if !filled[s.field] || golden[s.name] != "" {
			lines = append(lines, [2]string{s.name, hex.EncodeToString(store.Encode(s.value))})
		}
	}
	for _, line := range lines {
		name, value := line[0], line[1]
		switch want, known := golden[name]; {
		case !known && *update:
			data = fmt.Appendf(data, "%s: %s\n", name, value)
		case !known:
			t.Errorf("%s is not in %s; run scripts/generate to add it", name, wireGolden)
		case want != value:
			t.Errorf("%s has changed, and logs that hold it cannot be read any more:\ngot  %s\nwant %s", name, value, want)
		}
		delete(golden, name)
	}
	for name := range golden {
		t.Errorf("%s is gone, and logs that hold it cannot be read any more", name)
	}
	if *update && !t.Failed() {
		if err := os.WriteFile(wireGolden, data, 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// TestEveryCommandHasASample checks that each command has a sample with every field set, so that the golden
// file misses none.
func TestEveryCommandHasASample(t *testing.T) {
	for _, r := range registrations {
		found := false
		for _, c := range samples {
			found = found || kindOf(c) == r.kind
		}
		if !found {
			t.Errorf("there is no sample of %s: add one, and its golden line", r.name)
		}
	}
	all, filled := handWrittenSamples()
	for _, s := range generatedSamples() {
		filled[s.field] = true
	}
	for _, v := range all {
		for field := range reflect.TypeOf(v).Fields() {
			exempt := field.Tag.Get("cbor") == "-" || field.Type == plainSettingsType || slices.Contains([]string{"_", "Workspace", "Strategy", "If", "Amends"}, field.Name)
			if !filled[sampledField{reflect.TypeOf(v), field.Name}] && !exempt {
				t.Errorf("the sample of %T leaves %s empty: add a sample to fsm/wire_samples_test.go", v, field.Name)
			}
		}
	}
}

// TestOldEntriesAreRead checks that the entries in the golden file decode to their samples.
func TestOldEntriesAreRead(t *testing.T) {
	data, err := os.ReadFile(wireGolden)
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for line := range strings.Lines(string(data)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if sample, later := laterSamples[name]; later {
			checkDecodes(t, name, value, sample)
			n++
		}
		kind, isEntry := strings.CutPrefix(name, "entry of ")
		if !isEntry || kind == "nothing" {
			continue
		}
		n++
		raw, err := hex.DecodeString(value)
		if err != nil {
			t.Fatal(err)
		}
		entry, err := DecodeEntry(raw)
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		c, err := DecodeItem(entry.Items[0])
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		for _, sample := range samples {
			if kindOf(sample).Name() == kind && (!reflect.DeepEqual(c, sample) || !reflect.DeepEqual(entry, sampleEntry(sample))) {
				t.Errorf("%s: got  %+v\nwant %+v", kind, c, sample)
			}
		}
	}
	if n != len(registrations)+len(laterSamples) {
		t.Errorf("%d entries read, want one of each of %d kinds and %d later ones", n, len(registrations), len(laterSamples))
	}
}

// TestCorruptEntriesAreDetected checks that an entry with a flipped bit, a truncated entry and an entry with
// trailing data are never accepted.
func TestCorruptEntriesAreDetected(t *testing.T) {
	for _, c := range samples {
		data := EncodeEntry(sampleEntry(c))
		rejected := func(damaged []byte, what string) {
			t.Helper()
			if VerifyEntry(damaged) == nil {
				t.Fatalf("%T: VerifyEntry accepted %s", c, what)
			}
			if _, err := DecodeEntry(damaged); err == nil {
				t.Fatalf("%T: DecodeEntry accepted %s", c, what)
			}
		}
		for at := range data {
			rejected(data[:at], fmt.Sprint("only the first bytes, ", at))
			for mask := 1; mask < 256; mask <<= 1 {
				damaged := bytes.Clone(data)
				damaged[at] ^= byte(mask)
				rejected(damaged, fmt.Sprintf("byte %d with bits %02x flipped", at, mask))
			}
			zeroed := append(bytes.Clone(data[:at]), make([]byte, len(data)-at)...)
			if !bytes.Equal(zeroed, data) {
				rejected(zeroed, fmt.Sprint("zeros from byte ", at))
			}
		}
		rejected(append(bytes.Clone(data), 0), "a byte behind it")
	}
}

// entryWithChecksum returns an encoded entry with the given body and a valid checksum.
func entryWithChecksum(body []byte) []byte {
	data := append([]byte{EntryFormat}, binary.BigEndian.AppendUint32(nil, crc32.Checksum(body, castagnoli))...)
	return append(data, body...)
}

// TestNewerEntriesAreRejected checks that an entry from a newer version changes nothing, and gives an error
// that says what to do.
func TestNewerEntriesAreRejected(t *testing.T) {
	type newerEntry struct {
		Entry
		Tenth uint64 `cbor:"10,keyasint"`
	}
	type newerAgent struct {
		PutAgent
		Tenth uint64 `cbor:"10,keyasint"`
	}
	entry := sampleEntry(samples[1])
	unknownKind, unknownField, featureLevel := sampleEntry(samples[1]), sampleEntry(samples[1]), sampleEntry(samples[1])
	unknownKind.Items[0].Kind = 9999
	unknownField.Items[0].Body = store.Encode(newerAgent{samples[1].(PutAgent), 1})
	featureLevel.MinFeatureLevel = store.MaxFeatureLevel + 1
	format := EncodeEntry(entry)
	format[0]++

	for name, data := range map[string][]byte{
		"format": format, "kind": EncodeEntry(unknownKind), "field of a command": EncodeEntry(unknownField),
		"semantics": EncodeEntry(featureLevel), "field of an entry": entryWithChecksum(store.Encode(newerEntry{entry, 1})),
	} {
		s := store.NewState()
		before := snapshotBytes(t, s)
		e, err := DecodeEntry(data)
		if err == nil {
			_, err = Apply(s, 1, e)
		}
		if err == nil || !strings.Contains(err.Error(), "upgrade") || errors.Is(err, store.ErrCorrupt) {
			t.Errorf("a newer %s: %v, want an error that asks for an upgrade", name, err)
		}
		if !bytes.Equal(before, snapshotBytes(t, s)) {
			t.Errorf("a newer %s changed the state", name)
		}
	}
}

// TestOneUnreadableItemStopsTheWholeEntry checks that the entry fails before anything is written.
func TestOneUnreadableItemStopsTheWholeEntry(t *testing.T) {
	h := newHarness(t)
	before := snapshotBytes(t, h.state)
	bad := h.item(putAgent(2))
	bad.Body = bad.Body[:len(bad.Body)-1]
	e := Entry{MinFeatureLevel: 1, TimeMs: h.nowMs + 1, Items: []Item{h.item(putAgent(1)), bad}}
	if _, err := Apply(h.state, 2, e); err == nil || !strings.Contains(err.Error(), "item 1") {
		t.Errorf("got %v, want an error that names the item", err)
	}
	if _, err := Apply(h.state, 1, Entry{MinFeatureLevel: 1}); err == nil {
		t.Error("an entry was applied a second time")
	}
	if !bytes.Equal(before, snapshotBytes(t, h.state)) {
		t.Error("the state has changed")
	}
}

var sampleManualDecisions = store.ManualDecisions{ManualSeq: 36, PrioritizedSeq: 37}
