package fsm

import "testing"

func init() {
	samples = append(samples, FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: "away", Found: true})
}

// TestAvailabilityFollowsHelpDesk, and what she says here herself comes first.
func TestAvailabilityFollowsHelpDesk(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"})
	there := func(status string) func() {
		return func() { l.mustApply(FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: status}) }
	}
	found := func(status string) func() {
		return func() {
			l.mustApply(FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: status, Found: true})
		}
	}
	here := func(status string) func() {
		return func() { l.applyAs("ann", PutPresence{Agent: "ann", Status: status}) }
	}
	for _, step := range []struct {
		when, status, by string
		do               func()
	}{
		{"she has never said anything here", "available", "connector:ic", found("available")},
		{"she goes away there", "away", "connector:ic", there("away")},
		{"it is told again", "away", "connector:ic", there("away")},
		{"she says here that she has a break", "in_break", "agent:ann", here("in_break")},
		{"she comes back there", "in_break", "agent:ann", there("available")},
		{"her break is over", "available", "agent:ann", here("available")},
		{"she goes away there again", "away", "connector:ic", there("away")},
		{"she says here that she is there", "available", "agent:ann", here("available")},
		{"the list says that she is away still", "available", "agent:ann", found("away")},
		{"she comes back there, too", "available", "agent:ann", there("available")},
		{"the list says that she has gone", "away", "connector:ic", found("away")},
		{"the list says that she is back", "available", "connector:ic", found("available")},
	} {
		step.do()
		agent, _ := l.state.Agents.ByID("ann")
		if p := agent.Presence; p.Status.String() != step.status || p.By != step.by {
			t.Errorf("%s: %s by %s, want %s by %s", step.when, p.Status, p.By, step.status, step.by)
		}
	}
}

// TestAvailabilityBeforeFirstChange: what a new connector finds is no news to who has said
// something here.
func TestAvailabilityBeforeFirstChange(t *testing.T) {
	l := newConnectorHarness(t)
	l.mustApply(PutConnector{ID: "ic", Name: "Intercom", Kind: "intercom", Inbox: "support"}, PutAgent{ID: "ann", Name: "Ann"},
		PutPresence{Agent: "ann", Status: "available"},
		FollowAvailability{Connector: "ic", There: "7", Agent: "ann", Status: "away", Found: true})
	if agent, _ := l.state.Agents.ByID("ann"); agent.Presence.Status.String() != "available" {
		t.Errorf("she is %s since somebody has connected a help desk", agent.Presence.Status)
	}
}
