package ruletemplate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/rulelint"
	"github.com/rondohq/rondo/fsm/store"
)

// departments each have a team, an inbox and a form of that name. No inbox uses the team special.
var departments = []string{"sales", "support", "billing"}

// newCompany returns three departments. The agent shared is in all of their teams, and on a shift that ends after 10 seconds.
func newCompany(t *testing.T) *fixture {
	d := &fixture{t: t, state: store.NewState(), nowMs: second}
	d.applyCommands(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, ClusterID: "test"})
	d.state.FeatureLevel = store.MaxFeatureLevel
	for _, name := range append([]string{"shared", "special"}, departments...) {
		d.applyCommands(fsm.PutAgent{ID: store.AgentID(name), Name: name, Languages: []string{"de"}})
		d.applyCommands(fsm.PutPresence{Agent: store.AgentID(name), Status: "available"})
	}
	d.applyCommands(fsm.PutTeam{ID: "special", Name: "Special", Members: teamMembers("special")})
	for _, name := range departments {
		team := store.TeamID(name)
		d.applyCommands(fsm.PutTeam{ID: team, Name: name, Members: teamMembers(store.AgentID(name), "shared")})
		assignment := fsm.InboxAssignment{Mode: "rotation", Team: team, Forms: "assign"}
		d.applyCommands(fsm.PutInbox{ID: store.InboxID(name), Name: name, Previews: true, Assignment: assignment})
	}
	days := []string{"mon"}
	d.applyCommands(fsm.PutSchedule{
		ID: "office", Name: "Office", Zone: "UTC", Weekly: []fsm.WeeklyHours{{Days: days, From: "09:00", To: "17:00"}},
		Shifts: []fsm.Shift{
			{Name: "early", Days: days, From: "06:00", To: "14:00", Agents: []fsm.RosterEntry{{Agent: "shared"}}},
			{Name: "late", Days: days, From: "14:00", To: "22:00", Agents: []fsm.RosterEntry{{Agent: "special"}}},
		},
		Ahead: store.ScheduleHorizon{
			Zones: "test", FromMs: second, UntilMs: 1_000_000 * second, On: 0b010,
			Transitions: []store.ScheduleTransition{{AtMs: 11 * second, On: 0b101}},
		},
	})
	return d
}

func (d *fixture) publish(id store.RuleID, body store.RuleBody) {
	d.t.Helper()
	d.applyCommands(fsm.PutRule{ID: id, Name: string(id), RuleBody: body}, fsm.PublishRule{ID: id})
}

// conversationOf returns a contact's only conversation.
func (d *fixture) conversationOf(id string) store.Conversation {
	d.t.Helper()
	contact, _ := d.state.Contacts.ByID(store.ContactID(id))
	conversations := slices.Collect(d.state.Conversations.OfContact(contact.Handle))
	if len(conversations) != 1 {
		d.t.Fatalf("contact %s has %d conversations, want 1", id, len(conversations))
	}
	return conversations[0]
}

func (d *fixture) hasRun(rule store.RuleID, conversation store.Conversation) bool {
	for rec := range d.state.ConversationHistory(conversation) {
		if rec.Actor == "rule:"+string(rule) {
			return true
		}
	}
	return false
}

