package fsm

import (
	"fmt"
	"strconv"

	"pgregory.net/rapid"

	"github.com/rondohq/rondo/fsm/store"
)

// checkRules checks the invariants of rules and schedules.
func (w *stressRun) checkRules(t *rapid.T) {
	s := w.state
	checkSubmissions(t, s)
	checkPreviews(t, s)
	busy := s.Jobs.Len() > 0
	if due, ok := s.NextDueTime(); ok && due <= s.NowMs {
		busy = true
	}
	checkRuleVersions(t, s)
	w.checkRuns(t, busy)
	checkRuleTimers(t, s, busy)
	for c := range s.Conversations.All() {
		if c.AwaitsRule() && c.Status == store.StatusOpen && !isDeferredToRun(s, c.Handle) {
			t.Fatalf("%s is left to a rule, and none is under way that says who gets it", c.ID)
		}
	}
}

// checkRuleVersions checks that each published rule has its current version stored, and that other versions
// are kept only while a run uses them.
func checkRuleVersions(t *rapid.T, s *store.State) {
	wanted := map[store.RuleVersionKey]bool{}
	for rule := range s.Rules.InOrder() {
		if rule.Live == nil {
			continue
		}
		key := store.RuleVersionKey{Rule: rule.Handle, Version: rule.Version}
		if kept, ok := s.RuleVersions.Get(key); !ok || !store.IsSameRow(kept.Body, *rule.Live) {
			t.Fatalf("what is kept of rule %s as edition %d is not what is in force", rule.ID, rule.Version)
		}
		wanted[key] = true
	}
	for run := range s.Runs.All() {
		wanted[store.RuleVersionKey{Rule: run.Rule, Version: run.Version}] = true
	}
	for version := range s.RuleVersions.All() {
		if !wanted[store.RuleVersionKey{Rule: version.Rule, Version: version.Version}] {
			t.Fatalf("edition %d of rule %d is kept, and nobody needs it", version.Version, version.Rule)
		}
	}
}

// checkRuns checks that each run has a rule, a published version and a subject, and that a rule has at most
// one run per subject.
func (w *stressRun) checkRuns(t *rapid.T, busy bool) {
	s := w.state
	type about struct {
		rule         store.RuleHandle
		conversation store.ConversationHandle
		contact      store.ContactHandle
	}
	seen := map[about]store.RuleRun{}
	for run := range s.Runs.All() {
		rule, known := s.Rules.Get(run.Rule)
		version, kept := s.RuleVersions.Get(store.RuleVersionKey{Rule: run.Rule, Version: run.Version})
		c, hasConversation := s.Conversations.Get(run.Conversation)
		contact, _ := s.Contacts.Get(run.Contact)
		subject := about{run.Rule, run.Conversation, run.Contact}
		switch other, twice := seen[subject]; {
		case !known || rule.Removed || !kept:
			t.Fatalf("run %+v goes on with a rule that is gone", run)
		case int(run.ResumeStep) > len(store.NewRuleProgram(version.Body.Steps)):
			t.Fatalf("run %+v goes on behind the end of its rule", run)
		case twice && (s.FeatureLevel >= 4 || !mayRepeatBeforeLevel4(other, run)):
			t.Fatalf("runs %d and %d of rule %s are about the same", other.Handle, run.Handle, rule.ID)
		case (run.Conversation == 0) == (run.Contact == 0), run.Conversation != 0 && !hasConversation:
			t.Fatalf("run %+v is about nothing, or two things", run)
		case run.Pending.For == store.PendingNothing:
			t.Fatalf("run %+v waits for nothing", run)
		case run.Pending.For == store.PendingAssignment && c.Status == store.StatusClosed, run.Pending.For == store.PendingAssignment && c.CurrentAssignee() != 0:
			t.Fatalf("run %+v waits for what has come: %+v", run, c.Assignment)
		case run.Pending.OwnsRouting && hasConversation && c.Status == store.StatusOpen && !c.AwaitsRule() && c.Assignment.Cause == store.CauseRule:
			t.Fatalf("%s is left to run %d, and %s", c.ID, run.Handle, c.Assignment.State)
		case !busy && (contact.MergedInto != 0 || contact.ErasedMs != 0):
			t.Fatalf("run %+v is about a contact that is none any more", run)
		}
		seen[subject] = run
		w.coverage["run waits for "+pendingNames[run.Pending.For]]++
	}
}

