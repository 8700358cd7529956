package deliver

import (
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rondohq/rondo/fsm"
)

// ClusterTime implements leaderloop.Clock.
func (d *fixture) ClusterTime() time.Time { return d.now() }

func TestFastClockDelaysNoDeliveryAfterTheHandover(t *testing.T) {
	for name, clock := range map[string]func() time.Time{"cluster time": nil, "an older release's own clock": time.Now} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				d := newFixture(t)
				letTimePass(time.Until(d.now()) + time.Hour) // from here, the local clock is an hour fast
				d.clockOffset = -time.Hour
				var status atomic.Int32
				status.Store(http.StatusInternalServerError)
				r := newReceiver(t, func(eventSummary) int { return int(status.Load()) })
				d.putWebhook("crm", r.URL)
				first := d.options(r)
				first.Now = clock
				stop := d.startSenderWith(first)
				d.openMany("failed", fsm.MaxDeliveries, 0)
				letTimePass(3 * reportInterval)
				stop()
				if d.Latest().Deliveries.Len() == 0 {
					t.Fatal("the first leader has stored no failed delivery")
				}
				for row := range d.Latest().Deliveries.All() {
					if wait := time.UnixMilli(row.DueMs).Sub(d.now()); clock == nil && wait > firstRetryDelay {
						t.Fatalf("a retry is due in %s, want at most %s", wait, firstRetryDelay)
					}
				}

				status.Store(http.StatusOK)
				d.startSender(r)
				d.openMany("later", 20, 0)
				letTimePass(30 * time.Second)
				d.wantBacklog(0, 0)
			})
		})
	}
}
