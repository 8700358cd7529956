package httpapi

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"
)

// followPresenceAdvice sends the requests of the `rondo agent STATUS` commands in a response.
func (r *effectRun) followPresenceAdvice(response string) {
	r.t.Helper()
	advice, _, _ := strings.Cut(response, "to end it now") // an alternative to the commands before it
	commands := regexp.MustCompile(`rondo agent (available|away|unavailable) (\w+)([^)&\\]*)`).FindAllStringSubmatch(advice, -1)
	if len(commands) == 0 {
		r.t.Fatalf("no command in %s", response)
	}
	flag := regexp.MustCompile(` --(\w+) (\S+)`)
	for _, command := range commands {
		flags := strings.Replace(command[3], " --keep-plans=false", `,"keep_plans":false`, 1)
		body := fmt.Sprintf(`{"status":%q%s}`, command[1], flag.ReplaceAllString(flags, `,"$1":"$2"`))
		wantTexts(r.t, r.mustSend("PUT", "agents/"+command[2]+"/presence", body), "!time_off_kept")
	}
}

func (r *effectRun) formatTimeIn(d time.Duration) string {
	return time.UnixMilli(r.cluster.state.NowMs).Add(d).UTC().Format(time.RFC3339)
}

func TestAdviceShortensKeptTimeOff(t *testing.T) {
	for name, step := range map[string]string{
		"release":        `POST agents/a/release {"to":"requeue","until":%q}`,
		"same status":    `PUT agents/a/presence {"status":"away","until":%q}`,
		"another deputy": `PUT agents/a/presence {"status":"away","until":%q,"deputy":"c"}`,
	} {
		t.Run(name, func(t *testing.T) {
			run := startEffectRun(t)
			vacation := fmt.Sprintf(`PUT agents/a/presence {"status":"away","until":%q,"deputy":"b"}`, run.formatTimeIn(48*time.Hour))
			wantTexts(t, run.runSteps(vacation), "!time_off_kept")
			response := run.runSteps(fmt.Sprintf(step, run.formatTimeIn(24*time.Hour)))
			wantTexts(t, response, "time_off_kept")
			run.followPresenceAdvice(response)
			wantTexts(t, run.runSteps("wait 23h; GET agents/a"), `"status":"away"`, `!"deputy":null`)
			wantTexts(t, run.runSteps("wait 2h; GET agents/a"), `"status":"available"`)
		})
	}
}

func TestSetupIsOfferedTheCountryOfItsTimeZone(t *testing.T) {
	run := startEffectRun(t)
	wantTexts(t, run.runSteps("GET numbering?zone=Europe/Vienna"), `"suggested_region":"AT"`)
	wantTexts(t, run.runSteps("GET numbering?zone=UTC"), "!suggested_region")
	wantTexts(t, run.runSteps("GET numbering?zone=Antarctica/Troll"), "!suggested_region") // it has no numbering plan
	wantTexts(t, run.runSteps(`PUT numbering {"phone_region":"DE"}; GET numbering?zone=Europe/Vienna`), "!suggested_region")
}

func TestScheduleWarnsOfAgentsWhoAreAvailableOffShift(t *testing.T) {
	const schedule = `PUT schedules/s {"name":"S","zone":"UTC","presence":%t,
		"shifts":[{"name":"day","days":[%s],"from":"00:00","to":"24:00","agents":[%s]}]}`
	const a, abc = `{"agent":"a"}`, `{"agent":"a"},{"agent":"b"},{"agent":"c"}`
	const monday, weekend = `"mon"`, `"sat","sun"`

	run := startEffectRun(t)
	wantTexts(t, run.runSteps(fmt.Sprintf(schedule, false, monday, a)), "!available_off_shift")
	wantTexts(t, run.runSteps(fmt.Sprintf(schedule, true, monday, a)), "available_off_shift", "(rondo agent unavailable a)")
	response := run.runSteps(fmt.Sprintf(schedule, true, monday, abc))
	wantTexts(t, response, "(rondo agent unavailable b)", "!unavailable a)", "!unavailable c)")
	run.followPresenceAdvice(response)
	wantTexts(t, run.runSteps("wait 48h; GET agents/b"), `"status":"available"`)

	for _, steps := range []string{
		fmt.Sprintf(schedule, true, weekend, abc),
		strings.Replace(fmt.Sprintf(schedule, true, weekend, a), "/s ", "/other ", 1) + ";" + fmt.Sprintf(schedule, true, monday, a),
		`PUT agents/a/presence {"status":"available","lease_seconds":90};` + fmt.Sprintf(schedule, true, monday, a),
	} {
		wantTexts(t, startEffectRun(t).runSteps(steps), "!available_off_shift")
	}

	run = startEffectRun(t)
	var agents []string
	for i := range 12 {
		run.runSteps(fmt.Sprintf(`PUT agents/n%d {"name":"N"}; available n%[1]d`, i))
		agents = append(agents, fmt.Sprintf(`{"agent":"n%d"}`, i))
	}
	wantTexts(t, run.runSteps(fmt.Sprintf(schedule, true, monday, strings.Join(agents, ","))), "unavailable n9)", "!n10)", "their shifts: 2;")
}

