package released

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
)

// ErrNoHistory means that a release's commit is not in this checkout. The wrapping error says
// how to fetch it.
var ErrNoHistory = errors.New("the release's sources are not available")

// ErrNotRunnable means that a release is not one of RunnableReleases.
var ErrNotRunnable = errors.New("tests do not build this release")

// Build returns the path of the binary of a release, which must be one of RunnableReleases. The first call
// builds it, which takes a minute or two, and caches it. Concurrent calls, also from other
// processes, wait for a single build. clone is any directory in a full clone.
func Build(clone string, r Release) (string, error) {
	if !slices.Contains(RunnableReleases(), r) {
		return "", fmt.Errorf("%s: %w: use one of RunnableReleases, or the recordings in cmd/rondo/e2e/testdata/released", r.Name(),
			ErrNotRunnable)
	}
	return buildCached(clone, r)
}

// BuildWithWeakReadiness is Build for 0.15.0, whose nodes can be ready although they cannot write. One test
// of the tier All needs that bug, so this release is built even when it is no longer the newest.
func BuildWithWeakReadiness(clone string) (string, error) {
	at := slices.IndexFunc(Releases, func(r Release) bool { return r.Name() == "75dc76d" })
	return buildCached(clone, Releases[at])
}

func buildCached(clone string, r Release) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil { // no home directory: fall back to Go's build cache
		if cache, err = commandOutput(clone, "go", "env", "GOCACHE"); err != nil {
			return "", fmt.Errorf("find a cache directory for release %s: %w", r.Name(), err)
		}
	}
	return buildIn(filepath.Join(cache, "rondo", "released"), clone, r)
}

func buildIn(cache, clone string, r Release) (string, error) {
	// The path includes the Go version, so that an upgrade triggers a rebuild.
	dir := filepath.Join(cache, fmt.Sprintf("%s-%s-%s-%s", r.Name(), runtime.Version(), runtime.GOOS, runtime.GOARCH))
	if strings.Contains(os.Getenv("GOFLAGS"), "-overlay=") { // scripts/atdate: old and new nodes must agree on the time
		dir += "-overlay"
	}
	binary := filepath.Join(dir, "rondo")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	unlock, err := lockFile(filepath.Join(dir, "lock"))
	if err != nil {
		return "", err
	}
	defer unlock()
	if _, err := os.Stat(binary); err == nil {
		return binary, nil
	}
	source := filepath.Join(dir, "source")
	defer os.RemoveAll(source)
	if err := errors.Join(os.RemoveAll(source), os.Mkdir(source, 0o700)); err != nil { // left over from an interrupted build
		return "", err
	}
	if err := checkOut(clone, r, source); err != nil {
		return "", err
	}
	if _, err := commandOutput(source, "go", "build", "-buildvcs=false", "-o", binary+".new", "./cmd/rondo"); err != nil {
		return "", fmt.Errorf("build release %s: %w", r.Name(), err)
	}
	return binary, os.Rename(binary+".new", binary)
}

// lockFile takes an exclusive lock on path, across processes and goroutines.
func lockFile(path string) (unlock func(), err error) {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	for {
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX)
		if !errors.Is(err, syscall.EINTR) {
			break
		}
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock %s: %w", path, err), f.Close())
	}
	return func() { _ = f.Close() }, nil
}

// checkOut extracts a release's sources into a directory.
func checkOut(clone string, r Release, into string) error {
	root, err := git(clone, "rev-parse", "--show-toplevel")
	if err != nil {
		return fmt.Errorf("%w: release %s is built from git history, but this is not a clone: git clone the repository and test there (%w)", ErrNoHistory, r.Name(), err)
	}
	if _, err := git(root, "cat-file", "-e", r.Commit+"^{commit}"); err != nil {
		shallow, _ := git(root, "rev-parse", "--is-shallow-repository")
		if shallow == "true" {
			return fmt.Errorf("%w: this clone is shallow and ends before release %s: git fetch --unshallow", ErrNoHistory, r.Name())
		}
		return fmt.Errorf("%w: this clone does not have release %s, commit %s: git fetch origin main", ErrNoHistory, r.Name(), r.Commit)
	}
	archive := into + ".tar"
	defer os.Remove(archive)
	// Run from the root, because git archive includes only the current directory.
	if _, err := git(root, "archive", "--format=tar", "--output="+archive, r.Commit); err != nil {
		return err
	}
	_, err = commandOutput(into, "tar", "-xf", archive)
	return err
}

// git runs git, even if the clone belongs to another user, as in a container.
func git(dir string, args ...string) (string, error) {
	return commandOutput(dir, "git", append([]string{"-c", "safe.directory=*"}, args...)...)
}

// commandOutput runs a program and returns its stdout. An error includes its stderr.
func commandOutput(dir, program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Dir = dir
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return strings.TrimSpace(string(out)), nil
}
