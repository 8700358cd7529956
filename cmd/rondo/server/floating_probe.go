package server

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"syscall"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const publicProbeTimeout = 2 * time.Second

// A probeResult is the outcome of a request to a public port.
type probeResult int

const (
	probeSucceeded probeResult = iota
	probeFailed                // a machine reacted, but not with this cluster's HTTPS response
	probeIgnored               // nothing accepted or refused the connection
)

// A publicProbe requests a public port as a customer does, but never through a proxy.
type publicProbe struct {
	host, clusterID string

	needsClientCertificate bool // the port ends the probe's handshake, which is all that it can check
}

func (p publicProbe) request(ctx context.Context, endpoint string) probeResult {
	ctx, cancel := context.WithTimeout(ctx, publicProbeTimeout)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", endpoint)
	if errors.Is(err, syscall.ECONNREFUSED) {
		return probeFailed
	}
	if err != nil {
		return probeIgnored
	}
	defer conn.Close()
	if p.isServedOn(ctx, conn, endpoint) {
		return probeSucceeded
	}
	return probeFailed
}

func (p publicProbe) isServedOn(ctx context.Context, conn net.Conn, endpoint string) bool {
	// Each node judges its own certificate, and the probe sends no credentials.
	secure := tls.Client(conn, &tls.Config{ServerName: p.host, InsecureSkipVerify: true})
	if err := secure.HandshakeContext(ctx); err != nil || p.needsClientCertificate {
		return err == nil
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+endpoint+cli.FingerprintPath, nil)
	if err != nil {
		return false
	}
	dial := func(context.Context, string, string) (net.Conn, error) { return secure, nil }
	response, err := (&http.Transport{DialTLSContext: dial, DisableKeepAlives: true}).RoundTrip(request)
	if err != nil {
		return false
	}
	defer response.Body.Close()
	return response.Header.Get(cli.FingerprintHeader) == cli.FingerprintCluster(p.clusterID)
}
