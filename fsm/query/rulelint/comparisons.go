package rulelint

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/casefold"
	"github.com/rondohq/rondo/fsm/store"
)

// Comparisons that ignore case, read text as a number or date, or test a field with several values
// cannot be judged by their operands alone. For those, one comparison is evaluated on the other's
// operands, with the state machine's own code.

var textFields = func() map[string]store.ConditionField {
	byName := map[string]store.ConditionField{}
	for _, field := range fsm.ConditionFields() {
		if field.Type == store.FieldText {
			byName[field.Name] = field
		}
	}
	return byName
}()

func textField(c *store.Condition) (store.ConditionField, bool) {
	name := c.Field
	if resource, kind, own := cutField(name); own != "" {
		name = resource + "." + kind + "."
	}
	field, ok := textFields[name]
	return field, ok
}

func isMultiValued(c *store.Condition) bool {
	field, _ := textField(c)
	holdsTicketLabels := c.Field == "conversation.attribute.labels" || c.Field == "conversation.attribute.provider_group"
	return field.IsMultiValued() || holdsTicketLabels
}

// A bound is the side from which an ordering operator limits a number or a date.
type bound struct{ date, lower bool }

var bounds = map[string]bound{
	store.OpAtLeast: {false, true}, store.OpMoreThan: {false, true}, store.OpAtMost: {false, false}, store.OpLessThan: {false, false},
	store.OpOnOrAfter: {true, true}, store.OpAfter: {true, true}, store.OpOnOrBefore: {true, false}, store.OpBefore: {true, false},
}

// needsEvaluation reports whether c must be judged by evaluation.
func needsEvaluation(c *store.Condition) bool {
	_, text := textField(c)
	_, ordered := bounds[c.Op]
	return c.AnyCase || text && ordered || isMultiValued(c)
}

// isTimeIndependent reports whether c is a comparison of text whose result does not depend on the time.
func isTimeIndependent(c *store.Condition) bool {
	_, text := textField(c)
	return text && (!bounds[c.Op].date || !strings.HasPrefix(c.Value, "now") && !strings.HasPrefix(c.Value, "today"))
}

// isDecidableByEvaluation reports whether evaluating other on the operands of c covers every text that c accepts.
func isDecidableByEvaluation(c, other *store.Condition) bool {
	return isOneOf(c.Op) && isTimeIndependent(other) && (!c.AnyCase || other.AnyCase || isMultiValued(c))
}

// boundsOf returns the bounds of two comparisons, if both order numbers or both order whole days.
func boundsOf(x, y *store.Condition) (bx, by bound, ok bool) {
	bx, okX := bounds[x.Op]
	by, okY := bounds[y.Op]
	const day = len("2026-12-31")
	return bx, by, okX && okY && bx.date == by.date && isTimeIndependent(x) && isTimeIndependent(y) && (!bx.date || len(x.Value) == day && len(y.Value) == day)
}

func valueMatcher(c *store.Condition) func(string) bool {
	read := *c
	if c.ReadAs == "" && c.ImpliedReading() == store.ReadAsNumber {
		read.ReadAs = store.ReadAsNumber
	}
	return func(text string) bool {
		isPlainDecimal := strings.Trim(text, "0123456789.") == "" && strings.Count(text, ".") <= 1
		return fsm.ConditionMatchesText(*c, text, 0) || !isPlainDecimal && fsm.ConditionMatchesText(read, text, 0)
	}
}

func isNegated(c *store.Condition) bool { return c.Op == store.OpIsNot || c.Op == store.OpNotIn }

// evaluatedImplies is leafImplies for two comparisons of one field.
func evaluatedImplies(b, a *store.Condition) bool {
	if a.Op == b.Op && a.AnyCase == b.AnyCase && slices.Equal(operands(a), operands(b)) {
		return true
	}
	if ofA, ofB, ok := boundsOf(a, b); ok {
		return ofA == ofB && valueMatcher(a)(b.Value)
	}
	return isDecidableByEvaluation(b, a) && (!isMultiValued(a) || !isNegated(a)) && allSatisfy(operands(b), valueMatcher(a))
}

