package checker

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

type object = map[string]any

// rotationDecision returns a decision made by the rotation.
func rotationDecision(id, assignee, before string, skipped ...string) object {
	list, counts := []object{}, object{}
	for _, agent := range skipped {
		list = append(list, object{"agent": agent, "reason": "away"})
		counts["away"] = len(list)
	}
	return object{"id": id, "kind": "rotation", "assignee": assignee, "previous_assignee": nil, "cursor_before": before,
		"cursor_after": assignee, "consumed_turn": true, "passed_over": list, "passed_over_counts": counts}
}

// withFields returns a copy of a decision with some fields changed.
func withFields(d object, changes object) object {
	d = maps.Clone(d)
	maps.Copy(d, changes)
	return d
}

// A historyBuilder is a history that has not been serialized yet.
type historyBuilder struct {
	*history.Run
	events []object
}

func (s *historyBuilder) addEvent(id, kind, actor, conversation, agent, status string, decision object) {
	data := object{"actor": actor, "conversation": conversation, "agent": agent, "status": status, "team": "large", "inbox": "l1"}
	if decision != nil {
		data["decision"] = withFields(decision, object{"id": id})
	}
	index, _ := parseEventID(id)
	data["seq"] = index.index
	s.events = append(s.events, object{"id": id, "type": kind, "data": data,
		"time": fmt.Sprintf("2026-11-21T09:00:%02d.000Z", index.index)})
}

// addOfferEvent adds an offer event that no client operation caused.
func (s *historyBuilder) addOfferEvent(id, kind, offer, conversation, agent string) {
	s.addEvent(id, kind, "system:timer", conversation, agent, "", nil)
	s.events[len(s.events)-1]["data"].(object)["offer"] = offer
}

// addOp adds an operation that begins after the previous one has ended.
func (s *historyBuilder) addOp(kind string, subject history.OpArguments, decision, assignee string, revision uint64) {
	n := len(s.Ops) + 1
	s.Ops = append(s.Ops, history.Op{N: n, Kind: kind, Actor: fmt.Sprintf("system:op-%d", n), Subject: subject,
		BeginUs: int64(n * 100), EndUs: int64(n*100 + 50), Outcome: history.OK, Attempts: history.Attempts{Sent: 1},
		Response: history.Response{Node: "n1", Status: 200, Index: revision, Decision: decision, Conversation: subject.Conversation,
			Assignee: assignee, State: cmp.Or(subject.Status, "open"), Revision: revision}})
}

