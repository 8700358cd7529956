//go:build openapi

package openapi

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"reflect"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/httpapi/internal/render"
)

// A typeComments holds the comments on Go types, by qualified type name. They become the descriptions
// in the document.
type typeComments map[string]typeComment

type typeComment struct {
	text   string
	fields map[string]fieldComment // by JSON name
	embeds []string                // embedded types
}

type fieldComment struct {
	text string
	typ  string // qualified, such as store.Sender
	file string // the declaring file, relative to the repository root
}

func (s typeComments) of(typ string) (string, map[string]fieldComment) {
	fields := maps.Clone(s[typ].fields)
	for _, inner := range s[typ].embeds {
		_, more := s.of(inner)
		maps.Copy(fields, more)
	}
	if base, ok := definedTypeBases[typ]; ok {
		fields = s[base].fields
	}
	return s[typ].text, fields
}

// readTypeComments reads the comments of the packages whose types appear in the API.
func readTypeComments() (typeComments, error) {
	s := typeComments{}
	internal, _ := filepath.Glob("httpapi/internal/*") // the pattern is well-formed
	for _, dir := range append(internal, "fsm", "fsm/store", "httpapi/auth/audit", "httpapi/webhook", "fsm/simulate") {
		pkg := filepath.Base(dir)
		paths, err := filepath.Glob(filepath.Join(dir, "*.go"))
		if err != nil || len(paths) == 0 {
			return nil, fmt.Errorf("no Go files in %s; run the generator from the repository root", dir)
		}
		for _, path := range paths {
			if strings.HasSuffix(path, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
			if err != nil {
				return nil, err
			}
			ast.Inspect(file, func(n ast.Node) bool {
				if decl, ok := n.(*ast.GenDecl); ok && decl.Tok == token.TYPE {
					s.read(pkg, path, decl)
				}
				return true
			})
		}
	}
	return s, nil
}

func (s typeComments) read(pkg, file string, decl *ast.GenDecl) {
	for _, spec := range decl.Specs {
		typ := spec.(*ast.TypeSpec)
		doc := typ.Doc
		if doc == nil {
			doc = decl.Doc
		}
		c := typeComment{text: typeDescription(typ.Name.Name, doc.Text()), fields: map[string]fieldComment{}}
		if structure, ok := typ.Type.(*ast.StructType); ok {
			for _, f := range structure.Fields.List {
				if len(f.Names) == 0 && (pkg == "fsm" || pkg == "store" || pkg == "batch" || typeName(pkg, f.Type) == "reports.peopleSettings") {
					c.embeds = append(c.embeds, typeName(pkg, f.Type))
				}
				if f.Tag == nil || len(f.Names) == 0 {
					continue
				}
				tag := reflect.StructTag(strings.Trim(f.Tag.Value, "`")).Get("json")
				name, _, _ := strings.Cut(tag, ",")
				text := f.Comment.Text()
				if text == "" {
					text, _, _ = strings.Cut(f.Doc.Text(), "\n\n")
				}
				c.fields[name] = fieldComment{formatSentence(text), typeName(pkg, f.Type), file}
			}
		}
		s[pkg+"."+typ.Name.Name] = c
	}
}

func typeName(pkg string, e ast.Expr) string {
	switch e := e.(type) {
	case *ast.StarExpr:
		return typeName(pkg, e.X)
	case *ast.ArrayType:
		return typeName(pkg, e.Elt)
	case *ast.Ident:
		return pkg + "." + e.Name
	case *ast.SelectorExpr:
		return e.X.(*ast.Ident).Name + "." + e.Sel.Name
	}
	return ""
}

// typeDescription turns the first paragraph of a type's comment into a description, without the
// leading type name. Later paragraphs are for developers.
func typeDescription(name, doc string) string {
	doc, _, _ = strings.Cut(doc, "\n\n")
	doc = strings.Join(strings.Fields(doc), " ")
	for _, opening := range []string{"A " + name + " is ", "An " + name + " is ", name + " is ", name + " are ", name + ": ", "A " + name + " ", "An " + name + " ", name + " "} {
		if rest, ok := strings.CutPrefix(doc, opening); ok {
			return formatSentence(rest)
		}
	}
	return formatSentence(doc)
}

// responseSchema returns the response schema of a type. Fields without a value are null, not omitted.
func (g *generator) responseSchema(t reflect.Type) *yaml.Node {
	switch {
	case t == reflect.TypeFor[render.Timestamp]():
		return nullable(yamlMap("type", "string", "format", "date-time"))
	case t.Implements(reflect.TypeFor[json.Marshaler]()) && !strings.HasSuffix(t.String(), ".ProblemBody"): // rest.ProblemBody marshals as its fields
		g.errorf("cannot derive a schema for %s, because it has a MarshalJSON method", t)
		return yamlMap()
	}
	switch t.Kind() {
	case reflect.Pointer:
		return nullable(g.responseSchema(t.Elem()))
	case reflect.Struct:
		if sharedSchemaTypes[t.String()] {
			return componentRef("schemas", g.inputName(t.String()))
		}
		return g.structSchema(t)
	case reflect.Interface:
		return anyValueSchema()
	case reflect.Slice:
		return yamlMap("type", "array", "items", g.responseSchema(t.Elem()))
	case reflect.Map:
		return yamlMap("type", "object", "additionalProperties", g.responseSchema(t.Elem()))
	case reflect.String:
		return yamlMap("type", "string")
	case reflect.Bool:
		return yamlMap("type", "boolean")
	case reflect.Uint64:
		return yamlMap("type", "integer", "format", "int64", "minimum", 0)
	case reflect.Uint8, reflect.Uint16, reflect.Uint32:
		return yamlMap("type", "integer", "minimum", 0, "maximum", 1<<t.Bits()-1)
	case reflect.Float64:
		return yamlMap("type", "number", "format", "double")
	case reflect.Int, reflect.Int64:
		return yamlMap("type", "integer", "format", "int64")
	}
	g.errorf("cannot derive a schema for %s", t)
	return yamlMap()
}

func (g *generator) structSchema(t reflect.Type) *yaml.Node {
	name := g.viewName(t)
	if lookupKey(g.schemas, name) != nil {
		return componentRef("schemas", name)
	}
	if g.visited[name] { // a recursive type
		return componentRef("schemas", name)
	}
	g.visited[name] = true
	properties := yamlMap()
	required := g.fields(t, properties, nil, false)
	text, _ := g.comments.of(t.String())
	return g.component(name, yamlMap("type", "object", "description", text, "required", required, "properties", properties))
}

// fields adds a struct's fields, including embedded ones, to properties, and returns the required
// names. The fields of a struct embedded by pointer are optional.
func (g *generator) fields(t reflect.Type, properties *yaml.Node, required []string, optional bool) []string {
	for i := range t.NumField() {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
		if f.Anonymous && name == "" {
			inner, pointer := f.Type, f.Type.Kind() == reflect.Pointer
			if pointer {
				inner = inner.Elem()
			}
			required = g.fields(inner, properties, required, optional || pointer)
			continue
		}
		if name == "" || name == "-" {
			continue
		}
		fieldPath := t.String() + "." + name
		schema := g.responseSchema(f.Type)
		if neverNull[fieldPath] {
			schema = notNull(schema)
		}
		if releasedAsNotNull[fieldPath] {
			schema = nullable(schema)
			setKey(schema, "x-released-not-null", true)
		}
		if words := fieldEnums[fieldPath]; words != nil {
			inner := schema
			if element := lookupKey(schema, "items"); element != nil {
				inner = element
			}
			inner.Content = append(inner.Content, yamlNode("enum"), yamlNode(words))
			if isNull := lookupKey(inner, "nullable"); isNull != nil {
				n := lookupKey(inner, "enum")
				n.Content = append(n.Content, &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"})
			}
		}
		g.describeField(schema, t.String(), name)
		setKey(properties, name, schema)
		if strings.Contains(options, "omitempty") {
			notNullable(schema)
		} else if !optional {
			required = append(required, name)
		}
	}
	return required
}

// notNull undoes nullable, also for the items of an array.
func notNull(schema *yaml.Node) *yaml.Node {
	notNullable(schema)
	if items := lookupKey(schema, "items"); items != nil {
		notNullable(items)
	}
	return schema
}

func notNullable(schema *yaml.Node) { deleteKey(schema, "nullable") }

// enumValues returns the names of an enum's values, in numeric order.
func enumValues[E ~uint8](name func(E) string) []string {
	var list []string
	for e := E(0); name(e) != "unknown"; e++ {
		if word := name(e); word != "" {
			list = append(list, word)
		}
	}
	return list
}

// sharedSchemaTypes lists the types that have one schema for both requests and responses.
var sharedSchemaTypes = map[string]bool{"store.Trigger": true, "store.Condition": true, "store.Step": true}
