package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
)

// A ProgressFunc is called regularly during long work, with the share that is done, from 0 to 1. It may
// block to save CPU. An error cancels the work.
type ProgressFunc func(done float64) error

// Subrange returns the progress function of the work from one share of p to another.
func (p ProgressFunc) Subrange(from, to float64) ProgressFunc {
	return func(done float64) error {
		if p == nil {
			return nil
		}
		return p(from + (to-from)*min(max(done, 0), 1))
	}
}

// recordsPerProgress is the number of records between two calls of a ProgressFunc.
const recordsPerProgress = 1024

// A HistorySource selects a period of a cluster's history.
type HistorySource struct {
	State        *store.State // private to the caller, because it is cloned
	Backup       *store.State // an older state of the same cluster to start from; nil: use a starting point
	FromMs, ToMs int64
	// MaxRecords limits the events in the period; 0: no limit.
	MaxRecords int
	Translate  RevisionTranslator
}

// A historyReader turns records into a History.
type historyReader struct {
	*History

	now      *store.State
	order    int // of the current group
	open     map[store.ConversationHandle]*trackInProgress
	contacts map[store.ContactHandle]bool         // that the period mentions
	asked    map[store.RunHandle]*webhookResponse // to each run's latest call
	group    []store.Record                       // the records of one command, timer or step of a job

	namesRequests    bool   // a record without a command is no request
	inferring        bool   // the current group's request must be inferred
	accountsRevision uint64 // of the account settings in force
	previousEntryMs  int64

	accountStandIns  map[store.AccountHandle]*accountStandIn
	accountDecisions map[string][]accountDecision // by the contact's domain

	// Only for inference.
	absences  map[store.AgentHandle]int64             // when the agent's presence ends
	effects   map[store.RecordID]bool                 // written by a redistribution, in the name of its actor
	presences map[store.AgentHandle]*fsm.PutPresence  // each agent's latest in the period
	deputies  map[store.AgentHandle]store.AgentHandle // of the absences that began before the period
}

func newHistoryReader(src HistorySource) *historyReader {
	s := src.State
	h := &History{Current: s, FromMs: src.FromMs, ToMs: min(src.ToMs, s.NowMs), origin: StartHistory, calls: map[webhookCall][]*webhookResponse{},
		responses: map[store.AgentID][]int64{}, pauses: map[store.AgentID][]int64{}, expiries: map[store.AgentID][]int64{},
		contactStandIns: map[store.ContactHandle]*contactStandIn{},
		clock:           timeline.Recording{Elections: map[int64]bool{}, Batches: map[int]timeline.Batch{}, Deferring: map[int]bool{}}}
	return &historyReader{History: h, now: s, open: map[store.ConversationHandle]*trackInProgress{}, contacts: map[store.ContactHandle]bool{},
		asked: map[store.RunHandle]*webhookResponse{}, absences: map[store.AgentHandle]int64{}, accountsRevision: s.Settings.Accounts.Revision,
		accountStandIns: map[store.AccountHandle]*accountStandIn{}, accountDecisions: map[string][]accountDecision{},
		presences: map[store.AgentHandle]*fsm.PutPresence{}, deputies: map[store.AgentHandle]store.AgentHandle{}, effects: map[store.RecordID]bool{}}
}

// ReadHistory reads a period of a cluster's history.
func ReadHistory(src HistorySource, progress ProgressFunc) (*History, error) {
	r := newHistoryReader(src)
	point, from, err := r.chooseStart(src, progress.Subrange(0, 0.3))
	if err != nil {
		return nil, err
	}
	first, found := firstNumberedRecord(r.now, from)
	if !found {
		return nil, tooFewConversationsError(0)
	}
	r.FromMs = max(r.FromMs, first.TimeMs)
	r.addDeletedAccounts(first.TimeMs)
	if err := r.readEarlierAccountDomains(first.ID, progress.Subrange(0.3, 0.35)); err != nil {
		return nil, err
	}
	if err := r.read(first, src.MaxRecords, progress.Subrange(0.35, 0.8)); err != nil {
		return nil, err
	}
	if err := r.checkEnoughConversations(); err != nil {
		return nil, err
	}
	r.behavior = fitBehavior(r.History)
	switch {
	case r.rebuilt:
		r.start, err = rewindState(r.now, first, r, src.Translate, progress.Subrange(0.8, 1))
	case src.Backup == nil:
		err = r.completeStart(point, progress.Subrange(0.8, 0.9))
		if err == nil {
			err = r.putStandIns(point.Index, progress.Subrange(0.9, 1))
		}
		if err == nil {
			updateAwaitedOwners(r.start)
		}
	}
	return r.History, err
}