// mayRepeatBeforeLevel4 reports whether older feature levels allow a second run of a rule about
// the conversation that the first run opened: the second is nested, or one change of a contact
// triggered both.
func mayRepeatBeforeLevel4(first, second store.RuleRun) bool {
	ofContact := second.Trigger == store.ContactChanged || second.Trigger == store.ContactQualified || second.Trigger == store.FormSubmitted
	return second.Depth > 0 || ofContact && second.StartedSeq == first.StartedSeq
}

var pendingNames = []string{"nothing", "time", "a schedule to open", "a schedule to close", "an assignment", "a webhook"}

// checkRuleTimers checks that timers and the rows that wait for them match one to one.
func checkRuleTimers(t *rapid.T, s *store.State, busy bool) {
	armed := map[store.TimerKind]int{}
	for timer := range s.Timers.All() {
		armed[timer.Kind]++
		ok := true
		switch timer.Kind {
		case store.TimerRun:
			run, exists := s.Runs.Get(store.RunHandle(timer.Ref))
			ok = exists && run.Timer() == timer
		case store.TimerNoReply:
			c, exists := s.Conversations.Get(store.ConversationHandle(timer.Ref))
			ok = exists && noReplyTimer(&c) == timer && c.Status == store.StatusOpen && c.Messages.SinceMs != 0
		case store.TimerSchedule:
			row, exists := s.Schedules.Get(store.ScheduleHandle(timer.Ref))
			ok = exists && !row.Removed && row.Timer() == timer
		}
		if !ok || !busy && timer.DueMs <= s.NowMs {
			t.Fatalf("timer %+v is nobody's, or was forgotten at %d", timer, s.NowMs)
		}
	}
	wanted := map[store.TimerKind]int{}
	for run := range s.Runs.All() {
		wanted[store.TimerRun] += int(store.BoolToBit(run.Pending.DueMs > 0))
	}
	for c := range s.Conversations.All() {
		wanted[store.TimerNoReply] += int(store.BoolToBit(c.Messages.DueMs > 0))
	}
	for row := range s.Schedules.AscendByID("") {
		wanted[store.TimerSchedule] += int(store.BoolToBit(len(row.Horizon.Transitions) > 0))
	}
	for _, kind := range []store.TimerKind{store.TimerRun, store.TimerNoReply, store.TimerSchedule} {
		if armed[kind] != wanted[kind] {
			t.Fatalf("%d timers of kind %d are set, and %d are waited for", armed[kind], kind, wanted[kind])
		}
	}
}

// minRuleEventCounts are the minimum counts of rule events. A stress test that reaches fewer proves too little.
var minRuleEventCounts = map[string]int{
	"rule ran: " + OutcomeDone: 20, "rule ran: " + OutcomeFailed: 5, "decided by a rule": 20,
	"run waits for time": 5, "run waits for a webhook": 5, // other waits are rare here, and transcripts cover them
	"schedule opened": 20, "shift ended": 10,
}

// countRuleCoverage counts the rule and schedule events of an entry.
func (w *stressRun) countRuleCoverage(t *rapid.T, index uint64) {
	for rec := range w.state.Records.From(store.RecordID{Index: index, N: 0}) {
		switch rec.Event {
		case store.RuleRan:
			w.coverage["rule ran: "+rec.Outcome]++
		case store.ScheduleOpened:
			w.coverage["schedule opened"]++
		case store.ShiftEnded:
			w.coverage["shift ended"]++
		}
		if d := rec.Decision; d != nil && d.Rule != "" {
			w.coverage["decided by a rule"]++
			if rec.Rule != 0 && rec.Version != d.RuleRevision {
				t.Fatalf("decision %+v of rule %s edition %d stands in a record of edition %d", d, d.Rule, d.RuleRevision, rec.Version)
			}
		}
	}
}

