package replay

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"github.com/rondohq/rondo/httpapi/client"
)

// The request bodies that set up a replay.
type (
	limitsBody struct {
		Open int `json:"open"`
	}
	agentBody struct {
		Name   string      `json:"name"`
		Kind   string      `json:"kind"`
		Limits *limitsBody `json:"limits,omitempty"`
	}
	memberBody struct {
		Agent  string `json:"agent"`
		Weight int    `json:"weight,omitempty"`
	}
	fallbackBody struct {
		To string `json:"to"`
	}
	rotationBody struct {
		Strategy   string       `json:"strategy"`
		Order      string       `json:"order"`
		AssignTo   string       `json:"assign_to"`
		Per        string       `json:"per"`
		Fallback   fallbackBody `json:"fallback"`
		DrainBurst int          `json:"drain_burst"`
	}
	teamBody struct {
		Name     string       `json:"name"`
		Members  []memberBody `json:"members"`
		Rotation rotationBody `json:"rotation"`
	}
	channelBody struct {
		Kind    string `json:"kind"`
		Address string `json:"address"`
	}
	assignmentBody struct {
		Mode string `json:"mode"`
		Team string `json:"team"`
	}
	inboxBody struct {
		Name       string         `json:"name"`
		Channel    channelBody    `json:"channel"`
		Assignment assignmentBody `json:"assignment"`
	}
)

// A teamSetup is the team and inbox of a replay, with the team's assignment settings.
type teamSetup struct {
	team, inbox string
	strategy    string
	capacity    int   // maximum open conversations per agent; 0 is unlimited
	weights     []int // agent weights in plan order; nil means equal
}

func newTeamSetup(prefix string) teamSetup {
	return teamSetup{team: prefix + "-team", inbox: prefix + "-inbox", strategy: RoundRobin}
}

// setUp creates the agents, then the team and the inbox. Agents are created sequentially,
// because creation order breaks ties between equal names.
func (p *replayer) setUp(ctx context.Context) error {
	meta, err := p.sendRequest(ctx, p.client, http.MethodGet, "/v1/decisions?sort=-id&limit=1", nil, nil)
	if err != nil {
		return fmt.Errorf("read the newest decision: %w", err)
	}
	p.startIndex = meta.Index
	members := make([]memberBody, len(p.plan.Agents))
	for i, agent := range p.plan.Agents {
		members[i].Agent = agent.ID
		if p.weights != nil {
			members[i].Weight = p.weights[i]
		}
		body := agentBody{Name: agent.Name, Kind: "person"}
		if p.capacity > 0 {
			body.Limits = &limitsBody{p.capacity}
		}
		if err := p.create(ctx, "/v1/agents/"+url.PathEscape(agent.ID), body); err != nil {
			return err
		}
	}
	team := teamBody{Name: "Replay " + p.plan.Prefix, Members: members, Rotation: rotationBody{
		Strategy: p.strategy, Order: "name", AssignTo: "available", Per: "team", Fallback: fallbackBody{"wait"},
		// The cluster's clock does not follow the log, so a per-minute allowance would be
		// meaningless. Drain the queue immediately.
		DrainBurst: 0,
	}}
	if err := p.create(ctx, "/v1/teams/"+url.PathEscape(p.team), team); err != nil {
		return err
	}
	inbox := inboxBody{Name: "Replay " + p.plan.Prefix,
		Channel:    channelBody{"sms", contactPhoneNumber(p.plan.Prefix, 99_999_999)},
		Assignment: assignmentBody{"rotation", p.team}}
	return p.create(ctx, "/v1/inboxes/"+url.PathEscape(p.inbox), inbox)
}

// create creates an object that must not exist yet. A second replay with the same prefix would
// be checked against the decisions of the first.
func (p *replayer) create(ctx context.Context, path string, body any) error {
	meta, err := p.sendRequest(ctx, p.client, http.MethodPut, path, body, nil)
	if err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}
	if meta.Status != http.StatusCreated {
		return fmt.Errorf("%s already exists: the prefix %q has been used in this cluster; choose another or omit --prefix", path, p.plan.Prefix)
	}
	return nil
}

// sendRequest sends one request, with retries, and records the index of the response.
func (p *replayer) sendRequest(ctx context.Context, c *client.Client, method, path string, body, out any) (*client.Meta, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, p.options.GiveUpAfter, fmt.Errorf("no response within %v", p.options.GiveUpAfter))
	defer cancel()
	meta, err := c.Do(ctx, method, path, body, out)
	p.counters.retries.Add(int64(max(0, meta.Attempts-1)))
	if meta.Replayed {
		p.counters.replayed.Add(1)
	}
	if err != nil {
		if ctx.Err() != nil {
			err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
		}
		return meta, err
	}
	if meta.Index == 0 {
		return meta, fmt.Errorf("%s responded without Rondo-Index: is it a Rondo node?", meta.Server)
	}
	for {
		seen := p.lastIndex.Load()
		if meta.Index <= seen || p.lastIndex.CompareAndSwap(seen, meta.Index) {
			return meta, nil
		}
	}
}