// healthyHistory returns a valid history with two agents and four conversations, one of which was queued.
func healthyHistory() *historyBuilder {
	s := &historyBuilder{Run: &history.Run{
		Config: history.Config{DurationUs: 10e6, Nemeses: []string{"kill"}, Nodes: 2, Rate: 1,
			Teams: []history.Team{{ID: "large", Members: []string{"a1", "a2"}, Inboxes: []string{"l1"}}}},
		Faults:  []history.Fault{{Kind: "kill", Nodes: []string{"n1"}, BeginUs: 1, EndUs: 2}},
		Terms:   []history.Term{{Term: 1, Leader: "n1"}, {Term: 2, Leader: "n2"}},
		Watches: map[string][]history.Event{}, Nodes: map[string]history.Dump{},
		Logs: map[string][]string{
			"n1": {"2026-11-21T09:00:00.000Z [INFO]  n1.raft: election won: term=1 tally=2", "2026-11-21T09:00:00.010Z [INFO]  n1: leads: term=1 index=1"},
			"n2": {"2026-11-21T09:00:05.000Z [INFO]  n2.raft: election won: term=2 tally=2", "2026-11-21T09:00:05.010Z [INFO]  n2: leads: term=2 index=5"},
		},
		End: history.RunSummary{WorkedUs: 1e6, Ended: 10},
	}}
	presence := func(id, actor, agent, status string) {
		s.addEvent(id, typePresence, actor, "", agent, status, nil)
	}
	presence("1.0", "system:set-up", "a1", "available")
	presence("2.0", "system:set-up", "a2", "available")
	s.addEvent("3.0", typeOpened, "system:op-1", "c1", "", "", rotationDecision("3.0", "a1", ""))
	s.addOp(history.Open, history.OpArguments{Conversation: "c1", Inbox: "l1"}, "3.0", "a1", 3)
	s.addEvent("4.0", typeOpened, "system:op-2", "c2", "", "", rotationDecision("4.0", "a2", "a1"))
	s.addOp(history.Open, history.OpArguments{Conversation: "c2", Inbox: "l1"}, "4.0", "a2", 4)
	presence("5.0", "system:op-3", "a1", "away")
	s.addOp(history.Presence, history.OpArguments{Agent: "a1", Status: "away"}, "", "", 5)
	s.addEvent("6.0", typeOpened, "system:op-4", "c3", "", "", rotationDecision("6.0", "a2", "a2", "a1"))
	s.addOp(history.Open, history.OpArguments{Conversation: "c3", Inbox: "l1"}, "6.0", "a2", 6)
	s.addEvent("7.0", typeClosed, "system:op-5", "c1", "", "", nil)
	s.addOp(history.Close, history.OpArguments{Conversation: "c1"}, "", "a1", 7)
	s.addEvent("8.0", "conversation.assigned", "system:op-6", "c3", "", "", object{"kind": "manual", "assignee": "a1", "previous_assignee": "a2"})
	s.addOp(history.Assign, history.OpArguments{Conversation: "c3", Agent: "a1"}, "8.0", "a1", 8)
	presence("9.0", "system:op-7", "a2", "away")
	s.addOp(history.Presence, history.OpArguments{Agent: "a2", Status: "away"}, "", "", 9)
	s.addEvent("10.0", typeOpened, "system:op-8", "c4", "", "", withFields(rotationDecision("10.0", "", "a2", "a1", "a2"),
		object{"kind": "waiting", "reason": "no_one_available", "consumed_turn": false, "cursor_after": "a2"}))
	s.addOp(history.Open, history.OpArguments{Conversation: "c4", Inbox: "l1"}, "10.0", "", 10)
	presence("11.0", "system:op-9", "a1", "available")
	s.addOp(history.Presence, history.OpArguments{Agent: "a1", Status: "available"}, "", "", 11)
	s.addEvent("11.1", "conversation.assigned", "system:op-9", "c4", "", "", rotationDecision("11.1", "a1", "a2"))
	s.addOp(history.Read, history.OpArguments{Conversation: "c4"}, "", "a1", 11)
	again := s.Ops[0]
	again.BeginUs, again.EndUs, again.Attempts = 2000, 2050, history.Attempts{Sent: 1, ResendOf: 1, Replayed: true, Unknown: 1}
	again.Response.Revision, again.Response.State = 7, "closed"
	s.Ops[4].Response.State = "closed"
	s.Ops[1].Attempts.Unknown = 1
	s.Ops = append(s.Ops, again)
	return s
}

// buildRun serializes the history as both nodes and the watchers saw it.
func (s *historyBuilder) buildRun() *history.Run {
	var d history.Dump
	rows := map[string]object{}
	agents := map[string]string{}
	for _, event := range s.events {
		line, _ := json.Marshal(event)
		d.Events = append(d.Events, line)
		data := event["data"].(object)
		if id := data["conversation"].(string); id != "" {
			if rows[id] == nil {
				rows[id] = object{"id": id, "status": "open"}
			}
			rows[id]["revision"] = data["seq"]
			if decision, ok := data["decision"].(object); ok {
				rows[id]["assignee"] = decision["assignee"]
			} else {
				rows[id]["status"] = "closed"
			}
		}
		if id := data["agent"].(string); id != "" {
			agents[id] = data["status"].(string)
		}
		for _, node := range []string{"n1", "n2"} {
			s.Watches[node] = append(s.Watches[node], history.Event{ID: event["id"].(string), Sum: uint64(len(line))})
		}
	}
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		line, _ := json.Marshal(rows[id])
		d.Conversations = append(d.Conversations, line)
	}
	for _, id := range slices.Sorted(maps.Keys(agents)) {
		line, _ := json.Marshal(object{"id": id, "presence": object{"status": agents[id]}})
		d.Agents = append(d.Agents, line)
	}
	s.Nodes["n1"], s.Nodes["n2"] = d, d
	return s.Run
}

