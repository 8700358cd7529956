package main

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
)

// A desked is a cluster beside a help desk, whose connector is called desk.
type desked struct {
	*mockDesk
	nodes []*host
}

// besideDesk starts so many nodes beside a help desk. Chris and Dana take turns there and here.
func besideDesk(t *testing.T, kind string, nodes int, assignments string, others ...string) desked {
	t.Helper()
	takeSlot(t)
	d := desked{newMockDesk(t, kind), servers(t, nodes)}
	order, hosts := []int{}, []string{}
	for _, address := range append(others, d.URL) {
		hosts = append(hosts, fmt.Sprintf("%q", strings.TrimPrefix(address, "http://")))
	}
	for k, s := range d.nodes {
		s.configure(t, fmt.Sprintf("webhook_hosts = [%s]\n", strings.Join(hosts, ", "))+read(t, s.config()))
		d.hooks = append(d.hooks, s.url+"/v1/connectors/desk/deliveries")
		order = append(order, k)
	}
	startAll(t, d.nodes, order...)
	put := func(path, body string) {
		if got := d.nodes[0].do(t, "PUT", path, body); got.status > 299 {
			t.Fatalf("%s: %d %s", path, got.status, got.raw)
		}
	}
	put("/v1/agents/chris", `{"name":"Chris","email":"chris@example.com"}`)
	put("/v1/agents/dana", `{"name":"Dana","email":"dana@example.com"}`)
	put("/v1/agents/chris/presence", `{"status":"available"}`)
	put("/v1/agents/dana/presence", `{"status":"available"}`)
	put("/v1/teams/support", `{"name":"Support","members":[{"agent":"chris"},{"agent":"dana"}],"assignment_message":"{{agent.name}} is here"}`)
	put("/v1/inboxes/support", `{"name":"Support","assignment":{"mode":"rotation","team":"support"}}`)
	put("/v1/connectors/desk", d.connector(assignments))
	return d
}

func (d desked) connector(assignments string) string {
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

// here returns who has a conversation in the cluster, by the id of the help desk's.
func (d desked) here(id string) (string, error) {
	for _, s := range d.nodes {
		got, err := s.ask("/v1/conversations?limit=200")
		if err != nil {
			continue
		}
		items, _ := follow(got.decode(d.t), "items")
		list, _ := items.([]any)
		for _, item := range list {
			address, _ := follow(item, "attributes.url")
			if strings.HasSuffix(text(address), "/"+id) {
				agent, _ := follow(item, "assignee")
				return text(agent), nil
			}
		}
		return "", errorText("conversation " + id + " is not here yet")
	}
	return "", errorText("no node answers")
}

// wantSame waits until both sides say who has a conversation.
func (d desked) wantSame(id, here, there string) {
	d.t.Helper()
	eventually(d.t, "both say that "+here+" has "+id, func() error {
		agent, err := d.here(id)
		if err != nil {
			return err
		}
		assignee := ""
		d.Do(func() { assignee = d.ticket(id).Assignee })
		if agent != here || assignee != there {
			return fmt.Errorf("%q has it here, and %q there", agent, assignee)
		}
		return nil
	})
}

// TestHelpDesk: who gets a conversation here has it there, whom a person gives it to there has it
// here, nothing comes back as an echo, and the customer is told once who has it.
func TestHelpDesk(t *testing.T) {
	t.Parallel()
	for kind := range deskKinds {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			d := besideDesk(t, kind, 1, "write")
			d.write("51")
			d.wantSame("51", "chris", "7")
			d.write("52")
			d.wantSame("52", "dana", "8")
			d.wantSaid("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here")
			d.give("51", "8")
			d.wantSame("51", "dana", "8")
			d.wantSaid("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here, 51: Dana is here")
			d.write("51")
			d.write("53")
			d.wantSame("53", "chris", "7")
			d.wantSaid("51 to 7, 52 to 8, 53 to 7", "51: Chris is here, 52: Dana is here, 51: Dana is here, 53: Chris is here")
			for _, item := range d.nodes[0].all(t, "/v1/conversations") {
				if at, _ := follow(item, "first_reply_at"); at != nil {
					t.Errorf("the message of the cluster counts as a colleague's answer: %v", item)
				}
			}
		})
	}
}

