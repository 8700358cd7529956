package batch

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var changeRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/changes", Permission: "changes.make", Action: rest.BodyAction[changeSet, changeSetResultView](applyChangeSet), RouteDoc: rest.RouteDoc{
		ID: "makeChanges", Summary: "Apply several changes atomically", Tag: "changes",
		Description: "Each change is a request that configures an agent, group, team, inbox, schedule, rule or view. The changes " +
			"are applied in order, in one log entry, with no assignment decisions in between. If one fails, none is " +
			"applied, and `errors` points into the failed change.",
		ExamplePath: "/v1/changes",
		ExampleBody: `{"changes":[{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}},` +
			`{"method":"PUT","path":"/v1/teams/sales","body":{"name":"Sales","members":[{"agent":"ana"}]}},` +
			`{"method":"PUT","path":"/v1/inboxes/sms","body":{"name":"SMS","access":[],"assignment":{"mode":"rotation","team":"sales"}}}]}`,
	}},
}

// A changeSet is a list of changes that are applied atomically.
type changeSet struct {
	Changes []ChangeRequest `json:"changes"` // Up to 100 changes, applied in order.
}

// A ChangeRequest is one change, written as the request that would make it.
type ChangeRequest struct {
	Method  string     `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`.
	Path    string     `json:"path"`     // The path and optional query, such as `/v1/teams/sales`.
	Body    NestedBody `json:"body"`     // The request body.
	IfMatch string     `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.
}

// A NestedBody is a request body nested in another request.
type NestedBody []byte

// ErrNotObject is the error for a nested body that is not a JSON object.
var ErrNotObject = errors.New("must be an object")

// UnmarshalJSON implements json.Unmarshaler.
func (b *NestedBody) UnmarshalJSON(raw []byte) error {
	if trimmed := bytes.TrimSpace(raw); string(trimmed) != "null" && !bytes.HasPrefix(trimmed, []byte("{")) {
		return ErrNotObject
	}
	*b = slices.Clone(raw)
	return nil
}

// A changeSetResultView is the result of a change set.
type changeSetResultView struct {
	Changes []changeResultView `json:"changes"` // The results, in request order.
}

// A changeResultView is the result of one change in a change set.
type changeResultView struct {
	Status int `json:"status"` // The HTTP status: 201 if the change created a resource.
	Body   any `json:"body"`   // The response body; null if a later change deleted the resource.
}

var changeSetShape = strictjson.ShapeOf[changeSet]()

// A changeSetPart is one change in a change set. Its handler runs twice: first to collect its
// command, then to render the outcome.
type changeSetPart struct {
	scratch *store.State // the state the handler reads, with the earlier changes applied
	change  *fsm.Change
	done    *rest.Applied
}

// errCommandCollected ends the handler's first run.
var errCommandCollected = errors.New("the command was gathered")

// Propose replaces API.Propose within a change set.
func (p *changeSetPart) Propose(a *rest.API, c *rest.Request, command fsm.Command) (rest.Applied, error) {
	if p.done != nil {
		return *p.done, nil
	}
	if !fsm.IsBatchablePermission(fsm.PermissionOf(command)) {
		return rest.Applied{}, notAllowedInChangeSet(c.Route)
	}
	item, err := c.WithPrecondition(fsm.NewItem(a.NormalizeCommandAddresses(command), "", "", store.IdempotencyKey{}), command)
	if err != nil {
		return rest.Applied{}, err
	}
	change := fsm.NewChange(item)
	p.change = &change
	if _, err := rest.ApplyDryRun(p.scratch, c, command); err != nil {
		return rest.Applied{}, err
	}
	return rest.Applied{}, errCommandCollected
}

func (p *changeSetPart) CurrentState() *store.State { return p.scratch }

// changeSetPartOf returns the change of a request that toRequest built.
func changeSetPartOf(c *rest.Request) *changeSetPart { return c.Sandbox.(*changeSetPart) }

func notAllowedInChangeSet(rt *rest.Route) *rest.Problem {
	return rest.ValidationProblem(strictjson.QueryError("path", "unsupported", fmt.Sprintf("%s %s is not allowed in a change set; send it separately", rt.Method, rt.Path)))
}

func applyChangeSet(a *rest.API, c *rest.Request) (rest.Response, error) {
	set, err := rest.DecodeBody[changeSet](c, changeSetShape)
	if err != nil {
		return rest.Response{}, err
	}
	if fieldErrors := set.fieldErrors(); len(fieldErrors) > 0 {
		return rest.Response{}, rest.ValidationProblem(fieldErrors...)
	}
	requested, err := strictjson.DecodeObject(c.Body)
	if err != nil {
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("", "malformed", strictjson.TruncateInput(err.Error())))
	}
	canonical, err := json.Marshal(requested)
	if err != nil {
		return rest.Response{}, fmt.Errorf("canonicalise change set: %w", err)
	}
	c.Amendment = fsm.PatchMarkerOf("", canonical, 0)
	return c.RetryOnConflict(func() (rest.Response, error) { return set.attempt(a, c) })
}

// fieldErrors validates the change set before any route is resolved.
func (s changeSet) fieldErrors() (fieldErrors []strictjson.FieldError) {
	if len(s.Changes) == 0 {
		return []strictjson.FieldError{strictjson.BodyError("/changes", "required", "at least one change is required")}
	}
	if len(s.Changes) > fsm.MaxChanges {
		return []strictjson.FieldError{strictjson.BodyError("/changes", "length", fmt.Sprintf("has %d changes; must have 1 to %d", len(s.Changes), fsm.MaxChanges))}
	}
	for i, one := range s.Changes[:min(len(s.Changes), strictjson.MaxFieldErrors)] {
		fieldErrors = append(fieldErrors, one.FieldErrors(fmt.Sprintf("/changes/%d", i))...)
	}
	return fieldErrors
}

// FieldErrors validates one change. at is its JSON pointer in the body.
func (one ChangeRequest) FieldErrors(at string) (fieldErrors []strictjson.FieldError) {
	switch {
	case one.Method == "":
		fieldErrors = append(fieldErrors, strictjson.BodyError(at+"/method", "required", "is required"))
	case !slices.Contains(rest.WriteMethods, one.Method):
		fieldErrors = append(fieldErrors, strictjson.EnumError(at+"/method", one.Method, rest.WriteMethods))
	}
	if one.Path == "" {
		fieldErrors = append(fieldErrors, strictjson.BodyError(at+"/path", "required", "is required"))
	}
	return fieldErrors
}

// attempt collects the commands, proposes them together and renders each result. If the
// idempotency key is known, it skips validation and replays the stored outcome, even if the
// resources have changed since.
func (s changeSet) attempt(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	_, known := v.Keys.StoredOutcome(c.Key, v.NowMs)
	calls, scratch := make([]*rest.Request, len(s.Changes)), a.Cluster.Copy()
	var command fsm.MakeChanges
	for i, one := range s.Changes {
		if calls[i], err = one.ToRequest(a, c, scratch); err != nil {
			return rest.Response{}, ErrorInChange(i, err)
		}
		if known {
			continue
		}
		if one.Method == http.MethodPatch && slices.ContainsFunc(s.Changes[:i], func(other ChangeRequest) bool { return other.Path == one.Path }) {
			return rest.Response{}, ErrorInChange(i, rest.ValidationProblem(strictjson.QueryError("path", "duplicate", "an earlier change has the same path; combine the two")))
		}
		if err = CollectCommand(a, calls[i]); err != nil {
			return rest.Response{}, ErrorInChange(i, err)
		}
		command.Changes = append(command.Changes, *changeSetPartOf(calls[i]).change)
	}
	d, err := a.Propose(c, command)
	if err != nil {
		return rest.Response{}, err
	}
	var view changeSetResultView
	for i, part := range calls {
		view.Changes = append(view.Changes, renderChangeResult(a, part, d, i))
	}
	return d.ResponseWithStatus(http.StatusOK, view), nil
}

// ToRequest converts the change to a request that reads from scratch.
func (one ChangeRequest) ToRequest(a *rest.API, c *rest.Request, scratch *store.State) (*rest.Request, error) {
	address, err := url.Parse(one.Path)
	if err != nil || address.Host != "" {
		return nil, rest.ValidationProblem(strictjson.QueryError("path", "format", "must be an API path, such as /v1/teams/sales"))
	}
	rt, variables := a.Routes.FindWriteRoute(one.Method, address.EscapedPath())
	if rt == nil || rt.Kind != rest.KindWrite || rt.Permission == "changes.make" {
		return nil, rest.ValidationProblem(strictjson.QueryError("path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", strictjson.TruncateInput(one.Method), strictjson.TruncateInput(one.Path))))
	}
	if _, isDryRun := a.Cluster.(*dryRunCluster); isDryRun {
		if _, _, err := dryRunRoute(a.Routes, one.Method, address.EscapedPath()); err != nil {
			return nil, err
		}
	}
	if err := c.Principal.Authorize(scratch, rt); err != nil {
		return nil, err
	}
	inner := &rest.Request{Ctx: c.Ctx, Route: rt, Path: variables, Principal: c.Principal, Body: one.Body, Preconditions: rest.Preconditions{Sandbox: &changeSetPart{scratch: scratch}}, Lanes: c.Lanes, HTTPRequest: c.HTTPRequest}
	if len(one.Body) == 0 || string(one.Body) == "null" {
		inner.Body = []byte("{}")
	}
	if inner.Query, err = rest.ParseQuery(address.RawQuery, rt); err != nil {
		return nil, err
	}
	inner.Precondition, err = one.precondition()
	return inner, err
}

// CollectCommand runs the change's handler to collect its command.
func CollectCommand(a *rest.API, c *rest.Request) error {
	_, err := c.Route.Handler(a, c)
	switch {
	case err == nil:
		return notAllowedInChangeSet(c.Route) // the handler proposed nothing
	case errors.Is(err, errCommandCollected):
		return nil
	}
	return err
}

const revisionPattern = `must be the expected revision, such as "1042"`

func (one ChangeRequest) precondition() (fsm.Precondition, error) {
	text := strings.Trim(one.IfMatch, `"`)
	if text == "" {
		return fsm.Precondition{}, nil
	}
	revision, err := strconv.ParseUint(text, 10, 64)
	switch {
	case err != nil:
		return fsm.Precondition{}, rest.ValidationProblem(strictjson.HeaderError("if_match", "format", revisionPattern))
	case revision == 0:
		return fsm.Precondition{Kind: fsm.MustNotExist}, nil
	}
	return fsm.Precondition{Kind: fsm.MustHaveRevision, Revision: revision}, nil
}

// renderChangeResult runs the handler a second time to render the outcome of its command.
func renderChangeResult(a *rest.API, c *rest.Request, all rest.Applied, i int) changeResultView {
	result := all.Each[i]
	changeSetPartOf(c).scratch = all.State
	changeSetPartOf(c).done = &rest.Applied{Outcome: store.Outcome{Result: result, Seq: all.Seq, Index: all.Index, Replayed: all.Replayed}, State: all.State}
	view := changeResultView{Status: rest.SuccessStatus(changeSetPartOf(c).done.Outcome)}
	if got, err := c.Route.Handler(a, c); err == nil {
		view.Status, view.Body = got.Status, got.Body
	}
	return view
}

// ErrorInChange rewrites a problem to point into change i of a change set.
func ErrorInChange(i int, err error) error {
	if p, ok := errors.AsType[*rest.Problem](err); ok {
		return p.InChange(i)
	}
	return err
}