func (s *historyBuilder) decision(at int) object {
	return s.events[at]["data"].(object)["decision"].(object)
}

func TestHealthyHistoryPasses(t *testing.T) {
	v := CheckRun(healthyHistory().buildRun())
	if !v.Passed() {
		for _, c := range v.Checks {
			t.Log(c.Name, c.First)
		}
		t.Fatal(v, v.Void)
	}
}

func TestOnlyAWokenConversationKeepsItsPlace(t *testing.T) {
	for _, test := range []struct {
		rest, event string
		position    uint64
		first       string
	}{
		{typeSnoozed, typeReopened, 2, "old"},
		{typeSnoozed, typeReopened, 1, "new"}, // before it was opened
		{typeSnoozed, typeReopened, 5, "new"},
		{typeSnoozed, typeRequeued, 2, "new"},
		{typeClosed, typeReopened, 2, "new"},
	} {
		team := &teamModel{}
		m := &rotationModel{teams: map[string]*teamModel{"t": team}, conversations: map[string]*conversationModel{}}
		waits := &history.Decision{Kind: kindWaiting, Reason: "no_one_available"}
		m.applyDecision(&history.Record{Seq: 2, Type: typeOpened, Conversation: "old", Team: "t", Decision: waits})
		m.applyEvent(&history.Record{Seq: 3, Type: test.rest, Conversation: "old"})
		m.applyDecision(&history.Record{Seq: 4, Type: typeOpened, Conversation: "new", Team: "t", Decision: waits})
		routing := history.Routing{QueuedAtSeq: test.position}
		m.applyDecision(&history.Record{Seq: 5, Type: test.event, Conversation: "old", Team: "t", Decision: waits, Routing: routing})
		if got := m.oldestWaiting(team); got != test.first {
			t.Errorf("%+v: %s is first", test, got)
		}
	}
}

// TestRequeueKeepsThePlaceForColleagues queues "waited", then requeues the older "old" from a1, and then queues "later".
func TestRequeueKeepsThePlaceForColleagues(t *testing.T) {
	for _, test := range []struct{ agent, gets, overtaken string }{
		{"a2", "old", ""},
		{"a2", "waited", "old"},
		{"a1", "waited", ""},
		{"a1", "old", "waited"},
		{"a1", "later", "waited"},
	} {
		team := &teamModel{}
		m := &rotationModel{teams: map[string]*teamModel{"t": team}, conversations: map[string]*conversationModel{}}
		waits := &history.Decision{Kind: kindWaiting, Reason: "no_one_available"}
		m.applyDecision(&history.Record{Seq: 2, Type: typeOpened, Conversation: "old", Decision: &history.Decision{Assignee: "a1"}})
		m.applyDecision(&history.Record{Seq: 3, Type: typeOpened, Conversation: "waited", Team: "t", Decision: waits})
		requeue := &history.Record{Seq: 4, Number: 4, Type: typeRequeued, Conversation: "old", Team: "t", Decision: waits}
		requeue.Routing.QueuedAtSeq = 2
		m.excludeRequeuedAssignee(requeue, &history.Op{Kind: history.Requeue, Subject: history.OpArguments{Conversation: "old"}})
		m.applyDecision(requeue)
		m.applyDecision(&history.Record{Seq: 5, Type: typeOpened, Conversation: "later", Team: "t", Decision: waits})
		turn := &history.Record{Conversation: test.gets, Decision: &history.Decision{Assignee: test.agent}}
		if got := m.findOvertaken(team, turn); got != test.overtaken {
			t.Errorf("%s gets %s: overtakes %q, want %q", test.agent, test.gets, got, test.overtaken)
		}
	}
}

