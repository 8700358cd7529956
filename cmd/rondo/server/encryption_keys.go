package server

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/keyring"
)

// keyCheckInterval is short, because a standby can fetch a key only while another node still has it.
const keyCheckInterval = time.Second

// startKeyFetcher fetches the encryption keys that the stored secrets need, until stopping ends.
func startKeyFetcher(stopping context.Context, peers peerAdapter, keys *keyring.Keyring, registry *prometheus.Registry) {
	gauge := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "rondo_encryption_keys_missing",
		Help: "Encryption keys that stored secrets need and this node lacks.",
	})
	registry.MustRegister(gauge)
	go func() {
		var needed []keyring.NeededKey
		var index uint64
		for {
			if s := peers.group.Latest(); s.Index != index {
				needed, index = keyring.NeededKeys(s), s.Index
				keys.PreferKeys(needed)
			}
			missing := keyring.MissingKeys(needed, keys.IDs())
			gauge.Set(float64(len(missing)))
			if len(missing) > 0 {
				httpapi.FetchKeysFromPeers(stopping, peers, keys)
			}
			select {
			case <-stopping.Done():
				return
			case <-time.After(keyCheckInterval):
			}
		}
	}()
}
