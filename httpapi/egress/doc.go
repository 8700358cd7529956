// Package egress guards a node's outgoing HTTP requests against server-side request forgery
// (SSRF). It provides the allowlist of hosts, and a client that enforces it and uses neither
// redirects nor proxies.
//
// Read allowlist.go, then public.go and client.go.
package egress
