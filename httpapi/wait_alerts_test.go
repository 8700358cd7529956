package httpapi

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestRequestAlertsOncePerAssignee(t *testing.T) {
	const late = "long_wait assignee_absent "
	run := startWaitRun(t, "message 1; away a")
	run.wantAfter("wait 1h", late+"1", 1)
	wantTexts(t, run.runSteps("GET agents/boss/notifications"), `"wait_reasons":["assignee_absent"]`, "!unstaffed")
	run.wantAfter("available a; wait 30h; away a; wait 1h", late+"1", 1)
	run.wantAfter("available a;"+stepsBreakOfA+"wait 2h", late+"1", 1)
	run.wantAfter(`available a; PUT conversations/LAST/assignee {"agent":"b"}; away b; wait 1h`, late+"1", 2)
	run.wantAfter(`message 2; PUT conversations/LAST/assignee {"agent":"b"}; wait 1h`, late+"2", 3)
}

func TestUnstaffedTeamNotifiesDaily(t *testing.T) {
	run := startWaitRun(t, stepsAllAway)
	run.wantAfter("message 1; wait 10m; message 2; wait 10m;"+stepsOtherInbox+"wait 10m", "unstaffed queued 3", 1)
	got := 0
	for rec := range run.cluster.state.Records.From(store.RecordID{}) {
		if rec.Event == store.QueueAlert && rec.Unstaffed {
			got++
		}
	}
	if got != 3 {
		t.Errorf("%d events, want one for each of the 3 customers", got)
	}
	run.wantAfter("wait 23h", "unstaffed queued 3", 1)
	run.wantAfter("wait 1h", "unstaffed queued 3", 2)
	run.wantAfter("wait 72h", "unstaffed queued 3", 2)
}

func TestDailyLimitRestarts(t *testing.T) {
	const limited = stepsAllAway + "message 1; wait 10m;"
	t.Run("not with an empty queue", func(t *testing.T) {
		startWaitRun(t, limited).wantAfter("close; wait 1h; message 2; wait 10m", "unstaffed queued 1", 1)
	})
	t.Run("when staffed", func(t *testing.T) {
		startWaitRun(t, limited).wantAfter("close; available a; away a; message 2; wait 10m", "unstaffed queued 1", 2)
	})
	t.Run("when the hours begin", func(t *testing.T) {
		run := startWaitRun(t, `PUT schedules/s {"name":"S","zone":"UTC","weekly":[{"days":["sat","sun"],"from":"06:00","to":"17:00"}]};
			inbox assignment.hours "s";`+limited)
		run.wantAfter("wait 21h; message 2; wait 10m", "unstaffed queued 2", 2)
	})
}

func TestDailyLimitHidesNoStrandedCustomer(t *testing.T) {
	const limited = stepsAllAway + "message 1; wait 10m; close;"
	for problem, steps := range map[string]string{
		"no_matching_agent queued 1":  stepsInKlingon,
		"long_wait fallback 1":        `team rotation.fallback {"to":"team_inbox","after_seconds":900}; message 2;`,
		"long_wait assignee_absent 1": `message 2; PUT conversations/LAST/assignee {"agent":"b"};`,
	} {
		t.Run(problem, func(t *testing.T) {
			run := startWaitRun(t, limited+steps+"wait 10m; wait 1h; available a")
			run.wantAfter("wait 29m", problem, 1)
			run.wantAfter("wait 2m", problem, 2)
			run.wantAfter("wait 48h", problem, 2)
		})
	}
}

func TestDrainingMorningBacklogAlertsOnlyIfItLasts(t *testing.T) {
	run := startWaitRun(t, stepsAllAway+stepsMondayShift+`team rotation.drain_burst 1; team rotation.drain_interval_seconds 1200;
		message 1 2 3 4 5 6; wait 48h`)
	run.wantAfter("wait 29m", "", 0)
	run.wantAfter("wait 2m", "long_wait queued 2", 1)
}

