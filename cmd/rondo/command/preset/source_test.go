package preset

import (
	"testing"

	"github.com/rondohq/rondo/httpapi"
)

// TestSource: each preset gives the API a team, its inbox and its rules.
func TestSource(t *testing.T) {
	all, err := Source{}.All()
	if err != nil || len(all) < 6 {
		t.Fatal(len(all), err)
	}
	for _, p := range all {
		names := httpapi.PresetNames{Team: "sales", Inboxes: []string{"sms"}, Members: "ana,group:night"}
		if p.NeedsAdmin {
			if _, err := (Source{}).Things(p.Name, names); err == nil {
				t.Errorf("%s needs no admin", p.Name)
			}
			names.Admin = "boss"
		}
		things, err := Source{}.Things(p.Name, names)
		if err != nil || len(things) < 2 || things[0].Noun != "team" || things[1].Noun != "inbox" || things[0].Doc["members"] == nil {
			t.Errorf("%s: %v %+v", p.Name, err, things)
		}
		if rate, _ := things[0].Doc["rate"].(map[string]any); rate != nil && rate["limit"] == nil {
			t.Errorf("%s has a rate without a limit", p.Name)
		}
		for _, thing := range things[2:] {
			if thing.Noun != "rule" || thing.Doc["state"] != nil {
				t.Errorf("%s: %+v", p.Name, thing)
			}
		}
	}
}