// playDay sends every department customers who meet the conditions of all templates, and returns what became of each.
func (d *fixture) playDay() map[string]string {
	outcomes := map[string]string{}
	for _, name := range departments {
		for _, kind := range []string{"closed", "tagged", "waiting", "ignored", "form"} {
			id, inbox := name+"-"+kind, store.InboxID(name)
			from := store.Sender{Address: id + "@" + id + ".example"}
			outcomes[id] = ""
			d.applyCommands(fsm.PutContact{
				ID: store.ContactID(id), Name: id, Addresses: []string{from.Address}, Language: "Deutsch", Region: "DE", Tags: []string{"vip"},
			})
			if kind == "form" {
				answers := []store.Answer{{Label: "utm_source", Value: "AD"}}
				d.applyCommands(fsm.SubmitForm{Inbox: inbox, ID: id, Form: name, From: from, MintedContact: "new", Answers: answers})
				continue
			}
			d.applyCommands(fsm.ReceiveMessage{
				Inbox: inbox, ID: id, From: from, MintedContact: "new", MintedID: store.ConversationID(id),
				Attributes: map[string]string{"source": "ad", store.AutomaticReplyAttribute: "true"}, Excerpt: store.Excerpt{Text: "refund"},
			})
		}
		d.applyCommands(fsm.CloseConversation{Conversation: store.ConversationID(name + "-closed")})
		d.applyCommands(fsm.PutTag{Conversation: store.ConversationID(name + "-tagged"), Tag: "gold"})
	}
	d.applyCommands(fsm.QualifyContact{Contact: "sales-form"}) // it names no inbox, and concerns only this contact
	d.advanceSeconds(10)
	d.advanceSeconds(3600)
	for id := range outcomes {
		c := d.conversationOf(id)
		outcomes[id] = fmt.Sprintf("team %s, agent %s, priority %d, tags %v, rule %t", d.state.Teams.IDOf(c.Assignment.Team),
			d.state.Agents.IDOf(c.Assignment.Assignee), c.Priority, c.Tags, d.hasRun("new", c))
	}
	return outcomes
}

// valuesForSales limits a template to the department sales, and otherwise sends conversations to the team special.
func valuesForSales(template Template) map[string]string {
	all := map[string]string{
		"inbox": "sales", "form": "sales", "team": "special", "to": "special", "new": "special", "returning": "special", "agent": "special",
		"schedule": "office", "tag": "gold", "keywords": "refund",
		"languages": "de=special", "countries": "Germany=special", "regions": "de=special", "sources": "ad=special",
	}
	values := map[string]string{}
	for _, p := range template.Parameters {
		switch {
		case p.Kind == KindTeam && strings.HasPrefix(p.About, "limit the rule"):
			values[p.Name] = "sales"
		case p.Required() || p.Kind == KindInbox:
			values[p.Name] = all[p.Name]
		}
	}
	return values
}

func TestTemplatesChangeOnlyWhatTheyName(t *testing.T) {
	templates, err := All()
	if err != nil {
		t.Fatal(err)
	}
	without := newCompany(t).playDay()
	for _, template := range templates {
		filled, fieldErrors := fill(t, template.Name, valuesForSales(template))
		if len(fieldErrors) > 0 {
			t.Fatalf("%s: %+v", template.Name, fieldErrors)
		}
		d := newCompany(t)
		d.publish("new", filled.RuleBody)
		with := d.playDay()
		if maps.Equal(with, without) {
			t.Errorf("%s changed nothing in sales", template.Name)
		}
		for id, want := range without {
			if !strings.HasPrefix(id, "sales-") && with[id] != want {
				t.Errorf("%s changed %s: got %s, want %s", template.Name, id, with[id], want)
			}
		}
	}
}

// routeOrdinaryCustomers returns the teams of a message and a form in the inbox support, from customers whom no template singles out.
func (d *fixture) routeOrdinaryCustomers() []store.TeamID {
	d.applyCommands(
		fsm.ReceiveMessage{Inbox: "support", ID: "m", From: store.Sender{Address: "a@one.example"}, MintedContact: "writer", MintedID: "m"},
		fsm.SubmitForm{Inbox: "support", ID: "f", Form: "support", From: store.Sender{Address: "b@two.example"}, MintedContact: "lead"},
	)
	return []store.TeamID{
		d.state.Teams.IDOf(d.conversationOf("writer").Assignment.Team), d.state.Teams.IDOf(d.conversationOf("lead").Assignment.Team),
	}
}

