package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors/helpdesk/deskmock"
	"github.com/rondohq/rondo/scripts/tier"
)

// A helpDeskCluster is a cluster connected to a mock help desk by the connector "desk".
type helpDeskCluster struct {
	*mockDesk
	nodes []*testServer
}

// startHelpDeskCluster starts nodes and a help desk. Chris and Dana take turns in both systems.
func startHelpDeskCluster(t *testing.T, kind string, nodes int, assignments string, others ...string) helpDeskCluster {
	t.Helper()
	acquireClusterSlot(t)
	d := helpDeskCluster{newMockDesk(t, kind), newTestServers(t, nodes)}
	order, servers := []int{}, []string{}
	for _, address := range append(others, d.URL) {
		servers = append(servers, fmt.Sprintf("%q", strings.TrimPrefix(address, "http://")))
	}
	for k, s := range d.nodes {
		s.writeConfig(t, fmt.Sprintf("webhook_hosts = [%s]\n", strings.Join(servers, ", "))+readFile(t, s.configPath()))
		d.webhookURLs = append(d.webhookURLs, s.url+"/v1/connectors/desk/deliveries")
		order = append(order, k)
	}
	startAll(t, d.nodes, order...)
	put := func(path, body string) {
		if got := d.nodes[0].requestWithRetry(t, "PUT", path, body); got.status > 299 {
			t.Fatalf("%s: %d %s", path, got.status, got.raw)
		}
	}
	put("/v1/agents/chris", `{"name":"Chris","email":"chris@example.com"}`)
	put("/v1/agents/dana", `{"name":"Dana","email":"dana@example.com"}`)
	put("/v1/agents/chris/presence", `{"status":"available"}`)
	put("/v1/agents/dana/presence", `{"status":"available"}`)
	put("/v1/teams/support", `{"name":"Support","members":[{"agent":"chris"},{"agent":"dana"}],"assignment_message":"{{agent.name}} is here"}`)
	put("/v1/inboxes/support", `{"name":"Support","assignment":{"mode":"rotation","team":"support"}}`)
	put("/v1/connectors/desk", d.connectorBody(assignments))
	return d
}

func (d helpDeskCluster) connectorBody(assignments string) string {
	settings := map[string]map[string]string{
		"chatwoot": {"site": d.URL, "account": "3"},
		"intercom": {"api": d.URL, "site": "https://app.intercom.com"},
		"zendesk":  {"site": d.URL, "api_email": "boss@example.com"},
	}[d.Kind]
	settings["assignments"] = assignments
	secrets := map[string]string{deskKinds[d.Kind].secret: deskSigningSecret, "api_token": deskmock.Token}
	body, err := json.Marshal(map[string]any{"name": "Desk", "kind": d.Kind, "inbox": "support", "settings": settings, "secrets": secrets})
	if err != nil {
		d.t.Fatal(err)
	}
	return string(body)
}

// rondoAssignee returns a conversation's assignee in the cluster, given its id at the help desk.
func (d helpDeskCluster) rondoAssignee(id string) (string, error) {
	for _, s := range d.nodes {
		got, err := s.getOnce("/v1/conversations?limit=200")
		if err != nil {
			continue
		}
		items, _ := lookupJSONPath(got.decode(d.t), "items")
		list, _ := items.([]any)
		for _, item := range list {
			address, _ := lookupJSONPath(item, "attributes.url")
			if strings.HasSuffix(formatJSONValue(address), "/"+id) {
				agent, _ := lookupJSONPath(item, "assignee")
				return formatJSONValue(agent), nil
			}
		}
		return "", errorText("conversation " + id + " is not here yet")
	}
	return "", errorText("no node answers")
}

// awaitAssignees waits until a conversation has the given assignees in Rondo and at the help desk.
func (d helpDeskCluster) awaitAssignees(id, rondoAssignee, deskAssignee string) {
	d.t.Helper()
	eventually(d.t, "both say that "+rondoAssignee+" has "+id, func() error {
		agent, err := d.rondoAssignee(id)
		if err != nil {
			return err
		}
		assignee := ""
		d.WithLock(func() { assignee = d.ticket(id).Assignee })
		if agent != rondoAssignee || assignee != deskAssignee {
			return fmt.Errorf("%q has it here, and %q there", agent, assignee)
		}
		return nil
	})
}

