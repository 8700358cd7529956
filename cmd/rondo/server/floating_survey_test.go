package server

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
	"github.com/rondohq/rondo/fsm/store"
)

// A modelSubnet runs the surveys of three ready nodes, and moves the address as keepalived does.
type modelSubnet struct {
	now       time.Time
	surveyors [3]floatingSurveyor
	holder    int // -1: none
	moves     int

	closed, blind, stopped, silent []int // the port is closed; its own requests fail; the node is down; so is its network
	getsForms                      bool
	lastStored                     [3]time.Time
}

func (m *modelSubnet) stateOf(i int) *floatingState {
	if slices.Contains(m.stopped, i) || slices.Contains(m.silent, i) {
		return nil
	}
	survey := m.surveyors[i].survey
	return &floatingState{
		Node: store.NodeID(fmt.Sprint("n", i)), Address: "floating", IsHeld: m.holder == i, Endpoint: fmt.Sprintf("n%d:443", i),
		CanHold: survey.isReachable, Reaches: survey.reaches,
	}
}

func (m *modelSubnet) probe(from int, endpoint string) probeResult {
	to := int(endpoint[1] - '0')
	if endpoint == "floating:443" {
		to = m.holder
	}
	switch {
	case to < 0 || slices.Contains(m.closed, to) || slices.Contains(m.silent, to) || slices.Contains(m.blind, from):
		return probeIgnored
	case slices.Contains(m.stopped, to):
		return probeFailed
	}
	return probeSucceeded
}

func (m *modelSubnet) run(period time.Duration) {
	for end := m.now.Add(period); m.now.Before(end); m.now = m.now.Add(floatingSurveyInterval) {
		if m.getsForms {
			m.lastStored[m.holder] = m.now
		}
		var fitness [3]keepalived.Fitness
		for i := range m.surveyors {
			if m.stateOf(i) == nil {
				continue
			}
			seen := floatingObservation{at: m.now, own: *m.stateOf(i), results: map[string]probeResult{}, lastStored: m.lastStored[i]}
			seen.peers = []*floatingState{m.stateOf((i + 1) % 3), m.stateOf((i + 2) % 3)}
			for _, endpoint := range m.surveyors[i].listEndpoints(seen.own, seen.peers) {
				seen.results[endpoint] = m.probe(i, endpoint)
			}
			fitness[i] = m.surveyors[i].judge(seen).limitFitness(keepalived.Fit, m.lastStored[i], m.now)
		}
		if best := slices.Max(fitness[:]); m.holder >= 0 && fitness[m.holder] < best {
			m.holder = slices.Index(fitness[:], best)
			m.moves++
		}
	}
}

func TestFloatingSurveys(t *testing.T) {
	for name, test := range map[string]struct {
		begin                    func(*modelSubnet)
		holder, moves, tolerance int
		fault                    string // on n1
	}{
		"no fault":                   {func(*modelSubnet) {}, 0, 0, 2, ""},
		"one closed standby":         {func(m *modelSubnet) { m.closed = []int{1} }, 0, 0, 1, "n1:443 gives the other nodes no HTTPS"},
		"two closed standbys":        {func(m *modelSubnet) { m.closed = []int{1, 2} }, 0, 0, 0, "gives the other nodes no HTTPS"},
		"a closed holder":            {func(m *modelSubnet) { m.closed = []int{0} }, 1, 1, 1, ""},
		"a closed holder with forms": {func(m *modelSubnet) { m.closed, m.getsForms = []int{0}, true }, 0, 0, 0, "although n0 holds it"},
		"all closed":                 {func(m *modelSubnet) { m.closed = []int{0, 1, 2} }, 0, 0, 0, "no HTTPS response"},
		"one node's requests fail":   {func(m *modelSubnet) { m.blind = []int{1} }, 0, 0, 2, ""},
		"no holder":                  {func(m *modelSubnet) { m.holder = -1 }, -1, 0, 0, "no running node holds it"},
		"a stopped standby":          {func(m *modelSubnet) { m.stopped = []int{2} }, 0, 0, 1, ""},
		"a cut-off standby":          {func(m *modelSubnet) { m.silent = []int{2} }, 1, 1, 1, ""},
		"a dead standby, with forms": {func(m *modelSubnet) { m.silent, m.getsForms = []int{2}, true }, 0, 0, 1, ""},
		"a dead holder":              {func(m *modelSubnet) { m.silent = []int{0} }, 1, 1, 1, ""},
	} {
		m := &modelSubnet{now: time.Unix(1e9, 0)}
		m.run(time.Minute)
		test.begin(m)
		m.run(30 * time.Second)
		survey := m.surveyors[1].survey
		got, want := fmt.Sprint(m.holder, m.moves, survey.tolerance), fmt.Sprint(test.holder, test.moves, test.tolerance)
		if got != want {
			t.Errorf("%s: holder, moves and tolerance are %s, want %s", name, got, want)
		}
		if !strings.Contains(survey.fault, test.fault) || test.fault == "" && survey.fault != "" {
			t.Errorf("%s: got the fault %q, want %q", name, survey.fault, test.fault)
		}
	}
}

