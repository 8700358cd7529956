package httpapi

import (
	"fmt"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var heartbeatRoutes = []route{
	{kindHeartbeat, "POST", "/v1/heartbeats", "agents.presence", nil, bodyAction[heartbeatsBody, heartbeatsView](postHeartbeats), routeDoc{
		id: "heartbeats", summary: "Send heartbeats for many agents", tag: "agents",
		description: "For gateways that hold agents' connections. Accepts up to 1,000 agents per request. Unknown agents are returned with a null `presence`.",
		rejections:  []store.Reason{store.NotPermitted},
		examplePath: "/v1/heartbeats", exampleBody: `{"agents":["mallory"]}`,
	}},
}

// A heartbeat shows that an agent's client is still connected. The receiving node buffers
// heartbeats and renews the leases in batches (see renewer). Only the heartbeat of an agent
// whose lease is awaiting one is proposed immediately.

// maxHeartbeats limits the agents per request.
const maxHeartbeats = 1000

// heartbeatsBody is the agents whose clients are connected.
type heartbeatsBody struct {
	Agents []store.AgentID `json:"agents"` // Up to 1,000 agent ids.
}

var heartbeatsShape = shapeOf[heartbeatsBody]()

// A heartbeatView is an agent's presence after a heartbeat.
type heartbeatView struct {
	Agent            store.AgentID `json:"agent"`             // The agent's id.
	Presence         *presenceView `json:"presence"`          // Null if the agent does not exist.
	HeartbeatSeconds *int64        `json:"heartbeat_seconds"` // The interval for heartbeats; null if the agent has no lease and needs none.
}

// A heartbeatsView is the result for each agent, in request order.
type heartbeatsView struct {
	Items []heartbeatView `json:"items"`
}

// postHeartbeat handles a single heartbeat.
func postHeartbeat(a *api, c *request) (response, error) {
	if _, err := decodeBody[emptyBody](c, emptyShape); err != nil {
		return response{}, err
	}
	id := store.AgentID(c.path["id"])
	v, err := recordHeartbeats(a, c, []store.AgentID{id})
	if err != nil {
		return response{}, err
	}
	view := viewHeartbeat(v, id)
	if view.Presence == nil {
		return response{}, notFoundError(v, "agent", string(id))
	}
	return okResponse(v, view)
}

// postHeartbeats handles many heartbeats. An unknown agent does not fail the request, and is returned
// without a presence.
func postHeartbeats(a *api, c *request) (response, error) {
	body, err := decodeBody[heartbeatsBody](c, heartbeatsShape)
	switch {
	case err != nil:
		return response{}, err
	case len(body.Agents) == 0:
		return response{}, validationProblem(bodyError("/agents", "required", "at least one agent is required"))
	case len(body.Agents) > maxHeartbeats:
		return response{}, validationProblem(bodyError("/agents", "too_many", fmt.Sprintf("has %d agents; the limit is %d", len(body.Agents), maxHeartbeats)))
	}
	v, err := recordHeartbeats(a, c, body.Agents)
	if err != nil {
		return response{}, err
	}
	list := heartbeatsView{Items: []heartbeatView{}}
	for _, id := range body.Agents {
		list.Items = append(list.Items, viewHeartbeat(v, id))
	}
	return okResponse(v, list)
}

// recordHeartbeats records heartbeats and returns a view for the response. The local state suffices if it
// shows a lease for every agent. Otherwise it may be out of date, so hear performs a regular
// read.
func recordHeartbeats(a *api, c *request, ids []store.AgentID) (*store.State, error) {
	v := a.cluster.View(0)
	for _, id := range ids {
		if row, _ := v.Agents.ByID(id); row.Presence.Lease.PeriodMs == 0 {
			var err error
			if v, err = a.readState(c); err != nil {
				return nil, err
			}
			break
		}
	}
	if err := authorizeHeartbeats(a, c, v, ids); err != nil {
		return nil, err
	}
	var awaited []store.AgentID
	for _, id := range ids {
		row, _ := v.Agents.ByID(id)
		lease := row.Presence.Lease
		if lease.PeriodMs == 0 {
			continue
		}
		if !teamsStateOf(a).renewer.recordHeartbeat(id, time.Duration(lease.PeriodMs)*time.Millisecond) {
			return nil, tooManyLeasesProblem()
		}
		if lease.Awaiting {
			awaited = append(awaited, id)
		}
	}
	if len(awaited) == 0 {
		return v, nil
	}
	// If this fails, the renewer retries. The response then shows the old presence, and the next
	// heartbeat the new one.
	if index := teamsStateOf(a).renewer.renew(c.ctx, awaited, c.principal); index > 0 {
		return a.cluster.View(index), nil
	}
	return v, nil
}

// authorizeHeartbeats authorizes heartbeats. Most never reach the log, so Apply cannot do it. Before
// rejecting, it checks again with a fresh read, in case the local state is out of date.
func authorizeHeartbeats(a *api, c *request, v *store.State, ids []store.AgentID) error {
	command := fsm.RenewPresence{Agents: ids}
	if fsm.Permitted(v, c.principal.Name, c.principal.Via, command) == nil {
		return nil
	}
	v, err := a.readState(c)
	if err != nil {
		return err
	}
	if r := fsm.Permitted(v, c.principal.Name, c.principal.Via, command); r != nil {
		p := rejectionProblem(r, c.key)
		p.index = v.Index
		return p
	}
	return nil
}

func tooManyLeasesProblem() *problem {
	p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy),
		fmt.Sprintf("this node has reached its limit of heartbeats for %d agents; send them to another node", maxBufferedLeases))
	p.retryAfter = time.Second
	p.body.retryInfo = &retryInfo{Outcome: outcomeRejected}
	return p
}

func viewHeartbeat(v *store.State, id store.AgentID) heartbeatView {
	row, ok := v.Agents.ByID(id)
	if !ok {
		return heartbeatView{Agent: id}
	}
	presence := viewPresence(v, row)
	return heartbeatView{Agent: id, Presence: &presence, HeartbeatSeconds: leaseSecondsOrNull(row.Presence.Lease.PeriodMs / heartbeatsPerLease)}
}
