package backup

import (
	"io/fs"
	"strings"
	"testing"
)

func TestMissingFolderSaysWhatToDo(t *testing.T) {
	var destination directoryStore
	const want = "create the directory and make it writable for the rondo user, or correct backup.to"
	if err := destination.explainError(fs.ErrNotExist); !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %q, want %q", err, want)
	}
}
