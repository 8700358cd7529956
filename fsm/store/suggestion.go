package store

import (
	"strings"

	"github.com/rondohq/rondo/fsm/unicode17"
)

// closestName returns the element of names that name is most likely a typo of, or "".
func closestName(name string, names []string) string {
	const tooLong = 64 // limits the cost of the edit distance
	if len(name) > tooLong {
		return ""
	}
	best, bestDistance := "", max(2, len(name)/4)+1
	for _, known := range names {
		if d := EditDistance(unicode17.ToLower(name), known); d < bestDistance && d < len(known) {
			best, bestDistance = known, d
		}
	}
	return best
}

// EditDistance returns the Levenshtein distance between a and b, in bytes. It takes
// O(len(a)*len(b)) time.
func EditDistance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := diagonal
			if a[i] != b[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}

// suggestionHint returns a hint for an unknown name: the likely intended name, or else all valid names.
func suggestionHint(name string, names []string) Message {
	if near := closestName(name, names); near != "" {
		return FormatMessage("did you mean %q?", near)
	}
	return FormatMessage("valid values are %s", strings.Join(names, ", "))
}

// addUnknownNameError reports that name is not one of names, with a suggestion if one is close.
func addUnknownNameError(c *Validator, pointer, name string, names []string) {
	if near := closestName(name, names); near != "" {
		c.Add(pointer, "unknown_value", "did you mean %q? %q is not one of %s", near, TruncateText(name), strings.Join(names, ", "))
		return
	}
	c.Add(pointer, "unknown_value", "%q is not one of %s", TruncateText(name), strings.Join(names, ", "))
}
