package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
)

const (
	// perEntry is the number of conversations opened per log entry. Every tenth also creates a
	// contact, which must fit in the same entry.
	perEntry = 200

	// contactShare is the number of conversations per contact.
	contactShare = 10

	progressInterval = 30 * time.Second

	// oneDay is slightly shorter than the lifetime of an idempotency key, so that none expires.
	oneDay = (store.KeyLifetimeMs - 3600_000) * time.Millisecond
)

// A stateBuilder applies entries directly to a state, without a log or a cluster.
type stateBuilder struct {
	state *store.State
	nowMs int64
	next  int    // number of the next idempotency key
	level uint32 // 0: the highest
}

func (f *stateBuilder) featureLevel() uint32 { return cmp.Or(f.level, store.MaxFeatureLevel) }

// newStateWithConversations returns a state with n assigned conversations, all opened within the last day. All but
// the last open ones are closed. Opening uses a client's idempotency key, and closing does not.
func newStateWithConversations(ctx context.Context, n, open int) (*stateBuilder, error) {
	f := &stateBuilder{state: store.NewState(), nowMs: time.Now().Add(-oneDay).UnixMilli()}
	if err := f.createTeam(20); err != nil {
		return nil, err
	}
	step := oneDay.Milliseconds() / int64(n/perEntry+1)
	lastProgress := time.Now()
	for opened, closed := 0, 0; opened < n; {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if time.Since(lastProgress) > progressInterval {
			lastProgress = time.Now()
			fmt.Fprintf(os.Stderr, "%d of %d conversations created\n", opened, n)
		}
		var commands []fsm.Command
		for range min(perEntry, n-opened) {
			if opened%contactShare == 0 {
				i := opened / contactShare
				commands = append(commands, fsm.PutContact{ID: contactID(opened), Name: fmt.Sprint("Ann Example ", i), Addresses: []string{fmt.Sprintf("+1555%08d", i)}})
			}
			commands = append(commands, openCommand(opened, contactID(opened)))
			opened++
		}
		f.nowMs += step
		if err := f.apply(commands...); err != nil {
			return nil, err
		}
		commands = nil
		for ; closed < opened-open; closed++ {
			commands = append(commands, fsm.CloseConversation{Conversation: conversationID(closed)})
		}
		if err := f.apply(commands...); err != nil {
			return nil, err
		}
	}
	if have := f.state.Conversations.Len(); have != n {
		return nil, fmt.Errorf("%d conversations were opened, want %d", have, n)
	}
	return f, nil
}

// newStateWithYearOfData returns a state with n conversations over the last year, each assigned by rotation,
// answered and closed. It has the newest release's feature level, so that this release can open it.
func newStateWithYearOfData(ctx context.Context, n int) (*stateBuilder, error) {
	const year = 365 * 24 * time.Hour
	f := &stateBuilder{state: store.NewState(), nowMs: time.Now().Add(-year).UnixMilli()}
	f.level = uint32(released.Newest().FeatureLevel)
	if err := f.createTeam(20); err != nil {
		return nil, err
	}
	step := year.Milliseconds() / int64(n/perEntry+1)
	for opened := 0; opened < n; opened += perEntry {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		var opens, responses, closes []fsm.Command
		for i := opened; i < opened+perEntry; i++ {
			if i%contactShare == 0 {
				opens = append(opens, fsm.PutContact{ID: contactID(i), Name: "Ann Example", Addresses: []string{fmt.Sprintf("+1555%08d", i)}})
			}
			open := openCommand(i, contactID(i)).(fsm.OpenConversation)
			opens = append(opens, open)
			reply := fsm.AddMessage{Conversation: open.ID, ID: fmt.Sprint("m", i), Direction: store.Outbound.String(), MintedID: open.ID + "-next"}
			responses = append(responses, reply)
			closes = append(closes, fsm.CloseConversation{Conversation: open.ID})
		}
		for _, commands := range [][]fsm.Command{opens, responses, closes} {
			if err := f.apply(commands...); err != nil {
				return nil, err
			}
			f.nowMs += step / 3
		}
	}
	return f, nil
}

func contactID(conversation int) store.ContactID {
	return store.ContactID(fmt.Sprint("contact-", conversation/contactShare))
}

// conversationID returns an id for conversation i, with the length of a generated id.
func conversationID(i int) store.ConversationID {
	return store.ConversationID(fmt.Sprintf("01KAM8Q4TZ5R0W9%011d", i))
}

func openCommand(i int, contact store.ContactID) fsm.Command {
	return fsm.OpenConversation{ID: conversationID(i), Inbox: "bench", Contact: contact}
}

func (f *stateBuilder) createTeam(agents int) error {
	term := fsm.BeginTerm{Node: "scale", Term: 1, Semantics: f.featureLevel(), Collation: collation.Version, ClusterID: "scale"}
	if err := f.apply(term); err != nil {
		return err
	}
	team := fsm.PutTeam{ID: "bench", Name: "Bench"}
	for i := range agents {
		id := store.AgentID(fmt.Sprintf("bench-%02d", i))
		team.Members = append(team.Members, fsm.TeamMember{Agent: id})
		err := f.apply(
			fsm.PutAgent{ID: id, Name: string(id), SortKey: cbor.ByteString(collation.Key(string(id))), Collation: collation.Version},
			fsm.PutPresence{Agent: id, Status: "available"},
		)
		if err != nil {
			return err
		}
	}
	return f.apply(team, fsm.PutInbox{ID: "bench", Name: "Bench", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "bench"}})
}

// apply applies one entry. A rejection is an error, because it would falsify the results.
func (f *stateBuilder) apply(commands ...fsm.Command) error {
	items := make([]fsm.Item, 0, len(commands))
	for _, c := range commands {
		key := store.IdempotencyKey{Source: store.KeyClient, Scope: "system:bench", Text: fmt.Sprintf("scale-%012d", f.next)}
		if _, closes := c.(fsm.CloseConversation); closes {
			key = store.IdempotencyKey{Source: store.KeyGenerated, Text: key.Text}
		}
		it := fsm.NewItem(c, "system:bench", "", key)
		it.NotAfterMs = f.nowMs + store.GeneratedKeyLifetimeMs
		items = append(items, it)
		f.next++
	}
	entry := fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: f.featureLevel(), TimeMs: f.nowMs, Items: items}
	outcomes, err := fsm.Apply(f.state, f.state.Index+1, entry)
	if err != nil {
		return err
	}
	for i, o := range outcomes {
		if o.Rejection != nil {
			return fmt.Errorf("%s was rejected: %s", items[i].Kind.Name(), o.Rejection.Detail)
		}
	}
	return nil
}

// expireIdempotencyKeys advances time by a day, ticking until the idempotency keys have expired.
func (f *stateBuilder) expireIdempotencyKeys() error {
	f.nowMs += store.KeyLifetimeMs + 1
	for f.state.Keys.Len() > 0 {
		before := f.state.Keys.Len()
		if err := f.apply(); err != nil {
			return err
		}
		if f.state.Keys.Len() >= before {
			return fmt.Errorf("%d idempotency keys did not expire after a day", before)
		}
	}
	return nil
}

// liveHeapBytes returns the bytes in use after a full garbage collection.
func liveHeapBytes() int64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}
