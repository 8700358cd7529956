package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"
)

// listSkillsTeamWrites creates the team "skills" with its queue, and a second team that is always free.
func listSkillsTeamWrites(agents int) []dayRequest {
	random, languages := rand.New(rand.NewPCG(1, 1)), strings.Fields("en de fr es it nl pt pl")
	writes := append(listTeamWrites(0), newDayRequest(`PATCH /teams/%s {"capacity":{"open":null}}`, dayTeamID(0)))
	var members []string
	for n := range agents {
		speaks, knows := random.Perm(len(languages)), random.Perm(20)
		members = append(members, fmt.Sprintf(`{"agent":"s%d"}`, n))
		writes = append(writes, newDayRequest(`PUT /agents/s%d {"name":"S","languages":[%q,%q],"skills":["k%d","k%d","k%d"]}`,
			n, languages[speaks[0]], languages[speaks[1]], knows[0], knows[1], knows[2]))
	}
	writes = append(writes,
		newDayRequest(`PUT /groups/skills {"name":"Skills","members":[%s]}`, strings.Join(members, ",")),
		newDayRequest(`PUT /teams/skills {"name":"Skills","members":[{"group":"skills"}],"capacity":{"open":%d}}`, openPerAgent),
		newDayRequest(`PUT /inboxes/skills {"name":"Skills","assignment":{"mode":"rotation","team":"skills"}}`))
	for n := range (openPerAgent + 1) * agents {
		needs := random.Perm(20)
		skills := []string{fmt.Sprintf(`{"skill":"k%d"}`, needs[0]), fmt.Sprintf(`{"skill":"k%d"}`, needs[1])}[:1+n%3/2]
		writes = append(writes, newDayRequest(`POST /conversations {"inbox":"skills","from":{"address":"s%d@example.org"},`+
			`"requires":{"language":%q,"skills":[%s]}}`, n, languages[random.IntN(len(languages))], strings.Join(skills, ",")))
	}
	return writes
}

// measureSkillsTeam starts the shift of all a site's agents, who are one team with mixed skills. All results are CPU time.
func (o dayOptions) measureSkillsTeam(ctx context.Context, v dayVersion, site daySite) error {
	c, err := startDayCluster(ctx, v.binary, o.portBase, 1, "")
	if err != nil {
		return err
	}
	defer c.stop()
	err = c.admin.batch(ctx, listSkillsTeamWrites(site.agents()))
	costOf := func(request dayRequest, result any) time.Duration {
		before := cpuTimeOf(c.pid())
		if err == nil {
			_, err = c.admin.call(ctx, request, result)
		}
		return cpuTimeOf(c.pid()) - before
	}
	awaitIdle(c.pid())
	before := cpuTimeOf(c.pid())
	stall := costOf(newDayRequest(`PUT /schedules/day {"name":"Day","zone":"UTC","presence":true,"shifts":[{"name":"day",`+
		`"days":["mon","tue","wed","thu","fri","sat","sun"],"from":"00:00","to":"24:00","agents":[{"group":"skills"}]}]}`), nil)
	var queued struct{ Count int }
	for n, changed := 0, time.Now(); time.Since(changed) < time.Second && sleepIfActive(ctx, 50*time.Millisecond); n++ {
		stall = max(stall, costOf(newOpenRequest("other", 0, n), nil))
		was := queued.Count
		costOf(newDayRequest("GET /conversations/count?state=waiting&up_to=100000"), &queued)
		if queued.Count != was {
			changed = time.Now()
		}
	}
	o.summary.add(site.name+": a shift starts in one team with skills", v.name,
		fmt.Sprintf("%s, others wait for %.0f ms", formatSeconds(cpuTimeOf(c.pid())-before), milliseconds(stall)))
	report := costOf(newDayRequest("GET /reports/problems"), nil)
	list := costOf(newDayRequest("GET /conversations?waiting=queued&unmatched=true"), nil)
	o.summary.add(site.name+": its problems and unmatched customers", v.name,
		fmt.Sprintf("%.0f and %.0f ms", milliseconds(report), milliseconds(list)))
	return err
}
