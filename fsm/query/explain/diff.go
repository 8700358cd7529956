package explain

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A Change is one difference between two JSON values. Before is nil for an addition and After is
// nil for a removal. Pointer (RFC 6901) refers to the old value for a removal and to the new
// value otherwise.
type Change struct {
	Pointer string
	Before  any
	After   any
}

// Compare returns the differences between two values decoded by encoding/json, with object
// fields in name order. Lists are reported as added and removed elements, so an insertion does
// not change the elements after it. A move is a removal plus an addition.
func Compare(before, after any) []Change { return differ{}.compare(nil, "", before, after) }

// CompareDeep is like Compare, but reports field by field when one object replaces another in a
// list. This suits rule steps, which are usually edited rather than replaced.
func CompareDeep(before, after any) []Change {
	return differ{deep: true}.compare(nil, "", before, after)
}

// A differ holds the options of one comparison.
type differ struct{ deep bool }

func (d differ) compare(found []Change, at string, before, after any) []Change {
	if reflect.DeepEqual(before, after) {
		return found
	}
	objectBefore, isObject := before.(map[string]any)
	objectAfter, staysObject := after.(map[string]any)
	if isObject && staysObject {
		return d.compareObjects(found, at, objectBefore, objectAfter)
	}
	listBefore, isList := before.([]any)
	listAfter, staysList := after.([]any)
	if isList && staysList {
		return d.compareLists(found, at, listBefore, listAfter)
	}
	return append(found, Change{at, before, after})
}

func (d differ) compareObjects(found []Change, at string, before, after map[string]any) []Change {
	both := maps.Clone(before)
	maps.Copy(both, after)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		found = d.compare(found, at+"/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name), before[name], after[name])
	}
	return found
}

// maxCells bounds the cost of comparing two lists. Above it, for example when a team of hundreds
// is reordered, the whole list is reported as one change.
const maxCells = 250_000

// compareLists trims the common prefix and suffix, then diffs the rest along a longest common
// subsequence.
func (d differ) compareLists(found []Change, at string, before, after []any) []Change {
	b, a := formatElements(before), formatElements(after)
	skip := 0
	for skip < len(b) && skip < len(a) && b[skip] == a[skip] {
		skip++
	}
	b, a = b[skip:], a[skip:]
	for len(b) > 0 && len(a) > 0 && b[len(b)-1] == a[len(a)-1] {
		b, a = b[:len(b)-1], a[:len(a)-1]
	}
	if len(b)*len(a) > maxCells {
		return append(found, Change{at, before, after})
	}
	common := make([][]uint16, len(b)+1)
	for i := range common {
		common[i] = make([]uint16, len(a)+1)
	}
	for i := len(b) - 1; i >= 0; i-- {
		for j := len(a) - 1; j >= 0; j-- {
			if b[i] == a[j] {
				common[i][j] = common[i+1][j+1] + 1
			} else {
				common[i][j] = max(common[i+1][j], common[i][j+1])
			}
		}
	}
	i, j := 0, 0
	for i < len(b) || j < len(a) {
		switch {
		case i < len(b) && j < len(a) && b[i] == a[j]:
			i, j = i+1, j+1
		case d.deep && i < len(b) && j < len(a) && common[i+1][j+1] == common[i][j] && shareAnyField(before[skip+i], after[skip+j]):
			found = d.compare(found, at+"/"+strconv.Itoa(skip+j), before[skip+i], after[skip+j])
			i, j = i+1, j+1
		case j == len(a) || i < len(b) && common[i+1][j] >= common[i][j+1]:
			found = append(found, Change{at + "/" + strconv.Itoa(skip+i), before[skip+i], nil})
			i++
		default:
			found = append(found, Change{at + "/" + strconv.Itoa(skip+j), nil, after[skip+j]})
			j++
		}
	}
	return found
}

// shareAnyField reports whether two objects share a field, in which case after may be an edit of
// before.
func shareAnyField(before, after any) bool {
	one, _ := before.(map[string]any)
	other, _ := after.(map[string]any)
	for name := range one {
		if _, both := other[name]; both {
			return true
		}
	}
	return false
}

func formatElements(list []any) []string {
	texts := make([]string, 0, len(list))
	for _, v := range list {
		texts = append(texts, formatJSON(v))
	}
	return texts
}

// DescribeRevision describes a revision: when it was made, by whom, and what changed.
func DescribeRevision(state *store.State, r store.Revision, changes []Change) string {
	head := "Time and author unknown. "
	if r.TimeMs != 0 {
		head = fmt.Sprintf("%s, by %s. ", formatTimestamp(r.TimeMs), ActorName(state, r.Actor, false))
	}
	return head + DescribeChanges(changes)
}

// DescribeChanges describes changes in one sentence.
func DescribeChanges(changes []Change) string {
	if len(changes) == 0 {
		return "No changes."
	}
	var parts []string
	for _, c := range changes {
		path := strings.Split(strings.TrimPrefix(c.Pointer, "/"), "/")
		where := strings.Join(path, ".")
		inList := ""
		if _, err := strconv.Atoi(path[len(path)-1]); err == nil && len(path) > 1 {
			inList = strings.Join(path[:len(path)-1], ".")
		}
		switch {
		case inList != "" && c.Before == nil:
			parts = append(parts, fmt.Sprintf("added %s to %s", formatValue(c.After), inList))
		case inList != "" && c.After == nil:
			parts = append(parts, fmt.Sprintf("removed %s from %s", formatValue(c.Before), inList))
		default:
			parts = append(parts, fmt.Sprintf("changed %s from %s to %s", where, formatValue(c.Before), formatValue(c.After)))
		}
	}
	return capitalize(strings.Join(parts, "; ")) + "."
}
