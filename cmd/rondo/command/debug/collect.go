package debug

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi/client"
)

// A file is one file of the bundle.
type file struct {
	name string
	data []byte
}

// A page is an endpoint to fetch and the file to store it in.
type page struct {
	path, name, about string
	anyStatus         bool // store the response even if its status is an error
}

// ofCluster are the cluster-wide pages, fetched from any one node.
var ofCluster = []page{
	{path: "/v1/cluster", name: "cluster.json", about: "cluster status from one node: leader and upgrade progress"},
	{path: "/v1/cluster/health", name: "health.json", about: "health of each node, with problems and suggested fixes"},
}

// ofNode returns the pages to fetch from every node.
func ofNode(seconds int) []page {
	return []page{
		{path: "/v1/node/settings", name: "settings.json", about: "effective settings; secrets are shown as ***"},
		{path: "/readyz?verbose", name: "ready.txt", about: "readiness checks", anyStatus: true},
		{path: "/metrics", name: "metrics.txt", about: "metrics in Prometheus format"},
		{path: "/v1/node/log", name: "log.txt", about: "recent log lines"},
		{path: "/v1/node/profiles/goroutine", name: "goroutine.txt", about: "goroutine stacks"},
		{path: "/v1/node/profiles/heap", name: "heap.pprof", about: "heap profile: go tool pprof heap.pprof"},
		{path: fmt.Sprintf("/v1/node/profiles/cpu?seconds=%d", seconds), name: "cpu.pprof", about: "CPU profile: go tool pprof cpu.pprof"},
	}
}

// A bundle holds the collected files. add and fail are safe for concurrent use.
type bundle struct {
	mu       sync.Mutex
	files    []file
	failures []string
	pages    []page // fetched from each node
}

func (b *bundle) add(name string, data []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.files = append(b.files, file{name, data})
}

func (b *bundle) fail(format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failures = append(b.failures, fmt.Sprintf(format, args...))
	slices.Sort(b.failures)
}

func (b *bundle) sorted() []file {
	slices.SortFunc(b.files, func(a, b file) int { return cmp.Compare(a.name, b.name) })
	return b.files
}

// A place is a node's id and URL.
type place struct{ id, url string }

// collect queries all nodes concurrently. Failures of individual nodes are recorded in the
// bundle, and are an error only if no file was collected.
func collect(ctx context.Context, o *cli.Options, seconds int, progress io.Writer) (*bundle, error) {
	b := &bundle{pages: ofNode(seconds)}
	nodes, err := places(ctx, o)
	if err != nil {
		fmt.Fprintf(progress, "cannot list the cluster's nodes, so only the specified servers are queried: %v\n", err)
		b.fail("cannot list the cluster's nodes: %v", err)
	}
	visitor, err := cli.NewVisitor(o.Addresses())
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(progress, "collecting from %s; this takes %s\n", cli.Count(len(nodes), "node"), cli.Count(seconds, "second"))
	for _, p := range ofCluster {
		for i, n := range nodes {
			if status, data, err := visitor.Get(ctx, n.url+p.path); err == nil && status == http.StatusOK {
				b.add(p.name, data)
				break
			} else if i == len(nodes)-1 {
				b.fail("%s: no node responded", p.name)
			}
		}
	}
	var asking sync.WaitGroup
	for _, n := range nodes {
		asking.Go(func() {
			told := b.ask(ctx, visitor, n)
			fmt.Fprintf(progress, "%s (%s): %d of %d files\n", n.id, n.url, told, len(b.pages))
		})
	}
	asking.Wait()
	if len(b.files) == 0 {
		return nil, fmt.Errorf("no data was collected, so no file was written:\n%s", strings.Join(b.failures, "\n"))
	}
	return b, nil
}

// ask fetches one node's pages and returns the number of files added.
func (b *bundle) ask(ctx context.Context, visitor cli.Visitor, n place) (told int) {
	for _, p := range b.pages {
		status, data, err := visitor.Get(ctx, n.url+p.path)
		switch {
		case err != nil:
			b.fail("%s is unreachable at %s: %v", n.id, n.url, err)
			return told
		case status != http.StatusOK && !p.anyStatus:
			b.fail("%s did not return %s: status %d %s", n.id, p.name, status, strings.TrimSpace(string(data[:min(len(data), 500)])))
			continue
		}
		b.add(n.id+"/"+p.name, data)
		told++
	}
	return told
}

// places returns the cluster's nodes, or the configured servers if the nodes cannot be listed.
func places(ctx context.Context, o *cli.Options) (list []place, err error) {
	err = o.Call(ctx, func(ctx context.Context, api *client.Client) error {
		nodes, err := o.Nodes(ctx, api)
		for _, n := range nodes {
			n.Call.Close()
			list = append(list, place{n.ID, n.URL})
		}
		return err
	})
	if len(list) > 0 {
		return list, nil
	}
	for _, address := range o.Addresses() {
		if !strings.Contains(address, "://") {
			address = "http://" + address
		}
		if u, errParse := url.Parse(address); errParse == nil {
			list = append(list, place{unfit.ReplaceAllString(u.Host, "_"), strings.TrimRight(address, "/")})
		}
	}
	return list, err
}

// unfit matches characters that are unsafe in file names.
var unfit = regexp.MustCompile(`[^A-Za-z0-9.-]+`)
