package workload

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/history"
)

// ReadEventsUntil is ReadEventsUntilActor for both signatures that were released under this name: after last, it
// takes either the callback alone, or the idle timeout and the callback.
//
// Deprecated: Use ReadEventsUntilActor, whose arguments the compiler checks.
func ReadEventsUntil(ctx context.Context, api *http.Client, server string, query url.Values, last string,
	timeoutOrCallback any, onEvent ...func(history.Record, []byte)) error {
	if callback, ok := convertTo[func(history.Record, []byte)](timeoutOrCallback); ok && len(onEvent) == 0 {
		return ReadEventsUntilActor(ctx, api, server, query, last, streamIdleTimeout, callback)
	}
	if timeout, ok := convertTo[time.Duration](timeoutOrCallback); ok && len(onEvent) == 1 {
		return ReadEventsUntilActor(ctx, api, server, query, last, timeout, onEvent[0])
	}
	return fmt.Errorf("ReadEventsUntil got %T and %d more arguments: pass a callback, or a timeout and a callback",
		timeoutOrCallback, len(onEvent))
}

// convertTo accepts what a parameter of type T would, including nil, an untyped constant and a named function type.
func convertTo[T any](value any) (converted T, ok bool) {
	if value == nil {
		return converted, true
	}
	if !reflect.TypeOf(value).ConvertibleTo(reflect.TypeFor[T]()) {
		return converted, false
	}
	return reflect.ValueOf(value).Convert(reflect.TypeFor[T]()).Interface().(T), true
}
