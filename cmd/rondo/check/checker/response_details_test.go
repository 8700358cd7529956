package checker

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

func TestWrongResponseDetails(t *testing.T) {
	for part, fields := range map[string]string{
		"conversation_details": "inbox contact team direction opened_at",
		"decision_details":     "actor conversation inbox team kind reason previous_assignee cursor_before cursor_after",
	} {
		for field := range strings.FieldsSeq(fields) {
			run := healthyHistory().buildRun()
			response := &run.Ops[0].Response
			response.ConversationDetails = &history.ConversationDetails{Inbox: "l1", Team: "large"}
			response.DecisionDetails = &history.DecisionDetails{
				Actor: "system:op-1", Conversation: "c1", Inbox: "l1", Team: "large", Kind: "rotation", CursorAfter: "a1", Turn: true,
			}
			if v := CheckRun(run); !v.Passed() {
				t.Fatal(v)
			}
			if err := json.Unmarshal(fmt.Appendf(nil, `{%q: {%q: "other"}}`, part, field), response); err != nil {
				t.Fatal(err)
			}
			wantViolation(t, CheckRun(run), "responses", "with the "+field+` "other"`)
		}
	}
}
