package importer

import (
	"cmp"
	"context"
	"crypto/rand"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

// planPerson returns the result of giving an agent or a contact the fields in doc. The write is conditional on the
// revision of existing, by which the row was identified. existing is the zero value for a new person.
func planPerson(kind *catalog.Resource, id string, doc cli.Doc, existing person) (rowResult, error) {
	result := rowResult{ID: id, Outcome: unchanged}
	if fieldErrors := kind.Check(doc); len(fieldErrors) > 0 {
		return result, cli.UsageErrorf("%s %s", cli.DottedPath(fieldErrors[0].Pointer), fieldErrors[0].Message)
	}
	body := kind.WritableFields(existing.view)
	if existing.ID == "" {
		result.Outcome = created
		body["name"] = id
	}
	for _, field := range kind.Fields {
		before, _ := cli.Get(existing.view, field.Pointer)
		if after, isNamed := cli.Get(doc, field.Pointer); isNamed && !field.Equal(before, after) {
			cli.Set(body, field.Pointer, after)
			result.addChange(cli.DottedPath(field.Pointer), describeChanges(field, before, after)...)
		}
	}
	if result.Outcome != unchanged {
		kind.RemoveNulls(body)
		if existing.deleted && kind == catalog.Agent {
			body["restore"] = true
		}
		revision := strconv.FormatUint(catalog.RevisionOf(existing.view), 10)
		path := kind.Path() + "/" + url.PathEscape(id)
		result.writes = []httpapi.ImportWrite{{Method: http.MethodPut, Path: path, Body: body, IfMatch: revision}}
	}
	return result, nil
}

// describeChanges returns one change, or one for each custom field that differs.
func describeChanges(field catalog.Field, before, after any) (changes []httpapi.ImportChange) {
	name := cli.DottedPath(field.Pointer)
	values, isMapping := after.(cli.Doc)
	if !isMapping {
		return []httpapi.ImportChange{{Field: name, Before: formatValue(field, before), After: formatValue(field, after)}}
	}
	stored, _ := before.(cli.Doc)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if values[key] != stored[key] {
			changes = append(changes, httpapi.ImportChange{Field: name + "." + key, Before: textAt(stored, "/"+key), After: textAt(values, "/"+key)})
		}
	}
	return changes
}

func formatValue(field catalog.Field, value any) string {
	if value == nil || field.Default == nil && field.Equal(value, nil) {
		return ""
	}
	return field.Format(value)
}

func (a *rowResult) addChange(field string, changes ...httpapi.ImportChange) {
	a.changes = append(a.changes, changes...)
	if a.Outcome != created {
		a.Outcome = changed
		a.Detail = strings.TrimPrefix(a.Detail+", "+field, ", ")
	}
}

// combineWrites returns one request that makes all of a row's writes, or none.
func combineWrites(writes []httpapi.ImportWrite) httpapi.ImportWrite {
	if len(writes) == 1 {
		return writes[0]
	}
	return httpapi.ImportWrite{Method: http.MethodPost, Path: "/v1/changes", Body: cli.Doc{"changes": writes}}
}

// savePerson sends the writes of a planned row, and adds the API's warnings to the result.
func savePerson(ctx context.Context, to importTarget, result rowResult, name string) (rowResult, error) {
	if result.Outcome == created {
		result.Detail = name
	}
	if to.readOnly || len(result.writes) == 0 {
		return result, nil
	}
	if to.grouped != nil {
		return to.grouped.save(result)
	}
	warnings, err := sendWrite(ctx, to.Client, combineWrites(result.writes))
	return result.withWarnings(warnings), err
}

func sendWrite(ctx context.Context, c *client.Client, write httpapi.ImportWrite) ([]notice, error) {
	warnings, err := sendChanges(ctx, c, write)
	return slices.Concat(warnings...), err
}

// sendChanges returns the warnings of each change in a change set, or of a single write.
func sendChanges(ctx context.Context, c *client.Client, write httpapi.ImportWrite) (warnings [][]notice, err error) {
	options := []client.CallOption{client.Key(fsm.ImportKeyPrefix + rand.Text())}
	if revision, err := strconv.ParseUint(write.IfMatch, 10, 64); err == nil {
		options = append(options, client.IfMatch(revision))
	}
	var response struct {
		Warnings []notice
		Changes  []struct{ Body struct{ Warnings []notice } }
	}
	_, err = c.Do(ctx, write.Method, write.Path, write.Body, &response, options...)
	isOmitted := func(warning notice) bool { return slices.Contains(omittedWarnings, warning.Code) }
	for _, change := range response.Changes {
		warnings = append(warnings, slices.DeleteFunc(change.Body.Warnings, isOmitted))
	}
	return append(warnings, slices.DeleteFunc(response.Warnings, isOmitted)), err
}

// omittedWarnings are the API's warnings that an import does not pass on.
var omittedWarnings = []string{
	"owner_absent", // most owners are absent while a company moves in, and that says nothing about the file
}

// germanChoices are the values that the German console shows for roles.
var germanChoices = map[string]string{"teamleitung": "supervisor", "administrator": "admin"}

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
				return nil, newInputError("invalid_number", cell, "%s is %q: use a non-negative integer without separators", column, cell)
			}
			cli.Set(doc, f.Pointer, value)
		default:
			value, err := f.Parse(cmp.Or(germanChoices[strings.ToLower(cell)], strings.ToLower(cell)))
			if err != nil {
				return nil, newInputError("invalid_"+f.Flag, cell, "%s", strings.Replace(err.Error(), "--"+f.Flag, column, 1))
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
