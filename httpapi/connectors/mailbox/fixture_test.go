package mailbox

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/egress"
)

const support = "support@acme.example"

// A fixture is a one-node cluster with the mailbox connector "mail".
type fixture struct {
	t          *testing.T
	supervisor *Supervisor
	poller     *poller
	put        fsm.PutConnector
	secrets    map[string]string
	hosts      egress.Allowlist

	mu          sync.Mutex
	state       *store.State
	clockOffset time.Duration // offset of the cluster's clock
	entries     int           // until the leader crashes; negative: never
	crash       context.CancelFunc
}

func newFixture(t *testing.T, kind string, settings, secrets map[string]string, roots *tls.Config) *fixture {
	f := &fixture{t: t, state: store.NewState(), entries: -1, secrets: secrets, put: fsm.PutConnector{ID: "mail", Name: "Mail", Kind: kind, Inbox: "mail", Settings: settings}}
	f.state.FeatureLevel = store.MaxFeatureLevel
	f.supervisor = New(Options{
		Cluster: f, Logger: hclog.NewNullLogger(), TLS: roots, Hosts: func() egress.Allowlist { return f.hosts },
		Ingester:      ingest.Ingester{Cluster: f, Normalize: func(_ *store.State, c fsm.Command) fsm.Command { return c }},
		DecryptSecret: func(_ store.Connector, name string) (string, error) { return f.secrets[name], nil },
	})
	f.mustApply(fsm.PutInbox{ID: "mail", Name: "Mail"}, fsm.PutAgent{ID: "ana", Name: "Ana", Email: "ana@acme.example"}, f.put)
	f.failOver()
	t.Cleanup(func() { f.poller.close() })
	return f
}

func (f *fixture) Leads() bool              { return true }
func (f *fixture) Changed() <-chan struct{} { return nil }
func (f *fixture) View(uint64) *store.State { return f.Latest() }

func (f *fixture) Latest() *store.State {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.state.Clone()
}

func (f *fixture) Propose(_ context.Context, it fsm.Item) (store.Outcome, uint64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.entries == 0 {
		f.crash()
		return store.Outcome{}, 0, errors.New("the leader has crashed")
	}
	f.entries--
	now := time.Now().Add(f.clockOffset)
	it.NotAfterMs = now.Add(time.Minute).UnixMilli()
	outcomes, err := fsm.Apply(f.state, f.state.Index+1, fsm.Entry{Format: fsm.EntryFormat, MinFeatureLevel: 1, TimeMs: now.UnixMilli(), Items: []fsm.Item{it}})
	if err != nil {
		return store.Outcome{}, 0, err
	}
	return outcomes[0], f.state.Index, nil
}

func (f *fixture) mustApply(commands ...fsm.Command) {
	f.t.Helper()
	for _, c := range commands {
		out, _, err := f.Propose(f.t.Context(), fsm.NewItem(c, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: fmt.Sprint(f.Latest().Index)}))
		if err != nil || out.Rejection != nil {
			f.t.Fatalf("%+v: %v, %v", c, err, out.Rejection)
		}
	}
}

func (f *fixture) connector() store.Connector {
	c, _ := f.Latest().Connectors.ByID("mail")
	return c
}

// failOver discards everything that is not in the replicated state.
func (f *fixture) failOver() {
	if f.poller != nil {
		f.poller.close()
	}
	f.poller = f.supervisor.newPoller(f.Latest(), f.connector())
}

// changeSettings changes settings, given as names and values.
func (f *fixture) changeSettings(pairs ...string) {
	f.t.Helper()
	for pair := range slices.Chunk(pairs, 2) {
		f.put.Settings[pair[0]] = pair[1]
	}
	f.put.Name = fmt.Sprint("Mail ", f.Latest().Index)
	f.mustApply(f.put)
	f.failOver()
}

// poll polls once, and fails the test unless that succeeds.
func (f *fixture) poll() {
	f.t.Helper()
	f.poller.poll(f.t.Context())
	if s := StatusOf(f.Latest(), f.connector()); s.State != Healthy || f.poller.failures > 0 {
		f.t.Fatalf("after %d failures the status is %+v", f.poller.failures, s)
	}
}

// pollAndCrash polls with a leader that crashes after committing some entries.
func (f *fixture) pollAndCrash(entries int) {
	ctx, cancel := context.WithCancel(f.t.Context())
	defer cancel()
	f.entries, f.crash = entries, cancel
	f.poller.poll(ctx)
	f.entries = -1
	f.failOver()
}

// wantFailure polls once and expects a recorded failure whose detail includes advice.
func (f *fixture) wantFailure(reason, advice string) {
	f.t.Helper()
	f.poller.poll(f.t.Context())
	if s := StatusOf(f.Latest(), f.connector()); s.State != Failing || s.Reason != reason || !strings.Contains(s.Detail, advice) {
		f.t.Errorf("status = %+v, want %s and %q", s, reason, advice)
	}
}

// messages lists the recorded messages in order: "kim" wrote, "to kim" is a reply, and "(kim)" is
// automatic.
func (f *fixture) messages() (list []string) {
	v := f.Latest()
	var last uint64
	for rec := range v.Records.From(store.RecordID{}) {
		if rec.MessageID == "" || rec.Seq == last {
			continue
		}
		last = rec.Seq
		contact, _ := v.Contacts.Get(rec.Contact)
		switch name := contact.Name; {
		case rec.Automatic:
			list = append(list, "("+name+")")
		case rec.Event == store.MessageSent:
			list = append(list, "to "+name)
		default:
			list = append(list, name)
		}
	}
	return list
}

func (f *fixture) wantMessages(messages ...string) {
	f.t.Helper()
	if got := f.messages(); !slices.Equal(got, messages) {
		f.t.Fatalf("messages = %q, want %q", got, messages)
	}
}

// wantIdle expects polls that write no log entry.
func (f *fixture) wantIdle() {
	f.t.Helper()
	before := f.Latest().Index
	for range 3 {
		f.poll()
	}
	if entries := f.Latest().Index - before; entries != 0 {
		f.t.Errorf("idle polls wrote %d entries", entries)
	}
}
