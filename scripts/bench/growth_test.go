package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

const openAPIDocument = "../../httpapi/openapi.yaml"

func TestGrowthTimesEveryRoute(t *testing.T) {
	_, untimed, err := readGrowthScript("growth.txt", openAPIDocument)
	if err != nil {
		t.Fatal(err)
	}
	for _, route := range untimed {
		t.Errorf("growth.txt neither times %s nor excludes it with a reason", route)
	}
}

func TestGrowthScriptCountsOnlyTimedAndExplainedRoutes(t *testing.T) {
	const script = `== other reads
PUT /v1/rules/order ...
1x PUT /v1/agents/a${.N} {"name":"A"}
> PUT /v1/teams/sales ...
- POST /v1/cluster/leave: it needs several nodes
- POST /v1/cluster/transfer
`
	file := filepath.Join(t.TempDir(), "growth.txt")
	if err := os.WriteFile(file, []byte(script), 0o600); err != nil {
		t.Fatal(err)
	}
	_, untimed, err := readGrowthScript(file, openAPIDocument)
	if err != nil {
		t.Fatal(err)
	}
	for route, want := range map[string]bool{
		"GET /v1/teams":             false,
		"PUT /v1/rules/order":       false,
		"PUT /v1/rules/{id}":        true,
		"PUT /v1/agents/{id}":       false,
		"PUT /v1/teams/{id}":        true,
		"POST /v1/cluster/leave":    false,
		"POST /v1/cluster/transfer": true,
	} {
		if got := slices.Contains(untimed, route); got != want {
			t.Errorf("%s: untimed is %t, want %t", route, got, want)
		}
	}
}
