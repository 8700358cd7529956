package runreport

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Requests are drawn on a grid, at most one of each kind in a cell, so a long run makes no larger a page.
// The grid is stretched to any width. Text is placed in per cent and keeps its size.
const (
	gridWidth  = 1000
	gridHeight = 100

	// The latency axis is logarithmic, from 100 µs to 10 s.
	lowestDecade = 2
	decades      = 5

	// With more faults, the plot shows only their numbers.
	maxFaultsWithText = 8
)

// The states of a node, which are also CSS classes.
const (
	stateReady   = "ready"
	stateUnready = "unready"
	stateFailing = "failing"
)

var stateNames = map[string]string{stateReady: "ready", stateUnready: "down or not ready", stateFailing: "ready but fails writes"}

// A page holds everything that page.html shows.
type page struct {
	*Report
	Headline, Started, Length string
	ReadyButFailed            bool // on any node

	Figures    []headlineFigure
	CheckRows  []checkRow
	Timeline   []timelineRow
	Ticks      []timeBar
	LeaderBars []timeBar
	Elections  []timeBar
	Lanes      [][]timeBar // faults and recoveries, in rows in which they do not overlap
	Plots      []nodePlot
}

type checkRow struct {
	Check
	Title, Outcome string
}

// A timeBar is a period on the time axis, in per cent.
type timeBar struct {
	Left, Width        float64
	Number             int
	Class, Text, Title string
}

// A nodePlot is one node's requests, as SVG paths, and its health.
type nodePlot struct {
	Name, Caption         string
	Reads, Writes, Errors string
	Health                []timeBar
}

func (r *Report) newPage() page {
	p := page{
		Report:   r,
		Headline: headlines[r.Verdict],
		Started:  r.StartedAt.Format("2006-01-02 15:04:05 UTC"),
		Length:   formatLength(r.LengthUs),
		Figures:  r.figures(),
		Timeline: r.timeline(),
		Ticks:    r.timeAxisTicks(),
		Lanes:    append(r.faultLanes(), r.recoveryLanes()...),
	}
	for _, c := range r.Checks {
		p.CheckRows = append(p.CheckRows, checkRow{c, r.checkTitle(c), c.describeResult()})
	}
	for i, t := range r.Leaders {
		endUs := r.LengthUs
		if i+1 < len(r.Leaders) {
			endUs = r.Leaders[i+1].AtUs
		}
		p.LeaderBars = append(p.LeaderBars, r.servingBars(t.AtUs, endUs, t.Leader)...)
		if i > 0 {
			p.Elections = append(p.Elections, r.newBar(t.AtUs, t.AtUs, "election", ""))
		}
	}
	for _, o := range r.outages {
		p.LeaderBars = append(p.LeaderBars, r.newBar(o.BeginUs, o.EndUs, "leader outage", "none serving"))
	}
	for _, n := range r.Nodes {
		p.Plots = append(p.Plots, r.newPlot(&n))
		p.ReadyButFailed = p.ReadyButFailed || n.ReadyButFailed > 0
	}
	return p
}

// servingBars returns the parts of a leader's term that are outside every noticeable outage.
func (r *Report) servingBars(beginUs, endUs int64, leader string) (bars []timeBar) {
	for _, o := range r.outages {
		if untilUs := min(o.BeginUs, endUs); beginUs < untilUs {
			bars = append(bars, r.newBar(beginUs, untilUs, "leader", leader))
		}
		if o.Ongoing {
			return bars
		}
		beginUs = max(beginUs, o.EndUs)
	}
	if beginUs < endUs {
		bars = append(bars, r.newBar(beginUs, endUs, "leader", leader))
	}
	return bars
}

func (r *Report) wallClock(atUs int64) string {
	return r.StartedAt.Add(time.Duration(atUs) * time.Microsecond).Format(time.TimeOnly)
}

func (r *Report) percentOfRun(us int64) float64 {
	return math.Round(1e4*min(1, max(0, float64(us)/float64(max(r.LengthUs, 1))))) / 100
}

func (r *Report) newBar(beginUs, endUs int64, class, text string) timeBar {
	width := r.percentOfRun(min(endUs, r.LengthUs) - beginUs)
	return timeBar{Left: r.percentOfRun(beginUs), Width: width, Class: class, Text: text, Title: text}
}

