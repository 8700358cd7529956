package server

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
	"github.com/rondohq/rondo/cmd/rondo/internal/keepalived"
)

const (
	fitnessReportInterval = 100 * time.Millisecond

	// releaseTimeout is how long a stopping node waits for another one to take the address.
	releaseTimeout = 3 * time.Second
)

// A floatingAddress is the node's side of package keepalived. It is idle without public.floating_address.
type floatingAddress struct {
	config  *Config
	backend *backend
	logger  hclog.Logger

	reportFault atomic.Value // a string
	canHold     atomic.Bool  // the node is fit, and keepalived knows it
	survey      atomic.Pointer[floatingSurvey]
	deliveries  deliveryLog
}

// start runs until stop is called, which reports the node as stopped.
func (f *floatingAddress) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var reporting sync.WaitGroup
	if f.config.Public.FloatingAddress != "" {
		reporting.Go(func() { f.runReports(ctx) })
		go f.runSurveys(ctx)
	}
	return func() {
		cancel()
		runWithTimeout(time.Second, reporting.Wait)
	}
}

func (f *floatingAddress) keepalivedDir() string {
	return cmp.Or(f.config.Public.KeepalivedDir, DefaultKeepalivedDir)
}

func (f *floatingAddress) runReports(ctx context.Context) {
	reporter := keepalived.Reporter{Dir: f.keepalivedDir()}
	advice := "Run there: sudo systemctl restart rondo-keepalived"
	if reporter.Dir != DefaultKeepalivedDir {
		advice = "Start keepalived there, with the keepalived.conf next to the node's configuration."
	}
	for reports := time.Tick(fitnessReportInterval); ; {
		select {
		case <-ctx.Done():
			_ = reporter.Report(keepalived.Stopped, time.Now()) // otherwise the missing heartbeat tells
			return
		case <-reports:
		}
		fitness, fault, now := f.rateNode(), "", time.Now()
		if err := reporter.Report(f.lastSurvey().limitFitness(fitness, f.deliveries.lastStored(), now), now); err != nil {
			fault = describeUnusableKeepalived(err, advice)
		}
		f.reportFault.Store(fault)
		f.canHold.Store(fitness == keepalived.Fit && fault == "" && reporter.HasSeenKeepalived())
	}
}

func describeUnusableKeepalived(cause error, advice string) string {
	return fmt.Sprintf("the floating address cannot move to this node (%v). If no node has it, the public URL is down. %s", cause, advice)
}

func (f *floatingAddress) rateNode() keepalived.Fitness {
	host := hostOfURL(f.backend.group.Latest().Settings.Public.URL)
	canServe := f.backend.certificates.public.canServe(host, time.Now())
	return keepalived.RateNode(f.backend.isReady(), canServe != nil && *canServe)
}

// readKeepalivedConfig returns the file where rondo init and rondo join write it, or "".
func (f *floatingAddress) readKeepalivedConfig() string {
	dir := "/etc/rondo"
	if f.keepalivedDir() != DefaultKeepalivedDir {
		dir = filepath.Dir(f.keepalivedDir())
	}
	text, _ := os.ReadFile(filepath.Join(dir, "keepalived.conf")) // an operator's own file may be anywhere
	return string(text)
}

func (f *floatingAddress) describeInterfaceFault() string {
	address, _ := netip.ParseAddr(f.config.Public.FloatingAddress) // the configuration is valid
	if err := keepalived.CheckInterface(f.readKeepalivedConfig(), address); err != nil {
		return describeUnusableKeepalived(err, "To configure keepalived again, run there: sudo rondo init")
	}
	return ""
}

func (f *floatingAddress) describeProblem() string {
	report, _ := f.reportFault.Load().(string)
	return cmp.Or(report, f.lastSurvey().fault)
}

func (f *floatingAddress) listNotices() []string {
	var notices []string
	if f.config.Public.FloatingAddress != "" && keepalived.RepeatsAnnouncements(f.readKeepalivedConfig()) {
		notices = append(notices, "On "+f.config.NodeID+", keepalived has the configuration of an earlier version, with which a machine "+
			"that is cut off keeps drawing customers. Run there: sudo rondo init")
	}
	return append(notices, f.lastSurvey().notices...)
}

// countToleratedFailures returns how many node failures the public URL survives, if this node has the floating address.
func (f *floatingAddress) countToleratedFailures() (failures int, isKnown bool) {
	return f.lastSurvey().tolerance, f.config.Public.FloatingAddress != ""
}

// awaitRelease keeps a stopping node serving until the address has moved. Call it once readiness fails.
func (f *floatingAddress) awaitRelease() {
	address := f.config.Public.FloatingAddress
	if address == "" || len(f.backend.group.OtherNodes()) == 0 {
		return
	}
	timeout, checks := time.After(releaseTimeout), time.Tick(fitnessReportInterval)
	for hostaddress.IsLocal(address) {
		select {
		case <-timeout:
			f.logger.Warn("stopping although no other node has taken the floating address", "address", address)
			return
		case <-checks:
		}
	}
}