// Generators for rules and schedules. The results are valid but not sensible: rules loop, trigger each other
// and name deleted resources.

func drawRuleID(t *rapid.T) store.RuleID {
	return drawFrom(t, []store.RuleID{"ra", "ra", "rb", "rb", "rc", "rd", "no-such"}, "rule")
}

func drawTag(t *rapid.T) string { return drawFrom(t, []string{"spam", "vip", "ruled"}, "rule's tag") }

func drawScheduleID(t *rapid.T) store.ScheduleID {
	return drawFrom(t, []store.ScheduleID{"s", "s", "s", "z"}, "schedule")
}

// drawRules draws a command that writes a rule or changes which rules are published.
func (w *stressRun) drawRules(t *rapid.T) Command {
	id := drawRuleID(t)
	switch drawUpTo(t, 14, "rules") {
	case 0, 1, 2, 3:
		rule := PutRule{ID: id, Name: "R", RuleBody: w.drawBody(t)}
		if drawUpTo(t, 3, "placed") == 0 {
			rule.Place = new(uint32(1 + drawUpTo(t, 3, "place")))
		}
		return rule
	case 4, 5, 6, 7, 8:
		return PublishRule{id}
	case 9:
		return drawFrom(t, []Command{PauseRule{id}, ResumeRule{id}}, "force")
	case 10:
		return RollBackRule{id, w.drawRevision(t, id)}
	case 11:
		return OrderRules{Rules: drawFrom(t, [][]store.RuleID{{"rb", "ra"}, {"ra"}, {id}}, "order")}
	case 12:
		return PutCriteria{drawFrom(t, []*store.Condition{nil, {Field: "contact.tags", Op: "has", Value: "vip"}, {Field: "contact.field.f", Op: "set"}}, "criteria")}
	default:
		return DeleteRule{id}
	}
}

func (w *stressRun) drawRevision(t *rapid.T, id store.RuleID) uint64 {
	kept := []uint64{1}
	row, _ := w.state.Rules.ByID(id)
	for r := range w.state.Revisions.OfResource(store.ResourceRef{Kind: store.ResourceRule, Handle: uint64(row.Handle)}) {
		kept = append(kept, r.Revision)
	}
	return drawFrom(t, kept, "revision")
}

// drawRuleTriggeringCommand draws a command that triggers rules, or that resumes or ends a run.
func (w *stressRun) drawRuleTriggeringCommand(t *rapid.T) Command {
	run := w.drawRun(t)
	switch drawUpTo(t, 14, "ruled") {
	case 0, 1:
		return SubmitForm{Inbox: drawInboxID(t), ID: w.newID(), Form: drawFrom(t, []string{"f1", "f2"}, "form"), From: w.drawSender(t),
			Fields: map[string]string{"f": drawFrom(t, []string{"", "a", "b", secret}, "value")}, Tags: drawFrom(t, [][]string{nil, {"vip"}}, "form's tags"),
			MintedContact: store.ContactID(w.newID())}
	case 2:
		return NoteConversation{Conversation: w.drawConversationID(t), Note: w.newID()}
	case 3:
		return QualifyContact{drawContactID(t)}
	case 4:
		return EndRun{run.Handle}
	case 5, 6, 7:
		webhookResult := AnswerRun{WebhookTry: store.WebhookTry{Run: run.Handle, Call: max(run.Pending.FirstAttemptSeq, 1), Try: max(run.Pending.Attempts, 1)}, OK: drawUpTo(t, 1, "ok") == 0, Status: 200}
		if webhookResult.OK {
			webhookResult.Values = map[string]string{"data.f": secret}
		} else {
			webhookResult.Failure = drawFrom(t, WebhookFailures(), "failure")
		}
		return webhookResult
	case 8, 9:
		return PutContactTag{drawContactID(t), "vip"}
	case 10:
		return EndRun{run.Handle}
	case 12:
		return PauseOutgoing{}
	case 13, 14:
		return ResumeOutgoing{drawUpTo(t, 1, "drop") == 0}
	default:
		return DeleteContactTag{drawContactID(t), "vip"}
	}
}

