package catalog

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestCatalogIsConsistent checks that no flag or pointer appears twice, every default is one of the
// choices, and every completion refers to an existing resource.
func TestCatalogIsConsistent(t *testing.T) {
	// These flags are already taken by the commands themselves.
	taken := []string{"server", "actor", "timeout", "output", "color", "key", "wait", "file", "help"}
	for _, n := range All {
		flags, pointers := slices.Clone(taken), []string{}
		for _, f := range n.Fields {
			if f.Flag != "" && slices.Contains(flags, f.Flag) || slices.Contains(pointers, f.Pointer) {
				t.Errorf("%s: %s (--%s) is there twice", n.Name, f.Pointer, f.Flag)
			}
			flags, pointers = append(flags, f.Flag), append(pointers, f.Pointer)
			optional := f.Essential && f.Default == nil // without it, its object is absent
			if f.DefaultFor != nil {
				f.Default = f.DefaultFor(nil)
			}
			if f.Kind == Choice && !optional && !slices.Contains(f.Choices, f.Default.(string)) || f.Help == "" {
				t.Errorf("%s: %s has default %v of %v, help %q", n.Name, f.Pointer, f.Default, f.Choices, f.Help)
			}
			if _, ok := FindResource(f.CompletesFrom); f.CompletesFrom != "" && !ok {
				t.Errorf("%s: %s is of %q", n.Name, f.Pointer, f.CompletesFrom)
			}
			var errs []ValidationError
			if f.check(f.Pointer, f.Default, &errs); len(errs) > 0 {
				t.Errorf("%s: the default is wrong: %v", n.Name, errs)
			}
		}
	}
}

// TestFallbackChainRoundTrip checks that Format writes the flag's syntax, and that the value is preserved.
func TestFallbackChainRoundTrip(t *testing.T) {
	f, _ := Team.Field("/rotation/fallback")
	for _, text := range []string{"wait", "team_inbox", "agent:boss", "team:night@300>agent:boss>wait", "wait@60>team_inbox"} {
		v, err := f.Parse(text)
		if err != nil || f.Format(v) != text {
			t.Errorf("%s: %v, %v", text, v, err)
		}
		var errs []ValidationError
		if f.check("", v, &errs); len(errs) > 0 {
			t.Errorf("%s: %v", text, errs)
		}
	}
	if _, err := f.Parse("wait>wait>wait>wait>wait>wait>wait>wait>wait"); err == nil {
		t.Error("nine steps are taken")
	}
	long, err := f.Parse("wait>wait>wait>wait>wait>wait>wait>wait")
	var errs []ValidationError
	if f.check("", cli.Doc{"to": "wait", "then": long}, &errs); err != nil || len(errs) != 1 {
		t.Errorf("nine steps of a file: %v %v", err, errs)
	}
}

func TestFieldEquality(t *testing.T) {
	fallback, _ := Team.Field("/rotation/fallback")
	members, _ := Team.Field("/members")
	order, _ := Team.Field("/rotation/order")
	email, _ := Agent.Field("/email")
	for _, c := range []struct {
		f    Field
		a, b any
		same bool
	}{
		{order, nil, "name", true}, {order, nil, "list", false},
		{email, nil, "", true}, {email, "a", "", false},
		{members, nil, []any{}, true},
		{members, []any{cli.Doc{"agent": "a", "group": nil}}, []any{cli.Doc{"agent": "a"}}, true},
		{members, []any{ParseMember("a"), ParseMember("b")}, []any{ParseMember("b"), ParseMember("a")}, false},
		{fallback, nil, cli.Doc{"to": "wait", "agent": nil, "then": nil, "after_seconds": json.Number("0")}, true},
		{fallback, cli.Doc{"to": "wait", "then": cli.Doc{"to": "team_inbox"}}, cli.Doc{"to": "wait"}, false},
	} {
		if got := c.f.Equal(c.a, c.b); got != c.same {
			t.Errorf("%s: %v and %v: %v, want %v", c.f.Pointer, c.a, c.b, got, c.same)
		}
	}
}

// TestWritableFields checks that only writable fields are sent back, and no nulls.
func TestWritableFields(t *testing.T) {
	view := cli.Doc{"id": "t", "name": "T", "seats": []any{"a"}, "members": []any{cli.Doc{"agent": "a", "group": nil}}, "revision": json.Number("7"),
		"rotation": cli.Doc{"order": "list", "unheard_of": true, "fallback": cli.Doc{"to": "wait", "agent": nil, "then": nil}}}
	want := cli.Doc{"name": "T", "members": []any{cli.Doc{"agent": "a"}}, "rotation": cli.Doc{"order": "list", "fallback": cli.Doc{"to": "wait"}}}
	if diff := cmp.Diff(want, Team.WritableFields(view)); diff != "" || RevisionOf(view) != 7 {
		t.Errorf("%s", diff)
	}
}

func TestSuggestField(t *testing.T) {
	for typed, wantSuggestion := range map[string]bool{"nmae": true, "nam": true, "names": true, "naem": true, "seat": false, "n": false} {
		if cli.IsLikelyTypo(typed, "name") != wantSuggestion {
			t.Errorf("%s is near name: %v", typed, !wantSuggestion)
		}
	}
}

func TestFormatAge(t *testing.T) {
	for d, want := range map[time.Duration]string{
		-time.Second: "now", 59 * time.Second: "now", 61 * time.Second: "1 min", 59 * time.Minute: "59 min", 47 * time.Hour: "47 h", 50 * time.Hour: "2 days",
	} {
		if got := formatAge(d); got != want {
			t.Errorf("%s is %q, want %q", d, got, want)
		}
	}
}

func TestSplitKeyValuePairs(t *testing.T) {
	for text, want := range map[string][]string{
		"":                               nil,
		"a=1,b=2 c=, d=x=y,":             {"a=1", "b=2", "c=", "d=x=y"},
		"company=Acme, Inc.,size=1 to 9": {"company=Acme, Inc.", "size=1 to 9"},
		"plan pro=yes":                   {"plan", "pro=yes"},
	} {
		if got := splitKeyValuePairs(text); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestNeverParsesAsZero(t *testing.T) {
	reopen, _ := Inbox.Field("/assignment/reopen_within_seconds")
	if value, err := reopen.Parse("never"); value != json.Number("0") || err != nil {
		t.Errorf("--reopen-within never is %v, %v", value, err)
	}
	capacity, _ := Agent.Field("/limits/open")
	if value, err := capacity.Parse("never"); err == nil {
		t.Errorf("--max-open never is %v", value)
	}
}

func TestClearingASuspensionReinstates(t *testing.T) {
	cleared, omitted := cli.Doc{"suspended": nil}, cli.Doc{}
	Agent.RemoveNulls(cleared)
	Agent.RemoveNulls(omitted)
	if cleared["suspended"] != false || len(omitted) > 0 {
		t.Errorf("cleared: %v, omitted: %v", cleared, omitted)
	}
}
