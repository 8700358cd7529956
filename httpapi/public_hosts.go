package httpapi

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/egress"
)

var publicHostRoutes = []route{
	{kindRead, "GET", "/v1/cluster/hosts", "webhooks.read", nil, readAction[publicHostsView](getPublicHosts), routeDoc{
		id: "getHosts", summary: "Get the allowed public hosts", tag: "cluster",
		examplePath: "/v1/cluster/hosts",
	}},
	{kindWrite, "PUT", "/v1/cluster/hosts", "access.write", nil, bodyAction[fsm.PutHosts, publicHostsView](putPublicHosts), routeDoc{
		id: "putHosts", summary: "Set the allowed public hosts", tag: "cluster", statuses: okOrCreated,
		description: "Webhooks, rules and connectors can call these hosts from every node, but only at public addresses. The audit log names " +
			"the hosts that were added or removed. An upgraded cluster rejects new hosts until the nodes' `admin_hosts` setting is `on`.",
		rejections:  []store.Reason{store.NotPermitted, store.UpgradeUnfinished},
		examplePath: "/v1/cluster/hosts", exampleBody: `{"allowed":["crm.example.com"]}`,
	}},
}

// A publicHostsView is the public hosts that admins have allowed.
type publicHostsView struct {
	Allowed  []string `json:"allowed"`  // The hosts. Those in the nodes' `webhook_hosts` setting are not listed.
	Enabled  bool     `json:"enabled"`  // Whether the responding node obeys the list; see its `admin_hosts` setting.
	Revision uint64   `json:"revision"` // Increases with every change to this resource.
}

func (v publicHostsView) revisionNumber() uint64 { return v.Revision }

func viewPublicHosts(a *api, v *store.State) publicHostsView {
	return publicHostsView{append([]string{}, v.Settings.Egress.Hosts...), usesAdminHosts(a, v), v.Settings.Egress.Revision}
}

func usesAdminHosts(a *api, v *store.State) bool { return a.adminHosts != nil && a.adminHosts(v) }

func getPublicHosts(a *api, c *request) (response, error) {
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	return okResponse(v, viewPublicHosts(a, v))
}

var putHostsInput = newCommandInput[fsm.PutHosts]()

func putPublicHosts(a *api, c *request) (response, error) {
	command, err := putHostsInput.decode(c)
	if err != nil {
		return response{}, err
	}
	v, err := a.readState(c)
	if err != nil {
		return response{}, err
	}
	before := v.Settings.Egress.Hosts
	var changes []string
	for i, host := range command.Hosts {
		if slices.Contains(before, host) {
			continue
		}
		pointer := fmt.Sprintf("/allowed/%d", i)
		if err := egress.CheckPublic(host); err != nil {
			return response{}, validationProblem(bodyError(pointer, "not_public", err.Error()))
		}
		if !usesAdminHosts(a, v) {
			return response{}, validationProblem(bodyError(pointer, "disabled", `admins cannot allow hosts in this cluster; set admin_hosts = "on" on every node, `+
				"or list the host in webhook_hosts (/manual/operate#allow-outgoing-requests-webhook_hosts)"))
		}
		changes = append(changes, "allow "+host)
	}
	for _, host := range before {
		if !slices.Contains(command.Hosts, host) {
			changes = append(changes, "remove "+host)
		}
	}
	c.auditDetail = strings.Join(changes, ", ")
	return proposeAndRender(a, c, command, func(d applied) (publicHostsView, error) { return viewPublicHosts(a, d.state), nil })
}

// allowsHost reports whether the nodes may call a URL. Unlike webhookAllowed, it also sees the hosts
// that earlier lines of a dry run have allowed.
func allowsHost(a *api, target string) bool {
	if a.webhookAllowed != nil && a.webhookAllowed(target) {
		return true
	}
	v := a.cluster.View(0)
	return usesAdminHosts(a, v) && egress.Hosts{}.WithPublic(func() []string { return v.Settings.Egress.Hosts }).Allow(target)
}

// whyNotAllowed names the shortest way to allow a URL's host.
func whyNotAllowed(a *api, target string) string {
	u, err := url.Parse(target)
	if err != nil || egress.CheckPublic(u.Host) != nil || !usesAdminHosts(a, a.cluster.View(0)) {
		return hostNotAllowed
	}
	return "the host is not allowed yet; an admin can allow it for the whole cluster in the console or with rondo cluster hosts --allow " + u.Host +
		", or list it in webhook_hosts (/manual/operate#allow-outgoing-requests-webhook_hosts)"
}
