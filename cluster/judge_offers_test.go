package cluster

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// courtingFloors are how many of each all stories together must have seen, for one
// change of leader.
var courtingFloors = map[string]float64{
	"offers accepted": 0.03, "offers declined": 0.03, "offers that timed out": 0.03, "offers withdrawn": 0.005, "laps": 0.01,
	"answers that came too late": 0.01, "answers of somebody else": 0.004, "escalations": 0.03, "offers behind a pause": 0.005,
}

// A courtship judges the offers of a courting. Who is asked, until when, and who was,
// it knows from the records and the commands, and never from rows or timers.
type courtship struct {
	*judged
	teams map[store.TeamHandle]*courtTeam
	names map[store.AgentHandle]string // principals
	talks map[store.ConversationHandle]*courtTalk
	asks  map[store.OfferHandle]*courtOffer
	open  map[store.AgentHandle]store.OfferHandle
	entry uint64 // how many entries have passed
}

// A courtTeam is a team as its newest command has put it.
type courtTeam struct {
	fsm.PutTeam
	changed uint64 // the number of the entry
}

type courtOffer struct {
	conversation store.ConversationHandle
	agent        store.AgentHandle
	dueMs        int64
	end          store.Event
	endedMs      int64
}

// A courtTalk is a conversation of theirs.
type courtTalk struct {
	team     store.TeamHandle
	holder   store.AgentHandle
	offer    store.OfferHandle          // the open one
	asked    map[store.AgentHandle]bool // in this lap
	before   map[store.AgentHandle]bool // or maybe in this one: what falls due in one entry has an order of its own
	touched  uint64                     // the number of the entry that told of it last
	waitMs   int64                      // since when it waits; 0: it does not
	pauseMs  int64                      // how long it does until all may be asked again; 0: nobody was
	taken    store.AgentHandle          // she has accepted, and it was not given to her yet
	between  bool                       // its offer has ended, and nothing has come of it yet
	closed   bool
	priority uint8
	openedMs int64 // 0: somebody else has decided since, or it was passed on
	seq      uint64
	courtTimes
}

func newCourtship(j *judged, s *store.State) *courtship {
	k := &courtship{judged: j, teams: map[store.TeamHandle]*courtTeam{}, names: map[store.AgentHandle]string{}, talks: map[store.ConversationHandle]*courtTalk{},
		asks: map[store.OfferHandle]*courtOffer{}, open: map[store.AgentHandle]store.OfferHandle{}}
	for i := range courtingTeams {
		if team, ok := s.Teams.ByID(courtingTeam(i)); ok {
			k.teams[team.Handle] = &courtTeam{}
		}
	}
	for i := range courtingAgents {
		if agent, ok := s.Agents.ByID(courted(i)); ok {
			k.names[agent.Handle] = principalOf(agent.ID)
		}
	}
	return k
}

// courtship: an offer ends once, only who was asked has accepted it, nobody is
// asked twice in a lap, and no escalation comes too early, twice or never.
func (j *judged) courtship(log replayedLog) {
	k, next := newCourtship(j, log.state), 0
	records := log.records
	for _, at := range log.entries {
		k.entry++
		steps := 0 // of rules that ran in a loop
		for len(records) > 0 && records[0].ID.Index <= at.index {
			rec := records[0]
			if rec.Event == store.RuleRan && rec.Outcome == fsm.OutcomeTooManySteps {
				steps += fsm.MaxStepsOfRun
			}
			for ; next < len(log.items) && log.items[next].Seq <= rec.Seq; next++ {
				k.put(log.items[next], log.state)
			}
			k.step(rec)
			records = records[1:]
		}
		k.pass(at, steps >= fsm.StepsPerEntry)
	}
	k.answers(log)
	k.end(log.state)
}

// put notes the settings of now.
func (k *courtship) put(it carriedOut, s *store.State) {
	c, puts := it.command.(fsm.PutTeam)
	if !puts || it.Replayed || it.Rejection != nil {
		return
	}
	row, _ := s.Teams.ByID(c.ID)
	if team := k.teams[row.Handle]; team != nil {
		*team = courtTeam{c, k.entry}
	}
}

