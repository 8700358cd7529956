package connectors

import (
	"maps"
	"net/http"
	"slices"
	"testing"
)

// FuzzReceiveDelivery feeds arbitrary input to every channel. None may panic, and the resulting events must
// be valid for the cluster.
func FuzzReceiveDelivery(f *testing.F) {
	for name := range samples {
		f.Add(readSample(f, name), "", "")
	}
	for _, p := range signedCases {
		f.Add([]byte(p.body), p.query, p.headers["X-Hub-Signature-256"])
	}
	f.Add([]byte("From:0@\b"), "", "") // an invalid address
	names := slices.Sorted(maps.Keys(channels))
	f.Fuzz(func(t *testing.T, body []byte, query, presented string) {
		header := http.Header{}
		for _, p := range signedCases {
			for name := range p.headers {
				header.Set(name, presented)
			}
		}
		for _, name := range names {
			channel := channels[name]
			secrets := Secrets{}
			for _, setting := range channel.Secrets() {
				secrets[setting.Name] = []string{"right-secret"}
			}
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				d := Delivery{Method: method, Address: query, Query: query, Header: header, Body: body, At: noon}
				_, _ = Receive(channel, d, secrets) // it must not panic
			}
			events, err := channel.ParseEvents(Delivery{Query: query, Header: header, Body: body})
			if err != nil {
				continue
			}
			for _, e := range sanitizeEvents(events) {
				wantValidMessage(t, e)
			}
		}
	})
}
