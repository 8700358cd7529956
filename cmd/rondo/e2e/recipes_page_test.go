package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

var (
	recipeFile    = regexp.MustCompile("(?s)```(?:yaml|python)\n# (\\S+)\n(.*?)```")
	recipeSession = regexp.MustCompile("(?s)```console(\n.*?)\n```")
	// A read can be repeated, so it may wait for a timer or for background work.
	recipeRead   = regexp.MustCompile(`^rondo \w+ (list|holdings) `)
	recipeMinute = regexp.MustCompile(`\b60\b`)
)

// TestRecipesPage runs every recipe of httpapi/manual/recipes.md and compares what each command
// prints with the page. The recipes share one node and run at the same time, which also
// checks that none depends on another or disturbs it.
func TestRecipesPage(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	recipes := strings.Split(readFile(t, "../../../httpapi/manual/recipes.md"), "\n## ")[1:]
	if len(recipes) < 10 {
		t.Fatalf("the page has %d recipes, want at least 10", len(recipes))
	}
	server := startDevCluster(t, "--nodes", "1").nodeAt(0)
	// The recipes that sleep start at once, and the others share the CPU while they sleep.
	slots := make(chan struct{}, 3)
	runConcurrently(len(recipes), func(i int) {
		title, text, _ := strings.Cut(recipes[i], "\n")
		if strings.Contains(text, "\n$ sleep 60\n") {
			text = recipeMinute.ReplaceAllString(text, "5") // the shortest time that an escalation accepts
		} else {
			slots <- struct{}{}
			defer func() { <-slots }()
		}
		t.Run(title, func(t *testing.T) { runRecipe(t, server, text) })
	})
}

// TestGuidePages runs the examples of each page of the guide in order, on a node of its own. Every page
// continues from the first example of routing.md.
func TestGuidePages(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	setup := recipeSession.FindString(readFile(t, "../../../httpapi/manual/routing.md"))
	for _, name := range strings.Fields("routing agents inboxes presence queues conversations contacts leads-and-accounts rules reports") {
		t.Run(name, func(t *testing.T) {
			server := startDevCluster(t, "--nodes", "1").nodeAt(0)
			runRecipe(t, server, setup)
			runRecipe(t, server, strings.Replace(readFile(t, "../../../httpapi/manual/"+name+".md"), setup, "", 1))
		})
	}
}

// TestBotPage runs bots.md with access control on, which shows that the bot's scoped token is enough.
func TestBotPage(t *testing.T) {
	tier.Require(t, tier.All)
	if _, err := exec.LookPath("python3"); err != nil {
		skipOrFailIfMissing(t, "python3 is not installed")
	}
	t.Parallel()
	server := startDevCluster(t, "--nodes", "1").nodeAt(0)
	adminToken := regexp.MustCompile(`rondo_\w+`).FindString(mustRunRondo(t, "access", "start", "--yes", "--server", server.url))
	prompt := fmt.Sprintf("\n$ export RONDO_TOKEN=%s RONDO_URL=%s; ", adminToken, server.url)
	page := readFile(t, "../../../httpapi/manual/bots.md")
	// The API rejects a note with this control character, and Kim must reach Ben all the same.
	page = strings.Replace(page, "My parcel is damaged", "My parcel\a is damaged", 1)
	runRecipe(t, server, strings.ReplaceAll(page, "\n$ ", prompt))
}

// runRecipe saves a recipe's files in a new directory and runs its commands there.
func runRecipe(t *testing.T, server nodeClient, text string) {
	dir := t.TempDir()
	for _, file := range recipeFile.FindAllStringSubmatch(text, -1) {
		if err := os.WriteFile(filepath.Join(dir, file[1]), []byte(file[2]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	results := 0
	for _, session := range recipeSession.FindAllStringSubmatch(text, -1) {
		for _, step := range strings.Split(session[1], "\n$ ")[1:] {
			command, wantOutput, _ := strings.Cut(step, "\n")
			run := func() error { return runRecipeStep(t, server, dir, command, wantOutput) }
			if recipeRead.MatchString(command) {
				eventually(t, "the output on the page", run)
			} else if err := run(); err != nil {
				t.Fatal(err)
			}
			if wantOutput != "" {
				results++
			}
		}
	}
	if results == 0 {
		t.Error("the recipe shows no result")
	}
}

// runRecipeStep runs a command, which must succeed. Unless wantOutput is empty, the command must
// print exactly those lines, in which "…" stands for any part of one line.
func runRecipeStep(t *testing.T, server nodeClient, dir, command, wantOutput string) error {
	t.Helper()
	env := []string{"RONDO_PROGRAM=" + rondoBinary, "RONDO_SERVERS=" + server.url}
	p := startProcess(t, command, env, "sh", "-ec", `rondo() { "$RONDO_PROGRAM" "$@"; }; cd "$0"; `+command, dir)
	if code := p.wait(t, timeout); code != 0 {
		t.Fatalf("%s\nexits with %d\n%s%s", command, code, p.stdout, p.stderr)
	}
	want := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(wantOutput), "…", ".+") + "\n$")
	if wantOutput != "" && !want.MatchString(p.stdout.String()) {
		return fmt.Errorf("%s\nprints\n%sbut the page shows\n%s", command, p.stdout, wantOutput)
	}
	return nil
}
