package workload

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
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
// the numbers separated by spaces. They use the ETag only as an opaque precondition. It comes from a read or, in a
// chained save, from the response to the client's previous save. The patch workload (patches.go) shares their schedule.
const (
	keyClients = 4 // per workload

	// Bursts make operations race, and reads follow writes closely, at a low average rate.
	opsPerBurst    = 2
	minKeyInterval = 500 * time.Millisecond

	// maxDrillKeyOps limits each workload of a drill, without the final reads.
	maxDrillKeyOps = 10_000

	savesPerReplay = 4

	// opsPerKey is how many operations a key gets before the workload moves to the next. It
	// bounds the linearizability search, and keeps a list within the 200 characters of a name.
	opsPerKey = 40

	registerValues = 5

	// keyRetryTimeout is how long a write is retried. It is shorter than most faults, so that the
	// histories contain indeterminate writes as well as retried ones.
	keyRetryTimeout = attemptTimeout + time.Second
)

// A keyspace is the shared state of the register, the list-append or the patch workload.
type keyspace struct {
	name    string   // of its contacts and actors
	kinds   []string // equally likely; the first is the read
	stream  uint64   // see newClient
	invoked atomic.Int64
	latest  atomic.Int64 // the value of the last register write or compare-and-set invoked
}

func newKeyspaces(c history.Config) (list []*keyspace) {
	if c.HasWorkload(history.RegisterWorkload) {
		kinds := []string{history.RegisterRead, history.RegisterWrite, history.RegisterCAS}
		list = append(list, &keyspace{name: "register", stream: 1, kinds: kinds})
	}
	if c.HasWorkload(history.AppendWorkload) {
		list = append(list, &keyspace{name: "list", stream: 2, kinds: []string{history.ListRead, history.ListAppend}})
	}
	if c.HasWorkload(history.PatchWorkload) {
		list = append(list, &keyspace{name: patchedName, stream: 3, kinds: []string{history.FieldsRead, history.FieldPatch}})
	}
	return list
}

// keyInterval returns the time between two bursts of a client. A long drill sends fewer, because each key leaves an erased contact.
func keyInterval(c history.Config) time.Duration {
	if !c.IsDrill() {
		return minKeyInterval
	}
	burstsPerClient := int64(maxDrillKeyOps/(keyClients*opsPerBurst) - 1) // after the one at the start
	return max(minKeyInterval, time.Duration(c.DurationUs/burstsPerClient+1)*time.Microsecond)
}

// KeyOpsPerSecond returns the rate that the register, list-append and patch workloads add to a run, rounded up.
func KeyOpsPerSecond(c history.Config) int {
	return int(math.Ceil(float64(len(newKeyspaces(c))*keyClients*opsPerBurst) / keyInterval(c).Seconds()))
}

// keyOf returns the key of the nth operation.
func (s *keyspace) keyOf(n int) int {
	if s.name == patchedName {
		return 0
	}
	return n / opsPerKey
}

// A savedCopy is a key as a client has saved it, with the ETag of the response.
type savedCopy struct {
	key    int
	values []int
	etag   string
}

// performBurst performs random operations back to back.
func (s *keyspace) performBurst(c *client) {
	c.saved = savedCopy{} // after a pause, it is outdated
	for range opsPerBurst {
		s.performRandomOp(c)
	}
}

// performRandomOp performs a random operation on the current key.
func (s *keyspace) performRandomOp(c *client) {
	n := int(s.invoked.Add(1) - 1)
	op := history.KeyOp{Kind: s.kinds[c.random.IntN(len(s.kinds))], Key: s.keyOf(n)}
	mayChain := c.load.o.Config.ChainedSaves && c.saved.etag != "" && c.saved.key == op.Key
	switch op.Kind {
	case history.RegisterWrite:
		op.Value = 1 + c.random.IntN(registerValues)
		s.latest.Store(int64(op.Value))
	case history.RegisterCAS:
		// Expect a likely value: with a random one, few compare-and-sets would reach their write.
		op.Value = 1 + c.random.IntN(registerValues)
		op.Expect = max(1, int(s.latest.Swap(int64(op.Value))))
		op.Chained = mayChain
		if op.Chained {
			op.Expect = c.saved.values[0]
		}
	case history.ListAppend:
		op.Value = 1 + n%opsPerKey // unique within the key
		op.Chained = mayChain
	case history.FieldPatch:
		op.Value = 1 + n
	}
	s.perform(c, op, n)
}

// perform runs op, records it and returns its outcome. n makes the idempotency key of a write unique.
func (s *keyspace) perform(c *client, op history.KeyOp, n int) string {
	config := &c.load.o.Config
	op.Client, op.BeginUs = c.number, c.load.o.Clock()
	last := &history.Op{Actor: config.Actor(fmt.Sprintf("%s-%d", s.name, n))}
	if s.name == patchedName {
		op.Outcome = c.sendFieldOp(&op, last)
	} else {
		op.Outcome = c.sendKeyOp(&op, last, fmt.Sprintf("/v1/contacts/%s%s-%d", config.Prefix, s.name, op.Key))
	}
	op.EndUs, op.Node, op.Code = c.load.o.Clock(), last.Response.Node, last.Response.Code
	c.load.o.Record.AppendKeyOp(op)
	return op.Outcome
}

