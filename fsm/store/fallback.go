package store

import "strings"

// A FallbackProgress is a queued conversation's position in a fallback chain. The chain is that of the
// team where it was first queued, until the chain's last step moves it to another team.
type FallbackProgress struct {
	Chain  TeamHandle `cbor:"20,keyasint,omitempty"`
	Step   uint8      `cbor:"21,keyasint,omitempty"` // index of the next step in FallbackChain.steps
	StepMs int64      `cbor:"22,keyasint,omitempty"` // when the previous step ran
}

// A FallbackProgressKey is a key in the index of queued conversations by FallbackProgress.
type FallbackProgressKey struct {
	FallbackProgress
	Handle ConversationHandle
}

// MaxFallbackSteps limits the length of a fallback chain.
const MaxFallbackSteps = 8

// AwaitingFallbackAgent is the Step of a conversation whose chain's agent could not take it when that step was due. An agent
// is always the last step.
const AwaitingFallbackAgent = MaxFallbackSteps

// FallbackSettings is one step of a fallback chain, which defines what happens when no member is
// eligible.
type FallbackSettings struct {
	// The action. `wait` (the default) keeps the conversation queued, `team_inbox` moves it to the
	// team inbox to be claimed, `agent` assigns it to one agent, and `team` moves it to another
	// team.
	To string `json:"to" cbor:"1,keyasint,omitempty"`
	// The id of an agent. Required if `to` is `agent`, and not allowed otherwise.
	Agent AgentID `json:"agent" cbor:"2,keyasint,omitempty"`
	// The id of the team whose rotation is tried next. The conversation keeps its age. Required if
	// `to` is `team`, and not allowed otherwise.
	Team TeamID `json:"team" cbor:"3,keyasint,omitempty"`
	// The delay before this step, in seconds since the previous step, up to 30 days. The default
	// is 0.
	AfterSeconds *uint32 `json:"after_seconds" cbor:"4,keyasint,omitempty"`
	// The next step, used after a `wait` or if no one is eligible in the other team either. Not
	// allowed after `agent` or `team_inbox`. A chain has at most 8 steps.
	Then *FallbackSettings `json:"then" cbor:"5,keyasint,omitempty"`
}

// eachStep calls visit with every step and the JSON pointer to it.
func (f *FallbackSettings) eachStep(visit func(pointer string, f *FallbackSettings)) {
	pointer := "/rotation/fallback"
	for ; f != nil; f, pointer = f.Then, pointer+"/then" {
		visit(pointer, f)
	}
}

func (f *FallbackSettings) check(c *Validator) {
	steps := 0
	f.eachStep(func(pointer string, f *FallbackSettings) {
		if steps++; steps > MaxFallbackSteps {
			if steps == MaxFallbackSteps+1 {
				c.Add(pointer, "too_many", "at most %d steps are allowed", MaxFallbackSteps)
			}
			return
		}
		c.CheckOneOf(pointer+"/to", f.To, FallbackNames...)
		c.CheckSeconds(pointer+"/after_seconds", f.AfterSeconds, 0)
		switch {
		case f.To == FallbackAgent.String():
			c.CheckID(pointer+"/agent", string(f.Agent))
		case f.Agent != "":
			c.Add(pointer+"/agent", "unexpected", `only allowed with "to":"agent"`)
		}
		switch {
		case f.To == FallbackTeam.String():
			c.CheckID(pointer+"/team", string(f.Team))
		case f.Team != "":
			c.Add(pointer+"/team", "unexpected", `only allowed with "to":"team"`)
		}
		if f.Then != nil && (f.To == FallbackAgent.String() || f.To == FallbackTeamInbox.String()) {
			c.Add(pointer+"/then", "unexpected", "no step can follow %q, because it ends the fallback chain", f.To)
		}
	})
}

// CheckReferences reports unknown agents and teams. A reference to the team itself, which may not exist
// yet, is left to RejectCycle.
func (f *FallbackSettings) CheckReferences(s *State, team TeamID, c *Validator) {
	f.eachStep(func(pointer string, f *FallbackSettings) {
		if _, ok := s.Agents.ByID(f.Agent); !ok && f.Agent != "" {
			c.Add(pointer+"/agent", "unknown_agent", "there is no agent %q; create it first", f.Agent)
		}
		if _, ok := s.Teams.ByID(f.Team); !ok && f.Team != "" && f.Team != team {
			c.Add(pointer+"/team", "unknown_team", "there is no team %q; create it first", f.Team)
		}
	})
}

