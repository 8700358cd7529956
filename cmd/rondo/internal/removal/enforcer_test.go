package removal

import (
	"context"
	"crypto/sha256"
	"encoding/json"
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
	"github.com/rondohq/rondo/cluster/wire"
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
	create    = fsm.PutAgent{ID: "ana", Name: "Ana"}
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

// enforce runs an Enforcer until it has read the destination twice, and returns its notices.
func (h history) enforce(destination *backup.Destination) string {
	e := &Enforcer{
		Node:          h,
		DataDir:       h.t.TempDir(),
		Destinations:  func() []*backup.Destination { return []*backup.Destination{destination} },
		IsStagingCopy: func() bool { return false },
		Logger:        hclog.NewNullLogger(),
	}
	ctx, cancel := context.WithTimeout(h.t.Context(), readInterval+time.Minute)
	defer cancel()
	e.Run(ctx)
	if e.IsStarting() {
		h.t.Error("the node never became ready")
	}
	return strings.Join(e.ListNotices("n1"), "\n")
}

func TestLostRemovalsAreRepeated(t *testing.T) {
	type commands = []fsm.Command
	var edits commands
	for i := range store.MaxRevisions + 1 {
		edits = append(edits, fsm.PutAgent{ID: "ana", Name: fmt.Sprint("Ana ", i)})
	}
	putMax := fsm.PutContact{ID: "max", Name: "Max"}
	for name, c := range map[string]struct {
		earlier, lost, later commands // earlier and later are in the history that continues
		want                 string
	}{
		"nothing":               {want: "ana s1 kim"},
		"everything":            {lost: commands{suspend, revoke, erase}},
		"deleted agent":         {lost: commands{remove}, want: "s1 kim"},
		"lost reinstatement":    {lost: commands{suspend, reinstate}, want: "ana s1 kim"},
		"second suspension":     {lost: commands{suspend, reinstate, suspend}, want: "s1 kim"},
		"former user of the id": {lost: commands{remove, create, suspend, reinstate}, want: "s1 kim"},
		"many revisions":        {lost: slices.Concat(edits, commands{suspend}, edits), want: "s1 kim"},
		"later edit":            {lost: commands{suspend}, later: edits[:1], want: "s1 kim"},
		"later reinstatement":   {lost: commands{suspend}, later: commands{suspend, reinstate}, want: "ana s1 kim"},
		"dropped reinstatement": {lost: commands{suspend}, later: append(commands{suspend, reinstate}, edits...), want: "ana s1 kim"},
		"reused agent id":       {lost: commands{remove}, later: commands{remove, create}, want: "ana s1 kim"},
		"reused token id":       {earlier: commands{revoke, putToken("s2")}, lost: commands{revoke}, want: "ana s2 kim"},
		"rotated on both sides": {earlier: commands{rotate("s2", 3600)}, lost: commands{rotate("s3", 0)}, want: "ana s2 kim"},
		"grace period runs":     {lost: commands{rotate("s2", 3600)}, want: "ana s1 kim"},
		"grace period ends":     {lost: commands{rotate("s2", 60)}, want: "ana kim"},
		"reused contact id":     {lost: commands{putMax, fsm.EraseContact{Contact: "max"}}, later: commands{putMax}, want: "ana s1 kim max"},
		"merged contact":        {lost: commands{erase}, later: commands{putMax, fsm.MergeContacts{Contact: "max", From: "kim"}}, want: "ana s1"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				lost, destination := newProduction(t)
				reverted := lost.fork(production)
				reverted.apply(c.earlier...)
				for _, command := range c.lost {
					lost.apply(command)
					lost.writeList(destination, backup.ListWriter{})
				}
				reverted.apply(c.later...)
				list := reverted.writeList(destination, backup.ListWriter{})
				restored := reverted.fork(production)

				work := reverted.state.Work.Count
				reverted.state.Settings.AccessControlOn = true // so crm is the last admin token
				reverted.enforce(destination)
				reverted.wantRemaining("on a reverted machine", c.want)
				if got := reverted.state.Work.Count; got != work {
					t.Errorf("the count of work is %d, want %d", got, work)
				}
				reverted.writeList(destination, backup.ListWriter{})
				if notices := reverted.enforce(destination); notices != "" {
					t.Errorf("a restart reports %q", notices)
				}

				if _, err := fsm.Restore(restored.state, "restored", FindMissing(restored.state, list), time.Now().UnixMilli()); err != nil {
					t.Fatal(err)
				}
				restored.apply(fsm.NoteTokens{}) // fires the timers
				restored.wantRemaining("after a restore", c.want)
			})
		})
	}
}

