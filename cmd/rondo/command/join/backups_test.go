package join

import (
	"fmt"
	"io"
	"path/filepath"
	"testing"

	"github.com/rondohq/rondo/httpapi"
)

func TestNewNodeTakesBackups(t *testing.T) {
	dir := t.TempDir()
	local := filepath.Join(dir, "backups")
	for name, test := range map[string]struct {
		own     tomlTable
		cluster httpapi.BackupSetup
		want    string
	}{
		"the first node":                {tomlTable{}, httpapi.BackupSetup{}, local},
		"a cluster with bucket":         {tomlTable{}, httpapi.BackupSetup{Backup: `to = ["s3://b"]`}, "s3://b"},
		"a cluster with both":           {tomlTable{}, httpapi.BackupSetup{Backup: `to = ["s3://b"]`, DefaultBackupDir: true}, local + " s3://b"},
		"a cluster without any":         {tomlTable{}, httpapi.BackupSetup{Backup: `to = []`}, ""},
		"the default of an earlier run": {tomlTable{"to": []any{local}}, httpapi.BackupSetup{Backup: `to = ["s3://b"]`}, local + " s3://b"},
		"its own destination":           {tomlTable{"to": []any{"/mnt"}}, httpapi.BackupSetup{Backup: `to = ["s3://b"]`}, "/mnt"},
	} {
		layout := fileLayout{config: filepath.Join(dir, "rondo.toml"), progress: io.Discard}
		file := tomlTable{"backup": test.own}
		if err := layout.enableBackups(file, test.cluster); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(ensureSection(file, "backup")["to"]); got != "["+test.want+"]" {
			t.Errorf("%s: got %s, want [%s]", name, got, test.want)
		}
	}
}
