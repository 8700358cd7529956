package httpapi

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"runtime/pprof"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// An Insight provides a node's diagnostics. It must be safe for concurrent use.
type Insight interface {
	// Settings returns the effective settings, with secrets masked.
	Settings() []NodeSetting

	// LastLines returns the tail of the log.
	LastLines() []byte
}

// A NodeSetting is one setting in a node's configuration.
type NodeSetting struct {
	Key   string `json:"key"`   // The key, as in the configuration file.
	Value string `json:"value"` // The value, in environment variable syntax. Secrets appear as `***`.
}

const (
	profilePath       = "/v1/node/profiles/{profile}"
	profileSeconds    = 5
	maxProfileSeconds = 30
)

// profiles lists the available pprof profiles.
var profiles = []string{"cpu", "heap", "goroutine"}

var diagnosticRoutes = []route{
	{kindOperator, "GET", "/v1/node/settings", "cluster.debug", nil, listAction[NodeSetting](getNodeSettings), routeDoc{
		id: "getNodeSettings", summary: "List this node's settings", tag: "cluster",
		description: "Returns the responding node's effective settings on a single page. Secrets are masked.",
	}},
	{kindOperator, "GET", "/v1/node/log", "cluster.debug", nil, readAction[string](getNodeLog), routeDoc{
		id: "getNodeLog", summary: "Get this node's recent log", tag: "cluster",
		description: "Returns the last 256 KiB that the responding node logged since it started. Email addresses, phone numbers, " +
			"tokens, and IP addresses other than those of nodes are masked.",
	}},
	{kindOperator, "GET", profilePath, "cluster.debug", []string{"seconds"}, readAction[profileFile](getNodeProfile), routeDoc{
		id: "getNodeProfile", summary: "Get a profile of this node", tag: "cluster",
		description: "Returns a profile for `go tool pprof`. A `cpu` profile runs for `seconds`, and only one can run at a time.",
	}},
}

// A profileFile is a response for go tool pprof.
type profileFile struct{}

// requireInsight returns the node's Insight, or a problem if it has none.
func requireInsight(a *api) (Insight, error) {
	if operatorStateOf(a).Insight == nil {
		return nil, newProblem(http.StatusNotFound, "no_insight", "Not available", "this node was started without diagnostics")
	}
	return operatorStateOf(a).Insight, nil
}

func getNodeSettings(a *api, _ *request) (response, error) {
	in, err := requireInsight(a)
	if err != nil {
		return response{}, err
	}
	list := listView{Items: []any{}}
	for _, s := range in.Settings() {
		list.Items = append(list.Items, s)
	}
	return response{status: http.StatusOK, body: list}, nil
}

func getNodeLog(a *api, _ *request) (response, error) {
	in, err := requireInsight(a)
	if err != nil {
		return response{}, err
	}
	return response{status: http.StatusOK, body: string(maskPersonalData(in.LastLines(), nodeIPAddresses(a.cluster.View(0))))}, nil
}

func getNodeProfile(a *api, c *request) (response, error) {
	name := c.path["profile"]
	seconds, err := c.query.number("seconds", 1, maxProfileSeconds, profileSeconds)
	if err != nil {
		return response{}, err
	}
	if _, given := c.query["seconds"]; given && name != "cpu" {
		return response{}, validationProblem(queryError("seconds", "unexpected", "applies only to the cpu profile; omit it for other profiles"))
	}
	var made bytes.Buffer
	switch name {
	case "cpu":
		c.freshness.wait = time.Duration(seconds) * time.Second // requested time does not make the request slow
		err = profileCPU(c, &made)
	case "heap":
		err = pprof.Lookup(name).WriteTo(&made, 0)
	case "goroutine":
		err = pprof.Lookup(name).WriteTo(&made, 1) // text format, which pprof also reads
	default:
		return response{}, newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title, fmt.Sprintf("there is no profile %q; valid profiles are %v", truncateInput(name), profiles))
	}
	if err != nil {
		return response{}, err
	}
	return response{status: http.StatusOK, body: rawBody{"application/octet-stream", made.String()}}, nil
}

// profileCPU profiles this process for the requested time, or until the client disconnects.
func profileCPU(c *request, made *bytes.Buffer) error {
	if err := pprof.StartCPUProfile(made); err != nil { // only one can run per process
		p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy), "a CPU profile is already running on this node; retry when it has finished")
		p.retryAfter = profileSeconds * time.Second
		return p
	}
	defer pprof.StopCPUProfile()
	timer := time.NewTimer(c.freshness.wait)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-c.httpRequest.Context().Done():
	}
	return nil
}

var (
	secretPattern    = regexp.MustCompile(`(rondo_|whsec_)[A-Za-z0-9+/=_-]+`)
	emailPattern     = regexp.MustCompile(`[^\s"'=<>(),;:]+@[^\s"'<>(),;]+`)
	moduleVersion    = regexp.MustCompile(`@v[0-9]+\.[0-9]+\.[0-9]+`) // in stack traces
	phonePattern     = regexp.MustCompile(`\+[0-9][0-9 ()/-]{5,}[0-9]`)
	ipAddressPattern = regexp.MustCompile(`\b[0-9]{1,3}(\.[0-9]{1,3}){3}\b|\[?[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}\]?`)
)

// maskText replaces possible personal data.
const maskText = "(hidden)"

// maskPersonalData masks possible personal data in log text. Rondo should log none, but libraries
// write to the log too. machines lists the IP addresses to keep.
func maskPersonalData(text []byte, machines map[netip.Addr]bool) []byte {
	for _, words := range []*regexp.Regexp{secretPattern, emailPattern, phonePattern} {
		text = words.ReplaceAllFunc(text, func(word []byte) []byte {
			if moduleVersion.Match(word) {
				return word
			}
			return []byte(maskText)
		})
	}
	return ipAddressPattern.ReplaceAllFunc(text, func(word []byte) []byte {
		address, err := netip.ParseAddr(string(bytes.Trim(word, "[]")))
		if err != nil || address.IsLoopback() || address.IsUnspecified() || machines[address.Unmap()] {
			return word // also covers a time of day
		}
		return []byte(maskText)
	})
}

// nodeIPAddresses returns the nodes' IP addresses.
func nodeIPAddresses(v *store.State) map[netip.Addr]bool {
	known := map[netip.Addr]bool{}
	for node := range v.Nodes.All() {
		for _, at := range []string{node.HTTP, node.Cluster} {
			if address, err := netip.ParseAddrPort(cmp.Or(at, "-")); err == nil {
				known[address.Addr().Unmap()] = true
			}
		}
	}
	return known
}
