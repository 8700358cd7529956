package join

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster/sleep"
	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cluster/wire"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/httpapi"
)

// certificateTimeout is how long rondo join waits for the node to get the public certificate from its peers.
const certificateTimeout = 20 * time.Second

func (o *joinOptions) formatServeCommand() string {
	return o.cliInvocation() + " join " + shellword.Quote(o.server) + " --serve-url"
}

// serveURL runs rondo join --serve-url on a member. After a failure, the node runs as it did before.
func (o *joinOptions) serveURL(ctx context.Context, out io.Writer) error {
	o.keepsData = true
	o.id = o.previousConfig.NodeID
	if err := o.planForMember(ctx); err != nil {
		return fmt.Errorf("%w\nNothing was changed", err)
	}
	before, err := os.ReadFile(o.config)
	if err != nil {
		return err
	}
	defer os.Remove(o.draftConfigPath())
	if err := o.writeInheritedDraft(o.config); err != nil {
		return err
	}
	draft, _ := os.ReadFile(o.draftConfigPath()) // an unreadable draft fails below
	if bytes.Equal(draft, before) {
		return o.startAndDescribe(ctx, out)
	}
	if err := o.commitConfig(); err != nil {
		return err
	}
	hasUnit := o.hasSystemdUnit(ctx)
	lock, pid := storage.LockHolder(o.dataDir)
	isRunning := lock != ""
	if isRunning && (!hasUnit || o.noStart) {
		o.logf("The node serves %s once you have restarted it. It is process %d.", o.inherited.URL, pid)
		return o.prepareServices(ctx)
	}
	if hasUnit {
		err = systemctl(ctx, "stop", serviceName)
	}
	if err == nil {
		err = o.startAndDescribe(ctx, out)
	}
	if err != nil {
		return o.undoChange(ctx, before, isRunning, err)
	}
	return nil
}

func (o *joinOptions) planForMember(ctx context.Context) error {
	if o.previousConfig.IsBehindProxy() {
		return errors.New("this node is behind a proxy or load balancer, which serves the URL. " +
			"To do without it, first delete http.trusted_proxies and public.local_proxy from " + o.config)
	}
	setup, err := o.fetchPublicSetup(ctx)
	if err != nil {
		return fmt.Errorf("ask %s for its settings: %w. Use the address of a running node of this cluster, with this version", o.server, err)
	}
	if setup == nil {
		return fmt.Errorf("%s does not serve a public URL itself. Use the address of the node on which you ran rondo init --url", o.server)
	}
	if err := o.planInheritance(ctx, setup, o.previousConfig.HTTP.Listen); err != nil {
		return err
	}
	if o.inherited.obstacle != "" {
		return fmt.Errorf("this node cannot serve %s, because %s", setup.URL, o.inherited.obstacle)
	}
	return nil
}

// fetchPublicSetup needs no token, because the node's certificate proves that this machine is a member.
func (o *joinOptions) fetchPublicSetup(ctx context.Context) (setup *httpapi.PublicSetup, err error) {
	pool, err := o.openPoolAsPreviousNode()
	if err != nil {
		return nil, err
	}
	defer pool.Close()
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	response, err := pool.Call(ctx, o.serverClusterAddress(), wire.Frame{Kind: wire.PeerRequest, Payload: []byte{server.PublicSetupRequest}})
	if err != nil {
		return nil, err
	}
	if response.ErrorCode != "" {
		return nil, errors.New(response.ErrorText)
	}
	err = json.Unmarshal(response.Payload, &setup)
	return setup, err
}

func (o *joinOptions) startAndDescribe(ctx context.Context, out io.Writer) error {
	api, err := o.start(ctx)
	if err != nil {
		return cmp.Or(errors.Unwrap(err), err) // without the advice for a new node
	}
	if api != nil {
		warnOfUnfinishedUpgrade(ctx, api, o.progress)
		api.Close()
	}
	return o.describeInheritance(ctx, out)
}

// describeInheritance says whether the node serves the URL and takes backups, and what is left to do.
func (o *joinOptions) describeInheritance(ctx context.Context, out io.Writer) error {
	if o.inherited == nil {
		return nil
	}
	c := server.Defaults()
	if err := c.LoadFile(o.config); err != nil {
		return err
	}
	text := o.describeServing(ctx, c)
	if len(c.Backup.To) > 0 {
		text += "\nWhile this node is the leader, backups go to " + strings.Join(c.Backup.To, " and ") + "." + describeBackupDisk(c)
	}
	_, err := fmt.Fprintln(out, text)
	return err
}

func (o *joinOptions) describeServing(ctx context.Context, c server.Config) string {
	plan, host := o.inherited, o.public.url.Hostname()
	text := "This node serves " + plan.URL + "."
	switch {
	case plan.obstacle != "":
		return "This node does NOT serve " + plan.URL + " yet, because " + plan.obstacle
	case o.noStart:
		text = "Once it runs, this node serves " + plan.URL + "."
	case (plan.AcceptTerms || plan.OwnCertificate) && !awaitPublicCertificate(ctx, c, host):
		text = "This node has no certificate for " + plan.URL + " yet. To see why, run: " + o.cliInvocation() + " cluster status"
	}
	if plan.FloatingAddress != "" {
		return text + "\nIt can take over the floating address " + plan.FloatingAddress + ", to which " + host + " must point."
	}
	return text + "\nCustomers reach it only with a floating address, or a DNS record for this machine; " +
		"see /manual/one-server#grow-to-three-nodes."
}

func awaitPublicCertificate(ctx context.Context, c server.Config, host string) bool {
	ctx, cancel := context.WithTimeout(ctx, certificateTimeout)
	defer cancel()
	for ; ctx.Err() == nil; sleep.For(ctx, readyPollInterval) {
		if c.HasPublicCertificate(host) {
			return true
		}
	}
	return false
}
