package leaderloop_test

import (
	"errors"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/httpapi/leaderloop"
	"github.com/rondohq/rondo/httpapi/leaderloop/onenode"
)

func TestCursorWritesOnlyChanges(t *testing.T) {
	cluster, ctx := onenode.New(), t.Context()
	if err := cluster.Apply("system:test", fsm.PutInbox{ID: "sms", Name: "SMS"}, fsm.PutConnector{ID: "sms", Name: "SMS", Kind: "twilio", Inbox: "sms"}); err != nil {
		t.Fatal(err)
	}
	connector, _ := cluster.Latest().Connectors.ByID("sms")
	open := func() *leaderloop.Cursor { return leaderloop.OpenCursor(cluster, connector, "inbox") }
	cursor, deposed, before := open(), open(), cluster.Latest().Index
	err := errors.Join(
		cursor.Advance(ctx, "1"), cursor.Advance(ctx, "1"),
		cursor.RecordFailure(ctx, "connection", "no\nroute"), cursor.RecordFailure(ctx, "connection", "no\nroute"),
		cursor.Advance(ctx, "2"), open().Advance(ctx, "2"))
	if entries := cluster.Latest().Index - before; err != nil || entries != 3 {
		t.Errorf("3 changes wrote %d entries: %v", entries, err)
	}
	if err := deposed.Advance(ctx, "1"); !errors.Is(err, leaderloop.ErrCursorMoved) {
		t.Errorf("a stale cursor advanced: %v", err)
	}
	if got := open(); got.Position != "2" || got.Reason != "" {
		t.Errorf("the cursor is %+v", got.PollCursor)
	}
}
