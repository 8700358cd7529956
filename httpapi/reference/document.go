package reference

import (
	"path"

	"go.yaml.in/yaml/v3"
)

// A document holds the parts of an OpenAPI document that the pages show.
type document struct {
	Info       struct{ Description string }
	Tags       []struct{ Name, Description string }
	MostUsed   []string `yaml:"x-most-used"`
	Paths      orderedMap[orderedMap[operationSpec]]
	Components struct {
		Parameters map[string]parameterSpec
		Responses  map[string]bodySpec
		Schemas    map[string]*schema
	}
}

type operationSpec struct {
	ID                   string `yaml:"operationId"`
	Tags                 []string
	Summary, Description string
	Permission           string `yaml:"x-permission"`
	Parameters           []parameterSpec
	RequestBody          bodySpec `yaml:"requestBody"`
	Responses            orderedMap[bodySpec]
	CodeSamples          []struct{ Source string } `yaml:"x-codeSamples"`
}

type parameterSpec struct {
	Ref                   string `yaml:"$ref"`
	Name, In, Description string
	Required              bool
	Schema                *schema
}

// A bodySpec is a request body or a response.
type bodySpec struct {
	Ref         string `yaml:"$ref"`
	Description string
	Content     orderedMap[mediaSpec]
}

type mediaSpec struct {
	Schema  *schema
	Example yaml.Node
}

type schema struct {
	Ref                       string `yaml:"$ref"`
	NullableOf                string `yaml:"x-nullable-of"`
	Type, Format, Description string
	Nullable                  bool
	Default                   string
	Enum, Required            []string
	OpenEnum                  []string `yaml:"x-extensible-enum"`
	Items                     *schema
	Properties                orderedMap[*schema]
	AllOf                     []*schema `yaml:"allOf"`
	OneOf                     []*schema `yaml:"oneOf"`
	MapValues                 mapValues `yaml:"additionalProperties"`
}

// mapValues holds the schema of a map's values, which is nil if the document has a boolean instead.
type mapValues struct{ schema *schema }

// UnmarshalYAML implements yaml.Unmarshaler.
func (v *mapValues) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode {
		return nil
	}
	return n.Decode(&v.schema)
}

// An orderedMap is a YAML mapping in the document's order.
type orderedMap[V any] []mapEntry[V]

type mapEntry[V any] struct {
	key   string
	value V
}

// UnmarshalYAML implements yaml.Unmarshaler.
func (m *orderedMap[V]) UnmarshalYAML(n *yaml.Node) error {
	for i := 0; i+1 < len(n.Content); i += 2 {
		entry := mapEntry[V]{key: n.Content[i].Value}
		if err := n.Content[i+1].Decode(&entry.value); err != nil {
			return err
		}
		*m = append(*m, entry)
	}
	return nil
}

// resolveSchema follows references to the schema that has the type and the fields.
func (d *document) resolveSchema(s *schema) *schema {
	switch {
	case s.Ref != "":
		return d.resolveSchema(d.Components.Schemas[path.Base(s.Ref)])
	case s.NullableOf != "":
		return d.Components.Schemas[s.NullableOf]
	case len(s.AllOf) > 0:
		return d.resolveSchema(s.AllOf[0])
	}
	return s
}
