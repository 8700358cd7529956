package simulate

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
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
	Backup       *store.State // an older state of the same cluster to start from; nil: rebuild it
	FromMs, ToMs int64
	// MaxRecords limits the events in the period; 0: no limit.
	MaxRecords int
	Translate  RevisionTranslator
}

// A historyReader turns records into a History.
type historyReader struct {
	*History

	now      *store.State
	order    int // of the current record
	open     map[store.ConversationHandle]*trackInProgress
	contacts map[store.ContactHandle]bool // that the period mentions
	asked    map[store.RunHandle]int64    // when a webhook was due
	absences map[store.AgentHandle]int64  // when the agent's presence ends
	group    []store.Record               // the records of one command or timer

	effects map[store.RecordID]bool // written by a redistribution, in the name of its actor

	presences map[store.AgentHandle]*fsm.PutPresence  // each agent's latest in the period
	deputies  map[store.AgentHandle]store.AgentHandle // of the absences that began before the period
}

// trackInProgress is a track that is being read.
type trackInProgress struct {
	*conversationTrack
	formSeq uint64 // of the command that opened it as a form's lead

	tenure  assignmentHistory
	offerMs int64 // when its open offer was made
}

// ReadHistory reads a period of a cluster's history.
func ReadHistory(src HistorySource, progress ProgressFunc) (*History, error) {
	s := src.State
	h := &History{Current: s, FromMs: src.FromMs, ToMs: min(src.ToMs, s.NowMs), origin: StartHistory, calls: map[webhookCall][]webhookResponse{},
		responses: map[store.AgentID][]int64{}}
	first, err := h.findFirstRecord(src, progress.Subrange(0, 0.3))
	if err != nil {
		return nil, err
	}
	r := &historyReader{History: h, now: s, open: map[store.ConversationHandle]*trackInProgress{}, contacts: map[store.ContactHandle]bool{},
		asked: map[store.RunHandle]int64{}, absences: map[store.AgentHandle]int64{},
		presences: map[store.AgentHandle]*fsm.PutPresence{}, deputies: map[store.AgentHandle]store.AgentHandle{}, effects: map[store.RecordID]bool{}}
	if err := r.read(first, src.MaxRecords, progress.Subrange(0.3, 0.8)); err != nil {
		return nil, err
	}
	if err := h.checkEnoughConversations(); err != nil {
		return nil, err
	}
	h.behavior = fitBehavior(h)
	if src.Backup != nil {
		h.start = disableSideEffects(src.Backup.Clone())
		return h, nil
	}
	h.start, err = rewindState(s, first, r, src.Translate, progress.Subrange(0.8, 1))
	return h, err
}

// findFirstRecord returns the first record to replay, and narrows the period to the history that exists.
func (h *History) findFirstRecord(src HistorySource, progress ProgressFunc) (first store.Record, err error) {
	var from store.RecordID
	s := src.State
	if b := src.Backup; b != nil {
		switch {
		case b.ClusterID != s.ClusterID:
			return first, errorf("start", "other_cluster", "the two backups are from different clusters; use two backups of one cluster")
		case b.Index >= s.Index:
			return first, errorf("start", "order", "the backup to start from is not the older one; swap the two")
		case s.Deleted.Last.Index > b.Index:
			return first, errorf("start", "too_little_history", "retention has deleted events that follow the older backup; start from a later backup")
		}
		h.origin, h.FromMs, from = StartBackup, max(h.FromMs, b.NowMs), store.RecordID{Index: b.Index + 1}
	} else if from, err = findLeastBusyStart(s, h.FromMs, progress); err != nil {
		return first, err
	}
	for rec := range s.Records.From(from) {
		if rec.Number != 0 { // older events lack the inputs of routing
			h.FromMs = max(h.FromMs, rec.TimeMs)
			return rec, nil
		}
	}
	return first, tooFewConversationsError(0)
}

func (r *historyReader) read(first store.Record, limit int, progress ProgressFunc) error {
	n := 0
	for rec := range r.now.Records.From(first.ID) {
		if rec.TimeMs > r.ToMs {
			break
		}
		if n++; limit > 0 && n > limit {
			return errorf("since", "too_much_history", "the period has more than %d events, which is the limit on a node; choose a shorter period, "+
				"or run rondo simulate --backup on a snapshot", limit)
		}
		if n%recordsPerProgress == 0 {
			if err := progress(float64(rec.TimeMs-first.TimeMs) / float64(r.ToMs-first.TimeMs+1)); err != nil {
				return err
			}
		}
		if len(r.group) > 0 && (rec.Seq != r.group[0].Seq || rec.ID.Index != r.group[0].ID.Index) {
			r.readGroup()
		}
		r.group = append(r.group, rec)
	}
	r.readGroup()
	for _, c := range r.open {
		if c.offerMs != 0 {
			c.offerResponses = append(c.offerResponses, offerResponse{delayMs: r.ToMs - c.offerMs})
		}
	}
	return nil
}

