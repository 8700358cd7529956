package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/fsm/store"
)

var lastEntry = regexp.MustCompile(`(?m)^last entry +(\d+) of term`)

// TestRecover: two of three disks are lost for good under load. The third goes on with all
// that it has, in order and in turn, two empty machines join it, and an old one that comes
// back is refused.
func TestRecover(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	acquireClusterSlot(t)
	all := startThreeServers(t)
	old := wantOneCluster(t, all)
	w := startLoadWriter(t, clientsOf(all), "w.", writerPause)
	w.awaitMoreAcks(t, 40)
	left, lost := all[1], []*testServer{all[0], all[2]}
	wantCommandRejected(t, "stop it", "recover", "--config", left.configPath(), "--yes", "--old-nodes-are-off")
	for _, s := range lost {
		s.process.signal(t, syscall.SIGKILL)
	}
	for _, s := range lost {
		s.wantExitCode(t, -1)
	}
	left.stop(t)
	acks := w.acksSoFar() // clients go on trying

	// While an old node answers, there is nothing to recover.
	lost[0].start(t)
	wantCommandRejected(t, "n1 at "+lost[0].clusterAddress, "recover", "--config", left.configPath(), "--yes", "--old-nodes-are-off")
	lost[0].process.signal(t, syscall.SIGKILL)
	lost[0].wantExitCode(t, -1)
	wantCommandRejected(t, "--old-nodes-are-off", "recover", "--config", left.configPath())

	look := mustRunRondo(t, "recover", "--look", "--config", left.configPath())
	last, err := strconv.ParseUint(lastEntry.FindStringSubmatch(look)[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	output := mustRunRondo(t, "recover", "--config", left.configPath(), "--yes", "--old-nodes-are-off")
	wantContains(t, output, "recovered ")
	kept := regexp.MustCompile(`(?m)^old state +saved in (\S+);`).FindStringSubmatch(output)
	if kept == nil || !strings.HasPrefix(kept[1], left.dataDir()) {
		t.Fatalf("it does not say where the old state is:\n%s", output)
	}
	if id, err := os.ReadFile(filepath.Join(kept[1], "cluster-id")); err != nil || strings.TrimSpace(string(id)) != old {
		t.Errorf("the old state is of %q: %v", id, err)
	}

	// What reached this machine is there; what came later only the others had.
	lacks := map[string]bool{}
	for _, a := range acks {
		if logIndexOf(t, a) > last {
			lacks[a.conversation] = true
		}
	}
	if len(acks)-len(lacks) < 40 {
		t.Errorf("%d of %d acknowledged conversations never reached the machine", len(lacks), len(acks))
	}
	wantLostWritesListed(t, lost[0], acks)
	left.start(t, fastPromotionFlag)
	left.awaitReady(t)
	if id := left.clusterID(t); id == old {
		t.Error("the new cluster has the old id")
	}
	w.awaitMoreAcks(t, 10)
	had := slices.DeleteFunc(w.finish(t), func(a ackedWrite) bool { return lacks[a.conversation] })
	w.wantAcksDurable(t, []nodeClient{left.nodeClient}, had, true)

	// One comes back with what it had, and is refused; empty, it joins.
	lost[0].start(t, fastPromotionFlag)
	eventually(t, "an old node is refused", func() error {
		if !strings.Contains(lost[0].allLogs(), wire.ErrOtherCluster.Error()) {
			return errorText("it has not heard so")
		}
		return nil
	})
	left.awaitVoters(t, 1)
	lost[0].stop(t)
	for _, s := range lost {
		if err := os.RemoveAll(s.dataDir()); err != nil {
			t.Fatal(err)
		}
		s.start(t, fastPromotionFlag)
	}
	left.awaitVoters(t, 3)
	wantOneCluster(t, all)
	left.wantNextTurn(t, "w.")
	w.wantAcksDurable(t, clientsOf(all), had, true)
	stopAll(t, all)
}

// acksSoFar returns what has been acknowledged while the writer goes on.
func (w *loadWriter) acksSoFar() []ackedWrite {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.acks)
}

// logIndexOf returns the entry of the log that decided about a conversation.
func logIndexOf(t *testing.T, a ackedWrite) uint64 {
	t.Helper()
	id, err := store.ParseRecordID(a.decision)
	if err != nil {
		t.Fatalf("%s was decided by %q: %v", a.conversation, a.decision, err)
	}
	return id.Index
}

// wantLostWritesListed has an old machine list what it had after an entry: each conversation since, and none
// from before.
func wantLostWritesListed(t *testing.T, old *testServer, acks []ackedWrite) {
	t.Helper()
	after := logIndexOf(t, acks[len(acks)/2])
	missed := mustRunRondo(t, "recover", "--missed", strconv.FormatUint(after, 10), "--config", old.configPath())
	for _, a := range acks[:len(acks)-10] { // the last moment may not have reached it
		entry := logIndexOf(t, a) // clients hear of theirs in any order
		if listed := regexp.MustCompile(`(?m) ` + regexp.QuoteMeta(a.conversation) + ` `).MatchString(missed); entry != after && listed != (entry > after) {
			t.Errorf("after entry %d: conversation %s of entry %d is listed: %t", after, a.conversation, entry, listed)
		}
	}
	wantContains(t, mustRunRondo(t, "recover", "--missed", "99999999", "--config", old.configPath()), "Nothing is missing")
}
