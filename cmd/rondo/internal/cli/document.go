package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A Doc is a decoded JSON object whose numbers are json.Number.
type Doc = map[string]any

// Decode decodes one JSON value, keeping numbers as json.Number.
func Decode(raw []byte) (any, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	var v any
	if err := d.Decode(&v); err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	return v, nil
}

// DecodeDoc is Decode for an object.
func DecodeDoc(raw []byte) (Doc, error) {
	v, err := Decode(raw)
	if err != nil {
		return nil, err
	}
	doc, ok := v.(Doc)
	if !ok {
		return nil, fmt.Errorf("decode the response: not a JSON object: %.80s", raw)
	}
	return doc, nil
}

// Get returns the value at a JSON pointer, such as "/rotation/order", and whether it exists.
func Get(v any, pointer string) (any, bool) {
	for name := range strings.SplitSeq(strings.TrimPrefix(pointer, "/"), "/") {
		switch at := v.(type) {
		case Doc:
			next, ok := at[unescapePointerToken(name)]
			if !ok {
				return nil, false
			}
			v = next
		case []any:
			i, err := strconv.Atoi(name)
			if err != nil || i < 0 || i >= len(at) {
				return nil, false
			}
			v = at[i]
		default:
			return nil, false
		}
	}
	return v, true
}

// Set stores value at a JSON pointer, creating intermediate objects as needed.
func Set(doc Doc, pointer string, value any) {
	names := strings.Split(strings.TrimPrefix(pointer, "/"), "/")
	for _, name := range names[:len(names)-1] {
		below, ok := doc[unescapePointerToken(name)].(Doc)
		if !ok {
			below = Doc{}
			doc[unescapePointerToken(name)] = below
		}
		doc = below
	}
	doc[unescapePointerToken(names[len(names)-1])] = value
}

func unescapePointerToken(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(name, "~1", "/"), "~0", "~")
}

// FormatValue formats a value for a table cell: lists are comma-separated, members are shown by id, and
// empty values as a dash.
func FormatValue(v any) string {
	switch v := v.(type) {
	case nil:
		return "-"
	case string:
		if v == "" {
			return "-"
		}
		return v
	case bool:
		if v {
			return "yes"
		}
		return "no"
	case []any:
		words := make([]string, 0, len(v))
		for _, item := range v {
			words = append(words, FormatValue(item))
		}
		return FormatValue(strings.Join(words, ", "))
	case Doc:
		return formatObject(v)
	default:
		return fmt.Sprint(v)
	}
}

// formatSkill formats a required skill as --skills takes it, such as billing=4/2@60s.
func formatSkill(need Doc) string {
	text := FormatValue(need["skill"])
	if level := need["level"]; level != nil && FormatValue(level) != "0" {
		text += "=" + FormatValue(level)
	}
	steps, _ := need["relax"].([]any)
	for _, item := range steps {
		step, _ := item.(Doc)
		text += "/" + FormatValue(cmp.Or[any](step["level"], 0)) + "@" + FormatValue(step["after_seconds"]) + "s"
	}
	return text
}

// formatObject formats an object on one line, omitting null fields. {agent: a} becomes a, and {group:
// g} becomes group:g.
func formatObject(v Doc) string {
	if v["skill"] != nil && (v["level"] != nil || v["relax"] != nil) {
		return formatSkill(v)
	}
	var names []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		if v[name] != nil && (name != "weight" || fmt.Sprint(v[name]) != "1") { // 1 is the default
			names = append(names, name)
		}
	}
	if weight := v["weight"]; weight != nil && len(names) == 2 { // a team member: a, or a=3
		entry := maps.Clone(v)
		delete(entry, "weight")
		if fmt.Sprint(weight) == "1" {
			return formatObject(entry)
		}
		return formatObject(entry) + "=" + fmt.Sprint(weight)
	}
	if len(names) == 1 {
		switch id, text := v[names[0]].(string); {
		case text && names[0] == "agent":
			return id
		case text && names[0] == "group":
			return "group:" + id
		}
	}
	for i, name := range names {
		names[i] = name + "=" + FormatValue(v[name])
	}
	return FormatValue(strings.Join(names, " "))
}

// jsonToYAML converts JSON to YAML, preserving field order.
func jsonToYAML(raw []byte) ([]byte, error) {
	d := json.NewDecoder(bytes.NewReader(raw))
	d.UseNumber()
	node, err := decodeYAMLNode(d)
	if err != nil {
		return nil, fmt.Errorf("decode the response: %w", err)
	}
	return EncodeYAML(node)
}

