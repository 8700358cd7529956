package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// The desk is the team that requires acceptance. Its members, escalations and rule change during
// the run.

// TeamRule is the id of the desk's rule.
const TeamRule = "tags"

// Escalations are the escalation settings that the desk switches between. Five seconds is the
// shortest delay that the API allows.
var Escalations = [][]map[string]any{
	{{"when": "no_reply", "after_seconds": 5, "do": "next"}},
	{{"when": "no_reply", "after_seconds": 5, "do": "priority", "priority": 3}, {"when": "no_reply", "after_seconds": 10, "do": "next"}},
	{{"when": "no_acceptance", "after_seconds": 6, "do": "priority", "priority": 2}},
}

// respondToOffer accepts an open offer, or declines it one time in four. Another client may respond
// first, or the offer may expire.
func respondToOffer(c *client) {
	team := c.load.state.desk
	var list struct {
		Items []struct{ ID, Agent, Conversation string }
	}
	if !c.getUnrecorded("/v1/offers?limit=20&team="+team, &list) || len(list.Items) == 0 {
		openConversation(c)
		return
	}
	offer := list.Items[c.random.IntN(len(list.Items))]
	verb := "accept"
	if c.random.IntN(4) == 0 {
		verb = "decline"
	}
	op := c.load.beginOp(c.number, history.Offer, history.OpArguments{Conversation: offer.Conversation, Agent: offer.Agent, Status: verb})
	r := request{method: http.MethodPost, path: "/v1/offers/" + url.PathEscape(offer.ID) + "/" + verb, body: map[string]string{}}
	c.perform(op, r)
	c.maybeResend(op, r)
}

// getUnrecorded sends a GET request that is not recorded in the history, and reports whether it
// succeeded.
func (c *client) getUnrecorded(path string, into any) bool {
	ctx, cancel := context.WithTimeout(c.timeout, attemptTimeout)
	defer cancel()
	at := c.pickFirstNode()
	data, err := getOnce(ctx, c.http, c.load.servers.at(at).URL+path)
	if err != nil {
		c.avoidIfTimedOut(ctx, at)
	}
	return err == nil && json.Unmarshal(data, into) == nil
}

// toggleTeamMembership removes an agent from the desk, or adds them back.
func toggleTeamMembership(c *client) {
	members := c.load.state.members
	m := members[c.random.IntN(len(members))]
	if !m.mu.TryLock() {
		return
	}
	defer m.mu.Unlock()
	if m.lost {
		return
	}
	r := request{method: http.MethodDelete, path: "/v1/teams/" + c.load.state.desk + "/members/" + m.id, body: map[string]string{}}
	next := history.Out
	if m.status == history.Out {
		r.method, next = http.MethodPut, history.In
	}
	op := c.load.beginOp(c.number, history.Member, history.OpArguments{Agent: m.id, Status: next})
	c.perform(op, r)
	switch op.Outcome {
	case history.OK:
		m.status = next
	case history.Unknown:
		m.lost = true
	}
}

// toggleRulePause pauses or resumes the desk's rule.
func toggleRulePause(c *client) {
	verb := []string{"pause", "resume"}[c.random.IntN(2)]
	op := c.load.beginOp(c.number, history.Rule, history.OpArguments{Status: verb})
	c.perform(op, request{method: http.MethodPost, path: "/v1/rules/" + TeamRule + "/" + verb, body: map[string]string{}})
}

// QuiesceOffers turns off offers, escalations, gradual draining and queue alerts at the desk, and waits
// until no offer is open. After that, timers no longer change the state.
func QuiesceOffers(ctx context.Context, api *http.Client, server string, c history.Config) error {
	at := slices.IndexFunc(c.Teams, func(t history.Team) bool { return t.Changes })
	if at < 0 {
		return nil
	}
	for {
		var list struct{ Items []struct{ State string } }
		err := tryQuiesceOffers(ctx, api, server+"/v1/teams/"+c.Teams[at].ID)
		if err == nil {
			var data []byte
			if data, err = getOnce(ctx, api, server+"/v1/offers?team="+c.Teams[at].ID); err == nil {
				err = json.Unmarshal(data, &list)
			}
		}
		if err == nil && !slices.ContainsFunc(list.Items, func(o struct{ State string }) bool { return o.State == "open" }) {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("the desk still has open offers: %w", errors.Join(err, ctx.Err()))
		case <-time.After(200 * time.Millisecond):
		}
	}
}

func tryQuiesceOffers(ctx context.Context, api *http.Client, team string) error {
	const noTimers = `{"escalations":null,"rotation":{"offer_seconds":0,"drain_burst":0,"alert_after_seconds":0}}`
	req, err := http.NewRequestWithContext(ctx, http.MethodPatch, team, strings.NewReader(noTimers))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Rondo-Actor", "system:set-up")
	resp, err := api.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("PATCH %s: %s", team, resp.Status)
	}
	return nil
}

func changeEscalations(c *client) {
	op := c.load.beginOp(c.number, history.Escalation, history.OpArguments{})
	c.perform(op, request{method: http.MethodPatch, path: "/v1/teams/" + c.load.state.desk, body: map[string]any{
		"escalations": Escalations[c.random.IntN(len(Escalations))]}})
}
