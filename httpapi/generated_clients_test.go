package httpapi

import (
	"slices"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestDocumentSuitsGeneratedClients checks every route against three defaults of generated clients: ogen rejects an
// unknown enum value, openapi-fetch repeats an array parameter, and oapi-codegen sends null for an unset nullable field.
func TestDocumentSuitsGeneratedClients(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	document, err := openapi3.NewLoader().LoadFromData([]byte(openAPI))
	if err != nil {
		t.Fatal(err)
	}
	arrays, visited := 0, map[*openapi3.Schema]bool{}
	inResponses := map[*openapi3.Schema]bool{}
	for _, rt := range routes {
		path := document.Paths.Value(rt.Path)
		if path == nil || path.GetOperation(rt.Method) == nil {
			continue
		}
		operation := path.GetOperation(rt.Method)
		for _, p := range operation.Parameters {
			if name := p.Value.Name; p.Value.Schema.Value.Type.Is("array") {
				arrays++
				if q, err := rest.ParseQuery(name+"=a&"+name+"=b,c", &rt); err != nil || q[name] != "a,b,c" {
					t.Errorf("%s with %s twice: %v, %v", rt.Path, name, q, err)
				}
			}
		}
		for _, response := range operation.Responses.Map() {
			if content := response.Value.Content["application/json"]; content != nil {
				wantOpenEnums(t, rt.Path, content.Schema, inResponses)
			}
		}
		if operation.RequestBody != nil {
			for _, content := range operation.RequestBody.Value.Content {
				wantUnsetFieldsOmitted(t, rt.Path, content.Schema, visited)
			}
		}
	}
	if arrays == 0 || len(visited) == 0 {
		t.Errorf("only %d array parameters and %d schemas were checked", arrays, len(visited))
	}
}

func wantUnsetFieldsOmitted(t *testing.T, where string, ref *openapi3.SchemaRef, visited map[*openapi3.Schema]bool) {
	if ref == nil || visited[ref.Value] {
		return
	}
	visited[ref.Value] = true
	for name, field := range ref.Value.Properties {
		if field.Value.Nullable && field.Value.Extensions["x-omitempty"] != true {
			t.Errorf("%s %s is nullable, and lacks x-omitempty", where, name)
		}
		wantUnsetFieldsOmitted(t, where+" "+name, field, visited)
	}
	for _, inner := range append(openapi3.SchemaRefs{ref.Value.Items, ref.Value.AdditionalProperties.Schema}, ref.Value.AllOf...) {
		wantUnsetFieldsOmitted(t, where, inner, visited)
	}
}

func wantOpenEnums(t *testing.T, where string, ref *openapi3.SchemaRef, visited map[*openapi3.Schema]bool) {
	if ref == nil || visited[ref.Value] {
		return
	}
	schema := ref.Value
	visited[schema] = true
	if isWeekday := slices.Contains(schema.Enum, any("mon")); schema.Enum != nil && !isWeekday {
		t.Errorf("%s is a closed enum in a response", where)
	}
	for name, field := range schema.Properties {
		wantOpenEnums(t, where+" "+name, field, visited)
	}
	for _, inner := range append(openapi3.SchemaRefs{schema.Items, schema.AdditionalProperties.Schema}, schema.AllOf...) {
		wantOpenEnums(t, where, inner, visited)
	}
}
