package recovery

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
)

func TestOnlyTheOldClusterHasOutlastedAFailover(t *testing.T) {
	for name, c := range map[string]struct {
		replacement wire.Replacement
		want        bool
	}{
		"the old cluster":              {wire.Replacement{IsCounted: true}, true},
		"a successor":                  {wire.Replacement{IsCounted: true, Descent: wire.Descent{Branch: "new"}}, false},
		"an older release's successor": {wire.Replacement{}, false},
	} {
		dir := t.TempDir()
		if err := os.MkdirAll(filepath.Join(dir, "groups", "0"), 0o700); err != nil {
			t.Fatal(err)
		}
		lineage := recovery.Lineage{Replacements: []wire.Replacement{c.replacement}}
		if err := storage.SetLineageOf(dir, lineage.Encode()); err != nil {
			t.Fatal(err)
		}
		if got := hasOutlastedFailover(dir); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
