package store

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/unicode17"
)

// A required region matches an agent's in any letter case. If no member of the team has it, the agents who have its country
// qualify, so DE-BY and Germany reach the territory DE. The exact region comes first because names are ambiguous: a team with
// the territories CA and Canada means California by the first. Regions are ids, and therefore ASCII.
//
// One member's regions thus decide what the others may take; see settleRegionsOfTeam in package fsm.

// MatchesRegionSpellings reports whether regions are matched in that way.
func (s *State) MatchesRegionSpellings() bool { return s.Has(feature.RegionSpellings) }

// regionCriterion returns a test of whether an agent covers the required region in a team. The test is for one goroutine.
func (s *State) regionCriterion(required string, team TeamHandle) func(*Agent) bool {
	var country string // "": only the region itself counts
	isResolved := false
	return func(agent *Agent) bool {
		if hasRegion(agent, required) {
			return true
		}
		if !isResolved {
			country = s.countryInPlaceOf(required, team)
			isResolved = true
		}
		return country != "" && slices.ContainsFunc(agent.Regions, func(region string) bool { return wholeCountryOf(region) == country })
	}
}

// countryInPlaceOf returns the country of a region that no member of the team has, or "".
func (s *State) countryInPlaceOf(region string, team TeamHandle) string {
	country := countryOfRegion(region)
	for m := range s.Members.From(MemberKey{Team: team}) {
		if country == "" || m.Team != team {
			break
		}
		if agent := s.Agents.Find(m.Agent); agent != nil && hasRegion(agent, region) {
			return ""
		}
	}
	return country
}

func hasRegion(agent *Agent, wanted string) bool {
	return slices.ContainsFunc(agent.Regions, func(region string) bool { return unicode17.EqualFold(region, wanted) })
}

// wholeCountryOf returns the code of the country that a region names, or "" for a part of a country and for any other text.
func wholeCountryOf(region string) string {
	if lookupName(namedPartsOfCountries, region) != "" {
		return ""
	}
	return lookupName(countriesByName, region)
}

// NamesWholeCountry reports whether text is a country's code or name, unlike US-CA or Scotland.
func NamesWholeCountry(text string) bool { return wholeCountryOf(text) != "" }

// namedPartsOfCountries are the names in countryTable that stand for only a part of their country.
var namedPartsOfCountries = indexCodesByName("England|Scotland|Schottland|Wales|Northern Ireland|Nordirland")

// countryOfRegion is ReadCountry for any letter case. In lower case, de-by would be German in Belarus.
func countryOfRegion(region string) string { return ReadCountry(upperASCII(region)) }

func upperASCII(text string) string {
	return strings.Map(func(r rune) rune {
		if 'a' <= r && r <= 'z' {
			return r - 'a' + 'A'
		}
		return r
	}, text)
}

// hashRegionGroup is the same for all regions that can match each other. Its prefix keeps it apart from the hashes of languages.
func hashRegionGroup(region string) abilityHash {
	return hashAbility("/"+cmp.Or(countryOfRegion(region), upperASCII(region)), 0)
}
