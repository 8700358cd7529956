package cluster

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// randomRuleWorkload is a client with two inboxes whose rules and schedules are random: valid but not
// sensible. They are published, paused, rolled back and removed, while customers write and agents claim
// conversations that rules are handling. Like a contactWorkload, it retries each command until the outcome is
// known before it sends the next.
//
// Each draft first adds its own tag, so that a record shows which draft took effect. Waits last an odd number
// of seconds and assignments an even number, so that a record shows what a run is waiting for.
type randomRuleWorkload struct {
	*contactWorkload
	drafts   int
	contacts int
}

const (
	randomRuleTeam   = store.TeamID("kt")
	randomRuleAgents = 3
	randomRuleCount  = 4
	randomRuleKeys   = 3_000_000 // first request number
)

func randomRuleAgentID(i int) store.AgentID   { return store.AgentID(fmt.Sprintf("k%d", i)) }
func randomRuleInboxID(i int) store.InboxID   { return store.InboxID(fmt.Sprintf("ki%d", i)) }
func randomRuleID(i int) store.RuleID         { return store.RuleID(fmt.Sprintf("kr%d", i)) }
func randomScheduleID(i int) store.ScheduleID { return store.ScheduleID(fmt.Sprintf("ks%d", i)) }
func randomRuleConversationID(n int) store.ConversationID {
	return store.ConversationID(fmt.Sprintf("km%d", n))
}

// draftTag returns the tag that only draft n adds.
func draftTag(n int) string { return fmt.Sprintf("draft-%d", n) }

func newRandomRuleWorkload(s *simulation, seed uint64) *randomRuleWorkload {
	return &randomRuleWorkload{contactWorkload: &contactWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 800))}}
}

func (k *randomRuleWorkload) run(load context.Context) {
	k.requests = randomRuleKeys
	team := fsm.PutTeam{ID: randomRuleTeam, Name: "Capricious", Rotation: &store.RotationSettings{DrainBurst: new(uint32)}}
	for i := range randomRuleAgents {
		id := randomRuleAgentID(i)
		k.propose("system:test", fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version})
		team.Members = append(team.Members, fsm.TeamMember{Agent: id})
	}
	k.propose("system:test", team)
	for i := range 2 {
		k.propose("system:test", fsm.PutInbox{ID: randomRuleInboxID(i), Name: "Capricious", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: randomRuleTeam}})
		k.propose("system:test", k.randomSchedule(i))
	}
	for i := range randomRuleCount {
		k.propose("system:test", k.randomRule(i))
		k.propose("system:test", fsm.PublishRule{ID: randomRuleID(i)})
	}
	for ; load.Err() == nil; sleep(load, time.Duration(k.rng.IntN(1400))*time.Millisecond) {
		k.sendWebhookResult()
		switch roll := k.rng.IntN(20); {
		case roll < 7:
			k.openConversations()
		case roll < 14:
			k.changeRuleOrSchedule()
		default:
			k.doManualAction()
		}
	}
}

// openConversations sends one or two concurrent first messages, each through a different node.
func (k *randomRuleWorkload) openConversations() {
	var arriving sync.WaitGroup
	for at := range 1 + k.rng.IntN(2) {
		k.contacts++
		c := fsm.ReceiveMessage{Inbox: randomRuleInboxID(k.rng.IntN(3) / 2), ID: fmt.Sprintf("drawnRules-%d", k.contacts),
			From:          store.Sender{Address: fmt.Sprintf("drawnRules%d@guests.test", k.contacts)},
			MintedContact: store.ContactID(fmt.Sprintf("kc%d", k.contacts)), MintedID: randomRuleConversationID(k.contacts)}
		arriving.Go(func() { k.proposeVia(at, "connector:test", c, c.ID) })
	}
	arriving.Wait()
}

// changeRuleOrSchedule changes a rule or a schedule, or which version of a rule is active.
func (k *randomRuleWorkload) changeRuleOrSchedule() {
	i := k.rng.IntN(randomRuleCount)
	id := randomRuleID(i)
	switch k.rng.IntN(12) {
	case 0, 1, 2:
		k.propose("system:test", k.randomRule(i))
	case 3, 4:
		k.propose("system:test", fsm.PublishRule{ID: id})
	case 5:
		k.propose("system:test", fsm.PauseRule{ID: id})
	case 6:
		k.propose("system:test", fsm.ResumeRule{ID: id})
	case 7:
		k.propose("system:test", fsm.RollBackRule{ID: id, Revision: k.randomRevision(id)})
	case 8:
		k.propose("system:test", fsm.DeleteRule{ID: id})
		k.propose("system:test", k.randomRule(i))
	case 9, 10:
		k.propose("system:test", k.randomSchedule(k.rng.IntN(2)))
	default:
		k.propose("system:test", fsm.DeleteSchedule{ID: randomScheduleID(k.rng.IntN(2))})
	}
}

