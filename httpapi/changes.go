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
	{writes, "POST", "/v1/changes", "changes.make", nil, takes[changeSet, madeView](makeChanges), doc{
		id: "makeChanges", summary: "Apply several changes atomically", tag: "changes",
		about: "Each change is a request that configures an agent, group, team, inbox, schedule, rule or view. The changes " +
			"are applied in order, in one log entry, with no assignment decisions in between. If one fails, none is " +
			"applied, and `errors` points into the failed change.",
		call: "/v1/changes",
		sent: `{"changes":[{"method":"PUT","path":"/v1/agents/ana","body":{"name":"Ana"}},{"method":"PUT","path":"/v1/teams/sales","body":{"name":"Sales","members":[{"agent":"ana"}]}},{"method":"PUT","path":"/v1/inboxes/sms","body":{"name":"SMS","assignment":{"mode":"rotation","team":"sales"}}}]}`,
	}},
}

// A changeSet is a list of changes that are applied atomically.
type changeSet struct {
	Changes []changeCall `json:"changes"` // Up to 100 changes, applied in order.
}

// A changeCall is one change, written as the request that would make it.
type changeCall struct {
	Method  string   `json:"method"`   // `PUT`, `PATCH`, `POST` or `DELETE`.
	Path    string   `json:"path"`     // The path and optional query, such as `/v1/teams/sales`.
	Body    bodyText `json:"body"`     // The request body.
	IfMatch string   `json:"if_match"` // The expected revision. Empty matches any; `"0"` requires that the resource does not exist.
}

// A bodyText is a request body nested in another request.
type bodyText []byte

var errNoObject = errors.New("must be an object")

// UnmarshalJSON implements json.Unmarshaler.
func (b *bodyText) UnmarshalJSON(raw []byte) error {
	if trimmed := bytes.TrimSpace(raw); string(trimmed) != "null" && !bytes.HasPrefix(trimmed, []byte("{")) {
		return errNoObject
	}
	*b = slices.Clone(raw)
	return nil
}

// A madeView is the result of a change set.
type madeView struct {
	Changes []madeChangeView `json:"changes"` // The results, in request order.
}

// A madeChangeView is the result of one change in a change set.
type madeChangeView struct {
	Status int `json:"status"` // The HTTP status: 201 if the change created a resource.
	Body   any `json:"body"`   // The response body; null if a later change deleted the resource.
}

var changeSetShape = shapeOf[changeSet]()

// A part is one change in a change set. Its handler runs twice: first to collect its command,
// then to render the outcome.
type part struct {
	scratch *store.State // the state the handler reads, with the earlier changes applied
	change  *fsm.Change
	done    *done
}

// errGathered ends the handler's first run.
var errGathered = errors.New("the command was gathered")

// propose replaces api.propose within a change set.
func (p *part) propose(a *api, c *call, command fsm.Command) (done, error) {
	if p.done != nil {
		return *p.done, nil
	}
	if !fsm.ChangesSettings(fsm.RightOf(command)) {
		return done{}, errNoPart(c.route)
	}
	item, err := c.conditional(fsm.NewItem(readAddresses(a, command), "", "", store.IdempotencyKey{}), command)
	if err != nil {
		return done{}, err
	}
	change := fsm.NewChange(item)
	p.change = &change
	if _, err := rehearse(p.scratch, c, command); err != nil {
		return done{}, err
	}
	return done{}, errGathered
}

func errNoPart(rt *route) *problem {
	return invalid(inQuery("path", "unsupported", fmt.Sprintf("%s %s is not allowed in a change set; send it separately", rt.method, rt.path)))
}

func makeChanges(a *api, c *call) (answer, error) {
	set, err := read[changeSet](c, changeSetShape)
	if err != nil {
		return answer{}, err
	}
	if fieldErrors := set.fieldErrors(); len(fieldErrors) > 0 {
		return answer{}, invalid(fieldErrors...)
	}
	asked, err := decodeObject(c.body)
	if err != nil {
		return answer{}, invalid(inBody("", "malformed", clip(err.Error())))
	}
	canonical, err := json.Marshal(asked)
	if err != nil {
		return answer{}, fmt.Errorf("canonicalise change set: %w", err)
	}
	c.amends = fsm.AmendmentOf("", canonical, 0)
	return untilCurrent(func() (answer, error) { return set.attempt(a, c) })
}

