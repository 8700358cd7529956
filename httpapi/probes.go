package httpapi

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// getLivez is the liveness probe. It contacts no other node.
func getLivez(a *api, _ *call) (answer, error) {
	if err := a.cluster.Alive(); err != nil {
		return answer{status: http.StatusServiceUnavailable, body: "dying: " + err.Error() + "\n", retryAfter: time.Second}, nil
	}
	return answer{status: http.StatusOK, body: "ok\n"}, nil
}

// unready reports whether the check fails readiness.
func (c Check) unready() bool { return !c.OK && c.Fails != NoProbe }

// line formats a check for a probe.
func (c Check) line() string {
	mark, word := "[+]", " ok"
	switch {
	case c.unready():
		mark, word = "[-]", ""
	case !c.OK:
		mark, word = "[!]", ""
	}
	return strings.TrimRight(mark+c.Name+word+" "+c.Detail, " ") + "\n"
}

// getReadyz is the readiness probe.
func getReadyz(a *api, c *call) (answer, error) {
	return probeAnswer(a, c, a.cluster.Health(), "ready"), nil
}

// getServez reports whether this node serves stale reads and the console, which need no quorum.
func getServez(a *api, c *call) (answer, error) {
	state := Check{Name: "state", OK: true, Detail: "stale reads are served"}
	v, err := a.cluster.Read(c.ctx, true, 0)
	if err == nil && v.Settings.Access {
		_, err = a.authState.touch.renewed(a, v)
	}
	if err != nil {
		state.OK, state.Detail = false, err.Error()
	}
	checks := slices.DeleteFunc(slices.Clone(a.cluster.Health()), func(check Check) bool { return check.Fails != AllProbes })
	return probeAnswer(a, c, append(checks, state), "serving"), nil
}

// probeAnswer lists the failing checks, or all checks with ?verbose, followed by the verdict.
func probeAnswer(a *api, c *call, checks []Check, verdict string) answer {
	_, verbose := c.query["verbose"]
	bare := a.authState.controlled() && !c.principal.proven() // unauthenticated callers get no details
	var lines strings.Builder
	for _, check := range checks {
		if !bare && (verbose || check.unready()) {
			lines.WriteString(check.line())
		}
	}
	if slices.ContainsFunc(checks, Check.unready) {
		return answer{status: http.StatusServiceUnavailable, body: lines.String() + "not " + verdict + "\n", retryAfter: time.Second}
	}
	return answer{status: http.StatusOK, body: lines.String() + verdict + "\n"}
}