// drawRun draws a waiting run, preferring one that waits for a webhook response.
func (w *stressRun) drawRun(t *rapid.T) store.RuleRun {
	runs := []store.RuleRun{{Handle: 1 << 40}}
	for run := range w.state.Runs.All() {
		if run.Pending.For == store.PendingWebhook {
			runs = append(runs, run, run, run)
		}
		if runs = append(runs, run); len(runs) > 20 {
			break
		}
	}
	return drawFrom(t, runs, "run")
}

func (w *stressRun) drawSchedule(t *rapid.T) Command {
	id := drawScheduleID(t)
	row, _ := w.state.Schedules.ByID(id)
	switch drawUpTo(t, 6, "hours") {
	case 0, 1, 2:
		return scheduleWithShift(id, drawAgentID(t), drawUpTo(t, 1, "presence") == 0, w.drawHorizon(t, 1))
	case 3, 4, 5:
		return ExtendSchedule{id, row.Revision, w.drawHorizon(t, len(row.Hours.Shifts))}
	default:
		return DeleteSchedule{id}
	}
}

func scheduleWithShift(id store.ScheduleID, agent store.AgentID, presence bool, ahead store.ScheduleHorizon) PutSchedule {
	return PutSchedule{ID: id, Name: "S", Zone: "Europe/Berlin", Weekly: []WeeklyHours{{[]string{"mon"}, "09:00", "17:00"}}, Presence: presence,
		Shifts: []Shift{{Name: "early", Days: []string{"mon"}, From: "06:00", To: "14:00", Agents: []RosterEntry{{Agent: agent}, {Group: "g"}}}}, Ahead: ahead}
}

// drawHorizon draws schedule transitions, some near enough to occur during the test.
func (w *stressRun) drawHorizon(t *rapid.T, shifts int) store.ScheduleHorizon {
	limit := 1<<(1+min(shifts, 1)) - 1
	h := store.ScheduleHorizon{Zones: drawFrom(t, []string{"2026a", "2026b"}, "zones"), FromMs: w.nowMs - drawFrom(t, []int64{0, 0, 5000}, "late"), On: uint32(drawUpTo(t, limit, "on"))}
	at := h.FromMs
	for range drawUpTo(t, 5, "turns") {
		at += drawFrom(t, []int64{1, 500, 60_000, 20 * 60_000, 3_600_000, 3 * store.DayMs}, "turn")
		h.Transitions = append(h.Transitions, store.ScheduleTransition{AtMs: at, On: uint32(drawUpTo(t, limit, "on"))})
	}
	h.UntilMs = at + 1000
	return h
}

func (w *stressRun) drawBody(t *rapid.T) store.RuleBody {
	body := store.RuleBody{On: drawTrigger(t), EvenIfOwned: drawUpTo(t, 3, "even if owned") == 0, Steps: w.drawSteps(t, 2)}
	if w.state.FeatureLevel == store.MaxFeatureLevel {
		body.OfficeHours = drawFrom(t, []string{"", "respect"}, "office hours")
	}
	if drawUpTo(t, 2, "conditional") == 0 {
		body.When = drawCondition(t, 2)
	}
	if len(body.Steps) > 0 {
		body.Steps[0].Label = "top"
	}
	return body
}