// chooseStart returns where the replay begins. It sets r.start, unless that has to be rebuilt.
func (r *historyReader) chooseStart(src HistorySource, progress ProgressFunc) (point store.StartingPoint, from store.RecordID, err error) {
	if b := src.Backup; b != nil {
		if err := checkBackup(b, r.now); err != nil {
			return point, from, err
		}
		r.start, r.origin, r.namesRequests = disableSideEffects(b.Clone()), StartBackup, len(b.StartingPoints) > 0
		r.start.Settings.Outgoing, from.Index = store.OutgoingState{}, b.Index+1
	} else if p, found := findStartingPoint(r.now, r.FromMs, r.ToMs, src.MaxRecords); found {
		if r.start, err = loadStartingPoint(r.now, p); err != nil {
			return point, from, err
		}
		point, r.namesRequests, from.Index = p, true, p.Index+1
	} else {
		r.rebuilt = true
		from, err = findLeastBusyStart(r.now, r.FromMs, progress)
		return point, from, err
	}
	r.accountsRevision = r.start.Settings.Accounts.Revision
	for _, rec := range pendingWebhookCalls(r.start) {
		r.readWebhook(&rec)
	}
	return point, from, nil
}

func checkBackup(b, now *store.State) error {
	switch {
	case b.ClusterID != now.ClusterID:
		return errorf("start", "other_cluster", "the two backups are from different clusters; use two backups of one cluster")
	case b.Index >= now.Index:
		return errorf("start", "order", "the backup to start from is not the older one; swap the two")
	case now.Deleted.Last.Index > b.Index:
		return errorf("start", "too_little_history", "retention has deleted events that follow the older backup; start from a later backup")
	default:
		return nil
	}
}

// firstNumberedRecord skips the events of the first releases, which lack the inputs of routing.
func firstNumberedRecord(s *store.State, from store.RecordID) (store.Record, bool) {
	for rec := range s.Records.From(from) {
		if rec.Number != 0 {
			return rec, true
		}
	}
	return store.Record{}, false
}

func (r *historyReader) read(first store.Record, limit int, progress ProgressFunc) error {
	var entry []store.Record
	read, counted := 0, 0
	for rec := range r.now.Records.From(first.ID) {
		if rec.TimeMs > r.ToMs {
			break
		}
		if rec.TimeMs >= r.FromMs {
			counted++
		}
		if limit > 0 && counted > limit {
			return errorf("since", "too_much_history", "the period has more than %d events, which is the limit on a node; choose a shorter period, "+
				"or run rondo simulate --backup on a snapshot", limit)
		}
		if read++; read%recordsPerProgress == 0 {
			if err := progress(float64(rec.TimeMs-first.TimeMs) / float64(r.ToMs-first.TimeMs+1)); err != nil {
				return err
			}
		}
		if len(entry) > 0 && rec.ID.Index != entry[0].ID.Index {
			if err := r.readEntry(entry); err != nil {
				return err
			}
			entry = entry[:0]
		}
		if rec.Event == store.RuleIsPublished && mayBeScoped(r.now, rec.Rule, rec.Version) {
			r.publishedScopedRule = true
		}
		entry = append(entry, rec)
	}
	err := r.readEntry(entry)
	for _, c := range r.open {
		if c.offerMs != 0 {
			c.offerResponses = append(c.offerResponses, offerResponse{delayMs: r.ToMs - c.offerMs})
		}
	}
	r.deleted += len(r.contactStandIns)
	r.completeAccountStandIns()
	return err
}

