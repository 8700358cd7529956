package join

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/cmd/rondo/command/access"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

const initHelp = `Create a secure cluster, with this machine as its first node. The cluster has its
own certificate authority (CA), mTLS between nodes, encrypted gossip, HTTPS and
access control. Certificates renew themselves, and backups are on.

The command prints the rondo join command for the other machines, and a link at
which the first admin sets a password.

With --url, it sets up one production server. It keeps the data of a trial, stores
the public URL, and serves port 443 unless you pass --port. For a
certificate that browsers trust, add --accept-terms, --tls-cert or --behind-proxy.
Before you add machines for failover, add --floating-address. Repeat the command
to change any of these. See /manual/one-server.

` + machineHelp

type initOptions struct {
	localMachine
	joinTokenLimits
	admin, caCert, caKey, output string

	public         publicOptions
	wantsJoinToken bool // with --url
}

// An initResult is what the operator needs next. Its secrets are shown only once.
type initResult struct {
	Node        string `json:"node"`
	Server      string `json:"server"`
	CA          string `json:"ca_file"`
	JoinCommand string `json:"join_command"`
	JoinToken   string `json:"join_token"`
	SignInLink  string `json:"sign_in_link"`
	URL         string `json:"url,omitempty"`

	expires string
}

// InitCommand returns `rondo init`.
func InitCommand() *cobra.Command {
	var o initOptions
	cmd := &cobra.Command{
		Use: "init", Short: "Create a secure cluster on this machine", Long: initHelp, Args: cobra.NoArgs,
		Example: `  sudo rondo init --url https://rondo.example.com --accept-terms
  sudo rondo init --host rondo.example.com
  sudo rondo init --uses 4                              # for five nodes
  sudo rondo init --ca-cert ca.crt --ca-key ca.key      # with your own CA
  rondo init --config n1/rondo.toml --address 127.0.0.1 --node-id n1`,
	}
	o.localMachine.addFlags(cmd, "its only one")
	o.joinTokenLimits.addTokenFlags(cmd, 2)
	o.public.addFlags(cmd)
	f := cmd.Flags()
	f.StringVar(&o.admin, "admin", access.FirstAdmin, "agent id of the first admin")
	f.StringVar(&o.caCert, "ca-cert", "", "certificate of your own CA and of the CAs above it (PEM file), instead of a new one")
	f.StringVar(&o.caKey, "ca-key", "", "private key of --ca-cert; every node gets a copy")
	f.StringVarP(&o.output, "output", "o", "text", "output format: text or json")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if err := errors.Join(o.validate(), o.resolveFlags(cmd), o.public.resolve(cmd)); err != nil {
			return err
		}
		if o.public.url != nil {
			return o.setUpOneServer(cmd)
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), o.timeout)
		defer cancel()
		if o.isSetUp() {
			o.warnOfIgnoredFlags(cmd)
			o.warnOfIgnoredAccessFlags(cmd)
			o.logf("This machine is already set up as node %s, so its settings stay as they are.\nFor a join command, run: %[2]s join-token create\nFor a sign-in link, run: %[2]s agent invite %s",
				o.previousConfig.NodeID, o.cliInvocation(), o.admin)
			_, err := o.start(ctx)
			return err
		}
		result, err := o.createCluster(ctx)
		if err != nil {
			return err
		}
		_, err = o.start(ctx)
		return errors.Join(err, o.print(cmd, result)) // the secrets are valid even if the start failed
	}
	return cmd
}

func (o *initOptions) validate() error {
	switch {
	case (o.caCert == "") != (o.caKey == ""):
		return cli.UsageErrorf("--ca-cert and --ca-key must be specified together; to keep the CA's key off the nodes, see /manual/security#manual-setup")
	case !idPattern.MatchString(o.admin):
		return cli.UsageErrorf("--admin is %q: use an id such as ana, of at most 64 letters, digits and . _ : @ + -", o.admin)
	case o.output != "text" && o.output != "json":
		return cli.UsageErrorf("--output is %q: use text or json", o.output)
	}
	return o.joinTokenLimits.validate()
}

