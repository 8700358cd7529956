package batch

import (
	"errors"
	"net/http"
	"testing"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/internal/rest"
)

func TestDryRunWriteLimit(t *testing.T) {
	c := &dryRunCluster{state: store.NewState(), writes: maxDryRunWrites - 1}
	item := fsm.NewItem(fsm.DeleteAgent{ID: "ann"}, "system:test", "", store.IdempotencyKey{Source: store.KeyGenerated, Text: "k"})
	if _, _, err := c.Propose(t.Context(), item); err != nil {
		t.Fatalf("the last write within the limit: %v", err)
	}
	before := c.Applied()
	var p *rest.Problem
	if _, _, err := c.Propose(t.Context(), item); !errors.As(err, &p) || p.Body.Status != http.StatusRequestEntityTooLarge || c.Applied() != before {
		t.Errorf("the first write above the limit: %v", err)
	}
}