// randomRevision returns a revision of the rule that a random node still retains.
func (k *randomRuleWorkload) randomRevision(id store.RuleID) uint64 {
	state := k.randomLiveNode(k.rng).group.Latest()
	row, _ := state.Rules.ByID(id)
	kept := []uint64{1}
	for r := range state.Revisions.OfResource(store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(row.Handle)}) {
		kept = append(kept, r.Revision)
	}
	return kept[k.rng.IntN(len(kept))]
}

// doManualAction performs a manual action on a conversation that rules may be handling.
func (k *randomRuleWorkload) doManualAction() {
	id, who := randomRuleConversationID(max(1, k.contacts-k.rng.IntN(6))), randomRuleAgentID(k.rng.IntN(randomRuleAgents))
	principal := principalOf(who)
	switch k.rng.IntN(8) {
	case 0, 1:
		k.propose(principal, fsm.ClaimConversation{Conversation: id, Agent: who})
	case 2:
		k.propose(principal, fsm.CloseConversation{Conversation: id})
	case 3:
		k.propose(principal, fsm.ReopenConversation{Conversation: id})
	case 4:
		k.propose(principal, fsm.UnassignConversation{Conversation: id})
	case 5:
		k.propose("system:test", fsm.AddMessage{Conversation: id, ID: fmt.Sprintf("drawnRules-answer-%d", k.requests), Direction: "outbound",
			MintedID: store.ConversationID(fmt.Sprintf("kn%d", k.requests))})
	default:
		k.propose(principal, fsm.PutPresence{Agent: who, Status: []string{"available", "available", "away"}[k.rng.IntN(3)]})
	}
}

// sendWebhookResult delivers a webhook response to a run that is waiting for one, sometimes twice.
func (k *randomRuleWorkload) sendWebhookResult() {
	for due := range fsm.DueWebhooks(k.randomLiveNode(k.rng).group.Latest()) {
		c := fsm.AnswerRun{WebhookTry: due.WebhookTry, OK: true, Status: 200, Values: map[string]string{"data.f": "a"}}
		if k.rng.IntN(2) == 0 {
			c = fsm.AnswerRun{WebhookTry: due.WebhookTry, Status: 500, Failure: store.WebhookStatus}
		}
		for range 1 + k.rng.IntN(2) {
			k.propose("system:test", c)
		}
		return
	}
}

// randomSchedule generates a schedule with transitions at arbitrary times. Its horizon may begin in the past.
func (k *randomRuleWorkload) randomSchedule(i int) fsm.Command {
	state := k.randomLiveNode(k.rng).group.Latest()
	id, now := randomScheduleID(i), state.NowMs-k.rng.Int64N(1500)
	ahead := store.ScheduleHorizon{Zones: fmt.Sprintf("test-%d", k.requests), FromMs: now, On: uint32(k.rng.IntN(2))}
	at, on := now, ahead.On
	for range k.rng.IntN(12) {
		at += []int64{1, 700, 3100, 9000}[k.rng.IntN(4)]
		if k.rng.IntN(4) > 0 { // otherwise the transition changes nothing
			on = 1 - on
		}
		ahead.Transitions = append(ahead.Transitions, store.ScheduleTransition{AtMs: at, On: on})
	}
	ahead.UntilMs = at + 1000
	if row, known := state.Schedules.ByID(id); known && k.rng.IntN(2) == 0 {
		return fsm.ExtendSchedule{ID: id, Revision: row.Revision, Ahead: ahead}
	}
	return fsm.PutSchedule{ID: id, Name: fmt.Sprintf("Hours %d", k.requests), Zone: "Europe/Berlin", Ahead: ahead}
}

// randomRule generates a draft. The rule's position never changes.
func (k *randomRuleWorkload) randomRule(i int) fsm.Command {
	k.drafts++
	body := store.RuleBody{On: k.randomTrigger(), Steps: append([]store.Step{{AddTag: &store.TagStep{Tag: draftTag(k.drafts)}}}, k.randomSteps(2)...)}
	if k.rng.IntN(4) == 0 {
		body.When = k.randomCondition()
	}
	body.Steps[0].Label = "top"
	return fsm.PutRule{ID: randomRuleID(i), Name: "Caprice", Place: new(uint32(500 + i)), RuleBody: body}
}

