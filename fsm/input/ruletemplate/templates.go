// Package ruletemplate provides ready-made rules with parameters, such as the team to assign to.
//
// Each template is a document in templates.yaml, in the format of PUT /v1/rules/{id}. Strings
// that start with a dollar sign are placeholders:
//   - "$team" is the value of the parameter team. If the parameter is omitted, so is the member
//     that holds it.
//   - A step with "$each": "languages" is repeated for the pairs in that parameter. "$value" is their team, and
//     "$matches" is the condition that the parameter's field has their key. "$matches.languages" is the same for any key.
//   - "$only.languages" is that condition too, but is omitted if the parameter team names a default team.
//   - A step with "$with": "message" is dropped if that parameter is omitted.
//
// A rule created from a template is an ordinary rule and keeps no link to the template.
package ruletemplate

import (
	_ "embed"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"
)

//go:embed templates.yaml
var file string

// A Template is a rule with parameters.
type Template struct {
	Name       string      `yaml:"name"`
	Title      string      `yaml:"title"`    // the default name of the rule
	Sentence   string      `yaml:"sentence"` // what the rule does
	Needs      []string    `yaml:"needs"`    // prerequisites, as display text
	Sources    []string    `yaml:"sources"`  // the requirements it meets: ids in cmd/rondo/check/conformance/requirements.txt
	Parameters []Parameter `yaml:"parameters"`
	Rule       yaml.Node   `yaml:"rule"`
}

// A Parameter is an input of a template.
type Parameter struct {
	Name     string `yaml:"name"`
	Kind     Kind   `yaml:"kind"`
	About    string `yaml:"about"`
	Default  string `yaml:"default"`  // used if the parameter is omitted; "" for no default
	Optional bool   `yaml:"optional"` // may be omitted even without a default

	// For kind teams: the condition field that is compared with the keys, and how it is read.
	Field  string `yaml:"field"`
	ReadAs string `yaml:"read_as"`
}

// Required reports whether the parameter must be given.
func (p Parameter) Required() bool { return p.Default == "" && !p.Optional }

// A Kind is the type of a parameter.
type Kind string

// The parameter kinds. All but the last seven are ids.
const (
	KindTeam     Kind = "team"
	KindAgent    Kind = "agent"
	KindInbox    Kind = "inbox"
	KindSchedule Kind = "schedule"
	KindTag      Kind = "tag"
	KindField    Kind = "field" // a contact field
	KindForm     Kind = "form"
	KindShift    Kind = "shift" // a shift name
	KindText     Kind = "text"
	KindSeconds  Kind = "seconds"
	KindNumber   Kind = "number"
	KindPriority Kind = "priority"
	KindTeams    Kind = "teams" // pairs: de=support-de,fr=support-fr
	KindWords    Kind = "words" // a list: invoice,credit card
)

var kinds = []Kind{
	KindTeam, KindAgent, KindInbox, KindSchedule, KindTag, KindField, KindForm,
	KindShift, KindText, KindSeconds, KindNumber, KindPriority, KindTeams, KindWords,
}

var read = sync.OnceValues(func() ([]Template, error) { return parse(file) })

// All returns the templates in display order. The caller must not modify them. An error means
// that the built-in templates are broken.
func All() ([]Template, error) { return read() }

func parse(text string) (all []Template, err error) {
	d := yaml.NewDecoder(strings.NewReader(text))
	d.KnownFields(true)
	for {
		var t Template
		if err := d.Decode(&t); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("read template %d: %w", len(all)+1, err)
		}
		for _, p := range t.Parameters {
			if !slices.Contains(kinds, p.Kind) {
				return nil, fmt.Errorf("read template %s: parameter %s has the unknown kind %q", t.Name, p.Name, p.Kind)
			}
		}
		all = append(all, t)
	}
}

// ByName returns the template with the given name and whether it exists.
func ByName(name string) (t Template, ok bool, err error) {
	all, err := All()
	if err != nil {
		return t, false, err
	}
	i := slices.IndexFunc(all, func(t Template) bool { return t.Name == name })
	if i < 0 {
		return t, false, nil
	}
	return all[i], true, nil
}

// ParameterNames returns the distinct parameter names of all templates, sorted.
func ParameterNames() (names []string, err error) {
	all, err := All()
	for _, t := range all {
		for _, p := range t.Parameters {
			names = append(names, p.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), err
}
