package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/store"
)

// A backupSource is where the backup comes from.
type backupSource struct {
	from     string // the FROM argument
	name     string // backup name; "" for the newest readable one
	cluster  string // id of the cluster whose backups count; "" if the location has only one
	identity string

	input io.Reader // the operator's input; nil without a terminal

	location *backup.Destination // nil if from is a file outside a backup location

	unreadable []string // the backups that read has skipped
}

// A loadedBackup is a backup that was read.
type loadedBackup struct {
	name  string
	state *store.State
}

// open determines whether s.from is a file or a backup location.
func (s *backupSource) open(c server.Config) error {
	if s.from == "" {
		return s.openConfigured(c)
	}
	from := s.from
	if info, err := os.Stat(from); err == nil {
		if from, err = filepath.Abs(from); err != nil {
			return fmt.Errorf("find %s: %w", s.from, err)
		}
		if !info.IsDir() {
			return s.openFile(from, c)
		}
	} else if errors.Is(err, fs.ErrPermission) { // perhaps a backup on a share that squashes root
		if err := s.openFile(from, c); err == nil && s.location != nil {
			return nil
		}
	}
	var err error
	s.location, err = backup.Open(from, c.Backup.Options())
	return err
}

// openFile treats a file inside a backup location as one of its backups, so that the list of
// removals is found and encrypted files can be read.
func (s *backupSource) openFile(path string, c server.Config) error {
	destination, err := backup.Open(filepath.Dir(path), c.Backup.Options())
	if err != nil {
		return err
	}
	list, err := destination.List(context.Background())
	if err != nil {
		return err
	}
	if slices.ContainsFunc(list, func(e backup.Entry) bool { return e.Name == filepath.Base(path) }) {
		s.location, s.name = destination, filepath.Base(path)
	}
	return nil
}

// openConfigured selects the first configured location that has backups.
func (s *backupSource) openConfigured(c server.Config) error {
	destinations, err := c.Backup.OpenDestinations()
	if err != nil {
		return err
	}
	if len(destinations) == 0 {
		return cli.UsageErrorf("specify a snapshot file, a backup directory or s3://bucket/prefix (backup.to is not set in the configuration)")
	}
	var failures []error
	for _, destination := range destinations {
		list, err := destination.List(context.Background())
		if err == nil && len(list) > 0 {
			s.location = destination
			return nil
		}
		if err != nil && !isMissingDirectory(destination) { // the next destination may have only older backups
			return fmt.Errorf("%w. Try again, or name another location: rondo restore FROM", err)
		}
		failures = append(failures, cmp.Or(err, noBackupsError(destination)))
	}
	return errors.Join(failures...)
}

func noBackupsError(destination *backup.Destination) error {
	if filepath.IsAbs(destination.String()) {
		return fmt.Errorf("%s has no backups", destination)
	}
	return fmt.Errorf("%s has no backups; if they were deleted, see /manual/backup-and-restore#versioning-and-lifecycle-rules", destination)
}

func isMissingDirectory(destination *backup.Destination) bool {
	_, err := os.Stat(destination.String())
	return filepath.IsAbs(destination.String()) && errors.Is(err, fs.ErrNotExist)
}

// read reads the named backup, or the newest readable one.
func (s *backupSource) read(ctx context.Context, progress io.Writer) (loadedBackup, error) {
	if s.location == nil {
		f, err := os.Open(s.from)
		if err != nil {
			return loadedBackup{}, fmt.Errorf("open the snapshot: %w", err)
		}
		return readBackup(s.from, f)
	}
	if s.name != "" {
		return s.readNamed(ctx, s.name)
	}
	list, err := s.location.List(ctx)
	if err == nil {
		list, err = s.selectClusterBackups(list, progress)
	}
	if err == nil {
		list, err = s.selectHistory(ctx, list, progress)
	}
	if err != nil {
		return loadedBackup{}, err
	}
	var failures []error
	for _, e := range slices.Backward(list) {
		loaded, err := s.download(ctx, e)
		if err == nil {
			err = checkNotFromFuture(loaded)
		}
		if errors.Is(err, backup.ErrTransfer) {
			return loaded, fmt.Errorf("%w. Nothing was restored: try again, or choose an older backup with --backup NAME", err)
		}
		if err == nil || ctx.Err() != nil {
			return loaded, err
		}
		fmt.Fprintf(progress, "%v; trying the previous backup\n", err)
		failures = append(failures, err)
		s.unreadable = append(s.unreadable, e.Name)
	}
	if len(failures) == 0 {
		return loadedBackup{}, noBackupsError(s.location)
	}
	return loadedBackup{}, fmt.Errorf("none of the %d backups in %s can be read; the newest: %w", len(list), s.location, failures[0])
}

func (s *backupSource) readNamed(ctx context.Context, name string) (loadedBackup, error) {
	list, _ := s.location.List(ctx) // a backup can be read without the permission to list
	if at := slices.IndexFunc(list, func(e backup.Entry) bool { return e.Name == name }); at >= 0 {
		return s.download(ctx, list[at])
	}
	body, err := s.location.Read(ctx, name, s.identity)
	if err != nil {
		return loadedBackup{}, err
	}
	return readBackup(s.location.String()+"/"+name, body)
}

func (s *backupSource) download(ctx context.Context, e backup.Entry) (loaded loadedBackup, err error) {
	err = s.location.Download(ctx, e, s.identity, func(body io.Reader) (err error) {
		loaded, err = readBackup(s.location.String()+"/"+e.Name, io.NopCloser(body))
		return err
	})
	return loaded, err
}

// readBackup reads and closes body, and checks that a cluster can be created from the state.
func readBackup(name string, body io.ReadCloser) (loadedBackup, error) {
	state, err := archive.Read(body)
	if err = errors.Join(err, body.Close()); err != nil {
		return loadedBackup{}, fmt.Errorf("%s: %w; nothing was restored", name, err)
	}
	if state.Index == 0 || state.Term == 0 {
		return loadedBackup{}, fmt.Errorf("%s is empty: it was taken before the first leader was elected; nothing was restored", name)
	}
	return loadedBackup{name, state}, nil
}

// printBackups lists the backups.
func (s *backupSource) printBackups(ctx context.Context, out io.Writer) error {
	if s.location == nil {
		return cli.UsageErrorf("--list needs a backup location, but %s is a single file: use rondo snapshot inspect", s.from)
	}
	list, err := s.location.List(ctx)
	if err != nil {
		return err
	}
	if len(list) == 0 {
		_, err := fmt.Fprintf(out, "There are no backups in %s.\n", s.location)
		return err
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "TAKEN\tAGE\tBYTES\tCLUSTER\tBACKUP")
	for _, e := range list {
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", formatTimestamp(e.Time.UnixMilli()), formatAge(e.Time.UnixMilli()), e.Bytes, e.Cluster, e.Name)
	}
	for _, e := range list {
		if e.Diverged {
			fmt.Fprintf(w, "%s has diverged: a machine was reverted or cloned, and a node lacks some of its changes.\n", e.Name)
		}
	}
	return w.Flush()
}
