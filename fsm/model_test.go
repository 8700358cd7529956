package fsm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
)

// model is the reference model: the assignment rules written with slices, names and full scans. It shares no
// code with the state machine, and keeps no indexes, handles or cached verdicts. For every entry it predicts
// the decisions, their order and their content. It does not cover limits, rates, office hours or rules.
// capacity_test.go checks the limits separately.
type model struct {
	nowMs int64
	seq   uint64
	steps int // left in this entry
	moved int // counts joins and turns, for least_recently_assigned rings

	agents        []*modelAgent
	teams         []*modelTeam
	inboxes       []*modelInbox
	contacts      []*modelContact
	conversations []*modelConversation // oldest first

	decisions            []string       // of this entry, as describeDecision renders them
	turns                []modelTurn    // of this entry
	eligibleAtPick       []*modelMember // for the latest pick; taking a conversation from the queue can end a drain limit
	notificationExpiries []int64        // when notifications expire
	waitTimers           []int64        // when those that fired were due; routingChecker.checkWaits judges these times
	exceededSteps        bool           // one contact's or owner's work exceeded an entry's steps, so the case is skipped
}

type modelAgent struct {
	id, name, status string
	creationOrder    int
	languages        []string
	skills           []string
}

type modelMember struct {
	agent       *modelAgent
	rank        string
	position    int
	draining    bool
	allowance   int
	refillMs    int64
	wasEligible bool // was eligible at some time
	missed      bool // missed a turn during the current absence
	lastTurn    int  // counts like model.moved; 0: none since the team first used a restriction
}

type modelSettings struct {
	strategy, order, assignTo, per, onReturn string
	fallback                                 []modelFallbackStep
	exclude                                  []string
	burst                                    int
	intervalMs, alertMs                      int64
}

type modelFallbackStep struct {
	to, agent, team string
	afterMs         int64
	number          int
}

// A modelCredit lets a member go first once.
type modelCredit struct {
	member    *modelMember
	seq       uint64
	expiresMs int64
	decision  string // "" if granted for returning
	ring      string // the ring in which a refund applies
	spent     bool
}

// A modelCursor is a cursor's position: after every member up to this rank.
type modelCursor struct {
	rank  string
	agent *modelAgent // nil: before the top
	slot  modelSlot   // within a weighted lap
}

type modelTeam struct {
	id, name string
	rules    modelSettings
	members  []*modelMember
	former   []modelFormerMember
	cursors  map[string]modelCursor // by inbox, if each has its own ring, and restriction
	credits  []*modelCredit
	episode  *modelQueueEpisode // set while the queue is not empty
	sortings int                // how often the remaining members were reordered

	restricted bool                             // a restricted conversation has used a turn
	balances   map[string]map[*modelAgent]int64 // by unrestricted ring
}

type modelQueueEpisode struct {
	sinceMs  int64
	unserved bool
}

type modelInbox struct {
	id, mode string
	team     *modelTeam
}

type modelContact struct {
	id      string
	address string
	owner   *modelAgent
}

type modelConversation struct {
	id        string
	inbox     *modelInbox
	contact   *modelContact
	direction string
	closed    bool
	closedMs  int64
	state     string // assigned, waiting, held, manual, outbound, "" (closed), or arriving
	team      *modelTeam
	assignee  *modelAgent
	sinceMs   int64
	queueSeq  uint64

	tags            []string
	language, skill string // required of the assignee
	cause           string
	individual      bool // assigned by a person
	chain           *modelTeam
	step            int
	stepMs          int64
	alertedMs       int64       // start of the hold that was last alerted
	takenFrom       *modelAgent // gets it only if no one else can

	skippedOwner *modelAgent // the owner for whom the assignee stands in
	writtenMs    int64       // of its opening, or of the latest message
}

func (c *modelConversation) restriction() string {
	var parts []string
	if c.language != "" {
		parts = append(parts, "language="+c.language)
	}
	if c.skill != "" {
		parts = append(parts, "skill="+c.skill)
	}
	return strings.Join(parts, ";")
}

func (c *modelConversation) isSuitedTo(a *modelAgent) bool {
	return (c.language == "" || slices.Contains(a.languages, c.language)) && (c.skill == "" || slices.Contains(a.skills, c.skill))
}

