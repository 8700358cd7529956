package e2e

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// releasedFile returns the path of a release's recorded file with the given suffix.
func releasedFile(r released.Release, ending string) string {
	return filepath.Join("testdata", "released", r.Name()+ending)
}

// releasedBinary returns the path of the binary of a release, which must be in released.RunnableReleases.
func releasedBinary(t *testing.T, r released.Release) string {
	t.Helper()
	binary, err := released.Build(".", r)
	if errors.Is(err, released.ErrNoHistory) {
		skipOrFailIfMissing(t, err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// TestReleasedClientScriptStillWorks checks that a client written for the newest release keeps working. Each request
// gets the status that the release returned, and every field of the release's response, with the same type.
// Extra fields are allowed. A first round populates the cluster.
func TestReleasedClientScriptStillWorks(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := released.Newest()
	acquireClusterSlot(t)
	steps := readRequestScript(t, releasedFile(r, ".txt"))
	hook := startWebhookSink(t)
	s := newSingleNodeServer(t, "n1")
	s.start(t, webhookHostsFlag(hook))
	s.awaitReady(t)
	p := newScriptRunner(t, []nodeClient{s.nodeClient}, 0, hook)
	for round := range 2 {
		err := p.runScript(t.Context(), steps, round, func(i int, got stepResponse) {
			if problems := steps[i].diffResponse(got); round > 0 && len(problems) > 0 {
				t.Errorf("%s\n  %s", steps[i].line, strings.Join(problems, "\n  "))
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	s.stop(t)
}

func webhookHostsFlag(hook string) string {
	return "--webhook-hosts=" + strings.TrimPrefix(hook, "http://")
}

// diffResponse describes what the release's response has that got lacks.
func (s scriptStep) diffResponse(got stepResponse) []string {
	if s.status == 0 {
		return []string{"no response is recorded: see scripts/README.md"}
	}
	if got.status != s.status {
		return []string{fmt.Sprintf("status %d, was %d: %v", got.status, s.status, got.body)}
	}
	return missingFromShape("", s.shape, got.body)
}

// jsonShape returns what clients rely on in a response: its fields and their types. For an error code it
// keeps the value. A list is reduced to one item, with the shape that all items share.
func jsonShape(name string, v any) any {
	switch v := v.(type) {
	case nil:
		return nil
	case map[string]any:
		fields := map[string]any{}
		for name, value := range v {
			fields[name] = jsonShape(name, value)
		}
		return fields
	case []any:
		var common any
		for i, item := range v {
			if common = intersectShapes(common, jsonShape("", item)); i == 0 {
				common = jsonShape("", item)
			}
		}
		if len(v) == 0 {
			return []any{}
		}
		return []any{common}
	case string:
		if name == "code" {
			return "=" + v
		}
		return "string"
	case bool:
		return "bool"
	default:
		return "number"
	}
}

// intersectShapes returns what two shapes have in common. null says nothing about a type.
func intersectShapes(a, b any) any {
	fieldsA, objectA := a.(map[string]any)
	fieldsB, objectB := b.(map[string]any)
	listA, isListA := a.([]any)
	listB, isListB := b.([]any)
	switch {
	case objectA && objectB:
		fields := map[string]any{}
		for name, value := range fieldsA {
			if other, ok := fieldsB[name]; ok {
				fields[name] = intersectShapes(value, other)
			}
		}
		return fields
	case isListA && isListB && len(listA) > 0 && len(listB) > 0:
		return []any{intersectShapes(listA[0], listB[0])}
	case isListA && isListB:
		return []any{}
	case objectA || objectB || isListA || isListB || a != b:
		return nil
	default:
		return a
	}
}

// dependsOnTimeOfDay reports whether a list may be empty now, though it was not when the release was
// recorded.
func dependsOnTimeOfDay(at string) bool {
	return strings.HasSuffix(at, ".on_shift")
}

// missingFromShape describes the parts of a shape that v lacks.
func missingFromShape(at string, want, v any) (problems []string) {
	switch w := want.(type) {
	case nil:
		return nil
	case map[string]any:
		fields, ok := v.(map[string]any)
		if !ok {
			return []string{fmt.Sprintf("%s is %v, was an object", at, v)}
		}
		for name, value := range w {
			if _, exists := fields[name]; !exists {
				problems = append(problems, fmt.Sprintf("%s.%s is missing", at, name))
				continue
			}
			problems = append(problems, missingFromShape(at+"."+name, value, fields[name])...)
		}
		slices.Sort(problems)
	case []any:
		items, ok := v.([]any)
		if !ok || len(w) > 0 && len(items) == 0 && !dependsOnTimeOfDay(at) {
			return []string{fmt.Sprintf("%s is %v, was a list of %d", at, v, len(w))}
		}
		for i := range min(len(w)*len(items), len(items)) {
			problems = append(problems, missingFromShape(fmt.Sprintf("%s[%d]", at, i), w[0], items[i])...)
		}
	default:
		if got := jsonShape(at[strings.LastIndex(at, ".")+1:], v); got != w {
			problems = append(problems, fmt.Sprintf("%s is %v, was %v", at, got, w))
		}
	}
	return problems
}
