package httpapi

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// getLivez is the liveness probe. It contacts no other node.
func getLivez(a *api, _ *request) (response, error) {
	if err := a.cluster.Alive(); err != nil {
		return response{status: http.StatusServiceUnavailable, body: "dying: " + err.Error() + "\n", retryAfter: time.Second}, nil
	}
	return response{status: http.StatusOK, body: "ok\n"}, nil
}

// failsReadiness reports whether the check fails readiness.
func (c Check) failsReadiness() bool { return !c.OK && c.Fails != NoProbe }

// formatLine formats a check for a probe.
func (c Check) formatLine() string {
	mark, word := "[+]", " ok"
	switch {
	case c.failsReadiness():
		mark, word = "[-]", ""
	case !c.OK:
		mark, word = "[!]", ""
	}
	return strings.TrimRight(mark+c.Name+word+" "+c.Detail, " ") + "\n"
}

// getReadyz is the readiness probe.
func getReadyz(a *api, c *request) (response, error) {
	return probeResponse(a, c, a.cluster.Health(), "ready"), nil
}

// getServez reports whether this node serves stale reads and the console, which need no quorum.
func getServez(a *api, c *request) (response, error) {
	state := Check{Name: "state", OK: true, Detail: "stale reads are served"}
	v, err := a.cluster.Read(c.ctx, true, 0)
	if err == nil && v.Settings.Access {
		_, err = a.auth.freshness.freshState(a, v)
	}
	if err != nil {
		state.OK, state.Detail = false, err.Error()
	}
	checks := slices.DeleteFunc(slices.Clone(a.cluster.Health()), func(check Check) bool { return check.Fails != AllProbes })
	return probeResponse(a, c, append(checks, state), "serving"), nil
}

// probeResponse lists the failing checks, or all checks with ?verbose, followed by the verdict.
func probeResponse(a *api, c *request, checks []Check, verdict string) response {
	_, verbose := c.query["verbose"]
	bare := a.auth.isAccessControlled() && !c.principal.isAuthenticated() // unauthenticated callers get no details
	var lines strings.Builder
	for _, check := range checks {
		if !bare && (verbose || check.failsReadiness()) {
			lines.WriteString(check.formatLine())
		}
	}
	if slices.ContainsFunc(checks, Check.failsReadiness) {
		return response{status: http.StatusServiceUnavailable, body: lines.String() + "not " + verdict + "\n", retryAfter: time.Second}
	}
	return response{status: http.StatusOK, body: lines.String() + verdict + "\n"}
}
