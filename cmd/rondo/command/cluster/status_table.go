package cluster

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/mattn/go-isatty"
)

// distantRoundTrip is the round-trip time from which the table shows it even without regions.
const distantRoundTrip = 10 * time.Millisecond

// nodePlacement is a node's location and replication lag.
type nodePlacement struct {
	Region, Zone string
	RoundTripUs  int64  `json:"round_trip_us"`
	LagBytes     uint64 `json:"lag_bytes"`
	LagMs        int64  `json:"lag_ms"`
	Pace         string
	ReadReplica  bool `json:"read_replica"`
}

func (p nodePlacement) roundTrip() time.Duration {
	return time.Duration(p.RoundTripUs) * time.Microsecond
}

// regionAndZone returns "region/zone", omitting empty parts.
func (p nodePlacement) regionAndZone() string { return strings.Trim(p.Region+"/"+p.Zone, "/") }

func isTerminal(out io.Writer) bool {
	f, ok := out.(*os.File)
	return ok && isatty.IsTerminal(f.Fd()) && os.Getenv("NO_COLOR") == ""
}

const (
	green = "\x1b[32m"
	red   = "\x1b[31m"
	plain = "\x1b[0m"
)

// A column of the table of nodes.
type column struct {
	header string
	cell   func(nodeStatus) string
}

// printNodeTable writes the table. Health is the last column, so that its colour codes do not affect
// alignment.
func printNodeTable(out io.Writer, nodes []nodeStatus, coloured bool) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	columns := columnsFor(nodes)
	for _, c := range columns {
		fmt.Fprint(w, c.header, "\t")
	}
	fmt.Fprintln(w, "HEALTH")
	for _, n := range sortByRegion(nodes) {
		for _, c := range columns {
			fmt.Fprint(w, c.cell(n), "\t")
		}
		fmt.Fprintln(w, formatHealth(n, coloured))
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("write the table: %w", err)
	}
	return nil
}

// columnsFor chooses the columns. A single-site cluster omits region and round-trip time. A
// multi-region cluster omits the applied index and last contact, to keep the table narrow.
func columnsFor(nodes []nodeStatus) []column {
	list := []column{
		{"NODE", func(n nodeStatus) string { return n.ID }},
		{"ROLE", formatRole},
	}
	if slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.regionAndZone() != nodes[0].regionAndZone() }) {
		list = append(list, column{"REGION", func(n nodeStatus) string { return orDash(n.regionAndZone()) }})
	}
	if slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.Region != nodes[0].Region || n.roundTrip() >= distantRoundTrip }) {
		list = append(list, column{"AWAY", dashIfUnreachable(formatRoundTrip)}, column{"LAG", dashIfUnreachable(formatLag)})
	} else {
		list = append(list,
			column{"APPLIED", dashIfUnreachable(func(n nodeStatus) string { return strconv.FormatUint(n.AppliedIndex, 10) })},
			column{"LAG", dashIfUnreachable(formatLag)},
			column{"CONTACT", dashIfUnreachable(func(n nodeStatus) string { return formatMillis(n.LastContactMs) })})
	}
	return append(list,
		column{"CLOCK", dashIfUnreachable(func(n nodeStatus) string { return formatSignedMillis(n.ClockSkewMs) })},
		column{"ADDRESS", func(n nodeStatus) string { return orDash(n.HTTP) }},
		column{"VERSION", func(n nodeStatus) string { return orDash(n.Version) }})
}

// dashIfUnreachable wraps a figure that the node itself reports. Its zero value would look like a node that is current.
func dashIfUnreachable(cell func(nodeStatus) string) func(nodeStatus) string {
	return func(n nodeStatus) string {
		if !n.Reachable {
			return "-"
		}
		return cell(n)
	}
}

// sortByRegion sorts the nodes by region, keeping their order otherwise.
func sortByRegion(nodes []nodeStatus) []nodeStatus {
	return slices.SortedStableFunc(slices.Values(nodes), func(a, b nodeStatus) int { return cmp.Compare(a.Region, b.Region) })
}

func formatRole(n nodeStatus) string {
	switch {
	case n.Leader:
		return "leader"
	case n.ReadReplica && n.Role != "voter":
		return "read replica"
	}
	return n.Role
}

// formatRoundTrip formats the round-trip time from the responding node to n.
func formatRoundTrip(n nodeStatus) string {
	switch roundTrip := n.roundTrip(); {
	case roundTrip == 0:
		return "here"
	case roundTrip < distantRoundTrip:
		return roundTrip.Round(100 * time.Microsecond).String()
	default:
		return roundTrip.Round(time.Millisecond).String()
	}
}

// formatLag formats the replication lag in entries, plus bytes and time if n is behind.
func formatLag(n nodeStatus) string {
	text := strconv.FormatUint(n.LagEntries, 10)
	if n.Pace != "" && n.Pace != "keeps_up" {
		text += fmt.Sprintf(", %.1f MiB, %s", float64(n.LagBytes)/(1<<20), (time.Duration(n.LagMs) * time.Millisecond).Round(time.Second))
	}
	return text
}

func formatHealth(n nodeStatus, coloured bool) string {
	health, colour := "healthy", green
	if !n.Healthy {
		health, colour = n.Reason, red
	}
	if coloured {
		return colour + health + plain
	}
	return health
}

func formatMillis(n int64) string { return (time.Duration(n) * time.Millisecond).String() }

func formatSignedMillis(n int64) string {
	if n >= 0 {
		return "+" + formatMillis(n)
	}
	return formatMillis(n)
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