func (k *courtship) step(rec store.Record) {
	talk := k.talks[rec.Conversation]
	if talk == nil {
		if k.teams[rec.Team] == nil || rec.Conversation == 0 {
			return
		}
		talk = &courtTalk{openedMs: rec.TimeMs, seq: rec.Seq, asked: map[store.AgentHandle]bool{}, before: map[store.AgentHandle]bool{}, team: rec.Team}
		talk.teamMs = rec.TimeMs
		k.talks[rec.Conversation] = talk
	}
	if rec.Team != talk.team {
		talk.team, talk.teamMs, talk.openedMs = rec.Team, rec.TimeMs, 0
		clear(talk.asked)
	}
	switch rec.Event {
	case store.OfferMade:
		k.made(rec, talk)
	case store.OfferAccepted, store.OfferDeclined, store.OfferTimedOut, store.OfferWithdrawn:
		k.ended(rec, talk)
	case store.ConversationIsClosed:
		talk.closed, talk.openedMs, talk.waitMs, talk.between = true, 0, 0, false
		clear(talk.asked)
	case store.ConversationPrioritized:
		talk.priority = rec.Priority
	case store.ConversationRequeued, store.ConversationTransferred, store.ConversationReopened, store.ConversationUnassigned, store.DecisionUndone:
		if rec.Decision == nil { // what brings an offer is told before it
			talk.holder, talk.openedMs, talk.waitMs, talk.between, talk.closed = 0, 0, 0, true, false
			clear(talk.asked)
		}
	}
	if rec.Event == store.ConversationEscalated {
		k.escalated(rec, talk)
	}
	if d := rec.Decision; d != nil && rec.Event != store.OfferMade {
		k.decided(rec, talk)
	}
	talk.touched = k.entry
	talk.heed(rec, k.names[talk.holder])
}

// made judges an offer.
func (k *courtship) made(rec store.Record, talk *courtTalk) {
	k.counts["offers"]++
	team := k.teams[rec.Team]
	if talk.offer != 0 {
		k.accuse("record %s offers conversation %d, of which offer %d is open", rec.ID, rec.Conversation, talk.offer)
	}
	if other := k.open[rec.Agent]; other != 0 {
		k.accuse("record %s asks agent %d, who is asked by offer %d", rec.ID, rec.Agent, other)
	}
	if talk.holder != 0 {
		k.accuse("record %s offers conversation %d, which agent %d has", rec.ID, rec.Conversation, talk.holder)
	}
	if talk.waitMs != 0 && talk.pauseMs != 0 && rec.TimeMs >= talk.waitMs+talk.pauseMs {
		k.counts["offers behind a pause"]++
		clear(talk.asked)
	}
	if talk.asked[rec.Agent] {
		k.accuse("record %s asks agent %d a second time in a lap of conversation %d", rec.ID, rec.Agent, rec.Conversation)
	}
	if team == nil || team.Rotation.OfferSeconds == nil {
		k.accuse("record %s offers in team %d, which does not", rec.ID, rec.Team)
		return
	}
	k.overtaken(rec, talk)
	k.asks[rec.Offer] = &courtOffer{conversation: rec.Conversation, agent: rec.Agent, dueMs: rec.TimeMs + int64(*team.Rotation.OfferSeconds)*1000}
	k.open[rec.Agent], talk.offer = rec.Offer, rec.Offer
	talk.waitMs, talk.between, talk.closed = 0, false, false
}

// overtaken: nothing older waits that she might have been asked for. Of what people
// have moved about, the age is not known here.
func (k *courtship) overtaken(rec store.Record, talk *courtTalk) {
	for handle, older := range k.talks {
		if talk.openedMs != 0 && older.openedMs != 0 && older.team == talk.team && older.waitMs != 0 && older.seq < talk.seq &&
			older.priority >= talk.priority && !older.before[rec.Agent] {
			k.accuse("record %s offers conversation %d to agent %d, and %d is older and waits", rec.ID, rec.Conversation, rec.Agent, handle)
		}
	}
}

// ended judges an offer's end.
func (k *courtship) ended(rec store.Record, talk *courtTalk) {
	offer := k.asks[rec.Offer]
	if offer == nil || offer.conversation != rec.Conversation || offer.agent != rec.Agent {
		k.accuse("record %s ends offer %d, which was not made like that", rec.ID, rec.Offer)
		return
	}
	if offer.end != store.EventNone {
		k.accuse("record %s ends offer %d, which has ended: %s", rec.ID, rec.Offer, offer.end)
		return
	}
	offer.end, offer.endedMs = rec.Event, rec.TimeMs
	delete(k.open, rec.Agent)
	talk.offer, talk.between = 0, true
	if strings.HasPrefix(rec.Actor, "agent:") && rec.Actor != k.names[rec.Agent] && (rec.Event == store.OfferAccepted || rec.Event == store.OfferDeclined) {
		k.accuse("record %s: %s answers for agent %d, who is asked", rec.ID, rec.Actor, rec.Agent)
	}
	if (rec.Event == store.OfferTimedOut) != (rec.TimeMs >= offer.dueMs) {
		k.accuse("record %s: %s at %d, and the offer was open until %d", rec.ID, rec.Event, rec.TimeMs, offer.dueMs)
	}
	switch rec.Event {
	case store.OfferAccepted:
		k.counts["offers accepted"]++
		talk.taken = rec.Agent
	case store.OfferWithdrawn:
		k.counts["offers withdrawn"]++
	case store.OfferDeclined:
		k.counts["offers declined"]++
		talk.asked[rec.Agent], talk.before[rec.Agent] = true, true
	default:
		k.counts["offers that timed out"]++
		talk.asked[rec.Agent], talk.before[rec.Agent] = true, true
	}
}

