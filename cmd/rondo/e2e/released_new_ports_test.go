package e2e

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestMixedVersionClusterRestartsOnNewPorts restarts two current nodes and one of a release on new ports,
// all at once and with their data.
// Each node then leads in turn, and serves requests for the others.
func TestMixedVersionClusterRestartsOnNewPorts(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	r := released.Newest()
	binary := releasedBinary(t, r)
	acquireClusterSlot(t)
	before, after := newTestServers(t, 3), newTestServers(t, 3)
	before[2].useBinary(binary)
	after[2].useBinary(binary)
	startAll(t, before, 0, 1, 2)
	id := wantOneCluster(t, before)
	stopAll(t, before)
	for k, s := range after {
		if err := os.Rename(before[k].dataDir(), s.dataDir()); err != nil {
			t.Fatal(err)
		}
	}
	startAll(t, after, 2, 1, 0)
	eventually(t, "all are known where they are", func() error {
		got, err := after[2].getOnce("/v1/cluster/nodes")
		for _, s := range after {
			if want := fmt.Sprintf(`"cluster":%q`, s.clusterAddress); err == nil && !strings.Contains(string(got.raw), want) {
				err = fmt.Errorf("no %s in %s", want, got.raw)
			}
		}
		return err
	})
	for _, leader := range []int{2, 0, 1} {
		after[0].runClusterCommand(t, 0, "transfer", "--to", after[leader].id)
		for _, s := range after {
			agent := fmt.Sprintf("%s-%s", after[leader].id, s.id)
			s.requestWithRetry(t, "PUT", "/v1/agents/"+agent, `{"name":"A"}`).want(t, http.StatusCreated, fmt.Sprintf(`{"id":%q}`, agent))
		}
	}
	if again := after[0].clusterID(t); again != id {
		t.Errorf("the cluster is %s now, was %s", again, id)
	}
	stopAll(t, after)
}
