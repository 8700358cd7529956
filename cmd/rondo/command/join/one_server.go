package join

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rondohq/rondo/cluster/storage"
	"github.com/rondohq/rondo/cmd/rondo/command/access"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/pki"
	"github.com/rondohq/rondo/cmd/rondo/server"
	"github.com/rondohq/rondo/httpapi/auth/secret"
	"github.com/rondohq/rondo/httpapi/client"
)

// rondo init --url finds an empty machine, a trial, or a node that is already secure.
//
// Invariant: without --replace, it never moves a node's data. A failure puts the previous configuration back, and access
// control is turned on last, so a trial then works as before. If the command is killed, repeating it completes the work.

// setUpOneServer runs rondo init --url.
func (o *initOptions) setUpOneServer(cmd *cobra.Command) error {
	isSecure := o.isSetUp()
	if isSecure {
		o.warnOfIgnoredFlags(cmd)
	}
	existing, err := storage.NodeIDOf(o.dataDir)
	if err != nil {
		return fmt.Errorf("read %s: %w", o.dataDir, err)
	}
	hasTrialConfig := o.previousConfig.DataDir != "" && o.previousConfig.Cluster.CAKey == ""
	if isSecure || existing != "" && !o.replace && (hasTrialConfig || !o.hasUnfinishedInit()) {
		// A trial may have run since an init failed. That init's draft must not mark its data as disposable.
		if err := os.RemoveAll(o.draftConfigPath()); err != nil {
			return err
		}
		o.keepsData = true
	}
	o.wantsJoinToken = o.output == "json" || cmd.Flags().Changed("uses") || cmd.Flags().Changed("ttl")
	o.choosePorts(cmd.Flags().Changed("port"))
	if o.keepsData {
		if !isSecure && cmd.Flags().Changed("node-id") && existing != "" && o.id != existing {
			o.logf("The node keeps its permanent id, %s.", existing)
		}
		o.id = cmp.Or(existing, o.previousConfig.NodeID)
	}
	if o.address == "" {
		all, err := hostaddress.ListOwn(o.previousConfig.Public.FloatingAddress)
		if err != nil {
			return fmt.Errorf("list this machine's addresses: %w", err)
		}
		o.address = hostaddress.Choose(all, nil).String()
	}
	api := o.addressAtPortOffset(0)
	if isSecure {
		api = o.previousConfig.HTTP.Listen
	} else if err := o.checkTrial(); err != nil {
		return err
	}
	if err := o.checkPublicPort(api); err != nil {
		return err
	}
	if err := o.checkFloatingAddress(cmd.Context(), api); err != nil {
		return err
	}
	o.askForTerms(cmd)
	o.warnOfIdlePublicFlags(cmd)
	ctx, cancel := context.WithTimeout(cmd.Context(), o.timeout)
	defer cancel()
	previousURL, _ := os.ReadFile(filepath.Join(o.dataDir, server.PublicURLFile)) // missing in a new setup
	var result initResult
	if o.keepsData {
		result, err = o.changeNodeOrUndo(ctx, isSecure)
	} else {
		result, err = o.createCluster(ctx)
	}
	if err != nil {
		return err
	}
	if result.SignInLink == "" && result.JoinCommand == "" {
		o.warnOfIgnoredAccessFlags(cmd)
	}
	err = o.startAndReport(ctx, cmd.OutOrStdout(), result)
	if before := strings.TrimSpace(string(previousURL)); isSecure && before != "" && before != result.URL {
		o.reportRename(cmd.Context(), before)
	}
	return err
}

