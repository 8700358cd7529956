package access

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/internal/events"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var auditRoutes = []rest.Route{
	{Kind: rest.KindOperator, Method: "GET", Path: "/v1/audit", Permission: "access.read", Query: []string{"since", "until", "actor", "outcome", "limit", "page_token"}, Action: rest.ListAction[audit.Entry](getAudit), RouteDoc: rest.RouteDoc{
		ID: "listAudit", Summary: "List audit log entries", Tag: "access",
		Description: "Returns the changes, denied requests and sign-ins handled by the responding node, oldest first. For the " +
			"complete log, query every node, as `rondo audit` does. With `Accept: application/x-ndjson`, streams one entry " +
			"per line, and returns all entries unless `limit` is set.",
		Parameters: map[string]rest.ParameterDoc{
			"actor":   {Description: "Only requests by this actor, such as `agent:mallory`.", Schema: `{"type":"string","pattern":"^(agent|system|connector):[A-Za-z0-9._:@+-]{1,64}$"}`},
			"outcome": {Description: "Only requests with this outcome.", Schema: rest.EnumSchema(audit.Outcomes)},
			"since":   {Description: "Start of the period, as a timestamp or an age (`30s`, `5m`, `2h`, `7d`). Defaults to the oldest retained entry.", Schema: rest.SinceSchema},
			"until":   {Description: "End of the period, exclusive, as a timestamp or an age.", Schema: rest.SinceSchema},
		},
	}},
}

// parseAuditQuery parses the search parameters.
func parseAuditQuery(a *rest.API, c *rest.Request) (q audit.Query, l rest.ListQuery, err error) {
	const parts = 2 // page token: file and offset
	if l, err = c.ParseListQuery(parts); err != nil {
		return q, l, err
	}
	if l.After != nil {
		offset, err := strconv.ParseInt(l.After[1], 10, 64)
		if err != nil {
			return q, l, rest.InvalidPageTokenProblem()
		}
		q.After = audit.Position{File: l.After[0], Offset: offset}
	}
	for name, at := range map[string]*time.Time{"since": &q.Since, "until": &q.Until} {
		if text, given := c.Query[name]; given {
			if *at, err = filter.ParseTime(text, time.Now()); err != nil {
				return q, l, rest.ValidationProblem(strictjson.QueryError(name, "format", err.Error()))
			}
		}
	}
	if q.Outcome = c.Query["outcome"]; q.Outcome != "" && !slices.Contains(audit.Outcomes, q.Outcome) {
		return q, l, rest.ValidationProblem(strictjson.QueryError("outcome", "unknown_value", fmt.Sprintf("%q is not one of %s", strictjson.TruncateInput(q.Outcome), strings.Join(audit.Outcomes, ", "))))
	}
	if actor, given := c.Query["actor"]; given {
		kind, id, _ := strings.Cut(actor, ":")
		if !slices.Contains([]string{"agent", "system", "connector"}, kind) || !rest.IsValidAgentID(id) {
			return q, l, rest.ValidationProblem(strictjson.QueryError("actor", "format", "must be agent:ID, system:NAME or connector:NAME"))
		}
		q.Actors = []string{actor, kind + ":" + audit.RedactID(a.Auth.View().ClusterID, id)}
	}
	return q, l, nil
}

func getAudit(a *rest.API, c *rest.Request) (rest.Response, error) {
	if a.Auditor == nil {
		return rest.Response{}, rest.NewProblem(http.StatusNotFound, "no_audit", "No audit log", "this node was started without an audit log")
	}
	q, l, err := parseAuditQuery(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	if events.AcceptsNDJSON(c.HTTPRequest) && c.HTTPRequest.Method != http.MethodHead {
		return streamAuditLog(a.Auditor, c, q)
	}
	list := render.ListView{Items: []any{}}
	token := func(p audit.Position) *string {
		return render.OrNull(l.Token(p.File, strconv.FormatInt(p.Offset, 10)).String())
	}
	last := q.After
	for found, err := range a.Auditor.Log.Search(c.Ctx, q) {
		switch {
		case errors.Is(err, audit.ErrInvalidPosition):
			return rest.Response{}, rest.InvalidPageTokenProblem()
		case err != nil:
			return rest.Response{}, fmt.Errorf("search the audit log: %w", err)
		case found.Line == nil: // reached the scan limit for one page
			list.NextPageToken = token(found.After)
		case len(list.Items) == l.Limit:
			list.NextPageToken = token(last)
		}
		if list.NextPageToken != nil {
			break
		}
		list.Items = append(list.Items, json.RawMessage(bytes.Clone(found.Line)))
		last = found.After
	}
	return rest.Response{Status: http.StatusOK, Body: list}, nil
}

// auditStream is an NDJSON response body with one audit entry per line.
type auditStream struct {
	from  *rest.Auditor
	ctx   context.Context // ends when the client disconnects
	query audit.Query
	limit int // maximum number of entries; 0: no limit
}

func streamAuditLog(u *rest.Auditor, c *rest.Request, q audit.Query) (rest.Response, error) {
	select {
	case u.Streams <- struct{}{}:
	default:
		p := rest.NewProblem(http.StatusTooManyRequests, rest.CodeTooBusy, rest.UnavailableTitle(rest.CodeTooBusy),
			fmt.Sprintf("this node is already streaming its audit log to %d clients; retry when one has finished", rest.MaxAuditStreams))
		p.RetryAfter = time.Second
		return rest.Response{}, p
	}
	body := &auditStream{from: u, ctx: c.HTTPRequest.Context(), query: q}
	if _, given := c.Query["limit"]; given {
		body.limit, _ = c.Query.Limit() // already validated
	}
	return rest.Response{Status: http.StatusOK, Body: body, Index: u.API.Cluster.View(0).Index}, nil
}

// Send streams the entries. The status is already sent when an error occurs, so send aborts the
// connection to keep the client from mistaking a partial response for a complete one.
func (b *auditStream) Send(w http.ResponseWriter, got rest.Response, log hclog.Logger) int {
	defer func() { <-b.from.Streams }()
	header := w.Header()
	header.Set("Content-Type", rest.ContentTypeNDJSON)
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Rondo-Index", strconv.FormatUint(got.Index, 10))
	w.WriteHeader(got.Status)
	control := http.NewResponseController(w)
	out := bufio.NewWriterSize(&operator.DeadlineWriter{ResponseWriter: w, Deadlines: control}, events.StreamBuffer)
	sent := 0
	for found, err := range b.from.Log.Search(b.ctx, b.query) {
		if err == nil && found.Line != nil {
			_, err = out.Write(found.Line)
			sent++
		}
		if err = cmp.Or(err, b.from.API.Stopping.Err()); err != nil {
			log.Warn("audit log stream aborted", "error", err)
			_ = control.SetWriteDeadline(time.Unix(1, 0)) // a past deadline aborts the response
			return got.Status
		}
		if sent == b.limit && b.limit > 0 {
			break
		}
	}
	if err := out.Flush(); err != nil {
		log.Debug("audit log client disconnected", "error", err)
	}
	return got.Status
}
