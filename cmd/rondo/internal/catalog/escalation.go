package catalog

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const escalationSyntax = `use "WHEN DURATION DO", such as "no_reply 5m next", "waiting 90s team:night", "no_reply 10m priority:5", ` +
	`"no_reply 5m next first" or "no_reply 4h next hours:always"; a bare number means seconds`

// IsRepeatable reports whether a field's flag is repeatable.
func IsRepeatable(f Field) bool { return f.Kind == Mapping || f.Kind == Escalations }

// parseEscalations parses comma-separated steps such as "no_reply 300 next". Empty text yields
// no steps.
func parseEscalations(flag, text string) (any, error) {
	list := []any{}
	for _, step := range strings.Split(text, ",") {
		words := strings.Fields(step)
		if len(words) == 0 && strings.TrimSpace(text) == "" {
			continue
		}
		doc, ok := parseEscalation(words)
		if !ok {
			return nil, cli.UsageErrorf("--%s is %q: %s", flag, step, escalationSyntax)
		}
		list = append(list, doc)
	}
	return list, nil
}

func parseEscalation(words []string) (cli.Doc, bool) {
	doc := cli.Doc{}
	for len(words) > 3 {
		last := words[len(words)-1]
		hours, counted := strings.CutPrefix(last, "hours:")
		switch {
		case last == "first" && doc["only_first"] == nil:
			doc["only_first"] = true
		case counted && hours != "" && doc["hours"] == nil:
			doc["hours"] = hours
		default:
			return nil, false
		}
		words = words[:len(words)-1]
	}
	if len(words) != 3 {
		return nil, false
	}
	seconds, err := parseDuration(words[1], cli.Seconds)
	if err != nil {
		return nil, false
	}
	do, of, named := strings.Cut(words[2], ":")
	doc["when"], doc["after_seconds"], doc["do"] = words[0], seconds, do
	switch {
	case slices.Contains([]string{"team", "agent", "priority"}, do) != (of != "") || named && of == "":
		return nil, false
	case do == "priority":
		priority, err := parseUint(of, 8)
		if err != nil {
			return nil, false
		}
		doc[do] = priority
	case named:
		doc[do] = of
	}
	return doc, true
}

// formatEscalations formats steps in flag syntax, or "-" if there are none.
func formatEscalations(v any) string {
	list, _ := v.([]any)
	message := []string{}
	for _, item := range list {
		doc, _ := item.(cli.Doc)
		do := cli.FormatValue(doc["do"])
		if of := doc[do]; of != nil {
			do += ":" + cli.FormatValue(of)
		}
		text := fmt.Sprintf("%s %s %s", cli.FormatValue(doc["when"]), cli.FormatValue(doc["after_seconds"]), do)
		if doc["only_first"] == true {
			text += " first"
		}
		if hours := doc["hours"]; hours != nil && hours != "inbox" {
			text += " hours:" + cli.FormatValue(hours)
		}
		message = append(message, text)
	}
	if len(message) == 0 {
		return "-"
	}
	return strings.Join(message, ", ")
}

// normalizeEscalations removes default values from steps. It returns nil if there are no steps.
func normalizeEscalations(v any) any {
	list, _ := v.([]any)
	if len(list) == 0 {
		return nil
	}
	settled := make([]any, 0, len(list))
	for _, item := range list {
		doc, ok := item.(cli.Doc)
		if !ok {
			settled = append(settled, item)
			continue
		}
		plain := cli.Doc{}
		for name, value := range doc {
			isDefault := name == "only_first" && value == false || name == "hours" && value == "inbox"
			if value != nil && !isDefault {
				plain[name] = value
			}
		}
		settled = append(settled, plain)
	}
	return settled
}

// checkEscalations checks the structure of the steps. The cluster validates their values.
func checkEscalations(pointer string, value any, addError func(at, message string)) {
	list, ok := value.([]any)
	if !ok {
		addError(pointer, "must be a list of steps")
	}
	known := []string{"when", "after_seconds", "do", "team", "agent", "priority", "only_first", "hours"}
	for i, item := range list {
		at := pointer + "/" + strconv.Itoa(i)
		doc, ok := item.(cli.Doc)
		if !ok {
			addError(at, "must be a step: {when: no_reply, after_seconds: 300, do: next}")
			continue
		}
		for _, name := range SortedFieldNames(doc) {
			if !slices.Contains(known, name) {
				addError(at+"/"+name, "unknown field; valid fields: "+strings.Join(known, ", "))
			}
		}
		if n := doc["after_seconds"]; n != nil && !isWholeNumber(n) {
			addError(at+"/after_seconds", "must be a non-negative integer")
		}
	}
}
