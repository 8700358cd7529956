package fsm

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestReleasedValues tries other values in every field of the recorded commands. A node may propose
// a value at a released feature level if and only if that release's own validation accepted it.
// Otherwise the nodes of a cluster disagree about the command during a rolling upgrade.
func TestReleasedValues(t *testing.T) {
	tier.Require(t, tier.All)
	newest := uint32(released.Newest().FeatureLevel)
	var logs []recordedLog
	accepted := map[string]uint32{}
	for level := uint32(store.FirstFeatureLevel); level <= newest; level++ {
		r := readRecording(t, level)
		logs = append(logs, r.Logs...)
		for _, name := range r.Values {
			accepted[name] = level
		}
	}
	eachCommandVariant(t, logs, func(v variant) {
		if v.command.Validate() != nil {
			// The release validated the stored command, from which encoding may have omitted the invalid value.
			if accepted[v.name()] != 0 && store.Must(DecodeItem(v.item())).Validate() == nil {
				delete(accepted, v.name())
			}
			return
		}
		level := max(v.level, v.item().RequiredFeatureLevel())
		if level > newest {
			return
		}
		if _, recorded := accepted[v.name()]; v.uninformative && !recorded {
			return
		}
		if accepted[v.name()] != level {
			t.Errorf("%s could be proposed at feature level %d, but that is not the level of the release that introduced it. "+
				"Give an enum value a row in gatedEnumValues and its field an enum tag; for a wider range, see RateSettings.LongWindow", v.name(), level)
		}
		delete(accepted, v.name())
	})
	for _, name := range slices.Sorted(maps.Keys(accepted)) {
		t.Errorf("%s is valid at feature level %d in its release, but not here. Restore it: stored logs may contain it", name, accepted[name])
	}
}

// A variant is a recorded command with another value in one field.
type variant struct {
	command Command
	level   uint32 // of the command's log
	field   string
	value   any

	// uninformative is set if a release accepts the variant even if it never recorded it: the command
	// is the recorded one, or the value is a new dotted word in a field that takes any domain name.
	uninformative bool
}

func (v variant) name() string { return fmt.Sprintf("%s = %.60s", v.field, fmt.Sprint(v.value)) }
func (v variant) item() Item   { return NewItem(v.command, "", "", store.IdempotencyKey{}) }

// eachCommandVariant varies each field of each kind of command, in the first command where it is set and in
// the first where it is not. The variant is valid only during the call.
func eachCommandVariant(t *testing.T, logs []recordedLog, try func(variant)) {
	words, seen := sourceStringLiterals(t), map[string]bool{}
	for _, log := range logs {
		for _, e := range log.Entries {
			for _, it := range e.Items {
				c := store.Must(DecodeItem(it))
				if _, raises := c.(RaiseSemantics); raises {
					continue // the leader proposes only a level that every node has announced
				}
				// Releases had a plain bool here, and eachScalar does not follow a nil pointer.
				const keepPlans = "agent.presence /240 (unset)"
				if put, isPresence := c.(PutPresence); isPresence && !seen[keepPlans] {
					seen[keepPlans] = true
					put.KeepPlans = new(true)
					try(variant{command: put, level: log.Level, field: keepPlans, value: true})
				}
				root := reflect.New(reflect.TypeOf(c)).Elem()
				root.Set(reflect.ValueOf(c))
				eachScalar(root, "", func(name string, field reflect.Value) {
					if name = it.Kind.Name() + " " + name; field.IsZero() {
						name += " (unset)"
					}
					if seen[name] {
						return
					}
					seen[name] = true
					was := reflect.ValueOf(field.Interface())
					with := func(value any) Command {
						field.Set(reflect.ValueOf(value).Convert(field.Type()))
						return root.Interface().(Command)
					}
					accepts := func(text string) bool { return with(text).Validate() == nil }
					takesDomains := field.Kind() == reflect.String && accepts("no.such_word") && !accepts("nosuchword")
					for _, value := range valuesFor(field, words, accepts) {
						command := with(value)
						try(variant{command, log.Level, name, value, field.Equal(was) && was.IsZero() || takesDomains && strings.Contains(field.String(), ".")})
					}
					field.Set(was)
				})
			}
		}
	}
}

// eachScalar calls f with each string, number and flag in v that the log stores.
func eachScalar(v reflect.Value, name string, f func(name string, field reflect.Value)) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			eachScalar(v.Elem(), name, f)
		}
	case reflect.Slice:
		for i := 0; i < v.Len() && v.Type().Elem().Kind() != reflect.Uint8; i++ {
			eachScalar(v.Index(i), name, f)
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if number, _, _ := strings.Cut(v.Type().Field(i).Tag.Get("cbor"), ","); v.Field(i).CanSet() && number != "-" {
				path := name + "/" + number // numbers never change, unlike names
				if v.Type() == conditionType {
					path = "condition/" + number // at any depth
					if v.Type().Field(i).Name == "Op" {
						path += " of " + v.FieldByName("Field").String()
					}
				}
				eachScalar(v.Field(i), path, f)
			}
		}
	case reflect.Map, reflect.Array, reflect.Interface:
	default:
		f(name, v)
	}
}

// valuesFor returns the values to try in a field. Invariant: words are tried only in a field that
// rejects unknown ones, so that an unrelated new word adds no valid variant.
func valuesFor(field reflect.Value, words []string, accepts func(string) bool) (values []any) {
	switch {
	case field.Kind() == reflect.Bool:
		return []any{false, true}
	case field.CanInt() || field.CanUint():
		for bits := range min(field.Type().Bits(), 32) {
			values = append(values, uint64(1)<<bits>>1)
		}
		return values
	}
	values = []any{"", "two words", "é"}
	for _, length := range []int{65, 129, 257, 1025} {
		values = append(values, fmt.Sprintf("x%d%s", length, strings.Repeat("x", length))[:length])
	}
	format := "%s"
	if accepts("nosuchword") || accepts("zz") {
		if format = "{{%s}}"; !accepts("two words") || accepts("{{nosuchword}}") {
			return values
		}
	}
	for _, word := range words {
		values = append(values, fmt.Sprintf(format, word))
	}
	return values
}

// sourceStringLiterals returns every string literal of the state machine that could be an enum value, so that
// a new one is tried without being listed anywhere.
func sourceStringLiterals(t *testing.T) (words []string) {
	literal := regexp.MustCompile(`[^:]"([a-z][a-z0-9_.]*)"`)
	for _, directory := range []string{".", "store", "../rotation"} {
		for _, path := range store.Must(filepath.Glob(directory + "/*.go")) {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			for _, match := range literal.FindAllSubmatch(store.Must(os.ReadFile(path)), -1) {
				words = append(words, string(match[1]))
			}
		}
	}
	if slices.Sort(words); !slices.Contains(words, store.LeadWorked.String()) {
		t.Fatal("the event types are not among the words of the sources")
	}
	return slices.Compact(words)
}
