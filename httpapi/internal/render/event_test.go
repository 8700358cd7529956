package render

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
)

// TestNewEventFieldsAreOmittedWhenUnset checks that old and new nodes send the same JSON for an event
// during a rolling upgrade. released_event_fields.list lists the fields of the latest release.
func TestNewEventFieldsAreOmittedWhenUnset(t *testing.T) {
	data, err := os.ReadFile("testdata/released_event_fields.list")
	if err != nil {
		t.Fatal(err)
	}
	released := strings.Fields(string(data))
	var check func(prefix string, typ reflect.Type)
	check = func(prefix string, typ reflect.Type) {
		for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, typ.Kind()) {
			typ = typ.Elem()
		}
		if typ.Kind() != reflect.Struct {
			return
		}
		for field := range typ.Fields() {
			name, options, _ := strings.Cut(field.Tag.Get("json"), ",")
			switch {
			case field.Anonymous && name == "":
				check(prefix, field.Type)
			case name == "" || name == "-" || name == "then" || name == "configuration" && prefix != "data.": // these two repeat a type
			case slices.Contains(released, prefix+name):
				check(prefix+name+".", field.Type)
			case !strings.HasPrefix(options, "omit"):
				t.Errorf("%s%s is new and always present: give %s.%s the option omitempty", prefix, name, typ.Name(), field.Name)
			}
		}
	}
	check("", reflect.TypeFor[EventView]())
}