// RejectCycle rejects a chain that could return a conversation to a team it has left. The
// rejection shows the cycle.
func (f *FallbackSettings) RejectCycle(s *State, team TeamID) error {
	home, _ := s.Teams.ByID(team)
	clean := map[TeamHandle]bool{} // teams already searched
	var search func(at TeamHandle) []string
	search = func(at TeamHandle) []string {
		row, _ := s.Teams.Get(at)
		if at == home.Handle {
			return []string{string(row.ID)}
		}
		if clean[at] {
			return nil
		}
		clean[at] = true
		for _, step := range row.Rotation.NumberedSteps() {
			if step.To != FallbackTeam {
				continue
			}
			if path := search(step.Team); path != nil {
				return append([]string{string(row.ID)}, path...)
			}
		}
		return nil
	}
	var found *Rejection
	f.eachStep(func(pointer string, f *FallbackSettings) {
		if f.Team == "" || found != nil {
			return
		}
		next, known := s.Teams.ByID(f.Team)
		path := []string{string(team)}
		if known && f.Team != team {
			path = search(next.Handle)
		}
		if path == nil {
			return
		}
		found = Reject(FallbackCycle, "the fallbacks would form a cycle: %s; choose another team", strings.Join(append([]string{string(team)}, path...), " -> "))
		found.Fields, found.Messages = []FieldError{{pointer + "/team", string(FallbackCycle), found.Detail}}, append(found.Messages, found.Messages...)
	})
	if found == nil {
		return nil
	}
	return found
}

// resolve converts the settings to a FallbackChain.
func (f *FallbackSettings) resolve(s *State) FallbackChain {
	var list []FallbackStep
	f.eachStep(func(_ string, f *FallbackSettings) {
		to, _ := EnumValue(FallbackNames, f.To)
		agent, _ := s.Agents.ByID(f.Agent)
		team, _ := s.Teams.ByID(f.Team)
		list = append(list, FallbackStep{FallbackAction(to), agent.Handle, team.Handle, int64(ValueOr(f.AfterSeconds, 0)) * 1000})
	})
	if list == nil {
		return FallbackChain{}
	}
	chain := FallbackChain{Fallback: list[0].To, FallbackAgent: list[0].Agent, FallbackTeam: list[0].Team, FallbackAfterMs: list[0].AfterMs}
	if len(list) > 1 {
		chain.Then = list[1:]
	}
	return chain
}

// A FallbackChain is the sequence of steps taken when no member is eligible.
type FallbackChain struct {
	Fallback        FallbackAction `cbor:"5,keyasint"`
	FallbackAgent   AgentHandle    `cbor:"6,keyasint,omitempty"` // for FallbackAgent
	FallbackTeam    TeamHandle     `cbor:"20,keyasint,omitempty"`
	FallbackAfterMs int64          `cbor:"21,keyasint,omitempty"`
	Then            []FallbackStep `cbor:"22,keyasint,omitempty"`
}

// A FallbackStep is one step of a chain.
type FallbackStep struct {
	To      FallbackAction `cbor:"1,keyasint"`
	Agent   AgentHandle    `cbor:"2,keyasint,omitempty"`
	Team    TeamHandle     `cbor:"3,keyasint,omitempty"`
	AfterMs int64          `cbor:"4,keyasint,omitempty"` // since the previous step
}

// Steps returns the chain's steps as configured, in order.
func (c FallbackChain) Steps() []FallbackStep {
	return append([]FallbackStep{{c.Fallback, c.FallbackAgent, c.FallbackTeam, c.FallbackAfterMs}}, c.Then...)
}

// A NumberedFallbackStep is a step other than a wait, with its position in the chain.
type NumberedFallbackStep struct {
	FallbackStep
	Number uint8
}

// NumberedSteps returns the chain's actions. Each wait is added to the delay of the following step, and
// trailing waits are dropped.
func (c FallbackChain) NumberedSteps() []NumberedFallbackStep {
	var list []NumberedFallbackStep
	waitMs := int64(0)
	for i, step := range c.Steps() {
		waitMs += step.AfterMs
		if step.To == FallbackWait {
			continue
		}
		step.AfterMs, waitMs = waitMs, 0
		list = append(list, NumberedFallbackStep{step, uint8(i)})
	}
	return list
}

// NextFallbackStep returns the next fallback step for p and when it is due. If the chain has been
// shortened, that is its last step. A removed team has no steps, because their targets may be
// gone too. A step that awaits its agent has run already.
func (s *State) NextFallbackStep(p FallbackProgress) (step NumberedFallbackStep, dueMs int64, ok bool) {
	team, _ := s.Teams.Get(p.Chain)
	steps := team.Rotation.NumberedSteps()
	if len(steps) == 0 || team.Removed {
		return step, 0, false
	}
	step = steps[min(int(p.Step), len(steps)-1)]
	return step, p.StepMs + step.AfterMs, p.Step != AwaitingFallbackAgent || step.To != FallbackAgent
}

// AwaitedFallbackStep returns the step for whose agent a conversation at p waits.
func (s *State) AwaitedFallbackStep(p FallbackProgress) (step NumberedFallbackStep, isAwaited bool) {
	if p.Step != AwaitingFallbackAgent {
		return step, false
	}
	step, _, _ = s.NextFallbackStep(p)
	return step, step.To == FallbackAgent
}
