package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/jackc/pgx/v5"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestEventsCopy checks that copies in PostgreSQL and in files have every event once and unchanged, even
// though copiers die mid-batch, two write at once, the database crashes and the leader is killed.
func TestEventsCopy(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	d := startPostgres(t)
	c := startDevCluster(t)
	files := filepath.Join(t.TempDir(), "events")
	copyTo := func(to string) *process {
		return startProcess(t, "rondo events copy", d.env, rondoBinary, "events", "copy", "--to", to, "--server", c.nodeAt(0).url, "--server", c.nodeAt(1).url, "--server", c.nodeAt(2).url)
	}
	first, lines := copyTo(d.url()), copyTo(files)
	w := startLoadWriter(t, c.nodes, "x.", writerPause)
	first.stderr.awaitMatch(t, first, "copying events after 0")
	w.awaitMoreAcks(t, acksBetween)

	killCopierMidBatch(t, d, first)
	killCopierMidLine(t, files, lines)
	copiers := []*process{copyTo(d.url()), copyTo(d.url()), copyTo(files)}
	w.awaitMoreAcks(t, acksBetween)
	d.crash(t)
	w.awaitMoreAcks(t, acksBetween)
	d.start(t)
	t.Logf("killed the leader, %s", c.killLeader(t))
	w.awaitMoreAcks(t, acksBetween)
	w.finish(t)
	c.nodeAt(0).requestWithRetry(t, "PUT", "/v1/agents/the-end", `{"name":"End"}`).want(t, 201, `{}`)

	reported := startProcess(t, "rondo events", nil, rondoBinary, "events", "-o", "json", "--after", "0", "--server", c.nodeAt(0).url)
	reported.stdout.awaitMatch(t, reported, `"subject":"agents/the-end"`)
	want := parseEventsToEndMarker(t, reported.stdout.String())
	conn := d.connect(t)
	for where, read := range map[string]func() []map[string]any{
		"the table": func() []map[string]any { return readEventsFromDatabase(t, conn) },
		"the files": func() []map[string]any { return readEventsFromFiles(t, files) },
	} {
		var got []map[string]any
		eventually(t, where+" has the last event", func() error {
			if got = read(); len(got) == 0 || got[len(got)-1]["subject"] != "agents/the-end" {
				return errors.New("not yet")
			}
			return nil
		})
		for _, event := range got {
			data, _ := event["data"].(map[string]any)
			if data["proof"] == nil {
				t.Errorf("in %s, event %s is unsigned", where, event["id"])
			}
			delete(data, "proof")
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s holds %d events, want the %d that were told (-want +got):\n%.3000s", where, len(got), len(want), diff)
		}
	}
	wantSignedExport(t, c.nodeAt(0).url, files)
	runDocumentedQueries(t, conn)
	wantGapRecorded(t, d, conn)
	for _, p := range append(copiers, first) {
		if strings.Contains(p.stderr.String(), databasePassword) {
			t.Errorf("a copier tells the password:\n%s", p.stderr)
		}
	}
	for _, p := range copiers {
		p.signal(t, syscall.SIGTERM)
		if code := p.wait(t, timeout); code != 0 {
			t.Errorf("a copier that is stopped ends with %d:\n%s", code, p.stderr)
		}
	}
	t.Logf("%d events", len(want))
}

// wantSignedExport checks that an export verifies although it was read from several nodes, across a failover.
func wantSignedExport(t *testing.T, server, files string) {
	t.Helper()
	dir := t.TempDir()
	key, checkpoint := filepath.Join(dir, "rondo.pub"), filepath.Join(dir, "today.checkpoint")
	for path, args := range map[string][]string{key: {"checkpoint", "key"}, checkpoint: {"checkpoint"}} {
		out, err := exec.Command(rondoBinary, append(args, "--server", server)...).Output()
		if err := errors.Join(err, os.WriteFile(path, out, 0o600)); err != nil {
			t.Fatalf("rondo %v: %v", args, err)
		}
	}
	mustRunRondo(t, "events", "copy", "--to", filepath.Join(dir, "once"), "--once", "--server", server)
	for _, export := range []string{filepath.Join(dir, "once"), files} {
		eventually(t, export+" matches the checkpoint", func() error {
			out, _ := exec.Command(rondoBinary, "verify", export, "--public-key", key, "--checkpoint", checkpoint).CombinedOutput()
			if !bytes.Contains(out, []byte("Signature: valid")) {
				return errors.New(string(out))
			}
			return nil
		})
	}
}