// evaluatedContradict is leafContradict for two comparisons of one field.
func evaluatedContradict(x, y *store.Condition) bool {
	if ofX, ofY, ok := boundsOf(x, y); ok {
		return ofX != ofY && !valueMatcher(y)(x.Value)
	}
	return isDecidableByEvaluation(x, y) && (!isMultiValued(y) || isNegated(y)) && allSatisfy(operands(x), func(text string) bool { return !valueMatcher(y)(text) })
}

// checkFreeMailDomains finds comparisons of the account with a domain that never forms one.
func checkFreeMailDomains(j *linter) {
	j.eachCondition(func(c *store.Condition, pointer string) {
		eachComparison(c, pointer, func(c *store.Condition, pointer string) {
			if c.Field != "contact.account" || !isOneOf(c.Op) {
				return
			}
			for _, value := range operands(c) {
				_, saved := j.state.Accounts.ByID(store.AccountID(value))
				if !saved && fsm.IsFreeDomain(j.state, casefold.Text(value)) {
					j.addWarning(ValueUnknown, pointer, "%q is a free-mail domain or a public suffix, so it is never an account: test contact.domain instead", value)
				}
			}
		})
	})
}

// checkFieldsAreFilled finds comparisons with a field that has no value where the rule runs.
func checkFieldsAreFilled(j *linter) {
	on := j.body.On
	lacksText := NeedsPreviews(j.body) && !j.keepsText()
	severity := Error
	if rule := j.state.Rules.Find(j.handle); rule != nil && rule.Live != nil && readsPreviews(*rule.Live) {
		severity = Warning // the rule must stay editable
	}
	j.eachCondition(func(c *store.Condition, pointer string) {
		eachComparison(c, pointer, func(c *store.Condition, pointer string) {
			switch readsPreview := c.HasField(store.ConditionField.ReadsPreview); {
			case readsPreview && lacksText:
				j.addFinding(severity, PreviewsOff, pointer, "%s is always empty for messages, because previews are off: "+
					"turn them on in the inbox, or use the trigger form_submitted for forms", c.Field)
			case c.Field == "form" && on.On != store.OnFormSubmitted && on.On != store.OnRule:
				j.addWarning(FieldNeverSet, pointer, "form has a value only in a rule on form_submitted: change the trigger or the field")
			}
		})
	})
}

// NeedsPreviews reports whether a rule reads the text of messages. A form's text needs no previews.
func NeedsPreviews(body store.RuleBody) bool {
	return body.On.On != store.OnFormSubmitted && readsPreviews(body)
}

// keepsText reports whether an inbox of the rule keeps previews, or all of them get their text from forms.
func (j *linter) keepsText() bool {
	var covered []store.Inbox
	for inbox := range j.state.Inboxes.AscendByID("") {
		if filterCovers(j.body.On.Inbox, inbox.ID) {
			covered = append(covered, inbox)
		}
	}
	hasPreviews := slices.ContainsFunc(covered, func(inbox store.Inbox) bool { return inbox.Previews })
	return hasPreviews || len(covered) > 0 && !slices.ContainsFunc(covered, j.getsMessages)
}

// getsMessages reports false if the inbox's conversations, connectors or channel show that it takes only forms.
func (j *linter) getsMessages(inbox store.Inbox) bool {
	const maxSampled = 64
	leads := 0
	for key := range j.state.Conversations.ByInbox.From(store.PhaseKey{Owner: uint32(inbox.Handle)}) {
		if key.Owner != uint32(inbox.Handle) || leads == maxSampled {
			break
		}
		if !j.state.Conversations.Find(key.Handle).Lead {
			return true
		}
		leads++
	}
	getsForms := leads > 0 || inbox.Channel.Kind == fsm.FormKind
	for connector := range j.state.Connectors.Active() {
		if connector.Inbox != inbox.Handle {
			continue
		}
		if connector.Kind != fsm.FormKind {
			return true
		}
		getsForms = true
	}
	return !getsForms
}