// TestCorruptedEventsAreDetected corrupts the history before it is serialized, as if the cluster had made a
// mistake.
func TestCorruptedEventsAreDetected(t *testing.T) {
	for _, test := range []struct {
		what, broken, says string
		doctor             func(*historyBuilder)
	}{
		{"a decision is gone", "lost", "decision 4.0 for c2, which is missing", func(s *historyBuilder) { s.events = slices.Delete(s.events, 3, 4) }},
		{"a close left no record", "lost", "close system:op-5 was acknowledged but produced no event", func(s *historyBuilder) { s.events = slices.Delete(s.events, 6, 7) }},
		{"presence was undone", "lost", "the status of a1 was set to available, but is away", func(s *historyBuilder) {
			s.addEvent("12.0", typePresence, "system:set-up", "", "a1", "away", nil)
		}},
		{"decided twice", "repeated", "open system:op-1 took effect 2 times", func(s *historyBuilder) {
			s.addEvent("12.0", typeOpened, "system:op-1", "c1", "", "", rotationDecision("12.0", "a1", "a1", "a2"))
		}},
		{"refused, and yet done", "repeated", "failed (refused, ) but took effect", func(s *historyBuilder) { s.Ops[3].Outcome = history.Rejected }},
		{"nobody sent it", "repeated", "which no client used", func(s *historyBuilder) { s.events[4]["data"].(object)["actor"] = "system:op-77" }},
		{"another answer the second time", "repeated", "was resent and returned", func(s *historyBuilder) { s.Ops[len(s.Ops)-1].Response.Decision = "4.0" }},
		{"a replay that does not say so", "repeated", "not marked as a replay", func(s *historyBuilder) { s.Ops[len(s.Ops)-1].Attempts.Replayed = false }},
		{"the key says no", "repeated", "idempotency key gave 409", func(s *historyBuilder) { s.Ops[1].Attempts.Resolved = 409 }},
		{"decided out of order", "reordered", "open system:op-1 was decided at 3.0, although system:op-2", func(s *historyBuilder) {
			s.Ops[0].BeginUs, s.Ops[0].EndUs = 270, 280
		}},
		{"an old index", "stale", "returned index 9, but 10 was already", func(s *historyBuilder) { s.Ops[9].Response.Index = 9 }},
		{"an old revision", "stale", "returned revision 9 of c4", func(s *historyBuilder) { s.Ops[9].Response.Revision = 9 }},
		{"not found", "stale", "did not find c4", func(s *historyBuilder) {
			s.Ops[9].Outcome, s.Ops[9].Response = history.Rejected, history.Response{Status: 404}
		}},
		{"two contents of a revision", "stale", "revision 10 of c4 was open with assignee", func(s *historyBuilder) { s.Ops[9].Response.Revision = 10 }},
		{"time goes back", "time", "7.0 has the timestamp", func(s *historyBuilder) { s.events[6]["time"] = "2026-11-21T08:59:00.000Z" }},
		{"the wrong turn", "ring", "it was the turn of a1", func(s *historyBuilder) {
			maps.Copy(s.decision(2), object{"assignee": "a2", "cursor_after": "a2"})
		}},
		{"the wrong cursor", "ring", "the cursor moved from", func(s *historyBuilder) { s.decision(3)["cursor_before"] = "a2" }},
		{"somebody passed over in silence", "ring", "], expected [{a1 away}]", func(s *historyBuilder) { s.decision(5)["passed_over"] = []object{} }},
		{"the wrong reason", "ring", "], expected [{a1 away}]", func(s *historyBuilder) {
			s.decision(5)["passed_over"] = []object{{"agent": "a1", "reason": "in_break"}}
		}},
		{"waits without need", "ring", "queued although a1 was available", func(s *historyBuilder) {
			s.addEvent("12.0", typeOpened, "system:set-up", "c5", "", "", withFields(rotationDecision("", "", "a1"),
				object{"kind": "waiting", "reason": "no_one_available", "consumed_turn": false, "cursor_after": "a1"}))
		}},
		{"overtaken", "ring", "overtook c4 in the queue", func(s *historyBuilder) {
			s.events[len(s.events)-1]["data"].(object)["conversation"] = "c5"
		}},
		{"claimed from under somebody", "ring", "claimed by a2 while assigned to a1", func(s *historyBuilder) {
			maps.Copy(s.decision(7), object{"kind": "claim", "assignee": "a2", "previous_assignee": "a1"})
			maps.Copy(s.decision(5), object{"assignee": "a1"})
		}},
		{"offered to two", "offers", "offers o1 to d2 while offer 1 of o1 to d1 is open", func(s *historyBuilder) {
			s.addOfferEvent("12.0", typeOffered, "1", "o1", "d1")
			s.addOfferEvent("13.0", typeOffered, "2", "o1", "d2")
		}},
		{"two offers to one", "offers", "offers o2 to d1 while offer 1 of o1 to d1 is open", func(s *historyBuilder) {
			s.addOfferEvent("12.0", typeOffered, "1", "o1", "d1")
			s.addOfferEvent("13.0", typeOffered, "2", "o2", "d1")
		}},
		{"accepted behind its end", "offers", "which is not open (offer.timed_out)", func(s *historyBuilder) {
			s.addOfferEvent("12.0", typeOffered, "1", "o1", "d1")
			s.addOfferEvent("13.0", typeTimedOut, "1", "o1", "d1")
			s.addOfferEvent("14.0", typeAccepted, "1", "o1", "d1")
		}},
		{"two had it", "ring", "previous_assignee is a1, expected a2", func(s *historyBuilder) { s.decision(7)["previous_assignee"] = "a1" }},
	} {
		t.Run(test.what, func(t *testing.T) {
			s := healthyHistory()
			test.doctor(s)
			wantViolation(t, CheckRun(s.buildRun()), test.broken, test.says)
		})
	}
}

