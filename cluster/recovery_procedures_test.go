package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/sim"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
)

// A twoSiteWorld runs the recovery procedures in virtual time, on a memory network. The data directories are
// real, because the procedures move them. Its methods stand for the operator's commands.
type twoSiteWorld struct {
	t        *testing.T
	net      *sim.Net
	random   *rand.Rand
	log      *logTail
	machines []*siteMachine
	primary  []*siteMachine
	standby  []*siteMachine

	isAnonymous  bool // clients name no actor
	sent         int
	acknowledged []store.ConversationID
}

type siteMachine struct {
	name, dir string
	host      *sim.Host
	node      *Node // nil while stopped
}

// meetingTime is enough for related clusters to meet, and for nodes to follow.
const meetingTime = 8 * time.Second

func withTwoSites(t *testing.T, seed uint64, f func(w *twoSiteWorld)) {
	synctest.Test(t, func(t *testing.T) {
		sleep(t.Context(), time.Until(time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC))) // a successor's ids come from the clock
		w := &twoSiteWorld{t: t, net: sim.NewNet(), random: rand.New(rand.NewPCG(seed, 2)), log: &logTail{}, isAnonymous: seed%2 == 0}
		for _, name := range []string{"a1", "a2", "a3", "b1", "b2", "b3"} {
			w.machines = append(w.machines, &siteMachine{name: name, dir: t.TempDir()})
		}
		w.primary, w.standby = w.machines[:3], w.machines[3:]
		defer func() {
			if t.Failed() {
				t.Logf("%s\nthe last of the nodes' logs:\n%s", w.describeNodes(), w.log.tail())
			}
			w.stopNodes(w.machines...)
		}()
		w.setUpCluster()
		f(w)
	})
}

func (w *twoSiteWorld) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *twoSiteWorld) setUpCluster() {
	for _, m := range w.primary {
		w.openNode(m, Bootstrap{InitialVoters: []Voter{{"a1", "a1"}, {"a2", "a2"}, {"a3", "a3"}}})
	}
	w.passTime(5 * time.Second)
	first := w.primary[0].node
	w.startNodes(w.standby...)
	for _, m := range w.standby {
		_, err := first.group.Members.memberClient.sendToLeader(w.t.Context(), memberRequest{Action: actionAdd, ID: m.name, Address: m.name})
		w.must(err)
	}
	w.passTime(time.Second)
	setUp := &testCluster{t: w.t, rng: w.random, nodes: []*simNode{{}}}
	setUp.nodes[0].node.Store(first)
	setUp.setUpTeam(w.t.Context(), 2, nil)
	setUp.mustPropose(w.t.Context(), fsm.SetPrimarySite{Site: "a"})
	followUp := store.RuleBody{
		On: store.Trigger{On: store.OnOpened, Inbox: "inbox"},
		Steps: []store.Step{
			{Assign: &store.AssignStep{Team: "team"}},
			{Wait: &store.WaitStep{Seconds: 15}},
			{SetPriority: &store.PriorityStep{Priority: 3}},
		},
	}
	setUp.mustPropose(w.t.Context(), fsm.PutRule{ID: "follow-up", Name: "Follow up", RuleBody: followUp})
	setUp.mustPropose(w.t.Context(), fsm.PublishRule{ID: "follow-up"})
	w.sendWrites(w.primary...)
	w.passTime(time.Second)
}

func (w *twoSiteWorld) openNode(m *siteMachine, b Bootstrap) {
	if _, err := recovery.PrepareDirectory(m.dir, m.name); err != nil {
		w.t.Logf("%s: %v", m.name, err)
	}
	m.host = w.net.Host(m.name)
	listener, err := m.host.Listen()
	w.must(err)
	self := fsm.AnnounceNode{
		ID: store.NodeID(m.name), HTTP: m.name + ":http", Cluster: m.name, Version: "v", Semantics: FeatureLevel, Region: m.name[:1],
	}
	m.node, err = OpenNode(NodeOptions{
		Self:      Identity{AnnounceNode: self, PID: 1, Collation: collation.Version},
		DataDir:   m.dir,
		Bootstrap: b,
		Timing:    RaftTimeouts{Heartbeat: time.Second, Election: time.Second, Lease: time.Second, Commit: 500 * time.Millisecond},
		Logger:    hclog.New(&hclog.LoggerOptions{Name: m.name, Level: hclog.Info, Output: w.log}),
		Host:      Environment{Listener: listener, Dial: m.host.Dial},
	})
	w.must(err)
}

