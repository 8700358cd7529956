package preset

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// NeedsFallbackAgent reports whether the preset needs a fallback agent (Arguments.Admin).
func (p Preset) NeedsFallbackAgent() bool { return strings.Contains(p.Settings(), adminPlaceholder) }

// Arguments holds the values of a preset's placeholders and parameters.
type Arguments struct {
	Team    string
	Inboxes []string
	Members string            // "" leaves the team's members unchanged
	Admin   string            // required if the preset needs a fallback agent
	Set     map[string]string // parameters that override their defaults
}

// Instantiate substitutes names into the preset and returns the resources for package manifest. Rules
// that any preset would create for the same names, but that this one does not need, are paused
// if they exist. Invalid input yields a usage error that names the parameter.
func (p Preset) Instantiate(names Arguments) (manifest.Files, error) {
	filled := manifest.Files{Kinds: map[*catalog.Resource]bool{}}
	names, err := p.applyParameterDefaults(names)
	if err != nil {
		return filled, err
	}
	for _, section := range []struct {
		noun *catalog.Resource
		node yaml.Node
		ids  []string
	}{{catalog.Team, p.Teams, []string{names.Team}}, {catalog.Inbox, p.Inboxes, names.Inboxes}} {
		v, err := cli.YAMLToValue(&section.node)
		if err != nil {
			return filled, fmt.Errorf("read preset %s: %w", p.Name, err)
		}
		settings, _ := v.(cli.Doc)
		for word := range settings {
			for _, id := range section.ids {
				doc, err := names.substituteDocument(section.noun, settings[word])
				if err != nil {
					return filled, err
				}
				filled.Resources = append(filled.Resources, manifest.Resource{Kind: section.noun, ID: id, Doc: doc, Where: "preset " + p.Name})
			}
		}
	}
	wanted, err := p.RulesOf(names)
	if err != nil {
		return filled, err
	}
	rest, err := pauseOtherPresetRules(names, wanted)
	if err != nil {
		return filled, err
	}
	filled.Resources = append(filled.Resources, rest...)
	for _, rule := range wanted {
		filled.Resources = append(filled.Resources, manifest.Resource{Kind: catalog.Rule, ID: rule.ID, Doc: rule.doc, Where: "preset " + p.Name})
	}
	return filled, nil
}

// applyParameterDefaults validates names.Set and adds the defaults of the parameters that are not set.
func (p Preset) applyParameterDefaults(names Arguments) (Arguments, error) {
	settled := map[string]string{}
	var known []string
	for _, parameter := range p.Parameters {
		settled[parameter.Name] = parameter.Default
		known = append(known, parameter.Name)
		if parameter.Integer {
			numberField := catalog.Field{Pointer: "/" + parameter.Name, Kind: catalog.Number, Flag: "set " + parameter.Name}
			if _, err := numberField.Parse(names.Set[parameter.Name]); err != nil {
				return names, err
			}
		}
	}
	for name, value := range names.Set {
		switch {
		case slices.Contains(known, name):
			settled[name] = catalog.ConvertParameter(name, value)
		case len(known) == 0:
			return names, cli.UsageErrorf("preset %s has no parameters: remove --set", p.Name)
		default:
			return names, cli.UsageErrorf("preset %s has no parameter %q; valid parameters: %s", p.Name, name, strings.Join(known, ", "))
		}
	}
	names.Set = settled
	return names, nil
}

// substituteDocument substitutes the placeholders in the settings of one resource.
func (n Arguments) substituteDocument(kind *catalog.Resource, pattern any) (cli.Doc, error) {
	v, err := n.substitute(kind, "", pattern)
	if err != nil {
		return nil, err
	}
	doc, ok := v.(cli.Doc)
	if !ok {
		return nil, fmt.Errorf("the settings of a %s must be an object", kind.Name)
	}
	for _, fieldErr := range kind.Check(doc) {
		return nil, cli.UsageErrorf("%s of the %s: %s", cli.DottedPath(fieldErr.Pointer), kind.Name, fieldErr.Message)
	}
	return doc, nil
}

// omittedField marks a field that is omitted because its placeholder is empty.
type omittedField struct{}

// substitute returns a copy of v with its placeholders substituted. A value that contains a parameter
// is parsed like the flag of the field at pointer. "VALUE if $NAME" is omitted unless the parameter is set.
func (n Arguments) substitute(kind *catalog.Resource, pointer string, v any) (any, error) {
	switch v := v.(type) {
	case cli.Doc:
		doc := cli.Doc{}
		for name, below := range v {
			filled, err := n.substitute(kind, pointer+"/"+name, below)
			if err != nil {
				return nil, err
			}
			if filled != (omittedField{}) {
				doc[name] = filled
			}
		}
		return doc, nil
	case string:
		if v == membersPlaceholder {
			return n.parseMembers()
		}
		if value, parameter, isConditional := strings.Cut(v, " if $"); isConditional {
			if n.Set[parameter] == "" {
				return omittedField{}, nil
			}
			return n.substitute(kind, pointer, value)
		}
		if !strings.Contains(v, "$") {
			return n.resolvePlaceholder(v), nil
		}
		field, known := kind.Field(pointer)
		if !known {
			return nil, fmt.Errorf("%s is used at %s, which is not a field", v, pointer)
		}
		if strings.Contains(v, " ") {
			text, err := n.substituteWords(v)
			if err != nil {
				return nil, err
			}
			return field.Parse(text)
		}
		field.Flag = "set " + v[1:]
		return field.Parse(n.resolvePlaceholder(v))
	}
	return v, nil
}

// substituteWords substitutes the parameters in a multi-word setting. An empty parameter that is a whole
// word makes the setting empty. An empty parameter after a colon removes only that word.
func (n Arguments) substituteWords(pattern string) (string, error) {
	var filled []string
	for word := range strings.FieldsSeq(pattern) {
		before, name, is := strings.Cut(word, "$")
		value := n.Set[name]
		switch {
		case !is:
			filled = append(filled, word)
		case strings.ContainsFunc(value, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }):
			return "", cli.UsageErrorf("--set %s is %q: use a single word without spaces or commas", name, value)
		case value != "":
			filled = append(filled, before+value)
		case before == "":
			return "", nil
		}
	}
	return strings.Join(filled, " "), nil
}

// resolvePlaceholder returns the value of a placeholder or parameter, or word itself if it is neither.
func (n Arguments) resolvePlaceholder(word string) string {
	switch word {
	case teamPlaceholder:
		return n.Team
	case adminPlaceholder:
		return n.Admin
	}
	if name, is := strings.CutPrefix(word, "$"); is {
		return n.Set[name]
	}
	return word
}

func (n Arguments) parseMembers() (any, error) {
	if n.Members == "" {
		return omittedField{}, nil
	}
	if strings.Trim(n.Members, ", ") == "" { // unset shell variables must not empty the team
		return nil, cli.UsageErrorf("--members is %q: name the members, such as ana,ben", n.Members)
	}
	field, _ := catalog.Team.Field("/members")
	return field.Parse(n.Members)
}
