package workload

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// Options configure a Workload.
type Options struct {
	Servers   []string // base URLs
	Names     []string // node names, in the order of Servers
	Seed      uint64
	Writers   int
	Readers   int
	Rate      int // maximum operations per second of all clients together; 0 for unlimited
	Config    history.Config
	Clock     func() int64 // microseconds since the run began; safe for concurrent use
	Record    Recorder
	Locations []ClientLocation // client locations, assigned round robin; if empty, all servers are local

	Credentials Credentials
	OnSample    func(history.Sample) // if set, is called concurrently after each attempt
}

// A Recorder receives completed operations. Its methods are called concurrently.
type Recorder interface {
	AppendOp(history.Op)
	AppendKeyOp(history.KeyOp)
}

// A ClientLocation is a location of clients.
type ClientLocation struct {
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	Near []int // indexes of the local servers, which get most requests; if empty, all
}

// A Workload is the set of clients of one run. It is safe for concurrent use.
type Workload struct {
	o           Options
	servers     serverList
	httpClients []*http.Client // one for each place
	state       *sharedState
	keyspaces   []*keyspace
	tally       progressCounter
	next        sync.Mutex
	count       int
	justWritten chan string // conversation ids; unbuffered, so only a reader that waits gets one

	intakeWaitingSinceUs atomic.Int64 // the first attempt at intake since one was accepted; 0 if there is none
}

// attemptTimeout limits one attempt, and opTimeout an operation with all its retries. opTimeout is
// longer than any fault, so few operations end with an unknown outcome.
const (
	attemptTimeout = 2 * time.Second
	opTimeout      = 90 * time.Second
)

// New returns a Workload. Call Run to start its clients.
func New(o Options) *Workload {
	if len(o.Locations) == 0 {
		o.Locations = []ClientLocation{{Dial: (&net.Dialer{Timeout: time.Second}).DialContext}}
	}
	l := &Workload{o: o, state: newSharedState(o.Config), justWritten: make(chan string)}
	for at, url := range o.Servers {
		l.servers.known = append(l.servers.known, Server{o.Names[at], url})
		l.servers.current = append(l.servers.current, at)
	}
	l.keyspaces = newKeyspaces(o.Config)
	for _, location := range o.Locations {
		l.httpClients = append(l.httpClients, o.Credentials.NewHTTPClient(location.Dial))
	}
	return l
}

// Run runs all clients until ctx is done. Operations in flight then continue until they
// complete or timeout is done. Run returns when all clients have stopped.
func (l *Workload) Run(ctx, timeout context.Context) {
	var clients sync.WaitGroup
	every := time.Duration(0)
	if l.o.Rate > 0 {
		every = time.Second * time.Duration(l.o.Writers+l.o.Readers) / time.Duration(l.o.Rate)
	}
	for i := range l.o.Writers + l.o.Readers {
		clients.Go(func() {
			c := l.newClient(timeout, i, 0)
			act := performRandomWrite
			if i >= l.o.Writers {
				act = readConversation
			}
			// Clients that began together would send in bursts, and hide short outages between them.
			group := l.o.Writers
			if i >= l.o.Writers {
				group = l.o.Readers
			}
			sleep.For(ctx, every*time.Duration(i%group)/time.Duration(group))
			runAtInterval(ctx, every, func() { act(c) })
		})
	}
	for _, s := range l.keyspaces {
		for i := range keyClients {
			clients.Go(func() {
				c := l.newClient(timeout, i, s.stream)
				runAtInterval(ctx, keyInterval(l.o.Config), func() { s.performBurst(c) })
			})
		}
	}
	stopProbes := l.startIntakeProbes(timeout)
	clients.Wait()
	stopProbes()
	for _, caller := range l.httpClients {
		caller.CloseIdleConnections()
	}
}

// newClient returns client number of a workload. stream separates the random sequences of
// the workloads.
func (l *Workload) newClient(timeout context.Context, number int, stream uint64) *client {
	at := number % len(l.httpClients)
	return &client{load: l, number: number, http: l.httpClients[at], near: l.o.Locations[at].Near, timeout: timeout,
		random: rand.New(rand.NewPCG(l.o.Seed, stream<<32|uint64(number))), avoidUntil: map[int]time.Time{}}
}

// runAtInterval calls act once per interval until ctx is done. After a delay it does not burst to catch
// up.
func runAtInterval(ctx context.Context, every time.Duration, act func()) {
	next := time.Now()
	for ctx.Err() == nil {
		act()
		next = next.Add(every)
		if late := time.Since(next); late > every {
			next = time.Now()
		}
		sleep.For(ctx, time.Until(next))
	}
}

// beginOp invokes a new operation.
func (l *Workload) beginOp(client int, kind string, s history.OpArguments) *history.Op {
	l.next.Lock()
	l.count++
	n := l.count
	l.next.Unlock()
	actor := l.o.Config.Actor(fmt.Sprintf("op-%d", n))
	return &history.Op{N: n, Client: client, Kind: kind, Actor: actor, Subject: s, BeginUs: l.o.Clock()}
}

// endOp records a completed operation.
func (l *Workload) endOp(op *history.Op) {
	op.EndUs = l.o.Clock()
	l.tally.add(op)
	l.o.Record.AppendOp(*op)
}

// Progress returns the progress so far.
func (l *Workload) Progress() Progress { return l.tally.snapshot() }

// A Progress is the progress of a Workload.
type Progress struct {
	Ended   int
	Acked   int   // acknowledged writes
	Unknown int   // attempts with an unknown outcome
	AckedUs int64 // when the last write was acknowledged
	GapUs   int64 // the longest time between two acknowledgements
}

type progressCounter struct {
	mu  sync.Mutex
	sum Progress
}

func (t *progressCounter) add(op *history.Op) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if op.Outcome != history.Unsent {
		t.sum.Ended++
	}
	t.sum.Unknown += op.Attempts.Unknown
	if op.IsWrite() && op.Outcome == history.OK {
		if op.Attempts.ResendOf == 0 {
			t.sum.Acked++
		}
		if t.sum.AckedUs > 0 {
			t.sum.GapUs = max(t.sum.GapUs, op.EndUs-t.sum.AckedUs)
		}
		t.sum.AckedUs = op.EndUs
	}
}

func (t *progressCounter) snapshot() Progress {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.sum
}
