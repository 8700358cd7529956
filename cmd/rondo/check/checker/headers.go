package checker

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// strippedHeaders holds, for each response header that the checkers read, the addresses that did not pass it on.
// A drill can run through any proxy, so a missing header is missing evidence. In a chaos run it is a violation.
type strippedHeaders struct{ index, replayed map[string]bool }

func findStrippedHeaders(run *history.Run) strippedHeaders {
	s := strippedHeaders{index: map[string]bool{}, replayed: map[string]bool{}}
	marksReplays := map[string]bool{}
	for _, op := range run.Ops {
		if op.Outcome != history.OK {
			continue
		}
		node := op.Response.Node
		if op.Response.Index == 0 {
			s.index[node] = true
		}
		if op.Attempts.Replayed {
			marksReplays[node] = true
		} else if op.Attempts.ResendOf != 0 {
			s.replayed[node] = true
		}
	}
	maps.DeleteFunc(s.replayed, func(node string, _ bool) bool { return marksReplays[node] && !s.index[node] })
	return s
}

// requireHeader makes the run void if any address stripped a header that check needs.
func (v *Verdict) requireHeader(check *Check, header string, strippedAt map[string]bool) {
	if len(strippedAt) > 0 {
		addresses := strings.Join(slices.Sorted(maps.Keys(strippedAt)), ", ")
		v.markIncomplete(check, fmt.Sprintf("responses from %s lacked the header %s; make every proxy pass it on", addresses, header))
	}
}
