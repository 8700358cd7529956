package render

import (
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A Redaction removes from one response what its caller may not see.
type Redaction struct {
	View *store.State
	By   fsm.Caller

	AllConversations bool // none is hidden
	Preview          bool // the id PlaceholderID is a placeholder
}

// A redactor clears its own private fields.
type redactor interface{ Redact(*Redaction) }

// CanReadContacts reports whether the caller may see contacts' data.
func (r *Redaction) CanReadContacts() bool { return r.By.CheckPermission("contacts.read") == nil }

// RedactValue redacts a settable value, and reports whether it may be shown at all.
//
// Invariant: only v itself is written. What it refers to is copied first, because a view may share
// memory with the state.
func (r *Redaction) RedactValue(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return v.Type() != reflect.TypeFor[store.ConversationID]() || r.canSeeConversation(v.String())
	case reflect.Interface:
		if v.IsNil() || v.Elem().IsZero() || !redactionPlanOf(v.Elem().Type()).sensitive {
			return true
		}
		inner := settableCopy(v.Elem())
		kept := r.RedactValue(inner)
		v.Set(inner)
		return kept && (inner.Kind() != reflect.Pointer || !inner.IsNil())
	case reflect.Pointer:
		if v.IsNil() {
			return true
		}
		if inner := settableCopy(v.Elem()); r.RedactValue(inner) {
			v.Set(inner.Addr())
		} else {
			v.SetZero()
		}
	case reflect.Slice:
		r.filterList(v)
	case reflect.Map:
		r.filterMap(v)
	case reflect.Struct:
		return r.redactObject(v)
	default: // holds no id
	}
	return true
}

func settableCopy(v reflect.Value) reflect.Value {
	settable := reflect.New(v.Type()).Elem()
	settable.Set(v)
	return settable
}

func (r *Redaction) filterList(v reflect.Value) {
	if v.Len() == 0 {
		return
	}
	kept := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	n := 0
	for i := range v.Len() {
		if kept.Index(n).Set(v.Index(i)); r.RedactValue(kept.Index(n)) {
			n++
		}
	}
	v.Set(kept.Slice(0, n))
}

func (r *Redaction) filterMap(v reflect.Value) {
	if v.Len() == 0 {
		return
	}
	kept := reflect.MakeMapWithSize(v.Type(), v.Len())
	for key, value := range v.Seq2() {
		if value = settableCopy(value); r.RedactValue(key) && r.RedactValue(value) {
			kept.SetMapIndex(key, value)
		}
	}
	v.Set(kept)
}

func (r *Redaction) redactObject(v reflect.Value) bool {
	plan := redactionPlanOf(v.Type())
	if id := stringFieldAt(v, plan.conversation); id != "" {
		if !r.canSeeConversation(id) {
			return false
		}
	} else if stringFieldAt(v, plan.contact) != "" && !r.CanReadContacts() {
		return false
	}
	for _, index := range plan.inner {
		if field, err := v.FieldByIndexErr(index); err == nil && !r.RedactValue(field) {
			return false
		}
	}
	if private, ok := v.Addr().Interface().(redactor); ok {
		private.Redact(r)
	}
	return true
}

func (r *Redaction) canSeeConversation(id string) bool {
	if r.AllConversations || r.Preview && id == PlaceholderID {
		return true
	}
	row, known := fsm.ConversationOrTombstoneByID(r.View, store.ConversationID(id))
	return !known || r.By.SeesConversation(r.View, row)
}

// stringFieldAt returns the value of a string field or a pointer to one; "" if there is none.
func stringFieldAt(v reflect.Value, index []int) string {
	if index == nil {
		return ""
	}
	field, err := v.FieldByIndexErr(index)
	if err != nil || field.IsZero() {
		return ""
	}
	return reflect.Indirect(field).String()
}

// A redactionPlan is what redaction needs to know about a type.
type redactionPlan struct {
	sensitive             bool    // a value of the type can hold something to redact
	conversation, contact []int   // the fields of a struct that say what it is about
	inner                 [][]int // its other sensitive fields
}

var redactionPlans sync.Map // by reflect.Type

func redactionPlanOf(t reflect.Type) *redactionPlan {
	plan, ok := redactionPlans.Load(t)
	if !ok {
		plan, _ = redactionPlans.LoadOrStore(t, newRedactionPlan(t))
	}
	return plan.(*redactionPlan) // nothing else is stored
}

func newRedactionPlan(t reflect.Type) *redactionPlan {
	plan := &redactionPlan{sensitive: isSensitive(t, map[reflect.Type]bool{})}
	if t.Kind() != reflect.Struct {
		return plan
	}
	for _, f := range encodedFields(t) {
		switch topic := fieldResourceKind(f); {
		case topic == store.ResourceConversation:
			plan.conversation = f.Index
		case topic == store.ResourceContact:
			plan.contact = f.Index
		case isSensitive(f.Type, map[reflect.Type]bool{}):
			plan.inner = append(plan.inner, f.Index)
		}
	}
	return plan
}

// isSensitive reports whether a type can hold something to redact. seen ends the search in types
// that contain themselves.
func isSensitive(t reflect.Type, seen map[reflect.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		return isSensitive(t.Elem(), seen)
	case reflect.Map:
		return isSensitive(t.Key(), seen) || isSensitive(t.Elem(), seen)
	case reflect.Struct:
		return reflect.PointerTo(t).Implements(reflect.TypeFor[redactor]()) || slices.ContainsFunc(encodedFields(t), func(f reflect.StructField) bool {
			return fieldResourceKind(f) != store.ResourceNone || isSensitive(f.Type, seen)
		})
	default:
		return t.Kind() == reflect.Interface || t == reflect.TypeFor[store.ConversationID]()
	}
}

// encodedFields returns the fields of a struct that appear in its JSON, including promoted ones.
func encodedFields(t reflect.Type) []reflect.StructField {
	return slices.DeleteFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool {
		return f.Anonymous || !f.IsExported() || f.Tag.Get("json") == "-"
	})
}

// fieldResourceKind returns the kind of resource whose id a field holds, if that says what its object is about.
func fieldResourceKind(f reflect.StructField) store.ResourceKind {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	text := f.Type.Kind() == reflect.String || f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() == reflect.String
	switch {
	case text && (name == "conversation" || name == "id" && f.Type == reflect.TypeFor[store.ConversationID]()):
		return store.ResourceConversation
	case text && name == "contact":
		return store.ResourceContact
	default:
		return store.ResourceNone
	}
}