// TestHelpDeskSync checks that assignments sync in both directions without echoing back, and that the
// customer is notified of the assignee once.
func TestHelpDeskSync(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for kind := range deskKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := startHelpDeskCluster(t, kind, 1, "write")
			d.addCustomerMessage("51")
			d.awaitAssignees("51", "chris", "7")
			d.addCustomerMessage("52")
			d.awaitAssignees("52", "dana", "8")
			d.wantReceived("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here")
			d.reassignTicket("51", "8")
			d.awaitAssignees("51", "dana", "8")
			d.wantReceived("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here, 51: Dana is here")
			d.addCustomerMessage("51")
			d.addCustomerMessage("53")
			d.awaitAssignees("53", "chris", "7")
			d.wantReceived("51 to 7, 52 to 8, 53 to 7", "51: Chris is here, 52: Dana is here, 51: Dana is here, 53: Chris is here")
			for _, item := range d.nodes[0].listAll(t, "/v1/conversations") {
				if at, _ := lookupJSONPath(item, "first_reply_at"); at != nil {
					t.Errorf("the message of the cluster counts as a colleague's answer: %v", item)
				}
			}
		})
	}
}

// TestHelpDeskSyncRetriesFailures checks that rejected requests are retried, a request whose response was
// lost is not applied twice, and a wrong token is reported where operators look.
func TestHelpDeskSyncRetriesFailures(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	d := startHelpDeskCluster(t, "chatwoot", 1, "write")
	d.addCustomerMessage("51")
	d.awaitAssignees("51", "chris", "7")
	d.wantReceived("51 to 7", "51: Chris is here")

	d.injectFaults(deskmock.Fault{Method: "GET", Status: 429, RetryAfter: "1"}, deskmock.Fault{Method: "POST", Lost: true})
	d.addCustomerMessage("52")
	d.awaitAssignees("52", "dana", "8")
	d.wantReceived("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here")

	d.injectFaults(deskmock.Fault{Method: "GET", Status: 401})
	d.addCustomerMessage("53")
	eventually(t, "the wrong token is told", func() error {
		if got := d.nodes[0].get(t, "/v1/connectors/desk/agents"); got.valueAt(t, "reason") != "unauthorized" {
			return errorText(got.raw)
		}
		return nil
	})
	d.awaitAssignees("53", "chris", "7")
	eventually(t, "it works again", func() error {
		if got := d.nodes[0].get(t, "/v1/connectors/desk/agents"); got.valueAt(t, "reason") != nil {
			return errorText(got.raw)
		}
		return nil
	})
}

// TestHelpDeskSyncAcrossFailover checks that a message that the leader was sending when it died is not
// resent, that the comparison reports it, and that the next leader continues.
func TestHelpDeskSyncAcrossFailover(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	d := startHelpDeskCluster(t, "chatwoot", 3, "write")
	d.addCustomerMessage("51")
	d.awaitAssignees("51", "chris", "7")
	d.wantReceived("51 to 7", "51: Chris is here")
	sending := make(chan struct{})
	d.injectFaults(deskmock.Fault{Method: "POST"}, deskmock.Fault{Method: "POST", Held: sending})
	d.addCustomerMessage("52")
	<-sending
	leader := awaitLeadingServer(t, d.nodes)
	leader.process.signal(t, syscall.SIGKILL)
	leader.wantExitCode(t, -1)
	d.addCustomerMessage("53")
	d.awaitAssignees("53", "chris", "7")
	d.awaitAssignees("52", "dana", "8")
	d.wantReceived("51 to 7, 52 to 8, 53 to 7", "51: Chris is here, 52: Dana is here, 53: Chris is here")
	for _, s := range d.nodes {
		if s != leader {
			// The help desk receives a message before the leader records it as sent.
			s.awaitBody(t, "/v1/connectors/desk/comparison", `{"compared":3,"same":2,"items":[{"remote_id":"52","here":"dana","reason":"message_unsure"}]}`)
		}
	}
	leader.start(t)
}

// awaitLeadingServer returns the server that is the leader.
func awaitLeadingServer(t *testing.T, all []*testServer) (leader *testServer) {
	t.Helper()
	eventually(t, "one leads", func() error {
		list, err := all[0].listMembers()
		for _, m := range list {
			for _, s := range all {
				if m.leader && s.id == m.id {
					leader = s
				}
			}
		}
		if leader == nil {
			return errors.Join(err, errorText("nobody leads"))
		}
		return nil
	})
	return leader
}

