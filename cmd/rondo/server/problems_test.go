package server

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cluster/backup"
)

func TestBackupProblems(t *testing.T) {
	destination, err := backup.Open(t.TempDir(), backup.Options{})
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	for _, c := range []struct {
		age           time.Duration
		isLeader      bool
		failure, want string
	}{
		{2 * time.Hour, true, "", ""},
		{3 * time.Hour, true, "", "backups_overdue"},
		{3 * time.Hour, false, "", ""},
		{time.Hour, false, "disk full", "backups_failing"},
	} {
		status := backup.DestinationStatus{Destination: destination, CheckedAt: now, Problem: c.failure}
		status.Newest.Time = now.Add(-c.age)
		if got := findDestinationProblem([]backup.DestinationStatus{status}, time.Hour, c.isLeader, now).Code; got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}

// The encoding silently drops two fields that share a number, so other nodes would see neither.
func TestStatusFieldsHaveDistinctNumbers(t *testing.T) {
	names := map[string]string{}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[cluster.Stats]()) {
		number, _, _ := strings.Cut(field.Tag.Get("cbor"), ",")
		if other := names[number]; other != "" && number != "" {
			t.Errorf("%s and %s both have the number %s", other, field.Name, number)
		}
		names[number] = field.Name
	}
}
