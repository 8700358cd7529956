package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
)

// releasedFile is a file that a release has left, by what its name ends with.
func releasedFile(r released.Release, ending string) string {
	return filepath.Join("testdata", "released", r.Name()+ending)
}

// releasedBinary returns the path of the binary of a release, which must be in released.Runnable.
func releasedBinary(t *testing.T, r released.Release) string {
	t.Helper()
	binary, err := released.Build(".", r)
	if errors.Is(err, released.ErrNoHistory) {
		missing(t, err.Error())
	}
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// TestReleasedProgram: a program that was written for a release goes on working. Each
// call has the status that the release gave it, and each field of the release's
// answer is there, with its type. There may be more. A first lap fills the cluster.
func TestReleasedProgram(t *testing.T) {
	isLong(t)
	t.Parallel()
	for _, r := range released.Releases {
		t.Run(r.Name(), func(t *testing.T) {
			t.Parallel()
			takeSlot(t)
			steps := readProgram(t, releasedFile(r, ".txt"))
			hook := answersWebhooks(t)
			s := alone(t, "n1")
			s.start(t, hookFlag(hook))
			s.awaitReady(t)
			p := newPlayer(t, []node{s.node}, 0, hook)
			for lap := range 2 {
				err := p.lap(t.Context(), steps, lap, func(i int, got reply) {
					if wrong := steps[i].differs(got); lap > 0 && len(wrong) > 0 {
						t.Errorf("%s\n  %s", steps[i].line, strings.Join(wrong, "\n  "))
					}
				})
				if err != nil {
					t.Fatal(err)
				}
			}
			s.stop(t)
		})
	}
}

func hookFlag(hook string) string { return "--webhook-hosts=" + strings.TrimPrefix(hook, "http://") }

// differs says what of the release's answer is not in got.
func (s step) differs(got reply) []string {
	if s.status == 0 {
		return []string{"no response is recorded: see scripts/README.md"}
	}
	if got.status != s.status {
		return []string{fmt.Sprintf("status %d, was %d: %v", got.status, s.status, got.body)}
	}
	return lacks("", s.shape, got.body)
}

// shape is what programs rely on in an answer: its fields and their types. Of the
// codes of problems it is the word itself. What all items of a list have is the shape
// of its only item.
func shape(name string, v any) any {
	switch v := v.(type) {
	case nil:
		return nil
	case map[string]any:
		fields := map[string]any{}
		for name, value := range v {
			fields[name] = shape(name, value)
		}
		return fields
	case []any:
		var common any
		for i, item := range v {
			if common = both(common, shape("", item)); i == 0 {
				common = shape("", item)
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

// both is what two shapes have in common. null says nothing about a type.
func both(a, b any) any {
	fieldsA, objectA := a.(map[string]any)
	fieldsB, objectB := b.(map[string]any)
	listA, isListA := a.([]any)
	listB, isListB := b.([]any)
	switch {
	case objectA && objectB:
		fields := map[string]any{}
		for name, value := range fieldsA {
			if other, ok := fieldsB[name]; ok {
				fields[name] = both(value, other)
			}
		}
		return fields
	case isListA && isListB && len(listA) > 0 && len(listB) > 0:
		return []any{both(listA[0], listB[0])}
	case isListA && isListB:
		return []any{}
	case objectA || objectB || isListA || isListB || a != b:
		return nil
	default:
		return a
	}
}

// dependsOnTheHour says whether a list may be empty now, though it was not when the release was
// recorded.
func dependsOnTheHour(at string) bool {
	return strings.HasSuffix(at, ".on_shift")
}

// lacks says what of a shape is not in v.
func lacks(at string, want, v any) (wrong []string) {
	switch w := want.(type) {
	case nil:
		return nil
	case map[string]any:
		fields, ok := v.(map[string]any)
		if !ok {
			return []string{fmt.Sprintf("%s is %v, was an object", at, v)}
		}
		for name, value := range w {
			if _, there := fields[name]; !there {
				wrong = append(wrong, fmt.Sprintf("%s.%s is missing", at, name))
				continue
			}
			wrong = append(wrong, lacks(at+"."+name, value, fields[name])...)
		}
		slices.Sort(wrong)
	case []any:
		items, ok := v.([]any)
		if !ok || len(w) > 0 && len(items) == 0 && !dependsOnTheHour(at) {
			return []string{fmt.Sprintf("%s is %v, was a list of %d", at, v, len(w))}
		}
		for i := range min(len(w)*len(items), len(items)) {
			wrong = append(wrong, lacks(fmt.Sprintf("%s[%d]", at, i), w[0], items[i])...)
		}
	default:
		if got := shape(at[strings.LastIndex(at, ".")+1:], v); got != w {
			wrong = append(wrong, fmt.Sprintf("%s is %v, was %v", at, got, w))
		}
	}
	return wrong
}
