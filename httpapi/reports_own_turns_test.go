package httpapi

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const myTurns = "/v1/reports/my-turns"

// A turnsDesk is a cluster with the team t of the agents a and b, and its inbox i.
type turnsDesk struct {
	t *testing.T
	m *fakeCluster
	h http.Handler

	customers int
}

func newTurnsDesk(t *testing.T, m *fakeCluster) *turnsDesk {
	d := &turnsDesk{t: t, m: m, h: newHandler(t, m)}
	setUpTeamAndInbox(t, d.h)
	return d
}

// send sends requests of the form "METHOD PATH BODY", which must succeed, a second apart.
func (d *turnsDesk) send(requests ...string) (r testResponse) {
	d.t.Helper()
	for _, request := range requests {
		method, remainder, _ := strings.Cut(request, " ")
		path, body, _ := strings.Cut(remainder, " ")
		d.m.advanceTime(time.Second)
		if r = doRequest(d.h, method, path, body); r.status >= 300 {
			d.t.Fatalf("%s: %d %s", request, r.status, r.body)
		}
	}
	return r
}

// open opens n conversations, whose ids count up from c1.
func (d *turnsDesk) open(inbox string, n int) {
	d.t.Helper()
	for range n {
		d.customers++
		d.send(fmt.Sprintf(`POST /v1/conversations {"id":"c%d","inbox":%q,"from":{"address":"+1555%04d"}}`, d.customers, inbox, d.customers))
	}
}

func (d *turnsDesk) report(agent, query string) reports.OwnTurnsReport {
	d.t.Helper()
	return getReport[reports.OwnTurnsReport](d.t, d.h, myTurns+query, rest.ActorHeader, "agent:"+agent)
}

func (d *turnsDesk) wantResponse(agent, query string, status int, text string) {
	d.t.Helper()
	if r := doRequest(d.h, "GET", myTurns+query, "", rest.ActorHeader, agent); r.status != status || !strings.Contains(r.body, text) {
		d.t.Errorf("%s as %s: %d %s\nwant %d %s", query, agent, r.status, r.body, status, text)
	}
}

func TestMyTurnsExplainsTheShare(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.open("i", 82)
	halfway := d.m.Now().Add(time.Second).UTC().Format(time.RFC3339)
	d.send(`PUT /v1/agents/a/presence {"status":"away"}`)
	d.open("i", 6)
	d.send(`PUT /v1/conversations/c1/assignee {"agent":"b"}`, `PUT /v1/conversations/c2/assignee {"agent":"a"}`, `PUT /v1/conversations/c3/assignee {"agent":"b"}`)
	for _, c := range [][3]string{
		{"a", "", "41 turns; 44 were due; 3 were missed while you were away."},
		{"b", "", "47 turns; 44 were due; 3 more because others were skipped."},
		{"a", "?to=" + halfway, "41 turns; 41 were due."},
		{"a", "?from=" + halfway, "0 turns; 3 were due; 3 were missed while you were away."},
	} {
		if got := d.report(c[0], c[1]).Summary; got != c[2] {
			t.Errorf("%s%s reads %q, want %q", c[0], c[1], got, c[2])
		}
	}
	d.wantResponse("agent:a", "?limit=1", 200, `"team":"t","conversation":"c88","reason":"away","lost":1,"kind":null,"assignee":null}],"entry_count":6}`)
	d.wantResponse("agent:a", "?list=received&limit=1", 200, `"conversation":"c81","reason":null,"lost":null,"kind":null,"assignee":null}],"entry_count":41}`)
	d.wantResponse("agent:a", "", 200, `"without_turn":[{"kind":"manual","to_others":2,"to_agent":1}]`)
	d.wantResponse("agent:a", "?list=without_turn&format=csv", 200, "Z,t,c3,,,manual,b\r\n")
	d.wantResponse("agent:a", "?limit=10000", 200, `"entry_count":6`)
	d.wantResponse("agent:a", "?limit=10001", 400, "from 1 to 10000")
	d.wantResponse("agent:a", "?list=all", 400, "missed, received, without_turn")
	d.wantResponse("agent:a", "?agent=nobody", 422, "unknown_agent")
	d.wantResponse("system:crm", "", 400, "the caller is not an agent")
}

