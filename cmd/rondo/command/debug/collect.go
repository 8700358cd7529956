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

// A bundleFile is one file of the bundle.
type bundleFile struct {
	name string
	data []byte
}

// An endpoint is a path to fetch and the file to store it in.
type endpoint struct {
	path, name, description string
	anyStatus               bool // store the response even if its status is an error
}

// clusterEndpoints are the cluster-wide pages, fetched from any one node.
var clusterEndpoints = []endpoint{
	{path: "/v1/cluster", name: "cluster.json", description: "cluster status from one node: leader and upgrade progress"},
	{path: "/v1/cluster/health", name: "health.json", description: "health of each node, with problems and suggested fixes"},
}

// nodeEndpoints returns the pages to fetch from every node.
func nodeEndpoints(seconds int) []endpoint {
	return []endpoint{
		{path: "/v1/node/settings", name: "settings.json", description: "effective settings; secrets are shown as ***"},
		{path: "/readyz?verbose", name: "ready.txt", description: "readiness checks", anyStatus: true},
		{path: "/metrics", name: "metrics.txt", description: "metrics in Prometheus format"},
		{path: "/v1/node/log", name: "log.txt", description: "recent log lines"},
		{path: "/v1/node/profiles/goroutine", name: "goroutine.txt", description: "goroutine stacks"},
		{path: "/v1/node/profiles/heap", name: "heap.pprof", description: "heap profile: go tool pprof heap.pprof"},
		{path: fmt.Sprintf("/v1/node/profiles/cpu?seconds=%d", seconds), name: "cpu.pprof", description: "CPU profile: go tool pprof cpu.pprof"},
	}
}

// A bundle holds the collected files. add and fail are safe for concurrent use.
type bundle struct {
	mu        sync.Mutex
	files     []bundleFile
	failures  []string
	endpoints []endpoint // fetched from each node
}

func (b *bundle) addFile(name string, data []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.files = append(b.files, bundleFile{name, data})
}

func (b *bundle) addFailure(format string, args ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.failures = append(b.failures, fmt.Sprintf(format, args...))
	slices.Sort(b.failures)
}

func (b *bundle) sortedFiles() []bundleFile {
	slices.SortFunc(b.files, func(a, b bundleFile) int { return cmp.Compare(a.name, b.name) })
	return b.files
}

// A nodeAddress is a node's id and URL.
type nodeAddress struct{ id, url string }

// collectBundle queries all nodes concurrently. Failures of individual nodes are recorded in the
// bundle, and are an error only if no file was collected.
func collectBundle(ctx context.Context, o *cli.Options, seconds int, progress io.Writer) (*bundle, error) {
	b := &bundle{endpoints: nodeEndpoints(seconds)}
	nodes, err := listNodeAddresses(ctx, o)
	if err != nil {
		fmt.Fprintf(progress, "cannot list the cluster's nodes, so only the specified servers are queried: %v\n", err)
		b.addFailure("cannot list the cluster's nodes: %v", err)
	}
	visitor, err := cli.NewNodeFetcher(o.Addresses())
	if err != nil {
		return nil, err
	}
	fmt.Fprintf(progress, "collecting from %s; this takes %s\n", cli.FormatCount(len(nodes), "node"), cli.FormatCount(seconds, "second"))
	for _, p := range clusterEndpoints {
		for i, n := range nodes {
			if status, data, err := visitor.Get(ctx, n.url+p.path); err == nil && status == http.StatusOK {
				b.addFile(p.name, data)
				break
			} else if i == len(nodes)-1 {
				b.addFailure("%s: no node responded", p.name)
			}
		}
	}
	var requests sync.WaitGroup
	for _, n := range nodes {
		requests.Go(func() {
			added := b.collectFromNode(ctx, visitor, n)
			fmt.Fprintf(progress, "%s (%s): %d of %d files\n", n.id, n.url, added, len(b.endpoints))
		})
	}
	requests.Wait()
	if len(b.files) == 0 {
		return nil, fmt.Errorf("no data was collected, so no file was written:\n%s", strings.Join(b.failures, "\n"))
	}
	return b, nil
}

// collectFromNode fetches one node's pages and returns the number of files added.
func (b *bundle) collectFromNode(ctx context.Context, visitor cli.NodeFetcher, n nodeAddress) (added int) {
	for _, p := range b.endpoints {
		status, data, err := visitor.Get(ctx, n.url+p.path)
		switch {
		case err != nil:
			b.addFailure("%s is unreachable at %s: %v", n.id, n.url, err)
			return added
		case status != http.StatusOK && !p.anyStatus:
			b.addFailure("%s did not return %s: status %d %s", n.id, p.name, status, strings.TrimSpace(string(data[:min(len(data), 500)])))
			continue
		}
		b.addFile(n.id+"/"+p.name, data)
		added++
	}
	return added
}

// listNodeAddresses returns the cluster's nodes, or the configured servers if the nodes cannot be listed.
func listNodeAddresses(ctx context.Context, o *cli.Options) (list []nodeAddress, err error) {
	err = o.WithClient(ctx, func(ctx context.Context, api *client.Client) error {
		nodes, err := o.Nodes(ctx, api)
		for _, n := range nodes {
			n.Client.Close()
			list = append(list, nodeAddress{n.ID, n.URL})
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
			list = append(list, nodeAddress{unsafeFileNameChars.ReplaceAllString(u.Host, "_"), strings.TrimRight(address, "/")})
		}
	}
	return list, err
}

// unsafeFileNameChars matches characters that are unsafe in file names.
var unsafeFileNameChars = regexp.MustCompile(`[^A-Za-z0-9.-]+`)
