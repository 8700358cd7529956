package calendar

import (
	"errors"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// The time around the present in which events are read.
const (
	lookAhead  = 366 * 24 * time.Hour
	lookBehind = 31 * 24 * time.Hour // so that a series of daily events keeps its start
)

// A Source is the calendar of an agent or of a team. The other handle is 0.
type Source struct {
	Agent store.AgentHandle
	Team  store.TeamHandle
}

// Members returns the agents to whom the calendar applies. Shared accounts and bots have names such as "Support", and a team's
// calendar never makes them absent.
func (s Source) Members(view *store.State) (members []store.Agent) {
	if s.Team == 0 {
		return []store.Agent{*view.Agents.Find(s.Agent)}
	}
	for _, m := range view.MembersOf(s.Team) {
		if agent := view.Agents.Find(m.Agent); agent.Kind == store.Person && !agent.Removed {
			members = append(members, *agent)
		}
	}
	return members
}

// A Reading is what a feed says.
type Reading struct {
	Events   []hours.ReadEvent
	Absences map[store.AgentID][]hours.Absence // current and coming, in order; nil if the feed could not be read
	Failure                                    // with Absences, it names a skipped event
}

// Read judges the events of a feed by the calendar's settings. The events that do not count are returned only on request.
func (s Source) Read(view *store.State, calendar *store.AbsenceCalendar, feed hours.Feed, now time.Time, withUncounted bool) Reading {
	members := s.Members(view)
	people := listPeople(view, members, calendar.Corrections.Spellings)
	options := hours.ReadOptions{After: now.Add(-lookBehind), Before: now.Add(lookAhead), WithUncounted: withUncounted}
	rule := hours.NewLeaveRule(people, calendar.Corrections.Include, calendar.Corrections.Exclude)
	var r Reading
	var err error
	if s.Team != 0 {
		r.Events, err = feed.ReadTeam(rule, options)
	} else {
		r.Events, err = feed.ReadOwn(describeOwner(members[0], people), rule, options)
	}
	if err != nil {
		r.Failure = newUnreadable(err)
	}
	if _, isUnread := errors.AsType[*hours.LineError](err); isUnread {
		return r
	}
	r.Absences = map[store.AgentID][]hours.Absence{}
	for i := range r.Events {
		e := &r.Events[i]
		if e.Verdict != hours.Counted {
			continue
		}
		if s.Team == 0 {
			e.People = []string{string(members[0].ID)}
		}
		for _, id := range e.People {
			r.Absences[store.AgentID(id)] = append(r.Absences[store.AgentID(id)], e.Periods...)
		}
	}
	for id, list := range r.Absences {
		r.Absences[id] = slices.DeleteFunc(hours.MergeAbsences(list), func(a hours.Absence) bool { return !a.To.After(now) })
	}
	return r
}

// listPeople returns everyone whom a calendar can name.
func listPeople(view *store.State, members []store.Agent, spellings []store.NameSpelling) (people []hours.Person) {
	isMember := map[store.AgentHandle]bool{}
	for i := range members {
		isMember[members[i].Handle] = true
	}
	names := map[store.AgentID][]string{}
	for _, spelling := range spellings {
		names[spelling.Agent] = append(names[spelling.Agent], spelling.Name)
	}
	for agent := range view.Agents.AscendByID("") {
		if agent.Kind == store.Person || isMember[agent.Handle] {
			people = append(people, hours.Person{
				ID: string(agent.ID), Name: agent.Name, Email: agent.Email, Spellings: names[agent.ID], IsMember: isMember[agent.Handle],
			})
		}
	}
	return people
}

func describeOwner(agent store.Agent, people []hours.Person) hours.CalendarOwner {
	owner := hours.CalendarOwner{Name: agent.Name, Email: agent.Email}
	for _, person := range people {
		if !person.IsMember {
			owner.Colleagues = append(owner.Colleagues, person.Name)
		}
	}
	return owner
}
