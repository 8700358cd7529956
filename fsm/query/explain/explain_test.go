package explain

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

var update = flag.Bool("update", false, "rewrite the generated files; scripts/generate sets this flag")

// A fixture is a single-node cluster that writes an explanation of each decision.
type fixture struct {
	t     *testing.T
	state *store.State
	nowMs int64
	keys  int
	out   strings.Builder

	timeline strings.Builder // the entry of every event about a conversation
}

func newFixture(t *testing.T) *fixture {
	d := &fixture{t: t, state: store.NewState(), nowMs: time.Date(2026, 11, 21, 9, 0, 0, 0, time.UTC).UnixMilli()}
	d.applyAndExplain("system:node", fsm.BeginTerm{Node: "n1", Term: 1, ClusterID: "test"})
	return d
}

// applyAndExplain applies an entry ten seconds after the previous one, and explains each of its decisions.
func (d *fixture) applyAndExplain(actor string, commands ...fsm.Command) {
	d.t.Helper()
	d.nowMs += 10_000
	var items []fsm.Item
	for _, c := range commands {
		d.keys++
		it := fsm.NewItem(c, actor, "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(d.keys)})
		it.NotAfterMs = d.nowMs + store.GeneratedKeyLifetimeMs
		items = append(items, it)
	}
	outcomes, err := fsm.Apply(d.state, d.state.Index+1, fsm.Entry{MinFeatureLevel: 1, TimeMs: d.nowMs, Items: items})
	if err != nil {
		d.t.Fatal(err)
	}
	for i, o := range outcomes {
		if o.Rejection != nil {
			d.t.Fatalf("%+v was refused: %s", commands[i], o.Rejection.Detail)
		}
	}
	for rec := range d.state.Records.From(store.RecordID{Index: d.state.Index}) {
		if rec.Decision != nil {
			fmt.Fprintln(&d.out, Decision(d.state, rec))
		}
		if rec.Conversation != 0 {
			d.checkEntry(rec)
		}
	}
}

func (d *fixture) writeTitle(text string) { fmt.Fprintf(&d.out, "\n# %s\n", text) }

func putAgent(id, name string) fsm.Command {
	return fsm.PutAgent{ID: store.AgentID(id), Name: name, SortKey: cbor.ByteString(strings.ToLower(name))}
}

func putPresence(id, status string) fsm.Command {
	return fsm.PutPresence{Agent: store.AgentID(id), Status: status}
}

func putTeam(id, name string, settings store.RotationSettings, members ...store.AgentID) fsm.Command {
	t := fsm.PutTeam{ID: store.TeamID(id), Name: name, Rotation: &settings}
	for _, m := range members {
		t.Members = append(t.Members, fsm.TeamMember{Agent: m})
	}
	return t
}

func putInbox(id, name, team string) fsm.Command {
	mode := "rotation"
	if team == "" {
		mode = "manual"
	}
	return fsm.PutInbox{ID: store.InboxID(id), Name: name, Assignment: fsm.InboxAssignment{Mode: mode, Team: store.TeamID(team)}}
}

func openCommand(id, inbox string) fsm.Command {
	return fsm.OpenConversation{ID: store.ConversationID(id), Inbox: store.InboxID(inbox), Contact: "ben"}
}

func (d *fixture) checkGolden(path string) {
	d.t.Helper()
	d.compareWithFile(path, d.out.String())
	d.compareWithFile(strings.TrimSuffix(path, ".txt")+"_timeline.txt", d.timeline.String())
}

func (d *fixture) compareWithFile(path, got string) {
	d.t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			d.t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		d.t.Fatal(err)
	}
	if got != string(want) {
		d.t.Errorf("the texts have changed; run scripts/generate and review the diff:\n%s\nwant:\n%s", got, want)
	}
}

