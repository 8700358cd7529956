package cli

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/http"

	"github.com/rondohq/rondo/httpapi/client"
)

// PublicURLPath is the route of the cluster's public URL.
const PublicURLPath = "/v1/cluster/url"

// A response to FingerprintPath, which needs no sign-in, has the cluster's fingerprint in FingerprintHeader.
const (
	FingerprintPath   = "/livez"
	FingerprintHeader = "Rondo-Cluster-Fingerprint"
)

// FingerprintCluster returns a value that tells clusters apart without revealing their ids.
func FingerprintCluster(id string) string {
	sum := sha256.Sum256([]byte(id))
	return hex.EncodeToString(sum[:8])
}

// FetchPublicURL returns the cluster's public URL. It returns "" if there is none, if the release is older, or if the
// token may not read it.
func FetchPublicURL(ctx context.Context, c *client.Client) (string, error) {
	var public struct{ URL string }
	_, err := c.Do(ctx, http.MethodGet, PublicURLPath, nil, &public)
	if problem, ok := errors.AsType[*client.Problem](err); client.IsNotFound(err) || ok && problem.Status == http.StatusForbidden {
		return "", nil
	}
	return public.URL, err
}