// fieldErrors validates the change set before any route is resolved.
func (s changeSet) fieldErrors() (fieldErrors []fieldError) {
	if len(s.Changes) == 0 {
		return []fieldError{inBody("/changes", "required", "at least one change is required")}
	}
	if len(s.Changes) > fsm.MaxChanges {
		return []fieldError{inBody("/changes", "length", fmt.Sprintf("has %d changes; must have 1 to %d", len(s.Changes), fsm.MaxChanges))}
	}
	for i, one := range s.Changes[:min(len(s.Changes), maxFieldErrors)] {
		fieldErrors = append(fieldErrors, one.fieldErrors(fmt.Sprintf("/changes/%d", i))...)
	}
	return fieldErrors
}

// changingMethods are the HTTP methods of write requests.
var changingMethods = []string{http.MethodPut, http.MethodPatch, http.MethodPost, http.MethodDelete}

// fieldErrors validates one change. at is its JSON pointer in the body.
func (one changeCall) fieldErrors(at string) (fieldErrors []fieldError) {
	switch {
	case one.Method == "":
		fieldErrors = append(fieldErrors, inBody(at+"/method", "required", "is required"))
	case !slices.Contains(changingMethods, one.Method):
		fieldErrors = append(fieldErrors, inBody(at+"/method", "unknown_value", fmt.Sprintf("%q is not one of %s", clip(one.Method), strings.Join(changingMethods, ", "))))
	}
	if one.Path == "" {
		fieldErrors = append(fieldErrors, inBody(at+"/path", "required", "is required"))
	}
	return fieldErrors
}

// attempt collects the commands, proposes them together and renders each result. If the
// idempotency key is known, it skips validation and replays the stored outcome, even if the
// resources have changed since.
func (s changeSet) attempt(a *api, c *call) (answer, error) {
	v, err := a.view(c)
	if err != nil {
		return answer{}, err
	}
	_, known := v.Keys.Operation(c.key, v.NowMs)
	calls, scratch := make([]*call, len(s.Changes)), a.cluster.Copy()
	var command fsm.MakeChanges
	for i, one := range s.Changes {
		if calls[i], err = one.call(c, scratch); err != nil {
			return answer{}, inChange(i, err)
		}
		if known {
			continue
		}
		if one.Method == http.MethodPatch && slices.ContainsFunc(s.Changes[:i], func(other changeCall) bool { return other.Path == one.Path }) {
			return answer{}, inChange(i, invalid(inQuery("path", "duplicate", "an earlier change has the same path; combine the two")))
		}
		if err = gather(a, calls[i]); err != nil {
			return answer{}, inChange(i, err)
		}
		command.Changes = append(command.Changes, *calls[i].part.change)
	}
	d, err := a.propose(c, command)
	if err != nil {
		return answer{}, err
	}
	var view madeView
	for i, part := range calls {
		view.Changes = append(view.Changes, tellPart(a, part, d, i))
	}
	return d.answerAs(http.StatusOK, view), nil
}

// call converts the change to a request that reads from scratch.
func (one changeCall) call(c *call, scratch *store.State) (*call, error) {
	address, err := url.Parse(one.Path)
	if err != nil || address.Host != "" {
		return nil, invalid(inQuery("path", "format", "must be an API path, such as /v1/teams/sales"))
	}
	rt, variables := routeOf(one.Method, address.EscapedPath())
	if rt == nil || rt.kind != writes || rt.permission == "changes.make" {
		return nil, invalid(inQuery("path", "no_route", fmt.Sprintf("no route for %s %s; see GET /openapi.yaml for all routes", clip(one.Method), clip(one.Path))))
	}
	if err := c.principal.authorize(scratch, rt); err != nil {
		return nil, err
	}
	inner := &call{ctx: c.ctx, route: rt, path: variables, principal: c.principal, body: one.Body, conditions: conditions{part: &part{scratch: scratch}}, lanes: c.lanes, request: c.request}
	if len(one.Body) == 0 || string(one.Body) == "null" {
		inner.body = []byte("{}")
	}
	if inner.query, err = parseQuery(address.RawQuery, rt); err != nil {
		return nil, err
	}
	inner.precondition, err = one.condition()
	return inner, err
}

