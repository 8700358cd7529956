package fsm

import (
	"cmp"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// A forecastWalk follows the steps of an arrival's rules, on copies of the conversation and the contact.
type forecastWalk struct {
	arrival      *pastArrival
	conversation store.Conversation
	contact      store.Contact
	destination  RuleDestination // zero until a step routes the conversation
	doubt        string

	// These describe the current run.
	program      store.RuleProgram
	keepsArrival bool // its assign steps have no effect
	stepsLeft    *int // shared by the sides of doubtful branches
}

func (w *forecastWalk) updateFacts(facts *store.ConditionContext) {
	facts.Contact = w.contact
	if facts.Conversation != nil && facts.Conversation.Handle == w.conversation.Handle {
		facts.Conversation = new(w.conversation)
	}
}

func (w *forecastWalk) runRule(body *store.RuleBody, facts store.ConditionContext) {
	isRoutedLead := w.conversation.IsInboxLead() && w.destination.Kind != ""
	if w.conversation.IsStandaloneLead() && body.On.On != store.OnFormSubmitted {
		isRoutedLead = true // it is opened for a team or an agent
	}
	yieldsToOwner := w.arrival.hadOwner && !body.EvenIfOwned
	w.keepsArrival = isRoutedLead || yieldsToOwner || hasExplicitDestination(facts.State, w.conversation)
	w.program = store.NewRuleProgram(body.Steps)
	w.stepsLeft = new(MaxStepsAtOnce)
	w.runFrom(0, facts)
}

func (w *forecastWalk) runFrom(next int, facts store.ConditionContext) {
	for next < len(w.program) {
		*w.stepsLeft--
		if *w.stepsLeft < 0 {
			w.doubt = cmp.Or(w.doubt, DoubtSteps)
			return
		}
		w.updateFacts(&facts)
		var alternative int
		var doubt string
		next, alternative, doubt = w.runStep(w.program[next], &facts)
		if doubt != "" {
			w.runEither(next, alternative, doubt, facts)
			return
		}
	}
}

// runEither follows both successors of a step. The doubt matters only if they end in different places.
func (w *forecastWalk) runEither(next, alternative int, doubt string, facts store.ConditionContext) {
	other := *w
	w.runFrom(next, facts)
	other.runFrom(alternative, facts)
	w.doubt = cmp.Or(w.doubt, other.doubt)
	unrouted := w.arrival.destinationWithoutRules()
	if cmp.Or(w.destination, unrouted) != cmp.Or(other.destination, unrouted) {
		w.doubt = cmp.Or(w.doubt, doubt)
	}
}

// runStep returns the next step. If there is a doubt, the run may also continue at alternative.
func (w *forecastWalk) runStep(in store.Instruction, facts *store.ConditionContext) (next, alternative int, doubt string) {
	switch step := in.Step; {
	case step.Branch != nil:
		met, doubt := w.arrival.judge(step.Branch.If, facts)
		if met {
			return in.Then, in.Otherwise, doubt
		}
		return in.Otherwise, in.Then, doubt
	case step.Jump != nil:
		target, _ := w.program.IndexOfLabel(step.Jump.To)
		return target, 0, ""
	case step.Assign != nil:
		return w.runAssignStep(in, facts), 0, ""
	case step.TriggerRule != nil, step.Webhook != nil && len(step.Webhook.Save) > 0:
		w.doubt = cmp.Or(w.doubt, DoubtSteps)
	case step.Close != nil:
		w.destination = RuleDestination{Kind: DestinationClosed}
	case step.Move != nil && step.Move.Team != "":
		w.destination = RuleDestination{DestinationTeam, string(step.Move.Team)}
	case step.Move != nil:
		w.destination = RuleDestination{DestinationInbox, string(step.Move.Inbox)}
	default:
		w.changeFacts(step, facts.Conversation != nil)
	}
	return in.Next, 0, ""
}

func (w *forecastWalk) runAssignStep(in store.Instruction, facts *store.ConditionContext) (next int) {
	s, step := facts.State, in.Step.Assign
	isClosed := w.destination.Kind == DestinationClosed
	if isClosed || w.keepsArrival && !step.Nobody {
		return in.Next
	}
	team, hasTeam := s.Teams.ByID(step.Team)
	agent, _ := step.Target(s, w.conversation, facts.Answers...)
	lacksOwner := step.Owner && w.contact.Owner == 0
	withoutPresence := *step
	withoutPresence.OnlyAvailable = false
	switch {
	case step.Nobody:
		w.destination = RuleDestination{Kind: DestinationNobody}
	case hasTeam && assignStepAllowsTeam(&withoutPresence, s, w.conversation, team):
		w.destination = RuleDestination{DestinationTeam, string(team.ID)}
		w.conversation.Assignment.Team = team.Handle
	case agent.Handle == 0 || lacksOwner:
		return in.Otherwise
	case step.Owner:
		w.destination = RuleDestination{Kind: DestinationOwner}
	default:
		w.destination = RuleDestination{DestinationAgent, string(agent.ID)}
	}
	if w.conversation.IsStandaloneLead() && !step.KeepOpen {
		w.conversation.Status = store.StatusClosed
	}
	if step.OnlyAvailable || step.FewerThan > 0 && !hasTeam {
		w.doubt = cmp.Or(w.doubt, DoubtPresence)
	}
	return in.Next
}

// changeFacts applies a step that later conditions can notice. It never changes a slice in place, because the state shares them.
func (w *forecastWalk) changeFacts(step *store.Step, hasConversation bool) {
	tagsOf := func(tag *store.TagStep) *[]string {
		if tag.Of == store.OfTheContact || !hasConversation {
			return &w.contact.Tags
		}
		return &w.conversation.Tags
	}
	switch {
	case step.AddTag != nil:
		tags := tagsOf(step.AddTag)
		*tags = append(slices.Clip(*tags), step.AddTag.Tag)
	case step.RemoveTag != nil:
		tags := tagsOf(step.RemoveTag)
		*tags = difference(*tags, []string{step.RemoveTag.Tag})
	case step.SetField != nil:
		w.contact.Fields = mergedFields(w.contact.Fields, []store.Attribute{{Name: step.SetField.Field, Value: step.SetField.Value}})
	case step.SetPriority != nil:
		w.conversation.Priority = step.SetPriority.Priority
	}
}
