package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/nemesis"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
	"github.com/rondohq/rondo/scripts/released"
)

// workloadTeams returns the teams of the workload. "large" has one ring for two inboxes. "small" has a
// ring per inbox, and often no available member. One agent is in both. "desk" requires
// acceptance, changes during the run, and shares no agents.
func workloadTeams() []history.Team {
	return []history.Team{
		{ID: "large", Members: []string{"a1", "a2", "a3", "a4", "a5", "a6", "a7", "a8"}, Inboxes: []string{"l1", "l2"}},
		{ID: "small", Members: []string{"a8", "b1", "b2"}, Inboxes: []string{"s1", "s2"}, PerInbox: true},
		{ID: "desk", Members: []string{"d1", "d2", "d3", "d4", "d5", "d6"}, Inboxes: []string{"o1"}, Changes: true},
	}
}

const setUpTimeout = 60 * time.Second

// setUp creates the teams, agents and inboxes, and detects the features of the binary.
func (a apiClient) setUp(ctx context.Context, server string, c *history.Config) error {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	c.Teams = workloadTeams()
	type body = map[string]any
	for _, t := range c.Teams {
		members := []body{}
		for _, id := range t.Members {
			members = append(members, body{"agent": id})
			if err := errors.Join(a.put(ctx, server+"/v1/agents/"+id, body{"name": id}),
				a.put(ctx, server+"/v1/agents/"+id+"/presence", body{"status": "available"})); err != nil {
				return err
			}
		}
		per := "team"
		if t.PerInbox {
			per = "inbox"
		}
		// drain_burst is 0 because draining in portions would make the ring depend on the clock.
		// The simulation covers that setting.
		team := body{"name": t.ID, "members": members, "rotation": body{"per": per, "drain_burst": 0, "alert_after_seconds": 0}}
		if t.Changes {
			team["rotation"] = body{"offer_seconds": 5, "offer_pause_seconds": 1}
			team["escalations"] = workload.Escalations[0]
		}
		if err := a.put(ctx, server+"/v1/teams/"+t.ID, team); err != nil {
			return err
		}
		for _, id := range t.Inboxes {
			assignment := body{"mode": "rotation", "team": t.ID}
			if c.Forms {
				assignment["forms"] = "assign"
			}
			inbox := body{"name": id, "assignment": assignment}
			if err := a.put(ctx, server+"/v1/inboxes/"+id, inbox); err != nil {
				return err
			}
		}
	}
	manual := body{"name": "Manual", "assignment": body{"mode": "manual"}}
	if err := a.put(ctx, server+"/v1/inboxes/"+workload.ManualInbox, manual); err != nil {
		return err
	}
	rule := server + "/v1/rules/" + workload.TeamRule
	steps := []body{{"add_tag": body{"tag": "new"}}}
	definition := body{"name": "Tags", "on": body{"on": "conversation_opened", "inbox": "o1"}, "steps": steps}
	err := errors.Join(a.put(ctx, rule, definition), a.sendWithRetries(ctx, http.MethodPost, rule+"/publish", body{}))
	if err != nil {
		return err
	}
	c.Resolves, c.Batches, c.Contacts = true, true, true
	c.Snoozes, c.Patches, c.ChainedSaves = true, true, true
	c.StaleWindowUs = a.readStaleWindowUs(ctx, server)
	return a.put(ctx, server+workload.PatchedContactPath(*c), body{"name": "Patched"})
}

func (a apiClient) put(ctx context.Context, address string, body any) error {
	return a.sendWithRetries(ctx, http.MethodPut, address, body)
}

// sendWithRetries retries a request until it succeeds or ctx is done.
func (a apiClient) sendWithRetries(ctx context.Context, method, address string, body any) error {
	payload, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return retry(ctx, func() error { return a.send(ctx, method, address, payload) })
}

func retry(ctx context.Context, try func() error) error {
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("set up: %w", err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

func (a apiClient) send(ctx context.Context, method, address string, payload []byte) error {
	return a.roundTrip(ctx, method, address, payload, nil)
}

// roundTrip sends a request and reads the response into out. A *[]byte receives the raw body, nil
// discards it, and anything else is decoded as JSON.
func (a apiClient) roundTrip(ctx context.Context, method, address string, payload []byte, out any) error {
	ctx, cancel := context.WithTimeout(ctx, 5*pollTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(payload))
	if err != nil {
		return err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Rondo-Actor", "system:set-up")
	resp, err := a.http.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	data, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20))
	if err == nil && resp.StatusCode >= 300 {
		err = &statusError{address, resp.StatusCode, string(data)}
	}
	if err != nil || out == nil {
		return err
	}
	if raw, ok := out.(*[]byte); ok {
		*raw = data
		return nil
	}
	return json.Unmarshal(data, out)
}

// prepareBinaries locates or builds the binaries that the nodes run.
func (o *options) prepareBinaries(ctx context.Context, dir string) (err error) {
	if slices.Contains(o.nemeses, nemesis.Binary) && o.older == "" {
		if o.older, err = released.Build(".", released.Newest()); err != nil {
			return fmt.Errorf("%w; alternatively omit the %s nemesis, or pass --older FILE", err, nemesis.Binary)
		}
	}
	if o.binary == "" {
		o.built = true
		o.binary, err = buildBinary(ctx, dir, slices.Contains(o.nemeses, nemesis.Clock))
		return err
	}
	o.binary, err = filepath.Abs(o.binary)
	return err
}

// buildBinary builds the binary under test. If clock is set, the binary's wall clock can be skewed.
func buildBinary(ctx context.Context, dir string, clock bool) (string, error) {
	binary := filepath.Join(dir, "rondo")
	args := []string{"build", "-buildvcs=false", "-o", binary}
	if clock {
		overlay, err := testbed.WriteCachedClockOverlay()
		if err != nil {
			return "", err
		}
		args = append(args, "-overlay", overlay)
	}
	out, err := exec.CommandContext(ctx, "go", append(args, "github.com/rondohq/rondo/cmd/rondo")...).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build rondo: %w\n%s", err, out)
	}
	return binary, nil
}
