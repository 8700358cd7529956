package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

var backupRoutes = []route{
	{operates, "GET", "/v1/backups", "backups.read", nil, lists[Backup](listBackups), doc{
		id: "listBackups", summary: "List backups", tag: "cluster",
		about: "Returns the backups in all destinations, oldest first, on a single page. A directory destination can be local " +
			"to a node, so the list depends on which node responds.",
		call: "/v1/backups",
	}},
	{administers, "POST", "/v1/backups", "backups.write", nil, takes[emptyBody, BackupRun](makeBackup), doc{
		id: "makeBackup", summary: "Create a backup", tag: "cluster",
		about: "Starts a backup on the responding node and returns immediately. The backup contains every write acknowledged " +
			"before the request, and goes to every destination in that node's configuration. Get the backup by name to " +
			"follow its progress.",
		refusals: []store.Reason{"no_backups", "backup_busy", "backups_held"}, call: "/v1/backups", answers: []int{http.StatusAccepted},
	}},
	{operates, "GET", "/v1/backups/{name}", "backups.read", nil, shows[BackupRun](getBackupRun), doc{
		id: "getBackupRun", summary: "Get backup progress", tag: "cluster",
		about: "Returns the progress of a backup that this node has created or verified since it started, including one that is still running.",
		call:  "/v1/backups/rondo-20261223T030000Z-4f2a91c3-123456.snapshot",
	}},
	{administers, "POST", "/v1/backups/{name}/verify", "backups.write", nil, takes[emptyBody, BackupRun](verifyBackup), doc{
		id: "verifyBackup", summary: "Verify a backup", tag: "cluster",
		about: "Starts reading the backup back from every destination that has it, and returns immediately. For an encrypted " +
			"backup only the checksum is compared, because the node does not have the decryption key.",
		refusals: []store.Reason{"no_backups", "backup_busy", "place_failed"}, answers: []int{http.StatusAccepted},
		call: "/v1/backups/rondo-20261223T030000Z-4f2a91c3-123456.snapshot/verify",
	}},
}

// Backups creates, verifies and lists a node's backups. It must be safe for concurrent use. Its
// errors are a *MemberRefusal, an Unavailable, or an internal error.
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
	Name      string `json:"name"`
	Place     string `json:"place"`     // The destination: a directory, or a bucket and prefix.
	At        moment `json:"at"`        // When the backup was created.
	Cluster   string `json:"cluster"`   // The first characters of the cluster id.
	Index     uint64 `json:"index"`     // The last Raft index that the backup includes.
	Bytes     int64  `json:"bytes"`     // The size in bytes.
	Encrypted bool   `json:"encrypted"` // Whether a key is needed to read the backup.
	Verified  bool   `json:"verified"`  // Whether the backup was read back and compared when it was created.
}

// NewBackup returns a Backup created at the given time.
func NewBackup(name, place string, at time.Time) Backup {
	return Backup{Name: name, Place: place, At: momentOf(at.UnixMilli())}
}

// States of a BackupRun and its parts. A part can also be writing or reading_back.
const (
	BackupWaits    = "waiting"
	BackupUnderWay = "under_way"
	BackupDone     = "done"
	BackupFailed   = "failed"
)

// A BackupRun is a running or finished backup or verification.
type BackupRun struct {
	Name     string       `json:"name"`
	Verifies bool         `json:"verifies"` // Whether the run verifies an existing backup.
	State    string       `json:"state"`    // `under_way`, `done`, or `failed` if any destination failed.
	Parts    []BackupPart `json:"places"`   // The progress per destination, in processing order.
}

// A BackupPart is the progress of a run in one destination.
type BackupPart struct {
	Place   string  `json:"place"`   // The destination: a directory, or a bucket and prefix.
	State   string  `json:"state"`   // `waiting`, `writing`, `reading_back`, `done` or `failed`
	Bytes   int64   `json:"bytes"`   // The number of bytes written or read so far.
	Problem *string `json:"problem"` // Why the run failed here, and what to do.
}

// placeTimeout limits listing the destinations. It is shorter than the request timeout.
const placeTimeout = 8 * time.Second

// backupsOf returns the node's Backups, or a problem if it has none.
func backupsOf(a *api) (Backups, error) {
	if a.backups == nil {
		return nil, memberProblem(&MemberRefusal{"no_backups", "backups are not configured on this node"})
	}
	return a.backups, nil
}

func listBackups(a *api, c *call) (answer, error) {
	b, err := backupsOf(a)
	if err != nil {
		return answer{}, err
	}
	ctx, cancel := context.WithTimeout(c.ctx, placeTimeout)
	defer cancel()
	found, err := b.List(ctx)
	if err != nil {
		return answer{}, backupProblem(err)
	}
	list := listView{Items: make([]any, 0, len(found))}
	for _, one := range found {
		list.Items = append(list.Items, one)
	}
	return answer{status: http.StatusOK, body: list}, nil
}

func makeBackup(a *api, c *call) (answer, error) {
	return beginBackup(a, c, func(b Backups) (BackupRun, error) { return b.Make(c.ctx) })
}

func verifyBackup(a *api, c *call) (answer, error) {
	return beginBackup(a, c, func(b Backups) (BackupRun, error) {
		ctx, cancel := context.WithTimeout(c.ctx, placeTimeout)
		defer cancel()
		return b.Verify(ctx, c.path["name"])
	})
}

func beginBackup(a *api, c *call, begin func(Backups) (BackupRun, error)) (answer, error) {
	if _, err := read[emptyBody](c, emptyShape); err != nil {
		return answer{}, err
	}
	b, err := backupsOf(a)
	if err != nil {
		return answer{}, err
	}
	run, err := begin(b)
	if err != nil {
		return answer{}, backupProblem(err)
	}
	return answer{status: http.StatusAccepted, body: run, outcome: outcomeCommitted}, nil
}

func getBackupRun(a *api, c *call) (answer, error) {
	b, err := backupsOf(a)
	if err != nil {
		return answer{}, err
	}
	run, ok := b.Run(c.path["name"])
	if !ok {
		return answer{}, newProblem(http.StatusNotFound, string(store.NotFound), refusals[store.NotFound].title,
			"this node has not created or verified a backup with this name since it started; use GET /v1/backups to list stored backups")
	}
	return answer{status: http.StatusOK, body: run}, nil
}

// backupProblem converts an error from Backups to a problem.
func backupProblem(err error) error {
	var no *MemberRefusal
	if errors.As(err, &no) {
		return memberProblem(err)
	}
	return err
}
