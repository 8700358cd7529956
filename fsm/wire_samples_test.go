package fsm

import (
	"encoding/hex"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// laterSamples are commands with fields that were added after their golden lines.
var laterSamples = map[string]Command{
	"entry with agent.put, attributes": PutAgent{ID: "chris", Name: "Chris", Email: "chris@example.com", Role: "supervisor", Onboarded: new(false),
		Languages: []string{"es"}, Regions: []string{"EU"}, Skills: []string{"vip"}, Fields: map[string]string{"desk": "4"}, Collation: 1},
	"entry with team.member_delete, requeue": DeleteMember{"sales", "uk", "requeue"},
	"entry with agent.release, until":        ReleaseAgent{Agent: "chris", To: "keep", Until: "2026-11-21T12:00:00Z"},
	"entry with inbox.put, people and rules": PutInbox{ID: "wa", Name: "WhatsApp", Members: []RosterEntry{{Agent: "chris"}},
		Access: []RosterEntry{{Agent: "chris"}, {Group: "night"}},
		Assignment: InboxAssignment{Mode: "default_assignee", Team: "sales", Agent: "chris", AssignUnknown: new(bool),
			KnownWithoutOwner: "team_inbox", WhenOwnerAbsent: "wait", LastAssignee: true}},
	"entry with rules.order, if_order":       OrderRules{Rules: []store.RuleID{"vip"}, IfOrder: []store.RuleID{"night", "vip"}},
	"entry with contact.put, owner":          PutContact{ID: "p1", Name: "Ann", Owner: "chris"},
	"entry with conversation.open, its desk": OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", Direction: "outbound", RepliesTo: &ReplyDesk{Team: "sales", Inbox: "wa"}},
	"entry with team.put, its rotation": PutTeam{ID: "sales", Name: "Sales", Rotation: &store.RotationSettings{OnReturn: "next", ExcludeTags: []string{"spam"},
		Fallback: &store.FallbackSettings{To: "team", Team: "support", AfterSeconds: new(uint32(60)), Then: &store.FallbackSettings{To: "agent", Agent: "boss"}}}},
	"entry with conversation.open, requires": OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", Tags: []string{"spam"}, Requires: &store.Requirement{Language: "es", Region: "EU", Skill: "vip"}},
	"entry with message.receive, requires":   ReceiveMessage{Inbox: "sms", ID: "SM1", From: store.Sender{Address: "+15550111"}, Tags: []string{"spam"}, Requires: &store.Requirement{Language: "es"}},
	"entry with team.put, groups":            PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Group: "uk"}}, Supervisors: []ListedAgent{{"mallory"}}, SelfJoin: true},
	"later entry of agent.presence, planned": PutPresence{Agent: "chris", Status: "away", Reason: "lunch", From: "2026-11-21T12:00:00Z",
		Until: "2026-11-21T13:00:00Z", LeaseSeconds: new(uint32(60))},
	"entry with contact.put, traits": PutContact{ID: "p1", Name: "Ann", Tags: []string{"vip"}, Fields: map[string]string{"shoe": "44"}, Language: "es", Region: "EU",
		Blocked: true, Conversations: "none"},
	"entry with contact.owner_put, none":    PutContactOwner{Contact: "p1", Agent: "uk", Conversations: "none"},
	"entry with contact.owner_delete, none": DeleteContactOwner{"p1", "none"},
	"entry with inbox.put, office hours":    PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{Hours: "office", OutsideHours: "wait"}},
	"entry with agent.presence, deputy":     PutPresence{Agent: "chris", Status: "away", Deputy: "ann"},
	"entry with schedule.put, duty": PutSchedule{ID: "office", Name: "Office", Zone: "UTC", Ahead: store.ScheduleHorizon{ShiftAssignments: []store.ShiftAssignment{{AtMs: 1, Shift: 0, Turn: 2}}},
		Exceptions: []ScheduleException{{Date: "2026-12-24", Agents: []RosterEntry{{Agent: "ann"}}, Shift: "early"}, {Date: "2026-12-25", Closed: true, UID: "x@example.com"}},
		Shifts:     []Shift{{Name: "early", Days: []string{"mon"}, From: "06:00", To: "14:00", Rotate: "daily", RotateFrom: "2027-01-04"}}},
	"entry with schedule.put, presence":           PutSchedule{ID: "office", Name: "Office", Zone: "UTC", Presence: true},
	"entry with inbox.put, set owner":             PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{SetOwner: "first_assignee"}},
	"later entry of team.put, assignment message": PutTeam{ID: "sales", Name: "Sales", Greeting: "Hello {{contact.name}}"},
	"later entry of team.put, when away":          PutTeam{ID: "sales", Name: "Sales", WhenAway: "at_once", DwellSeconds: new(uint32(20))},
}

