package conformance

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"
)

// A Preset is a set of base settings for cases. The caller supplies it; this package defines
// none.
type Preset struct {
	Name       string
	Cases      []string // cases that must pass with the preset
	NeedsAdmin bool     // Fill requires an admin agent

	// Fill returns the settings for the given ids. The caller owns the returned bodies.
	Fill func(team, inbox, admin string) (PresetSettings, error)
}

// PresetSettings are the PUT bodies for a team, an inbox that assigns to it by rotation, and their
// rules.
type PresetSettings struct {
	Team, Inbox map[string]any
	Rules       []PresetRule
}

// A PresetRule is a rule of a preset.
type PresetRule struct {
	ID        string
	Body      map[string]any
	Published bool // false for a draft
}

// An appliedPreset is the preset applied to a running case. Teams and inboxes start from the preset's
// settings, which the case may override, and inboxes that assign by rotation get its rules. A
// nil appliedPreset means no preset.
type appliedPreset struct {
	preset Preset
	admin  string
	team   jsonObject
	inbox  jsonObject
}

// applyPreset applies the preset p, which may be nil, to a case.
func applyPreset(ctx context.Context, w *caseState, p *Preset) error {
	if p == nil {
		return nil
	}
	f := &appliedPreset{preset: *p}
	if p.NeedsAdmin {
		const name = "Admin of the preset"
		f.admin = w.id("agents", name)
		if err := w.put(ctx, w.resourcePath("agents", name), jsonObject{"name": name}); err != nil {
			return err
		}
	}
	settings, err := p.Fill("team", "inbox", f.admin)
	if err != nil {
		return fmt.Errorf("fill in preset %s: %w", p.Name, err)
	}
	f.team, f.inbox = toJSONObject(settings.Team), toJSONObject(settings.Inbox)
	w.preset = f
	return nil
}

// toJSONObject converts a JSON object into a tree that steps can modify.
func toJSONObject(doc map[string]any) jsonObject {
	t := jsonObject{}
	for name, value := range doc {
		if below, ok := value.(map[string]any); ok {
			value = toJSONObject(below)
		}
		t[name] = value
	}
	return t
}

// initialBody returns the initial body of a resource that a step creates.
func (f *appliedPreset) initialBody(path string, first jsonObject) jsonObject {
	switch {
	case f == nil:
		return first
	case strings.HasPrefix(path, "/v1/teams/"):
		return mergeObjects(f.team, first)
	case strings.HasPrefix(path, "/v1/inboxes/"):
		settings := maps.Clone(f.inbox)
		delete(settings, "assignment") // set by assigned
		return mergeObjects(settings, first)
	}
	return first
}

// inboxAssignment returns an inbox's assignment settings: the preset's for rotation, and the case's for
// other modes.
func (f *appliedPreset) inboxAssignment(fromCase jsonObject) jsonObject {
	if f == nil || fromCase["mode"] != "rotation" {
		return fromCase
	}
	settings, _ := f.inbox["assignment"].(jsonObject)
	return mergeObjects(settings, fromCase)
}

// hasRingPerInbox reports whether the preset gives each inbox its own ring. If so, steps that name no
// inbox refer to the ring of the default inbox.
func (f *appliedPreset) hasRingPerInbox() bool {
	if f == nil {
		return false
	}
	rotation, _ := f.team["rotation"].(jsonObject)
	return rotation["per"] == "inbox"
}

// mergeObjects merges two objects. Fields of above take precedence.
func mergeObjects(below, above jsonObject) jsonObject {
	both := maps.Clone(below)
	for name, value := range above {
		object, is := value.(jsonObject)
		if under, inBoth := both[name].(jsonObject); is && inBoth {
			value = mergeObjects(under, object)
		}
		both[name] = value
	}
	return both
}

// putPresetRules creates the preset's rules for an inbox and its team. It preserves the last response,
// which the next step may assert on.
func putPresetRules(ctx context.Context, w *caseState, inbox, team string) error {
	if w.preset == nil || w.last.rejection != nil {
		return nil
	}
	original := w.last
	defer func() { w.last = original }()
	settings, err := w.preset.preset.Fill(w.id("teams", team), w.id("inboxes", inbox), w.preset.admin)
	if err != nil {
		return fmt.Errorf("fill in preset %s: %w", w.preset.preset.Name, err)
	}
	for _, rule := range settings.Rules {
		path := "/v1/rules/" + rule.ID
		err := w.put(ctx, path, jsonObject(rule.Body))
		if err == nil && w.last.rejection == nil && rule.Published {
			_, _, err = w.sendWrite(ctx, runnerActor, http.MethodPost, path+"/publish", jsonObject{})
		}
		if err == nil && w.last.rejection != nil {
			err = w.last.rejection
		}
		if err != nil {
			return fmt.Errorf("put rule %s of preset %s: %w", rule.ID, w.preset.preset.Name, err)
		}
	}
	return nil
}