func (r *Report) timeAxisTicks() (list []timeBar) {
	const maxTicks = 6
	var stepUs int64
	for _, seconds := range []int64{1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600, 7200} {
		stepUs = seconds * 1e6
		if r.LengthUs/stepUs <= maxTicks {
			break
		}
	}
	for atUs := int64(0); atUs < r.LengthUs-r.LengthUs/30; atUs += stepUs {
		list = append(list, r.newBar(atUs, atUs, "", FormatTime(atUs)))
	}
	return list
}

func (r *Report) faultLanes() (lanes [][]timeBar) {
	const numberWidth = 7 // per cent, on a phone
	for i, f := range r.Faults {
		b := r.newBar(f.BeginUs, f.EndUs, "fault", f.Label)
		b.Number = i + 1
		free := -1
		if len(r.Faults) > maxFaultsWithText {
			b.Text = ""
			free = slices.IndexFunc(lanes, func(lane []timeBar) bool {
				last := lane[len(lane)-1]
				return last.Left+max(last.Width, numberWidth) < b.Left
			})
		}
		if free < 0 {
			lanes = append(lanes, []timeBar{b})
		} else {
			lanes[free] = append(lanes[free], b)
		}
	}
	return lanes
}

func (r *Report) recoveryLanes() (lanes [][]timeBar) {
	for _, recovery := range r.Recoveries {
		rto := recovery.RTO
		if rpo := recovery.RPO; rpo != nil && rpo.WritesLost > 0 {
			lanes = append(lanes, []timeBar{r.newBar(rto.BeginUs-rpo.LengthUs, rto.BeginUs, "loss", "Writes lost (RPO)")})
		}
		lanes = append(lanes, []timeBar{r.newBar(rto.BeginUs, rto.EndUs, "outage", "Time to recover (RTO)")})
	}
	return lanes
}

func (r *Report) newPlot(n *Node) nodePlot {
	type dot struct {
		path *strings.Builder
		x, y int
	}
	var reads, writes, failures strings.Builder
	drawn := map[dot]bool{}
	for _, s := range n.samples {
		height := (math.Log10(float64(max(s.EndUs-s.BeginUs, 1))) - lowestDecade) / decades
		d := dot{&reads, int(r.percentOfRun(s.BeginUs) * gridWidth / 100), int(gridHeight * (1 - min(1, max(0.03, height))))}
		if s.Error != "" {
			d.path = &failures
		} else if s.Write {
			d.path = &writes
		}
		if !drawn[d] {
			drawn[d] = true
			fmt.Fprintf(d.path, "M%d %dh.01", d.x, d.y)
		}
	}
	p := nodePlot{Name: n.Name, Caption: n.describe(), Reads: reads.String(), Writes: writes.String(), Errors: failures.String()}
	for _, period := range r.healthPeriods(n) {
		p.Health = append(p.Health, r.newBar(period.beginUs, period.endUs, period.state, stateNames[period.state]))
	}
	return p
}

type period struct {
	beginUs, endUs int64
	state          string
}

// healthPeriods joins successive probes with the same result. The time long after a probe belongs to no period.
func (r *Report) healthPeriods(n *Node) (periods []period) {
	const probeValidUs = 2e6
	for i, p := range n.probes {
		next := period{p.BeginUs, min(r.LengthUs, p.BeginUs+probeValidUs), stateReady}
		if i+1 < len(n.probes) {
			next.endUs = min(next.endUs, n.probes[i+1].BeginUs)
		}
		if !p.Ready {
			next.state = stateUnready
		} else if !p.Served() {
			next.state = stateFailing
		}
		last := len(periods) - 1
		adjacent := last >= 0 && periods[last].endUs == next.beginUs
		if adjacent && p.Ready && periods[last].state == stateUnready { // a frozen node responds once it resumes
			next.beginUs = min(max(next.beginUs, p.ReadyUs), next.endUs)
			periods[last].endUs = next.beginUs
		}
		if adjacent && (periods[last].state == next.state || next.beginUs == next.endUs) {
			periods[last].endUs = next.endUs
		} else {
			periods = append(periods, next)
		}
	}
	return periods
}
