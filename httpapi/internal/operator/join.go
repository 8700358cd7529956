package operator

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/strictjson"
)

func (h *Handlers) joinRoutes() []rest.Route {
	return []rest.Route{
		{Kind: rest.KindWrite, Method: "POST", Path: "/v1/cluster/join-tokens", Permission: "access.write",
			Action: rest.BodyAction[fsm.CreateJoinToken, newJoinTokenView](h.createJoinToken), RouteDoc: rest.RouteDoc{
				ID: "createJoinToken", Summary: "Create a join token", Tag: "cluster", Statuses: []int{http.StatusCreated},
				Description: "A join token lets new machines become nodes with `rondo join`, and so gives access to all data. `token` is " +
					"returned only once. " +
					"The cluster must have been created with `rondo init`, or have `cluster.tls_ca_key` set; otherwise the response is 409 " +
					"`no_authority`. " +
					"While cluster time waits for `rondo cluster accept-time`, the response is 409 `time_behind`.",
				Rejections: []store.RejectionReason{store.IDTaken, store.TooManyTokens, store.NotPermitted, store.UpgradeUnfinished},
			}},
		{Kind: rest.KindRead, Method: "GET", Path: "/v1/cluster/join-tokens", Permission: "access.read",
			Action: rest.ListAction[joinTokenView](listJoinTokens), RouteDoc: rest.RouteDoc{
				ID: "listJoinTokens", Summary: "List join tokens", Tag: "cluster",
				Description: "Returns a single page, oldest first, without secrets. Expired tokens are listed until the next one is created.",
				ExamplePath: "/v1/cluster/join-tokens",
			}},
		{Kind: rest.KindWrite, Method: "DELETE", Path: "/v1/cluster/join-tokens/{id}", Permission: "access.write",
			Action: rest.BodyAction[fsm.RevokeJoinToken, revokedJoinTokenView](revokeJoinToken), RouteDoc: rest.RouteDoc{
				ID: "revokeJoinToken", Summary: "Revoke a join token", Tag: "cluster",
				Description: "The token stops working at once. Nodes that have joined with it are not affected.",
				Rejections:  []store.RejectionReason{store.NotPermitted, store.UpgradeUnfinished},
			}},
		{Kind: rest.KindSignIn, Method: "POST", Path: "/v1/cluster/join", Permission: "sessions.begin",
			Action: rest.BodyAction[joinBody, JoinCredentials](h.joinCluster), RouteDoc: rest.RouteDoc{
				ID: "joinCluster", Summary: "Obtain a new node's credentials", Tag: "cluster",
				Description: "Used by `rondo join`. Spends one use of a join token and signs the new node's certificate. A repeat with the same " +
					"node id and key spends nothing. HTTPS is required.",
				Rejections: []store.RejectionReason{store.IDTaken, store.NodeRemoved, store.NotPermitted, store.UpgradeUnfinished},
			}},
	}
}

// A CertificateAuthority is the cluster's certificate authority (CA). It must be safe for concurrent use.
type CertificateAuthority interface {
	// Pin returns the SHA-256 of the CA's public key, in hex.
	Pin() (string, error)

	// Admit signs a new node's certificate, and returns it with the node's other credentials.
	Admit(request *x509.CertificateRequest) (JoinCredentials, error)

	// Clock returns the time on the nodes' clocks, and whether cluster time is far behind it. The
	// second result is valid only after a linearizable read.
	Clock() (now time.Time, behind bool)
}

// A joinBody is a machine's request to become a node.
type joinBody struct {
	Secret string `json:"secret"` // The part of the join token before the dot.
	CSR    string `json:"csr"`    // A certificate signing request in PEM format. Its common name is the new node's id.
}

// JoinCredentials are what a new node needs to connect to the others.
type JoinCredentials struct {
	Certificate string         `json:"certificate"` // The node's certificate, followed by the CA's, in PEM format.
	CA          string         `json:"ca"`          // The trusted CA certificates, in PEM format.
	CAKey       string         `json:"ca_key"`      // The CA's private key, with which the node renews its certificate and admits others.
	Hosts       []string       `json:"hosts"`       // The host names that all nodes serve, such as that of a load balancer.
	Gossip      JoinGossip     `json:"gossip"`      // How the node discovers the others.
	Settings    SharedSettings `json:"settings"`    // The settings that must be equal on all nodes.
	ClusterID   string         `json:"cluster_id"`  // The only cluster that the node may enter.

	Backups BackupSetup `json:"backups"` // The backup settings of the node that responds.

	Public *PublicSetup `json:"public,omitempty"` // Present if the nodes serve the public URL themselves, without a proxy.
}

