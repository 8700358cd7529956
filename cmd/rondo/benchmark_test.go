package main

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestBenchmarkTimesEveryCommand(t *testing.T) {
	const file = "../../scripts/bench/growth.txt"
	script, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	root, isCovered := rootCommand(), map[string]bool{}
	timedOrExcluded := regexp.MustCompile(`(?m)^(?:[a-z].*\| |timeout \S+ \S+ )?rondo ([a-z -]+)|^- rondo ([a-z -]+): \S`)
	for _, parts := range timedOrExcluded.FindAllStringSubmatch(string(script), -1) {
		cmd, _, _ := root.Find(strings.Fields(parts[1] + parts[2]))
		isCovered[cmd.CommandPath()] = true
	}
	for _, cmd := range listVisibleCommands(root) {
		if !cmd.HasAvailableSubCommands() && !isCovered[cmd.CommandPath()] {
			t.Errorf("%s neither times %s nor excludes it with a reason", file, cmd.CommandPath())
		}
	}
}
