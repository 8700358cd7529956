package adminnotify

import (
	"testing"

	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A follower that went back to the older ledger would repeat a message if it became the leader.
func TestCopyKeepsALedgerThatArrivesDuringTheFetch(t *testing.T) {
	var saved []byte
	n := New(&rest.API{}, Options{Save: func(data []byte) error {
		saved = data
		return nil
	}})
	older := (&ledger{Outage: &Outage{Cause: "older"}}).encode()
	newer := (&ledger{Outage: &Outage{Cause: "newer"}}).encode()
	wantLedger := func(want []byte) {
		t.Helper()
		if got := n.exchangeLedger(nil); string(got) != string(want) || string(saved) != string(want) {
			t.Errorf("the ledger is %s and %s is saved, want %s", got, saved, want)
		}
	}

	n.copyLedger(func() ([]byte, error) { return older, nil })
	wantLedger(older)

	n.copyLedger(func() ([]byte, error) {
		n.exchangeLedger(newer)
		return older, nil
	})
	wantLedger(newer)
}
