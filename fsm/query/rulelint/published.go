package rulelint

import "github.com/rondohq/rondo/fsm/store"

// CheckOrder returns a finding for each published rule that an earlier rule shadows, up to MaxFindings.
func CheckOrder(s *store.State) (found []Finding) {
	for _, j := range listPublishedLinters(s) {
		checkShadowedRules(j)
		for _, finding := range j.found {
			if finding.Code != HidesRule { // the later rule reports the same pair
				found = append(found, finding)
				break
			}
		}
		if len(found) == MaxFindings {
			break
		}
	}
	return found
}

// ListRulesReadingPreviews returns the published rules that test the text of an inbox's messages.
func ListRulesReadingPreviews(s *store.State, inbox store.InboxID) (rules []store.RuleID) {
	for _, j := range listPublishedLinters(s) {
		if j.body.On.On == store.OnFormSubmitted || !filterCovers(j.body.On.Inbox, inbox) {
			continue
		}
		if readsPreviews(j.body) {
			rules = append(rules, j.id)
		}
	}
	return rules
}

func readsPreviews(body store.RuleBody) (reads bool) {
	j := linter{body: body}
	j.eachCondition(func(c *store.Condition, _ string) {
		reads = reads || c.HasField(store.ConditionField.ReadsPreview)
	})
	return reads
}

func listPublishedLinters(s *store.State) (linters []*linter) {
	for rule := range s.Rules.InOrder() {
		if body := activeBody(rule); body != nil {
			linters = append(linters, &linter{state: s, id: rule.ID, handle: rule.Handle, position: rule.Position, body: *body})
		}
	}
	return linters
}
