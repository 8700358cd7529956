package main

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/released"
)

var upgradeRounds = flag.Int("upgrade-rounds", 1, "how often TestUpgrade sends each kind of edit through each node, at each step of the upgrade")

var allReleases = flag.Bool("all-releases", false, "run mixed clusters with every release in released.Runnable, not only the oldest and the newest")

// besideToday are the releases whose nodes are in clusters with today's: that takes minutes
// for each. What releases have written is tested for all of them.
func besideToday() []released.Release {
	list := released.Runnable()
	if *allReleases {
		return list
	}
	return []released.Release{list[0], list[len(list)-1]}
}

// TestUpgrade exchanges the nodes of a cluster one after the other while customers
// work on: from a release to today's binary and, for the oldest release and the newest,
// back and there again. Each node leads for a while in each version, and one is away for a
// part of it. One is also rolled back after kill -9. No node stops by itself, no call fails, and what was acknowledged is there at
// the end.
func TestUpgrade(t *testing.T) {
	isLong(t)
	t.Parallel()
	releases := besideToday()
	for i, r := range releases {
		t.Run(r.Name(), func(t *testing.T) {
			t.Parallel()
			takeSlot(t)
			u := beginUpgrade(t, r)
			if i == 0 || i == len(releases)-1 {
				u.thereAndBack(t)
			}
			for k := range u.hosts {
				u.exchange(t, k, true)
			}
			u.close(t)
			u.sendNews(t, http.StatusOK)
			if u.bringsNews() {
				u.wantTooOld(t, 2)
			} else {
				u.exchange(t, 2, false) // both know all there is
				u.exchange(t, 2, true)
			}
			u.edit(t)
			u.finish(t)
		})
	}
}

// thereAndBack upgrades every node, and takes each back to the release.
func (u *upgrade) thereAndBack(t *testing.T) {
	t.Helper()
	u.exchange(t, 0, true)
	if u.bringsNews() {
		wantSaid(t, u.hosts[0].operate(t, 1, "finish-upgrade"), u.hosts[1].id)
	}
	u.stop(t, 2)
	u.edit(t)
	u.start(t, 2) // still the release
	u.exchange(t, 1, true)
	u.exchange(t, 2, true)
	u.wantReadable(t)
	u.sendNews(t, http.StatusConflict)
	if u.from.Semantics >= journalSemantics {
		u.killAndRollBack(t, 2)
		u.exchange(t, 2, true)
	}
	for k := range u.hosts {
		u.exchange(t, k, false)
	}
}

// journalSemantics is the feature level of the first release with a write-ahead log. Older ones
// reject the directory of a killed node; see TestReleasedAndJournal.
const journalSemantics = 5

// killAndRollBack kills the leader under load, and starts the release on the write-ahead log that
// today's binary has left. That node then leads, so its log is the one that counts.
func (u *upgrade) killAndRollBack(t *testing.T, k int) {
	t.Helper()
	s := u.hosts[k]
	lead(t, u.hosts, k)
	u.writer.awaitMore(t, 10)
	s.running.signal(t, syscall.SIGKILL)
	s.gone(t, -1)
	s.run(u.old)
	u.start(t, k)
	lead(t, u.hosts, k)
	u.writer.awaitMore(t, 10)
	u.wantRunning(t)
}

// An upgrade is a cluster of three on its way between a release and today's binary.
type upgrade struct {
	from   released.Release
	hosts  []*host
	old    string // the release's binary
	hook   string
	steps  program
	writer *writer
	laps   int
	begun  time.Time
}

func beginUpgrade(t *testing.T, r released.Release) *upgrade {
	u := &upgrade{from: r, hosts: servers(t, 3), old: releasedBinary(t, r), hook: answersWebhooks(t), begun: time.Now()}
	u.steps = slices.DeleteFunc(readProgram(t, releasedFile(r, ".txt")), pausesCalls)
	for _, s := range u.hosts {
		s.run(u.old)
		s.start(t, u.flags()...)
	}
	for _, s := range u.hosts {
		s.awaitReady(t)
		s.awaitMembers(t, len(u.hosts))
	}
	u.writer = startWriter(t, nodesOf(u.hosts), "w.", 2*writerPause)
	u.edit(t)
	return u
}

