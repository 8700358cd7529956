package httpapi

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
)

var auditRoutes = []route{
	{kindOperator, "GET", "/v1/audit", "access.read", []string{"since", "until", "actor", "outcome", "limit", "page_token"}, listAction[audit.Entry](getAudit), routeDoc{
		id: "listAudit", summary: "List audit log entries", tag: "access",
		description: "Returns the changes, denied requests and sign-ins handled by the responding node, oldest first. For the " +
			"complete log, query every node, as `rondo audit` does. With `Accept: application/x-ndjson`, streams one entry " +
			"per line, and returns all entries unless `limit` is set.",
		parameters: map[string]parameterDoc{
			"actor":   {"Only requests by this actor, such as `agent:mallory`.", `{"type":"string","pattern":"^(agent|system|connector):[A-Za-z0-9._:@+-]{1,64}$"}`},
			"outcome": {"Only requests with this outcome.", enumSchema(audit.Outcomes)},
			"since":   {"Start of the period, as a timestamp or an age (`30s`, `5m`, `2h`, `7d`). Defaults to the oldest retained entry.", sinceSchema},
			"until":   {"End of the period, exclusive, as a timestamp or an age.", sinceSchema},
		},
	}},
}

// parseAuditQuery parses the search parameters.
func parseAuditQuery(a *api, c *request) (q audit.Query, l listQuery, err error) {
	const parts = 2 // page token: file and offset
	if l, err = c.parseListQuery(parts); err != nil {
		return q, l, err
	}
	if l.after != nil {
		offset, err := strconv.ParseInt(l.after[1], 10, 64)
		if err != nil {
			return q, l, invalidPageTokenProblem()
		}
		q.Behind = audit.Position{File: l.after[0], Offset: offset}
	}
	for name, at := range map[string]*time.Time{"since": &q.Since, "until": &q.Until} {
		if text, given := c.query[name]; given {
			if *at, err = filter.Time(text, time.Now()); err != nil {
				return q, l, validationProblem(queryError(name, "format", err.Error()))
			}
		}
	}
	if q.Outcome = c.query["outcome"]; q.Outcome != "" && !slices.Contains(audit.Outcomes, q.Outcome) {
		return q, l, validationProblem(queryError("outcome", "unknown_value", fmt.Sprintf("%q is not one of %s", truncateInput(q.Outcome), strings.Join(audit.Outcomes, ", "))))
	}
	if actor, given := c.query["actor"]; given {
		kind, id, _ := strings.Cut(actor, ":")
		if !slices.Contains([]string{"agent", "system", "connector"}, kind) || !isValidAgentID(id) {
			return q, l, validationProblem(queryError("actor", "format", "must be agent:ID, system:NAME or connector:NAME"))
		}
		q.Actors = []string{actor, kind + ":" + audit.Conceal(a.auth.view().ClusterID, id)}
	}
	return q, l, nil
}

func getAudit(a *api, c *request) (response, error) {
	if a.auditor == nil {
		return response{}, newProblem(http.StatusNotFound, "no_audit", "No audit log", "this node was started without an audit log")
	}
	q, l, err := parseAuditQuery(a, c)
	if err != nil {
		return response{}, err
	}
	if acceptsNDJSON(c.httpRequest) && c.httpRequest.Method != http.MethodHead {
		return a.auditor.streamAuditLog(c, q)
	}
	list := listView{Items: []any{}}
	token := func(p audit.Position) *string {
		return orNull(l.token(p.File, strconv.FormatInt(p.Offset, 10)).String())
	}
	last := q.Behind
	for found, err := range a.auditor.log.Search(c.ctx, q) {
		switch {
		case errors.Is(err, audit.ErrPosition):
			return response{}, invalidPageTokenProblem()
		case err != nil:
			return response{}, fmt.Errorf("search the audit log: %w", err)
		case found.Line == nil: // reached the scan limit for one page
			list.NextPageToken = token(found.Behind)
		case len(list.Items) == l.limit:
			list.NextPageToken = token(last)
		}
		if list.NextPageToken != nil {
			break
		}
		list.Items = append(list.Items, json.RawMessage(bytes.Clone(found.Line)))
		last = found.Behind
	}
	return response{status: http.StatusOK, body: list}, nil
}

// auditStream is an NDJSON response body with one audit entry per line.
type auditStream struct {
	from  *auditor
	ctx   context.Context // ends when the client disconnects
	query audit.Query
	limit int // maximum number of entries; 0: no limit
}

func (u *auditor) streamAuditLog(c *request, q audit.Query) (response, error) {
	select {
	case u.streams <- struct{}{}:
	default:
		p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy),
			fmt.Sprintf("this node is already streaming its audit log to %d clients; retry when one has finished", maxAuditStreams))
		p.retryAfter = time.Second
		return response{}, p
	}
	body := &auditStream{from: u, ctx: c.httpRequest.Context(), query: q}
	if _, given := c.query["limit"]; given {
		body.limit, _ = c.query.limit() // already validated
	}
	return response{status: http.StatusOK, body: body, index: u.api.cluster.View(0).Index}, nil
}

// send streams the entries. The status is already sent when an error occurs, so send aborts the
// connection to keep the client from mistaking a partial response for a complete one.
func (b *auditStream) send(w http.ResponseWriter, got response, log hclog.Logger) int {
	defer func() { <-b.from.streams }()
	header := w.Header()
	header.Set("Content-Type", contentTypeNDJSON)
	header.Set("Cache-Control", "no-store")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Rondo-Index", strconv.FormatUint(got.index, 10))
	w.WriteHeader(got.status)
	control := http.NewResponseController(w)
	out := bufio.NewWriterSize(&deadlineWriter{w, control}, streamBuffer)
	sent := 0
	for found, err := range b.from.log.Search(b.ctx, b.query) {
		if err == nil && found.Line != nil {
			_, err = out.Write(found.Line)
			sent++
		}
		if err = cmp.Or(err, b.from.api.stopping.Err()); err != nil {
			log.Warn("audit log stream aborted", "error", err)
			_ = control.SetWriteDeadline(time.Unix(1, 0)) // a past deadline aborts the response
			return got.status
		}
		if sent == b.limit && b.limit > 0 {
			break
		}
	}
	if err := out.Flush(); err != nil {
		log.Debug("audit log client disconnected", "error", err)
	}
	return got.status
}
