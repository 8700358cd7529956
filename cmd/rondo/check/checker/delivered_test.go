package checker

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// deliveredRun returns a healthy run in which the assignments 3.0, 4.0, 6.0, 8.0 and 11.1 have arrived.
func deliveredRun() *history.Run {
	s := healthyHistory()
	run := s.buildRun()
	run.Config.Webhook = true
	run.Config.ReceiverFailurePercent = 10
	run.End.ReceiverFailures = 1
	for _, at := range []int{2, 3, 5, 7, 11} {
		event := s.events[at]
		data := event["data"].(object)
		data["assignment"] = object{"conversation": data["conversation"], "assignee": s.decision(at)["assignee"]}
		body, _ := json.Marshal(event)
		run.Deliveries = append(run.Deliveries, history.Delivery{ID: event["id"].(string), Signed: true, Body: body})
	}
	return run
}

func TestDeliveriesMayRepeatAndConversationsMayOvertake(t *testing.T) {
	run := deliveredRun()
	slices.Reverse(run.Deliveries[:2])
	run.Deliveries = append(run.Deliveries, run.Deliveries[2])
	if v := CheckRun(run); !v.Passed() {
		t.Error(v)
	}
	run.End.ReceiverFailures = 0
	if v := CheckRun(run); v.String() != "void" {
		t.Errorf("with a receiver that never failed: %s, want void", v)
	}
}

func TestDeliveryViolations(t *testing.T) {
	replace := func(from, to string) func(*history.Run) {
		return func(r *history.Run) {
			r.Deliveries[0].Body = bytes.Replace(r.Deliveries[0].Body, []byte(from), []byte(to), 1)
		}
	}
	for says, corrupt := range map[string]func(*history.Run){
		"11.1 of c4 to a1 never arrived": func(r *history.Run) { r.Deliveries = r.Deliveries[:4] },
		"8.0 of c3 arrived before 6.0":   func(r *history.Run) { slices.Reverse(r.Deliveries[2:4]) },
		"not in the event history":       func(r *history.Run) { r.Deliveries = append(r.Deliveries, history.Delivery{ID: "99.0"}) },
		"an invalid signature":           func(r *history.Run) { r.Deliveries[0].Signed = false },
		"an unreadable body":             func(r *history.Run) { r.Deliveries[0].Body = []byte("null") },
		"the envelope of another event":  func(r *history.Run) { r.Deliveries[0].Body = r.Deliveries[1].Body },
		"inbox = <nil>":                  replace(`"inbox":"l1",`, ""),
		"the wrong assignment":           replace(`"assignment":{"assignee":"a1"`, `"assignment":{"assignee":null`),
	} {
		run := deliveredRun()
		corrupt(run)
		indexed, _ := indexRun(run)
		found := strings.Join(checkDeliveries(indexed).First, "\n")
		if v := CheckRun(run); v.String() != "violation: delivered" || !strings.Contains(found, says) {
			t.Errorf("%s (%s), want %q", v, found, says)
		}
	}
}
