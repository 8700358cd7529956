package resource

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestAcceptingASenderSaysWhatStaysSetAside(t *testing.T) {
	for _, a := range setAsideActions {
		if a.use == "recover CONNECTOR" || a.use == "sender CONNECTOR" {
			var out strings.Builder
			if err := a.show(&cli.Printer{Out: &out}, []byte(`{"conversation":"c1"}`)); err != nil {
				t.Fatal(err)
			}
			want := a.use == "sender CONNECTOR" // a recovered item can be a form
			if got := strings.Contains(out.String(), "auto-replies"); got != want {
				t.Errorf("%s prints %q; mentions auto-replies: got %t, want %t", a.use, out.String(), got, want)
			}
		}
	}
}
