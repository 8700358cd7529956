package main

import (
	"strings"
	"testing"
)

func TestSlowestTests(t *testing.T) {
	const events = `{"Action":"pass","Package":"p","Test":"TestQuick","Elapsed":1}
{"Action":"pass","Package":"p","Test":"TestSlow/part","Elapsed":29}
{"Action":"pass","Package":"p","Test":"TestSlow","Elapsed":30}
{"Action":"pass","Package":"p","Test":"TestMiddle","Elapsed":4.5}
{"Action":"pass","Package":"p","Elapsed":36}
`
	var out strings.Builder
	if ok, err := run([]string{"-slowest", "2"}, strings.NewReader(events), &out); !ok || err != nil {
		t.Fatal(ok, err, out.String())
	}
	const want = "== the 2 slowest tests\n   30.0s p TestSlow\n    4.5s p TestMiddle\n"
	if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, "TestQuick") || !strings.HasSuffix(got, "4 passed, 0 failed, 0 skipped\n") {
		t.Errorf("got:\n%s\nwant it to contain:\n%s", got, want)
	}
}
