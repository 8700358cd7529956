package operator

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/feature"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

var retentionRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/retention", Permission: "cluster.read", Action: rest.ReadAction[retentionView](getRetention), RouteDoc: rest.RouteDoc{
		ID: "getRetention", Summary: "Get the retention period of closed conversations", Tag: "cluster",
		ExamplePath: "/v1/cluster/retention",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/cluster/retention", Permission: "cluster.write", Action: rest.BodyAction[fsm.PutRetention, retentionView](putRetention), RouteDoc: rest.RouteDoc{
		ID: "putRetention", Summary: "Set the retention period of closed conversations", Tag: "cluster", Statuses: rest.OKOrCreated,
		Description: "Closed conversations with no activity for longer than this period are deleted, oldest first. By default each " +
			"is first archived to the backup destinations. Deletion cannot be undone. Events keep the conversation's id, " +
			"and an inbox that uses `last_assignee` still routes the customer's next message to the same agent.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/retention", ExampleBody: `{"closed_days":365}`,
	}},
	{
		Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/retention/preview", Permission: "cluster.read",
		Query:  []string{"closed_days"},
		Action: rest.ReadAction[retentionPreviewView](previewRetention),
		RouteDoc: rest.RouteDoc{
			ID: "previewRetention", Summary: "Preview a retention period of closed conversations", Tag: "cluster",
			Description: "Counts the conversations that this period would delete now. Nothing is changed.",
			Parameters: map[string]rest.ParameterDoc{
				"closed_days": {Description: "The retention period. If omitted, no conversation is counted.", Schema: retentionDaysSchema},
			},
			ExamplePath: "/v1/cluster/retention/preview?closed_days=365",
		},
	},
}

// A retentionView is the retention settings and status for closed conversations.
type retentionView struct {
	ClosedDays *uint32 `json:"closed_days"` // The retention period in days since the last activity; null retains conversations indefinitely.
	Archive    *string `json:"archive"`     // `backups`: conversations are archived before deletion. `none`: they are not. Null if there is no retention period.
	Revision   uint64  `json:"revision"`    // Increases with every change to this resource.

	Forgotten uint64  `json:"forgotten"` // The number of conversations deleted since the cluster was created.
	Due       int     `json:"due"`       // The number of conversations due for deletion, capped at 10,000.
	Problem   *string `json:"problem"`   // Why due conversations are not being deleted, and what to do; null if no problem is known.
}

func (v retentionView) RevisionNumber() uint64 { return v.Revision }

// maxDueCount caps the count of conversations due for deletion.
const maxDueCount = 10_000

func viewRetention(v *store.State) retentionView {
	r := v.Settings.Retention
	view := retentionView{Revision: r.Revision, Forgotten: v.RetentionProgress.DeletedCount}
	if r.ClosedDays == 0 {
		return view
	}
	view.ClosedDays, view.Archive = &r.ClosedDays, render.OrNull(fsm.ArchiveNone)
	if r.Archived {
		view.Archive = render.OrNull(fsm.ArchiveBackups)
	}
	view.Due = countDueConversations(v, r)
	return view
}

func countDueConversations(v *store.State, retention store.ConversationRetention) (count int) {
	for range fsm.ConversationsDeletableUnder(v, retention) {
		count++
		if count == maxDueCount {
			break
		}
	}
	return count
}

func getRetention(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	view := viewRetention(v)
	if view.Due > 0 && v.Settings.Retention.Archived {
		nodes, err := a.Cluster.Nodes(c.Ctx)
		if err != nil {
			return rest.Response{}, err
		}
		for _, n := range nodes {
			if n.Leader && n.Backups != nil {
				view.Problem = render.OrNull(n.Backups.RetentionProblem)
			}
		}
	}
	return rest.OKResponse(v, view)
}

// A retentionPreviewView is the effect that a retention period would have now.
type retentionPreviewView struct {
	Due int `json:"due"` // The number of conversations that would be deleted, capped at 10,000.
}

func previewRetention(a *rest.API, c *rest.Request) (rest.Response, error) {
	days, err := c.Query.Number("closed_days", fsm.MinClosedDays, fsm.MaxClosedDays, 0)
	if err != nil {
		return rest.Response{}, err
	}
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	due := countDueConversations(v, store.ConversationRetention{ClosedDays: uint32(days)})
	return rest.OKResponse(v, retentionPreviewView{due})
}

