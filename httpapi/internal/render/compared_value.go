package render

import "github.com/rondohq/rondo/fsm/store"

// A ComparedValueView is the value that a rule's condition found in a field.
type ComparedValueView struct {
	Field string `json:"field"` // The condition's field, such as `contact.field.employees`.
	Value string `json:"value"` // The value, as it was entered. Empty if there was none.
	// The condition's `read_as`, if the value cannot be read that way and therefore counts as empty. Otherwise omitted.
	UnreadableAs string `json:"unreadable_as,omitempty"`
}

// ViewComparedValues renders the values of a condition's fields.
func ViewComparedValues(values []store.ComparedValue) []ComparedValueView {
	views := make([]ComparedValueView, 0, len(values))
	for _, value := range values {
		views = append(views, ComparedValueView{Field: value.Field, Value: value.Text, UnreadableAs: value.UnreadableAs})
	}
	return views
}
