package preset

import (
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/httpapi"
)

// Source provides the presets to a node's HTTP API.
type Source struct{}

// All implements httpapi.Presets.
func (Source) All() ([]httpapi.Preset, error) {
	all, err := All()
	if err != nil {
		return nil, err
	}
	list := make([]httpapi.Preset, 0, len(all))
	for _, p := range all {
		view := httpapi.Preset{Name: p.Name, Title: p.Title, Description: p.Description, NeedsAdmin: p.NeedsFallbackAgent(), Parameters: []httpapi.PresetParameter{}}
		for _, parameter := range p.Parameters {
			view.Parameters = append(view.Parameters, httpapi.PresetParameter{Name: parameter.Name, About: parameter.About, Default: parameter.Default})
		}
		list = append(list, view)
	}
	return list, nil
}

// Things implements httpapi.Presets.
func (Source) Things(name string, of httpapi.PresetArguments) ([]httpapi.PresetResource, error) {
	p, err := ByName(name)
	if err != nil {
		return nil, err
	}
	if p.NeedsFallbackAgent() && of.Admin == "" {
		return nil, cli.UsageErrorf("this preset needs a fallback agent: specify admin")
	}
	set, err := parseSetFlags(of.Set)
	if err != nil {
		return nil, err
	}
	files, err := p.Instantiate(Arguments{Team: of.Team, Inboxes: of.Inboxes, Members: of.Members, Admin: of.Admin, Set: set})
	if err != nil {
		return nil, err
	}
	resources := make([]httpapi.PresetResource, 0, len(files.Resources))
	for _, wanted := range files.Resources {
		resource := httpapi.PresetResource{Kind: wanted.Kind.Name, ID: wanted.ID, Doc: wanted.Doc}
		if rate, _ := resource.Doc["rate"].(cli.Doc); rate != nil && rate["limit"] == nil {
			resource.Doc["rate"] = nil // a rate limit without a limit is invalid
		}
		if wanted.Kind == catalog.Rule {
			delete(resource.Doc, "state")
		}
		if wanted.UpdateOnly {
			resource.Doc = nil
		}
		resources = append(resources, resource)
	}
	order := []string{catalog.Team.Name, catalog.Inbox.Name, catalog.Rule.Name}
	slices.SortStableFunc(resources, func(a, b httpapi.PresetResource) int {
		return slices.Index(order, a.Kind) - slices.Index(order, b.Kind)
	})
	return resources, nil
}
