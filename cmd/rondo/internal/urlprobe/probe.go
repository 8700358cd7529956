// Package urlprobe checks whether a new public URL leads to the cluster.
//
// It sends no credentials and does not verify the certificate. Start with WarnIfUnreachable.
package urlprobe

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
)

const urlProbeTimeout = 3 * time.Second

// WarnIfUnreachable only warns, because the DNS record may follow, and some routers do not forward from the inside.
func WarnIfUnreachable(ctx context.Context, out io.Writer, publicURL, clusterID string) {
	if err := probeURL(ctx, publicURL, clusterID); err != nil {
		warning := fmt.Sprintf("Warning: from this machine, %s does not reach the cluster (%v). New emails already link to it. "+
			"Check the spelling and the DNS record, or set the former URL again.", publicURL, err)
		fmt.Fprintln(out, cli.SanitizeForTerminal(warning))
	}
}

func probeURL(ctx context.Context, publicURL, clusterID string) error {
	ctx, cancel := context.WithTimeout(ctx, urlProbeTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, publicURL+cli.FingerprintPath, nil)
	if err != nil {
		return err
	}
	transport := &http.Transport{
		Proxy:             http.ProxyFromEnvironment,
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, // a new name has no certificate yet, and no credentials are sent
	}
	response, err := transport.RoundTrip(request)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("no response within %s", urlProbeTimeout)
	}
	if err != nil {
		return err
	}
	defer response.Body.Close()
	switch fingerprint := response.Header.Get(cli.FingerprintHeader); {
	case fingerprint == "":
		return fmt.Errorf("another server or an older release responds, with status %d", response.StatusCode)
	case clusterID != "" && fingerprint != cli.FingerprintCluster(clusterID):
		return errors.New("another Rondo cluster responds")
	}
	return nil
}
