package teams

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	// heartbeatsPerLease is the number of heartbeats per lease period, and renewalsPerLease that of renewals.
	// Invariant: two heartbeats and one renewal take less than a period, so one heartbeat can be lost.
	heartbeatsPerLease = 3
	renewalsPerLease   = 4

	// MaxBufferedLeases limits the agents whose heartbeats a node buffers.
	MaxBufferedLeases = 100_000

	renewRetry = 500 * time.Millisecond
)

// A leaseRenewer buffers in memory the heartbeats received since the last renewal, so a crash loses a
// quarter of a lease's worth. Every quarter of the shortest lease, it renews all of them in as few
// commands as possible. It is idle while it holds no agents.
type leaseRenewer struct {
	cluster       rest.Cluster
	log           hclog.Logger
	stopping      context.Context
	timeout       time.Duration
	periodChanged chan struct{} // signals that a lease period has changed

	mu      sync.Mutex
	leases  map[store.AgentID]*bufferedLease
	Running bool
	renewed time.Time // time of the last renewal
}

// A bufferedLease tracks an agent whose client sends heartbeats to this node.
type bufferedLease struct {
	period        time.Duration
	lastHeartbeat time.Time
	needsRenewal  bool // a heartbeat arrived since the last renewal
}

// NewLeaseRenewer returns a renewer that runs only while it holds heartbeats.
func NewLeaseRenewer(a *rest.API) *leaseRenewer {
	return &leaseRenewer{cluster: a.Cluster, log: a.Log, stopping: a.Stopping, timeout: a.Timeout,
		periodChanged: make(chan struct{}, 1), leases: map[store.AgentID]*bufferedLease{}}
}

// RecordHeartbeat buffers a heartbeat, and returns false if MaxBufferedLeases is reached. It is
// safe for concurrent use.
func (r *leaseRenewer) RecordHeartbeat(id store.AgentID, period time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.leases[id]
	if h == nil {
		if len(r.leases) >= MaxBufferedLeases {
			return false
		}
		h = &bufferedLease{}
		r.leases[id] = h
	}
	if h.period != period {
		h.period = period
		select {
		case r.periodChanged <- struct{}{}:
		default:
		}
	}
	h.lastHeartbeat, h.needsRenewal = time.Now(), true
	if !r.Running && r.stopping.Err() == nil {
		r.Running, r.renewed = true, h.lastHeartbeat
		go r.run()
	}
	return true
}

// run renews leases until no agent is held or the node stops.
func (r *leaseRenewer) run() {
	for retry := false; ; {
		wait, ok := r.nextRenewal(retry)
		if !ok {
			return
		}
		timer := time.NewTimer(wait)
		select {
		case <-r.stopping.Done():
			timer.Stop()
			return
		case <-r.periodChanged:
			timer.Stop()
			continue
		case <-timer.C:
		}
		retry = !r.renewAll()
	}
}

// nextRenewal returns the time until the next renewal. ok is false if no agent is held, in which case
// the next heartbeat restarts run.
func (r *leaseRenewer) nextRenewal(retry bool) (wait time.Duration, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	shortest := time.Duration(0)
	for id, h := range r.leases {
		if time.Since(h.lastHeartbeat) > h.period {
			delete(r.leases, id) // a whole lease period passed without a heartbeat here
			continue
		}
		if shortest == 0 || h.period < shortest {
			shortest = h.period
		}
	}
	if r.Running = len(r.leases) > 0; !r.Running {
		return 0, false
	}
	if retry {
		return renewRetry, true
	}
	return max(0, time.Until(r.renewed.Add(shortest/renewalsPerLease))), true
}

// renewAll renews the leases of all agents with a fresh heartbeat, and reports whether it
// succeeded. On failure they stay fresh.
func (r *leaseRenewer) renewAll() bool {
	r.mu.Lock()
	var list []store.AgentID
	for id, h := range r.leases {
		if h.needsRenewal {
			list = append(list, id)
			h.needsRenewal = false
		}
	}
	r.renewed = time.Now()
	r.mu.Unlock()

	slices.Sort(list)
	for chunk := range slices.Chunk(list, fsm.MaxRenewedAgents) {
		ctx, cancel := context.WithTimeout(context.WithValue(r.stopping, rest.OperatorKey{}, true), r.timeout)
		index := r.renew(ctx, r.bufferedRenewal(chunk), rest.Principal{Name: renewerActor})
		cancel()
		if index == 0 {
			r.requeue(list) // renewing a lease twice is harmless
			return false
		}
	}
	return true
}

// bufferedRenewal returns the command for buffered heartbeats, with their ages, so that buffering extends no lease.
func (r *leaseRenewer) bufferedRenewal(agents []store.AgentID) fsm.RenewPresence {
	command := fsm.RenewPresence{Agents: agents}
	if !r.cluster.View(0).Has(feature.HeartbeatAges) {
		return command
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range agents { // only run deletes leases, and it is the caller
		command.AgesMs = append(command.AgesMs, uint32(time.Since(r.leases[id].lastHeartbeat).Milliseconds()))
	}
	return command
}

func (r *leaseRenewer) requeue(list []store.AgentID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range list {
		if h := r.leases[id]; h != nil {
			h.needsRenewal = true
		}
	}
}

// renewerActor is the actor of batched lease renewals.
const renewerActor = "system:heartbeat"

// renew proposes the renewal of the agents' leases. It returns an index that includes the
// renewal, or 0 if it failed or the outcome is unknown.
func (r *leaseRenewer) renew(ctx context.Context, command fsm.RenewPresence, by rest.Principal) uint64 {
	key, err := uuid.NewV7()
	if err != nil {
		r.log.Warn("cannot renew presence leases", "error", err)
		return 0
	}
	item := fsm.NewItem(command, by.Name, by.Via,
		store.IdempotencyKey{Source: store.KeyGenerated, Text: rest.GeneratedKeyPrefix + key.String()})
	out, index, err := r.cluster.Propose(ctx, item)
	if err == nil && out.Rejection != nil {
		err = out.Rejection
	}
	if err != nil {
		r.log.Debug("presence leases are not renewed yet", "agents", len(command.Agents), "error", err)
		return 0
	}
	return index
}
