package e2e

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/scripts/tier"
)

const (
	burstMessages  = 1000
	burstCustomers = 250
	burstSecret    = "burst-secret"
	killedAfter    = 200 // messages
)

// TestDeliveriesWhileLeaderDies kills the leader during a burst of messages. The provider resends what was
// not accepted, and some of what was. No message may be lost or counted twice, and each customer must have
// one conversation, assigned or waiting.
func TestDeliveriesWhileLeaderDies(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	c := startDevCluster(t)
	c.setUpChannel(t)
	var taken, repeats atomic.Int64
	enough, dead, sent := make(chan struct{}), make(chan struct{}), make(chan struct{})
	go func() {
		defer close(sent)
		runConcurrently(burstMessages, func(i int) {
			if i >= burstMessages/2 {
				<-dead // these find no leader, or a new one
			}
			again, err := c.deliverWithRetry(i)
			if err != nil {
				t.Errorf("message %d is not taken after %d attempts: %v", i, again, err)
			}
			repeats.Add(int64(again))
			if taken.Add(1) == killedAfter {
				close(enough)
			}
		})
	}()
	<-enough
	leader := c.awaitLeader(t)
	c.deleteSecretsKey(t, leader.id)
	c.killMember(t, leader)
	close(dead)
	<-sent
	t.Logf("%d messages, %d of them sent again", burstMessages, repeats.Load())
	var all []int
	for i := range burstMessages {
		all = append(all, i)
	}
	c.nodeAt(0).awaitReady(t) // it may be the node that was killed
	started := time.Now()
	if err := c.nodeAt(0).deliverMessages(all...); err != nil {
		t.Errorf("all of them again, in one call: %v", err)
	}
	t.Logf("all of them again, in one call, took %v", time.Since(started))
	for _, n := range c.nodes {
		n.awaitReady(t)
		n.wantEachMessageOnce(t)
		if n.id == leader.id {
			n.awaitFetchedKey(t)
		}
	}
}

// deleteSecretsKey deletes a node's secrets key, which the node reads at startup.
func (c *testCluster) deleteSecretsKey(t *testing.T, id string) {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(c.dir, id, "*", "secrets.key"))
	if err != nil || len(found) != 1 {
		t.Fatalf("%s has the keys %v: %v", id, found, err)
	}
	if err := os.Remove(found[0]); err != nil {
		t.Fatal(err)
	}
}

// awaitFetchedKey checks that a node that lost the secrets key fetches it by itself.
func (n nodeClient) awaitFetchedKey(t *testing.T) {
	t.Helper()
	eventually(t, n.id+" fetches the key", func() error {
		if output := mustRunRondo(t, "connector", "key", "--list", "--server", n.url); !strings.Contains(output, n.id+"  has the key") {
			return fmt.Errorf("the nodes report: %s", output)
		}
		return nil
	})
}

// setUpChannel connects WhatsApp to an inbox whose team has three agents.
func (c *testCluster) setUpChannel(t *testing.T) {
	t.Helper()
	n := c.nodeAt(0)
	var members []string
	for _, name := range ringOfThree {
		n.requestWithRetry(t, "PUT", "/v1/agents/"+name, `{"name":"`+name+`"}`).want(t, http.StatusCreated, `{}`)
		members = append(members, `{"agent":"`+name+`"}`)
	}
	n.requestWithRetry(t, "PUT", "/v1/agents/a/presence", `{"status":"available"}`).want(t, http.StatusOK, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/teams/support", `{"name":"Support","members":[`+strings.Join(members, ",")+`]}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/inboxes/support", `{"name":"Support","assignment":{"mode":"rotation","team":"support"}}`).want(t, http.StatusCreated, `{}`)
	n.requestWithRetry(t, "PUT", "/v1/connectors/whatsapp", `{"name":"WhatsApp","kind":"whatsapp","inbox":"support","secrets":{"app_secret":"`+burstSecret+`"}}`).
		want(t, http.StatusCreated, `{}`)
}

// deliverWithRetry sends a message through any node, with backoff, until it is accepted, and returns the
// number of retries. For some messages it acts as if the acknowledgement was lost.
func (c *testCluster) deliverWithRetry(i int) (again int, err error) {
	unheard := i%10 == 0
	for again = range 30 {
		err = c.nodeAt(rand.IntN(len(c.nodes))).deliverMessages(i)
		if err == nil && !unheard {
			return again, nil
		}
		unheard = unheard && err != nil
		<-time.After(min(100*time.Millisecond<<min(again, 5), 2*time.Second))
	}
	return again, err
}

// deliverMessages sends messages as WhatsApp does, in one request.
func (n nodeClient) deliverMessages(numbers ...int) error {
	var messages []string
	for _, i := range numbers {
		messages = append(messages, fmt.Sprintf(`{"id":"wamid.%d","from":"49155500%05d","timestamp":"%d","type":"text"}`, i, i%burstCustomers, time.Now().Unix()))
	}
	body := `{"object":"whatsapp_business_account","entry":[{"changes":[{"field":"messages","value":{"metadata":{"phone_number_id":"8"},"messages":[` + strings.Join(messages, ",") + `]}}]}]}`
	request, err := http.NewRequest(http.MethodPost, n.url+"/v1/connectors/whatsapp/deliveries", strings.NewReader(body))
	if err != nil {
		return err
	}
	signed := connectors.Delivery{Header: request.Header, Body: []byte(body), At: time.Now()}
	connectors.Sign(connectors.Meta{}, &signed, connectors.Secrets{"app_secret": {burstSecret}})
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	output, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%d: %s", response.StatusCode, output)
	}
	return err
}

// wantEachMessageOnce checks that each customer has one conversation with all their messages, and that it
// is assigned or waiting.
func (n nodeClient) wantEachMessageOnce(t *testing.T) {
	t.Helper()
	all := n.listAll(t, "/v1/conversations?inbox=support")
	if len(all) != burstCustomers {
		t.Errorf("%s has %d conversations, want %d", n.id, len(all), burstCustomers)
	}
	for _, item := range all {
		unread, _ := lookupJSONPath(item, "unread")
		if got := fmt.Sprint(unread); got != fmt.Sprint(burstMessages/burstCustomers) {
			t.Errorf("%s: a conversation has %s messages, want %d", n.id, got, burstMessages/burstCustomers)
		}
		state, _ := lookupJSONPath(item, "assignment.state")
		if state != "assigned" && state != "queued" {
			t.Errorf("%s: a conversation is %v, neither assigned nor waiting", n.id, state)
		}
	}
}
