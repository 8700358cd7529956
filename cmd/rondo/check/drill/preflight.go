package drill

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/rondohq/rondo/cmd/rondo/check/checker"
	"github.com/rondohq/rondo/cmd/rondo/check/history"
	"github.com/rondohq/rondo/cmd/rondo/check/workload"
	"github.com/rondohq/rondo/cmd/rondo/internal/cli"
	"github.com/rondohq/rondo/cmd/rondo/internal/credentials"
	"github.com/rondohq/rondo/httpapi/client"
)

const tokenAdvice = "create a token with: rondo token create drill --role admin --acts-for-others"

// preflight decides whether the drill may start, and creates its directory. It changes nothing in the cluster.
func (d *drill) preflight(ctx context.Context, in io.Reader) error {
	if files, _ := os.ReadDir(d.dir); len(files) > 0 {
		return fmt.Errorf("--out: %s is not empty; choose a new directory", d.dir)
	}
	if err := d.connect(); err != nil {
		return err
	}
	if err := d.checkToken(ctx); err != nil {
		return err
	}
	var status clusterStatus
	if err := d.get(ctx, "/v1/cluster", &status); err != nil {
		return err
	}
	d.startIndex = status.Index
	d.recorder.observeCluster(status, 0)
	if d.recorder.currentCluster() == "" {
		return errors.New("the cluster has no leader; see rondo cluster status")
	}
	var members struct{ Items []member }
	if err := d.get(ctx, "/v1/cluster/nodes", &members); err != nil {
		return err
	}
	chosen := chooseEndpoints(d.api.Servers(), cli.Addresses(d.Servers, nil) == nil, members.Items)
	d.endpoints = &endpointSet{list: chosen, members: chosen, source: status}
	if err := d.checkLimits(ctx); err != nil {
		return err
	}
	if err := d.confirmObservers(ctx, in); err != nil {
		return err
	}
	return os.MkdirAll(d.dir, 0o755)
}

// checkToken checks that the caller is an unscoped admin who can give each operation its own actor.
func (d *drill) checkToken(ctx context.Context) error {
	var self struct{ Rights []string }
	if err := d.get(ctx, "/v1/self", &self); err != nil {
		return err
	}
	if !slices.Contains(self.Rights, "agents.write") {
		return errors.New("the token is not that of an unscoped admin; " + tokenAdvice)
	}
	if credentials.UsesOwnerKey(d.api.Servers()) {
		return nil
	}
	acting, err := credentials.New(client.Options{Servers: d.api.Servers(), Actor: d.config.Actor("set-up")})
	if err != nil {
		return err
	}
	d.api = acting
	err = d.get(ctx, "/v1/self", nil)
	if isDenied(err) {
		return errors.New("the token may not act for others; " + tokenAdvice)
	}
	return err
}

type limitValues struct {
	Keys       int `json:"idempotency_keys"`
	HistoryMiB int `json:"history_mib"`
}

type clusterLimits struct {
	limitValues
	Used limitValues
}

// historyBytesPerWrite is about twice the stored size of a decision.
const historyBytesPerWrite = 400

// checkRoomFor leaves a tenth of the idempotency keys to other clients, whose messages fail at that limit.
func (l clusterLimits) checkRoomFor(writes int) error {
	const advice = "lower --rate or --for, or raise the limit with rondo cluster limits"
	if l.Used.Keys+writes > l.Keys-l.Keys/10 {
		return fmt.Errorf("it needs up to %d idempotency keys, %d of %d are in use, and a tenth must stay free; %s",
			writes, l.Used.Keys, l.Keys, advice)
	}
	if mib := writes*historyBytesPerWrite>>20 + 1; l.Used.HistoryMiB+mib >= l.HistoryMiB {
		return fmt.Errorf("it needs up to %d MiB of event history, and %d of %d MiB are in use; %s", mib, l.Used.HistoryMiB, l.HistoryMiB, advice)
	}
	return nil
}

