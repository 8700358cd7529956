package removal

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

// A history is a one-node cluster in virtual time.
type history struct {
	t     *testing.T
	state *store.State
}

func (h history) Latest() *store.State   { return h.state.Clone() }
func (h history) ClusterTime() time.Time { return time.Now() }
func (h history) CaughtUp() bool         { return true }

func (h history) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	it.NotAfterMs = time.Now().UnixMilli()
	outcomes, err := fsm.Apply(h.state, h.state.Index+1, fsm.NewEntry(h.state.FeatureLevel, it.NotAfterMs, []fsm.Item{it}))
	if err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], h.state.Index, nil
}

func advanceTime(d time.Duration) {
	time.Sleep(d) //nolint:forbidigo // virtual time
	synctest.Wait()
}

func (h history) apply(commands ...fsm.Command) {
	h.t.Helper()
	for _, c := range commands {
		advanceTime(time.Second)
		key := store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(h.state.Index)}
		if out, _, err := h.Propose(h.t.Context(), fsm.NewItem(c, "system:test", "", key)); err != nil || out.Rejection != nil {
			h.t.Fatalf("%+v: %v %v", c, err, out.Rejection)
		}
	}
}

func (h history) fork(clusterID string) history {
	h.state = h.state.Clone()
	h.state.ClusterID = clusterID
	return h
}

// listRemaining names the agents, secrets and contacts that are not removed.
func (h history) listRemaining() string {
	var names []string
	for agent := range h.state.Agents.AscendByID("") {
		if !agent.Suspended {
			names = append(names, string(agent.ID))
		}
	}
	for token := range h.state.Tokens.Active() {
		for _, name := range []string{"s1", "s2", "s3"} {
			if slices.ContainsFunc(token.Secrets, func(s store.TokenSecret) bool { return s.Hash == secret(name).Minted }) {
				names = append(names, name)
			}
		}
	}
	for contact := range h.state.Contacts.All() {
		if contact.ContactEnd == (store.ContactEnd{}) {
			names = append(names, string(contact.ID))
		}
	}
	return strings.Join(names, " ")
}

func (h history) wantRemaining(when, want string) {
	h.t.Helper()
	if got := h.listRemaining(); got != want {
		h.t.Errorf("%s, there remain %q, want %q", when, got, want)
	}
}

func secret(name string) fsm.NewSecret { return fsm.NewSecret{Minted: sha256.Sum256([]byte(name))} }

func putToken(name string) fsm.Command {
	return fsm.PutToken{ID: "crm", Name: "CRM", Role: "admin", NewSecret: secret(name)}
}

func rotate(name string, keepSeconds uint32) fsm.Command {
	return fsm.ExchangeToken{ID: "crm", KeepSeconds: &keepSeconds, NewSecret: secret(name)}
}

var (
	create    = fsm.PutAgent{ID: "ana", Name: "Ana", Restore: true}
	suspend   = fsm.PutAgent{ID: "ana", Name: "Ana", Suspended: new(true)}
	reinstate = fsm.PutAgent{ID: "ana", Name: "Ana", Suspended: new(false)}
	remove    = fsm.DeleteAgent{ID: "ana"}
	revoke    = fsm.DeleteToken{ID: "crm"}
	erase     = fsm.EraseContact{Contact: "kim"}
)

const production = "0b5c9d1e-77aa"

// newProduction returns a cluster with one backup.
func newProduction(t *testing.T) (history, *backup.Destination) {
	h := history{t, store.NewState()}
	h.state.ClusterID, h.state.FeatureLevel = production, store.MaxFeatureLevel
	h.apply(create, putToken("s1"), fsm.PutContact{ID: "kim", Name: "Kim"})
	destination, err := backup.Open(t.TempDir(), backup.Options{})
	if err == nil {
		_, err = destination.Write(t.Context(), backup.PendingBackup{State: h.state, At: time.Now()})
	}
	if err != nil {
		t.Fatal(err)
	}
	h.writeList(destination, backup.ListWriter{})
	return h, destination
}

func (h history) writeList(destination *backup.Destination, writer backup.ListWriter) List {
	h.t.Helper()
	advanceTime(time.Second)
	if _, err := destination.UpdateRemovalsAs(h.t.Context(), h.state, "n1", writer); err != nil {
		h.t.Fatal(err)
	}
	list, err := destination.ReadRemovals(h.t.Context())
	if err != nil {
		h.t.Fatal(err)
	}
	return list
}

// A node runs what a server runs for backups and removals.
type node struct {
	history
	dataDir     string
	destination *backup.Destination
	writer      backup.ListWriter
	retention   backup.RetentionPolicy
	problems    recovery.NewerCopies
	monitor     *Monitor
}

