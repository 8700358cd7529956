package operator

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func (h *Handlers) backupRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/backups", Permission: "backups.read",
			Action: rest.ListAction[Backup](h.listBackups), RouteDoc: rest.RouteDoc{
				ID: "listBackups", Summary: "List backups", Tag: "cluster",
				Description: "Returns the backups in all destinations, oldest first, on a single page. A directory destination can be local " +
					"to a node, so the list depends on which node responds.",
				ExamplePath: "/v1/backups",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/backups", Permission: "backups.write",
			Action: rest.BodyAction[rest.EmptyBody, BackupRun](h.createBackup), RouteDoc: rest.RouteDoc{
				ID: "makeBackup", Summary: "Create a backup", Tag: "cluster",
				Description: "Starts a backup on the responding node and returns immediately. The backup contains every write acknowledged " +
					"before the request, and goes to every destination in that node's configuration. Get the backup by name to " +
					"follow its progress.",
				Rejections: []store.RejectionReason{"no_backups", "backup_busy", "backups_held"}, ExamplePath: "/v1/backups",
				Statuses: []int{http.StatusAccepted},
			}},
		{Kind: rest.KindOperator, Method: "GET", Path: "/v1/backups/{name}", Permission: "backups.read",
			Action: rest.ReadAction[BackupRun](h.getBackupRun), RouteDoc: rest.RouteDoc{
				ID: "getBackupRun", Summary: "Get backup progress", Tag: "cluster",
				Description: "Returns the progress of a backup that this node has created or verified since it started, including one that " +
					"is still running.",
				ExamplePath: "/v1/backups/rondo-20261223T030000Z-4f2a91c3-123456.snapshot",
			}},
		{Kind: rest.KindAdmin, Method: "POST", Path: "/v1/backups/{name}/verify", Permission: "backups.write",
			Action: rest.BodyAction[rest.EmptyBody, BackupRun](h.verifyBackup), RouteDoc: rest.RouteDoc{
				ID: "verifyBackup", Summary: "Verify a backup", Tag: "cluster",
				Description: "Starts reading the backup back from every destination that has it, and returns immediately. For an encrypted " +
					"backup only the checksum is compared, because the node does not have the decryption key.",
				Rejections: []store.RejectionReason{"no_backups", "backup_busy", "place_failed"}, Statuses: []int{http.StatusAccepted},
				ExamplePath: "/v1/backups/rondo-20261223T030000Z-4f2a91c3-123456.snapshot/verify",
			}},
	}
}

// Backups creates, verifies and lists a node's backups. It must be safe for concurrent use. Its
// errors are a *OperatorRejection, an Unavailable, or an internal error.
type Backups interface {
	// List returns the backups in all destinations, oldest first.
	List(ctx context.Context) ([]Backup, error)

	// Make and Verify start a run that continues after they return.
	Make(ctx context.Context) (BackupRun, error)
	Verify(ctx context.Context, name string) (BackupRun, error)

	// Run returns the progress of the named run, or false if it is unknown.
	Run(name string) (r BackupRun, ok bool)
}

// A Backup is a stored backup.
type Backup struct {
	Name      string           `json:"name"`
	Place     string           `json:"place"`     // The destination: a directory, or a bucket and prefix.
	At        render.Timestamp `json:"at"`        // When the backup was created.
	Cluster   string           `json:"cluster"`   // The first characters of the cluster id.
	Index     uint64           `json:"index"`     // The last Raft index that the backup includes.
	Bytes     int64            `json:"bytes"`     // The size in bytes.
	Encrypted bool             `json:"encrypted"` // Whether a key is needed to read the backup.
	Verified  bool             `json:"verified"`  // Whether the backup was read back and compared when it was created.
}

// NewBackup returns a Backup created at the given time.
func NewBackup(name, location string, at time.Time) Backup {
	return Backup{Name: name, Place: location, At: render.FormatTimestamp(at.UnixMilli())}
}

// States of a BackupRun and its parts. A part can also be writing or reading_back.
const (
	BackupWaiting = "waiting"
	BackupRunning = "under_way"
	BackupDone    = "done"
	BackupFailed  = "failed"
)

