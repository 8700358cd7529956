package main

import (
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

// printRuns prints the median and range of each figure over separate runs, which all have the
// same products and connection counts.
func printRuns(out io.Writer, runs [][]productResult) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintf(w, "median and range of %d runs\n\nconnections\tproduct\ta second\tRondo / this\n", len(runs))
	for i, f := range runs[0] {
		var rates, ratios []float64
		for _, run := range runs {
			rates, ratios = append(rates, run[i].perSecond), append(ratios, run[i].ratio)
		}
		fmt.Fprintf(w, "%d\t%s\t%.0f (%.0f to %.0f)\t%.2f (%.2f to %.2f)\n", f.connections, f.name,
			medianOf(rates), slices.Min(rates), slices.Max(rates), medianOf(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	return w.Flush()
}
