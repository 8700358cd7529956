package teams

import (
	"fmt"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// "Who is next" routes imaginary customers on a copy of the state, so it cannot differ from what would happen.
// This file only decides which inboxes to try, and sums up the results.

const (
	forecastTurns      = 10
	maxForecastInboxes = 20 // per team

	// maxForecastAge lets a team's consoles share one forecast for each change. They reload within five seconds, with
	// the index of that change as min_index.
	maxForecastAge = 6 * time.Second
)

// arrivalTriggers are those of the rules that can route a new customer.
var arrivalTriggers = []string{store.OnFirstInbound, store.OnOpened, store.OnFormSubmitted}

// A forecaster answers the questions of one request.
type forecaster struct {
	state     *store.State  // a private copy, which is cloned for each forecast
	request   *rest.Request // nil if the forecasts cannot be shared
	by        fsm.Caller
	inboxes   []*store.Inbox // including hidden ones
	rules     []arrivalRule
	forecasts map[store.InboxHandle]fsm.Forecast
}

// An arrivalRule is a published rule with one of the arrivalTriggers.
type arrivalRule struct {
	*store.RuleBody
	teams []store.TeamID // that it names
}

func (r arrivalRule) covers(inbox *store.Inbox) bool {
	return r.On.Inbox == "" || r.On.Inbox == inbox.ID
}

// readsCustomer reports whether the rule can treat two new customers differently.
func (r arrivalRule) readsCustomer() bool {
	return r.When != nil || r.On.On == store.OnFormSubmitted || slices.ContainsFunc(r.Steps, stepReadsCustomer)
}

func stepReadsCustomer(step store.Step) bool {
	if a := step.Assign; a != nil {
		return a.Owner || a.Field != "" || len(a.Match) > 0 || slices.ContainsFunc(a.Otherwise, stepReadsCustomer)
	}
	return step.Branch != nil || step.Webhook != nil || step.TriggerRule != nil
}

func newForecaster(a *rest.API, c *rest.Request) *forecaster {
	state := a.Cluster.Copy()
	f := &forecaster{state: state, forecasts: map[store.InboxHandle]fsm.Forecast{}}
	f.by = c.Principal.Caller(state)
	f.inboxes = rest.ShareForConfiguration(c, state, "inboxes", func() []*store.Inbox { return listInboxRows(state) })
	if c.HasReadConfigurationOf(state) {
		f.request = c
	}
	f.rules = rest.ShareForConfiguration(c, state, "arrival rules", func() []arrivalRule { return listArrivalRules(state) })
	return f
}

func listInboxRows(state *store.State) (inboxes []*store.Inbox) {
	for inbox := range state.Inboxes.AscendByID("") {
		inboxes = append(inboxes, state.Inboxes.Find(inbox.Handle))
	}
	return inboxes
}

func listArrivalRules(state *store.State) (rules []arrivalRule) {
	for _, trigger := range arrivalTriggers {
		for published := range state.Rules.PublishedFor(trigger) {
			rule := arrivalRule{RuleBody: published.Live}
			rule.VisitReferences(store.ReferenceVisitor{State: state, Found: func(name store.Reference) {
				if name.Kind == store.ResourceTeam.String() {
					rule.teams = append(rule.teams, store.TeamID(name.ID))
				}
			}})
			rules = append(rules, rule)
		}
	}
	return rules
}

// findInboxesOf returns the visible inboxes that can route to a team: first by their mode, and then through a rule.
func (f *forecaster) findInboxesOf(team store.Team) []*store.Inbox {
	var rules []arrivalRule
	for _, rule := range f.rules {
		if slices.Contains(rule.teams, team.ID) {
			rules = append(rules, rule)
		}
	}
	var own, throughRules []*store.Inbox
	for _, inbox := range f.inboxes {
		switch {
		case inbox.Team == team.Handle && inbox.Mode == store.ModeRotation:
			own = append(own, inbox)
		case slices.ContainsFunc(rules, func(r arrivalRule) bool { return r.covers(inbox) }):
			throughRules = append(throughRules, inbox)
		}
	}
	isHidden := func(inbox *store.Inbox) bool { return f.by.HidesInbox(f.state, inbox.Handle) }
	return slices.DeleteFunc(append(own, throughRules...), isHidden)
}

// shareForecast returns the same forecast for all callers, so it can name hidden agents.
func (f *forecaster) shareForecast(arrival fsm.Arrival) fsm.Forecast {
	return rest.ShareResult(f.request, fmt.Sprint("forecast ", arrival), maxForecastAge, func() fsm.Forecast {
		return fsm.ForecastArrivals(f.state.Clone(), arrival, forecastTurns)
	})
}

func (f *forecaster) forecastInbox(inbox *store.Inbox) fsm.Forecast {
	forecast, known := f.forecasts[inbox.Handle]
	if !known {
		forecast = f.shareForecast(fsm.Arrival{Inbox: inbox.Handle, Form: f.usualForm(inbox)})
		isHidden := func(agent store.AgentHandle) bool { return f.by.Hides(f.state, store.ResourceAgent, uint64(agent)) }
		if at := slices.IndexFunc(forecast.Agents, isHidden); at >= 0 { // a rule can name anyone
			forecast.Agents = forecast.Agents[:at]
		}
		f.forecasts[inbox.Handle] = forecast
	}
	return forecast
}

// usualForm returns the form that the customers of an inbox for forms submit, or "" if they write messages.
func (f *forecaster) usualForm(inbox *store.Inbox) string {
	routesItsForms := func(r arrivalRule) bool {
		return r.On.On == store.OnFormSubmitted && r.On.Inbox == inbox.ID && r.On.Form == ""
	}
	if inbox.Channel.Kind == "" && slices.ContainsFunc(f.rules, routesItsForms) {
		return "form"
	}
	if inbox.Channel.Kind != fsm.FormKind {
		return ""
	}
	for _, rule := range f.rules {
		if rule.covers(inbox) && rule.On.Form != "" {
			return rule.On.Form
		}
	}
	return "form"
}

// forecastTeam says who is next in a team, for one inbox or, if only is 0, for all that route to the team.
func (f *forecaster) forecastTeam(team store.Team, only store.InboxHandle) render.NextTurns {
	inboxes := f.findInboxesOf(team)
	if only != 0 {
		inboxes = []*store.Inbox{f.state.Inboxes.Find(only)}
	}
	view := render.NextTurns{NextByInbox: []render.InboxTurns{}, NextDependsOn: []string{}}
	for _, inbox := range inboxes[:min(len(inboxes), maxForecastInboxes)] {
		forecast := f.forecastInbox(inbox)
		reachesTeam := forecast.Team == team.Handle || forecast.Cause == store.CauseFallback && inbox.Team == team.Handle
		if reachesTeam && forecast.Cause != store.CauseMode || only != 0 {
			view.NextByInbox = append(view.NextByInbox, render.ViewInboxTurns(f.state, team, inbox, forecast))
		}
	}
	next, differs := commonTurns(view.NextByInbox)
	if len(view.NextByInbox) == 0 { // only transfers, fallbacks or certain customers reach the team
		next = render.ViewForecast(f.state, f.shareForecast(fsm.Arrival{Team: team.Handle}))
	}
	view.Next = next
	if differs || len(inboxes) > maxForecastInboxes {
		view.NextDependsOn = append(view.NextDependsOn, render.DependsOnInbox)
	}
	if slices.ContainsFunc(inboxes, f.dependsOnCustomer) || f.hasOwners(team) {
		view.NextDependsOn = append(view.NextDependsOn, render.DependsOnCustomer)
	}
	return view
}

// commonTurns returns the first turns on which all inboxes that assign anything now agree, and whether any inbox differs.
func commonTurns(inboxes []render.InboxTurns) (common []*string, differs bool) {
	common = []*string{}
	isFirst := true
	for _, inbox := range inboxes {
		differs = differs || !slices.EqualFunc(inbox.Next, inboxes[0].Next, func(a, b *string) bool { return *a == *b })
		if len(inbox.Next) == 0 {
			continue
		}
		if isFirst {
			common, isFirst = inbox.Next, false
		}
		n := 0
		for n < min(len(common), len(inbox.Next)) && *common[n] == *inbox.Next[n] {
			n++
		}
		common = common[:n]
	}
	return common, differs
}

func (f *forecaster) dependsOnCustomer(inbox *store.Inbox) bool {
	settings := inbox.Rules
	if settings.LastAssignee || settings.HoldUnknown || settings.KnownWithoutOwner == store.KnownToTeamInbox || inbox.SameCompany != nil {
		return true
	}
	return slices.ContainsFunc(f.rules, func(r arrivalRule) bool { return r.covers(inbox) && r.readsCustomer() })
}

func (f *forecaster) hasOwners(team store.Team) bool {
	return slices.ContainsFunc(f.state.MembersOf(team.Handle), func(m store.Member) bool { return fsm.OwnsContacts(f.state, m.Agent) })
}

// withForecast completes the response of a command that returns a rotation.
func withForecast(action rest.Action) rest.Action {
	handle := action.Handler
	action.Handler = func(a *rest.API, c *rest.Request) (rest.Response, error) {
		response, err := handle(a, c)
		if view, rendered := response.Body.(render.RotationView); rendered {
			f := newForecaster(a, c)
			team, _ := f.state.Teams.ByIDIncludingRemoved(view.Team)
			view.NextTurns = f.forecastTeam(team, 0)
			response.Body = view
		}
		return response, err
	}
	return action
}
