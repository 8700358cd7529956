//go:build openapi

package openapi

import (
	"net/http"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/httpapi/omitted"
)

// markKeptFields says of each kept field that PUT keeps it. It runs after all routes, because several can generate the same schema.
func (g *generator) markKeptFields() {
	for _, rt := range g.routes {
		if rt.Method != http.MethodPut || rt.BodyType == nil {
			continue
		}
		fields := omitted.KeptFieldsOf(rt.BodyType)
		for _, field := range fields {
			property, subject := lookupKey(g.schemas, g.inputName(rt.BodyType.String())), "this field"
			for _, name := range field.Path {
				if inner := lookupKey(g.resolveSchema(property), "properties", name); inner != nil {
					property = inner
				} else {
					subject = "`" + name + "`" // the entry of a map
				}
			}
			addSentence(property, "`PUT` keeps the stored value if you omit "+subject+fields.DescribeCondition(field)+".")
		}
	}
}

func (g *generator) resolveSchema(schema *yaml.Node) *yaml.Node {
	if all := lookupKey(schema, "allOf"); all != nil {
		schema = all.Content[0]
	}
	if name := referencedComponent(schema); name != "" {
		return lookupKey(g.schemas, name)
	}
	return schema
}

func addSentence(property *yaml.Node, sentence string) {
	if description := lookupKey(property, "description"); !strings.HasSuffix(description.Value, sentence) {
		description.Value += " " + sentence
	}
}
