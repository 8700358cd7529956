package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

const (
	simTeams   = 2
	simAgents  = 4 // per team
	simClients = 4
)

// A simulation is a testCluster with its load and its faults.
type simulation struct {
	*testCluster
	history    *clientHistory
	ctx        context.Context
	began      time.Time
	faults     []injectedFault
	appliedLog *appliedLog
	scenario   scenario
	latency    latencyInjector
	joined     int // number of nodes that joined under a new id
}

// setUpTeams creates the teams. They have no drain limit: a returning agent gets the whole queue.
func (s *simulation) setUpTeams() {
	s.t.Helper()
	s.mustPropose(s.ctx, fsm.PutContact{ID: "contact", Name: "Contact"})
	for team := range simTeams {
		put := fsm.PutTeam{ID: teamID(team), Name: "Team", Rotation: &store.RotationSettings{DrainBurst: new(uint32)}}
		for i := range simAgents {
			number := team*simAgents + i
			id := agentID(number)
			s.mustPropose(s.ctx, fsm.PutAgent{ID: id, Name: string(id), SortKey: sortKey(string(id)), Collation: collation.Version})
			s.mustPropose(s.ctx, setPresence(number, "available"))
			put.Members = append(put.Members, fsm.TeamMember{Agent: id})
		}
		s.mustPropose(s.ctx, put)
		s.mustPropose(s.ctx, fsm.PutInbox{ID: inboxID(team), Name: "Inbox",
			Assignment: fsm.InboxAssignment{Mode: "rotation", Team: put.ID}})
	}
}

// now returns a timestamp for the history.
func (s *simulation) now() int64 { return int64(time.Since(s.began)) + 1 }

// randomLiveNode picks a node that runs. While all are down, it returns the last process of one.
func (s *simulation) randomLiveNode(rng *rand.Rand) *Node {
	at := rng.IntN(len(s.nodes))
	for i := range s.nodes {
		if node := s.nodes[(at+i)%len(s.nodes)].node.Load(); node != nil {
			return node
		}
	}
	return s.monitor.newest.Load()
}

// startClients starts the clients and the watchers, which run until load ends. The returned function retries
// their requests with unknown outcomes; call it once the cluster is healthy.
func (s *simulation) startClients(load context.Context, working *sync.WaitGroup) (settle func()) {
	seed := s.scenario.Seed
	clients := make([]*modelClient, simClients)
	for i := range clients {
		clients[i] = &modelClient{simulation: s, number: i, rng: rand.New(rand.NewPCG(seed, uint64(100+i)))}
		working.Go(func() { clients[i].run(load) })
	}
	for i := range 2 {
		working.Go(func() { s.watchRecords(load, i, rand.New(rand.NewPCG(seed, uint64(200+i)))) })
	}
	working.Go(func() { s.sendBatches(load, rand.New(rand.NewPCG(seed, 1100))) })
	if !s.scenario.LightWorkload {
		settingsLoad := &settingsWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 400))}
		working.Go(func() { settingsLoad.run(load) })
		loadClient := &contactWorkload{simulation: s, rng: rand.New(rand.NewPCG(seed, 500))}
		working.Go(func() { loadClient.run(load) })
		ruling := newRuleWorkload(s, seed)
		working.Go(func() { ruling.run(load) })
		working.Go(func() { newCapacityWorkload(s, seed).run(load) })
		working.Go(func() { newRandomRuleWorkload(s, seed).run(load) })
		working.Go(func() { newOfferWorkload(s, seed).run(load) })
	}
	return func() {
		for _, c := range clients {
			c.resolveUnknownOps()
		}
	}
}

// watchRecords follows the records like a subscriber that keeps switching nodes.
func (s *simulation) watchRecords(load context.Context, number int, rng *rand.Rand) {
	var last store.RecordID
	for ; load.Err() == nil; sleep(load, time.Duration(rng.IntN(600))*time.Millisecond) {
		state := s.randomLiveNode(rng).group.Latest()
		for rec := range state.Records.From(last) {
			if rec.ID == last {
				continue
			}
			last = rec.ID
			s.history.withLock(func() {
				s.history.watched[number] = append(s.history.watched[number], watchedRecord{rec.ID, rec.Seq, rec.Event.String()})
			})
		}
	}
}

