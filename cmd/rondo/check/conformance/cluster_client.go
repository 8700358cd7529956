package conformance

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"sync"
	"sync/atomic"

	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// runnerActor is the actor for requests that a case does not attribute to a person.
const runnerActor = "system:conformance"

// maxPages bounds how many pages of a list are read.
const maxPages = 1000

// clusterClient sends requests to a cluster, rotating through its nodes. It is safe for concurrent use.
type clusterClient struct {
	servers []string
	next    atomic.Int64

	mu      sync.Mutex
	clients map[string]*client.Client // by actor
}

func newClusterClient(servers []string) (*clusterClient, error) {
	c := &clusterClient{servers: servers, clients: map[string]*client.Client{}}
	_, err := c.clientFor(runnerActor)
	return c, err
}

// clientFor returns a client for actor that starts at the next node.
func (c *clusterClient) clientFor(actor string) (*client.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	known, ok := c.clients[actor]
	if !ok {
		var err error
		if known, err = credentials.New(client.Options{Servers: c.servers, Actor: actor}); err != nil {
			return nil, err
		}
		c.clients[actor] = known
	}
	return known.StartAt(int(c.next.Add(1))), nil
}

func (c *clusterClient) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, known := range c.clients {
		known.Close()
	}
}

// do sends one request.
func (c *clusterClient) do(ctx context.Context, actor, method, path string, body any, options ...client.CallOption) (jsonObject, *client.Meta, error) {
	caller, err := c.clientFor(actor)
	if err != nil {
		return nil, &client.Meta{}, err
	}
	var out jsonObject
	meta, err := caller.Do(ctx, method, path, body, &out, options...)
	return out, meta, err
}

// get sends a GET request to the next node.
func (c *clusterClient) get(ctx context.Context, path string) (jsonObject, error) {
	out, _, err := c.do(ctx, runnerActor, http.MethodGet, path, nil)
	return out, err
}

// listAll fetches every page of a list.
func (c *clusterClient) listAll(ctx context.Context, path string, query url.Values) ([]jsonObject, error) {
	var items []jsonObject
	if query == nil {
		query = url.Values{}
	}
	query.Set("limit", "200")
	for range maxPages {
		page, err := c.get(ctx, path+"?"+query.Encode())
		if err != nil {
			return nil, err
		}
		items = append(items, page.objectsAt("items")...)
		token := page.stringAt("next_page_token")
		if token == "" {
			return items, nil
		}
		query.Set("page_token", token)
	}
	return nil, fmt.Errorf("%s has more than %d pages", path, maxPages)
}

func (c *clusterClient) decisionsOf(ctx context.Context, conversation string) ([]jsonObject, error) {
	return c.listAll(ctx, "/v1/conversations/"+url.PathEscape(conversation)+"/decisions", nil)
}

// sendWrite sends a write request. A rejection is stored, and the next step must expect it.
func (w *caseState) sendWrite(ctx context.Context, actor, method, path string, body any, options ...client.CallOption) (jsonObject, *client.Meta, error) {
	out, meta, err := w.clusterClient.do(ctx, actor, method, path, body, options...)
	w.last = writeResponse{body: out, status: meta.Status, replayed: meta.Replayed}
	if rejection, ok := errors.AsType[*client.Problem](err); ok {
		w.last.rejection = rejection
		return nil, meta, nil
	}
	return out, meta, err
}

// put creates or replaces a resource and remembers the request body.
func (w *caseState) put(ctx context.Context, path string, body jsonObject) error {
	_, meta, err := w.sendWrite(ctx, runnerActor, http.MethodPut, path, body)
	if err != nil || w.last.rejection != nil {
		return err
	}
	w.bodies[path] = body
	if meta.Status == http.StatusCreated {
		w.created = append(w.created, path)
	}
	return nil
}
