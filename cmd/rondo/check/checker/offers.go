package checker

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// offerEndTypes lists the event types that end an offer.
var offerEndTypes = []string{typeAccepted, typeDeclined, typeTimedOut, typeWithdrawn}

// checkOffers checks the team that requires acceptance: a conversation is offered to one agent
// at a time, an agent has at most one open offer, and each offer ends once.
func checkOffers(e *indexedRun) *Check {
	check := &Check{Name: "offers"}
	if len(e.Nodes) == 0 {
		check.Off = "no node could be read"
		return check
	}
	open := map[string]*history.Record{} // by offer id
	ended := map[string]string{}
	counts := map[string]int{}
	for i := range e.records {
		r := &e.records[i]
		counts[r.Type]++
		switch {
		case r.Type == typeOffered:
			for id, other := range open {
				if other.Conversation == r.Conversation || other.Agent == r.Agent {
					check.addViolation("%s offers %s to %s while offer %s of %s to %s is open", r.ID, r.Conversation, r.Agent, id, other.Conversation, other.Agent)
				}
			}
			open[r.Offer] = r
		case slices.Contains(offerEndTypes, r.Type):
			made := open[r.Offer]
			if made == nil || made.Conversation != r.Conversation {
				check.addViolation("%s: %s for offer %q of %s, which is not open (%s)", r.ID, r.Type, r.Offer, r.Conversation, ended[r.Offer])
			}
			delete(open, r.Offer)
			ended[r.Offer] = r.Type
		}
	}
	checkFinalTeamMembership(e, check)
	check.Examined = fmt.Sprintf("%d offers, %d accepted, %d declined, %d timed out, %d withdrawn; %d escalations, %d rule runs",
		counts[typeOffered], counts[typeAccepted], counts[typeDeclined], counts[typeTimedOut], counts[typeWithdrawn], counts[typeEscalated], counts[typeRuleRan])
	return check
}

// checkFinalTeamMembership checks that each agent's final membership matches the last acknowledged change.
// Only one client at a time changes an agent's membership, so the last change is well defined.
func checkFinalTeamMembership(e *indexedRun, check *Check) {
	last := map[string]*history.Op{}
	for i := range e.Ops {
		op := &e.Ops[i]
		if now := last[op.Subject.Agent]; op.Kind == history.Member && (now == nil || now.BeginUs < op.BeginUs) {
			last[op.Subject.Agent] = op
		}
	}
	at := slices.IndexFunc(e.Config.Teams, func(t history.Team) bool { return t.Changes })
	rotations := e.Nodes[slices.Min(sortedKeys(e.Nodes))].Teams
	if at < 0 || at >= len(rotations) {
		return
	}
	var rotation struct{ Members []struct{ Agent string } }
	if err := json.Unmarshal(rotations[at], &rotation); err != nil {
		check.addViolation("the rotation of %s cannot be parsed: %v", e.Config.Teams[at].ID, err)
		return
	}
	for id, op := range last {
		is := history.Out
		if slices.ContainsFunc(rotation.Members, func(m struct{ Agent string }) bool { return m.Agent == id }) {
			is = history.In
		}
		if op.Outcome == history.OK && op.Subject.Status != is {
			check.addViolation("the membership of %s was set to %q in team %s by %s, but is %q", id, op.Subject.Status, e.Config.Teams[at].ID, op.Actor, is)
		}
	}
}
