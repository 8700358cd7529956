package httpapi

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/scripts/tier"
)

// samplePrefixes holds the file name prefixes of the samples, by connector kind.
var samplePrefixes = map[string][]string{
	"whatsapp": {"whatsapp", "messenger", "instagram"}, "twilio": {"twilio"}, "chatwoot": {"chatwoot"}, "intercom": {"intercom"},
	"zendesk": {"zendesk"}, "email": {"email"}, "telegram": {"telegram"}, "generic": {"generic"},
}

// providerSamples returns every sample body for a connector kind.
func providerSamples(t *testing.T, kind string) (bodies []string) {
	t.Helper()
	for _, name := range samplePrefixes[kind] {
		files, err := filepath.Glob(filepath.Join("connectors", "testdata", name+"*"))
		if err != nil || len(files) == 0 {
			t.Fatalf("there are no samples of %s: %v", name, err)
		}
		for _, file := range files {
			bodies = append(bodies, deliverySample(t, filepath.Base(file)))
		}
	}
	return bodies
}

// TestSamplesInAnyOrder delivers each provider's samples repeatedly and in any order. Each customer message
// must be reported once, in one conversation, and unverifiable deliveries must be rejected.
func TestSamplesInAnyOrder(t *testing.T) {
	tier.Require(t, tier.All)
	for kind := range samplePrefixes {
		t.Run(kind, func(t *testing.T) {
			seed := tier.Seed()
			random := rand.New(rand.NewPCG(seed, 0))
			for range 5 {
				p := newConnectorFixture(t)
				p.putConnector(t, kind, "")
				bodies := providerSamples(t, kind)
				written := p.customerMessageIDs(t, kind, bodies)
				bodies = slices.Repeat(bodies, 3)
				random.Shuffle(len(bodies), func(i, j int) { bodies[i], bodies[j] = bodies[j], bodies[i] })
				for _, body := range bodies {
					if r := doRequest(p, "POST", "/v1/connectors/"+kind+"/deliveries", body, "Authorization", "Bearer wrong"); r.status != http.StatusUnauthorized {
						t.Errorf("without its signature it is answered with %d %s", r.status, r.body)
					}
					p.wantDeliveryStatus(t, kind, body, http.StatusOK)
				}
				p.wantEachMessageOnce(t, written)
				if t.Failed() {
					t.Fatalf("with the seed %d", seed)
				}
			}
		})
	}
}

// customerMessageIDs returns the ids of the customer messages in the sample bodies.
func (p connectorFixture) customerMessageIDs(t *testing.T, kind string, bodies []string) (ids []string) {
	t.Helper()
	row, _ := p.View(0).Connectors.ByID(store.ConnectorID(kind))
	channel, err := ingest.ChannelOf(row)
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range bodies {
		events, err := channel.ParseEvents(connectors.Delivery{Method: http.MethodPost, Header: http.Header{"X-Zendesk-Webhook-Invocation-Id": {"1"}}, Body: []byte(body)})
		if err != nil {
			t.Fatal(err)
		}
		for _, e := range events {
			if e.Kind == connectors.Message && !e.Automatic && e.ID != "" && len(e.Addresses(kind)) > 0 {
				ids = append(ids, e.DeduplicationKey(kind))
			}
		}
	}
	if len(ids) == 0 {
		t.Fatal("no customer has written")
	}
	return ids
}

func (p connectorFixture) wantEachMessageOnce(t *testing.T, written []string) {
	t.Helper()
	v, reported := p.View(0), map[string][]string{}
	for rec := range v.Records.From(store.RecordID{}) {
		if rec.MessageID != "" {
			reported[rec.MessageID] = append(reported[rec.MessageID], fmt.Sprint(rec.Event, " in ", rec.Conversation))
		}
	}
	for id, in := range reported {
		if len(in) != 1 {
			t.Errorf("%s is told %d times: %v", id, len(in), in)
		}
	}
	for _, id := range written {
		if len(reported[id]) == 0 {
			t.Errorf("%s is lost", id)
		}
	}
	for row := range v.Conversations.All() {
		if row.Status != store.StatusClosed && row.Assignment.State == 0 {
			t.Errorf("conversation %s is neither assigned nor waiting: %+v", row.ID, row.Assignment)
		}
	}
}

// TestNoTextIsKept checks that message text from customers and agents appears nowhere: not in the Raft log,
// the state, backups, the node's log or any response.
func TestNoTextIsKept(t *testing.T) {
	for _, level := range []uint32{store.FirstFeatureLevel, store.MaxFeatureLevel} {
		t.Run(fmt.Sprint("level ", level), func(t *testing.T) { testNoTextIsKept(t, level) })
	}
}

func testNoTextIsKept(t *testing.T, level uint32) {
	p := newConnectorFixture(t)
	p.state.FeatureLevel = level
	var log, state bytes.Buffer
	readEntries := p.recordEntries()
	h, err := New(Options{Cluster: p.fakeCluster, Version: "test", Logger: hclog.New(&hclog.LoggerOptions{Level: hclog.Trace, Output: &log}), Trust: Trust{Keys: newTestKeys(t)}})
	if err != nil {
		t.Fatal(err)
	}
	p.Handler = h
	texts := 0
	sendTextByEveryRoute(t, p, "text_not_kept")
	for kind := range samplePrefixes {
		p.putConnector(t, kind, "")
		for _, body := range providerSamples(t, kind) {
			texts += strings.Count(body, "SECRET")
			if w := p.deliver(t, kind, body, time.Now()); w.Code != http.StatusOK || strings.Contains(w.Body.String(), "SECRET") {
				t.Errorf("%s: %d %s", kind, w.Code, w.Body)
			}
			doRequest(p, "POST", "/v1/connectors/"+kind+"/deliveries", body)
		}
	}
	v, events := p.View(0), ""
	if err := v.WriteSnapshot(&state); err != nil {
		t.Fatal(err)
	}
	for rec := range v.Records.From(store.RecordID{}) {
		events += fmt.Sprintf("%s\n", render.MarshalView(render.ViewEvent(v, rec)))
	}
	for where, held := range map[string]string{
		"the log of the cluster": readEntries(), "the state and its backups": state.String(), "the log of the node": log.String(),
		"events": events, "connectors": doRequest(p, "GET", "/v1/connectors", "").body,
	} {
		if at := strings.Index(held, "SECRET"); at >= 0 {
			t.Errorf("%s: %q", where, held[max(0, at-100):at+20])
		}
		if !strings.Contains(held, "connector") && !strings.Contains(held, "whatsapp") {
			t.Errorf("nothing was looked at in %s", where)
		}
	}
	if texts < len(samplePrefixes) {
		t.Errorf("only %d texts were sent", texts)
	}
}
