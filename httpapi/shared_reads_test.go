package httpapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

const acceptsShared = "consistency=stale&max_stale=1h"

var sharedReports = []string{
	"/v1/reports/overview?", "/v1/reports/problems?", "/v1/reports/waiting?only=hours&", "/v1/ineffective-settings?", "/v1/rotations?",
}

var cachedReads = slices.Concat(sharedReports, []string{
	"/v1/reports/overview?team=shared&", "/v1/reports/overview?zone=Asia/Tokyo&", "/v1/conversations/count?group_by=inbox&",
	"/v1/agents?", "/v1/inboxes?", "/v1/groups?", "/v1/rules?", "/v1/schedules?", "/v1/contacts?",
})

// drawAccessChange returns a request that can change what somebody sees. It may be rejected.
func drawAccessChange(one func(...string) string) string {
	client, agent := one("south", "north"), one("south-agent", "south-boss", "north-boss")
	listing := one("PUT", "PUT", "DELETE")
	return one(
		listing+" /v1/groups/"+client+"-group/members/"+agent,
		listing+" /v1/inboxes/"+client+"-inbox/access/"+agent,
		listing+" /v1/teams/"+client+"-experts/members/"+agent,
		`PATCH /v1/agents/`+agent+` {"role":"`+one("agent", "supervisor", "admin")+`"}`,
		`PATCH /v1/teams/`+client+`-team {"supervisors":[{"agent":"`+agent+`"}]}`,
		`PATCH /v1/teams/shared {"service_level":{"percent":`+one("70", "90")+`,"within_seconds":20}}`,
		`PATCH /v1/rules/south-rule {"steps":[{"assign":{"team":"`+client+`-experts"}}]}`,
		`PUT /v1/tokens/south-auditor {"name":"T","role":"auditor","inboxes":["`+client+`-pool"]}`,
		`PUT /v1/access/settings {"restrict_supervisors":`+one("true", "false")+`,"isolate_inboxes":`+one("true", "true", "false")+`}`,
	)
}

// drawClientWork returns a request that can change a count. It may be rejected.
func drawClientWork(one func(...string) string, n int) string {
	client, id := one("south", "north"), one("c1", "c2", "c3", "c4", "south-talk", "north-queued")
	conversation := " /v1/conversations/" + id
	return one(
		fmt.Sprintf(`POST /v1/conversations {"id":%q,"inbox":"%s-%s","from":{"address":"%[1]s@example.org"}}`, id, client, one("inbox", "pool")),
		fmt.Sprintf(`POST /v1/inboxes/%s-inbox/forms {"form":"f","from":{"address":"%s@example.org"}}`, client, id),
		fmt.Sprintf(`POST%s/messages {"id":"m%d","direction":%q}`, conversation, n, one("inbound", "outbound")),
		"POST"+conversation+one("/close", "/reopen", "/requeue"),
		"PUT"+conversation+`/team {"team":"`+client+`-team"}`,
		"PUT"+conversation+`/assignee {"agent":"south-agent"}`,
		`PUT /v1/agents/`+one("shared", client+"-agent")+`/presence {"status":"`+one("available", "away")+`"}`,
	)
}

// TestCachedReadsAgreeWithFreshOnes compares a node that all callers have used during a random history with a new one for each caller.
func TestCachedReadsAgreeWithFreshOnes(t *testing.T) {
	tier.Require(t, tier.All)
	synctest.Test(t, compareCachedReads)
}

func compareCachedReads(t *testing.T) {
	c := newClientsFixture(t, "rules", true)
	c.mustSend("admin", `PATCH /v1/teams/shared {"service_level":{"percent":80,"within_seconds":20}}`)
	callers := append(slices.Sorted(maps.Keys(southCallers)), "north-boss", "admin")
	for _, caller := range callers {
		c.mustSend(caller, "GET /v1/teams")
		synctest.Wait() // until the token's first use is recorded, which moves the clock
	}
	c.base = c.Copy()
	random := rand.New(rand.NewPCG(tier.Seed(), 1))
	one := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	for step := range 45 {
		switch {
		case step%15 == 14:
			c.restoreBase(step%2 == 0)
			<-time.After(101 * time.Millisecond) // a node authenticates with a view that is up to 100 ms old
		case step%5 == 2:
			c.tryAndRollBack(drawAccessChange(one))
		case step%5 != 0:
			c.send("admin", drawAccessChange(one))
		}
		for i := range 6 {
			c.send("admin", drawClientWork(one, 10*step+i))
		}
		c.advanceTime(time.Duration(random.IntN(2)) * 12 * time.Second)
		query := fmt.Sprint(acceptsShared, "&min_index=", c.Applied())
		for _, caller := range callers {
			for _, path := range cachedReads {
				c.send(caller, "GET "+path+query)
			}
			c.compareCountsWithLists(caller)
			c.compareListsWithRows(caller)
		}
		c.compareWithNewNode(one("south-agent", "south-boss", "north-boss"), query)
		c.compareWithNewNode(one(callers...), query)
	}
}

