// Package runreport presents a checked run of rondo drill or scripts/chaos as text, as JSON and as one
// self-contained HTML page without scripts. It checks nothing itself.
//
// Read this file (the content), then text.go (the wording), plot.go (the geometry) and page.html.
package runreport

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"html/template"
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// The files that WriteFiles creates.
const (
	PageFile = "report.html"
	JSONFile = "report.json"
)

// The verdicts of a run. A check has the result Pass, Fail or NotChecked.
const (
	Pass         = "pass"
	Fail         = "fail"
	Inconclusive = "inconclusive"
	DataLoss     = "data_loss" // only a restore or a site failover lost writes
	NotChecked   = "not_checked"
)

// NoticeableOutageUs is the shortest outage that counts as a failure by itself.
const NoticeableOutageUs = 1e6

// A Report is the result of a run. Times are microseconds since StartedAt.
type Report struct {
	Name      string    `json:"name"`
	StartedAt time.Time `json:"started_at"`
	LengthUs  int64     `json:"length_us"`
	Verdict   string    `json:"verdict"`
	Summary   []string  `json:"summary"`

	FailureObserved bool               `json:"failure_observed"`
	Writes          int                `json:"writes_acknowledged"`
	WritesLost      *int               `json:"writes_lost"` // nil if it is unknown
	LongestOutage   checker.Outage     `json:"longest_outage"`
	LeaderChanges   int                `json:"leader_changes"`
	Recoveries      []checker.Recovery `json:"recoveries,omitempty"`

	Rejections []checker.LastingRejection `json:"lasting_rejections,omitempty"`

	Checks  []Check        `json:"checks"`
	Nodes   []Node         `json:"nodes"`
	Leaders []history.Term `json:"leaders"`
	Faults  []Fault        `json:"faults,omitempty"`
	Notes   []string       `json:"notes,omitempty"`

	outages []checker.Outage // the noticeable ones, in time order
}

// A Check is the result of one checker.
type Check struct {
	Name       string   `json:"name"`
	Result     string   `json:"result"`
	Detail     string   `json:"detail"`
	Violations int      `json:"violations"`
	Examples   []string `json:"examples,omitempty"`
}

// A Node summarises the requests to one node or load balancer.
type Node struct {
	Name           string         `json:"name"`
	Requests       int            `json:"requests"`
	Errors         map[string]int `json:"errors"` // by cause
	ReadyButFailed int            `json:"ready_but_failed"`
	MedianUs       int64          `json:"write_median_us"`
	P99Us          int64          `json:"write_p99_us"`

	samples []history.Sample
	probes  []history.Probe
}

// A Fault is a labelled period, or a moment.
type Fault struct {
	Label   string `json:"label"`
	BeginUs int64  `json:"begin_us"`
	EndUs   int64  `json:"end_us"`

	// Outage is the longest outage that overlaps the fault. For a moment, see outageAfterMoment.
	Outage checker.Outage `json:"outage"`
}

// New summarises a run and its verdict.
func New(name string, startedAt time.Time, run *history.Run, v checker.Verdict) *Report {
	outages := ReportedOutages(run)
	r := &Report{
		Name:          name,
		StartedAt:     startedAt.UTC(),
		Verdict:       Pass,
		Writes:        checker.AcknowledgedWrites(run),
		LongestOutage: checker.LongestOutageBetween(outages, 0, math.MaxInt64),
		LeaderChanges: checker.LeaderChanges(run),
		Recoveries:    v.Recoveries,
		Rejections:    v.Rejections,
		Leaders:       run.Terms,
	}
	r.LengthUs = r.LongestOutage.EndUs
	r.outages = slices.DeleteFunc(slices.Clone(outages), func(o checker.Outage) bool { return o.LengthUs() < NoticeableOutageUs })
	r.FailureObserved = len(run.Terms) > 1 || r.LongestOutage.LengthUs() >= NoticeableOutageUs
	r.addNodes(run)
	r.addFaults(run, outages)
	r.addVerdict(v)
	r.Summary = r.summarize(v.Void)
	return r
}