func init() {
	maps.Copy(laterSamples, map[string]Command{
		"later entry of agent.put, limits":               PutAgent{ID: "chris", Name: "Chris", Limits: &LimitSettings{Open: new(uint32(4))}, Collation: 1},
		"later entry of agent.put, limits that bind":     PutAgent{ID: "chris", Name: "Chris", Limits: &LimitSettings{Open: new(uint32(4)), BindsPeople: true}, Collation: 1},
		"later entry of inbox.put, answering":            PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{AnsweringTakes: new(false), ReplyGoesTo: "writer"}},
		"later entry of inbox.access_delete, requeue":    DeleteInboxAccess{"wa", "chris", "requeue"},
		"later entry of team.put, working hours":         PutTeam{ID: "sales", Name: "Sales", Escalations: []EscalationSettings{{When: "no_reply", AfterSeconds: 300, Do: "next", Hours: "inbox"}}},
		"later entry of message.receive, automatic":      ReceiveMessage{Inbox: "wa", ID: "m", From: store.Sender{Address: "+1"}, Automatic: true},
		"later entry of message.add, automatic":          AddMessage{Conversation: "c1", ID: "m", Automatic: true},
		"later entry of conversation.snooze, sleeps on":  SnoozeConversation{"c1", "2026-11-22T09:00:00Z", new(false)},
		"later entry of agent.preferences_put, new work": PutPreferences{Agent: "chris", Notifications: NoticePreferences{Work: &ChannelPreferences{List: new(false)}}},
		"later entry of a transfer that reassigns":       TransferConversation{Conversation: "c1", Team: "sales", Reassign: true},
		"later entry of view.put, deadlines":             PutView{ID: "late", Name: "Late", Filter: "sla=breached", UsesDeadlines: true},
		"later entry of conversation.note, text":         NoteConversation{Conversation: "c1", Note: "n1", Text: "Call back"},
		"later entry of agent.preferences_put, slack":    PutPreferences{Agent: "chris", Notifications: NoticePreferences{Offered: &ChannelPreferences{Slack: true, Email: true}}},
		"later entry of message.receive, reply":          ReceiveMessage{Inbox: "wa", ID: "m", From: store.Sender{Address: "+1"}, Reply: &store.ReplyAddress{Connector: "sms", From: "+2", To: "+1", OptedOut: true}},
		"later entry of message.add, reply":              AddMessage{Conversation: "c1", ID: "m", Reply: &store.ReplyAddress{Connector: "bot", To: "7"}},
		"later entry of team.member_put":                 PutMember{Team: "sales", Agent: "uk", Weight: new(uint32(3))},
		"later entry of inbox.put, capacity":             PutInbox{ID: "wa", Name: "WhatsApp", Capacity: &CapacitySettings{Open: new(uint32(2)), Agents: map[store.AgentID]uint32{"chris": 3}}},
		"later entry of team.put, capacity": PutTeam{ID: "sales", Name: "Sales", Members: []TeamMember{{Agent: "chris", Weight: new(uint32(3))}},
			Capacity: &CapacitySettings{Agents: map[store.AgentID]uint32{"chris": 3}}, Rate: &RateSettings{Limit: 2, WindowSeconds: 3600},
			Rotation: &store.RotationSettings{Strategy: "least_open", LeastOpenBy: "inbox", RespectCapacity: new(bool)}},
	})
}