// readGroup reads the records of one command or timer.
func (r *historyReader) readGroup() {
	configured := false
	for i := range r.group {
		rec := &r.group[i]
		r.order++
		if n := len(r.ticks); !isFromRequest(rec) && (n == 0 || r.ticks[n-1] != rec.TimeMs) {
			r.ticks = append(r.ticks, rec.TimeMs)
		}
		if rec.Contact != 0 {
			r.contacts[rec.Contact] = true
		}
		r.readWebhook(rec)
		switch {
		case rec.Conversation != 0:
			r.readConversation(rec)
		case rec.Event == store.PresenceChanged:
			r.readPresence(rec)
		case r.effects[rec.ID]:
		case isFromRequest(rec) && !configured: // later changes in the group are consequences
			if play := r.generalInput(rec, i == 0); play != nil {
				r.inputs, configured = append(r.inputs, globalInput{rec.TimeMs, r.order, play}), true
			}
		}
	}
	r.group = r.group[:0]
}

// isFromRequest reports whether a request wrote the record. What timers and rules do is output.
func isFromRequest(rec *store.Record) bool {
	return rec.Actor != timer && !strings.HasPrefix(rec.Actor, "rule:")
}

func (r *historyReader) readConversation(rec *store.Record) {
	c := r.open[rec.Conversation]
	if c == nil {
		c = r.newTrack(rec)
	}
	if isFromRequest(rec) && !r.effects[rec.ID] && rec.Seq != c.formSeq {
		for _, s := range r.stepsOf(rec) {
			s.atMs, s.order, s.actor, s.after = rec.TimeMs, r.order, rec.Actor, c.tenure
			s.byHolder = c.tenure.holder != "" && rec.Actor == agentActor(c.tenure.holder)
			s.work = c.tenure.holder != "" && (s.work || s.byHolder) && s.kind != stepMessage
			if !c.addStep(s) {
				c.tenure.restart(rec.TimeMs)
			}
		}
	}
	switch end, ends := offerEnds[rec.Event]; {
	case rec.Event == store.OfferMade:
		c.offerMs = rec.TimeMs
	case ends:
		c.offerResponses = append(c.offerResponses, offerResponse{rec.TimeMs - cmp.Or(c.offerMs, r.group[0].TimeMs), r.order, end})
		c.offerMs = 0
		if agent := r.now.Agents.IDOf(rec.Agent); end == store.OfferEndAccepted || end == store.OfferEndDeclined {
			r.responses[agent] = append(r.responses[agent], rec.TimeMs)
		}
	}
	if rec.Decision != nil {
		r.readDeputy(rec)
		c.tenure.recordAssignee(r.now.Agents.IDOf(rec.Decision.Assignee), rec.TimeMs)
	}
	c.actual.applyRecord(r.now, rec)
}

var offerEnds = map[store.EventType]store.OfferStatus{
	store.OfferAccepted: store.OfferEndAccepted, store.OfferDeclined: store.OfferEndDeclined,
	store.OfferTimedOut: store.OfferEndTimedOut, store.OfferWithdrawn: store.OfferEndWithdrawn,
}

// newTrack begins the track of a conversation at its first record in the period.
func (r *historyReader) newTrack(rec *store.Record) *trackInProgress {
	row, _ := r.now.ConversationIncludingDeleted(rec.Conversation)
	c := &trackInProgress{conversationTrack: &conversationTrack{id: row.ID, erased: store.IsErased(&r.now.Contacts, rec.Contact)}}
	if c.id == "" {
		c.id = store.ConversationID("deleted-" + rec.ID.String())
	}
	r.open[rec.Conversation], r.tracks = c, append(r.tracks, c.conversationTrack)
	switch {
	case rec.Previous != 0:
		c.tenure.holder = r.now.Agents.IDOf(assigneeAt(r.now, rec.Previous, rec, row))
		c.tenure.restart(rec.TimeMs) // so that its next step keeps its time
		c.tenure.count = carriedOver
	case rec.Decision != nil && rec.Decision.Trigger == store.FormSubmitted: // playing the form opens it again
		c.leadOf, c.formSeq = r.now.Contacts.IDOf(rec.Contact), rec.Seq
	case isFromRequest(rec):
		c.opening = &globalInput{rec.TimeMs, r.order, openingInput(r.now, *rec, row, c.id)}
	default:
		c.leadOf = r.now.Contacts.IDOf(rec.Contact)
	}
	return c
}

