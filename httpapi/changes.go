package httpapi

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
)

var changeRoutes = []route{
	{kindWrite, "POST", "/v1/changes", "changes.make", nil, bodyAction[changeSet, changeSetResultView](applyChangeSet), routeDoc{
		id: "makeChanges", summary: "Apply several changes atomically", tag: "changes",
		description: "Each change is a request that configures an agent, group, team, inbox, schedule, rule or view. The changes " +
			"are applied in order, in one log entry, with no assignment decisions in between. If one fails, none is " +
			"applied, and `errors` points into the failed change.",
		examplePath: "/v1/changes",
		exampleBody: `{"changes":[{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}},{"method":"PUT","path":"/v1/teams/sales","body":{"name":"Sales","members":[{"agent":"ana"}]}},{"method":"PUT","path":"/v1/inboxes/sms","body":{"name":"SMS","assignment":{"mode":"rotation","team":"sales"}}}]}`,
	}},
}

// A changeSet is a list of changes that are applied atomically.
type changeSet struct {
	Changes []changeRequest `json:"changes"` // Up to 100 changes, applied in order.
}

// A changeRequest is one change, written as the request that would make it.
type changeRequest struct {
	Method  string     `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`.
	Path    string     `json:"path"`     // The path and optional query, such as `/v1/teams/sales`.
	Body    nestedBody `json:"body"`     // The request body.
	IfMatch string     `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.
}

// A nestedBody is a request body nested in another request.
type nestedBody []byte

var errNoObject = errors.New("must be an object")

// UnmarshalJSON implements json.Unmarshaler.
func (b *nestedBody) UnmarshalJSON(raw []byte) error {
	if trimmed := bytes.TrimSpace(raw); string(trimmed) != "null" && !bytes.HasPrefix(trimmed, []byte("{")) {
		return errNoObject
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

var changeSetShape = shapeOf[changeSet]()

// A changeSetPart is one change in a change set. Its handler runs twice: first to collect its command,
// then to render the outcome.
type changeSetPart struct {
	scratch *store.State // the state the handler reads, with the earlier changes applied
	change  *fsm.Change
	done    *applied
}

// errCommandCollected ends the handler's first run.
var errCommandCollected = errors.New("the command was gathered")

// propose replaces api.propose within a change set.
func (p *changeSetPart) propose(a *api, c *request, command fsm.Command) (applied, error) {
	if p.done != nil {
		return *p.done, nil
	}
	if !fsm.ChangesSettings(fsm.RightOf(command)) {
		return applied{}, notAllowedInChangeSet(c.route)
	}
	item, err := c.withPrecondition(fsm.NewItem(normalizeCommandAddresses(a, command), "", "", store.IdempotencyKey{}), command)
	if err != nil {
		return applied{}, err
	}
	change := fsm.NewChange(item)
	p.change = &change
	if _, err := applyDryRun(p.scratch, c, command); err != nil {
		return applied{}, err
	}
	return applied{}, errCommandCollected
}

func (p *changeSetPart) currentState() *store.State { return p.scratch }

// partOf returns the change of a request that toRequest built.
func partOf(c *request) *changeSetPart { return c.sandbox.(*changeSetPart) }

func notAllowedInChangeSet(rt *route) *problem {
	return validationProblem(queryError("path", "unsupported", fmt.Sprintf("%s %s is not allowed in a change set; send it separately", rt.method, rt.path)))
}

func applyChangeSet(a *api, c *request) (response, error) {
	set, err := decodeBody[changeSet](c, changeSetShape)
	if err != nil {
		return response{}, err
	}
	if fieldErrors := set.fieldErrors(); len(fieldErrors) > 0 {
		return response{}, validationProblem(fieldErrors...)
	}
	requested, err := decodeObject(c.body)
	if err != nil {
		return response{}, validationProblem(bodyError("", "malformed", truncateInput(err.Error())))
	}
	canonical, err := json.Marshal(requested)
	if err != nil {
		return response{}, fmt.Errorf("canonicalise change set: %w", err)
	}
	c.amends = fsm.AmendmentOf("", canonical, 0)
	return retryOnConflict(func() (response, error) { return set.attempt(a, c) })
}

// fieldErrors validates the change set before any route is resolved.
func (s changeSet) fieldErrors() (fieldErrors []fieldError) {
	if len(s.Changes) == 0 {
		return []fieldError{bodyError("/changes", "required", "at least one change is required")}
	}
	if len(s.Changes) > fsm.MaxChanges {
		return []fieldError{bodyError("/changes", "length", fmt.Sprintf("has %d changes; must have 1 to %d", len(s.Changes), fsm.MaxChanges))}
	}
	for i, one := range s.Changes[:min(len(s.Changes), maxFieldErrors)] {
		fieldErrors = append(fieldErrors, one.fieldErrors(fmt.Sprintf("/changes/%d", i))...)
	}
	return fieldErrors
}

// writeMethods are the HTTP methods of write requests.
var writeMethods = []string{http.MethodPut, http.MethodPatch, http.MethodPost, http.MethodDelete}

// fieldErrors validates one change. at is its JSON pointer in the body.
func (one changeRequest) fieldErrors(at string) (fieldErrors []fieldError) {
	switch {
	case one.Method == "":
		fieldErrors = append(fieldErrors, bodyError(at+"/method", "required", "is required"))
	case !slices.Contains(writeMethods, one.Method):
		fieldErrors = append(fieldErrors, bodyError(at+"/method", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(one.Method), strings.Join(writeMethods, ", "))))
	}
	if one.Path == "" {
		fieldErrors = append(fieldErrors, bodyError(at+"/path", "required", "is required"))
	}
	return fieldErrors
}

// attempt collects the commands, proposes them together and renders each result. If the
// idempotency key is known, it skips validation and replays the stored outcome, even if the
// resources have changed since.
func (s changeSet) attempt(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	_, known := v.Keys.Operation(c.key, v.NowMs)
	calls, scratch := make([]*request, len(s.Changes)), a.cluster.Copy()
	var command fsm.MakeChanges
	for i, one := range s.Changes {
		if calls[i], err = one.toRequest(a, c, scratch); err != nil {
			return response{}, errorInChange(i, err)
		}
		if known {
			continue
		}
		if one.Method == http.MethodPatch && slices.ContainsFunc(s.Changes[:i], func(other changeRequest) bool { return other.Path == one.Path }) {
			return response{}, errorInChange(i, validationProblem(queryError("path", "duplicate", "an earlier change has the same path; combine the two")))
		}
		if err = collectCommand(a, calls[i]); err != nil {
			return response{}, errorInChange(i, err)
		}
		command.Changes = append(command.Changes, *partOf(calls[i]).change)
	}
	d, err := a.propose(c, command)
	if err != nil {
		return response{}, err
	}
	var view changeSetResultView
	for i, part := range calls {
		view.Changes = append(view.Changes, renderChangeResult(a, part, d, i))
	}
	return d.responseWithStatus(http.StatusOK, view), nil
}

// toRequest converts the change to a request that reads from scratch.
func (one changeRequest) toRequest(a *api, c *request, scratch *store.State) (*request, error) {
	address, err := url.Parse(one.Path)
	if err != nil || address.Host != "" {
		return nil, validationProblem(queryError("path", "format", "must be an API path, such as /v1/teams/sales"))
	}
	rt, variables := a.routes.findWriteRoute(one.Method, address.EscapedPath())
	if rt == nil || rt.kind != kindWrite || rt.permission == "changes.make" {
		return nil, validationProblem(queryError("path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", truncateInput(one.Method), truncateInput(one.Path))))
	}
	if err := c.principal.authorize(scratch, rt); err != nil {
		return nil, err
	}
	inner := &request{ctx: c.ctx, route: rt, path: variables, principal: c.principal, body: one.Body, preconditions: preconditions{sandbox: &changeSetPart{scratch: scratch}}, lanes: c.lanes, httpRequest: c.httpRequest}
	if len(one.Body) == 0 || string(one.Body) == "null" {
		inner.body = []byte("{}")
	}
	if inner.query, err = parseQuery(address.RawQuery, rt); err != nil {
		return nil, err
	}
	inner.precondition, err = one.precondition()
	return inner, err
}

// collectCommand runs the change's handler to collect its command.
func collectCommand(a *api, c *request) error {
	_, err := c.route.handler(a, c)
	switch {
	case err == nil:
		return notAllowedInChangeSet(c.route) // the handler proposed nothing
	case errors.Is(err, errCommandCollected):
		return nil
	}
	return err
}

const revisionPattern = `must be the expected revision, such as "1042"`

func (one changeRequest) precondition() (fsm.Precondition, error) {
	text := strings.Trim(one.IfMatch, `"`)
	if text == "" {
		return fsm.Precondition{}, nil
	}
	revision, err := strconv.ParseUint(text, 10, 64)
	switch {
	case err != nil:
		return fsm.Precondition{}, validationProblem(headerError("if_match", "format", revisionPattern))
	case revision == 0:
		return fsm.Precondition{Demand: fsm.MustNotExist}, nil
	}
	return fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revision}, nil
}

