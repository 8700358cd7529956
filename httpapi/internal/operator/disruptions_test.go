package operator

import (
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestConnectorRejectionIsReportedUntilResolved(t *testing.T) {
	const nowMs = 2 * rejectionWarningMs
	v := store.NewState()
	v.NowMs = nowMs
	for stats, want := range map[store.ConnectorStats]string{
		{}: "",
		{RejectedMs: nowMs, Reason: "wrong_signature"}:                     "connector_rejecting",
		{RejectedMs: nowMs - 1, Reason: "wrong_signature", EventMs: nowMs}: "",
		{RejectedMs: 1, Reason: "wrong_signature"}:                         "",
		{RejectedMs: nowMs, Reason: "spam"}:                                "",
	} {
		got := ""
		for _, d := range classifyConnector(v, store.Connector{Stats: stats}) {
			got += d.Kind
		}
		if got != want {
			t.Errorf("%+v: got %q, want %q", stats, got, want)
		}
	}
}
