package backup

import (
	"io/fs"
	"strings"
	"testing"
)

func TestMissingFolderSaysWhatToDo(t *testing.T) {
	var place folder
	const want = "create the directory and make it writable for the rondo user, or correct backup.to"
	if err := place.explain(fs.ErrNotExist); !strings.HasSuffix(err.Error(), want) {
		t.Errorf("got %q, want %q", err, want)
	}
}
