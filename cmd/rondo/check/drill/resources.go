package drill

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
)

const teamSize = 6

type object = map[string]any

// probeAgent is in no team, so its presence affects nothing. Reports recognise a drill by this agent.
func (d *drill) probeAgent() string { return d.id + "-probe" }

func presencePath(agent string) string { return "/v1/agents/" + agent + "/presence" }

// setUp creates the drill's resources, and starts its clock. The receiver runs until lasting is done.
func (d *drill) setUp(ctx, lasting context.Context) error {
	token, err := d.findOrCreateToken(ctx)
	if err != nil {
		return err
	}
	if err := d.connectToEndpoints(ctx, token); err != nil {
		return err
	}
	if err := d.createTeamAndInbox(ctx); err != nil {
		return err
	}
	d.began = time.Now()
	if d.config.Webhook {
		if err := d.startReceiver(ctx, lasting); err != nil {
			return err
		}
	}
	d.labels, err = openLabels(d.dir)
	return err
}

// findOrCreateToken returns a token for all nodes. An owner key is valid on one node only, and until that node restarts.
func (d *drill) findOrCreateToken(ctx context.Context) (string, error) {
	if !credentials.UsesOwnerKey(d.api.Servers()) {
		return credentials.FindClusterToken(d.api.Servers())
	}
	request := object{
		"name":            "rondo drill (temporary)",
		"role":            "admin",
		"acts_for_others": true,
		"expires_at":      time.Now().Add(d.length + d.Timeout + time.Hour).UTC().Format(time.RFC3339),
	}
	var token struct{ Secret string }
	err := d.send(ctx, http.MethodPut, "/v1/tokens/"+d.id, request, &token)
	if err == nil && token.Secret == "" {
		err = errors.New("the response with the temporary token was lost; run the command again")
	}
	return token.Secret, err
}

func (d *drill) createTeamAndInbox(ctx context.Context) error {
	type resource struct {
		path string
		body object
	}
	resources := []resource{{"/v1/agents/" + d.probeAgent(), object{"name": d.probeAgent()}}}
	var members []object
	for _, id := range d.config.Teams[0].Members {
		members = append(members, object{"agent": id})
		resources = append(resources, resource{"/v1/agents/" + id, object{"name": id}}, resource{presencePath(id), object{"status": "available"}})
	}
	// Draining in portions would make the turns depend on the clock, and an alert would page somebody.
	rotation := object{"drain_burst": 0, "alert_after_seconds": 0}
	assignment := object{"mode": "rotation", "team": d.id}
	if d.config.Forms {
		assignment["forms"] = "assign"
	}
	resources = append(resources,
		resource{workload.PatchedContactPath(d.config), object{"name": d.id}},
		resource{"/v1/teams/" + d.id, object{"name": d.id, "members": members, "rotation": rotation, "held_alert_seconds": 0}},
		resource{"/v1/inboxes/" + d.id, object{"name": d.id, "assignment": assignment}})
	for _, r := range resources {
		if err := d.send(ctx, http.MethodPut, r.path, r.body, nil); err != nil {
			return err
		}
	}
	return nil
}
