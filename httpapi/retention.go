package httpapi

import (
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

var retentionRoutes = []route{
	{kindRead, "GET", "/v1/cluster/retention", "cluster.read", nil, readAction[retentionView](getRetention), routeDoc{
		id: "getRetention", summary: "Get the retention period of closed conversations", tag: "cluster",
		examplePath: "/v1/cluster/retention",
	}},
	{kindWrite, "PUT", "/v1/cluster/retention", "cluster.write", nil, bodyAction[fsm.PutRetention, retentionView](putRetention), routeDoc{
		id: "putRetention", summary: "Set the retention period of closed conversations", tag: "cluster", statuses: okOrCreated,
		description: "Closed conversations with no activity for longer than this period are deleted, oldest first. By default each " +
			"is first archived to the backup destinations. Deletion cannot be undone. Events keep the conversation's id, " +
			"and an inbox that uses `last_assignee` still routes the customer's next message to the same agent.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/retention", exampleBody: `{"closed_days":365}`,
	}},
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

func (v retentionView) revisionNumber() uint64 { return v.Revision }

// maxDue caps the count of conversations due for deletion.
const maxDue = 10_000

func viewRetention(v *store.State) retentionView {
	r := v.Settings.Retention
	view := retentionView{Revision: r.Revision, Forgotten: v.Leaving.Left}
	if r.ClosedDays == 0 {
		return view
	}
	view.ClosedDays, view.Archive = &r.ClosedDays, orNull(fsm.ArchiveNone)
	if r.Archived {
		view.Archive = orNull(fsm.ArchiveBackups)
	}
	for range fsm.Leavers(v) {
		if view.Due++; view.Due == maxDue {
			break
		}
	}
	return view
}

func getRetention(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	view := viewRetention(v)
	if view.Due > 0 && v.Settings.Retention.Archived {
		nodes, err := a.cluster.Nodes(c.ctx)
		if err != nil {
			return response{}, err
		}
		for _, n := range nodes {
			if n.Leader && n.Backups != nil {
				view.Problem = orNull(n.Backups.Unkept)
			}
		}
	}
	return okResponse(v, view)
}

var retentionInput = newCommandInput[fsm.PutRetention]()

func putRetention(a *api, c *request) (response, error) {
	command, err := retentionInput.decode(c)
	if err == nil && command.Archives() {
		err = requireBackupsOnVoters(a, c)
	}
	if err != nil {
		return response{}, err
	}
	return proposeAndRender(a, c, command, func(d applied) (retentionView, error) { return viewRetention(d.state), nil })
}

// requireBackupsOnVoters rejects archiving while a node that can become leader has no backup
// destination. Replays, and clusters below the required feature level, are left to the command.
func requireBackupsOnVoters(a *api, c *request) error {
	if err := awaitFirstLeaderContact(a, c); err != nil {
		return err
	}
	v := a.cluster.View(0)
	if _, repeated := v.Keys.Operation(c.key, v.NowMs); repeated || v.Semantics < retentionFeatureLevel {
		return nil
	}
	nodes, err := a.cluster.Nodes(c.ctx)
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
	return membershipProblem(&MemberRefusal{"no_backups", "expired conversations cannot be archived while " + strings.Join(without, " or ") +
		` is the leader; set backup.to on that node, or set archive to "none" to delete without archiving`})
}

// retentionFeatureLevel is the feature level that introduced conversation retention.
const retentionFeatureLevel = 5
