package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// A ruleWorkload is a client with its own team and an inbox in which rules assign conversations. Rules are
// published, paused and rewritten while customers write, agents come, go and claim, and a schedule opens and
// closes every few seconds. Like a contactWorkload, it retries each command until the outcome is known before
// it sends the next.
type ruleWorkload struct {
	*contactWorkload
	contacts int
	untilMs  int64 // end of the schedule's horizon
}

const (
	ruleTeam     = store.TeamID("rt")
	ruleInbox    = store.InboxID("ri")
	ruleSchedule = store.ScheduleID("rs")
	ruleAgents   = 3
	ruleKeys     = 1_000_000 // first request number
)

// Tags that the rules of a ruleWorkload add, each for one reason.
const (
	tagCaught  = "caught"  // a rule ran when the conversation was opened
	tagDrafted = "drafted" // added only by drafts that are never published
	tagWaited  = "waited"  // a run resumed after a wait
	tagLate    = "late"    // the customer waited too long for a reply
	tagOver    = "over"    // not assigned in time
)

func ruleAgentID(i int) store.AgentID { return store.AgentID(fmt.Sprintf("r%d", i)) }

// ruleTransitionMs is the interval between transitions. They are on one grid, whichever node computes them,
// and the schedule opens at the even ones.
const ruleTransitionMs = 2000

func (r *ruleWorkload) run(load context.Context) {
	r.requests = ruleKeys
	for _, c := range r.setupCommands() {
		r.propose("system:test", c)
	}
	r.extendSchedule(true)
	for ; load.Err() == nil; sleep(load, time.Duration(r.rng.IntN(900))*time.Millisecond) {
		r.extendSchedule(false)
		switch r.rng.IntN(12) {
		case 0, 1, 2, 3, 4:
			r.openConversation()
		case 5, 6:
			agent := ruleAgentID(r.rng.IntN(ruleAgents))
			r.propose(principalOf(agent), fsm.PutPresence{Agent: agent, Status: []string{"available", "away"}[r.rng.IntN(2)]})
		case 7:
			r.rewriteRule()
		default:
			r.doManualAction()
		}
	}
	for i := range ruleAgents { // so that waiting runs can finish
		r.propose(principalOf(ruleAgentID(i)), fsm.PutPresence{Agent: ruleAgentID(i), Status: "available"})
	}
}

func (r *ruleWorkload) setupCommands() (list []fsm.Command) {
	team := fsm.PutTeam{ID: ruleTeam, Name: "Ruled"}
	for i := range ruleAgents {
		id := ruleAgentID(i)
		list = append(list, fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version})
		team.Members = append(team.Members, fsm.TeamMember{Agent: id})
	}
	return append(list, team,
		fsm.PutInbox{ID: ruleInbox, Name: "Ruled", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: ruleTeam}},
		putAssignmentRule(2, tagCaught), fsm.PublishRule{ID: "catch"},
		fsm.PutRule{ID: "later", Name: "Later", RuleBody: store.RuleBody{
			On:    store.Trigger{On: store.OnTagApplied, Inbox: ruleInbox, Tag: tagCaught},
			Steps: []store.Step{{Wait: &store.WaitStep{Seconds: 2}}, {AddTag: &store.TagStep{Tag: tagWaited}}, {Wait: &store.WaitStep{Schedule: ruleSchedule, Until: "closed"}}, {SetPriority: &store.PriorityStep{Priority: 3}}}}},
		fsm.PublishRule{ID: "later"},
		fsm.PutRule{ID: "late", Name: "Late", RuleBody: store.RuleBody{
			On: store.Trigger{On: store.OnNoReply, Inbox: ruleInbox, ForSeconds: 4}, Steps: []store.Step{{AddTag: &store.TagStep{Tag: tagLate}}}}},
		fsm.PublishRule{ID: "late"})
}

