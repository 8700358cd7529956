package main

import (
	"runtime"
	"testing"

	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/scripts/tier"
)

// closedConversationBytes is the memory budget of a closed conversation, including its records, its indexes and its share
// of a contact. It does not depend on the machine. A large state needs slightly less per conversation.
const closedConversationBytes = 640

// reportIndexBytes is that conversation's budget in the report index.
const reportIndexBytes = 290

func TestMemoryOfAConversation(t *testing.T) {
	tier.Require(t, tier.All)
	const conversations = 50_000
	before := liveHeapBytes()
	f, err := newStateWithConversations(t.Context(), conversations, conversations/500)
	if err == nil {
		err = f.expireIdempotencyKeys()
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := (liveHeapBytes() - before) / conversations; got > closedConversationBytes || got < closedConversationBytes*9/10 {
		t.Errorf("%d bytes a conversation, the limit is %d", got, closedConversationBytes)
	} else {
		t.Logf("%d bytes a conversation", got)
	}
	before = liveHeapBytes()
	ledger := new(report.EventLedger)
	ledger.TurnReport(f.state, report.Period{}) // reads the whole history
	if got := (liveHeapBytes() - before) / conversations; got > reportIndexBytes || got < reportIndexBytes*9/10 {
		t.Errorf("%d bytes a conversation in the report index, the limit is %d", got, reportIndexBytes)
	} else {
		t.Logf("%d bytes a conversation in the report index", got)
	}
	runtime.KeepAlive(ledger)
	runtime.KeepAlive(f)
}