// carriedOver is the tenure count of a conversation that was open before the start. No run reaches it.
const carriedOver = 1 << 20

// assigneeAt returns a conversation's assignee after the record at p. next is the record that follows.
func assigneeAt(s *store.State, p store.RecordPosition, next *store.Record, row store.Conversation) store.AgentHandle {
	for rec, ok := s.Records.At(p); ok; rec, ok = s.Records.At(rec.Previous) {
		if rec.Decision != nil {
			return rec.Decision.Assignee
		}
	}
	if next.Decision != nil { // retention has deleted the decision
		return next.Decision.PreviousAssignee
	}
	return row.Assignment.Assignee
}

// readPresence makes an input of a presence change. Heartbeats have no record, so a lease is played
// as the changes that it caused.
func (r *historyReader) readPresence(rec *store.Record) {
	agent, untilMs := r.now.Agents.IDOf(rec.Agent), r.absences[rec.Agent]
	r.absences[rec.Agent] = rec.UntilMs
	put := fsm.PutPresence{Agent: agent, Status: rec.Status.String(), Reason: rec.Reason, Until: formatTime(rec.UntilMs)}
	derived := rec.Reason == fsm.ReasonShift || rec.Actor == timer && rec.PlannedBy == "" && untilMs != 0 && untilMs <= rec.TimeMs
	r.presences[rec.Agent] = &put
	if today, _ := r.now.Agents.Get(rec.Agent); today.Presence.Deputy != 0 {
		if latest, _ := r.now.Records.At(today.LatestPresence); latest.ID == rec.ID {
			put.Deputy = r.now.Agents.IDOf(today.Presence.Deputy)
		}
	}
	paused := rec.PausesAgent()
	r.inputs = append(r.inputs, globalInput{rec.TimeMs, r.order, func(run *replay) {
		if !paused || pausesAgent(run.State, agent) {
			run.setPresence(put, derived || paused)
		}
	}})
}

// readDeputy completes an absence with its deputy. Only the decisions that went to a deputy name them.
func (r *historyReader) readDeputy(rec *store.Record) {
	d := rec.Decision
	if d.Kind != store.DecidedDeputy || len(d.Skipped) == 0 {
		return
	}
	absent := d.Skipped[0].Agent
	put, deputy := r.presences[absent], r.now.Agents.IDOf(d.Assignee)
	if put == nil {
		r.deputies[absent] = cmp.Or(r.deputies[absent], d.Assignee)
		return
	}
	if put.Status != rotation.StatusAvailable.String() {
		put.Deputy = cmp.Or(put.Deputy, deputy)
	}
	// The first decision may have gone to the deputy's deputy, so each later one corrects the absence.
	r.inputs = append(r.inputs, globalInput{rec.TimeMs - 1, r.order, func(run *replay) {
		agent, _ := run.State.Agents.ByID(put.Agent)
		if named, ok := run.State.Agents.ByID(deputy); ok && agent.Handle != 0 && agent.Presence.Status != rotation.StatusAvailable {
			agent.Presence.Deputy = named.Handle
			run.State.Agents.Put(agent)
		}
	}})
}

// readWebhook keeps the results of rules' webhook steps, because a simulation never calls out.
func (r *historyReader) readWebhook(rec *store.Record) {
	switch rec.Event {
	case store.WebhookDue:
		r.asked[rec.Run] = rec.TimeMs
	case store.WebhookAnswered:
		a := webhookResponse{delayMs: rec.TimeMs - cmp.Or(r.asked[rec.Run], rec.TimeMs), order: r.order, ok: rec.Outcome == "answered", silent: rec.Actor == timer}
		if slices.ContainsFunc(r.group, func(other store.Record) bool { return other.Event == store.ContactChanged }) {
			a.fields = contactAt(r.now, rec.Contact, rec.Seq).Fields
		}
		call := webhookCall{r.now.Rules.IDOf(rec.Rule), r.now.Contacts.IDOf(rec.Contact)}
		r.calls[call] = append(r.calls[call], a)
	default:
	}
}

func agentActor(id store.AgentID) string { return "agent:" + string(id) }

// formatTime formats a time for a command, or returns "" for 0.
func formatTime(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}
