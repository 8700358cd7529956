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

	DefaultReach       = 15 * time.Second
	DefaultCaseTimeout = 3 * time.Minute
	cleanUpTimeout     = time.Minute
)

// Options configure Run.
type Options struct {
	Servers  []string      // node addresses, used in rotation
	Parallel int           // concurrent cases, 1 to ParallelMax; 0 is 1
	Reach    time.Duration // how long to wait for the cluster at the start; 0 is DefaultReach
	Timeout  time.Duration // timeout per case; 0 is DefaultCaseTimeout
	Keep     bool          // skip the clean-up, for inspection

	// Under, if not nil, is the preset that provides the initial settings and rules of teams and
	// inboxes. A case may override them.
	Under *Preset

	// Done, if not nil, is called with each result, in case order and never concurrently.
	Done func(Result)
	// Begun, if not nil, is called when a case starts, from any goroutine.
	Begun func(*Case)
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
	Case    *Case
	Outcome Outcome
	Took    time.Duration
	Prefix  string   // prefix of the ids that the case created
	Failure *Failure // set if Outcome is Failed
	Left    []string // clean-up failures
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
	if o.Reach <= 0 {
		o.Reach = DefaultReach
	}
	c, err := newCalls(o.Servers)
	if err != nil {
		return nil, err
	}
	defer c.close()
	if err := reach(ctx, c, o.Reach); err != nil {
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
				done[i] <- o.one(ctx, c, one, run)
			}()
		}
	}()
	var results []Result
	for i := range cases {
		r := <-done[i]
		results = append(results, r)
		if o.Done != nil {
			o.Done(r)
		}
	}
	return results, ctx.Err()
}

// reach waits for the cluster, so that an outage is reported once instead of by every case.
func reach(ctx context.Context, c *calls, limit time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if _, _, err := c.do(ctx, runner, http.MethodGet, "/v1/agents?limit=1", nil); err != nil {
		return fmt.Errorf("the cluster does not respond: %w", err)
	}
	return nil
}

// one runs one case and cleans up after it.
func (o *Options) one(ctx context.Context, c *calls, k *Case, run string) Result {
	r := Result{Case: k, Outcome: NotRun}
	if !k.Runs() || ctx.Err() != nil {
		return r
	}
	if o.Begun != nil {
		o.Begun(k)
	}
	r.Prefix = run + "." + strings.ToLower(k.ID) + "."
	w := newWorld(c, r.Prefix)
	began := time.Now()
	limited, cancel := context.WithTimeoutCause(ctx, o.Timeout, fmt.Errorf("the case took longer than %s", o.Timeout))
	defer cancel()
	r.Failure = o.play(limited, w, k)
	r.Took = time.Since(began)
	switch {
	case r.Failure == nil:
		r.Outcome = Passed
	case ctx.Err() == nil:
		r.Outcome = Failed
	}
	if !o.Keep {
		r.Left = putAway(ctx, w)
	}
	return r
}

// play runs the steps in order until one fails.
func (o *Options) play(ctx context.Context, w *world, k *Case) *Failure {
	if err := stand(ctx, w, o.Under); err != nil {
		return failureOf(ctx, w, k, k.steps[0], err)
	}
	for i, s := range k.steps {
		err := s.rule.run(ctx, w, s.args)
		if err == nil && w.last.refused != nil && (i+1 == len(k.steps) || !k.steps[i+1].expectsRefusal()) {
			err = w.last.refused
		}
		if err != nil {
			if cause := context.Cause(ctx); cause != nil {
				err = fmt.Errorf("%w: %w", cause, err)
			}
			return failureOf(ctx, w, k, s, err)
		}
	}
	return nil
}

func (s step) expectsRefusal() bool { return strings.HasPrefix(s.rule.pattern, "it is rejected") }

// leftMost limits the clean-up failures listed in a result.
const leftMost = 10

// putAway makes the case's agents unavailable, closes its conversations and deletes what can be
// deleted. It continues after failures and returns them.
func putAway(ctx context.Context, w *world) (left []string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanUpTimeout)
	defer cancel()
	note := func(method, path string, body any, fine ...int) {
		if err := w.try(ctx, method, path, body, fine...); err != nil && len(left) < leftMost {
			left = append(left, err.Error())
		}
	}
	for _, path := range madeOf(w, "rules") { // first, so that the clean-up does not trigger them
		note(http.MethodDelete, path, nil, http.StatusNotFound)
	}
	for _, path := range madeOf(w, "agents") {
		note(http.MethodPut, path+"/presence", presenceBody{Status: "unavailable"}, http.StatusNotFound)
	}
	for _, id := range w.talks.ids {
		note(http.MethodPost, "/v1/conversations/"+url.PathEscape(id)+"/close", tree{}, http.StatusConflict)
	}
	for _, path := range madeOf(w, "contacts") {
		if _, owned := w.bodies[path]["owner"]; owned {
			note(http.MethodDelete, path+"/owner", nil, http.StatusNotFound, http.StatusMethodNotAllowed)
		}
	}
	var things []string
	for _, kind := range []string{"inboxes", "teams", "groups", "agents"} {
		things = append(things, madeOf(w, kind)...)
	}
	left = append(left, removeAll(ctx, w, things)...)
	return left[:min(len(left), leftMost)]
}

// removeAll deletes resources in passes until a pass makes no progress. A resource cannot be
// deleted while another refers to it, and references have no cycles.
func removeAll(ctx context.Context, w *world, things []string) (left []string) {
	for {
		var stay []string
		left = nil
		for _, path := range things {
			// 405: an older release that cannot delete this resource.
			err := w.try(ctx, http.MethodDelete, path, nil, http.StatusNotFound, http.StatusMethodNotAllowed)
			if err != nil {
				stay = append(stay, path)
				left = append(left, err.Error())
			}
		}
		if len(stay) == 0 || len(stay) == len(things) || ctx.Err() != nil {
			return left
		}
		things = stay
	}
}

// try sends a request and ignores errors with one of the statuses in fine.
func (c *calls) try(ctx context.Context, method, path string, body any, fine ...int) error {
	_, _, err := c.do(ctx, runner, method, path, body)
	var refused *client.Problem
	if errors.As(err, &refused) && slices.Contains(fine, refused.Status) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s %s: %w", method, path, err)
	}
	return nil
}

// madeOf returns the paths of one kind, newest first, because newer resources may refer to older
// ones.
func madeOf(w *world, kind string) []string {
	var list []string
	for i := len(w.made) - 1; i >= 0; i-- {
		if strings.HasPrefix(w.made[i], "/v1/"+kind+"/") {
			list = append(list, w.made[i])
		}
	}
	return list
}
