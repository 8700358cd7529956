package verify

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The names of the checks. They are stable.
const (
	CheckOrder   = "order"
	CheckOnce    = "exactly_once"
	CheckTurns   = "turns"
	CheckLimits  = "limits"
	CheckQueue   = "queue_order"
	CheckReturn  = "no_return"
	CheckReasons = "reasons"
)

// ViolationsShown is how many violations of each check a report lists. The rest are counted.
const ViolationsShown = 10

// An uncheckableReason is the reason why something cannot be checked. Its value is stable.
type uncheckableReason string

const (
	oldFeatureLevel uncheckableReason = "feature_level"
	hiddenEvents    uncheckableReason = "token_scope"
	missingStart    uncheckableReason = "missing_history"
	missingEnd      uncheckableReason = "missing_end"
	superseded      uncheckableReason = "configuration_replaced"
	ambiguousCursor uncheckableReason = "cursor_ambiguous"
	onShift         uncheckableReason = "shift"
	dwellCredit     uncheckableReason = "return_after_dwell"
	accountOwner    uncheckableReason = "account_owner"
	hiddenContact   uncheckableReason = "contact_hidden"
	ticketAccounts  uncheckableReason = "ticket_accounts"
)

var uncheckableDetails = map[uncheckableReason]string{
	oldFeatureLevel: "they were made before feature level 6",
	hiddenEvents:    "the token cannot see every event (use an unscoped auditor or admin token)",
	missingStart:    "they depend on events that are missing from this history",
	missingEnd:      "the history ends before their command is known to be complete",
	superseded:      "one command changed the configuration again after them",
	ambiguousCursor: "a change to the ring left more than one valid next turn",
	onShift:         "a rule required a shift, and events do not say who works it",
	dwellCredit:     "the team combines on_return next with dwell_seconds",
	accountOwner:    "they went to an account's owner before feature level 9",
	hiddenContact:   "they depend on a contact who may be blocked or was erased, whose owner events do not show",
	ticketAccounts:  "the agents who can have a ticket may have changed while it waited",
}

// A Report is the result of verifying a history. Its JSON names are stable.
type Report struct {
	OK           bool       `json:"ok"` // no violation was found
	Events       int        `json:"events"`
	LastEvent    string     `json:"last_event"`    // its id; empty if there are no events
	Checked      int        `json:"checked"`       // decisions to which every relevant check was applied
	NotCheckable int        `json:"not_checkable"` // all other decisions
	Because      []Reason   `json:"not_checkable_because"`
	Violations   int        `json:"violations"`
	First        *Violation `json:"first_violation"`
	Checks       []*Check   `json:"checks"`

	Agents    []*AgentCounts   `json:"agents"`              // by team, then by agent
	Signature *SignatureReport `json:"signature,omitempty"` // set by the command

	Breaks []Break `json:"breaks,omitempty"`
}

// A Break is where a restore or recovery continued the history in a new cluster.
type Break struct {
	After       string `json:"after"`       // the id of the previous event
	Event       string `json:"event"`       // the id of the new cluster's first event
	Predecessor string `json:"predecessor"` // the id of the previous cluster
}

// A Reason is why some decisions were not checkable.
type Reason struct {
	Code      string `json:"code"`
	Detail    string `json:"detail"`
	Decisions int    `json:"decisions"`
}

// A Check is the result for one guarantee. It counts events for CheckOrder, and otherwise the
// decisions to which the guarantee applies.
type Check struct {
	Name         string      `json:"name"`
	Guarantee    string      `json:"guarantee"`
	Checked      int         `json:"checked"`
	NotCheckable int         `json:"not_checkable"`
	Violations   int         `json:"violations"`
	First        []Violation `json:"first"`
}

// A Violation is an event that breaks a guarantee.
type Violation struct {
	Check        string `json:"check"`
	Event        string `json:"event"`
	Type         string `json:"type"`
	Conversation string `json:"conversation,omitempty"`
	Detail       string `json:"detail"`
}

func (v Violation) String() string {
	subject := v.Type
	if v.Conversation != "" {
		subject += ", " + v.Conversation
	}
	return fmt.Sprintf("event %s (%s): %s", v.Event, subject, v.Detail)
}

