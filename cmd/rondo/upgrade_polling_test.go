package main

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// storeAPollCursor stores a polling cursor, which only nodes propose.
func storeAPollCursor(t *testing.T, hosts []*host, status int) {
	t.Helper()
	if status != http.StatusOK {
		return
	}
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	n.do(t, http.MethodPut, "/v1/connectors/newspoll", `{"name":"News","kind":"telegram","inbox":"news"}`).want(t, http.StatusCreated, `{"id":"newspoll"}`)
	proposeAsNode(t, hosts, fsm.PutPollCursor{Connector: "newspoll", Stream: "inbox", Position: "1"})
	n.do(t, http.MethodDelete, "/v1/connectors/newspoll", "").want(t, status, `{"id":"newspoll"}`)
}

// handleFailedItem makes a connector's item fail, retries and dismisses it, and rotates a secret.
func handleFailedItem(t *testing.T, hosts []*host, status int) {
	t.Helper()
	if status != http.StatusOK {
		return
	}
	n := hosts[0]
	n.do(t, http.MethodPut, "/v1/inboxes/news", `{"name":"News"}`)
	proposeAsNode(t, hosts,
		fsm.PutConnector{ID: "newsmail", Name: "News", Kind: fsm.IMAPKind, Inbox: "news", Sealed: []fsm.NamedSealed{{Name: "refresh_token", Sealed: store.Sealed{1}}}},
		fsm.RotateConnectorSecret{Connector: "newsmail", Name: "refresh_token", Old: store.Sealed{1}, New: store.Sealed{2}},
		fsm.NoteFailedItem{Connector: "newsmail", Item: "email:1", Reason: "server_error"})
	n.do(t, http.MethodPost, "/v1/connectors/newsmail/retry", `{}`).want(t, status, `{}`)
	n.do(t, http.MethodPost, "/v1/connectors/newsmail/dismiss", `{}`).want(t, status, `{}`)
	n.do(t, http.MethodDelete, "/v1/connectors/newsmail", "").want(t, status, `{"id":"newsmail"}`)
}

// allowPublicHost stores the list of public hosts. It is empty, because an upgraded cluster accepts
// no host until admin_hosts is on.
func allowPublicHost(t *testing.T, hosts []*host, status int) {
	t.Helper()
	put := hosts[0].do(t, http.MethodPut, "/v1/cluster/hosts", `{"allowed":[]}`)
	if status != http.StatusOK {
		put.want(t, status, tooEarly)
		return
	}
	put.want(t, okOrCreated(put), `{"allowed":[]}`)
}
