package join

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi"
)

// enableBackups gives a configuration without backup.to the cluster's backup settings, or else the default directory. Only the
// leader takes backups, so a node with other destinations would interrupt those of the cluster. The machine's own values win.
func (l *fileLayout) enableBackups(file tomlTable, cluster httpapi.BackupSetup) error {
	own := ensureSection(file, "backup")
	if to, _ := own["to"].([]any); len(to) == 1 && to[0] == l.defaultBackupDir() { // an earlier run wrote it, so it is no choice
		delete(own, "to")
		cluster.DefaultBackupDir = true
	}
	if own["to"] != nil {
		return nil
	}
	var settings server.BackupConfig
	section, text := tomlTable{}, []byte(cluster.Backup)
	if err := cmp.Or(toml.Unmarshal(text, &settings), toml.Unmarshal(text, &section)); err != nil {
		return fmt.Errorf("read the cluster's backup settings: %w", err)
	}
	for _, path := range append([]string{settings.CredentialsFile}, settings.To...) {
		if _, err := os.Stat(path); err != nil && filepath.IsAbs(path) {
			l.logf("warning: this node's backups will fail until it has %s, like the other nodes.", path)
		}
	}
	if cluster.DefaultBackupDir || cluster.Backup == "" {
		dir, err := l.makeBackupDir()
		if err != nil {
			return err
		}
		section["to"] = append([]string{dir}, settings.To...)
	}
	maps.Copy(section, own)
	file["backup"] = section
	return nil
}

// enableBackupsInDraft is enableBackups for the draft of the configuration.
func (l *fileLayout) enableBackupsInDraft(cluster httpapi.BackupSetup) error {
	file, err := readConfigTable(l.draftConfigPath())
	if err != nil {
		return err
	}
	if err := l.enableBackups(file, cluster); err != nil {
		return err
	}
	text, err := encodeConfigTable(file)
	if err != nil {
		return err
	}
	return l.writeConfig(l.draftConfigPath(), text)
}