func drawTrigger(t *rapid.T) store.Trigger {
	on := store.Trigger{On: drawFrom(t, append([]string{store.OnOpened, store.OnOpened, store.OnOpened, store.OnOpened, store.OnReopened, store.OnNoReply, store.OnFirstInbound}, ruleTriggers...), "trigger")}
	narrow := drawUpTo(t, 3, "narrow") == 0
	switch on.On {
	case store.OnTagApplied, store.OnTagRemoved:
		on.Tag = drawFrom(t, []string{"", "vip", "ruled"}, "of tag")
	case store.OnFieldChanged:
		on.Field = drawFrom(t, []string{"", "f"}, "of field")
	case store.OnFormSubmitted:
		on.Form = drawFrom(t, []string{"", "f1"}, "of form")
	case store.OnPresence:
		on.Status = drawFrom(t, []string{"", "away"}, "of status")
	case store.OnNoReply:
		on.ForSeconds = drawFrom(t, []uint32{1, 60, 3600}, "for")
		on.Hours = drawFrom(t, []string{"", "", "inbox"}, "hours")
	case store.OnScheduleOpened, store.OnScheduleClosed:
		on.Schedule, on.Team = "s", "t"
	case store.OnShiftEnded:
		on.Schedule, on.Shift = "s", drawFrom(t, []string{"", "early"}, "of shift")
	case store.OnRule, store.OnContactQualified:
	default:
		if narrow {
			on.Inbox = drawInboxID(t)
		}
	}
	return on
}

func drawCondition(t *rapid.T, depth int) *store.Condition {
	if depth > 0 && drawUpTo(t, 2, "tree") == 0 {
		a, b := drawCondition(t, depth-1), drawCondition(t, depth-1)
		return drawFrom(t, []*store.Condition{{All: []store.Condition{*a, *b}}, {Any: []store.Condition{*a, *b}}, {Not: a}}, "tree")
	}
	return drawFrom(t, []*store.Condition{
		{Field: "contact.new", Op: "is", Value: "true"}, {Field: "contact.tags", Op: "has_not", Value: "vip"}, {Field: "contact.owner", Op: "not_set"},
		{Field: "contact.field.f", Op: "is_not", Value: "b"}, {Field: "contact.qualified", Op: "is", Value: "false"}, {Field: "conversation.inbox", Op: "in", Values: []string{"i", "j"}},
		{Field: "conversation.tags", Op: "has", Value: "ruled"}, {Field: "conversation.unread", Op: "less_than", Value: "3"}, {Field: "conversation.assignee", Op: "set"},
		{Field: "team.eligible", Of: "t", Op: "is", Value: "true"}, {Field: "team.queue_length", Op: "at_most", Value: "2"}, {Field: "agent.open", Of: "a", Op: "at_least", Value: "1"},
		{Field: "schedule.open", Of: "s", Op: "is", Value: "true"}, {Field: "schedule.shift", Of: "s", Op: "has", Value: "early"}, {Field: "form", Op: "is", Value: "f1"},
	}, "condition")
}

func (w *stressRun) drawSteps(t *rapid.T, depth int) (steps []store.Step) {
	for range drawUpTo(t, 3, "steps") {
		if depth > 0 && drawUpTo(t, 2, "who") == 0 {
			steps = append(steps, store.Step{Assign: w.drawAssign(t, depth)})
			continue
		}
		steps = append(steps, w.drawStep(t, depth))
	}
	return steps
}

