package fsm

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/rondohq/rondo/fsm/store"
)

// A forecast lets a stored conversation arrive again, once under the published rules and once with a draft among them. Rules
// are matched by the code that Apply uses. Their steps are followed up to the first wait after a destination is known, so it
// says which team gets a conversation first, and not which of its members.
//
// Invariant: a forecast is right, or has a doubt. Whatever it does not model must become a doubt.

// The kinds of RuleDestination.
const (
	DestinationTeam   = "team"
	DestinationAgent  = "agent"
	DestinationInbox  = "inbox"
	DestinationOwner  = "owner"
	DestinationNobody = "nobody"
	DestinationClosed = "closed"
)

// RuleDestinationKinds lists those kinds.
var RuleDestinationKinds = []string{
	DestinationTeam, DestinationAgent, DestinationInbox, DestinationOwner, DestinationNobody, DestinationClosed,
}

// A RuleDestination is where a new conversation goes.
type RuleDestination struct {
	Kind string
	ID   string // of the team, agent or inbox
}

// A RuleForecast is what publishing a draft would do to one conversation.
type RuleForecast struct {
	store.RuleTrialResult // of the draft alone

	Steps  []string              // JSON pointers to the steps that would run, up to the first wait or jump
	Values []store.ComparedValue // the values that missed, and those that cannot be read

	Inbox         store.InboxID
	Before, After RuleDestination // zero if there is a doubt, or if the trigger is not one of an arrival
	HiddenBy      store.RuleID    // the earlier rule that runs instead of the draft, or ""
	Doubt         string
}

// IsArrivalTrigger reports whether ForecastRule compares destinations for rules with the trigger.
func IsArrivalTrigger(on string) bool {
	return slices.Contains([]string{store.OnFormSubmitted, store.OnReply, store.OnFirstInbound, store.OnOpened}, on)
}

// ForecastRule compares the routing of a stored conversation with and without a draft. It changes nothing, and is safe for
// concurrent use on a read view.
func ForecastRule(s *store.State, draft PutRule, c store.Conversation, by *Caller) RuleForecast {
	q := RuleTrial{Conversation: c.Handle, Caller: by}
	forecast := q.compareRoutes(s, draft, c)
	forecast.RuleTrialResult = q.redactExplanation(draft.RuleBody, forecast.RuleTrialResult)
	forecast.Values = slices.DeleteFunc(forecast.Values, func(value store.ComparedValue) bool { return q.hidesValueOf(value.Field) })
	return forecast
}

func (q RuleTrial) compareRoutes(s *store.State, draft PutRule, c store.Conversation) (forecast RuleForecast) {
	row := draftAsPublished(s, draft)
	if !IsArrivalTrigger(draft.On.On) {
		f, facts := q.supposeFiring(s, draft.On)
		forecast.describeMatch(row, f, &facts)
		return forecast
	}
	a := newPastArrival(s, c, q)
	forecast.Inbox = a.inbox.ID
	if a.hidesAnswers {
		forecast.Doubt = DoubtText
		return forecast
	}
	before, after := a.route(row.Handle, nil), a.route(row.Handle, &row)
	stage, fires := after.stages[draft.On.On]
	if fires {
		forecast.describeMatch(row, stage.firing, &stage.facts)
	} else {
		forecast.Pointer, forecast.Explanation = "/on/on", "the conversation would not trigger "+draft.On.On
	}
	if forecast.Matches && !after.involvesRule {
		forecast.HiddenBy = stage.rule
	}
	doubt := cmp.Or(after.doubt, before.doubt)
	switch {
	case doubt == "":
		forecast.Before, forecast.After = before.destination, after.destination
	case before.involvesRule || after.involvesRule || before.onlyRecordsForm != after.onlyRecordsForm: // else both are the same
		forecast.Doubt = doubt
	}
	return forecast
}

// draftAsPublished returns the row that publishing would store. It has no stored version, and thus no publisher to limit it.
func draftAsPublished(s *store.State, draft PutRule) store.Rule {
	row, exists := s.Rules.ByID(draft.ID)
	if !exists {
		row = store.Rule{Handle: ^store.RuleHandle(0), ID: draft.ID, Position: nextRulePosition(s)}
	}
	if draft.Place != nil {
		row.Position = *draft.Place
	}
	row.Live, row.Version = &draft.RuleBody, 0
	return row
}

