package simulate

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// The model of people:
//
//   - Customers arrive, and agents come and go, when they really did.
//   - What an agent did (accept, reply, close) takes as long after the assignment as it really did, and
//     is done by the simulated assignee. Agents are equally fast, however busy they are.
//   - A customer's later message keeps its time, but never precedes the reply that it followed.
//   - A customer who really gave up does so at the same time, unless they have been assigned. Then
//     the conversation takes as long as the one before it.
//   - A customer who was really served can wait at least as long. Beyond that, patience is exponential.
//
// Invariant: while the router decides as it really did, every step happens at its real time.

// A Model holds the assumptions about people that the history does not settle.
type Model struct {
	// FixedClosing closes each conversation when it really closed, however late it was assigned.
	FixedClosing bool
	// WrapUpMs is how long a conversation keeps its slot after the work has ended.
	WrapUpMs int64
	// PatienceMs is the mean time that a customer waits. 0 fits it to the history, and NoPatienceLimit
	// lets everyone wait.
	PatienceMs int64
}

// NoPatienceLimit is the patience of customers who never give up.
const NoPatienceLimit = -1

// fittedBehavior are fitted to a history.
type fittedBehavior struct {
	acceptMs       int64 // median time to accept an offer
	acceptFitted   bool  // otherwise acceptMs is the default
	abandonAfterMs int64
	// absenceGapMs is the gap between calls from which a call log's agent counts as absent; otherwise 0.
	absenceGapMs int64
	// tickets is set for an event log, in which a case that nobody took was neither abandoned nor unhandled.
	tickets bool
}

const (
	defaultAcceptMs = 10 * secondMs
	// minAbandoned is the number of customers who must have given up before patience is fitted. A few
	// conversations that were closed in the queue are more likely spam.
	minAbandoned = 20
)

func fitBehavior(h *History) fittedBehavior {
	var accepts []int64
	var outcomes []*outcome
	for _, t := range h.tracks {
		outcomes = append(outcomes, &t.actual)
		for _, a := range t.offerResponses {
			if a.end == store.OfferEndAccepted {
				accepts = append(accepts, a.delayMs)
			}
		}
	}
	slices.Sort(accepts)
	b := fittedBehavior{acceptMs: defaultAcceptMs, acceptFitted: len(accepts) > 0, abandonAfterMs: fitPatience(outcomes)}
	if b.acceptFitted {
		b.acceptMs = max(percentile(accepts, 50), 1)
	}
	return b
}

// fitPatience returns the maximum-likelihood mean of exponential patience: all waiting, divided by the
// customers who gave up.
func fitPatience(outcomes []*outcome) int64 {
	var waitedMs, abandoned int64
	for _, o := range outcomes {
		if wait, assigned := o.waitMs(); assigned {
			waitedMs += wait
		} else if o.closedMs != 0 {
			waitedMs, abandoned = waitedMs+o.closedMs-o.arrivedMs, abandoned+1
		}
	}
	if abandoned < minAbandoned {
		return NoPatienceLimit
	}
	return max(waitedMs/abandoned, 1)
}

func sortedKeys[K cmp.Ordered, V any](m map[K]V) []K { return slices.Sorted(maps.Keys(m)) }

// A playerRegistry matches a run's conversations to tracks. It goes by id, because handles shift with a draft.
type playerRegistry struct {
	all      []*trackPlayer
	byID     map[store.ConversationID]*trackPlayer
	leads    map[store.ContactID][]*trackPlayer
	byHandle map[store.ConversationHandle]*trackPlayer
}

// A trackPlayer plays one track in one run.
type trackPlayer struct {
	run     *replay
	track   *conversationTrack
	handle  store.ConversationHandle // 0: not opened yet
	outcome outcome
	steps   []trackStep // those still to come
	tenure  assignmentHistory
	plan    int // counts the times that the next step was scheduled; only the latest is valid
	offers  int
	spare   *conversationTrack // lends its steps if this one was never handled
	seed    uint64

	decisions decisionIDs
}