func (c *modelConversation) isExcludedFrom(t *modelTeam) bool {
	return slices.ContainsFunc(c.tags, func(tag string) bool { return slices.Contains(t.rules.exclude, tag) })
}

// A modelTurn records who was eligible for a turn and who was picked.
type modelTurn struct {
	ring     string // team and, where each has a ring of its own, inbox
	eligible []*modelMember
	picked   *modelMember
	even     bool // plain round robin, not decided by credit or load
}

func find[T any](list []*T, is func(*T) bool) *T {
	at := slices.IndexFunc(list, is)
	if at < 0 {
		return nil
	}
	return list[at]
}

func (d *model) agent(id string) *modelAgent {
	return find(d.agents, func(a *modelAgent) bool { return a.id == id })
}

func (d *model) team(id string) *modelTeam {
	return find(d.teams, func(t *modelTeam) bool { return t.id == id })
}

func (d *model) inbox(id string) *modelInbox {
	return find(d.inboxes, func(i *modelInbox) bool { return i.id == id })
}

func (d *model) conversation(id string) *modelConversation {
	return find(d.conversations, func(c *modelConversation) bool { return c.id == id })
}

func (t *modelTeam) member(a *modelAgent) *modelMember {
	return find(t.members, func(m *modelMember) bool { return m.agent == a })
}

// ring returns the members in the order of their turns, from the top.
func (t *modelTeam) ring() []*modelMember {
	list := slices.Clone(t.members)
	slices.SortFunc(list, func(a, b *modelMember) int {
		return cmp.Or(strings.Compare(a.rank, b.rank), cmp.Compare(a.agent.creationOrder, b.agent.creationOrder))
	})
	return list
}

func (t *modelTeam) ringName(c *modelConversation) string {
	return t.ringOf(c.inbox.id, c.restriction())
}

func (t *modelTeam) ringOf(inbox, restriction string) string {
	if t.rules.per == "inbox" {
		return inbox + "|" + restriction
	}
	return "|" + restriction
}

// wholeRing names the unrestricted ring, which least_recently_assigned sorts by waiting time.
const wholeRing = "|"

func (t *modelTeam) accepts(status string) bool {
	switch t.rules.assignTo {
	case "anyone":
		return true
	case "not_away":
		return status != "away"
	default:
		return status == "available"
	}
}

// skipReason returns the reason why a member is not eligible, or "".
func (t *modelTeam) skipReason(m *modelMember) string {
	switch {
	case !t.accepts(m.agent.status):
		return m.agent.status
	case m.draining && m.allowance == 0:
		return "drain_allowance"
	default:
		return ""
	}
}

func (t *modelTeam) hasDrainLimit() bool { return t.rules.burst > 0 }

func (t *modelTeam) skipReasonFor(c *modelConversation, m *modelMember) string {
	if !c.isSuitedTo(m.agent) { // this reason is permanent, so it takes precedence
		return "requirement"
	}
	if t.skipReason(m) == "" && m.agent == c.takenFrom &&
		slices.ContainsFunc(t.members, func(o *modelMember) bool { return o != m && c.isSuitedTo(o.agent) && t.skipReason(o) == "" }) {
		return "excluded"
	}
	return t.skipReason(m)
}

// membersInTurnOrder returns the members starting after the cursor, wrapping around.
func (t *modelTeam) membersInTurnOrder(ring string) []*modelMember {
	cursor, list := t.cursors[ring], t.ring()
	longest := t.rules.order == "least_recently_assigned"
	switch {
	case longest && ring == wholeRing:
		return list
	case longest:
		slices.SortFunc(list, func(a, b *modelMember) int { return cmp.Compare(a.agent.creationOrder, b.agent.creationOrder) })
	}
	var ahead, behind []*modelMember
	for _, m := range list {
		here := cursor.agent != nil && (m.rank < cursor.rank || m.rank == cursor.rank && m.agent.creationOrder <= cursor.agent.creationOrder)
		if longest {
			here = cursor.agent != nil && m.agent.creationOrder <= cursor.agent.creationOrder
		}
		if here {
			behind = append(behind, m)
		} else {
			ahead = append(ahead, m)
		}
	}
	return append(ahead, behind...)
}

