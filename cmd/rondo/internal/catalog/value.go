package catalog

import (
	"encoding/json"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

// Parse converts a flag's text to the field's value. Empty text yields null, which selects the
// default, or an empty collection.
func (f Field) Parse(text string) (any, error) {
	if text == "" && f.Kind != List && f.Kind != Members && f.Kind != Agents && f.Kind != Mapping && f.Kind != WeeklyHours && f.Kind != Counts && f.Kind != Escalations {
		return nil, nil
	}
	switch f.Kind {
	case Bool:
		value, err := strconv.ParseBool(text)
		if err != nil {
			return nil, cli.UsageErrorf("--%s is %q: use true or false", f.Flag, text)
		}
		return value, nil
	case Number:
		return f.parseNumber(text)
	case List:
		split := splitWords
		if f.Pointer == "/addresses" {
			split = splitAddresses
		}
		list := []any{}
		for _, word := range split(text) {
			list = append(list, word)
		}
		return list, nil
	case Members, Agents:
		list := []any{}
		for _, word := range splitWords(text) {
			entry, err := f.parseWeightedMember(word)
			if err != nil {
				return nil, err
			}
			list = append(list, entry)
		}
		return list, nil
	case Mapping:
		return parsePairs(f.Flag, splitKeyValuePairs(text))
	case Counts:
		return parseCountsByAgent(f.Flag, splitWords(text))
	case Skills:
		return parseSkills(f.Flag, splitWords(text))
	case Escalations:
		return parseEscalations(f.Flag, text)
	case Targets:
		return parsePriorityTargets(f.Flag, splitWords(text))
	case FallbackChain:
		return parseFallbackChain(strings.Split(text, ">"))
	case Time:
		return f.parseTime(text, cli.Future)
	case PastTime:
		return f.parseTime(text, cli.Past)
	case WeeklyHours:
		return parseWeeklyHours(f.Flag, text)
	case Filter:
		kept, err := canonicalFilter(text)
		if err != nil {
			return nil, cli.UsageErrorf("--%s: %w", f.Flag, err)
		}
		return kept, nil
	default:
		return text, nil
	}
}

func (f Field) parseNumber(text string) (any, error) {
	if f.AcceptsNever && text == "never" {
		return json.Number("0"), nil
	}
	if unit, isDuration := f.findUnit(); isDuration {
		count, err := parseDuration(text, unit)
		if err != nil {
			return nil, cli.UsageErrorf("--%s is %q: %w", f.Flag, text, err)
		}
		return count, nil
	}
	number, err := parseUint(text, 32)
	if err != nil {
		return nil, cli.UsageErrorf("--%s is %q: use a non-negative integer", f.Flag, text)
	}
	return number, nil
}

// parseUint returns a number without its leading zeros, which JSON forbids.
func parseUint(text string, bits int) (json.Number, error) {
	n, err := strconv.ParseUint(text, 10, bits)
	return json.Number(strconv.FormatUint(n, 10)), err
}

// ParseMember parses "ana", "agent:ana" or "group:night" as a member.
func ParseMember(word string) cli.Doc {
	if id, ok := strings.CutPrefix(word, "group:"); ok {
		return cli.Doc{"group": id}
	}
	return cli.Doc{"agent": strings.TrimPrefix(word, "agent:")}
}

func splitWords(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// pairStartPattern matches the separator before a NAME=VALUE pair, and the name.
var pairStartPattern = regexp.MustCompile(`[, ]+[^, =]*=`)

// splitKeyValuePairs splits text only where a new pair starts, so that a value can contain spaces and commas.
func splitKeyValuePairs(text string) (list []string) {
	from := 0
	for _, at := range append(pairStartPattern.FindAllStringIndex(text, -1), []int{len(text)}) {
		if pair := strings.Trim(text[from:at[0]], ", "); pair != "" {
			list = append(list, pair)
		}
		from = at[0]
	}
	return list
}

func parsePairs(flag string, pairs []string) (any, error) {
	doc := cli.Doc{}
	for _, pair := range pairs {
		name, value, ok := strings.Cut(pair, "=")
		if !ok {
			return nil, cli.UsageErrorf("--%s is %q: use NAME=VALUE", flag, pair)
		}
		doc[name] = value
	}
	return doc, nil
}

func (f Field) parseTime(text string, direction cli.Direction) (any, error) {
	at, err := cli.ParseTime(text, time.Now(), direction)
	if err != nil {
		return nil, cli.UsageErrorf("--%s is %q: %w", f.Flag, text, err)
	}
	return at, nil
}

// parseFallbackChain reads steps such as "agent:boss", "wait" and "team:night@5m", where
// the duration is after_seconds.
func parseFallbackChain(steps []string) (any, error) {
	if len(steps) > MaxFallbackSteps {
		return nil, cli.UsageErrorf("--fallback has %d steps, but the limit is %d", len(steps), MaxFallbackSteps)
	}
	word, after, timed := strings.Cut(strings.TrimSpace(steps[0]), "@")
	to, id, _ := strings.Cut(word, ":")
	doc := cli.Doc{"to": to}
	switch {
	case (to == "agent" || to == "team") && id != "":
		doc[to] = id
	case (to == "wait" || to == "team_inbox") && id == "":
	default:
		return nil, cli.UsageErrorf("--fallback has an invalid step %q: use wait, team_inbox, agent:ID or team:ID", steps[0])
	}
	if timed {
		seconds, err := parseDuration(after, cli.Seconds)
		if err != nil {
			return nil, cli.UsageErrorf("--fallback has an invalid step %q: after the @, %w", steps[0], err)
		}
		doc["after_seconds"] = seconds
	}
	if len(steps) > 1 {
		then, err := parseFallbackChain(steps[1:])
		if err != nil {
			return nil, err
		}
		doc["then"] = then
	}
	return doc, nil
}

// Equal reports whether the cluster treats two values of the field as equal. Null equals the
// default, and an omitted field of a step equals null.
func (f Field) Equal(a, b any) bool {
	return reflect.DeepEqual(f.normalize(a), f.normalize(b))
}

// normalize returns v in normal form, with defaults applied.
func (f Field) normalize(v any) any {
	if isUnset(f.Pointer, v) {
		v = f.Default
	}
	v = withoutNulls(v)
	switch f.Kind {
	case List, Members, Agents, Spellings:
		list, ok := v.([]any)
		if !ok || len(list) == 0 {
			return nil
		}
		if f.Kind == Members {
			return withoutDefaultWeights(list)
		}
	case Mapping, Counts:
		if doc, ok := v.(cli.Doc); !ok || len(doc) == 0 {
			return nil
		}
	case Text:
		if v == "" {
			return nil
		}
	case Filter:
		if text, _ := v.(string); text != "" {
			if settled, err := canonicalFilter(text); err == nil {
				return settled
			}
		}
		return nil
	case Tree:
		normalizeRequirements(v, false)
	case Escalations:
		return normalizeEscalations(v)
	case Targets:
		return normalizePriorityTargets(v)
	case FallbackChain:
		return normalizeFallbackChain(v)
	case WeeklyHours, DatedHours, Shifts:
		return formatHoursItems(f.HoursItems(v))
	}
	return v
}

// withoutDefaultWeights returns a member list without the default weight of 1.
func withoutDefaultWeights(list []any) []any {
	plain := make([]any, 0, len(list))
	for _, item := range list {
		if entry, ok := item.(cli.Doc); ok && fmt.Sprint(entry["weight"]) == "1" {
			item = withoutDefaultWeight(entry)
		}
		plain = append(plain, item)
	}
	return plain
}

func withoutDefaultWeight(entry cli.Doc) cli.Doc {
	plain := cli.Doc{}
	for name, value := range entry {
		if name != "weight" {
			plain[name] = value
		}
	}
	return plain
}

func normalizeFallbackChain(v any) any {
	doc, ok := v.(cli.Doc)
	if !ok {
		doc = cli.Doc{}
	}
	step := cli.Doc{"to": "wait", "after_seconds": json.Number("0")}
	for name, value := range doc {
		if name == "then" {
			value = normalizeFallbackChain(value)
		}
		step[name] = value
	}
	return step
}

// Format formats a value for a diff or a table.
func (f Field) Format(v any) string {
	switch f.Kind {
	case Escalations:
		return formatEscalations(v)
	case Targets:
		return formatPriorityTargets(v)
	case FallbackChain:
		return formatFallbackChain(v)
	case WeeklyHours, DatedHours, Shifts:
		return formatHoursItems(f.HoursItems(v))
	default:
		return cli.FormatValue(v)
	}
}

// formatFallbackChain formats a fallback chain in flag syntax: agent:boss>wait.
func formatFallbackChain(v any) string {
	doc, ok := v.(cli.Doc)
	if !ok {
		return "wait"
	}
	to := cli.FormatValue(doc["to"])
	if to == "-" {
		to = "wait"
	}
	message := to
	if id, ok := doc[to].(string); ok {
		message += ":" + id
	}
	if after := fmt.Sprint(doc["after_seconds"]); doc["after_seconds"] != nil && after != "0" {
		message += "@" + after
	}
	if doc["then"] != nil {
		message += ">" + formatFallbackChain(doc["then"])
	}
	return message
}
