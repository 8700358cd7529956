package verify

import (
	"slices"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	features "github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestOracleWithTimeOff adds vacations, deputies and merges to the load of inboxes that are worked in another tool.
func TestOracleWithTimeOff(t *testing.T) {
	tier.Require(t, tier.CI)
	var last *randomWorkload
	var read store.RecordID
	seen := featureCounts{}
	runOracleWithExtraCommands(t, func(l *randomWorkload) []fsm.Command {
		if l != last {
			last, read = l, store.RecordID{}
		}
		for rec := range l.state.Records.From(read) {
			read = rec.ID.Next()
			seen[nameTimeOffCase(&rec)]++
		}
		if !l.state.Has(features.UnseenReplies) {
			return nil
		}
		return l.timeOffCommands()
	})
	for _, name := range []string{"reminder", "hand-over to a deputy", "return to the owner"} {
		t.Logf("%s: %d", name, seen[name])
		if seen[name] == 0 && *seeds >= 40 && *firstSeed == 0 { // other seeds can miss a rare case
			t.Errorf("the load reaches no %s", name)
		}
	}
}

func nameTimeOffCase(rec *store.Record) string {
	switch d := rec.Decision; {
	case rec.Event == store.ConversationReminded:
		return "reminder"
	case d == nil:
		return ""
	case rec.Event == store.ConversationReturned && d.Kind == store.DecidedDeputy:
		return "hand-over to a deputy"
	case rec.Event == store.MessageReceived && rec.NewRequest && d.Kind == store.DecidedOwner:
		return "return to the owner"
	default:
		return ""
	}
}

func (l *randomWorkload) timeOffCommands() []fsm.Command {
	switch roll := l.IntN(20); {
	case roll < 3:
		until := time.UnixMilli(l.nowMs + oneOf[int64](l, 1, 3, 9)*store.DayMs).UTC().Format(time.RFC3339)
		return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: "away", Until: until, Deputy: maybeValue(l, l.randomAgent())}}
	case roll < 7:
		return []fsm.Command{fsm.PutPresence{Agent: l.randomAgent(), Status: "available"}}
	case roll == 7 && l.state.Contacts.Len() > 0:
		contacts := slices.Collect(l.state.Contacts.All())
		return []fsm.Command{fsm.MergeContacts{Contact: oneOf(l, contacts...).ID, From: oneOf(l, contacts...).ID}}
	default:
		return l.unseenReplyCommands()
	}
}
