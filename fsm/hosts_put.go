package fsm

import (
	"fmt"
	"slices"

	"github.com/rondohq/rondo/fsm/store"
)

// Limits of a list of hosts.
const (
	MaxHosts     = 200
	maxHostRunes = 260 // a name of 253 bytes, and a port
)

// PutHosts sets the public hosts that webhooks, rules and connectors may call, besides those in the
// nodes' `webhook_hosts` setting.
type PutHosts struct {
	// The hosts, at most 200: `crm.example.com` for the ports 80 and 443, `crm.example.com:8443`, or
	// `*.example.com` for all subdomains. A host is never called at a loopback, private or
	// link-local address.
	Hosts []string `json:"allowed" cbor:"1,keyasint,omitempty"`
}

// Check implements Command.
func (c PutHosts) Check() error {
	var check store.Checker
	if n := len(c.Hosts); n > MaxHosts {
		check.Add("/allowed", "too_many", "%d items, but at most %d are allowed", n, MaxHosts)
		return check.Err()
	}
	for i, host := range c.Hosts {
		pointer := fmt.Sprintf("/allowed/%d", i)
		if check.Text(pointer, host, maxHostRunes); slices.Contains(c.Hosts[:i], host) {
			check.Add(pointer, "duplicate", "%q is listed twice", store.ClipText(host))
		}
	}
	return check.Err()
}

func (PutHosts) isAllowed(*Tx, store.Agent) bool { return false }

func (PutHosts) target(s *store.State) Target {
	return Target{"hosts", "allowed", s.Settings.Egress.Revision > 0, s.Settings.Egress.Revision, true}
}

func (c PutHosts) apply(tx *Tx) (store.Result, error) {
	e := &tx.Settings.Egress
	if slices.Equal(e.Hosts, c.Hosts) {
		return store.Result{}, nil
	}
	created := e.Revision == 0
	e.Hosts, e.Revision = store.OrNil(c.Hosts), tx.Seq
	return store.Result{Created: created}, nil
}

// NoteNodeSettings records the leader's settings that must be equal on all nodes.
type NoteNodeSettings struct {
	// The settings.
	Settings store.NodeSettings `json:"settings" cbor:"1,keyasint"`
}

// Check implements Command.
func (c NoteNodeSettings) Check() error {
	var check store.Checker
	if n := len(c.Settings.WebhookHosts); n > MaxHosts {
		check.Add("/settings/webhook_hosts", "too_many", "%d items, but at most %d are allowed", n, MaxHosts)
	}
	check.OneOf("/settings/admin_hosts", c.Settings.AdminHosts, "on", "off")
	return check.Err()
}

func (c NoteNodeSettings) apply(tx *Tx) (store.Result, error) {
	c.Settings.WebhookHosts = store.OrNil(c.Settings.WebhookHosts)
	tx.Settings.Egress.Leader = c.Settings
	return store.Result{}, nil
}