func TestNightlyReturnWaitsOnlyForAnAssigneeWhoStartsSoon(t *testing.T) {
	const shifts = `PUT agents/a/presence {"status":"unavailable"}; PUT agents/b/presence {"status":"unavailable"};
		PUT schedules/s {"name":"S","zone":"UTC","presence":true,"shifts":[
		{"name":"b","days":["mon"],"from":"09:00","to":"17:00","agents":[{"agent":"b"}]},
		{"name":"a","days":["mon"],"from":%q,"to":"17:00","agents":[{"agent":"a"}]}]};`
	for from, want := range map[string]string{"09:00": "a", "09:30": "a", "13:00": "b"} {
		run := startWaitRun(t, `inbox assignment.unanswered_waits "ignore"; message 1;`+fmt.Sprintf(shifts, from))
		run.wantAfter("wait 2h; message 1; wait 47h", "", 0)
		wantTexts(t, run.runSteps("GET conversations/LAST"), `"assignee":"`+want+`"`)
	}
	run := startWaitRun(t, `inbox assignment.unanswered_waits "ignore"; message 1;`+fmt.Sprintf(shifts, "09:00")+
		`PUT agents/a/presence {"status":"away","from":"2026-11-23T00:00:00Z","until":"2026-11-30T00:00:00Z"}`)
	run.wantAfter("wait 2h; message 1; wait 47h", "", 0)
}

func TestAlertsGoToThoseOnDuty(t *testing.T) {
	const people = `PUT agents/x {"name":"X","role":"supervisor"}; PUT agents/y {"name":"Y","role":"supervisor"};
		team supervisors [{"agent":"x"},{"agent":"y"}];`
	const deputy = `PUT agents/x/presence {"status":"away","deputy":"b"};`
	offShift := strings.NewReplacer(`"a"`, `"x"`, `"b"`, `"y"`).Replace(stepsMondayShift)
	for name, c := range map[string]struct{ steps, want string }{
		"without a status":      {"", "x y"},
		"one on time off":       {deputy, "b y"},
		"deputy":                {deputy + "away y;", "b"},
		"deputy's deputy":       {deputy + `away y; PUT agents/b/presence {"status":"away","deputy":"a"};`, "a"},
		"deputy without access": {deputy + `away y; inbox access [{"agent":"a"},{"agent":"x"}];`, "boss"},
		"off shift":             {offShift, "boss"},
		"working overtime":      {offShift + "available y;", "y"},
		"back soonest":          {offShift + "away x; away boss;", "y"},
		"all on time off":       {"away x; away y; away boss;", "x y boss"},
		"team without any":      {"team supervisors []; away x;", "y boss"},
	} {
		t.Run(name, func(t *testing.T) {
			const escalation = `team escalations [{"when":"no_reply","after_seconds":60,"do":"supervisors"}]; message 2;`
			run := startWaitRun(t, people+c.steps+escalation+stepsExcludedTag+"wait 10m")
			for _, event := range []store.EventType{store.QueueAlert, store.ConversationEscalated} {
				var got []string
				for _, id := range []string{"a", "b", "x", "y", "boss"} {
					if run.countNotices(store.AgentID(id), store.ChannelList, event) > 0 {
						got = append(got, id)
					}
				}
				if strings.Join(got, " ") != c.want {
					t.Errorf("%s went to %v, want %s", event, got, c.want)
				}
			}
		})
	}
}

func TestWaitsJudgeAStatusAsRoutingDoes(t *testing.T) {
	const signOff = `PUT agents/a/presence {"status":"unavailable"};`
	run := startWaitRun(t, `team rotation.assign_to "not_away";`+signOff)
	run.wantAfter("message 1; wait 1h", "", 0)
	wantTexts(t, run.runSteps(`POST agents/a/release {"to":"keep","indefinite":true}`), `"status":"away"`, "!still_picked")
	run.wantAfter(signOff+"message 2 3; wait 1h", "long_wait assignee_absent 1", 1)
}

