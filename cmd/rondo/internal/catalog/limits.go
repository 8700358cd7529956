package catalog

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// This file handles capacity limits, rate limits and weights.

// rateAgents is the field of individual rate limits. If it is empty, it must not keep an otherwise
// cleared rate in a request.
const rateAgents = "/rate/agents"

// isUnset reports whether a field has no value. In a response, the unused parts of a rate are 0.
func isUnset(pointer string, value any) bool {
	return value == nil || value == json.Number("0") && (pointer == "/rate/limit" || pointer == "/rate/window_seconds")
}

// ClearConflictingRateFields clears a rate's window in a PUT body if wanted sets a period, and the reverse. If wanted
// sets both, the cluster reports the conflict.
func ClearConflictingRateFields(body, wanted cli.Doc) {
	for set, other := range map[string]string{"/rate/period": "/rate/window_seconds", "/rate/window_seconds": "/rate/period"} {
		value, _ := cli.Get(wanted, set)
		if _, named := cli.Get(wanted, other); !named && !isUnset(set, value) {
			cli.Set(body, other, nil)
		}
	}
}

// ClearRateWithoutLimits clears the rate in wanted if the field at pointer had its last limit. The cluster does the same.
func ClearRateWithoutLimits(wanted cli.Doc, pointer string) {
	limit, _ := cli.Get(wanted, "/rate/limit")
	value, _ := cli.Get(wanted, pointer)
	if agents, _ := value.(cli.Doc); pointer == rateAgents && len(agents) == 0 && isUnset("/rate/limit", limit) {
		cli.Set(wanted, "/rate/period", nil)
		cli.Set(wanted, "/rate/window_seconds", nil)
	}
}

// parseWeightedMember parses a member with an optional weight: "ana=3", "group:night=2".
func (f Field) parseWeightedMember(word string) (cli.Doc, error) {
	id, weight, hasWeight := strings.Cut(word, "=")
	entry := ParseMember(id)
	if !hasWeight {
		return entry, nil
	}
	number, err := parseUint(weight, 32)
	if err != nil || f.Kind != Members {
		return nil, cli.UsageErrorf("--%s is %q: %s", f.Flag, word, f.memberUsage())
	}
	entry["weight"] = number
	return entry, nil
}

func (f Field) memberUsage() string {
	if f.Kind == Members {
		return "the weight after = must be an integer, such as ana=3"
	}
	return "use comma-separated agent ids"
}

// parseCountsByAgent reads "ana=3,bob=5".
func parseCountsByAgent(flag string, pairs []string) (any, error) {
	doc := cli.Doc{}
	for _, pair := range pairs {
		id, n, ok := strings.Cut(pair, "=")
		count, err := parseUint(n, 32)
		if !ok || err != nil || id == "" {
			return nil, cli.UsageErrorf("--%s is %q: use ID=NUMBER, such as ana=3", flag, pair)
		}
		doc[id] = count
	}
	return doc, nil
}

func checkCountsByAgent(pointer string, value any, addError func(at, message string)) {
	counts, ok := value.(cli.Doc)
	if !ok {
		addError(pointer, "must be an object that maps ids to integers")
	}
	for _, id := range SortedFieldNames(counts) {
		if !isWholeNumber(counts[id]) {
			addError(pointer+"/"+id, "must be a non-negative integer")
		}
	}
}

// rateColumn shows a rate limit as "20 in 3600 s" or "20 per day", or "-" if there is none.
var rateColumn = Column{"RATE", func(d cli.Doc) cli.Cell {
	limit, _ := cli.Get(d, "/rate/limit")
	window, _ := cli.Get(d, "/rate/window_seconds")
	period, _ := cli.Get(d, "/rate/period")
	if limit == json.Number("0") {
		limit = "individual"
	}
	switch {
	case period != nil:
		return cli.Cell{Text: fmt.Sprintf("%v per %v", limit, period)}
	case window != nil:
		return cli.Cell{Text: fmt.Sprintf("%v in %s", limit, cli.FormatSeconds(window))}
	default:
		return cli.Cell{Text: "-"}
	}
}}
