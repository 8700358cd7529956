package calendar

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

const day = 24 * time.Hour

// A planner is a team with a leave planner, in virtual time.
type planner struct {
	testCluster
	syncer  *Syncer
	status  int
	events  string
	fetches int
}

func (p *planner) RoundTrip(*http.Request) (*http.Response, error) {
	p.fetches++
	response := httptest.NewRecorder()
	response.WriteHeader(p.status)
	if p.events != "" {
		fmt.Fprint(response, "BEGIN:VCALENDAR\n", p.events, "END:VCALENDAR\n")
	}
	return response.Result(), nil
}

var salesCalendar = fsm.PutTeamCalendar{Team: "sales", Zone: "UTC", Host: "leave.example.com", Address: store.EncryptedSecret{1}}

func withPlanner(t *testing.T, test func(p *planner)) {
	synctest.Test(t, func(t *testing.T) {
		p := &planner{testCluster: testCluster{onenode.New(), t}, status: http.StatusOK}
		p.mustApply(fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"}, fsm.PutTeam{ID: "sales", Name: "Sales"})
		p.hire("ines", "Ines Prado")
		p.hire("rob", "Rob Tan")
		p.mustApply(salesCalendar)
		p.restart()
		test(p)
	})
}

func (p *planner) hire(id store.AgentID, name string) {
	p.mustApply(fsm.PutAgent{ID: id, Name: name}, fsm.PutPresence{Agent: id, Status: "available"}, fsm.PutMember{Team: "sales", Agent: id})
}

func (p *planner) restart() {
	const address = "https://leave.example.com/secret.ics"
	p.syncer = New(Options{
		Cluster: p, Client: &http.Client{Transport: p},
		DecryptURL:     func(store.Agent) (string, error) { return address, nil },
		DecryptTeamURL: func(store.Team) (string, error) { return address, nil },
	})
}

func (p *planner) enter(title string, from, until time.Duration) {
	stamp := func(in time.Duration) string { return time.Now().Add(in).UTC().Format("20060102T150405Z") }
	p.events += fmt.Sprintf("BEGIN:VEVENT\nSUMMARY:%s\nDTSTART:%s\nDTEND:%s\nEND:VEVENT\n", title, stamp(from), stamp(until))
}

func (p *planner) passAfter(wait time.Duration) {
	time.Sleep(wait) //nolint:forbidigo // virtual time
	p.syncer.runPass(p.t.Context())
}

func (p *planner) wantAway(want string) {
	p.t.Helper()
	p.mustApply(fsm.NoteLeave{}) // fires the timers
	var away []string
	for agent := range p.Latest().Agents.AscendByID("") {
		if agent.IsOnTimeOff() {
			away = append(away, string(agent.ID))
		}
	}
	if got := strings.Join(away, " "); got != want {
		p.t.Errorf("away: %q, want %q", got, want)
	}
}

func (p *planner) wantProblem(want bool) {
	p.t.Helper()
	view := p.Latest()
	if team, _ := view.Teams.ByID("sales"); IsProblem(view, team.Calendar) != want {
		p.t.Errorf("is a problem: %t, want %t; the calendar is %+v", !want, want, team.Calendar)
	}
}

func TestTeamCalendarCoversItsMembers(t *testing.T) {
	t.Parallel()
	withPlanner(t, func(p *planner) {
		p.enter("Ines Prado - chemotherapy", 0, 3*day)
		p.enter("Mia Falk", 0, 3*day)
		p.passAfter(0)
		p.wantAway("ines")
		p.hire("mia", "Mia Falk")
		p.passAfter(checkInterval)
		p.wantAway("ines mia")
		p.mustApply(fsm.DeleteMember{Team: "sales", Agent: "ines"})
		p.passAfter(checkInterval)
		p.wantAway("mia")
		if p.fetches != 1 {
			t.Errorf("the feed was fetched %d times, want 1", p.fetches)
		}
		index := p.Latest().Index
		p.passAfter(FetchInterval)
		if got := p.Latest().Index; got != index {
			t.Errorf("an unchanged feed caused %d entries", got-index)
		}
		p.mustApply(fsm.DeleteTeamCalendar{Team: "sales"})
		p.passAfter(checkInterval)
		p.wantAway("")
	})
}

func TestLargeTeamIsReportedInParts(t *testing.T) {
	t.Parallel()
	withPlanner(t, func(p *planner) {
		for i := range 3 * fsm.MaxNotedAgents {
			name := fmt.Sprint("Agent ", i)
			p.hire(store.AgentID(fmt.Sprint("a", i)), name)
			p.enter(name, day, 2*day)
		}
		for i := range time.Duration(store.MaxLeavePeriods + 1) {
			p.enter("Rob Tan off", (i+1)*day, (i+1)*day+time.Hour)
		}
		p.passAfter(0)
		periods := 0
		for agent := range p.Latest().Agents.AscendByID("") {
			periods += len(agent.Leave.Absences())
		}
		if want := 3*fsm.MaxNotedAgents + store.MaxLeavePeriods; periods != want {
			t.Errorf("%d absences are stored, want %d", periods, want)
		}
	})
}

func TestAbsencesSurviveARestartWhileTheFeedIsDown(t *testing.T) {
	t.Parallel()
	withPlanner(t, func(p *planner) {
		p.enter("Ines Prado", day, 5*day)
		p.passAfter(0)
		p.status = http.StatusBadGateway
		p.restart()
		p.passAfter(day)
		p.wantAway("ines")
		p.mustApply(salesCalendar)
		p.passAfter(checkInterval)
		p.wantAway("ines")
		p.status, p.events = http.StatusOK, ""
		p.passAfter(FetchInterval)
		p.wantAway("")
	})
}

func TestFailingFeedBecomesAProblem(t *testing.T) {
	t.Parallel()
	withPlanner(t, func(p *planner) {
		p.status = http.StatusNotFound
		p.passAfter(0)
		p.wantProblem(true) // it has never been read

		p.status, p.events = http.StatusOK, "BEGIN:VEVENT\nSUMMARY:Rob Tan\nDTSTART:soon\nEND:VEVENT\n"
		p.passAfter(FetchInterval)
		p.passAfter(2 * time.Hour)
		p.mustApply(fsm.NoteLeave{})
		p.wantProblem(false) // an event is skipped

		p.status = http.StatusNotFound
		p.passAfter(FetchInterval)
		p.passAfter(59 * time.Minute)
		p.wantProblem(false)
		p.passAfter(time.Minute)
		p.wantProblem(true)
	})
}

func TestCalendarOfAnEarlierReleaseIsReadLikeANewOne(t *testing.T) {
	t.Parallel()
	withPlanner(t, func(p *planner) {
		p.mustApply(fsm.DeleteTeamCalendar{Team: "sales"})
		earlier := p.Latest()
		earlier.FeatureLevel = feature.LeaveCalendars.Level() - 1
		p.Restore(earlier)
		own := func(id store.AgentID) fsm.Command {
			return fsm.PutCalendar{Agent: id, Zone: "UTC", Host: "leave.example.com", Address: store.EncryptedSecret{1}}
		}
		p.syncer.Client = &http.Client{Transport: lockedTransport{make(chan struct{}, 1), p}}
		p.mustApply(own("ines"), own("rob"))
		p.enter("Ines Prado OOO", 0, 3*day)
		p.enter("Rob Tan - Vacation", 0, 3*day)
		p.passAfter(0)
		p.wantAway("ines rob")

		p.mustApply(fsm.RaiseSemantics{To: feature.LeaveCalendars.Level()})
		p.passAfter(FetchInterval)
		p.wantAway("ines rob")
	})
}

type lockedTransport struct {
	lock chan struct{}
	next http.RoundTripper
}

func (l lockedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	l.lock <- struct{}{}
	defer func() { <-l.lock }()
	return l.next.RoundTrip(r)
}

func TestFetchSendsThePasswordOnlyToItsServer(t *testing.T) {
	t.Parallel()
	serve := func(handle http.HandlerFunc) string {
		server := httptest.NewServer(handle)
		t.Cleanup(server.Close)
		return strings.TrimPrefix(server.URL, "http://")
	}
	unlisted := serve(func(http.ResponseWriter, *http.Request) { t.Error("a host that is not allowed was called") })
	other := serve(func(_ http.ResponseWriter, r *http.Request) {
		if leaked := r.Header.Get("Authorization") + r.Referer(); leaked != "" {
			t.Errorf("another server received %q", leaked)
		}
	})
	own := serve(func(w http.ResponseWriter, r *http.Request) {
		switch _, password, _ := r.BasicAuth(); {
		case password != "p@ss":
			w.WriteHeader(http.StatusUnauthorized)
		case r.URL.Path == "/login":
			fmt.Fprint(w, "<!doctype html><title>Sign in</title>")
		case r.URL.Path == "/loop":
			http.Redirect(w, r, "/loop", http.StatusFound)
		case r.URL.Query().Has("to"):
			http.Redirect(w, r, r.URL.Query().Get("to"), http.StatusMovedPermanently)
		}
	})
	hosts := store.Must(egress.ParseAllowlist([]string{own, other}))
	client := egress.NewClient(func() egress.Allowlist { return hosts }, nil)
	defer client.CloseIdleConnections()
	signedIn := "http://ana:p%40ss@" + own
	for address, want := range map[string]string{
		"http://" + own:                     "user name and password",
		signedIn:                            "",
		signedIn + "?to=/moved":             "",
		signedIn + "?to=http://" + other:    "",
		signedIn + "?to=http://" + unlisted: "redirects to " + unlisted,
		signedIn + "/loop":                  "redirects too often",
		signedIn + "/login":                 "sign-in page",
	} {
		_, failure := Fetch(t.Context(), client, address, "UTC")
		if (failure.Reason == "") != (want == "") || !strings.Contains(failure.Detail, want) {
			t.Errorf("%s: got %+v, want %q", address, failure, want)
		}
	}
}