// checkTrial fails unless an existing node can be secured in place. The trial's API certificate becomes the public one.
func (o *initOptions) checkTrial() error {
	c := o.previousConfig
	switch {
	case !o.keepsData:
		return nil
	case c.Cluster.BootstrapExpect > 1 || len(c.Cluster.InitialVoters) > 1 || len(c.Gossip.Join) > 0,
		c.Cluster.Cert != "" || c.HTTP.ClientCA != "" || c.HTTP.Cert == o.tlsPath(nodeFile):
		return fmt.Errorf("node %s is no trial: it has other nodes, or TLS that was set up manually. Secure it as in "+
			"/manual/security#enable-tls-on-a-running-cluster, and then use rondo cluster url. Nothing was changed", o.id)
	case c.HTTP.Cert != "" && !o.public.choosesCertificate():
		o.public.certFile, o.public.keyFile = c.HTTP.Cert, c.HTTP.Key
	}
	return o.checkPorts(false)
}

// changeNodeOrUndo applies --url to the existing node. After a failure, the node runs as it did before.
func (o *initOptions) changeNodeOrUndo(ctx context.Context, isSecure bool) (initResult, error) {
	before, err := os.ReadFile(o.config)
	if err != nil {
		return initResult{}, fmt.Errorf("read the configuration of node %s: %w", o.id, err)
	}
	defer os.Remove(o.draftConfigPath())
	if !isSecure {
		err = o.writeSecuredTrial()
	} else {
		err = o.writePublicDraft(o.config)
	}
	if err != nil {
		return initResult{}, err
	}
	hasUnit := o.hasSystemdUnit(ctx)
	lock, pid := storage.LockHolder(o.dataDir)
	isRunning := lock != ""
	draft, _ := os.ReadFile(o.draftConfigPath()) // an unreadable draft fails below
	switch {
	case isRunning && bytes.Equal(draft, before) && !(hasUnit && o.lacksACMECertificate(o.previousConfig)):
		return o.configureRunningNode(ctx)
	case isRunning && !hasUnit:
		return initResult{}, fmt.Errorf("node %s is running, and without systemd this command cannot restart it. "+
			"Stop process %d, and repeat the command. The node's data and settings are unchanged", o.id, pid)
	}
	result, err := o.switchToDraft(ctx, hasUnit)
	if err == nil {
		return result, nil
	}
	return initResult{}, o.undoChange(ctx, before, isRunning, err)
}

// undoChange puts the previous configuration back after cause, and returns the error for the operator.
func (r *nodeRunner) undoChange(ctx context.Context, before []byte, wasRunning bool, cause error) error {
	ctx = context.WithoutCancel(ctx)
	undo := r.writeConfig(r.config, before)
	if r.hasSystemdUnit(ctx) {
		action := "stop"
		if wasRunning {
			action = "restart"
		}
		undo = cmp.Or(undo, r.prepareServices(ctx), systemctl(ctx, action, serviceName))
	}
	if undo != nil {
		return fmt.Errorf("%w\nThe node has its data, but could not return to its previous settings: %w", cause, undo)
	}
	return fmt.Errorf("%w\nThe node has its data and its previous settings. Correct the cause, and repeat this command", cause)
}

// writeSecuredTrial writes the TLS files and the draft, neither of which the trial reads.
func (o *initOptions) writeSecuredTrial() error {
	own, credentials, err := o.createCredentials()
	if err != nil {
		return err
	}
	if err := o.makeDirs(); err != nil {
		return err
	}
	if err := o.moveOldKeysAside(); err != nil {
		return err
	}
	if err := o.writeNodeFiles(own.Key, credentials); err != nil {
		return err
	}
	return o.writePublicDraft(o.draftConfigPath())
}

// switchToDraft puts the draft into effect, and configures the cluster. If it can, it uses the service for that,
// which proves that the new settings work in the sandbox.
func (o *initOptions) switchToDraft(ctx context.Context, hasUnit bool) (initResult, error) {
	if hasUnit {
		if err := systemctl(ctx, "stop", serviceName); err != nil {
			return initResult{}, err
		}
	}
	if !hasUnit || o.noStart {
		result, err := o.bootstrapCluster(ctx)
		if err != nil {
			return result, err
		}
		return result, o.commitConfig()
	}
	if err := o.commitConfig(); err != nil {
		return initResult{}, err
	}
	if err := o.prepareServices(ctx); err != nil {
		return initResult{}, err
	}
	if err := systemctl(ctx, "start", serviceName); err != nil {
		return initResult{}, err
	}
	return o.configureRunningNode(ctx)
}

