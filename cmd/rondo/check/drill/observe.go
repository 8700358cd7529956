package drill

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

const (
	probeInterval = 500 * time.Millisecond
	pollInterval  = 250 * time.Millisecond
	pollTimeout   = 2 * time.Second
)

// A recorder holds the history in memory. It is safe for concurrent use.
type recorder struct {
	proxied bool // some endpoint may be a load balancer

	mu            sync.Mutex
	run           history.Run
	clusters      []string       // ids, in order of appearance
	clusterSeenUs int64          // when the newest cluster last responded
	reported      int            // samples that a progress line has covered
	denial        history.Sample // the first write that was denied since one was served; zero if there is none
}

func appendLocked[T any](r *recorder, list *[]T, item T) {
	r.mu.Lock()
	defer r.mu.Unlock()
	*list = append(*list, item)
}

// AppendOp implements workload.Recorder.
func (r *recorder) AppendOp(op history.Op) {
	// A load balancer may have tried another node before the one that rejected the request.
	if r.proxied && op.Outcome == history.Unsent && op.Attempts.Sent > 0 {
		op.Outcome = history.Unknown
	}
	appendLocked(r, &r.run.Ops, op)
}

// AppendKeyOp implements workload.Recorder.
func (r *recorder) AppendKeyOp(op history.KeyOp) { appendLocked(r, &r.run.KeyOps, op) }

func (r *recorder) appendSample(s history.Sample) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Samples = append(r.run.Samples, s)
	switch {
	case !s.Write:
	case s.Error == "":
		r.denial = history.Sample{}
	case s.IsDenied() && !r.denial.IsDenied():
		r.denial = s
	}
}

// currentDenial returns the request since which the cluster has rejected the drill's token, and whether there is one.
func (r *recorder) currentDenial() (history.Sample, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.denial, r.denial.IsDenied()
}

// denialGraceUs is how long the load continues after a denial, because the other endpoints may still accept the token.
const denialGraceUs = 3e6

// hasLostToken reports whether the drill's token has stopped working for good.
func (d *drill) hasLostToken() bool {
	denial, denied := d.recorder.currentDenial()
	return denied && d.elapsedUs()-denial.EndUs > denialGraceUs
}

func (r *recorder) appendProbe(p history.Probe) {
	if p.Error == errProbeDenied.Error() {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run.Probes = append(r.run.Probes, p)
	if p.Served() && p.BeginUs > r.denial.EndUs { // the token works, even if every client is retrying a denied request
		r.denial = history.Sample{}
	}
}

func (r *recorder) snapshot() history.Run {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.run
}

func (r *recorder) currentCluster() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.clusters) == 0 {
		return ""
	}
	return r.clusters[len(r.clusters)-1]
}

// takeProgress describes the errors since the previous call.
func (r *recorder) takeProgress(nowUs int64) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var failing []string
	for _, s := range r.run.Samples[r.reported:] {
		if s.Error != "" {
			failing = append(failing, s.Node)
		}
	}
	r.reported = len(r.run.Samples)
	text := "leader " + r.run.Terms[len(r.run.Terms)-1].Leader
	if !r.servedSince(nowUs - runreport.NoticeableOutageUs) {
		text = "no leader is serving"
	}
	if len(failing) == 0 {
		return text
	}
	slices.Sort(failing)
	return fmt.Sprintf("%s, %s on %s", text, cli.FormatCount(len(failing), "new error"), strings.Join(slices.Compact(failing), ", "))
}

// servedSince reports whether a write has had a definite response since a time. The caller holds r.mu.
func (r *recorder) servedSince(us int64) bool {
	return slices.ContainsFunc(r.run.Probes, func(p history.Probe) bool { return p.Served() && p.EndUs >= us }) ||
		slices.ContainsFunc(r.run.Samples, func(s history.Sample) bool { return s.Write && s.Error == "" && s.EndUs >= us })
}

// A clusterStatus is one node's response to GET /v1/cluster.
type clusterStatus struct {
	ID          string `json:"cluster_id"`
	Leader      string
	Term, Index uint64
}

