package e2e

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"

	"github.com/rondohq/rondo/cluster/archive"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// A dataDirFixture is the data directory of a stopped node, to be damaged.
type dataDirFixture struct {
	data    string
	address string // of its cluster port
	saved   []byte // a snapshot of its state
	index   uint64 // of that snapshot
}

// newDataDirFixture returns a directory with two snapshots and a log that continues the older one.
func newDataDirFixture(t *testing.T, s *testServer) dataDirFixture {
	t.Helper()
	state := newLargeState(t, 3)
	err := storage.InitDirectory(s.dataDir(), storage.ClusterSeed{
		NodeID: "n1", ClusterID: "big", Address: s.clusterAddress, Index: state.Index, Term: state.Term,
		Write: func(w io.Writer) error { return archive.Write(w, state) },
	})
	if err != nil {
		t.Fatal(err)
	}
	s.start(t)
	s.awaitReady(t)
	for i := range 5 {
		s.writeContact(t, fmt.Sprint("later", i))
	}
	file := filepath.Join(t.TempDir(), "saved")
	mustRunRondo(t, "snapshot", "save", file, "--server", s.url)
	s.writeContact(t, "last")
	s.stop(t)
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	header, err := archive.ReadHeader(strings.NewReader(string(saved)))
	if err != nil {
		t.Fatal(err)
	}
	r := dataDirFixture{s.dataDir(), s.clusterAddress, saved, header.Index}
	r.addSnapshot(t, header.Index, saved)
	return r
}

// writeContact creates a contact without validating the response's schema.
func (s *testServer) writeContact(t *testing.T, contact string) {
	t.Helper()
	request, err := http.NewRequest("PUT", s.url+"/v1/contacts/"+contact, strings.NewReader(`{"name":"Later"}`))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusCreated {
		t.Fatalf("put %s: %s", contact, response.Status)
	}
}

