package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/rondohq/rondo/cluster/sleep"
)

// standbys is the number of PostgreSQL standbys. One must sync each commit before the response,
// so the data is on two of three servers, as in Rondo.
const standbys = 2

// postgresServers are a primary and its standbys.
type postgresServers struct {
	binDir   string
	dir      string
	port     int
	procAttr *syscall.SysProcAttr
	all      []*server
}

// postgresBinDir returns the directory of PostgreSQL's binaries, or "".
func postgresBinDir() string {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres") // not in PATH on Debian
	if path, err := exec.LookPath("postgres"); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil { // the other binaries may have no symlinks
			found = append(found, path)
		}
	}
	if len(found) == 0 {
		return ""
	}
	return filepath.Dir(found[len(found)-1])
}

func startPostgres(ctx context.Context, dir string, port int) (*postgresServers, error) {
	if err := requireFreePorts(port, port+1, port+standbys); err != nil {
		return nil, err
	}
	s := &postgresServers{binDir: postgresBinDir(), dir: filepath.Join(dir, "postgres"), port: port}
	if err := os.Mkdir(s.dir, 0o700); err != nil {
		return nil, err
	}
	if os.Getuid() == 0 { // PostgreSQL does not run as root
		if err := s.chownToNobody(dir); err != nil {
			return nil, err
		}
	}
	err := s.run(ctx, "initdb", "-D", s.dataDir(0), "-U", "bench", "--auth=trust", "--locale=C", "--encoding=UTF8")
	if err == nil {
		err = s.start(ctx, 0)
	}
	for i := 1; i <= standbys && err == nil; i++ {
		err = s.run(ctx, "pg_basebackup", "-d", s.address(0), "-D", s.dataDir(i), "-R", "-c", "fast")
		if err == nil {
			err = s.start(ctx, i)
		}
	}
	if err == nil {
		err = s.requireSyncReplication(ctx)
	}
	if err != nil {
		s.stop()
		return nil, fmt.Errorf("start PostgreSQL: %w", err)
	}
	return s, nil
}

func (s *postgresServers) dataDir(i int) string { return filepath.Join(s.dir, fmt.Sprint(i)) }

func (s *postgresServers) address(i int) string {
	return fmt.Sprintf("host=127.0.0.1 port=%d user=bench dbname=postgres sslmode=disable", s.port+i)
}

func (s *postgresServers) chownToNobody(parent string) error {
	nobody, err := user.Lookup("nobody")
	if err != nil {
		return err
	}
	uid, err1 := strconv.Atoi(nobody.Uid)
	gid, err2 := strconv.Atoi(nobody.Gid)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	s.procAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
	return errors.Join(os.Chmod(parent, 0o711), os.Chown(s.dir, uid, gid)) // the user must be able to traverse parent
}

func (s *postgresServers) command(ctx context.Context, program string, arguments ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(s.binDir, program), arguments...)
	cmd.Dir, cmd.SysProcAttr = s.dir, s.procAttr
	return cmd
}

func (s *postgresServers) run(ctx context.Context, program string, arguments ...string) error {
	if out, err := s.command(ctx, program, arguments...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", program, err, out)
	}
	return nil
}

// start starts server i with the default durability settings and waits until it responds.
func (s *postgresServers) start(ctx context.Context, i int) error {
	arguments := []string{"-D", s.dataDir(i), "-p", strconv.Itoa(s.port + i), "-k", "", "-c", "listen_addresses=127.0.0.1",
		"-c", "max_connections=200", "-c", "shared_buffers=256MB", "-c", "max_wal_size=8GB"}
	// The server is stopped by stop, not by ctx.
	one, err := startServer(s.dir, fmt.Sprint("postgres-", i), s.command(context.WithoutCancel(ctx), "postgres", arguments...))
	if err != nil {
		return err
	}
	s.all = append(s.all, one)
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	for {
		c, err := pgx.Connect(ctx, s.address(i))
		if err == nil {
			return c.Close(ctx)
		}
		if sleep.For(ctx, 50*time.Millisecond) != nil {
			return fmt.Errorf("%w\n%s", err, one.logTail())
		}
	}
}

// requireSyncReplication enables synchronous replication and verifies that it is in effect.
func (s *postgresServers) requireSyncReplication(ctx context.Context) error {
	c, err := pgx.Connect(ctx, s.address(0))
	if err != nil {
		return err
	}
	defer c.Close(ctx)
	for _, statement := range []string{"ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'", "SELECT pg_reload_conf()"} {
		if _, err := c.Exec(ctx, statement); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	for following := 0; following < standbys; {
		if err := c.QueryRow(ctx, "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'quorum'").Scan(&following); err != nil {
			return fmt.Errorf("wait for the standbys: %w", err)
		}
		if err := sleep.For(ctx, 50*time.Millisecond); err != nil {
			return fmt.Errorf("wait for the standbys: %w", err)
		}
	}
	return nil
}

func (s *postgresServers) stop() {
	for _, one := range s.all {
		// SIGKILL would leave child processes behind.
		_ = one.cmd.Process.Signal(syscall.SIGQUIT)
		_ = one.cmd.Wait()
	}
}
