package simulate

import "github.com/rondohq/rondo/fsm/store"

// A Comparison is the result of a simulation: what happened, the unchanged simulation and the draft.
type Comparison struct {
	Scope

	Fidelity    Fidelity     `json:"fidelity"`
	Verdict     string       `json:"verdict"`     // Whether customers wait less with the draft than in the unchanged simulation.
	Columns     Columns      `json:"columns"`     // The figures. Each conversation lasts as long after its assignment as it really did, unless `fixed_closing` is set.
	Alternative *Columns     `json:"alternative"` // The figures if each conversation closes when it really did; null if they lead to the same answer.
	Agents      []AgentShare `json:"agents"`      // The first assignments of each agent. Empty if figures per agent are switched off.
	Differences Differences  `json:"differences"`
	Assumptions []Assumption `json:"assumptions"` // What the simulation assumed, and where it left the record.
}

// A Scope is what a simulation measured.
type Scope struct {
	From          string `json:"from"`           // The start of the period, in RFC 3339. It is later than requested if the history is shorter.
	To            string `json:"to"`             // The end of the period, in RFC 3339.
	Start         string `json:"start"`          // Where the state at the start of the period came from.
	WithinSeconds int64  `json:"within_seconds"` // The wait that `within_percent` refers to.
}

// The verdicts.
const (
	VerdictNone    = "none" // there is no draft, or the unchanged run is not faithful
	VerdictBetter  = "better"
	VerdictWorse   = "worse"
	VerdictSame    = "same"
	VerdictMixed   = "mixed"   // some figures are better and others worse
	VerdictDepends = "depends" // on the assumption about closing
)

// TrustedPercent is the share of decisions that the unchanged run must reproduce for a verdict.
const TrustedPercent = 95

// A Fidelity says how well the unchanged simulation reproduces reality.
type Fidelity struct {
	Decisions  int  `json:"decisions"`  // The number of automatic assignments and offers that were really made.
	Reproduced int  `json:"reproduced"` // The number of them that went to the same agent in the unchanged simulation.
	Trusted    bool `json:"trusted"`    // Whether at least 95% were reproduced. Otherwise there is no verdict.
}

// Columns are the figures of reality and of both simulations.
type Columns struct {
	Actual    Figures  `json:"actual"`
	Unchanged Figures  `json:"unchanged"`
	Draft     *Figures `json:"draft"` // Null if the request has no changes.
}

// Figures describe the conversations that arrived in the period. A wait lasts from the arrival to the first
// assignment.
type Figures struct {
	Conversations       int      `json:"conversations"`         // The number of conversations.
	Waited              int      `json:"waited"`                // The number that were assigned after a wait.
	Unassigned          int      `json:"unassigned"`            // The number that were closed before an assignment, or were still waiting at the end.
	WithinPercent       float64  `json:"within_percent"`        // The share of all conversations that were assigned within `within_seconds`.
	ServiceLevelPercent *float64 `json:"service_level_percent"` // The share of replies within the service level target; null if no target applied.
	Fallbacks           int      `json:"fallbacks"`             // The number of conversations for which a fallback step ran.
	Wait                Waits    `json:"wait"`
	// The longest wait of the `unassigned` conversations, until their closing or the end of the period; null if
	// there are none. `wait` does not include them.
	LongestUnassignedSeconds *int64 `json:"longest_unassigned_seconds"`
	// The number of conversations that were assigned at once, within 1, 5 and 15 minutes, within 1 and 4 hours, later,
	// and never.
	Distribution []int `json:"distribution"`
}

// Waits summarise the waits of the conversations that were assigned, in seconds.
type Waits struct {
	Mean    int64 `json:"mean_seconds"`    // The mean.
	Median  int64 `json:"median_seconds"`  // The median.
	P95     int64 `json:"p95_seconds"`     // The 95th percentile.
	Longest int64 `json:"longest_seconds"` // The longest wait.
}

// An AgentShare is the number of conversations that went to an agent first.
type AgentShare struct {
	Agent     store.AgentID `json:"agent"`     // The agent's id.
	Name      string        `json:"name"`      // The agent's name.
	Actual    int           `json:"actual"`    // In reality.
	Unchanged int           `json:"unchanged"` // In the unchanged simulation.
	Draft     int           `json:"draft"`     // With the draft.
}

// Differences are the conversations that the draft assigns to another agent or at another time than the
// unchanged simulation.
type Differences struct {
	Count    int          `json:"count"`    // The number of such conversations.
	Examples []Difference `json:"examples"` // Up to 20 of them, largest change of wait first. Conversations of erased contacts are left out.
}

// A Difference is one conversation that the draft treats differently.
type Difference struct {
	Conversation store.ConversationID `json:"conversation"` // The conversation's id.
	Arrived      string               `json:"arrived"`      // When it arrived, in RFC 3339.
	Unchanged    Fate                 `json:"unchanged"`
	Draft        Fate                 `json:"draft"`
}

// A Fate is the first assignment of a conversation in a simulation.
type Fate struct {
	Agent       *store.AgentID `json:"agent"`        // The assignee's id; null if it was never assigned, or figures per agent are switched off.
	WaitSeconds *int64         `json:"wait_seconds"` // The wait; null if it was never assigned.
}

// An Assumption is something that the history does not settle.
type Assumption struct {
	Code  string `json:"code"`  // Identifies the assumption.
	Value int64  `json:"value"` // The number of seconds or cases that the text mentions; otherwise 0.
	Text  string `json:"text"`  // A plain-language description.
}