// TestCatchUpAfterWebhookOutage checks that messages sent to Chatwoot and Twilio while webhooks are down
// are fetched afterwards, once each, as are manual changes at the help desk.
func TestCatchUpAfterWebhookOutage(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const many = 50
	var sms deskmock.Twilio
	twilio := httptest.NewServer(&sms)
	t.Cleanup(twilio.Close)
	d := startHelpDeskCluster(t, "chatwoot", 1, "write", twilio.URL)
	d.addCustomerMessage("901")
	d.awaitAssignees("901", "chris", "7")
	d.wantReceived("901 to 7", "901: Chris is here")
	s := d.nodes[0]
	s.requestWithRetry(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, 201, `{}`)
	s.requestWithRetry(t, "PUT", "/v1/connectors/sms", fmt.Sprintf(`{"name":"SMS","kind":"twilio","inbox":"sms","settings":{"api":%q,"account":%q,"numbers":%q},"secrets":{"auth_token":%q}}`,
		twilio.URL, deskmock.TwilioAccount, deskmock.TwilioNumber, deskmock.Token)).want(t, 201, `{}`)
	for _, connector := range []string{"desk", "sms"} {
		eventually(t, connector+" knows from where to go on", func() error {
			if got := s.get(t, "/v1/connectors/"+connector+"/agents"); got.valueAt(t, "caught_up_at") == nil {
				return errorText(got.raw)
			}
			return nil
		})
	}
	s.stop(t)
	d.reassignTicket("901", "8")
	for n := range many {
		sms.Add(deskmock.SMS{Customer: fmt.Sprintf("+1555020%04d", n), At: time.Now()})
		d.addCustomerMessage(fmt.Sprint(100 + n))
		d.addCustomerMessage(fmt.Sprint(100 + n))
	}
	eventually(t, "nobody hears it", func() (left error) {
		d.WithLock(func() {
			if d.pending > 0 {
				left = errorText("news are on their way")
			}
		})
		return left
	})
	s.start(t)
	s.awaitReady(t)
	d.awaitAssignees("901", "dana", "8")
	wantIn := func(inbox string, want int) {
		eventually(t, "everything has come to "+inbox, func() error {
			if got := len(s.listAll(t, "/v1/conversations?inbox="+inbox)); got != want {
				return fmt.Errorf("%d conversations, want %d", got, want)
			}
			return nil
		})
	}
	wantIn("support", many+1)
	// Reconciliation can open a conversation before its messages are fetched.
	eventually(t, "each conversation has its messages", func() error {
		for _, item := range s.listAll(t, "/v1/conversations?inbox=support") {
			address, _ := lookupJSONPath(item, "attributes.url")
			if unread, _ := lookupJSONPath(item, "unread"); !strings.HasSuffix(formatJSONValue(address), "/901") && fmt.Sprint(unread) != "2" {
				return fmt.Errorf("%v has %v messages, want 2", address, unread)
			}
		}
		return nil
	})
	wantIn("sms", many)
}

// TestHelpDeskShadowMode checks that nothing is changed at a help desk that does its own assignment, and
// that the report compares how the two would have distributed the conversations.
func TestHelpDeskShadowMode(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	d := startHelpDeskCluster(t, "chatwoot", 1, "compare")
	s := d.nodes[0]
	for _, one := range []struct{ id, there string }{{"51", "7"}, {"52", "7"}, {"53", "9"}} {
		d.addCustomerMessage(one.id)
		eventually(t, one.id+" is here", func() error { _, err := d.rondoAssignee(one.id); return err })
		d.reassignTicket(one.id, one.there)
	}
	eventually(t, "all are compared", func() error {
		if got := s.get(t, "/v1/connectors/desk/comparison"); fmt.Sprint(got.valueAt(t, "compared")) != "3" || len(got.valueAt(t, "turns").([]any)) != 3 {
			return errorText(got.raw)
		}
		return nil
	})
	s.get(t, "/v1/connectors/desk/comparison").want(t, 200, `{"assignments":"compare","compared":3,"same":1,"unknown":0,
		"turns":[{"agent":"chris","account":"chris@example.com","here":2,"there":2},{"agent":null,"account":"eve@example.com","here":0,"there":1},{"agent":"dana","account":null,"here":1,"there":0}],
		"items":[{"remote_id":"53","here":"chris","there":"eve@example.com","why":"<any>"},{"remote_id":"52","here":"dana","there":"chris@example.com","why":"<any>"}]}`)
	reported := mustRunRondo(t, "connector", "compare", "desk", "--server="+s.url)
	for _, want := range []string{"1 of 3 conversations (33 %)", "eve@example.com", "Dana", "\n\nLatest differences:\n"} {
		if !strings.Contains(reported, want) {
			t.Errorf("the command does not say %q:\n%s", want, reported)
		}
	}
	d.WithLock(func() {
		if d.Writes > 0 {
			t.Errorf("the help desk was asked %d times to change something", d.Writes)
		}
	})
}
