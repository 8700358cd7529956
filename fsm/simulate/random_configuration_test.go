package simulate_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/input/horizon"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

var (
	randomAgents  = []store.AgentID{"a", "b", "c", "d", "e", "f"}
	randomTeams   = []store.TeamID{"t", "u", "v"}
	randomInboxes = []store.InboxID{"i", "j", "k"}
)

const (
	randomContacts = 60
	randomRules    = 4
)

func (d *randomDesk) agent() store.AgentID { return anyOf(d, randomAgents...) }
func (d *randomDesk) team() store.TeamID   { return anyOf(d, randomTeams...) }
func (d *randomDesk) inbox() store.InboxID { return anyOf(d, randomInboxes...) }
func (d *randomDesk) smallLimit() *uint32  { return new(1 + d.random.Uint32N(3)) }

func (d *randomDesk) contact() store.ContactID {
	return store.ContactID(fmt.Sprint("p", d.random.IntN(randomContacts)))
}

// senderOf returns a contact's address. Contacts whose ids end alike are colleagues.
func senderOf(id store.ContactID) store.Sender {
	address := fmt.Sprintf("%s@firm%s.com", id, id[len(id)-1:])
	return store.Sender{Address: strings.ToUpper(address), Normalized: address}
}

func (d *randomDesk) drawSetup() (commands []fsm.Command) {
	commands = append(commands, fsm.PutAgent{ID: "boss", Name: "Boss", Role: "admin", SortKey: "boss", Collation: collation.Version},
		fsm.PutAgent{ID: "bot", Name: "Bot", Kind: "bot", SortKey: "bot", Collation: collation.Version},
		fsm.PutPresence{Agent: "bot", Status: "available"})
	for _, id := range randomAgents {
		commands = append(commands, d.putAgent(id), fsm.PutPresence{Agent: id, Status: "available"})
	}
	commands = append(commands, d.putGroup("g"), d.putSchedule("office"), putCalendar("a"), d.putAccount())
	for _, id := range randomTeams {
		commands = append(commands, fsm.PutTeam{ID: id, Name: "T", Members: []fsm.TeamMember{{Agent: "a"}, {Agent: "b"}}})
	}
	for i, id := range randomTeams {
		commands = append(commands, d.putTeam(id), d.putInbox(randomInboxes[i], id))
	}
	for i := range randomRules {
		id := store.RuleID(fmt.Sprint("r", i))
		commands = append(commands, d.putRule(id), fsm.PublishRule{ID: id})
	}
	for range 10 {
		commands = append(commands, d.putContact(d.contact(), ""))
	}
	spare := fsm.PutInbox{ID: "spare", Name: "Spare", Members: []fsm.RosterEntry{{Agent: "a"}, {Agent: "b"}, {Agent: "c"}}, Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "t"}}
	return append(commands, spare, fsm.PutConnector{ID: "desk", Name: "Desk", Kind: "zendesk", Inbox: "i"})
}

func (d *randomDesk) putAgent(id store.AgentID) fsm.Command {
	name := anyOf(d, "", "", "Z") + string(id)
	return fsm.PutAgent{ID: id, Name: name, SortKey: cbor.ByteString(collation.Key(name)), Collation: collation.Version, Role: sometimes(d, "supervisor"),
		Languages: anyOf(d, nil, []string{"de"}, []string{"de"}), Skills: []string{"law"}, SkillLevels: sometimes(d, map[string]uint8{"law": 3}),
		Limits:    sometimes(d, &fsm.LimitSettings{Open: new(2 + *d.smallLimit()), BindsPeople: sometimes(d, true)}),
		Suspended: new(d.random.IntN(30) == 0), Restore: true}
}

func putCalendar(agent store.AgentID) fsm.Command {
	return fsm.PutCalendar{Agent: agent, Zone: "UTC", Host: "calendar.example", Address: store.EncryptedSecret{1}}
}

func (d *randomDesk) putGroup(id store.GroupID) fsm.Command {
	return fsm.PutGroup{ID: id, Name: "G", Members: []fsm.ListedAgent{{Agent: anyOf[store.AgentID](d, "a", "b")}, {Agent: anyOf[store.AgentID](d, "c", "d")}}}
}

func (d *randomDesk) putAccount() fsm.Command {
	return fsm.PutAccount{ID: "firm", Domains: []string{"firm0.com", anyOf(d, "firm1.com", "firm2.com")}, Owner: anyOf(d, "", d.agent())}
}

func (d *randomDesk) putContact(id store.ContactID, moves string) fsm.Command {
	from := senderOf(id)
	return fsm.PutContact{ID: id, Name: "P", Addresses: []string{from.Address}, NormalizedAddresses: []string{from.Normalized}, Owner: sometimes(d, d.agent()), Conversations: moves,
		Tags: sometimes(d, []string{"vip"}), Language: sometimes(d, "de"), Blocked: d.random.IntN(15) == 0}
}

