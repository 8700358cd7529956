package top

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// metrics holds one node's values by metric name and raw label string.
type metrics map[string]map[string]float64

// parseMetrics parses the Prometheus text format, ignoring lines that do not have exactly one
// value.
func parseMetrics(text []byte) metrics {
	m := metrics{}
	for line := range strings.Lines(string(text)) {
		series, value, ok := strings.Cut(strings.TrimSpace(line), "} ")
		if !ok {
			series, value, ok = strings.Cut(strings.TrimSpace(line), " ")
		}
		number, err := strconv.ParseFloat(value, 64)
		if !ok || strings.HasPrefix(line, "#") || err != nil {
			continue
		}
		name, labels, _ := strings.Cut(series, "{")
		if m[name] == nil {
			m[name] = map[string]float64{}
		}
		m[name][labels] = number
	}
	return m
}

// value returns the value of an unlabelled metric, or 0.
func (m metrics) value(name string) float64 { return m[name][""] }

// labelValue returns the value of a label.
func labelValue(labels, name string) string {
	_, rest, found := strings.Cut(","+labels, ","+name+`="`)
	if !found {
		return ""
	}
	value, _, _ := strings.Cut(rest, `"`)
	return value
}

// operatorRoutes matches monitoring routes, which are excluded so that the command does not count
// its own requests.
var operatorRoutes = regexp.MustCompile(`^(/metrics|/livez|/readyz|/servez|/uptimez|/v1/cluster.*|/v1/node/.*)$`)

// requestCount returns the total number of client requests.
func (m metrics) requestCount() (n float64) {
	for labels, value := range m["rondo_http_requests_total"] {
		if !operatorRoutes.MatchString(labelValue(labels, "route")) {
			n += value
		}
	}
	return n
}

// A histogram maps each upper bound in seconds to a cumulative request count.
type histogram map[float64]float64

func (m metrics) latencyHistogram() histogram {
	h := histogram{}
	for labels, value := range m["rondo_http_request_duration_seconds_bucket"] {
		bound, err := strconv.ParseFloat(labelValue(labels, "le"), 64) // also +Inf
		if err == nil && !operatorRoutes.MatchString(labelValue(labels, "route")) {
			h[bound] += value
		}
	}
	return h
}

// since returns the increase over before. If the node has restarted, it returns h.
func (h histogram) since(before histogram) histogram {
	later := histogram{}
	for bound, n := range h {
		if later[bound] = n - before[bound]; later[bound] < 0 {
			return h
		}
	}
	return later
}

func (h histogram) add(other histogram) {
	for bound, n := range other {
		h[bound] += n
	}
}

// quantile estimates a latency quantile in milliseconds from the buckets. It returns 0 if there
// were no requests.
func (h histogram) quantile(share float64) float64 {
	all := h[math.Inf(1)]
	if all <= 0 {
		return 0
	}
	var bounds []float64
	for bound := range h {
		bounds = append(bounds, bound)
	}
	slices.Sort(bounds)
	minimum, below := 0.0, 0.0
	for _, bound := range bounds {
		if within := h[bound]; within >= share*all {
			if math.IsInf(bound, 1) {
				return minimum * 1000 // above the largest finite bucket
			}
			return 1000 * (minimum + (bound-minimum)*(share*all-below)/max(within-below, 1))
		}
		minimum, below = bound, h[bound]
	}
	return minimum * 1000
}

// counterIncrease returns a counter's increase, allowing for a reset to 0.
func counterIncrease(before, now float64) float64 {
	if now < before {
		return now
	}
	return now - before
}
