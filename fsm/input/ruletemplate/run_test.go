package ruletemplate

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// mustApply applies one command that must be accepted.
func mustApply(t *testing.T, s *store.State, n int, c fsm.Command) store.Result {
	t.Helper()
	it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint("run", n)})
	it.NotAfterMs = 60_000
	outcomes, err := fsm.Apply(s, s.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: 1000, Items: []fsm.Item{it}})
	if err != nil || outcomes[0].Rejection != nil {
		t.Fatalf("%+v: %v, %+v", c, err, outcomes)
	}
	return outcomes[0].Result
}

// TestTemplatesRun checks that each template triggered by an opening assigns the conversation, for one inbox
// and for all. It omits by-shift and office-hours, which need a schedule.
func TestTemplatesRun(t *testing.T) {
	for _, name := range []string{"round-robin", "round-robin-online", "least-open", "by-language", "language-teams", "by-region", "by-source",
		"vip", "new-and-returning", "dedicated-agent", "agent-from-field"} {
		for _, inbox := range []string{"", "wa"} {
			template, _, err := ByName(name)
			if err != nil {
				t.Fatal(err)
			}
			values := map[string]string{}
			for _, p := range template.Parameters {
				isNeeded := p.Required() || p.Kind == KindTeam
				if isNeeded || p.Name == "inbox" && inbox != "" {
					values[p.Name] = validValues[p.Name]
				}
			}
			filled, _ := fill(t, name, values)
			s := newState(t)
			mustApply(t, s, 1, fsm.PutPresence{Agent: "ana", Status: "available"})
			mustApply(t, s, 2, fsm.PutContact{ID: "p", Name: "P", Language: "de", Region: "US-TX", Tags: []string{"vip"}})
			mustApply(t, s, 3, fsm.PutRule{ID: "new", Name: template.Title, RuleBody: filled.RuleBody})
			mustApply(t, s, 4, fsm.PublishRule{ID: "new"})
			r := mustApply(t, s, 5, fsm.OpenConversation{ID: "c", Inbox: "wa", Contact: "p"})
			rec, ok := s.Records.ByID(r.Decision)
			if !ok || rec.Decision == nil || rec.Decision.Rule != "new" || rec.Decision.Assignee == 0 {
				t.Errorf("%s, inbox %q: %+v", name, inbox, rec.Decision)
			}
		}
	}
}

// TestLeadTemplatesRun checks that forms and qualified contacts become leads, and that a closed conversation
// is unassigned.
func TestLeadTemplatesRun(t *testing.T) {
	begun := func(name string) *store.State {
		values := map[string]string{"team": "sales"}
		if name == "form-leads" {
			values["form"] = "landing"
		}
		filled, _ := fill(t, name, values)
		s := newState(t)
		mustApply(t, s, 1, fsm.PutPresence{Agent: "ana", Status: "available"})
		mustApply(t, s, 2, fsm.PutContact{ID: "p", Name: "P"})
		mustApply(t, s, 3, fsm.PutRule{ID: "new", Name: name, RuleBody: filled.RuleBody})
		mustApply(t, s, 4, fsm.PublishRule{ID: "new"})
		return s
	}
	given := func(s *store.State, contact store.ContactHandle) bool {
		row, _ := s.Contacts.Get(contact)
		return row.Owner != 0
	}
	s := begun("form-leads")
	r := mustApply(t, s, 5, fsm.SubmitForm{Inbox: "wa", ID: "f", Form: "landing", From: store.Sender{Address: "+1"}, MintedContact: "q"})
	if !given(s, store.ContactHandle(r.Subject.Handle)) {
		t.Error("a form became nobody's lead")
	}
	s = begun("qualified-leads")
	r = mustApply(t, s, 5, fsm.QualifyContact{Contact: "p"})
	if !given(s, store.ContactHandle(r.Subject.Handle)) {
		t.Error("a qualified contact became nobody's lead")
	}
	for _, paused := range []bool{true, false} {
		s = begun("unassign-after-close")
		if paused {
			mustApply(t, s, 5, fsm.PauseRule{ID: "new"})
		}
		mustApply(t, s, 6, fsm.OpenConversation{ID: "c", Inbox: "wa", Contact: "p"})
		mustApply(t, s, 7, fsm.CloseConversation{Conversation: "c"})
		if row, _ := s.Conversations.ByID("c"); (row.Assignment.Assignee != 0) != paused || row.Status != store.StatusClosed {
			t.Errorf("closed, with the rule paused: %v, it is %+v", paused, row.Assignment)
		}
	}
}

func TestLanguageTeamsCoverVariants(t *testing.T) {
	filled, _ := fill(t, "language-teams", map[string]string{"languages": "es-AR=argentina,es=spanish", "team": "other"})
	for language, want := range map[string]store.TeamID{
		"es": "spanish", "es-MX": "spanish", "es_419": "spanish", "es-AR": "argentina", "est": "other", "": "other",
	} {
		s := newState(t)
		members := []fsm.TeamMember{{Agent: "ana"}}
		mustApply(t, s, 1, fsm.PutTeam{ID: "argentina", Name: "A", Members: members})
		mustApply(t, s, 2, fsm.PutTeam{ID: "spanish", Name: "S", Members: members})
		mustApply(t, s, 3, fsm.PutTeam{ID: "other", Name: "O", Members: members})
		mustApply(t, s, 4, fsm.PutContact{ID: "p", Name: "P", Language: language})
		mustApply(t, s, 5, fsm.PutRule{ID: "new", Name: "N", RuleBody: filled.RuleBody})
		mustApply(t, s, 6, fsm.PublishRule{ID: "new"})
		mustApply(t, s, 7, fsm.OpenConversation{ID: "c", Inbox: "wa", Contact: "p"})
		c, _ := s.Conversations.ByID("c")
		if team, _ := s.Teams.Get(c.Assignment.Team); team.ID != want {
			t.Errorf("%q went to team %q, want %q", language, team.ID, want)
		}
	}
}