// readEntry reads the records of one entry. Nothing may keep them, because the slice is reused.
func (r *historyReader) readEntry(records []store.Record) error {
	if len(records) == 0 {
		return nil
	}
	isRequest := func(rec store.Record) bool { return rec.Command != 0 }
	batch := timeline.Batch{Index: records[0].ID.Index, HasTimers: !isRequest(records[0])}
	shared := slices.ContainsFunc(records[1:], isRequest)
	r.readAccountSettings(&records[0])
	r.readTick(records)
	r.readLeaseExpiries(records)
	r.previousEntryMs = records[0].TimeMs
	for len(records) > 0 {
		r.order++
		r.group = records[:lengthUntil(records, func(rec store.Record) bool { return rec.Seq != records[0].Seq })]
		command, err := fsm.RecordedCommand(&records[0])
		if err != nil {
			return fmt.Errorf("read the request of record %s: %w", records[0].ID, err)
		}
		r.namesRequests = r.namesRequests || command != nil
		if r.inferring = !r.namesRequests; r.inferring && isFromRequest(&records[0]) {
			r.inferred++
		}
		if command != nil && shared {
			r.clock.Batches[r.order] = batch
		}
		if details := records[0].Replay; details != nil && details.DefersServing {
			r.clock.Deferring[r.order] = true
		}
		if read := requestReaders[fsm.Kind(records[0].Command).Name()]; read != nil {
			read(r, request{command, records[:lengthUntil(records, isRequest)]})
		}
		r.readGroup()
		records = records[len(r.group):]
	}
	return nil
}

// lengthUntil returns the index of the first record after records[0] that matches, or their number.
func lengthUntil(records []store.Record, matches func(store.Record) bool) int {
	if i := slices.IndexFunc(records[1:], matches); i >= 0 {
		return 1 + i
	}
	return len(records)
}

// readTick notes an entry in which timers fired. They fire before its commands.
func (r *historyReader) readTick(entry []store.Record) {
	ms := entry[0].TimeMs
	elected := slices.ContainsFunc(entry, func(rec store.Record) bool { return rec.Event == store.TermBegun })
	if elected {
		r.clock.Elections[ms] = true
	}
	if elected || entry[0].Command == 0 && (r.namesRequests || !isFromRequest(&entry[0])) {
		r.clock.Ticks = append(r.clock.Ticks, ms)
	}
}

// readGroup reads what the records of the current group say about people and outcomes.
func (r *historyReader) readGroup() {
	configured := false
	for i := range r.group {
		rec := &r.group[i]
		for _, contact := range []store.ContactHandle{rec.Contact, rec.MergedContact} {
			if contact != 0 {
				r.contacts[contact] = true
			}
		}
		r.readStandIns(rec)
		if r.readWebhook(rec); r.inferring {
			r.inferRequest(rec, i == 0, &configured)
		} else if r.rebuilt {
			r.inferEarlierPresence(rec)
		} else if rec.Event == store.PresenceChanged && rec.PlannedBy == store.CalendarPrincipal {
			r.readLeaveStart(rec)
		}
		switch agent := r.now.Agents.IDOf(rec.Agent); {
		case rec.Conversation != 0:
			r.readConversation(rec)
		case rec.Event == store.OutgoingResumed && rec.Command == 0: // a job writes the request's only record
			r.inputs = append(r.inputs, globalInput{rec.TimeMs, r.order, func(run *replay) { run.tryApply(system, fsm.ResumeOutgoing{}) }})
		case rec.PausesAgent():
			r.pauses[agent] = append(r.pauses[agent], rec.TimeMs)
		}
	}
}

// isFromRequest reports whether a request wrote the record. What timers and rules do is output.
func isFromRequest(rec *store.Record) bool {
	return rec.Actor != timer && !strings.HasPrefix(rec.Actor, "rule:")
}

func agentActor(id store.AgentID) string { return "agent:" + string(id) }

// formatTime formats a time for a command, or returns "" for 0.
func formatTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
