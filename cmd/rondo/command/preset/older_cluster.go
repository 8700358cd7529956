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

// dropUnsupportedFields removes keep_open from a preset's rules if the cluster would reject it. The cluster's
// own template shows whether it would, and needs no permission beyond reading rules. If the request
// fails, applying the preset reports why.
func dropUnsupportedFields(ctx context.Context, o *cli.Options, files manifest.Files) {
	if !slices.ContainsFunc(files.Resources, func(t manifest.Resource) bool { return t.Kind == catalog.Rule && t.Doc["steps"] != nil }) {
		return
	}
	var template []byte
	err := o.WithClient(ctx, func(ctx context.Context, c *client.Client) error {
		_, err := c.Do(ctx, http.MethodGet, "/v1/rules/templates/qualified-leads?team=any", nil, &template)
		return err
	})
	if err != nil || bytes.Contains(template, []byte(`"keep_open"`)) {
		return
	}
	for _, resource := range files.Resources {
		ruletemplate.WithoutKeepOpen(resource.Doc)
	}
}