func (w *twoSiteWorld) startNodes(machines ...*siteMachine) {
	for _, m := range machines {
		if m.node == nil {
			sleep(w.t.Context(), time.Millisecond) // kept directories are named after the time
			w.openNode(m, Bootstrap{})
		}
	}
}

func (w *twoSiteWorld) stopNodes(machines ...*siteMachine) {
	for _, m := range machines {
		if m.node != nil {
			w.must(m.node.Close())
			m.host.Crash()
			m.node = nil
		}
	}
	sleep(w.t.Context(), time.Millisecond)
}

// passTime reopens the nodes that ask for it meanwhile, as the server does.
func (w *twoSiteWorld) passTime(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); sleep(w.t.Context(), 100*time.Millisecond) {
		for _, m := range w.machines {
			if m.node == nil {
				continue
			}
			select {
			case <-m.node.Replaced():
				w.stopNodes(m)
				w.startNodes(m)
			case err := <-m.node.Fatal():
				w.t.Fatalf("%s: %v", m.name, err)
			default:
			}
		}
	}
}

func (w *twoSiteWorld) cutOff(side ...*siteMachine) {
	for _, m := range side {
		for _, other := range w.machines {
			if !slices.Contains(side, other) {
				w.net.Cut(m.name, other.name)
			}
		}
	}
}

// sendWrites opens a conversation through each machine at once, and returns those that acknowledged it, by cluster.
func (w *twoSiteWorld) sendWrites(machines ...*siteMachine) map[string][]*siteMachine {
	ctx, cancel := context.WithTimeout(w.t.Context(), 3*time.Second)
	defer cancel()
	serving := map[string][]*siteMachine{}
	var mu sync.Mutex
	var requests sync.WaitGroup
	for _, m := range machines {
		if m.node == nil {
			continue
		}
		w.sent++
		id := conversationID(w.sent)
		item := fsm.NewItem(openConversation(id), "system:test", "asserted", clientKey(string(id)))
		if w.isAnonymous {
			item.Principal, item.Via = "system:anonymous", ""
		}
		requests.Go(func() {
			outcome, _, err := m.node.group.Propose(ctx, item)
			if err == nil && outcome.Rejection == nil {
				mu.Lock()
				defer mu.Unlock()
				w.acknowledged = append(w.acknowledged, id)
				serving[m.clusterID()] = append(serving[m.clusterID()], m)
			}
		})
	}
	requests.Wait()
	return serving
}

func (w *twoSiteWorld) sendManyWrites(m *siteMachine, count int) {
	w.t.Helper()
	if got := len(w.sendWrites(slices.Repeat([]*siteMachine{m}, count)...)[m.clusterID()]); got != count {
		w.t.Fatalf("%s has accepted %d writes, want %d", m.name, got, count)
	}
}

func (m *siteMachine) clusterID() string {
	id, _ := storage.ClusterIDOf(m.dir) // an error shows as another cluster
	return id
}

// statusText returns why the node serves no requests, or "".
func (m *siteMachine) statusText() string {
	if m.node == nil {
		return "stopped"
	}
	if err := m.node.group.Members.CheckStillMember(); err != nil {
		return err.Error()
	}
	return ""
}

func (w *twoSiteWorld) describeNodes() string {
	var text strings.Builder
	for _, m := range w.machines {
		lineage, _ := storage.LineageOf(m.dir)
		fmt.Fprintf(&text, "\n%s in %s: %s\n    %s", m.name, m.clusterID(), m.statusText(), lineage)
	}
	return text.String()
}

func (m *siteMachine) newSuccessor(clusterID string) recovery.Successor {
	founder := store.Node{ID: store.NodeID(m.name), Cluster: m.name, Region: m.name[:1]}
	return recovery.Successor{Succession: fsm.Succession{ClusterID: clusterID, Founder: founder}, DataDir: m.dir, StopsPredecessor: true}
}

