package server

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pelletier/go-toml/v2"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/httpapi"
)

// A node passes on what rondo init --url has set up: to a new node with its credentials, and to a member over the
// cluster port. No route shows these settings without a join token, because they may include S3 keys.

// Types of requests between nodes, besides those of the API. These values must never change.
const (
	PublicSetupRequest   = 'p' // returns an httpapi.PublicSetup or null, as JSON
	floatingStateRequest = 'v' // returns a floatingState, as JSON
)

// PackageBackupDir is the backup directory that the package creates.
const PackageBackupDir = "/var/backups/rondo"

const publicSetupTimeout = 2 * time.Second

// IsBehindProxy reports whether a proxy or load balancer serves the public URL for this node.
func (c *Config) IsBehindProxy() bool { return c.Public.LocalProxy || len(c.HTTP.TrustedProxies) > 0 }

func (c *Config) isSetUpToServe(publicURL string) bool {
	switch p := c.Public; {
	case publicURL == "" || c.IsBehindProxy():
		return false
	case p.Listen != "" || p.AcceptTerms || p.Cert != "":
		return true
	}
	// With a private certificate and --port, init --url leaves only follow_address. On the default port, that
	// setting is instead what remains after the operator has deleted [public] in favour of a load balancer.
	const defaultPort = ":4600"
	return c.FollowAddress && (!strings.HasSuffix(c.HTTP.Listen, defaultPort) || strings.Contains(publicURL, defaultPort))
}

// describePublicSetup returns nil unless the node itself serves publicURL.
func (c *Config) describePublicSetup(publicURL string) (*httpapi.PublicSetup, error) {
	p := c.Public
	if !c.isSetUpToServe(publicURL) {
		return nil, nil
	}
	setup := &httpapi.PublicSetup{
		URL:             publicURL,
		PathPrefix:      c.HTTP.PathPrefix,
		UsesAPIPort:     p.Listen == "",
		FloatingAddress: p.FloatingAddress,
		OwnCertificate:  p.Cert != "" && !p.AcceptTerms,
		AcceptTerms:     p.AcceptTerms,
		ACMEDirectory:   p.ACMEDirectory,
		ACMEEmail:       p.ACMEEmail,
	}
	_, setup.Port, _ = net.SplitHostPort(cmp.Or(p.Listen, c.HTTP.Listen))
	_, setup.RedirectPort, _ = net.SplitHostPort(p.RedirectListen) // "" if there is none
	if p.AcceptTerms && p.ACMECA != "" {
		roots, err := os.ReadFile(p.ACMECA)
		if err != nil {
			return nil, fmt.Errorf("public.acme_ca: %w", err)
		}
		setup.ACMECA = string(roots)
	}
	return setup, c.describeBackups(&setup.BackupSetup)
}

// describeBackups adds the backup settings that differ from the defaults.
func (c *Config) describeBackups(setup *httpapi.BackupSetup) error {
	if c.Backup.To == nil {
		return nil
	}
	defaults, table := Defaults(), map[string]any{}
	for _, s := range backupSettings {
		if s.differs(c, &defaults) {
			table[strings.TrimPrefix(s.key, "backup.")] = s.get(c)
		}
	}
	besideConfig := filepath.Join(filepath.Dir(c.Cluster.CA), "..", "backups")
	isDefault := func(destination string) bool { return destination == PackageBackupDir || destination == besideConfig }
	setup.DefaultBackupDir = slices.ContainsFunc(c.Backup.To, isDefault)
	table["to"] = slices.DeleteFunc(slices.Clone(c.Backup.To), isDefault)
	text, err := toml.Marshal(table)
	setup.Backup = string(text)
	return err
}

// findPublicSetup returns this node's setup or else a peer's, because a machine may join through any node.
func (a joinAuthority) findPublicSetup() (*httpapi.PublicSetup, error) {
	c, group := a.config.current.Load(), a.node.Group()
	publicURL := group.Latest().Settings.Public.URL
	setup, err := c.describePublicSetup(publicURL)
	if setup != nil || err != nil || publicURL == "" || c.IsBehindProxy() {
		return setup, err
	}
	for _, response := range askAllPeers(context.Background(), group, PublicSetupRequest) {
		if json.Unmarshal(response, &setup) == nil && setup != nil {
			return setup, nil
		}
	}
	return nil, nil
}

// askAllPeers returns the response of each other node, which is nil if the node is down or too old.
func askAllPeers(ctx context.Context, group *cluster.Group, request byte) [][]byte {
	ctx, cancel := context.WithTimeout(ctx, publicSetupTimeout)
	defer cancel()
	nodes := group.OtherNodes()
	responses := make([][]byte, len(nodes))
	var asking sync.WaitGroup
	for i, node := range nodes {
		asking.Go(func() { responses[i], _ = group.SendPeerRequest(ctx, node, []byte{request}) })
	}
	asking.Wait()
	return responses
}

// publicSetupPeers answers this file's requests, and passes the others on.
type publicSetupPeers struct {
	httpapi.Neighbours
	group    *cluster.Group
	config   *reloader
	floating *floatingAddress
}

// Answer implements httpapi.Neighbours.
func (p publicSetupPeers) Answer(next func(ctx context.Context, request []byte) ([]byte, error)) {
	p.Neighbours.Answer(func(ctx context.Context, request []byte) ([]byte, error) {
		switch string(request) {
		case string(PublicSetupRequest):
			setup, err := p.config.current.Load().describePublicSetup(p.group.Latest().Settings.Public.URL)
			if err != nil {
				return nil, err
			}
			return json.Marshal(setup)
		case string(floatingStateRequest):
			return json.Marshal(p.floating.readState())
		}
		return next(ctx, request)
	})
}
