package recovery

import (
	"fmt"
	"testing"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// newStanding returns a new successor of the cluster "old", which has the name of its founder.
func newStanding(founder string, changes ...func(*Standing)) Standing {
	s := Standing{ClusterID: founder, CanLead: true}
	s.Lineage = s.With(wire.Replacement{
		Predecessor: "old", Successor: founder, Founder: founder, FounderAddress: founder, Tentative: true,
		Descent: wire.Descent{Branch: founder, Members: map[string]string{"b1": "b1", "b2": "b2"}},
	})
	for _, change := range changes {
		change(&s)
	}
	return s
}

func TestDecideMeeting(t *testing.T) {
	worked := func(s *Standing) { s.Lineage = s.withEach(func(r *wire.Replacement) { r.HasWork = true }) }
	confirmed := func(s *Standing) { s.Lineage = s.withAllConfirmed() }
	waiting := func(s *Standing) { s.Lineage = s.WithWaitFor("old") }
	conceded := func(s *Standing) { s.HasConceded = true }
	elsewhere := func(s *Standing) { s.Replacements[0].FounderAddress = "staging" }
	unconfirmed := func(s *Standing) { s.Lineage = Lineage{} }
	recoveredAgain := func(s *Standing) { s.ClusterID = "z" }
	newer := func(s *Standing) { s.Replacements[0].SharedIndex++ }
	rollback := func(s *Standing) { s.Replacements[0].IsRollback = true }
	continued := Standing{ClusterID: "old", CanLead: true, HasContinued: true}
	returned := Standing{ClusterID: "old", Lineage: Lineage{Abandoned: []string{"b1"}}}
	for name, c := range map[string]struct {
		first, second Standing
		want          [2]Verdict
	}{
		"a lost predecessor":      {newStanding("b1"), Standing{ClusterID: "old"}, [2]Verdict{Continue, Continue}},
		"an idle predecessor":     {newStanding("b1"), Standing{ClusterID: "old", CanLead: true}, [2]Verdict{Pause, Continue}},
		"a continued predecessor": {newStanding("b1"), continued, [2]Verdict{Wait, Continue}},
		"after the first write":   {newStanding("b1", worked), continued, [2]Verdict{Continue, Continue}},
		"after a confirmation":    {newStanding("b1", waiting, confirmed), continued, [2]Verdict{Continue, Continue}},
		"abandoned":               {newStanding("b1"), returned, [2]Verdict{Return, Continue}},
		"abandoned too late":      {newStanding("b1", worked), returned, [2]Verdict{Continue, Continue}},
		"rivals without work":     {newStanding("b1"), newStanding("b2"), [2]Verdict{Pause, Concede}},
		"a rival has newer data":  {newStanding("b1"), newStanding("b2", newer), [2]Verdict{Concede, Pause}},
		"a rival is a rollback":   {newStanding("b1", newer), newStanding("b2", rollback), [2]Verdict{Concede, Pause}},
		"one rival has work":      {newStanding("b1"), newStanding("b2", worked), [2]Verdict{Concede, Continue}},
		"both rivals have work":   {newStanding("b1", worked), newStanding("b2", worked), [2]Verdict{Continue, Stop}},
		"a rival has conceded":    {newStanding("b1", conceded), newStanding("b2"), [2]Verdict{Stop, Continue}},
		"a rival waits":           {newStanding("b1", waiting), newStanding("b2"), [2]Verdict{Pause, Continue}},
		"a rival's successor":     {newStanding("b1", worked, recoveredAgain), newStanding("b2", worked), [2]Verdict{Continue, Stop}},
		"a copy elsewhere":        {newStanding("b1", worked, elsewhere), newStanding("b2"), [2]Verdict{Continue, Continue}},
		"a copy on a non-member":  {newStanding("a0", worked), newStanding("b2"), [2]Verdict{Continue, Continue}},
		"a rehearsal on a member": {newStanding("b1", unconfirmed), newStanding("b2"), [2]Verdict{Continue, Continue}},
	} {
		if got := [2]Verdict{DecideMeeting(c.first, c.second), DecideMeeting(c.second, c.first)}; got != c.want {
			t.Errorf("%s: the verdicts are %v, want %v", name, got, c.want)
		}
	}
}

func TestLogOrdersWorkAndConcession(t *testing.T) {
	type write struct {
		command    fsm.Command
		actor, via string
	}
	change := fsm.PutContact{ID: "bob", Name: "Bob"}
	client, concession := write{change, "system:ops", "asserted"}, write{ConcessionOf("b1"), "system:node", ""}
	for name, c := range map[string]struct {
		log                  []write
		hasWork, hasConceded bool
	}{
		"a job":            {[]write{{change, "system:addresses", ""}}, false, false},
		"a rule":           {[]write{{change, "rule:later", ""}}, false, false},
		"no actor":         {[]write{{change, "system:anonymous", ""}}, true, false},
		"a connector":      {[]write{{change, "connector:mail", ""}}, true, false},
		"work first":       {[]write{client, concession}, true, false},
		"concession first": {[]write{concession, client}, false, true},
	} {
		s := store.NewState()
		for i, w := range append([]write{{fsm.BeginTerm{Node: "b1", Term: 1, ClusterID: "b1"}, "system:node", ""}}, c.log...) {
			key := store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(i)}
			if outcomes, err := fsm.DryRun(s, fsm.NewItem(w.command, w.actor, w.via, key)); err != nil || outcomes[0].Rejection != nil {
				t.Fatal(name, outcomes, err)
			}
		}
		l := newStanding("b1").WithWorkOf(s)
		if l.LacksWork() == c.hasWork || l.IsTentative() == c.hasWork || l.HasConceded(s) != c.hasConceded {
			t.Errorf("%s: conceded is %t, and the lineage is %s", name, l.HasConceded(s), l.Encode())
		}
	}
}
