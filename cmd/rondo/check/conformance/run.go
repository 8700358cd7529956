package conformance

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// Limits and defaults of Options.
const (
	ParallelMax = 64

	DefaultConnectTimeout = 15 * time.Second
	DefaultCaseTimeout    = 3 * time.Minute
	cleanUpTimeout        = time.Minute
)

// Options configure Run.
type Options struct {
	Servers        []string      // node addresses, used in rotation
	Parallel       int           // concurrent cases, 1 to ParallelMax; 0 is 1
	ConnectTimeout time.Duration // how long to wait for the cluster at the start; 0 is DefaultConnectTimeout
	Timeout        time.Duration // timeout per case; 0 is DefaultCaseTimeout
	Keep           bool          // skip the clean-up, for inspection

	// Preset, if not nil, is the preset that provides the initial settings and rules of teams and
	// inboxes. A case may override them.
	Preset *Preset

	// OnDone, if not nil, is called with each result, in case order and never concurrently.
	OnDone func(Result)
	// OnStart, if not nil, is called when a case starts, from any goroutine.
	OnStart func(*Case)
}

// An Outcome is how a case ended.
type Outcome string

const (
	Passed Outcome = "pass"
	Failed Outcome = "fail"
	NotRun Outcome = "not run" // the case has no steps; its verdict gives the reason
)

// A Result is the result of one case.
type Result struct {
	Case      *Case
	Outcome   Outcome
	Duration  time.Duration
	Prefix    string   // prefix of the ids that the case created
	Failure   *Failure // set if Outcome is Failed
	Leftovers []string // clean-up failures
}

// Run runs the cases and returns their results in order. A failed case is not an error; an error
// means that the run could not continue. If ctx is cancelled, Run skips the remaining cases and
// returns ctx's error.
func Run(ctx context.Context, o Options, cases []*Case) ([]Result, error) {
	if o.Parallel == 0 {
		o.Parallel = 1
	}
	if o.Parallel < 1 || o.Parallel > ParallelMax {
		return nil, fmt.Errorf("%d concurrent cases: choose 1 to %d", o.Parallel, ParallelMax)
	}
	if o.Timeout <= 0 {
		o.Timeout = DefaultCaseTimeout
	}
	if o.ConnectTimeout <= 0 {
		o.ConnectTimeout = DefaultConnectTimeout
	}
	c, err := newClusterClient(o.Servers)
	if err != nil {
		return nil, err
	}
	defer c.close()
	if err := waitForCluster(ctx, c, o.ConnectTimeout); err != nil {
		return nil, err
	}
	run := "k" + strings.ToLower(rand.Text()[:8])
	slots := make(chan struct{}, o.Parallel)
	done := make([]chan Result, len(cases))
	for i := range done {
		done[i] = make(chan Result, 1)
	}
	go func() {
		for i, one := range cases {
			slots <- struct{}{}
			go func() {
				defer func() { <-slots }()
				done[i] <- o.runCase(ctx, c, one, run)
			}()
		}
	}()
	var results []Result
	for i := range cases {
		r := <-done[i]
		results = append(results, r)
		if o.OnDone != nil {
			o.OnDone(r)
		}
	}
	return results, ctx.Err()
}

// waitForCluster waits for the cluster, so that an outage is reported once instead of by every case.
func waitForCluster(ctx context.Context, c *clusterClient, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if _, _, err := c.do(ctx, runnerActor, http.MethodGet, "/v1/agents?limit=1", nil); err != nil {
		return fmt.Errorf("the cluster does not respond: %w", err)
	}
	return nil
}

// runCase runs one case and cleans up after it.
func (o *Options) runCase(ctx context.Context, c *clusterClient, k *Case, run string) Result {
	r := Result{Case: k, Outcome: NotRun}
	if !k.IsRunnable() || ctx.Err() != nil {
		return r
	}
	if o.OnStart != nil {
		o.OnStart(k)
	}
	r.Prefix = run + "." + strings.ToLower(k.ID) + "."
	w := newCaseState(c, r.Prefix)
	began := time.Now()
	limited, cancel := context.WithTimeoutCause(ctx, o.Timeout, fmt.Errorf("the case took longer than %s", o.Timeout))
	defer cancel()
	r.Failure = o.runSteps(limited, w, k)
	r.Duration = time.Since(began)
	switch {
	case r.Failure == nil:
		r.Outcome = Passed
	case ctx.Err() == nil:
		r.Outcome = Failed
	}
	if !o.Keep {
		r.Leftovers = cleanUpCase(ctx, w)
	}
	return r
}