func (r *replay) newPlayerRegistry() playerRegistry {
	c := playerRegistry{byID: map[store.ConversationID]*trackPlayer{}, leads: map[store.ContactID][]*trackPlayer{}, byHandle: map[store.ConversationHandle]*trackPlayer{}}
	handled := func(t *conversationTrack) bool {
		return t.actual.assignedMs != 0 && t.actual.closedMs != 0 && len(t.steps) > 0
	}
	var spare *conversationTrack
	if i := slices.IndexFunc(r.history.tracks, handled); i >= 0 {
		spare = r.history.tracks[i]
	}
	for i, t := range r.history.tracks {
		p := &trackPlayer{run: r, track: t, steps: t.steps, seed: uint64(i)}
		if handled(t) {
			spare = t
		} else if t.actual.arrivedMs > 0 && t.actual.assignedMs == 0 && len(t.steps) == 0 && !r.history.behavior.tickets {
			p.spare = spare
		}
		c.all = append(c.all, p)
		switch row, exists := r.State.Conversations.ByID(t.id); {
		case t.leadOf != "":
			c.leads[t.leadOf] = append(c.leads[t.leadOf], p)
		case t.opening != nil:
			c.byID[t.id] = p
			r.ScheduleAt(t.opening.atMs, t.opening.order, func() { t.opening.play(r) })
		case exists:
			c.byHandle[row.Handle], p.tenure.holder = p, r.State.Agents.IDOf(row.Assignment.Assignee)
			p.tenure.restart(r.NowMs)
			p.start(row.Handle)
			if offer, open := r.State.Offers.OpenOfferOfConversation(row.Handle); open {
				p.respondToOffer(offer.Handle)
			}
		}
	}
	return c
}

// playerOf returns the player of a record's conversation, or nil.
func (c playerRegistry) playerOf(s *store.State, rec *store.Record) *trackPlayer {
	p, known := c.byHandle[rec.Conversation]
	if known || rec.Conversation == 0 || rec.Previous != 0 {
		return p
	}
	p = c.byID[s.Conversations.IDOf(rec.Conversation)]
	if contact := s.Contacts.IDOf(rec.Contact); p == nil && len(c.leads[contact]) > 0 && rec.Routing.Lead {
		p, c.leads[contact] = c.leads[contact][0], c.leads[contact][1:]
	}
	if p == nil {
		return nil
	}
	if c.byHandle[rec.Conversation] = p; p.handle == 0 {
		p.start(rec.Conversation)
	} else {
		p.handle = rec.Conversation
	}
	return p
}

// start schedules what keeps its time, once the conversation exists.
func (p *trackPlayer) start(handle store.ConversationHandle) {
	r := p.run
	p.handle = handle
	for _, s := range p.track.early {
		r.ScheduleAt(s.atMs, s.order, func() {
			closedEarly := p.outcome.closedMs != 0 && p.outcome.closedMs != p.track.actual.closedMs
			if !closedEarly && (s.kind != stepClose || p.tenure.holder == "" || p.track.actual.assignedMs != 0 || len(p.track.steps) > 0) {
				p.perform(s)
			}
		})
	}
	for i, s := range p.track.steps {
		if s.kind == stepClose && r.model.FixedClosing {
			r.ScheduleAt(s.atMs, s.order, func() {
				if rest := p.track.steps[i:]; len(rest) <= len(p.steps) {
					p.steps = rest
					p.performNextStep()
				}
			})
		}
	}
	if wait, served := p.track.actual.waitMs(); served && r.model.PatienceMs > 0 {
		more := rand.New(rand.NewPCG(p.seed, 1)).ExpFloat64() * float64(r.model.PatienceMs)
		r.ScheduleAt(p.track.actual.arrivedMs+wait+1+int64(more), 0, func() {
			if p.outcome.assignedMs == 0 {
				p.steps = nil
				p.perform(trackStep{kind: stepClose, actor: system, command: closeCommand})
			}
		})
	}
	p.scheduleNextStep()
}

func (p *trackPlayer) observe(rec *store.Record) {
	r := p.run
	p.outcome.applyRecord(r.State, rec)
	if rec.Event == store.OfferMade {
		p.respondToOffer(rec.Offer)
	}
	if rec.Decision == nil {
		return
	}
	p.decisions.add(rec)
	was := p.tenure
	if !p.tenure.recordAssignee(r.State.Agents.IDOf(rec.Decision.Assignee), rec.TimeMs) {
		return
	}
	if len(p.steps) > 0 && len(p.steps) < len(p.track.steps) && was.firstMs != 0 && p.tenure.count > p.steps[0].after.count {
		p.tenure.lastMs = was.lastMs // work that has begun does not start again with another assignee
	}
	if p.spare != nil && p.outcome.assignedMs != 0 {
		p.copyHandlingFromOtherTrack()
	}
	p.scheduleNextStep()
}

