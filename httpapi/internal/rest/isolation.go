package rest

import (
	"errors"
	"iter"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/sentence"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// resourceParameters are the query parameters that select what a response is about.
var resourceParameters = []struct {
	name string
	kind store.ResourceKind
}{{"inbox", store.ResourceInbox}, {"team", store.ResourceTeam}, {"agent", store.ResourceAgent}, {"as", store.ResourceAgent}}

// rejectHiddenResources responds to a request whose path or query names a resource that isolation hides as if the
// resource did not exist. ReadState calls it, so it also covers a route that is added later.
func (c *Request) rejectHiddenResources(v *store.State) error {
	if !v.Settings.IsolateInboxes {
		return nil
	}
	by := c.Principal.Caller(v)
	for _, kind := range fsm.IsolatedKinds {
		if strings.HasPrefix(c.Route.Path, "/v1/"+ResourcePlurals[kind.String()]+"/{id}") && by.HidesID(v, kind, c.Path["id"]) {
			return NotFoundError(v, kind.String(), c.Path["id"])
		}
	}
	for _, parameter := range resourceParameters {
		for id := range strings.SplitSeq(c.Query[parameter.name], ",") {
			if by.HidesID(v, parameter.kind, id) {
				return UnknownFilterError(v, parameter.name, parameter.kind.String(), id)
			}
		}
	}
	return nil
}

// RejectHiddenIDs returns a problem if a request's body names a resource that isolation hides. Commands need no such
// call, because Apply checks them.
func (c *Request) RejectHiddenIDs(v *store.State, body any) error {
	if r := c.Principal.Caller(v).RejectHiddenIDs(v, body); r != nil {
		return RejectionProblem(r, store.IdempotencyKey{})
	}
	return nil
}

// WithoutHidden leaves out the rows that isolation hides. A page's Filter would not do, because a page token
// holds the id or name of the last row that was scanned.
func (n *Resource[ID, H, R, V, P]) WithoutHidden(c *Request, v *store.State, rows iter.Seq[R]) iter.Seq[R] {
	by := c.Principal.Caller(v)
	if !by.IsIsolated() {
		return rows
	}
	return func(yield func(R) bool) {
		for row := range rows {
			if _, handle := n.Key(row); !by.Hides(v, n.Kind, uint64(handle)) && !yield(row) {
				return
			}
		}
	}
}

// sortByID is the table's AscendByID or DescendByID for only some handles.
func (n *Resource[ID, H, R, V, P]) sortByID(table ResourceTable[ID, H, R], handles []uint64, from ID, descending bool) iter.Seq[R] {
	var ids []ID
	for _, handle := range handles {
		row, _ := table.Get(H(handle))
		if id, _ := n.Key(row); from == "" || (id < from) == descending {
			ids = append(ids, id)
		}
	}
	slices.Sort(ids)
	if descending {
		slices.Reverse(ids)
	}
	return func(yield func(R) bool) {
		for _, id := range ids {
			if row, exists := table.ByID(id); exists && !yield(row) {
				return
			}
		}
	}
}

// redactProblem masks the hidden resources that a conflict names, such as the contact who has an address.
func (a *API) redactProblem(c *Request, err error) error {
	var p *Problem
	if !errors.As(err, &p) || p.Body.Status != http.StatusConflict && p.Body.Status != http.StatusUnprocessableEntity {
		return err
	}
	v := a.stateForRedaction(c)
	if !v.Settings.IsolateInboxes || p.Body.Code == string(store.UnknownReference) { // it repeats what was requested
		return err
	}
	r := render.Redaction{View: v, By: c.Principal.Caller(v)}
	if p.rejection == nil || !r.By.IsIsolated() {
		return err
	}
	rejection := maskRejection(&r, *p.rejection)
	masked := *p
	masked.Body.Detail = strings.Replace(p.Body.Detail, p.rejection.Detail, rejection.Detail, 1) // keeps the prefix of InChange
	masked.Body.Errors = slices.Clone(p.Body.Errors)
	for i, field := range rejection.Fields {
		masked.Body.Errors[i].Detail = field.Detail
	}
	return &masked
}

// maskRejection words a rejection again, without the hidden ids among the arguments of its messages.
func maskRejection(r *render.Redaction, rejection store.Rejection) *store.Rejection {
	if len(rejection.Messages) > 0 {
		masked := rejection.WithoutMessages()
		masked.Messages = maskArguments(r, rejection.Messages)
		return masked.ForClient()
	}
	rejection.Detail = maskQuotedIDs(r, rejection.Detail)
	rejection.Fields = slices.Clone(rejection.Fields)
	for i, field := range rejection.Fields {
		rejection.Fields[i].Detail = maskQuotedIDs(r, field.Detail)
	}
	return &rejection
}

var quotedWord = regexp.MustCompile(`"[^" ]+"`)

// maskQuotedIDs masks the hidden ids in a rejection that has only its text, such as one that feature level 1 has stored.
func maskQuotedIDs(r *render.Redaction, message string) string {
	return quotedWord.ReplaceAllStringFunc(message, func(quoted string) string {
		if r.HidesUntypedID(strings.Trim(quoted, `"`)) {
			return mention.Hidden
		}
		return quoted
	})
}

func maskArguments(r *render.Redaction, messages []sentence.Stored) (masked []sentence.Stored) {
	for _, message := range messages {
		verbs := ""
		if catalog := sentence.Catalog(); int(message.Number) < len(catalog) {
			verbs = sentence.FormatVerbsOf(catalog[message.Number].Text)
		}
		message.Args = slices.Clone(message.Args)
		for i, arg := range message.Args {
			message.Args[i].Messages = maskArguments(r, arg.Messages)
			isNumber := i < len(verbs) && verbs[i] == 'd' // imported ids are often numbers too
			if !isNumber && r.HidesUntypedID(arg.Text) {
				message.Args[i].Text = mention.Hidden
			}
		}
		masked = append(masked, message)
	}
	return masked
}