func (w *stressRun) drawStep(t *rapid.T, depth int) store.Step {
	switch kind := drawUpTo(t, 19, "step"); {
	case kind == 0:
		return store.Step{AddTag: &store.TagStep{Tag: drawTag(t), Of: drawFrom(t, []string{"", store.OfTheContact}, "of")}}
	case kind == 1:
		return store.Step{RemoveTag: &store.TagStep{Tag: drawTag(t), Of: drawFrom(t, []string{"", store.OfTheContact}, "of")}}
	case kind == 2:
		return store.Step{SetField: &store.FieldStep{Field: "f", Value: drawFrom(t, []string{"", "a", "b"}, "value")}}
	case kind == 3:
		return store.Step{SetPriority: &store.PriorityStep{Priority: uint8(drawUpTo(t, 10, "priority"))}}
	case kind == 4:
		return store.Step{Move: drawFrom(t, []*store.MoveStep{{Inbox: drawInboxID(t)}, {Team: drawTeamID(t)}}, "move")}
	case kind == 5:
		return store.Step{SendMessage: &store.MessageStep{Template: "Hello {{agent.name}}"}}
	case kind == 6:
		return store.Step{AddComment: &store.CommentStep{Note: "n" + strconv.Itoa(w.n)}}
	case kind == 7:
		return store.Step{Notify: drawFrom(t, []*store.NotifyStep{{Agent: drawAgentID(t)}, {Assignee: true}, {Supervisors: "t"}}, "notify")}
	case kind == 8:
		return store.Step{Follow: &store.FollowStep{Agent: drawAgentID(t)}}
	case kind < 13:
		return drawFrom(t, []store.Step{{Close: &store.PlainStep{}}, {Reopen: &store.PlainStep{}}, {Requeue: &store.PlainStep{}}, {Snooze: &store.SnoozeStep{Seconds: 60}}}, "life")
	case kind == 13 && depth > 0:
		return store.Step{Branch: &store.BranchStep{If: drawCondition(t, 1), Then: append(w.drawSteps(t, depth-1), store.Step{SetPriority: &store.PriorityStep{Priority: 1}}), Else: w.drawSteps(t, depth-1)}}
	case kind < 16:
		return store.Step{Wait: drawFrom(t, []*store.WaitStep{{Seconds: 1}, {Seconds: 60}, {Seconds: 40 * 60}, {Schedule: "s", Until: "opened"}, {Schedule: "s", Until: "closed"}}, "wait")}
	case kind == 16:
		return store.Step{Jump: &store.JumpStep{To: "top"}}
	case kind == 17:
		return store.Step{TriggerRule: &store.RuleStep{Rule: drawRuleID(t)}}
	default:
		return store.Step{Webhook: &store.WebhookStep{URL: fmt.Sprintf("https://crm.example/%d", w.n), TimeoutSeconds: 5, Retries: uint8(drawUpTo(t, 1, "retries")),
			Save: map[string]string{"f": "data.f"}, Otherwise: w.drawSteps(t, max(depth-1, 0)*drawUpTo(t, 1, "else"))}}
	}
}

func (w *stressRun) drawAssign(t *rapid.T, depth int) *store.AssignStep {
	free := drawUpTo(t, 3, "free") == 0
	switch drawUpTo(t, 8, "assign") {
	case 0:
		return &store.AssignStep{Agent: drawAgentID(t), OnlyAvailable: free, Otherwise: w.drawSteps(t, depth-1)}
	case 1:
		return &store.AssignStep{Owner: true, FewerThan: uint32(drawUpTo(t, 2, "fewer")), Otherwise: w.drawSteps(t, depth-1)}
	case 2:
		return &store.AssignStep{Field: "f", OnlyAvailable: free}
	case 3:
		return &store.AssignStep{Nobody: true}
	default:
		within := drawFrom(t, []uint32{0, 1, 60, 3600}, "within")
		assignTeam := drawFrom(t, []store.AssignTeam{{}, {}, {}, {Strategy: "least_open"}, {AssignTo: "anyone"}, {AssignTo: "not_away", IgnoreLimit: true}, {Schedule: "s"},
			{Match: []string{"language"}}, {Requires: &store.Requirement{Skill: "vip"}}}, "how")
		return &store.AssignStep{Team: drawTeamID(t), AssignTeam: assignTeam, OnlyAvailable: free, WithinSeconds: within, Otherwise: w.drawSteps(t, depth-1)}
	}
}