// TestHelpDeskInTrouble: calls that are refused for a while are made again, what was carried out
// though its answer was lost is not done twice, and a wrong token is told where people look.
func TestHelpDeskInTrouble(t *testing.T) {
	isLong(t)
	t.Parallel()
	d := besideDesk(t, "chatwoot", 1, "write")
	d.write("51")
	d.wantSame("51", "chris", "7")
	d.wantSaid("51 to 7", "51: Chris is here")

	d.fail(deskmock.Fault{Method: "GET", Status: 429, RetryAfter: "1"}, deskmock.Fault{Method: "POST", Lost: true})
	d.write("52")
	d.wantSame("52", "dana", "8")
	d.wantSaid("51 to 7, 52 to 8", "51: Chris is here, 52: Dana is here")

	d.fail(deskmock.Fault{Method: "GET", Status: 401})
	d.write("53")
	eventually(t, "the wrong token is told", func() error {
		if got := d.nodes[0].get(t, "/v1/connectors/desk/agents"); got.at(t, "reason") != "unauthorized" {
			return errorText(got.raw)
		}
		return nil
	})
	d.wantSame("53", "chris", "7")
	eventually(t, "it works again", func() error {
		if got := d.nodes[0].get(t, "/v1/connectors/desk/agents"); got.at(t, "reason") != nil {
			return errorText(got.raw)
		}
		return nil
	})
}

// TestHelpDeskLosesLeader: a message that the leader was sending when it died is not sent again,
// and the comparison says so. The next leader goes on.
func TestHelpDeskLosesLeader(t *testing.T) {
	t.Parallel()
	isLong(t)
	d := besideDesk(t, "chatwoot", 3, "write")
	d.write("51")
	d.wantSame("51", "chris", "7")
	d.wantSaid("51 to 7", "51: Chris is here")
	sending := make(chan struct{})
	d.fail(deskmock.Fault{Method: "POST"}, deskmock.Fault{Method: "POST", Held: sending})
	d.write("52")
	<-sending
	leader := leadingHost(t, d.nodes)
	leader.running.signal(t, syscall.SIGKILL)
	leader.gone(t, -1)
	d.write("53")
	d.wantSame("53", "chris", "7")
	d.wantSame("52", "dana", "8")
	d.wantSaid("51 to 7, 52 to 8, 53 to 7", "51: Chris is here, 52: Dana is here, 53: Chris is here")
	for _, s := range d.nodes {
		if s != leader {
			// The desk has a message before the leader has noted that it was sent.
			s.await(t, "/v1/connectors/desk/comparison", `{"compared":3,"same":2,"items":[{"remote_id":"52","here":"dana","reason":"message_unsure"}]}`)
		}
	}
	leader.start(t)
}

