package join

import (
	"cmp"
	"context"
	"crypto"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	recoverycommand "github.com/rondohq/rondo/cmd/rondo/command/recovery"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi"
	"github.com/rondohq/rondo/httpapi/client"
)

const joinHelp = `Add this machine to a cluster that was created with rondo init. ADDRESS is the API
address of any running node. rondo init and rondo join-token create print the
whole command.

The join token identifies the cluster's certificate authority (CA), and is sent
only to a server that the CA has signed. The node's private key is generated here
and never leaves this machine. The node enters only the cluster that issued the
token. Your own API certificate and http.tls_client_ca are kept. With --replace, so
are the node's address, ports and advertise settings, unless you give new ones.

The node takes backups like the node at ADDRESS. If the cluster was set up with
rondo init --url and has no proxy, it also serves that URL and shares the floating
address. On a node that has already joined, --serve-url copies those settings from
ADDRESS and restarts the node. That needs no token.

` + machineHelp

const (
	tokenEnv       = "RONDO_JOIN_TOKEN"
	dialTimeout    = 10 * time.Second
	requestTimeout = time.Minute
)

type joinOptions struct {
	localMachine
	token, tokenFile string
	https            tlsfiles.Files // for an API that uses certificates of another CA

	server, secret, pin string
	hasNodeID           bool // --node-id was given

	servesURL bool
	public    publicOptions   // only the URL and the certificate's files
	inherited *inheritedSetup // nil if there is nothing to inherit
}

// JoinCommand returns `rondo join`.
func JoinCommand() *cobra.Command {
	o := joinOptions{https: tlsfiles.Files{CA: tlsfiles.File{Setting: "--tls-ca"}, Certificate: tlsfiles.File{Setting: "--tls-cert"}, Key: tlsfiles.File{Setting: "--tls-key"}}}
	cmd := &cobra.Command{
		Use: "join ADDRESS", Short: "Add this machine to a cluster", Long: joinHelp, Args: cobra.ExactArgs(1),
		Example: `  sudo rondo join 10.0.0.1:4600 --token TOKEN
  sudo rondo join 10.0.0.1:4600 --token-file token.txt --node-id n4
  sudo rondo join 10.0.0.1:4600 --serve-url`,
	}
	o.addFlags(cmd, "the one that reaches ADDRESS")
	f := cmd.Flags()
	f.StringVar(&o.token, "token", "", "the join token ("+tokenEnv+")")
	f.StringVar(&o.tokenFile, "token-file", "", "file that contains the join token, which keeps it out of the process list")
	f.StringVar(&o.https.CA.Path, "tls-ca", "", "PEM file of the CA of the API's certificate, if that is not the cluster's CA")
	f.StringVar(&o.https.Certificate.Path, "tls-cert", "", "client certificate, if the API requires mTLS")
	f.StringVar(&o.https.Key.Path, "tls-key", "", "private key for --tls-cert")
	f.BoolVar(&o.servesURL, "serve-url", false, "on a node that has joined: copy the settings for the public URL and backups from ADDRESS")
	f.StringVar(&o.public.certFile, "public-cert", "", "your own certificate for the public URL (PEM file), if the cluster uses one")
	f.StringVar(&o.public.keyFile, "public-key", "", "private key of --public-cert (default: in the same file, or NAME.key or privkey.pem)")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		o.hasNodeID = o.id != ""
		if err := errors.Join(o.readServer(args[0]), o.resolveFlags(cmd), o.readToken()); err != nil {
			return err
		}
		if o.public.keyFile != "" && o.public.certFile == "" {
			return cli.UsageErrorf("--public-key requires --public-cert")
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), o.timeout)
		defer cancel()
		if o.replace && o.hasFollowedCluster(ctx) {
			o.replace = false // emptying a member would cost it its id
		}
		if o.replace {
			o.keepPreviousAddresses(cmd.Flags().Changed("port"))
		}
		o.clientTLS = o.https
		o.keepsAPITLS = true
		outcome := "has joined the cluster"
		if o.isSetUp() {
			outcome = "was already a member of the cluster,"
			o.warnOfIgnoredFlags(cmd)
			if o.servesURL {
				return o.serveURL(ctx, cmd.OutOrStdout())
			}
		}
		if err := o.setUp(ctx); err != nil {
			return err
		}
		return o.startAndReport(ctx, cmd.OutOrStdout(), outcome)
	}
	return cmd
}