// renderChangeResult runs the handler a second time to render the outcome of its command.
func renderChangeResult(a *api, c *request, all applied, i int) changeResultView {
	result := all.Each[i]
	partOf(c).scratch = all.state
	partOf(c).done = &applied{Outcome: store.Outcome{Result: result, Seq: all.Seq, Index: all.Index, Replayed: all.Replayed}, state: all.state}
	view := changeResultView{Status: successStatus(partOf(c).done.Outcome)}
	if got, err := c.route.handler(a, c); err == nil {
		view.Status, view.Body = got.status, got.body
	}
	return view
}

// errorInChange rewrites a problem to point into change i of a change set.
func errorInChange(i int, err error) error {
	var p *problem
	if !errors.As(err, &p) {
		return err
	}
	return p.inChange(i)
}

func (p *problem) inChange(i int) *problem {
	reported := *p
	reported.body.Detail = fmt.Sprintf("change %d: %s", i+1, p.body.Detail)
	reported.body.Errors = slices.Clone(p.body.Errors)
	for at := range reported.body.Errors {
		f := &reported.body.Errors[at]
		where := fmt.Sprintf("/changes/%d", i)
		switch {
		case f.Pointer != nil:
			where += "/body" + *f.Pointer
		case f.Parameter != "":
			where += "/path"
		default:
			where += "/if_match"
		}
		f.Pointer, f.Parameter, f.Header = &where, "", ""
	}
	return &reported
}
