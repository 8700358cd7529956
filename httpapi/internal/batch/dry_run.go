package batch

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// A dry run is a batch whose lines run through their usual handlers and Apply, but on a private
// copy of the state. Each line sees the effects of the earlier ones, so the results are those that
// a real batch would get. The copy is discarded when the batch ends.
//
// Invariant: the lines of a dry run execute one at a time, including rendering, so the copy needs
// neither a lock nor a clone per line.

const dryRunParameter = "dry_run"

// MaxDryRuns limits a node's concurrent dry runs, and maxDryRunWrites the growth of each copy.
const (
	MaxDryRuns      = 4
	maxDryRunWrites = 250_000

	writesPerMemoryCheck = 256
)

var (
	// dryRunReads let a client decide its next write from the effects of its earlier ones.
	dryRunReads = []string{
		"/v1/agents/{id}", "/v1/contacts", "/v1/contacts/{id}", "/v1/conversations/{id}", "/v1/ineffective-settings",
		"/v1/agents", "/v1/teams", "/v1/account-settings", "/v1/numbering",
		"/v1/contacts/{id}/revisions", "/v1/contacts/{id}/revisions/{revision}", "/v1/agents/{id}/removals",
	}

	// dryRunActions are the writes allowed besides those of whole resources. Other handlers may
	// have effects outside the state.
	dryRunActions = []string{
		"/v1/agents/{id}/presence", "/v1/conversations", "/v1/conversations/{id}/assignee", "/v1/rules/{id}/publish", "/v1/rules/{id}/pause",
		"/v1/teams/{id}/members/{agent}", "/v1/changes", "/v1/agents/{id}/preferences", "/v1/teams/{id}/calendar",
	}
)

// dryRunRoute returns the route and path variables of a line of a dry run.
func dryRunRoute(routes *rest.NestedRequestRouter, method, path string) (*rest.Route, map[string]string, error) {
	if method == http.MethodGet {
		if rt, variables := routes.FindReadRoute(path, dryRunReads); rt != nil {
			return rt, variables, nil
		}
	} else if rt, variables := routes.FindWriteRoute(method, path); rt != nil && rt.Kind == rest.KindWrite {
		if wholeResource := method != http.MethodPost && strings.Count(rt.Path, "/") <= 3; wholeResource || slices.Contains(dryRunActions, rt.Path) {
			return rt, variables, nil
		}
	}
	return nil, nil, rest.ValidationProblem(strictjson.BodyError("/path", "unsupported",
		fmt.Sprintf("%s %s is not available in a dry run; see the dry_run parameter in GET /openapi.yaml", strictjson.TruncateInput(method), strictjson.TruncateInput(path))))
}

// beginDryRun points the stream's handlers at a copy of the current state. The caller must call
// endDryRun, even after an error.
func (h *Handlers) beginDryRun(s *batchStream) error {
	a := s.api
	if h.dryRuns.Add(1) > MaxDryRuns {
		return rest.TooBusyProblem(MaxDryRuns, "dry runs")
	}
	ctx, cancel := context.WithTimeout(s.request.Context(), a.Timeout)
	defer cancel()
	if _, err := a.Cluster.Read(ctx, false, 0); err != nil { // so that the copy has every acknowledged write
		return fmt.Errorf("read state: %w", err)
	}
	s.target = newDryRunAPI(a)
	return nil
}

func newDryRunAPI(a *rest.API) *rest.API {
	return a.ForDryRun(&dryRunCluster{Cluster: a.Cluster, state: a.Cluster.Copy(), admitCopy: a.AdmitCopy})
}

func (h *Handlers) endDryRun() { h.dryRuns.Add(-1) }

// A dryRunCluster applies proposals to a private state. It is not safe for concurrent use.
type dryRunCluster struct {
	rest.Cluster // for the node's health and membership only
	state        *store.State
	writes       int
	admitCopy    func() bool
	lacksMemory  bool // once set, every later write fails
}

// Propose implements Proposer.
func (c *dryRunCluster) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	if c.writes++; c.writes > maxDryRunWrites {
		return store.Outcome{}, 0, rest.TooLargeProblem(fmt.Sprintf("a dry run is limited to %d writes; split the input", maxDryRunWrites))
	}
	if !c.lacksMemory && c.writes%writesPerMemoryCheck == 0 {
		c.lacksMemory = !c.admitCopy()
	}
	if c.lacksMemory {
		return store.Outcome{}, 0, rest.TooLargeProblem("the dry run needs more memory than this node can spare; split the input, or add memory")
	}
	if rejection := c.rejectIfNotEnabled(it); rejection != nil {
		return store.Outcome{Rejection: rejection}, c.state.Index, nil
	}
	outcomes, err := fsm.DryRun(c.state, it)
	if err != nil {
		return store.Outcome{}, 0, fmt.Errorf("dry-run command: %w", err)
	}
	return outcomes[0], c.state.Index, nil
}

// rejectIfNotEnabled repeats the check that keeps an item out of the log until an upgrade is finished. Apply does not make it.
func (c *dryRunCluster) rejectIfNotEnabled(it fsm.Item) *store.Rejection {
	node, checksUpgrades := c.Cluster.(interface{ ExplainUnfinishedUpgrade() string })
	if !checksUpgrades || it.RequiredFeatureLevel() <= c.state.FeatureLevel {
		return nil
	}
	return &store.Rejection{Reason: store.UpgradeUnfinished, Detail: node.ExplainUnfinishedUpgrade()}
}

// ProposeInOrder implements Proposer.
func (c *dryRunCluster) ProposeInOrder(ctx context.Context, items []fsm.Item, reported func(store.Outcome, uint64, error)) {
	for _, it := range items {
		reported(c.Propose(ctx, it))
	}
}

// Read implements Cluster.
func (c *dryRunCluster) Read(context.Context, bool, uint64) (*store.State, error) {
	return c.state, nil
}

// Applied implements Cluster.
func (c *dryRunCluster) Applied() uint64 { return c.state.Index }

// View implements Viewer.
func (c *dryRunCluster) View(uint64) *store.State { return c.state }

// Borrow implements Viewer.
func (c *dryRunCluster) Borrow(uint64) (*store.State, func()) { return c.state, func() {} }

// Copy implements Viewer.
func (c *dryRunCluster) Copy() *store.State { return c.state.Clone() }