func (d *randomDesk) putSchedule(id store.ScheduleID) fsm.Command {
	c := fsm.PutSchedule{ID: id, Name: "S", Zone: "UTC", Presence: anyOf(d, true, false), Weekly: []fsm.WeeklyHours{{Days: store.WeekdayNames, From: "04:00", To: "22:00"}},
		Shifts: []fsm.Shift{
			{Name: "early", Days: store.WeekdayNames, From: "00:00", To: anyOf(d, "12:00", "15:00"), Agents: []fsm.RosterEntry{{Agent: "a"}, {Agent: "c"}}, Rotate: sometimes(d, "daily")},
			{Name: "late", Days: store.WeekdayNames, From: "12:00", To: "23:00", Agents: []fsm.RosterEntry{anyOf(d, fsm.RosterEntry{Agent: "b"}, fsm.RosterEntry{Group: "g"})}},
		}}
	c.Ahead = horizon.Expand(time.UTC, c.Hours(d.state), d.nowMs)
	return c
}

func (d *randomDesk) putTeam(id store.TeamID) fsm.Command {
	other := anyOf(d, randomTeams...)
	for other == id {
		other = d.team()
	}
	c := fsm.PutTeam{ID: id, Name: "T", SelfJoin: true, WhenAway: sometimes(d, anyOf(d, store.AwayPolicyNames...)), WrapUpSeconds: sometimes(d, uint32(30)),
		DwellSeconds: sometimes(d, new(uint32(10))), UnassignOnClose: sometimes(d, true), Capacity: sometimes(d, &fsm.CapacitySettings{Open: d.smallLimit()}),
		ServiceLevel: sometimes(d, &fsm.ServiceLevelSettings{WithinSeconds: 60}), Rotation: d.drawRotation(other),
		Rate: sometimes(d, anyOf(d, &fsm.RateSettings{Limit: 2, WindowSeconds: 120}, &fsm.RateSettings{Limit: 4, Period: "day"}, &fsm.RateSettings{Limit: 12, Period: "week"})),
		Escalations: anyOf(d, nil, nil, []fsm.EscalationSettings{{When: "no_first_reply", AfterSeconds: 60, Do: "next"}},
			[]fsm.EscalationSettings{{When: anyOf(d, "waiting", "no_first_reply", "no_reply"), AfterSeconds: 40, Do: "team", Team: other}},
			[]fsm.EscalationSettings{{When: "waiting", AfterSeconds: 20, Do: "priority", Priority: new(uint8(5))}, {When: "waiting", AfterSeconds: 90, Do: "agent", Agent: d.agent()}})}
	if c.TimeZone = sometimes(d, "America/Chicago"); c.TimeZone != "" {
		c.Offsets = hours.ZoneOffsets(store.Must(hours.LoadZone(c.TimeZone)), d.nowMs)
	}
	for _, i := range d.random.Perm(len(randomAgents))[:3+d.random.IntN(3)] {
		c.Members = append(c.Members, fsm.TeamMember{Agent: randomAgents[i], Weight: d.smallLimit()})
	}
	c.Members = append(c.Members, sometimes(d, []fsm.TeamMember{{Group: "g"}})...)
	return c
}

func (d *randomDesk) drawRotation(other store.TeamID) *store.RotationSettings {
	after := anyOf(d, nil, new(uint32(30)))
	r := &store.RotationSettings{Strategy: anyOf(d, store.StrategyNames...), Order: anyOf(d, store.OrderNames...), Per: sometimes(d, "inbox"),
		AssignTo: sometimes(d, sometimes(d, anyOf(d, "not_away", "anyone"))), OnReturn: sometimes(d, "next"), DrainBurst: sometimes(d, d.smallLimit()),
		ExcludeTags: sometimes(d, []string{"spam"}), OfferSeconds: sometimes(d, new(uint32(120))),
		Fallback: sometimes(d, anyOf(d, &store.FallbackSettings{To: "agent", Agent: d.agent(), AfterSeconds: after}, &store.FallbackSettings{To: "team", Team: other, AfterSeconds: after}))}
	if r.Strategy == "weighted" && r.Order == "least_recently_assigned" {
		r.Order = "list"
	}
	if r.OfferSeconds != nil {
		r.OfferPauseSeconds, r.PauseAfterMissed = new(uint32(3600)), anyOf[uint32](d, 2, 4)
	}
	return r
}