func (k *randomRuleWorkload) randomTrigger() store.Trigger {
	on := store.Trigger{Inbox: randomRuleInboxID(k.rng.IntN(3) / 2)}
	switch roll := k.rng.IntN(14); {
	case roll < 6:
		on.On = store.OnOpened
	case roll == 6:
		on.On = store.OnFirstInbound
	case roll == 7:
		on.On = store.OnClosed
	case roll == 8:
		on.On = store.OnReopened
	case roll == 9:
		on.On, on.ForSeconds = store.OnNoReply, uint32(2+k.rng.IntN(4))
	case roll == 10:
		on.On, on.Tag = store.OnTagApplied, "ruled"
	case roll == 11:
		on.On, on.Schedule = store.OnScheduleOpened, randomScheduleID(k.rng.IntN(2))
	case roll == 12:
		on.On, on.Status = store.OnPresence, "away"
	default:
		return store.Trigger{On: store.OnRule}
	}
	return on
}

func (k *randomRuleWorkload) randomCondition() *store.Condition {
	list := []store.Condition{
		{Field: "conversation.tags", Op: "has", Value: "ruled"}, {Field: "team.eligible", Of: string(randomRuleTeam), Op: "is", Value: "true"},
		{Field: "schedule.open", Of: string(randomScheduleID(k.rng.IntN(2))), Op: "is", Value: "true"}, {Field: "contact.new", Op: "is", Value: "true"},
		{Field: "team.queue_length", Of: string(randomRuleTeam), Op: "at_most", Value: "2"}, {Field: "conversation.assignee", Op: "set"},
	}
	a, b := list[k.rng.IntN(len(list))], list[k.rng.IntN(len(list))]
	return []*store.Condition{&a, {All: []store.Condition{a, b}}, {Any: []store.Condition{a, b}}, {Not: &a}}[k.rng.IntN(4)]
}

func (k *randomRuleWorkload) randomSteps(deep int) (steps []store.Step) {
	for range 1 + k.rng.IntN(3) {
		steps = append(steps, k.randomStep(deep))
	}
	return steps
}

func (k *randomRuleWorkload) randomStep(deep int) store.Step {
	otherwise := func() []store.Step {
		if deep == 0 {
			return nil
		}
		return k.randomSteps(deep - 1)
	}
	switch k.rng.IntN(21) {
	case 0, 1, 2, 3:
		return store.Step{Assign: &store.AssignStep{Team: randomRuleTeam, WithinSeconds: uint32(2 * k.rng.IntN(3)), Otherwise: otherwise()}}
	case 4:
		return store.Step{Assign: &store.AssignStep{Agent: randomRuleAgentID(k.rng.IntN(randomRuleAgents)), OnlyAvailable: k.rng.IntN(2) == 0}}
	case 5:
		return store.Step{Assign: &store.AssignStep{Nobody: true}}
	case 6, 7:
		return store.Step{Wait: &store.WaitStep{Seconds: uint32(1 + 2*k.rng.IntN(3))}}
	case 8, 9:
		return store.Step{Wait: &store.WaitStep{Schedule: randomScheduleID(k.rng.IntN(2)), Until: []string{"opened", "closed"}[k.rng.IntN(2)]}}
	case 10:
		return store.Step{AddTag: &store.TagStep{Tag: "ruled"}}
	case 11:
		return store.Step{RemoveTag: &store.TagStep{Tag: "ruled"}}
	case 12:
		return store.Step{SetPriority: &store.PriorityStep{Priority: uint8(k.rng.IntN(10))}}
	case 13:
		return []store.Step{{Close: &store.PlainStep{}}, {Reopen: &store.PlainStep{}}, {Requeue: &store.PlainStep{}}}[k.rng.IntN(3)]
	case 14:
		return store.Step{Jump: &store.JumpStep{To: "top"}}
	case 15:
		return store.Step{TriggerRule: &store.RuleStep{Rule: randomRuleID(k.rng.IntN(randomRuleCount))}}
	case 16:
		return store.Step{Branch: &store.BranchStep{If: k.randomCondition(), Then: append(otherwise(), store.Step{SetPriority: &store.PriorityStep{Priority: 1}})}}
	default:
		return store.Step{Webhook: &store.WebhookStep{URL: "https://crm.example/", TimeoutSeconds: 5, Retries: 1, Save: map[string]string{"f": "data.f"}, Otherwise: otherwise()}}
	}
}