func TestSetupWarnsOfSurprisingDefaults(t *testing.T) {
	const bot = `PUT agents/bot {"name":"Bot","kind":"bot"};`
	const emptyTeam = `PUT teams/new {"name":"N"};`
	for _, c := range []struct {
		steps, code string
		want        int
	}{
		{bot + `inbox assignment.bot "bot"`, "bot_without_status", 1},
		{bot + `inbox assignment.bot "bot"; inbox name "Chat"`, "bot_without_status", 0},
		{bot + `available bot; inbox assignment.bot "bot"`, "bot_without_status", 0},
		{bot + `away bot; inbox assignment.bot "bot"`, "bot_without_status", 0},

		{emptyTeam + `PUT teams/new/members/c {}`, "team_unavailable", 1},
		{emptyTeam + `PATCH teams/new {"members":[{"agent":"c"}]}`, "team_unavailable", 1},
		{emptyTeam + `DELETE teams/new; PUT teams/new {"name":"N","members":[{"agent":"c"}]}`, "team_unavailable", 1},
		{emptyTeam + `PUT teams/new/members/a {}`, "team_unavailable", 0},
		{emptyTeam + `PATCH teams/new {"auto_assign":false,"members":[{"agent":"c"}]}`, "team_unavailable", 0},
		{`away a; away b; PUT teams/t/members/c {}`, "team_unavailable", 0},
	} {
		response := startEffectRun(t).runSteps(c.steps)
		if got := strings.Count(response, fmt.Sprintf(`"code":%q`, c.code)); got != c.want {
			t.Errorf("%s: got %s %d times, want %d", c.steps, c.code, got, c.want)
		}
	}
}

func TestTimelineSaysThatAReopeningLeftAnOutsider(t *testing.T) {
	const reason, field = "C could not keep it: not a member of its team.", `"assignee_outside_team":true`
	const join, leave = `PUT teams/t/members/c {};`, `DELETE teams/t/members/c;`
	const assign, reopen = `available c; message 1; PUT conversations/LAST/assignee {"agent":"c"}; close;`, `message 1;`
	const joinGroup = `PUT groups/g {"name":"G"}; team members [{"agent":"a"},{"group":"g"}]; PUT groups/g/members/c {};`
	for name, c := range map[string]struct {
		steps       string
		hasOutsider bool
	}{
		"never a member":        {assign + reopen, true},
		"joined later":          {assign + reopen + join, true},
		"left before":           {join + assign + leave + reopen, true},
		"reopened by colleague": {assign + `as a POST conversations/LAST/reopen {};`, true},
		"member":                {join + assign + reopen, false},
		"away, and left later":  {join + assign + "away c;" + reopen + leave, false},
		"left a group later":    {joinGroup + assign + "away c;" + reopen + `DELETE groups/g/members/c;`, false},
		"joined a group later":  {assign + reopen + joinGroup, true},
	} {
		t.Run(name, func(t *testing.T) {
			timeline := startEffectRun(t).runSteps(c.steps + "GET conversations/LAST/story")
			if c.hasOutsider {
				wantTexts(t, timeline, reason, field, "!Previous assignee not available", "!previous assignee was unavailable")
			} else {
				wantTexts(t, timeline, "Reopened", "!"+reason, "!"+field)
			}
		})
	}
}
