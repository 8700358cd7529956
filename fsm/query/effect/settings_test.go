package effect

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm"
)

// listFieldPaths returns the JSON paths of a command's settings. A list, and the chain of fallback steps, is one setting.
func listFieldPaths(command reflect.Type, prefix string) (paths []string) {
	for field := range command.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		inner := field.Type
		if inner.Kind() == reflect.Pointer {
			inner = inner.Elem()
		}
		switch {
		case name == "-" || name == "id":
		case field.Anonymous:
			paths = append(paths, listFieldPaths(inner, prefix)...)
		case inner.Kind() == reflect.Struct && name != "fallback":
			paths = append(paths, listFieldPaths(inner, prefix+name+".")...)
		default:
			paths = append(paths, prefix+name)
		}
	}
	return paths
}

func TestEverySettingHasARow(t *testing.T) {
	teamFields := listFieldPaths(reflect.TypeFor[fsm.PutTeam](), "")
	for _, path := range listFieldPaths(reflect.TypeFor[fsm.TeamMember](), "members.") {
		if path != "members.agent" && path != "members.group" {
			teamFields = append(teamFields, path)
		}
	}
	compareRows(t, "TeamSettings", TeamSettings, teamFields)
	compareRows(t, "InboxSettings", InboxSettings, listFieldPaths(reflect.TypeFor[fsm.PutInbox](), ""))
}

func compareRows(t *testing.T, table string, rows []Setting, fields []string) {
	t.Helper()
	for _, row := range rows {
		at := slices.Index(fields, row.Path)
		if at < 0 {
			t.Errorf("%s: %s is not a setting, or has two rows", table, row.Path)
			continue
		}
		fields = slices.Delete(fields, at, at+1)
		needsIsSet := slices.ContainsFunc(row.Needs, func(c Condition) bool { return c.checksWrite == nil })
		if needsIsSet && row.isSet == nil {
			t.Errorf("%s: %s has a condition that is never checked: add isSet", table, row.Path)
		}
		if len(row.Needs) == 0 && row.isSet != nil {
			t.Errorf("%s: %s has isSet, but no condition", table, row.Path)
		}
	}
	for _, path := range fields {
		t.Errorf("%s has no row for %s: add one in settings.go that says what the setting depends on", table, path)
	}
}
