package catalog

import (
	"cmp"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// An apiSchema is the part of an OpenAPI schema that the catalog depends on.
type apiSchema struct {
	Ref         string      `yaml:"$ref"`
	AllOf       []apiSchema `yaml:"allOf"`
	Description string
	Type        string
	Maximum     uint64
	Properties  map[string]apiSchema
}

type apiDocument struct {
	Paths map[string]struct {
		Put struct {
			Body struct {
				Content map[string]struct{ Schema apiSchema }
			} `yaml:"requestBody"`
		}
	}
	Components struct{ Schemas map[string]apiSchema }
}

func readAPIDocument(t *testing.T) *apiDocument {
	t.Helper()
	data, err := os.ReadFile("../../../../httpapi/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var doc apiDocument
	if err := yaml.Unmarshal(data, &doc); err != nil {
		t.Fatal(err)
	}
	return &doc
}

// resolve follows references to the schema that has the properties.
func (d *apiDocument) resolve(s apiSchema) apiSchema {
	if len(s.AllOf) > 0 {
		s = s.AllOf[0]
	}
	if s.Ref != "" {
		return d.Components.Schemas[path.Base(s.Ref)]
	}
	return s
}

// fieldsWithoutRow returns the pointers of the fields of s that have no row in rows.
func (d *apiDocument) fieldsWithoutRow(s apiSchema, at string, rows []Field) []string {
	var missing []string
	properties := d.resolve(s).Properties
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		pointer, field := at+"/"+name, properties[name]
		switch {
		case strings.HasPrefix(field.Description, "Taken from the path"):
		case slices.ContainsFunc(rows, func(f Field) bool { return f.Pointer == pointer }):
		case slices.ContainsFunc(rows, func(f Field) bool { return strings.HasPrefix(f.Pointer, pointer+"/") }):
			missing = append(missing, d.fieldsWithoutRow(field, pointer, rows)...)
		default:
			missing = append(missing, pointer)
		}
	}
	return missing
}

// TestEveryFieldHasARow checks that the catalog covers the API. A field without a row has no flag, and
// apply and export do not support it.
func TestEveryFieldHasARow(t *testing.T) {
	doc := readAPIDocument(t)
	exempt := []string{
		"contact /conversations", // an option of one request, which is not stored
		"connector /secrets",     // read from the sources in ConnectorSecrets
		"calendar /url",          // read from the source in CalendarURL
		"calendar /keep_url",     // sent if that source is not read
	}
	files := map[*Resource]string{Rule: "rule.go", Schedule: "schedule.go", Connector: "connector.go", Webhook: "webhook.go"}
	for _, n := range ManifestResources {
		route := n.Path()
		if n.SingletonField == "" {
			route += "/{id}" + n.PathAfterID
		}
		body := doc.Paths[route].Put.Body.Content["application/json"].Schema
		if len(doc.resolve(body).Properties) == 0 {
			t.Errorf("openapi.yaml has no request body for PUT %s", route)
		}
		for _, pointer := range doc.fieldsWithoutRow(body, "", slices.Concat(n.Fields, n.WriteOnly)) {
			if !slices.Contains(exempt, n.Name+" "+pointer) {
				t.Errorf("the CLI does not know the field %s of PUT %s; add a row to the %s fields in cmd/rondo/internal/catalog/%s",
					pointer, route, n.Name, cmp.Or(files[n], "definitions.go"))
			}
		}
	}
}
