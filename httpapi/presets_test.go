package httpapi

import (
	"errors"
	"net/http"
	"strings"
	"testing"
)

// A singlePresetSource has one preset, which defines a team, its inboxes and a rule.
type singlePresetSource struct{}

func (singlePresetSource) All() ([]Preset, error) {
	return []Preset{{Name: "salesmsg", Title: "Round robin in an inbox", Parameters: []PresetParameter{{Name: "agent", About: "who gets it", Default: "ana"}}}}, nil
}

func (singlePresetSource) Things(_ string, of PresetArguments) ([]PresetResource, error) {
	who := "ana"
	for _, set := range of.Set {
		name, value, _ := strings.Cut(set, "=")
		if name != "agent" {
			return nil, errors.New("there is no parameter " + name)
		}
		who = value
	}
	subjects := []PresetResource{{Kind: "team", ID: of.Team, Doc: map[string]any{"unassign_on_close": true}}}
	for _, inbox := range of.Inboxes {
		assignment := map[string]any{"mode": "rotation", "team": of.Team, "forms": "assign"}
		subjects = append(subjects, PresetResource{Kind: "inbox", ID: inbox, Doc: map[string]any{"assignment": assignment}})
	}
	steps := []any{map[string]any{"assign": map[string]any{"agent": who}}}
	return append(subjects, PresetResource{Kind: "rule", ID: of.Team + ".old", Doc: nil},
		PresetResource{Kind: "rule", ID: of.Team + ".new", Doc: map[string]any{"name": "New", "on": map[string]any{"on": "conversation_opened"}, "steps": steps}}), nil
}

// TestPresets checks that a preset's changes can be submitted unmodified, and take effect at once.
func TestPresets(t *testing.T) {
	h := newHandler(t, newFakeCluster(t))
	doRequest(h, "PUT", "/v1/agents/ana", `{"name":"Ana"}`)
	doRequest(h, "PUT", "/v1/teams/sales", `{"name":"The sales"}`)
	if r := doRequest(h, "GET", "/v1/presets/salesmsg", ""); r.status != http.StatusOK || !strings.Contains(r.body, `"changes":null`) {
		t.Errorf("without a team: %d %s", r.status, r.body)
	}
	for path, status := range map[string]int{"/v1/presets/none": http.StatusNotFound, "/v1/presets/salesmsg?team=sales&set=x=1": http.StatusBadRequest} {
		if r := doRequest(h, "GET", path, ""); r.status != status {
			t.Errorf("%s: %d %s", path, r.status, r.body)
		}
	}
	r := doRequest(h, "GET", "/v1/presets/salesmsg?team=sales&inboxes=sms,wa", "")
	_, changes, _ := strings.Cut(r.body, `"changes":`)
	if made := doRequest(h, "POST", "/v1/changes", `{"changes":`+changes); made.status != http.StatusOK {
		t.Fatalf("%s\n%d %s", r.body, made.status, made.body)
	}
	for path, want := range map[string]string{
		"/v1/teams/sales": `"name":"The sales"`, "/v1/inboxes/wa": `"team":"sales"`, "/v1/rules/sales.new": `"state":"published"`,
	} {
		if r := doRequest(h, "GET", path, ""); !strings.Contains(r.body, want) {
			t.Errorf("%s: %s, want %s", path, r.body, want)
		}
	}
}

func TestPresetFitsTheFeatureLevel(t *testing.T) {
	for level, want := range map[uint32]string{11: "!forms", 12: `"forms":"assign"`} {
		m := newFakeCluster(t)
		m.state.FeatureLevel = level
		wantTexts(t, doRequest(newHandler(t, m), "GET", "/v1/presets/salesmsg?team=sales&inboxes=web", "").body, "/v1/inboxes/web", want)
	}
}
