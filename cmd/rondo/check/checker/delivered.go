package checker

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// AssignmentIDs returns the ids of the events that give a conversation a new assignee. The check "lost"
// ensures that they include every acknowledged assignment.
func AssignmentIDs(events [][]byte) (ids []string) {
	for _, line := range events {
		if r, err := parseEvent(line); err == nil && isAssignment(r) {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

func isAssignment(r history.Record) bool {
	return r.Decision != nil && r.Decision.Assignee != "" && r.Decision.Assignee != r.Decision.Previous
}

// checkDeliveries checks that every assignment reached the webhook receiver, in order per conversation, and
// that each request was signed and had the content of an event in the history. Duplicates are allowed, unless they are stale.
func checkDeliveries(e *indexedRun) *Check {
	check := &Check{Name: "delivered"}
	if !e.Config.Webhook || len(e.Nodes) == 0 {
		check.Off = "the run has no webhook, or no node could be read"
		return check
	}
	deliveries := map[string][]int{} // positions in e.Deliveries, by event id
	for at, d := range e.Deliveries {
		deliveries[d.ID] = append(deliveries[d.ID], at)
	}
	assignments := 0
	previous := map[string]int{}     // by conversation: the first delivery of its latest event
	arrivals := map[string][][]int{} // by conversation: the positions of each event
	for _, line := range e.Nodes[slices.Min(sortedKeys(e.Nodes))].Events {
		r, _ := parseEvent(line) // the check "readable" reports errors
		positions := deliveries[r.ID]
		delete(deliveries, r.ID)
		if isAssignment(r) {
			assignments++
			if len(positions) == 0 && e.End.WebhookBacklog == "" {
				check.addViolation("assignment %s of %s to %s never arrived", r.ID, r.Conversation, r.Decision.Assignee)
			}
		}
		if len(positions) == 0 {
			continue
		}
		if before := previous[r.Conversation]; positions[0] < before {
			check.addViolation("event %s of %s arrived before %s", r.ID, r.Conversation, e.Deliveries[before].ID)
		}
		previous[r.Conversation] = positions[0]
		arrivals[r.Conversation] = append(arrivals[r.Conversation], positions)
		for _, at := range positions {
			if defect := findDeliveryDefect(e.Deliveries[at], r, line); defect != "" {
				check.addViolation("event %s arrived with %s", r.ID, defect)
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(deliveries)) {
		check.addViolation("event %s arrived, but is not in the event history", id)
	}
	check.Examined = fmt.Sprintf("%s; the receiver accepted %s and failed %d",
		english.Plural(assignments, "assignment", ""), english.Plural(len(e.Deliveries), "request", ""), e.End.ReceiverFailures)
	var stale []staleRequest
	for _, conversation := range slices.Sorted(maps.Keys(arrivals)) {
		stale = append(stale, findStaleRequests(e.Deliveries, arrivals[conversation])...)
	}
	checkStaleRequests(check, e.Run, stale)
	return check
}

// findDeliveryDefect compares a delivery with its event, given both parsed and as JSON. It returns "" if they agree.
func findDeliveryDefect(d history.Delivery, r history.Record, event []byte) string {
	var got, want struct {
		ID, Time, Source, Subject string
		Data                      map[string]any
	}
	switch {
	case !d.Signed:
		return "an invalid signature"
	case json.Unmarshal(d.Body, &got) != nil || json.Unmarshal(event, &want) != nil || got.Data == nil:
		return "an unreadable body"
	case got.ID != want.ID || got.Time != want.Time || got.Source != want.Source || got.Subject != want.Subject:
		return fmt.Sprintf("the envelope of another event: %.200s", d.Body)
	}
	for _, field := range slices.Sorted(maps.Keys(want.Data)) {
		if !reflect.DeepEqual(got.Data[field], want.Data[field]) {
			return fmt.Sprintf("%s = %v, but the history has %v", field, got.Data[field], want.Data[field])
		}
	}
	assignment, _ := got.Data["assignment"].(map[string]any)
	if assignment["conversation"] != r.Conversation || isAssignment(r) && assignment["assignee"] != r.Decision.Assignee {
		return fmt.Sprintf("the wrong assignment %v", assignment)
	}
	return ""
}