// TestCorruptedRunIsDetected corrupts the serialized run, so that its observations disagree.
func TestCorruptedRunIsDetected(t *testing.T) {
	for _, test := range []struct {
		what, broken, says string
		doctor             func(*history.Run)
	}{
		{"a conversation is gone", "lost", "conversation c1 does not exist", func(r *history.Run) { dropRow(r, 0) }},
		{"a watcher missed one", "events", "saw 4.0, expected 3.0", func(r *history.Run) { r.Watches["n2"] = slices.Delete(r.Watches["n2"], 2, 3) }},
		{"a watcher saw one twice", "events", "saw 3.0, expected 4.0", func(r *history.Run) {
			r.Watches["n2"] = slices.Insert(r.Watches["n2"], 3, r.Watches["n2"][2])
		}},
		{"a watcher saw something else", "events", "saw different content for event 3.0", func(r *history.Run) { r.Watches["n2"][2].Sum++ }},
		{"a watcher did not see the end", "events", "5 of 12 events", func(r *history.Run) { r.Watches["n1"] = r.Watches["n1"][:5] }},
		{"a watcher was reset", "events", "was reset at", func(r *history.Run) { r.Watches["n1"][1].Reset = true }},
		{"a watcher saw nothing", "events", "1 of 2 watchers", func(r *history.Run) { delete(r.Watches, "n1") }},
		{"a node differs", "nodes", "conversations of n1 and n2 differ in line 1", func(r *history.Run) {
			d := r.Nodes["n2"]
			d.Conversations = slices.Clone(d.Conversations)
			d.Conversations[0] = []byte(`{"id":"c1","status":"open"}`)
			r.Nodes["n2"] = d
		}},
		{"a node has less", "nodes", "n1 has 2 agents and n2 has 1", func(r *history.Run) {
			d := r.Nodes["n2"]
			d.Agents = d.Agents[:1]
			r.Nodes["n2"] = d
		}},
		{"a node is missing", "nodes", "1 of 2 nodes could be read", func(r *history.Run) { delete(r.Nodes, "n2") }},
		{"no node is left", "readable", "no node could be read", func(r *history.Run) {
			r.Config.Webhook, r.Config.Batches, r.Config.Snoozes = true, true, true
			clear(r.Nodes)
		}},
		{"a server ended", "servers", "n2 exited unexpectedly", func(r *history.Run) { r.Exits = []history.Exit{{Node: "n2", AtUs: 5e6, How: "exit status 2"}} }},
		{"another node's disk", "servers", "n2 exited unexpectedly", func(r *history.Run) {
			r.Faults = append(r.Faults, history.Fault{Kind: "disk", Nodes: []string{"n1"}, BeginUs: 4e6, EndUs: 6e6})
			r.Exits = []history.Exit{{Node: "n2", AtUs: 5e6}}
		}},
		{"a member is gone", "offers", `d1 was set to "in" in team desk by system:op-11, but is "out"`, func(r *history.Run) {
			r.Config.Teams = []history.Team{r.Config.Teams[0], {ID: "desk", Members: []string{"d1"}, Changes: true}}
			r.Ops = append(r.Ops, history.Op{N: 11, Kind: history.Member, Actor: "system:op-11", Outcome: history.OK,
				Subject: history.OpArguments{Agent: "d1", Status: history.In}})
			for id, d := range r.Nodes {
				d.Teams = [][]byte{[]byte(`{"members":[{"agent":"a1"}]}`), []byte(`{"members":[]}`)}
				r.Nodes[id] = d
			}
		}},
		{"two nodes won one term", "leaders", "term 2 has several leaders: n1, n2", func(r *history.Run) {
			r.Logs["n1"] = append(r.Logs["n1"], "2026-11-21T09:00:05.000Z [INFO]  n1.raft: election won: term=2 tally=2")
		}},
		{"a node leads a term that it did not win", "leaders", "term 2 has several leaders: n1-2, n2", func(r *history.Run) {
			r.Logs["n1"] = append(r.Logs["n1"], "2026-11-21T09:00:05.000Z [INFO]  n1-2: became leader: term=2 index=5")
		}},
		{"a late snapshot is installed", "snapshots", "n2 installed a snapshot of index 7 after one of index 7", func(r *history.Run) {
			r.Logs["n2"] = slices.Concat(r.Logs["n2"], installs, installs)
		}},
		{"a damaged node panics", "servers", "n2 panicked: panic: page 3", func(r *history.Run) {
			addDamageFault(r, "n2", "start it with an empty data directory and a new node_id")
			r.Logs["n2"] = append(r.Logs["n2"], "panic: page 3 already freed")
		}},
		{"a damaged node names no repair", "servers", "without naming the repair", func(r *history.Run) { addDamageFault(r, "n2", "invalid database") }},
		{"another node was damaged", "servers", "n2 exited unexpectedly", func(r *history.Run) {
			addDamageFault(r, "n1", "start it with an empty data directory and a new node_id")
		}},
		{"no recovery", "servers", "n1 has not recovered", func(r *history.Run) { r.End.Problems = []string{"n1 has not recovered"} }},
		{"a record that is none", "readable", "cannot be parsed", func(r *history.Run) {
			d := r.Nodes["n1"]
			d.Events = append(slices.Clone(d.Events), []byte(`{"id":"x"}`))
			r.Nodes["n1"] = d
		}},
	} {
		t.Run(test.what, func(t *testing.T) {
			run := healthyHistory().buildRun()
			test.doctor(run)
			wantViolation(t, CheckRun(run), test.broken, test.says)
		})
	}
}

