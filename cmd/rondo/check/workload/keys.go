package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// The register and list-append workloads store each key as a contact, whose name holds
// the numbers separated by spaces. They use the ETag only as an opaque precondition.
const (
	keyClients = 4 // per workload

	// keyInterval is the interval at which each client runs two operations back to back. Bursts
	// make operations race, and reads follow writes closely, at a low average rate.
	keyInterval = 500 * time.Millisecond

	// opsPerKey is how many operations a key gets before the workload moves to the next. It
	// bounds the linearizability search, and keeps a list within the 200 characters of a name.
	opsPerKey = 40

	registerValues = 5

	// keyRetryTimeout is how long a write is retried. It is shorter than most faults, so that the
	// histories contain indeterminate writes as well as retried ones.
	keyRetryTimeout = attemptTimeout + time.Second
)

// A keyspace is the shared state of the register or the list-append workload.
type keyspace struct {
	name    string   // prefix of the contact ids
	kinds   []string // equally likely; the first is the read
	stream  uint64   // see newClient
	invoked atomic.Int64
	latest  atomic.Int64 // the value of the last register write or compare-and-set invoked
}

func newKeyspaces() []*keyspace {
	return []*keyspace{
		{name: "register", stream: 1, kinds: []string{history.RegisterRead, history.RegisterWrite, history.RegisterCAS}},
		{name: "list", stream: 2, kinds: []string{history.ListRead, history.ListAppend}},
	}
}

// performRandomOp performs a random operation on the current key.
func (s *keyspace) performRandomOp(c *client) {
	n := int(s.invoked.Add(1) - 1)
	op := history.KeyOp{Kind: s.kinds[c.random.IntN(len(s.kinds))], Key: n / opsPerKey}
	switch op.Kind {
	case history.RegisterWrite:
		op.Value = 1 + c.random.IntN(registerValues)
		s.latest.Store(int64(op.Value))
	case history.RegisterCAS:
		// Expect a likely value: with a random one, few compare-and-sets would reach their write.
		op.Value = 1 + c.random.IntN(registerValues)
		op.Expect = max(1, int(s.latest.Swap(int64(op.Value))))
	case history.ListAppend:
		op.Value = 1 + n%opsPerKey // unique within the key
	}
	s.perform(c, op, n)
}

// perform runs op, records it and returns its outcome. n makes the idempotency key of a write unique.
func (s *keyspace) perform(c *client, op history.KeyOp, n int) string {
	op.Client, op.BeginUs = c.number, c.load.o.Clock()
	last := &history.Op{Actor: fmt.Sprintf("system:%s-%d", s.name, n)}
	op.Outcome = c.sendKeyOp(&op, last, fmt.Sprintf("/v1/contacts/%s-%d", s.name, op.Key))
	op.EndUs, op.Node, op.Code = c.load.o.Clock(), last.Response.Node, last.Response.Code
	c.load.o.Record.AppendKeyOp(op)
	return op.Outcome
}

// sendKeyOp sends the requests of op and returns its outcome. last receives the last response.
func (c *client) sendKeyOp(op *history.KeyOp, last *history.Op, path string) string {
	write := request{method: http.MethodPut, path: path}
	values := []int{op.Value}
	if op.Kind != history.RegisterWrite {
		current, precondition, ok := c.readKey(last, path)
		switch {
		case !ok:
			return history.Unsent // nothing was written, however the read ended
		case !op.IsWrite():
			op.Read = current
			return history.OK
		case op.Kind == history.ListAppend:
			values = append(current, op.Value)
		case !slices.Equal(current, []int{op.Expect}):
			last.Response.Code = "value_mismatch"
			return history.Rejected
		}
		write.header = precondition
	}
	write.body = map[string]string{"name": strings.Trim(fmt.Sprint(values), "[]")}
	c.retry(last, write, keyRetryTimeout)
	return last.Outcome
}

// readKey reads a key linearizably, without retries. It returns the key's values, and the
// header that makes a write fail if the key has changed since.
func (c *client) readKey(last *history.Op, path string) (values []int, precondition http.Header, ok bool) {
	var contact struct{ Name string }
	outcome := c.sendOnce(c.timeout, last, c.pickFirstNode(), request{method: http.MethodGet, path: path, received: func(header http.Header, body []byte) {
		precondition = http.Header{"If-Match": {header.Get("ETag")}}
		_ = json.Unmarshal(body, &contact) // try reports a body that is not JSON
	}}, nil)
	if last.Response.Status == http.StatusNotFound && last.Response.Code == "not_found" {
		last.Response.Code = ""
		return nil, http.Header{"If-None-Match": {"*"}}, true
	}
	for field := range strings.SplitSeq(contact.Name, " ") {
		value, err := strconv.Atoi(field)
		if err != nil {
			value = -1 // no client writes this, so the checkers report it
		}
		values = append(values, value)
	}
	return values, precondition, outcome == history.OK
}

// ReadKeys reads every register and list a final time, so that the checkers also notice the
// loss of a key's last writes. Call it after Run has returned and the cluster has recovered.
func (l *Workload) ReadKeys(ctx context.Context) error {
	var clients sync.WaitGroup
	for _, s := range l.keyspaces {
		for i := range keyClients {
			clients.Go(func() {
				c := l.newClient(ctx, i, s.stream)
				for key := i; key*opsPerKey < int(s.invoked.Load()); key += keyClients {
					for ctx.Err() == nil && s.perform(c, history.KeyOp{Kind: s.kinds[0], Key: key}, 0) != history.OK {
						<-time.After(100 * time.Millisecond)
					}
				}
			})
		}
	}
	clients.Wait()
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("the final read of the registers and lists did not finish: %w", err)
	}
	return nil
}
