package main

import (
	"strings"
	"testing"
)

func TestRunsShowMedianAndRange(t *testing.T) {
	run := func(perSecond, ratio float64) []productResult {
		return []productResult{{namedProduct: namedProduct{name: "etcd"}, connections: 64, perSecond: perSecond, ratio: ratio}}
	}
	var out strings.Builder
	if err := printRuns(&out, [][]productResult{run(300, 1.1), run(100, 1.3), run(200, 0.9)}); err != nil {
		t.Fatal(err)
	}
	if got := strings.Join(strings.Fields(out.String()), " "); !strings.HasSuffix(got, "64 etcd 200 (100 to 300) 1.10 (0.90 to 1.30)") {
		t.Error(got)
	}
}
