package desksync

import (
	"errors"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestAccountIsReopenedOnlyForItsKey checks that an account keeps its request timers unless reopening can help.
func TestAccountIsReopenedOnlyForItsKey(t *testing.T) {
	t.Parallel()
	var keyErr error
	s := New(Options{DecryptSecret: func(store.Connector, string) (string, error) { return "tok", keyErr }})
	twilio := store.Connector{Handle: 1, Kind: "twilio", Revision: 1, Settings: []store.Attribute{{Name: "account", Value: "AC1"}, {Name: "numbers", Value: "+15550100"}}}
	s.accountFor(twilio).scheduleFetch(fetchInterval)
	if s.accountFor(twilio).isFetchDue() {
		t.Error("a provider that is not a help desk is polled again at once")
	}

	twilio.Revision, keyErr = 2, errors.New("no key")
	if s.accountFor(twilio).isFetchDue() {
		t.Error("the provider is polled without its secret")
	}
	keyErr = nil
	if !s.accountFor(twilio).isFetchDue() {
		t.Error("the provider is not polled after the key has arrived")
	}
}
