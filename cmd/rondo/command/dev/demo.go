package dev

import (
	"cmp"
	"context"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
)

// A demoMember is a member of the demo's support team. status is the initial presence; "" means
// available.
type demoMember struct {
	id, name, status string
	open             int // capacity in open conversations; 0 means unlimited
	fresh            bool
}

// supportTeam has a member for most skip reasons.
var supportTeam = []demoMember{
	{id: "ana", name: "Ana Ruiz"}, {id: "ben", name: "Ben Carter"}, {id: "chloe", name: "Chloé Martin"}, {id: "dmitri", name: "Dmitri Orlov"},
	{id: "emeka", name: "Emeka Obi", open: 2}, {id: "farah", name: "Farah Aziz"}, {id: "hiro", name: "Hiro Tanaka", status: "away"}, {id: "kofi", name: "Kofi Mensah", fresh: true},
}

// createDemo creates the sales team used in the README and a larger support team. It is idempotent, so
// it can run again on an existing cluster.
func createDemo(ctx context.Context, c *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	type body = map[string]any
	available := body{"status": "available"}
	for _, put := range []struct {
		path string
		body body
	}{
		{"/v1/agents/chris", body{"name": "Chris Alder"}},
		{"/v1/agents/mallory", body{"name": "Mallory Quinn"}},
		{"/v1/agents/uk", body{"name": "UK Team", "kind": "shared"}},
		{"/v1/agents/chris/presence", available},
		{"/v1/agents/mallory/presence", available},
		{"/v1/agents/uk/presence", available},
		{"/v1/teams/sales", body{"name": "Sales", "members": []body{{"agent": "chris"}, {"agent": "mallory"}, {"agent": "uk"}}}},
		{"/v1/inboxes/sms", demoInbox("SMS", "sms", "+15550100", "sales")},
	} {
		if _, err := c.Do(ctx, "PUT", put.path, put.body, nil); err != nil {
			return err
		}
	}
	return createDemoSupportTeam(ctx, c)
}

func createDemoSupportTeam(ctx context.Context, c *client.Client) error {
	var members []fields
	for _, who := range supportTeam {
		agent := fields{"name": who.name, "onboarded": !who.fresh}
		if who.open > 0 {
			agent["limits"] = fields{"open": who.open}
		}
		if _, err := c.Do(ctx, "PUT", "/v1/agents/"+who.id, agent, nil); err != nil {
			return err
		}
		if _, err := c.Do(ctx, "PUT", "/v1/agents/"+who.id+"/presence", fields{"status": cmp.Or(who.status, "available")}, nil); err != nil {
			return err
		}
		members = append(members, fields{"agent": who.id})
	}
	team := fields{"name": "Support", "members": members, "rotation": fields{"offer_seconds": 45, "alert_after_seconds": 120}}
	if _, err := c.Do(ctx, "PUT", "/v1/teams/support", team, nil); err != nil {
		return err
	}
	inbox := demoInbox("Web chat", "chat", "", "support")
	_, err := c.Do(ctx, "PUT", "/v1/inboxes/chat", inbox, nil)
	return err
}

// demoAgent is the agent for whom --access prints a sign-in.
const demoAgent = "mallory"

func demoInbox(name, kind, address, team string) fields {
	return fields{
		"name": name, "previews": true,
		"channel": fields{"kind": kind, "address": address}, "assignment": fields{"mode": "rotation", "team": team},
	}
}
