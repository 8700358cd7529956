package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/client"
	"github.com/rondohq/rondo/scripts/tier"
)

// A loadBalancer describes how to run a program around the manual's configuration, without root and inside DIR.
type loadBalancer struct {
	program  string // also the language of the manual's code block
	mainFile string
	args     string
}

var loadBalancers = []loadBalancer{
	{"haproxy", "global\n    maxconn 200\n%s", "-db -f DIR/proxy.conf"},
	{"nginx", `daemon off; master_process off; pid DIR/pid; events {}
		env FAKETIME; env FAKETIME_DONT_FAKE_MONOTONIC; # scripts/atdate sets them, and nginx clears its environment
		http {
			access_log off;
			client_body_temp_path DIR; proxy_temp_path DIR; fastcgi_temp_path DIR; uwsgi_temp_path DIR; scgi_temp_path DIR;
			%s
		}`, "-e stderr -c DIR/proxy.conf"},
}

// A balancedCluster is three servers with HTTPS behind a load balancer.
type balancedCluster struct {
	servers []*testServer
	proxy   nodeClient
	caFile  string
}

func startBalancedCluster(t *testing.T, balancer loadBalancer) balancedCluster {
	program, err := exec.LookPath(balancer.program)
	if err != nil {
		skipOrFailIfMissing(t, balancer.program+" is not on the PATH: install the Debian package of that name")
	}
	acquireClusterSlot(t)
	dir := t.TempDir()
	mustRunRondo(t, "tls", "ca", "--dir", dir)
	mustRunRondo(t, "tls", "node", "node", "--host", "127.0.0.1", "--host", "rondo.example.com", "--dir", dir)
	ca, certificate, key := filepath.Join(dir, "ca.crt"), filepath.Join(dir, "node.crt"), filepath.Join(dir, "node.key")
	address := portAt(allocatePortRange(t), 0, 0)
	c := balancedCluster{newTestServers(t, 3), nodeClient{id: balancer.program, url: "https://" + address, https: newHTTPSClient(t, ca)}, ca}
	replacements := []string{"DIR", dir, "/etc/" + balancer.program, dir, "bind :443", "bind " + address, "listen 443", "listen " + address}
	for k, s := range c.servers {
		host := strings.TrimPrefix(s.url, "http://")
		replacements = append(replacements, fmt.Sprintf("10.0.0.%d:4600", k+1), host)
		s.url, s.https = "https://"+host, c.proxy.https
		s.env = []string{"RONDO_HTTP_TLS_CERT=" + certificate, "RONDO_HTTP_TLS_KEY=" + key, "RONDO_HTTP_TRUSTED_PROXIES=127.0.0.1"}
	}
	startAll(t, c.servers, 0, 1, 2)

	section := manualSectionText(t, "install.md", "Set up a load balancer")
	block := regexp.MustCompile("(?s)```" + balancer.program + "\n(.*?)```").FindStringSubmatch(section)
	if block == nil {
		t.Fatalf("install.md has no configuration for %s", balancer.program)
	}
	localize := strings.NewReplacer(replacements...).Replace
	for name, content := range map[string]string{
		"proxy.conf":   localize(fmt.Sprintf(balancer.mainFile, block[1])),
		"rondo.pem":    readFile(t, certificate) + readFile(t, key),
		"rondo-ca.pem": readFile(t, ca),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	proxy := startProcess(t, balancer.program, nil, program, strings.Fields(localize(balancer.args))...)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s wrote\n%s", balancer.program, proxy.stderr.tail(30))
		}
	})
	c.proxy.awaitReady(t)
	return c
}

// A keylessWrite is a POST request without an idempotency key. NUMBER in its body is replaced.
type keylessWrite struct{ path, body string }

const (
	keylessConversation = `{"inbox":"sms","direction":"inbound","from":{"address":"+1555NUMBER"}}`
	keylessForm         = `{"form":"demo","from":{"address":"+1555NUMBER"}}`
)

var keylessWrites = []keylessWrite{
	{"/v1/conversations", keylessConversation},
	{"/v1/conversations/noted/notes", `{"id":"NUMBER"}`},
	{"/v1/inboxes/sms/messages", `{"id":"NUMBER","direction":"inbound","from":{"address":"+1555NUMBER"}}`},
	{"/v1/inboxes/sms/forms", keylessForm},
}

// A keylessLoad sends each write once. The actor of a write, system:NUMBER, identifies its events.
type keylessLoad struct {
	t           *testing.T
	url         string
	http        *http.Client
	sent, ended atomic.Int64
}

// during sends each of writes again and again, with a pause in between, while disturb runs.
func (l *keylessLoad) during(writes []keylessWrite, pause time.Duration, disturb func()) {
	ctx, stop := context.WithCancel(l.t.Context())
	var writers sync.WaitGroup
	defer writers.Wait()
	defer stop()
	for _, write := range writes {
		writers.Go(func() {
			for ctx.Err() == nil && !l.t.Failed() {
				if err := l.send(write); err != nil {
					l.t.Errorf("POST %s with %d bytes: %v", write.path, len(write.body), err)
				}
				<-time.After(pause)
			}
		})
	}
	l.awaitMoreWrites()
	disturb()
	l.awaitMoreWrites()
}

