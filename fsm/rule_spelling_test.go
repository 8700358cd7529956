package fsm

import (
	"slices"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestComparisonsImplyTheirReading(t *testing.T) {
	state := newHarness(t).state
	for _, c := range []struct {
		field, op, value string
		matches, misses  []string
	}{
		{"size", "at_least", "500", []string{"500", "1,000", "1000+", "1.000", "$5k", "501-1000"}, []string{"2.5", "51-2000", "many", ""}},
		{"size", "less_than", "50", []string{"2.5", "2.125", "0.500", "-1.000", "1-10"}, []string{"1.000", "1234.560", "10+", "few", ""}},
		{"weight", "at_most", "2.5", []string{"2.500", "2,5"}, []string{"2.510"}},
		{"size", "is", "1000", []string{"1000"}, []string{"1,000"}},
		{"Your-language", "is", "de", []string{"de", "DE", "de-CH", "German", "Deutsch"}, []string{"fr", ""}},
		{"Your-language", "is_not", "de", []string{"fr", "Klingon", ""}, []string{"de", "Deutsch"}},
		{"programming_language", "is", "Go", []string{"Go"}, []string{"Python", ""}},
		{"programming_language", "is_not", "Go", []string{"Python"}, []string{"Go"}},
		{"Country", "is", "Germany", []string{"de", "DEU", "Deutschland", "DE-BY"}, []string{"FR", "de-LU"}},
		{"country", "is", "US-CA", []string{"US-CA"}, []string{"US-NY", "US"}},
		{"country", "is_not", "Scotland", []string{"England", "UK"}, []string{"Scotland"}},
		{"country", "is", "UK", []string{"Scotland", "GB"}, []string{"Ireland"}},
		{"landing", "is", "DE", []string{"DE"}, []string{"de", "Germany"}},
	} {
		condition := store.Condition{Field: "contact.field." + c.field, Op: c.op, Value: c.value}
		for _, answer := range slices.Concat(c.matches, c.misses) {
			facts := store.ConditionContext{State: state, Contact: store.Contact{Handle: 1}, ReadsThousands: true}
			facts.Answers = []store.Attribute{{Name: c.field, Value: answer}}
			if got, want := condition.IsMet(&facts), slices.Contains(c.matches, answer); got != want {
				t.Errorf("%s for %q: got %t, want %t", condition.Describe(), answer, got, want)
			}
		}
	}
}

func TestContactLanguageAndRegionMatchInAnySpelling(t *testing.T) {
	facts := store.ConditionContext{State: newHarness(t).state, Contact: store.Contact{Handle: 1}}
	facts.Contact.Language, facts.Contact.Region = "German", "emea-North"
	for _, c := range []struct {
		field, value string
		want         bool
	}{
		{"contact.language", "de", true},
		{"contact.language", "de-CH", false},
		{"contact.region", "EMEA-north", true},
		{"contact.region", "EMEA", false},
		{"contact.country", "emea", true},
	} {
		condition := store.Condition{Field: c.field, Op: store.OpIs, Value: c.value}
		if got := condition.IsMet(&facts); got != c.want {
			t.Errorf("%s: got %t, want %t", condition.Describe(), got, c.want)
		}
	}
}

func TestRulesOfOlderLevelsKeepPlainDecimals(t *testing.T) {
	h := newHarnessAt(t, 16)
	put := func(id store.RuleID, limit string) {
		body := store.RuleBody{
			On:    store.Trigger{On: store.OnOpened},
			When:  &store.Condition{Field: "contact.field.size", Op: store.OpAtLeast, Value: limit},
			Steps: []store.Step{{AddTag: &store.TagStep{Tag: string(id)}}},
		}
		h.mustApply(PutRule{ID: id, Name: string(id), RuleBody: body}, PublishRule{ID: id})
	}
	put("old", "400")
	h.mustApply(PutInbox{ID: "i", Name: "I"}, RaiseSemantics{To: store.MaxFeatureLevel})
	put("old", "500")
	put("new", "500")
	for _, c := range []struct{ id, size, want string }{{"a", "1,000", "old"}, {"b", "1.000", "new"}} {
		id := store.ConversationID(c.id)
		contact := PutContact{ID: store.ContactID(c.id), Name: "P", Fields: map[string]string{"size": c.size}}
		h.mustApply(contact, OpenConversation{ID: id, Inbox: "i", Contact: contact.ID})
		if got := h.conversation(id).Tags; !slices.Equal(got, []string{c.want}) {
			t.Errorf("%s got the tags %v, want %s", c.size, got, c.want)
		}
	}
}

func TestUpgradeServesRegionsAndEndsWaitsForOwners(t *testing.T) {
	s := newDirectRouteFixture(t, 16, true)
	s.z.Regions = []string{"DE"}
	s.inbox.Members = []RosterEntry{{Agent: "z"}}
	s.inbox.Assignment.WhenOwnerAbsent = "wait"
	s.save()
	s.mustApply(OpenConversation{ID: "queued", Inbox: "i", Contact: "p", Requires: &store.Requirement{Region: "Germany"}})
	s.mustApply(PutContact{ID: "q", Name: "Q", Owner: "bob"}, OpenConversation{ID: "reserved", Inbox: "i", Contact: "q"})
	wantAssignee := func(want store.AgentID) {
		t.Helper()
		for _, id := range []store.ConversationID{"queued", "reserved"} {
			if got := s.state.Agents.IDOf(s.conversation(id).Assignment.Assignee); got != want {
				t.Errorf("%s is assigned to %q, want %q", id, got, want)
			}
		}
	}
	wantAssignee("")
	s.mustApply(RaiseSemantics{To: store.MaxFeatureLevel})
	wantAssignee("z")
}