// TestDecisionsInWords explains a day at a support desk. The texts are for people, so read the golden file
// when it changes.
func TestDecisionsInWords(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous", fsm.PutAgent{ID: "ann", Name: "Ann", SortKey: cbor.ByteString("ann"), Role: "supervisor"}, putAgent("bob", "Bob"), putAgent("cleo", "Cleo"), putAgent("dan", "Dan"), putAgent("dan2", "Dan"),
		fsm.PutContact{ID: "ben", Name: "Ben"}, putTeam("sales", "Sales", store.RotationSettings{}, "ann", "bob", "cleo"), putInbox("support", "Support", "sales"))
	d.applyAndExplain("agent:ann", putPresence("ann", "available"), putPresence("bob", "available"), putPresence("cleo", "available"))
	d.writeTitle("a rotation")
	d.applyAndExplain("system:anonymous", openCommand("c1", "support"))
	d.applyAndExplain("agent:bob", putPresence("bob", "away"))
	d.applyAndExplain("connector:twilio", fsm.ReceiveMessage{Inbox: "support", ID: "m1", From: store.Sender{Address: "+1", Name: "Eve"}, MintedContact: "eve", MintedID: "c2"})
	d.writeTitle("people decide")
	d.applyAndExplain("agent:ann", fsm.AssignConversation{Conversation: "c2", Agent: "bob"})
	d.applyAndExplain("agent:ann", fsm.UnassignConversation{Conversation: "c2"})
	d.applyAndExplain("agent:cleo", fsm.ClaimConversation{Conversation: "c2", Agent: "cleo"})
	d.applyAndExplain("agent:bob", fsm.RequeueConversation{Conversation: "c2"})
	d.applyAndExplain("agent:ann", fsm.CloseConversation{Conversation: "c2"})
	d.applyAndExplain("agent:ann", fsm.ReopenConversation{Conversation: "c2"})
	d.writeTitle("nobody")
	d.applyAndExplain("agent:ann", putPresence("ann", "in_break"), putPresence("cleo", "unavailable"))
	d.applyAndExplain("system:anonymous", openCommand("c3", "support"), openCommand("c4", "support"))
	d.nowMs += 24 * 3600 * 1000
	d.applyAndExplain("system:anonymous", openCommand("c5", "support"))
	d.applyAndExplain("agent:cleo", putPresence("cleo", "available"))
	d.nowMs += 60_000
	d.applyAndExplain("system:anonymous")
	d.writeTitle("fallbacks and other inboxes")
	d.applyAndExplain("system:anonymous", putTeam("late", "Late", store.RotationSettings{Per: "inbox", Order: "list", Fallback: &store.FallbackSettings{To: "agent", Agent: "dan"}}, "dan2", "bob"),
		putInbox("night", "Night", "late"), putInbox("post", "Post", ""), putTeam("empty", "Empty", store.RotationSettings{}), putInbox("lost", "Lost", "empty"))
	d.applyAndExplain("system:anonymous", openCommand("n1", "night"))
	d.applyAndExplain("agent:dan2", putPresence("dan2", "available"))
	d.applyAndExplain("system:anonymous", openCommand("n2", "night"))
	d.applyAndExplain("system:anonymous", openCommand("n3", "night"))
	d.applyAndExplain("system:anonymous", openCommand("p1", "post"), openCommand("l1", "lost"))
	d.applyAndExplain("agent:ann", fsm.OpenConversation{ID: "o1", Inbox: "support", Contact: "ben", Direction: "outbound"})
	d.applyAndExplain("system:anonymous", putTeam("late", "Late", store.RotationSettings{Fallback: &store.FallbackSettings{To: "team_inbox"}}, "bob"))
	d.applyAndExplain("system:anonymous", openCommand("n4", "night"))
	d.writeTitle("and as that looked later")
	d.applyAndExplain("system:anonymous", putTeam("late", "Early", store.RotationSettings{Order: "name"}, "bob"), putPresence("bob", "available"))
	for rec := range d.state.Records.From(store.RecordID{}) {
		if row, _ := d.state.Conversations.Get(rec.Conversation); rec.Decision != nil && (row.ID == "n2" || row.ID == "c2") {
			fmt.Fprintln(&d.out, Decision(d.state, rec))
		}
	}
	d.checkGolden("testdata/decisions.txt")
}

// TestManySkippedAgents checks that skipped agents beyond those named in the record are counted.
func TestManySkippedAgents(t *testing.T) {
	d := newFixture(t)
	var members []store.AgentID
	for i := range 41 {
		id := fmt.Sprintf("a%02d", i)
		d.applyAndExplain("system:anonymous", putAgent(id, id))
		members = append(members, store.AgentID(id))
	}
	d.applyAndExplain("system:anonymous", fsm.PutContact{ID: "ben", Name: "Ben"}, putTeam("t", "T", store.RotationSettings{}, members...), putInbox("i", "I", "t"))
	for i, m := range members {
		d.applyAndExplain("agent:"+string(m), putPresence(string(m), []string{"away", "in_break"}[i%2]))
	}
	d.applyAndExplain("agent:x", putPresence("a40", "available"))
	d.applyAndExplain("agent:x", openCommand("c1", "i"))
	d.checkGolden("testdata/many.txt")
}

