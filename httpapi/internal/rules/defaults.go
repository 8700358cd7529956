package rules

import (
	"cmp"

	"github.com/rondohq/rondo/fsm/store"
)

// officeHoursOf returns the office_hours that are in force for a stored rule.
func officeHoursOf(body store.RuleBody) string {
	return cmp.Or(body.OfficeHours, store.IgnoreOfficeHours)
}