// runSteps runs the steps in order until one fails.
func (o *Options) runSteps(ctx context.Context, w *caseState, k *Case) *Failure {
	if err := applyPreset(ctx, w, o.Preset); err != nil {
		return newFailure(ctx, w, k, k.steps[0], err)
	}
	for i, s := range k.steps {
		err := s.definition.run(ctx, w, s.args)
		if err == nil && w.last.rejection != nil && (i+1 == len(k.steps) || !k.steps[i+1].expectsRejection()) {
			err = w.last.rejection
		}
		if err != nil {
			if cause := context.Cause(ctx); cause != nil {
				err = fmt.Errorf("%w: %w", cause, err)
			}
			return newFailure(ctx, w, k, s, err)
		}
	}
	return nil
}

func (s step) expectsRejection() bool {
	return strings.HasPrefix(s.definition.pattern, "it is rejected")
}

// maxLeftovers limits the clean-up failures listed in a result.
const maxLeftovers = 10

// cleanUpCase makes the case's agents unavailable, closes its conversations and deletes what can be
// deleted. It continues after failures and returns them.
func cleanUpCase(ctx context.Context, w *caseState) (left []string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanUpTimeout)
	defer cancel()
	note := func(method, path string, body any, ignored ...int) {
		if err := w.doIgnoringStatuses(ctx, method, path, body, ignored...); err != nil && len(left) < maxLeftovers {
			left = append(left, err.Error())
		}
	}
	for _, path := range w.createdPaths("rules") { // first, so that the clean-up does not trigger them
		note(http.MethodDelete, path, nil, http.StatusNotFound)
	}
	for _, path := range w.createdPaths("agents") {
		note(http.MethodPut, path+"/presence", presenceBody{Status: "unavailable"}, http.StatusNotFound)
	}
	for _, id := range w.caseConversations.ids {
		note(http.MethodPost, "/v1/conversations/"+url.PathEscape(id)+"/close", jsonObject{}, http.StatusConflict)
	}
	for _, path := range w.createdPaths("contacts") {
		if _, owned := w.bodies[path]["owner"]; owned {
			note(http.MethodDelete, path+"/owner", nil, http.StatusNotFound)
		}
	}
	var paths []string
	for _, kind := range []string{"inboxes", "teams", "groups", "agents"} {
		paths = append(paths, w.createdPaths(kind)...)
	}
	left = append(left, deleteResources(ctx, w, paths)...)
	return left[:min(len(left), maxLeftovers)]
}

// deleteResources deletes resources in passes until a pass makes no progress. A resource cannot be
// deleted while another refers to it, and references have no cycles.
func deleteResources(ctx context.Context, w *caseState, paths []string) (left []string) {
	for {
		var leftovers []string
		left = nil
		for _, path := range paths {
			err := w.doIgnoringStatuses(ctx, http.MethodDelete, path, nil, http.StatusNotFound)
			if err != nil {
				leftovers = append(leftovers, path)
				left = append(left, err.Error())
			}
		}
		if len(leftovers) == 0 || len(leftovers) == len(paths) || ctx.Err() != nil {
			return left
		}
		paths = leftovers
	}
}

// doIgnoringStatuses sends a request and ignores errors with one of the statuses in ignored.
func (c *clusterClient) doIgnoringStatuses(ctx context.Context, method, path string, body any, ignored ...int) error {
	_, _, err := c.do(ctx, runnerActor, method, path, body)
	if rejection, ok := errors.AsType[*client.Problem](err); ok && slices.Contains(ignored, rejection.Status) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	return nil
}

// createdPaths returns the paths of one kind, newest first, because newer resources may refer to older
// ones.
func (w *caseState) createdPaths(kind string) []string {
	var list []string
	for i := len(w.created) - 1; i >= 0; i-- {
		if strings.HasPrefix(w.created[i], "/v1/"+kind+"/") {
			list = append(list, w.created[i])
		}
	}
	return list
}
