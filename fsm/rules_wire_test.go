package fsm

import (
	"github.com/rondohq/rondo/fsm/sentence"
	"github.com/rondohq/rondo/fsm/store"
)

// Samples of the commands of rules, for the golden file and for whoever goes
// through all commands.
func init() {
	samples = append(samples,
		PutRule{ID: "vip", Name: "VIP", Place: new(uint32(2)), RuleBody: sampleRule},
		DeleteRule{"vip"}, PublishRule{"vip"}, PauseRule{"vip"}, ResumeRule{"vip"}, RollBackRule{"vip", 70}, OrderRules{[]store.RuleID{"vip", "night"}},
		PutCriteria{&store.Condition{Any: []store.Condition{{Field: "contact.tags", Op: "has_any", Values: []string{"lead", "demo"}}, {Field: "contact.field.plan", Op: "is", Value: "pro"}}}},
	)
}

// sampleRule has every member of every step.
var sampleRule = store.RuleBody{
	On: store.Trigger{On: store.OnOpened, Inbox: "sms", Team: "sales", Tag: "vip", Field: "plan", Form: "landing", Schedule: "hours", Shift: "late", Status: "away", ForSeconds: 600},
	When: &store.Condition{All: []store.Condition{
		{Field: "contact.tags", Op: "has", Value: "vip"},
		{Not: &store.Condition{Field: "team.queue_length", Of: "sales", Op: "at_least", Value: "5"}},
		{Any: []store.Condition{{Field: "contact.language", Op: "in", Values: []string{"es", "pt"}}}},
	}},
	Steps: []store.Step{
		{Label: "first", Assign: &store.AssignStep{Agent: "ann", Owner: true, Field: "account_manager", Nobody: true, OnlyAvailable: true, FewerThan: 3, WithinSeconds: 60, Team: "sales",
			AssignTeam: store.AssignTeam{Strategy: "least_open", AssignTo: "not_away", Requires: &store.Requirement{Language: "es", Region: "EU", Skill: "vip"}, Match: []string{"language"}, IgnoreLimit: true, Schedule: "hours"},
			Otherwise:  []store.Step{{Requeue: &store.PlainStep{}}}}},
		{AddTag: &store.TagStep{Tag: "vip", Of: "contact"}}, {RemoveTag: &store.TagStep{Tag: "new", Of: ""}},
		{SetField: &store.FieldStep{Field: "plan", Value: "pro"}}, {SetPriority: &store.PriorityStep{Priority: 2}}, {Move: &store.MoveStep{Inbox: "sms", Team: "sales"}},
		{SendMessage: &store.MessageStep{Template: "Hello"}}, {AddComment: &store.CommentStep{Note: "n1"}}, {Notify: &store.NotifyStep{Agent: "ann", Assignee: true, Supervisors: "sales"}}, {Follow: &store.FollowStep{Agent: "ann"}},
		{Close: &store.PlainStep{}}, {Reopen: &store.PlainStep{}}, {Snooze: &store.SnoozeStep{Seconds: 60}},
		{Branch: &store.BranchStep{If: &store.Condition{Field: "contact.vip", Op: "is", Value: "true"}, Then: []store.Step{{Jump: &store.JumpStep{To: "first"}}}, Else: []store.Step{{Wait: &store.WaitStep{Seconds: 60, Schedule: "hours", Until: "opened"}}}}},
		{TriggerRule: &store.RuleStep{Rule: "night"}},
		{Webhook: &store.WebhookStep{URL: "https://crm.example/x", TimeoutSeconds: 5, Retries: 2, Save: map[string]string{"plan": "data.plan"}, Otherwise: []store.Step{{Close: &store.PlainStep{}}}}},
	},
	EvenIfOwned: true,
}

// laterRows are rows of tables that came later.
var laterRows = map[string]any{
	"rules":    store.Rule{Handle: 1, ID: "vip", Name: "VIP", Place: 2, State: store.RulePaused, Draft: sampleRule, Edition: 3, Live: &sampleRule, Revision: 4, Removed: true},
	"editions": store.Edition{Rule: 1, Edition: 3, Body: sampleRule},
	"rejections, by numbers": store.Rejection{Reason: store.Invalid, Fields: []store.FieldError{{Pointer: "/a", Code: "b"}},
		Said: []sentence.Kept{{}, {Number: 7, Args: []sentence.Argument{{Text: "8"}, {Said: []sentence.Kept{{Number: 9}}}}}}},
	"criteria": store.Criteria{Qualified: &store.Condition{Field: "contact.vip", Op: "is", Value: "true"}, Revision: 3},
}
