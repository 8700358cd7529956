package fsm

import (
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// StepPlace returns the outline number of a step, such as "2.1" for the first step nested in the
// second. n is the step's index in the program, as stored in runs and events. place is "" if n
// is past the last step. kept is false if the published version is no longer stored.
func StepPlace(s *store.State, rule store.RuleHandle, edition uint64, n uint16) (place string, kept bool) {
	row, kept := s.Editions.Get(store.EditionKey{Rule: rule, Edition: edition})
	if !kept {
		return "", false
	}
	return outlineNumber(row.Body.Steps, int(n), "", 1), true
}

// outlineNumber returns the outline number of step n within steps, which are numbered from first under
// the prefix above.
func outlineNumber(steps []store.Step, n int, above string, first int) string {
	for i := range steps {
		size, number := steps[i].Size(), above+strconv.Itoa(first+i)
		switch then, otherwise := steps[i].Nested(); {
		case n == 0:
			return number
		case n >= size:
			n -= size
		case n <= store.SizeOf(then):
			return outlineNumber(then, n-1, number+".", 1)
		default:
			return outlineNumber(otherwise, n-1-store.SizeOf(then), number+".", 1+len(then))
		}
	}
	return ""
}