// A PublicSetup is what `rondo init --url` has set up, for another node to follow.
type PublicSetup struct {
	URL             string `json:"url"`              // The cluster's public URL.
	Port            string `json:"port"`             // The port that serves the public URL.
	UsesAPIPort     bool   `json:"uses_api_port"`    // Whether that is the port of `http.listen`.
	RedirectPort    string `json:"redirect_port"`    // The port that redirects to HTTPS, if any.
	PathPrefix      string `json:"path_prefix"`      // The setting `http.path_prefix`.
	FloatingAddress string `json:"floating_address"` // The setting `public.floating_address`.

	OwnCertificate bool   `json:"own_certificate"`   // Whether each node needs the operator's certificate files.
	AcceptTerms    bool   `json:"acme_accept_terms"` // The setting `public.acme_accept_terms`.
	ACMEDirectory  string `json:"acme_directory"`    // The setting `public.acme_directory`.
	ACMECA         string `json:"acme_ca"`           // The content of the file `public.acme_ca`.
	ACMEEmail      string `json:"acme_email"`        // The setting `public.acme_email`.

	BackupSetup
}

// A BackupSetup is a node's backup settings, for another node to follow. It is empty if the node has none.
type BackupSetup struct {
	Backup           string `json:"backup"`             // The settings of the section `[backup]`, in TOML.
	DefaultBackupDir bool   `json:"default_backup_dir"` // Whether the node's default directory is a further destination.
}

// SharedSettings are the settings that must be equal on all nodes, because the leader acts on its
// own.
type SharedSettings struct {
	WebhookHosts  []string `json:"webhook_hosts"`  // The setting `webhook_hosts`.
	WebhookSecret string   `json:"webhook_secret"` // The setting `webhook_secret`.
	AdminHosts    string   `json:"admin_hosts"`    // The setting `admin_hosts`; empty for its default.

	WebhookProxy       string `json:"webhook_proxy,omitempty"`        // The setting `webhook_proxy`, for a node without its own.
	ProxyBlocksPrivate bool   `json:"proxy_blocks_private,omitempty"` // The setting `proxy_blocks_private`, for a node without its own.
}

// A JoinGossip is the gossip settings of a new node.
type JoinGossip struct {
	Join       []string `json:"join"`        // The gossip addresses of the running nodes.
	Label      string   `json:"label"`       // The cluster's gossip label.
	SecretKey  string   `json:"secret_key"`  // The gossip encryption key.
	AcceptKeys []string `json:"accept_keys"` // Further keys to accept during a key rotation.
}

// A joinTokenView is a join token.
type joinTokenView struct {
	ID        string           `json:"id"`
	Uses      uint32           `json:"uses"`       // The number of machines that can join with the token, including those that have.
	UsedBy    []store.NodeID   `json:"used_by"`    // The ids of the nodes that have used the token.
	ExpiresAt render.Timestamp `json:"expires_at"` // When the token expires.
}

// A newJoinTokenView is a join token that was just created.
type newJoinTokenView struct {
	joinTokenView
	Token *string `json:"token"`  // The value for `rondo join --token`: the secret, a dot and `ca_pin`. Null on a replay, or if you supplied the secret's hash.
	CAPin string  `json:"ca_pin"` // The SHA-256 of the CA's public key, by which a new machine recognises the cluster.

	Warnings []render.WarningView `json:"warnings,omitempty"` // Warnings about the request. Omitted if there are none.
}

// A revokedJoinTokenView is a join token that was revoked.
type revokedJoinTokenView struct {
	ID string `json:"id"`
}

var (
	joinShape            = strictjson.ShapeOf[joinBody]()
	createJoinTokenInput = rest.NewCommandInput[fsm.CreateJoinToken]()
	revokeJoinTokenInput = rest.NewCommandInput[fsm.RevokeJoinToken]()
)

func viewJoinToken(row store.JoinToken) joinTokenView {
	view := joinTokenView{ID: row.ID, Uses: row.Uses, UsedBy: []store.NodeID{}, ExpiresAt: render.FormatTimestamp(row.ExpiresMs)}
	for _, by := range row.UsedBy {
		view.UsedBy = append(view.UsedBy, by.Node)
	}
	return view
}

func noAuthorityProblem() *rest.Problem {
	return rest.NewProblem(http.StatusConflict, "no_authority", "Node cannot sign certificates",
		"this node cannot admit others, because it was not set up with rondo init or rondo join; add the node manually (see /manual/security#add-or-rejoin-a-node-manually), "+
			"or encrypt all three ports and set cluster.tls_ca_key (see /manual/security#tls-certificates)")
}