func newChecks() []*Check {
	return []*Check{
		{Name: CheckOrder, Guarantee: "strict order, no gaps"},
		{Name: CheckOnce, Guarantee: "assigned exactly once"},
		{Name: CheckTurns, Guarantee: "turns follow the strategy"},
		{Name: CheckLimits, Guarantee: "capacity and rate limits"},
		{Name: CheckQueue, Guarantee: "no overtaking, no idle slot"},
		{Name: CheckReturn, Guarantee: "no return after a requeue"},
		{Name: CheckReasons, Guarantee: "true reason if no turn used"},
	}
}

// Check returns the check with one of the names above.
func (r *Report) Check(name string) *Check {
	return r.Checks[slices.IndexFunc(r.Checks, func(c *Check) bool { return c.Name == name })]
}

// addViolation reports that e breaks a guarantee.
func (v *Verifier) addViolation(check string, e *Event, format string, args ...any) {
	found := Violation{check, e.ID, e.Type, e.Data.Conversation, fmt.Sprintf(format, args...)}
	if v.report.Violations++; v.report.First == nil {
		v.report.First = &found
	}
	c := v.report.Check(check)
	if c.Violations++; len(c.First) < ViolationsShown {
		c.First = append(c.First, found)
	}
}

// countCheck records that a check was applied to the current event, or why it could not be.
func (v *Verifier) countCheck(check string, why uncheckableReason) {
	if why == "" {
		v.report.Check(check).Checked++
		return
	}
	v.report.Check(check).NotCheckable++
	v.markUncheckable(why)
}

// markUncheckable keeps the current decision from being counted as checked.
func (v *Verifier) markUncheckable(why uncheckableReason) {
	if v.firstUncheckable == "" {
		v.firstUncheckable = why
	}
}

// Report returns the result. Call it once, after the last event. complete says that the last command's
// decisions are all known to have been added, which is not so for a file that may have been cut.
func (v *Verifier) Report(complete bool) *Report {
	v.endCommand(complete)
	r := &v.report
	r.OK, r.Because, r.LastEvent = r.Violations == 0, []Reason{}, v.last.ID
	r.Agents = v.counts.sorted()
	for _, why := range slices.Sorted(maps.Keys(v.unchecked)) {
		r.NotCheckable += v.unchecked[why]
		r.Because = append(r.Because, Reason{string(why), uncheckableDetails[why], v.unchecked[why]})
	}
	for _, c := range r.Checks {
		c.First = append([]Violation{}, c.First...)
	}
	return r
}

// Summary returns "n checked, m not checkable because ...".
func (r *Report) Summary() string {
	text := fmt.Sprintf("%d checked, %d not checkable", r.Checked, r.NotCheckable)
	var reasons []string
	for _, why := range r.Because {
		if len(r.Because) > 1 {
			why.Detail += fmt.Sprintf(" (%d)", why.Decisions)
		}
		reasons = append(reasons, why.Detail)
	}
	if len(reasons) > 0 {
		text += " because " + strings.Join(reasons, "; ")
	}
	return text
}

// String returns the report as text.
func (r *Report) String() string {
	var b strings.Builder
	for _, c := range r.Checks {
		mark := "✓"
		switch {
		case c.Violations > 0:
			mark = "✗"
		case c.Checked == 0:
			mark = "-"
		}
		fmt.Fprintf(&b, "%s %-28s %d checked", mark, c.Guarantee, c.Checked)
		if c.NotCheckable > 0 {
			fmt.Fprintf(&b, ", %d not checkable", c.NotCheckable)
			if c.Name == CheckOrder {
				b.WriteString(" (no event number; normal for a cluster's first event)")
			}
		}
		if c.Violations > 0 {
			fmt.Fprintf(&b, ", %d violated", c.Violations)
		}
		b.WriteByte('\n')
	}
	if r.First != nil {
		fmt.Fprintf(&b, "\nFirst violation: %s\n", r.First)
	}
	fmt.Fprintf(&b, "\nEvents: %d. Decisions: %s.\n", r.Events, r.Summary())
	if r.LastEvent != "" {
		fmt.Fprintf(&b, "Last event: %s.\n", r.LastEvent)
	}
	for _, at := range r.Breaks {
		fmt.Fprintf(&b, "Restored or recovered at event %s: later events of cluster %s are not in this history.\n", at.Event, at.Predecessor)
	}
	if r.Signature != nil {
		b.WriteString(r.Signature.String())
	}
	if r.OK && r.Checked == 0 {
		b.WriteString("No decision was checked, so this result says nothing about the assignments.\n")
	}
	return b.String()
}