// sendKeyOp sends the requests of op and returns its outcome. last receives the last response.
func (c *client) sendKeyOp(op *history.KeyOp, last *history.Op, path string) string {
	current := c.saved
	c.saved = savedCopy{}
	if op.Kind == history.RegisterWrite {
		return c.saveKey(op, last, request{path: path}, []int{op.Value})
	}
	if !op.Chained {
		var ok bool
		if current, ok = c.readKey(last, path); !ok {
			return history.Unsent // nothing was written, however the read ended
		}
	}
	write := request{path: path, header: http.Header{"If-Match": {current.etag}}}
	if current.values == nil {
		write.header = http.Header{"If-None-Match": {"*"}}
	}
	switch {
	case !op.IsWrite():
		op.Read = current.values
		op.ETag = current.etag
		return history.OK
	case current.values != nil && current.etag == "":
		last.Response.Code = "a proxy removed the header ETag"
		return history.Unsent
	case op.Kind == history.ListAppend:
		return c.saveKey(op, last, write, append(current.values, op.Value))
	case !slices.Equal(current.values, []int{op.Expect}):
		last.Response.Code = "value_mismatch"
		return history.Rejected
	}
	return c.saveKey(op, last, write, []int{op.Value})
}

// saveKey writes values, and keeps them for a chained save. It sometimes takes the ETag from a replay, as a client
// does that has lost the first response.
func (c *client) saveKey(op *history.KeyOp, last *history.Op, write request, values []int) string {
	var etag string
	write.method = http.MethodPut
	write.body = map[string]string{"name": strings.Trim(fmt.Sprint(values), "[]")}
	write.received = func(header http.Header, _ []byte) { etag = header.Get("ETag") }
	if outcome := c.retryKeyWrite(last, write); outcome != history.OK {
		return outcome
	}
	op.ETag = etag
	wantsReplay := c.load.o.Config.ChainedSaves && c.random.IntN(savesPerReplay) == 0
	if wantsReplay && c.retryKeyWrite(&history.Op{Actor: last.Actor}, write) == history.OK {
		op.ETag = etag
	}
	c.saved = savedCopy{op.Key, values, op.ETag}
	return history.OK
}

// retryKeyWrite sends a write for up to keyRetryTimeout, and returns its outcome.
func (c *client) retryKeyWrite(last *history.Op, write request) string {
	last.Attempts = history.Attempts{} // without those of a read
	c.retry(last, write, keyRetryTimeout)
	// A load balancer may have tried another node before the one that rejected the request.
	if c.load.o.Config.Proxied && last.Outcome == history.Unsent && last.Attempts.Sent > 0 {
		return history.Unknown
	}
	return last.Outcome
}

// readContact reads a contact linearizably, without retries.
func (c *client) readContact(last *history.Op, path string, into any) (etag string, ok bool) {
	read := request{method: http.MethodGet, path: path}
	read.received = func(header http.Header, body []byte) {
		etag = header.Get("ETag")
		_ = json.Unmarshal(body, into) // sendOnce reports a body that is not JSON
	}
	outcome := c.sendOnce(c.timeout, last, c.pickFirstNode(), read, nil)
	return etag, outcome == history.OK
}

// readKey reads a register or a list. A key that does not exist has no values.
func (c *client) readKey(last *history.Op, path string) (current savedCopy, ok bool) {
	var contact struct{ Name string }
	current.etag, ok = c.readContact(last, path, &contact)
	if last.Response.Status == http.StatusNotFound && last.Response.Code == "not_found" {
		last.Response.Code = ""
		return savedCopy{}, true
	}
	for field := range strings.SplitSeq(contact.Name, " ") {
		current.values = append(current.values, parseValue(field))
	}
	return current, ok
}

func parseValue(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		return -1 // no client writes this, so the checkers report it
	}
	return value
}

// ReadKeys reads every key a final time, so that the checkers also notice the
// loss of a key's last writes. Call it after Run has returned and the cluster has recovered.
func (l *Workload) ReadKeys(ctx context.Context) error {
	var clients sync.WaitGroup
	for _, s := range l.keyspaces {
		for i := range keyClients {
			clients.Go(func() {
				c := l.newClient(ctx, i, s.stream)
				for key := i; key <= s.keyOf(int(s.invoked.Load())-1); key += keyClients {
					for ctx.Err() == nil && !isDefinite(s.perform(c, history.KeyOp{Kind: s.kinds[0], Key: key}, 0)) {
						<-time.After(100 * time.Millisecond)
					}
				}
			})
		}
	}
	clients.Wait()
	if err := ctx.Err(); err != nil {
		return fmt.Errorf("the final read of the contacts did not finish: %w", err)
	}
	return nil
}

func isDefinite(outcome string) bool { return outcome == history.OK || outcome == history.Rejected }
