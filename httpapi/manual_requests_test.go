package httpapi

import (
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// TestManualRequests runs the curl commands of the tasks that api.md begins with, and checks the reasons that it quotes.
func TestManualRequests(t *testing.T) {
	tier.Require(t, tier.CI)
	if _, err := exec.LookPath("curl"); err != nil {
		t.Skip("curl is not installed")
	}
	c := newIntakeFixture(t)
	c.mustSend("admin", "DELETE /v1/inboxes/sms") // the manual creates it
	adminSecret := c.secrets["admin"]
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("Authorization") == "" { // only the application's requests have a token
			r.Header.Set("Authorization", "Bearer "+adminSecret)
		}
		c.handler.ServeHTTP(w, r)
	}))
	defer node.Close()
	tasks, _, _ := strings.Cut(string(store.Must(os.ReadFile("manual/api.md"))), "## Authentication")
	permissions := regexp.MustCompile(`token create app --permissions (\S+)`).FindStringSubmatch(tasks)[1]
	c.createToken("admin", "app", `"permissions":["`+strings.ReplaceAll(permissions, ",", `","`)+`"]`)
	var script strings.Builder
	script.WriteString("TOKEN=" + c.secrets["app"] + "\n")
	for _, block := range regexp.MustCompile("(?s)```sh\n(.*?)```").FindAllStringSubmatch(tasks, -1) {
		script.WriteString(strings.ReplaceAll(block[1], "http://127.0.0.1:4600", node.URL))
	}
	output, err := exec.CommandContext(t.Context(), "sh", "-ec", script.String()).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	reasons := regexp.MustCompile(`"(Assigned|Reassigned) [^"]+"`).FindAllString(tasks, -1)
	wantTexts(t, string(output), append(reasons, `"lead":"`, "!/errors/")...)
}