// wantGapRecorded checks that a row records events that the cluster deleted before they were copied. The
// node is a fake, because a real one retains events for longer than a test runs.
func wantGapRecorded(t *testing.T, d *postgresServer, conn *pgx.Conn) {
	t.Helper()
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Last-Event-ID") != "0" && r.URL.Query().Get("after") != "0" {
			<-r.Context().Done()
			return
		}
		fmt.Fprint(w, "id: 8.0\nevent: reset\ndata: {\"reason\":\"too_old\",\"after\":\"0\",\"detail\":\"gone\"}\n\n"+
			"id: 9.0\nevent: x\ndata: {\"id\":\"9.0\",\"source\":\"/clusters/a\",\"type\":\"x\",\"time\":\"2026-12-24T08:00:00Z\"}\n\n")
	}))
	defer node.Close()
	copier := startProcess(t, "rondo events copy", d.env, rondoBinary, "events", "copy", "--to", d.url(), "--table", "gaps", "--server", node.URL)
	eventually(t, "the gap is in the table", func() error {
		var rows string
		err := conn.QueryRow(t.Context(), `SELECT coalesce(string_agg(id || ' ' || type || ' ' || extract(day FROM time AT TIME ZONE 'UTC'), ', ' ORDER BY position), '') FROM gaps`).Scan(&rows)
		if want := "8.0 reset 24, 9.0 x 24"; err == nil && rows != want {
			err = fmt.Errorf("it holds %q, want %q", rows, want)
		}
		return err
	})
	copier.signal(t, syscall.SIGTERM)
	copier.wait(t, timeout)
	if !strings.Contains(copier.stderr.String(), "events after 0 are permanently missing: gone") {
		t.Errorf("the copier says\n%s", copier.stderr)
	}
}

// runDocumentedQueries checks that the queries in events.md return results.
func runDocumentedQueries(t *testing.T, c *pgx.Conn) {
	t.Helper()
	page, err := os.ReadFile("../../../httpapi/manual/events.md")
	if err != nil {
		t.Fatal(err)
	}
	questions := regexp.MustCompile("(?s)```sql\n(SELECT.*?)```").FindAllStringSubmatch(string(page), -1)
	for _, question := range questions {
		rows, err := c.Query(t.Context(), question[1])
		if err != nil {
			t.Fatal(err)
		}
		responses, err := pgx.CollectRows(rows, pgx.RowToMap)
		if err != nil || len(responses) == 0 {
			t.Errorf("%d answers (%v) to\n%s", len(responses), err, question[1])
		}
		t.Logf("%v", responses[:min(len(responses), 3)])
	}
	if len(questions) == 0 {
		t.Error("events.md has no SQL example")
	}
}

// killCopierMidBatch blocks a copier inside its transaction, and kills it there.
func killCopierMidBatch(t *testing.T, d *postgresServer, p *process) {
	t.Helper()
	conn, other := d.connect(t), d.connect(t)
	block, err := conn.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := block.Exec(t.Context(), "LOCK TABLE rondo_events IN SHARE MODE"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the copier is in the middle of a batch", func() error {
		var waiting int
		err := other.QueryRow(t.Context(), "SELECT count(*) FROM pg_stat_activity WHERE application_name = 'rondo events copy' AND wait_event_type = 'Lock'").Scan(&waiting)
		if err == nil && waiting == 0 {
			err = errors.New("nobody waits for the table")
		}
		return err
	})
	p.signal(t, syscall.SIGKILL)
	p.wait(t, timeout)
	if err := block.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// killCopierMidLine kills a copier, and leaves half a line where it would have written one.
func killCopierMidLine(t *testing.T, dir string, p *process) {
	t.Helper()
	p.signal(t, syscall.SIGKILL)
	p.wait(t, timeout)
	found, err := filepath.Glob(filepath.Join(dir, "*.ndjson"))
	if err != nil || len(found) == 0 {
		t.Fatalf("%v in %s: %v", found, dir, err)
	}
	f, err := os.OpenFile(found[len(found)-1], os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprint(f, `{"specversion":"1.0","id":"9`)
	if err := errors.Join(err, f.Close()); err != nil {
		t.Fatal(err)
	}
}

// parseEventsToEndMarker parses one event per line, up to the last event that the test caused.
func parseEventsToEndMarker(t *testing.T, text string) (list []map[string]any) {
	t.Helper()
	for line := range strings.Lines(text) {
		var event map[string]any
		if err := json.Unmarshal([]byte(line), &event); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if list = append(list, event); event["subject"] == "agents/the-end" {
			break
		}
	}
	return list
}

// readEventsFromDatabase reads the copy in a database, whose columns must match each event's body.
func readEventsFromDatabase(t *testing.T, c *pgx.Conn) []map[string]any {
	t.Helper()
	rows, err := c.Query(t.Context(), `SELECT body::text FROM rondo_events
		WHERE id = body->>'id' AND type = body->>'type' AND time = (body->>'time')::timestamptz AND conversation IS NOT DISTINCT FROM body->'data'->>'conversation'
		ORDER BY position`)
	if err != nil {
		t.Fatal(err)
	}
	lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return parseEventsToEndMarker(t, strings.Join(lines, "\n"))
}

func readEventsFromFiles(t *testing.T, dir string) []map[string]any {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(dir, "*.ndjson"))
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(found)
	var all bytes.Buffer
	for _, name := range found {
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text[:bytes.LastIndexByte(text, '\n')+1]) // the copier may be writing
	}
	return parseEventsToEndMarker(t, all.String())
}