func TestOneFailedProbeChangesNothing(t *testing.T) {
	m := &modelSubnet{now: time.Unix(1e9, 0)}
	m.run(time.Minute)
	m.closed = []int{0}
	m.run(floatingSurveyInterval)
	m.closed = nil
	m.run(time.Minute)
	if m.moves != 0 {
		t.Errorf("the address moved %d times, want never", m.moves)
	}
}

func TestRareFormsKeepTheAddressOnAHolderThatPeersCannotReach(t *testing.T) {
	m := &modelSubnet{now: time.Unix(1e9, 0), closed: []int{0}, getsForms: true}
	m.run(time.Minute)
	m.getsForms = false
	m.run(provenPeriod - time.Minute)
	kept := m.holder
	m.run(2 * time.Minute)
	if kept != 0 || m.holder != 1 {
		t.Errorf("the holders are n%d and then n%d, want n0 and n1", kept, m.holder)
	}
}

func TestFormsThatBypassTheFloatingAddress(t *testing.T) {
	own, floating := net.ParseIP("10.0.0.1"), net.ParseIP("10.0.0.9")
	for name, test := range map[string]struct {
		local net.IP
		hours []int // of the forms, and last of the check
		want  string
	}{
		"for a day":               {own, []int{0, 12, 24, 25}, "10.0.0.1"},
		"over a weekend":          {own, []int{0, 1, 65, 65}, "10.0.0.1"},
		"while a record expires":  {own, []int{0, 1, 2, 23, 30}, ""},
		"two tests":               {own, []int{0, 30, 30}, ""},
		"tests weeks apart":       {own, []int{0, 1, 300, 301, 301}, ""},
		"a day after the repair":  {own, []int{0, 12, 24, 49}, ""},
		"at the floating address": {floating, []int{0, 12, 24, 25}, ""},
	} {
		var log deliveryLog
		var now time.Time
		for i, hour := range test.hours {
			now = time.Unix(1e9, 0).Add(time.Duration(hour) * time.Hour)
			if i < len(test.hours)-1 {
				log.record(test.local, floating, now)
			}
		}
		if got := log.findBypass(now); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestProbeNeedsThisClustersHTTPSResponse(t *testing.T) {
	asCluster := func(id string) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set(cli.FingerprintHeader, cli.FingerprintCluster(id))
		})
	}
	for name, test := range map[string]struct {
		server *httptest.Server
		want   probeResult
	}{
		"this cluster":    {httptest.NewTLSServer(asCluster("ours")), probeSucceeded},
		"another cluster": {httptest.NewTLSServer(asCluster("theirs")), probeFailed},
		"plain HTTP":      {httptest.NewServer(asCluster("ours")), probeFailed},
		"no response":     {httptest.NewUnstartedServer(nil), probeFailed}, // the kernel accepts, as for a frozen node
	} {
		probe := publicProbe{host: "rondo.test", clusterID: "ours"}
		if got := probe.request(t.Context(), test.server.Listener.Addr().String()); got != test.want {
			t.Errorf("%s: got %d, want %d", name, got, test.want)
		}
		test.server.Close()
	}
}

func TestUnreachableHolderIsNotSaidToBeAvoided(t *testing.T) {
	m := &modelSubnet{now: time.Unix(1e9, 0), closed: []int{0, 1, 2}}
	m.run(time.Minute)
	if got, want := m.surveyors[m.holder].survey.fault, "although this node holds the floating address"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestSurveyNamesPeersOfAnEarlierRelease(t *testing.T) {
	var surveyor floatingSurveyor
	survey := surveyor.judge(floatingObservation{
		own:   floatingState{Node: "n1", Address: "floating", Endpoint: "n1:443", IsHeld: true},
		peers: []*floatingState{{Node: "n2", Address: "floating"}, {Node: "n3", Address: "floating", Endpoint: "n3:443"}},
	})
	want := []string{"The public URL's failover to n2 cannot be checked until you upgrade that node."}
	if !slices.Equal(survey.notices, want) {
		t.Errorf("got %q, want %q", survey.notices, want)
	}
}