func (d *drill) checkLimits(ctx context.Context) error {
	var limits clusterLimits
	if err := d.get(ctx, "/v1/cluster/limits", &limits); err != nil {
		return err
	}
	probeRate := int(time.Second / probeInterval)
	loadRate := d.rate + workload.KeyOpsPerSecond(d.config)
	if err := limits.checkRoomFor((loadRate + probeRate*len(d.endpoints.current())) * int(d.length.Seconds())); err != nil {
		return err
	}
	var settings struct{ Items []struct{ Key, Value string } }
	if err := d.get(ctx, "/v1/node/settings", &settings); err != nil {
		return err
	}
	pollRate := int(time.Second/pollInterval + 2*time.Second/membershipInterval)
	needed := loadRate + 2*probeRate + pollRate // during a fault, one node may get the whole load
	for _, s := range settings.Items {
		if ms, err := strconv.Atoi(s.Value); s.Key == "raft.heartbeat_ms" && err == nil {
			d.config.StaleWindowUs = checker.StaleWindowUs(time.Duration(ms) * time.Millisecond)
		}
		if limit, _ := strconv.Atoi(s.Value); s.Key == "http.calls_per_second" && limit > 0 && limit <= needed {
			return fmt.Errorf("it sends a node up to %d requests a second, and %s is %d; lower --rate", needed, s.Key, limit)
		}
	}
	return nil
}

type webhookFilter struct {
	ID, Inbox, Team string
	Types           []string
}

// seesDrill is also true of a disabled webhook, which resumes with its backlog.
func (w webhookFilter) seesDrill(c history.Config) bool {
	mayOccur := func(eventType string) bool {
		subject, _, _ := strings.Cut(eventType, ".")
		if subject == "form" {
			return c.Forms
		}
		return !slices.Contains([]string{"checkpoint", "offer", "schedule"}, subject)
	}
	return w.Inbox == "" && w.Team == "" && (len(w.Types) == 0 || slices.ContainsFunc(w.Types, mayOccur))
}

type ruleTrigger struct {
	ID, State string
	Live      struct {
		On struct{ On, Inbox, Team, Schedule, Form string }
	}
}

func (r ruleTrigger) seesDrill(c history.Config) bool {
	on := r.Live.On
	neverOccurs := []string{"reply_to_outbound", "rule", "tag_applied", "tag_removed"}
	if !c.Forms || on.Form != "" {
		neverOccurs = append(neverOccurs, "form_submitted")
	}
	return r.State == "published" && on.Inbox == "" && on.Team == "" && on.Schedule == "" && !slices.Contains(neverOccurs, on.On)
}

// confirmObservers asks for consent if existing webhooks or rules would see the drill's conversations or contacts.
func (d *drill) confirmObservers(ctx context.Context, in io.Reader) error {
	webhooks, err := listAll[webhookFilter](ctx, d.get, "/v1/webhooks?limit=50")
	if err != nil {
		return err
	}
	rules, err := listAll[ruleTrigger](ctx, d.get, "/v1/rules?limit=50")
	if err != nil {
		return err
	}
	var names []string
	for _, w := range webhooks {
		if w.seesDrill(d.config) {
			names = append(names, "webhook "+w.ID)
		}
	}
	for _, r := range rules {
		if r.seesDrill(d.config) {
			names = append(names, "rule "+r.ID)
		}
	}
	if len(names) == 0 {
		return nil
	}
	warning := strings.Join(names, ", ") + " would see the drill's conversations or contacts"
	if d.yes {
		d.logf("WARNING: %s.", warning)
		return nil
	}
	if cli.IsInteractive() && d.askYesOrNo(ctx, in, "WARNING: "+warning+". Start anyway?") {
		return nil
	}
	return errors.New(warning + "; limit each to an inbox or a team, or pass --yes")
}

func (d *drill) askYesOrNo(ctx context.Context, in io.Reader, question string) bool {
	fmt.Fprint(d.log, question, " [y/N] ")
	lines := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(in).ReadString('\n') // the end of the input means no
		lines <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case line := <-lines:
		return line == "y" || line == "yes"
	case <-ctx.Done():
		return false
	}
}