// pick chooses the member for c: by a credit, or else by the team's strategy.
func (d *model) pick(t *modelTeam, c *modelConversation) (next *modelMember, by *modelCredit, passed []string) {
	ring := t.ringName(c)
	d.eligibleAtPick = slices.DeleteFunc(slices.Clone(t.members), func(m *modelMember) bool { return t.skipReasonFor(c, m) != "" })
	for _, credit := range t.credits {
		if !credit.spent && t.skipReasonFor(c, credit.member) == "" && credit.expiresMs >= d.nowMs && (credit.decision == "" || credit.ring == ring) {
			rival := func(m *modelMember) bool { return m != credit.member && t.skipReasonFor(c, m) == "" }
			if credit.decision == "" || slices.ContainsFunc(t.members, rival) {
				return credit.member, credit, nil
			}
		}
	}
	around := t.searchOrder(c)
	for _, m := range around {
		if t.skipReasonFor(c, m) == "" && (next == nil || t.rules.strategy == "least_open" && d.load(m) < d.load(next)) {
			next = m
		}
	}
	for _, m := range around {
		if m == next {
			break
		}
		reason := t.skipReasonFor(c, m)
		if reason == "" {
			reason = "busier"
		}
		passed = append(passed, m.agent.id+" "+reason)
	}
	return next, nil, passed
}

// searchOrder returns the members in the order in which a turn for c reaches them.
func (t *modelTeam) searchOrder(c *modelConversation) []*modelMember {
	ring := t.ringName(c)
	if t.lacksCursor(c) {
		return t.membersByLongestWait(c)
	}
	if t.rules.strategy == "weighted" && slices.ContainsFunc(t.members, func(m *modelMember) bool { return t.skipReasonFor(c, m) == "" }) {
		return t.membersInLapOrder(t.cursors[ring]) // there is no lap if no member is eligible
	}
	return t.membersInTurnOrder(ring)
}

func (d *model) load(m *modelMember) (open int) {
	for _, c := range d.conversations {
		if c.assignee == m.agent && !c.closed {
			open++
		}
	}
	return open
}

// queuedIn returns a team's queue, in order of arrival.
func (d *model) queuedIn(t *modelTeam) []*modelConversation {
	var list []*modelConversation
	for _, c := range d.conversations {
		if c.state == "waiting" && c.team == t {
			list = append(list, c)
		}
	}
	slices.SortFunc(list, func(a, b *modelConversation) int { return cmp.Compare(a.queueSeq, b.queueSeq) })
	return list
}

// A modelDecision is a decision with names in place of handles and enums.
type modelDecision struct {
	conversation, kind, trigger, before, assignee, cause, cursor, after string
	skipped                                                             []string
	turn, absent                                                        bool
	restriction, step, note                                             string
}

func (x modelDecision) String() string {
	return fmt.Sprintf("%s: %s on %s from %q to %q (%s) cursor %q to %q turn %v absent %v passed %s by %q step %s %s",
		x.conversation, x.kind, x.trigger, x.before, x.assignee, x.cause, x.cursor, x.after, x.turn, x.absent, strings.Join(x.skipped, ", "), x.restriction, x.step, x.note)
}

func nameOfAgent(a *modelAgent) string {
	if a == nil {
		return ""
	}
	return a.id
}

// setAssignment assigns or unassigns c, and records the decision.
func (d *model) setAssignment(c *modelConversation, state string, to *modelAgent, x modelDecision) {
	x.conversation, x.before, x.assignee = c.id, nameOfAgent(c.assignee), nameOfAgent(to)
	x.absent = to != nil && to.status != "available"
	if slices.Contains([]string{"owner", "claim", "manual", "unassign"}, x.kind) {
		c.skippedOwner = nil
	}
	if to != nil {
		c.takenFrom = nil
	} else if state == "held" {
		c.takenFrom = cmp.Or(c.assignee, c.takenFrom)
	}
	c.state, c.assignee, c.cause, c.individual = state, to, x.cause, false
	if state != "waiting" && x.cause != "excluded" {
		c.sinceMs = d.nowMs
	}
	d.decisions = append(d.decisions, x.String())
}

// routeToTeam routes c to a team, behind all conversations queued there.
func (d *model) routeToTeam(c *modelConversation, t *modelTeam, event string) {
	c.team, c.queueSeq, c.sinceMs = t, d.seq, d.nowMs
	d.routeWithinTeam(c, event)
}

