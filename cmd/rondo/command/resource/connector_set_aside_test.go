package resource

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestAcceptingASenderSaysWhatStaysSetAside(t *testing.T) {
	var out strings.Builder
	for _, a := range setAsideActions {
		if a.use == "recover CONNECTOR" || a.use == "sender CONNECTOR" {
			if err := a.show(&cli.Printer{Out: &out}, []byte(`{"conversation":"c1"}`)); err != nil {
				t.Fatal(err)
			}
		}
	}
	if strings.Count(out.String(), "\nAccepting a sender never admits responses") != 2 {
		t.Errorf("recover and sender print %q, want the limit of an acceptance after each", out.String())
	}
}
