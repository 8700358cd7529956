package httpapi

import (
	"fmt"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

const (
	// maxPassedLooks limits the records scanned per request. The response has a token to
	// continue.
	maxPassedLooks = 100_000

	// maxPassedItems is the number of recent decisions returned.
	maxPassedItems = 20
)

// A passedOverView is a summary of how often an agent was skipped, and why.
//
// A decision names only the first 32 skipped agents, so later ones are not counted.
type passedOverView struct {
	Agent store.AgentID `json:"agent"`
	Since moment        `json:"since"` // The requested start; null for the oldest retained decision.
	Until moment        `json:"until"` // The requested end; null for now.
	passedTally
	Items         []passedDecision `json:"items"`           // The last 20 decisions that skipped the agent, newest first.
	Complete      bool             `json:"complete"`        // Whether the whole period was scanned.
	NextPageToken *string          `json:"next_page_token"` // Send this as `page_token` to continue; null if the scan is complete.
	Truncated     bool             `json:"truncated"`       // Whether older decisions in the period are no longer retained.
}

// A passedTally is the counts of an agent's skips.
type passedTally struct {
	Total    int            `json:"total"`     // The number of decisions that skipped the agent.
	ByReason map[string]int `json:"by_reason"` // The count per skip reason.
	ByTeam   map[string]int `json:"by_team"`   // The count per team.
	First    moment         `json:"first"`     // The time of the first skip.
	Last     moment         `json:"last"`      // The time of the last skip.
}

// A passedDecision is a decision that skipped the agent.
type passedDecision struct {
	Decision     string  `json:"decision"` // The decision's id.
	At           moment  `json:"at"`       // When the decision was made.
	Reason       string  `json:"reason"`   // The skip reason.
	Conversation *string `json:"conversation"`
	Team         *string `json:"team"`
	Inbox        *string `json:"inbox"`
	Assignee     *string `json:"assignee"` // The agent who was picked instead; null if none was.
}

// getPassedOver reports why other agents were picked instead of this one.
func getPassedOver(a *api, c *call) (answer, error) {
	search, err := c.passedSearch()
	if err != nil {
		return answer{}, err
	}
	v, row, err := agentOf(a, c)
	if err != nil {
		return answer{}, err
	}
	search.Agent = row.Handle
	view := passedOverView{Agent: row.ID, Since: momentOf(search.SinceMs), Until: momentOf(search.UntilMs), Items: []passedDecision{},
		passedTally: passedTally{ByReason: map[string]int{}, ByTeam: map[string]int{}}}
	var last []passedDecision // ring buffer
	next := search.Each(v, func(rec store.Record, p store.PassedOver) {
		team := teamName(v, rec.Team)
		view.count(rec, p, team)
		conversation, _ := store.EverConversation(v, rec.Conversation)
		shown := passedDecision{rec.ID.String(), momentOf(rec.TimeMs), p.Verdict.String(), orNull(conversation.ID), team,
			inboxName(v, rec.Inbox), agentName(v, rec.Decision.Assignee)}
		if at := (view.Total - 1) % maxPassedItems; at < len(last) {
			last[at] = shown
		} else {
			last = append(last, shown)
		}
	})
	for i := range last { // newest first
		view.Items = append(view.Items, last[(view.Total-1-i)%maxPassedItems])
	}
	if view.Complete = next.IsZero(); !view.Complete {
		token := pageToken{passedMark, []string{next.String()}}.String()
		view.NextPageToken = &token
	}
	view.Truncated = forgotSince(v, search.SinceMs)
	return show(v, view)
}

func (t *passedTally) count(rec store.Record, p store.PassedOver, team *string) {
	t.Total++
	t.ByReason[p.Verdict.String()]++
	if team != nil {
		t.ByTeam[*team]++
	}
	if t.Last = momentOf(rec.TimeMs); t.First == nil {
		t.First = t.Last
	}
}

// passedMark identifies this route's page tokens.
const passedMark = "passed"

// passedSearch parses the search parameters.
func (c *call) passedSearch() (store.PassedOverSearch, error) {
	search := store.PassedOverSearch{Most: maxPassedLooks}
	var err error
	if search.SinceMs, err = c.query.time("since"); err != nil {
		return search, err
	}
	if search.UntilMs, err = c.query.time("until"); err != nil {
		return search, err
	}
	after, err := c.query.after(passedMark, 1)
	if err != nil || after == nil {
		return search, err
	}
	if search.From, err = store.ParseRecordID(after[0]); err != nil {
		return search, badToken()
	}
	return search, nil
}

// time returns a timestamp parameter in Unix milliseconds, at least 1, or 0 if it is absent.
func (q query) time(name string) (int64, error) {
	text, given := q[name]
	if !given {
		return 0, nil
	}
	t, err := time.Parse(time.RFC3339, text)
	if err != nil {
		return 0, invalid(inQuery(name, "format", fmt.Sprintf("%q is not an RFC 3339 timestamp, such as 2026-11-21T09:14:02Z", clip(text))))
	}
	return max(t.UnixMilli(), 1), nil
}

// forgotSince reports whether records at or after ms may have expired.
func forgotSince(v *store.State, ms int64) bool {
	if !v.Forgotten.Any() {
		return false
	}
	for oldest := range v.Records.From(store.RecordID{}) {
		return oldest.TimeMs >= ms
	}
	return true
}