func TestMyTurnsSummaryNamesTheTwoLargestCauses(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.send(`PUT /v1/inboxes/private {"name":"Private","access":[{"agent":"b"}],"assignment":{"mode":"rotation","team":"t"}}`)
	d.open("private", 8)
	d.send(`PUT /v1/agents/a/presence {"status":"away"}`)
	d.open("i", 4)
	d.send(`PUT /v1/agents/a/presence {"status":"in_break"}`)
	d.open("i", 2)
	d.send(`PUT /v1/agents/a/presence {"status":"available"}`, `PUT /v1/agents/b/presence {"status":"away"}`)
	d.open("i", 20)
	got := d.report("a", "")
	want := []string{"1 was missed while you were away", "1 was missed while you were on a break"}
	if !reflect.DeepEqual(got.OtherCauses, want) ||
		got.Summary != "20 turns; 17 were due; 9 more because others were skipped; 4 were missed because you had no access to the inbox." {
		t.Errorf("%q, and %q", got.Summary, got.OtherCauses)
	}
}

func TestMyTurnsCountsOthersOnlyWhileAMember(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.open("i", 6)
	d.send(`PUT /v1/agents/c {"name":"C"}`, `PUT /v1/conversations/c1/assignee {"agent":"b"}`)
	d.wantResponse("agent:c", "?team=t", 200, `"teams":[],"hidden_teams":[],"team_turns":0`)
	d.send(`PUT /v1/teams/t/members/c`, `PUT /v1/conversations/c3/assignee {"agent":"b"}`, `DELETE /v1/teams/t/members/c`, `PUT /v1/conversations/c5/assignee {"agent":"b"}`)
	d.wantResponse("agent:c", "?list=without_turn", 200, `"conversation":"c3","reason":null,"lost":null,"kind":"manual","assignee":"b"}],"entry_count":1}`)
	d.wantResponse("agent:c", "?from="+d.m.Now().UTC().Format(time.RFC3339), 200, `"teams":[]`)
}

// TestMyTurnsShowsWorkThatBypassesTheRotation: an inbox's work can be steered without ever reaching its team.
func TestMyTurnsShowsWorkThatBypassesTheRotation(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.send(`PUT /v1/contacts/p/owner {"agent":"b"}`, `POST /v1/conversations {"inbox":"i","contact":"p"}`,
		`PUT /v1/rules/r {"name":"R","on":{"on":"conversation_opened","inbox":"i"},"steps":[{"assign":{"agent":"b"}}]}`, `POST /v1/rules/r/publish`)
	d.open("i", 2)
	d.wantResponse("agent:a", "", 200, `"without_turn":[{"kind":"rule","to_others":2,"to_agent":0},{"kind":"owner","to_others":1,"to_agent":0}]`)
}

func TestShowTurnsSetting(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = feature.NewTeamsShowTurns.Level() - 1
	d := newTurnsDesk(t, m)
	const members = `"name":"T","members":[{"agent":"a"}]`
	wantSetting := func(request string, want bool) {
		t.Helper()
		if r := d.send(request); !strings.Contains(r.body, fmt.Sprintf(`"show_turns":%t`, want)) {
			t.Errorf("%s: want show_turns %t in %s", request, want, r.body)
		}
	}
	wantSetting(`PATCH /v1/teams/t {"name":"During the upgrade"}`, false)
	if m.state.Has(feature.NewTeamsShowTurns) {
		t.Fatal("a PATCH needed the new feature level")
	}
	m.state.FeatureLevel++
	wantSetting(`PUT /v1/teams/t {`+members+`}`, false)
	d.open("i", 2)
	d.wantResponse("agent:a", "", 403, "rondo team set t --show-turns")

	wantSetting(`PUT /v1/teams/new {`+members+`}`, true)
	wantSetting(`PUT /v1/teams/new {`+members+`}`, true)
	wantSetting(`PATCH /v1/teams/new {"self_join":true}`, true)
	wantSetting(`PUT /v1/teams/quiet {"name":"Q","show_turns":false}`, false)
	d.wantResponse("agent:a", "", 200, `"teams":["new"],"hidden_teams":["t"],"team_turns":0,"summary":"0 turns; 0 were due."`)
	d.wantResponse("agent:a", "?team=t", 403, "does not show turns")

	wantSetting(`PATCH /v1/teams/t {"show_turns":true}`, true)
	d.wantResponse("agent:a", "", 200, `"teams":["new","t"],"hidden_teams":[],"team_turns":2`)
	d.send(`PUT /v1/reports/settings {"per_agent":false}`)
	d.wantResponse("agent:a", "", 403, "figures per agent are off")
}

