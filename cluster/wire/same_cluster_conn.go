package wire

import (
	"fmt"
	"net"
)

// A sameClusterConn fails once this node belongs to another cluster than its peer. The handshake
// cannot ensure that, because it admits a node that has no cluster yet.
type sameClusterConn struct {
	net.Conn
	ownClusterID func() string
	peer         hello
}

// restrictToSameCluster wraps conn if this node may still join another cluster than the peer's.
func (o *Options) restrictToSameCluster(conn net.Conn, peer hello) net.Conn {
	if peer.ClusterID == "" || peer.ClusterID == o.ClusterID() {
		return conn
	}
	return &sameClusterConn{Conn: conn, ownClusterID: o.ClusterID, peer: peer}
}

// Read checks after reading, because this node may join a cluster while it waits.
func (c *sameClusterConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if mismatch := c.checkCluster(); mismatch != nil {
		return 0, mismatch
	}
	return n, err
}

func (c *sameClusterConn) Write(p []byte) (int, error) {
	if err := c.checkCluster(); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

func (c *sameClusterConn) checkCluster() error {
	own := c.ownClusterID()
	if own == "" || own == c.peer.ClusterID {
		return nil
	}
	return fmt.Errorf("%w: node %q is in %q, and this node has joined %q", ErrOtherCluster, c.peer.NodeID, c.peer.ClusterID, own)
}