func init() {
	laterRecords["record of a new owner"] = store.Record{ID: store.RecordID{Index: 8}, Event: store.ContactChanged, Contact: 9,
		InContactList: true, PreviousOfContact: 7, OwnerChange: store.OwnerChange{From: 1, To: 2}}
	laterRecords["record of an import"] = store.Record{ID: store.RecordID{Index: 8}, Event: store.ContactChanged, Contact: 9, Bulk: true}
	laterRows["contacts, pending erasure"] = store.Contact{Handle: 1, ID: "p1", Erasure: &store.PendingErasure{
		Event:  store.RecordID{Index: 8, N: 1},
		Fields: []store.Attribute{{Name: "crm_id", Value: "7"}},
	}}
	laterSamples["later entry of webhook.put, erasure"] = PutWebhook{WebhookRequest: WebhookRequest{ErasureFields: []string{"crm_id"}}}
	laterSamples["later entry of contact.owner_put, address"] = PutContactOwner{Address: store.Sender{Address: "kim@example.com"}}
	excerpt := store.Excerpt{Subject: "Printer", Text: "It is offline."}
	laterSamples["later entry of conversation.import, excerpt"] = ImportConversation{Connector: "desk", Remote: "51", Excerpt: excerpt}
	laterSamples["later entry of ticket.follow, excerpt"] = FollowTicket{Excerpt: excerpt}
	laterSamples["later entry of ticket.follow, polled"] = FollowTicket{Polled: PolledTicket{
		Replies: store.RepliesReported, RepliedMs: 5, TeamGroup: "20", Requeues: true, IsMissing: true, IsPrivate: true, IsImported: true,
	}}
	laterSamples["later entry of help_desk.note, accounts"] = NoteHelpDesk{
		Agents: []store.DeskAgent{{ID: "7", Agent: "ana"}}, WithoutAccount: []store.AgentHandle{3},
	}
	laterSamples["later entry of ticket.follow, handed back"] = FollowTicket{Requeues: true, IsHandedBack: true}
	laterSamples["later entry of help_desk.note, rosters"] = NoteHelpDesk{
		ChecksAccounts: true, Rosters: []store.DeskRoster{{ID: "2", IsTeam: true, Agents: []store.AgentHandle{3}}},
	}
	laterSamples["later entry of a delivery report, live position"] = ReportDeliveries{Webhooks: []DeliveryReport{{
		LivePosition: store.RecordID{Index: 9, N: 1},
	}}}
	laterSamples["later entry of webhook.put, request"] = PutWebhook{ID: "crm", WebhookRequest: WebhookRequest{
		Headers:         map[string]string{"X-Source": "rondo"},
		SecretHeaders:   []string{"Authorization"},
		SealedHeaders:   []store.SecretHeader{{Name: "Authorization", Value: store.EncryptedSecret("sealed")}},
		SealedURLSecret: store.EncryptedSecret("sealed"),
	}}
}

// laterRecords are records with fields that were added after their golden lines.
var laterRecords = map[string]store.Record{
	"record with routing inputs": {ID: store.RecordID{Index: 8, N: 0}, Event: store.ConversationOpened, Conversation: 9, Number: 12, Routing: store.RoutingInputs{
		Status: store.StatusOpen, State: store.StateAssigned, Priority: 3, QueueSeq: 4, Requires: store.Requirement{Language: "fi"},
		Override: store.PolicyOverride{FewerThan: 5}, ReplyInbox: 6, Lead: true, Refunded: "r", Paused: []store.AgentHandle{7}}},
	"record of a request": {ID: store.RecordID{Index: 8, N: 0}, Event: store.ConversationReopened, Conversation: 9, Command: 14,
		Replay: &store.ReplayDetails{Options: []byte{0xa0}, Subject: 3, Closed: []byte{0xa1, 1, 9}}},
	"record of a baseline": {ID: store.RecordID{Index: 8, N: 0}, Event: store.RoutingBaseline, Number: 12, Baseline: &store.Baseline{
		First: true, Last: true, Groups: []store.GroupHandle{1}, Inboxes: []store.InboxHandle{2}, Agents: []store.BaselineAgent{{Agent: 3, Status: 1, SinceMs: 4}},
		Conversations: []store.BaselineConversation{{Conversation: 5, Inbox: 2, Team: 6, Routing: store.RoutingInputs{Priority: 1, ChargedMs: 2},
			Assignee: 7, Offered: 8, GaveUp: 9, Asked: []store.AgentHandle{10}, Tried: []store.AgentHandle{11}, AgainMs: 12}},
		Teams: []store.BaselineTeam{{Team: 6, Restricted: true,
			Ring:    []store.BaselineMember{{Agent: 3, Weight: 2, Skips: true, Draining: true, Allowance: 1, AllowanceMs: 4, LastTurn: store.RecordID{Index: 5, N: 6}, GivenMs: []int64{7}}},
			Cursors: []store.BaselineCursor{{Inbox: 2, Restriction: "r", Agent: 3, Before: 1, Seated: true, Slot: 1, Slots: 2, Balances: []store.Balance{{Agent: 3, Amount: -4}}}},
			Credits: []store.BaselineCredit{{Agent: 3, Seq: 4, ExpiresMs: 5, Refund: true, Inbox: 2, Restriction: "r"}}}}}},
	"record of a merge": {ID: store.RecordID{Index: 8, N: 0}, Actor: "agent:x", Event: store.ContactMerged, Contact: 7, EventDetails: store.EventDetails{MergedContact: 9}},
	"record of a rule": {ID: store.RecordID{Index: 8, N: 2}, Actor: "rule:vip", Via: "system:twilio", Event: store.RuleRan, Conversation: 9,
		Decision:     &store.Decision{Kind: store.DecidedRule, Trigger: store.ConversationOpened, Assignee: 3, Rule: "vip", RuleRevision: 70, UnmatchedRules: []store.UnmatchedRule{{Rule: 5, Failed: "/all/1"}}},
		EventDetails: store.EventDetails{RuleDetails: store.RuleDetails{Rule: 4, Version: 70, Run: 6, Step: 2, Outcome: "done", Note: "n1"}}},
	"record of a view":  {ID: store.RecordID{Index: 8, N: 1}, Actor: "agent:ann", Event: store.ViewChanged, EventDetails: store.EventDetails{View: 3}},
	"record of a shift": {ID: store.RecordID{Index: 7, N: 1}, Actor: "system:timer", Event: store.ShiftBegan, EventDetails: store.EventDetails{FromMs: 1, Schedule: 3, Shift: "early"}},
	"record of a presence": {ID: store.RecordID{Index: 7, N: 1}, Actor: "system:timer", Event: store.PresenceChanged, Agent: 3, Status: rotation.StatusAway, Previous: 5,
		EventDetails: store.EventDetails{Reason: "lunch", FromMs: 1, UntilMs: 2, PlannedBy: "agent:boss", PreviousLoss: 4}},
	"record with notices": {ID: store.RecordID{Index: 7, N: 2}, Actor: "system:timer", Event: store.MessageReceived, Conversation: 9,
		EventDetails: store.EventDetails{Notices: []store.Notice{{Agent: 3, Kind: store.NoticeMessage, Channels: store.ChannelStream}, {Agent: 4, Kind: store.NoticeFollowed, Channels: store.AllChannels}}}},
}

