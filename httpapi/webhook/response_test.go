package webhook

import (
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// TestAnyResponseYieldsAValidCommand checks that any response becomes a command that the cluster accepts. A
// rejected command would make the dispatcher repeat the request forever.
func TestAnyResponseYieldsAValidCommand(t *testing.T) {
	values, err := extractFields([]byte(`{"lines":"a\nb","nul":"\u0000","plan":"gold","empty":"","broken":"\ud800"}`),
		[]string{"broken", "empty", "lines", "nul", "plan"})
	if err != nil {
		t.Fatal(err)
	}
	result := fsm.AnswerRun{WebhookTry: store.WebhookTry{Run: 1, Call: 1, Try: 1}, OK: true, Status: 200, Values: values}
	if err := result.Validate(); err != nil {
		t.Error(err)
	}
	if _, taken := values["lines"]; taken || values["plan"] != "gold" {
		t.Errorf("got %v", values)
	}
}
