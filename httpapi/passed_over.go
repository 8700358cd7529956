package httpapi

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// maxSkipRecordsScanned limits the records scanned per request. The response has a token to
	// continue.
	maxSkipRecordsScanned = 100_000

	// maxSkipItems is the number of recent decisions returned.
	maxSkipItems = 20
)

// A skipSummaryView is a summary of how often an agent was skipped, and why.
//
// A decision names only the first 32 skipped agents, so later ones are not counted.
type skipSummaryView struct {
	Agent store.AgentID `json:"agent"`
	Since timestamp     `json:"since"` // The requested start; null for the oldest retained decision.
	Until timestamp     `json:"until"` // The requested end; null for now.
	skipCounts
	Items         []skipDecisionView `json:"items"`           // The last 20 decisions that skipped the agent, newest first.
	Complete      bool               `json:"complete"`        // Whether the whole period was scanned.
	NextPageToken *string            `json:"next_page_token"` // Send this as `page_token` to continue; null if the scan is complete.
	Truncated     bool               `json:"truncated"`       // Whether older decisions in the period are no longer retained.
}

// A skipCounts is the counts of an agent's skips.
type skipCounts struct {
	Total    int            `json:"total"`     // The number of decisions that skipped the agent.
	ByReason map[string]int `json:"by_reason"` // The count per skip reason.
	ByTeam   map[string]int `json:"by_team"`   // The count per team.
	First    timestamp      `json:"first"`     // The time of the first skip.
	Last     timestamp      `json:"last"`      // The time of the last skip.
}

// A skipDecisionView is a decision that skipped the agent.
type skipDecisionView struct {
	Decision     string    `json:"decision"` // The decision's id.
	At           timestamp `json:"at"`       // When the decision was made.
	Reason       string    `json:"reason"`   // The skip reason.
	Conversation *string   `json:"conversation"`
	Team         *string   `json:"team"`
	Inbox        *string   `json:"inbox"`
	Assignee     *string   `json:"assignee"` // The agent who was picked instead; null if none was.
}

// getSkipSummary reports why other agents were picked instead of this one.
func getSkipSummary(a *api, c *request) (response, error) {
	search, err := c.parseSkipSearch()
	if err != nil {
		return response{}, err
	}
	v, row, err := agentFromPath(a, c)
	if err != nil {
		return response{}, err
	}
	search.Agent = row.Handle
	view := skipSummaryView{Agent: row.ID, Since: formatTimestamp(search.SinceMs), Until: formatTimestamp(search.UntilMs), Items: []skipDecisionView{},
		skipCounts: skipCounts{ByReason: map[string]int{}, ByTeam: map[string]int{}}}
	var last []skipDecisionView // ring buffer
	next := search.Each(v, func(rec store.Record, p store.PassedOver) {
		team := teamName(v, rec.Team)
		view.count(rec, p, team)
		conversation, _ := store.EverConversation(v, rec.Conversation)
		shown := skipDecisionView{rec.ID.String(), formatTimestamp(rec.TimeMs), p.Verdict.String(), orNull(conversation.ID), team,
			inboxName(v, rec.Inbox), agentName(v, rec.Decision.Assignee)}
		if at := (view.Total - 1) % maxSkipItems; at < len(last) {
			last[at] = shown
		} else {
			last = append(last, shown)
		}
	})
	for i := range last { // newest first
		view.Items = append(view.Items, last[(view.Total-1-i)%maxSkipItems])
	}
	if view.Complete = next.IsZero(); !view.Complete {
		token := pageToken{skipPageMark, []string{next.String()}}.String()
		view.NextPageToken = &token
	}
	view.Truncated = mayHaveExpiredSince(v, search.SinceMs)
	return okResponse(v, view)
}

func (t *skipCounts) count(rec store.Record, p store.PassedOver, team *string) {
	t.Total++
	t.ByReason[p.Verdict.String()]++
	if team != nil {
		t.ByTeam[*team]++
	}
	if t.Last = formatTimestamp(rec.TimeMs); t.First == nil {
		t.First = t.Last
	}
}

// skipPageMark identifies this route's page tokens.
const skipPageMark = "passed"

// parseSkipSearch parses the search parameters.
func (c *request) parseSkipSearch() (store.PassedOverSearch, error) {
	search := store.PassedOverSearch{Most: maxSkipRecordsScanned}
	var err error
	if search.SinceMs, err = c.query.timestamp("since"); err != nil {
		return search, err
	}
	if search.UntilMs, err = c.query.timestamp("until"); err != nil {
		return search, err
	}
	after, err := c.query.pageTokenParts(skipPageMark, 1)
	if err != nil || after == nil {
		return search, err
	}
	if search.From, err = store.ParseRecordID(after[0]); err != nil {
		return search, invalidPageTokenProblem()
	}
	return search, nil
}

// timestamp returns a timestamp parameter in Unix milliseconds, at least 1, or 0 if it is absent.
func (q queryParams) timestamp(name string) (int64, error) {
	text, given := q[name]
	if !given {
		return 0, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return 0, validationProblem(queryError(name, "format", fmt.Sprintf("%q is not an RFC 3339 timestamp, such as 2026-11-21T09:14:02Z", truncateInput(text))))
	}
	return max(t.UnixMilli(), 1), nil
}

// mayHaveExpiredSince reports whether records at or after ms may have expired.
func mayHaveExpiredSince(v *store.State, ms int64) bool {
	if !v.Forgotten.Any() {
		return false
	}
	for oldest := range v.Records.From(store.RecordID{}) {
		return oldest.TimeMs >= ms
	}
	return true
}
