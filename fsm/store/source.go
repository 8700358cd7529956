package store

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/casefold"
)

// The attributes that say where a conversation came from.
const (
	SourceAttribute         = "source"
	AdAttribute             = "ad"
	CampaignAttribute       = "campaign"
	LandingPageAttribute    = "landing_page"
	AutomaticReplyAttribute = "replies_to_automatic" // "true", or absent
)

// sourceAttributes maps a form's labels, without case and separators, to attributes.
var sourceAttributes = map[string]string{
	"utmsource":   SourceAttribute,
	"utmcontent":  AdAttribute,
	"utmcampaign": CampaignAttribute,
	"utmmedium":   "medium",
	"utmterm":     "term",
	"landingpage": LandingPageAttribute,
}

// IsSource reports whether the attribute says where a conversation came from.
func (a Attribute) IsSource() bool {
	return slices.Contains([]string{SourceAttribute, AdAttribute, CampaignAttribute, "medium", "term", LandingPageAttribute}, a.Name)
}

var labelSeparators = strings.NewReplacer("_", "", "-", "", " ", "")

// SourceAttribute returns the attribute that the answer fills, or "".
func (a Answer) SourceAttribute() string {
	return sourceAttributes[labelSeparators.Replace(casefold.Text(a.Label))]
}

// Source returns the attributes that the submission's UTM fields fill, sorted by name.
func (s Submission) Source() (list []Attribute) {
	for _, answer := range s.Answers {
		name := answer.SourceAttribute()
		if name == "" || AttributeValue(list, name) != "" {
			continue
		}
		if value := []rune(ReplaceUnprintable(answer.Value)); len(value) > 0 {
			list = append(list, Attribute{name, string(value[:min(len(value), MaxAttributeRunes)])})
		}
	}
	SortAttributes(list)
	return list
}
