package httpapi

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/scripts/tier"
)

func (d *turnsDesk) addMember(id string) {
	d.send(fmt.Sprintf(`PUT /v1/agents/%s {"name":%q}`, id, id), "PUT /v1/teams/t/members/"+id)
}

func (d *turnsDesk) setStatus(agent, status string) {
	d.send(fmt.Sprintf(`PUT /v1/agents/%s/presence {"status":%q}`, agent, status))
}

func (d *turnsDesk) openRequiring(requires string, n int) {
	for range n {
		d.customers++
		d.send(fmt.Sprintf(`POST /v1/conversations {"inbox":"i","from":{"address":"x%d"},"requires":%s}`, d.customers, requires))
	}
}

func (d *turnsDesk) openOwnedBy(agent string, n int) {
	for i := range n {
		d.send(fmt.Sprintf(`PUT /v1/contacts/p%d {"name":"P","owner":%q}`, i, agent),
			fmt.Sprintf(`POST /v1/conversations {"inbox":"i","contact":"p%d"}`, i))
	}
}

// A workCase is played in a team of the available agents a, b and c.
type workCase struct {
	play  func(*turnsDesk)
	query string
	want  map[string]string // the text of each agent
}

var workCases = map[string]workCase{
	"moved by hand": {
		play: func(d *turnsDesk) {
			d.open("i", 15)
			for i := 2; i <= 15; i += 3 {
				d.send(fmt.Sprintf(`PUT /v1/conversations/c%d/assignee {"agent":"a"}`, i))
			}
		},
		want: map[string]string{
			"a": "kept 10, 5 above an even share: 5 more by hand",
			"b": "kept 0, 5 below an even share: 5 fewer from passing work on",
			"c": "kept 5, which matches an even share",
		},
	},
	"half a round": {
		play: func(d *turnsDesk) {
			d.send(`PATCH /v1/teams/t {"members":[{"agent":"a"},{"agent":"b"}]}`)
			d.open("i", 1)
		},
		want: map[string]string{"a": "kept 1, which matches an even share", "b": "kept 0, which is less than 1 below an even share"},
	},
	"owners": {
		play: func(d *turnsDesk) {
			d.openOwnedBy("a", 9)
			d.open("i", 15)
		},
		want: map[string]string{
			"a": "kept 14, 6 above an even share: 6 more as owner",
			"b": "kept 5, 3 below an even share: 3 fewer because others got more as owners",
		},
	},
	"equal totals under fewest_given": {
		play: func(d *turnsDesk) {
			d.send(`PATCH /v1/teams/t {"rotation":{"strategy":"fewest_given"}}`)
			d.openOwnedBy("a", 5)
			d.open("i", 22)
		},
		want: map[string]string{"a": "kept 9, which matches an even share", "b": "kept 9, which matches an even share"},
	},
	"a break that everyone takes": {
		play: func(d *turnsDesk) {
			for _, agent := range []string{"a", "b", "c"} {
				d.setStatus(agent, "in_break")
				d.open("i", 30)
				d.setStatus(agent, "available")
			}
			d.setStatus("a", "away")
			d.open("i", 12)
		},
		want: map[string]string{"a": "kept 30, 4 below an even share: 4 fewer while away"},
	},
	"unassigned on close": {
		play: func(d *turnsDesk) {
			d.send(`PATCH /v1/teams/t {"unassign_on_close":true}`)
			d.open("i", 3)
			d.send("POST /v1/conversations/c1/close")
		},
		want: map[string]string{"a": "kept 1, which matches an even share"},
	},
	"territories": {
		play: func(d *turnsDesk) {
			d.send(`PATCH /v1/agents/a {"regions":["DE"]}`, `PATCH /v1/agents/b {"regions":["DE"]}`, `PATCH /v1/agents/c {"regions":["FR"]}`)
			for range 6 {
				d.openRequiring(`{"region":"DE"}`, 4)
				d.openRequiring(`{"region":"FR"}`, 1)
			}
		},
		want: map[string]string{"c": "kept 6, 4 below an even share: 4 fewer while missing a required language, region or skill"},
	},
	"away in the shared ring": {
		play: func(d *turnsDesk) {
			for i := range 60 {
				if i == 30 {
					d.setStatus("c", "away")
				}
				d.send(fmt.Sprintf(`PUT /v1/agents/author%d {"name":"Author"}`, i))
				d.openRequiring(fmt.Sprintf(`{"not":["author%d"]}`, i), 1)
			}
		},
		want: map[string]string{"c": "kept 10, 10 below an even share: 10 fewer while away"},
	},
	"excluded author": {
		play: func(d *turnsDesk) { d.openRequiring(`{"not":["a"]}`, 12) },
		want: map[string]string{"a": "kept 0, 4 below an even share: 4 fewer while excluded from a conversation"},
	},
	"one of two inboxes": {
		play: func(d *turnsDesk) {
			d.send(`PUT /v1/inboxes/j {"name":"J","assignment":{"mode":"rotation","team":"t"}}`)
			for range 9 {
				d.open("i", 1)
				d.open("j", 2)
			}
		},
		query: "?inbox=i",
		want:  map[string]string{"b": "kept 0, 3 below an even share: 3 fewer because turns fell on other inboxes"},
	},
	"more absent members than a decision lists": {
		play: func(d *turnsDesk) {
			for i := range 37 {
				d.addMember(fmt.Sprintf("m%02d", i))
			}
			d.open("i", 120)
			d.setStatus("m36", "away")
			d.open("i", 80)
		},
		want: map[string]string{
			"m35": "kept 0, 5 below an even share: 5 fewer while unavailable",
			"m36": "kept 0, 5 below an even share: 3 fewer while unavailable, 2 fewer while away",
		},
	},
	"a newcomer and many team changes": {
		play: func(d *turnsDesk) {
			d.open("i", 12)
			d.addMember("new")
			d.setStatus("new", "available")
			d.open("i", 4)
			for range store.MaxRevisions {
				d.send("DELETE /v1/teams/t/members/c", "PUT /v1/teams/t/members/c")
			}
		},
		want: map[string]string{"new": "kept 1, which matches an even share"},
	},
}

