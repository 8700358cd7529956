package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
)

// The plot shows median latency against throughput, on logarithmic axes. Each product's line
// runs from the fewest connections to the most.
const (
	plotWidth, plotHeight            = 760, 480
	plotLeft, plotRight              = 64, 736 // bounds of the plot area
	plotTop, plotBottom              = 116, 432
	plotLegendTop, plotLegendColumns = 34, 3
)

// plotColors holds each product's colours for light and dark pages, Rondo's first.
var plotColors = [][2]string{
	{"#0969da", "#58a6ff"}, {"#bc4c00", "#f0883e"}, {"#9a6700", "#d9b54a"}, {"#1a7f37", "#3fb950"}, {"#6e7781", "#9198a1"}, {"#cf222e", "#ff7b72"},
}

// An axis maps values to image coordinates.
type axis struct {
	from, to  float64 // image coordinates
	low, high float64 // values
}

// newAxis returns an axis that covers values and has round bounds.
func newAxis(from, to float64, values []float64) axis {
	low, high := slices.Min(values), slices.Max(values)
	marks := ticksBetween(low/10, high*10)
	a := axis{from: from, to: to}
	for _, m := range marks {
		if m <= low {
			a.low = m
		}
		if m >= high && a.high == 0 {
			a.high = m
		}
	}
	return a
}

func (a axis) coordinate(value float64) float64 {
	return a.from + (a.to-a.from)*math.Log(value/a.low)/math.Log(a.high/a.low)
}

// ticksBetween returns tick marks at 1, 2 and 5 times the powers of ten.
func ticksBetween(low, high float64) (all []float64) {
	for power := math.Floor(math.Log10(low)); power <= math.Ceil(math.Log10(high)); power++ {
		for _, digit := range []float64{1, 2, 5} {
			if mark := digit * math.Pow(10, power); mark >= low*0.999 && mark <= high*1.001 {
				all = append(all, mark)
			}
		}
	}
	return all
}

// plotSVG draws the figures as an SVG picture that suits light and dark pages.
func plotSVG(found []productResult) string {
	var names []string
	lines := map[string][]productResult{}
	var speeds, waits []float64
	for _, f := range found {
		if lines[f.name] == nil {
			names = append(names, f.name)
		}
		lines[f.name] = append(lines[f.name], f)
		speeds, waits = append(speeds, f.perSecond), append(waits, plottableMs(f.p50))
	}
	x, y := newAxis(plotLeft, plotRight, speeds), newAxis(plotBottom, plotTop, waits)
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" role="img" aria-labelledby="title" font-family="system-ui, sans-serif" font-size="13">`+"\n", plotWidth, plotHeight)
	fmt.Fprintf(&b, "<title id=\"title\">Conversations a second and median latency: %s</title>\n", strings.Join(names, "; "))
	b.WriteString(plotStyle(len(names)))
	drawAxes(&b, x, y)
	for i, name := range names {
		legendX, legendY := plotLeft+i%plotLegendColumns*230, plotLegendTop+i/plotLegendColumns*22
		fmt.Fprintf(&b, `<g class="c%d"><circle cx="%d" cy="%d" r="5"/></g><text class="ink" x="%d" y="%d">%s</text>`+"\n", i%len(plotColors), legendX, legendY-4, legendX+11, legendY, name)
		drawLine(&b, i%len(plotColors), lines[name], x, y)
	}
	b.WriteString("</svg>\n")
	return b.String()
}

// plottableMs returns a latency in milliseconds, kept above zero for the logarithmic axis.
func plottableMs(d time.Duration) float64 { return max(milliseconds(d), 0.01) }

func plotStyle(products int) string {
	light, dark := "", ""
	for i := range min(products, len(plotColors)) {
		light += fmt.Sprintf(" .c%d { fill: %s; stroke: %[2]s }", i, plotColors[i][0])
		dark += fmt.Sprintf(" .c%d { fill: %s; stroke: %[2]s }", i, plotColors[i][1])
	}
	return "<style>\n.ink { fill: #1f2328 } .soft { fill: #59636e } .grid { stroke: #d1d9e0 } .line { fill: none; stroke-width: 2 }" + light +
		"\n@media (prefers-color-scheme: dark) { .ink { fill: #f0f6fc } .soft { fill: #9198a1 } .grid { stroke: #3d444d }" + dark + " }\n</style>\n"
}

func drawAxes(b *strings.Builder, x, y axis) {
	for _, mark := range ticksBetween(x.low, x.high) {
		fmt.Fprintf(b, `<path class="grid" d="M%.1f %dV%d"/><text class="soft" text-anchor="middle" x="%.1f" y="%d">%s</text>`+"\n",
			x.coordinate(mark), plotTop, plotBottom, x.coordinate(mark), plotBottom+18, humanize.Commaf(mark))
	}
	for _, mark := range ticksBetween(y.low, y.high) {
		fmt.Fprintf(b, `<path class="grid" d="M%d %.1fH%d"/><text class="soft" text-anchor="end" x="%d" y="%.1f">%s</text>`+"\n",
			plotLeft, y.coordinate(mark), plotRight, plotLeft-8, y.coordinate(mark)+4, humanize.Commaf(mark))
	}
	fmt.Fprintf(b, `<text class="soft" text-anchor="end" x="%d" y="%d">conversations a second</text>`+"\n", plotRight, plotBottom+38)
	fmt.Fprintf(b, `<text class="soft" x="%d" y="%d">median latency in ms; points are labelled with the number of connections</text>`+"\n", plotLeft-40, plotTop-14)
}

func drawLine(b *strings.Builder, class int, line []productResult, x, y axis) {
	var path, points strings.Builder
	for i, f := range line {
		px, py := x.coordinate(f.perSecond), y.coordinate(plottableMs(f.p50))
		fmt.Fprintf(&path, "%c%.1f %.1f", "ML"[min(i, 1)], px, py)
		fmt.Fprintf(&points, `<circle cx="%.1f" cy="%.1f" r="4"/><text stroke="none" font-size="11" x="%.1f" y="%.1f">%d</text>`, px, py, px+7, py+11, f.connections)
	}
	fmt.Fprintf(b, `<g class="c%d"><path class="line" style="fill:none" d="%s"/>%s</g>`+"\n", class, path.String(), points.String())
}
