package rest

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rondohq/rondo/fsm/store"
)

// Of the patches that read the same revision, only one applies. A node therefore lets the patches of a resource
// take turns, so that N of them need N proposals and not N²/2. A patch can still lose to another node, and then retries.

// RetryOnConflict repeats attempt after each concurrent write. It leaves the last tenth of the request's time
// unused, so that the caller gets a rejection instead of an unknown outcome.
func (c *Request) RetryOnConflict(attempt func() (Response, error)) (Response, error) {
	remaining := DefaultTimeout
	if deadline, limited := c.Ctx.Deadline(); limited {
		remaining = time.Until(deadline)
	}
	retryUntil := time.Now().Add(remaining - remaining/10)
	borrowedBefore := len(c.Borrowed)
	for {
		got, err := attempt()
		p, isRejected := errors.AsType[*Problem](err)
		isOutOfTime := c.Ctx.Err() != nil || time.Now().After(retryUntil)
		if !isRejected || p.Body.Code != string(store.Outdated) || isOutOfTime {
			return got, err
		}
		outdated := c.Borrowed[borrowedBefore:]
		outdated.ReleaseAll()
		c.Borrowed = c.Borrowed[:borrowedBefore]
		c.renderedFrom = c.lastRead
		c.Freshness.minIndex = max(c.Freshness.minIndex, p.Index) // the next attempt must see the write that won
	}
}

type resourceName struct {
	kind store.ResourceKind
	id   string
}

// resourceLocks has a first-come, first-served lock for each resource in use. It is safe for concurrent use.
type resourceLocks struct {
	mu    sync.Mutex
	inUse map[resourceName]*resourceLock
}

type resourceLock struct {
	held  chan struct{}
	users int // the holder and the waiters
}

func (l *resourceLocks) lock(ctx context.Context, name resourceName) (unlock func(), err error) {
	held := l.addUser(name)
	select {
	case held <- struct{}{}:
		return func() {
			<-held
			l.removeUser(name)
		}, nil
	case <-ctx.Done():
		l.removeUser(name)
		return nil, ctx.Err()
	}
}

func (l *resourceLocks) addUser(name resourceName) (held chan struct{}) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.inUse == nil {
		l.inUse = map[resourceName]*resourceLock{}
	}
	if l.inUse[name] == nil {
		l.inUse[name] = &resourceLock{held: make(chan struct{}, 1)}
	}
	l.inUse[name].users++
	return l.inUse[name].held
}

func (l *resourceLocks) removeUser(name resourceName) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.inUse[name].users--
	if l.inUse[name].users == 0 {
		delete(l.inUse, name)
	}
}