func TestFairnessReportNamesTheTrueCause(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, c := range workCases {
		t.Run(name, func(t *testing.T) {
			d := newTurnsDesk(t, newClusterAtLatestLevel(t))
			d.addMember("c")
			d.setStatus("c", "available")
			c.play(d)
			got := map[string]string{}
			for _, row := range getReport[reports.TurnsReport](t, d.h, "/v1/reports/turns"+c.query).Agents {
				got[row.Agent] = row.Text
			}
			for agent, want := range c.want {
				if got[agent] != want {
					t.Errorf("%s: got %q, want %q", agent, got[agent], want)
				}
			}
			wantTexts(t, d.send("GET /v1/reports/turns"+c.query).body, "!unexplained")
		})
	}
}

func TestEscalationIsNoDeclinedOffer(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.send(`PATCH /v1/teams/t {"escalations":[{"when":"no_first_reply","after_seconds":60,"do":"next"}]}`)
	d.open("i", 12)
	for i := 2; i <= 12; i += 2 {
		d.send(fmt.Sprintf("POST /v1/conversations/c%d/close", i))
	}
	d.m.advanceTime(time.Minute)
	d.setStatus("b", "available")
	wantTexts(t, d.send("GET /v1/reports/my-turns?agent=a").body, `"passed_on":6`, `"excluded":true`, "!offer")
	wantTexts(t, d.send("GET /v1/conversations/c1/story").body, "already had", "!offered this")
}

func TestReportsOmitTheReasonOfAnAbsence(t *testing.T) {
	d := newTurnsDesk(t, newClusterAtLatestLevel(t))
	d.open("i", 4)
	d.send(`POST /v1/agents/a/release {"to":"requeue","reason":"migraine"}`)
	d.open("i", 4)
	wantTexts(t, d.send("GET /v1/agents/a").body, "migraine")
	for report := range strings.FieldsSeq("turns turns?format=csv my-turns?agent=a my-turns?agent=b waiting overview") {
		wantTexts(t, d.send("GET /v1/reports/"+report).body, "!migraine")
	}
}