// observeCluster records a new leader or cluster, and describes it. It ignores nodes that are behind.
func (r *recorder) observeCluster(s clusterStatus, atUs int64) (news string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	at := slices.Index(r.clusters, s.ID)
	if s.ID == "" || s.Leader == "" || at >= 0 && at < len(r.clusters)-1 {
		return ""
	}
	previousUs := r.clusterSeenUs
	r.clusterSeenUs = atUs
	if at >= 0 && s.Term <= r.run.Terms[len(r.run.Terms)-1].Term {
		return ""
	}
	r.run.Terms = append(r.run.Terms, history.Term{Term: s.Term, Leader: s.Leader, AtUs: atUs})
	if at >= 0 {
		return s.Leader + " is now the leader"
	}
	if len(r.clusters) > 0 {
		r.run.Replacements = append(r.run.Replacements, history.Replacement{ClusterID: s.ID, AtUs: atUs, PreviousSeenUs: previousUs})
	}
	r.clusters = append(r.clusters, s.ID)
	return s.Leader + " leads a new cluster, after a restore or site failover"
}

func (d *drill) readClusterStatus(ctx context.Context, e endpoint) (status clusterStatus, err error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	_, err = d.sendTo(ctx, e, http.MethodGet, "/v1/cluster", nil, &status, client.Once())
	return status, err
}

// pollCluster records an endpoint's view of the cluster, and returns it.
func (d *drill) pollCluster(ctx context.Context, e endpoint) (clusterStatus, error) {
	status, err := d.readClusterStatus(ctx, e)
	if err != nil {
		return status, err
	}
	if news := d.recorder.observeCluster(status, d.elapsedUs()); news != "" {
		d.logf("%6s  %s", runreport.FormatTime(d.elapsedUs()), news)
	}
	return status, nil
}

func (d *drill) watchCluster(ctx context.Context, e endpoint) {
	for ctx.Err() == nil {
		_, _ = d.pollCluster(ctx, e) // the probes record failures
		sleep.For(ctx, pollInterval)
	}
}

// errProbeDenied marks a probe that failed because of the drill's token, and so says nothing about the node.
var errProbeDenied = errors.New("denied")

func isDenied(err error) bool {
	var p *client.Problem
	return errors.As(err, &p) && (p.Status == http.StatusUnauthorized || p.Status == http.StatusForbidden)
}

func (d *drill) prober(e endpoint) workload.Prober {
	return workload.Prober{
		Names:    []string{e.name},
		Interval: probeInterval,
		Clock:    d.elapsedUs,
		Record:   d.recorder.appendProbe,
		Write:    func(ctx context.Context, _ int) error { return d.sendProbeWrite(ctx, e) },
		CheckReady: func(ctx context.Context, _ int) error {
			_, err := d.sendTo(ctx, e, http.MethodGet, "/readyz", nil, nil, client.Once())
			return err
		},
	}
}

// sendProbeWrite commits an entry that changes nothing.
func (d *drill) sendProbeWrite(ctx context.Context, e endpoint) error {
	_, err := d.sendTo(ctx, e, http.MethodPut, presencePath(d.probeAgent()), object{"status": "unavailable"}, nil, client.Once())
	switch {
	case err == nil, isMissing(err): // a restored cluster commits the entry before it finds that the agent is missing
		return nil
	case isDenied(err), client.CodeOf(err) == "rate_limited":
		return errProbeDenied
	}
	return errors.New(describeFailure(err))
}

// isMissing reports whether a node, and not a proxy, says that a resource does not exist.
func isMissing(err error) bool { return client.CodeOf(err) == "not_found" }

// describeFailure names the cause of a failed request in a few words.
func describeFailure(err error) string {
	var problem *client.Problem
	var silent *client.UnansweredError
	switch {
	case errors.As(err, &problem):
		return workload.DescribeFailure(problem.Status, problem.Code)
	case errors.As(err, &silent):
		return workload.DescribeFailure(0, fmt.Sprint(silent.Last))
	}
	return err.Error()
}