var installs = []string{"[INFO]  n2: snapshot restored: index=7 conversations=0", "[INFO]  n2.raft: Installed remote snapshot"}

// TestSnapshotAfterRestart checks that a wiped node may install the same snapshot again.
func TestSnapshotAfterRestart(t *testing.T) {
	run := healthyHistory().buildRun()
	run.Logs["n2"] = slices.Concat(installs, []string{"[INFO]  n2.raft: initial configuration: index=0"}, installs)
	if v := CheckRun(run); !v.Passed() {
		t.Error(v)
	}
}

// addDamageFault adds damage to the files of a node, after which n2 ends with the given output.
func addDamageFault(r *history.Run, node, output string) {
	r.Faults = append(r.Faults, history.Fault{Kind: "damage", Nodes: []string{"n1", "n2"}, Damaged: node, BeginUs: 4e6, EndUs: 6e6})
	r.Exits = []history.Exit{{Node: "n2", AtUs: 60e6, How: "exit status 1", Output: output}}
}

// TestDamagedNodeMayExit checks that a damaged node may exit, however late, if it names the repair.
func TestDamagedNodeMayExit(t *testing.T) {
	run := healthyHistory().buildRun()
	addDamageFault(run, "n2", "start it with an empty data directory and a new node_id")
	if v := CheckRun(run); !v.Passed() {
		t.Error(v, v.Checks[len(v.Checks)-1].First)
	}
}

