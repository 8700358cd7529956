package catalog

import (
	"reflect"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// TestCountsAndWeights checks that per-agent limits and weights mean the same in a flag and in a file.
func TestCountsAndWeights(t *testing.T) {
	agents, _ := Team.Field("/capacity/agents")
	members, _ := Team.Field("/members")
	open, _ := Team.Field("/capacity/open")
	for _, c := range []struct {
		f    Field
		text string
		want any
	}{
		{agents, "ana=3, bob=5", cli.Doc{"ana": jsonNumber("3"), "bob": jsonNumber("5")}},
		{agents, "", cli.Doc{}},
		{agents, "ana=03", cli.Doc{"ana": jsonNumber("3")}},
		{members, "ana=03", []any{cli.Doc{"agent": "ana", "weight": jsonNumber("3")}}},
		{open, "010", jsonNumber("10")},
		{members, "ana=3,group:night=2,bob", []any{cli.Doc{"agent": "ana", "weight": jsonNumber("3")}, cli.Doc{"group": "night", "weight": jsonNumber("2")}, cli.Doc{"agent": "bob"}}},
	} {
		v, err := c.f.Parse(c.text)
		var errs []ValidationError
		if c.f.check("", v, &errs); err != nil || len(errs) > 0 || !reflect.DeepEqual(v, c.want) {
			t.Errorf("%s: %v %v %v", c.text, v, err, errs)
		}
	}
	for _, text := range []string{"ana", "ana=", "ana=x", "=3", "ana=-1", "ana=1.5"} {
		if v, err := agents.Parse(text); err == nil {
			t.Errorf("%q is taken as %v", text, v)
		}
	}
	group, _ := Group.Field("/members")
	for _, c := range []struct {
		f    Field
		text string
	}{{members, "ana="}, {members, "ana=x"}, {group, "ana=3"}} {
		if v, err := c.f.Parse(c.text); err == nil {
			t.Errorf("%q is taken as %v", c.text, v)
		}
	}
	if errs := Team.Check(cli.Doc{"capacity": cli.Doc{"agents": cli.Doc{"ana": "3"}}}); len(errs) != 1 || errs[0].Pointer != "/capacity/agents/ana" {
		t.Errorf("a text for a number: %v", errs)
	}
	if errs := Team.Check(cli.Doc{"capacity": cli.Doc{"agents": []any{"ana"}}}); len(errs) != 1 {
		t.Errorf("a list for an object: %v", errs)
	}
	if !agents.Equal(nil, cli.Doc{}) || agents.Equal(cli.Doc{"ana": jsonNumber("3")}, nil) {
		t.Error("no limits of single agents are null")
	}
}

// TestRemoveNulls checks that nulls, which restore defaults, are left out, as is an object with nothing
// else in it. The API rejects half a rate.
func TestRemoveNulls(t *testing.T) {
	doc := cli.Doc{"name": "T", "rate": cli.Doc{"limit": nil, "window_seconds": nil}, "capacity": cli.Doc{"open": nil, "agents": cli.Doc{}},
		"rotation": cli.Doc{"order": "list", "per": nil}, "assignment_message": nil}
	Team.RemoveNulls(doc)
	want := cli.Doc{"name": "T", "capacity": cli.Doc{"agents": cli.Doc{}}, "rotation": cli.Doc{"order": "list"}}
	if !reflect.DeepEqual(doc, want) {
		t.Errorf("it is %v, want %v", doc, want)
	}
}

func TestPeriodAndWindowReplaceEachOther(t *testing.T) {
	window := cli.Doc{"limit": jsonNumber("4"), "window_seconds": jsonNumber("60")}
	quota := cli.Doc{"limit": jsonNumber("0"), "window_seconds": jsonNumber("0"), "period": "day", "agents": cli.Doc{"ana": jsonNumber("2")}}
	for _, c := range []struct{ have, set, want cli.Doc }{
		{window, cli.Doc{"/rate/period": "day"}, cli.Doc{"limit": jsonNumber("4"), "period": "day"}},
		{quota, cli.Doc{"/rate/window_seconds": jsonNumber("60")}, cli.Doc{"window_seconds": jsonNumber("60"), "agents": quota["agents"]}},
		{quota, cli.Doc{}, cli.Doc{"period": "day", "agents": quota["agents"]}},
		{window, cli.Doc{"/rate/period": "day", "/rate/window_seconds": jsonNumber("9")}, cli.Doc{"limit": jsonNumber("4"), "period": "day", "window_seconds": jsonNumber("9")}},
	} {
		body := Merge(Team.WritableFields(cli.Doc{"rate": c.have}), c.set)
		ClearConflictingRateFields(body, Merge(c.set))
		if Team.RemoveNulls(body); !reflect.DeepEqual(body["rate"], c.want) {
			t.Errorf("setting %v on %v sends %v, want %v", c.set, c.have, body["rate"], c.want)
		}
	}
	if limit, _ := Team.Field("/rate/limit"); !limit.Equal(jsonNumber("0"), nil) {
		t.Error("a limit of 0 differs from none")
	}
}
