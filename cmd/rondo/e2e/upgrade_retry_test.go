package e2e

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/released"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestRetriesAcrossUpgrade checks that a retry is recognised after a node is upgraded, after a rollback, and after the
// upgrade is finished.
func TestRetriesAcrossUpgrade(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	release := released.Newest()
	u := &upgradeHarness{oldBinary: releasedBinary(t, release), servers: newTestServers(t, 1), webhookAddress: startWebhookSink(t)}
	u.steps = slices.DeleteFunc(readRequestScript(t, releasedFile(release, ".txt")), pausesOutgoingRequests)
	u.steps = append(u.steps, otherPutsWithDefaults...)
	runner := newScriptRunner(t, clientsOf(u.servers), 0, u.webhookAddress)
	restartWith := func(binary string) {
		u.stopNode(t, 0)
		u.servers[0].useBinary(binary)
		u.startNode(t, 0)
	}

	u.servers[0].useBinary(u.oldBinary)
	u.startNode(t, 0)
	byRelease := sendKeyedScript(t, runner, u.steps, ".lap0")

	restartWith("")
	wantRecognised(t, runner, byRelease, "before the upgrade is finished")
	byNewNode := sendKeyedScript(t, runner, u.steps, ".lap1")
	wantRecognised(t, runner, byNewNode, "on the same version")

	restartWith(u.oldBinary)
	wantRecognised(t, runner, byNewNode, "after a rollback")

	restartWith("")
	u.closeDowngradeWindow(t)
	wantRecognised(t, runner, slices.Concat(byRelease, byNewNode), "after the upgrade is finished")

	const inbox, key, actor = "/v1/inboxes/again.lap0", "Idempotency-Key: again.lap0", "Rondo-Actor: system:program"
	reused := u.servers[0].requestWithRetry(t, http.MethodPut, inbox, `{"name":"Another"}`, key, actor)
	reused.want(t, http.StatusUnprocessableEntity, `{"code":"idempotency_key_reused"}`)
	u.servers[0].get(t, inbox).want(t, http.StatusOK, `{"name":"Renamed"}`)
	u.stopNode(t, 0)
}

// otherPutsWithDefaults are the cases that the release's script lacks: a precondition, an existing resource, a later
// change of a field that a PUT keeps, and a secret header.
var otherPutsWithDefaults = requestScript{
	{actor: "system:program", method: http.MethodPut, path: "/v1/inboxes/again~", body: `{"name":"Again"}`, match: "0"},
	{actor: "system:program", method: http.MethodPut, path: "/v1/inboxes/again~", body: `{"name":"Renamed"}`, key: "again~"},
	{actor: "system:program", method: http.MethodPut, path: "/v1/contacts/again~", body: `{"name":"Again"}`},
	{actor: "system:program", method: http.MethodPatch, path: "/v1/contacts/again~", body: `{"blocked":true}`},
	{
		actor: "system:program", method: http.MethodPut, path: "/v1/webhooks/again~",
		body: `{"name":"Again","url":"<hook>","off":true,"header_name":"X-Token","header_value":"a long secret value"}`,
	},
}

// A sentWrite is a step with all that a retry needs.
type sentWrite struct {
	step   scriptStep
	suffix string
	words  map[string]string
	status int
}

// keylessPaths take no idempotency key, because the id in the body identifies the request.
var keylessPaths = regexp.MustCompile(`/(messages|forms|deliveries)\b`)

// sendKeyedScript runs a script with an idempotency key for each write, and returns the writes that succeeded.
func sendKeyedScript(t *testing.T, runner *scriptRunner, steps requestScript, suffix string) (writes []sentWrite) {
	t.Helper()
	words := map[string]string{}
	for i, step := range steps {
		isWrite := step.method != http.MethodGet
		if isWrite && step.key == "" && !keylessPaths.MatchString(step.path) {
			step.key = fmt.Sprintf("step%d~", i)
		}
		got, err := runner.sendStep(t.Context(), step, suffix, words)
		if err != nil {
			t.Fatalf("%s: %v", step.line, err)
		}
		succeeded := got.status < http.StatusMultipleChoices
		if !succeeded && step.status < http.StatusMultipleChoices {
			t.Fatalf("%s %s: %d: %v", step.method, step.path, got.status, got.body)
		}
		if isWrite && succeeded {
			writes = append(writes, sentWrite{step, suffix, maps.Clone(words), got.status})
		}
		if err := step.capture(got, words); err != nil {
			t.Fatal(err)
		}
	}
	return writes
}

// unreplayedPaths only read, or can be repeated without effect. A batch reports a replay in each of its lines.
var unreplayedPaths = regexp.MustCompile(`/(preview|test|lint|try|heartbeats?|secrets-key|checkpoints|batch)$`)

func storesOutcome(step scriptStep) bool {
	isDryRun := strings.Contains(step.body, `"dry_run":true`)
	return step.key != "" && !isDryRun && !unreplayedPaths.MatchString(step.path)
}

// wantRecognised retries each write. It must have its first status, and be replayed if its outcome is stored.
func wantRecognised(t *testing.T, runner *scriptRunner, writes []sentWrite, when string) {
	t.Helper()
	for _, write := range writes {
		got, err := runner.sendStep(t.Context(), write.step, write.suffix, write.words)
		if err != nil {
			t.Fatalf("%s: %v", write.step.line, err)
		}
		isAppliedAgain := storesOutcome(write.step) && !got.replayed
		if got.status != write.status || isAppliedAgain {
			t.Errorf("%s, the retry of %s %s in %s: got %d (replayed: %t), want a replay of %d: %v",
				when, write.step.method, write.step.path, write.suffix, got.status, got.replayed, write.status, got.body)
		}
	}
}
