package credentials

import (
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

	"github.com/pelletier/go-toml/v2"
)

// NodeConfigEnv overrides the path of the local node's configuration file.
const NodeConfigEnv = "RONDO_NODE_CONFIG"

// PackagedConfig is the path of the configuration file installed by the OS package.
const PackagedConfig = "/etc/rondo/rondo.toml"

// An OwnNode is the node on this machine. A user who can read its configuration and owner key,
// such as root, needs neither --server nor a token.
type OwnNode struct {
	Server    string // its API URL
	Authority string // CA file for its certificate; "" if it uses plain HTTP
	key       string // path of the owner key, which is valid only on this node
}

// FindOwnNode returns the local node, or nil if there is none or its configuration is
// unreadable. The result is cached.
var FindOwnNode = sync.OnceValue(func() *OwnNode {
	text, err := os.ReadFile(cmp.Or(os.Getenv(NodeConfigEnv), PackagedConfig))
	if err != nil {
		return containerNode(os.Getenv)
	}
	return ownNode(text)
})

// UnreadableConfig returns the path of the local node's configuration if the user may not read it,
// and otherwise "".
func UnreadableConfig() string {
	path := cmp.Or(os.Getenv(NodeConfigEnv), PackagedConfig)
	if _, err := os.ReadFile(path); errors.Is(err, fs.ErrPermission) {
		return path
	}
	return ""
}

// containerNode returns the node that the environment configures, as in the container image, or
// nil. A command in the node's container inherits that environment.
func containerNode(getenv func(string) string) *OwnNode {
	dir, listen := getenv("RONDO_DATA_DIR"), getenv("RONDO_HTTP_LISTEN")
	if dir == "" || listen == "" {
		return nil
	}
	// Use loopback and not the advertised name, which is rejected until access control is on.
	address := reachable(listen, "")
	n := &OwnNode{Server: "http://" + address, key: filepath.Join(dir, "owner.key")}
	if getenv("RONDO_HTTP_TLS_CERT") != "" {
		n.Server, n.Authority = "https://"+address, getenv("RONDO_CLUSTER_TLS_CA")
	}
	return n
}

func ownNode(config []byte) *OwnNode {
	var c struct {
		DataDir string `toml:"data_dir"`
		HTTP    struct {
			Listen, Advertise string
			Certificate       string `toml:"tls_cert"`
		}
		Cluster struct {
			Authority string `toml:"tls_ca"`
		}
	}
	if toml.Unmarshal(config, &c) != nil || c.HTTP.Listen == "" || c.DataDir == "" {
		return nil // rondo config check reports the problem
	}
	n := &OwnNode{Server: "http://" + reachable(c.HTTP.Listen, c.HTTP.Advertise), key: filepath.Join(c.DataDir, "owner.key")}
	if c.HTTP.Certificate != "" {
		n.Server, n.Authority = "https"+n.Server[len("http"):], c.Cluster.Authority
	}
	return n
}

// reachable returns an address to connect to, given a listen address that may be a wildcard.
func reachable(listen, advertise string) string {
	host, port, err := net.SplitHostPort(listen)
	if address, wrong := netip.ParseAddr(host); err == nil && (host == "" || wrong == nil && address.IsUnspecified()) {
		return cmp.Or(advertise, net.JoinHostPort("127.0.0.1", port))
	}
	return listen
}

// ownKey returns the local node's owner key if it is readable and servers contains only that
// node.
func ownKey(servers []string) string {
	n := FindOwnNode()
	if n == nil || !slices.Equal(servers, []string{n.Server}) {
		return ""
	}
	text, err := readPrivate(n.key)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(text)
}

// HasOwnKey reports whether the local node's owner key is the only credential for servers.
func HasOwnKey(servers []string) bool {
	shared, err := FindShared(servers)
	return err == nil && shared == "" && ownKey(servers) != ""
}
