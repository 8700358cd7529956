package cluster

import (
	"context"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rondohq/rondo/fsm"
)

// A new leader has four things to do, each of which takes a round trip: probe the voters' logs, read
// their clocks, commit BeginTerm and commit the waiting writes. This file makes them take one in all.

// firstEntryPollInterval is how often a new leader looks for BeginTerm in its log.
const firstEntryPollInterval = time.Millisecond

// firstAppendDelayDivisor is the part of a round trip for which a term's first request waits for more entries.
const firstAppendDelayDivisor = 5

// recentVoterClocks returns the clocks of the voters that have just been polled, as they are before an election.
func (i *leaderTerm) recentVoterClocks() clockReading {
	polls, quorum := i.peers.lastVoterPolls()
	reading := clockReading{
		stateMs:    i.replica.machine.Latest().NowMs,
		estimateMs: i.replica.machine.nowMs(),
		clocksMs:   []int64{i.clocks.wall().UnixMilli()},
		quorum:     quorum,
	}
	for _, poll := range polls {
		if age := time.Since(poll.receivedAt); age < statsTimeout {
			reading.clocksMs = append(reading.clocksMs, poll.clockMs+age.Milliseconds())
		}
	}
	return reading
}

// acceptWritesEarly accepts writes as soon as BeginTerm is in the log, unless stop has been called. Log order puts
// them after it, and after everything that earlier leaders acknowledged. Whatever reads the leader's state
// without a fence still waits until the leader is ready.
//
// Invariant: c is not behind latestLoggedTime, so the timestamps of writes never decrease.
func (i *leaderTerm) acceptWritesEarly(ctx context.Context, term uint64, c clusterClock) (stop func()) {
	ctx, cancel := context.WithTimeout(ctx, i.peers.farthestVoterRTT())
	var watching sync.WaitGroup
	watching.Go(func() {
		for ; ctx.Err() == nil; sleep(ctx, firstEntryPollInterval) {
			if i.logEndsWithCommandOf(term) {
				i.leaderState.acceptWrites(term, c)
				i.leader.notifyChange() // wake the batcher
				return
			}
		}
	})
	return func() {
		cancel()
		watching.Wait()
	}
}

// mayAcceptWritesEarly reports whether that saves time, and no entry that is still unapplied could change how a
// write is admitted. A node that has caught up once is in no new cluster. Without space,
// admission looks for idempotency keys in the state.
func (i *leaderTerm) mayAcceptWritesEarly(term uint64) bool {
	return i.peers.farthestVoterRTT() > 0 && i.proposer.knowsTime.Load() && i.space.admitsAllItems() &&
		i.replica.machine.Latest().ClusterID == i.clusterID() && !i.logEndsWithCommandOf(term)
}

// latestLoggedTime returns the latest timestamp of any entry, applied or not. It gives up if many are unapplied.
func (i *leaderTerm) latestLoggedTime() (ms int64, known bool) {
	state, last := i.replica.machine.Latest(), i.replica.raft.LastIndex()
	if last > state.Index+remoteWindow {
		return 0, false
	}
	ms = state.NowMs
	for index := state.Index + 1; index <= last; index++ {
		var stored raft.Log
		if i.logs.GetLog(index, &stored) != nil {
			return 0, false
		}
		if stored.Type != raft.LogCommand {
			continue
		}
		entry, err := fsm.DecodeEntry(stored.Data)
		if err != nil {
			return 0, false
		}
		ms = max(ms, entry.TimeMs)
	}
	return ms, true
}

func (i *leaderTerm) logEndsWithCommandOf(term uint64) bool {
	var last raft.Log
	err := i.logs.GetLog(i.replica.raft.LastIndex(), &last)
	return err == nil && last.Term == term && last.Type == raft.LogCommand
}

// extendFirstAppend waits briefly for the first entries of a term, and adds them to a new leader's first request to a
// distant node. Raft sends at most its no-op, and nothing else until the response arrives.
//
// Invariant: the transport checks afterwards that the term has not ended, so all entries are from one log.
// Raft reads from the request which entries were sent.
func (f *raftRPCFilter) extendFirstAppend(id raft.ServerID, request *raft.AppendEntriesRequest) {
	peers := f.peers()
	if peers == nil || !isFirstAppendOfTerm(request) {
		return
	}
	rtt := peers.rtts.confirmedRTT(string(id))
	if rtt < remoteRTT {
		return
	}
	sleepUntilWoken(context.Background(), rtt/firstAppendDelayDivisor, f.done)
	last := min(f.history.raft().LastIndex(), request.PrevLogEntry+maxAppendEntries)
	for index := request.PrevLogEntry + uint64(len(request.Entries)) + 1; index <= last; index++ {
		entry := new(raft.Log)
		if f.history.GetLog(index, entry) != nil {
			return
		}
		request.Entries = append(request.Entries, entry)
	}
}

// isFirstAppendOfTerm is false for heartbeats, which name no previous entry.
func isFirstAppendOfTerm(request *raft.AppendEntriesRequest) bool {
	followsEarlierTerm := request.PrevLogEntry > 0 && request.PrevLogTerm < request.Term
	return followsEarlierTerm && (len(request.Entries) == 0 || request.Entries[0].Term == request.Term)
}