// createCluster sets up the node and its cluster, and leaves the node stopped.
func (o *initOptions) createCluster(ctx context.Context) (initResult, error) {
	if o.address == "" {
		all, err := hostaddress.ListOwn(o.previousConfig.Public.FloatingAddress)
		if err == nil {
			o.address, err = soleReachableAddress(all)
		}
		if err != nil {
			return initResult{}, err
		}
	}
	if err := o.checkUnused(ctx); err != nil {
		return initResult{}, err
	}
	own, credentials, err := o.createCredentials()
	if err != nil {
		return initResult{}, err
	}
	if err := o.clearPreviousNode(ctx); err != nil {
		return initResult{}, err
	}
	if err := o.writeNodeFiles(own.Key, credentials); err != nil {
		return initResult{}, err
	}
	if o.public.url != nil {
		if err := o.writePublicDraft(o.draftConfigPath()); err != nil {
			return initResult{}, err
		}
	}
	if err := o.enableBackupsInDraft(httpapi.BackupSetup{}); err != nil {
		return initResult{}, err
	}
	result, err := o.bootstrapCluster(ctx)
	if err != nil {
		return initResult{}, fmt.Errorf("create the cluster: %w\nCorrect the cause and run rondo init again", err)
	}
	return result, o.commitConfig()
}

// createCredentials creates what the first node would otherwise get from a join.
func (o *initOptions) createCredentials() (own pki.KeyPair, c httpapi.JoinCredentials, err error) {
	now := time.Now()
	ca, err := pki.NewCA(now)
	if o.caCert != "" {
		if ca, err = pki.ReadCA(o.caCert, o.caKey); err != nil {
			return own, c, cli.UsageErrorf("--ca-cert and --ca-key: %w", err)
		}
		if err := ca.CheckChain(o.caCert, now); err != nil {
			return own, c, cli.UsageErrorf("--ca-cert: %w", err)
		}
		if err := o.checkNameConstraints(ca.Chain()); err != nil {
			return own, c, err
		}
	}
	var errKey error
	if own.Key, errKey = pki.NewKey(); err != nil || errKey != nil {
		return own, c, errors.Join(err, errKey)
	}
	// The node adds the names of --host when it starts.
	if own.Certificate, err = ca.SignNode(o.id, []string{o.address}, own.Key.Public(), now); err != nil {
		return own, c, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca.Certificate)
	if err := wire.VerifyNodeCertificate([]*x509.Certificate{own.Certificate}, roots); err != nil {
		return own, c, cli.UsageErrorf("--ca-cert cannot issue node certificates (%w): use a valid CA that permits server authentication "+
			"and has no directory name constraints", err)
	}
	caKey, err := ca.EncodeKeyFile()
	gossipKey := make([]byte, 32)
	_, _ = rand.Read(gossipKey) // it never fails
	return own, httpapi.JoinCredentials{
		Certificate: string(ca.EncodeChain(own.Certificate)), CA: string(pki.EncodeCertificates(ca.Certificate)), CAKey: string(caKey),
		// Without any address to join, a node would not look for its peers at their last known hosts.
		Gossip: httpapi.JoinGossip{Join: []string{o.addressAtPortOffset(2)}, Label: server.Defaults().Gossip.Label, SecretKey: base64.StdEncoding.EncodeToString(gossipKey)},
	}, err
}

