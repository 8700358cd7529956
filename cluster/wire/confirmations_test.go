package wire

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestResponsesAfterPauseConfirmNothing delays all heartbeats in flight, as a pause of the leader does.
func TestResponsesAfterPauseConfirmNothing(t *testing.T) {
	const limit = 300 * time.Millisecond
	for _, roundTrip := range []time.Duration{time.Millisecond, 300 * time.Millisecond, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			var c termConfirmations
			for range roundTripSamples {
				c.record(1, time.Now().Add(-roundTrip))
			}
			<-time.After(limit)
			if !c.isRecent(1, limit) {
				t.Errorf("round trip %s: distance alone ends the contact", roundTrip)
			}
			if c.isRecent(2, limit) {
				t.Errorf("round trip %s: an earlier term's heartbeat confirms a later one", roundTrip)
			}
			sentAt := time.Now()
			<-time.After(limit + roundTrip + time.Millisecond)
			for range maxHeartbeats {
				c.record(1, sentAt)
			}
			if c.isRecent(1, limit) {
				t.Errorf("round trip %s: a response that waited out a pause confirms the term", roundTrip)
			}
		})
	}
}
