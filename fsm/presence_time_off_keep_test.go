package fsm

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	laterSamples["later entry of agent.presence, replacing"] = PutPresence{KeepPlans: new(false)}
}

func TestVacationOutlastsOtherAbsences(t *testing.T) {
	const vacation = "away 100 ben"
	clock := newLeaveStory(t, store.MaxFeatureLevel)
	soon, later := clock.at(2), clock.at(200)
	tests := map[string]struct {
		command                Command
		atOnce, nextDay, after string
	}{
		"a shorter Away":        {PutPresence{Status: "away", Until: soon}, vacation, vacation, "available"},
		"a shorter Unavailable": {PutPresence{Status: "unavailable", Until: soon}, vacation, vacation, "available"},
		"a plain Away":          {PutPresence{Status: "away"}, vacation, vacation, "available"},
		"signing off":           {PutPresence{Status: "unavailable"}, vacation, vacation, "unavailable"},
		"a planned sign-off":    {PutPresence{Status: "unavailable", From: soon}, vacation, vacation, "unavailable"},
		"a break":               {PutPresence{Status: "in_break", Until: soon}, "in_break 2 ben", vacation, "available"},
		"a break without end":   {PutPresence{Status: "in_break"}, vacation, vacation, "available"},
		"a release":             {ReleaseAgent{Agent: "ana", To: "requeue"}, vacation, vacation, "available"},
		"a short-term deputy":   {PutPresence{Status: "away", Until: soon, Deputy: "dan"}, "away 2 dan", vacation, "available"},
		"another deputy":        {PutPresence{Status: "away", Deputy: "dan"}, "away 100 dan", "away 100 dan", "available"},
		"a longer Away":         {PutPresence{Status: "away", Until: later}, "away 200 ben", "away 200 ben", "away 200 ben"},
		"until further notice":  {PutPresence{Status: "away", Indefinite: new(true)}, "away ben", "away ben", "away ben"},
		"a replacement":         {PutPresence{Status: "away", Until: soon, KeepPlans: new(false)}, "away 2", "available", "available"},
		"coming back":           {PutPresence{Status: "available"}, "available", "available", "available"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := newLeaveStory(t, store.MaxFeatureLevel)
			s.set(PutPresence{Status: "away", Until: s.at(100), Deputy: "ben"})
			if presence, isPresence := test.command.(PutPresence); isPresence {
				s.set(presence)
			} else {
				s.mustApply(test.command)
			}
			s.want(test.atOnce)
			s.goTo(24)
			s.want(test.nextDay)
			s.goTo(101)
			s.want(test.after)
		})
	}
}

func TestWhatCountsAsTimeOffToKeep(t *testing.T) {
	runLeaveStories(t, map[string]func(leaveStory){
		"lunch can lose its end": func(s leaveStory) {
			s.set(PutPresence{Status: "away", Until: s.at(1)})
			s.set(PutPresence{Status: "away"})
			s.goTo(2)
			s.want("away")
		},
		"an agent who signs off at lunch stays off": func(s leaveStory) {
			s.set(PutPresence{Status: "away", Until: s.at(1)})
			s.set(PutPresence{Status: "unavailable"})
			s.goTo(2)
			s.want("unavailable")
		},
		"a break can be shortened": func(s leaveStory) {
			s.set(PutPresence{Status: "in_break", Until: s.at(3)})
			s.set(PutPresence{Status: "in_break", Until: s.at(1)})
			s.goTo(2)
			s.want("available")
		},
		"a vacation beneath a break": func(s leaveStory) {
			s.set(PutPresence{Status: "away", Until: s.at(100), Deputy: "ben"})
			s.set(PutPresence{Status: "in_break", Until: s.at(1)})
			s.set(PutPresence{Status: "unavailable"})
			s.goTo(2)
			s.want("away 100 ben")
		},
		"a calendar's absence": func(s leaveStory) {
			s.read(0, 100)
			s.set(PutPresence{Status: "unavailable"})
			s.set(PutPresence{Status: "away", Until: s.at(48)})
			s.read(0, 120)
			s.want("away 120")
		},
	})
}
