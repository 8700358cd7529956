package fsm

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/fxamacker/cbor/v2"

	"github.com/rondohq/rondo/fsm/store"
)

// localeLogVariable names the log file that a subprocess of TestResultsAreIndependentOfLocale applies.
const localeLogVariable = "RONDO_TEST_PLACE_LOG"

// TestResultsAreIndependentOfLocale checks that the same log gives the same state regardless of the machine's
// time zone, language and time zone database.
func TestResultsAreIndependentOfLocale(t *testing.T) {
	if path := os.Getenv(localeLogVariable); path != "" {
		applyLocaleLog(t, path)
		return
	}
	path := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(path, store.Encode(localeTestEntries()), 0o600); err != nil {
		t.Fatal(err)
	}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	states := map[string][]string{}
	for _, env := range [][]string{
		{"TZ=UTC", "LANG=C"}, {"TZ=Pacific/Auckland", "LANG=tr_TR.UTF-8", "LC_ALL=tr_TR.UTF-8"},
		{"TZ=America/St_Johns", "LANG=de_DE.UTF-8", "ZONEINFO=" + filepath.Join(t.TempDir(), "none")},
	} {
		run := exec.CommandContext(t.Context(), self, "-test.run=^TestResultsAreIndependentOfLocale$", "-test.v")
		run.Env = append(append(os.Environ(), localeLogVariable+"="+path), env...)
		out, err := run.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", env, err, out)
		}
		_, state, found := strings.Cut(string(out), "state ")
		if state, _, _ = strings.Cut(state, "\n"); !found {
			t.Fatalf("%v says nothing of its state:\n%s", env, out)
		}
		states[state] = append(states[state], env[0])
	}
	if len(states) != 1 {
		t.Errorf("one log, and several states: %v", states)
	}
}

// applyLocaleLog applies a log and prints the result. A log with too few events would prove nothing.
func applyLocaleLog(t *testing.T, path string) {
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var entries []Entry
	if err := cbor.Unmarshal(data, &entries); err != nil {
		t.Fatal(err)
	}
	s, events := store.NewState(), map[store.EventType]int{}
	for i, entry := range entries {
		out, err := Apply(s, uint64(i+1), entry)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range out {
			if o.Rejection != nil {
				t.Fatalf("entry %d: %s", i+1, o.Rejection.Detail)
			}
		}
	}
	for rec := range s.Records.From(store.RecordID{}) {
		events[rec.Event]++
	}
	if events[store.ScheduleOpened] < 5 || events[store.ScheduleClosed] < 5 || events[store.ShiftBegan] < 3 || events[store.RuleRan] < 20 || events[store.RuleWaits] < 20 {
		t.Fatalf("void: it tells too little: %v", events)
	}
	var b bytes.Buffer
	if err := s.WriteSnapshot(&b); err != nil {
		t.Fatal(err)
	}
	fmt.Printf("state %x\n", sha256.Sum256(b.Bytes()))
}

// localeTestEntries returns a log of a day or two for a team with shifts, office hours and rules.
func localeTestEntries() (entries []Entry) {
	nowMs, n := int64(1_800_000_000_000), 0
	entry := func(commands ...Command) {
		e := Entry{Format: EntryFormat, MinFeatureLevel: 1, TimeMs: nowMs}
		for _, c := range commands {
			n++
			it := NewItem(c, "system:test", "asserted", store.IdempotencyKey{Source: store.KeyGenerated, Scope: "", Text: fmt.Sprint(n)})
			it.NotAfterMs = nowMs + 60_000
			e.Items = append(e.Items, it)
		}
		entries = append(entries, e)
	}
	ahead := store.ScheduleHorizon{Zones: "2026a", FromMs: nowMs, UntilMs: nowMs + 3*store.DayMs}
	for i := int64(1); i <= 20; i++ {
		ahead.Transitions = append(ahead.Transitions, store.ScheduleTransition{AtMs: nowMs + i*3*3_600_000, On: uint32(i % 4)})
	}
	entry(BeginTerm{Node: "n1", Term: 1, ClusterID: "test"})
	entry(PutAgent{ID: "a", Name: "İrem"}, PutAgent{ID: "b", Name: "Zoë"}, PutPresence{Agent: "a", Status: "available"},
		PutGroup{ID: "g", Name: "G", Members: []ListedAgent{{"b"}}}, scheduleWithShift("s", "a", true, ahead),
		PutTeam{ID: "t", Name: "T", Members: []TeamMember{{Agent: "a"}, {Agent: "b"}}},
		PutInbox{ID: "i", Name: "I", Assignment: InboxAssignment{Mode: "rotation", Team: "t", Hours: "s"}},
		PutRule{ID: "r", Name: "R", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnOpened, Inbox: "i"}, Steps: []store.Step{
			{AddTag: &store.TagStep{Tag: "i"}}, {Assign: &store.AssignStep{Team: "t", AssignTeam: store.AssignTeam{Schedule: "s"}, WithinSeconds: 3600, Otherwise: []store.Step{{SetPriority: &store.PriorityStep{Priority: 3}}}}},
			{Wait: &store.WaitStep{Schedule: "s", Until: "closed"}}, {AddComment: &store.CommentStep{Note: "closed"}}}}},
		PublishRule{"r"},
		PutRule{ID: "late", Name: "Late", RuleBody: store.RuleBody{On: store.Trigger{On: store.OnNoReply, ForSeconds: 5400}, Steps: []store.Step{{AddTag: &store.TagStep{Tag: "late"}}}}},
		PublishRule{"late"})
	for i := range 60 {
		nowMs += 47 * 60_000
		id := fmt.Sprint("c", i)
		entry(ReceiveMessage{Inbox: "i", ID: id, From: store.Sender{Address: fmt.Sprint("+", i), Name: "IĞDIR"}, MintedContact: store.ContactID("p" + id), MintedID: store.ConversationID(id)})
	}
	return entries
}
