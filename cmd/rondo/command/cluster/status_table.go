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

// farAway is the round-trip time from which the table shows it even without regions.
const farAway = 10 * time.Millisecond

// place is a node's location and replication lag. Older releases report only Region and Zone.
type place struct {
	Region, Zone string
	RoundTripUs  int64  `json:"round_trip_us"`
	LagBytes     uint64 `json:"lag_bytes"`
	LagMs        int64  `json:"lag_ms"`
	Pace         string
	ReadReplica  bool `json:"read_replica"`
}

func (p place) roundTrip() time.Duration { return time.Duration(p.RoundTripUs) * time.Microsecond }

// where returns "region/zone", omitting empty parts.
func (p place) where() string { return strings.Trim(p.Region+"/"+p.Zone, "/") }

func onTerminal(out io.Writer) bool {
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
	head string
	cell func(nodeStatus) string
}

// show writes the table. Health is the last column, so that its colour codes do not affect
// alignment.
func show(out io.Writer, nodes []nodeStatus, coloured bool) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	columns := columnsFor(nodes)
	for _, c := range columns {
		fmt.Fprint(w, c.head, "\t")
	}
	fmt.Fprintln(w, "HEALTH")
	for _, n := range inRegions(nodes) {
		for _, c := range columns {
			fmt.Fprint(w, c.cell(n), "\t")
		}
		fmt.Fprintln(w, healthOf(n, coloured))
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
		{"ROLE", roleOf},
	}
	if slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.where() != nodes[0].where() }) {
		list = append(list, column{"REGION", func(n nodeStatus) string { return orDash(n.where()) }})
	}
	if slices.ContainsFunc(nodes, func(n nodeStatus) bool { return n.Region != nodes[0].Region || n.roundTrip() >= farAway }) {
		list = append(list, column{"AWAY", awayOf}, column{"LAG", lagOf})
	} else {
		list = append(list,
			column{"APPLIED", func(n nodeStatus) string { return strconv.FormatUint(n.AppliedIndex, 10) }},
			column{"LAG", lagOf},
			column{"CONTACT", func(n nodeStatus) string { return ms(n.LastContactMs) }})
	}
	return append(list,
		column{"CLOCK", func(n nodeStatus) string { return signed(n.ClockSkewMs) }},
		column{"ADDRESS", func(n nodeStatus) string { return orDash(n.HTTP) }},
		column{"VERSION", func(n nodeStatus) string { return orDash(n.Version) }})
}

// inRegions sorts the nodes by region, keeping their order otherwise.
func inRegions(nodes []nodeStatus) []nodeStatus {
	return slices.SortedStableFunc(slices.Values(nodes), func(a, b nodeStatus) int { return cmp.Compare(a.Region, b.Region) })
}

func roleOf(n nodeStatus) string {
	switch {
	case n.Leader:
		return "leader"
	case n.ReadReplica && n.Role != "voter":
		return "read replica"
	}
	return n.Role
}

// awayOf formats the round-trip time from the responding node to n.
func awayOf(n nodeStatus) string {
	switch trip := n.roundTrip(); {
	case !n.Reachable:
		return "-"
	case trip == 0:
		return "here"
	case trip < farAway:
		return trip.Round(100 * time.Microsecond).String()
	default:
		return trip.Round(time.Millisecond).String()
	}
}

// lagOf formats the replication lag in entries, plus bytes and time if n is behind.
func lagOf(n nodeStatus) string {
	text := strconv.FormatUint(n.LagEntries, 10)
	if n.Pace != "" && n.Pace != "keeps_up" {
		text += fmt.Sprintf(", %.1f MiB, %s", float64(n.LagBytes)/(1<<20), (time.Duration(n.LagMs) * time.Millisecond).Round(time.Second))
	}
	return text
}

func healthOf(n nodeStatus, coloured bool) string {
	health, colour := "healthy", green
	if !n.Healthy {
		health, colour = n.Reason, red
	}
	if coloured {
		return colour + health + plain
	}
	return health
}

func ms(n int64) string { return (time.Duration(n) * time.Millisecond).String() }

func signed(n int64) string {
	if n >= 0 {
		return "+" + ms(n)
	}
	return ms(n)
}

func orDash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
