package rules

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// warnOfDroppedReadings warns if a write compares a field as typed that the draft has read before. A client that drops unknown
// fields does that unasked, and the node cannot keep the reading, because a condition has no identity.
func warnOfDroppedReadings(d rest.Applied, put fsm.PutRule) (warnings []render.WarningView) {
	earlier, found := d.State.Revisions.CurrentAt(d.Subject, d.Seq-1)
	previous, err := store.DecodeRevisionRow[store.Rule](earlier)
	if d.Created || !found || err != nil {
		return nil
	}
	before := listComparisons(previous.Draft.When, previous.Draft.Steps)
	added := map[[2]string]int{} // comparisons, by field and reading
	for _, c := range listComparisons(put.When, put.Steps) {
		added[[2]string{c.Field, c.ReadAs}]++
	}
	for _, c := range before {
		added[[2]string{c.Field, c.ReadAs}]--
	}
	for _, c := range before {
		if c.ReadAs == c.ImpliedReading() {
			continue
		}
		if key := [2]string{c.Field, c.ReadAs}; added[key] < 0 && added[[2]string{c.Field, ""}] > 0 {
			delete(added, key)
			warnings = append(warnings, render.Warningf("reading_removed",
				"%s is no longer read as %s, but compared as typed; if you did not intend that, update your client and set read_as again",
				c.Field, c.ReadAs))
		}
	}
	return warnings
}

func listComparisons(when *store.Condition, steps []store.Step) []*store.Condition {
	list := when.Comparisons()
	for _, step := range steps {
		if step.Branch != nil {
			list = append(list, step.Branch.If.Comparisons()...)
		}
		then, otherwise := step.NestedSteps()
		list = append(list, listComparisons(nil, then)...)
		list = append(list, listComparisons(nil, otherwise)...)
	}
	return list
}