func (d *randomDesk) putInbox(id store.InboxID, team store.TeamID) fsm.Command {
	c := fsm.PutInbox{ID: id, Name: "I", Capacity: sometimes(d, sometimes(d, &fsm.CapacitySettings{Open: d.smallLimit()})),
		Assignment: fsm.InboxAssignment{Mode: "rotation", Team: team, LastAssignee: sometimes(d, true), SetOwner: sometimes(d, "first_assignee"),
			Reassign: sometimes(d, "supervisors"), WhenOwnerAbsent: anyOf(d, store.OwnerAbsentPolicyNames...), SameCompany: sometimes(d, &store.SameCompany{By: "domain"}),
			Bot: sometimes(d, sometimes[store.AgentID](d, "bot")), ReopenWithinSeconds: sometimes(d, new(uint32(600)))}}
	if d.random.IntN(4) == 0 {
		c.Assignment.Hours, c.Assignment.OutsideHours = "office", anyOf(d, store.OutsideHoursNames...)
	}
	if d.state.FeatureLevel == store.MaxFeatureLevel {
		c.Excluded, c.Previews = sometimes(d, []fsm.RosterEntry{{Agent: d.agent()}}), sometimes(d, true)
		c.Assignment.Forms = anyOf(d, store.FormRoutingNames...)
		c.Assignment.FormOwners = anyOf(d, "use", "use", "ignore")
	}
	if d.worksElsewhere && d.state.FeatureLevel == store.MaxFeatureLevel {
		c.Assignment.UnansweredWaits = anyOf(d, "alert", "ignore")
		c.Assignment.CloseInactiveDays = anyOf[uint32](d, 0, 1)
	}
	for _, i := range d.random.Perm(len(randomAgents))[:sometimes(d, 4)] {
		c.Access = append(c.Access, fsm.RosterEntry{Agent: randomAgents[i]})
	}
	return c
}

// ruleBodies have the placeholders TEAM and AGENT.
var ruleBodies = []string{
	`{"on":{"on":"conversation_opened"},"when":{"field":"conversation.tags","op":"has","value":"vip"},"steps":[{"set_priority":{"priority":5}},{"assign":{"team":"TEAM"}}]}`,
	`{"on":{"on":"conversation_opened"},"when":{"field":"contact.tags","op":"has","value":"vip"},"steps":[{"assign":{"agent":"AGENT","only_available":true}}]}`,
	`{"on":{"on":"conversation_opened","inbox":"i"},"when":{"field":"contact.language","op":"is","value":"de"},"steps":[{"assign":{"team":"TEAM","match":["language"],"strategy":"least_open"}}]}`,
	`{"on":{"on":"conversation_opened"},"when":{"field":"conversation.attribute.topic","op":"is","value":"refund"},"steps":[{"wait":{"seconds":90}},{"assign":{"team":"TEAM","on_shift":"office"}}]}`,
	`{"on":{"on":"conversation_opened","inbox":"j"},"steps":[{"webhook":{"url":"https://crm.invalid/","timeout_seconds":30,"retries":1,"save":{"plan":"plan"},"otherwise":[{"add_tag":{"tag":"unknown"}}]}},
		{"branch":{"if":{"field":"contact.field.plan","op":"is","value":"gold"},"then":[{"assign":{"team":"TEAM"}}]}}]}`,
	`{"on":{"on":"form_submitted","form":"demo"},"steps":[{"assign":{"team":"TEAM","keep_open":true}}]}`,
	`{"on":{"on":"contact_qualified"},"steps":[{"assign":{"team":"TEAM"}}]}`,
	`{"on":{"on":"tag_applied","tag":"vip"},"steps":[{"assign":{"team":"TEAM","within_seconds":60,"otherwise":[{"assign":{"agent":"AGENT"}}]}}]}`,
	`{"on":{"on":"no_reply","for_seconds":300},"steps":[{"requeue":{}}]}`,
	`{"on":{"on":"customer_silent","for_seconds":300},"steps":[{"snooze":{"seconds":7200}}]}`,
	`{"on":{"on":"conversation_reopened"},"when":{"field":"conversation.tags","op":"has","value":"spam"},"steps":[{"close":{}}]}`,
	`{"on":{"on":"shift_ended","schedule":"office"},"steps":[{"requeue":{}}]}`,
}

func (d *randomDesk) putRule(id store.RuleID) fsm.Command {
	c := fsm.PutRule{ID: id, Name: "R"}
	body := strings.NewReplacer("TEAM", string(d.team()), "AGENT", string(d.agent())).Replace(anyOf(d, ruleBodies...))
	if err := json.Unmarshal([]byte(body), &c.RuleBody); err != nil || c.Validate() != nil {
		d.t.Fatalf("%s: %v, %+v", body, err, c.Validate())
	}
	if d.worksElsewhere && d.state.FeatureLevel == store.MaxFeatureLevel {
		c.OfficeHours = anyOf(d, "", store.RespectOfficeHours)
	}
	if c.On.On == store.OnOpened && d.state.FeatureLevel == store.MaxFeatureLevel {
		c.On.IncludeReopened = sometimes(d, true)
	}
	return c
}

func (d *randomDesk) ruleOrder() (ids []store.RuleID) {
	for rule := range d.state.Rules.InOrder() {
		ids = append(ids, rule.ID)
	}
	d.random.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	return ids
}
