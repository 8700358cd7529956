package rules

import (
	"cmp"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
)

// setRuleDefaults makes a new rule wait where its inbox waits, unless the request says otherwise. An existing rule keeps its
// value even for null, with which programs for earlier releases mean ignore.
func setRuleDefaults(v *store.State, put *fsm.PutRule) {
	hasSetting := v.Has(feature.RulesRespectHours)
	stored, exists := v.Rules.ByID(put.ID)
	if exists {
		put.OfficeHours = cmp.Or(put.OfficeHours, stored.Draft.OfficeHours)
	} else if hasSetting {
		put.OfficeHours = cmp.Or(put.OfficeHours, store.RespectOfficeHours)
	}
	// An earlier release stored no value for ignore. Writing back what the view shows must not change such a rule.
	lacksValue := !hasSetting || exists && stored.Draft.OfficeHours == ""
	if lacksValue && put.OfficeHours == store.IgnoreOfficeHours {
		put.OfficeHours = ""
	}
}

// officeHoursOf returns the office_hours that are in force for a stored rule.
func officeHoursOf(body store.RuleBody) string {
	return cmp.Or(body.OfficeHours, store.IgnoreOfficeHours)
}
