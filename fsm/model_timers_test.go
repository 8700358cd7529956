package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A dumbTimer is due at a time; kinds and then the older team and agent first.
type dumbTimer struct {
	ms   int64
	kind int
	team int
	of   *dumbMember

	credit *dumbCredit
	held   *dumbConversation
}

func (d *dumb) timers() []dumbTimer {
	var list []dumbTimer
	for i, t := range d.teams {
		for _, m := range t.members {
			if m.refillMs > 0 {
				list = append(list, dumbTimer{m.refillMs, 1, i, m, nil, nil})
			}
		}
		if t.episode != nil && t.episode.alertMs > 0 {
			list = append(list, dumbTimer{t.episode.alertMs, 2, i, nil, nil, nil})
		}
		if c, ms := d.dueIn(t); c != nil {
			list = append(list, dumbTimer{ms, 30, i, nil, nil, nil})
		}
		for _, f := range t.former {
			list = append(list, dumbTimer{f.leftMs + 31*24*3600*1000, int(store.TimerFormerMember), i, f.dumbMember, nil, nil})
		}
		for _, c := range t.credits {
			list = append(list, dumbTimer{c.expiresMs, 31, i, c.member, c, nil})
		}
	}
	for _, c := range d.conversations {
		if c.state == "held" && !c.closed && c.toldMs != c.sinceMs {
			list = append(list, dumbTimer{c.sinceMs + store.DefaultHeldAlertSeconds*1000, 60, 0, nil, nil, c})
		}
	}
	for _, ms := range d.weeds {
		list = append(list, dumbTimer{ms, 65, 0, nil, nil, nil})
	}
	slices.SortStableFunc(list, func(a, b dumbTimer) int {
		return cmp.Or(cmp.Compare(a.ms, b.ms), cmp.Compare(a.kind, b.kind), cmp.Compare(a.team, b.team),
			cmp.Compare(bornOf(a.of), bornOf(b.of)))
	}) // stable: of two credits the older one
	return list
}

func bornOf(m *dumbMember) int {
	if m == nil {
		return 0
	}
	return m.agent.born
}

func (d *dumb) refill(t *dumbTeam, m *dumbMember) {
	m.allowance, m.refillMs = 1, 0
	if t.objection(m) == "" {
		d.serve(t, "allowance.due")
	}
}

// refillColleague fires another agent's drain timer of the current instant, if there is one.
func (d *dumb) refillColleague(agent *dumbAgent) bool {
	for _, timer := range d.timers() {
		if timer.kind == 1 && timer.ms == d.instantMs && timer.of.agent != agent {
			d.refill(d.teams[timer.team], timer.of)
			return true
		}
	}
	return false
}
