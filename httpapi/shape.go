package httpapi

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// A shape describes the JSON that decodes into a Go type. It is built once per command, so that
// validation needs no reflection.
type shape struct {
	kind   shapeKind
	fields map[string]shapeField  // for an object
	elem   *shape                 // element shape of an array or mapping
	bits   int                    // for an integer
	try    func(raw []byte) error // validates an opaque value

	ignored []string // object fields that are accepted and ignored
}

type shapeKind uint8

const (
	shapeAny shapeKind = iota // the value of an unknown field
	shapeObject
	shapeMap // an object with arbitrary keys
	shapeArray
	shapeString
	shapeInteger // a non-negative integer
	shapeBool
	shapeOpaque // the type decodes itself
)

// shapeDescriptions completes the message "must be ...".
var shapeDescriptions = map[shapeKind]string{
	shapeObject: "an object", shapeMap: "an object", shapeArray: "an array", shapeString: "a string",
	shapeInteger: "an integer", shapeBool: "true or false",
}

type shapeField struct {
	number int // position in the struct
	shape  *shape
}

// shapeOf returns the shape of C. It panics on an unsupported type, which can happen only during
// initialisation.
func shapeOf[C any]() *shape { return shapeOfType(reflect.TypeFor[C]()) }

func shapeOfType(t reflect.Type) *shape { return shapeCache{}.of(t) }

// shapeCache memoises struct shapes, including unfinished ones, because types can be recursive.
type shapeCache map[reflect.Type]*shape

func (known shapeCache) of(t reflect.Type) *shape {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return &shape{kind: shapeOpaque, try: func(raw []byte) error {
			return reflect.New(t).Interface().(json.Unmarshaler).UnmarshalJSON(raw)
		}}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return known.of(t.Elem())
	case reflect.Struct:
		return known.ofStruct(t)
	case reflect.Slice:
		return &shape{kind: shapeArray, elem: known.of(t.Elem())}
	case reflect.Map:
		return &shape{kind: shapeMap, elem: known.of(t.Elem())}
	case reflect.String:
		return &shape{kind: shapeString}
	case reflect.Bool:
		return &shape{kind: shapeBool}
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return &shape{kind: shapeInteger, bits: t.Bits()}
	default:
		panic(fmt.Sprintf("httpapi: no JSON shape for %s", t)) //tidy:panic while the package is initialized, over types of package fsm
	}
}

func (known shapeCache) ofStruct(t reflect.Type) *shape {
	if s, begun := known[t]; begun {
		return s
	}
	s := &shape{kind: shapeObject, fields: map[string]shapeField{}}
	known[t] = s
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct { // promote embedded fields
			inner := known.of(f.Type)
			for _, part := range slices.SortedFunc(maps.Keys(inner.fields), inner.compareFields) {
				s.fields[part] = shapeField{len(s.fields), inner.fields[part].shape}
			}
			continue
		}
		if f.IsExported() && name != "" && name != "-" {
			s.fields[name] = shapeField{len(s.fields), known.of(f.Type)}
		}
	}
	return s
}

// compareFields compares two fields by declaration order.
func (s *shape) compareFields(a, b string) int {
	return cmp.Compare(s.fields[a].number, s.fields[b].number)
}

// fieldNames returns an object's sorted field names, for error messages.
func (s *shape) fieldNames() []string { return slices.Sorted(maps.Keys(s.fields)) }

// closestField returns the field that name is probably a typo of, or "".
func (s *shape) closestField(name string) string { return closestName(name, s.fieldNames()) }

// closestName returns the candidate that name is probably a typo of, or "".
func closestName(name string, candidates []string) string {
	best, bestDistance := "", max(2, len(name)/3)+1
	if len(name) > 40 {
		return ""
	}
	for _, known := range candidates {
		if d := store.LettersApart(strings.ToLower(name), known); d < bestDistance && d < len(known) {
			best, bestDistance = known, d
		}
	}
	return best
}
