package resource

import (
	"fmt"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// A ruleFormatter formats a rule as text: its trigger, a tree of conditions, and numbered steps.
type ruleFormatter struct{ strings.Builder }

func formatRule(doc cli.Doc) string {
	var b ruleFormatter
	fmt.Fprintf(&b, "%s: %s (position %s, %s", resourceID(doc), cli.FormatValue(doc["name"]), cli.FormatValue(doc["place"]), cli.FormatValue(doc["state"]))
	if doc["edition"] != nil {
		fmt.Fprintf(&b, ", version %s", cli.FormatValue(doc["edition"]))
	}
	fmt.Fprintf(&b, ", revision %s)\n", cli.FormatValue(doc["revision"]))
	live, _ := doc["live"].(cli.Doc)
	switch {
	case live == nil:
		b.WriteString("Draft (not active):\n")
	case doc["changed"] == true:
		b.WriteString("Published version, " + map[bool]string{true: "active", false: "paused"}[doc["state"] == "published"] + ":\n")
		b.writeBody(live)
		b.WriteString("Draft:\n")
	}
	b.writeBody(doc)
	return b.String()
}

func (f *ruleFormatter) writeBody(doc cli.Doc) {
	on, _ := doc["on"].(cli.Doc)
	fmt.Fprintf(f, "on %s%s\n", cli.FormatValue(on["on"]), formatFields(on, "on"))
	if when, ok := doc["when"].(cli.Doc); ok {
		f.WriteString("when\n")
		f.writeCondition(when, "  ")
	}
	if doc["even_if_owned"] == true {
		f.WriteString("even if the contact has an owner\n")
	}
	if choice, isSet := doc["office_hours"].(string); isSet {
		f.WriteString(choice + " office hours\n")
	}
	f.WriteString("do\n")
	f.writeSteps(doc["steps"], "  ", "", 1)
}

func (f *ruleFormatter) writeCondition(c cli.Doc, indent string) {
	for _, word := range []string{"all", "any"} {
		if list, ok := c[word].([]any); ok {
			f.WriteString(indent + word + " of\n")
			for _, item := range list {
				if below, ok := item.(cli.Doc); ok {
					f.writeCondition(below, indent+"  ")
				}
			}
			return
		}
	}
	if below, ok := c["not"].(cli.Doc); ok {
		f.WriteString(indent + "not\n")
		f.writeCondition(below, indent+"  ")
		return
	}
	message := cli.FormatValue(c["field"])
	if c["of"] != nil {
		message += " of " + cli.FormatValue(c["of"])
	}
	message += " " + strings.ReplaceAll(cli.FormatValue(c["op"]), "_", " ")
	for _, name := range []string{"value", "values"} {
		if c[name] != nil {
			message += " " + cli.FormatValue(c[name])
		}
	}
	if c["read_as"] != nil {
		message += " (read as " + cli.FormatValue(c["read_as"]) + ")"
	}
	f.WriteString(indent + message + "\n")
}

// writeSteps writes steps numbered from next, with nested steps as 2.1, 2.2 and so on. It returns the
// next unused number.
func (f *ruleFormatter) writeSteps(v any, indent, number string, next int) int {
	list, _ := v.([]any)
	for _, item := range list {
		step, _ := item.(cli.Doc)
		f.writeStep(step, indent, fmt.Sprintf("%s%d", number, next))
		next++
	}
	return next
}

func (f *ruleFormatter) writeStep(step cli.Doc, indent, number string) {
	label := ""
	if step["label"] != nil {
		label = " [" + cli.FormatValue(step["label"]) + "]"
	}
	for _, name := range catalog.SortedFieldNames(step) {
		what, _ := step[name].(cli.Doc)
		if name == "label" || what == nil {
			continue
		}
		fmt.Fprintf(f, "%s%s.%s %s%s\n", indent, number, label, strings.ReplaceAll(name, "_", " "), formatFields(what, "if", "then", "else", "otherwise"))
		below := indent + "   "
		if condition, ok := what["if"].(cli.Doc); ok {
			f.WriteString(below + "if\n")
			f.writeCondition(condition, below+"  ")
		}
		next := 1
		for _, part := range []string{"then", "else", "otherwise"} {
			if what[part] != nil {
				f.WriteString(below + part + "\n")
				next = f.writeSteps(what[part], below+"  ", number+".", next)
			}
		}
	}
}

// formatFields formats the fields of doc, except those listed in except.
func formatFields(doc cli.Doc, except ...string) string {
	var parts []string
	for _, name := range catalog.SortedFieldNames(doc) {
		if contains(except, name) || doc[name] == nil {
			continue
		}
		switch word := strings.ReplaceAll(name, "_", " "); v := doc[name].(type) {
		case bool:
			if v {
				parts = append(parts, word)
			}
		case cli.Doc:
			parts = append(parts, word+" ("+strings.TrimPrefix(formatFields(v), " ")+")")
		default:
			parts = append(parts, word+" "+cli.FormatValue(v))
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return " " + strings.Join(parts, ", ")
}