func (o *joinOptions) startAndReport(ctx context.Context, out io.Writer, outcome string) error {
	api, err := o.start(ctx)
	if err != nil {
		return err
	}
	if api == nil {
		return o.describeInheritance(ctx, out)
	}
	defer api.Close()
	warnOfUnfinishedUpgrade(ctx, api, o.progress)
	if err := fetchSecretsKey(ctx, api, o.id); err != nil {
		return fmt.Errorf("the node has joined, but lacks the encryption key for connector secrets: %w; run rondo connector key", err)
	}
	address := api.Servers()[0]
	if o.inherited != nil { // the client uses loopback
		address = "https://" + o.addressAtPortOffset(0)
	}
	fmt.Fprintf(out, "Node %s %s and is ready at %s.\n", o.id, outcome, address)
	if err := o.describeInheritance(ctx, out); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "To see the nodes and their votes, run: %s cluster status\n", o.cliInvocation())
	return err
}

func (o *joinOptions) readServer(address string) error {
	o.server = strings.TrimSuffix(strings.TrimPrefix(address, "https://"), "/")
	if _, _, err := net.SplitHostPort(o.server); err != nil {
		o.server = net.JoinHostPort(strings.Trim(o.server, "[]"), "4600")
	}
	if host, _, _ := net.SplitHostPort(o.server); strings.Contains(o.server, "/") || net.ParseIP(host) == nil && !hostPattern.MatchString(host) || strings.HasPrefix(host, "rondo_") {
		return cli.UsageErrorf("the first argument must be the HTTPS address of a node, such as 10.0.0.1:4600; pass the join token with --token")
	}
	return nil
}

func (o *joinOptions) readToken() (err error) {
	if o.servesURL && o.isSetUp() {
		return nil
	}
	if o.tokenFile != "" {
		if o.token, err = cli.ReadSecret(o.tokenFile); err != nil {
			return cli.UsageErrorf("--token-file: %w", err)
		}
	}
	text := strings.TrimSpace(cmp.Or(o.token, os.Getenv(tokenEnv)))
	if !tokenPattern.MatchString(text) {
		return cli.UsageErrorf("--token is missing or incomplete: copy the whole command that rondo init or rondo join-token create printed")
	}
	o.secret, o.pin, _ = strings.Cut(text, ".")
	return nil
}

// setUp obtains the node's credentials and writes its files, unless an earlier run has.
func (o *joinOptions) setUp(ctx context.Context) error {
	if o.isSetUp() {
		bundle, _ := os.ReadFile(o.previousConfig.Cluster.CA) // an unreadable CA counts as another one
		if o.findPinnedCA(bundle) == nil {
			return fmt.Errorf("this machine is node %s of another cluster. To stop that node and move its data aside, add --replace. Nothing was changed", o.previousConfig.NodeID)
		}
		if o.isInOtherCluster(ctx) {
			return notMemberWithSameCAError(o.previousConfig.NodeID)
		}
		o.id = o.previousConfig.NodeID
		o.logf("This machine is already set up as node %s, so its settings stay as they are.", o.id)
		return nil
	}
	trust, err := o.verifiedTLSConfig(ctx)
	if err != nil {
		return err
	}
	if err := o.checkUnused(ctx); err != nil {
		return err
	}
	key, err := o.loadOrCreateKey()
	if err != nil {
		return err
	}
	credentials, err := o.requestCredentials(ctx, trust, key)
	if err != nil {
		return err
	}
	if err := o.planInheritance(ctx, credentials.Public, o.addressAtPortOffset(0)); err != nil {
		return err
	}
	wasReplaced := recovery.CheckDecision(o.dataDir, recovery.Rejoin) == nil
	if err := o.clearPreviousNode(ctx); err != nil {
		return err
	}
	if wasReplaced {
		if err := recoverycommand.SaveLostWrites(o.dataDir, o.progress); err != nil {
			o.logf("Warning: %v.", err) // damaged data is a reason to replace a node
		}
	}
	if err := o.writeNodeFiles(key, credentials); err != nil {
		return err
	}
	if o.inherited != nil {
		err = o.writeInheritedDraft(o.draftConfigPath())
	} else {
		err = o.enableBackupsInDraft(credentials.Backups)
	}
	if err != nil {
		return err
	}
	if err := o.bindToCluster(credentials.ClusterID); err != nil {
		return err
	}
	return o.commitConfig()
}

// bindToCluster stores the cluster's id before the node's first start. Otherwise the first leader to
// call would get the node, and a replaced cluster has the same CA.
func (o *joinOptions) bindToCluster(clusterID string) error {
	_, err := storage.ReplaceDataDirectory(o.dataDir, storage.ClusterSeed{NodeID: o.id, ClusterID: clusterID})
	return err
}

