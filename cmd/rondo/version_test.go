package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
)

func TestVersionNumberFollowsTheNewestRelease(t *testing.T) {
	if want := fmt.Sprintf("0.%d.0", len(released.Releases)+1); versionNumber != want {
		t.Errorf("versionNumber is %s: set it to %s and run scripts/generate", versionNumber, want)
	}
}

func TestChartHasTheVersionNumber(t *testing.T) {
	chart, err := os.ReadFile("../../deploy/chart/Chart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if want := fmt.Sprintf("\nversion: %s\nappVersion: %[1]s\n", versionNumber); !strings.Contains(string(chart), want) {
		t.Errorf("Chart.yaml lacks %q: run scripts/generate", want)
	}
}

func TestVersionNamesTheCommit(t *testing.T) {
	for module, metadata := range map[string]string{
		"v0.0.0-20261228064147-26263caf0123":          "+20261228064147-26263caf0123",
		"v0.14.1-0.20261228064147-26263caf0123+dirty": "+20261228064147-26263caf0123.dirty",
		"v" + versionNumber:                           "",
		"(devel)":                                     "+devel",
	} {
		if got, want := versionFromModule(module), "v"+versionNumber+metadata; got != want {
			t.Errorf("%s: got %s, want %s", module, got, want)
		}
	}
}
