// Package rulelint finds problems in a well-formed rule: references to things that do not exist,
// teams that can never assign, unreachable rules and steps, and loops.
//
// The result depends only on the state, the rule and the node's configuration (Environment). The
// package changes nothing, does no I/O and reads only the state's clock. It reports an error
// only when the state makes the problem certain. Package fsm validates the rule's structure
// first.
//
// Read this file, then walk.go (traversal), then the checks in the order they run:
// references.go, assignees.go (eligible agents), control_flow.go (jumps and loops), conditions.go and
// implication.go, shadowing.go (shadowed rules), steps.go, cycles.go and shift_coverage.go (shift coverage).
package rulelint

import (
	"cmp"
	"math"
	"slices"

	"github.com/rondohq/rondo/fsm/query/mention"
	"github.com/rondohq/rondo/fsm/store"
)

// MaxFindings is the most findings returned for one rule. Errors come first.
const MaxFindings = 100

// A Severity determines whether a finding blocks publishing.
type Severity string

// The severities. An error means that the rule cannot work as written. A warning means that it
// may behave unexpectedly.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
)

// A Finding describes one problem and how to fix it.
type Finding struct {
	Severity Severity     `json:"severity"`
	Code     Code         `json:"code"`
	Rule     store.RuleID `json:"rule"`
	Pointer  string       `json:"pointer"` // JSON pointer into the rule, such as /steps/0/assign/team
	Detail   string       `json:"detail"`

	Value      string       `json:"-"` // the id or name that an error about a reference rejects
	DetailText mention.Text `json:"-"` // Detail, for a caller who may not see everything
}

// An Environment supplies the node-local information that the checks need.
type Environment struct {
	// Schedule returns a schedule's hours for the coming weeks. If it is nil, every schedule is
	// unknown.
	Schedule func(store.ScheduleID) (Schedule, bool)

	// WebhookAllowed reports whether the node may call a URL. If it is nil, no URL is allowed.
	WebhookAllowed func(url string) bool

	// CannotSend returns why a connector cannot send assignment messages and how to fix that, or
	// "" if it can. If it is nil, assignment messages are not checked.
	CannotSend func(store.Connector) string

	// Inboxes are those that findings may name; nil means all.
	Inboxes store.ValueSetFilter[store.InboxHandle]

	// KeepsPublisher is true unless the rule is about to be published, which replaces its publisher.
	KeepsPublisher bool
}

// A linter collects the findings for one rule.
type linter struct {
	state    *store.State
	env      Environment
	id       store.RuleID
	handle   store.RuleHandle // 0 if the rule is not in the state yet
	position uint32
	body     store.RuleBody
	found    []Finding
}

// CheckRule returns the findings for body as if it were published under id, at the rule's current
// position or, for a new rule, last. body must be well-formed. Rule is safe for concurrent use
// on an immutable state.
func CheckRule(s *store.State, id store.RuleID, body store.RuleBody, env Environment) []Finding {
	j := &linter{state: s, env: env, id: id, position: math.MaxUint32, body: body}
	if row, ok := s.Rules.ByID(id); ok && !row.Removed {
		j.handle, j.position = row.Handle, row.Position
	}
	for _, ask := range []func(*linter){
		checkReferences, checkTimeZones, checkTargetTeams, checkNamedAgents, checkFallbackCycles, checkRuleCycles, checkControlFlow, checkConditions, checkFreeMailDomains, checkShadowedRules, checkWaitsOutlastingSnooze, checkSelfTriggering, checkWebhookURLs, checkAssignmentMessages, checkEvenIfOwned, checkShiftCoverage,
		checkFieldsAreFilled, checkPublisherAccess, checkTakeover, checkOverlappingRules,
	} {
		ask(j)
	}
	slices.SortStableFunc(j.found, func(a, b Finding) int { return cmp.Compare(severityRank(a.Severity), severityRank(b.Severity)) })
	return j.found[:min(len(j.found), MaxFindings)]
}

func severityRank(s Severity) int {
	if s == Error {
		return 0
	}
	return 1
}

// CountErrors counts the findings that block publishing.
func CountErrors(found []Finding) (n int) {
	for _, f := range found {
		if f.Severity == Error {
			n++
		}
	}
	return n
}

func (j *linter) addFinding(severity Severity, code Code, pointer, format string, args ...any) {
	j.addUniqueFinding(Finding{Severity: severity, Code: code, Pointer: pointer}, format, args...)
}

func (j *linter) addReferenceError(code Code, pointer, value, format string, args ...any) {
	j.addUniqueFinding(Finding{Severity: Error, Code: code, Pointer: pointer, Value: value}, format, args...)
}

func (j *linter) addUniqueFinding(f Finding, format string, args ...any) {
	f.Rule = j.id
	f.DetailText = mention.Text(mention.Sprintf(format, args...))
	f.Detail = f.DetailText.RenderAll()
	if !slices.Contains(j.found, f) {
		j.found = append(j.found, f)
	}
}

func (j *linter) addError(code Code, pointer, format string, args ...any) {
	j.addFinding(Error, code, pointer, format, args...)
}

func (j *linter) addWarning(code Code, pointer, format string, args ...any) {
	j.addFinding(Warning, code, pointer, format, args...)
}
