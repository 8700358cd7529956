package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

const (
	// maxExitsAtStart is how often a node may exit during set-up before the run gives up on it.
	maxExitsAtStart = 3

	tailLines = 10
)

// A startupExitWatcher ends the set-up of a run when a node cannot start. It is safe for concurrent use.
type startupExitWatcher struct {
	abort context.CancelCauseFunc
	mu    sync.Mutex
	exits map[string]int // by node
}

func (w *startupExitWatcher) record(e history.Exit) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.exits[e.Node]++; w.exits[e.Node] == maxExitsAtStart {
		w.abort(fmt.Errorf("%s exited %d times at start (%s)", e.Node, maxExitsAtStart, e.How))
	}
}

// logTails returns the end of each node's log in the directory of a run.
func logTails(dir string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.log")) // none if no node was started
	var text strings.Builder
	for _, file := range files {
		log, err := os.ReadFile(file)
		if err != nil {
			log = []byte(err.Error())
		}
		fmt.Fprintf(&text, "\nthe end of %s:\n%s", filepath.Base(file), indentedTail(string(log)))
	}
	return text.String()
}

// describeLastExits describes the last unexpected exit of each node, with the end of its output.
func describeLastExits(exits []history.Exit) string {
	last := map[string]history.Exit{}
	for _, e := range exits {
		last[e.Node] = e
	}
	var text strings.Builder
	for _, node := range slices.Sorted(maps.Keys(last)) {
		e := last[node]
		fmt.Fprintf(&text, "%s exited after %.1f s (%s):\n%s\n", node, float64(e.AtUs)/microseconds, e.How, indentedTail(e.Output))
	}
	return text.String()
}

func indentedTail(log string) string {
	lines := strings.Split(strings.TrimSpace(log), "\n")
	return "    " + strings.Join(lines[max(0, len(lines)-tailLines):], "\n    ")
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}
