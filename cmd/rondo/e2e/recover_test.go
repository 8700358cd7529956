package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

var lastEntry = regexp.MustCompile(`(?m)^last entry +(\d+) of term`)

// TestRecover loses two of three disks permanently under load. The third node continues with all its data,
// in order and in turn, two empty machines join it, and an old node that returns is rejected.
func TestRecover(t *testing.T) {
	tier.Require(t, tier.All)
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
	acks := w.acksSoFar() // clients keep retrying

	// Recovery is rejected while an old node is reachable.
	lost[0].start(t)
	wantCommandRejected(t, "n1 at "+lost[0].clusterAddress, "recover", "--config", left.configPath(), "--yes", "--old-nodes-are-off")
	lost[0].process.signal(t, syscall.SIGKILL)
	lost[0].wantExitCode(t, -1)
	wantCommandRejected(t, "--old-nodes-are-off", "recover", "--config", left.configPath())

	inspection := mustRunRondo(t, "recover", "--look", "--config", left.configPath())
	last, err := strconv.ParseUint(lastEntry.FindStringSubmatch(inspection)[1], 10, 64)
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

	// Entries that reached this machine survive. Later ones existed only on the lost disks.
	missing := map[string]bool{}
	for _, a := range acks {
		if logIndexOf(t, a) > last {
			missing[a.conversation] = true
		}
	}
	if len(acks)-len(missing) < 40 {
		t.Errorf("%d of %d acknowledged conversations never reached the machine", len(missing), len(acks))
	}
	wantLostWritesListed(t, lost[0], acks)
	left.start(t, fastPromotionFlag)
	left.awaitReady(t)
	if id := left.clusterID(t); id == old {
		t.Error("the new cluster has the old id")
	}
	w.awaitMoreAcks(t, 10)
	retained := slices.DeleteFunc(w.finish(t), func(a ackedWrite) bool { return missing[a.conversation] })
	w.wantAcksDurable(t, []nodeClient{left.nodeClient}, retained, true)

	// An old node is rejected if it returns with its data, and joins if it is empty.
	lost[0].start(t, fastPromotionFlag)
	eventually(t, "an old node is refused", func() error {
		if !strings.Contains(lost[0].allLogs(), "was replaced by cluster "+left.clusterID(t)) {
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
	w.wantAcksDurable(t, clientsOf(all), retained, true)
	stopAll(t, all)
}

// acksSoFar returns the acknowledged writes without stopping the writer.
func (w *loadWriter) acksSoFar() []ackedWrite {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.acks)
}

// logIndexOf returns the index of the log entry that decided a conversation.
func logIndexOf(t *testing.T, a ackedWrite) uint64 {
	t.Helper()
	id, err := store.ParseRecordID(a.decision)
	if err != nil {
		t.Fatalf("%s was decided by %q: %v", a.conversation, a.decision, err)
	}
	return id.Index
}

// wantLostWritesListed has an old machine list its writes after an index. The list must have every later
// conversation and no earlier one.
func wantLostWritesListed(t *testing.T, old *testServer, acks []ackedWrite) {
	t.Helper()
	after := logIndexOf(t, acks[len(acks)/2])
	missed := mustRunRondo(t, "recover", "--missed", strconv.FormatUint(after, 10), "--config", old.configPath())
	for _, a := range acks[:len(acks)-10] { // the last writes may not have reached it
		entry := logIndexOf(t, a) // acknowledgements arrive in any order
		if listed := regexp.MustCompile(`(?m) ` + regexp.QuoteMeta(a.conversation) + ` `).MatchString(missed); entry != after && listed != (entry > after) {
			t.Errorf("after entry %d: conversation %s of entry %d is listed: %t", after, a.conversation, entry, listed)
		}
	}
	wantContains(t, mustRunRondo(t, "recover", "--missed", "99999999", "--config", old.configPath()), "Nothing is missing")
}
