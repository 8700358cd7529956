package main

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// measureSite measures the consoles of a site on one node.
func (o dayOptions) measureSite(ctx context.Context, v dayVersion, site daySite) error {
	snapshot, err := o.ensureMorning(ctx, site)
	if err != nil {
		return err
	}
	c, err := startDayCluster(ctx, v.binary, o.portBase, 1, snapshot)
	if err != nil {
		return err
	}
	defer c.stop()
	if v.name == currentVersion {
		if err := c.finishUpgrade(ctx); err != nil {
			return err
		}
	}
	if _, err := c.admin.call(ctx, newDayRequest("GET /reports/overview"), nil); err != nil { // the first report builds an index
		return err
	}
	r := &dayRun{dayCluster: c, options: o, version: v.name, site: site}
	return r.operate(ctx, r.measureRows)
}

// wants reports whether a row is measured. The cost of single consoles stands out from the noise only at the large site.
func (r *dayRun) wants(row string) bool {
	return slices.Contains(r.options.rows, row) && (row == "everyone" || r.site == largeSite)
}

func (r *dayRun) addToSummary(label, format string, values ...any) {
	if r.isSaturated {
		format += " (saturated: a lower bound)"
	}
	r.options.summary.add(r.site.name+": "+label, r.version, fmt.Sprintf(format, values...))
}

func (r *dayRun) measureRows(ctx context.Context) error {
	var writes, agent, overview float64 // cores
	if r.wants("agent") || r.wants("overview") || r.wants("backlog") {
		awaitIdle(r.pid())
		writes = r.measureRound(ctx, dayLoad{}).cpu
	}
	if r.wants("agent") {
		r.measureEach(ctx, "an agent's console", dayLoad{agents: r.site.agents()}, writes)
	}
	if r.wants("overview") {
		overview = r.measureEach(ctx, "an Overview", dayLoad{overviews: r.site.supervisors()}, writes)
	}
	if !r.wants("backlog") && !r.wants("everyone") {
		return nil
	}
	if err := r.addBacklog(ctx); err != nil {
		return err
	}
	awaitIdle(r.pid())
	if r.wants("backlog") {
		// The node may hash its state after so many writes. A baseline that included this would flatter the consoles.
		writes = min(writes, r.measureRound(ctx, dayLoad{}).cpu)
		load := dayLoad{agents: r.site.agents()}
		agent = r.measureEach(ctx, "an agent's console with a backlog", load, writes)
	}
	if r.wants("backlog") && r.wants("overview") {
		r.addToSummary("everyone, as the sum of the parts", "%.2f cores",
			writes+agent*float64(r.site.agents())+overview*float64(r.site.supervisors()))
	}
	if r.wants("everyone") {
		r.addToSummary("everyone, measured", "%.2f cores", r.measureRound(ctx, dayLoad{r.site.agents(), r.site.supervisors()}).cpu)
	}
	return nil
}

// measureEach returns the cores that one console adds to those of the writes.
func (r *dayRun) measureEach(ctx context.Context, label string, load dayLoad, writes float64) float64 {
	usage, consoles := r.measureRound(ctx, load), float64(load.agents+load.overviews)
	each := (usage.cpu - writes) / consoles
	r.addToSummary(label, "%.2f ms/s, %.2f MB/min, %.0f requests/min", each*1e3, usage.bytes*60/1e6/consoles, usage.requests*60/consoles)
	return each
}

// measureFailover kills the leader of three nodes, while it serves all consoles of the large site.
func (o dayOptions) measureFailover(ctx context.Context, v dayVersion) error {
	c, err := startDayCluster(ctx, v.binary, o.portBase, 3, "")
	if err != nil {
		return err
	}
	defer c.stop()
	if err := c.admin.batch(ctx, listForTeams(0, largeSite.teams, listTeamWrites)); err != nil {
		return err
	}
	r := &dayRun{dayCluster: c, options: o, version: v.name, site: largeSite}
	return r.operate(ctx, func(ctx context.Context) error {
		var cluster struct{ Leader string }
		if _, err := c.admin.call(ctx, newDayRequest("GET /cluster"), &cluster); err != nil {
			return err
		}
		var leader int
		if _, err := fmt.Sscanf(cluster.Leader, "n%d", &leader); err != nil {
			return fmt.Errorf("find the leader %q: %w", cluster.Leader, err)
		}
		c.addresses = slices.Concat(c.addresses[leader:], c.addresses[:leader])
		return r.underLoad(ctx, dayLoad{r.site.agents(), r.site.supervisors()}, func(consoles []*dayConsole) error {
			killed := time.Now()
			c.servers[leader].kill()
			r.awaitRecovery(ctx, consoles, killed)
			return nil
		})
	})
}

// awaitRecovery waits until all consoles at once are up to date with a write that the new leader acknowledged.
func (r *dayRun) awaitRecovery(ctx context.Context, consoles []*dayConsole, killed time.Time) {
	const timeout = 15 * time.Second
	behind := len(consoles)
	neverUpToDate, caughtUpAfter := consoles, timeout
	for behind > 0 && time.Since(killed) < timeout && sleepIfActive(ctx, 100*time.Millisecond) {
		if r.work.newestAcknowledged(time.Now().Add(-consoleStaleAfter)).due.After(killed.Add(100 * time.Millisecond)) {
			behind = len(r.listBehind(consoles))
			if len(neverUpToDate) > 0 {
				neverUpToDate, caughtUpAfter = r.listBehind(neverUpToDate), time.Since(killed)
			}
		}
	}
	latency := r.work.latencySince(killed)
	r.addToSummary("failover, caught up", "%d of %d after %s",
		len(consoles)-len(neverUpToDate), len(consoles), formatSeconds(caughtUpAfter))
	r.addToSummary("failover, up to date at once", "%d of %d after %s",
		len(consoles)-behind, len(consoles), formatSeconds(time.Since(killed)))
	r.addToSummary("failover, assignments meanwhile", "p50 %d ms, p99 %d ms", latency.P50.Milliseconds(), latency.P99.Milliseconds())
}