func (h *Handlers) createJoinToken(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := createJoinTokenInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	if h.Authority == nil {
		return rest.Response{}, noAuthorityProblem()
	}
	pin, err := h.Authority.Pin()
	if err != nil {
		return rest.Response{}, fmt.Errorf("create a join token: %w", err)
	}
	if _, err := a.Cluster.Read(c.Ctx, false, 0); err != nil {
		return rest.Response{}, fmt.Errorf("read the cluster time: %w", err)
	}
	if _, behind := h.Authority.Clock(); behind {
		return rest.Response{}, rest.NewProblem(http.StatusConflict, "time_behind", "Cluster time is behind",
			"cannot create a join token, because cluster time is behind the nodes' clocks and the token would expire early; "+
				"if the clocks are wrong, correct them, and otherwise run rondo cluster accept-time")
	}
	made := rest.GenerateSecret(&command.NewSecret)
	return rest.ProposeAndRender(a, c, command, func(d rest.Applied) (newJoinTokenView, error) {
		row, _ := d.State.JoinTokens.ByID(command.ID) // a replay may come after the revocation
		row.ID = command.ID
		view := newJoinTokenView{joinTokenView: viewJoinToken(row), CAPin: pin}
		view.Warnings = d.WarnOfMissingSecret(made, "create another join token with a new key")
		if made != "" && !d.Replayed {
			view.Token = render.OrNull(made + "." + pin)
		}
		return view, nil
	})
}

func listJoinTokens(a *rest.API, c *rest.Request) (rest.Response, error) {
	v, err := a.ReadState(c)
	if err != nil {
		return rest.Response{}, err
	}
	list := render.ListView{Items: []any{}}
	for _, row := range v.JoinTokens {
		list.Items = append(list.Items, viewJoinToken(row))
	}
	return rest.Response{Status: http.StatusOK, Body: list, Index: v.Index}, nil
}

func revokeJoinToken(a *rest.API, c *rest.Request) (rest.Response, error) {
	command, err := revokeJoinTokenInput.Decode(c)
	if err != nil {
		return rest.Response{}, err
	}
	return rest.ProposeAndRender(a, c, command, func(rest.Applied) (revokedJoinTokenView, error) { return revokedJoinTokenView{command.ID}, nil })
}

func (h *Handlers) joinCluster(a *rest.API, c *rest.Request) (rest.Response, error) {
	body, err := rest.DecodeBody[joinBody](c, joinShape)
	if err != nil {
		return rest.Response{}, err
	}
	request := parseCSR(body.CSR)
	switch {
	case !secret.HasValidFormat(body.Secret):
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/secret", "format", "send the part of the join token before the dot"))
	case request == nil:
		return rest.Response{}, rest.ValidationProblem(strictjson.BodyError("/csr", "format", "send a signed certificate signing request in PEM format, with the node id as its common name and valid host names"))
	case !c.Principal.Encrypted:
		return rest.Response{}, rest.ForbiddenProblem("a node can join only over HTTPS")
	case h.Authority == nil:
		return rest.Response{}, noAuthorityProblem()
	}
	command := fsm.UseJoinToken{Node: store.NodeID(request.Subject.CommonName), Key: sha256.Sum256(request.RawSubjectPublicKeyInfo), Hash: secret.Hash(body.Secret)}
	v, err := a.Cluster.Read(c.Ctx, false, 0)
	if err != nil {
		return rest.Response{}, fmt.Errorf("look up the join token: %w", err)
	}
	now, _ := h.Authority.Clock()
	if no := joinRejection(command, v, now); no != nil {
		if err := a.RateLimiter.RecordInvalidToken(c.Principal.Address); err != nil {
			return rest.Response{}, err
		}
		return rest.Response{}, rest.RejectionProblem(no, store.IdempotencyKey{})
	}
	// Sign first, so that a failure spends no use. Nothing is sent unless the cluster accepts.
	credentials, err := h.Authority.Admit(request)
	if err != nil {
		return rest.Response{}, fmt.Errorf("sign the certificate of %s: %w", command.Node, err)
	}
	if v, err = rest.ProposeVerified(c.Ctx, a, command, rest.NodePrincipal); err != nil {
		return rest.Response{}, err
	}
	credentials.ClusterID = v.ClusterID
	c.Principal.Name = "system:" + string(command.Node) // for the audit log
	return rest.Response{Status: http.StatusOK, Index: v.Index, Body: credentials}, nil
}

// joinRejection returns why a join is rejected, or nil. A join token expires by the nodes' clocks as
// well as by cluster time, which does not count a long shutdown until an operator confirms it.
func joinRejection(command fsm.UseJoinToken, v *store.State, now time.Time) *store.Rejection {
	for _, token := range v.JoinTokens {
		if token.Hash == command.Hash && token.ExpiresMs <= now.UnixMilli() {
			command.Hash = store.SecretHash{} // rejected like any other expired token
		}
	}
	return command.Rejection(v)
}

// parseCSR returns nil unless text is a well-formed request, signed with the key in it.
func parseCSR(text string) *x509.CertificateRequest {
	block, _ := pem.Decode([]byte(text))
	if block == nil {
		return nil
	}
	r, err := x509.ParseCertificateRequest(block.Bytes)
	if err != nil || r.CheckSignature() != nil || !rest.IsValidAgentID(r.Subject.CommonName) {
		return nil
	}
	for _, name := range r.DNSNames {
		if name == "" || strings.Trim(strings.ToLower(name), "abcdefghijklmnopqrstuvwxyz0123456789.-_") != "" {
			return nil
		}
	}
	return r
}
