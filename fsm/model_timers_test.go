package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A modelTimer is due at a time; kinds and then the older team and agent first.
type modelTimer struct {
	ms   int64
	kind int
	team int
	of   *modelMember

	credit *modelCredit
	held   *modelConversation
}

func (d *model) timers() []modelTimer {
	var list []modelTimer
	for i, t := range d.teams {
		for _, m := range t.members {
			if m.refillMs > 0 {
				list = append(list, modelTimer{m.refillMs, 1, i, m, nil, nil})
			}
		}
		if t.episode != nil && t.episode.alertMs > 0 {
			list = append(list, modelTimer{t.episode.alertMs, 2, i, nil, nil, nil})
		}
		if c, ms := d.nextDueFallback(t); c != nil {
			list = append(list, modelTimer{ms, 30, i, nil, nil, nil})
		}
		for _, f := range t.former {
			list = append(list, modelTimer{f.leftMs + 31*24*3600*1000, int(store.TimerFormerMember), i, f.modelMember, nil, nil})
		}
		for _, c := range t.credits {
			list = append(list, modelTimer{c.expiresMs, 31, i, c.member, c, nil})
		}
	}
	for _, c := range d.conversations {
		if c.state == "held" && !c.closed && c.toldMs != c.sinceMs {
			list = append(list, modelTimer{c.sinceMs + store.DefaultHeldAlertSeconds*1000, 60, 0, nil, nil, c})
		}
	}
	for _, ms := range d.notificationExpiries {
		list = append(list, modelTimer{ms, 65, 0, nil, nil, nil})
	}
	slices.SortStableFunc(list, func(a, b modelTimer) int {
		return cmp.Or(cmp.Compare(a.ms, b.ms), cmp.Compare(a.kind, b.kind), cmp.Compare(a.team, b.team),
			cmp.Compare(creationOrder(a.of), creationOrder(b.of)))
	}) // stable: of two credits the older one
	return list
}

func creationOrder(m *modelMember) int {
	if m == nil {
		return 0
	}
	return m.agent.born
}

func (d *model) refillDrainAllowance(t *modelTeam, m *modelMember) {
	m.allowance, m.refillMs = 1, 0
	if t.skipReason(m) == "" {
		d.serveQueue(t, "allowance.due")
	}
}

// refillColleague fires another agent's drain timer of the current instant, if there is one.
func (d *model) refillColleague(agent *modelAgent) bool {
	for _, timer := range d.timers() {
		if timer.kind == 1 && timer.ms == d.instantMs && timer.of.agent != agent {
			d.refillDrainAllowance(d.teams[timer.team], timer.of)
			return true
		}
	}
	return false
}
