package config

import (
	"cmp"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/cmd/rondo/server"
)

// beyond reports whether a listen address is reachable from other machines.
func beyond(listen string) bool {
	host, _, err := net.SplitHostPort(listen)
	ip := net.ParseIP(host)
	return err == nil && host != "localhost" && (ip == nil || !ip.IsLoopback())
}

func plainAPI(n node) []hit {
	if n.HTTP.Cert != "" || !beyond(n.HTTP.Listen) {
		return nil
	}
	return found("http.listen", n.HTTP.Listen)
}

func plainCluster(n node) []hit {
	if n.Cluster.TLS != "off" || !beyond(n.Cluster.Listen) {
		return nil
	}
	return found("cluster.listen", n.Cluster.Listen)
}

func plainGossip(n node) []hit {
	if n.Gossip.SecretKey != "" || !beyond(n.Gossip.Listen) {
		return nil
	}
	return found("gossip.listen", n.Gossip.Listen)
}

func optionalGossip(n node) []hit {
	if n.Gossip.SecretKey == "" || n.Gossip.Encrypt != "optional" || !beyond(n.Gossip.Listen) {
		return nil
	}
	return found("gossip.encrypt", n.Gossip.Listen)
}

// needlessPermission reports insecure_listen if the configuration is also valid without it.
func needlessPermission(n node) []hit {
	without := *n.Config
	without.InsecureListen = false
	exposed := beyond(n.HTTP.Listen) || beyond(n.Cluster.Listen) || beyond(n.Gossip.Listen)
	if !n.InsecureListen || !exposed || without.Check() != nil {
		return nil
	}
	return found("insecure_listen")
}

func stillOptional(n node) (hits []hit) {
	for _, k := range []struct {
		key, value string
		counts     bool
	}{
		{"http.tls", n.HTTP.TLS, n.HTTP.Cert != ""}, {"cluster.tls", n.Cluster.TLS, true}, {"gossip.encrypt", n.Gossip.Encrypt, n.Gossip.SecretKey != "" && optionalGossip(n) == nil},
	} {
		if k.counts && k.value == "optional" {
			hits = append(hits, hit{key: k.key})
		}
	}
	return hits
}

// readableSecret reports secrets that are stored in a world-readable configuration file.
func readableSecret(n node) (hits []hit) {
	if !readableByAll(n.source.File) {
		return nil
	}
	for _, key := range server.Secrets() {
		if strings.HasPrefix(n.source.PlaceOf(key), n.source.File+":") {
			hits = append(hits, hit{key, []any{n.source.File}})
		}
	}
	return hits
}

func readableKey(n node) (hits []hit) {
	for _, f := range []tlsfiles.File{{Setting: "http.tls_key", Path: n.HTTP.Key}, {Setting: "cluster.tls_key", Path: n.Cluster.Key}, {Setting: "cluster.tls_ca_key", Path: n.Cluster.CAKey}} {
		if f.Path != "" && readableByAll(f.Path) {
			hits = append(hits, hit{f.Setting, []any{f.Path}})
		}
	}
	return hits
}

func readableByAll(path string) bool {
	const others = 0o004
	info, err := os.Stat(path)
	return err == nil && info.Mode().Perm()&others != 0
}

func unsignedWebhooks(n node) []hit {
	if len(n.WebhookHosts) == 0 || n.WebhookSecret != "" {
		return nil
	}
	return found("webhook_hosts")
}

// certificates returns the readable certificates of both ports. Package server reports the
// unreadable ones.
func (n node) certificates() []tlsfiles.Files {
	return slices.DeleteFunc([]tlsfiles.Files{
		{Certificate: tlsfiles.File{Setting: "http.tls_cert", Path: n.HTTP.Cert}, Key: tlsfiles.File{Setting: "http.tls_key", Path: n.HTTP.Key}},
		{Certificate: tlsfiles.File{Setting: "cluster.tls_cert", Path: n.Cluster.Cert}, Key: tlsfiles.File{Setting: "cluster.tls_key", Path: n.Cluster.Key}},
	}, func(f tlsfiles.Files) bool {
		_, err := f.Read(n.now)
		return f.Certificate.Path == "" || err != nil
	})
}

// renews reports whether the node replaces a certificate itself when it is about to expire or
// lacks a name.
func (n node) renews(f tlsfiles.Files) bool {
	return n.Cluster.CAKey != "" && f.Certificate.Path == n.Cluster.Cert
}

func certificateEnds(n node) (hits []hit) {
	for _, f := range n.certificates() {
		if r, err := f.Read(n.now); err == nil && !n.renews(f) && r.Certificate.Leaf.NotAfter.Sub(n.now) < server.ExpiryNotice {
			hits = append(hits, hit{f.Certificate.Setting, []any{r.Certificate.Leaf.NotAfter.UTC().Format(time.DateOnly)}})
		}
	}
	return hits
}

// certificateName checks only the API certificate. Peers are identified by node id, which
// package server verifies.
func certificateName(n node) []hit {
	host, _, err := net.SplitHostPort(cmp.Or(n.HTTP.Advertise, n.HTTP.Listen))
	for _, f := range n.certificates() {
		r, errRead := f.Read(n.now)
		if f.Certificate.Setting == "http.tls_cert" && err == nil && errRead == nil && !n.renews(f) && r.Certificate.Leaf.VerifyHostname(host) != nil {
			return found("http.tls_cert", host, n.NodeID)
		}
	}
	return nil
}
