package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

// exerciseOutboundMessages adds a notifier, opts an agent in, and claims a reply as only nodes do.
func exerciseOutboundMessages(t *testing.T, servers []*testServer, status int) {
	t.Helper()
	n := servers[0]
	chosen := n.requestWithRetry(t, http.MethodPut, "/v1/agents/news/preferences", `{"notifications":{"offered":{"slack":true}}}`)
	created := n.requestWithRetry(t, http.MethodPut, "/v1/connectors/newsslack", `{"name":"News","kind":"slack"}`)
	if status != http.StatusOK {
		chosen.want(t, status, upgradeUnfinishedProblem)
		created.want(t, status, upgradeUnfinishedProblem)
		return
	}
	chosen.want(t, status, `{"agent":"news"}`)
	created.want(t, http.StatusCreated, `{"id":"newsslack"}`)
	proposeAsNode(t, servers, fsm.ClaimReply{Conversation: "news", Message: 1, Do: fsm.DropReply})
	n.requestWithRetry(t, http.MethodDelete, "/v1/connectors/newsslack", "").want(t, status, `{"id":"newsslack"}`)
}
