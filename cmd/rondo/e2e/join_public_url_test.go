package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/rondohq/rondo/scripts/tier"
)

func TestJoinedNodesInheritPublicSetup(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	machines := newJoinMachines(t, 3)
	first, earlier, later := machines[0], machines[1], machines[2]
	token := first.runForJoinToken("init").First
	earlier.runRondo(0, "join", first.api, "--token", token)
	earlier.wantCommandFails("does not serve a public URL", "join", first.api, "--serve-url")
	earlier.awaitOutput("--node-id is ignored", "join", first.api, "--token", token, "--node-id", "other")

	first.kill()
	config, _ := os.ReadFile(first.path("rondo.toml"))
	first.writeFile("rondo.toml", strings.Replace(string(config), "[backup]\n", "[backup]\nkeep_last = 3\n", 1))
	roots := first.writeSiteCertificate(time.Now())
	certificate := first.path("site.crt")
	first.awaitOutput("rondo join "+first.api+" --serve-url", "init", "--url", "https://rondo.test/leads", "--tls-cert", certificate)
	earlier.awaitOutput("https://rondo.test/leads", "cluster", "url")

	// The node that admits this one has no public setup of its own.
	later.awaitOutput("This node serves https://rondo.test/leads", "join", earlier.api, "--token", token, "--public-cert", certificate)
	first.awaitVoters(3)

	earlier.wantCommandFails("--public-cert fullchain.pem", "join", first.api, "--serve-url")
	earlier.awaitOutput("once you have restarted it", "join", first.api, "--serve-url", "--public-cert", certificate)
	earlier.kill()
	earlier.awaitOutput("This node serves", "join", first.api, "--serve-url")

	first.kill()
	for _, j := range machines[1:] {
		j.fetchByPublicName(roots, "/leads/livez")
		config, _ := os.ReadFile(j.path("rondo.toml"))
		wantContains(t, string(config), "path_prefix = '/leads'")
		wantContains(t, string(config), fmt.Sprintf("keep_last = 3\nto = ['%s']", j.path("backups")))
	}
	later.runRondo(0, "backup", "create")
}