// TestBatchViolations checks that a batch's records must match its lines, once each and in order.
func TestBatchViolations(t *testing.T) {
	for _, test := range []struct{ what, outcome, happened, says string }{
		{"in order", history.OK, "open a1 a2 close", ""},
		{"unknown and begun", history.Unknown, "open a1", ""},
		{"out of order", history.OK, "open a2 a1 close", "line 2 is assign a1, but event 13.0 is assign a2"},
		{"a line twice", history.OK, "open a1 a1 a2 close", "line 3 is assign a2, but event 14.0 is assign a1"},
		{"the last line twice", history.OK, "open a1 a2 close close", "has 4 lines but produced 5 events"},
		{"the last line lost", history.OK, "open a1 a2", "has 4 lines but produced 3 events"},
		{"unknown with a gap", history.Unknown, "open a2", "line 2 is assign a1"},
		{"a line rejected", history.Rejected, "", "was rejected"},
	} {
		t.Run(test.what, func(t *testing.T) {
			s := healthyHistory()
			s.Config.Batches = true
			s.addOp(history.Batch, history.OpArguments{Conversation: "b1", Agents: []string{"a1", "a2"}}, "", "", 0)
			op := &s.Ops[len(s.Ops)-1]
			op.Outcome = test.outcome
			op.Response.Decision, op.Response.Revision = "12.0", 12
			previous := ""
			for i, step := range strings.Fields(test.happened) {
				id := fmt.Sprintf("%d.0", 12+i)
				switch step {
				case "open":
					s.addEvent(id, typeOpened, op.Actor, "b1", "", "", object{"kind": "manual"})
				case "close":
					s.addEvent(id, typeClosed, op.Actor, "b1", "", "", nil)
				default:
					s.addEvent(id, typeAssigned, op.Actor, "b1", "", "", object{"kind": "manual", "assignee": step, "previous_assignee": previous})
					previous = step
				}
			}
			v := CheckRun(s.buildRun())
			if test.says != "" {
				wantViolation(t, v, "batches", test.says)
			} else if strings.HasPrefix(v.String(), "violation") {
				t.Error(v)
			}
		})
	}
}

func dropRow(r *history.Run, at int) {
	for name, d := range r.Nodes {
		d.Conversations = slices.Delete(slices.Clone(d.Conversations), at, at+1)
		r.Nodes[name] = d
	}
}

func wantViolation(t *testing.T, v Verdict, broken, message string) {
	t.Helper()
	if !strings.HasPrefix(v.String(), "violation: ") || v.Passed() {
		t.Errorf("the verdict is %s", v)
	}
	for _, c := range v.Checks {
		if c.Name == broken {
			if !strings.Contains(strings.Join(c.First, "\n"), message) {
				t.Errorf("%s says %q, want %q", broken, c.First, message)
			}
			return
		}
	}
	t.Errorf("there is no check %s", broken)
}

