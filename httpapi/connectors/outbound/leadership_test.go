package outbound

import (
	"testing"
	"time"
)

// runAsFormerLeader runs the rounds that are due, and ends the term while they wait for contact.
func (f *fixture) runAsFormerLeader() []recordedRequest {
	f.SetContact(false)
	requests := make(chan []recordedRequest)
	go func() { requests <- f.runAfter(0) }()
	for {
		select {
		case got := <-requests:
			return got
		case <-time.After(time.Millisecond):
			f.Depose()
		}
	}
}

func TestFormerLeaderSendsNoMessage(t *testing.T) {
	t.Parallel()
	notifier := newSlackFixture(t)
	notifier.receiveMessage("c1", "Kim", nil)
	for name, f := range map[string]*fixture{"notification": notifier, "reply": newChannelFixture(t, "twilio", "+15550100", "+15550111")} {
		if got := f.runAsFormerLeader(); len(got) > 0 {
			t.Errorf("%s: a former leader has sent %v", name, got)
		}
		f.wantItems()
		f.SetContact(true)
		if len(f.runAfter(0)) == 0 {
			t.Errorf("%s: the message is lost", name)
		}
	}
}
