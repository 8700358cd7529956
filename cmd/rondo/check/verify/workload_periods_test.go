package verify

import (
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/store"
)

// addPeriods gives a team quotas, even totals and wrap-up time. The last two zones change to and from
// daylight saving time at midnight.
func (l *randomWorkload) addPeriods(t *fsm.PutTeam) {
	if t.TimeZone = oneOf(l, "", "Europe/Berlin", "Asia/Kathmandu", "America/Havana", "America/Santiago"); t.TimeZone != "" {
		zone, err := hours.LoadZone(t.TimeZone)
		if err != nil {
			l.t.Fatal(err)
		}
		t.Offsets = hours.ZoneOffsets(zone, l.nowMs)
	}
	period := func() string { return oneOf(l, "day", "day", "week", "month") }
	if l.IntN(2) == 0 {
		t.Rate = &fsm.RateSettings{Limit: oneOf[uint32](l, 0, 2, 5), Period: period(), Agents: map[store.AgentID]uint32{l.randomAgent(): *l.randomLimit(4)}}
	}
	if r := t.Rotation; l.IntN(2) == 0 {
		r.Strategy, r.Period, r.MaxCatchUp = "fewest_given", period(), oneOf(l, nil, l.randomLimit(3))
		r.CountManual, r.CountOwned = maybeValue(l, new(false)), maybeValue(l, new(false))
	}
	t.WrapUpSeconds = oneOf[uint32](l, 0, 5, 40)
}

// periodCommands corrects turns, ends wrap-up times and sometimes moves the clock to about the end of
// a team's period.
func (l *randomWorkload) periodCommands() []fsm.Command {
	if team, ok := l.state.Teams.ByID(l.randomTeam()); ok && l.IntN(60) == 0 {
		_, untilMs := team.Zone.PeriodBounds(oneOf(l, store.PeriodDay, store.PeriodDay, store.PeriodWeek, store.PeriodMonth), l.nowMs)
		l.nowMs = max(l.nowMs, untilMs-oneOf[int64](l, 0, 1, 5000))
	}
	if l.IntN(10) > 0 {
		return nil
	}
	credit := fsm.CreditTurns{Team: l.randomTeam(), Agent: l.randomAgent(), Turns: l.randomLimit(3)}
	return []fsm.Command{oneOf[fsm.Command](l, credit, credit, fsm.SkipTurn{Team: l.randomTeam(), Agent: l.randomAgent(), Turns: l.randomLimit(3)},
		fsm.CancelCredits{Team: l.randomTeam(), Agent: l.randomAgent()}, fsm.UnskipTurn{Team: l.randomTeam(), Agent: l.randomAgent()}, fsm.EndWrapUp{Agent: l.randomAgent()})}
}