// addSnapshot adds a snapshot of term 2, which becomes the newest.
func (r dataDirFixture) addSnapshot(t *testing.T, index uint64, content []byte) {
	t.Helper()
	logStore, err := raft.NewFileSnapshotStoreWithLogger(filepath.Join(r.data, "groups", "0"), storage.SnapshotsRetained, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	_, transport := raft.NewInmemTransport(raft.ServerAddress(r.address))
	voters := raft.Configuration{Servers: []raft.Server{{Suffrage: raft.Voter, ID: "n1", Address: raft.ServerAddress(r.address)}}}
	sink, err := logStore.Create(raft.SnapshotVersionMax, index, 2, voters, 1, transport)
	if err == nil {
		_, err = sink.Write(content)
	}
	if err == nil {
		err = sink.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
}

// snapshotFiles returns the paths of the snapshots, oldest first.
func (r dataDirFixture) snapshotFiles(t *testing.T) []string {
	t.Helper()
	list, err := filepath.Glob(filepath.Join(r.data, "groups", "0", "snapshots", "*", "state.bin"))
	if err != nil || len(list) < 2 {
		t.Fatalf("snapshots %v, %v", list, err)
	}
	return list
}

func (r dataDirFixture) corruptFile(t *testing.T, file string) {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	content[len(content)/2] ^= 1
	r.writeFile(t, file, string(content))
}

func (r dataDirFixture) writeFile(t *testing.T, file, content string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

func (r dataDirFixture) path(name string) string { return filepath.Join(r.data, name) }

// rewriteLastLogCommand changes the newest command in the log on disk.
func (r dataDirFixture) rewriteLastLogCommand(t *testing.T, change func(data []byte) []byte) {
	t.Helper()
	log, err := raftboltdb.NewBoltStore(filepath.Join(r.data, "groups", "0", "raft.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	last, err := log.LastIndex()
	var entry raft.Log
	for ; err == nil && entry.Type != raft.LogCommand || entry.Index == 0; last-- {
		err = log.GetLog(last, &entry)
	}
	if err == nil {
		entry.Data, entry.Extensions = change(entry.Data), nil // without a seal, only the command itself is checked
		err = log.StoreLog(&entry)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestStartFailsOnDamagedData checks that a server that cannot trust its data directory exits with a
// message that says what is wrong, where, and what to do.
func TestStartFailsOnDamagedData(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	acquireClusterSlot(t)
	s := newSingleNodeServer(t, "n1")
	intact := newDataDirFixture(t, s)
	for _, test := range []struct {
		name   string
		damage func(t *testing.T, r dataDirFixture)
		flags  []string
		code   int
		says   []string
	}{
		{"of another cluster", func(t *testing.T, r dataDirFixture) { r.writeFile(t, r.path("cluster-id"), "other\n") }, nil, 1,
			[]string{"DIR", storage.ErrOtherCluster.Error(), `"other"`, `"big"`, "cluster-id"}},
		{"node-id missing", func(t *testing.T, r dataDirFixture) { must(t, os.Remove(r.path("node-id"))) }, nil, 1,
			[]string{"DIR", "node-id", storage.ErrOtherNode.Error()}},
		{"other node configured", nil, []string{"--node-id", "n9", "--cluster-initial-voters", "n9=" + s.clusterAddress}, 1,
			[]string{"DIR", `node-id`, `"n1"`, `"n9"`, storage.ErrOtherNode.Error()}},
		{"node-id empty", func(t *testing.T, r dataDirFixture) { r.writeFile(t, r.path("node-id"), "") }, nil, 1,
			[]string{"DIR", "node-id", "GET /v1/cluster"}},
		{"node-id flipped", func(t *testing.T, r dataDirFixture) { r.corruptFile(t, r.path("node-id")) }, nil, 1,
			[]string{"DIR", "node-id", storage.ErrOtherNode.Error()}},
		{"cluster-id empty", func(t *testing.T, r dataDirFixture) { r.writeFile(t, r.path("cluster-id"), "\n") }, nil, 1,
			[]string{"DIR", "cluster-id", "GET /v1/cluster"}},
		{"cluster-id flipped", func(t *testing.T, r dataDirFixture) { r.corruptFile(t, r.path("cluster-id")) }, nil, 1,
			[]string{"DIR", "cluster-id", storage.ErrOtherCluster.Error()}},
		{"snapshot newer than the binary", func(t *testing.T, r dataDirFixture) {
			newer := append([]byte(nil), r.saved...)
			newer[14] = 9 // the format in the header
			r.addSnapshot(t, r.index+1, newer)
		}, nil, 1, []string{"DIR", "snapshot 2-", "format is 9", archive.ErrNewer.Error()}},
		{"log newer than the binary", func(t *testing.T, r dataDirFixture) {
			r.rewriteLastLogCommand(t, func(data []byte) []byte { data[0] = 9; return data })
		}, nil, 1, []string{"DIR", "format 9", fsm.ErrNewer.Error()}},
		{"entry that needs newer semantics", func(t *testing.T, r dataDirFixture) {
			r.rewriteLastLogCommand(t, func([]byte) []byte { return fsm.EncodeEntry(fsm.Entry{MinFeatureLevel: 99}) })
		}, nil, 3, []string{"level 99", fmt.Sprint(" ", store.MaxFeatureLevel, ":")}},
		{"bit flipped in the log", func(t *testing.T, r dataDirFixture) {
			r.rewriteLastLogCommand(t, func(data []byte) []byte { data[len(data)-1] ^= 1; return data })
		}, nil, 1, []string{"DIR", storage.ErrCorrupt.Error()}},
		{"bit flipped in all snapshots", func(t *testing.T, r dataDirFixture) {
			for _, file := range r.snapshotFiles(t) {
				r.corruptFile(t, file)
			}
		}, nil, 1, []string{"DIR", "groups/0/snapshots", storage.ErrCorrupt.Error()}},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := intact.clone(t)
			if test.damage != nil {
				test.damage(t, r)
			}
			s.wantStartFails(t, r, test.code, test.says, test.flags...)
		})
	}
	t.Run("open in another process", func(t *testing.T) {
		s.start(t)
		s.wantStartFails(t, intact, 1, []string{"DIR", fmt.Sprint("process ", s.process.pid())})
		s.stop(t)
	})
	t.Run("bit flipped in the newest snapshot", func(t *testing.T) { s.wantOlderSnapshotUsed(t, intact.clone(t)) })
}

func (r dataDirFixture) clone(t *testing.T) dataDirFixture {
	t.Helper()
	to := filepath.Join(t.TempDir(), "data")
	must(t, os.CopyFS(to, os.DirFS(r.data)))
	r.data = to
	return r
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantStartFails starts a server on a damaged directory. In message, DIR stands for its path.
func (s *testServer) wantStartFails(t *testing.T, r dataDirFixture, code int, message []string, flags ...string) {
	t.Helper()
	base := allocatePortRange(t)
	args := append([]string{"server", "--config", s.configPath(), "--data-dir", r.data, "--http-listen", portAt(base, 0, 0)}, flags...)
	if s.process != nil {
		args = append(args, "--cluster-listen", portAt(base, 0, 1))
	}
	p := startProcess(t, "a server on a ruin", nil, rondoBinary, args...)
	if got := p.wait(t, timeout); got != code {
		t.Errorf("exit code %d, want %d", got, code)
	}
	all := strings.TrimSpace(p.stderr.String())
	last := all[strings.LastIndex(all, "\nrondo: ")+1:]
	for _, part := range message {
		if !strings.Contains(last, strings.ReplaceAll(part, "DIR", r.data)) {
			t.Errorf("it ends with\n%s\nwhich lacks %q", last, part)
		}
	}
}

// wantOlderSnapshotUsed checks that a damaged newest snapshot is reported and loses no data.
func (s *testServer) wantOlderSnapshotUsed(t *testing.T, r dataDirFixture) {
	t.Helper()
	files := r.snapshotFiles(t)
	newest := files[len(files)-1]
	r.corruptFile(t, newest)
	s.start(t, "--data-dir", r.data)
	id := filepath.Base(filepath.Dir(newest))
	s.process.stderr.awaitMatch(t, s.process, `\[ERROR\].*: snapshot=`+id)
	if _, ready, err := s.probe("/readyz?verbose"); err != nil || !regexp.MustCompile(id+`.*#corrupt-data-directory`).MatchString(ready) && !strings.Contains(s.allLogs(), "snapshot taken") {
		t.Errorf("readyz?verbose says\n%s (%v)", ready, err)
	}
	s.awaitReady(t)
	for _, contact := range []string{"p0", "later4", "last"} {
		if status, output, err := s.probe("/v1/contacts/" + contact); err != nil || status != http.StatusOK {
			t.Errorf("%s is not there: %d %s (%v)", contact, status, output, err)
		}
	}
	s.stop(t)
}
