package simulate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cmd/rondo/command/dev/company"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/simulate/timeline"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var validate = flag.Bool("validate", false, "fit the bank's calls to their first week again, instead of using the documented result")

func execute(ctx context.Context, cmd *cobra.Command, draft string, args ...string) (string, error) {
	var out bytes.Buffer
	if draft != "" {
		args = append(args, "--with", "-")
	}
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(args)
	cmd.SetIn(strings.NewReader(draft))
	cmd.SetOut(&out)
	cmd.SetErr(&bytes.Buffer{})
	err := cmd.ExecuteContext(ctx)
	return out.String(), err
}

func runComparison(t *testing.T, draft string, args ...string) (c simulate.Comparison) {
	t.Helper()
	out, err := execute(t.Context(), SimulateCommand(nil), draft, append(args, "-o", "json")...)
	if err == nil {
		err = json.Unmarshal([]byte(out), &c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func writeTempFile(t testing.TB, content string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "history")
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// writeCallLog logs a four-minute call every five minutes on a Monday morning. Its agents take turns.
func writeCallLog(t *testing.T) string {
	log := "arrived,wait_seconds,handle_seconds,agent\n"
	for i := range 24 {
		log += fmt.Sprintf("2026-03-02T%02d:%02d:00,0,240,%s\n", 9+i/12, i%12*5, []string{"<b>Ana</b>", "ben"}[i%2])
	}
	return writeTempFile(t, log)
}

func TestOutput(t *testing.T) {
	args := []string{"--log", writeCallLog(t), "--wrap-up", "0s", "--absence-gap", "10m"}
	const draft = "teams: {support: {members: [{agent: ben}]}}"
	for format, want := range map[string][]string{
		"table": {"The unchanged simulation reproduces 24 of 24 real decisions (100.0%).\n", "WHAT HAPPENED  UNCHANGED  DRAFT", "24 (100%)", "Assumptions:",
			"\nMean wait (assigned) ", "\nLongest wait (not assigned)  -              -  "},
		"html": {"<h1>With the draft, customers wait longer.</h1>", "&lt;b&gt;Ana", `style="width: 100.0%"`},
		"yaml": {"reproduced: 24"},
	} {
		out, err := execute(t.Context(), SimulateCommand(nil), draft, append(args, "-o", format)...)
		for _, text := range want {
			if err != nil || !strings.Contains(out, text) {
				t.Errorf("%s: %v; want %q in:\n%s", format, err, text, out)
			}
		}
		if format == "html" && (strings.Contains(out, "<b>Ana") || strings.Contains(out, "src=") || strings.Contains(out, "href=")) {
			t.Error("the page contains a name as markup, or loads something")
		}
	}
	out, err := execute(t.Context(), StaffingCommand(nil), "", append(args, "support")...)
	if err != nil || !strings.Contains(out, "\n09:00  2 ") || !strings.Contains(out, "Erlang C") {
		t.Errorf("staff: %v\n%s", err, out)
	}
}

func TestErrors(t *testing.T) {
	calls := []string{"--log", writeCallLog(t), "--wrap-up", "0s", "--absence-gap", "10m"}
	for _, c := range []struct {
		draft string
		args  []string
		want  string
	}{
		{"teams:\n  support: {members: [{agent: zoe}]}", calls, `:2): Referenced resource not found: members/0/agent`},
		{"teams: {support: {capacity: {opn: 1}}}", calls, "opn"},
		{"teams: {support: {name: Support}}", calls, "it equals today's configuration, and only the differences are simulated. To judge a change that you already made, put the earlier value"},
		{"agents: {zoe: {name: Zoe}}", calls, "--like zoe=AGENT"},
		{"", append([]string{"--since", "20m"}, calls...), "too little history"},
		{"", []string{"--log", writeTempFile(t, "arrived,wait_seconds,handle_seconds,agent\n2026-03-02T09:00:00,NaN,1,ana\n")}, "line 2: wait_seconds"},
		{"", []string{"--log", writeTempFile(t, "arrived,wait_seconds,handle_seconds,agent\n9026-03-02T09:00:00Z,0,1,ana\n")}, "use a year from"},
		{"", []string{"--log", writeTempFile(t, "arrived,wait_seconds,handle_seconds,agent\n2026-03-02T09:00:00,0,,ana\n")}, "line 2: handle_seconds is empty"},
		{"", []string{"--zone", "Europe/Berlin"}, "omit it, or add --log"},
		{"", append([]string{"--like", "zoe=ben"}, calls...), "there is no draft"},
		{"", []string{"--log", writeTempFile(t, "a,b\n1,2\n")}, "A call log needs the columns"},
		{"", []string{"--log", "missing.csv"}, "missing.csv: open the log"},
		{"", []string{"--backup", writeTempFile(t, "no backup")}, "is not a readable backup"},
		{"", []string{"--start", "old"}, "add --backup"},
		{"", []string{"--patience", "long"}, "--patience"},
	} {
		if _, err := execute(t.Context(), SimulateCommand(nil), c.draft, c.args...); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q %v: got %v, want %q", c.draft, c.args, err, c.want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := execute(ctx, SimulateCommand(nil), "", calls...); !errors.Is(err, errCancelled) {
		t.Errorf("after Ctrl-C: %v", err)
	}
}

func writeBackup(t testing.TB, s *store.State) string {
	t.Helper()
	var b bytes.Buffer
	path := filepath.Join(t.TempDir(), "backup")
	if err := errors.Join(archive.Write(&b, s), os.WriteFile(path, b.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestDemoCompanyFromABackup(t *testing.T) {
	tier.Require(t, tier.CI)
	s, err := company.BuildWithLoad(t.Context(), company.TeamSize, company.OpenPerAgent, time.Date(2026, 3, 4, 10, 0, 0, 0, time.UTC))
	if err != nil {
		t.Fatal(err)
	}
	c := runComparison(t, "teams: {billing-europe: {capacity: {open: 60}}}", "--backup", writeBackup(t, s))
	if c.Fidelity.Decisions < 400 || c.Fidelity.Reproduced != c.Fidelity.Decisions || c.Verdict != simulate.VerdictWorse {
		t.Errorf("%+v, verdict %s", c.Fidelity, c.Verdict)
	}
}

func TestEncryptedBackup(t *testing.T) {
	log, err := eventLogOptions{log: writeCallLog(t)}.readLog()
	if err != nil {
		t.Fatal(err)
	}
	h, err := log.History(0)
	if err != nil {
		t.Fatal(err)
	}
	rightKey, _ := age.GenerateHybridIdentity()
	wrongKey, _ := age.GenerateHybridIdentity()
	var b bytes.Buffer
	w, err := age.Encrypt(&b, rightKey.Recipient())
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "last-week.snapshot.age")
	if err := errors.Join(archive.Write(w, h.Current), w.Close(), os.WriteFile(path, b.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	// The backup has no conversations, so a command that can read it reports too little history.
	for identity, want := range map[string]string{"": "--identity", writeTempFile(t, wrongKey.String()): "none of the", writeTempFile(t, rightKey.String()): "too little history"} {
		if _, err := execute(t.Context(), SimulateCommand(nil), "", "--backup", path, "--identity", identity); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// The log is that of the University of Padova, doi:10.4121/uuid:0c60edf1-6f83-4e75-9367-4c63b3e9d5bb. The
// figures are those that rondo replay reports for it.
func TestHelpDeskLogAgreesWithReplay(t *testing.T) {
	tier.Require(t, tier.All)
	for capacity, want := range map[int]string{40: "982 0s 18h 46m", 20: "3053 4h 19m"} {
		c := runComparison(t, fmt.Sprintf("teams: {support: {capacity: {open: %d}}}", capacity), "--log", tier.HelpDeskLog(t), "--fixed-closing")
		f := c.Columns.Draft
		got := fmt.Sprint(f.Waited, " ", formatDuration(f.Wait.Median), " ", formatDuration(f.Wait.P95))
		if !strings.HasPrefix(got, want) || c.Verdict != simulate.VerdictNone {
			t.Errorf("capacity %d: %s and the verdict %s, want %s and none", capacity, got, c.Verdict, want)
		}
	}
}

// The calls are from the Technion's "Anonymous Bank" data set, by Ilan Guedj and Avishai Mandelbaum.
func TestBankCallsPredictTheSecondWeek(t *testing.T) {
	tier.Require(t, tier.All)
	const secondWeek = "1999-02-08T00:00:00Z"
	log, err := eventLogOptions{log: tier.BankCalls(t)}.readLog()
	if err != nil {
		t.Fatal(err)
	}
	first, _ := limitLogToPeriod(log, "", secondWeek)
	fit := simulate.AssumptionFit{WrapUpMs: 30_000, GapMs: 300_000}
	if *validate {
		if fit, err = first.FitModel(t.Context(), simulate.WrapUpsMs, simulate.GapsMs, 120_000, nil); err != nil {
			t.Fatal(err)
		}
	}
	flags := []string{"--log", tier.BankCalls(t), "--wrap-up", fmt.Sprint(fit.WrapUpMs, "ms"), "--absence-gap", fmt.Sprint(fit.GapMs, "ms"),
		"--patience", fmt.Sprint(first.PatienceMs(), "ms"), "--since", secondWeek}
	c := runComparison(t, "", flags...).Columns
	t.Logf("%+v, patience %d ms: really %+v, simulated %+v", fit, first.PatienceMs(), c.Actual, c.Unchanged)
	if math.Abs(c.Actual.WithinPercent-c.Unchanged.WithinPercent) > 3 {
		t.Error("the shares answered within two minutes are more than 3 points apart")
	}
}

// BenchmarkSimulateCallLog simulates a log of b.N calls once. Its 100 agents are busy enough for calls to wait.
func BenchmarkSimulateCallLog(b *testing.B) {
	log, began := bytes.NewBufferString("arrived,wait_seconds,handle_seconds,agent\n"), time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	for i := range max(b.N, simulate.MinConversations) {
		fmt.Fprintf(log, "%s,0,%d,agent-%d\n", began.Add(time.Duration(i)*6*time.Second).Format(time.RFC3339), 540+i*37%60, i%100)
	}
	path := writeTempFile(b, log.String())
	b.ResetTimer()
	if out, err := execute(b.Context(), SimulateCommand(nil), "", "--log", path, "--wrap-up", "30s", "--absence-gap", "10m"); err != nil {
		b.Fatal(err, out)
	}
}

// BenchmarkSimulateWeek simulates b.N conversations of 100 agents once. Each is opened, answered and closed.
func BenchmarkSimulateWeek(b *testing.B) {
	s, err := company.BuildWithLoad(b.Context(), 0, company.OpenPerAgent, time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC))
	if err != nil {
		b.Fatal(err)
	}
	const actor, week = "system:benchmark", 7 * 24 * 3600 * 1000
	t := &timeline.Timeline{State: s, NowMs: s.NowMs}
	team := fsm.PutTeam{ID: "support", Name: "Support", Capacity: &fsm.CapacitySettings{Open: new(uint32(3))}}
	for i := range 100 {
		id := store.AgentID(fmt.Sprint("agent-", i))
		t.MustApply(actor, fsm.PutAgent{ID: id, Name: string(id), Collation: s.Collation})
		t.MustApply(actor, fsm.PutPresence{Agent: id, Status: "available"})
		team.Members = append(team.Members, fsm.TeamMember{Agent: id})
	}
	t.MustApply(actor, team)
	t.MustApply(actor, fsm.PutInbox{ID: "chat", Name: "Chat", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "support"}})
	n := int64(max(b.N, simulate.MinConversations+1))
	for i := range n {
		id, atMs := store.ConversationID(fmt.Sprint("c", i)), t.NowMs+1000+i*(week-3600_000)/n
		t.ScheduleAt(atMs, 0, func() {
			t.MustApply(actor, fsm.ReceiveMessage{Inbox: "chat", ID: string(id), From: store.Sender{Address: string(id), Normalized: string(id)}, MintedContact: store.ContactID(id), MintedID: id})
		})
		t.ScheduleAt(atMs+40_000, 0, func() {
			t.MustApply(actor, fsm.AddMessage{Conversation: id, ID: "reply", Direction: "outbound", MintedID: id})
		})
		t.ScheduleAt(atMs+600_000, 0, func() { t.MustApply(actor, fsm.CloseConversation{Conversation: id}) })
	}
	if err := t.RunUntil(b.Context(), t.NowMs+week); err != nil {
		b.Fatal(err)
	}
	path := writeBackup(b, s)
	b.ResetTimer()
	if out, err := execute(b.Context(), SimulateCommand(nil), "", "--backup", path); err != nil || !strings.Contains(out, "(100.0%)") {
		b.Fatal(err, out)
	}
}
