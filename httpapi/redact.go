package httpapi

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// Every JSON response passes through respond, which removes what the caller may not see. It goes by
// the types and field names of the body, so it also covers a route that is added later:
//
//   - A value names a conversation if it is a fsm.ConversationID or a field called "conversation".
//   - An object with a field called "contact" that names no conversation needs contacts.read.
//   - A hidden value is dropped from its list, or becomes null if it is optional. Otherwise the
//     object around it is hidden too. If that is the whole body, a read returns 404 and a
//     write an empty object.
//   - A type with private fields implements redactor.
//
// Bodies that are already encoded (CSV, plain text, lists of conversations) cannot be inspected.
// Their handlers select rows with fsm.Caller, and TestAccessMatrix checks them.

// runAndRedact runs a route's handler and redacts its response.
func runAndRedact(a *api, c *request) (response, error) {
	got, err := c.route.handler(a, c)
	if err != nil || got.body == nil {
		return got, err
	}
	v := c.renderedFrom
	if v == nil {
		v = a.auth.view()
	}
	by := c.principal.caller(v)
	if by.Unlimited() {
		return got, nil
	}
	// Without access control any caller may change any conversation, and sees the result.
	r := redaction{view: v, by: by, allConversations: c.route.isWrite() && !v.Settings.Access, preview: c.route.kind == kindPreview}
	body := got.body
	switch {
	case r.redactValue(reflect.ValueOf(&body).Elem()):
	case c.route.isWrite(): // it was committed, and must not look rejected
		body = struct{}{}
	default:
		return response{}, newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title, "there is nothing at this path that you have access to")
	}
	got.body = body
	return got, nil
}

// A redaction removes from one response what its caller may not see.
type redaction struct {
	view *store.State
	by   fsm.Caller

	allConversations bool // none is hidden
	preview          bool // the id placeholderID is a placeholder
}

// A redactor clears its own private fields.
type redactor interface{ redact(*redaction) }

func (r *redaction) canReadContacts() bool { return r.by.Lacks("contacts.read") == nil }

func (v *contactView) redact(r *redaction) {
	if !r.canReadContacts() {
		*v = contactView{ID: v.ID, Addresses: []string{}, Followers: []string{}, contactAttributes: viewContactAttributes(store.Contact{}), Warnings: v.Warnings}
	}
}

// The explanation of a rule trial quotes the contact's fields.
func (v *ruleMatchView) redact(r *redaction) {
	if !r.canReadContacts() {
		v.Because = nil
	}
}

// redactValue redacts a settable value, and reports whether it may be shown at all.
//
// Invariant: only v itself is written. What it refers to is copied first, because a view may share
// memory with the state.
func (r *redaction) redactValue(v reflect.Value) bool {
	switch v.Kind() {
	case reflect.String:
		return v.Type() != reflect.TypeFor[store.ConversationID]() || r.canSeeConversation(v.String())
	case reflect.Interface:
		if v.IsNil() || v.Elem().IsZero() || !redactionPlanOf(v.Elem().Type()).sensitive {
			return true
		}
		inner := settableCopy(v.Elem())
		kept := r.redactValue(inner)
		v.Set(inner)
		return kept && (inner.Kind() != reflect.Pointer || !inner.IsNil())
	case reflect.Pointer:
		if v.IsNil() {
			return true
		}
		if inner := settableCopy(v.Elem()); r.redactValue(inner) {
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

func (r *redaction) filterList(v reflect.Value) {
	if v.Len() == 0 {
		return
	}
	kept := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
	n := 0
	for i := range v.Len() {
		if kept.Index(n).Set(v.Index(i)); r.redactValue(kept.Index(n)) {
			n++
		}
	}
	v.Set(kept.Slice(0, n))
}

func (r *redaction) filterMap(v reflect.Value) {
	if v.Len() == 0 {
		return
	}
	kept := reflect.MakeMapWithSize(v.Type(), v.Len())
	for key, value := range v.Seq2() {
		if value = settableCopy(value); r.redactValue(key) && r.redactValue(value) {
			kept.SetMapIndex(key, value)
		}
	}
	v.Set(kept)
}

func (r *redaction) redactObject(v reflect.Value) bool {
	plan := redactionPlanOf(v.Type())
	if id := stringFieldAt(v, plan.conversation); id != "" {
		if !r.canSeeConversation(id) {
			return false
		}
	} else if stringFieldAt(v, plan.contact) != "" && !r.canReadContacts() {
		return false
	}
	for _, index := range plan.inner {
		if field, err := v.FieldByIndexErr(index); err == nil && !r.redactValue(field) {
			return false
		}
	}
	if private, ok := v.Addr().Interface().(redactor); ok {
		private.redact(r)
	}
	return true
}

func (r *redaction) canSeeConversation(id string) bool {
	if r.allConversations || r.preview && id == placeholderID {
		return true
	}
	row, known := fsm.EverConversationByID(r.view, store.ConversationID(id))
	return !known || r.by.SeesConversation(r.view, row)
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
		case topic == store.NounConversation:
			plan.conversation = f.Index
		case topic == store.NounContact:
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
			return fieldResourceKind(f) != store.NounNone || isSensitive(f.Type, seen)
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

// fieldResourceKind returns the noun whose id a field holds, if that says what its object is about.
func fieldResourceKind(f reflect.StructField) store.Noun {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	text := f.Type.Kind() == reflect.String || f.Type.Kind() == reflect.Pointer && f.Type.Elem().Kind() == reflect.String
	switch {
	case text && (name == "conversation" || name == "id" && f.Type == reflect.TypeFor[store.ConversationID]()):
		return store.NounConversation
	case text && name == "contact":
		return store.NounContact
	default:
		return store.NounNone
	}
}
