package batch

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

var resendablePaths = []string{"/v1/inboxes/{id}/messages", "/v1/inboxes/{id}/forms", "/v1/conversations"}

// checkOutcome rejects a line before it is proposed. Apply would store its rejection under the message's id, and
// so reject the corrected line too.
func (l *batchLine) checkOutcome() error {
	if l.outcome == nil {
		return nil
	}
	c := l.request
	if l.stream.dryRun || !slices.Contains(resendablePaths, c.Route.Path) {
		return rest.ValidationProblem(strictjson.BodyError("/outcome", "unexpected",
			"only a message to an inbox, a form or a new conversation can have an outcome, and not in a dry run; omit it"))
	}
	if _, err := time.Parse(time.RFC3339, l.outcome.Since); err != nil {
		return rest.ValidationProblem(strictjson.BodyError("/outcome/since", "format", "must be an RFC 3339 time, such as 2026-11-21T09:14:02Z"))
	}
	if rejection := fsm.CheckAuthorized(l.stream.api.Auth.View(), c.Principal.Name, c.Principal.Via, fsm.ResendRequest{}); rejection != nil {
		return rest.RejectionProblem(rejection, c.Key)
	}
	return nil
}

// runLostRequest skips a message or form that its sender has already repeated. A lost request is rebuilt from its
// events, so it can differ from the original in details that had no effect.
func (l *batchLine) runLostRequest(a *rest.API) (rest.Response, error) {
	got, err := a.RunAndRedact(l.request)
	p, isProblem := errors.AsType[*rest.Problem](err)
	if isProblem && p.Body.Code == string(store.KeyReused) && l.request.Route.Kind == rest.KindMessage {
		return rest.Response{Status: http.StatusOK, Index: p.Index, Outcome: rest.OutcomeCommitted, Replayed: true}, nil
	}
	return got, err
}
