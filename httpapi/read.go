package httpapi

import (
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/fsm/store"
)

func show(v *store.State, body any) (answer, error) {
	return answer{status: http.StatusOK, body: body, index: v.Index}, nil
}

// absent returns the 404 problem for a missing resource.
func absent(v *store.State, noun, id string) error {
	p := newProblem(http.StatusNotFound, string(store.NotFound), refusals[store.NotFound].title, fmt.Sprintf("there is no %s %q", noun, clip(id)))
	p.index = v.Index
	return p
}

// unknownFilter returns the problem for a filter that names an unknown resource. An empty list
// would hide the mistake.
func unknownFilter(v *store.State, parameter, noun, id string) error {
	f := inQuery(parameter, "unknown_"+noun, fmt.Sprintf("there is no %s %q", noun, clip(id)))
	p := newProblem(http.StatusUnprocessableEntity, string(store.UnknownReference), refusals[store.UnknownReference].title, f.String())
	p.body.Errors, p.index = []fieldError{f}, v.Index
	return p
}
