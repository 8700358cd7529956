package e2e

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/collation"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// newLargeState returns a state with the given number of contacts, to make loading slow.
func newLargeState(t *testing.T, contacts int) *store.State {
	t.Helper()
	s := store.NewState()
	nowMs := time.Now().Add(-time.Hour).UnixMilli()
	apply := func(commands ...fsm.Command) {
		t.Helper()
		var items []fsm.Item
		for i, c := range commands {
			it := fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(s.Index, ".", i)})
			it.NotAfterMs = nowMs
			items = append(items, it)
		}
		outcomes, err := fsm.Apply(s, s.Index+1, fsm.Entry{MinFeatureLevel: store.MaxFeatureLevel, TimeMs: nowMs, Items: items})
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range outcomes {
			if o.Rejection != nil {
				t.Fatal(o.Rejection.Detail)
			}
		}
	}
	apply(fsm.BeginTerm{Node: "n1", Term: 1, Semantics: store.MaxFeatureLevel, Collation: collation.Version, ClusterID: "big"})
	for at := 0; at < contacts; {
		var batch []fsm.Command
		for range min(250, contacts-at) {
			batch = append(batch, fsm.PutContact{ID: store.ContactID(fmt.Sprint("p", at)), Name: "Ann", Addresses: []string{fmt.Sprintf("+1555%08d", at)}})
			at++
		}
		apply(batch...)
	}
	return s
}

// TestAliveWhileLoading checks that a loading server reports from the start that it is live, that it is not
// ready, and why. It accepts no work, and stops at once on request.
func TestAliveWhileLoading(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	state := newLargeState(t, 150_000)
	s := newSingleNodeServer(t, "n1")
	err := storage.InitDirectory(s.dataDir(), storage.ClusterSeed{
		NodeID: "n1", ClusterID: "big", Address: s.clusterAddress, Index: state.Index, Term: state.Term,
		Write: func(w io.Writer) error { return archive.Write(w, state) },
	})
	if err != nil {
		t.Fatal(err)
	}
	begin := func() *process {
		return startProcess(t, s.id, []string{"GORACE=log_path=" + s.raceLogPath}, rondoBinary, "server", "--config", filepath.Join(s.dir, "rondo.toml"))
	}

	s.process = begin()
	s.awaitLoading(t)
	s.process.signal(t, syscall.SIGTERM)
	s.wantExitCode(t, 0)
	if !strings.Contains(s.allLogs(), "still starting") {
		t.Errorf("it was not stopped while it was starting: this proves nothing\n%s", s.allLogs())
	}

	s.process = begin()
	s.awaitLoading(t)
	if status, output, err := s.probe("/livez"); err != nil || status != http.StatusOK {
		t.Errorf("livez: %d %s (%v)", status, output, err)
	}
	s.awaitLoaded(t)
	if status, output, err := s.probe("/v1/contacts/p149999"); err != nil || status != http.StatusOK {
		t.Errorf("the last contact: %d %s (%v)", status, output, err)
	}
	if _, ready, err := s.probe("/readyz?verbose"); err != nil || !strings.Contains(ready, "[+]snapshots ok no snapshot in progress\n") {
		t.Errorf("readyz?verbose says\n%s (%v)", ready, err)
	}
	s.stop(t)
}

// awaitLoaded waits until the server is ready. It allows a busy machine any amount of time, as long as
// loading makes progress.
func (s *testServer) awaitLoaded(t *testing.T) {
	t.Helper()
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for last, moved := "", time.Now(); ; <-ticker.C {
		status, output, err := s.probe("/readyz?verbose")
		if err == nil && status == http.StatusOK {
			return
		}
		far, _, _ := strings.Cut(output, " MiB, ")
		if far != last {
			last, moved = far, time.Now()
		}
		if time.Since(moved) > timeout {
			t.Fatalf("it came no further in %v: %s (%v)", timeout, output, err)
		}
	}
}

// awaitLoading waits until the server reports that it is loading its snapshot, with its progress.
func (s *testServer) awaitLoading(t *testing.T) {
	t.Helper()
	last := ""
	eventually(t, "it says that it is loading", func() error {
		status, output, err := s.probe("/readyz?verbose")
		switch {
		case err != nil:
			return err
		case status == http.StatusOK:
			t.Fatalf("void: it was ready before anybody could look; it said %q", last)
		}
		last = output
		if !strings.Contains(last, "[-]start loading a snapshot: ") || !strings.Contains(last, " MiB, ") {
			return errorText(last)
		}
		return nil
	})
}

// probe gets an endpoint as a load balancer does.
func (n nodeClient) probe(path string) (status int, output string, err error) {
	response, err := http.Get(n.url + path)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	return response.StatusCode, string(raw), err
}
