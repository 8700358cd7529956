package nodetest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/ports"
)

// TestMain runs the tests against a real node, whose address is in RONDO_SERVERS.
func TestMain(m *testing.M) {
	var code int
	err := runWithRealNode(nil, func(address string) error {
		if err := os.Setenv("RONDO_SERVERS", address); err != nil {
			return err
		}
		code = m.Run()
		return nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func runWithRealNode(webhookHosts []string, run func(address string) error) (err error) {
	dir, err := os.MkdirTemp("", "rondo-client-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	config := server.Defaults()
	config.NodeID, config.DataDir = "n1", dir
	config.HTTP.Listen = ports.ReserveAddress()
	config.Cluster.Listen = ports.ReserveAddress()
	config.WebhookHosts = webhookHosts
	config.Cluster.InitialVoters = []server.VoterConfig{{ID: "n1", Address: config.Cluster.Listen}}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- server.Run(ctx, config, "test", io.Discard, server.SupervisorLink{}) }()
	defer func() {
		stop()
		err = errors.Join(err, <-ended)
	}()
	if err := setUpInbox(config.HTTP.Listen); err != nil {
		return fmt.Errorf("set up the team of the example: %w", err)
	}
	return run(config.HTTP.Listen)
}

// setUpInbox creates an inbox whose conversations go to Chris.
func setUpInbox(address string) error {
	c, err := client.New(client.Options{Servers: []string{address}})
	if err != nil {
		return err
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, req := range []struct {
		path string
		body map[string]any
	}{
		{"/v1/agents/chris", map[string]any{"name": "Chris", "languages": []string{"es"}}},
		{"/v1/agents/chris/presence", map[string]any{"status": "available"}},
		{"/v1/agents/uma", map[string]any{"name": "Uma"}},
		{"/v1/teams/sales", map[string]any{"name": "Sales", "members": []any{map[string]any{"agent": "chris"}}}},
		{"/v1/inboxes/sms", map[string]any{"name": "SMS", "assignment": map[string]any{"mode": "rotation", "team": "sales"}}},
	} {
		if _, err := c.Do(ctx, http.MethodPut, req.path, req.body, nil); err != nil {
			return err
		}
	}
	return nil
}

// TestGatewayMethodsOnRealNode calls each method that a gateway uses against a real node.
func TestGatewayMethodsOnRealNode(t *testing.T) {
	c, err := client.New(client.Options{Servers: []string{os.Getenv("RONDO_SERVERS")}, Actor: "connector:sms"})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must := func(o *client.Outcome, err error) *client.Outcome {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	message := client.Message{ID: "G1", From: &client.Sender{Address: "+15550199"}, SentAt: time.Now(), Tags: []string{"vip"}}
	first, again := must(c.ReceiveMessage(ctx, "sms", message)), must(c.ReceiveMessage(ctx, "sms", message))
	if !first.Opened || first.Decision.Kind != "rotation" || first.Conversation.Assignee != "chris" || again.Conversation.ID != first.Conversation.ID {
		t.Errorf("received %+v, and again %+v", first, again)
	}
	id := first.Conversation.ID
	if _, err := c.ClaimConversation(ctx, id, "uma"); client.CodeOf(err) != "already_assigned" || !client.IsConflict(err) {
		t.Errorf("claimed what somebody has: %v", err)
	}
	if _, err := c.AssignConversation(ctx, id, "chris", client.IfMatch(1)); !client.IsConflict(err) {
		t.Errorf("assigned what has changed: %v", err)
	}
	must(c.AssignConversation(ctx, id, "chris"))
	opened := must(c.OpenConversation(ctx, client.Opening{ID: "own-1", Inbox: "sms", From: &client.Sender{Address: "+15550198"}, Attributes: map[string]string{"url": "https://desk.test/1"}}))
	if opened.Conversation.ID != "own-1" || opened.Conversation.Attributes["url"] == "" {
		t.Errorf("opened %+v", opened.Conversation)
	}
	var listed []string
	for conversation, err := range c.Conversations(ctx, url.Values{"assignee": {"chris"}, "status": {"open"}, "limit": {"1"}}) {
		if err != nil {
			t.Fatal(err)
		}
		listed = append(listed, conversation.ID)
	}
	if !slices.Contains(listed, id) || !slices.Contains(listed, "own-1") {
		t.Errorf("listed %v page by page, want %s and own-1 among them", listed, id)
	}
	for _, one := range []string{id, "own-1"} {
		if closed := must(c.CloseConversation(ctx, one)); closed.Conversation.Status != "closed" {
			t.Errorf("closed %+v", closed.Conversation)
		}
	}
	if _, err := c.CloseConversation(ctx, "nobody"); !client.IsNotFound(err) {
		t.Errorf("closed what is not there: %v", err)
	}
	err = c.SetPresence(ctx, "chris", client.Presence{Status: "asleep"})
	var problem *client.Problem
	if !errors.As(err, &problem) || len(problem.Errors) != 1 || problem.Errors[0].Pointer != "/status" {
		t.Errorf("a presence that there is not: %v", err)
	}
	if err := c.SetPresence(ctx, "chris", client.Presence{Status: "available", Reason: "back"}); err != nil {
		t.Error(err)
	}
}

func TestRequirementsAndTransferOnRealNode(t *testing.T) {
	c, err := client.New(client.Options{Servers: []string{os.Getenv("RONDO_SERVERS")}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	tax := client.SkillNeed{Skill: "tax", Level: 3, Relax: []client.RelaxStep{{AfterSeconds: 600, Level: 1}}}
	requires := &client.Requirement{Region: "eu", Skill: "law", Skills: []client.SkillNeed{tax}, Not: []string{"uma"}}
	opening := client.Opening{Inbox: "sms", From: &client.Sender{Address: "+15550197"}, Requires: requires}
	opened, err := c.OpenConversation(t.Context(), opening)
	if err != nil || !strings.HasPrefix(opened.Reason, "Queued in team sales: no member") || !strings.Contains(opened.Reason, "tax>=3") {
		t.Fatalf("opened %+v: %v", opened, err)
	}
	if _, err := c.Do(t.Context(), "PUT", "/v1/teams/experts", map[string]string{"name": "Experts"}, nil); err != nil {
		t.Fatal(err)
	}
	moved, err := c.TransferConversation(t.Context(), opened.Conversation.ID, "experts")
	if err != nil || moved.Conversation.Team != "experts" {
		t.Errorf("transferred %+v: %v", moved, err)
	}
}

// TestManualShowsTheExample checks that the code in the manual is the example that the tests run.
func TestManualShowsTheExample(t *testing.T) {
	source, err := os.ReadFile("example_test.go")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../manual/api.md")
	if err != nil {
		t.Fatal(err)
	}
	_, example, found := strings.Cut(string(source), "func hello(")
	example, _, _ = strings.Cut(example, "\n}\n")
	example = "func hello(" + example + "\n}"
	if !found || !strings.Contains(string(page), "```go\n"+example+"\n```") {
		t.Errorf("api.md shows another example than example_test.go:\n%s", example)
	}
}
