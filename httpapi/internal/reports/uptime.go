package reports

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// downtimeCodes are the problems that a message to the admins may be unable to report.
var downtimeCodes = []string{"cluster_rejects_work", "outgoing_paused", "admins_unreachable"}

const (
	maxUptimeAge = 2 * time.Second
	electionWait = 2 * time.Second
)

// An uptimeCache lets all requests share one survey of the nodes, because anyone may send them.
type uptimeCache struct {
	mu        sync.Mutex
	checkedAt time.Time
	isUp      bool
}

func (h *Handlers) uptimeRoutes() []rest.Route {
	return []rest.Route{{
		Kind: rest.KindProbe, Method: "GET", Path: "/uptimez", Permission: "health.read", Query: rest.AnyParameter,
		Action: rest.ReadAction[string](h.getUptimez),
		RouteDoc: rest.RouteDoc{
			ID: "getUptimez", Summary: "Check the cluster for an uptime monitor", Statuses: []int{200, 503},
			Description: "Fails while the cluster rejects new work, has no quorum, is paused or was reverted, " +
				"and while its notifiers can reach no admin. " +
				"The body is `pass` or `fail`, and is up to two seconds old. All nodes fail together, so a load balancer must use `/readyz`.",
		},
	}}
}

func (h *Handlers) getUptimez(a *rest.API, _ *rest.Request) (rest.Response, error) {
	h.uptime.mu.Lock()
	defer h.uptime.mu.Unlock()
	if time.Since(h.uptime.checkedAt) >= maxUptimeAge {
		h.uptime.isUp = h.checkUptime(a)
		h.uptime.checkedAt = time.Now()
	}
	if !h.uptime.isUp {
		return rest.Response{Status: http.StatusServiceUnavailable, Body: "fail\n", RetryAfter: maxUptimeAge}, nil
	}
	return rest.Response{Status: http.StatusOK, Body: "pass\n"}, nil
}

// checkUptime does not use a request's context, because a caller who hangs up must not decide the shared result.
func (h *Handlers) checkUptime(a *rest.API) bool {
	ctx, cancel := context.WithTimeout(context.Background(), a.Timeout)
	defer cancel()
	statuses, nodes, err := operator.ReadNodeHealth(ctx, a)
	if err == nil && !clusterhealth.AssessClusterHealth(nodes).AcceptsWork && !slices.ContainsFunc(nodes, isLastingObstacle) {
		<-time.After(electionWait) // writes wait for an election too
		statuses, nodes, err = operator.ReadNodeHealth(ctx, a)
	}
	if err != nil || slices.ContainsFunc(statuses, reportsRevert) {
		return false
	}
	v := a.Cluster.View(0)
	problems := describeDisruptions(operator.FindClusterDisruptions(v, fsm.Caller{}, nodes))
	problems = append(problems, h.findUnreachableAdmins(v, fsm.Caller{})...)
	return !slices.ContainsFunc(problems, func(p listedProblem) bool { return slices.Contains(downtimeCodes, p.Code) })
}

func isLastingObstacle(n clusterhealth.Node) bool { return n.DiskFull || n.RejectsWork }