func (o *initOptions) configureRunningNode(ctx context.Context) (initResult, error) {
	var c server.Config
	if err := c.LoadFile(o.config); err != nil {
		return initResult{}, err
	}
	failed := func() error { return nil }
	if o.hasSystemdUnit(ctx) {
		failed = unitStoppedCheck(ctx)
	}
	api, err := o.awaitReady(ctx, c, failed)
	if err != nil {
		return initResult{}, err
	}
	defer api.Close()
	if err := createEncryptionKey(ctx, api); err != nil {
		return initResult{}, err
	}
	return o.configureCluster(ctx, api)
}

// configureCluster stores the public URL. Unless the operator has set up access control, it also invites the first admin,
// and turns access control on.
func (o *initOptions) configureCluster(ctx context.Context, api *client.Client) (initResult, error) {
	result := initResult{Node: o.id, URL: o.public.url.String(), CA: o.tlsPath(caFile)}
	var cluster struct {
		Controlled bool `json:"access_controlled"`
	}
	if _, err := api.Do(ctx, http.MethodGet, "/v1/cluster", nil, &cluster); err != nil {
		return result, err
	}
	if o.floatingAddress() != "" {
		warnOfUnfinishedUpgrade(ctx, api, o.progress)
	}
	address, err := fetchNodeAddress(ctx, api, o.id)
	if err != nil {
		return result, err
	}
	result.Server = "https://" + address
	if _, err := api.Do(ctx, http.MethodPut, cli.PublicURLPath, cli.Doc{"url": result.URL}, nil); err != nil {
		return result, fmt.Errorf("store the public URL: %w", err)
	}
	// The node may stop before it has written this file, which a restore needs.
	err = pki.WriteFile(filepath.Join(o.dataDir, server.PublicURLFile), []byte(result.URL+"\n"), pki.PrivateFileMode, o.chownToNodeUser)
	if err != nil {
		return result, err
	}
	if cluster.Controlled && !o.previousConfig.Cluster.BootstrapAccessControl {
		return result, nil
	}
	if err := enablePasswordReset(ctx, api); err != nil {
		return result, fmt.Errorf("turn on password reset: %w", err)
	}
	canSignIn, err := access.CanAnAdminSignIn(ctx, api)
	if err != nil {
		return result, err
	}
	if !canSignIn {
		path, err := access.InviteAdmin(ctx, api, o.admin)
		if err != nil {
			return result, err
		}
		result.SignInLink = result.URL + path
	}
	tokenID := "init-" + strings.ToLower(rand.Text()[:4]) // a trial may have tokens, which must keep their secrets
	if o.wantsJoinToken {
		token, err := o.createToken(ctx, api, tokenID, address)
		if err != nil {
			return result, err
		}
		result.JoinCommand, result.JoinToken = token.JoinCommand, token.Token
	}
	if cluster.Controlled {
		return result, nil
	}
	_, err = api.Do(ctx, http.MethodPost, "/v1/access/start", cli.Doc{"token": tokenID, "secret_sha256": secret.HexHash(secret.New())}, nil)
	return result, err
}

// enablePasswordReset does nothing in a trial whose upgrade is not finished, which does not have the setting yet.
func enablePasswordReset(ctx context.Context, api *client.Client) error {
	var settings cli.Doc
	if _, err := api.Do(ctx, http.MethodGet, "/v1/access", nil, &settings); err != nil || settings["password_reset"] == nil {
		return err
	}
	_, err := api.Do(ctx, http.MethodPut, "/v1/access/settings", cli.Doc{"password_reset": true}, nil)
	return err
}
