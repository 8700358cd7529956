package integrations

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/explain"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// A comparison shows whether this cluster and a help desk assign conversations to the same
// people. In compare mode it uses the first assignee on each side, because later manual
// transfers would happen under either system. In write mode it uses the current assignee.

const (
	// maxCompared is how many of the newest conversations are compared.
	maxCompared = 10_000

	// maxDifferences limits the differences returned.
	maxDifferences = 100
)

// A comparisonView is a comparison of assignments in Rondo and in a help desk.
type comparisonView struct {
	Connector      store.ConnectorID   `json:"connector"`   // The id of the help desk's connector.
	AssignmentMode string              `json:"assignments"` // The connector's assignment mode: `write`, `compare` or `off`.
	Compared       int                 `json:"compared"`    // The number of conversations that were assigned in either system.
	Same           int                 `json:"same"`        // The number of those assigned to the same person in both.
	Unknown        int                 `json:"unknown"`     // The number of conversations not yet assigned, or not yet checked in the help desk.
	Turns          []comparedTurnsView `json:"turns"`       // The distribution per person, largest total first.
	Items          []differenceView    `json:"items"`       // The 100 newest differences.
}

// comparedTurnsView is the number of compared conversations that one person received in each system.
type comparedTurnsView struct {
	Agent   *string `json:"agent"`   // The agent's id; null if the person has no agent in Rondo.
	Account *string `json:"account"` // The person's email address or id in the help desk; null if they received none there.
	Here    int     `json:"here"`    // The number assigned by Rondo.
	There   int     `json:"there"`   // The number assigned in the help desk.
}

// A differenceView is a conversation that has a different assignee in the help desk.
type differenceView struct {
	Conversation store.ConversationID `json:"conversation"` // The conversation's id in Rondo.
	Remote       string               `json:"remote_id"`    // The conversation's id in the help desk.
	Here         *string              `json:"here"`         // The assignee in Rondo; null if unassigned.
	There        *string              `json:"there"`        // The email address or id of the assignee in the help desk; null if unassigned.
	Why          *string              `json:"why"`          // An explanation of Rondo's decision; null if there is no decision or it is no longer retained.
	Reason       *string              `json:"reason"`       // The error code if the sync failed; null if no sync is needed or one is pending.
	Detail       *string              `json:"detail"`       // A human-readable description of the error.
}

// assigneePair holds a conversation's assignee in Rondo and in the help desk.
type assigneePair struct {
	rondoAgent store.Agent
	deskAgent  store.DeskAgent
	decision   store.RecordPosition
}

func (s assigneePair) isSame() bool {
	if s.deskAgent.Agent != "" {
		return s.deskAgent.Agent == s.rondoAgent.ID
	}
	return s.rondoAgent.Email != "" && store.IsSameEmail(s.rondoAgent.Email, s.deskAgent.Email) || s.rondoAgent.Handle == 0 && s.deskAgent.ID == ""
}

// account returns the assignee's email address or id in the help desk.
func (s assigneePair) account() string { return cmp.Or(s.deskAgent.Email, s.deskAgent.ID) }

func getAssigneeComparison(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, connector, err := connectorFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	view := comparisonView{Connector: connector.ID, AssignmentMode: cmp.Or(connector.AssignmentSyncMode(), "off"), Items: []differenceView{}}
	by := c.Principal.Caller(v)
	found, turns := assigneePairLookup(v, connector), map[string]*comparedTurnsView{}
	for m := range v.DeskSyncs.NewestOfConnector(connector.Handle) {
		if view.Compared+view.Unknown == maxCompared {
			break
		}
		s := found(m)
		failed := m.Reason != "" && view.AssignmentMode == store.AssignmentsWrite // its first sync may be the one that failed
		isWithOthers := connector.PollsTickets() && view.AssignmentMode == store.AssignmentsWrite && m.Agent == 0 && s.rondoAgent.Handle == 0
		if (!m.RemoteKnown || isWithOthers) && !failed || s.rondoAgent.Handle == 0 && s.deskAgent.ID == "" {
			view.Unknown++
			continue
		}
		view.Compared++
		s.count(v, turns)
		if s.isSame() && m.Reason == "" {
			view.Same++
		} else if len(view.Items) < maxDifferences {
			view.Items = append(view.Items, viewDifference(v, by, m, s))
		}
	}
	view.Turns = sortedComparedTurns(turns)
	return rest.OKResponse(v, view)
}

