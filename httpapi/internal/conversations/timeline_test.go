package conversations

import (
	"encoding/json"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/rotation"
)

// A sampleTimeline collects entries with distinct sentences.
type sampleTimeline struct {
	t       *testing.T
	state   *store.State
	entries []timelineEntryView
	seen    map[string]bool
}

func applyJSON[C fsm.Command](s *sampleTimeline, text string) {
	s.t.Helper()
	var command C
	if err := json.Unmarshal([]byte(text), &command); err != nil {
		s.t.Fatal(err)
	}
	s.apply(command)
}

func (s *sampleTimeline) apply(command fsm.Command) {
	s.t.Helper()
	key := store.IdempotencyKey{Source: store.KeyGenerated, Text: strconv.FormatUint(s.state.Index, 10)}
	actor := "system:anonymous"
	if s.state.Index == 0 {
		actor = "system:node"
	}
	outcomes, err := fsm.DryRun(s.state, fsm.NewItem(command, actor, "", key))
	if err != nil {
		s.t.Fatal(err)
	}
	if rejection := outcomes[0].Rejection; rejection != nil {
		s.t.Fatalf("%+v: %+v", command, rejection)
	}
}

func newSampleTimeline(t *testing.T) *sampleTimeline {
	s := &sampleTimeline{t: t, state: store.NewState(), seen: map[string]bool{}}
	s.state.NowMs = time.Date(2026, 11, 21, 9, 0, 0, 0, time.UTC).UnixMilli()
	s.state.FeatureLevel = store.MaxFeatureLevel
	s.apply(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "test"})
	for id, name := range map[store.AgentID]string{"quilla": "Quilla", "xaver": "Xaver", "yrsa": "Yrsa", "zeno": "Zeno"} {
		s.apply(fsm.PutAgent{ID: id, Name: name, SortKey: "a", Collation: collation.Version})
	}
	applyJSON[fsm.PutTeam](s, `{"id":"vega","name":"Vega","members":[{"agent":"quilla"},{"agent":"xaver"}],
		"rotation":{"offer_seconds":45},
		"service_level":{"within_seconds":58,"next_within_seconds":57,"by_priority":[{"priority":7,"within_seconds":33}]},
		"escalations":[{"when":"waiting","after_seconds":420,"do":"supervisors"},{"when":"no_reply","after_seconds":540,"do":"next"},
		{"when":"no_first_reply","after_seconds":660,"do":"agent","agent":"yrsa"},
		{"when":"no_acceptance","after_seconds":780,"do":"priority","priority":3}]}`)
	applyJSON[fsm.PutInbox](s, `{"id":"orion","name":"Orion","assignment":{"mode":"rotation","team":"vega"}}`)
	applyJSON[fsm.PutRule](s, `{"id":"r","name":"Nimbus","on":{"on":"conversation_opened"},"steps":[{"assign":{"team":"vega"}}]}`)
	return s
}

func (s *sampleTimeline) agent(id store.AgentID) store.AgentHandle {
	row, _ := s.state.Agents.ByID(id)
	return row.Handle
}

// add adds the entry of a record that has a value for everything that a sentence can name, after change has edited it.
func (s *sampleTimeline) add(event store.EventType, change func(*store.Record)) {
	team, _ := s.state.Teams.ByID("vega")
	inbox, _ := s.state.Inboxes.ByID("orion")
	rule, _ := s.state.Rules.ByID("r")
	rec := store.Record{Event: event, Actor: "agent:zeno", Agent: s.agent("quilla"), Team: team.Handle, Inbox: inbox.Handle}
	rec.ID, rec.Seq, rec.TimeMs = store.RecordID{Index: uint64(1000 + len(s.entries))}, s.state.Seq+1, s.state.NowMs
	rec.UntilMs, rec.Tags, rec.Priority, rec.Reason = s.state.NowMs+store.DayMs, []string{"kiwi", "mango"}, 7, "Kumquat"
	rec.Rule, rec.Step, rec.Note, rec.Escalation, rec.Outcome = rule.Handle, 3, "n", 1, "done"
	if event == store.OfferWithdrawn {
		rec.Reason = store.WithdrawnDecided.String()
	}
	change(&rec)
	if entry := viewTimelineEntry(s.state, rec, nil); !s.seen[entry.Sentence] {
		s.seen[entry.Sentence] = true
		s.entries = append(s.entries, entry)
	}
}

// addDecision adds a turn, after change has edited it.
func (s *sampleTimeline) addDecision(change func(*store.Record, *store.Decision)) {
	s.add(store.ConversationAssigned, func(rec *store.Record) {
		rec.Reason = ""
		rec.Decision = &store.Decision{Kind: store.DecidedRotation, Trigger: store.QueueResumed, Assignee: s.agent("quilla")}
		rec.Decision.PreviousAssignee, rec.Decision.CursorBefore = s.agent("xaver"), s.agent("yrsa")
		change(rec, rec.Decision)
	})
}

func listEnum[E interface {
	~uint8
	String() string
}]() (values []E) {
	for value := E(0); value.String() != "unknown"; value++ {
		if value.String() != "" {
			values = append(values, value)
		}
	}
	return values
}

