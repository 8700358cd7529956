package rulelint

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A fixture is a state with teams and published rules, against which a rule is linted.
type fixture struct {
	t      *testing.T
	state  *store.State
	env    Environment
	minted int
}

var start = time.Date(2026, 11, 21, 9, 0, 0, 0, time.UTC) // a Saturday

// newFixture returns a state with ana (de, support) and ben (en) in team sales, cleo in
// team vip, dora, who is not onboarded, in team night, nobody in team empty, and the
// inboxes wa (rotation to sales), mail (manual, of vip) and vault (only ana may see
// it, rotation to sales).
func newFixture(t *testing.T) *fixture {
	l := &fixture{t: t, state: store.NewState()}
	l.apply(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, ClusterID: "test"})
	off := false
	for _, c := range []fsm.Command{
		fsm.PutAgent{ID: "ana", Name: "Ana", Languages: []string{"de"}, Skills: []string{"support"}},
		fsm.PutAgent{ID: "ben", Name: "Ben", Languages: []string{"en"}},
		fsm.PutAgent{ID: "cleo", Name: "Cleo", Role: "supervisor"},
		fsm.PutAgent{ID: "dora", Name: "Dora", Onboarded: &off},
		fsm.PutTeam{ID: "sales", Name: "Sales", Members: teamMembers("ana", "ben")},
		fsm.PutTeam{ID: "vip", Name: "VIP", Members: teamMembers("cleo")},
		fsm.PutTeam{ID: "night", Name: "Night", Members: teamMembers("dora")},
		fsm.PutTeam{ID: "empty", Name: "Empty"},
		fsm.PutInbox{ID: "wa", Name: "WhatsApp", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
		fsm.PutInbox{ID: "mail", Name: "Mail", Assignment: fsm.InboxAssignment{Mode: "manual", Team: "vip"}},
		fsm.PutInbox{ID: "vault", Name: "Vault", Access: rosterEntries("ana"), Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales"}},
	} {
		l.apply(c)
	}
	return l
}

func rosterEntries(ids ...store.AgentID) (list []fsm.RosterEntry) {
	for _, id := range ids {
		list = append(list, fsm.RosterEntry{Agent: id})
	}
	return list
}

func (l *fixture) apply(c fsm.Command) {
	l.t.Helper()
	l.minted++
	it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(l.minted)})
	now := start.UnixMilli()
	it.NotAfterMs = now + 60_000
	outcomes, err := fsm.Apply(l.state, l.state.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: now, Items: []fsm.Item{it}})
	if err != nil || outcomes[0].Rejection != nil {
		l.t.Fatalf("%+v: %v, %+v", c, err, outcomes)
	}
}

func parseBody(t *testing.T, text string) (b store.RuleBody) {
	t.Helper()
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&b); err != nil {
		t.Fatalf("%v in %s", err, text)
	}
	return b
}

// publish publishes a rule after all others, without going through PublishRule.
func (l *fixture) publish(id store.RuleID, text string) {
	b := parseBody(l.t, text)
	l.put(id, store.Rule{State: store.RulePublished, Draft: b, Live: &b, Version: 1})
}

func (l *fixture) draft(id store.RuleID, text string) {
	l.put(id, store.Rule{Draft: parseBody(l.t, text)})
}

func (l *fixture) put(id store.RuleID, row store.Rule) {
	l.minted++
	row.ID, row.Name, row.Handle, row.Position = id, strings.ToUpper(string(id)), store.RuleHandle(l.minted), uint32(l.minted)
	l.state.Rules.Put(row)
}

// lintFindings returns a rule's findings, each as "severity code pointer".
func (l *fixture) lintFindings(id store.RuleID, text string) (list []string) {
	for _, f := range CheckRule(l.state, id, parseBody(l.t, text), l.env) {
		list = append(list, strings.TrimSpace(fmt.Sprintf("%s %s %s", f.Severity, f.Code, f.Pointer)))
	}
	return list
}

// wantFindings checks that a rule has exactly the given findings. Most rules of these tests name no inbox, so it leaves
// TakesOverInbox to takeover_test.go.
func (l *fixture) wantFindings(text string, want ...string) {
	l.t.Helper()
	isTakeover := func(finding string) bool { return strings.Contains(finding, string(TakesOverInbox)) }
	got := slices.DeleteFunc(l.lintFindings("new", text), isTakeover)
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		l.t.Errorf("of %s\nfound %q\nnot   %q", text, got, want)
	}
}

// onOpenedRule returns the JSON of a conversation_opened rule with these steps.
func onOpenedRule(steps string) string {
	return `{"on":{"on":"conversation_opened"},"steps":[` + steps + `]}`
}

func ruleWithCondition(condition string) string {
	return `{"on":{"on":"conversation_opened"},"when":` + condition + `,"steps":[{"set_priority":{"priority":2}}]}`
}

func assignStepJSON(team string) string { return `{"assign":{"team":"` + team + `"}}` }

func teamMembers(ids ...store.AgentID) (list []fsm.TeamMember) {
	for _, id := range ids {
		list = append(list, fsm.TeamMember{Agent: id})
	}
	return list
}
