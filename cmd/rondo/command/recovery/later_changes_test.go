package recovery

import (
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster/backup"
	"github.com/rondohq/rondo/cmd/rondo/internal/removal"
	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
)

func TestListOfAStagingCopyHidesNoWarning(t *testing.T) {
	s := store.NewState()
	s.ClusterID = "production"
	for origin, wantsWarnings := range map[backup.Origin]bool{{Cluster: "production"}: false, {Cluster: "copy", Staging: true}: true} {
		list := removal.List{UpToDate: time.Now(), Writers: []backup.ListWriter{{Origin: origin}}}
		var out strings.Builder
		report := reportWriter{out: &out}
		report.printRemovals(findLaterChanges(s, []destinationContent{{removals: list}}), fsm.RestoreSummary{}, "the backup")
		for _, warning := range []string{"name no agents", "up to an unknown time"} {
			if got := strings.Contains(out.String(), warning); got != wantsWarnings {
				t.Errorf("the report on a list of %s has %q: %t, want %t\n%s", origin.Cluster, warning, got, wantsWarnings, out.String())
			}
		}
	}
}