// assigneePairLookup returns a function that looks up both assignees of a conversation.
func assigneePairLookup(v *store.State, connector store.Connector) func(store.DeskSync) assigneePair {
	desk, _ := v.HelpDesks.Get(connector.Handle)
	deskAgents := map[string]store.DeskAgent{}
	for _, one := range desk.Agents {
		deskAgents[one.ID] = one
	}
	return func(m store.DeskSync) (s assigneePair) {
		row, _ := v.Conversations.Get(m.Conversation)
		agent, account := row.Assignment.Assignee, m.RemoteAssignee
		s.decision = row.LastDecision
		if connector.AssignmentSyncMode() == store.AssignmentsCompare {
			agent, account, s.decision = m.FirstAssignee, m.FirstRemoteAssignee, cmp.Or(m.FirstDecision, row.LastDecision)
		}
		s.rondoAgent, _ = v.Agents.Get(agent)
		var known bool
		if s.deskAgent, known = deskAgents[account]; !known {
			s.deskAgent.ID = account // the account no longer exists
		}
		return s
	}
}

// count credits a conversation to each of its two assignees, who may be the same person.
func (s assigneePair) count(v *store.State, turns map[string]*comparedTurnsView) {
	of := func(email, id string) *comparedTurnsView {
		name := cmp.Or(strings.ToLower(email), id)
		if turns[name] == nil {
			turns[name] = &comparedTurnsView{}
		}
		return turns[name]
	}
	if s.rondoAgent.Handle != 0 {
		row := of(s.rondoAgent.Email, "agent "+string(s.rondoAgent.ID))
		row.Agent = render.OrNull(string(s.rondoAgent.ID))
		row.Here++
	}
	if s.deskAgent.ID != "" {
		email, id := s.deskAgent.Email, "account "+s.deskAgent.ID
		if named, isNamed := v.Agents.ByID(s.deskAgent.Agent); isNamed {
			email, id = named.Email, "agent "+string(named.ID)
		}
		row := of(email, id)
		row.Account = render.OrNull(s.account())
		row.There++
	}
}

func sortedComparedTurns(turns map[string]*comparedTurnsView) []comparedTurnsView {
	list := make([]comparedTurnsView, 0, len(turns))
	for _, row := range turns {
		list = append(list, *row)
	}
	name := func(t comparedTurnsView) string {
		return render.StringOrDefault(t.Agent, "") + " " + render.StringOrDefault(t.Account, "")
	}
	slices.SortFunc(list, func(a, b comparedTurnsView) int {
		return cmp.Or(cmp.Compare(b.Here+b.There, a.Here+a.There), cmp.Compare(name(a), name(b)))
	})
	return list
}

func viewDifference(v *store.State, by fsm.Caller, m store.DeskSync, s assigneePair) differenceView {
	row, _ := v.Conversations.Get(m.Conversation)
	view := differenceView{
		Conversation: row.ID, Remote: m.Remote, Here: render.OrNull(string(s.rondoAgent.ID)), There: render.OrNull(s.account()),
		Reason: render.OrNull(m.Reason), Detail: render.OrNull(m.Detail),
	}
	if rec, kept := v.Records.At(s.decision); kept && rec.Decision != nil {
		view.Why = render.OrNull(explain.Decision(v, by.VisibleRecord(v, rec)))
	}
	return view
}
