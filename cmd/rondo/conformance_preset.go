package main

import (
	"github.com/rondohq/rondo/cmd/rondo/check/conformance"
	"github.com/rondohq/rondo/cmd/rondo/command/preset"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
)

// conformancePreset adapts a preset for the conformance suite, which uses only the HTTP API and
// does not depend on the CLI.
func conformancePreset(name string) (conformance.Preset, error) {
	p, err := preset.ByName(name)
	if err != nil {
		return conformance.Preset{}, err
	}
	fill := func(team, inbox, admin string) (settings conformance.PresetSettings, err error) {
		files, err := p.Instantiate(preset.Arguments{Team: team, Inboxes: []string{inbox}, Admin: admin})
		for _, resource := range files.Resources {
			resource.Kind.RemoveNulls(resource.Doc)
			switch {
			case resource.UpdateOnly: // no other preset was applied, so there is no rule to pause
			case resource.Kind == catalog.Team:
				settings.Team = resource.Doc
			case resource.Kind == catalog.Inbox:
				settings.Inbox = resource.Doc
			default:
				published := resource.Doc["state"] == "published"
				delete(resource.Doc, "state")
				settings.Rules = append(settings.Rules, conformance.PresetRule{ID: resource.ID, Body: resource.Doc, Published: published})
			}
		}
		return settings, err
	}
	return conformance.Preset{Name: p.Name, Cases: p.CaseIDs(), NeedsAdmin: p.NeedsFallbackAgent(), Fill: fill}, nil
}
