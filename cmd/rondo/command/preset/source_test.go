package preset

import (
	"testing"

	"github.com/rondohq/rondo/httpapi"
)

func TestSourceProvidesTeamInboxAndRules(t *testing.T) {
	all, err := Source{}.All()
	if err != nil || len(all) < 6 {
		t.Fatal(len(all), err)
	}
	for _, p := range all {
		names := httpapi.PresetArguments{Team: "sales", Inboxes: []string{"sms"}, Members: "ana,group:night"}
		if p.NeedsAdmin {
			if _, err := (Source{}).Things(p.Name, names); err == nil {
				t.Errorf("%s needs no admin", p.Name)
			}
			names.Admin = "boss"
		}
		resources, err := Source{}.Things(p.Name, names)
		if err != nil || len(resources) < 2 || resources[0].Kind != "team" || resources[1].Kind != "inbox" || resources[0].Doc["members"] == nil {
			t.Errorf("%s: %v %+v", p.Name, err, resources)
		}
		if rate, _ := resources[0].Doc["rate"].(map[string]any); rate != nil && rate["limit"] == nil {
			t.Errorf("%s has a rate without a limit", p.Name)
		}
		for _, resource := range resources[2:] {
			if resource.Kind != "rule" || resource.Doc["state"] != nil {
				t.Errorf("%s: %+v", p.Name, resource)
			}
		}
	}
}
