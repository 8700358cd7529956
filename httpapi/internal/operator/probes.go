package operator

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// getLivez is the liveness probe. It contacts no other node.
func getLivez(a *rest.API, _ *rest.Request) (rest.Response, error) {
	if err := a.Cluster.Alive(); err != nil {
		return rest.Response{Status: http.StatusServiceUnavailable, Body: "dying: " + err.Error() + "\n", RetryAfter: time.Second}, nil
	}
	return rest.Response{Status: http.StatusOK, Body: "ok\n"}, nil
}

// getReadyz is the readiness probe.
func getReadyz(a *rest.API, c *rest.Request) (rest.Response, error) {
	return probeResponse(a, c, a.Cluster.Health(), "ready"), nil
}

// A promotionChecker is a Cluster whose nodes join without a vote. Only /servez waits for the vote: disruption budgets
// rely on that probe, while a load balancer can use the node at once.
type promotionChecker interface {
	CheckPromotion(ctx context.Context) rest.Check
}

// getServez reports whether this node serves stale reads and the console, which need no quorum.
func getServez(a *rest.API, c *rest.Request) (rest.Response, error) {
	state := rest.Check{Name: "state", OK: true, Detail: "stale reads are served"}
	v, err := a.Cluster.Read(c.Ctx, true, 0)
	if err == nil && v.Settings.AccessControlOn {
		_, err = a.Auth.Freshness.FreshState(a, v)
	}
	if err != nil {
		state.OK, state.Detail = false, err.Error()
	}
	checks := slices.DeleteFunc(slices.Clone(a.Cluster.Health()), func(check rest.Check) bool { return check.FailsProbes != rest.AllProbes })
	if member, ok := a.Cluster.(promotionChecker); ok && state.OK {
		checks = append(checks, member.CheckPromotion(c.Ctx))
	}
	return probeResponse(a, c, append(checks, state), "serving"), nil
}

// probeResponse lists the failing checks, or all checks with ?verbose, followed by the verdict.
func probeResponse(a *rest.API, c *rest.Request, checks []rest.Check, verdict string) rest.Response {
	_, verbose := c.Query["verbose"]
	bare := a.Auth.IsAccessControlled() && !c.Principal.IsAuthenticated() // unauthenticated callers get no details
	var lines strings.Builder
	for _, check := range checks {
		if !bare && (verbose || check.FailsReadiness()) {
			lines.WriteString(check.FormatLine())
		}
	}
	if slices.ContainsFunc(checks, rest.Check.FailsReadiness) {
		return rest.Response{Status: http.StatusServiceUnavailable, Body: lines.String() + "not " + verdict + "\n", RetryAfter: time.Second}
	}
	return rest.Response{Status: http.StatusOK, Body: lines.String() + verdict + "\n"}
}
