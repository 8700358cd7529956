package fsm

import (
	"flag"
	"fmt"
	"maps"
	"math"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/domains"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

var release = flag.Bool("release", false, "write down what the newest semantics brought: from then on nothing may be added to them")

// laterPermissions maps the permissions added after access control to their feature levels.
var laterPermissions = map[Permission]uint32{"backups.read": 4, "backups.write": 4, "changes.make": 4, "cluster.debug": 4, "reports.read": 4,
	"connectors.read": 5, "connectors.write": 5, "webhooks.read": 5, "webhooks.write": 5}

// laterTables maps the tables that were added as a whole to their feature levels.
var laterTables = map[string]uint32{
	"accounts": 8, "formermembers": 10, "tokens": 2, "sessions": 2, "credentials": 2, "tries": 2, "connectors": 5, "links": 5,
	"awaited": 5, "webhooks": 5, "deliveries": 5, "mirrors": 5, "helpdesks": 5, "pollcursors": 7, "traces": 5,
	"lastassignees": 5, "texts": 6, "replypaths": 7, "faileditems": 10, "submissions": 11, "previews": 11, "automaticsent": 11,
	"setaside": 15, "messagehints": 15,
}

// taggedWord matches a row of gatedEnumValues that a field refers to with its enum tag. A release
// may lack the tag, so only TestReleasedValues can tell whether such a line is new.
var taggedWord = regexp.MustCompile(`/\d+ takes `)

// TestFeatureLevelCatalog checks that each command, field and enum value has the feature level at which it
// was introduced. The levels in testdata/semantics are released and must not change, because other versions
// in the same cluster know exactly those lists.
func TestFeatureLevelCatalog(t *testing.T) {
	found := wireCatalog(t)
	for n := uint32(store.FirstFeatureLevel); n <= store.MaxFeatureLevel; n++ {
		var have []string
		for resource, since := range found {
			if since == n {
				have = append(have, resource)
			}
		}
		slices.Sort(have)
		path := fmt.Sprintf("testdata/semantics/%d.txt", n)
		data, err := os.ReadFile(path)
		if os.IsNotExist(err) && *release {
			err = os.WriteFile(path, []byte(strings.Join(have, "\n")+"\n"), 0o644)
			data = []byte(strings.Join(have, "\n"))
		}
		if os.IsNotExist(err) && n == store.MaxFeatureLevel {
			continue // not released yet
		}
		if err != nil {
			t.Fatal(err)
		}
		released := strings.Split(strings.TrimSpace(string(data)), "\n")
		next := uint32(store.MaxFeatureLevel)
		if n == store.MaxFeatureLevel {
			next++
		}
		for _, resource := range have {
			if !slices.Contains(released, resource) && !taggedWord.MatchString(resource) {
				t.Errorf("%q is new, but feature level %d is released. Declare it as level %d: "+
					"for a field, add a since tag; for a command, use registerCommandSince in fsm/commands.go; "+
					"for an enum value, event, cause, note or warning, add a row to gatedEnumValues in fsm/semantics.go; "+
					"for a verdict, correct its row in rotation/verdict.go; "+
					"for a table, add one to laterTables. If MaxFeatureLevel in fsm/store/feature_level.go is lower, raise it", resource, n, next)
			}
		}
		for _, resource := range released {
			if !slices.Contains(have, resource) {
				t.Errorf("%q was released at feature level %d, but is missing or declared as newer. Restore it: stored logs and snapshots contain it", resource, n)
			}
		}
	}
}

// wireCatalog returns everything that can occur in a log or a snapshot, with the feature level that
// introduced it.
func wireCatalog(t *testing.T) map[string]uint32 {
	found := map[string]uint32{}
	add := func(resource string, since uint32) {
		if was, ok := found[resource]; !ok || since < was {
			found[resource] = since
		}
	}
	for _, r := range registrations {
		add("command "+r.name, r.since)
		collectFields(t, r.typ, r.name, r.since, add, nil)
	}
	collectFields(t, reflect.TypeFor[Entry](), "entry", store.FirstFeatureLevel, add, nil)
	collectFields(t, reflect.TypeFor[store.SnapshotHeader](), "header", store.FirstFeatureLevel, add, nil)
	collectFields(t, reflect.TypeFor[store.Record](), "record", store.FirstFeatureLevel, add, nil)
	state := reflect.TypeFor[store.State]()
	for i := range state.NumField() {
		if all, ok := state.Field(i).Type.MethodByName("All"); ok {
			row := all.Type.Out(0).In(0).In(0) // iter.Seq[row]
			// Some tables were released under other names.
			name := strings.NewReplacer("tombstones", "traces", "jobs", "chores", "ruleversions", "editions",
				"signinfailures", "tries", "desksyncs", "mirrors").Replace(strings.ToLower(state.Field(i).Name))
			collectFields(t, row, "row of "+name, max(store.FirstFeatureLevel, laterTables[name]), add, nil)
		}
	}
	for _, right := range permissionTable {
		for role := range store.RoleCount {
			if right.IsGrantedTo(role) {
				add(fmt.Sprintf("right %s of %s", right.Permission, role), max(2, laterPermissions[right.Permission], gatedEnumValues["role "+role.String()])) // Apply depends on them
			}
		}
	}
	lists := enumerations()
	lists["warning"] = store.Warnings(math.MaxUint32).Names()
	for v := rotation.Eligible; v.String() != "unknown"; v++ {
		add("verdict "+v.String(), v.FeatureLevel())
	}
	for list, words := range lists {
		for _, word := range words {
			add(list+" "+word, max(store.FirstFeatureLevel, gatedEnumValues[list+" "+word]))
		}
	}
	every := slices.Concat(samples, slices.Collect(maps.Values(laterSamples)))
	for _, c := range every {
		collectEnumValues(c, add)
	}
	for _, list := range [][]string{store.TriggerNames(), store.ConditionFieldNames(), store.TemplatePlaceholderNames()} {
		for _, word := range list {
			add("word of rules "+word, max(store.FirstFeatureLevel, gatedEnumValues["word of rules "+word]))
		}
	}
	add("reading tables "+store.ReadingTablesDigest(), feature.AnswerReadings.Level())
	for _, reading := range store.ReadingNames {
		add("reading "+reading, feature.AnswerReadings.Level())
	}
	for level := domains.FirstLevel; level <= store.MaxFeatureLevel; level++ {
		add(fmt.Sprintf("domain lists of level %d: %s", level, domains.Digest(level)), level)
	}
	return found
}

// collectFields adds the fields of a type by their numbers, at any depth.
func collectFields(t *testing.T, typ reflect.Type, at string, since uint32, add func(string, uint32), above []reflect.Type) {
	for typ.Kind() == reflect.Pointer || typ.Kind() == reflect.Slice || typ.Kind() == reflect.Array || typ.Kind() == reflect.Map {
		if typ.Kind() == reflect.Map && hasGatedFields(typ.Elem(), map[reflect.Type]bool{}) {
			t.Errorf("%s of %s holds something later, and levelRequiredBy does not look into maps", typ, at)
		}
		typ = typ.Elem()
	}
	if typ.Kind() != reflect.Struct || slices.Contains(above, typ) {
		return
	}
	above = append(slices.Clone(above), typ)
	for i := range typ.NumField() {
		f := typ.Field(i)
		number, options, _ := strings.Cut(f.Tag.Get("cbor"), ",")
		switch {
		case number == "-":
			continue
		case f.Anonymous && number == "":
			collectFields(t, f.Type, at, since, add, above)
			continue
		case number == "":
			number = f.Name // encoded as an array, by position
		}
		came := max(since, fieldLevel(f))
		if came > since && !strings.Contains(options, "omitempty") && !strings.Contains(options, "omitzero") {
			t.Errorf("%s.%s came with semantics %d and is always written: add omitempty or omitzero", typ, f.Name, came)
		}
		add(at+"/"+number, came)
		for row, n := range gatedEnumValues {
			if word, ok := strings.CutPrefix(row, f.Tag.Get(enumTag)+" "); ok {
				add(at+"/"+number+" takes "+word, n)
			}
		}
		collectFields(t, f.Type, at+"/"+number, came, add, above)
	}
}

// collectEnumValues adds the enum values of a command's fields, as listed in the validation error for an
// unknown value.
func collectEnumValues(c Command, add func(string, uint32)) {
	at, _ := findRegistrationIndex(kindOf(c))
	since := registrations[at].since
	forEachSettableString(reflect.ValueOf(&c).Elem(), func(set func(string), field reflect.StructField) {
		since := max(since, fieldLevel(field))
		set("no such word")
		r, _ := c.Validate().(*store.Rejection) //nolint:errorlint // Validate gives nothing else
		set("")
		if r == nil {
			return
		}
		for _, f := range r.Fields {
			if _, list, ok := strings.Cut(f.Detail, " is not one of "); ok {
				for word := range strings.SplitSeq(list, ", ") {
					add(fmt.Sprintf("%s %s takes %s", kindOf(c).Name(), f.Pointer, word), max(since, gatedEnumValues[field.Tag.Get(enumTag)+" "+word]))
				}
			}
		}
	})
}

// forEachSettableString calls f for each string in v, with a function that sets it.
func forEachSettableString(v reflect.Value, f func(set func(string), field reflect.StructField)) {
	var walk func(v reflect.Value, field reflect.StructField, put func(reflect.Value))
	walk = func(v reflect.Value, field reflect.StructField, put func(reflect.Value)) {
		switch v.Kind() {
		case reflect.Interface, reflect.Pointer:
			if v.IsNil() {
				return
			}
			inner := reflect.New(v.Elem().Type()).Elem()
			inner.Set(v.Elem())
			walk(inner, field, func(changed reflect.Value) {
				if v.Kind() == reflect.Pointer {
					changed = changed.Addr()
				}
				put(changed)
			})
		case reflect.Slice:
			for i := range v.Len() {
				inner := reflect.New(v.Index(i).Type()).Elem()
				inner.Set(v.Index(i))
				walk(inner, field, func(changed reflect.Value) {
					list := reflect.MakeSlice(v.Type(), v.Len(), v.Len())
					reflect.Copy(list, v)
					list.Index(i).Set(changed)
					put(list)
				})
			}
		case reflect.Struct:
			for i := range v.NumField() {
				if v.Type().Field(i).IsExported() {
					inner := reflect.New(v.Field(i).Type()).Elem()
					inner.Set(v.Field(i))
					walk(inner, v.Type().Field(i), func(changed reflect.Value) {
						whole := reflect.New(v.Type()).Elem()
						whole.Set(v)
						whole.Field(i).Set(changed)
						put(whole)
					})
				}
			}
		case reflect.String:
			was := v.String()
			f(func(text string) {
				if text == "" {
					text = was
				}
				put(reflect.ValueOf(text).Convert(v.Type()))
			}, field)
		default: // holds no string
		}
	}
	walk(v, reflect.StructField{}, func(changed reflect.Value) { v.Set(changed) })
}

type newerCommand struct {
	ID     string       `cbor:"1,keyasint"`
	Colour string       `cbor:"2,keyasint,omitempty" since:"3"`
	Way    string       `cbor:"3,keyasint,omitempty" enum:"strategy"`
	Parts  []newerPart  `cbor:"4,keyasint,omitempty"`
	One    *newerPart   `cbor:"5,keyasint,omitempty"`
	Ways   []string     `cbor:"6,keyasint,omitempty" enum:"event"`
	Plain  map[int]bool `cbor:"7,keyasint,omitempty"`
}

type newerPart struct {
	Size int `cbor:"1,keyasint,omitempty" since:"7"`
}

// TestRequiredFeatureLevel checks that the level depends on the fields and values actually used.
func TestRequiredFeatureLevel(t *testing.T) {
	for _, c := range []struct {
		command newerCommand
		need    uint32
	}{
		{newerCommand{ID: "a", Parts: []newerPart{{}}, One: &newerPart{}, Ways: []string{"up"}, Plain: map[int]bool{1: true}}, 1},
		{newerCommand{Colour: "red"}, 3},
		{newerCommand{Way: "fewest_given"}, 8},
		{newerCommand{Way: "forward"}, 1},
		{newerCommand{Ways: []string{"up", "webhook.missed"}, Colour: "red"}, 5},
		{newerCommand{Parts: []newerPart{{}, {2}}}, 7},
		{newerCommand{One: &newerPart{1}}, 7},
	} {
		if need := levelRequiredBy(reflect.ValueOf(c.command)); need != c.need {
			t.Errorf("%+v needs %d, not %d", c.command, need, c.need)
		}
	}
	if !hasGatedFields(reflect.TypeFor[newerCommand](), map[reflect.Type]bool{}) || hasGatedFields(reflect.TypeFor[PutMember](), map[reflect.Type]bool{}) {
		t.Error("which types hold something later is not known")
	}
}

// checkWithinFeatureLevel fails if a state holds data of a feature level that is not yet active. A node of an
// older version could not read its snapshot.
func checkWithinFeatureLevel(t interface {
	Helper()
	Fatalf(format string, args ...any)
}, s *store.State,
) {
	t.Helper()
	if need := levelRequiredBy(reflect.ValueOf(s.Meta)); need > s.FeatureLevel {
		t.Fatalf("what the state knows of itself needs semantics %d, and %d are in force: %+v", need, s.FeatureLevel, s.Meta)
	}
	tables := reflect.ValueOf(s).Elem()
	for i := range tables.NumField() {
		all := tables.Field(i).Addr().MethodByName("All")
		if !all.IsValid() {
			continue
		}
		for row := range all.Call(nil)[0].Seq() {
			if need := levelRequiredBy(row); need > s.FeatureLevel {
				t.Fatalf("a row needs semantics %d, and %d are in force: %+v", need, s.FeatureLevel, row)
			}
		}
	}
	for rec := range s.Records.From(store.RecordID{}) {
		if need := max(levelRequiredBy(reflect.ValueOf(rec)), gatedEnumValues["event "+rec.Event.String()]); need > s.FeatureLevel {
			t.Fatalf("a record needs semantics %d, and %d are in force: %+v", need, s.FeatureLevel, rec)
		}
	}
}
