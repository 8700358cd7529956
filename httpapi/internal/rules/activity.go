package rules

import (
	"slices"
	"sync"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// Each node counts rule runs from the event history. The count is incremental, so a repeated
// request scans only new events.

// maxActivityEntries is how many log entries back the count starts.
const maxActivityEntries = 100_000

func (h *Handlers) ruleActivityRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/rule-activity", Permission: "rules.read",
			Action: rest.ReadAction[ruleActivityView](h.getRuleActivity), RouteDoc: rest.RouteDoc{
				ID: "getRuleActivity", Summary: "Get rule activity", Tag: "rules",
				Description: "Returns how often each rule has run and when it last ran, over roughly the last 100,000 retained log " +
					"entries. A waiting run counts when it ends.",
				ExamplePath: "/v1/rule-activity",
			}},
	}
}

// A ruleActivityView is the run counts of rules.
type ruleActivityView struct {
	Since render.Timestamp   `json:"since"` // The start of the counted period; null if there are no events yet.
	Items []ruleRunCountView `json:"items"` // The rules that have run, in evaluation order.
}

// A ruleRunCountView is the run count of one rule.
type ruleRunCountView struct {
	Rule   store.RuleID     `json:"rule"`    // The rule's id.
	Ran    uint64           `json:"ran"`     // The number of runs.
	LastAt render.Timestamp `json:"last_at"` // When the latest run ended.
}

func (h *Handlers) getRuleActivity(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view, by := h.activity.countRunsUpTo(v), c.Principal.Caller(v)
	view.Items = slices.DeleteFunc(view.Items, func(item ruleRunCountView) bool {
		return by.HidesID(v, store.ResourceRule, string(item.Rule))
	})
	return rest.OKResponse(v, view)
}

// A ruleActivity counts rule runs. The zero value is ready to use.
type ruleActivity struct {
	mu      sync.Mutex
	sinceMs int64
	next    store.RecordID // first record not yet counted
	ran     map[store.RuleHandle]ruleRunCount
}

type ruleRunCount struct {
	count  uint64
	lastMs int64
}

func (r *ruleActivity) countRunsUpTo(v *store.State) ruleActivityView {
	r.mu.Lock()
	defer r.mu.Unlock()
	newest := v.Records.NewestRecordID()
	if r.ran == nil || newest.Index > r.next.Index+maxActivityEntries {
		r.ran, r.sinceMs = map[store.RuleHandle]ruleRunCount{}, 0
		r.next = store.RecordID{Index: newest.Index - min(newest.Index, maxActivityEntries)}
	}
	for rec := range v.Records.From(r.next) {
		r.count(rec)
	}
	view := ruleActivityView{Since: render.FormatTimestamp(r.sinceMs), Items: []ruleRunCountView{}}
	for row := range v.Rules.InOrder() {
		if tally, ok := r.ran[row.Handle]; ok {
			view.Items = append(view.Items, ruleRunCountView{row.ID, tally.count, render.FormatTimestamp(tally.lastMs)})
		}
	}
	return view
}

func (r *ruleActivity) count(rec store.Record) {
	if r.sinceMs == 0 {
		r.sinceMs = rec.TimeMs
	}
	r.next = store.RecordID{Index: rec.ID.Index, N: rec.ID.N + 1}
	if rec.Event == store.RuleRan {
		r.ran[rec.Rule] = ruleRunCount{r.ran[rec.Rule].count + 1, rec.TimeMs}
	}
}
