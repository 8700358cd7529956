package checker

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// checkNoLostWrites checks that every acknowledged write is present in the final state. Each lost write is one violation.
func checkNoLostWrites(e *indexedRun) *Check {
	check := &Check{Name: "lost"}
	if len(e.Nodes) == 0 {
		check.Off = "no node could be read" // the check "readable" reports this
		return check
	}
	known := map[string]*history.Record{}
	for i := range e.records {
		r := &e.records[i]
		known[r.ID] = r
	}
	isLost := map[string]bool{} // by actor, which a resent write shares with the original
	addLoss := func(op *history.Op, loss string) {
		if loss != "" && !isLost[op.Actor] {
			isLost[op.Actor] = true
			check.addViolation("%s %s was acknowledged%s", op.Kind, op.Actor, loss)
		}
	}
	for i := range e.Ops {
		if op := &e.Ops[i]; op.Outcome == history.OK && op.IsWrite() {
			addLoss(op, e.describeLoss(op, known[op.Response.Decision]))
		}
	}
	for _, op := range findLostPresenceChanges(e) {
		agent := op.Subject.Agent
		addLoss(op, fmt.Sprintf(": the status of %s was set to %s, but is %s", agent, op.Subject.Status, e.agents[agent]))
	}
	check.Examined = english.Plural(AcknowledgedWrites(e.Run), "acknowledged write", "")
	return check
}

// describeLoss says what is missing of an acknowledged write, or returns "". decision is the event that its response named.
func (e *indexedRun) describeLoss(op *history.Op, decision *history.Record) string {
	id := op.Response.Conversation
	hasDecision := decision != nil && decision.Conversation == id
	switch {
	case op.Response.Decision != "" && !hasDecision:
		return fmt.Sprintf(" with decision %s for %s, which is missing", op.Response.Decision, id)
	case id != "" && e.rows[id].ID == "":
		return fmt.Sprintf(", but conversation %s does not exist", id)
	case isFirstAck(op) && e.lacksOwnEvent(op) && e.needsEvent(op):
		return " but produced no event"
	}
	return ""
}

// lacksOwnEvent reports whether op has no event. That of a requeue may be an offer, which is otherwise a side effect.
func (e *indexedRun) lacksOwnEvent(op *history.Op) bool {
	if op.Kind == history.Requeue {
		return !e.tookEffect(op)
	}
	return len(e.eventsCausedBy(op)) == 0
}

// findLostPresenceChanges returns each agent's last change, if it was acknowledged and the final status differs. Only
// one client at a time changes an agent's status, so the last change is well defined.
func findLostPresenceChanges(e *indexedRun) (lost []*history.Op) {
	last := map[string]*history.Op{}
	for i := range e.Ops {
		op := &e.Ops[i]
		if op.Kind != history.Presence {
			continue
		}
		if now := last[op.Subject.Agent]; now == nil || now.BeginUs < op.BeginUs {
			last[op.Subject.Agent] = op
		}
	}
	for _, id := range slices.Sorted(maps.Keys(last)) {
		if op := last[id]; op.Outcome == history.OK && e.agents[id] != op.Subject.Status {
			lost = append(lost, op)
		}
	}
	return lost
}

// checkNoDuplicateWrites checks that no write took effect twice, and that no rejected write took effect.
func checkNoDuplicateWrites(e *indexedRun) *Check {
	check := &Check{Name: "repeated"}
	first := map[int]*history.Op{}
	retried, again := 0, 0
	for i := range e.Ops {
		op := &e.Ops[i]
		if op.Attempts.ResendOf != 0 || !op.IsWrite() {
			continue
		}
		first[op.N] = op
		if op.Attempts.Unknown > 0 {
			retried++
		}
		records := e.eventsCausedBy(op)
		if len(records) > 1 && op.Kind != history.Batch { // checkBatches counts its lines
			check.addViolation("%s %s took effect %d times: %s and %s", op.Kind, op.Actor, len(records), records[0].ID, records[1].ID)
		}
		if (op.Outcome == history.Rejected || op.Outcome == history.Unsent) && len(records) > 0 {
			check.addViolation("%s %s failed (%s, %s) but took effect: %s", op.Kind, op.Actor, op.Outcome, op.Response.Code, records[0].ID)
		}
		became := op.Attempts.Resolved
		deniesRejection := became == http.StatusOK && op.Outcome == history.Rejected
		deniesSuccess := became == http.StatusConflict && op.Outcome == history.OK
		if deniesRejection || deniesSuccess {
			check.addViolation("%s %s: the lookup of its idempotency key gave %d, but its outcome is %s", op.Kind, op.Actor, became, op.Outcome)
		}
	}
	for i := range e.Ops {
		op := &e.Ops[i]
		if op.Attempts.ResendOf == 0 || op.Outcome == history.Unknown || op.Outcome == history.Unsent {
			continue
		}
		again++
		was := first[op.Attempts.ResendOf]
		switch {
		case was == nil:
			check.addViolation("%s %s was resent, but the original operation is not in the history", op.Kind, op.Actor)
		case op.Outcome != was.Outcome || op.Response.Decision != was.Response.Decision || op.Response.Conversation != was.Response.Conversation:
			check.addViolation("%s %s was resent and %s, although it first %s%s",
				op.Kind, op.Actor, describeResponse(op), describeResponse(was), suggestStrippedKey(op))
		case !op.Attempts.Replayed && !e.stripped.replayed[op.Response.Node]:
			check.addViolation("%s %s was resent, but the response is not marked as a replay%s", op.Kind, op.Actor, suggestStrippedKey(op))
		}
	}
	for actor, records := range e.recordsByActor {
		if e.ops[actor] == nil && strings.HasPrefix(actor, e.Config.Actor("op-")) {
			check.addViolation("event %s has the actor %s, which no client used", records[0].ID, actor)
		}
	}
	check.Examined = fmt.Sprintf("%s retried, %d resent after success", english.Plural(retried, "write", ""), again)
	return check
}

// describeResponse describes a definite response as the predicate of a sentence.
func describeResponse(op *history.Op) string {
	switch response := op.Response; {
	case op.Outcome == history.Rejected:
		return fmt.Sprintf("was rejected with %d %s", response.Status, response.Code)
	case response.Decision != "":
		return fmt.Sprintf("returned decision %s for %s", response.Decision, response.Conversation)
	case response.Conversation != "":
		return "succeeded for " + response.Conversation
	}
	return "succeeded"
}

// suggestStrippedKey names the likely cause if a resent write was treated as a new one. A message or form has its key in the body.
func suggestStrippedKey(op *history.Op) string {
	if op.Attempts.Replayed || op.Subject.Message != "" {
		return ""
	}
	return "; the likely cause is a proxy that removes the header Idempotency-Key"
}