// hasFollowedCluster reports whether this machine's node has moved to the server's cluster by itself,
// and was not removed since.
func (o *joinOptions) hasFollowedCluster(ctx context.Context) bool {
	previous := o.previousConfig
	lineage, _ := recovery.ReadLineage(previous.DataDir) // an unreadable directory is replaced
	keepsID := !o.hasNodeID || o.id == previous.NodeID
	return lineage.HasFollowed() && keepsID && previous.Cluster.CAKey != "" && o.callAsPreviousNode(ctx) == nil
}

// isInOtherCluster reports whether the server rejects this machine's data as another cluster's. The
// CA cannot tell, because a restore or recovery keeps it. A server that cannot be asked proves
// nothing, so that the command can be repeated while that server is down.
func (o *joinOptions) isInOtherCluster(ctx context.Context) bool {
	return errors.Is(o.callAsPreviousNode(ctx), wire.ErrOtherCluster)
}

// callAsPreviousNode calls the server's cluster port with the ids and certificate of this machine's node.
func (o *joinOptions) callAsPreviousNode(ctx context.Context) error {
	pool, err := o.openPoolAsPreviousNode()
	if err != nil {
		return err
	}
	defer pool.Close()
	_, err = recovery.FetchLogReport(ctx, pool, o.serverClusterAddress(), 0)
	return err
}

func (o *joinOptions) openPoolAsPreviousNode() (*wire.Pool, error) {
	c := o.previousConfig.Cluster
	id, _ := storage.ClusterIDOf(o.previousConfig.DataDir) // the node reports an unreadable directory
	own, err := tlsfiles.Files{Certificate: tlsfiles.File{Path: c.Cert}, Key: tlsfiles.File{Path: c.Key}, CA: tlsfiles.File{Path: c.CA}}.Read(time.Now())
	if id == "" || err != nil {
		return nil, cmp.Or(err, recovery.ErrNoState)
	}
	return wire.NewPool(wire.Options{NodeID: o.previousConfig.NodeID, ClusterID: func() string { return id }, TLS: &wire.TLS{
		Required: true, Credentials: func() (*tls.Certificate, *x509.CertPool) { return own.Certificate, own.CAPool },
	}})
}

func (o *joinOptions) serverClusterAddress() string {
	host, port, _ := net.SplitHostPort(o.server) // readServer has checked it
	api, _ := strconv.Atoi(port)                 // otherwise the call fails
	return net.JoinHostPort(host, strconv.Itoa(api+1))
}

// notMemberWithSameCAError is the error for a machine whose node trusts the cluster's CA but is not its member.
func notMemberWithSameCAError(nodeID string) error {
	return fmt.Errorf("this machine is node %s of another cluster with the same CA, such as the one before a restore or recovery. "+
		"Starting it could cause split brain. To stop that node and move its data aside, add --replace. Nothing was changed", nodeID)
}

// findPinnedCA returns the CA in bundle that the token names, or nil.
func (o *joinOptions) findPinnedCA(bundle []byte) *x509.Certificate {
	list, _ := pki.ParseCertificates(bundle) // nothing is pinned in an invalid bundle
	if at := slices.IndexFunc(list, func(c *x509.Certificate) bool { return pki.PublicKeyPin(c) == o.pin }); at >= 0 {
		return list[at]
	}
	return nil
}

// verifiedTLSConfig verifies the server without sending it anything, and returns the TLS settings for it.
// The connection also reveals which of this machine's addresses reaches the cluster.
func (o *joinOptions) verifiedTLSConfig(ctx context.Context) (*tls.Config, error) {
	given, err := o.https.Read(time.Now())
	if err != nil {
		return nil, cli.UsageErrorf("%w", err)
	}
	trust := &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: given.CAPool}
	if given.CAPool == nil {
		trust.InsecureSkipVerify, trust.VerifyConnection = true, o.verifyServer // the CA is known only by its pin
		trust.NextProtos = []string{"http/1.1", tlsfiles.NodeCertificateProtocol}
	}
	if given.Certificate != nil {
		trust.Certificates = []tls.Certificate{*given.Certificate}
	}
	dialer := tls.Dialer{NetDialer: &net.Dialer{Timeout: dialTimeout}, Config: trust}
	conn, err := dialer.DialContext(ctx, "tcp", o.server)
	if failed := (*net.OpError)(nil); errors.As(err, &failed) && failed.Op == "dial" {
		err = fmt.Errorf("%w; check that the node is running and that no firewall blocks the port", failed.Err)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot join through %s: %w. The token was not sent", o.server, err)
	}
	if o.address == "" {
		o.address, _, _ = net.SplitHostPort(conn.LocalAddr().String()) // a TCP address has this form
	}
	_ = conn.Close() // nothing was written
	if secure, ok := conn.(*tls.Conn); ok && given.CAPool == nil {
		return trust, o.checkNameConstraints(secure.ConnectionState().PeerCertificates[1:])
	}
	return trust, nil
}

