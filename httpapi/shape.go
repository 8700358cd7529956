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
	fields map[string]field       // for an object
	of     *shape                 // element shape of an array or mapping
	bits   int                    // for an integer
	try    func(raw []byte) error // validates an opaque value

	dropped []string // object fields that are accepted and ignored
}

type shapeKind uint8

const (
	anything shapeKind = iota // the value of an unknown field
	object
	mapping // an object with arbitrary keys
	array
	text
	whole // a non-negative integer
	boolean
	opaque // the type decodes itself
)

// wanted completes the message "must be ...".
var wanted = map[shapeKind]string{
	object: "an object", mapping: "an object", array: "an array", text: "a string",
	whole: "an integer", boolean: "true or false",
}

type field struct {
	number int // position in the struct
	shape  *shape
}

// shapeOf returns the shape of C. It panics on an unsupported type, which can happen only during
// initialisation.
func shapeOf[C any]() *shape { return shapeOfType(of[C]()) }

func shapeOfType(t reflect.Type) *shape { return shapes{}.of(t) }

// shapes memoises struct shapes, including unfinished ones, because types can be recursive.
type shapes map[reflect.Type]*shape

func (known shapes) of(t reflect.Type) *shape {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return &shape{kind: opaque, try: func(raw []byte) error {
			return reflect.New(t).Interface().(json.Unmarshaler).UnmarshalJSON(raw)
		}}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return known.of(t.Elem())
	case reflect.Struct:
		return known.ofStruct(t)
	case reflect.Slice:
		return &shape{kind: array, of: known.of(t.Elem())}
	case reflect.Map:
		return &shape{kind: mapping, of: known.of(t.Elem())}
	case reflect.String:
		return &shape{kind: text}
	case reflect.Bool:
		return &shape{kind: boolean}
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return &shape{kind: whole, bits: t.Bits()}
	default:
		panic(fmt.Sprintf("httpapi: no JSON shape for %s", t)) //tidy:panic while the package is initialized, over types of package fsm
	}
}

func (known shapes) ofStruct(t reflect.Type) *shape {
	if s, begun := known[t]; begun {
		return s
	}
	s := &shape{kind: object, fields: map[string]field{}}
	known[t] = s
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct { // promote embedded fields
			inner := known.of(f.Type)
			for _, part := range slices.SortedFunc(maps.Keys(inner.fields), inner.inOrder) {
				s.fields[part] = field{len(s.fields), inner.fields[part].shape}
			}
			continue
		}
		if f.IsExported() && name != "" && name != "-" {
			s.fields[name] = field{len(s.fields), known.of(f.Type)}
		}
	}
	return s
}

// inOrder compares two fields by declaration order.
func (s *shape) inOrder(a, b string) int { return cmp.Compare(s.fields[a].number, s.fields[b].number) }

// known returns an object's sorted field names, for error messages.
func (s *shape) known() []string { return slices.Sorted(maps.Keys(s.fields)) }

// nearest returns the field that name is probably a typo of, or "".
func (s *shape) nearest(name string) string { return nearestOf(name, s.known()) }

// nearestOf returns the candidate that name is probably a typo of, or "".
func nearestOf(name string, candidates []string) string {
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
