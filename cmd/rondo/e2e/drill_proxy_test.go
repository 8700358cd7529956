package e2e

import (
	"cmp"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// A proxyCase is a drill through a faultyProxy in front of a healthy node.
type proxyCase struct {
	name          string
	fault         proxyFault
	member        bool  // the node advertises the proxy's address
	faults        int64 // opportunities for the fault before the drill ends; by default, defaultProxyFaults
	verdict, says string
}

const (
	defaultProxyFaults = 8
	minProxyOperations = 150
)

var quickProxyCases = []proxyCase{
	{name: "drops an open", verdict: "fail", says: "lost writes",
		fault: proxyFault{operation: onFirst(`/conversations$`, inventConversation)}},
	{name: "drops a close", verdict: "fail", says: "lost writes",
		fault: proxyFault{operation: onFirst(`/close`, acknowledgeUnchanged)}},
	{name: "drops a presence change", verdict: "fail", says: "lost writes", faults: 1,
		fault: proxyFault{operation: onFirst(`/presence`, acknowledgeUnchanged)}},
	{name: "drops every assignment", verdict: "fail", says: "lost writes",
		fault: proxyFault{operation: onEvery(`/assignee`, acknowledgeUnchanged)}},
	{name: "drops every requeue", verdict: "fail", says: "lost writes",
		fault: proxyFault{operation: onEvery(`/requeue`, acknowledgeUnchanged)}},
	{name: "assigns to another agent", verdict: "fail", says: "wrong responses",
		fault: proxyFault{operation: onEvery(`/assignee`, swapRequestedAgents)}},
	{name: "swaps assignees in all responses", verdict: "fail", says: "wrong responses",
		fault: proxyFault{operation: onEvery(`.`, swapReturnedAgents)}},
	{name: "swaps assignees in responses to writes", verdict: "fail", says: "wrong responses",
		fault: proxyFault{operation: onEvery(`^P`, swapReturnedAgents)}},
	{name: "invents revisions", verdict: "fail", says: "wrong responses",
		fault: proxyFault{operation: onEvery(`^GET`, inventRevision)}},
	{name: "repeats writes without their keys", verdict: "fail", says: "repeated writes",
		fault: proxyFault{operation: onEveryNth(`/close`, 4, repeatWithoutKey)}},
	{name: "strips every key", verdict: "fail", says: "repeated writes",
		fault: proxyFault{operation: stripKey}},
	{name: "serves old reads", verdict: "fail", says: "stale reads",
		fault: proxyFault{operation: serveOldReads(false)}},
	{name: "serves old reads with a current index", verdict: "fail", says: "stale reads",
		fault: proxyFault{operation: serveOldReads(true)}},
	{name: "answers an applied write with 409", verdict: "fail", says: "repeated writes",
		fault: proxyFault{operation: onFirst(`/conversations$`, forwardThen(respondWithProblem(409, "conflict", "")))}},
	{name: "rejects applied writes at a member's address", verdict: "fail", says: "wrong responses", member: true,
		fault: proxyFault{operation: onEveryNth(`^P`, 5, forwardThen(respondWithProblem(503, "no_leader", "rejected")))}},
	{name: "rejects applied writes as a retrying proxy can", verdict: "pass",
		fault: proxyFault{operation: onEveryNth(`^P`, 5, forwardThen(respondWithProblem(503, "no_leader", "rejected")))}},
	{name: "drops every patch", verdict: "fail", says: "overwritten patches",
		fault: proxyFault{other: onEvery(`^PATCH .*-patched$`, acknowledgePatch)}},
	{name: "shortens snoozes", verdict: "fail", says: "wrong responses", faults: 3,
		fault: proxyFault{operation: onEvery(`/snooze$`, shortenSnooze)}},
	{name: "drops an event", verdict: "fail", says: "broken event streams", faults: 1,
		fault: proxyFault{stream: replaceNthEvent(10, func(string) string { return "" })}},
	{name: "repeats an event", verdict: "fail", says: "broken event streams", faults: 1,
		fault: proxyFault{stream: replaceNthEvent(10, func(event string) string { return event + event })}},
	{name: "reverses the events", verdict: "fail", says: "events out of order, broken event streams",
		fault: proxyFault{stream: reverseEvents}},
	{name: "breaks a stream", verdict: "pass", faults: brokenStreams,
		fault: proxyFault{stream: breakFirstStreams}},
	{name: "swallows a webhook", verdict: "fail", says: "missed or wrong webhooks",
		fault: proxyFault{webhook: onFirst(`.`, respondWithPage(200))}},
	{name: "swallows all webhooks", verdict: "fail", says: "missed or wrong webhooks",
		fault: proxyFault{webhook: onEvery(`.`, respondWithPage(200))}},
	{name: "retries writes with their keys", verdict: "pass",
		fault: proxyFault{operation: onEveryNth(`^P`, 5, forwardThen(forwardRequest))}},
	{name: "returns 502 before forwarding", verdict: "pass",
		fault: proxyFault{operation: onEveryNth(`.`, 10, respondWithPage(502))}},
	{name: "returns 502 after forwarding", verdict: "pass",
		fault: proxyFault{operation: onEveryNth(`.`, 10, forwardThen(respondWithPage(502)))}},
	{name: "closes the connection", verdict: "pass",
		fault: proxyFault{operation: onEveryNth(`.`, 10, forwardThen(closeConnection))}},
	{name: "strips response headers", verdict: "inconclusive", says: "lacked the header Rondo-Index",
		fault: proxyFault{operation: onEvery(`.`, stripResponseHeaders), other: stripResponseHeaders}},
	{name: "strips the actor", verdict: "inconclusive", says: "without the header Rondo-Actor",
		fault: proxyFault{operation: onEvery(`.`, stripActor), other: stripActor}},
	{name: "rejects the token", verdict: "inconclusive", says: "token was rejected",
		fault: proxyFault{operation: onEvery(`.`, denyAfterAWhile), other: denyAfterAWhile}},
}

// slowProxyCases outlast a timeout, or repeat a unit test from end to end.
var slowProxyCases = []proxyCase{
	{name: "answers new conversations with 500", verdict: "fail", says: "rejected new conversations", faults: 700,
		fault: proxyFault{operation: onEvery(`/conversations$`, respondWithProblem(500, "internal", ""))}},
	{name: "answers new conversations with 409", verdict: "fail", says: "rejected new conversations", faults: 700,
		fault: proxyFault{operation: onEvery(`/conversations$`, respondWithProblem(409, "conflict", ""))}},
	{name: "answers reads with 500", verdict: "fail", says: "rejected reads", faults: 400,
		fault: proxyFault{operation: onEvery(`^GET`, respondWithProblem(500, "internal", ""))}},
	{name: "answers intake with a plain 403", verdict: "fail", says: "new conversations for", faults: 700,
		fault: proxyFault{operation: onEvery(`/(conversations|messages)$`, respondWithPage(403))}},
	{name: "returns another contact", verdict: "fail", says: "wrong responses",
		fault: proxyFault{operation: onEvery(`/(conversations|messages)$`, replaceContact)}},
	{name: "rejects intake at a limit", verdict: "inconclusive", says: "429 too_many_keys",
		fault: proxyFault{operation: onEvery(`/(conversations|messages)$`, respondWithProblem(429, "too_many_keys", "rejected"))}},
	{name: "returns 504 and forwards later", verdict: "pass", faults: 400,
		fault: proxyFault{operation: onEveryNth(`^P`, 10, forwardLater)}},
	{name: "fails every tenth webhook", verdict: "pass",
		fault: proxyFault{webhook: onEveryNth(`.`, 10, respondWithPage(502))}},
	{name: "buffers the streams", verdict: "inconclusive", says: "response buffering",
		fault: proxyFault{stream: bufferStream}},
}

func TestDrillJudgesFaultyProxy(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	runProxyCases(t, quickProxyCases)
}

func TestDrillJudgesLastingProxyFaults(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	runProxyCases(t, slowProxyCases)
}

func runProxyCases(t *testing.T, cases []proxyCase) {
	shared := newSingleNodeServer(t, "n1")
	shared.start(t)
	shared.awaitReady(t)
	runWaitingCases(cases, 8, func(c proxyCase) {
		t.Run(c.name, func(t *testing.T) { c.runDrill(t, shared) })
	})
}

func (c proxyCase) runDrill(t *testing.T, shared *testServer) {
	s := shared
	if c.member || c.fault.webhook != nil { // the node's settings must name the proxy
		s = newSingleNodeServer(t, "n1")
	}
	receiver := portAt(allocatePortRange(t), 0, 0)
	p := &faultyProxy{proxyFault: c.fault, node: s.url, receiver: "http://" + receiver}
	proxy := httptest.NewServer(p)
	t.Cleanup(proxy.Close)
	address := proxy.Listener.Addr().String()
	if c.member {
		s.env = []string{"RONDO_HTTP_ADVERTISE=" + address}
	}
	if s != shared {
		s.start(t, "--webhook-hosts", address)
		s.awaitReady(t)
	}
	flags := []string{"--server", proxy.URL, "--rate", "100"}
	if c.fault.webhook != nil {
		flags = append(flags, "--receiver", receiver)
	}
	d := startDrill(t, nil, flags...)
	eventually(t, "the proxy misbehaves", func() error {
		if p.operations.Load() < minProxyOperations || p.faults.Load() < cmp.Or(c.faults, defaultProxyFaults) {
			return errorText(d.stderr.String())
		}
		return nil
	})
	wantContains(t, strings.Join(d.finish(t, c.verdict).Summary, " "), c.says)
}