func (r *Report) addFaults(run *history.Run, outages []checker.Outage) {
	for _, f := range run.Faults {
		r.Faults = append(r.Faults, Fault{Label: describeFault(f), BeginUs: f.BeginUs, EndUs: f.EndUs})
		r.LengthUs = max(r.LengthUs, f.EndUs)
	}
	slices.SortStableFunc(r.Faults, func(a, b Fault) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	for at, f := range r.Faults {
		candidates := outages
		if at+1 < len(r.Faults) && r.Faults[at+1].BeginUs >= f.EndUs {
			candidates = outagesBeforeFault(outages, r.Faults[at+1])
		}
		if f.EndUs == f.BeginUs {
			r.Faults[at].Outage = outageAfterMoment(candidates, f.BeginUs)
		} else {
			r.Faults[at].Outage = checker.LongestOutageBetween(candidates, f.BeginUs, f.EndUs)
		}
	}
}

// momentReachUs is how long after its label an operator's fault may begin.
const momentReachUs = 10e6

// outageAfterMoment returns the outage of a fault whose end is unknown: the first noticeable one that begins soon after it,
// or else the longest. Once the cluster has recovered, nothing shows that the fault still lasts.
func outageAfterMoment(outages []checker.Outage, atUs int64) checker.Outage {
	for _, o := range outages {
		isSoonAfter := o.EndUs >= atUs && o.BeginUs <= atUs+momentReachUs
		if isSoonAfter && o.LengthUs() >= NoticeableOutageUs {
			return o
		}
	}
	return checker.LongestOutageBetween(outages, atUs, atUs+momentReachUs)
}

// outagesBeforeFault leaves out the outage that a fault caused, although that begins with the last write before the fault.
func outagesBeforeFault(outages []checker.Outage, f Fault) []checker.Outage {
	at := slices.IndexFunc(outages, func(o checker.Outage) bool { return o.EndUs > f.BeginUs && f.BeginUs-o.BeginUs < NoticeableOutageUs })
	if at < 0 {
		return outages
	}
	return outages[:at]
}

func (r *Report) addVerdict(v checker.Verdict) {
	switch {
	case len(v.Void) > 0:
		r.Verdict = Inconclusive
	case v.WritesLost > 0 && len(v.Recoveries) > 0:
		r.Verdict = DataLoss
	}
	for _, c := range v.Checks {
		check := Check{Name: c.Name, Result: Pass, Detail: cmp.Or(c.Off, c.Examined), Violations: c.Violations, Examples: c.First}
		switch {
		case c.Violations > 0:
			check.Result = Fail
			r.Verdict = Fail
		case c.Off != "":
			check.Result = NotChecked
		}
		if c.Name == "lost" && c.Off == "" {
			r.WritesLost = &v.WritesLost
		}
		r.Checks = append(r.Checks, check)
	}
}

func (r *Report) addNodes(run *history.Run) {
	nodes := map[string]*Node{}
	node := func(name string) *Node {
		if nodes[name] == nil {
			nodes[name] = &Node{Name: name, Errors: map[string]int{}}
		}
		return nodes[name]
	}
	for _, s := range run.Samples {
		n := node(s.Node)
		n.samples = append(n.samples, s)
		r.LengthUs = max(r.LengthUs, s.BeginUs)
		r.FailureObserved = r.FailureObserved || s.Error != ""
	}
	for _, p := range run.Probes {
		n := node(p.Node)
		n.probes = append(n.probes, p)
		r.LengthUs = max(r.LengthUs, p.BeginUs)
		r.FailureObserved = r.FailureObserved || !p.Ready || !p.Served()
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		nodes[name].count()
		r.Nodes = append(r.Nodes, *nodes[name])
	}
}

func (n *Node) count() {
	n.Requests = len(n.samples)
	var latencies []int64
	for _, s := range n.samples {
		if s.Error != "" {
			n.Errors[s.Error]++
		} else if s.Write {
			latencies = append(latencies, s.EndUs-s.BeginUs)
		}
	}
	slices.Sort(latencies)
	if len(latencies) > 0 {
		n.MedianUs = latencies[len(latencies)/2]
		n.P99Us = latencies[len(latencies)*99/100]
	}
	slices.SortFunc(n.probes, func(a, b history.Probe) int { return cmp.Compare(a.BeginUs, b.BeginUs) })
	for i, p := range n.probes {
		switch {
		case !p.Ready || p.Served():
		case i+1 < len(n.probes) && !n.probes[i+1].Ready && n.probes[i+1].BeginUs <= p.EndUs:
			n.probes[i].Ready = false // the node went down while the write was in flight
		default:
			n.ReadyButFailed++
		}
	}
}

//go:embed page.html
var pageSource string

// WriteFiles writes PageFile and JSONFile into dir.
func (r *Report) WriteFiles(dir string) error {
	layout, err := template.New("page").Parse(pageSource)
	if err != nil {
		return err
	}
	var page bytes.Buffer
	if err := layout.Execute(&page, r.newPage()); err != nil {
		return err
	}
	data, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(filepath.Join(dir, PageFile), page.Bytes(), 0o644),
		os.WriteFile(filepath.Join(dir, JSONFile), append(data, '\n'), 0o644))
}
