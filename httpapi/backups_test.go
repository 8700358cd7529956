package httpapi

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

const backupName = "rondo-20261223T030000Z-4f2a91c3-123456.snapshot"

// scriptedBackups has one backup. If err is set, every method returns it.
type scriptedBackups struct{ err error }

func (s scriptedBackups) List(context.Context) ([]Backup, error) {
	b := NewBackup(backupName, "s3://backups/rondo", time.Date(2026, 12, 23, 3, 0, 0, 0, time.UTC))
	b.Cluster, b.Index, b.Bytes, b.Verified = "4f2a91c3", 123456, 7340032, true
	return []Backup{b}, s.err
}

func (s scriptedBackups) run(state, part string) BackupRun {
	return BackupRun{Name: backupName, State: state, Parts: []BackupPart{{Place: "s3://backups/rondo", State: part, Bytes: 7340032}}}
}

func (s scriptedBackups) Make(context.Context) (BackupRun, error) {
	r := s.run(BackupRunning, BackupWaiting)
	r.Parts[0].Bytes = 0
	return r, s.err
}

func (s scriptedBackups) Verify(_ context.Context, name string) (BackupRun, error) {
	r, err := s.Make(context.TODO())
	r.Name, r.Verifies = name, true
	return r, err
}

func (s scriptedBackups) Run(name string) (BackupRun, bool) {
	return s.run(BackupDone, BackupDone), name == backupName
}

func TestBackupRoutes(t *testing.T) {
	handler := func(b Backups) func(method, path, body string) testResponse {
		h, err := New(Options{Cluster: newFakeCluster(t), Copies: Copies{Backups: b}})
		if err != nil {
			t.Fatal(err)
		}
		return func(method, path, body string) testResponse { return doRequest(h, method, path, body) }
	}
	good, none := handler(scriptedBackups{}), handler(nil)
	busy := handler(scriptedBackups{&OperatorRejection{Code: "backup_busy", Detail: "come again"}})
	for _, c := range []struct {
		ask                func(method, path, body string) testResponse
		method, path, body string
		status             int
		answer             string
	}{
		{good, "GET", "/v1/backups", "", 200, `"name":"` + backupName},
		{good, "POST", "/v1/backups", "", 202, `"state":"under_way"`},
		{good, "POST", "/v1/backups", `{"to":"x"}`, 400, `/to`},
		{good, "GET", "/v1/backups/" + backupName, "", 200, `"state":"done"`},
		{good, "GET", "/v1/backups/other", "", 404, `not_found`},
		{good, "POST", "/v1/backups/" + backupName + "/verify", "", 202, `"verifies":true`},
		{busy, "POST", "/v1/backups", "", 409, `come again`},
		{busy, "GET", "/v1/backups", "", 409, `backup_busy`},
		{none, "POST", "/v1/backups", "", 404, `no_backups`},
		{none, "GET", "/v1/backups/x", "", 404, `no_backups`},
		{handler(scriptedBackups{errors.New("a fault")}), "GET", "/v1/backups", "", 500, ``},
	} {
		if r := c.ask(c.method, c.path, c.body); r.status != c.status || !strings.Contains(r.body, c.answer) {
			t.Errorf("%s %s: %d %s, want %d %s", c.method, c.path, r.status, r.body, c.status, c.answer)
		}
	}
}