// eachEnumValue calls look with each value of an enum and its name.
func eachEnumValue[E ~uint8](name func(E) string, look func(E, string)) {
	for e := E(0); name(e) != "unknown"; e++ {
		look(e, name(e))
	}
}

// TestEveryEnumValueHasText checks that every kind, reason, note and event has an explanation. The zero value
// of most enums needs none.
func TestEveryEnumValueHasText(t *testing.T) {
	missing := func(where, word, phrase string) {
		if word != "" && phrase == "" {
			t.Errorf("there is nothing to say of %q: add a sentence in %s", word, where)
		}
	}
	sentence := func(s string, _ bool) string { return s }
	seen := map[string]bool{}
	eachEnumValue(store.EventType.String, func(e store.EventType, w string) {
		missing("fsm/store/event.go", w, sentence(e.Sentence()))
		seen[w] = true
	})
	eachEnumValue(store.AssignmentCause.String, func(c store.AssignmentCause, w string) { missing("fsm/store/cause.go", w, sentence(c.Sentence())) })
	eachEnumValue(store.DecisionNote.String, func(n store.DecisionNote, w string) { missing("fsm/store/cause.go", w, sentence(n.Sentence())) })
	eachEnumValue(rotation.Verdict.String, func(v rotation.Verdict, w string) { missing("rotation/verdict.go", w, v.Phrase()) })
	eachEnumValue(store.RingOrder.String, func(_ store.RingOrder, w string) { missing("decision_texts.go", w, orders[w]) })
	eachEnumValue(store.DecisionKind.String, func(_ store.DecisionKind, w string) {
		if _, known := kinds[w]; !known {
			t.Errorf("there is nothing to say of %q: add a sentence in decision_texts.go", w)
		}
	})
	for word := range arrivals {
		if !seen[word] {
			t.Errorf("there is no event %q: remove it from arrivals", word)
		}
	}
}

// TestNoPlaceholderIsLeftUnfilled checks that no combination of values leaves a placeholder unfilled, and
// that values from a newer version are printed verbatim.
func TestNoPlaceholderIsLeftUnfilled(t *testing.T) {
	d := newFixture(t)
	d.applyAndExplain("system:anonymous", putAgent("ann", "{team}"), putTeam("t", "T", store.RotationSettings{}, "ann"), putInbox("i", "I", "t"))
	whole := func(dec store.Decision) {
		t.Helper()
		dec.Rule, dec.RuleRevision, dec.Restriction = "vip", 3, "inbox=i;language=es"
		text := Decision(d.state, store.Record{ID: store.RecordID{Index: 1}, TimeMs: d.nowMs, Seq: 1, Actor: "agent:nobody", Decision: &dec})
		if strings.ContainsAny(text, "{}") || strings.Contains(text, "  ") || strings.Contains(text, "..") || !strings.HasSuffix(text, ".") {
			t.Errorf("%+v: %q", dec, text)
		}
	}
	eachEnumValue(store.DecisionKind.String, func(k store.DecisionKind, _ string) {
		eachEnumValue(store.EventType.String, func(e store.EventType, _ string) { whole(store.Decision{Kind: k, Trigger: e}) })
		eachEnumValue(store.AssignmentCause.String, func(c store.AssignmentCause, _ string) {
			whole(store.Decision{Kind: k, Cause: c, FallbackStep: new(uint8)})
		})
		eachEnumValue(rotation.Verdict.String, func(v rotation.Verdict, _ string) {
			whole(store.Decision{Kind: k, Counts: []store.SkipCount{{Verdict: v, N: 2}}})
		})
	})
	whole(store.Decision{Kind: 200, Trigger: 200, Cause: 200, Notes: []store.DecisionNote{200}, Counts: []store.SkipCount{{Verdict: 200, N: 1}}})
	ann, _ := d.state.Agents.ByID("ann")
	text := Decision(d.state, store.Record{Decision: &store.Decision{Kind: store.DecidedOwner, Assignee: ann.Handle}})
	if !strings.Contains(text, "{team}") {
		t.Errorf("a name was taken for a part to fill in: %q", text)
	}
}
