package strictjson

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

// A Shape describes the JSON that decodes into a Go type. It is built once per command, so that
// validation needs no reflection.
type Shape struct {
	Kind     shapeKind
	Fields   map[string]shapeField  // for an object
	Elem     *Shape                 // element shape of an array or mapping
	Bits     int                    // for an integer
	validate func(raw []byte) error // validates an opaque value

	Ignored []string // object fields that are accepted and ignored
	Extra   []string // object fields that the handler decodes itself
}

// A shapeKind is the JSON type that a Shape accepts.
type shapeKind uint8

const (
	shapeAny shapeKind = iota // the value of an unknown field
	ShapeObject
	ShapeMap // an object with arbitrary keys
	ShapeArray
	ShapeString
	ShapeInteger // a non-negative integer
	ShapeBool
	ShapeOpaque // the type decodes itself
)

// shapeDescriptions completes the message "must be ...".
var shapeDescriptions = map[shapeKind]string{
	ShapeObject: "an object", ShapeMap: "an object", ShapeArray: "an array", ShapeString: "a string",
	ShapeInteger: "an integer", ShapeBool: "true or false",
}

type shapeField struct {
	Number int // position in the struct
	Shape  *Shape
}

// ShapeOf returns the shape of C. It panics on an unsupported type, which can happen only during
// initialisation.
func ShapeOf[C any]() *Shape { return ShapeOfType(reflect.TypeFor[C]()) }

// ShapeOfType is ShapeOf for a reflect.Type.
func ShapeOfType(t reflect.Type) *Shape { return shapeCache{}.of(t) }

// shapeCache memoises struct shapes, including unfinished ones, because types can be recursive.
type shapeCache map[reflect.Type]*Shape

func (known shapeCache) of(t reflect.Type) *Shape {
	if reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		return &Shape{Kind: ShapeOpaque, validate: func(raw []byte) error {
			return reflect.New(t).Interface().(json.Unmarshaler).UnmarshalJSON(raw)
		}}
	}
	switch t.Kind() {
	case reflect.Pointer:
		return known.of(t.Elem())
	case reflect.Struct:
		return known.ofStruct(t)
	case reflect.Slice:
		return &Shape{Kind: ShapeArray, Elem: known.of(t.Elem())}
	case reflect.Map:
		return &Shape{Kind: ShapeMap, Elem: known.of(t.Elem())}
	case reflect.String:
		return &Shape{Kind: ShapeString}
	case reflect.Bool:
		return &Shape{Kind: ShapeBool}
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return &Shape{Kind: ShapeInteger, Bits: t.Bits()}
	default:
		panic(fmt.Sprintf("httpapi: no JSON shape for %s", t)) //nolint:forbidigo // while the package is initialized, over types of package fsm
	}
}

func (known shapeCache) ofStruct(t reflect.Type) *Shape {
	if s, inProgress := known[t]; inProgress {
		return s
	}
	s := &Shape{Kind: ShapeObject, Fields: map[string]shapeField{}}
	known[t] = s
	for i := range t.NumField() {
		f := t.Field(i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct { // promote embedded fields
			inner := known.of(f.Type)
			for _, part := range slices.SortedFunc(maps.Keys(inner.Fields), inner.compareFields) {
				promoted := inner.Fields[part]
				promoted.Number = len(s.Fields)
				s.Fields[part] = promoted
			}
			continue
		}
		if f.IsExported() && name != "" && name != "-" {
			s.Fields[name] = shapeField{len(s.Fields), known.of(f.Type)}
		}
	}
	return s
}

// compareFields compares two fields by declaration order.
func (s *Shape) compareFields(a, b string) int {
	return cmp.Compare(s.Fields[a].Number, s.Fields[b].Number)
}

// FieldNames returns an object's sorted field names.
func (s *Shape) FieldNames() []string { return slices.Sorted(maps.Keys(s.Fields)) }

// listValidFields returns the sorted names of the fields that have an effect, for error messages.
func (s *Shape) listValidFields() []string {
	names := append(s.FieldNames(), s.Extra...)
	slices.Sort(names)
	return names
}

// ClosestField returns the field that name is probably a typo of, or "".
func (s *Shape) ClosestField(name string) string { return ClosestName(name, s.listValidFields()) }

// ClosestName returns the candidate that name is probably a typo of, or "".
func ClosestName(name string, candidates []string) string {
	best, bestDistance := "", max(2, len(name)/3)+1
	if len(name) > 40 {
		return ""
	}
	for _, known := range candidates {
		if d := store.EditDistance(strings.ToLower(name), known); d < bestDistance && d < len(known) {
			best, bestDistance = known, d
		}
	}
	return best
}
