package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/rondohq/rondo/httpapi/client"
)

// In a cluster that has just formed, a member's address can still be missing.
func TestNodesWaitsForAddresses(t *testing.T) {
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		second := "null"
		if requests.Add(1) > 1 {
			second = `"127.0.0.1:2"`
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"items":[{"id":"n1","http":"127.0.0.1:1"},{"id":"n2","http":%s}]}`, second)
	}))
	defer server.Close()
	api, err := client.New(client.Options{Servers: []string{server.URL}})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	nodes, err := New(nil).Nodes(t.Context(), api)
	for _, n := range nodes {
		n.Client.Close()
	}
	if err != nil || len(nodes) != 2 || nodes[1].URL != "http://127.0.0.1:2" {
		t.Errorf("got %+v, %v", nodes, err)
	}
}