// TestMyTurnsInALargeTeam: the agreement holds although a decision names only 32 skipped members.
func TestMyTurnsInALargeTeam(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	for i := range 60 {
		d.send(fmt.Sprintf(`PUT /v1/agents/m%02d {"name":"M%02d"}`, i, i), fmt.Sprintf(`PUT /v1/teams/t/members/m%02d`, i))
	}
	d.open("i", 200)
	rows := getReport[reports.TurnsReport](t, d.h, "/v1/reports/turns").Agents
	for _, row := range rows {
		if own := d.report(row.Agent, ""); !reflect.DeepEqual(own.Share, row) {
			t.Errorf("the agent sees\n%+v, and the supervisor\n%+v", own.Share, row)
		}
	}
	if first, last := d.report("m00", "").Summary, d.report("m59", "").Summary; len(rows) != 62 ||
		first != "0 turns; 3 were due; 3 were missed while you were unavailable." || last != first {
		t.Errorf("of %d agents, the first reads %q and the last %q", len(rows), first, last)
	}
}

// TestMyTurnsHidesCustomersAndAbsences sends conversations of an inbox that lead-a cannot see to their team.
func TestMyTurnsHidesCustomersAndAbsences(t *testing.T) {
	c := newAccessFixture(t)
	c.mustSend("admin", `PUT /v1/access/settings {"restrict_agents":true}`, `PUT /v1/teams/team-b/members/lead-a`, `PATCH /v1/teams/team-b {"rotation":{"offer_seconds":0}}`,
		`POST /v1/conversations {"id":"zq-talk-b-2","inbox":"box-b","from":{"address":"2@example.com"}}`,
		`POST /v1/conversations {"id":"zq-talk-b-3","inbox":"box-b","from":{"address":"3@example.com"}}`,
		`PUT /v1/conversations/zq-talk-b/assignee {"agent":"asked-b"}`, `POST /v1/teams/team-a/rotation/credit {"agent":"lead-a","reason":"zq-reason-a"}`)
	for name, scope := range map[string]string{"of-team": `"teams":["team-a"]`, "of-inbox": `"inboxes":["box-a"]`} {
		c.secrets[name] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/`+name+` {"name":"T","agent":"lead-a",`+scope+`}`))
	}
	want := func(by, query string, status int, text string) {
		t.Helper()
		if r := c.send(by, "GET "+myTurns+query); r.status != status || !strings.Contains(r.body, text) {
			t.Errorf("%s as %s: %d %s\nwant %d %s", query, by, r.status, r.body, status, text)
		}
	}
	for _, by := range []string{"agent", "desk-for-agent", "of-team", "of-inbox", "sue", "auditor-of-team"} {
		for _, query := range []string{"missed", "received", "without_turn", "missed&format=csv", "without_turn&format=csv"} {
			r := c.mustSend(by, "GET "+myTurns+"?agent=lead-a&list="+query)
			for _, secret := range []string{conversationOfB, "zq-person", "zq-reason", "box-b", "asked-b", "away-"} {
				if strings.Contains(r.body, secret) {
					t.Errorf("%s sees %s in %s", by, secret, r.body)
				}
			}
		}
	}
	want("agent", "?list=received", 200, `"conversation":"zq-talk-a"`)
	want("agent", "", 200, `"team":"team-b","conversation":null,"reason":"no_access"`)
	want("agent", "?list=without_turn", 200, `"conversation":null,"reason":null,"lost":null,"kind":"manual","assignee":null`)
	want("admin", "?agent=lead-a&list=without_turn", 200, `"conversation":"zq-talk-b","reason":null,"lost":null,"kind":"manual","assignee":"asked-b"`)
	for _, by := range []string{"of-team", "of-inbox"} {
		want(by, "", 200, `"without_turn":[],"list":"missed","entries":[]`)
	}
	want("sue", "?agent=lead-a", 200, `"without_turn":[],"list":"missed","entries":[]`)
	for _, by := range []string{"agent", "desk", "of-team", "integration-of-inbox", "operator"} {
		want(by, "?agent=lead-b", 403, "not_permitted")
	}

	_, share, _ := strings.Cut(c.mustSend("agent", "GET "+myTurns).body, `"share":`)
	share, _, _ = strings.Cut(share, `,"rounded":`)
	if all := strings.Replace(c.mustSend("admin", "GET /v1/reports/turns").body, " (zq-reason-a)", "", 1); !strings.Contains(share, "no_access") || !strings.Contains(all, share) {
		t.Errorf("the agent sees\n%s, and an admin\n%s", share, all)
	}
}
