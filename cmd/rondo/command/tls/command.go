// Package tls implements `rondo tls`, which creates a certificate authority (CA) and
// certificates for a small deployment.
//
// It works offline. Certificates from any other CA also work if they have the properties that
// package pki sets.
//
// Start with this file, then pair.go (files).
package tls

import (
	"crypto/x509"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
)

const commandHelp = `Create TLS certificates: first a certificate authority (CA), then one certificate
per node for its API and cluster ports, and client certificates if nodes require
mTLS. Files are written to --dir in PEM format. Private keys are readable only by
their owner.

Keep ca.key away from nodes and clients: anyone who has it can impersonate a node.
To enable TLS on a running cluster, see
/manual/security#enable-tls-on-a-running-cluster. For a new cluster, rondo init
and rondo join create and renew all certificates for you.`

const commandExamples = `  rondo tls ca
  rondo tls node n1 --host 10.0.0.1 --host n1.example.com
  rondo tls client ana`

// A place is the directory of the certificate files.
type place struct {
	dir   string
	force bool
}

// Command returns `rondo tls`.
func Command() *cobra.Command {
	var at place
	cmd := &cobra.Command{Use: "tls", Short: "Create TLS certificates for nodes and clients", Long: commandHelp, Example: commandExamples}
	f := cmd.PersistentFlags()
	f.StringVar(&at.dir, "dir", ".", "directory for ca.crt, ca.key and the generated files")
	f.BoolVar(&at.force, "force", false, "overwrite existing files")
	cmd.AddCommand(at.ca(), at.node(), at.client())
	return cmd
}

func (p *place) ca() *cobra.Command {
	return &cobra.Command{
		Use:   "ca",
		Short: "Create a certificate authority (CA), valid for 10 years",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			made, err := pki.NewAuthority(time.Now())
			if err != nil {
				return err
			}
			if err := p.write(authorityName, made); err != nil {
				return err
			}
			return say(cmd.OutOrStdout(), `%s is the CA certificate, valid until %s. Keep its private key, %s, away from the nodes.
Next, create a certificate for each node, with the host names and addresses that clients use:

  rondo tls node n1 --host 10.0.0.1%s
`, p.path(authorityName, certificateEnd), day(made.Certificate.NotAfter), p.path(authorityName, keyEnd), p.flag())
		},
	}
}

func (p *place) node() *cobra.Command {
	var hosts []string
	cmd := &cobra.Command{
		Use:     "node ID",
		Short:   "Create a node certificate for both ports, valid for one year",
		Example: "  rondo tls node n1 --host 10.0.0.1 --host n1.example.com",
		Args:    cobra.ExactArgs(1),
	}
	cmd.Flags().StringArrayVar(&hosts, "host", nil, "host name or IP address that clients use for the node (repeatable); localhost is always included")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		id := args[0]
		template, err := pki.ForNode(id, hosts)
		if err != nil {
			return cli.Usage("%w", err)
		}
		made, err := p.issue(id, template)
		if err != nil {
			return err
		}
		return say(cmd.OutOrStdout(), `%s is the certificate of node %s, valid until %s for %s.
Copy it, its private key and %s to the node. Add these lines to its rondo.toml, adjusting the paths:

[http]
tls_cert = %q
tls_key = %q

[cluster]
tls = "required"          # on a running cluster without TLS, use "optional" first; see /manual/security
tls_cert = %q
tls_key = %q
tls_ca = %q
`, p.path(id, certificateEnd), id, day(made.Certificate.NotAfter), strings.Join(pki.NamesOf(made.Certificate), ", "), p.path(authorityName, certificateEnd),
			p.full(id, certificateEnd), p.full(id, keyEnd), p.full(id, certificateEnd), p.full(id, keyEnd), p.full(authorityName, certificateEnd))
	}
	return cmd
}

func (p *place) client() *cobra.Command {
	return &cobra.Command{
		Use:   "client NAME",
		Short: "Create a client certificate for mTLS, valid for one year",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			made, err := p.issue(name, pki.ForClient(name))
			if err != nil {
				return err
			}
			return say(cmd.OutOrStdout(), `%s is the certificate of client %s, valid until %s. To require client certificates, add this to each rondo.toml:

[http]
tls_client_ca = %q

To use the certificate:

  rondo cluster status --server https://n1:4600 --tls-ca %s --tls-cert %s --tls-key %s
`, p.path(name, certificateEnd), name, day(made.Certificate.NotAfter), p.full(authorityName, certificateEnd),
				p.path(authorityName, certificateEnd), p.path(name, certificateEnd), p.path(name, keyEnd))
		},
	}
}

// issue signs a certificate with the CA and writes it to disk.
func (p *place) issue(name string, template *x509.Certificate) (pki.Pair, error) {
	if err := checkName(name); err != nil {
		return pki.Pair{}, err
	}
	authority, err := p.readAuthority()
	if err != nil {
		return pki.Pair{}, err
	}
	var made pki.Pair
	if made.Key, err = pki.NewKey(); err != nil {
		return pki.Pair{}, err
	}
	now := time.Now()
	made.Certificate, err = authority.Sign(template, made.Key.Public(), now, now.AddDate(1, 0, 0))
	if err != nil {
		return pki.Pair{}, err
	}
	return made, p.write(name, made)
}

// checkName rejects names that are unsafe as file names or would overwrite the CA's files.
func checkName(name string) error {
	if name == authorityName {
		return cli.Usage("%q is reserved for the CA's files: choose another name", name)
	}
	if name == "" || name[0] == '.' || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`/\:*?"<>|`, r) }) {
		return cli.Usage("%q is not a valid file name: use letters, digits, - and _", name)
	}
	return nil
}

func (p *place) path(name, end string) string { return filepath.Join(p.dir, name+end) }

// full returns an absolute path, for use in a configuration file.
func (p *place) full(name, end string) string {
	if full, err := filepath.Abs(p.path(name, end)); err == nil {
		return full
	}
	return p.path(name, end)
}

// flag returns the --dir flag for suggested commands, or "" for the default.
func (p *place) flag() string {
	if p.dir == "." {
		return ""
	}
	return " --dir " + p.dir
}

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }

func say(out io.Writer, says string, args ...any) error {
	_, err := fmt.Fprintf(out, says, args...)
	return err
}