// A modelClient sends requests to one node after another and records the responses.
type modelClient struct {
	*simulation
	number  int
	rng     *rand.Rand
	calls   int
	wrote   [simTeams]*clientOp // the client's last write to each team
	index   [simTeams]uint64    // the index returned for that write, from which to read
	unknown []pendingOp
}

// A pendingOp is a request that was abandoned while its outcome was unknown.
type pendingOp struct {
	op      *clientOp
	command func() fsm.Command
}

func (c *modelClient) run(load context.Context) {
	for ; load.Err() == nil; sleep(load, time.Duration(c.rng.IntN(350))*time.Millisecond) {
		team := c.rng.IntN(simTeams)
		switch roll := c.rng.IntN(100); {
		case roll < 40:
			c.openConversation(team)
		case roll < 65:
			c.actOnConversation(team, []string{opClaim, opClose, opRequeue}[c.rng.IntN(3)])
		case roll < 68: // all agents go away, so that conversations queue up
			for agent := range simAgents {
				c.setPresence(team, agent, false)
			}
		case roll < 84:
			c.setPresence(team, c.rng.IntN(simAgents), c.rng.IntN(4) > 0)
		case roll < 94:
			c.readLinearizable(team)
		default:
			c.readStale(team)
		}
	}
}

// openConversation opens a conversation with a new ID on each attempt, as a node does for a client that
// supplies none. Only the idempotency key identifies a retry.
func (c *modelClient) openConversation(team int) {
	o := &clientOp{Kind: opOpen, Team: team, Label: c.history.newLabel(team)}
	c.write(o, func() fsm.Command {
		return fsm.OpenConversation{MintedID: store.ConversationID(fmt.Sprintf("m%x", c.rng.Uint64())), Inbox: inboxID(team),
			Contact: "contact", Attributes: map[string]string{"label": fmt.Sprint(o.Label), "a": "1", "z": "2"}}
	})
}

func (c *modelClient) actOnConversation(team int, kind string) {
	known, ok := c.history.recentConversation(team, c.rng.IntN(12))
	if kind == opClaim && c.rng.IntN(2) == 0 {
		known, ok = c.firstWaiting(team)
	}
	if !ok {
		return
	}
	o := &clientOp{Kind: kind, Team: team, Label: known.label, Agent: c.rng.IntN(simAgents)}
	c.write(o, constantCommand(map[string]fsm.Command{
		opClaim:   fsm.ClaimConversation{Conversation: known.id, Agent: agentID(team*simAgents + o.Agent)},
		opClose:   fsm.CloseConversation{Conversation: known.id},
		opRequeue: fsm.RequeueConversation{Conversation: known.id},
	}[kind]))
}

// firstWaiting returns the conversation at the head of a team's queue.
func (c *modelClient) firstWaiting(team int) (knownConversation, bool) {
	state := c.randomLiveNode(c.rng).group.Latest()
	row, _ := state.Teams.ByID(teamID(team))
	for waits := range state.Conversations.Queue(row.Handle) {
		return knownConversation{conversationLabel(waits), waits.ID}, true
	}
	return knownConversation{}, false
}

func (c *modelClient) setPresence(team, agent int, available bool) {
	status := "away"
	if available {
		status = "available"
	}
	o := &clientOp{Kind: opPresence, Team: team, Agent: agent, Available: available}
	c.write(o, constantCommand(setPresence(team*simAgents+agent, status)))
}