func (r *RuleForecast) describeMatch(rule store.Rule, f triggerFiring, facts *store.ConditionContext) {
	b := *rule.Live
	facts.ReadsThousands = facts.State.ReadsThousands(rule.Handle)
	r.RuleTrialResult = explainMatch(b, f, facts)
	switch {
	case r.Matches:
		r.addUnreadableValues(b.When, facts)
		r.traceSteps(b.Steps, "/steps", facts)
	case r.Pointer == "/on/form":
		r.Values = []store.ComparedValue{{Field: "form", Text: f.value}}
	case firstMissedFilter(b.On, facts.State, f, facts.Conversation) == "":
		r.Values = facts.ComparedValues(b.When.NodeAt(r.Pointer[len("/when"):]))
	}
}

func (r *RuleForecast) addUnreadableValues(c *store.Condition, facts *store.ConditionContext) {
	for _, value := range facts.ComparedValues(c) {
		if value.UnreadableAs != "" && !slices.Contains(r.Values, value) {
			r.Values = append(r.Values, value)
		}
	}
}

// traceSteps records the steps that run, and reports whether the run continues past them without a wait or jump.
func (r *RuleForecast) traceSteps(steps []store.Step, pointer string, facts *store.ConditionContext) bool {
	for i, step := range steps {
		at := pointer + "/" + strconv.Itoa(i)
		if step.Branch == nil {
			r.Steps = append(r.Steps, at)
			if step.Wait != nil || step.Jump != nil {
				return false
			}
			continue
		}
		r.addUnreadableValues(step.Branch.If, facts)
		next, side := step.Branch.Else, "/branch/else"
		if step.Branch.If.IsMet(facts) {
			next, side = step.Branch.Then, "/branch/then"
		}
		if !r.traceSteps(next, at+side, facts) {
			return false
		}
	}
	return true
}

// A forecastRoute is the way of an arrival through one set of rules.
type forecastRoute struct {
	destination  RuleDestination
	doubt        string
	stages       map[string]forecastStage // by trigger
	involvesRule bool                     // the tested rule runs, or may run

	onlyRecordsForm bool // no rule keeps the lead open; a rule changes this even for forms that it does not match
}

// A forecastStage is one trigger on a forecastRoute.
type forecastStage struct {
	firing triggerFiring
	facts  store.ConditionContext
	rule   store.RuleID // the rule that runs, or ""
}

// route runs the arrival's triggers. draft, unless it is nil, replaces the tested rule.
func (a *pastArrival) route(tested store.RuleHandle, draft *store.Rule) forecastRoute {
	route := forecastRoute{stages: map[string]forecastStage{}}
	walk := forecastWalk{arrival: a, conversation: a.conversation, contact: a.facts.Contact}
	walk.doubt = a.doubtOfContactRules()
	for _, on := range a.triggers {
		f, facts := a.firing(on)
		isDoubtful := walk.doubt != "" // an earlier stage may have changed anything
		walk.beginStage(on)
		walk.updateFacts(&facts)
		stage := forecastStage{firing: f, facts: facts}
		rules := slices.DeleteFunc(candidatesWithDraft(f, &facts, draft), func(rule store.Rule) bool {
			return !f.mayRunRule(facts.State, &rule, facts.Conversation)
		})
		isKeptOpen := len(route.stages) > 0 && a.conversation.IsStandaloneLead() && walk.destination.Kind == ""
		if isKeptOpen && len(rules) > 0 { // it waits in the team of a form's rule, which these rules may not override
			walk.addDoubt(DoubtSteps)
			isDoubtful = true
		}
		if isDoubtful && draft != nil && draft.Live.On.On == on {
			route.involvesRule = true
		}
		for _, rule := range rules {
			facts.ReadsThousands = facts.State.ReadsThousands(rule.Handle)
			met, doubt := a.judge(rule.Live.When, &facts, walk.unsettled)
			walk.addDoubt(doubt)
			if rule.Handle == tested && (met || doubt != "") {
				route.involvesRule = true
			}
			if met && doubt == "" {
				stage.rule = rule.ID
				walk.runRule(rule.Live, facts)
				break
			}
		}
		route.stages[on] = stage
		if on != store.OnFormSubmitted {
			continue
		}
		route.onlyRecordsForm = a.conversation.IsStandaloneLead() && !slices.ContainsFunc(rules, keepsLeadsOpen)
		if walk.doubt != "" { // the later triggers may fire
			continue
		}
		if route.onlyRecordsForm && walk.destination.Kind == "" {
			walk.destination.Kind = DestinationNobody // the lead only records the submission; see openMissingLeads
			break
		}
		if walk.destination.Kind == DestinationClosed && !walk.hasOpenedLead {
			break
		}
	}
	if walk.destination.Kind == "" {
		walk.routeWithoutRules()
	}
	route.destination, route.doubt = walk.destination, cmp.Or(walk.botDoubt, walk.doubt)
	return route
}

