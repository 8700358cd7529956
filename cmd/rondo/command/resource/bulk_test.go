package resource

import (
	"io"
	"strings"
	"testing"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

func TestBulkRejectsEmptyFilters(t *testing.T) {
	for _, flag := range []string{"--assignee", "--team", "--opened-before", "--filter"} {
		cmd := bulkCommand(&cli.Options{})
		cmd.SetArgs([]string{"close", flag, ""})
		cmd.SetOut(io.Discard)
		cmd.SetErr(io.Discard)
		if err := cmd.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), flag+" is empty") {
			t.Errorf("%s: %v", flag, err)
		}
	}
}
