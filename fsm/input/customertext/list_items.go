package customertext

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// ListItems returns store.Submission.ListItems for the fields that rules read. inputs has one entry for each submitted value.
func ListItems(inputs []Input, fields map[string]string) []store.Attribute {
	values := map[string][]string{}
	for _, input := range inputs {
		name := spellAsID(input.Label, store.MaxIDBytes)
		if !strings.Contains(fields[name], ListSeparator) {
			continue
		}
		if value, _ := Clean(input.Value, SingleLine, store.MaxAttributeRunes); value != "" {
			values[name] = append(values[name], value)
		}
	}
	lists := map[string]string{}
	for name, items := range values {
		hasInnerComma := slices.ContainsFunc(items, func(item string) bool { return strings.Contains(item, ListSeparator) })
		if hasInnerComma && strings.Join(items, ListSeparator) == fields[name] {
			lists[name] = strings.Join(items, store.ListItemSeparator)
		}
	}
	return store.SortedAttributes(lists)
}

// JSONItemInputs is like JSONInputs, but has an input for each item of a list.
func JSONItemInputs(members []Member) (inputs []Input) {
	for _, member := range members {
		var items []json.RawMessage
		if json.Unmarshal(member.Value, &items) != nil {
			items = []json.RawMessage{member.Value}
		}
		for _, item := range items {
			inputs = append(inputs, Input{Label: member.Name, Value: JSONText(item)})
		}
	}
	return inputs
}
