package fsm

import (
	"reflect"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

const sinceTag = "since"

var (
	remarkType    = reflect.TypeFor[Remark]()
	conditionType = reflect.TypeFor[store.Condition]()
)

// Needs returns the feature level that must be active before the item can be written to the log.
func (it Item) Needs() uint32 {
	at, known := searchKind(it.Kind)
	if !known {
		return store.Semantics + 1
	}
	r := registrations[at]
	if !r.later && r.typ != reflect.TypeFor[MakeChanges]() {
		return r.since
	}
	command, err := r.decode(it.Body)
	if err != nil {
		return store.Semantics + 1
	}
	need := max(r.since, neededBy(reflect.ValueOf(command)))
	if several, ok := command.(MakeChanges); ok {
		need = max(need, several.needs())
	}
	return need
}

// NewEntry returns an entry for items in a cluster at feature level inForce. The entry is
// stamped with the highest level that it needs, so a node that cannot read an item stops with an
// error before applying it.
func NewEntry(inForce uint32, timeMs int64, items []Item) Entry {
	e := Entry{Format: EntryFormat, MinSemantics: inForce, TimeMs: timeMs, Items: items}
	if inForce >= store.Semantics {
		return e // no item that this binary can read needs more
	}
	for _, it := range items {
		e.MinSemantics = max(e.MinSemantics, it.Needs())
	}
	return e
}

// neededBy returns the highest feature level required by the fields and enum values set in v.
func neededBy(v reflect.Value) (need uint32) {
	need = store.FirstSemantics
	switch v.Kind() {
	case reflect.String:
		if v.Type() == remarkType {
			need = Remark(v.String()).needs()
		}
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			need = neededBy(v.Elem())
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			need = max(need, neededBy(v.Index(i)))
		}
	case reflect.Struct:
		if v.Type() == conditionType {
			need = comparisonNeeds(&store.Condition{Field: v.FieldByName("Field").String(), Op: v.FieldByName("Op").String()})
		}
		for i := range v.NumField() {
			if field := v.Field(i); !field.IsZero() {
				need = max(need, cameWith(v.Type().Field(i)).of(field), neededBy(field))
			}
		}
	default: // scalars, and maps, which hold no gated values
	}
	return need
}

// A coming is a parsed since tag: the feature level of a field, and of its individual values.
type coming struct {
	field uint32
	words map[string]uint32
}

func cameWith(f reflect.StructField) coming {
	tag := f.Tag.Get(sinceTag)
	if tag == "" {
		return coming{field: store.FirstSemantics}
	}
	c := coming{field: store.FirstSemantics, words: map[string]uint32{}}
	for part := range strings.SplitSeq(tag, ",") {
		word, number, ofWord := strings.Cut(part, "=")
		if !ofWord {
			number = word
		}
		n := uint32(store.Must(strconv.ParseUint(number, 10, 32)))
		if ofWord {
			c.words[word] = n
		} else {
			c.field = n
		}
	}
	return c
}

// of returns the feature level required by a field that is set.
func (c coming) of(field reflect.Value) uint32 {
	need := c.field
	if len(c.words) == 0 {
		return need
	}
	switch field.Kind() {
	case reflect.String:
		need = max(need, c.words[field.String()])
	case reflect.Slice:
		for i := range field.Len() {
			need = max(need, c.of(field.Index(i)))
		}
	case reflect.Pointer:
		need = max(need, c.of(field.Elem()))
	default: // has no enum values
	}
	return need
}

// hasLater reports whether a type contains a gated field or value at any depth. seen stops the
// recursion in recursive types.
func hasLater(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == remarkType {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return hasLater(t.Elem(), seen)
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); f.Tag.Get(sinceTag) != "" || hasLater(f.Type, seen) {
				return true
			}
		}
	default: // has no nested types
	}
	return false
}
