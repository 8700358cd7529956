package preset

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

//go:embed presets/*.yaml
var files embed.FS

// The placeholders of a preset's file.
const (
	teamPlaceholder    = "TEAM"
	inboxPlaceholder   = "INBOX"
	membersPlaceholder = "MEMBERS"
	adminPlaceholder   = "ADMIN"
)

// A Preset holds the team and inbox settings that reproduce one product's behaviour.
type Preset struct {
	Name        string            `json:"name" yaml:"-"`
	Title       string            `json:"title" yaml:"title"`
	Description string            `json:"description" yaml:"description"`
	Sources     []string          `json:"sources" yaml:"sources"` // ids of the requirements it meets, from conformance/requirements.txt
	Cases       map[string]string `json:"cases" yaml:"cases"`     // descriptions of the conformance cases it passes, by id
	Parameters  []Parameter       `json:"parameters" yaml:"parameters"`
	Rules       []RuleSpec        `json:"rules" yaml:"rules"`
	Teams       yaml.Node         `json:"-" yaml:"teams"`
	Inboxes     yaml.Node         `json:"-" yaml:"inboxes"`

	text string
}

// All returns all presets, sorted by name.
func All() ([]Preset, error) {
	names, err := fs.Glob(files, "presets/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list presets: %w", err)
	}
	var all []Preset
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, fmt.Errorf("read preset %s: %w", name, err)
		}
		d := yaml.NewDecoder(strings.NewReader(string(text)))
		d.KnownFields(true)
		p := Preset{Name: strings.TrimSuffix(path.Base(name), ".yaml"), text: string(text)}
		if err := d.Decode(&p); err != nil {
			return nil, fmt.Errorf("read preset %s: %w", name, err)
		}
		all = append(all, p)
	}
	return all, nil
}

// ByName returns the preset with the given name. If there is none, the error lists the available
// presets.
func ByName(name string) (Preset, error) {
	all, err := All()
	if err != nil {
		return Preset{}, err
	}
	var names []string
	for _, p := range all {
		if p.Name == name {
			return p, nil
		}
		names = append(names, p.Name)
	}
	return Preset{}, cli.UsageErrorf("unknown preset %q; available presets: %s", name, strings.Join(names, ", "))
}

// A Parameter is a value that users can override. Settings and rules refer to it as $name, and
// the field where it is used determines which values are valid.
type Parameter struct {
	Name    string `json:"name" yaml:"name"`
	About   string `json:"about" yaml:"about"`
	Default string `json:"default" yaml:"default"` // "" means no default
	Integer bool   `json:"-" yaml:"whole"`         // must be an integer; for settings that cannot validate this themselves
}

// A RuleSpec defines a rule of a preset as a template and its arguments. The rule is omitted if a
// parameter that the template requires is empty.
type RuleSpec struct {
	ID       string            `json:"id" yaml:"id"`             // starts with TEAM, or with INBOX for one rule per inbox
	Template string            `json:"template" yaml:"template"` // a name from rondo rule template list
	Set      map[string]string `json:"set" yaml:"set"`           // the template's parameters
}

// Settings returns the part of the preset file that is valid input for rondo apply once its
// placeholders are substituted.
func (p Preset) Settings() string {
	return p.text[strings.Index(p.text, "\nteams:")+1:]
}
