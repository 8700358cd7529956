package rest

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"net/http"
	"net/netip"
	"strconv"
	"strings"

	"github.com/gorilla/mux"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/auth/openid"
	"github.com/rondohq/rondo/httpapi/internal/render"
)

// An AuditLog records requests to this node. It must be safe for concurrent use.
type AuditLog interface {
	// Write sets the entry's time and node, and records it without blocking.
	Write(audit.Entry)

	// Search returns matching entries, including those just passed to Write.
	Search(context.Context, audit.Query) iter.Seq2[audit.SearchResult, error]
}

// An Auditor decides which requests go into the audit log.
type Auditor struct {
	API     *API
	Log     AuditLog
	Streams chan struct{} // semaphore for NDJSON responses
}

// MaxAuditStreams limits a node's concurrent downloads of the audit log.
const MaxAuditStreams = 4

func newAuditor(a *API, log AuditLog) *Auditor {
	if log == nil {
		return nil
	}
	return &Auditor{a, log, make(chan struct{}, MaxAuditStreams)}
}

// didStartSession reports whether the request started a session. Any method can do so: the SSO
// callback is a GET.
func didStartSession(p Principal) bool {
	return p.Session == nil && strings.HasPrefix(p.Via, "session:")
}

// isAudited reports whether a response is recorded. Changes, sign-ins, snapshot downloads and
// denied requests are. Rate-limited requests are not, because they were never processed.
func (c *Request) isAudited(status int) bool {
	if c.Route.Permission == "cluster.snapshot" || c.Route.Path == openid.CallbackPath {
		return true
	}
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return true
	case http.StatusTooManyRequests:
		return false
	}
	return c.Route.IsWrite() || didStartSession(c.Principal)
}

// Record records a completed request.
func (u *Auditor) Record(header http.Header, r *http.Request, c *Request, got Response) {
	if u == nil || !c.isAudited(got.Status) {
		return
	}
	v := u.API.Auth.View()
	e := audit.Entry{Outcome: c.auditOutcome(got), Status: got.Status, Request: audit.Request{Method: c.Route.Method, Route: c.Route.Path, Replayed: got.Replayed, Change: c.AuditDetail},
		Caller: audit.Caller{Actor: auditActor(v, c.Principal.Name), Via: c.Principal.Via, Address: remoteAddress(r)}}
	if p, ok := got.Body.(*Problem); ok {
		e.Code = p.Body.Code
	}
	if e.Index = got.Index; e.Index == 0 {
		e.Index, _ = strconv.ParseUint(header.Get("Rondo-Index"), 10, 64)
		e.Index = cmp.Or(e.Index, v.Index) // HTML pages have no index
	}
	if e.Key = c.Key.Text; c.Key.Source != store.KeyGenerated {
		e.Key = audit.RedactID(v.ClusterID, e.Key)
	}
	vars := c.Path
	if vars == nil { // rejected before the path was parsed
		vars = mux.Vars(r)
	}
	e.IDs = concealPathVariables(v.ClusterID, vars)
	u.Log.Write(e)
}

// concealPathVariables applies audit.RedactID to path variables. It returns vars itself if none
// changes.
func concealPathVariables(salt string, vars map[string]string) map[string]string {
	if len(vars) == 0 {
		return nil
	}
	loggedVars := vars
	for name, id := range vars {
		if redacted := audit.RedactID(salt, id); redacted != id {
			loggedVars = maps.Clone(loggedVars)
			loggedVars[name] = redacted
		}
	}
	return loggedVars
}

func (c *Request) auditOutcome(got Response) string {
	switch {
	case c.Route.Path == openid.CallbackPath && !didStartSession(c.Principal): // a failed SSO sign-in is also a redirect
		return audit.OutcomeRejected
	case got.Status < http.StatusBadRequest:
		return audit.OutcomeDone
	case got.Status < http.StatusInternalServerError, got.Outcome == OutcomeRejected:
		return audit.OutcomeRejected
	}
	return audit.OutcomeFailed
}

// auditActor returns the actor name to record. Known agents appear verbatim, even if the id is
// an email address. Other names are chosen by the caller, so they pass through audit.RedactID.
func auditActor(v *store.State, name string) string {
	kind, id, _ := strings.Cut(cmp.Or(name, render.AnonymousActor), ":")
	if _, known := v.AgentIncludingRemoved(store.AgentID(id)); kind == "agent" && known {
		return name
	}
	return kind + ":" + audit.RedactID(v.ClusterID, id)
}

// remoteAddress returns the address a request came from. Behind a proxy only the client key is
// known: an IP address, or the network for IPv6.
func remoteAddress(r *http.Request) string {
	client := ClientIDOf(r.Context())
	if client != "" && !strings.Contains(client, "/") {
		return client // already a single address
	}
	peer, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return client
	}
	address := peer.Addr().Unmap().WithZone("")
	network, err := netip.ParsePrefix(client)
	if client == "" || err == nil && network.Contains(address) {
		return address.String()
	}
	return client
}
