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
	Fill func(team, inbox, admin string) (Settings, error)
}

// Settings are the PUT bodies for a team, an inbox that assigns to it by rotation, and their
// rules.
type Settings struct {
	Team, Inbox map[string]any
	Rules       []SettledRule
}

// A SettledRule is a rule of a preset.
type SettledRule struct {
	ID        string
	Body      map[string]any
	Published bool // false for a draft
}

// A footing is the preset applied to a running case. Teams and inboxes start from the preset's
// settings, which the case may override, and inboxes that assign by rotation get its rules. A
// nil footing means no preset.
type footing struct {
	preset Preset
	admin  string
	team   tree
	inbox  tree
}

// stand applies the preset p, which may be nil, to a case.
func stand(ctx context.Context, w *world, p *Preset) error {
	if p == nil {
		return nil
	}
	f := &footing{preset: *p}
	if p.NeedsAdmin {
		const name = "Admin of the preset"
		f.admin = w.id("agents", name)
		if err := w.put(ctx, w.path("agents", name), tree{"name": name}); err != nil {
			return err
		}
	}
	settings, err := p.Fill("team", "inbox", f.admin)
	if err != nil {
		return fmt.Errorf("fill in preset %s: %w", p.Name, err)
	}
	f.team, f.inbox = treeOf(settings.Team), treeOf(settings.Inbox)
	w.under = f
	return nil
}

// treeOf converts a JSON object into a tree that steps can modify.
func treeOf(doc map[string]any) tree {
	t := tree{}
	for name, value := range doc {
		if below, ok := value.(map[string]any); ok {
			value = treeOf(below)
		}
		t[name] = value
	}
	return t
}

// begun returns the initial body of a resource that a step creates.
func (f *footing) begun(path string, first tree) tree {
	switch {
	case f == nil:
		return first
	case strings.HasPrefix(path, "/v1/teams/"):
		return over(f.team, first)
	case strings.HasPrefix(path, "/v1/inboxes/"):
		settings := maps.Clone(f.inbox)
		delete(settings, "assignment") // set by assigned
		return over(settings, first)
	}
	return first
}

// assigned returns an inbox's assignment settings: the preset's for rotation, and the case's for
// other modes.
func (f *footing) assigned(said tree) tree {
	if f == nil || said["mode"] != "rotation" {
		return said
	}
	settings, _ := f.inbox["assignment"].(tree)
	return over(settings, said)
}

// perInbox reports whether the preset gives each inbox its own ring. If so, steps that name no
// inbox refer to the ring of the default inbox.
func (f *footing) perInbox() bool {
	if f == nil {
		return false
	}
	rotation, _ := f.team["rotation"].(tree)
	return rotation["per"] == "inbox"
}

// over merges two objects. Fields of above take precedence.
func over(below, above tree) tree {
	both := maps.Clone(below)
	for name, value := range above {
		object, is := value.(tree)
		if under, too := both[name].(tree); is && too {
			value = over(under, object)
		}
		both[name] = value
	}
	return both
}

// putRules creates the preset's rules for an inbox and its team. It preserves the last response,
// which the next step may assert on.
func putRules(ctx context.Context, w *world, inbox, team string) error {
	if w.under == nil || w.last.refused != nil {
		return nil
	}
	answered := w.last
	defer func() { w.last = answered }()
	settings, err := w.under.preset.Fill(w.id("teams", team), w.id("inboxes", inbox), w.under.admin)
	if err != nil {
		return fmt.Errorf("fill in preset %s: %w", w.under.preset.Name, err)
	}
	for _, rule := range settings.Rules {
		path := "/v1/rules/" + rule.ID
		err := w.put(ctx, path, tree(rule.Body))
		if err == nil && w.last.refused == nil && rule.Published {
			_, _, err = w.change(ctx, runner, http.MethodPost, path+"/publish", tree{})
		}
		if err == nil && w.last.refused != nil {
			err = w.last.refused
		}
		if err != nil {
			return fmt.Errorf("put rule %s of preset %s: %w", rule.ID, w.under.preset.Name, err)
		}
	}
	return nil
}
