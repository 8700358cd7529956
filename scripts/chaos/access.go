package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/scripts/chaos/testbed"
)

// startAccessControl turns on access control through the first node, and returns a token that may act for others.
func startAccessControl(ctx context.Context, bed *testbed.Testbed) (token string, err error) {
	ctx, cancel := context.WithTimeout(ctx, setUpTimeout)
	defer cancel()
	server := bed.URL(0)
	anonymous := newAPIClient(bed, "")
	var created struct{ Secret string }
	attempts := 0
	err = retry(ctx, func() error {
		attempts++ // a secret is returned only once, so each attempt creates another token
		body := []byte(`{"name":"Chaos","role":"admin","acts_for_others":true}`)
		return anonymous.roundTrip(ctx, http.MethodPut, fmt.Sprintf("%s/v1/tokens/chaos-%d", server, attempts), body, &created)
	})
	if err != nil {
		return "", err
	}
	return created.Secret, retry(ctx, func() error {
		ownerKey, err := bed.OwnerKey(0)
		if err != nil {
			return err
		}
		err = newAPIClient(bed, ownerKey).send(ctx, http.MethodPost, server+"/v1/access/start", []byte("{}"))
		if responseStatus(anonymous.getJSON(ctx, server+"/v1/agents", nil)) == http.StatusUnauthorized {
			return nil
		}
		return errors.Join(errors.New("access control is still off"), err)
	})
}

// An apiClient sends the requests that are not part of the workload.
type apiClient struct {
	credentials workload.Credentials
	http        *http.Client
}

func newAPIClient(bed *testbed.Testbed, token string) apiClient {
	credentials := workload.Credentials{TLS: bed.ClientTLS(), Token: token}
	return apiClient{credentials, credentials.NewHTTPClient(nil)}
}

// responseStatus returns the status of an error response, or 0.
func responseStatus(err error) int {
	if response, ok := errors.AsType[*statusError](err); ok {
		return response.status
	}
	return 0
}
