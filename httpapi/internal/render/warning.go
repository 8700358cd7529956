package render

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/input/customertext"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// A WarningView is a warning about a request that succeeded.
type WarningView struct {
	Code   string `json:"code"`
	Detail string `json:"detail"`
	Count  *int   `json:"count,omitempty"` // For `closes_inactive`: the number of conversations that will close.

	text mention.Text // set by Warningf
}

// Warningf returns a warning whose arguments of types such as store.TeamID are masked for a caller who may not see
// them. Use it for every warning that names a resource other than the request's own.
func Warningf(code, format string, args ...any) WarningView {
	text := mention.Text(mention.Sprintf(format, args...))
	return WarningView{Code: code, Detail: text.RenderAll(), text: text}
}

// ViewWarnings appends a command's warnings to known, skipping duplicate codes. It returns nil
// if there are none.
func ViewWarnings(w store.Warnings, known ...WarningView) []WarningView {
	for code, sentence := range w.All() {
		if !slices.ContainsFunc(known, func(v WarningView) bool { return v.Code == code }) {
			known = append(known, WarningView{Code: code, Detail: sentence})
		}
	}
	slices.SortStableFunc(known, func(a, b WarningView) int {
		return slices.Index(trailingCodes, a.Code) - slices.Index(trailingCodes, b.Code)
	})
	return known
}

// trailingCodes follow all other warnings, because programs that predate them may read only the first.
var trailingCodes = []string{effect.DefaultCode, effect.OverriddenCode, "assigns_outside_hours", "earlier_unassigned"}

// ViewTextWarnings renders the warnings from cleaning a customer's text.
func ViewTextWarnings(warnings []customertext.Warning) (views []WarningView) {
	for _, w := range warnings {
		views = append(views, WarningView{Code: w.Code, Detail: w.Detail})
	}
	return views
}

// WarnOfIneffectiveSettings renders settings without effect as warnings.
func WarnOfIneffectiveSettings(findings []effect.Finding) (views []WarningView) {
	for _, finding := range findings {
		views = append(views, Warningf(finding.Code, "%s", finding.DetailText))
	}
	return views
}

// WarnOfAddressAsID says that a new contact's or agent's id is the address of holder, whom the caller must be able to see.
func WarnOfAddressAsID(kind store.ResourceKind, id, holder string) WarningView {
	return WarningView{Code: "id_is_address", Detail: fmt.Sprintf(
		"the new id %s is the address of %s %s; to change that %[2]s, run: rondo %[2]s set %[3]s", id, kind, holder)}
}
