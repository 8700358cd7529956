package teams

import (
	"strings"
	"testing"
)

func TestClosestFieldName(t *testing.T) {
	for name, want := range map[string]string{
		"nmae": "name", "Name": "name", "members": "members", "member": "members", "agents": "", "rotaton": "rotation", "x": "", "ID": "id",
		strings.Repeat("name", 100): "",
	} {
		if got := TeamResource.Shape.ClosestField(name); got != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}
