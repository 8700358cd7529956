package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/measure"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// A grayProduct is one cluster of a product that "chaos gray" measures. Only setUp retries.
type grayProduct interface {
	fmt.Stringer
	configure(*testbed.Options)
	setUp(ctx context.Context, bed *testbed.Testbed, receiver *workload.Receiver) error
	checkReady(ctx context.Context, at int) error
	write(ctx context.Context, at int, large bool) error
	readRaftState(ctx context.Context, at int) (isLeader bool, term uint64, err error)
}

// newConversation returns the document that both products store. A large one has about 2 KB.
func newConversation(number int64, large bool) []byte {
	attributes := map[string]string{}
	if large {
		for i := range 10 {
			attributes[fmt.Sprint("field", i)] = strings.Repeat(rand.Text(), 7)
		}
	}
	document, _ := json.Marshal(map[string]any{ // cannot fail: it holds only strings
		"inbox":      measure.Inbox,
		"direction":  "inbound",
		"from":       map[string]string{"address": fmt.Sprintf("+1555%07d", number)},
		"attributes": attributes,
	})
	return document
}

// A rondoProduct assigns conversations, with TLS, access control and a webhook.
type rondoProduct struct {
	binary string
	bed    *testbed.Testbed
	api    apiClient
	writes atomic.Int64
}

func (*rondoProduct) String() string { return "Rondo" }

func (p *rondoProduct) configure(o *testbed.Options) {
	o.Binary = p.binary
	o.TLS = true
	o.Settings = append(o.Settings, "--disk-reserve-mib", "0") // writing the reserve would take the CPU from other trials
}

func (p *rondoProduct) setUp(ctx context.Context, bed *testbed.Testbed, receiver *workload.Receiver) error {
	token, err := startAccessControl(ctx, bed)
	if err != nil {
		return err
	}
	p.bed, p.api = bed, newAPIClient(bed, token)
	if err := p.api.createMeasuredInbox(ctx, bed.URL(0)); err != nil {
		return err
	}
	return p.api.createWebhook(ctx, bed, receiver)
}

func (p *rondoProduct) checkReady(ctx context.Context, at int) error {
	return p.api.send(ctx, http.MethodGet, p.bed.URL(at)+"/readyz", nil)
}

func (p *rondoProduct) write(ctx context.Context, at int, large bool) error {
	return p.api.send(ctx, http.MethodPost, p.bed.URL(at)+"/v1/conversations", newConversation(p.writes.Add(1), large))
}

func (p *rondoProduct) readRaftState(ctx context.Context, at int) (bool, uint64, error) {
	var status struct {
		Leader string
		Term   uint64
	}
	err := p.api.getJSON(ctx, p.bed.URL(at)+"/v1/cluster", &status)
	return status.Leader == p.bed.ID(at), status.Term, err
}

// An etcdProduct stores keys through etcd's JSON gateway, with default timeouts and pre-vote, but without TLS.
type etcdProduct struct {
	binary string
	bed    *testbed.Testbed
	api    apiClient
	writes atomic.Int64
}

func (*etcdProduct) String() string { return "etcd" }

func (p *etcdProduct) configure(o *testbed.Options) {
	o.Command = func(bed *testbed.Testbed, at int) []string {
		var members []string
		for member := range bed.NodeCount() {
			members = append(members, testbed.MachineName(member)+"=http://"+bed.ClusterAddress(member))
		}
		peerURL := "http://" + bed.ClusterAddress(at)
		return []string{
			p.binary, "--name", testbed.MachineName(at), "--data-dir", bed.DataDir(at), "--pre-vote",
			"--listen-peer-urls", peerURL, "--initial-advertise-peer-urls", peerURL, "--initial-cluster", strings.Join(members, ","),
			"--listen-client-urls", bed.URL(at), "--advertise-client-urls", bed.URL(at),
		}
	}
}

func (p *etcdProduct) setUp(_ context.Context, bed *testbed.Testbed, _ *workload.Receiver) error {
	p.bed, p.api = bed, newAPIClient(bed, "")
	return nil
}

func (p *etcdProduct) checkReady(ctx context.Context, at int) error {
	return p.api.send(ctx, http.MethodGet, p.bed.URL(at)+"/health", nil)
}

func (p *etcdProduct) write(ctx context.Context, at int, large bool) error {
	number := p.writes.Add(1)
	body, err := json.Marshal(map[string][]byte{"key": fmt.Append(nil, "conversations/", number), "value": newConversation(number, large)})
	if err != nil {
		return err
	}
	return p.api.send(ctx, http.MethodPost, p.bed.URL(at)+"/v3/kv/put", body)
}

func (p *etcdProduct) readRaftState(ctx context.Context, at int) (bool, uint64, error) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	var status struct {
		Header struct {
			Member string `json:"member_id"`
		}
		Leader string
		Term   uint64 `json:"raftTerm,string"`
	}
	err := p.api.roundTrip(ctx, http.MethodPost, p.bed.URL(at)+"/v3/maintenance/status", []byte("{}"), &status)
	return status.Leader == status.Header.Member, status.Term, err
}
