package checker

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"sort"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// A series of error responses is a LastingRejection from this length and count.
const (
	minRejectionUs    = 3e6
	minRejectionCount = 5
)

// A LastingRejection is a period in which a node rejected two thirds of the requests of one kind, although it was
// ready and served its probes.
type LastingRejection struct {
	Outage
	Node  string `json:"node"`
	Kind  string `json:"kind"`  // of the operations
	Error string `json:"error"` // the most frequent status and error code
	Count int    `json:"count"`
}

// isAllowed reports whether the availability guarantee excepts the error, or the run's own inbox was missing.
func (r LastingRejection) isAllowed() bool {
	status, code, _ := strings.Cut(r.Error, " ")
	return status == "429" || slices.Contains([]string{"too_busy", "disk_full", "memory_full", codeNotFound, codeUnknownReference}, code)
}

// checkRejections checks that no ready node kept rejecting a kind of request, and sets v.Rejections.
// A run that ends during a lasting rejection is void, because it does not show that the cluster recovers.
func (v *Verdict) checkRejections(run *history.Run) *Check {
	check := &Check{Name: "rejections", Examined: english.Plural(len(run.Samples), "request", "")}
	v.Rejections = findLastingRejections(run)
	for _, r := range v.Rejections {
		if r.LengthUs() > readyGraceUs && !r.isAllowed() {
			check.addViolation("%s was ready but rejected %d requests of kind %s between %.0f s and %.0f s: %s",
				r.Node, r.Count, r.Kind, float64(r.BeginUs)/1e6, float64(r.EndUs)/1e6, r.Error)
		}
	}
	if at := slices.IndexFunc(v.Rejections, func(r LastingRejection) bool { return r.Ongoing }); at >= 0 {
		v.markIncomplete(check, fmt.Sprintf("requests were still rejected at the end (%s), so recovery was not shown", v.Rejections[at].Error))
	}
	return check
}

func findLastingRejections(run *history.Run) (list []LastingRejection) {
	probes := groupProbesByNode(run.Probes)
	requests := map[string][]history.Probe{} // by kind; a request to a serving node is a probe of that kind
	lastServedUs := map[string]int64{}       // by kind
	for _, s := range run.Samples {
		if s.Kind == "" || s.Status == 0 {
			continue
		}
		forbidden := s.Status == http.StatusUnauthorized || s.Status == http.StatusForbidden
		if forbidden && (run.End.DeniedUs > 0 || !wasTokenAcceptedAfter(probes[s.Node], s.BeginUs)) {
			continue
		}
		request := history.Probe{Node: s.Node, BeginUs: s.BeginUs, Ready: wasServing(probes[s.Node], s.BeginUs), Error: s.Error}
		requests[s.Kind] = append(requests[s.Kind], request)
		if s.Status < http.StatusMultipleChoices {
			lastServedUs[s.Kind] = max(lastServedUs[s.Kind], s.BeginUs)
		}
	}
	for _, kind := range history.Kinds {
		for _, streak := range findFailureStreaks(requests[kind]) {
			first, last := streak.failed[0], streak.failed[len(streak.failed)-1]
			period := Outage{first.BeginUs, last.BeginUs, lastServedUs[kind] < last.BeginUs-readyStreakGapUs}
			if period.LengthUs() >= minRejectionUs && len(streak.failed) >= minRejectionCount {
				list = append(list, LastingRejection{period, first.Node, kind, mostFrequentError(streak.failed), len(streak.failed)})
			}
		}
	}
	return list
}

// wasServing reports whether a node was ready and served its last probe before a time.
func wasServing(probes []history.Probe, us int64) bool {
	next := sort.Search(len(probes), func(at int) bool { return probes[at].BeginUs > us })
	return next > 0 && isReadyAndServed(probes[next-1])
}

// wasTokenAcceptedAfter reports whether a node served its next probe, within a second. Denied probes are not recorded.
func wasTokenAcceptedAfter(probes []history.Probe, us int64) bool {
	next := sort.Search(len(probes), func(at int) bool { return probes[at].BeginUs > us })
	return next < len(probes) && probes[next].Served() && probes[next].BeginUs-us <= 1e6
}

func mostFrequentError(probes []history.Probe) string {
	counts := map[string]int{}
	for _, p := range probes {
		counts[p.Error]++
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(counts)), func(a, b string) int { return cmp.Compare(counts[a], counts[b]) })
}