// pausesCalls says whether a step would have the other laps that are played beside it refused
// what calls other systems. sendNews pauses calls, too.
func pausesCalls(s step) bool {
	return s.path == "/v1/cluster/pause" || s.path == "/v1/cluster/resume"
}

// bringsNews says whether today's binary knows more than the release. It does not from a
// release until the next semantics begin.
func (u *upgrade) bringsNews() bool { return u.from.Semantics < store.Semantics }

// flags make leaders patient: who leads is what the test says, however busy the machine.
// Snapshots are frequent, so that each version starts from those of the other.
func (u *upgrade) flags() []string {
	return []string{hookFlag(u.hook), "--raft-snapshot-commands=500", "--raft-heartbeat-ms=3000", "--raft-election-ms=3000", "--raft-lease-ms=3000"}
}

// exchange starts a node with the other binary and makes it lead, while every edit is
// sent, and again when it leads.
func (u *upgrade) exchange(t *testing.T, k int, forward bool) {
	t.Helper()
	edited := u.beginEdits(t)
	u.stop(t, k)
	if forward {
		u.hosts[k].run("")
	} else {
		u.hosts[k].run(u.old)
	}
	u.start(t, k)
	lead(t, u.hosts, k)
	edited()
	u.edit(t)
	t.Logf("%s: forward %t, %d conversations after %v", u.hosts[k].id, forward, u.writer.count(), time.Since(u.begun).Round(time.Second))
}

func (u *upgrade) stop(t *testing.T, k int) {
	t.Helper()
	u.wantRunning(t)
	u.hosts[k].stop(t)
}

func (u *upgrade) start(t *testing.T, k int) {
	t.Helper()
	u.hosts[k].start(t, u.flags()...)
	u.hosts[k].awaitReady(t)
}

// lead makes a node the leader.
func lead(t *testing.T, all []*host, k int) {
	t.Helper()
	eventually(t, all[k].id+" leads", func() error {
		members, err := all[k].members()
		if err != nil {
			return err
		}
		for _, m := range members {
			if m.leader && m.id == all[k].id {
				return nil
			}
		}
		p := start(t, "rondo cluster transfer", nil, rondo, "cluster", "transfer", "--to", all[k].id, "--server", all[k].url)
		p.wait(t, timeout)
		return errorText(p.stderr.String())
	})
}

// wantRunning checks that no node has stopped by itself.
func (u *upgrade) wantRunning(t *testing.T) {
	t.Helper()
	for _, s := range u.hosts {
		if s.running == nil {
			continue
		}
		select {
		case <-s.running.ended:
			t.Fatalf("%s stopped by itself: %v\n%s", s.id, s.running.how, s.running.stderr.last(20))
		default:
		}
	}
}

// edit sends every kind of edit through each node that runs, and has the nodes compare
// their states.
func (u *upgrade) edit(t *testing.T) {
	t.Helper()
	for range *upgradeRounds {
		u.beginEdits(t)()
	}
	up := u.up()
	proposeAsNode(t, up, commandsOfNodes(t, up[0].node, fmt.Sprintf(".lap%d", u.laps-1))...)
	u.writer.awaitMore(t, 10)
	u.wantRunning(t)
}

// up returns the nodes that run.
func (u *upgrade) up() []*host {
	return slices.DeleteFunc(slices.Clone(u.hosts), func(s *host) bool { return s.running == nil })
}

// beginEdits sends the program through each node at once. What it returns waits for
// the end and checks the answers.
func (u *upgrade) beginEdits(t *testing.T) (wait func()) {
	t.Helper()
	var running sync.WaitGroup
	up := u.up()
	failed := make([]error, len(up))
	for i := range up {
		lap := u.laps + i
		p := newPlayer(t, nodesOf(u.hosts), slices.Index(u.hosts, up[i]), u.hook)
		running.Go(func() { failed[i] = u.lap(t.Context(), p, lap) })
	}
	u.laps += len(up)
	done := make(chan struct{})
	go func() {
		running.Wait()
		close(done)
	}()
	return func() {
		t.Helper()
		u.await(t, done)
		for i, err := range failed {
			if err != nil {
				t.Errorf("through %s: %v", up[i].id, err)
			}
		}
	}
}

