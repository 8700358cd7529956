package mcp

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/httpapi"
)

// An operation is a request of the API, as the OpenAPI document describes it.
type operation struct {
	ID         string `yaml:"operationId"`
	Permission string `yaml:"x-permission"`
	Parameters []struct {
		Name, In, Description string
		Schema                schema
	}
	RequestBody struct {
		Content map[string]struct{ Schema *schema }
	} `yaml:"requestBody"`

	method, path string
	fields       map[string]field // by the name of a tool's argument
}

// A field is a parameter, or a field of the request body.
type field struct {
	in     string // path, query or body
	schema *schema
}

// A schema is the part of a JSON schema that helps a model. The API checks lengths and patterns, and explains its errors.
type schema struct {
	Ref                  string             `json:"-" yaml:"$ref"`
	AllOf                []*schema          `json:"-" yaml:"allOf"`
	Type                 string             `json:"type,omitempty"`
	Description          string             `json:"description,omitempty"`
	Enum                 []string           `json:"enum,omitempty"`
	Items                *schema            `json:"items,omitempty"`
	Properties           map[string]*schema `json:"properties,omitempty"`
	Required             []string           `json:"required,omitempty"`
	AdditionalProperties any                `json:"additionalProperties,omitempty" yaml:"additionalProperties"`
}

// pathArguments names the parameter {id} after its resource, because a tool can combine several operations.
var pathArguments = map[string]string{"agents": "agent", "conversations": "conversation", "inboxes": "inbox"}

// A document is the API's OpenAPI document.
type document struct {
	Paths      map[string]map[string]*operation
	Components struct{ Schemas map[string]*schema }

	operations map[string]*operation // by id
}

func loadDocument() (*document, error) {
	d := &document{operations: map[string]*operation{}}
	if err := yaml.Unmarshal([]byte(httpapi.OpenAPI()), d); err != nil {
		return nil, fmt.Errorf("read the OpenAPI document: %w", err)
	}
	for route, methods := range d.Paths {
		for method, op := range methods {
			op.method, op.path = strings.ToUpper(method), route
			op.fields = d.listFields(op)
			d.operations[op.ID] = op
		}
	}
	return d, nil
}

func (d *document) listFields(op *operation) map[string]field {
	fields := map[string]field{}
	if body := op.RequestBody.Content["application/json"].Schema; body != nil {
		for name, property := range d.follow(body).Properties {
			fields[name] = field{"body", property}
		}
	}
	for _, p := range op.Parameters {
		if p.In == "path" {
			collection, _, _ := strings.Cut(op.path, "/{")
			p.Name = pathArguments[path.Base(collection)]
		}
		p.Schema.Description = p.Description
		fields[p.Name] = field{p.In, &p.Schema}
	}
	return fields
}

// follow returns the schema that s refers to, with the description of s.
func (d *document) follow(s *schema) schema {
	ref := s.Ref
	if len(s.AllOf) > 0 {
		ref = s.AllOf[0].Ref
	}
	if ref == "" {
		return *s
	}
	target := d.follow(d.Components.Schemas[path.Base(ref)])
	target.Description = cmp.Or(s.Description, target.Description)
	return target
}

// inline returns a copy of s without references, which many assistants cannot follow. s must not be recursive.
func (d *document) inline(s *schema) *schema {
	inlined := d.follow(s)
	inlined.Description = strings.TrimSuffix(inlined.Description, " Required.") // only the tool knows whether it is
	inlined.Properties = maps.Clone(inlined.Properties)
	for name, property := range inlined.Properties {
		inlined.Properties[name] = d.inline(property)
	}
	if inlined.Items != nil {
		inlined.Items = d.inline(inlined.Items)
	}
	return &inlined
}