func (h history) newNode(destination *backup.Destination) *node {
	n := &node{history: h, dataDir: h.t.TempDir(), destination: destination, retention: backup.RetentionPolicy{Last: 3}}
	if err := os.WriteFile(filepath.Join(n.dataDir, "cluster-id"), []byte(h.state.ClusterID), 0o600); err != nil {
		h.t.Fatal(err)
	}
	report := func(_ context.Context, list recovery.NewerCopy) { n.problems = n.problems.With(list) }
	n.monitor = &Monitor{Node: h, DataDir: n.dataDir, Read: n.Read, Report: report, Logger: hclog.NewNullLogger()}
	return n
}

func (n *node) Read(context.Context) (*store.State, error) { return n.Latest(), nil }
func (n *node) Held() string                               { return "" }
func (n *node) ListWriter() backup.ListWriter              { return n.writer }

func (n *node) CompareRemovals(ctx context.Context, p *backup.Destination, list List) (bool, error) {
	return n.monitor.CompareRemovals(ctx, p, list)
}

func (n *node) ReportDiverged(_ context.Context, e backup.LocatedEntry) bool {
	n.problems = n.problems.With(recovery.NewerCopy{Backup: e.Name, Index: e.Index, TimeMs: e.Time.UnixMilli()})
	return n.problems.FindUnaccepted() == nil
}

const backupInterval = time.Hour

func (n *node) newScheduler() *backup.Scheduler {
	plan := backup.Plan{Destinations: []*backup.Destination{n.destination}, Every: backupInterval, Keep: n.retention}
	return backup.NewScheduler("n1", n, plan, hclog.NewNullLogger())
}

// runUnattended compares the destination with the state, runs an Enforcer, and returns its notices.
func (n *node) runUnattended() string {
	ctx, cancel := context.WithTimeout(n.t.Context(), time.Second)
	defer cancel()
	n.newScheduler().WatchDivergence(ctx)
	return n.enforce()
}

func (n *node) enforce() (notices string) {
	e := &Enforcer{Node: n.history, DataDir: n.dataDir, Logger: hclog.NewNullLogger()}
	ctx, cancel := context.WithTimeout(n.t.Context(), 2*pollInterval)
	defer cancel()
	e.Run(ctx)
	if e.IsStarting() {
		n.t.Error("the node never became ready")
	}
	return strings.Join(e.ListNotices("n1"), "\n")
}

func (n *node) describeProblem() string {
	if n.problems.FindUnaccepted() == nil {
		return ""
	}
	return n.problems.DescribeUnaccepted()
}

// A response is what an operator answers when rondo recover --confirm asks whether to repeat the removals.
type response string

const (
	yes        response = "yes"
	no         response = "no"
	noResponse response = "nothing"
)

// confirm does what rondo recover --confirm and the node do, and returns the commands that it can print.
func (n *node) confirm(r response) []string {
	n.t.Helper()
	n.problems = n.problems.WithAllAccepted()
	lacking, err := ReadLacking(n.dataDir)
	if r == yes && len(lacking.Commands) > 0 {
		err = errors.Join(err, lacking.Approve(n.dataDir))
		n.enforce()
	}
	advanceTime(time.Second)
	if r == no && lacking.CanBeDeclined() {
		err = errors.Join(err, lacking.Decline(n.dataDir))
	} else if len(n.problems) > 0 {
		err = errors.Join(err, SaveReview(n.dataDir, n.state.ClusterID, List{}))
	}
	if err := errors.Join(err, n.monitor.serveRequests(n.t.Context(), n.newScheduler())); err != nil {
		n.t.Fatal(err)
	}
	return lacking.Commands
}

// restore returns the cluster that a plan creates from h.
func (h history) restore(clusterID string, plan Plan) history {
	h.t.Helper()
	restored := h.fork(h.state.ClusterID)
	next := fsm.Succession{ClusterID: clusterID, Removed: plan.Removed, NowMs: time.Now().UnixMilli(), FromBackup: true}
	if _, err := fsm.BecomeSuccessor(restored.state, next); err != nil {
		h.t.Fatal(err)
	}
	restored.apply(fsm.NoteTokens{}) // fires the timers
	return restored
}

func (h history) decide(e Evidence) Decision { return Decide(h.state, e, time.Now().UnixMilli()) }

// listAsReplaced returns what a restore finds in the data directory.
func (h history) listAsReplaced(related ...string) List {
	list := backup.ListRemovals(h.state)
	list.Writers = []backup.ListWriter{{Origin: backup.Origin{Cluster: h.state.ClusterID}, Related: related}}
	return list
}

func readEvidence(t *testing.T, destination *backup.Destination) (e Evidence) {
	t.Helper()
	var err error
	if e.Backups, err = destination.List(t.Context()); err == nil {
		e.Listed, err = destination.ReadRemovals(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	return e
}

func wantContains(t *testing.T, got string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