func TestReleasedAgentIsSkippedByARule(t *testing.T) {
	run := startWaitRun(t, `PUT rules/r {"name":"R","on":{"on":"conversation_opened"},
		"steps":[{"assign":{"team":"t","assign_to":"not_away"}}]}; POST rules/r/publish {}; POST agents/a/release {"to":"keep"}`)
	wantTexts(t, run.runSteps("message 1; GET conversations/LAST"), `"assignee":"b"`)
}

func TestAgentIsNotifiedOfWorkOnSigningIn(t *testing.T) {
	run := startWaitRun(t, stepsAllAway+`message 1; as a PUT agents/a/presence {"status":"available"}`)
	wantTexts(t, run.runSteps("GET agents/a/notifications"), `"kind":"assigned"`)
}

func TestProblemNamesItsCause(t *testing.T) {
	const request = `POST conversations {"inbox":"i","from":{"address":"k"},"requires":%s}`
	const speakers = `PUT agents/a {"name":"A","languages":["de"]}; PUT agents/b {"name":"B","languages":["de"],"skills":["tax"]}; away b;`
	for _, c := range []struct{ steps, detail, fix string }{
		{stepsInKlingon, "; needs the language tlh", "--languages EXISTING,tlh"},
		{speakers + fmt.Sprintf(request, `{"language":"de","skill":"tax"}`), "); needs the skill tax; waiting for B", "--skills EXISTING,tax"},
		{"away b;" + fmt.Sprintf(request, `{"not":["a"]}`), "; excludes A; waiting for B", `"action":"agents"`},
		{`inbox access [{"agent":"b"}]; away b; message 1`, "; not on the access list of I", `"action":"inbox_access","id":"i"`},
		{`inbox members [{"agent":"b"}]; away b; message 1`, "; not among the members of I", `"action":"inbox_members","id":"i"`},
		{"message 1; away a; wait 1h", "; waiting for A", `"action":"agent","id":"a"`},
		{`PUT agents/a {"name":"A","limits":{"open":1}}; away b; message 1 2`, "; at the capacity of A", `"action":"agent","id":"a"`},
		{"inbox capacity.open 1; team rotation.respect_capacity false", "no effect", `--respect-capacity","kind":"team"`},
	} {
		t.Run(c.detail, func(t *testing.T) {
			wantTexts(t, startWaitRun(t, c.steps).runSteps("GET reports/problems"), c.detail, c.fix)
		})
	}
}

func TestEachObstacleOfAQueueHasItsOwnCount(t *testing.T) {
	run := startWaitRun(t, "team capacity.open 1; message 1 2 3 4 5;"+stepsInKlingon+"wait 10m")
	if got, want := run.listCustomerProblems(), "no_matching_agent queued 1, at_capacity queued 3"; got != want {
		t.Errorf("got the problems %q, want %q", got, want)
	}
	wantTexts(t, run.runSteps("GET reports/problems"), "needs the language tlh", "team=t&waiting=queued&unmatched=false")

	run.runSteps(`PUT agents/a {"name":"A","languages":["tlh"]}`)
	if got, want := run.listCustomerProblems(), "at_capacity queued 4"; got != want {
		t.Errorf("with a busy speaker, got the problems %q, want %q", got, want)
	}
}

func TestEscalationNotifiesWithItsReasonAndTheAssignee(t *testing.T) {
	const steps = `team escalations [{"when":"no_reply","after_seconds":60,"do":"next"},` +
		`{"when":"no_reply","after_seconds":60,"do":"supervisors"}];`
	run := startWaitRun(t, steps+"message 1; wait 61s")
	wantTexts(t, run.runSteps("GET agents/boss/notifications"), `"escalation":{"reason":"unanswered","assignee":"b","offered_to":null}`)
	run.runSteps("wait 61s")
	wantTexts(t, run.runSteps("GET agents/boss/notifications"), `"reason":"colleagues_silent","assignee":"b"`)
	if got, want := run.listCustomerProblems(), "escalation_blocked escalation 1"; got != want {
		t.Errorf("got the problems %q, want %q", got, want)
	}
}