func TestTemplatesWarnIfTheyTakeOverAnInbox(t *testing.T) {
	templates, err := All()
	if err != nil {
		t.Fatal(err)
	}
	without := newCompany(t).routeOrdinaryCustomers()
	for _, template := range templates {
		for _, hasDefaultTeam := range []bool{false, true} {
			values := valuesForSales(template)
			delete(values, "inbox")
			if hasDefaultTeam && slices.ContainsFunc(template.Parameters, func(p Parameter) bool { return p.Kind == KindTeams }) {
				values["team"] = "sales"
			}
			filled, _ := fill(t, template.Name, values)
			d := newCompany(t)
			findings := rulelint.CheckRule(d.state, "new", filled.RuleBody, rulelint.Environment{})
			warns := slices.ContainsFunc(findings, func(f rulelint.Finding) bool {
				return f.Code == rulelint.TakesOverInbox && strings.Contains(f.Detail, `"support"`)
			})
			d.publish("new", filled.RuleBody)
			d.advanceSeconds(10)
			with := d.routeOrdinaryCustomers()
			if !slices.Equal(with, without) && !warns {
				t.Errorf("%s with %v: got the teams %v instead of %v, and no warning", template.Name, values, with, without)
			}
		}
	}
}

func TestTemplatesCanBeLimited(t *testing.T) {
	templates, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, template := range templates {
		filled, _ := fill(t, template.Name, valuesForSales(template))
		hasNoInbox := filled.On.On == store.OnContactQualified
		isForOneTeam := filled.On.On == store.OnNoReply && filled.On.Team == "sales"
		if filled.On.Inbox != "sales" && !hasNoInbox && !isForOneTeam {
			t.Errorf("%s cannot be limited to an inbox: its trigger is %+v", template.Name, filled.On)
		}
	}
}

func TestTemplateForSeveralInboxes(t *testing.T) {
	filled, _ := fill(t, "vip", map[string]string{"team": "special", "inbox": "sales, billing"})
	d := newCompany(t)
	d.publish("new", filled.RuleBody)
	for id, outcome := range d.playDay() {
		if strings.HasPrefix(outcome, "team special") == strings.HasPrefix(id, "support-") {
			t.Errorf("%s: %s", id, outcome)
		}
	}
	_, fieldErrors := fill(t, "leads-by-source", map[string]string{"sources": "ad=special", "inbox": "sales,billing"})
	if len(fieldErrors) != 1 || fieldErrors[0].Parameter != "inbox" {
		t.Errorf("a rule on forms with two inboxes: got %+v, want an error for inbox", fieldErrors)
	}
}

func TestTemplateWithoutDefaultTeamHidesNoLaterRule(t *testing.T) {
	for name, parameter := range map[string]string{
		"language-teams": "languages", "by-country": "countries", "by-region": "regions", "by-source": "sources", "leads-by-source": "sources",
	} {
		filled, _ := fill(t, name, map[string]string{parameter: "fr=support,it=billing"})
		d := newCompany(t)
		d.publish("new", filled.RuleBody)
		d.publish("later", store.RuleBody{On: filled.On, Steps: []store.Step{{Assign: &store.AssignStep{Team: "special"}}}})
		if got := d.playDay()["sales-form"]; !strings.HasPrefix(got, "team special") || !strings.HasSuffix(got, "rule false") {
			t.Errorf("%s: got %s, want the team of the later rule", name, got)
		}
	}
}

func TestLanguageTemplateHasOneComparisonForEachTeam(t *testing.T) {
	filled, _ := fill(t, "language-teams", map[string]string{"languages": "de=a,fr=b,Deutsch=a,nl=a", "team": "c"})
	var got []string
	for _, step := range filled.Steps {
		got = append(got, step.Branch.If.Describe())
	}
	want := []string{
		"contact.language as a language in de, nl",
		"contact.language as a language is fr",
		"not (contact.language as a language in de, fr, nl)",
	}
	if !slices.Equal(got, want) || filled.When != nil {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLanguageTemplateComparesTextWhereTheReadingCannot(t *testing.T) {
	template, _, _ := ByName("language-teams")
	for languages, level := range map[string]uint32{"de=a": 14, "de=a,tlh=b": store.MaxFeatureLevel, "de=a,DE=b": store.MaxFeatureLevel} {
		filled, fieldErrors, err := template.FillForLevel(map[string]string{"languages": languages}, level)
		if text := fmt.Sprint(filled.Document); err != nil || len(fieldErrors) > 0 || strings.Contains(text, "read_as") {
			t.Errorf("%s at level %d: %s, %v, %v", languages, level, text, fieldErrors, err)
		}
	}
}
