package config

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"path/filepath"

	"github.com/rondohq/rondo/cmd/rondo/server"
)

func dataDirRelative(n node) []hit {
	if n.DataDir == "" || filepath.IsAbs(n.DataDir) {
		return nil
	}
	return found("data_dir", n.DataDir)
}

func dataDirMissing(n node) []hit {
	if _, err := os.Stat(n.DataDir); n.DataDir == "" || !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return found("data_dir", n.DataDir)
}

// dataDirClosed checks the data directory or, if the node has to create it, its nearest existing
// parent.
func dataDirClosed(n node) []hit {
	dir := n.DataDir
	for _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) && dir != filepath.Dir(dir); _, err = os.Stat(dir) {
		dir = filepath.Dir(dir)
	}
	if writable(dir) {
		return nil
	}
	return found("data_dir", dir)
}

func dataDirFleeting(n node) []hit {
	if kind := server.FleetingVolume(n.DataDir); kind != "" {
		return found("data_dir", n.DataDir, kind)
	}
	return nil
}

func fewFiles(n node) []hit {
	most, known := server.OpenFiles()
	need := server.FilesNeeded(n.Config)
	if !known || need <= most {
		return nil
	}
	return found("http.max_connections", n.HTTP.MaxConnections, need, most)
}

func foreignAddress(n node) (hits []hit) {
	if _, err := net.InterfaceAddrs(); err != nil {
		return nil
	}
	for _, port := range []struct{ key, listen string }{{"http.listen", n.HTTP.Listen}, {"cluster.listen", n.Cluster.Listen}, {"gossip.listen", n.Gossip.Listen}} {
		host, _, _ := net.SplitHostPort(port.listen)
		ip := net.ParseIP(host)
		if ip == nil || ip.IsUnspecified() || ip.IsLoopback() {
			continue // host names are not resolved, to avoid network access
		}
		if !server.IsOwnIP(host) {
			hits = append(hits, hit{port.key, []any{port.listen}})
		}
	}
	return hits
}
