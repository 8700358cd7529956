//go:build openapi

package openapi

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

// markKeptFields says of each field that rest.Resource.KeepNewerFields keeps that it does so. It runs after all routes,
// because several can generate the same schema.
func (g *generator) markKeptFields() {
	for _, rt := range g.routes {
		if !rt.KeepsFields {
			continue
		}
		schema := lookupKey(g.schemas, g.inputName(rt.BodyType.String()))
		g.markKeptFieldsOf(schema, strictjson.ShapeOfType(rt.BodyType))
		for _, name := range rt.KeptTogether {
			others := slices.DeleteFunc(slices.Clone(rt.KeptTogether), func(other string) bool { return other == name })
			addSentence(lookupKey(schema, "properties", name), keptText+", and also omit `"+strings.Join(others, "`, `")+"`.")
		}
	}
}

const keptText = "`PUT` keeps the stored value if you omit this field"

func (g *generator) markKeptFieldsOf(schema *yaml.Node, shape *strictjson.Shape) {
	if all := lookupKey(schema, "allOf"); all != nil {
		schema = all.Content[0]
	}
	if name := referencedComponent(schema); name != "" {
		schema = lookupKey(g.schemas, name)
	}
	omitted := shape.ListOmittedFields(nil, rest.FirstKeptLevel)
	for name, field := range shape.Fields {
		property := lookupKey(schema, "properties", name)
		if slices.ContainsFunc(omitted, func(kept strictjson.OmittedField) bool { return slices.Equal(kept.Path, []string{name}) }) {
			addSentence(property, keptText+".")
		} else if len(field.Shape.Fields) > 0 && !field.Shape.IsTree() {
			g.markKeptFieldsOf(property, field.Shape)
		}
	}
}

func addSentence(property *yaml.Node, sentence string) {
	if description := lookupKey(property, "description"); !strings.HasSuffix(description.Value, sentence) {
		description.Value += " " + sentence
	}
}
