// Package company generates the invented company of `rondo dev --demo --agents N`.
//
// A cluster stamps every entry with the current time, so history cannot be created through the
// API. This package applies four weeks of commands to a state machine on virtual time instead,
// and the cluster starts from the result. Every decision in that history is a real one.
//
// Start with company.go (teams and agents), then workload.go (conversations).
package company

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	// TeamSize is the number of agents in a team, and so the size of the smallest company.
	TeamSize = 10
	// MaxAgents is the size of the largest company.
	MaxAgents = 500
	// OpenPerAgent is the largest number of open conversations per agent at the end.
	OpenPerAgent = 100
	// BacklogPerAgent is the number of open conversations per agent from which the company has a bad day.
	BacklogPerAgent = 10

	historyLength = 28 * 24 * time.Hour
	nightStaff    = 3 // members of each team who work at night
	dayStart      = 7 // local hour at which the day shift starts
	dayEnd        = 19
	minCapacity   = 30

	replyTargetSeconds       = 900
	strictReplyTargetSeconds = 300 // which the slower teams miss
)

// Invariant: departments × regions has at least MaxAgents / TeamSize combinations, and
// givenNames × familyNames at least MaxAgents. The lengths of the name lists are coprime, so that
// indexing both with the same number yields every combination once.
var (
	departments = strings.Fields("Billing Orders Returns Technical Onboarding Accounts Shipping Partners Security Renewals")
	regions     = strings.Fields("Europe Americas Asia Africa Oceania")
	givenNames  = strings.Fields("Ada Bruno Carmen Dev Elif Femi Greta Hugo Ines Jonas Kira Luis Maya Nils Olga Pavel Rina Sven Tara Umar Vera Wen Yara")
	familyNames = strings.Fields("Adler Brandt Costa Duarte Eriksen Farouk Garnier Haas Ivanova Jansen Kowal Lindgren Moretti Novak Okoye " +
		"Petrov Quiroga Rahman Sandoval Takeda Ueda Varga Weber Yilmaz Zeller")
)

func personName(n int) string {
	return givenNames[n%len(givenNames)] + " " + familyNames[n%len(familyNames)]
}

func idFromName(name string) string { return strings.ReplaceAll(strings.ToLower(name), " ", "-") }

// A team has one inbox with the same id.
type team struct {
	put       fsm.PutTeam
	replyTime time.Duration // median time from assignment to reply
	incident  bool          // shifts no longer change its members' presence
}

type company struct {
	timeline.Timeline

	random *rand.Rand
	end    time.Time
	teams  []*team
	opened int // number of conversations so far
	open   int // approximate number of open conversations per agent at the end
}

// BuildWithLoad returns the state of a company after four weeks of work that end at now. agents must be a
// multiple of TeamSize, up to MaxAgents. Shifts follow the time zone of now. The same arguments
// always give the same state. At the end, each agent has about open conversations, from 1 to OpenPerAgent.
// A company with a light load has a good day. One with a backlog also has incidents, and misses its service level.
func BuildWithLoad(ctx context.Context, agents, open int, now time.Time) (*store.State, error) {
	c := &company{random: rand.New(rand.NewPCG(1, 2)), end: now, open: open}
	c.State, c.NowMs = store.NewState(), now.Add(-historyLength).UnixMilli()
	c.MustApply(system, fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "demo"})
	c.MustApply(system, fsm.RaiseSemantics{To: store.MaxFeatureLevel, Founding: true})
	for k := range agents / TeamSize {
		c.addTeam(k)
	}
	c.changeShift()
	c.scheduleArrivals(agents * OpenPerAgent)
	if c.hasBacklog() {
		c.scheduleIncidents()
	}
	if err := c.RunUntil(ctx, now.UnixMilli()-1); err != nil {
		return nil, fmt.Errorf("generate the demo company: %w", err)
	}
	return c.State, nil
}

func (c *company) hasBacklog() bool { return c.open >= BacklogPerAgent }

func (c *company) addTeam(k int) {
	name := departments[k%len(departments)] + " " + regions[k/len(departments)]
	capacity := max(2*c.open, minCapacity)
	t := &team{
		put:       fsm.PutTeam{ID: store.TeamID(idFromName(name)), Name: name, SelfJoin: k%3 == 2, Capacity: &fsm.CapacitySettings{Open: new(uint32(capacity))}},
		replyTime: time.Duration(60+c.random.IntN(100)) * time.Second,
	}
	t.put.ServiceLevel = &fsm.ServiceLevelSettings{WithinSeconds: replyTargetSeconds}
	if c.hasBacklog() {
		t.put.ServiceLevel.WithinSeconds = strictReplyTargetSeconds
	}
	for i := range TeamSize {
		person := personName(k*TeamSize + i)
		id := store.AgentID(idFromName(person))
		c.MustApply(system, fsm.PutAgent{
			ID: id, Name: person, Email: string(id) + "@example.com", SortKey: cbor.ByteString(collation.Key(person)), Collation: collation.Version,
		})
		t.put.Members = append(t.put.Members, fsm.TeamMember{Agent: id})
	}
	c.MustApply(system, t.put)
	c.MustApply(system, fsm.PutInbox{
		ID: store.InboxID(t.put.ID), Name: name + " mail", Channel: store.Channel{Kind: "email", Address: string(t.put.ID) + "@example.com"},
		Assignment: fsm.InboxAssignment{Mode: "rotation", Team: t.put.ID}, Previews: true,
	})
	c.teams = append(c.teams, t)
}

func isDay(t time.Time) bool { return t.Hour() >= dayStart && t.Hour() < dayEnd }

// changeShift sets every agent's presence for the current shift, and schedules the next change.
func (c *company) changeShift() {
	for _, t := range c.teams {
		for i, member := range t.put.Members {
			status := "unavailable"
			if isDay(c.now()) == (i >= nightStaff) {
				status = "available"
			}
			if !t.incident {
				c.MustApply(agentActor(member.Agent), fsm.PutPresence{Agent: member.Agent, Status: status})
			}
		}
	}
	next := c.now().Truncate(time.Hour).Add(time.Hour)
	for isDay(next) == isDay(c.now()) {
		next = next.Add(time.Hour)
	}
	c.scheduleAfter(next.Sub(c.now()), c.changeShift)
}

// scheduleIncidents gives a supervisor something to do: in the last hour, every eighth team stops
// taking work while its customers keep writing.
func (c *company) scheduleIncidents() {
	for k := 0; k < len(c.teams); k += 8 {
		t, duration := c.teams[k], time.Duration(15+k)*time.Minute
		c.scheduleAfter(historyLength-duration, func() {
			t.incident = true
			if k%16 == 0 {
				for _, member := range t.put.Members {
					c.MustApply(agentActor(member.Agent), fsm.PutPresence{Agent: member.Agent, Status: "in_break", Reason: "training"})
				}
			} else {
				t.put.Capacity.Open = new(uint32(max(c.open/4, 1)))
				c.MustApply(system, t.put)
			}
			for range 30 + k {
				c.scheduleAfter(time.Duration(c.random.Int64N(int64(duration))), func() { c.openConversation(t) })
			}
		})
	}
}
