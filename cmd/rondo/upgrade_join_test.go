package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// exerciseJoinTokens creates, uses and revokes a join token. These nodes have no CA, so the first two
// commands are proposed as a node would.
func exerciseJoinTokens(t *testing.T, servers []*testServer, status int) {
	t.Helper()
	const path = "/v1/cluster/join-tokens/news"
	if status != http.StatusOK {
		servers[0].requestWithRetry(t, http.MethodDelete, path, "").want(t, status, upgradeUnfinishedProblem)
		return
	}
	hash := store.SecretHash{1}
	proposeAsNode(t, servers, fsm.CreateJoinToken{ID: "news", NewSecret: fsm.NewSecret{Minted: hash}}, fsm.UseJoinToken{Node: "news", Hash: hash})
	servers[0].requestWithRetry(t, http.MethodDelete, path, "").want(t, status, `{"id":"news"}`)
}
