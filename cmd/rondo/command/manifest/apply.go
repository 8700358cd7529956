package manifest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Apply executes the steps in order, each conditional on the revision seen during planning. It
// calls onStep with each step's response, and returns the log index of the last change. An error
// lists the steps that were not applied.
func (p *Plan) Apply(ctx context.Context, c *client.Client, conversations string, onStep func(Step, cli.Doc)) (index uint64, err error) {
	for i, step := range p.Steps {
		meta, response, err := step.send(ctx, c, conversations, p.KeyPrefix)
		if err != nil {
			return index, p.stepFailedError(i, err)
		}
		index = max(index, meta.Index)
		onStep(step, response)
	}
	return index, nil
}

// A Request is one request of a plan, in the form of POST /v1/changes.
type Request struct {
	Method string  `json:"method"`
	Path   string  `json:"path"`
	Body   cli.Doc `json:"body,omitempty"`

	Where string `json:"-"` // file and line of the resource
}

// Requests returns the requests that Apply would send for a plan without deletions.
func (p *Plan) Requests() (list []Request) {
	for _, s := range p.Steps {
		list = append(list, Request{http.MethodPut, s.resource.path(), s.body, s.resource.Where})
		if s.followUpAction != "" {
			list = append(list, s.followUpRequest())
		}
	}
	return list
}

func (s Step) send(ctx context.Context, c *client.Client, conversations, keyPrefix string) (*client.Meta, cli.Doc, error) {
	var raw []byte
	var meta *client.Meta
	var err error
	switch path := s.resource.path(); {
	case s.Operation != Delete:
		meta, err = c.Do(ctx, http.MethodPut, path, s.body, &raw, client.IfMatch(s.revision), client.Key(keyPrefix+rand.Text()))
		if err == nil && s.followUpAction != "" {
			meta, err = s.sendFollowUp(ctx, c, &raw)
		}
	case s.Noun == "agent":
		meta, err = c.Do(ctx, http.MethodDelete, path+"?conversations="+conversations, nil, &raw, client.IfMatch(s.revision))
	default:
		meta, err = c.Do(ctx, http.MethodDelete, path, nil, &raw, client.IfMatch(s.revision))
	}
	if err != nil || len(raw) == 0 {
		return meta, nil, err
	}
	response, err := cli.DecodeDoc(raw)
	if err != nil {
		return meta, nil, nil // the step succeeded; a deletion's response may not be an object
	}
	return meta, response, nil
}

// stepFailedError returns the error for a plan that failed at step i.
func (p *Plan) stepFailedError(i int, err error) error {
	step := p.Steps[i]
	var left []string
	for _, s := range p.Steps[i+1:] {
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
	if errors.As(err, &problem) && problem.Status == http.StatusPreconditionFailed {
		hint = strings.Replace(hint, "Fix the problem and run", "The resource was changed in the meantime. Run", 1)
	}
	return &cli.HintedError{Err: fmt.Errorf("%s: %w", message, err), Hint: hint}
}
