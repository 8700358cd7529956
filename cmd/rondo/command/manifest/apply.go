package manifest

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Apply executes the steps in order, each conditional on the revision seen during planning. It
// calls onStep with each step's response, and returns the log index of the last change. An error
// lists the steps that were not applied.
func (p *Plan) Apply(ctx context.Context, c *client.Client, conversations string, onStep func(Step, cli.Doc)) (index uint64, err error) {
	if err := p.createPlaceholders(ctx, c); err != nil {
		return 0, err
	}
	for i := 0; i < len(p.Steps); i++ { // replanAgents can add steps
		sender := stepSender{plan: p, client: c, conversations: conversations}
		if err := sender.sendStep(ctx, i); err != nil {
			return index, p.stepFailedError(i, err)
		}
		index = max(index, sender.index)
		onStep(p.Steps[i], sender.response)
		cli.ReportProgress(ctx, "%d of %d changes sent so far", i+1, len(p.Steps))
		if err := p.replanAgents(ctx, c, i); err != nil {
			return index, fmt.Errorf("compare the restored agents: %w", err)
		}
	}
	lastDeletion, err := p.deletePlaceholders(ctx, c)
	return max(index, lastDeletion), err
}

// A Request is one request of a plan, in the form of POST /v1/changes.
type Request struct {
	Method string  `json:"method"`
	Path   string  `json:"path"`
	Body   cli.Doc `json:"body,omitempty"`

	Where string `json:"-"` // file and line of the resource
}

// Requests returns a change set with the effect of a plan without deletions, apart from notification preferences.
func (p *Plan) Requests() (list []Request) {
	isCreated := map[int]bool{}
	for i, s := range p.Steps {
		for _, j := range p.listCreationsNeededBy(i) {
			if later := p.Steps[j]; !isCreated[j] {
				list = append(list, Request{http.MethodPut, later.resource.path(), later.bodyWithoutSiblings(), later.resource.Where})
			}
			isCreated[j] = true
		}
		list = append(list, Request{http.MethodPut, s.resource.path(), s.body, s.resource.Where})
		for _, followUp := range s.followUps {
			if !strings.HasSuffix(followUp.Path, preferencesPath) {
				list = append(list, followUp)
			}
		}
	}
	return list
}

// A stepSender sends the requests of one step.
type stepSender struct {
	plan          *Plan
	client        *client.Client
	conversations string

	index    uint64  // of the latest write
	revision uint64  // that the latest write left; the response can show someone else's later one
	response cli.Doc // the latest response, with the warnings of all
}

func (w *stepSender) sendStep(ctx context.Context, i int) error {
	for _, j := range w.plan.listCreationsNeededBy(i) {
		later := &w.plan.Steps[j]
		if err := w.send(ctx, http.MethodPut, later.resource.path(), later.bodyWithoutSiblings(), client.IfMatch(0)); err != nil {
			return &earlyCreationError{step: j, err: err}
		}
		later.revision = w.revision
		w.response = nil // its warnings are about an incomplete resource
	}
	if err := w.sendWithMovedAddresses(ctx, i); err != nil {
		return err
	}
	return w.sendFollowUps(ctx, w.plan.Steps[i])
}

func (w *stepSender) sendResource(ctx context.Context, s Step) error {
	switch path, isUnchanged := s.resource.path(), client.IfMatch(s.revision); {
	case s.Operation == Delete && s.resource.Kind == catalog.Agent:
		return w.send(ctx, http.MethodDelete, path+"?conversations="+w.conversations, nil, isUnchanged)
	case s.Operation == Delete && s.resource.Kind == catalog.Calendar:
		return w.send(ctx, http.MethodDelete, path, nil)
	case s.resource.Kind == catalog.Calendar:
		return w.send(ctx, http.MethodPut, path, s.body)
	case s.Operation == Delete:
		return w.sendIfUnchanged(ctx, s, http.MethodDelete, nil)
	case s.resource.Kind == catalog.Access:
		return w.send(ctx, http.MethodPut, path, s.patch)
	case s.Operation == Change && s.resource.Kind.SingletonField == "":
		return w.sendIfUnchanged(ctx, s, http.MethodPatch, s.patch)
	default:
		return w.send(ctx, http.MethodPut, path, s.body, isUnchanged)
	}
}