func TestMistakenDeletionCanBeUndone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lost, destination := newProduction(t)
		lost.apply(
			fsm.PutPresence{Agent: "ana", Status: "available"},
			fsm.PutTeam{ID: "sales", Name: "Sales", Members: []fsm.TeamMember{{Agent: "ana"}}},
			fsm.PutInbox{ID: "web", Name: "Web", Assignment: fsm.InboxAssignment{Mode: "rotation", Team: "sales", Forms: "assign"}},
			fsm.SubmitForm{Inbox: "web", ID: "f1", Form: "quote", From: store.Sender{Address: "max@example.com"}, MintedContact: "max"},
		)
		reverted := lost.fork(production)
		lost.apply(remove)
		lost.writeList(destination, backup.ListWriter{})
		if got, want := reverted.enforce(destination), "Agents suspended: ana. To reinstate"; !strings.Contains(got, want) {
			t.Errorf("the notices are %q, want %q", got, want)
		}
		reverted.writeList(destination, backup.ListWriter{})
		ana, _ := reverted.state.Agents.ByID("ana")
		if contact, _ := reverted.state.Contacts.ByID("max"); contact.Owner != ana.Handle {
			t.Errorf("the owner of the new lead is %d, want %d", contact.Owner, ana.Handle)
		}
		if teams := slices.Collect(reverted.state.Members.TeamsOf(ana.Handle)); len(teams) != 1 {
			t.Errorf("the agent is in %d teams, want 1", len(teams))
		}
		reverted.apply(reinstate)
		reverted.enforce(destination)
		reverted.wantRemaining("after the reinstatement", "ana s1 kim max")
	})
}

func TestLostGrantsAreNamed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lost, _ := newProduction(t)
		lost.apply(suspend, rotate("s2", 3600))
		saved := lost.Latest()
		describe := func() string {
			return strings.Join(DescribeLostGrants(saved, backup.ListRemovals(lost.state), time.Now().UnixMilli()), " ")
		}
		if got := describe(); got != "" {
			t.Errorf("nothing is lost, but got %q", got)
		}
		lost.apply(reinstate, rotate("s3", 3600))
		for _, want := range []string{"reinstatement is lost: ana.", "new secret is lost: crm."} {
			if got := describe(); !strings.Contains(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	})
}

func TestRemovalsOfCopiesAreIgnored(t *testing.T) {
	staging := backup.ListWriter{Origin: backup.Origin{Staging: true}}
	for name, c := range map[string]struct {
		clusterID              string
		writer                 backup.ListWriter
		productionRuns, isCopy bool
	}{
		"staging settings": {clusterID: "other", writer: staging, isCopy: true},
		"unmarked copy":    {clusterID: "other", productionRuns: true, isCopy: true},
		"cloned machine":   {clusterID: production, writer: staging, productionRuns: true, isCopy: true},
		"new server":       {clusterID: "other"},
		"failover":         {clusterID: "other", writer: backup.ListWriter{Related: []string{production}}, productionRuns: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				original, destination := newProduction(t)
				other := original.fork(c.clusterID)
				other.apply(suspend, revoke, erase)
				list := other.writeList(destination, c.writer)
				if c.productionRuns {
					list = original.writeList(destination, backup.ListWriter{})
					if again := original.writeList(destination, backup.ListWriter{}); !again.UpToDate.Equal(list.UpToDate) {
						t.Error("an unchanged list was written again")
					}
				}
				if copies := list.FindCopies(production, nil); len(copies) > 0 != c.isCopy {
					t.Errorf("a restore finds the copies %v, want one: %t", copies, c.isCopy)
				}
				original.enforce(destination)
				original.wantRemaining("in a cluster that has not met the other", "ana s1 kim")
			})
		})
	}
}