// TestNodeMayExitOnDiskFault checks that a node is allowed to exit during a disk fault.
func TestNodeMayExitOnDiskFault(t *testing.T) {
	run := healthyHistory().buildRun()
	run.Faults = append(run.Faults, history.Fault{Kind: "disk", Nodes: []string{"n2"}, BeginUs: 4e6, EndUs: 6e6})
	run.Exits = []history.Exit{{Node: "n2", AtUs: 5e6, How: "exit status 3"}}
	if v := CheckRun(run); !v.Passed() {
		t.Error(v, v.Checks[len(v.Checks)-1].First)
	}
}

func TestInconclusiveRuns(t *testing.T) {
	for _, test := range []struct {
		what, says string
		doctor     func(*history.Run)
	}{
		{"too slow", "10 operations per second, need 11", func(r *history.Run) { r.Config.Rate = 11 }},
		{"no fault", "0 faults of kind kill, need 1", func(r *history.Run) { r.Faults = nil }},
		{"one kind is missing", "0 faults of kind power", func(r *history.Run) { r.Config.Nemeses = append(r.Config.Nemeses, "power") }},
		{"one fault at a time", "0 faults overlapped, need 2", func(r *history.Run) {
			r.Config.Nemeses, r.Config.DurationUs = append(r.Config.Nemeses, "power"), 80e6
		}},
		{"no fault between regions met another", "0 faults between regions overlapped, need 2", func(r *history.Run) {
			r.Config.Nemeses, r.Config.DurationUs, r.Config.Lines = append(r.Config.Nemeses, "region"), 80e6, true
			for range 2 {
				r.Faults = append(r.Faults, history.Fault{Kind: "kill", Overlaps: true}, history.Fault{Kind: "region", Line: true})
			}
		}},
		{"nobody accepted an offer", "0 operations of kind offer", func(r *history.Run) { r.Config.Teams[0].Changes = true }},
		{"a fault hit nothing", "0 faults of kind delay", func(r *history.Run) {
			r.Config.Nemeses, r.Faults = append(r.Config.Nemeses, "delay"), append(r.Faults, history.Fault{Kind: "delay", Missed: true})
		}},
		{"too few operations", "operations, need 1000000", func(r *history.Run) { r.Config.MinOps = 1e6 }},
		{"no batch", "0 batches succeeded", func(r *history.Run) { r.Config.Batches = true }},
		{"an unused replica", "read replica n2 served 0 requests of kind write", func(r *history.Run) { r.Config.Replicas = []string{"n2"} }},
		{"no stale read on a replica", "read replica n1 served 0 requests of kind stale", func(r *history.Run) { r.Config.Replicas = []string{"n1"} }},
		{"no logs", "the logs name no leader", func(r *history.Run) { clear(r.Logs) }},
		{"no leader change", "0 leader changes", func(r *history.Run) { r.Terms = r.Terms[:1] }},
		{"no unknown outcome", "0 write attempts had an unknown outcome", func(r *history.Run) {
			for i := range r.Ops {
				r.Ops[i].Attempts.Unknown = 0
			}
		}},
	} {
		t.Run(test.what, func(t *testing.T) {
			run := healthyHistory().buildRun()
			test.doctor(run)
			v := CheckRun(run)
			if v.Passed() || v.String() != "void" || !strings.Contains(strings.Join(v.Void, "\n"), test.says) {
				t.Errorf("%s: %q, want %q", v, v.Void, test.says)
			}
		})
	}
}

func TestSlowRunWithEnoughOperationsPasses(t *testing.T) {
	run := healthyHistory().buildRun()
	run.Config.Rate = 0
	run.Config.MinOps = run.End.Ended
	run.End.WorkedUs *= 1000
	if v := CheckRun(run); !v.Passed() {
		t.Errorf("%s: %q", v, v.Void)
	}
}