// verifyServer accepts a server whose certificate is signed by the pinned CA and names its address.
func (o *joinOptions) verifyServer(s tls.ConnectionState) error {
	ca := o.findPinnedCA(pki.EncodeCertificates(s.PeerCertificates...))
	if ca == nil {
		return errors.New("its certificate is not from the CA in the join token, so it is another cluster or a proxy; use the address of a node")
	}
	roots := x509.NewCertPool()
	roots.AddCert(ca)
	host, _, _ := net.SplitHostPort(o.server) // readServer has checked it
	if _, err := s.PeerCertificates[0].Verify(x509.VerifyOptions{Roots: roots, DNSName: host}); err != nil {
		return fmt.Errorf("%w; use the node's own address, and check both machines' clocks", err)
	}
	return nil
}

// loadOrCreateKey returns the node's private key: that of an earlier attempt, or else a new one.
func (o *joinOptions) loadOrCreateKey() (crypto.Signer, error) {
	if text, err := os.ReadFile(o.tlsPath(joinKeyFile)); err == nil {
		if key, err := pki.ParseKey(text); err == nil {
			return key, nil
		}
	}
	key, err := pki.NewKey()
	if err != nil {
		return nil, err
	}
	text, err := pki.EncodeKey(key)
	if err := errors.Join(err, o.makeDirs()); err != nil {
		return nil, err
	}
	return key, pki.WriteFile(o.tlsPath(joinKeyFile), text, pki.PrivateFileMode)
}

// requestCredentials has the cluster sign the node's certificate. The id of a removed node cannot be used again,
// so a reinstalled machine gets a suffix on its host name.
func (o *joinOptions) requestCredentials(ctx context.Context, trust *tls.Config, key crypto.Signer) (c httpapi.JoinCredentials, err error) {
	api, err := client.New(client.Options{Servers: []string{"https://" + o.server}, TLS: trust})
	if err != nil {
		return c, err
	}
	defer api.Close()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	request := func() error {
		csr, err := pki.NewCSR(o.id, []string{o.address}, key)
		if err == nil {
			_, err = api.Do(ctx, http.MethodPost, "/v1/cluster/join", map[string]string{"secret": o.secret, "csr": csr}, &c)
		}
		return err
	}
	if err = request(); client.CodeOf(err) == string(store.NodeRemoved) && !o.hasNodeID {
		o.id = o.id[:min(len(o.id), store.MaxIDBytes-5)] + "-" + nodeIDSuffix(key)
		err = request()
	}
	if problem := (*client.Problem)(nil); errors.As(err, &problem) && problem.Status < http.StatusInternalServerError {
		return c, fmt.Errorf("%s rejected the join: %s", o.server, problem.Detail)
	}
	if err != nil && strings.Contains(err.Error(), "certificate required") {
		return c, fmt.Errorf("%s requires a client certificate. If that is the cluster port, use the API port instead (4600 by default); otherwise add --tls-cert and --tls-key", o.server)
	}
	if err != nil {
		return c, fmt.Errorf("join through %s: %w", o.server, err)
	}
	if o.findPinnedCA([]byte(c.CA)) == nil {
		return c, fmt.Errorf("%s responded with a CA other than the one in the join token; create a new token", o.server)
	}
	return c, nil
}

// nodeIDSuffix derives four characters from a key, so that a retry chooses the same node id.
func nodeIDSuffix(key crypto.Signer) string {
	public, _ := x509.MarshalPKIXPublicKey(key.Public()) // NewCSR has encoded it before
	return fmt.Sprintf("%x", public[len(public)-2:])
}

// fetchSecretsKey copies the encryption key for connector secrets, if the node lacks it.
func fetchSecretsKey(ctx context.Context, api *client.Client, id string) error {
	const path = "/v1/cluster/secrets-key"
	var list struct{ Items []httpapi.KeyHolder }
	_, err := api.Do(ctx, http.MethodGet, path, nil, &list)
	// If no node has a key, distributing would generate one that cannot decrypt restored secrets.
	held := slices.ContainsFunc(list.Items, func(h httpapi.KeyHolder) bool { return string(h.Node) != id && len(h.Keys) > 0 })
	if err == nil && held {
		_, err = api.Do(ctx, http.MethodPost, path, map[string]string{}, nil)
	}
	return err
}
