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

var insightRoutes = []route{
	{operates, "GET", "/v1/node/settings", "cluster.debug", nil, lists[NodeSetting](getNodeSettings), doc{
		id: "getNodeSettings", summary: "List this node's settings", tag: "cluster",
		about: "Returns the responding node's effective settings on a single page. Secrets are masked.",
	}},
	{operates, "GET", "/v1/node/log", "cluster.debug", nil, shows[string](getNodeLog), doc{
		id: "getNodeLog", summary: "Get this node's recent log", tag: "cluster",
		about: "Returns the last 256 KiB that the responding node logged since it started. Email addresses, phone numbers, " +
			"tokens, and IP addresses other than those of nodes are masked.",
	}},
	{operates, "GET", profilePath, "cluster.debug", []string{"seconds"}, shows[profileFile](getNodeProfile), doc{
		id: "getNodeProfile", summary: "Get a profile of this node", tag: "cluster",
		about: "Returns a profile for `go tool pprof`. A `cpu` profile runs for `seconds`, and only one can run at a time.",
	}},
}

// A profileFile is a response for go tool pprof.
type profileFile struct{}

// insightOf returns the node's Insight, or a problem if it has none.
func insightOf(a *api) (Insight, error) {
	if a.insight == nil {
		return nil, newProblem(http.StatusNotFound, "no_insight", "Not available", "this node was started without diagnostics")
	}
	return a.insight, nil
}

func getNodeSettings(a *api, _ *call) (answer, error) {
	in, err := insightOf(a)
	if err != nil {
		return answer{}, err
	}
	list := listView{Items: []any{}}
	for _, s := range in.Settings() {
		list.Items = append(list.Items, s)
	}
	return answer{status: http.StatusOK, body: list}, nil
}

func getNodeLog(a *api, _ *call) (answer, error) {
	in, err := insightOf(a)
	if err != nil {
		return answer{}, err
	}
	return answer{status: http.StatusOK, body: string(withoutPeople(in.LastLines(), machinesOf(a.cluster.View(0))))}, nil
}

func getNodeProfile(a *api, c *call) (answer, error) {
	name := c.path["profile"]
	seconds, err := c.query.number("seconds", 1, maxProfileSeconds, profileSeconds)
	if err != nil {
		return answer{}, err
	}
	if _, given := c.query["seconds"]; given && name != "cpu" {
		return answer{}, invalid(inQuery("seconds", "unexpected", "applies only to the cpu profile; omit it for other profiles"))
	}
	var made bytes.Buffer
	switch name {
	case "cpu":
		c.fresh.wait = time.Duration(seconds) * time.Second // requested time does not make the request slow
		err = profileCPU(c, &made)
	case "heap":
		err = pprof.Lookup(name).WriteTo(&made, 0)
	case "goroutine":
		err = pprof.Lookup(name).WriteTo(&made, 1) // text format, which pprof also reads
	default:
		return answer{}, newProblem(http.StatusNotFound, string(store.NotFound), refusals[store.NotFound].title, fmt.Sprintf("there is no profile %q; valid profiles are %v", clip(name), profiles))
	}
	if err != nil {
		return answer{}, err
	}
	return answer{status: http.StatusOK, body: document{"application/octet-stream", made.String()}}, nil
}

// profileCPU profiles this process for the requested time, or until the client disconnects.
func profileCPU(c *call, made *bytes.Buffer) error {
	if err := pprof.StartCPUProfile(made); err != nil { // only one can run per process
		p := newProblem(http.StatusTooManyRequests, codeTooBusy, unavailableTitle(codeTooBusy), "a CPU profile is already running on this node; retry when it has finished")
		p.retryAfter = profileSeconds * time.Second
		return p
	}
	defer pprof.StopCPUProfile()
	timer := time.NewTimer(c.fresh.wait)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-c.request.Context().Done():
	}
	return nil
}

var (
	secretWords   = regexp.MustCompile(`(rondo_|whsec_)[A-Za-z0-9+/=_-]+`)
	mailWords     = regexp.MustCompile(`[^\s"'=<>(),;:]+@[^\s"'<>(),;]+`)
	moduleVersion = regexp.MustCompile(`@v[0-9]+\.[0-9]+\.[0-9]+`) // in stack traces
	phoneWords    = regexp.MustCompile(`\+[0-9][0-9 ()/-]{5,}[0-9]`)
	machineWords  = regexp.MustCompile(`\b[0-9]{1,3}(\.[0-9]{1,3}){3}\b|\[?[0-9a-fA-F]{0,4}(:[0-9a-fA-F]{0,4}){2,7}\]?`)
)

// hiddenWord replaces possible personal data.
const hiddenWord = "(hidden)"

// withoutPeople masks possible personal data in log text. Rondo should log none, but libraries
// write to the log too. machines lists the IP addresses to keep.
func withoutPeople(text []byte, machines map[netip.Addr]bool) []byte {
	for _, words := range []*regexp.Regexp{secretWords, mailWords, phoneWords} {
		text = words.ReplaceAllFunc(text, func(word []byte) []byte {
			if moduleVersion.Match(word) {
				return word
			}
			return []byte(hiddenWord)
		})
	}
	return machineWords.ReplaceAllFunc(text, func(word []byte) []byte {
		address, err := netip.ParseAddr(string(bytes.Trim(word, "[]")))
		if err != nil || address.IsLoopback() || address.IsUnspecified() || machines[address.Unmap()] {
			return word // also covers a time of day
		}
		return []byte(hiddenWord)
	})
}

// machinesOf returns the nodes' IP addresses.
func machinesOf(v *store.State) map[netip.Addr]bool {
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
