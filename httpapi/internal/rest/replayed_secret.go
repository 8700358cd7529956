package rest

import "github.com/rondohq/rondo/httpapi/internal/render"

// WarnOfMissingSecret says why a replay lacks the secret that the node generates. generated is empty if the
// caller supplied the secret, and remedy says how to get a new one.
func (d Applied) WarnOfMissingSecret(generated, remedy string) []render.WarningView {
	if !d.Replayed || generated == "" {
		return nil
	}
	const reason = "this is a replay of an earlier request with the same idempotency key, and only the first response had the secret"
	return []render.WarningView{{Code: "secret_not_replayed", Detail: reason + "; if you lost it, " + remedy}}
}
