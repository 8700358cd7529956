package importer

import (
	"context"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
)

// putPerson creates or updates an agent or a contact. Like `rondo apply`, it sends only the differences.
func putPerson(ctx context.Context, to importTarget, resource manifest.Resource, name string) (rowResult, error) {
	a := rowResult{ID: resource.ID}
	if fieldErrors := resource.Kind.Check(resource.Doc); len(fieldErrors) > 0 {
		return a, cli.UsageErrorf("%s %s", cli.DottedPath(fieldErrors[0].Pointer), fieldErrors[0].Message)
	}
	plan, err := manifest.BuildPlan(ctx, to.Client, manifest.Files{Resources: []manifest.Resource{resource}}, false)
	switch {
	case err != nil:
		return a, err
	case len(plan.Steps) == 0:
		return rowResult{ID: resource.ID, Outcome: unchanged}, nil
	case plan.Steps[0].Operation == manifest.Change:
		var fields []string
		for _, f := range plan.Steps[0].Fields {
			fields = append(fields, cli.DottedPath(f.Pointer))
		}
		a.Outcome, a.Detail = changed, strings.Join(fields, ", ")
	default:
		a.Outcome, a.Detail = created, name
	}
	if !to.readOnly {
		plan.KeyPrefix = fsm.ImportKeyPrefix
		_, err = plan.Apply(ctx, to.Client, "", func(manifest.Step, cli.Doc) {})
	}
	return a, err
}

// rowToDoc converts a row to a PUT body. Empty cells, addresses and tags are left to the caller.
func rowToDoc(n *catalog.Resource, r row) (cli.Doc, error) {
	doc := cli.Doc{}
	if name := r.name(); name != "" {
		doc["name"] = name
	}
	for _, f := range n.Fields {
		column := strings.ReplaceAll(f.Flag, "-", " ")
		cell := r.cells[column]
		if cell == "" || column == "name" || column == "addresses" || column == "tags" || column == "owner" {
			continue
		}
		switch f.Kind {
		case catalog.List:
			cli.Set(doc, f.Pointer, toAnySlice(splitList(cell)))
		case catalog.Text:
			cli.Set(doc, f.Pointer, collapseWhitespace(cell))
		case catalog.Number:
			value, err := f.Parse(normaliseInteger(cell))
			if err != nil {
				return nil, cli.UsageErrorf("%s is %q: use a non-negative integer without separators", column, cell)
			}
			cli.Set(doc, f.Pointer, value)
		default:
			value, err := f.Parse(strings.ToLower(cell))
			if err != nil {
				return nil, cli.UsageErrorf("%s", strings.Replace(err.Error(), "--"+f.Flag, column, 1))
			}
			cli.Set(doc, f.Pointer, value)
		}
	}
	return doc, nil
}

// setCustomFields adds a row's custom fields to doc, with those that the person already has.
// companyField is the field that the company column sets.
func setCustomFields(doc cli.Doc, r row, existing person, companyField string) {
	fields := cli.Doc{}
	if company := r.cells["company"]; company != "" {
		fields[companyField] = collapseWhitespace(company)
	}
	for column, cell := range r.cells {
		if name, custom := strings.CutPrefix(column, fieldPrefix); custom && cell != "" {
			fields[name] = collapseWhitespace(cell)
		}
	}
	if len(fields) == 0 {
		return
	}
	for name, value := range existing.Fields {
		if fields[name] == nil {
			fields[name] = value
		}
	}
	doc["fields"] = fields
}
