package importer

import (
	"context"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// put creates or updates an agent or a contact. Like `rondo apply`, it sends only the differences.
func put(ctx context.Context, to target, thing manifest.Thing, name string) (answer, error) {
	a := answer{ID: thing.ID}
	if slips := thing.Noun.Check(thing.Doc); len(slips) > 0 {
		return a, cli.Usage("%s %s", cli.Dotted(slips[0].Pointer), slips[0].Says)
	}
	plan, err := manifest.Compare(ctx, to.Client, manifest.Files{Things: []manifest.Thing{thing}}, false)
	switch {
	case err != nil:
		return a, err
	case len(plan.Steps) == 0:
		return answer{ID: thing.ID, Outcome: unchanged}, nil
	case plan.Steps[0].Act == manifest.Change:
		var fields []string
		for _, f := range plan.Steps[0].Fields {
			fields = append(fields, cli.Dotted(f.Pointer))
		}
		a.Outcome, a.Detail = changed, strings.Join(fields, ", ")
	default:
		a.Outcome, a.Detail = created, name
	}
	if !to.readOnly {
		_, err = plan.Carry(ctx, to.Client, "", func(manifest.Step, cli.Doc) {})
	}
	return a, err
}

// docOf converts a row to a PUT body. Empty cells, addresses and tags are left to the caller.
func docOf(n *catalog.Noun, r row) (cli.Doc, error) {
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
			cli.Set(doc, f.Pointer, texts(list(cell)))
		case catalog.Text:
			cli.Set(doc, f.Pointer, oneLine(cell))
		case catalog.Number:
			value, err := f.Parse(whole(cell))
			if err != nil {
				return nil, cli.Usage("%s is %q: use a non-negative integer without separators", column, cell)
			}
			cli.Set(doc, f.Pointer, value)
		default:
			value, err := f.Parse(strings.ToLower(cell))
			if err != nil {
				return nil, cli.Usage("%s", strings.Replace(err.Error(), "--"+f.Flag, column, 1))
			}
			cli.Set(doc, f.Pointer, value)
		}
	}
	return doc, nil
}

// setFields adds a row's custom fields to doc, with those that the person already has.
// companyField is the field that the company column sets.
func setFields(doc cli.Doc, r row, had person, companyField string) {
	fields := cli.Doc{}
	if company := r.cells["company"]; company != "" {
		fields[companyField] = oneLine(company)
	}
	for column, cell := range r.cells {
		if name, custom := strings.CutPrefix(column, fieldPrefix); custom && cell != "" {
			fields[name] = oneLine(cell)
		}
	}
	if len(fields) == 0 {
		return
	}
	for name, value := range had.Fields {
		if fields[name] == nil {
			fields[name] = value
		}
	}
	doc["fields"] = fields
}