// copyHandlingFromOtherTrack gives a conversation that nobody really handled the first reply and the closing of another.
func (p *trackPlayer) copyHandlingFromOtherTrack() {
	spare, r := p.spare, p.run
	p.spare = nil
	r.counts.borrowed++
	if i := slices.IndexFunc(spare.steps, func(s trackStep) bool { return s.kind == stepReply }); i >= 0 && spare.steps[i].atMs < spare.actual.closedMs {
		reply := trackStep{kind: stepReply, actor: system, byHolder: true, command: spare.steps[i].command}
		r.ScheduleAt(r.NowMs+spare.steps[i].atMs-spare.actual.assignedMs, 0, func() { p.perform(reply) })
	}
	r.ScheduleAt(r.NowMs+spare.actual.closedMs-spare.actual.assignedMs+r.model.WrapUpMs, 0, func() {
		p.perform(trackStep{kind: stepClose, actor: system, command: closeCommand})
	})
}

// scheduleNextStep plans the next step, replacing any earlier plan.
func (p *trackPlayer) scheduleNextStep() {
	p.plan++
	if len(p.steps) == 0 {
		return
	}
	r, s, plan := p.run, &p.steps[0], p.plan
	dueMs := s.atMs
	switch t := p.tenure; {
	case s.kind == stepClose && r.model.FixedClosing:
		return
	case !s.work, t.holder == "" && p.outcome.closedMs != 0 && p.isClosed():
	case t.holder == "":
		return // until it is assigned
	case s.after.count >= carriedOver:
	case t.count >= s.after.count:
		dueMs = t.lastMs + s.atMs - s.after.lastMs
	default: // it was really reassigned in between, perhaps because nobody replied
		dueMs = t.firstMs + s.atMs - s.after.firstMs
	}
	if s.work && s.kind == stepClose {
		dueMs += r.model.WrapUpMs
	}
	isReplaced := func() bool { return p.plan != plan || len(p.steps) == 0 }
	r.ScheduleUnless(dueMs, s.order, isReplaced, p.performNextStep)
}

func (p *trackPlayer) isClosed() bool {
	c, _ := p.run.State.Conversations.Get(p.handle)
	return c.Status == store.StatusClosed
}

// performNextStep performs the next step.
func (p *trackPlayer) performNextStep() {
	s := p.steps[0]
	if s.kind == stepClose && s.atMs != p.run.NowMs {
		p.run.counts.displaced++
	}
	p.steps = p.steps[1:]
	p.tenure.restart(p.run.NowMs)
	p.perform(s)
	p.scheduleNextStep()
}

func (p *trackPlayer) perform(s trackStep) {
	r := p.run
	c, _ := r.State.Conversations.Get(p.handle)
	actor := s.actor
	if s.byHolder && p.tenure.holder != "" {
		actor = agentActor(p.tenure.holder)
	}
	command := s.command(r, c)
	if message, ok := command.(fsm.AddMessage); ok && c.Status == store.StatusClosed {
		r.players.byID[message.MintedID] = p // after the reopen period, the track continues in the new conversation
	}
	switch {
	case s.kind == stepDecision:
		if command == nil || !r.tryApply(actor, command) {
			r.counts.dropped++
		}
	case command != nil:
		r.apply(actor, command)
	}
}

// respondToOffer responds to the conversation's nth offer as its nth real offer was answered. Further
// offers are accepted after the usual time.
func (p *trackPlayer) respondToOffer(handle store.OfferHandle) {
	r := p.run
	a := offerResponse{delayMs: r.history.behavior.acceptMs, end: store.OfferEndAccepted}
	if p.offers < len(p.track.offerResponses) {
		a = p.track.offerResponses[p.offers]
	}
	if p.offers++; p.offers <= len(p.track.offerResponses) {
		r.counts.answeredOffers++
	}
	assumed := p.offers > len(p.track.offerResponses)
	var response fsm.Command = fsm.AcceptOffer{Offer: handle}
	switch a.end {
	case store.OfferEndTimedOut:
		return
	case store.OfferEndDeclined:
		response = fsm.DeclineOffer{Offer: handle}
	case store.OfferOpen, store.OfferEndWithdrawn:
		a.delayMs, assumed = max(a.delayMs+1, r.history.behavior.acceptMs), true
	default:
	}
	if offer, _ := r.State.Offers.Get(handle); p.offers > len(p.track.offerResponses) && r.NowMs+a.delayMs >= min(offer.DueMs, r.history.ToMs) {
		r.counts.assumedOffers++ // the assumption decides the result although the offer is never accepted
	}
	hasEnded := func() bool {
		offer, ok := r.State.Offers.Get(handle)
		return !ok || offer.StatusAt(r.NowMs) != store.OfferOpen
	}
	r.ScheduleUnless(r.NowMs+a.delayMs, a.order, hasEnded, func() {
		if assumed {
			r.counts.assumedOffers++
		}
		offer, _ := r.State.Offers.Get(handle)
		r.apply(agentActor(r.State.Agents.IDOf(offer.Agent)), response)
	})
}
