package catalog

import (
	"encoding/json"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestNeverParsesAsZero(t *testing.T) {
	reopen, _ := Inbox.Field("/assignment/reopen_within_seconds")
	if value, err := reopen.Parse("never"); value != json.Number("0") || err != nil {
		t.Errorf("--reopen-within never is %v, %v", value, err)
	}
	capacity, _ := Agent.Field("/limits/open")
	if value, err := capacity.Parse("never"); err == nil {
		t.Errorf("--max-open never is %v", value)
	}
}

func TestClearingASuspensionReinstates(t *testing.T) {
	cleared, omitted := cli.Doc{"suspended": nil}, cli.Doc{}
	Agent.Lean(cleared)
	Agent.Lean(omitted)
	if cleared["suspended"] != false || len(omitted) > 0 {
		t.Errorf("cleared: %v, omitted: %v", cleared, omitted)
	}
}