func (l *keylessLoad) send(write keylessWrite) error {
	defer l.ended.Add(1)
	number := fmt.Sprintf("%07d", l.sent.Add(1))
	request, err := http.NewRequest(http.MethodPost, l.url+write.path, strings.NewReader(strings.ReplaceAll(write.body, "NUMBER", number)))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("Rondo-Actor", "system:"+number)
	response, err := l.http.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusMultipleChoices {
		return fmt.Errorf("%s: %s", response.Status, body)
	}
	return err
}

func (l *keylessLoad) awaitMoreWrites() {
	want := l.ended.Load() + 50
	eventually(l.t, "more writes end", func() error {
		if got := l.ended.Load(); got < want && !l.t.Failed() {
			return fmt.Errorf("%d of %d", got, want)
		}
		return nil
	})
}

// wantEachWriteOnce reads the event stream through the load balancer, and checks that the events of each
// write come from exactly one log entry.
func (c balancedCluster) wantEachWriteOnce(t *testing.T, writes int64) {
	const lastActor = "system:last"
	c.proxy.requestWithRetry(t, "PUT", "/v1/agents/last", `{"name":"Last"}`, "Rondo-Actor: "+lastActor).want(t, http.StatusCreated, `{}`)
	api, err := client.New(client.Options{Servers: []string{c.proxy.url}, TLS: c.proxy.https.config})
	if err != nil {
		t.Fatal(err)
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	entries := map[string][]string{} // by actor
	for event, err := range api.Events(ctx, "0") {
		if err != nil {
			t.Fatal(err)
		}
		if event.Data.Actor == lastActor {
			break
		}
		index, _, _ := strings.Cut(event.ID, ".")
		entries[event.Data.Actor] = append(entries[event.Data.Actor], index)
	}
	for number := range writes {
		if got := slices.Compact(entries[fmt.Sprintf("system:%07d", number+1)]); len(got) != 1 {
			t.Errorf("write %d took effect in the log entries %v, want one", number+1, got)
		}
	}
	t.Logf("checked %d writes", writes)
}

// TestLoadBalancerAppliesEachWriteOnce runs the manual's configurations through a rolling restart and a crash.
// The clients neither retry nor send idempotency keys.
func TestLoadBalancerAppliesEachWriteOnce(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, balancer := range loadBalancers {
		t.Run(balancer.program, func(t *testing.T) {
			t.Parallel()
			c := startBalancedCluster(t, balancer)
			c.proxy.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, http.StatusCreated, `{}`)
			for range 2 { // the load balancer must keep a client's own key
				const noted = `{"id":"noted","inbox":"sms","direction":"inbound","from":{"address":"+15550100"}}`
				c.proxy.requestWithRetry(t, "POST", "/v1/conversations", noted, "Idempotency-Key: own").want(t, http.StatusCreated, `{}`)
			}
			transport := &http.Transport{TLSClientConfig: c.proxy.https.config, MaxIdleConnsPerHost: 64}
			load := &keylessLoad{t: t, url: c.proxy.url, http: &http.Client{Transport: transport, Timeout: timeout}}

			// HAProxy cannot resend a request that exceeds its buffer, so this one depends on the node's draining.
			large := keylessWrite{"/v1/conversations", strings.Repeat(" ", 40<<10) + keylessConversation}
			load.during(append([]keylessWrite{large, large}, keylessWrites...), 50*time.Millisecond, func() {
				for _, s := range c.servers {
					s.stop(t)
					s.start(t)
					s.awaitReady(t)
					load.awaitMoreWrites()
				}
			})

			// The leader commits the writes that a follower has forwarded, but their responses are lost.
			leader := c.proxy.get(t, "/v1/cluster").textAt(t, "leader")
			follower := c.servers[slices.IndexFunc(c.servers, func(s *testServer) bool { return s.id != leader })]
			load.during(slices.Repeat(keylessWrites, 4), 0, func() {
				follower.process.signal(t, syscall.SIGKILL)
				follower.wantExitCode(t, -1)
			})
			c.wantEachWriteOnce(t, load.sent.Load())
		})
	}
}

// TestDefaultFormIDInBatch checks that a load balancer can resend a batch of forms that have no ids.
func TestDefaultFormIDInBatch(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newTestServers(t, 1)[0]
	s.start(t)
	s.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, http.StatusCreated, `{}`)
	s.released = true // skips the check against the OpenAPI document, which cannot read NDJSON
	line := `{"method":"POST","path":"/v1/inboxes/sms/forms","body":` + strings.Replace(keylessForm, "NUMBER", "0100", 1) + "}\n"
	for _, want := range []string{`"replayed":false`, `"replayed":true`} {
		got := s.requestWithRetry(t, "POST", "/v1/batch", line+line, "Content-Type: application/x-ndjson", "Rondo-Default-Form-Id: one")
		if strings.Count(string(got.raw), want) != 2 {
			t.Errorf("want %s twice:\n%s", want, got.raw)
		}
	}
}
