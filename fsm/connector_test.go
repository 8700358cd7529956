package fsm

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func init() {
	samples = append(samples,
		PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "sms", Opens: new(false), Settings: map[string]string{"account": "1055"},
			Sealed: []NamedSealed{{"app_secret", store.Sealed{1, 2}}}},
		DeleteConnector{"wa"},
		NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true, Refused: 2, Reason: "late", Detail: "its clock is wrong"}}},
	)
}

func newConnectorHarness(t *testing.T) *harness {
	l := newHarness(t)
	l.mustApply(PutInbox{ID: "support", Name: "Support"})
	return l
}

// TestConnectorSecretRotation: for a day the secret before is good, too, and what is not
// named stays.
func TestConnectorSecretRotation(t *testing.T) {
	l := newConnectorHarness(t)
	put := func(secrets ...NamedSealed) {
		l.mustApply(PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Sealed: secrets})
	}
	good := func(name string) string {
		row, _ := l.state.Connectors.ByID("wa")
		return fmt.Sprint(row.SecretsAt(name, l.state.NowMs))
	}
	put(NamedSealed{"token", store.Sealed{9}}, NamedSealed{"app_secret", store.Sealed{1}})
	before, _ := l.state.Connectors.ByID("wa")
	put(NamedSealed{"app_secret", store.Sealed{1}})
	if after, _ := l.state.Connectors.ByID("wa"); after.Revision != before.Revision {
		t.Error("the same secret again is a change")
	}
	put(NamedSealed{"app_secret", store.Sealed{2}})
	if got := good("app_secret") + good("token"); got != "[[2] [1]][[9]]" {
		t.Errorf("good are %s, not the new one, the one before and what was not named", got)
	}
	put(NamedSealed{"app_secret", store.Sealed{3}})
	if got := good("app_secret"); got != "[[3] [2]]" {
		t.Errorf("good are %s, not two at most", got)
	}
	l.nowMs += store.ConnectorSecretKeptMs
	l.apply()
	if row, _ := l.state.Connectors.ByID("wa"); len(row.Secrets) != 2 {
		t.Errorf("after a day it has %d secrets, want 2", len(row.Secrets))
	}
	put(NamedSealed{"app_secret", nil})
	if got := good("app_secret") + good("token"); got != "[][[9]]" {
		t.Errorf("good are %s after one was taken away", got)
	}
	for r := range l.state.Revisions.Of(store.Subject{Noun: store.NounConnector, Handle: uint64(before.Handle)}) {
		if row, err := store.RowOf[store.Connector](r); err != nil || len(row.Secrets) > 0 {
			t.Errorf("revision %d holds secrets: %v", r.Revision, err)
		}
	}
}

func TestConnectorsAreLimited(t *testing.T) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support"}
	for want, change := range map[string]func(c *PutConnector){
		"/kind":              func(c *PutConnector) { c.Kind = "pigeon" },
		"/inbox":             func(c *PutConnector) { c.Inbox = "no-such" },
		"/settings":          func(c *PutConnector) { c.Settings = numberedAttributes(store.MaxConnectorSettings + 1) },
		"/settings/mapping":  func(c *PutConnector) { c.Settings = map[string]string{"mapping": asciiText(store.MaxSettingRunes + 1)} },
		"/secrets/app a":     func(c *PutConnector) { c.Sealed = []NamedSealed{{"app a", store.Sealed{1}}} },
		"/secrets/token":     func(c *PutConnector) { c.Sealed = []NamedSealed{{"token", make(store.Sealed, store.MaxSealedBytes+1)}} },
		"/secrets/app_token": func(c *PutConnector) { c.Secrets = map[string]string{"app_token": asciiText(store.MaxSecretBytes + 1)} },
		"/secrets":           func(c *PutConnector) { c.Sealed = make([]NamedSealed, store.MaxConnectorSecrets+1) },
	} {
		c := put
		change(&c)
		if c.Secrets != nil { // they never come into the log
			if r, _ := store.AsRejection(c.Check()); r == nil || r.Fields[0].Pointer != want {
				t.Errorf("%s: %v", want, r)
			}
			continue
		}
		if r := l.mustReject(c); len(r.Fields) != 1 || r.Fields[0].Pointer != want {
			t.Errorf("%s: refused for %+v", want, r.Fields)
		}
	}
	for i := range store.MaxConnectors {
		put.ID = store.ConnectorID(fmt.Sprint("c", i))
		l.mustApply(put)
	}
	put.ID = "one-more"
	if r := l.mustReject(put); r.Reason != store.TooManyConnectors {
		t.Errorf("one more than may be: %s", r.Reason)
	}
	put.ID = "c0"
	for i := range store.MaxConnectorSecrets {
		put.Sealed = []NamedSealed{{fmt.Sprint("s", i), store.Sealed{1}}}
		l.mustApply(put)
	}
	put.Sealed = []NamedSealed{{"another", store.Sealed{1}}}
	if r := l.mustReject(put); r.Reason != store.ListFull {
		t.Errorf("one secret more than may be: %s", r.Reason)
	}
}

// TestConnectorsSurviveSnapshot: a snapshot holds them, and one that was removed is the same when it
// is put again, without its secrets.
func TestConnectorsSurviveSnapshot(t *testing.T) {
	l := newConnectorHarness(t)
	put := PutConnector{ID: "wa", Name: "WhatsApp", Kind: "whatsapp", Inbox: "support", Settings: map[string]string{"b": "2", "a": "1"}, Sealed: []NamedSealed{{"app_secret", store.Sealed{1}}}}
	l.mustApply(put, NoteConnectors{[]ConnectorNote{{ID: "wa", Event: true}, {ID: "wa", Refused: 3, Reason: "late", Detail: "x"}, {ID: "no-such", Refused: 1}}})
	first, _ := l.state.Connectors.ByID("wa")
	if first.News != (store.ConnectorNews{EventMs: l.nowMs, Refused: 3, RefusedMs: l.nowMs, Reason: "late", Detail: "x"}) || first.Setting("a") != "1" {
		t.Errorf("it is %+v", first)
	}
	written := snapshotBytes(t, l.state)
	read, err := store.ReadSnapshot(bytes.NewReader(written))
	if err != nil {
		t.Fatal(err)
	}
	if again, _ := read.Connectors.ByID("wa"); !store.SameRow(again, first) || !bytes.Equal(snapshotBytes(t, read), written) {
		t.Errorf("the snapshot gives back %+v", again)
	}
	l.mustApply(DeleteConnector{"wa"})
	if _, ok := l.state.Connectors.ByID("wa"); ok {
		t.Error("it is there after it was removed")
	}
	put.Sealed = nil
	l.mustApply(put)
	if again, _ := l.state.Connectors.ByID("wa"); again.Handle != first.Handle || len(again.Secrets) != 0 || again.News != (store.ConnectorNews{}) {
		t.Errorf("put again it is %+v", again)
	}
}
