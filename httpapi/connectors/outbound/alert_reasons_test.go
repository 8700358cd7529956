package outbound

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestAlertGivesItsReasons(t *testing.T) {
	for _, name := range store.WaitReasonNames {
		if texts := alertReasons[name]; texts.en == "" || texts.de == "" {
			t.Errorf("add the reason %s to alertReasons", name)
		}
	}
	alert := notification{rec: &store.Record{WaitReasons: 1<<store.WaitQueued | 1<<store.WaitAssigneeAbsent, Unstaffed: true}}
	alert.Kind = store.NoticeWaiting
	const want = "Conversations are waiting – in the queue, assignee is absent, nobody is available"
	if got := translations["en"].formatAlert(store.NewState(), store.Connector{}, alert).text; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
