package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"github.com/rondohq/rondo/cluster/recovery"
	"github.com/rondohq/rondo/scripts/tier"
)

func (j joinMachine) findLostFile(name string) string {
	j.t.Helper()
	paths, _ := filepath.Glob(j.path("data/old-*/" + name)) // the pattern is valid
	if len(paths) != 1 {
		j.t.Fatalf("found the files %v, want one %s", paths, name)
	}
	return paths[0]
}

// describeContacts returns what forms can change about the contacts with an address.
func (j joinMachine) describeContacts(address string) string {
	j.t.Helper()
	var found struct {
		Items []struct{ Name, Addresses, Fields, Language, Region, Tags any }
	}
	status, body := j.getAsOwner("/v1/contacts?address=" + address)
	if err := json.Unmarshal([]byte(body), &found); err != nil || status != http.StatusOK {
		j.t.Fatalf("read the contact %s: %s", address, body)
	}
	return fmt.Sprintf("%+v", found.Items)
}

func TestResentFormsHaveTheirOriginalEffect(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startSiteCluster(t, "a")
	node := c.machines[0]
	api := c.clientOf(node)
	send := func(method, path, body string) {
		t.Helper()
		if _, err := api.Do(t.Context(), method, path, json.RawMessage(body), nil); err != nil {
			t.Fatal(err)
		}
	}
	send(http.MethodPut, "/v1/connectors/web", `{"name":"Web","kind":"form","inbox":"sms"}`)
	send(http.MethodPut, "/v1/contacts/kim", `{"addresses":["kim@example.com"],"fields":{"company":"Acme"}}`)
	send(http.MethodPut, "/v1/contacts/eve@example.com", `{"addresses":["eve@example.com"]}`)
	node.takeBackup()
	const publicForm = "/v1/connectors/web/deliveries"
	send(http.MethodPost, publicForm, `{"email":"kim@example.com","company":"typo","message":"confidential"}`)
	send(http.MethodPost, publicForm, `{"email":"max@example.com","phone":"+12025550144","region":"FR","company":"Max Ltd"}`)
	send(http.MethodPost, publicForm, `{"email":"eve@example.com"}`)
	send(http.MethodPost, "/v1/inboxes/sms/messages", `{"id":"m1","from":{"address":"eve@example.com"}}`)
	const trustedForm = `{"id":"f1","form":"crm","from":{"address":"joe@example.com"},"fields":{"plan":"gold"},"language":"es","tags":["vip"]}`
	send(http.MethodPost, "/v1/inboxes/sms/forms", trustedForm)
	want := map[string]string{"eve@example.com": "[]"}
	for _, address := range []string{"kim@example.com", "max@example.com", "joe@example.com"} {
		want[address] = node.describeContacts(address)
	}

	node.stopGracefully()
	node.runRondo(0, "restore", c.backups, "--replace", "--old-nodes-are-off")
	node.powerOn()
	node.awaitFollowsOrStays(node)
	node.runRondo(0, "contact", "erase", "eve@example.com", "--yes")
	report, _ := node.runRondo(0, "batch", node.findLostFile(recovery.LostRequestsFile))
	wantContains(t, report, "skipped, because the contact was erased")
	for address, original := range want {
		if got := node.describeContacts(address); got != original {
			t.Errorf("%s is now %s, want %s", address, got, original)
		}
	}
	send(http.MethodPost, "/v1/inboxes/sms/forms", trustedForm) // the sender's own retry is the same request
}

// The forgotten successor's import has more rows than production has writes.
func TestStoppedSuccessorKeepsItsWrites(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	for _, decision := range []string{"--abandon", "--confirm"} {
		t.Run(decision, func(t *testing.T) {
			c := startSiteCluster(t, "a", "b")
			primary, standby := c.machines[0], c.machines[1]
			standby.awaitResponse("/v1/inboxes/sms", "SMS")
			primary.kill()
			standby.runPageCommands(twoSitesCommands(t, "Failover")[0]...)
			standby.awaitFollowsOrStays(standby)
			rows := "email\n"
			for i := range 30 {
				rows += fmt.Sprintf("c%d@example.com\n", i)
			}
			standby.writeFile("contacts.csv", rows)
			standby.runRondo(0, "import", "contacts", standby.path("contacts.csv"))
			standby.runRondo(0, "cluster", "hosts", "--allow", "crm.example.com")
			standby.kill()
			primary.powerOn()
			c.sendCustomers(primary, 0, 25)
			standby.powerOn()
			standby.awaitResponse("/readyz", "rondo recover --rejoin")
			output := standby.runPageCommands("rondo recover " + decision)
			if decision == "--confirm" {
				wantContains(t, output, "You give up its 25 writes")
				primary.awaitFollowsOrStays(standby)
				primary.recoverLostConversations(standby)
				wantContains(t, primary.describeContacts("c1@example.com"), "c1@example.com")
				report, _ := standby.runRondo(0, "recover", "--rejoin")
				wantContains(t, report, "lost events    none")
			} else {
				listed, _ := os.ReadFile(standby.findLostFile(recovery.LostEventsFile)) // an error shows as an empty list
				wantContains(t, string(listed), "c29@example.com")
				wantContains(t, string(listed), "hosts.")
			}
			c.wantCustomersAssigned(standby, 25)
		})
	}
}
