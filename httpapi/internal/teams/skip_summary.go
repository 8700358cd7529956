package teams

import (
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

const (
	// maxSkipRecordsScanned limits the records scanned per request. The response has a token to
	// continue.
	maxSkipRecordsScanned = 100_000

	// MaxSkipItems is the number of recent decisions returned.
	MaxSkipItems = 20
)

// A skipSummaryView is a summary of how often an agent was skipped, and why.
//
// A decision names only the first 32 skipped agents, so later ones are not counted.
type skipSummaryView struct {
	Agent store.AgentID    `json:"agent"`
	Since render.Timestamp `json:"since"` // The requested start; null for the oldest retained decision.
	Until render.Timestamp `json:"until"` // The requested end; null for now.
	skipCounts
	Items         []skipDecisionView `json:"items"`           // The last 20 decisions that skipped the agent, newest first.
	Complete      bool               `json:"complete"`        // Whether the whole period was scanned.
	NextPageToken *string            `json:"next_page_token"` // Send this as `page_token` to continue; null if the scan is complete.
	Truncated     bool               `json:"truncated"`       // Whether older decisions in the period are no longer retained.
}

// A skipCounts is the counts of an agent's skips.
type skipCounts struct {
	Total    int              `json:"total"`     // The number of decisions that skipped the agent.
	ByReason map[string]int   `json:"by_reason"` // The count per skip reason.
	ByTeam   map[string]int   `json:"by_team"`   // The count per team.
	First    render.Timestamp `json:"first"`     // The time of the first skip.
	Last     render.Timestamp `json:"last"`      // The time of the last skip.
}

// A skipDecisionView is a decision that skipped the agent.
type skipDecisionView struct {
	Decision     string           `json:"decision"` // The decision's id.
	At           render.Timestamp `json:"at"`       // When the decision was made.
	Reason       string           `json:"reason"`   // The skip reason.
	Conversation *string          `json:"conversation"`
	Team         *string          `json:"team"`
	Inbox        *string          `json:"inbox"`
	Assignee     *string          `json:"assignee"` // The agent who was picked instead; null if none was.
}

// getSkipSummary reports why other agents were picked instead of this one.
func getSkipSummary(a *rest.API, c *rest.Request) (rest.Response, error) {
	search, err := parseSkipSearch(c)
	if err != nil {
		return rest.Response{}, err
	}
	v, row, err := AgentFromPath(a, c)
	if err != nil {
		return rest.Response{}, err
	}
	search.Agent = row.Handle
	view := skipSummaryView{Agent: row.ID, Since: render.FormatTimestamp(search.SinceMs), Until: render.FormatTimestamp(search.UntilMs), Items: []skipDecisionView{},
		skipCounts: skipCounts{ByReason: map[string]int{}, ByTeam: map[string]int{}}}
	var last []skipDecisionView // ring buffer
	by := c.Principal.Caller(v)
	next := search.Each(v, func(rec store.Record, p store.SkippedMember) {
		if by.IsIsolated() && !by.SeesRecord(v, rec) {
			return
		}
		team := render.TeamIDOrNull(v, rec.Team)
		view.count(rec, p, team)
		conversation, _ := v.ConversationIncludingDeleted(rec.Conversation)
		item := skipDecisionView{rec.ID.String(), render.FormatTimestamp(rec.TimeMs), p.Verdict.String(), render.OrNull(conversation.ID), team,
			render.InboxIDOrNull(v, rec.Inbox), render.AgentIDOrNull(v, rec.Decision.Assignee)}
		if at := (view.Total - 1) % MaxSkipItems; at < len(last) {
			last[at] = item
		} else {
			last = append(last, item)
		}
	})
	for i := range last { // newest first
		view.Items = append(view.Items, last[(view.Total-1-i)%MaxSkipItems])
	}
	if view.Complete = next.IsZero(); !view.Complete {
		token := rest.PageToken{Mark: SkipPageMark, Parts: []string{next.String()}}.String()
		view.NextPageToken = &token
	}
	view.Truncated = recordsMayHaveExpiredSince(v, search.SinceMs)
	return rest.OKResponse(v, view)
}

func (t *skipCounts) count(rec store.Record, p store.SkippedMember, team *string) {
	t.Total++
	t.ByReason[p.Verdict.String()]++
	if team != nil {
		t.ByTeam[*team]++
	}
	if t.Last = render.FormatTimestamp(rec.TimeMs); t.First == nil {
		t.First = t.Last
	}
}

// SkipPageMark identifies this route's page tokens.
const SkipPageMark = "passed"

// parseSkipSearch parses the search parameters.
func parseSkipSearch(c *rest.Request) (store.SkippedAgentSearch, error) {
	search := store.SkippedAgentSearch{Limit: maxSkipRecordsScanned}
	var err error
	if search.SinceMs, err = c.Query.Timestamp("since"); err != nil {
		return search, err
	}
	if search.UntilMs, err = c.Query.Timestamp("until"); err != nil {
		return search, err
	}
	after, err := c.Query.PageTokenParts(SkipPageMark, 1)
	if err != nil || after == nil {
		return search, err
	}
	if search.From, err = store.ParseRecordID(after[0]); err != nil {
		return search, rest.InvalidPageTokenProblem()
	}
	return search, nil
}

// recordsMayHaveExpiredSince reports whether records at or after ms may have expired.
func recordsMayHaveExpiredSince(v *store.State, ms int64) bool {
	if !v.Deleted.HasAny() {
		return false
	}
	for oldest := range v.Records.From(store.RecordID{}) {
		return oldest.TimeMs >= ms
	}
	return true
}
