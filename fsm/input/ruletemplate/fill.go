package ruletemplate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// Limits on parameter values.
const (
	MaxValueBytes = 2000
	MaxPairs      = 20 // in a parameter of kind teams
	MaxNumber     = 10_000
)

// A FieldError is a validation error for one parameter.
type FieldError struct {
	Parameter, Code, Detail string
}

// A FilledRule is a rule built from a template, ready to be saved.
type FilledRule struct {
	Document map[string]any // the rule as decoded JSON
	store.RuleBody
}

// WithoutKeepOpen removes the options keep_open and any_case from the steps of a filled rule, for a cluster
// below feature.OpenLeads, which has neither. Its leads then close on assignment.
func WithoutKeepOpen(rule map[string]any) {
	deleteNested(rule["steps"], "keep_open")
	deleteNested(rule["steps"], "any_case")
	deleteNested(rule["when"], "any_case")
}

// WithoutReopened removes the option include_reopened from a filled rule, for a cluster below feature.RulesOnReturn.
func WithoutReopened(rule map[string]any) { deleteNested(rule["on"], "include_reopened") }

// WithoutFormRouting removes assignment.forms from an inbox that accompanies a rule, for a cluster in which only rules route forms.
func WithoutFormRouting(inbox map[string]any) { deleteNested(inbox["assignment"], "forms") }

// deleteNested deletes a member from every object in decoded JSON.
func deleteNested(v any, member string) {
	switch v := v.(type) {
	case map[string]any:
		delete(v, member)
		for _, below := range v {
			deleteNested(below, member)
		}
	case []any:
		for _, item := range v {
			deleteNested(item, member)
		}
	}
}

// Fill builds a rule from the template. Empty values count as omitted. The field errors cover
// the format of the values; Fill does not check that ids exist. A non-nil error means that the
// built-in template is broken.
func (t Template) Fill(values map[string]string) (FilledRule, []FieldError, error) {
	return t.FillForLevel(values, store.MaxFeatureLevel)
}

// FillForLevel is Fill for a cluster at a feature level. Below feature.AnswerReadings, languages are compared as text.
func (t Template) FillForLevel(values map[string]string, level uint32) (FilledRule, []FieldError, error) {
	given, fieldErrors := t.parseValues(values, feature.AnswerReadings.ActiveAt(level))
	if len(fieldErrors) > 0 {
		return FilledRule{}, fieldErrors, nil
	}
	var pattern any
	if err := t.Rule.Decode(&pattern); err != nil {
		return FilledRule{}, nil, fmt.Errorf("read template %s: %w", t.Name, err)
	}
	document, ok := given.fill(pattern).(map[string]any)
	if !ok {
		return FilledRule{}, nil, fmt.Errorf("read template %s: its rule is not an object", t.Name)
	}
	unwrapRepeatedCondition(document)
	if !moveInboxesToCondition(document) {
		return FilledRule{}, []FieldError{{"inbox", "too_many", "a rule on forms can name only one inbox: create one rule for each"}}, nil
	}
	f := FilledRule{Document: document}
	if err := f.decodeDocument(); err != nil {
		return FilledRule{}, nil, fmt.Errorf("read template %s: %w", t.Name, err)
	}
	f.Document["name"] = t.Title
	return f, nil, nil
}

// decodeDocument decodes Document strictly as a rule.
func (f *FilledRule) decodeDocument() error {
	data, err := json.Marshal(f.Document)
	if err != nil {
		return fmt.Errorf("encode the rule: %w", err)
	}
	d := json.NewDecoder(strings.NewReader(string(data)))
	d.DisallowUnknownFields()
	if err := d.Decode(&f.RuleBody); err != nil {
		return fmt.Errorf("decode the rule: %w", err)
	}
	return nil
}

// A pair is one entry of a parameter of kind teams.
type pair struct{ key, value string }

// placeholderValues maps each placeholder to its value. Omitted parameters map to nil.
type placeholderValues map[string]any

func (t Template) parseValues(values map[string]string, hasReadings bool) (placeholderValues, []FieldError) {
	g, fieldErrors := placeholderValues{}, []FieldError{}
	for _, p := range t.Parameters {
		text := cmp.Or(strings.TrimSpace(values[p.Name]), p.Default)
		v, code, detail := p.parse(text)
		switch {
		case text == "" && p.Required():
			fieldErrors = append(fieldErrors, FieldError{p.Name, "required", "a value is required: " + p.About})
		case text != "" && code != "":
			fieldErrors = append(fieldErrors, FieldError{p.Name, code, detail})
		case text == "":
			v = nil
		}
		g["$"+p.Name] = v
		if pairs, ok := v.([]pair); ok {
			conditions := p.buildTeamConditions(pairs, hasReadings)
			g["$"+p.Name], g["$matches."+p.Name] = conditions.branches, conditions.listed
			g["$only."+p.Name] = nil
			if strings.TrimSpace(values["team"]) == "" {
				g["$only."+p.Name] = conditions.listed
			}
		}
	}
	for name := range values {
		if !slices.ContainsFunc(t.Parameters, func(p Parameter) bool { return p.Name == name }) {
			fieldErrors = append(fieldErrors, FieldError{name, "unknown_parameter", fmt.Sprintf("template %s has no such parameter; its parameters are %s", t.Name, t.parameterNames())})
		}
	}
	slices.SortFunc(fieldErrors, func(a, b FieldError) int { return cmp.Compare(a.Parameter, b.Parameter) })
	return g, fieldErrors
}

