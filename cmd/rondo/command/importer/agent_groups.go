package importer

import (
	"context"
	"errors"
	"net/url"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/revoked"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// Agents are imported in file order, because creation order breaks ties between equal names in a rotation. A commit for each
// would cost most of the time, so consecutive new agents are created by one change set. If the cluster rejects that, or knows
// one of them, the rows are imported one at a time.
//
// Invariant: the result is that of importing every row alone. So no row of a group depends on an earlier one. Only a warning
// about a team can differ, because it describes the team after the whole group.

// A groupedAgent is a row of a group. It is imported twice: first to collect its writes, and after they are sent to report them.
type groupedAgent struct {
	job       rowJob
	planned   rowResult
	isCreated bool
	warnings  []notice // of its writes
}

// errCollected ends the first import of a groupedAgent, before the importer has recorded anything.
var errCollected = errors.New("the writes were collected")

func (a *groupedAgent) save(result rowResult) (rowResult, error) {
	if !a.isCreated {
		a.planned = result
		return result, errCollected
	}
	return result.withWarnings(a.warnings), nil
}

func (a *groupedAgent) email() string { return a.job.row.cells["email"] }

type agentGroup []*groupedAgent

func (g agentGroup) writes() (writes []httpapi.ImportWrite) {
	for _, a := range g {
		writes = append(writes, a.planned.writes...)
	}
	return writes
}

// accepts reports whether a row fits into the change set. The cluster rejects a repeated id, but not a repeated address.
func (g agentGroup) accepts(next *groupedAgent) bool {
	key := addressKey(next.email())
	repeatsAddress := key != "" && slices.ContainsFunc(g, func(a *groupedAgent) bool { return addressKey(a.email()) == key })
	return !repeatsAddress && len(next.planned.newTeams) == 0 && len(g.writes())+len(next.planned.writes) <= fsm.MaxChanges
}

// checkNew returns errNotNew if the cluster has an agent's id, or has deleted an agent with their id or address.
func (g agentGroup) checkNew(ctx context.Context, c *client.Client) error {
	var lookups errgroup.Group
	for _, a := range g {
		lookups.Go(func() error {
			existing, err := fetchPerson(ctx, c, catalog.Agent.Path(), a.planned.ID)
			var removals revoked.Removals
			if err == nil && a.email() != "" {
				removals, err = revoked.Fetch(ctx, c, catalog.Agent.Path()+"/"+url.PathEscape(collapseWhitespace(a.email())))
			}
			if existing.ID != "" || existing.deleted || len(removals) > 0 {
				return errNotNew
			}
			return err
		})
	}
	return lookups.Wait()
}

// create creates all agents or none. It returns an error only if that is unknown.
func (g agentGroup) create(ctx context.Context, lookups, writer *client.Client) error {
	if len(g) < 2 || g.checkNew(ctx, lookups) != nil {
		return nil
	}
	warnings, err := sendChanges(ctx, writer, combineWrites(g.writes()))
	if err != nil {
		if cli.IsRejection(err) {
			return nil
		}
		return err
	}
	for _, a := range g {
		count := len(a.planned.writes)
		a.isCreated = true
		a.warnings = slices.Concat(warnings[:count]...)
		warnings = warnings[count:]
	}
	return nil
}

// processAgents imports all jobs. direct reaches the cluster without a batch, which costs a connection for each serial request.
func (s importSource) processAgents(
	ctx context.Context, stop context.CancelCauseFunc, to importTarget, direct *client.Client, t rowImporter, jobs <-chan rowJob,
) {
	lookups := to.Client
	if !to.isDryRun {
		to.Client = direct
	}
	var group agentGroup
	flush := func() {
		within, cancel := context.WithTimeout(ctx, s.timeout)
		defer cancel()
		if err := group.create(within, lookups, to.Client); err != nil {
			stop(err)
		}
		for _, a := range group {
			target := to
			if a.isCreated {
				target.grouped = a
			}
			s.processJob(ctx, stop, target, t, a.job)
		}
		group = nil
	}
	for j := range jobs {
		next := &groupedAgent{job: j}
		if !to.readOnly && s.collectWrites(ctx, to, t, next) && group.accepts(next) {
			group = append(group, next)
			continue
		}
		flush()
		s.processJob(ctx, stop, to, t, j)
	}
	flush()
}

// collectWrites reports whether the row would create an agent.
func (s importSource) collectWrites(ctx context.Context, to importTarget, t rowImporter, a *groupedAgent) bool {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	to.grouped = a
	_, err := importOrReject(ctx, to, t, a.job.row)
	return errors.Is(err, errCollected)
}