// recoverOn stops the node and runs rondo recover.
func (w *twoSiteWorld) recoverOn(m *siteMachine, clusterID string) error {
	w.stopNodes(m)
	s, err := recovery.ReadNewest(m.dir)
	if err != nil {
		return err
	}
	host := w.net.Host(m.name)
	defer host.Crash()
	s.Dial = host.Dial
	if _, err := s.CatchUpWithSurvivors(w.t.Context(), nil); err != nil {
		return err
	}
	_, err = s.CreateSuccessor(m.newSuccessor(clusterID))
	return err
}

func (w *twoSiteWorld) takeBackup(m *siteMachine) []byte {
	var backup bytes.Buffer
	w.must(archive.Write(&backup, m.node.group.Latest()))
	return backup.Bytes()
}

// rollBackOn stops the node and runs rondo restore --replace --old-nodes-are-off.
func (w *twoSiteWorld) rollBackOn(m *siteMachine, backup []byte, clusterID string) {
	w.stopNodes(m)
	state, err := archive.Read(bytes.NewReader(backup))
	w.must(err)
	next := m.newSuccessor(clusterID)
	next.FromBackup = true
	_, err = next.Create(state)
	w.must(err)
}

// decideOn runs rondo recover --confirm, --abandon or --rejoin.
func (w *twoSiteWorld) decideOn(m *siteMachine, d recovery.Decision) error {
	if m.node == nil {
		sleep(w.t.Context(), time.Millisecond)
		return recovery.ApplyDecision(m.dir, m.name, d)
	}
	if err := recovery.CheckDecision(m.dir, d); err != nil {
		return err
	}
	w.must(storage.SetDecisionOf(m.dir, string(d)))
	stored := string(d)
	for tries := 0; tries < 300 && recovery.IsPendingDecision(stored); tries++ {
		w.passTime(100 * time.Millisecond)
		stored, _ = storage.DecisionOf(m.dir)
	}
	w.must(storage.SetDecisionOf(m.dir, ""))
	if stored != "" {
		return errors.New(stored)
	}
	return nil
}

// findAdvised returns the machines whose status names the command for d.
func (w *twoSiteWorld) findAdvised(d recovery.Decision) []*siteMachine {
	isOther := func(m *siteMachine) bool { return !strings.Contains(m.statusText(), "rondo recover --"+string(d)) }
	return slices.DeleteFunc(slices.Clone(w.machines), isOther)
}

// wantOnlyServing checks that exactly count nodes accept a write, all in one cluster.
func (w *twoSiteWorld) wantOnlyServing(clusterID string, count int) {
	w.t.Helper()
	if serving := w.sendWrites(w.machines...); len(serving) != 1 || len(serving[clusterID]) != count {
		w.t.Fatalf("the clusters %v serve, %s with %d nodes; want only that one, with %d",
			slices.Sorted(maps.Keys(serving)), clusterID, len(serving[clusterID]), count)
	}
}

// rejoinAndCheckWrites runs --rejoin where the status says so. All nodes must then serve, and every acknowledged
// write must be in the cluster or in the output of a node's --missed. It returns the number of the latter.
func (w *twoSiteWorld) rejoinAndCheckWrites(clusterID string) (missing int) {
	w.t.Helper()
	for _, m := range w.findAdvised(recovery.Rejoin) {
		w.must(w.decideOn(m, recovery.Rejoin))
	}
	w.passTime(meetingTime)
	w.wantOnlyServing(clusterID, len(w.machines))
	_, err := w.machines[0].node.group.Fence(w.t.Context())
	w.must(err)
	state := w.machines[0].node.group.Latest()
	listed := w.listLostConversations()
	for _, id := range w.acknowledged {
		if assigneeOf(state, id) != "" {
			continue
		}
		missing++
		if !listed[id] {
			w.t.Errorf("%s was acknowledged, but is neither in the cluster nor listed as missing", id)
		}
	}
	return missing
}

func (w *twoSiteWorld) listLostConversations() map[store.ConversationID]bool {
	listed := map[store.ConversationID]bool{}
	for _, m := range w.machines {
		for _, replaced := range recovery.ListReplacedDirectories(m.dir) {
			s, err := recovery.Read(replaced.Path)
			if errors.Is(err, recovery.ErrNoState) {
				continue
			}
			w.must(err)
			for event := range s.EventsAfter(replaced.SharedIndex) {
				conversation, _ := s.State.ConversationIncludingDeleted(event.Conversation)
				listed[conversation.ID] = true
			}
		}
	}
	return listed
}
