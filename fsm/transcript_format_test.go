package fsm

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// A transcript can set up agents and contacts in a few lines, as the conformance cases do:
//
//	given agents A, B available
//	and agent Admin unavailable
//	and a contact P
//
// These lines form one entry that prints nothing: first the agents, then the contacts,
// then the presences. Each id is the name in lowercase.
var (
	givenAgents  = regexp.MustCompile(`^(?:given|and) agents? (.+) (available|unavailable)$`)
	givenContact = regexp.MustCompile(`^(?:given|and) a contact (\S+)$`)
)

// applyGivenLines applies the leading "given" and "and" lines, and returns their number.
func (s *transcriptRunner) applyGivenLines(lines []string) int {
	s.t.Helper()
	var agents, contacts, presences []string
	n := 0
	for ; n < len(lines) && (n == 0 || strings.HasPrefix(lines[n], "and ")); n++ {
		if a := givenAgents.FindStringSubmatch(lines[n]); a != nil {
			for name := range strings.SplitSeq(a[1], ", ") {
				id := strings.ToLower(name)
				agents = append(agents, fmt.Sprintf(`agent.put {"id":%q,"name":%q}`, id, name))
				if a[2] == "available" {
					presences = append(presences, fmt.Sprintf(`agent.presence {"agent":%q,"status":"available"}`, id))
				}
			}
		} else if c := givenContact.FindStringSubmatch(lines[n]); c != nil {
			contacts = append(contacts, fmt.Sprintf(`contact.put {"id":%q,"name":%q}`, strings.ToLower(c[1]), c[1]))
		} else {
			s.t.Fatalf("nothing is given by %q", lines[n])
		}
		fmt.Fprintln(&s.out, lines[n])
	}
	var items []Item
	for _, list := range [][]string{agents, contacts, presences} {
		for _, line := range list {
			items = append(items, s.parseItem(line))
		}
	}
	s.nowMs += 10
	s.quiet = true
	s.apply(items...)
	s.quiet = false
	return n
}

// printNotifications answers the queries "told" (the agents that the last entry notifies) and "notifications
// AGENT".
func (s *transcriptRunner) printNotifications(words []string) {
	if words[0] == "notifications" {
		agent, _ := s.state.Agents.ByID(store.AgentID(words[1]))
		_, unread := s.state.Notifications.Counts(agent.Handle)
		fmt.Fprintf(&s.out, "  %d unread", unread)
		for row := range s.state.Notifications.OfAgent(agent.Handle) {
			fmt.Fprintf(&s.out, ", %s %s%s", row.Record, row.Kind, map[bool]string{true: " (read)"}[row.Read])
		}
		fmt.Fprintln(&s.out)
		return
	}
	for rec := range s.state.Records.From(store.RecordID{Index: s.state.Index, N: 0}) {
		for _, n := range rec.Notices {
			fmt.Fprintf(&s.out, "  %s tells %s %s by %s\n", rec.ID, s.agentName(n.Agent), n.Kind, strings.Join(n.Channels.Names(), ", "))
		}
		if text, due := AssignmentMessage(s.state, rec); due {
			fmt.Fprintf(&s.out, "  %s says %q\n", rec.ID, text)
		}
	}
}

// describeRuleDecision renders the rule that made a decision, and the earlier rules that did not match.
func (s *transcriptRunner) describeRuleDecision(d *store.Decision) string {
	var b strings.Builder
	if d.Rule != "" {
		fmt.Fprintf(&b, ", rule %s", d.Rule)
	}
	for _, m := range d.UnmatchedRules {
		row, _ := s.state.Rules.Get(m.Rule)
		fmt.Fprintf(&b, ", not rule %s at %q", row.ID, m.Failed)
	}
	return b.String()
}

// publishRule publishes the rule in a line such as "vip {...}".
func (s *transcriptRunner) publishRule(line string) {
	s.t.Helper()
	id, text, _ := strings.Cut(line, " ")
	var body store.RuleBody
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	if err := d.Decode(&body); err != nil {
		s.t.Fatalf("rule %s: %v", line, err)
	}
	publishRuleDirectly(s.state, store.RuleID(id), body)
	publishRuleDirectly(s.replica, store.RuleID(id), body)
}

