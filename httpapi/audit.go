package httpapi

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
)

// An AuditLog records requests to this node. It must be safe for concurrent use.
type AuditLog interface {
	// Write sets the entry's time and node, and records it without blocking.
	Write(audit.Entry)

	// Search returns matching entries, including those just passed to Write.
	Search(context.Context, audit.Query) iter.Seq2[audit.Found, error]
}

// An auditor decides which requests go into the audit log.
type auditor struct {
	api     *api
	log     AuditLog
	streams chan struct{} // semaphore for NDJSON responses
}

const maxAuditStreams = 4

func newAuditor(a *api, log AuditLog) *auditor {
	if log == nil {
		return nil
	}
	return &auditor{a, log, make(chan struct{}, maxAuditStreams)}
}

// hasSignedIn reports whether the request started a session. Any method can do so: the SSO
// callback is a GET.
func hasSignedIn(p Principal) bool { return p.session == nil && strings.HasPrefix(p.Via, "session:") }

// isAudited reports whether a response is recorded. Changes, sign-ins, snapshot downloads and
// denied requests are. Rate-limited requests are not, because they were never processed.
func isAudited(c *request, status int) bool {
	if c.route.permission == "cluster.snapshot" || c.route.path == openid.CallbackPath {
		return true
	}
	switch status {
	case http.StatusUnauthorized, http.StatusForbidden:
		return true
	case http.StatusTooManyRequests:
		return false
	}
	return c.route.isWrite() || hasSignedIn(c.principal)
}

// record records a completed request.
func (u *auditor) record(header http.Header, r *http.Request, c *request, got response) {
	if u == nil || !isAudited(c, got.status) {
		return
	}
	v := u.api.auth.view()
	e := audit.Entry{Outcome: auditOutcome(c, got), Status: got.status, Request: audit.Request{Method: c.route.method, Route: c.route.path, Replayed: got.replayed, Change: c.auditDetail},
		Caller: audit.Caller{Actor: auditActor(v, c.principal.Name), Via: c.principal.Via, Address: fullAddress(r)}}
	if p, ok := got.body.(*problem); ok {
		e.Code = p.body.Code
	}
	if e.Index = got.index; e.Index == 0 {
		e.Index, _ = strconv.ParseUint(header.Get("Rondo-Index"), 10, 64)
		e.Index = cmp.Or(e.Index, v.Index) // HTML pages have no index
	}
	if e.Key = c.key.Text; c.key.Source != store.KeyMinted {
		e.Key = audit.Conceal(v.ClusterID, e.Key)
	}
	vars := c.path
	if vars == nil { // rejected before the path was parsed
		vars = mux.Vars(r)
	}
	e.IDs = concealPathVariables(v.ClusterID, vars)
	u.log.Write(e)
}

// concealPathVariables applies audit.Conceal to path variables. It returns vars itself if none changes.
func concealPathVariables(salt string, vars map[string]string) map[string]string {
	if len(vars) == 0 {
		return nil
	}
	shown := vars
	for name, id := range vars {
		if concealed := audit.Conceal(salt, id); concealed != id {
			shown = maps.Clone(shown)
			shown[name] = concealed
		}
	}
	return shown
}

func auditOutcome(c *request, got response) string {
	switch {
	case c.route.path == openid.CallbackPath && !hasSignedIn(c.principal): // a failed SSO sign-in is also a redirect
		return audit.Refused
	case got.status < http.StatusBadRequest:
		return audit.Done
	case got.status < http.StatusInternalServerError, got.outcome == outcomeRejected:
		return audit.Refused
	}
	return audit.Failed
}

// auditActor returns the actor name to record. Known agents appear verbatim, even if the id is
// an email address. Other names are chosen by the caller, so they pass through audit.Conceal.
func auditActor(v *store.State, name string) string {
	kind, id, _ := strings.Cut(cmp.Or(name, anonymousActor), ":")
	if _, known := store.EverAgent(v, store.AgentID(id)); kind == "agent" && known {
		return name
	}
	return kind + ":" + audit.Conceal(v.ClusterID, id)
}

// fullAddress returns the address a request came from. Behind a proxy only the client key is
// known: an IP address, or the network for IPv6.
func fullAddress(r *http.Request) string {
	client := ClientOf(r.Context())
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
