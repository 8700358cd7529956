package ruletemplate

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/casefold"
	"github.com/rondohq/rondo/fsm/store"
)

// teamConditions are the conditions for a parameter of kind teams.
//
// Invariant: no value meets the conditions of two branches, because each would use a turn.
type teamConditions struct {
	branches []teamBranch
	listed   map[string]any // met if that of any branch is
}

type teamBranch struct {
	team      string
	condition map[string]any
}

// buildTeamConditions uses the parameter's reading if every key has one meaning under it, and otherwise compares text.
func (p Parameter) buildTeamConditions(pairs []pair, hasReadings bool) teamConditions {
	distinct, problem := p.distinctByReading(pairs)
	isLanguage := p.ReadAs == store.ReadAsLanguage
	isReadable := p.ReadAs != "" && problem == ""
	switch {
	case isReadable && (hasReadings || !isLanguage):
		return p.buildReadConditions(distinct)
	case isLanguage:
		built := teamConditions{listed: matchLanguages(pairs)}
		for _, entry := range pairs {
			built.branches = append(built.branches, teamBranch{entry.value, matchClosestLanguage(entry.key, pairs)})
		}
		return built
	default:
		return p.buildTextConditions(pairs)
	}
}

// buildTextConditions ignores case, unless only their case tells two keys apart.
func (p Parameter) buildTextConditions(pairs []pair) (built teamConditions) {
	folded := map[string]bool{}
	for _, entry := range pairs {
		folded[casefold.Text(entry.key)] = true
	}
	compare := func(pairs ...pair) map[string]any { return p.compareWithKeys(pairs, "any_case", true) }
	if len(folded) < len(pairs) {
		compare = func(pairs ...pair) map[string]any {
			return withoutKey(p.compareWithKeys(pairs, "any_case", false), "any_case")
		}
	}
	for _, entry := range pairs {
		built.branches = append(built.branches, teamBranch{entry.value, compare(entry)})
	}
	built.listed = compare(pairs...)
	return built
}

// buildReadConditions makes one comparison for each team. A language gets a branch of its own if another team has a variant of it.
func (p Parameter) buildReadConditions(pairs []pair) (built teamConditions) {
	compare := func(pairs ...pair) map[string]any { return p.compareWithKeys(pairs, "read_as", p.ReadAs) }
	var teams []string
	keysByTeam := map[string][]pair{}
	for _, entry := range pairs {
		variants := slices.DeleteFunc(slices.Clone(pairs), func(other pair) bool { return !p.isVariantOf(entry.key, other.key) })
		if slices.ContainsFunc(variants, func(variant pair) bool { return variant.value != entry.value }) {
			condition := map[string]any{"all": []any{compare(entry), map[string]any{"not": compare(variants...)}}}
			built.branches = append(built.branches, teamBranch{entry.value, condition})
			continue
		}
		if keysByTeam[entry.value] == nil {
			teams = append(teams, entry.value)
		}
		keysByTeam[entry.value] = append(keysByTeam[entry.value], entry)
	}
	for _, team := range teams {
		built.branches = append(built.branches, teamBranch{team, compare(keysByTeam[team]...)})
	}
	built.listed = compare(pairs...)
	return built
}

func (p Parameter) isVariantOf(key, other string) bool {
	return p.ReadAs == store.ReadAsLanguage && key != other && store.IncludesLanguage(store.ReadLanguage(key), store.ReadLanguage(other))
}

func (p Parameter) compareWithKeys(pairs []pair, option string, value any) map[string]any {
	if len(pairs) == 1 {
		return map[string]any{"field": p.Field, "op": store.OpIs, "value": pairs[0].key, option: value}
	}
	var keys []any
	for _, entry := range pairs {
		keys = append(keys, entry.key)
	}
	return map[string]any{"field": p.Field, "op": store.OpIn, "values": keys, option: value}
}

// distinctByReading drops the keys that only spell an earlier key differently. problem is not "" if a key cannot be read, or if
// two spellings have different teams.
func (p Parameter) distinctByReading(pairs []pair) (distinct []pair, problem string) {
	read := store.ReadLanguage
	if p.ReadAs == store.ReadAsCountry {
		read = store.ReadCountry
	}
	for _, entry := range pairs {
		code := read(entry.key)
		at := slices.IndexFunc(distinct, func(earlier pair) bool { return read(earlier.key) == code })
		switch {
		case code == "":
			return nil, fmt.Sprintf("%q is not a known %s: use its code or its name", store.TruncateText(entry.key), p.ReadAs)
		case at < 0:
			distinct = append(distinct, entry)
		case distinct[at].value != entry.value:
			return nil, fmt.Sprintf("%q and %q are the same %s: give it one team",
				store.TruncateText(distinct[at].key), store.TruncateText(entry.key), p.ReadAs)
		}
	}
	return distinct, ""
}
