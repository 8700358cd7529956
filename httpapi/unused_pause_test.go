package httpapi

import (
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
)

func TestPauseWithoutOffersGetsAWarning(t *testing.T) {
	m := newFakeCluster(t)
	m.state.FeatureLevel = store.MaxFeatureLevel
	h := newHandler(t, m)
	for rotation, warns := range map[string]bool{`{"pause_after_missed":2}`: true, `{"pause_after_missed":2,"offer_seconds":30}`: false, `{}`: false} {
		if r := doRequest(h, "PUT", "/v1/teams/t", `{"name":"T","rotation":`+rotation+`}`); r.status >= 300 || strings.Contains(r.body, "pause_without_offers") != warns {
			t.Errorf("%s: %d %s", rotation, r.status, r.body)
		}
	}
}
