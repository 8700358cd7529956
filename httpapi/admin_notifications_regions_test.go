package httpapi

import (
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

func TestEmailNamesALostRegion(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.killNode(2)
		r.locked(func() { r.nodes[0].Region, r.nodes[1].Region, r.nodes[2].Region = "eu", "us", "ap" })
		r.wantMails(afterDelay, "needs attention: Region ap does not respond|wait for it to return before you remove")
		wantTexts(r.t, r.mustSend("GET", "reports/problems", ""), "Region ap does not respond", `"kind":"lost_region","id":"ap"`)
		r.repairNodes()
		r.wantMails(afterRecovery, "Resolved: Region ap does not respond")
	})
}

// changeLeaders moves leadership between n1 and n2 at an interval.
func (r *outageRun) changeLeaders(every, during time.Duration) {
	for range during / every {
		r.locked(func() { r.leader = map[store.NodeID]store.NodeID{"n1": "n2", "n2": "n1"}[r.leader] })
		<-time.After(every)
	}
}

func TestFrequentElectionsSilenceNoEmail(t *testing.T) {
	for _, every := range []time.Duration{7 * time.Second, 19 * time.Second, 4 * time.Minute} {
		runOutage(t, func(r *outageRun) {
			r.network.down = map[store.NodeID]bool{"n3": true}
			r.startNode("n2")
			r.killNode(2)
			r.changeLeaders(every, 9*time.Minute)
			r.wantMails(0)
			r.changeLeaders(every, 4*time.Minute)
			r.wantMails(0, "n3 is unreachable")
			r.repairNodes()
			r.changeLeaders(every, 8*time.Minute)
			r.wantMails(0, "Resolved")
		})
	}
}

func TestRollingRestartWithNewLeadersSendsNothing(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.network.down = map[store.NodeID]bool{"n3": true}
		r.startNode("n2")
		for _, node := range []int{1, 2, 1} { // the second restart of n2 is long after its first
			r.killNode(node)
			r.changeLeaders(time.Minute, 7*time.Minute)
			r.repairNodes()
		}
		r.wantMails(afterDelay)
	})
}
