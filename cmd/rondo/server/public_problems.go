package server

import (
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rondohq/rondo/cluster"
	"github.com/rondohq/rondo/cmd/rondo/internal/tlsfiles"
	"github.com/rondohq/rondo/fsm/shellword"
	"github.com/rondohq/rondo/fsm/store"
)

// listFaults returns why a name that is in use has no valid certificate, or soon will have none.
func (p *publicCertificate) listFaults(v *store.State, now time.Time) (faults []string) {
	if p == nil || p.acme == nil {
		return nil
	}
	host := hostOfURL(v.Settings.Public.URL)
	if !p.config.Public.AcceptTerms {
		p.files.Current() // reads changed files
		if err := p.files.ReloadError(); err != nil {
			faults = append(faults, err.Error())
		}
	} else if host == "" {
		faults = append(faults, "no public certificate can be obtained until you set the public URL with rondo cluster url")
	}
	if err := p.storageError.Load(); err != nil && *err != nil && !errors.Is(*err, errNotCommitted) { // that has its own problem
		faults = append(faults, fmt.Sprintf("the public certificates cannot be stored (%v)", *err))
	}
	if host != "" || !p.config.Public.AcceptTerms {
		faults = append(faults, p.listFaultsOfName(host, true, now)...)
	}
	for _, name := range listPublicNames(v, now) {
		if name.Host == host || name.IsUnused {
			continue
		}
		if found := p.listFaultsOfName(name.Host, false, now); len(found) > 0 {
			faults = append(faults, fmt.Sprintf("the previous name %s still gets forms, but %s; once your forms use the new URL, "+
				"run rondo cluster url --retire %s", name.Host, strings.Join(found, ", and "), shellword.Quote(name.Host)))
		}
	}
	return faults
}

func (p *publicCertificate) listFaultsOfName(host string, isCurrent bool, now time.Time) (faults []string) {
	served, files := p.findCertificate(host, now), p.readFiles()
	if p.config.Public.AcceptTerms {
		if reason, retryAt := p.acme.LastFailure(host); reason != "" {
			faults = append(faults, fmt.Sprintf("the CA has issued no new certificate for %s (%s), and the next attempt is at %s UTC",
				host, reason, retryAt.UTC().Format(time.DateTime)))
		}
	} else if files != nil && host != "" && files.Certificate.Leaf.VerifyHostname(host) != nil && (isCurrent || served == nil) {
		faults = append(faults, "public.tls_cert is not valid for "+host)
	}
	chain := &tlsfiles.Credentials{}
	switch {
	case files != nil && (host == "" || served == files.Certificate):
		chain = files
	case served != nil:
		chain.Dependencies = []*x509.Certificate{served.Leaf}
	}
	if expiring := chain.FirstExpiring(tlsfiles.WarningPeriod, now); expiring != nil {
		faults = append(faults, expiryWarning("the public certificate", expiring.NotAfter, now))
	}
	return faults
}

func (p *publicCertificate) listNotices() []string {
	if p == nil || p.redirectError == nil {
		return nil
	}
	return []string{fmt.Sprintf("On %s, HTTP is not redirected to HTTPS (%v). Free the port and restart the node, "+
		"or delete public.redirect_listen.", p.config.NodeID, p.redirectError)}
}

// canServe reports whether this node can serve the public URL's host. It returns nil if that is up to a proxy.
func (p *publicCertificate) canServe(host string, now time.Time) *bool {
	switch {
	case host == "" || p.config.Public.LocalProxy || len(p.config.HTTP.TrustedProxies) > 0:
		return nil
	case p.acme == nil:
		return new(p.config.Public.Listen != "") // with its private certificate
	}
	return new(isValidAt(p.findCertificate(host, now), now))
}

func (p *publicCertificate) rateService(host string, now time.Time) cluster.URLService {
	switch serves := p.canServe(host, now); {
	case serves == nil:
		return cluster.URLServiceUnknown
	case !*serves:
		return cluster.URLServiceNone
	case p.acme == nil:
		return cluster.URLServicePrivate
	}
	return cluster.URLServicePublic
}

// addSoleServerProblem gives a problem to the only node that can serve the public URL. A node that is down does not cause
// it, because the cluster's health reports that.
func addSoleServerProblem(nodes []cluster.NodeStatus, sharesCertificates bool) []cluster.NodeStatus {
	required := cluster.URLServicePrivate // enough unless visitors are used to a public certificate
	for _, node := range nodes {
		required = max(required, node.URLService)
	}
	var serving []*cluster.NodeStatus
	var others []string
	var sinceMs int64
	for i, node := range nodes {
		switch {
		case !node.Reachable || node.URLService == cluster.URLServiceUnknown:
			continue
		case node.URLService == required:
			serving = append(serving, &nodes[i])
		default:
			others = append(others, node.ID)
		}
		sinceMs = max(sinceMs, node.StartedMs)
	}
	if len(serving) != 1 || len(others) == 0 {
		return nodes
	}
	sole := serving[0]
	detail := "Only " + sole.ID + " can serve the public URL, so the forms and the console fail with that node. "
	if !sharesCertificates {
		detail += "Nodes share an ACME certificate only after the upgrade, so first run sudo rondo cluster finish-upgrade. " +
			"The next step is needed only if this warning stays. "
	}
	detail += fmt.Sprintf("On %s, run sudo rondo join %s --serve-url (/manual/one-server#grow-to-three-nodes).",
		strings.Join(others, " and "), shellword.Quote(sole.HTTP))
	sole.Problems = append(slices.Clip(sole.Problems), cluster.NodeProblem{Code: "url_on_one_node", Detail: detail, SinceMs: sinceMs})
	return nodes
}