// EncodeYAML encodes a node with two-space indentation.
func EncodeYAML(node *yaml.Node) ([]byte, error) {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := e.Encode(node); err != nil {
		return nil, fmt.Errorf("write YAML: %w", err)
	}
	return b.Bytes(), nil
}

func decodeYAMLNode(d *json.Decoder) (*yaml.Node, error) {
	token, err := d.Token()
	if err != nil {
		return nil, err
	}
	delim, nested := token.(json.Delim)
	if !nested {
		return YAMLScalar(token), nil
	}
	node := &yaml.Node{Kind: yaml.SequenceNode}
	if delim == '{' {
		node.Kind = yaml.MappingNode
	}
	for d.More() {
		if node.Kind == yaml.MappingNode {
			key, err := d.Token()
			if err != nil {
				return nil, err
			}
			node.Content = append(node.Content, YAMLScalar(key))
		}
		below, err := decodeYAMLNode(d)
		if err != nil {
			return nil, err
		}
		node.Content = append(node.Content, below)
	}
	_, err = d.Token() // the closing delimiter
	return node, err
}

// YAMLScalar returns the YAML node for a string, number, boolean or nil.
func YAMLScalar(v any) *yaml.Node {
	switch v := v.(type) {
	case nil:
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!null", Value: "null"}
	case bool:
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!bool", Value: strconv.FormatBool(v)}
	case json.Number:
		tag := "!!int"
		if strings.ContainsAny(v.String(), ".eE") {
			tag = "!!float"
		}
		return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: v.String()}
	default:
		node := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: fmt.Sprint(v)}
		if strings.ContainsFunc(node.Value, needsEscape) || yaml11Literal.MatchString(node.Value) {
			node.Style = yaml.DoubleQuotedStyle // the only style in which YAML reads escapes
		}
		return node
	}
}

// yaml11Literal matches the text that YAML 1.1 libraries read as a boolean, a special key, a number (17:30 is in base 60) or a time.
var yaml11Literal = regexp.MustCompile(`^(?i:y|n|yes|no|on|off|=|<<|` +
	`[-+]?(0[xb][0-9a-f_]+|[0-9][0-9_:]*|([0-9][0-9_:]*\.|\.[0-9_])[0-9_]*(e[-+][0-9]+)?)|` +
	`[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([t ].*)?)$`)

// YAMLToValue converts a YAML node to the value that Decode returns for the equivalent JSON. Keys
// must be unique strings. Aliases are expanded, up to yamlMaxNodes values.
func YAMLToValue(node *yaml.Node) (any, error) {
	left := yamlMaxNodes
	return yamlToValueLimited(node, &left, 0)
}

// Limits on a document after alias expansion. A few kilobytes of aliases can expand to billions
// of values.
const (
	yamlMaxNodes = 1_000_000
	yamlMaxDepth = 64
)

func yamlToValueLimited(node *yaml.Node, left *int, depth int) (any, error) {
	if *left--; *left < 0 || depth > yamlMaxDepth {
		return nil, fmt.Errorf("line %d: more than %d values or more than %d levels of nesting", node.Line, yamlMaxNodes, yamlMaxDepth)
	}
	depth++
	switch node.Kind {
	case 0:
		return nil, nil
	case yaml.DocumentNode:
		return yamlToValueLimited(node.Content[0], left, depth)
	case yaml.AliasNode:
		return yamlToValueLimited(node.Alias, left, depth)
	case yaml.SequenceNode:
		list := []any{}
		for _, item := range node.Content {
			v, err := yamlToValueLimited(item, left, depth)
			if err != nil {
				return nil, err
			}
			list = append(list, v)
		}
		return list, nil
	case yaml.MappingNode:
		doc := Doc{}
		for i := 0; i+1 < len(node.Content); i += 2 {
			key := node.Content[i]
			if _, twice := doc[key.Value]; twice {
				return nil, fmt.Errorf("line %d: duplicate key %s", key.Line, key.Value)
			}
			v, err := yamlToValueLimited(node.Content[i+1], left, depth)
			if err != nil {
				return nil, err
			}
			doc[key.Value] = v
		}
		return doc, nil
	default:
		return yamlScalarValue(node), nil
	}
}

func yamlScalarValue(node *yaml.Node) any {
	switch node.ShortTag() {
	case "!!null":
		return nil
	case "!!bool":
		return strings.EqualFold(node.Value, "true")
	case "!!int", "!!float":
		if json.Valid([]byte(node.Value)) {
			return json.Number(node.Value)
		}
	}
	return node.Value
}