// routeWithinTeam is routeToTeam for a conversation that keeps its queue position.
func (d *model) routeWithinTeam(c *modelConversation, event string) {
	t := c.team
	c.state, c.chain, c.step, c.stepMs = "arriving", t, 0, d.nowMs
	if c.isExcludedFrom(t) {
		d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: event, cause: "excluded"})
		return
	}
	if d.hasBacklog(t, event) {
		d.addToQueue(c, modelDecision{trigger: event, cause: "queue_ahead"})
		return
	}
	next, by, passed := d.pick(t, c)
	if next == nil {
		d.runFallback(c, modelDecision{trigger: event, skipped: passed})
		return
	}
	d.assignTurn(t, c, next, by, modelDecision{trigger: event, skipped: passed})
}

// hasBacklog reports whether a conversation that a member could take is still queued because the entry ran
// out of steps.
func (d *model) hasBacklog(t *modelTeam, trigger string) bool {
	if t.episode != nil && t.episode.unserved {
		d.serveQueue(t, trigger)
	}
	return t.episode != nil && t.episode.unserved
}

func (d *model) addToQueue(c *modelConversation, x modelDecision) {
	t := c.team
	if x.cause != "queue_ahead" {
		x.cause = t.unassignedCause(c)
	}
	x.kind, x.restriction = "waiting", c.restriction()
	x.cursor = nameOfAgent(t.cursors[t.ringName(c)].agent)
	x.after = x.cursor
	d.setAssignment(c, "waiting", nil, x)
	if t.episode == nil {
		t.episode = &modelQueueEpisode{sinceMs: d.nowMs}
	}
}

// serveQueue repeatedly assigns the oldest conversation that a member can take.
func (d *model) serveQueue(t *modelTeam, trigger string) {
	for t.episode != nil {
		var c *modelConversation
		for _, waiting := range d.queuedIn(t) {
			if next, _, _ := d.pick(t, waiting); next != nil {
				c = waiting
				break
			}
		}
		t.episode.unserved = c != nil && d.steps == 0
		if c == nil || t.episode.unserved {
			return
		}
		d.steps--
		next, by, passed := d.pick(t, c)
		toOwner := c.canGoToOwner()
		if t.extendAllowance(next, passed) {
			continue
		}
		d.removeFromQueue(c)
		if c.isExcludedFrom(t) {
			d.setAssignment(c, "manual", nil, modelDecision{kind: "waiting", trigger: trigger, cause: "excluded"})
			continue
		}
		if toOwner {
			d.setAssignment(c, "assigned", c.contact.owner, modelDecision{kind: "owner", trigger: trigger})
			continue
		}
		d.assignTurn(t, c, next, by, modelDecision{trigger: trigger, skipped: passed})
	}
}

func (c *modelConversation) canGoToOwner() bool {
	owner := c.contact.owner
	return c.team.isOwnerAvailable(owner) && owner != c.takenFrom && !c.isExcludedFrom(c.team) && owner.canServe(c)
}

// serveOwners gives each available owner their queued customers, oldest first.
func (d *model) serveOwners(trigger string) {
	queued := slices.DeleteFunc(slices.Clone(d.conversations), func(c *modelConversation) bool {
		return c.state != "waiting" || !c.canGoToOwner()
	})
	slices.SortStableFunc(queued, func(a, b *modelConversation) int {
		return cmp.Or(cmp.Compare(a.contact.owner.creationOrder, b.contact.owner.creationOrder), cmp.Compare(a.queueSeq, b.queueSeq))
	})
	for _, c := range queued {
		if d.steps == 0 || c.team.episode.unserved {
			d.exceededSteps = true
			return
		}
		d.steps--
		d.removeFromQueue(c)
		d.setAssignment(c, "assigned", c.contact.owner, modelDecision{kind: "owner", trigger: trigger})
	}
}