// publishRuleDirectly publishes a rule after all others, or replaces its published version.
func publishRuleDirectly(s *store.State, id store.RuleID, body store.RuleBody) store.Rule {
	row, known := s.Rules.ByID(id)
	if !known {
		row = store.Rule{Handle: store.RuleHandle(s.NewSmallHandle()), ID: id, Name: string(id), Position: uint32(s.Rules.Count() + 1)}
	}
	s.Seq++
	row.Draft, row.Live, row.State, row.Version, row.Revision = body, &body, store.RulePublished, s.Seq, s.Seq
	s.Rules.Put(row)
	s.RuleVersions.Put(store.RuleVersion{Rule: row.Handle, Version: row.Version, Body: body})
	return row
}

func (s *transcriptRunner) describeRuleRun(b *strings.Builder, rec store.Record) {
	if rec.Note != "" {
		fmt.Fprintf(b, " note %s", rec.Note)
	}
	rule, ok := s.state.Rules.Get(rec.Rule)
	if !ok {
		return
	}
	switch rec.Event {
	case store.RuleChanged, store.RuleRemoved, store.RuleIsPublished, store.RuleIsPaused:
		s.describeRule(b, rec)
	case store.RuleRan:
		fmt.Fprintf(b, " %s: %s at %d", rule.ID, rec.Outcome, rec.Step)
	case store.WebhookAnswered:
		fmt.Fprintf(b, " step %d: %s", rec.Step, rec.Outcome)
	case store.RuleWaits:
		fmt.Fprintf(b, " %s: at %d", rule.ID, rec.Step)
	default:
		fmt.Fprintf(b, " step %d", rec.Step)
	}
}

// printRuns shows the runs that wait.
func (s *transcriptRunner) printRuns() {
	for run := range s.state.Runs.All() {
		rule, _ := s.state.Rules.Get(run.Rule)
		fmt.Fprintf(&s.out, "  %s at %d", rule.ID, run.ResumeStep)
		if run.Pending.For == store.PendingWebhook {
			fmt.Fprintf(&s.out, ", run %d, call %d, try %d, paused %v", run.Handle, run.Pending.FirstAttemptSeq, run.Pending.Attempts, run.Pending.Paused)
		}
		if c, ok := s.state.Conversations.Get(run.Conversation); ok {
			fmt.Fprintf(&s.out, " for %s", c.ID)
		}
		if run.Pending.DueMs > 0 {
			fmt.Fprintf(&s.out, ", in %v", time.Duration(run.Pending.DueMs-s.nowMs)*time.Millisecond)
		}
		if run.Pending.OwnsRouting {
			fmt.Fprint(&s.out, ", left to it")
		}
		fmt.Fprintln(&s.out)
	}
}

// describeRule renders the rule fields of a record.
func (s *transcriptRunner) describeRule(b *strings.Builder, rec store.Record) {
	rule, ok := s.state.Rules.Get(rec.Rule)
	if !ok {
		return
	}
	fmt.Fprintf(b, " %s", rule.ID)
	if rec.Version != 0 {
		fmt.Fprintf(b, " edition %d", rec.Version)
	}
	if rec.Outcome != "" {
		fmt.Fprintf(b, ", %s at step %d", rec.Outcome, rec.Step)
	}
}

// printRules answers "rules", "rule ID" and "rule ID live".
func (s *transcriptRunner) printRules(words []string) {
	if words[0] == "rules" {
		for row := range s.state.Rules.InOrder() {
			fmt.Fprintf(&s.out, "  %d %s %s\n", row.Position, row.ID, row.State)
		}
		fmt.Fprintf(&s.out, "  editions: %d\n", s.state.RuleVersions.Len())
		return
	}
	row, _ := s.state.Rules.ByID(store.RuleID(words[1]))
	body := &row.Draft
	if len(words) > 2 {
		body = row.Live
	}
	data, err := json.Marshal(body)
	if err != nil {
		s.t.Fatal(err)
	}
	fmt.Fprintf(&s.out, "  %s, edition %d, revision %d: %s\n", row.State, row.Version, row.Revision, data)
}