// putAssignmentRule returns the rule that assigns new conversations.
func putAssignmentRule(within uint32, tag string) fsm.Command {
	to := func(seconds uint32, otherwise ...store.Step) store.Step {
		return store.Step{Assign: &store.AssignStep{Team: ruleTeam, WithinSeconds: seconds, Otherwise: otherwise}}
	}
	return fsm.PutRule{ID: "catch", Name: "Catch", RuleBody: store.RuleBody{
		On:    store.Trigger{On: store.OnOpened, Inbox: ruleInbox},
		Steps: []store.Step{{AddTag: &store.TagStep{Tag: tag}}, to(within, store.Step{AddTag: &store.TagStep{Tag: tagOver}}, to(0))}}}
}

// extendSchedule extends the schedule's horizon, as a leader would.
func (r *ruleWorkload) extendSchedule(first bool) {
	state := r.randomLiveNode(r.rng).group.Latest()
	if !first && r.untilMs > state.NowMs+5*60_000 {
		return
	}
	ahead := store.ScheduleHorizon{Zones: "test", FromMs: state.NowMs, UntilMs: state.NowMs + 10*60_000, On: uint32(state.NowMs/ruleTransitionMs+1) % 2}
	for at := (state.NowMs/ruleTransitionMs + 1) * ruleTransitionMs; at < ahead.UntilMs; at += ruleTransitionMs {
		ahead.Transitions = append(ahead.Transitions, store.ScheduleTransition{AtMs: at, On: uint32(at/ruleTransitionMs+1) % 2})
	}
	r.untilMs = ahead.UntilMs
	if first {
		r.propose("system:test", fsm.PutSchedule{ID: ruleSchedule, Name: "Hours", Zone: "Europe/Berlin", Ahead: ahead})
		return
	}
	row, _ := state.Schedules.ByID(ruleSchedule)
	r.propose("system:test", fsm.ExtendSchedule{ID: ruleSchedule, Revision: row.Revision, Ahead: ahead})
}

func (r *ruleWorkload) openConversation() {
	r.contacts++
	r.propose("connector:test", fsm.ReceiveMessage{Inbox: ruleInbox, ID: fmt.Sprintf("ruled-%d", r.contacts),
		From:          store.Sender{Address: fmt.Sprintf("ruled%d@guests.test", r.contacts)},
		MintedContact: store.ContactID(fmt.Sprintf("rc%d", r.contacts)), MintedID: ruleConversationID(r.contacts)})
}

func ruleConversationID(n int) store.ConversationID {
	return store.ConversationID(fmt.Sprintf("rm%d", n))
}

// rewriteRule changes the assignment rule. It either saves a different draft and sometimes publishes another,
// or pauses and resumes the rule.
func (r *ruleWorkload) rewriteRule() {
	if r.rng.IntN(3) == 0 {
		r.propose("system:test", fsm.PauseRule{ID: "catch"})
		r.openConversation()
		r.propose("system:test", fsm.ResumeRule{ID: "catch"})
		return
	}
	r.propose("system:test", putAssignmentRule(1, tagDrafted))
	r.openConversation()
	if r.rng.IntN(2) == 0 {
		r.propose("system:test", putAssignmentRule(uint32(1+r.rng.IntN(4)), tagCaught))
		r.propose("system:test", fsm.PublishRule{ID: "catch"})
	}
}

// doManualAction performs a manual action on a conversation that rules may be handling.
func (r *ruleWorkload) doManualAction() {
	if r.contacts == 0 {
		return
	}
	id := ruleConversationID(max(1, r.contacts-r.rng.IntN(4)))
	agent := ruleAgentID(r.rng.IntN(ruleAgents))
	switch r.rng.IntN(4) {
	case 0, 1:
		r.propose(principalOf(agent), fsm.ClaimConversation{Conversation: id, Agent: agent})
	case 2:
		r.propose(principalOf(agent), fsm.CloseConversation{Conversation: id})
	default:
		r.propose("system:test", fsm.AddMessage{Conversation: id, ID: fmt.Sprintf("answer-%d", r.requests), Direction: "outbound",
			MintedID: store.ConversationID(fmt.Sprintf("rn%d", r.requests))})
	}
}

func newRuleWorkload(s *simulation, seed uint64) *ruleWorkload {
	return &ruleWorkload{contactWorkload: &contactWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 600))}}
}