// decided goes on with a conversation that was given to somebody, or to nobody.
func (k *courtship) decided(rec store.Record, talk *courtTalk) {
	d := rec.Decision
	if talk.offer != 0 {
		k.accuse("record %s, %s, decides about conversation %d while offer %d is open", rec.ID, rec.Event, rec.Conversation, talk.offer)
	}
	if talk.taken != 0 && (d.Assignee != talk.taken || !d.Turn || d.Kind != store.DecidedOffer) {
		k.accuse("record %s gives conversation %d to agent %d, and agent %d has accepted it", rec.ID, rec.Conversation, d.Assignee, talk.taken)
	}
	if d.Kind == store.DecidedOffer && talk.taken == 0 {
		k.accuse("record %s gives conversation %d to agent %d, who has not accepted it", rec.ID, rec.Conversation, d.Assignee)
	}
	talk.taken, talk.between, talk.holder, talk.closed = 0, false, d.Assignee, rec.Event == store.ConversationIsClosed
	if d.Cause == store.CauseDeclined {
		k.counts["laps"]++
	}
	goesOn := d.Kind == store.DecidedWaiting && (d.Trigger == store.OfferDeclined || d.Trigger == store.OfferTimedOut || d.Trigger == store.OfferWithdrawn)
	if !goesOn {
		clear(talk.asked)
		if d.Trigger != store.ConversationOpened {
			talk.openedMs = 0
		}
	}
	if d.Kind != store.DecidedWaiting {
		talk.waitMs = 0
		return
	}
	if !goesOn || talk.waitMs == 0 {
		talk.waitMs, talk.pauseMs = rec.TimeMs, 0
		if team := k.teams[rec.Team]; team != nil && team.Rotation.OfferPauseSeconds != nil && len(talk.asked) > 0 {
			talk.pauseMs = int64(*team.Rotation.OfferPauseSeconds) * 1000
		}
	}
}

// pass is the end of an entry: no offer is open beyond its time, and none has ended
// without anything having come of it. If the entry has spent its steps, timers wait for the next one.
func (k *courtship) pass(at replayedEntry, spent bool) {
	for agent, handle := range k.open {
		if offer := k.asks[handle]; offer.dueMs <= at.nowMs && !spent {
			k.accuse("after entry %d, at %d, agent %d is asked by offer %d, which was open until %d", at.index, at.nowMs, agent, handle, offer.dueMs)
			delete(k.open, agent) // once is enough
		}
	}
	for handle, talk := range k.talks {
		if talk.between || talk.taken != 0 {
			k.accuse("after entry %d nobody has conversation %d, whose offer has ended, and it waits nowhere", at.index, handle)
			talk.between, talk.taken = false, 0
		}
		if !talk.closed && !spent {
			k.overdue(at, handle, talk)
		}
	}
}

// answers judges what those were told who have answered.
func (k *courtship) answers(log replayedLog) {
	won := map[store.OfferHandle]string{}
	for _, it := range log.items {
		var handle store.OfferHandle
		switch c := it.command.(type) {
		case fsm.AcceptOffer:
			handle = c.Offer
		case fsm.DeclineOffer:
			handle = c.Offer
		}
		offer := k.asks[handle]
		switch {
		case offer == nil || it.Replayed:
		case it.Rejection == nil:
			if won[handle] != "" || it.nowMs >= offer.dueMs {
				k.accuse("%s answers offer %d at %d; it was open until %d, and the answers before were %q", it.principal, handle, it.nowMs, offer.dueMs, won[handle])
			}
			won[handle] = it.principal
		case it.Rejection.Reason == store.OfferEnded:
			k.counts["answers that came too late"]++
			if it.nowMs < offer.dueMs && (offer.end == store.EventNone || it.nowMs < offer.endedMs) {
				k.accuse("%s is told at %d that offer %d has ended, which was open", it.principal, it.nowMs, handle)
			}
		case it.principal != k.names[offer.agent]:
			k.counts["answers of somebody else"]++
		default:
			k.accuse("%s answers offer %d, and is refused: %v", it.principal, handle, it.Rejection)
		}
	}
}

// end: every conversation is where its records have brought it, and as old.
func (k *courtship) end(s *store.State) {
	for handle, talk := range k.talks {
		c, _ := s.Conversations.Get(handle)
		at := c.Assignment
		if offered, waits := at.State == store.StateOffered, at.State == store.StateWaiting; at.Assignee != talk.holder || offered != (talk.offer != 0) || waits != (talk.waitMs != 0) {
			k.accuse("conversation %s is %s, with agent %d; by its records it is with %d, open offer %d, waiting since %d", c.ID, at.State, at.Assignee, talk.holder, talk.offer, talk.waitMs)
		}
		if talk.openedMs != 0 && (talk.offer != 0 || talk.waitMs != 0) && at.SinceMs != talk.openedMs {
			k.accuse("conversation %s has waited since %d by its row, and since %d by its records", c.ID, at.SinceMs, talk.openedMs)
		}
	}
}