// restoreBase returns to the state after set-up, as a copy or through a snapshot.
func (c *accessFixture) restoreBase(throughSnapshot bool) {
	c.reset()
	if !throughSnapshot {
		return
	}
	var snapshot strings.Builder
	if err := c.Copy().WriteSnapshot(&snapshot); err != nil {
		c.t.Fatal(err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state = store.Must(store.ReadSnapshot(strings.NewReader(snapshot.String())))
}

// tryAndRollBack sends a request in a dry run, and in a change set that is rejected. In both, the caller then uses the changed state.
func (c *accessFixture) tryAndRollBack(request string) {
	parts := strings.SplitN(request, " ", 3)
	change := map[string]any{"method": parts[0], "path": parts[1]}
	if len(parts) == 3 {
		change["body"] = json.RawMessage(parts[2])
	}
	lines := []string{
		string(store.Must(json.Marshal(change))),
		`{"method":"DELETE","path":"/v1/groups/south-group/members/south-away"}`,
		`{"method":"PATCH","path":"/v1/teams/south-team","body":{"name":"Tried"}}`,
		`{"method":"DELETE","path":"/v1/teams/unknown"}`,
	}
	for _, caller := range []string{"admin", "south-boss"} {
		r := c.send(caller, "POST /v1/batch?dry_run=true "+strings.Join(lines, "\n"), "Content-Type", rest.ContentTypeNDJSON)
		if caller == "admin" && !strings.Contains(r.body, "Tried") {
			c.t.Fatalf("got %s, want the dry run to rename the team", r.body)
		}
		c.send(caller, `POST /v1/changes {"changes":[`+strings.Join(lines, ",")+`]}`)
	}
}

func (c *accessFixture) compareWithNewNode(caller, query string) {
	fresh := c.securedAPI
	fresh.handler = store.Must(New(Options{Cluster: c.fakeCluster}))
	for _, path := range cachedReads {
		got, want := c.request(caller, "GET", path+query, ""), fresh.request(caller, "GET", path+query, "")
		if got.body != want.body {
			c.t.Fatalf("%s as %s:\ngot  %s\nwant %s", path, caller, got.body, want.body)
		}
	}
}

// readIDs returns the ids on all pages of a list, and false if the caller may not read it.
func (c *accessFixture) readIDs(caller, path string) (ids []string, ok bool) {
	for next := ""; ; {
		var page struct {
			Items []struct{ ID string }
			Next  string `json:"next_page_token"`
		}
		r := c.send(caller, "GET "+path+"&consistency=stale"+next)
		if r.status == http.StatusForbidden {
			return nil, false
		}
		if err := json.Unmarshal([]byte(r.body), &page); err != nil || r.status != http.StatusOK {
			c.t.Fatalf("%s as %s: %s", path, caller, r.body)
		}
		for _, item := range page.Items {
			ids = append(ids, item.ID)
		}
		if page.Next == "" {
			return ids, true
		}
		next = "&page_token=" + page.Next
	}
}

func (c *accessFixture) compareCountsWithLists(caller string) {
	filters := []string{"status=closed", "assignee=none&state=waiting,held,manual", "assignee=south-agent&status=open", "sla=due"}
	for _, filter := range filters {
		ids, _ := c.readIDs(caller, "/v1/conversations?"+filter)
		got := c.mustSend(caller, "GET /v1/conversations/count?consistency=stale&"+filter).body
		if want := fmt.Sprintf(`{"count":%d,"exact":true}`, len(ids)); strings.TrimSpace(got) != want {
			c.t.Fatalf("%s as %s: got %s, want %s", filter, caller, got, want)
		}
	}
}

// compareListsWithRows compares the lists that skip hidden rows with what a caller without a cache sees, row by row.
func (c *accessFixture) compareListsWithRows(caller string) {
	s := c.Copy()
	token, _ := s.Tokens.ByID(store.TokenID(caller))
	by := fsm.NewCaller(s, "agent:"+caller, &token)
	if caller == "admin" || !by.IsIsolated() {
		return
	}
	var contacts, agents []string
	for row := range s.Contacts.All() {
		if by.SeesContact(s, row.Handle) {
			contacts = append(contacts, string(row.ID))
		}
	}
	for row := range s.Agents.DescendByID("") {
		if !by.Hides(s, store.ResourceAgent, uint64(row.Handle)) {
			agents = append(agents, string(row.ID))
		}
	}
	for path, want := range map[string][]string{
		"/v1/contacts?limit=5":        contacts,
		"/v1/agents?limit=3&sort=-id": agents,
		"/v1/agents?limit=3":          slices.Sorted(slices.Values(agents)),
	} {
		if got, mayRead := c.readIDs(caller, path); mayRead && !slices.Equal(got, want) {
			c.t.Fatalf("%s as %s: got %v, want %v", path, caller, got, want)
		}
	}
}

// TestViewersShareReportsWhileWritesFlow counts the computations by the indexes of their states.
func TestViewersShareReportsWhileWritesFlow(t *testing.T) {
	m := newClusterAtLatestLevel(t)
	h := newHandler(t, m)
	setUpTeamAndInbox(t, h)
	write := func() { doRequest(h, "POST", "/v1/conversations", `{"inbox":"i","contact":"p"}`) } // takes 10 ms
	for _, path := range sharedReports {
		m.advanceTime(time.Minute)
		indexOf := func(query string) string { return doRequest(h, "GET", path+query, "").header.Get("Rondo-Index") }
		computations := map[string]bool{}
		for range 50 {
			write()
			computations[indexOf(acceptsShared)] = true
		}
		if len(computations) != 1 {
			t.Errorf("%s: got %d computations for 50 viewers, want 1", path, len(computations))
		}
		wantCurrent := func(after, query string) {
			if got, want := indexOf(query), fmt.Sprint(m.Applied()); got != want {
				t.Errorf("%s%s after %s: got the index %s, want %s", path, query, after, got, want)
			}
		}
		for _, query := range []string{"consistency=linearizable", "consistency=stale", "consistency=stale&max_stale=5ms"} {
			write()
			wantCurrent("a write", query)
		}
		write()
		wantCurrent("the caller's write", fmt.Sprint(acceptsShared, "&min_index=", m.Applied()))
		doRequest(h, "PATCH", "/v1/inboxes/i", fmt.Sprintf(`{"name":%q}`, path))
		wantCurrent("an edit", acceptsShared)
		write()
		m.advanceTime(rest.MaxLiveResultAge)
		if strings.Contains(path, "hours") {
			m.advanceTime(15 * time.Second)
		}
		if strings.Contains(path, "rotation") {
			m.advanceTime(6 * time.Second)
		}
		wantCurrent("the maximum age", acceptsShared)
	}
}

// TestIsolatedReadsIgnoreOtherClients counts allocations, which every visit of another client's rows causes.
func TestIsolatedReadsIgnoreOtherClients(t *testing.T) {
	tier.Require(t, tier.CI)
	c := newClientsFixture(t, "assign", true)
	addClients := func(from, to int) {
		for i := from; i < to; i++ {
			c.mustSendFor(fmt.Sprint("client", i), "admin",
				`PUT /v1/agents/$ {"name":"$"}`,
				`PUT /v1/teams/$ {"name":"$","members":[{"agent":"$"}]}`,
				`PUT /v1/inboxes/$ {"name":"$","access":[{"agent":"$"}],"assignment":{"mode":"rotation","team":"$"}}`,
				`PUT /v1/rules/$ {"name":"$","on":{"on":"conversation_opened","inbox":"$"},"steps":[{"assign":{"team":"$"}}]}`,
				`POST /v1/conversations {"inbox":"$","from":{"address":"s-$@example.org"}}`)
		}
	}
	measure := func(path string) float64 {
		return testing.AllocsPerRun(10, func() { c.mustSend("south-agent", "GET /v1/"+path+"consistency=stale") })
	}
	addClients(2, 10)
	amongTen := map[string]float64{}
	for _, path := range []string{"teams/south-team/rotation?", "contacts?q=s&", "contacts?", "agents?", "views/counts?ids=mine,unassigned&"} {
		amongTen[path] = measure(path)
	}
	addClients(10, 100)
	for path, few := range amongTen {
		if got := measure(path); got > 1.2*few {
			t.Errorf("%s: got %.0f allocations among 100 clients, want at most 1.2 times the %.0f among 10", path, got, few)
		}
	}
}

// TestReadersTakeNoSlotOfWrites fills the node with reads from the writer's own address, as consoles do behind a proxy.
func TestReadersTakeNoSlotOfWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const reads = 4 * DefaultMaxInFlight
		m := newFakeCluster(t)
		h := store.Must(New(Options{Cluster: m}))
		m.hold, m.waiting, m.holdReads = make(chan struct{}), make(chan struct{}, reads+1), true
		statuses := make(chan int, reads+1)
		for range reads {
			go func() { statuses <- doRequest(h, "GET", "/v1/agents?consistency=stale", "").status }()
		}
		synctest.Wait()
		if got := doRequest(h, "GET", "/v1/agents", "").status; got != http.StatusTooManyRequests {
			t.Errorf("got %d for a read beyond the limit, want 429", got)
		}
		runningReads := len(m.waiting)
		go func() { statuses <- doRequest(h, "PUT", "/v1/agents/a", `{"name":"A"}`).status }()
		synctest.Wait()
		if got := len(m.waiting) - runningReads; got != 1 {
			t.Errorf("got %d proposals before any read has ended, want 1", got)
		}
		close(m.hold)
		for range reads + 1 {
			if got := <-statuses; got > http.StatusCreated {
				t.Errorf("got %d, want success", got)
			}
		}
	})
}
