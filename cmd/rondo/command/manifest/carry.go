package manifest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// Carry executes the steps in order, each conditional on the revision seen during planning. It
// calls tell with each step's response, and returns the log index of the last change. An error
// lists the steps that were not applied.
func (p *Plan) Carry(ctx context.Context, c *client.Client, conversations string, tell func(Step, cli.Doc)) (index uint64, err error) {
	for i, step := range p.Steps {
		meta, answer, err := step.send(ctx, c, conversations)
		if err != nil {
			return index, p.stopped(i, err)
		}
		index = max(index, meta.Index)
		tell(step, answer)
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

// Requests returns the requests that Carry would send for a plan without deletions.
func Requests(p *Plan) (list []Request) {
	for _, s := range p.Steps {
		list = append(list, Request{http.MethodPut, s.thing.path(), s.body, s.thing.Where})
		if s.then != "" {
			list = append(list, s.followUp())
		}
	}
	return list
}

func (s Step) send(ctx context.Context, c *client.Client, conversations string) (*client.Meta, cli.Doc, error) {
	var raw []byte
	var meta *client.Meta
	var err error
	switch path := s.thing.path(); {
	case s.Act != Delete:
		meta, err = c.Do(ctx, http.MethodPut, path, s.body, &raw, client.IfMatch(s.revision))
		if err == nil && s.then != "" {
			meta, err = s.follow(ctx, c, &raw)
		}
	case s.Noun == "agent":
		meta, err = c.Do(ctx, http.MethodDelete, path+"?conversations="+conversations, nil, &raw, client.IfMatch(s.revision))
	default:
		meta, err = c.Do(ctx, http.MethodDelete, path, nil, &raw, client.IfMatch(s.revision))
	}
	if err != nil || len(raw) == 0 {
		return meta, nil, err
	}
	answer, err := cli.DecodeDoc(raw)
	if err != nil {
		return meta, nil, nil // the step succeeded; a deletion's response may not be an object
	}
	return meta, answer, nil
}

// stopped returns the error for a plan that failed at step i.
func (p *Plan) stopped(i int, err error) error {
	step := p.Steps[i]
	var left []string
	for _, s := range p.Steps[i+1:] {
		left = append(left, fmt.Sprintf("%s %s", s.Act, s.thing.label()))
	}
	says := fmt.Sprintf("%d of %d applied. Failed: %s %s", i, len(p.Steps), step.Act, step.thing.label())
	if p.dry {
		says = strings.Replace(says, "applied. Failed", "would be applied. Would fail", 1)
	}
	if step.thing.Where != "" {
		says += " (" + step.thing.Where + ")"
	}
	const few = 10
	if len(left) > few {
		left = append(left[:few:few], fmt.Sprintf("and %d more", len(left)-few))
	}
	hint := "Fix the problem and run the command again; applied changes are not repeated."
	if p.dry {
		hint = "Nothing was changed. Fix the problem and run the command again."
	} else if len(left) > 0 {
		hint = "Not applied: " + strings.Join(left, ", ") + ".\n" + hint
	}
	var problem *client.Problem
	if errors.As(err, &problem) && step.thing.body != nil {
		for k, field := range problem.Errors {
			problem.Rename(k, step.thing.place(field.Pointer)+" "+cli.Dotted(field.Pointer))
		}
	}
	if errors.As(err, &problem) && problem.Status == http.StatusPreconditionFailed {
		hint = strings.Replace(hint, "Fix the problem and run", "The resource was changed in the meantime. Run", 1)
	}
	return &cli.HintedError{Err: fmt.Errorf("%s: %w", says, err), Hint: hint}
}
