package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/httpapi/egress"
)

// newCalendarFixture returns a team whose supervisor is sue, and the URL of a feed with its leave.
func newCalendarFixture(t *testing.T) (c *accessFixture, feedURL string) {
	feed := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "BEGIN:VCALENDAR\n")
		for title, days := range map[string]int{
			"Ines Prado: Sick - migraine": 2, "Sam Cole": 2, "Robert Tan - Vacation": 2, "Ines Prado: Workshop": 9, "Rob Tan's party": -400,
		} {
			fmt.Fprintf(w, "BEGIN:VEVENT\nSUMMARY:%s\nDTSTART;VALUE=DATE:%s\nEND:VEVENT\n", title, time.Now().AddDate(0, 0, days).Format("20060102"))
		}
		fmt.Fprint(w, "END:VCALENDAR\n")
	}))
	t.Cleanup(feed.Close)
	hosts := store.Must(egress.ParseAllowlist([]string{strings.TrimPrefix(feed.URL, "http://")}))
	c = &accessFixture{t: t, ids: map[string]string{}}
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel = store.MaxFeatureLevel
		trust := Trust{Keys: newTestKeys(t), Hosts: func() egress.Allowlist { return hosts }}
		return store.Must(New(Options{Cluster: m, Trust: trust, WebhookAllowed: hosts.Allows}))
	})
	for id, name := range map[string]string{"ines": "Ines Prado", "rob": "Bob Tan", "sam1": "Sam Cole", "sam2": "Sam Cole", "sue": "Sue"} {
		c.mustSend("admin", `PUT /v1/agents/`+id+` {"name":"`+name+`"}`)
		c.secrets[id] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/`+id+` {"name":"T","agent":"`+id+`"}`))
	}
	c.mustSend("admin", `PUT /v1/teams/sales {"name":"Sales","supervisors":[{"agent":"sue"}],`+
		`"members":[{"agent":"ines"},{"agent":"rob"},{"agent":"sam1"},{"agent":"sam2"}]}`)
	return c, strings.Replace(feed.URL, "//", "//user:secret@", 1)
}

func TestTeamCalendarPreview(t *testing.T) {
	c, feedURL := newCalendarFixture(t)
	const preview = "POST /v1/teams/sales/calendar/preview "
	settings := `{"zone":"UTC","url":"` + feedURL + `"}`
	c.expect("sue", preview+`{}`, http.StatusBadRequest, `"/url"`)
	c.expect("sue", preview+settings, http.StatusOK, `{"agent":"rob","never_named":true,"absences":[]}`, `"fits_several":true`,
		`"title":"Robert Tan - Vacation","verdict":"no_member"`, `"title":"Ines Prado: Workshop","verdict":"counted"`,
		`!party`, `!"leaves_nobody":true`)
	c.expect("sue", "GET /v1/teams/sales/calendar", http.StatusOK, `"host":null`)

	c.expect("ines", "PUT /v1/teams/sales/calendar "+settings, http.StatusForbidden)
	c.expect("sue", "PUT /v1/teams/sales/calendar "+settings, http.StatusOK, `"unread":true`, "!secret")
	const correction = `PUT /v1/teams/sales/calendar {"zone":"UTC","keep_url":true,"corrections":`
	c.expect("sue", correction+`{"spellings":[{"agent":"bob","name":"Robert Tan"}]}}`, http.StatusUnprocessableEntity, "/spellings/0/agent")
	c.mustSend("sue", correction+`{"exclude":["workshop"],"spellings":[{"agent":"rob","name":"Robert Tan"}]}}`,
		"PUT /v1/teams/sales/calendar "+settings)
	c.expect("sue", preview+`{}`, http.StatusOK, `"verdict":"excluded"`, `"leaves_nobody":true`, `!"never_named":true`)

	c.expect("ines", preview+`{}`, http.StatusForbidden, "!migraine")
	c.expect("ines", "GET /v1/teams/sales/calendar", http.StatusOK, "!workshop")
	c.expect("sue", "GET /v1/teams/sales/calendar", http.StatusOK, "workshop")
}

func TestPreviewOutwaitsTheTimeoutsOfNodeAndClient(t *testing.T) {
	const timeout = 100 * time.Millisecond
	feed := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { <-time.After(3 * timeout) }))
	t.Cleanup(feed.Close)
	hosts := store.Must(egress.ParseAllowlist([]string{strings.TrimPrefix(feed.URL, "http://")}))
	c := &accessFixture{t: t, ids: map[string]string{}}
	var api http.Handler
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler {
		m.state.FeatureLevel = store.MaxFeatureLevel
		trust := Trust{Keys: newTestKeys(t), Hosts: func() egress.Allowlist { return hosts }}
		options := Options{Cluster: m, Trust: trust, WebhookAllowed: hosts.Allows, Timeout: timeout}
		api = store.Must(New(options))
		options.Timeout = 0 // the setup must not depend on the machine's speed
		return store.Must(New(options))
	})
	c.mustSend("admin", `PUT /v1/teams/sales {"name":"Sales"}`)
	node := httptest.NewServer(api)
	t.Cleanup(node.Close)
	caller := store.Must(client.New(client.Options{Servers: []string{node.URL}, Token: c.secrets["admin"], Timeout: timeout}))
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	var preview struct{ Readable bool }
	draft := map[string]string{"zone": "UTC", "url": feed.URL}
	_, err := caller.Do(ctx, http.MethodPost, "/v1/teams/sales/calendar/preview", draft, &preview)
	if err != nil || !preview.Readable {
		t.Errorf("got %+v and %v, want a readable feed", preview, err)
	}
}

func TestPersonalCalendarShowsTitlesOnlyToItsAgent(t *testing.T) {
	c, feedURL := newCalendarFixture(t)
	const preview = "POST /v1/agents/ines/calendar/preview "
	settings := `{"zone":"UTC","url":"` + feedURL + `"}`
	c.expect("admin", preview+settings, http.StatusOK, "migraine")
	c.mustSend("admin", "PUT /v1/agents/ines/calendar "+settings)
	c.expect("ines", preview+`{}`, http.StatusOK, "migraine")
	c.expect("admin", preview+`{}`, http.StatusOK, "!migraine", `"titles_hidden":true`, `"absences":[{`)
	c.expect("rob", preview+`{}`, http.StatusForbidden)

	const probe = `"corrections":{"exclude":["migraine"]}}`
	c.expect("admin", preview+`{`+probe, http.StatusBadRequest)
	c.expect("admin", `PUT /v1/agents/ines/calendar {"zone":"UTC","keep_url":true,`+probe, http.StatusBadRequest)
	c.mustSend("ines", `PUT /v1/agents/ines/calendar {"zone":"UTC","keep_url":true,`+probe)
	c.expect("admin", "GET /v1/agents/ines/calendar", http.StatusOK, "!migraine")
}

func TestUnreadCalendarIsListedAsAProblem(t *testing.T) {
	c, feedURL := newCalendarFixture(t)
	c.mustSend("admin", `PUT /v1/teams/sales/calendar {"zone":"UTC","url":"`+feedURL+`"}`)
	c.expect("admin", "GET /v1/reports/problems", http.StatusOK, "!calendar")
	team, _ := c.View(0).Teams.ByID("sales")
	note := fsm.NoteFeed{Team: "sales", SetMs: team.Calendar.SetMs, Reason: "status"}
	item := fsm.NewItem(note, store.CalendarPrincipal, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "note"})
	item.NotAfterMs = c.View(0).NowMs + store.DayMs
	if outcome, _, err := c.Propose(t.Context(), item); err != nil || outcome.Rejection != nil {
		t.Fatal(err, outcome.Rejection)
	}
	c.expect("admin", "GET /v1/reports/problems", http.StatusOK, "team_calendar_failing", "rondo team calendar show sales")
}