// assignTurn assigns c to next and uses a turn.
func (d *model) assignTurn(t *modelTeam, c *modelConversation, next *modelMember, by *modelCredit, x modelDecision) {
	ring := t.ringName(c)
	turn := modelTurn{ring: fmt.Sprint(t.id, " ", ring, " ", t.sortings), picked: next, even: by == nil && t.rules.strategy == "round_robin"}
	eligible := d.eligibleAtPick
	turn.eligible = eligible
	if d.turns = append(d.turns, turn); by == nil {
		d.markMissedTurns(t, c, next)
	}
	x.cursor = nameOfAgent(t.cursors[ring].agent)
	x.kind, x.after, x.turn, x.restriction = "rotation", next.agent.id, true, c.restriction()
	if t.rules.strategy == "least_open" {
		x.kind = "least_open"
	}
	if t.restricted = t.restricted || by == nil && c.restriction() != ""; by == nil && t.restricted {
		d.moved++
		next.lastTurn = d.moved
	}
	switch {
	case by == nil && t.lacksCursor(c):
		if d.turnByWait(t, c, next, eligible) {
			x.note, d.turns[len(d.turns)-1].even = "shared_ring", false
		}
	case by == nil:
		if t.rules.order == "least_recently_assigned" && ring == wholeRing {
			next.rank = d.lastRank()
		}
		t.cursors[ring] = modelCursor{next.rank, next.agent, t.slotOf(next, t.cursors[ring])}
	case by.decision == "":
		x.note, x.after = "returned", x.cursor
		t.credits = slices.DeleteFunc(t.credits, func(c *modelCredit) bool { return c == by })
	default:
		x.note, x.after, by.spent = "turn_refunded", x.cursor, true
	}
	d.setAssignment(c, "assigned", next.agent, x)
	if next.draining && x.note != "turn_refunded" {
		if next.allowance--; next.allowance == 0 {
			next.refillMs = d.nowMs + t.rules.intervalMs
		}
	}
}

// lastRank returns a rank after all others in a least_recently_assigned ring.
func (d *model) lastRank() string {
	d.moved++
	return fmt.Sprintf("%09d", d.moved)
}

// removeFromQueue removes c from its queue. Members who can take nothing that remains stop draining, and an
// empty queue ends the episode.
func (d *model) removeFromQueue(c *modelConversation) {
	if c.state != "waiting" {
		return
	}
	c.state = ""
	for _, m := range c.team.members {
		if !d.hasQueuedFor(c.team, m) {
			m.draining, m.allowance, m.refillMs = false, 0, 0
		}
	}
	if len(d.queuedIn(c.team)) == 0 {
		c.team.episode = nil
	}
}

func (d *model) hasQueuedFor(t *modelTeam, m *modelMember) bool {
	return slices.ContainsFunc(d.queuedIn(t), func(c *modelConversation) bool { return c.isSuitedTo(m.agent) })
}

func (t *modelTeam) endDraining() {
	for _, m := range t.members {
		m.draining, m.allowance, m.refillMs = false, 0, 0
	}
}

// beginEntry sets the time of a new entry and fires the due timers.
func (d *model) beginEntry(nowMs int64) {
	d.nowMs, d.steps = max(d.nowMs, nowMs), StepsPerEntry
	d.decisions, d.turns = nil, nil
	for d.steps > 0 {
		timers := d.timers()
		if len(timers) == 0 || timers[0].ms > d.nowMs {
			return
		}
		d.steps--
		d.seq++
		if held := timers[0].held; held != nil {
			held.alertedMs = held.sinceMs
			continue
		}
		if timers[0].kind == 65 {
			d.notificationExpiries = slices.Delete(d.notificationExpiries, 0, 1) // in the order of their times
			continue
		}
		if timers[0].kind == int(store.TimerWaitAlert) {
			d.waitTimers = d.waitTimers[1:]
			continue
		}
		t := d.teams[timers[0].team]
		if timers[0].kind == 30 {
			d.runDueFallbacks(t, "fallback.due")
			d.serveOwners("queue.resumed")
			continue
		}
		if timers[0].kind == int(store.TimerFormerMember) {
			t.former = slices.DeleteFunc(t.former, func(f modelFormerMember) bool { return f.modelMember == timers[0].member })
			continue
		}
		if credit := timers[0].credit; credit != nil {
			t.credits = slices.DeleteFunc(t.credits, func(c *modelCredit) bool { return c == credit })
			continue
		}
		d.refillDrainAllowances(timers[0].ms)
	}
}

// endEntry resumes the queues that an earlier entry could not finish.
func (d *model) endEntry() {
	for _, t := range d.teams {
		if t.episode != nil && t.episode.unserved && d.steps > 0 {
			t.episode.unserved = false
			d.seq++
			d.serveQueue(t, "queue.resumed")
		}
	}
}
