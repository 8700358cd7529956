package testbed

import (
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base32"
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// credentials holds the certificate authority (CA) and the keys that all nodes share.
type credentials struct {
	binary        string // issues the certificates
	dir           string
	gossipKey     string
	encryptionKey string // the content of secrets.key
	roots         *x509.CertPool
}

func newCredentials(binary, dir string) (*credentials, error) {
	encryptionKey := base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(randomKey())
	c := &credentials{
		binary:        binary,
		dir:           dir,
		gossipKey:     base64.StdEncoding.EncodeToString(randomKey()),
		encryptionKey: "rondo_key_" + strings.ToLower(encryptionKey) + "\n",
		roots:         x509.NewCertPool(),
	}
	if err := runCommand("", binary, "tls", "ca", "--dir", dir); err != nil {
		return nil, err
	}
	ca, err := os.ReadFile(filepath.Join(dir, "ca.crt"))
	c.roots.AppendCertsFromPEM(ca)
	return c, err
}

func randomKey() []byte {
	key := make([]byte, 32)
	_, _ = rand.Read(key) // never fails
	return key
}

// clusterTLSMode returns a machine's setting cluster.tls. To stall a snapshot, the relay must recognise
// it, so with stalls the first read replica talks to the other nodes in plaintext.
func (b *Testbed) clusterTLSMode(at int, stalls bool) string {
	switch {
	case !stalls || b.count == b.Voters:
		return "required"
	case at == b.Voters:
		return "off"
	default:
		return "optional"
	}
}

// serverFlags returns the flags that encrypt the ports of a machine.
func (c *credentials) serverFlags(machine, clusterMode string) []string {
	if c == nil {
		return nil
	}
	base := filepath.Join(c.dir, machine)
	flags := []string{"--http-tls-cert", base + ".crt", "--http-tls-key", base + ".key", "--gossip-secret-key", c.gossipKey}
	if clusterMode == "off" {
		return flags
	}
	return append(flags, "--cluster-tls", clusterMode, "--cluster-tls-ca", filepath.Join(c.dir, "ca.crt"),
		"--cluster-tls-cert", base+".crt", "--cluster-tls-key", base+".key")
}

// installCredentials gives a machine the encryption key and a certificate for its current node id.
// The disk must not be mounted.
func (b *Testbed) installCredentials(at int) error {
	c := b.credentials
	if c == nil {
		return nil
	}
	if err := runCommand("", c.binary, "tls", "node", b.ID(at), "--host", b.network.address(at), "--dir", c.dir, "--force"); err != nil {
		return err
	}
	for _, extension := range []string{".crt", ".key"} {
		if err := os.Rename(filepath.Join(c.dir, b.ID(at)+extension), filepath.Join(c.dir, MachineName(at)+extension)); err != nil {
			return err
		}
	}
	data := b.nodes[at].disk.offlineDataDir()
	return errors.Join(os.MkdirAll(data, 0o700), os.WriteFile(filepath.Join(data, "secrets.key"), []byte(c.encryptionKey), 0o600))
}

// ClientTLS returns a configuration that trusts the nodes, or nil without Options.TLS.
func (b *Testbed) ClientTLS() *tls.Config {
	if b.credentials == nil {
		return nil
	}
	return &tls.Config{RootCAs: b.credentials.roots}
}

// OwnerKey returns the credential that a running node accepts until it restarts.
func (b *Testbed) OwnerKey(at int) (string, error) {
	key, err := os.ReadFile(filepath.Join(b.DataDir(at), "owner.key"))
	return strings.TrimSpace(string(key)), err
}
