package egress

import (
	"context"
	"fmt"
	"net"
)

// DialTCP connects to a host:port for a protocol other than HTTP, under the same rules as a
// client from NewClient.
func (h Hosts) DialTCP(ctx context.Context, hostPort string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(hostPort)
	if err != nil || !h.listsExactly(net.JoinHostPort(canonicalHost(host), port)) {
		return nil, fmt.Errorf("%w: %s is not listed in this node's webhook_hosts", errNotAllowed, hostPort)
	}
	return h.dial(ctx, "tcp", hostPort)
}