// await waits for the clients, or for the node that stops by itself.
func (u *upgrade) await(t *testing.T, done <-chan struct{}) {
	t.Helper()
	look := time.NewTicker(time.Second)
	defer look.Stop()
	for {
		select {
		case <-done:
			return
		case <-look.C:
			u.wantRunning(t)
		}
	}
}

// lap sends the whole program once and puts away what would become too much. Each call
// must have the status that the release gave it; TestReleasedProgram looks at the rest,
// where the pages of lists are not full of others' things.
func (u *upgrade) lap(ctx context.Context, p *player, lap int) error {
	var wrong []string
	err := p.lap(ctx, u.steps, lap, func(i int, got reply) {
		if want := u.steps[i].status; lap > 2 && got.status != want { // the first laps fill the cluster
			wrong = append(wrong, fmt.Sprintf("%s: %d, want %d: %v", u.steps[i].line, got.status, want, got.body))
		}
	})
	if err != nil {
		return err
	}
	if len(wrong) > 0 {
		return errorText(strings.Join(wrong, "\n"))
	}
	var putAway program
	for _, path := range []string{"/v1/rules/vip~", "/v1/views/mine~", "/v1/connectors/wa~", "/v1/connectors/shop~", "/v1/webhooks/off~"} {
		putAway = append(putAway, step{method: http.MethodDelete, path: path})
	}
	return p.lap(ctx, putAway, lap, func(int, reply) {})
}

// wantReadable checks that the release reads what today's binary has saved: the leader
// sends the same to a node that was away for long.
func (u *upgrade) wantReadable(t *testing.T) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "snapshot")
	mustRun(t, "snapshot", "save", file, "--server", u.hosts[0].url)
	p := start(t, "the release's rondo snapshot inspect", nil, u.old, "snapshot", "inspect", file, "--verify")
	if code := p.wait(t, timeout); code != 0 {
		t.Errorf("the release cannot read a snapshot of today's binary: %d\n%s", code, p.stderr)
	}
}

// close closes the way back. A node that is slow to answer keeps it open.
func (u *upgrade) close(t *testing.T) {
	t.Helper()
	eventually(t, "the upgrade is finished", func() error {
		code, _, complaint := run(t, "cluster", "finish-upgrade", "--server", u.hosts[0].url)
		if code == 0 {
			return nil
		}
		t.Log(complaint)
		return errorText(complaint)
	})
	eventually(t, "the node reports the finished upgrade", func() error {
		if got := u.hosts[0].get(t, "/v1/cluster"); got.at(t, "upgrade.finished") != true {
			return errorText(got.raw)
		}
		return nil
	})
}

// wantTooOld: a node of the release ends and says that it has to be upgraded. It meets what
// is new in its newest snapshot, or in the log behind it, as the snapshots happened to fall.
// The wording is the release's, so it cannot change.
func (u *upgrade) wantTooOld(t *testing.T, k int) {
	t.Helper()
	const refusedSnapshot, refusedEntry = 1, 3
	s := u.hosts[k]
	u.stop(t, k)
	s.running = start(t, s.id, nil, u.old, append([]string{"server", "--config", s.config()}, u.flags()...)...)
	want, says := refusedEntry, "upgrade it"
	if u.from.Semantics >= 6 { // these releases word the message differently
		says = "upgrade the binary"
	}
	s.running.wait(t, stopLimit)
	if strings.Contains(s.log(), "wrote the snapshot: upgrade") {
		want, says = refusedSnapshot, "upgrade this binary"
	}
	s.gone(t, want)
	if !strings.Contains(s.log(), says) {
		t.Errorf("%s does not say that it has to be upgraded", s.id)
	}
	u.start(t, k)
}

func (u *upgrade) finish(t *testing.T) {
	t.Helper()
	u.writer.awaitMore(t, 10)
	acks := u.writer.finish(t)
	t.Logf("%d conversations and %d laps of edits; the longest gap was %v", len(acks), u.laps, longestGap(acks))
	u.writer.wantKept(t, nodesOf(u.hosts), acks, false)
	stopAll(t, u.hosts)
	wantAllKinds(t, readLog(t, u.hosts[0].data()), store.Semantics)
}

func (w *writer) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acks)
}
