package preset

import (
	"bytes"
	"context"
	"net/http"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/ruletemplate"
	"github.com/rondohq/rondo/httpapi/client"
)

// dropUnsupportedFields removes an option from a preset's resources if the cluster would reject it. The cluster's
// own template shows whether it would, and needs no permission beyond reading rules. If the request
// fails, applying the preset reports why.
func dropUnsupportedFields(ctx context.Context, o *cli.Options, files manifest.Files) {
	if !slices.ContainsFunc(files.Resources, func(t manifest.Resource) bool { return t.Kind == catalog.Rule && t.Doc["steps"] != nil }) {
		return
	}
	for _, option := range []struct {
		name, template string
		remove         func(map[string]any)
	}{
		{"keep_open", "qualified-leads?team=any", ruletemplate.WithoutKeepOpen},
		{"include_reopened", "by-source?team=any&sources=any%3Dany", func(doc map[string]any) {
			ruletemplate.WithoutReopened(doc)
			ruletemplate.WithoutFormRouting(doc) // it needs the same feature level
		}},
	} {
		var template []byte
		err := o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
			_, err := c.Do(ctx, http.MethodGet, "/v1/rules/templates/"+option.template, nil, &template)
			return err
		})
		if err != nil || bytes.Contains(template, []byte(`"`+option.name+`"`)) {
			continue
		}
		for _, resource := range files.Resources {
			option.remove(resource.Doc)
		}
	}
}
