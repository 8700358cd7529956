package drill

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/runreport"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/httpapi/client"
)

const membershipInterval = time.Second

// An endpointSet holds the current endpoints. If one of them is a member, it follows the cluster's
// membership. It is safe for concurrent use.
type endpointSet struct {
	mu      sync.Mutex
	list    []endpoint    // replaced, never modified
	members []endpoint    // those that source listed
	source  clusterStatus // of the node whose list was applied last
}

func (s *endpointSet) current() []endpoint {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.list
}

// update applies the members that a node has listed, unless that node is behind. The members of a replaced
// cluster stay, so that the drill notices if they serve again.
func (s *endpointSet) update(source clusterStatus, members []endpoint) (joined, left []endpoint) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isSameCluster := source.ID == s.source.ID
	if len(members) == 0 || isSameCluster && source.Index < s.source.Index {
		return nil, nil
	}
	var list []endpoint
	for _, e := range s.list {
		wasListed := isSameCluster && slices.Contains(s.members, e)
		if e.member && !slices.Contains(members, e) && (wasListed || hasURL(members, e.url)) {
			left = append(left, e)
		} else {
			list = append(list, e)
		}
	}
	for _, e := range members {
		if !hasURL(list, e.url) {
			list = append(list, e)
			joined = append(joined, e)
		}
	}
	s.list = list
	s.members = members
	s.source = source
	return joined, left
}

// pollMembers updates the endpoints from one node's list of members. The probes record its failures.
func (d *drill) pollMembers(ctx context.Context, from endpoint) {
	endpoints := d.endpoints.current()
	memberAt := slices.IndexFunc(endpoints, func(e endpoint) bool { return e.member })
	if memberAt < 0 { // behind a load balancer, the members may be out of reach
		return
	}
	status, err := d.pollCluster(ctx, from)
	if err != nil || status.Leader == "" || status.ID != d.recorder.currentCluster() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	var members struct{ Items []member }
	if _, err := d.sendTo(ctx, from, http.MethodGet, "/v1/cluster/nodes", nil, &members, client.Once()); err != nil {
		return
	}
	joined, left := d.endpoints.update(status, memberEndpoints(endpoints[memberAt].url, members.Items))
	for _, e := range left {
		d.logf("%6s  %s at %s has left the cluster", runreport.FormatTime(d.elapsedUs()), e.name, e.url)
	}
	for _, e := range joined {
		d.logf("%6s  %s at %s has joined the cluster", runreport.FormatTime(d.elapsedUs()), e.name, e.url)
	}
}

// followEndpoints keeps the load and the observers on the current endpoints until ctx is done.
func (d *drill) followEndpoints(ctx context.Context, load *workload.Workload) {
	var observers sync.WaitGroup
	defer observers.Wait()
	stops := map[endpoint]context.CancelFunc{}
	for ctx.Err() == nil {
		endpoints := d.endpoints.current()
		var servers []workload.Server
		for _, e := range endpoints {
			servers = append(servers, workload.Server{Name: e.name, URL: e.url})
			if stops[e] == nil {
				stops[e] = d.startObservers(ctx, &observers, e)
			}
		}
		load.SetServers(servers)
		for e, stop := range stops {
			if !slices.Contains(endpoints, e) {
				stop()
				delete(stops, e)
			}
		}
		sleep.For(ctx, pollInterval)
	}
}

func (d *drill) startObservers(ctx context.Context, running *sync.WaitGroup, e endpoint) context.CancelFunc {
	ctx, stop := context.WithCancel(ctx)
	running.Go(func() { d.prober(e).Run(ctx) })
	running.Go(func() { d.watchCluster(ctx, e) })
	running.Go(func() {
		for ctx.Err() == nil {
			d.pollMembers(ctx, e)
			sleep.For(ctx, membershipInterval)
		}
	})
	return stop
}