// write retries a change until its outcome is known, but sometimes gives up. It gives up permanently if the
// cluster reports that the change did not happen.
func (c *modelClient) write(o *clientOp, command func() fsm.Command) {
	c.calls++
	o.Client, o.Key, o.Call = c.number, fmt.Sprintf("%d-%d", c.number, c.calls), c.now()
	timeout := time.Duration(20+c.rng.IntN(1200)) * time.Millisecond
	unsure := false
	for {
		failed := c.proposeOnce(o, timeout, command())
		switch {
		case failed == nil:
			if unsure {
				c.history.withLock(func() { c.history.settled++ })
			}
			c.verifyIdempotentRetry(o, timeout, command)
			return
		case failed.Outcome() == Unknown:
			unsure = true
			c.history.withLock(func() { c.history.unknown++ })
			if c.rng.IntN(3) == 0 {
				o.End = endUnknown
				c.unknown = append(c.unknown, pendingOp{o, command})
				c.history.withLock(func() { c.history.ops = append(c.history.ops, o) })
				return
			}
		case !unsure && c.rng.IntN(3) == 0:
			o.End = endNever
			c.history.withLock(func() { c.history.ops = append(c.history.ops, o) })
			return
		}
		sleep(c.ctx, 5*time.Millisecond)
		if c.ctx.Err() != nil {
			c.history.addViolation("%s %s: no outcome until the end", o.Kind, o.Key)
			return
		}
	}
}

// proposeOnce makes one attempt and stores the response in o.
func (c *modelClient) proposeOnce(o *clientOp, timeout time.Duration, command fsm.Command) *Error {
	node := c.randomLiveNode(c.rng)
	attempt, cancel := context.WithTimeout(c.ctx, timeout)
	outcome, index, err := node.group.Propose(attempt, newItem(command, o.Key))
	cancel()
	var failed *Error
	if errors.As(err, &failed) {
		return failed
	}
	if isExpired(outcome) { // rejected, and the idempotency key is not stored
		return newRejectedError(CodeDeadline, outcome.Rejection)
	}
	state, release := node.group.Borrow(index)
	defer release()
	first := o.End == ""
	o.End, o.Return, o.Seq, o.Decision, o.Assignee = endDone, c.now(), outcome.Seq, outcome.Decision, nobody
	if r := outcome.Rejection; r != nil {
		o.Rejected, o.Holder = r.Reason, string(r.Assignee)
	} else if rec, ok := state.Records.ByID(outcome.Decision); ok && rec.Decision != nil {
		o.Assignee = agentIndex(state, rec.Decision.Assignee)
	}
	id := store.ConversationID("")
	if o.Kind == opOpen {
		row, ok := state.Conversations.Get(store.ConversationHandle(outcome.Subject.Handle))
		if !ok || conversationLabel(row) != o.Label {
			c.history.addViolation("open %s was answered with conversation %d, which is not in that view", o.Key, outcome.Subject.Handle)
		}
		id = row.ID
	}
	c.wrote[o.Team], c.index[o.Team] = o, index
	c.history.withLock(func() {
		if first {
			c.history.ops = append(c.history.ops, o)
		}
		if o.Kind == opOpen {
			c.history.known[o.Team] = append(c.history.known[o.Team], knownConversation{o.Label, id})
		}
	})
	return nil
}

// verifyIdempotentRetry sometimes repeats a completed request and expects the same response.
func (c *modelClient) verifyIdempotentRetry(o *clientOp, timeout time.Duration, command func() fsm.Command) {
	if c.rng.IntN(10) > 0 {
		return
	}
	attempt, cancel := context.WithTimeout(c.ctx, timeout)
	defer cancel()
	outcome, _, err := c.randomLiveNode(c.rng).group.Propose(attempt, newItem(command(), o.Key))
	if err != nil || isExpired(outcome) {
		return
	}
	if !outcome.Replayed || outcome.Seq != o.Seq || outcome.Decision != o.Decision {
		c.history.addViolation("%s %s was number %d, decision %s; asked again it is %+v", o.Kind, o.Key, o.Seq, o.Decision, outcome)
	}
	c.history.withLock(func() { c.history.retries++ })
}

// resolveUnknownOps retries the abandoned requests, but leaves some unknown forever.
func (c *modelClient) resolveUnknownOps() {
	for _, p := range c.unknown {
		if c.rng.IntN(12) == 0 {
			continue
		}
		for c.proposeOnce(p.op, 5*time.Second, p.command()) != nil {
			if c.ctx.Err() != nil {
				c.history.addViolation("%s %s: no outcome in a healed cluster", p.op.Kind, p.op.Key)
				return
			}
			sleep(c.ctx, 50*time.Millisecond)
		}
		c.history.withLock(func() { c.history.settled++ })
	}
}