// doubtOfContactRules returns DoubtSteps if the form may have changed its contact so that another rule routes the lead first.
func (a *pastArrival) doubtOfContactRules() string {
	details := a.submission.Details
	if details == nil {
		return ""
	}
	s := a.facts.State
	isRouted := a.facts.Contact.IsQualified() && mayRouteOn(s, store.OnContactQualified, "") ||
		slices.ContainsFunc(details.Tags, func(tag string) bool { return mayRouteOn(s, store.OnTagApplied, tag) }) ||
		slices.ContainsFunc(details.Fields, func(field store.Attribute) bool { return mayRouteOn(s, store.OnFieldChanged, field.Name) })
	if isRouted {
		return DoubtSteps
	}
	return ""
}

// mayRouteOn reports whether a published rule for a trigger and its tag or field has a step that can change a destination.
func mayRouteOn(s *store.State, on, value string) bool {
	routes := func(in store.Instruction) bool {
		return changesAssignmentOrStatus(in.Step) || in.Step.TriggerRule != nil
	}
	for rule := range s.Rules.PublishedFor(on) {
		isTriggered := cmp.Or(rule.Live.On.Tag, rule.Live.On.Field, value) == value
		if isTriggered && slices.ContainsFunc(store.NewRuleProgram(rule.Live.Steps), routes) {
			return true
		}
	}
	return false
}

func keepsLeadsOpen(rule store.Rule) bool {
	return slices.ContainsFunc(store.NewRuleProgram(rule.Live.Steps), func(in store.Instruction) bool {
		return in.Step.Assign != nil && in.Step.Assign.KeepOpen
	})
}

func candidatesWithDraft(f triggerFiring, facts *store.ConditionContext, draft *store.Rule) []store.Rule {
	rules := slices.Collect(f.candidateRules(facts.State, facts.Conversation))
	if draft == nil {
		return rules
	}
	rules = slices.DeleteFunc(rules, func(rule store.Rule) bool { return rule.Handle == draft.Handle })
	rules = append(rules, *draft)
	slices.SortFunc(rules, func(a, b store.Rule) int {
		return cmp.Or(cmp.Compare(a.Position, b.Position), cmp.Compare(a.Handle, b.Handle))
	})
	return rules
}

// routeWithoutRules follows Tx.routeWithoutRules.
func (w *forecastWalk) routeWithoutRules() {
	a, s := w.arrival, w.arrival.facts.State
	inbox := servingInbox(s, w.conversation)
	isExplicit := hasExplicitDestination(s, w.conversation)
	if !isExplicit {
		w.addDoubt(a.ownerDoubt)
	}
	if a.mayBeHeldAfterHours() && inbox.Mode != store.ModeManual {
		w.addDoubt(DoubtTime)
	}
	if _, isReturning := (&Tx{State: s}).lastAssignee(w.conversation); isReturning && inbox.Rules.LastAssignee {
		w.addDoubt(DoubtPresence)
	}
	leavesKnown := w.contact.Known && inbox.Rules.KnownWithoutOwner == store.KnownToTeamInbox
	isLeftToClaim := !isExplicit && (leavesKnown || !w.contact.Known && inbox.Rules.HoldUnknown)
	switch team := w.conversation.RepliesTo.Team; {
	case team != 0:
		w.destination = RuleDestination{DestinationTeam, string(s.Teams.IDOf(team))}
	case a.hadOwner:
		w.destination = RuleDestination{Kind: DestinationOwner}
	case inbox.Mode == store.ModeDefaultAssignee:
		agent, _ := s.Agents.Get(inbox.Rules.DefaultAssignee)
		if !w.canTake(routeDefaultAssignee, agent) {
			w.addDoubt(DoubtPresence)
		}
		w.destination = RuleDestination{DestinationAgent, string(agent.ID)}
	case inbox.Mode == store.ModeRotation && !isLeftToClaim:
		w.destination = RuleDestination{DestinationTeam, string(s.Teams.IDOf(inbox.Team))}
	default:
		w.destination = RuleDestination{Kind: DestinationNobody}
	}
}

// mayBeHeldAfterHours reports whether the inbox leaves arrivals unassigned outside its office hours, and this one may be among them.
func (a *pastArrival) mayBeHeldAfterHours() bool {
	hours := a.inbox.Rules.OfficeHours
	return hours.Hours != 0 && hours.Outside == store.OutsideTeamInbox && (a.opening.Rule != "" || a.opening.Cause == store.CauseAfterHours)
}
