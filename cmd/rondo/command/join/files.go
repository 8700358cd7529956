package join

import (
	"crypto"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/cluster/atomicfile"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/textfile"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi"
)

// The files in the directory tls, next to the configuration. They are not in the data directory,
// so a node keeps its identity when that is emptied after a recovery.
const (
	caFile      = "ca.crt"
	caKeyFile   = "ca.key"
	nodeFile    = "node.crt"
	nodeKeyFile = "node.key"
	joinKeyFile = "join.key" // the node's key until the join is complete, so that a retry spends no use of the token
)

const configHeader = `# Rondo node configuration. To list all settings: rondo server --help
# After a change, run rondo config check on this file, then restart the node.

`

// A fileLayout is where a node's files are, and who owns them.
type fileLayout struct {
	config, dataDir string
	owner           *fileOwner // nil: the user who runs the command
	progress        io.Writer
	keepsData       bool // the command changes an existing node
}

func (l *fileLayout) tlsPath(name string) string {
	return filepath.Join(filepath.Dir(l.config), "tls", name)
}

// draftConfigPath returns the path of the configuration while it is not yet in effect.
func (l *fileLayout) draftConfigPath() string {
	if l.keepsData {
		return l.config + ".changed" // the other name would mark the data as the remains of a failed init
	}
	return l.config + ".new"
}

// makeDirs creates the directories that the node writes to. Certificates are readable by all.
func (l *fileLayout) makeDirs() error {
	for _, dir := range []struct {
		path  string
		mode  fs.FileMode
		nodes bool
	}{{filepath.Dir(l.config), 0o755, false}, {l.tlsPath(""), 0o755, true}, {filepath.Dir(l.dataDir), 0o755, false}, {l.dataDir, 0o700, true}} {
		_, missing := os.Stat(dir.path)
		err := os.MkdirAll(dir.path, dir.mode)
		if err == nil && (dir.nodes || missing != nil) {
			err = os.Chmod(dir.path, dir.mode) // whatever the umask
		}
		if err == nil && dir.nodes && l.owner != nil {
			err = os.Chown(dir.path, l.owner.uid, l.owner.gid)
		}
		if err != nil {
			return fmt.Errorf("prepare the node's directories: %w", err)
		}
	}
	return nil
}

// chownToNodeUser gives a file to the node's user.
func (l *fileLayout) chownToNodeUser(f *os.File) error {
	if l.owner == nil {
		return nil
	}
	return f.Chown(l.owner.uid, l.owner.gid)
}

// writeConfig writes a file that holds the gossip key. The node can read it, but not change it.
func (l *fileLayout) writeConfig(path string, text []byte) error {
	if l.owner == nil {
		return pki.WriteFile(path, text, pki.PrivateFileMode)
	}
	return pki.WriteFile(path, text, 0o640, func(f *os.File) error { return f.Chown(0, l.owner.gid) })
}

// moveOldDataAside moves away the data and keys of a previous node, which must have stopped.
func (l *fileLayout) moveOldDataAside() error {
	if id, _ := storage.NodeIDOf(l.dataDir); id != "" { // checkUnused has reported any error
		kept, err := storage.MoveContentsAside(l.dataDir)
		if err != nil {
			return err
		}
		l.logf("The data of the previous node, %s, is now in %s. Keep it until you know that the cluster has all its writes.", id, filepath.Join(l.dataDir, kept))
	}
	return l.moveOldKeysAside()
}

func (l *fileLayout) moveOldKeysAside() error {
	kept := l.tlsPath("old-" + time.Now().UTC().Format("20060102T150405.000Z"))
	for _, name := range []string{caFile, caKeyFile, nodeFile, nodeKeyFile} {
		if _, err := os.Lstat(l.tlsPath(name)); err != nil {
			continue
		}
		if err := errors.Join(os.MkdirAll(kept, 0o700), os.Rename(l.tlsPath(name), filepath.Join(kept, name))); err != nil {
			return fmt.Errorf("keep the previous TLS files: %w", err)
		}
	}
	return nil
}

// writeNodeFiles writes the node's TLS files and the draft of its configuration.
func (m *localMachine) writeNodeFiles(key crypto.Signer, c httpapi.JoinCredentials) error {
	private, err := pki.EncodeKey(key)
	if err != nil {
		return err
	}
	text, err := m.mergedConfig(c)
	if err != nil {
		return err
	}
	if err := m.writeConfig(m.draftConfigPath(), text); err != nil {
		return err
	}
	return errors.Join(
		pki.WriteFile(m.tlsPath(caFile), []byte(c.CA), pki.PublicFileMode, m.chownToNodeUser),
		pki.WriteFile(m.tlsPath(caKeyFile), []byte(c.CAKey), pki.PrivateFileMode, m.chownToNodeUser),
		pki.WriteFile(m.tlsPath(nodeFile), []byte(c.Certificate), pki.PublicFileMode, m.chownToNodeUser),
		pki.WriteFile(m.tlsPath(nodeKeyFile), private, pki.PrivateFileMode, m.chownToNodeUser),
	)
}