func TestRollbackWithoutRemovalsIsRespected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lost, destination := newProduction(t)
		lost.apply(erase)
		e := Enforcer{sources: map[string]*source{"": {list: lost.writeList(destination, backup.ListWriter{})}}}
		e.IsStagingCopy = func() bool { return false }
		for skips, want := range map[bool]int{false: 1, true: 0} {
			rollback := wire.Replacement{Predecessor: production, Successor: "new", IsCounted: true, CreatedMs: time.Now().UnixMilli()}
			rollback.SkipsRemovals = skips
			e.lineage = recovery.Lineage{}.With(rollback)
			if got := len(e.listApplicable("new").Contacts); got != want {
				t.Errorf("with SkipsRemovals %t, %d erasures apply, want %d", skips, got, want)
			}
		}
	})
}

// A node of 0.18.0 merges the lists, and writes only the fields that it knows.
func TestListsOfThePreviousRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lost, destination := newProduction(t)
		saved := lost.fork(production)
		lost.apply(revoke, erase)
		current := lost.writeList(destination, backup.ListWriter{})
		old := List{Format: 1, Contacts: []backup.ErasedContact{{ID: "kim", Time: current.Contacts[0].Time}}}
		for _, r := range current.Tokens {
			old.Tokens = append(old.Tokens, backup.RevokedSecrets{Token: r.Token, MadeBefore: r.MadeBefore, Time: r.Time, Revision: r.Revision})
		}
		text, _ := json.Marshal(old)
		if err := os.WriteFile(filepath.Join(destination.String(), "rondo-removed-n2.json"), text, 0o600); err != nil {
			t.Fatal(err)
		}
		merged := lost.writeList(destination, backup.ListWriter{})
		if merged.Format != 1 || !merged.UpToDate.Equal(current.UpToDate) {
			t.Errorf("the list has become %+v, want %+v", merged, current)
		}
		if _, err := fsm.Restore(saved.state, "restored", FindMissing(saved.state, old), time.Now().UnixMilli()); err != nil {
			t.Fatal(err)
		}
		saved.wantRemaining("after a restore", "ana")
	})
}

// Release 0.18.0 applies every contact and token at the top level of a file.
func TestPreviousReleaseReadsNoRemovalsOfAStagingCopy(t *testing.T) {
	for clusterID, want := range map[string]string{"other": "ana s1 kim", production: "ana"} {
		synctest.Test(t, func(t *testing.T) {
			original, destination := newProduction(t)
			restricted := original.fork(clusterID)
			restricted.apply(revoke, erase)
			restricted.writeList(destination, backup.ListWriter{Origin: backup.Origin{Staging: true}})
			list := original.writeList(destination, backup.ListWriter{})
			if len(list.Contacts) != 1 {
				t.Errorf("this release reads the erasures %v, want one", list.Contacts)
			}
			text, err := os.ReadFile(filepath.Join(destination.String(), "rondo-removed-n1.json"))
			if err != nil {
				t.Fatal(err)
			}
			var topLevel List
			if err := json.Unmarshal(text, &topLevel); err != nil {
				t.Fatal(err)
			}
			if _, err := fsm.Restore(original.state, "restored", FindMissing(original.state, topLevel), time.Now().UnixMilli()); err != nil {
				t.Fatal(err)
			}
			original.wantRemaining("after the removals of cluster "+clusterID, want)
		})
	}
}
