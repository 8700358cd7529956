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
	isLong(t)
	t.Parallel()
	takeSlot(t)
	all := threeServers(t)
	old := wantOneCluster(t, all)
	w := startWriter(t, nodesOf(all), "w.", writerPause)
	w.awaitMore(t, 40)
	left, lost := all[1], []*host{all[0], all[2]}
	wantRefused(t, "stop it", "recover", "--config", left.config(), "--yes", "--old-nodes-are-off")
	for _, s := range lost {
		s.running.signal(t, syscall.SIGKILL)
	}
	for _, s := range lost {
		s.gone(t, -1)
	}
	left.stop(t)
	acks := w.soFar() // clients go on trying

	// While an old node answers, there is nothing to recover.
	lost[0].start(t)
	wantRefused(t, "n1 at "+lost[0].cluster, "recover", "--config", left.config(), "--yes", "--old-nodes-are-off")
	lost[0].running.signal(t, syscall.SIGKILL)
	lost[0].gone(t, -1)
	wantRefused(t, "--old-nodes-are-off", "recover", "--config", left.config())

	look := mustRun(t, "recover", "--look", "--config", left.config())
	last, err := strconv.ParseUint(lastEntry.FindStringSubmatch(look)[1], 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	said := mustRun(t, "recover", "--config", left.config(), "--yes", "--old-nodes-are-off")
	wantSaid(t, said, "recovered ")
	kept := regexp.MustCompile(`(?m)^old state +saved in (\S+);`).FindStringSubmatch(said)
	if kept == nil || !strings.HasPrefix(kept[1], left.data()) {
		t.Fatalf("it does not say where the old state is:\n%s", said)
	}
	if id, err := os.ReadFile(filepath.Join(kept[1], "cluster-id")); err != nil || strings.TrimSpace(string(id)) != old {
		t.Errorf("the old state is of %q: %v", id, err)
	}

	// What reached this machine is there; what came later only the others had.
	lacks := map[string]bool{}
	for _, a := range acks {
		if entryOf(t, a) > last {
			lacks[a.conversation] = true
		}
	}
	if len(acks)-len(lacks) < 40 {
		t.Errorf("%d of %d acknowledged conversations never reached the machine", len(lacks), len(acks))
	}
	wantMissed(t, lost[0], acks)
	left.start(t, quickly)
	left.awaitReady(t)
	if id := left.clusterID(t); id == old {
		t.Error("the new cluster has the old id")
	}
	w.awaitMore(t, 10)
	had := slices.DeleteFunc(w.finish(t), func(a ack) bool { return lacks[a.conversation] })
	w.wantKept(t, []node{left.node}, had, true)

	// One comes back with what it had, and is refused; empty, it joins.
	lost[0].start(t, quickly)
	eventually(t, "an old node is refused", func() error {
		if !strings.Contains(lost[0].log(), wire.ErrOtherCluster.Error()) {
			return errorText("it has not heard so")
		}
		return nil
	})
	left.awaitVoters(t, 1)
	lost[0].stop(t)
	for _, s := range lost {
		if err := os.RemoveAll(s.data()); err != nil {
			t.Fatal(err)
		}
		s.start(t, quickly)
	}
	left.awaitVoters(t, 3)
	wantOneCluster(t, all)
	left.wantNextTurn(t, "w.")
	w.wantKept(t, nodesOf(all), had, true)
	stopAll(t, all)
}

// soFar returns what has been acknowledged while the writer goes on.
func (w *writer) soFar() []ack {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Clone(w.acks)
}

// entryOf returns the entry of the log that decided about a conversation.
func entryOf(t *testing.T, a ack) uint64 {
	t.Helper()
	id, err := store.ParseRecordID(a.decision)
	if err != nil {
		t.Fatalf("%s was decided by %q: %v", a.conversation, a.decision, err)
	}
	return id.Index
}

// wantMissed has an old machine list what it had after an entry: each conversation since, and none
// from before.
func wantMissed(t *testing.T, old *host, acks []ack) {
	t.Helper()
	after := entryOf(t, acks[len(acks)/2])
	missed := mustRun(t, "recover", "--missed", strconv.FormatUint(after, 10), "--config", old.config())
	for _, a := range acks[:len(acks)-10] { // the last moment may not have reached it
		entry := entryOf(t, a) // clients hear of theirs in any order
		if listed := regexp.MustCompile(`(?m) ` + regexp.QuoteMeta(a.conversation) + ` `).MatchString(missed); entry != after && listed != (entry > after) {
			t.Errorf("after entry %d: conversation %s of entry %d is listed: %t", after, a.conversation, entry, listed)
		}
	}
	wantSaid(t, mustRun(t, "recover", "--missed", "99999999", "--config", old.config()), "Nothing is missing")
}