// commitConfig puts the draft into effect, and keeps the previous file with its comments.
func (m *localMachine) commitConfig() error {
	if old, err := os.ReadFile(m.config); err == nil {
		if err := m.writeConfig(m.config+".old", old); err != nil {
			return err
		}
		if m.keepsData {
			m.logf("The previous configuration, with its comments, is in %s.old.", m.config)
		}
	}
	if err := atomicfile.RenameFile(m.draftConfigPath(), m.config); err != nil {
		return fmt.Errorf("install the configuration: %w", err)
	}
	if err := os.Remove(m.tlsPath(joinKeyFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("install the configuration: %w", err)
	}
	m.logf("Node %s is set up in %s.", m.id, m.config)
	return nil
}

type tomlTable = map[string]any

// mergedConfig returns the existing configuration, changed to that of a secure node. It never has a
// bootstrap setting, so a node whose data directory was emptied cannot found a second cluster.
func (m *localMachine) mergedConfig(c httpapi.JoinCredentials) ([]byte, error) {
	file, err := readConfigTable(m.config)
	if err != nil {
		return nil, err
	}
	set := func(name string, values tomlTable, dropped ...string) {
		section := ensureSection(file, name)
		maps.Copy(section, values)
		maps.DeleteFunc(section, func(key string, value any) bool {
			list, isList := value.([]string)
			return slices.Contains(dropped, key) || isList && len(list) == 0
		})
	}
	m.dropOutdatedAdvertise(file)
	m.dropFloatingAddress(file)
	file["node_id"], file["data_dir"] = m.id, m.dataDir
	delete(file, "insecure_listen")
	if len(c.Settings.WebhookHosts) > 0 {
		file["webhook_hosts"] = c.Settings.WebhookHosts
	}
	for key, value := range map[string]string{"webhook_secret": c.Settings.WebhookSecret, "admin_hosts": c.Settings.AdminHosts} {
		if value != "" {
			file[key] = value
		}
	}
	// This machine may have another proxy, so its own values win.
	if file["webhook_proxy"] == nil && c.Settings.WebhookProxy != "" {
		file["webhook_proxy"] = c.Settings.WebhookProxy
	}
	if file["proxy_blocks_private"] == nil && c.Settings.ProxyBlocksPrivate {
		file["proxy_blocks_private"] = true
	}
	hosts := slices.Compact(slices.Sorted(slices.Values(slices.Concat(m.previousConfig.HTTP.AllowedHosts, m.hosts, c.Hosts))))
	api := m.apiTLSSettings()
	api["listen"], api["allowed_hosts"] = m.addressAtPortOffset(0), hosts
	if m.previousConfig.FollowAddress { // the API no longer listens on all addresses
		delete(file, "follow_address")
	}
	dropped := []string{"tls"}
	if !m.keepsAPITLS {
		dropped = append(dropped, "tls_client_ca")
	}
	set("http", api, dropped...)
	set("cluster", tomlTable{
		"listen": m.addressAtPortOffset(1), "tls": "required", "tls_cert": m.tlsPath(nodeFile), "tls_key": m.tlsPath(nodeKeyFile), "tls_ca": m.tlsPath(caFile), "tls_ca_key": m.tlsPath(caKeyFile),
	}, "bootstrap_expect", "bootstrap_access_control", "initial_voters")
	set("gossip", tomlTable{"listen": m.addressAtPortOffset(2), "join": c.Gossip.Join, "label": c.Gossip.Label, "secret_key": c.Gossip.SecretKey, "accept_keys": c.Gossip.AcceptKeys}, "encrypt")
	return encodeConfigTable(file)
}

// readConfigTable returns the settings in a file, which may be missing.
func readConfigTable(path string) (tomlTable, error) {
	file := tomlTable{}
	if old, err := os.ReadFile(path); err == nil {
		if old, err = textfile.DecodeConfig(old); err == nil && toml.Unmarshal(old, &file) != nil {
			err = toml.Unmarshal(textfile.ReplaceNonBreakingSpaces(old), &file)
		}
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", path, err)
		}
	}
	return file, nil
}

func encodeConfigTable(file tomlTable) ([]byte, error) {
	text, err := toml.Marshal(file)
	if err != nil {
		return nil, fmt.Errorf("encode the configuration: %w", err)
	}
	return append([]byte(configHeader), text...), nil
}

// apiTLSSettings returns the settings that give the API the node's certificate, unless it keeps one of its own.
func (m *localMachine) apiTLSSettings() tomlTable {
	if m.keepsAPITLS && hasOwnAPICertificate(m.previousConfig) {
		return tomlTable{}
	}
	return tomlTable{"tls_cert": m.tlsPath(nodeFile), "tls_key": m.tlsPath(nodeKeyFile)}
}

func hasOwnAPICertificate(c server.Config) bool {
	return c.HTTP.Cert != "" && c.HTTP.Cert != c.Cluster.Cert
}
