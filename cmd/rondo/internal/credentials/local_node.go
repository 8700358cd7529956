package credentials

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"
)

// NodeConfigEnv overrides the path of the local node's configuration file.
const NodeConfigEnv = "RONDO_NODE_CONFIG"

// PackagedConfig is the path of the configuration file installed by the OS package.
const PackagedConfig = "/etc/rondo/rondo.toml"

// StopDelayedFile exists in the data directory while the node delays its stop. Deleting it ends the wait.
const StopDelayedFile = "stop-delayed"

// A command that directly follows the first start of the service waits for the node's owner key.
const (
	firstStartTimeout      = 3 * time.Second
	firstStartPollInterval = 20 * time.Millisecond
)

// A LocalNode is the node on this machine. A user who can read its configuration and owner key,
// such as root, needs neither --server nor a token.
type LocalNode struct {
	Server       string // its API URL
	CAFile       string // CA file for its certificate; "" if it uses plain HTTP
	ownerKeyFile string // path of the owner key, which is valid only on this node

	BootstrapsAccessControl bool // it is the package's trial, whose cluster starts with access control on
}

// FindLocalNode returns the local node, or nil if there is none or its configuration is
// unreadable. The result is cached.
var FindLocalNode = sync.OnceValue(func() *LocalNode {
	text, err := os.ReadFile(cmp.Or(os.Getenv(NodeConfigEnv), PackagedConfig))
	if err != nil {
		return localNodeFromEnv(os.Getenv)
	}
	return localNodeFromConfig(text)
})

// UnreadableConfigPath returns the path of the local node's configuration if the user may not read it,
// and otherwise "".
func UnreadableConfigPath() string {
	path := cmp.Or(os.Getenv(NodeConfigEnv), PackagedConfig)
	if _, err := os.ReadFile(path); errors.Is(err, fs.ErrPermission) {
		return path
	}
	return ""
}

// localNodeFromEnv returns the node that the environment configures, as in the container image, or
// nil. A command in the node's container inherits that environment.
func localNodeFromEnv(getenv func(string) string) *LocalNode {
	dir, listen := getenv("RONDO_DATA_DIR"), getenv("RONDO_HTTP_LISTEN")
	if dir == "" || listen == "" {
		return nil
	}
	// Use loopback and not the advertised name, which is rejected until access control is on.
	address := DialAddress(listen, "")
	n := &LocalNode{Server: "http://" + address, ownerKeyFile: filepath.Join(dir, "owner.key")}
	if getenv("RONDO_HTTP_TLS_CERT") != "" {
		n.Server, n.CAFile = "https://"+address, getenv("RONDO_CLUSTER_TLS_CA")
	}
	return n
}

func localNodeFromConfig(config []byte) *LocalNode {
	var c struct {
		DataDir        string `toml:"data_dir"`
		FollowsAddress bool   `toml:"follow_address"`
		HTTP           struct {
			Listen, Advertise string
			Certificate       string `toml:"tls_cert"`
		}
		Cluster struct {
			Authority     string `toml:"tls_ca"`
			AccessControl bool   `toml:"bootstrap_access_control"`
		}
	}
	if toml.Unmarshal(dropInvalidLines(config), &c) != nil || c.HTTP.Listen == "" || c.DataDir == "" {
		return nil // rondo config check reports the problem
	}
	if c.FollowsAddress {
		c.HTTP.Advertise = "" // it may be a former address
	}
	n := &LocalNode{Server: "http://" + DialAddress(c.HTTP.Listen, c.HTTP.Advertise), ownerKeyFile: filepath.Join(c.DataDir, "owner.key")}
	n.BootstrapsAccessControl = c.Cluster.AccessControl
	if c.HTTP.Certificate != "" {
		n.Server, n.CAFile = "https"+n.Server[len("http"):], c.Cluster.Authority
	}
	return n
}

// dropInvalidLines removes the lines with syntax errors. A node keeps running after it has rejected such a file, and the
// CLI must still find it.
func dropInvalidLines(config []byte) []byte {
	lines := slices.Collect(bytes.Lines(config))
	for len(lines) > 0 {
		err := toml.Unmarshal(slices.Concat(lines...), new(map[string]any))
		if err == nil {
			break
		}
		row := len(lines)
		if invalid, ok := errors.AsType[*toml.DecodeError](err); ok {
			row, _ = invalid.Position()
			row = min(max(row, 1), len(lines))
		}
		lines = slices.Delete(lines, row-1, row)
	}
	return slices.Concat(lines...)
}

// DialAddress returns an address to connect to, given a listen address that may be a wildcard.
func DialAddress(listen, advertise string) string {
	host, port, err := net.SplitHostPort(listen)
	if address, parseErr := netip.ParseAddr(host); err == nil && (host == "" || parseErr == nil && address.IsUnspecified()) {
		return cmp.Or(advertise, net.JoinHostPort("127.0.0.1", port))
	}
	return listen
}

// localOwnerKey returns the local node's owner key if it is readable and servers contains only that
// node.
func localOwnerKey(servers []string) string {
	n := FindLocalNode()
	if n == nil || !slices.Equal(servers, []string{n.Server}) {
		return ""
	}
	return n.ReadOwnerKey()
}

// ReadOwnerKey returns the node's owner key, or "" if the user cannot read it.
func (n *LocalNode) ReadOwnerKey() string {
	for end := time.Now().Add(firstStartTimeout); n.isAboutToWriteOwnerKey() && time.Now().Before(end); {
		time.Sleep(firstStartPollInterval) //nolint:forbidigo // another process writes the file
	}
	text, err := readPrivateFile(n.ownerKeyFile)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(text)
}

// isAboutToWriteOwnerKey reports whether systemd has created the data directory of a trial whose node is still starting.
func (n *LocalNode) isAboutToWriteOwnerKey() bool {
	_, errDir := os.Stat(n.DataDir())
	_, errKey := os.Stat(n.ownerKeyFile)
	return n.BootstrapsAccessControl && errDir == nil && errors.Is(errKey, fs.ErrNotExist)
}

// UsesOwnerKey reports whether the local node's owner key is the only credential for servers.
func UsesOwnerKey(servers []string) bool {
	shared, err := FindClusterToken(servers)
	return err == nil && shared == "" && localOwnerKey(servers) != ""
}

// DataDir returns the node's data directory.
func (n *LocalNode) DataDir() string { return filepath.Dir(n.ownerKeyFile) }
