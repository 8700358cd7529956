package e2e

import (
	"net/http"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestSnapshotIsSentBetweenReleases has a node return after the others have purged their logs, so that only
// a snapshot can bring it up to date. It then leads, and serves what it has missed.
func TestSnapshotIsSentBetweenReleases(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	release := releasedBinary(t, released.Newest())
	for _, c := range []struct{ name, sender, receiver string }{
		{name: "to the release", receiver: release},
		{name: "from the release", sender: release},
	} {
		t.Run(c.name, func(t *testing.T) {
			acquireClusterSlot(t)
			all := newTestServers(t, 3)
			senders, receiver := all[:2], all[2]
			receiver.useBinary(c.receiver)
			for _, s := range senders {
				s.useBinary(c.sender)
			}
			startAll(t, all, 0, 1, 2)
			all[0].awaitMembers(t, len(all))
			receiver.stop(t)

			all[0].requestWithRetry(t, http.MethodPut, "/v1/contacts/kept", `{"name":"Kept"}`).want(t, http.StatusCreated, `{}`)
			all[0].requestWithRetry(t, http.MethodPut, "/v1/contacts/erased", `{"name":"zyxwvut"}`).want(t, http.StatusCreated, `{}`)
			all[0].requestWithRetry(t, http.MethodPost, "/v1/contacts/erased/erase", "").want(t, http.StatusOK, `{}`)
			all[0].requestWithRetry(t, http.MethodPost, "/v1/cluster/purge", "").want(t, http.StatusOK, `{}`)
			for _, s := range senders {
				s.awaitFilesContaining(t, "zyxwvut")
			}

			receiver.start(t)
			receiver.awaitReady(t)
			receiver.awaitMetricLine(t, "raft_rpc_install_snapshot_seconds_count 1")
			transferLeadership(t, all, 2)
			receiver.get(t, "/v1/contacts/kept").want(t, http.StatusOK, `{"name":"Kept"}`)
			receiver.writeContact(t, "later")
			stopAll(t, all)
		})
	}
}
