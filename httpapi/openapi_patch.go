//go:build openapi

package httpapi

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// patchOf derives the schema of a merge patch from the named schema. All fields become optional,
// but those that were required cannot be null. In a map, such as the limits of individual agents, null
// removes an entry.
func (g *generator) patchOf(name string) *yaml.Node {
	whole := get(g.schemas, name)
	var needed []string
	for _, n := range contentOf(get(whole, "required")) {
		needed = append(needed, n.Value)
	}
	properties := obj()
	for _, field := range names(get(whole, "properties")) {
		p := get(whole, "properties", field)
		inner := p
		if all := get(p, "allOf"); all != nil {
			inner = all.Content[0]
		}
		if to := referred(inner); to != "" && (get(g.schemas, to, "required") != nil || get(g.schemas, to, "properties", "agents", "additionalProperties") != nil) {
			p = g.patchOf(to)
			if !slices.Contains(needed, field) {
				p = nullable(p)
			}
		} else if each := get(p, "additionalProperties"); each != nil && each.Kind == yaml.MappingNode {
			p = obj("type", "object", "additionalProperties", nullable(obj("type", get(each, "type"), "maxLength", get(each, "maxLength"), "pattern", get(each, "pattern"),
				"minimum", get(each, "minimum"), "maximum", get(each, "maximum"))),
				"nullable", true, "description", get(p, "description"), "maxProperties", get(p, "maxProperties"))
		}
		set(properties, field, p)
	}
	about := "A JSON merge patch. It has the fields of " + name + ", all optional."
	return g.component(strings.TrimPrefix(name, "Put")+"Patch", obj("type", "object", "description", about, "additionalProperties", false, "properties", properties))
}

// referred returns the name of the component that n refers to, or "" if n is not a reference.
func referred(n *yaml.Node) string {
	to := get(n, "$ref")
	if to == nil {
		return ""
	}
	return to.Value[strings.LastIndex(to.Value, "/")+1:]
}

func contentOf(n *yaml.Node) []*yaml.Node {
	if n == nil {
		return nil
	}
	return n.Content
}
