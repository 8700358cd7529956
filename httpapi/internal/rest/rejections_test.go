package rest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"net/http"
	"strconv"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

// TestEveryReasonHasAStatus reads the rejection reasons from the source of package store, so that a new
// reason cannot be missed here.
func TestEveryReasonHasAStatus(t *testing.T) {
	file, err := parser.ParseFile(token.NewFileSet(), "../../../fsm/store/rejection.go", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	found := map[store.RejectionReason]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		spec, ok := n.(*ast.ValueSpec)
		if !ok {
			return true
		}
		if typ, ok := spec.Type.(*ast.Ident); !ok || typ.Name != "RejectionReason" {
			return true
		}
		for _, value := range spec.Values {
			text, err := strconv.Unquote(value.(*ast.BasicLit).Value)
			if err != nil {
				t.Fatal(err)
			}
			found[store.RejectionReason(text)] = true
		}
		return true
	})
	if len(found) < 19 {
		t.Fatalf("only %d reasons found; have they moved?", len(found))
	}
	for reason := range found {
		if as, ok := Rejections[reason]; !ok || as.Title == "" || as.Status < 400 || as.Status > 503 {
			t.Errorf("the reason %q has no status and title", reason)
		}
	}
	for reason, as := range Rejections {
		if !found[reason] {
			t.Errorf("%q is no reason of the state", reason)
		}
		if later := as.Status == http.StatusTooManyRequests || as.Status == http.StatusServiceUnavailable; later != (as.retryAfter > 0) {
			t.Errorf("%q: status %d, Retry-After %v", reason, as.Status, as.retryAfter)
		}
	}
}

// TestUnknownRejectionReason covers a newer state machine that rejects a command for a reason that this
// binary does not know.
func TestUnknownRejectionReason(t *testing.T) {
	p := RejectionProblem(&store.Rejection{Reason: "moon_phase", Detail: "the moon is full"}, store.IdempotencyKey{})
	if p.Body.Status != http.StatusConflict || p.Body.Code != "moon_phase" || p.Body.Detail != "the moon is full" {
		t.Errorf("%+v", p.Body)
	}
}
