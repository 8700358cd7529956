package fsm

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"sync"
	"testing"
	"unsafe"

	"github.com/rondohq/rondo/fsm/btree"
	"github.com/rondohq/rondo/fsm/store"
)

// dumpDerivedState renders every index and count derived from rows, one per line. It uses reflection, so that
// new ones are included automatically. The random tests call it after every entry, so it avoids fmt.
func dumpDerivedState(s *store.State) string {
	var out, path []byte
	var walk func(v reflect.Value)
	walk = func(v reflect.Value) {
		for v.Kind() == reflect.Interface || v.Kind() == reflect.Pointer {
			v = v.Elem()
		}
		if string(path) == ".Keys" { // which keys are in the log differs between equal states
			ms, _ := s.Keys.FirstExpiry()
			out = fmt.Appendln(out, ".Keys", s.Keys.Len(), ms, s.Keys.CountExpiring(s.NowMs, s.NowMs+store.GeneratedKeyLifetimeMs/2))
			return
		}
		if v.Kind() != reflect.Struct || string(path) == ".Records" || string(path) == ".Meta" {
			return
		}
		layout := layoutOf(v.Type())
		if layout.isMap {
			out = appendMap(append(out, path...), reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Interface())
		}
		parent := len(path)
		for i, name := range layout.fieldNames {
			path = append(append(path[:parent], '.'), name...)
			walk(v.Field(i))
		}
	}
	walk(reflect.ValueOf(s).Elem())
	return string(out)
}

// A structLayout caches what dumpDerivedState needs from a struct type.
type structLayout struct {
	isMap      bool
	fieldNames []string // none for a map, or for a table, which holds rows
}

var structLayouts sync.Map // by reflect.Type

func layoutOf(t reflect.Type) *structLayout {
	if cached, ok := structLayouts.Load(t); ok {
		return cached.(*structLayout)
	}
	layout := &structLayout{isMap: strings.HasPrefix(t.Name(), "Map[")}
	if !layout.isMap && !strings.HasPrefix(t.Name(), "table[") {
		for field := range t.Fields() {
			layout.fieldNames = append(layout.fieldNames, field.Name)
		}
	}
	structLayouts.Store(t, layout)
	return layout
}

func appendMap(out []byte, m any) []byte {
	switch m := m.(type) {
	case *btree.Map[store.NumberKey, struct{}]:
		return appendEntries(out, m)
	case *btree.Map[store.NumberKey, uint64]:
		return appendEntries(out, m)
	case *btree.Map[store.NumberKey, store.NotificationValue]:
		return appendEntries(out, m)
	case *btree.Map[store.NumberKey, store.LineSummary]:
		return appendEntries(out, m)
	case *btree.Map[store.TextKey, struct{}]:
		return appendEntries(out, m)
	case *btree.Map[store.TextKey, uint64]:
		return appendEntries(out, m)
	}
	panic(fmt.Sprintf("add %T to appendMap", m))
}

func appendEntries[K comparable, V any](out []byte, m *btree.Map[K, V]) []byte {
	var none K
	out = append(out, " ["...)
	m.Ascend(none, false, func(key K, value V) bool {
		out = appendValue(appendValue(out, reflect.ValueOf(key)), reflect.ValueOf(value))
		return true
	})
	return append(out, "]\n"...)
}

func appendValue(out []byte, v reflect.Value) []byte {
	switch {
	case v.CanUint():
		out = strconv.AppendUint(out, v.Uint(), 10)
	case v.Kind() == reflect.String:
		out = strconv.AppendQuote(out, v.String())
	case v.Kind() == reflect.Struct:
		out = append(out, '{')
		for i := range v.NumField() {
			out = appendValue(out, v.Field(i))
		}
		out = append(out, '}')
	default:
		out = fmt.Append(out, v)
	}
	return append(out, ' ')
}

// TestDerivedStateDumpIsComplete checks that dumpDerivedState includes known indexes.
func TestDerivedStateDumpIsComplete(t *testing.T) {
	h := newFullHarness(t)
	found := dumpDerivedState(h.state)
	for _, part := range []string{".Conversations.queueIndexes.Ages.keys [{", ".Conversations.NamedTable.ids.keys [{", ".Conversations.unqueuedIndexes.PendingOrSnoozed.keys ", ".Notifications.counts.entries [", ".Followers.FollowedCounts.counts ", ".Keys ", ".Conversations.Load.counts [{"} {
		if !strings.Contains(found, part) {
			t.Errorf("%s is not compared", part)
		}
	}
	if n := strings.Count(found, "\n"); n < 40 {
		t.Errorf("only %d things are compared:\n%s", n, found)
	}
}
