package conversations

import (
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/rondohq/rondo/fsm/input/filter"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

// An UnassignedCounter shares its latest result among callers who may see the same conversations of the same state.
type UnassignedCounter struct {
	latest atomic.Pointer[unassignedCount]
}

type unassignedCount struct {
	countView
	index uint64
	where store.ConversationFilter // includes the caller's access
}

// unassignedList is parsed once, because every console's stream counts it every second.
var unassignedList = sync.OnceValues(func() (ConversationList, error) {
	saved, err := filter.Parse(BuiltInViews["unassigned"].filter)
	return ConversationList{Filters: []filter.Filter{saved}, saved: true}, err
})

// Count counts the built-in view "unassigned" for a caller, as GET /v1/views/counts does.
func (u *UnassignedCounter) Count(v *store.State, by rest.Principal) (count int, exact bool, err error) {
	c := &rest.Request{Principal: by}
	list, err := unassignedList()
	if err != nil {
		return 0, false, err
	}
	where, err := ResolveConversationFilters(c, v, list)
	if err != nil {
		return 0, false, err
	}
	if latest := u.latest.Load(); latest != nil && latest.index == v.Index && reflect.DeepEqual(latest.where, where) {
		return latest.Count, latest.Exact, nil
	}
	counted, err := countConversationList(c, v, list)
	if err == nil {
		u.latest.Store(&unassignedCount{counted, v.Index, where})
	}
	return counted.Count, counted.Exact, err
}
