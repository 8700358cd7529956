package fsm

import (
	"reflect"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// The struct tags that give a field's feature level, and the enumeration of its values in gatedEnumValues.
const (
	sinceTag = "since"
	enumTag  = "enum"
)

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
	if !r.hasGatedFields && r.typ != reflect.TypeFor[MakeChanges]() {
		return r.since
	}
	command, err := r.decode(it.Body)
	if err != nil {
		return store.Semantics + 1
	}
	need := max(r.since, levelRequiredBy(reflect.ValueOf(command)))
	if several, ok := command.(MakeChanges); ok {
		need = max(need, several.requiredLevel())
	}
	return need
}

// NewEntry returns an entry for items in a cluster at feature level publishRuleDirectly. The entry is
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

// levelRequiredBy returns the highest feature level required by the fields and enum values set in v.
func levelRequiredBy(v reflect.Value) (need uint32) {
	need = store.FirstSemantics
	switch v.Kind() {
	case reflect.String:
		if v.Type() == remarkType {
			need = Remark(v.String()).requiredLevel()
		}
	case reflect.Pointer, reflect.Interface:
		if !v.IsNil() {
			need = levelRequiredBy(v.Elem())
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			need = max(need, levelRequiredBy(v.Index(i)))
		}
	case reflect.Struct:
		if v.Type() == conditionType {
			need = comparisonLevel(&store.Condition{Field: v.FieldByName("Field").String(), Op: v.FieldByName("Op").String()})
		}
		for i := range v.NumField() {
			if field := v.Field(i); !field.IsZero() {
				f := v.Type().Field(i)
				need = max(need, fieldLevel(f), enumValueLevel(f.Tag.Get(enumTag), field), levelRequiredBy(field))
			}
		}
	default: // scalars, and maps, which hold no gated values
	}
	return need
}

// fieldLevel returns the feature level that introduced a field.
func fieldLevel(f reflect.StructField) uint32 {
	tag := f.Tag.Get(sinceTag)
	if tag == "" {
		return store.FirstSemantics
	}
	return uint32(store.Must(strconv.ParseUint(tag, 10, 32)))
}

// enumValueLevel returns the highest feature level among the values of an enumeration in v.
func enumValueLevel(enum string, v reflect.Value) (need uint32) {
	if enum == "" {
		return 0
	}
	switch v.Kind() {
	case reflect.String:
		need = gatedEnumValues[enum+" "+v.String()]
	case reflect.Slice:
		for i := range v.Len() {
			need = max(need, enumValueLevel(enum, v.Index(i)))
		}
	case reflect.Pointer:
		need = enumValueLevel(enum, v.Elem())
	default: // has no enum values
	}
	return need
}

// hasGatedFields reports whether a type contains a gated field or value at any depth. seen stops the
// recursion in recursive types.
func hasGatedFields(t reflect.Type, seen map[reflect.Type]bool) bool {
	if t == remarkType {
		return true
	}
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return hasGatedFields(t.Elem(), seen)
	case reflect.Struct:
		for i := range t.NumField() {
			if f := t.Field(i); f.Tag.Get(sinceTag) != "" || f.Tag.Get(enumTag) != "" || hasGatedFields(f.Type, seen) {
				return true
			}
		}
	default: // has no nested types
	}
	return false
}
