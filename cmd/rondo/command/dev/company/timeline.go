package company

import (
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const system = "system:dev"

func agentActor(id store.AgentID) string { return "agent:" + string(id) }

// now returns the virtual time, in the company's time zone.
func (c *company) now() time.Time { return time.UnixMilli(c.NowMs).In(c.end.Location()) }

// scheduleAfter schedules do.
func (c *company) scheduleAfter(delay time.Duration, do func()) {
	c.ScheduleAt(c.NowMs+delay.Milliseconds(), 0, do)
}
