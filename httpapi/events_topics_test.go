package httpapi

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// quickPulses makes a stream of topics report its position without delay.
var quickPulses = EventOptions{Heartbeat: 5 * time.Millisecond}

// readChangesUntil returns the topics that a stream reports up to an id, sorted.
func (w *streamReader) readChangesUntil(id string) (topics []string) {
	w.t.Helper()
	for _, message := range w.readUntil(id) {
		if message.event != "changes" {
			continue
		}
		var changes struct{ Topics map[string]uint64 }
		if err := json.Unmarshal([]byte(message.data), &changes); err != nil {
			w.t.Fatal(err)
		}
		topics = slices.AppendSeq(topics, maps.Keys(changes.Topics))
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

func TestStreamReportsOnlyItsTopics(t *testing.T) {
	c := newFakeCluster(t)
	setUpInboxWithTeam(t, c)
	url := startEventServer(t, c, quickPulses).URL + "/v1/events?topics=conversation:c2&changes=assignee:chris,unassigned,team:other,agent:*"
	url += "&after=" + c.newestEventID()
	live := openStream(t, url)
	c.mustApply(t, openCommand("c1"), openCommand("c2"), fsm.PutContact{ID: "bob", Name: "Bob"})
	for name, stream := range map[string]*streamReader{"live": live, "resumed": openStream(t, url)} {
		got, want := stream.readChangesUntil(c.newestEventID()), []string{"agent:chris", "agent:uk", "assignee:chris"}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the changes %v, want %v", name, got, want)
		}
		got = regexp.MustCompile(`conversations/\w+`).FindAllString(stream.raw.String(), -1)
		if want := []string{"conversations/c2"}; !slices.Equal(got, want) {
			t.Errorf("%s: got events of %v, want %v", name, got, want)
		}
	}
}

// TestTopicsSurviveABurst overflows a subscription's queue and the ids of a notice.
func TestTopicsSurviveABurst(t *testing.T) {
	const contacts = 1100
	c := stalledFeedCluster{newFakeCluster(t), make(chan struct{})}
	setUpInboxWithTeam(t, c.fakeCluster)
	url := startEventServer(t, c, quickPulses).URL + "/v1/events"
	changes, whole := openStream(t, url+"?changes=contact:*"), openStream(t, url+"?topics=contact.*")
	var commands []fsm.Command
	for i := range contacts {
		commands = append(commands, fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", i)), Name: "P"})
	}
	for entry := range slices.Chunk(commands, 200) {
		c.mustApply(t, entry...)
	}
	close(c.resume)
	if got := len(onlyEvents(whole.readUntil(c.newestEventID()))); got != contacts {
		t.Errorf("got %d events, want %d", got, contacts)
	}
	topics := changes.readChangesUntil(c.newestEventID())
	if got := len(topics); got >= contacts/2 {
		t.Errorf("got %d topics, want about %d", got, events.MaxChangedIDs)
	}
	if !slices.Contains(topics, "contact:*") {
		t.Errorf("got %v, want the wildcard for the other contacts", topics)
	}
}

func TestInvalidTopicsAreRejected(t *testing.T) {
	handler := newHandler(t, newFakeCluster(t))
	for query, want := range map[string]string{
		"changes=rule.run":                "unknown topic",
		"topics=agent:":                   "unknown topic",
		"topics=routing&types=offer.made": "cannot be combined with types",
		"changes=routing" + strings.Repeat(",routing", events.MaxTopics): "at most 200",
	} {
		if got := doRequest(handler, "GET", "/v1/events?"+query, "").body; !strings.Contains(got, want) {
			t.Errorf("%.40s: got %s, want %q", query, got, want)
		}
	}
}

func TestTopicStreamEndsOnAnUnreadyNode(t *testing.T) {
	c := newFakeCluster(t)
	c.checks = []Check{{Name: "contact", FailsProbes: Readiness}}
	stream := openStream(t, startEventServer(t, c, quickPulses).URL+"/v1/events?changes=routing")
	stream.count("changes", 1)
	if got := strings.Count(stream.raw.String(), "id: "); got != 1 {
		t.Errorf("got %d positions, want only the first", got)
	}
	if got, want := stream.raw.String(), "lost contact"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTopicsNameNothingOfAnotherClient(t *testing.T) {
	const all = "agent:*,assignee:*,contact:*,conversation:*,customer:*,notices:*,offers:*,rotation:*,team:*"
	c := newClientsFixture(t, "assign", true)
	url := startEventServer(t, c.fakeCluster, quickPulses).URL + "/v1/events?after=0&topics=" + all + "&changes=" + all
	for _, by := range []string{"south-agent", "south-boss", "south-auditor"} {
		stream := openStream(t, url, rest.SecretHeader, "Bearer "+c.secrets[by])
		if got := stream.readChangesUntil(c.newestEventID()); !slices.Contains(got, "conversation:south-talk") {
			t.Errorf("%s: got %v, want their own conversation among them", by, got)
		}
		if got := regexp.MustCompile(`.{0,40}north.{0,20}`).FindAllString(stream.raw.String(), -1); got != nil {
			t.Errorf("%s: got %q, want nothing of the other client", by, got)
		}
	}
}

func TestStreamReportsOnlyItsOwnLossOfAccess(t *testing.T) {
	for request, want := range map[string]bool{
		`PUT /v1/access/settings {"isolate_inboxes":true}`:                   true,
		`PATCH /v1/inboxes/south-inbox {"access":[{"agent":"south-agent"}]}`: true,
		`PATCH /v1/inboxes/north-inbox {"access":[{"agent":"north-agent"}]}`: false,
		`PUT /v1/inboxes/new {"name":"New"}`:                                 false,
	} {
		c := newClientsFixture(t, "assign", false)
		url := startEventServer(t, c.fakeCluster, quickPulses).URL + "/v1/events?after=0&changes=view.*"
		stream := openStream(t, url, rest.SecretHeader, "Bearer "+c.secrets["south-boss"])
		stream.readUntil(c.newestEventID())
		c.mustSend("admin", request, `PUT /v1/contacts/last {"name":"Last"}`)
		stream.readUntil(c.newestEventID())
		if got := strings.Contains(stream.raw.String(), `"access_reduced":true`); got != want {
			t.Errorf("%s: got access_reduced %t, want %t", request, got, want)
		}
	}
}

func TestUnassignedCountFollowsEachCallersAccess(t *testing.T) {
	c := newClientsFixture(t, "assign", true)
	url := startEventServer(t, c.fakeCluster, quickPulses).URL + "/v1/events?after=0&changes=unassigned"
	for _, by := range []string{"admin", "south-agent", "south-boss", "south-auditor", "admin"} {
		stream := openStream(t, url, rest.SecretHeader, "Bearer "+c.secrets[by])
		stream.readUntil(c.newestEventID())
		wantUnassignedCount(c, by, stream)
	}
}

// wantUnassignedCount compares the count that a stream has sent with the one that its caller reads.
func wantUnassignedCount(c *accessFixture, by string, stream *streamReader) {
	count := regexp.MustCompile(`"count":\d+,"exact":\w+`)
	want := count.FindString(c.mustSend(by, "GET /v1/views/counts?ids=unassigned&consistency=stale").body)
	if got := count.FindString(stream.raw.String()); got != want {
		c.t.Errorf("%s: got %q in the stream, want %q", by, got, want)
	}
}

// topicsByRead holds reads of the console, and the topics on which it repeats them.
var topicsByRead = map[string][]string{
	"/v1/conversations?assignee=me":                                         {"assignee:a0", "access"},
	"/v1/conversations?assignee=a1&status=open":                             {"assignee:a1", "access"},
	"/v1/conversations?team=t1":                                             {"team:t1", "access"},
	"/v1/conversations?assignee=none&state=waiting,held,manual&status=open": {"unassigned", "access"},
	"/v1/views/counts?ids=mine,unassigned":                                  {"assignee:a0", "unassigned", "access"},
	"/v1/offers?agent=a0":                                                   {"offers:a0"},
	"/v1/agents/a0/notifications?limit=1":                                   {"notices:a0"},
	"/v1/agents/a1":                                                         {"agent:a1", "routing"},
	"/v1/teams/t0/rotation":                                                 {"rotation:t0", "routing"},
	"/v1/teams/t1/rotation":                                                 {"rotation:t1", "routing"},
}

var topicsSetUp = []string{
	`PUT /v1/agents/a0 {"name":"A0"}`,
	`PUT /v1/agents/a1 {"name":"A1","limits":{"open":3}}`,
	`PUT /v1/agents/a2 {"name":"A2"}`,
	`PUT /v1/teams/t0 {"name":"T0","members":[{"agent":"a0"},{"agent":"a1"}],"rotation":{"offer_seconds":600}}`,
	`PUT /v1/teams/t1 {"name":"T1","members":[{"agent":"a1"},{"agent":"a2"}],"capacity":{"open":2},"when_away":"at_once"}`,
	`PUT /v1/inboxes/i0 {"name":"I0","assignment":{"mode":"rotation","team":"t0"}}`,
	`PUT /v1/inboxes/i1 {"name":"I1","assignment":{"mode":"rotation","team":"t1"}}`,
	`PUT /v1/rules/move {"name":"Move","on":{"on":"tag_applied","tag":"move"},"steps":[{"move":{"inbox":"i1"}}]}`,
	`POST /v1/rules/move/publish`,
}

// topicsWork holds the requests of a random history. Many of them are rejected, which changes nothing.
var topicsWork = []string{
	`POST /v1/conversations {"id":"$talk","inbox":"i$team","from":{"address":"$talk@example.org"}}`,
	`POST /v1/conversations {"id":"$talk","inbox":"i0","from":{"address":"$talk@example.org"}}`,
	`POST /v1/conversations/$talk/messages {"id":"m$step","direction":"inbound"}`,
	`POST /v1/conversations/$talk/messages {"id":"m$step","direction":"outbound"}`,
	`POST /v1/conversations/$talk/close`,
	`POST /v1/conversations/$talk/reopen`,
	`POST /v1/conversations/$talk/requeue`,
	`POST /v1/conversations/$talk/snooze {}`,
	`PUT /v1/conversations/$talk/assignee {"agent":"$agent"}`,
	`DELETE /v1/conversations/$talk/assignee`,
	`PUT /v1/conversations/$talk/team {"team":"t$team"}`,
	`PUT /v1/conversations/$talk/tags/move`,
	`POST /v1/offers/$offer/accept {}`,
	`POST /v1/offers/$offer/decline {}`,
	`PUT /v1/agents/$agent/presence {"status":"available"}`,
	`PUT /v1/agents/a$team/presence {"status":"available"}`,
	`PUT /v1/agents/$agent/presence {"status":"away"}`,
	`PATCH /v1/inboxes/i1 {"access":[{"agent":"a1"},{"agent":"a2"},{"agent":"$agent"}]}`,
}

// unfollowedFields matches the fields that change without an event, and a notification's inbox, which the console does not show.
var unfollowedFields = regexp.MustCompile(`"(seconds_left|estimated_wait_seconds)":\w+|"inbox":"\w+","team":[^,]+,"actor"`)

// TestEveryChangeTouchesItsTopic checks on a random history that an agent's reads change only with a notice.
func TestEveryChangeTouchesItsTopic(t *testing.T) {
	tier.Require(t, tier.CI)
	c := &accessFixture{t: t}
	c.securedAPI = newSecuredAPIWith(t, func(m *fakeCluster) http.Handler { return atNewestLevel(t, m) })
	c.mustSend("admin", topicsSetUp...)
	c.secrets["a0"] = c.secretOf(t, c.mustSend("admin", `PUT /v1/tokens/a0 {"name":"A0","agent":"a0"}`))
	server := startEventServer(t, c.fakeCluster, EventOptions{Heartbeat: time.Millisecond})
	random := rand.New(rand.NewPCG(tier.Seed(), 0))
	shown, changes := map[string]string{}, map[string]int{}
	for step := range 600 {
		request, touched := sendRandomWork(c, server, random, step)
		for path, topics := range topicsByRead {
			route, query, _ := strings.Cut(path, "?")
			read := "GET " + route + "?consistency=stale&" + query // a linearizable read would fire timers
			body := unfollowedFields.ReplaceAllString(c.mustSend("a0", read).body, "")
			if step > 0 && body != shown[path] {
				changes[path]++
				if !slices.ContainsFunc(topics, func(topic string) bool { return slices.Contains(touched, topic) }) {
					t.Errorf("%s changed %s: got the topics %v, want one of %v\nbefore: %s\nafter: %s", request, path, touched, topics, shown[path], body)
				}
			}
			shown[path] = body
		}
	}
	if got, want := len(changes), len(topicsByRead); got != want {
		t.Errorf("%d reads ever changed, want %d: %v", got, want, changes)
	}
}

// sendRandomWork sends one of topicsWork, and returns the topics that the stream of agent a0 reports.
func sendRandomWork(c *accessFixture, server *httptest.Server, random *rand.Rand, step int) (request string, touched []string) {
	_, offer, _ := strings.Cut(c.mustSend("admin", "GET /v1/offers?consistency=stale").body, `"id":"`)
	offer, _, _ = strings.Cut(offer, `"`)
	request = strings.NewReplacer(
		"$talk", fmt.Sprint("c", step/40+random.IntN(4)),
		"$agent", fmt.Sprint("a", random.IntN(3)),
		"$team", fmt.Sprint(random.IntN(2)),
		"$step", fmt.Sprint(step),
		"$offer", offer,
	).Replace(topicsWork[random.IntN(len(topicsWork))])
	method, target, _ := strings.Cut(request, " ")
	path, body, _ := strings.Cut(target, " ")
	url := server.URL + "/v1/events?changes=access,routing,unassigned,agent:*,assignee:*,notices:*,offers:*,rotation:*,team:*"
	url += "&after=" + c.newestEventID()
	c.request("admin", method, path, body)
	stream := openStream(c.t, url, rest.SecretHeader, "Bearer "+c.secrets["a0"])
	defer stream.cancel()
	touched = stream.readChangesUntil(c.newestEventID())
	if slices.Contains(touched, "unassigned") {
		wantUnassignedCount(c, "a0", stream)
	}
	return request, touched
}
