package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestBatchSurvivesLeaderFailover kills the leader twice during a long batch. Each line must get its
// response, in order, and none may be applied twice or skipped.
func TestBatchSurvivesLeaderFailover(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	var servers []string
	for _, n := range c.nodes {
		servers = append(servers, n.url)
	}
	caller, err := client.New(client.Options{Servers: servers})
	if err != nil {
		t.Fatal(err)
	}
	defer caller.Close()
	c.nodeAt(0).requestWithRetry(t, http.MethodPut, "/v1/inboxes/batch", `{"name":"Batch"}`).want(t, http.StatusCreated, `{}`)
	const all = 1500
	sent := func(yield func(client.Write) bool) {
		for i := range all {
			// The conversation has no id, so a request that is applied twice creates a duplicate.
			body := map[string]any{"inbox": "batch", "direction": "inbound", "from": map[string]string{"address": fmt.Sprint("batch-", i)}}
			if !yield(client.Write{Method: http.MethodPost, Path: "/v1/conversations", Body: body}) {
				return
			}
		}
	}
	var opened []string
	seen := 0
	for result, err := range caller.Batch(t.Context(), sent) {
		if err != nil {
			t.Fatal(err)
		}
		var response struct{ Conversation struct{ ID string } }
		if err := json.Unmarshal(result.Body, &response); err != nil {
			t.Fatal(err)
		}
		if seen++; result.Line != seen || result.Status != http.StatusCreated {
			t.Fatalf("answer %d is about line %d: %d %s", seen, result.Line, result.Status, result.Body)
		}
		opened = append(opened, response.Conversation.ID)
		if seen == all/6 || seen == all/2 {
			t.Logf("killed the leader, %s, behind line %d", c.killLeader(t), seen)
		}
	}
	at := 0
	for event, err := range caller.Events(t.Context(), "0", client.Only(url.Values{"inbox": {"batch"}, "types": {"conversation.opened"}})) {
		if err != nil || event.Data.Conversation != opened[at] {
			t.Fatalf("conversation %d is %s, and line %d has opened %s: %v", at+1, event.Data.Conversation, at+1, opened[at], err)
		}
		if at++; at == all {
			break
		}
	}
	for _, n := range c.nodes {
		ids := fieldOfEach(n.listAll(t, "/v1/conversations?inbox=batch"), "id")
		if seen != all || len(ids) != all {
			t.Errorf("%d lines have an answer, and %s has %d conversations, want %d", seen, n.id, len(ids), all)
		}
	}
}
