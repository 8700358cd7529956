package httpapi

import (
	"testing"
	"time"
)

func TestLapseOfQuorumContactRestartsNoAlertTimer(t *testing.T) {
	runOutage(t, func(r *outageRun) {
		r.killNode(2)
		r.wantMails(9 * time.Minute)
		r.SetContact(false)
		r.wantMails(3 * time.Minute)
		r.SetContact(true)
		r.wantMails(20*time.Second, "n3 is unreachable")
	})
}