func checkDecodes(t *testing.T, name, value string, want Command) {
	t.Helper()
	raw, err := hex.DecodeString(value)
	if err != nil {
		t.Fatal(err)
	}
	entry, err := DecodeEntry(raw)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	if c, err := DecodeItem(entry.Items[0]); err != nil || !reflect.DeepEqual(c, want) {
		t.Errorf("%s: got %+v, %v\nwant %+v", name, c, err, want)
	}
}

// Samples of the commands that act on a conversation between its opening and closing.
func init() {
	samples = append(samples,
		HandOffConversation{Conversation: "c1"},
		SnoozeConversation{Conversation: "c1", Until: "2026-11-22T09:00:00Z"},
		PutPriority{"c1", new(uint8(9))},
		ReadConversation{"c1"},
		AddMessage{Conversation: "c1", ID: "SM1", Direction: "outbound", SentAt: "2026-11-21T09:14:02Z", MintedID: "c9"},
	)
	maps.Copy(laterSamples, map[string]Command{
		"entry with conversation.open, pending": OpenConversation{ID: "c1", Inbox: "sms", Contact: "p1", Status: "pending", Priority: 9},
		"entry with conversation.handoff, values": HandOffConversation{
			Conversation: "c1", Requires: &store.Requirement{Language: "es"}, Attributes: &map[string]string{"order": "77"},
		},
		"entry with conversation.transfer, values": TransferConversation{
			Conversation: "c1", Team: "sales", Requires: &store.Requirement{Skill: "tax"}, Attributes: &map[string]string{"order": "77"},
		},
		"entry with conversation.requeue, requirement": RequeueConversation{Conversation: "c1", Requires: &store.Requirement{Region: "eu"}},
		"entry with conversation.requeue, values": RequeueConversation{
			Conversation: "c1", RequiresNothing: true, Attributes: &map[string]string{"order": ""},
		},
		"entry with message.receive, outbound": ReceiveMessage{Inbox: "sms", ID: "SM1", Direction: "outbound", To: &store.Sender{Address: "+15550111", Name: "Ann"},
			MintedContact: "p9", MintedID: "c9"},
		"entry with inbox.put, its bot":            PutInbox{ID: "wa", Name: "WhatsApp", Assignment: InboxAssignment{Mode: "manual", Bot: "helper"}},
		"entry with team.put, unassigned on close": PutTeam{ID: "sales", Name: "Sales", UnassignOnClose: true},
	})
	maps.Copy(laterRecords, map[string]store.Record{
		"record of a priority": {ID: store.RecordID{Index: 7, N: 1}, Actor: "agent:boss", Event: store.ConversationPrioritized, Conversation: 3, EventDetails: store.EventDetails{Priority: 9}},
	})
}