var eventVariants = []func(*store.Record){
	func(*store.Record) {},
	func(rec *store.Record) { rec.MessageID = "m" },
	func(rec *store.Record) { rec.SelfReported = true },
	func(rec *store.Record) { rec.Late = true },
	func(rec *store.Record) { rec.Automatic = true },
	func(rec *store.Record) { rec.LaterReply = true },
	func(rec *store.Record) { rec.UntilMs, rec.Note, rec.Tags, rec.Priority = 0, "", nil, 0 },
	func(rec *store.Record) { rec.Routing.Requires.Skills = []store.SkillNeed{{Skill: "papaya", Level: 6}} },
	func(rec *store.Record) { rec.Actor = "agent:quilla" },
	func(rec *store.Record) { rec.Actor = "rule:r" },
	func(rec *store.Record) { rec.Actor = "token:lychee" },
}

func (s *sampleTimeline) addEvents() {
	for _, event := range listEnum[store.EventType]() {
		for _, variant := range eventVariants {
			s.add(event, variant)
		}
		s.addDecision(func(_ *store.Record, d *store.Decision) { d.Trigger = event })
	}
	s.add(store.ConversationReopened, func(rec *store.Record) { rec.Actor = "system:timer" })
	for _, reason := range listEnum[store.WithdrawalReason]() {
		s.add(store.OfferWithdrawn, func(rec *store.Record) { rec.Reason = reason.String() })
	}
	for _, outcome := range listEnum[store.EscalationOutcome]() {
		for step := range uint8(5) {
			s.add(store.ConversationEscalated, func(rec *store.Record) { rec.Outcome, rec.Escalation = outcome.String(), step })
		}
	}
	for _, outcome := range []string{
		"failed", "too_many_steps", "too_deep", "too_many_rounds", "already_running", "too_many_runs", "decided_by_person", "removed",
		"ended", "conversation_closed", "webhook_failed", "webhook_not_allowed",
	} {
		s.add(store.RuleRan, func(rec *store.Record) { rec.Outcome = outcome })
	}
}

func (s *sampleTimeline) addDecisions() {
	for _, kind := range listEnum[store.DecisionKind]() {
		s.addDecision(func(_ *store.Record, d *store.Decision) { d.Kind = kind })
	}
	for _, note := range listEnum[store.DecisionNote]() {
		s.addDecision(func(_ *store.Record, d *store.Decision) { d.Notes = []store.DecisionNote{note} })
	}
	for _, cause := range listEnum[store.AssignmentCause]() {
		s.addDecision(func(_ *store.Record, d *store.Decision) { d.Kind, d.Assignee, d.Cause = store.DecidedWaiting, 0, cause })
	}
	for _, verdict := range listEnum[rotation.Verdict]()[1:] {
		s.addDecision(func(_ *store.Record, d *store.Decision) {
			d.Skipped, d.Counts = []store.SkippedMember{{Agent: s.agent("zeno"), Verdict: verdict}}, []store.SkipCount{{Verdict: verdict, N: 6}}
		})
	}
	s.addDecision(func(rec *store.Record, d *store.Decision) {
		rec.Event, d.Kind, d.Assignee = store.OfferMade, store.DecidedOffer, 0
	})
	s.addDecision(func(rec *store.Record, d *store.Decision) { rec.Team, d.Kind = 0, store.DecidedTransfer })
	s.addDecision(func(rec *store.Record, d *store.Decision) {
		rec.Reason, d.Rule, d.FallbackStep, d.Restriction = "Kumquat", "r", new(uint8(4)), "language=fi;region=Lapland;skill=papaya>=6"
	})
}

// TestTimelineEntriesHaveFacts checks that the facts tell every kind of entry from the others. With RONDO_TIMELINE_SAMPLES, it
// writes the entries to that file, for the browser test that compares the console's languages.
func TestTimelineEntriesHaveFacts(t *testing.T) {
	s := newSampleTimeline(t)
	s.addEvents()
	s.addDecisions()
	sentences := map[string]string{}
	for _, entry := range s.entries {
		var decision any
		if entry.Decision != nil {
			withoutID := *entry.Decision
			withoutID.ID = ""
			decision = withoutID
		}
		for _, name := range []string{"agent", "team", "inbox", "rule"} {
			if !strings.Contains(entry.Sentence, entry.Facts[name]) {
				t.Errorf("%q does not name the %s %s, but its facts do", entry.Sentence, name, entry.Facts[name])
			}
		}
		facts, _ := json.Marshal([]any{entry.Facts, decision})
		if other, isTaken := sentences[string(facts)]; isTaken {
			t.Errorf("%q and %q have the same facts: %s", other, entry.Sentence, facts)
		}
		sentences[string(facts)] = entry.Sentence
	}
	if path := os.Getenv("RONDO_TIMELINE_SAMPLES"); path != "" {
		samples, _ := json.Marshal(s.entries)
		if err := os.WriteFile(path, samples, 0o600); err != nil {
			t.Fatal(err)
		}
	}
}
