package drill

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

// An endpoint is an address that receives a share of the load.
type endpoint struct {
	name, url string
	member    bool // if false, it may be a load balancer
}

type member struct{ ID, HTTP string }

// chooseEndpoints returns every member if given names one, and the other given addresses unless they are mere defaults.
func chooseEndpoints(given []string, areDefaults bool, members []member) []endpoint {
	var nodes, others []endpoint
	for _, server := range given {
		_, address, _ := strings.Cut(server, "://")
		if !slices.ContainsFunc(members, func(m member) bool { return m.HTTP == address }) {
			others = append(others, endpoint{name: address, url: server})
			continue
		}
		nodes = memberEndpoints(server, members)
	}
	if areDefaults && len(nodes) > 0 {
		return nodes
	}
	return append(nodes, others...)
}

// memberEndpoints returns the members that have an address, with the scheme of sampleURL.
func memberEndpoints(sampleURL string, members []member) (nodes []endpoint) {
	scheme, _, _ := strings.Cut(sampleURL, "://")
	for _, m := range members {
		node := endpoint{m.ID, scheme + "://" + m.HTTP, true}
		if m.HTTP != "" && !hasURL(nodes, node.url) {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func hasURL(endpoints []endpoint, url string) bool {
	return slices.ContainsFunc(endpoints, func(e endpoint) bool { return e.url == url })
}

func endpointNames(endpoints []endpoint) (names []string) {
	for _, e := range endpoints {
		names = append(names, e.name)
	}
	return names
}

// connect sets d.api to the given addresses, with the user's credentials.
func (d *drill) connect() error {
	api, err := credentials.New(client.Options{Servers: d.Addresses(), Lonely: cli.ConnectTimeout})
	if err == nil {
		d.api = api
	}
	return err
}

// connectToEndpoints sets d.api to the endpoints, and rejects one that serves another cluster.
func (d *drill) connectToEndpoints(ctx context.Context, token string) error {
	d.credentials = workload.Credentials{Token: token, Proxy: http.DefaultClient.Transport}
	if transport, ok := http.DefaultTransport.(*http.Transport); ok && transport.TLSClientConfig != nil { // see cli.AddTLSFlags
		d.credentials.TLS = transport.TLSClientConfig.Clone()
		d.credentials.TLS.NextProtos = nil
	}
	for _, e := range d.endpoints.current() {
		d.recorder.proxied = d.recorder.proxied || !e.member
		status, err := d.readClusterStatus(ctx, e)
		switch {
		case err != nil:
			d.logf("WARNING: %s does not serve the drill yet: %v", e.name, err)
		case status.ID != "" && status.ID != d.recorder.currentCluster():
			return fmt.Errorf("%s belongs to another cluster; pass only addresses of one cluster to --server", e.name)
		}
	}
	return d.useCurrentEndpoints()
}

// useCurrentEndpoints sets d.api to the current endpoints, in order.
func (d *drill) useCurrentEndpoints() error {
	api, err := d.newClient(d.config.Actor("set-up"), d.endpoints.current()...)
	if err == nil {
		d.api = api
	}
	return err
}

func (d *drill) newClient(actor string, endpoints ...endpoint) (*client.Client, error) {
	o := client.Options{Actor: actor, Token: d.credentials.Token, Transport: d.credentials.Proxy}
	for _, e := range endpoints {
		o.Servers = append(o.Servers, e.url)
	}
	return client.New(o)
}

// sendTo sends a request that is not part of the history to one endpoint.
func (d *drill) sendTo(
	ctx context.Context, e endpoint, method, path string, body, out any, options ...client.CallOption,
) (*client.Meta, error) {
	api, err := d.clientFor(e)
	if err != nil {
		return nil, err
	}
	return api.DoOn(ctx, 0, method, path, body, out, options...)
}

func (d *drill) clientFor(e endpoint) (api *client.Client, err error) {
	d.clientsMu.Lock()
	defer d.clientsMu.Unlock()
	if d.clients[e] == nil {
		d.clients[e], err = d.newClient(d.config.Actor("set-up"), e)
	}
	return d.clients[e], err
}

// send sends a request that is not part of the history, with retries.
func (d *drill) send(ctx context.Context, method, path string, body, out any) error {
	ctx, cancel := context.WithTimeout(ctx, d.Timeout)
	defer cancel()
	_, err := d.api.Do(ctx, method, path, body, out)
	return err
}

type getFunc func(ctx context.Context, path string, out any) error

func (d *drill) get(ctx context.Context, path string, out any) error {
	return d.send(ctx, http.MethodGet, path, nil, out)
}

// listAll reads every page of a list. path must have a query.
func listAll[T any](ctx context.Context, get getFunc, path string) (items []T, err error) {
	for next := path; ; {
		var page struct {
			Items []T
			Token string `json:"next_page_token"`
		}
		if err := get(ctx, next, &page); err != nil {
			return nil, err
		}
		items = append(items, page.Items...)
		if page.Token == "" {
			return items, nil
		}
		next = path + "&page_token=" + url.QueryEscape(page.Token)
	}
}