// sendFollowUps publishes only the revision of a rule that the step has written.
func (w *stepSender) sendFollowUps(ctx context.Context, s Step) (err error) {
	if s.resource.Kind == catalog.Rule && len(s.followUps) > 1 {
		return asPublishError(w.send(ctx, http.MethodPost, "/v1/changes", s.publishAndPauseChanges(w.revision)))
	}
	for _, r := range s.followUps {
		if s.resource.Kind == catalog.Rule {
			err = w.send(ctx, r.Method, r.Path, nil, client.IfMatch(w.revision))
		} else {
			err = w.send(ctx, r.Method, r.Path, r.Body)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *stepSender) send(ctx context.Context, method, path string, body any, options ...client.CallOption) error {
	var raw []byte
	meta, err := w.client.Do(ctx, method, path, body, &raw, append(options, client.Key(w.plan.KeyPrefix+rand.Text()))...)
	if err != nil {
		return err
	}
	response, _ := cli.DecodeDoc(raw) // a deletion's response may not be an object
	w.index = meta.Index
	w.revision = cmp.Or(meta.Revision, catalog.RevisionOf(response))
	w.response = catalog.Merge(response, cli.Doc{"warnings": append(cli.ListWarnings(w.response), cli.ListWarnings(response)...)})
	return nil
}

// An earlyCreationError is the rejection of a resource that was created ahead of its own step.
type earlyCreationError struct {
	step int
	err  error
}

func (e *earlyCreationError) Error() string { return e.err.Error() }

// stepFailedError returns the error for a plan that failed at step i.
func (p *Plan) stepFailedError(i int, err error) error {
	failed := i
	if early, isEarly := errors.AsType[*earlyCreationError](err); isEarly {
		failed, err = early.step, early.err
	}
	step := p.Steps[failed]
	var left []string
	for _, s := range slices.Concat(p.Steps[i:failed], p.Steps[failed+1:]) {
		left = append(left, fmt.Sprintf("%s %s", s.Operation, s.resource.label()))
	}
	message := fmt.Sprintf("%d of %d applied. Failed: %s %s", i, len(p.Steps), step.Operation, step.resource.label())
	if p.isDryRun {
		message = strings.Replace(message, "applied. Failed", "would be applied. Would fail", 1)
	}
	if step.resource.Where != "" {
		message += " (" + step.resource.Where + ")"
	}
	const few = 10
	if len(left) > few {
		left = append(left[:few:few], fmt.Sprintf("and %d more", len(left)-few))
	}
	hint := "Fix the problem and run the command again; applied changes are not repeated."
	if p.isDryRun {
		hint = "Nothing was changed. Fix the problem and run the command again."
	} else if len(left) > 0 {
		hint = "Not applied: " + strings.Join(left, ", ") + ".\n" + hint
	}
	var problem *client.Problem
	if errors.As(err, &problem) && step.resource.body != nil {
		for k, field := range problem.Errors {
			problem.Rename(k, step.resource.fieldLocation(field.Pointer)+" "+cli.DottedPath(field.Pointer))
		}
	}
	if errors.As(err, &problem) && problem.Code == "lint" {
		hint += "\nTo publish the rule despite its lint errors, add force: true to it."
	}
	if errors.As(err, &problem) && problem.Status == http.StatusPreconditionFailed {
		hint = strings.Replace(hint, "Fix the problem and run", "The resource was changed in the meantime. Run", 1)
	}
	return &cli.HintedError{Err: fmt.Errorf("%s: %w", message, err), Hint: hint}
}
