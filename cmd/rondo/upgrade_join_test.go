package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// admitAMachine creates, uses and revokes a join token. These nodes have no CA, so the first two
// commands are proposed as a node would.
func admitAMachine(t *testing.T, hosts []*host, status int) {
	t.Helper()
	const path = "/v1/cluster/join-tokens/news"
	if status != http.StatusOK {
		hosts[0].do(t, http.MethodDelete, path, "").want(t, status, tooEarly)
		return
	}
	hash := store.SecretHash{1}
	proposeAsNode(t, hosts, fsm.CreateJoinToken{ID: "news", NewSecret: fsm.NewSecret{Minted: hash}}, fsm.UseJoinToken{Node: "news", Hash: hash})
	hosts[0].do(t, http.MethodDelete, path, "").want(t, status, `{"id":"news"}`)
}
