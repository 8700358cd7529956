package ruletemplate

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// parseInboxes returns one id as a string, and several as a list.
func parseInboxes(text string) (value any, code, detail string) {
	var ids []any
	for id := range strings.SplitSeq(text, ",") {
		id = strings.TrimSpace(id)
		if code := idErrorCode(id); code != "" {
			return nil, code, describeInvalidID(id)
		}
		if !slices.Contains(ids, any(id)) {
			ids = append(ids, id)
		}
	}
	switch {
	case len(ids) > store.MaxConditionValues:
		return nil, "too_many", fmt.Sprintf("%d inboxes, at most %d are allowed", len(ids), store.MaxConditionValues)
	case len(ids) == 1:
		return ids[0], "", ""
	default:
		return ids, "", ""
	}
}

// moveInboxesToCondition handles a list of inboxes, because a trigger can name only one. It fails for a rule on forms, which can
// run before there is a conversation to test.
func moveInboxesToCondition(rule map[string]any) (ok bool) {
	trigger, _ := rule["on"].(map[string]any)
	ids, isList := trigger["inbox"].([]any)
	if !isList {
		return true
	}
	delete(trigger, "inbox")
	inboxes := map[string]any{"field": "conversation.inbox", "op": store.OpIn, "values": ids}
	if when, has := rule["when"]; has {
		rule["when"] = map[string]any{"all": []any{inboxes, when}}
	} else {
		rule["when"] = inboxes
	}
	return trigger["on"] != store.OnFormSubmitted
}

// unwrapRepeatedCondition replaces a rule's only step by its nested steps if it is a branch on the rule's own condition.
func unwrapRepeatedCondition(rule map[string]any) {
	steps, _ := rule["steps"].([]any)
	if len(steps) != 1 {
		return
	}
	step, _ := steps[0].(map[string]any)
	branch, isBranch := step["branch"].(map[string]any)
	if isBranch && reflect.DeepEqual(branch["if"], rule["when"]) {
		rule["steps"] = branch["then"]
	}
}
