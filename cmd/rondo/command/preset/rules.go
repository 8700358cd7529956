package preset

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/cmd/rondo/command/manifest"
	"github.com/rondohq/rondo/cmd/rondo/internal/catalog"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/fsm/input/ruletemplate"
	"github.com/rondohq/rondo/fsm/store"
)

// States of the rules of presets.
const (
	statePublished = "published"
	statePaused    = "paused"
)

// A Rule is a rule that a preset creates and publishes.
type Rule struct {
	ID       string
	Sentence string // describes what the rule does

	doc cli.Doc
}

// RulesOf returns the rules that the preset creates for names. Parameters that are not set take
// their defaults. Invalid input yields a usage error that names the parameter.
func (p Preset) RulesOf(names Arguments) ([]Rule, error) {
	names, err := p.applyParameterDefaults(names)
	if err != nil {
		return nil, err
	}
	var rules []Rule
	for _, spec := range p.Rules {
		built, err := spec.buildRules(names)
		if err != nil {
			return nil, err
		}
		rules = append(rules, built...)
	}
	return rules, nil
}

// buildRules returns one rule per inbox, or a single rule for the team.
func (r RuleSpec) buildRules(names Arguments) (rules []Rule, err error) {
	template, ok, err := ruletemplate.ByName(names.resolvePlaceholder(r.Template))
	switch {
	case err != nil:
		return nil, fmt.Errorf("read the templates: %w", err)
	case !ok:
		return nil, cli.UsageErrorf("--set %s is %q: unknown template; see rondo rule template list", strings.TrimPrefix(r.Template, "$"), names.resolvePlaceholder(r.Template))
	}
	for _, named := range r.ruleIDs(names) {
		values := map[string]string{}
		for parameter, word := range r.Set {
			value := names.resolvePlaceholder(word)
			if word == inboxPlaceholder {
				value = named.inbox
			}
			if value != "" {
				values[parameter] = value
			}
		}
		if r.lacksParameter(template, values) {
			continue
		}
		doc, err := r.instantiate(template, values)
		if err != nil {
			return nil, err
		}
		if len(named.id) > store.MaxIDBytes {
			return nil, cli.UsageErrorf("rule id %s would have %d characters, but the limit is %d: use shorter team and inbox ids", named.id, len(named.id), store.MaxIDBytes)
		}
		doc["state"] = statePublished
		rules = append(rules, Rule{ID: named.id, Sentence: template.Sentence, doc: doc})
	}
	return rules, nil
}

// lacksParameter reports whether a parameter that the rule needs is empty.
func (r RuleSpec) lacksParameter(template ruletemplate.Template, values map[string]string) bool {
	return slices.ContainsFunc(template.Parameters, func(p ruletemplate.Parameter) bool {
		_, set := r.Set[p.Name]
		return values[p.Name] == "" && (p.Required() || set && !p.Optional)
	})
}

// instantiate instantiates the template. A validation error names the preset parameter that supplied
// the value.
func (r RuleSpec) instantiate(template ruletemplate.Template, values map[string]string) (cli.Doc, error) {
	filled, fieldErrors, err := template.Fill(values)
	if err != nil {
		return nil, err
	}
	for _, fieldErr := range fieldErrors {
		name := strings.TrimPrefix(r.Set[fieldErr.Parameter], "$")
		return nil, cli.UsageErrorf("--set %s, for the template %s: %s", name, template.Name, fieldErr.Detail)
	}
	raw, err := json.Marshal(filled.Document)
	if err != nil {
		return nil, fmt.Errorf("encode the rule: %w", err)
	}
	return cli.DecodeDoc(raw)
}

// A ruleName is a rule's id and the inbox that the rule belongs to, if any.
type ruleName struct{ id, inbox string }

// ruleIDs returns the rule's id, or one id per inbox.
func (r RuleSpec) ruleIDs(names Arguments) (list []ruleName) {
	if rest, ofInbox := strings.CutPrefix(r.ID, inboxPlaceholder); ofInbox {
		for _, inbox := range names.Inboxes {
			list = append(list, ruleName{inbox + rest, inbox})
		}
		return list
	}
	return []ruleName{{id: names.Team + strings.TrimPrefix(r.ID, teamPlaceholder)}}
}

// pauseOtherPresetRules returns changes that pause every rule that any preset would create for names, except
// those in wanted. This keeps an earlier preset's rules from staying active.
func pauseOtherPresetRules(names Arguments, wanted []Rule) (resources []manifest.Resource, err error) {
	all, err := All()
	if err != nil {
		return nil, err
	}
	for _, p := range all {
		for _, spec := range p.Rules {
			for _, named := range spec.ruleIDs(names) {
				if !slices.ContainsFunc(wanted, func(r Rule) bool { return r.ID == named.id }) {
					resources = append(resources, manifest.Resource{Kind: catalog.Rule, ID: named.id, Doc: cli.Doc{"state": statePaused}, Where: "preset " + p.Name, UpdateOnly: true})
				}
			}
		}
	}
	return resources, nil
}