var retentionInput = rest.NewCommandInput[fsm.PutRetention]()

func putRetention(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := retentionInput.Decode(c)
	if err == nil && command.Archives() {
		err = requireBackupsOnVoters(a, c)
	}
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (retentionView, error) { return viewRetention(d.State), nil })
}

// requireBackupsOnVoters rejects archiving while a node that can become leader has no backup
// destination. Replays, and clusters below the required feature level, are left to the command.
func requireBackupsOnVoters(a *rest.API, c *rest.Request) error {
	if err := a.AwaitFirstLeaderContact(c); err != nil {
		return err
	}
	v := a.Cluster.View(0)
	if _, repeated := v.Keys.StoredOutcome(c.Key, v.NowMs); repeated || !v.Has(feature.ConversationRetention) {
		return nil
	}
	nodes, err := a.Cluster.Nodes(c.Ctx)
	if err != nil {
		return err
	}
	var without []string
	for _, n := range nodes {
		if n.Reachable && !n.ReadReplica && (n.Backups == nil || n.Backups.EverySeconds == 0) {
			without = append(without, n.ID)
		}
	}
	if len(without) == 0 {
		return nil
	}
	return MembershipProblem(&OperatorRejection{"no_backups", "expired conversations cannot be archived while " + strings.Join(without, " or ") +
		` is the leader; set backup.to on that node, or set archive to "none" to delete without archiving`})
}

var historyRetentionRoutes = []rest.Route{
	{Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/history-retention", Permission: "cluster.read", Action: rest.ReadAction[historyRetentionView](getHistoryRetention), RouteDoc: rest.RouteDoc{
		ID: "getHistoryRetention", Summary: "Get the retention period of the event history", Tag: "cluster",
		ExamplePath: "/v1/cluster/history-retention",
	}},
	{Kind: rest.KindWrite, Method: "PUT", Path: "/v1/cluster/history-retention", Permission: "cluster.write", Action: rest.CommandAction[fsm.PutHistoryRetention](renderHistoryRetention), RouteDoc: rest.RouteDoc{
		ID: "putHistoryRetention", Summary: "Set the retention period of the event history", Tag: "cluster", Statuses: rest.OKOrCreated,
		Description: "Events, decisions and presence history are deleted within an hour of reaching this age. That cannot be undone. Reports cover only the history that is kept.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/history-retention", ExampleBody: `{"days":365}`,
	}},
}

// A historyRetentionView is the retention period of events, decisions and presence history.
type historyRetentionView struct {
	Days     *uint32          `json:"days"`      // The retention period in days; null if only the history's size limit applies.
	OldestAt render.Timestamp `json:"oldest_at"` // The time of the oldest retained event; null if there is none.
	Revision uint64           `json:"revision"`  // Increases with every change to the retention period.
}

func (v historyRetentionView) RevisionNumber() uint64 { return v.Revision }

func viewHistoryRetention(v *store.State) historyRetentionView {
	h := v.Settings.History
	oldest, _ := v.Records.ByID(v.Records.OldestRecordID())
	view := historyRetentionView{OldestAt: render.FormatTimestamp(oldest.TimeMs), Revision: h.Revision}
	if h.Days != 0 {
		view.Days = &h.Days
	}
	return view
}

func getHistoryRetention(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.OKResponse(v, viewHistoryRetention(v))
}

func renderHistoryRetention(d rest.Applied) (historyRetentionView, error) {
	return viewHistoryRetention(d.State), nil
}

var purgeRoutes = []rest.Route{
	{Kind: rest.KindWrite, Method: "POST", Path: "/v1/cluster/purge", Permission: "cluster.write", Action: rest.CommandAction[fsm.RequestPurge](renderPurge), RouteDoc: rest.RouteDoc{
		ID: "purgeDisks", Summary: "Purge deleted data from disk", Tag: "cluster",
		Description: "Each node takes two snapshots, deletes the older snapshots and the log before them, and overwrites the freed space in its files. A node that is down does so when it returns. The response does not wait: a node has finished when its `purged.index` in `GET /v1/cluster/nodes` has reached `index`. Without a request, nodes purge within `raft.purge_days`.",
		Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
		ExamplePath: "/v1/cluster/purge",
	}},
}

func renderPurge(d rest.Applied) (rest.PurgeNote, error) {
	return rest.PurgeNote{Index: d.State.Purge.Index, AtMs: render.FormatTimestamp(d.State.Purge.AtMs)}, nil
}
