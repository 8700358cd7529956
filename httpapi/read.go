package httpapi

import (
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

func okResponse(v *store.State, body any) (response, error) {
	return response{status: http.StatusOK, body: body, index: v.Index}, nil
}

// notFoundError returns the 404 problem for a missing resource.
func notFoundError(v *store.State, resourceKind, id string) error {
	p := newProblem(http.StatusNotFound, string(store.NotFound), rejections[store.NotFound].title, fmt.Sprintf("there is no %s %q", resourceKind, truncateInput(id)))
	p.index = v.Index
	return p
}

// unknownFilterError returns the problem for a filter that names an unknown resource. An empty list
// would hide the mistake.
func unknownFilterError(v *store.State, parameter, resourceKind, id string) error {
	f := queryError(parameter, "unknown_"+resourceKind, fmt.Sprintf("there is no %s %q", resourceKind, truncateInput(id)))
	p := newProblem(http.StatusUnprocessableEntity, string(store.UnknownReference), rejections[store.UnknownReference].title, f.String())
	p.body.Errors, p.index = []fieldError{f}, v.Index
	return p
}
