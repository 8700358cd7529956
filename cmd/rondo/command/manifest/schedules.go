package manifest

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
)

// diffField formats the change to a field. Lists of hours are compared item by item, so that
// one changed day is easy to find.
func diffField(f catalog.Field, have, want any) []FieldChange {
	before, after := f.HoursItems(have), f.HoursItems(want)
	if before == nil && after == nil {
		return []FieldChange{{f.Pointer, formatFieldValue(f, have), formatFieldValue(f, want)}}
	}
	var list []FieldChange
	gone, added := multisetDifference(before, after), multisetDifference(after, before)
	for _, part := range gone {
		replacement := "-"
		i := slices.IndexFunc(added, func(p catalog.HoursItem) bool { return p.Name == part.Name && p.Name != "" })
		if i >= 0 {
			replacement = added[i].Text
			added = slices.Delete(added, i, i+1)
		}
		list = append(list, FieldChange{itemPointer(f, part), part.Text, replacement})
	}
	for _, part := range added {
		list = append(list, FieldChange{itemPointer(f, part), "-", part.Text})
	}
	return list
}

// multisetDifference returns the multiset difference of list and other.
func multisetDifference(list, other []catalog.HoursItem) (rest []catalog.HoursItem) {
	other = slices.Clone(other)
	for _, part := range list {
		if i := slices.Index(other, part); i >= 0 {
			other = slices.Delete(other, i, i+1)
		} else {
			rest = append(rest, part)
		}
	}
	return rest
}

// newFieldChanges formats a field of a new resource.
func newFieldChanges(f catalog.Field, value any) []FieldChange {
	parts := f.HoursItems(value)
	if parts == nil {
		return []FieldChange{{f.Pointer, "", f.Format(value)}}
	}
	list := make([]FieldChange, 0, len(parts))
	for _, part := range parts {
		list = append(list, FieldChange{itemPointer(f, part), "", part.Text})
	}
	return list
}

// itemPointer returns a pointer that identifies a list item by its date or name.
func itemPointer(f catalog.Field, part catalog.HoursItem) string {
	if part.Name == "" {
		return f.Pointer
	}
	return f.Pointer + "/" + strings.NewReplacer("~", "~0", "/", "~1").Replace(part.Name)
}