func (t Template) parameterNames() string {
	var names []string
	for _, p := range t.Parameters {
		names = append(names, p.Name)
	}
	return strings.Join(names, ", ")
}

// parse converts a parameter value. A non-empty code reports a validation error.
func (p Parameter) parse(text string) (value any, code, detail string) {
	if len(text) > MaxValueBytes {
		return nil, "too_long", fmt.Sprintf("%d bytes, at most %d are allowed", len(text), MaxValueBytes)
	}
	switch p.Kind {
	case KindText, KindShift:
		return text, "", ""
	case KindSeconds:
		return parseNumber(text, 1, store.MaxSeconds)
	case KindPriority:
		return parseNumber(text, 0, store.MaxPriority)
	case KindNumber:
		return parseNumber(text, 0, MaxNumber)
	case KindWords:
		return parseWords(text)
	case KindTeams:
		return p.parseTeams(text)
	case KindInbox:
		return parseInboxes(text)
	default:
		return text, idErrorCode(text), describeInvalidID(text)
	}
}

func describeInvalidID(text string) string {
	return fmt.Sprintf("%q is not a valid id: use at most %d letters, digits and . _ : @ + -", store.TruncateText(text), store.MaxIDBytes)
}

// parseTeams rejects the keys that are not countries, because nothing else could match them.
func (p Parameter) parseTeams(text string) (value any, code, detail string) {
	value, code, detail = parsePairs(text)
	pairs, _ := value.([]pair)
	if _, problem := p.distinctByReading(pairs); problem != "" && p.ReadAs == store.ReadAsCountry {
		return nil, "unknown_value", problem
	}
	return value, code, detail
}

func parseNumber(text string, minimum, maximum uint64) (value any, code, detail string) {
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n < minimum || n > maximum {
		return nil, "out_of_range", fmt.Sprintf("%q is not a whole number from %d to %d", store.TruncateText(text), minimum, maximum)
	}
	return n, "", ""
}

func parseWords(text string) (value any, code, detail string) {
	var words []any
	for word := range strings.SplitSeq(text, ",") {
		word = strings.Join(strings.Fields(word), " ")
		if word != "" && !slices.Contains(words, any(word)) {
			words = append(words, word)
		}
	}
	if len(words) == 0 || len(words) > store.MaxConditionValues {
		return nil, "out_of_range", fmt.Sprintf("%d keywords: enter 1 to %d, separated by commas", len(words), store.MaxConditionValues)
	}
	return words, "", ""
}

func parsePairs(text string) (value any, code, detail string) {
	var pairs []pair
	for word := range strings.SplitSeq(text, ",") {
		at := strings.LastIndex(word, "=")
		if at < 0 {
			return nil, "format", fmt.Sprintf("%q is not a pair: use the form de=support-de, and separate pairs with commas",
				store.TruncateText(word))
		}
		p := pair{strings.TrimSpace(word[:at]), strings.TrimSpace(word[at+1:])}
		switch {
		case p.key == "" || idErrorCode(p.value) != "":
			return nil, "format", fmt.Sprintf("%q is not a value=team pair: use the form de=support-de", store.TruncateText(word))
		case slices.ContainsFunc(pairs, func(q pair) bool { return q.key == p.key }):
			return nil, "duplicate", fmt.Sprintf("%q appears twice", store.TruncateText(p.key))
		}
		pairs = append(pairs, p)
	}
	if len(pairs) > MaxPairs {
		return nil, "too_many", fmt.Sprintf("%d pairs, at most %d are allowed", len(pairs), MaxPairs)
	}
	return pairs, "", ""
}

// idErrorCode returns the error code for an invalid id, or "" for a valid one.
func idErrorCode(id string) string {
	if id == "" || len(id) > store.MaxIDBytes || strings.ContainsFunc(id, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9') && !strings.ContainsRune("._:@+-", r)
	}) {
		return "characters"
	}
	return ""
}

const (
	eachWord = "$each"
	withWord = "$with"
)

// fill returns a copy of v with its placeholders replaced. Members that become nil are omitted.
func (g placeholderValues) fill(v any) any {
	switch v := v.(type) {
	case map[string]any:
		filled := map[string]any{}
		for name, below := range v {
			if value := g.fill(below); value != nil {
				filled[name] = value
			}
		}
		return filled
	case []any:
		filled := []any{}
		for _, item := range v {
			filled = append(filled, g.expandListItem(item)...)
		}
		return filled
	case string:
		if value, known := g[v]; known {
			return value
		}
	}
	return v
}

// expandListItem expands a list item: once normally, once per pair with $each, and not at all if its
// $with parameter is omitted.
func (g placeholderValues) expandListItem(item any) (list []any) {
	object, _ := item.(map[string]any)
	if name, depends := object[withWord].(string); depends {
		if g["$"+name] == nil {
			return nil
		}
		return []any{g.fill(withoutKey(object, withWord))}
	}
	name, repeats := object[eachWord].(string)
	if !repeats {
		if value := g.fill(item); value != nil {
			return []any{value}
		}
		return nil
	}
	branches, _ := g["$"+name].([]teamBranch)
	for _, branch := range branches {
		with := placeholderValues{"$value": branch.team, "$matches": branch.condition}
		for placeholder, value := range g {
			with[placeholder] = value
		}
		list = append(list, with.fill(withoutKey(object, eachWord)))
	}
	return list
}

// withoutKey returns a copy of object without member.
func withoutKey(object map[string]any, member string) map[string]any {
	rest := maps.Clone(object)
	delete(rest, member)
	return rest
}