// A BackupRun is a running or finished backup or verification.
type BackupRun struct {
	Name     string       `json:"name"`
	Verifies bool         `json:"verifies"` // Whether the run verifies an existing backup.
	State    string       `json:"state"`    // `under_way`, `done`, or `failed` if any destination failed.
	Parts    []BackupPart `json:"places"`   // The progress per destination.
}

// A BackupPart is the progress of a run in one destination.
type BackupPart struct {
	Place   string  `json:"place"`   // The destination: a directory, or a bucket and prefix.
	State   string  `json:"state"`   // `waiting`, `writing`, `reading_back`, `done` or `failed`
	Bytes   int64   `json:"bytes"`   // The number of bytes written or read so far.
	Problem *string `json:"problem"` // Why the run failed here, and what to do.

	SharesDataDisk bool `json:"shares_data_disk,omitempty"` // True if the destination is on the same disk as the data.
}

// destinationTimeout limits listing the destinations. It is shorter than the request timeout.
const destinationTimeout = 8 * time.Second

// requireBackups returns the node's Backups, or a problem if it has none.
func (h *Handlers) requireBackups(a *rest.API) (Backups, error) {
	if h.Backups == nil {
		return nil, MembershipProblem(&OperatorRejection{"no_backups", "backups are not configured on this node"})
	}
	return h.Backups, nil
}

func (h *Handlers) listBackups(a *rest.API, c *rest.Request) (rest.Response, error) {
	b, err := h.requireBackups(a)
	if err != nil {
		return rest.Response{}, err
	}
	ctx, cancel := context.WithTimeout(c.Ctx, destinationTimeout)
	defer cancel()
	found, err := b.List(ctx)
	if err != nil {
		return rest.Response{}, backupProblem(err)
	}
	list := render.ListView{Items: make([]any, 0, len(found))}
	for _, one := range found {
		list.Items = append(list.Items, one)
	}
	return rest.Response{Status: http.StatusOK, Body: list}, nil
}

func (h *Handlers) createBackup(a *rest.API, c *rest.Request) (rest.Response, error) {
	return h.beginBackup(a, c, func(b Backups) (BackupRun, error) { return b.Make(c.Ctx) })
}

func (h *Handlers) verifyBackup(a *rest.API, c *rest.Request) (rest.Response, error) {
	return h.beginBackup(a, c, func(b Backups) (BackupRun, error) {
		ctx, cancel := context.WithTimeout(c.Ctx, destinationTimeout)
		defer cancel()
		return b.Verify(ctx, c.Path["name"])
	})
}

func (h *Handlers) beginBackup(a *rest.API, c *rest.Request, begin func(Backups) (BackupRun, error)) (rest.Response, error) {
	if _, err := rest.DecodeBody[rest.EmptyBody](c, rest.EmptyShape); err != nil {
		return rest.Response{}, err
	}
	b, err := h.requireBackups(a)
	if err != nil {
		return rest.Response{}, err
	}
	run, err := begin(b)
	if err != nil {
		return rest.Response{}, backupProblem(err)
	}
	return rest.Response{Status: http.StatusAccepted, Body: run, Outcome: rest.OutcomeCommitted}, nil
}

func (h *Handlers) getBackupRun(a *rest.API, c *rest.Request) (rest.Response, error) {
	b, err := h.requireBackups(a)
	if err != nil {
		return rest.Response{}, err
	}
	run, ok := b.Run(c.Path["name"])
	if !ok {
		return rest.Response{}, rest.NewProblem(http.StatusNotFound, string(store.NotFound), rest.Rejections[store.NotFound].Title,
			"this node has not created or verified a backup with this name since it started; use GET /v1/backups to list stored backups")
	}
	return rest.Response{Status: http.StatusOK, Body: run}, nil
}

// backupProblem converts an error from Backups to a problem.
func backupProblem(err error) error {
	if _, ok := errors.AsType[*OperatorRejection](err); ok {
		return MembershipProblem(err)
	}
	return err
}
