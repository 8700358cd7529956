//go:build openapi

package openapi

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

// A generated client rejects a value that its enum lacks, and a later release can add values. Every enum that
// a response can reach is therefore open: it lists its values in x-extensible-enum, which restricts nothing.

// closedEnums are the fields whose values can never grow, or that tell the alternatives of a oneOf apart.
var closedEnums = map[string]bool{"HourWaiting.day": true, "StreamNote.type": true}

// retiredValues are no longer sent. They stay listed, because programs that name them must still compile.
var retiredValues = map[string][]string{
	"IneffectiveSetting.setting": {"rotation.alert_after_seconds"},
	"IneffectiveSetting.needs":   {"rule_office_hours"},
}

// openResponseEnums opens the enums of all schemas that responses and webhooks use.
func (g *generator) openResponseEnums(paths, sharedResponses, webhooks *yaml.Node) {
	used := map[string]bool{}
	g.collectSchemas(sharedResponses, used)
	g.collectSchemas(webhooks, used)
	for _, path := range mapKeys(paths) {
		for _, method := range mapKeys(lookupKey(paths, path)) {
			g.collectSchemas(lookupKey(paths, path, method, "responses"), used)
		}
	}
	for name := range used {
		properties := lookupKey(g.schemas, name, "properties")
		for _, property := range mapKeys(properties) {
			if field := name + "." + property; !closedEnums[field] {
				openEnum(lookupKey(properties, property), retiredValues[field])
			}
		}
	}
}

// collectSchemas adds the names of the schemas that n refers to, also indirectly.
func (g *generator) collectSchemas(n *yaml.Node, names map[string]bool) {
	if n.Kind == yaml.MappingNode {
		name := referencedComponent(n)
		if schema := lookupKey(g.schemas, name); schema != nil && !names[name] {
			names[name] = true
			g.collectSchemas(schema, names)
		}
	}
	for _, child := range n.Content {
		g.collectSchemas(child, names)
	}
}

// openEnum opens the enum of a schema or of its elements, if there is one.
func openEnum(schema *yaml.Node, retired []string) {
	if schema == nil {
		return
	}
	openEnum(lookupKey(schema, "items"), retired)
	openEnum(lookupKey(schema, "additionalProperties"), retired)
	for i := 0; i < len(schema.Content); i += 2 {
		if schema.Content[i].Value != "enum" {
			continue
		}
		schema.Content[i] = yamlNode("x-extensible-enum")
		values := schema.Content[i+1]
		values.Content = slices.DeleteFunc(values.Content, func(value *yaml.Node) bool { return value.Tag == "!!null" })
		for _, value := range retired {
			values.Content = append(values.Content, yamlNode(value))
		}
	}
}