// leadingHost returns the host that leads.
func leadingHost(t *testing.T, all []*host) (leader *host) {
	t.Helper()
	eventually(t, "one leads", func() error {
		list, err := all[0].members()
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

// TestOutage: what customers write to Chatwoot and Twilio while nobody hears it is there
// afterwards, once, and so is what a person has changed at the help desk.
func TestOutage(t *testing.T) {
	isLong(t)
	t.Parallel()
	const many = 50
	var sms deskmock.Twilio
	twilio := httptest.NewServer(&sms)
	t.Cleanup(twilio.Close)
	d := besideDesk(t, "chatwoot", 1, "write", twilio.URL)
	d.write("901")
	d.wantSame("901", "chris", "7")
	d.wantSaid("901 to 7", "901: Chris is here")
	s := d.nodes[0]
	s.do(t, "PUT", "/v1/inboxes/sms", `{"name":"SMS"}`).want(t, 201, `{}`)
	s.do(t, "PUT", "/v1/connectors/sms", fmt.Sprintf(`{"name":"SMS","kind":"twilio","inbox":"sms","settings":{"api":%q,"account":%q,"numbers":%q},"secrets":{"auth_token":%q}}`,
		twilio.URL, deskmock.TwilioAccount, deskmock.TwilioNumber, deskmock.Token)).want(t, 201, `{}`)
	for _, connector := range []string{"desk", "sms"} {
		eventually(t, connector+" knows from where to go on", func() error {
			if got := s.get(t, "/v1/connectors/"+connector+"/agents"); got.at(t, "caught_up_at") == nil {
				return errorText(got.raw)
			}
			return nil
		})
	}
	s.stop(t)
	d.give("901", "8")
	for n := range many {
		sms.Add(deskmock.SMS{Customer: fmt.Sprintf("+1555020%04d", n), At: time.Now()})
		d.write(fmt.Sprint(100 + n))
		d.write(fmt.Sprint(100 + n))
	}
	eventually(t, "nobody hears it", func() (left error) {
		d.Do(func() {
			if d.pending > 0 {
				left = errorText("news are on their way")
			}
		})
		return left
	})
	s.start(t)
	s.awaitReady(t)
	d.wantSame("901", "dana", "8")
	wantIn := func(inbox string, want int) {
		eventually(t, "everything has come to "+inbox, func() error {
			if got := len(s.all(t, "/v1/conversations?inbox="+inbox)); got != want {
				return fmt.Errorf("%d conversations, want %d", got, want)
			}
			return nil
		})
	}
	wantIn("support", many+1)
	// Reconciliation can open a conversation before its messages are fetched.
	eventually(t, "each conversation has its messages", func() error {
		for _, item := range s.all(t, "/v1/conversations?inbox=support") {
			address, _ := follow(item, "attributes.url")
			if unread, _ := follow(item, "unread"); !strings.HasSuffix(text(address), "/901") && fmt.Sprint(unread) != "2" {
				return fmt.Errorf("%v has %v messages, want 2", address, unread)
			}
		}
		return nil
	})
	wantIn("sms", many)
}

// TestShadow: beside a help desk that assigns itself nothing is changed there, and the report says
// how the two would have shared the conversations.
func TestShadow(t *testing.T) {
	t.Parallel()
	d := besideDesk(t, "chatwoot", 1, "compare")
	s := d.nodes[0]
	for _, one := range []struct{ id, there string }{{"51", "7"}, {"52", "7"}, {"53", "9"}} {
		d.write(one.id)
		eventually(t, one.id+" is here", func() error { _, err := d.here(one.id); return err })
		d.give(one.id, one.there)
	}
	eventually(t, "all are compared", func() error {
		if got := s.get(t, "/v1/connectors/desk/comparison"); fmt.Sprint(got.at(t, "compared")) != "3" || len(got.at(t, "turns").([]any)) != 3 {
			return errorText(got.raw)
		}
		return nil
	})
	s.get(t, "/v1/connectors/desk/comparison").want(t, 200, `{"assignments":"compare","compared":3,"same":1,"unknown":0,
		"turns":[{"agent":"chris","account":"chris@example.com","here":2,"there":2},{"agent":null,"account":"eve@example.com","here":0,"there":1},{"agent":"dana","account":null,"here":1,"there":0}],
		"items":[{"remote_id":"53","here":"chris","there":"eve@example.com","why":"<any>"},{"remote_id":"52","here":"dana","there":"chris@example.com","why":"<any>"}]}`)
	told := mustRun(t, "connector", "compare", "desk", "--server="+s.url)
	for _, want := range []string{"1 of 3 conversations (33 %)", "eve@example.com", "Dana", "\n\nLatest differences:\n"} {
		if !strings.Contains(told, want) {
			t.Errorf("the command does not say %q:\n%s", want, told)
		}
	}
	d.Do(func() {
		if d.Writes > 0 {
			t.Errorf("the help desk was asked %d times to change something", d.Writes)
		}
	})
}
