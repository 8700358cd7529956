package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
)

// A dayRun is a site at work on one version.
type dayRun struct {
	*dayCluster
	options dayOptions
	version string
	site    daySite
	work    *dayWork
	queued  int

	isSaturated bool // in the last round, over 1% of the consoles fell behind, and so asked for less than they need
}

// dayWarmUp lets the consoles connect and reach their pace.
const dayWarmUp = 3 * time.Second

// operate completes the site's configuration, and calls measure. A rejected request ends the run.
func (r *dayRun) operate(ctx context.Context, measure func(context.Context) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	index, err := r.startAccessControl(ctx)
	if err != nil {
		return err
	}
	r.work = &dayWork{
		site: r.site, client: r.admin, random: rand.New(rand.NewPCG(1, 1)), held: map[string][]heldConversation{}, steps: map[int]int{},
	}
	r.work.fail = func(err error) {
		if err != nil {
			cancel(err)
		}
	}
	running.Go(func() { r.work.followAssignments(ctx, index, &running) })
	err = r.admin.batch(ctx, slices.Concat(
		r.site.listOpenWrites("held", openPerAgent*agentsPerTeam),
		listForTeams(0, r.site.teams, listRuleWrites),
		r.site.listOfferWrites(dayOfferSeconds)))
	if err == nil {
		err = measure(ctx)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

// addBacklog fills every agent's capacity, and then the queues.
func (r *dayRun) addBacklog(ctx context.Context) error {
	opens := r.site.listOpenWrites("backlog", (agentCapacity-openPerAgent)*agentsPerTeam+queuedPerTeam)
	if err := r.admin.batch(ctx, slices.Concat(r.site.listOfferWrites(0), opens, r.site.listOfferWrites(dayOfferSeconds))); err != nil {
		return err
	}
	var queued struct{ Count int }
	_, err := r.admin.call(ctx, newDayRequest("GET /conversations/count?state=waiting&up_to=100000"), &queued)
	r.queued = queued.Count
	return err
}

// A dayLoad is the number of open consoles.
type dayLoad struct{ agents, overviews int }

// underLoad runs the writes and the consoles, and calls measure after the warm-up.
func (r *dayRun) underLoad(ctx context.Context, load dayLoad, measure func([]*dayConsole) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var consoles []*dayConsole
	var events sync.Map
	for i := range load.agents + load.overviews {
		team := i % r.site.teams
		screen, role, agent, phase := "agent", "agent", dayAgentID(team, i/r.site.teams), rand.Float64()
		if i >= load.agents {
			screen, role, agent, phase = "overview", "supervisor", daySupervisorID(team), (float64(i-load.agents)+0.5)/float64(load.overviews)
		}
		model, err := loadScreenModel(screen, agent, team, r.site)
		if err != nil {
			return err
		}
		client := newDayClient(r.addresses, r.tokens[role], agent, browserConnections)
		console := &dayConsole{client: client, model: model, isOverview: screen == "overview", events: &events, fail: r.work.fail}
		console.start(ctx, &running, phase)
		consoles = append(consoles, console)
	}
	running.Go(func() { r.work.run(ctx, &running) })
	warmUp := dayWarmUp
	if len(consoles) == 0 {
		warmUp = time.Second
	}
	if err := sleep.For(ctx, warmUp); err != nil {
		return err
	}
	return measure(consoles)
}

// dayUsage is the node's CPU time in seconds, and the traffic of all consoles.
type dayUsage struct{ cpu, bytes, requests float64 }

func (r *dayRun) readUsage(consoles []*dayConsole) dayUsage {
	usage := dayUsage{cpu: cpuTimeOf(r.pid()).Seconds()}
	for _, c := range consoles {
		usage.bytes += float64(c.client.received.Load())
		usage.requests += float64(c.client.requests.Load())
	}
	return usage
}

const dayLine = "%-6v %-8v %7v %7v %10v %7v %9v %11v %7v %8v %8v %12v\n"

func printDayHeader() {
	fmt.Printf(dayLine, "site", "version", "queued", "agents", "overviews", "cores", "resident", "requests/s", "MB/s", "p50 ms", "p99 ms",
		"up to date")
}

// measureRound prints a round under a load, and returns its usage per second. A failure ends the run.
func (r *dayRun) measureRound(ctx context.Context, load dayLoad) (perSecond dayUsage) {
	r.work.fail(r.underLoad(ctx, load, func(consoles []*dayConsole) error {
		before, began := r.readUsage(consoles), time.Now()
		if err := r.awaitRound(ctx, load); err != nil {
			return err
		}
		after, seconds := r.readUsage(consoles), time.Since(began).Seconds()
		perSecond = dayUsage{
			cpu:      (after.cpu - before.cpu) / seconds,
			bytes:    (after.bytes - before.bytes) / seconds,
			requests: (after.requests - before.requests) / seconds,
		}
		latency, behind := r.work.latencySince(began), r.listBehind(consoles)
		r.isSaturated = len(behind) > len(consoles)/100
		fmt.Printf(dayLine, r.site.name, r.version, r.queued, load.agents, load.overviews, fmt.Sprintf("%.3f", perSecond.cpu),
			procStatusField(r.pid(), "VmRSS"), int(perSecond.requests), fmt.Sprintf("%.2f", perSecond.bytes/1e6),
			formatLatency(latency.P50), formatLatency(latency.P99), len(consoles)-len(behind))
		return nil
	}))
	return perSecond
}

// formatLatency allows for a small site's round without an assignment.
func formatLatency(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f", milliseconds(d))
}

// awaitRound lets a round pass, and profiles it if asked to.
func (r *dayRun) awaitRound(ctx context.Context, load dayLoad) error {
	if !r.options.profile {
		return sleep.For(ctx, r.options.round)
	}
	name := fmt.Sprintf("%s-%s-%d-%d-%d.pprof", r.site.name, r.version, r.queued, load.agents, load.overviews)
	return r.download(ctx, fmt.Sprintf("/node/profiles/cpu?seconds=%.0f", r.options.round.Seconds()), filepath.Join(r.options.keep, name))
}

// listBehind returns the consoles that are more than two seconds behind.
func (r *dayRun) listBehind(consoles []*dayConsole) []*dayConsole {
	index := r.work.newestAcknowledged(time.Now().Add(-consoleStaleAfter)).index
	return slices.DeleteFunc(slices.Clone(consoles), func(c *dayConsole) bool { return c.isUpToDate(index) })
}
