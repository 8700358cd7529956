package join

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/internal/urlprobe"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi/client"
)

// startAndReport starts the node, waits for its public certificate, and prints the result even if that fails.
func (o *initOptions) startAndReport(ctx context.Context, out io.Writer, result initResult) error {
	c := server.Defaults()
	if err := c.LoadFile(o.config); err != nil {
		return err
	}
	api, err := o.start(ctx)
	if api != nil {
		defer api.Close()
		err = o.awaitCertificate(ctx, api, c)
	}
	if o.output == "json" {
		return errors.Join(err, json.NewEncoder(out).Encode(result))
	}
	paragraphs := []string{"Rondo is set up for " + result.URL + ", with access control.", o.describeCertificate(c)}
	if o.keepsData {
		paragraphs[0] += " The node has kept all its data."
	}
	paragraphs = append(paragraphs, o.describeAddresses(c)...)
	if api != nil && hasOtherNodes(ctx, api) && !c.IsBehindProxy() {
		command := "  sudo rondo join " + shellword.Quote(strings.TrimPrefix(result.Server, "https://")) + " --serve-url"
		if o.public.certFile != "" {
			command += " --public-cert fullchain.pem"
		}
		paragraphs = append(paragraphs, "To give the other nodes these settings, run this on one after another:", command)
	}
	paragraphs = append(paragraphs, o.describeBackups(c))
	if result.SignInLink == "" {
		paragraphs = append(paragraphs, "For a sign-in link, run: "+o.cliInvocation()+" agent invite AGENT")
	} else {
		paragraphs = append(paragraphs, "Open this link to set the password of the first admin, "+o.admin+". It works once, for three days:",
			"  "+result.SignInLink)
	}
	if result.JoinCommand != "" {
		paragraphs = append(paragraphs, "To add a machine, run this on it:", "  "+result.JoinCommand)
	}
	_, errPrint := fmt.Fprintf(out, "\n%s\n\nFor the next steps, see %s/manual/one-server\n", strings.Join(paragraphs, "\n\n"), result.URL)
	return errors.Join(err, errPrint)
}

// describeAddresses says where the name must point, and what the node has stopped serving.
func (o *initOptions) describeAddresses(c server.Config) (paragraphs []string) {
	before, floating := o.previousConfig.Public, c.Public.FloatingAddress
	if before.RedirectListen != "" && c.Public.RedirectListen == "" {
		paragraphs = append(paragraphs, "The node no longer redirects HTTP, so that your proxy or ACME client can use port 80.")
	}
	if before.FloatingAddress != "" && before.FloatingAddress != floating {
		paragraphs = append(paragraphs, "WARNING: this node has given up the floating address "+before.FloatingAddress+
			". Once all nodes have, a DNS record or port forwarding that points there leads nowhere.")
	}
	if floating != "" {
		paragraphs = append(paragraphs, "Point "+o.public.url.Hostname()+", or your router's port forwarding, to the floating address "+
			floating+".\nMachines that join need the package keepalived.")
	}
	return paragraphs
}

func (o *initOptions) reportRename(ctx context.Context, previousURL string) {
	o.logf("The cluster's public URL has changed from %s to %s.", previousURL, o.public.url)
	if !o.noStart {
		clusterID, _ := storage.ClusterIDOf(o.dataDir) // without it, any cluster counts
		urlprobe.WarnIfUnreachable(ctx, o.progress, o.public.url.String(), clusterID)
	}
}

func hasOtherNodes(ctx context.Context, api *client.Client) bool {
	var nodes struct{ Items []struct{} }
	_, err := api.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &nodes)
	return err == nil && len(nodes.Items) > 1
}

func (o *initOptions) lacksACMECertificate(c server.Config) bool {
	return c.Public.AcceptTerms && !c.HasPublicCertificate(o.public.url.Hostname())
}

// awaitCertificate returns once the node has its certificate from ACME, or reports why it has none.
func (o *initOptions) awaitCertificate(ctx context.Context, api *client.Client, c server.Config) error {
	if o.lacksACMECertificate(c) {
		o.logf("Waiting for the certificate.")
	}
	for ; o.lacksACMECertificate(c); sleep.For(ctx, time.Second) {
		if err := o.fetchOrderError(ctx, api); err != nil {
			target := cmp.Or(c.Public.FloatingAddress, "this machine")
			return fmt.Errorf("the server is set up, but has no public certificate yet. %w\nCheck that %s points to %s, "+
				"and that the CA can reach port 443. The node keeps trying", err, o.public.url.Hostname(), target)
		}
	}
	return nil
}

func (o *initOptions) fetchOrderError(ctx context.Context, api *client.Client) error {
	var nodes struct {
		Items []struct {
			ID       string
			Problems []struct{ Code, Detail string }
		}
	}
	_, err := api.Do(ctx, http.MethodGet, "/v1/cluster/nodes", nil, &nodes)
	for _, node := range nodes.Items {
		for _, problem := range node.Problems {
			if node.ID == o.id && problem.Code == "certificate_not_renewing" {
				return errors.New(problem.Detail)
			}
		}
	}
	return err
}

func (o *initOptions) describeCertificate(c server.Config) (text string) {
	_, port, _ := net.SplitHostPort(cmp.Or(c.Public.Listen, c.HTTP.Listen)) // the node has validated it
	switch {
	case c.Public.LocalProxy:
		return fmt.Sprintf("Your proxy holds the certificate. For Caddy, use:\n\n  %s {\n      reverse_proxy 127.0.0.1:%s\n  }",
			o.public.url.Host, port)
	case o.lacksACMECertificate(c):
		text = "The node uses its private certificate until it has obtained a public one."
	case c.Public.AcceptTerms:
		text = "The node has obtained a public certificate, and renews it by itself."
	case c.Public.Cert != "":
		text = "The node uses the certificate in " + c.Public.Cert + "."
	default:
		text = "The node uses its private certificate, and has contacted no CA. Browsers warn unless they trust " + c.Cluster.CA + ".\n" +
			"For a public certificate, repeat this command with --accept-terms."
	}
	if public := cmp.Or(o.public.url.Port(), "443"); public != port {
		text += fmt.Sprintf("\nThe node listens on port %s, so forward the URL's port %s to it.", port, public)
	}
	return text
}

func describeBackupDisk(c server.Config) string {
	sharesDataDisk := func(place string) bool { return isSameDevice(place, c.DataDir) }
	if slices.ContainsFunc(c.Backup.To, sharesDataDisk) {
		return " That is the same disk as the data, so copy them to another machine."
	}
	return ""
}

func (o *initOptions) describeBackups(c server.Config) string {
	if len(c.Backup.To) == 0 {
		return "Backups are off, because backup.to is empty."
	}
	text := "Backups are set to go to " + strings.Join(c.Backup.To, " and ") + "."
	text += describeBackupDisk(c)
	text += "\nTo test them, run: " + o.cliInvocation() + " backup create"
	return text + "\nA restore also needs " + filepath.Join(c.DataDir, "secrets.key") + ", which decrypts the connectors' secrets, and\n" +
		"any settings that you add to " + o.config + ". Backups contain neither."
}
