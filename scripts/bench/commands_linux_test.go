package main

import (
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/ports"
	"github.com/rondohq/rondo/scripts/tier"
)

// briefFlags makes each subcommand as short as it can be. PORT stands for a reserved range.
var briefFlags = map[string]string{
	"day":       "--sites small --rows everyone --round 1s --port-base PORT",
	"failover":  "--rounds 1 --port-base PORT",
	"flood":     "--connections 20 --writes 5 --port-base PORT",
	"growth":    "--agents 20 --laps 2 --port-base PORT",
	"overload":  "--times 2 --connections 50 --length 1s --rounds 1 --port-base PORT",
	"release":   "--round 500ms --rounds 1 --port-base PORT",
	"restart":   "--conversations 20000 --load 1s --port-base PORT",
	"scale":     "--conversations 20000 --open 100 --port-base PORT",
	"signing":   "--round 500ms --rounds 1 --port-base PORT",
	"sustained": "--messages 5000 --step 2500 --port-base PORT",
	"watchers":  "--watchers 20 --agents 10 --connections 4 --rounds 1 --round 1s --port-base PORT",
}

// TestSubcommands checks that the benchmarks still run. Each verifies its own data, and fails if its run is void.
func TestSubcommands(t *testing.T) {
	tier.Require(t, tier.All)
	binary := filepath.Join(t.TempDir(), "bench")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, ".").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		t.Run(name, func(t *testing.T) {
			flags, isListed := briefFlags[name]
			if !isListed {
				t.Fatal("add the subcommand to briefFlags")
			}
			reserved, err := ports.ReserveRange()
			if err != nil {
				t.Fatal(err)
			}
			defer reserved.Close()
			arguments := strings.Fields(name + " " + strings.ReplaceAll(flags, "PORT", strconv.Itoa(reserved.First)))
			command := exec.CommandContext(t.Context(), binary, arguments...)
			command.Dir = "../.."
			out, err := command.CombinedOutput()
			if err != nil || len(out) == 0 {
				t.Errorf("bench %s: %v\n%s", strings.Join(arguments, " "), err, out)
			}
		})
	}
}
