package server

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/hostaddress"
)

const dnsCheckInterval = 15 * time.Second

// A dnsWatcher notices when the public name leads to this machine alone, although others could serve it. That is
// a notice and not a problem, because customers may resolve the name differently.
// The URL does not count as surviving a node failure, however.
type dnsWatcher struct {
	notice atomic.Value // a string
}

func (w *dnsWatcher) run(ctx context.Context, c *Config, group *cluster.Group) {
	own, _, _ := net.SplitHostPort(cmp.Or(c.Cluster.Advertise, c.Cluster.Listen))
	if !net.ParseIP(own).IsGlobalUnicast() {
		return
	}
	for checks := time.Tick(dnsCheckInterval); ; {
		publicURL, notice := group.Latest().Settings.Public.URL, ""
		if c.isSetUpToServe(publicURL) {
			notice = c.describeDNS(ctx, hostOfURL(publicURL))
		}
		group.SetOnlyURLTarget(notice != "") // also on a single server, so that it is known as soon as other nodes join
		w.notice.Store(notice)
		select {
		case <-ctx.Done():
			return
		case <-checks:
		}
	}
}

func (c *Config) describeDNS(ctx context.Context, host string) string {
	resolved, err := net.DefaultResolver.LookupIP(ctx, "ip", host)
	mayLeadElsewhere := func(ip net.IP) bool {
		return ip.IsLoopback() || ip.Equal(net.ParseIP(c.Public.FloatingAddress)) || !hostaddress.IsLocal(ip.String())
	}
	if err != nil || slices.ContainsFunc(resolved, mayLeadElsewhere) { // the machine need not know the name
		return ""
	}
	target := cmp.Or(c.Public.FloatingAddress, "a floating address, or to every node")
	return fmt.Sprintf("%s resolves only to %s, so the public URL fails with that node. Point the name to %s "+
		"(/manual/one-server#grow-to-three-nodes).", host, c.NodeID, target)
}

func (w *dnsWatcher) listNotices(hasPeers bool) []string {
	if notice, _ := w.notice.Load().(string); notice != "" && hasPeers {
		return []string{notice}
	}
	return nil
}