// gather runs the change's handler to collect its command.
func gather(a *api, c *call) error {
	_, err := c.route.handle(a, c)
	switch {
	case err == nil:
		return errNoPart(c.route) // the handler proposed nothing
	case errors.Is(err, errGathered):
		return nil
	}
	return err
}

const revisionForm = `must be the expected revision, such as "1042"`

func (one changeCall) condition() (fsm.Precondition, error) {
	text := strings.Trim(one.IfMatch, `"`)
	if text == "" {
		return fsm.Precondition{}, nil
	}
	revision, err := strconv.ParseUint(text, 10, 64)
	switch {
	case err != nil:
		return fsm.Precondition{}, invalid(inHeader("if_match", "format", revisionForm))
	case revision == 0:
		return fsm.Precondition{Demand: fsm.MustNotExist}, nil
	}
	return fsm.Precondition{Demand: fsm.MustHaveRevision, Revision: revision}, nil
}

// tellPart runs the handler a second time to render the outcome of its command.
func tellPart(a *api, c *call, all done, i int) madeChangeView {
	result := all.Each[i]
	c.part.scratch = all.view
	c.part.done = &done{Outcome: store.Outcome{Result: result, Seq: all.Seq, Index: all.Index, Replayed: all.Replayed}, view: all.view}
	view := madeChangeView{Status: statusOf(c.part.done.Outcome)}
	if got, err := c.route.handle(a, c); err == nil {
		view.Status, view.Body = got.status, got.body
	}
	return view
}

// A routePlace is a route lookup key: the method, the path segment after /v1/, and the number of
// segments.
type routePlace struct {
	method, noun string
	parts        int
}

// changingRoutes indexes the write routes for change sets and batches.
var changingRoutes = map[routePlace][]*route{}

func init() {
	for i, rt := range routes {
		if parts := strings.Split(rt.path, "/"); len(parts) > 2 && slices.Contains(changingMethods, rt.method) {
			at := routePlace{rt.method, parts[2], len(parts)}
			changingRoutes[at] = append(changingRoutes[at], &routes[i])
		}
	}
}

// routeOf returns the write route for an escaped path, and the path variables.
func routeOf(method, path string) (*route, map[string]string) {
	parts := strings.Split(path, "/")
	if len(parts) < 3 {
		return nil, nil
	}
	noun, err := url.PathUnescape(parts[2])
	if err != nil {
		return nil, nil
	}
	for _, rt := range changingRoutes[routePlace{method, noun, len(parts)}] {
		if variables, ok := match(rt.path, parts); ok {
			return rt, variables
		}
	}
	return nil, nil
}

// match returns the variables of a route's path pattern, which must have as many segments as parts.
func match(pattern string, parts []string) (map[string]string, bool) {
	variables := map[string]string{}
	for i, part := range parts {
		var name string
		name, pattern, _ = strings.Cut(pattern, "/")
		text, err := url.PathUnescape(part)
		variable, isVariable := strings.CutPrefix(name, "{")
		switch {
		case err != nil, !isVariable && name != text, text == "" && i > 0:
			return nil, false
		case isVariable:
			variables[strings.TrimSuffix(variable, "}")] = text
		}
	}
	return variables, true
}

// inChange rewrites a problem to point into change i of a change set.
func inChange(i int, err error) error {
	var p *problem
	if !errors.As(err, &p) {
		return err
	}
	return p.inChange(i)
}

func (p *problem) inChange(i int) *problem {
	told := *p
	told.body.Detail = fmt.Sprintf("change %d: %s", i+1, p.body.Detail)
	told.body.Errors = slices.Clone(p.body.Errors)
	for at := range told.body.Errors {
		f := &told.body.Errors[at]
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
	return &told
}