func clientHashEntry() Entry {
	e := sampleEntry(PutGroup{ID: "g", Name: "G"})
	e.Items[0].ClientHash = store.HashOf([]byte("request"))
	return e
}

var plainSettingsType = reflect.TypeFor[store.PlainTeamSettings]()

type sampledField struct {
	of   reflect.Type
	name string
}

// handWrittenSamples returns the samples, and the fields that at least one of them sets.
func handWrittenSamples() (all []any, filled map[sampledField]bool) {
	all = []any{lostRejection, *laterRecords["record of an undo"].Decision, *laterRecords["record of a rule"].Decision, sampleRejection, conditionalEntry().Items[0].If,
		*amendingEntry().Items[0].Amends, sampleRecord, sampleGroupRecord, *sampleRecord.Decision, sampleEntry(samples[0]).Items[0]}
	all = append(all, clientHashEntry().Items[0])
	all = slices.AppendSeq(slices.AppendSeq(all, maps.Values(sampleRows())), maps.Values(laterRows))
	for _, c := range slices.AppendSeq(slices.Clone(samples), maps.Values(laterSamples)) {
		all = append(all, c)
	}
	for _, rec := range laterRecords {
		all = append(all, rec)
	}
	filled = map[sampledField]bool{}
	for _, v := range all {
		for field, value := range reflect.ValueOf(v).Fields() {
			if !value.IsZero() {
				filled[sampledField{reflect.TypeOf(v), field.Name}] = true
			}
		}
	}
	return all, filled
}

// A generatedSample is a command or row in which only one field is set.
type generatedSample struct {
	name  string // in wire.golden
	field sampledField
	value any
}

// generatedSamples returns a sample for each field of a command or row that has a since tag and holds a
// number, bool or string. wire.golden pins those that have no hand-written sample.
func generatedSamples() (list []generatedSample) {
	written, _ := handWrittenSamples()
	add := func(subject string, typ reflect.Type) {
		if !slices.ContainsFunc(written, func(v any) bool { return reflect.TypeOf(v) == typ }) {
			return // a type's first sample is written by hand
		}
		for _, field := range reflect.VisibleFields(typ) {
			if field.Tag.Get(sinceTag) == "" || len(field.Index) > 1 && typ.Field(field.Index[0]).Type != plainSettingsType {
				continue
			}
			if sample := reflect.New(typ).Elem(); setSampleValue(sample.FieldByIndex(field.Index)) {
				number, _, _ := strings.Cut(field.Tag.Get("cbor"), ",")
				list = append(list, generatedSample{"field " + number + " of " + subject, sampledField{typ, field.Name}, sample.Interface()})
			}
		}
	}
	for _, r := range registrations {
		add(r.name, r.typ)
	}
	add("an amendment", reflect.TypeFor[Amendment]())
	for table := range reflect.TypeFor[store.State]().Fields() {
		if all, ok := table.Type.MethodByName("All"); ok {
			add(strings.ToLower(table.Name), all.Type.Out(0).In(0).In(0)) // iter.Seq[row]
		}
	}
	return list
}

// setSampleValue gives a scalar a value other than zero, and reports whether v is a scalar.
func setSampleValue(v reflect.Value) bool {
	switch {
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		return setSampleValue(v.Elem())
	case v.Kind() == reflect.Bool:
		v.SetBool(true)
	case v.Kind() == reflect.String:
		v.SetString("a")
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	}
	return !v.IsZero()
}

// TestGeneratedSamplesRoundTrip fails if two fields have one number, because the library then drops both.
func TestGeneratedSamplesRoundTrip(t *testing.T) {
	list := generatedSamples()
	if !slices.ContainsFunc(list, func(s generatedSample) bool { return s.name == "field 111 of team.put" }) {
		t.Error("wrap_up_seconds has no generated sample")
	}
	for _, s := range list {
		got := reflect.New(s.field.of)
		if err := store.DecMode.Unmarshal(store.Encode(s.value), got.Interface()); err != nil || !reflect.DeepEqual(got.Elem().Interface(), s.value) {
			t.Errorf("%s (%s) is lost in encoding (%v): give it an unused CBOR number", s.name, s.field.name, err)
		}
	}
}