// bootstrapCluster runs the node once to bootstrap the cluster. Until access control is on, the node accepts
// only its owner key. It stops when this command closes its pipe or dies.
func (o *initOptions) bootstrapCluster(ctx context.Context) (initResult, error) {
	var c server.Config
	if err := c.LoadFile(o.draftConfigPath()); err != nil {
		return initResult{}, err
	}
	ready, errReady := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	alive, held, err := os.Pipe()
	if err := errors.Join(err, errReady); err != nil {
		return initResult{}, fmt.Errorf("start the node: %w", err)
	}
	args := []string{"--config", o.draftConfigPath(), "--supervised", "--public-listen=", "--public-acme-accept-terms=false"}
	if !o.keepsData {
		args = append(args, "--cluster-initial-voters", o.id+"="+o.addressAtPortOffset(1), "--gossip-join=", "--backup-to=")
	}
	var log bytes.Buffer
	p, err := o.spawn(func(cmd *exec.Cmd) { cmd.Stderr, cmd.ExtraFiles = &log, []*os.File{ready, alive} }, args...)
	if err := errors.Join(err, ready.Close(), alive.Close()); err != nil {
		return initResult{}, errors.Join(err, held.Close())
	}
	defer func() {
		_ = held.Close() // nothing was written
		<-p.ended
	}()
	api, err := o.awaitReady(ctx, c, p.exitedCheck(log.Bytes))
	if err != nil {
		return initResult{}, err
	}
	defer api.Close()
	if err := createEncryptionKey(ctx, api); err != nil {
		return initResult{}, err
	}
	if o.public.url != nil {
		return o.configureCluster(ctx, api)
	}
	return o.enableAccessControl(ctx, api)
}

// createEncryptionKey creates secrets.key unless the cluster has a key, so that it can be saved before the first secret exists.
func createEncryptionKey(ctx context.Context, api *client.Client) error {
	if _, err := api.Do(ctx, http.MethodPost, "/v1/cluster/secrets-key", cli.Doc{}, nil); err != nil {
		return fmt.Errorf("create the encryption key: %w", err)
	}
	return nil
}

// enableAccessControl starts access control, and creates the first admin and the first join token.
func (o *initOptions) enableAccessControl(ctx context.Context, api *client.Client) (initResult, error) {
	link, admin := secret.New(), "/v1/agents/"+o.admin
	for _, r := range []struct {
		method, path string
		body         map[string]string
	}{
		// Nobody learns the secret of the first API token. Admins sign in, or use sudo on a node.
		{http.MethodPost, "/v1/access/start", map[string]string{"secret_sha256": secret.HexHash(secret.New())}},
		{http.MethodPut, admin, map[string]string{"name": o.admin, "role": "admin"}},
		{http.MethodPost, admin + "/invite", map[string]string{"secret_sha256": secret.HexHash(link)}},
	} {
		if _, err := api.Do(ctx, r.method, r.path, r.body, nil); err != nil {
			return initResult{}, fmt.Errorf("%s %s: %w", r.method, r.path, err)
		}
	}
	token, err := o.joinTokenLimits.createToken(ctx, api, "init", o.addressAtPortOffset(0))
	site := "https://" + o.addressAtPortOffset(0)
	return initResult{o.id, site, o.tlsPath(caFile), token.JoinCommand, token.Token, site + "/set-password#" + link, "", token.ExpiresAt}, err
}

func (o *initOptions) print(cmd *cobra.Command, r initResult) error {
	if o.output == "json" {
		return json.NewEncoder(cmd.OutOrStdout()).Encode(r)
	}
	if !o.isPackageInstall() {
		r.JoinCommand = strings.TrimPrefix(r.JoinCommand, "sudo ") + " --config FILE"
	}
	_, err := fmt.Fprintf(cmd.OutOrStdout(), `
The cluster is created, with mTLS, encrypted gossip, HTTPS and access control.

Run this on each other machine. It works for %s, until %s:

  %s

Open this link to set the password of the first admin, %s. It works once, for three days:

  %s

Browsers and clients must trust the CA certificate, %s.
Backups are on. Next, store them on another machine, and set up monitoring; see /manual/install on any node.
`, cli.FormatCount(o.uses, "machine"), r.expires, r.JoinCommand, o.admin, r.SignInLink, r.CA)
	return err
}
