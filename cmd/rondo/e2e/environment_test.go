package e2e

import (
	"archive/zip"
	"crypto/sha256"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestStateIsIndependentOfEnvironment runs three nodes with different time zones, languages and zone files
// (in one, Berlin has Tokyo's rules). Their states must be identical, byte for byte, whichever node
// received a schedule, and again after each restarts from its disk in another node's environment.
func TestStateIsIndependentOfEnvironment(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	acquireClusterSlot(t)
	problems, none := writeAlteredZoneFiles(t, "Asia/Tokyo"), filepath.Join(t.TempDir(), "none")
	environments := [][]string{
		{"TZ=Pacific/Kiritimati", "LANG=tr_TR.UTF-8", "LC_ALL=tr_TR.UTF-8", "ZONEINFO=" + problems},
		{"TZ=America/St_Johns", "LANG=C", "LC_ALL=C", "ZONEINFO=" + none},
		{"TZ=Europe/Berlin", "LANG=de_DE.ISO-8859-1", "LC_ALL=de_DE.ISO-8859-1"},
	}
	all := newTestServers(t, len(environments))
	for k, s := range all {
		s.env = environments[k]
	}
	startAll(t, all, 0, 1, 2)
	all[0].requestWithRetry(t, "PUT", "/v1/agents/ann", `{"name":"Ilgın Öz"}`).want(t, http.StatusCreated, `{"id":"ann"}`)
	year := time.Now().Year() + 1 // a schedule does not cover the past
	for k, s := range all {
		body := `{"name":"Office","zone":"Europe/Berlin","weekly":[{"days":["sun"],"from":"01:30","to":"02:30"},{"days":["mon"],"from":"09:00","to":"17:30"}],
			"exceptions":[{"date":"` + fmt.Sprint(year) + `-12-24","closed":true}],
			"shifts":[{"name":"night","days":["sat"],"from":"22:00","to":"02:30","agents":[{"agent":"ann"}]}]}`
		s.requestWithRetry(t, "PUT", fmt.Sprintf("/v1/schedules/s%d", k), body).want(t, http.StatusCreated, `{"zone":"Europe/Berlin"}`)
	}
	// Ask each node about the schedule that each received, on both days of the year when clocks change.
	spring := lastSunday(year, time.March).Format(time.DateOnly)
	autumn := lastSunday(year, time.October).Format(time.DateOnly)
	autumnEve := lastSunday(year, time.October).AddDate(0, 0, -1).Format(time.DateOnly)
	for _, at := range []struct{ moment, next string }{
		{spring + "T00:00:00Z", spring + "T00:30:00.000Z"}, {spring + "T00:45:00Z", spring + "T01:00:00.000Z"},
		{autumnEve + "T23:00:00Z", autumnEve + "T23:30:00.000Z"}, {autumnEve + "T23:45:00Z", autumn + "T00:30:00.000Z"},
	} {
		for _, s := range all {
			for k := range all {
				s.get(t, fmt.Sprintf("/v1/schedules/s%d/state?at=%s", k, at.moment)).want(t, http.StatusOK, `{"next_change":"`+at.next+`"}`)
			}
		}
	}
	wantIdenticalStates(t, all)

	stopAll(t, all)
	for k, s := range all {
		s.env = environments[(k+1)%len(environments)]
	}
	startAll(t, all, 2, 1, 0)
	all[1].requestWithRetry(t, "PUT", "/v1/schedules/later", `{"name":"Later","zone":"Australia/Lord_Howe","weekly":[{"days":["mon","tue"],"from":"09:00","to":"17:30"}]}`).want(t, http.StatusCreated, `{"id":"later"}`)
	wantIdenticalStates(t, all)
	stopAll(t, all)
}

func lastSunday(year int, month time.Month) time.Time {
	lastDay := time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC)
	return lastDay.AddDate(0, 0, -int(lastDay.Weekday()))
}

// wantIdenticalStates waits until all nodes have the same index, and compares their snapshots byte for
// byte. The index does not advance while the cluster gets no requests.
func wantIdenticalStates(t *testing.T, all []*testServer) {
	t.Helper()
	eventually(t, "all nodes have the same index", func() error {
		var sums, indexes []string
		for _, s := range all {
			file := filepath.Join(t.TempDir(), s.id+".snapshot")
			mustRunRondo(t, "snapshot", "save", file, "--stale", "--server", s.url)
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			described, err := decodeJSON([]byte(mustRunRondo(t, "snapshot", "inspect", file, "-o", "json")))
			if err != nil {
				t.Fatal(err)
			}
			index, ok := lookupJSONPath(described, "index")
			if !ok {
				t.Fatalf("a snapshot has no index: %v", described)
			}
			indexes, sums = append(indexes, fmt.Sprint(index)), append(sums, fmt.Sprintf("%x", sha256.Sum256(data)))
		}
		for i := range all {
			switch {
			case indexes[i] != indexes[0]:
				return fmt.Errorf("they are at %v", indexes)
			case sums[i] != sums[0]:
				t.Fatalf("%s and %s differ at index %s", all[0].id, all[i].id, indexes[0])
			}
		}
		return nil
	})
}

// writeAlteredZoneFiles writes zone files in which Europe/Berlin has another zone's rules.
func writeAlteredZoneFiles(t *testing.T, other string) (dir string) {
	t.Helper()
	files, err := zip.OpenReader(filepath.Join("..", "..", "..", "fsm", "input", "hours", "zoneinfo.zip"))
	if err != nil {
		t.Fatal(err)
	}
	defer files.Close()
	f, err := files.Open(other)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(f)
	dir = t.TempDir()
	if err == nil {
		err = os.MkdirAll(filepath.Join(dir, "Europe"), 0o700)
	}
	if err == nil {
		err = os.WriteFile(filepath.Join(dir, "Europe", "Berlin"), data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
