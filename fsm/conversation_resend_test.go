package fsm

import "github.com/rondohq/rondo/fsm/store"

// The behaviour is tested by testdata/resend.txt.

func init() {
	samples = append(samples, resendOf(OpenConversation{ID: "c", Inbox: "sms", Contact: "p"}, "chris"))
}

func resendOf(request Command, agent store.AgentID) Command {
	outcome := LostOutcome{Since: "2020-01-01T00:00:00Z", Assignee: agent, Team: "sales", Owner: agent, Closed: true}
	return ResendRequest{Request: changeOf(request), Outcome: outcome}
}