// readLinearizable reads through a fence.
func (c *modelClient) readLinearizable(team int) {
	o := &clientOp{Client: c.number, Kind: opRead, Team: team, Call: c.now()}
	node := c.randomLiveNode(c.rng)
	attempt, cancel := context.WithTimeout(c.ctx, time.Second)
	defer cancel()
	index, err := node.group.Fence(attempt)
	if err != nil {
		return
	}
	c.recordView(o, node.group.View(index))
}

// readStale reads a node's local state, which must include the client's last write through any node. The read
// is therefore linearized between that write and now.
func (c *modelClient) readStale(team int) {
	wrote := c.wrote[team]
	if wrote == nil {
		return
	}
	o := &clientOp{Client: c.number, Kind: opStale, Team: team, Call: wrote.Call}
	node := c.randomLiveNode(c.rng)
	attempt, cancel := context.WithTimeout(c.ctx, 500*time.Millisecond)
	defer cancel()
	if err := node.group.WaitApplied(attempt, c.index[team]); err != nil {
		return
	}
	state := node.group.View(c.index[team])
	if state.Seq < wrote.Seq {
		c.history.addViolation("a view at index %d lacks change %d, which is in it", c.index[team], wrote.Seq)
	}
	c.recordView(o, state)
}

func (c *modelClient) recordView(o *clientOp, state *store.State) {
	o.View, o.Seq, o.End, o.Return = observedTeamStateOf(state, o.Team), state.Seq, endDone, c.now()
	c.history.withLock(func() { c.history.ops = append(c.history.ops, o) })
}

// forceLeaderChanges injects faults until the leader has changed the given number of times. It returns the
// number of changes.
func (s *simulation) forceLeaderChanges(changes int, faults []fault) (seen int) {
	s.awaitLeader(s.ctx)
	for last := s.term(); seen < changes && s.ctx.Err() == nil; {
		leader := s.awaitLeader(s.ctx)
		sleep(s.ctx, time.Duration(s.rng.IntN(300))*time.Millisecond)
		f := faults[s.rng.IntN(len(faults))]
		if len(s.nodes) < f.nodes {
			continue
		}
		s.inject(f, leader)
		s.awaitLeaderChange(last, 3*time.Second)
		s.healFaults()
		s.awaitLeader(s.ctx)
		if term := s.term(); term > last {
			seen, last = seen+1, term
		}
		s.closeCrashedNodes(5 * time.Second)
	}
	return seen
}

func (s *simulation) inject(f fault, leader *simNode) {
	s.recordFault(f.name, leader.name)
	f.inject(s, leader)
}

// recordFault adds a fault to the simulation's record. It may be called from any goroutine.
func (s *simulation) recordFault(name, node string) {
	s.history.withLock(func() {
		s.faults = append(s.faults, injectedFault{time.Duration(s.now()), name, node})
		s.history.byFault[name]++
	})
}

// term returns the current leader's term, or 0 if there is no leader.
func (s *simulation) term() uint64 {
	if leader := s.leader(); leader != nil {
		return leader.group().replica.raft.CurrentTerm()
	}
	return 0
}

// awaitLeaderChange waits for a leader in a newer term. It has a timeout because some faults do not change
// the leader.
func (s *simulation) awaitLeaderChange(last uint64, timeout time.Duration) {
	until := time.Now().Add(timeout)
	for s.ctx.Err() == nil && time.Now().Before(until) {
		newer := slices.ContainsFunc(s.nodes, func(n *simNode) bool {
			node := n.node.Load()
			return node != nil && node.group.replica.isLeader() && node.group.overview.leaderState.isReady() &&
				node.group.replica.raft.CurrentTerm() > last
		})
		if newer {
			return
		}
		sleep(s.ctx, 20*time.Millisecond)
	}
}
