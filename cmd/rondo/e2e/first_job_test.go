package e2e

import (
	"bufio"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/rondohq/rondo/scripts/tier"
)

// TestFirstJobWithWebhook sets up a new cluster with commands, and then with the manual's file. Only the
// test's own receiver is called: the webhooks for the example host stay disabled.
func TestFirstJobWithWebhook(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	received := make(chan string, 10)
	receiver := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		received <- strings.Join([]string{r.URL.Path, r.Header.Get("Content-Type"), r.Header.Get("X-Api-Key"), string(body)}, " ")
	}))
	defer receiver.Close()
	c := startDevWithEnv(t, []string{"RONDO_WEBHOOK_HOSTS=" + strings.TrimPrefix(receiver.URL, "http://")})
	command := func(line string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), rondoBinary, strings.Fields(line)[1:]...)
		cmd.Env = append(os.Environ(), "RONDO_SERVERS="+c.nodes[0].url, "KEY=sesame", "GORACE="+raceExitImmediately)
		return cmd
	}
	run := func(line, input, want string) {
		t.Helper()
		cmd := command(line)
		cmd.Stdin = strings.NewReader(input)
		if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v, want %q:\n%s", line, err, want, out)
		}
	}
	job := []string{
		"rondo team create sales --members ana,ben,cho --create-agents",
		"rondo inbox create web --team sales",
		"rondo webhook create crm --url https://crm.example.com/rondo --allow-host --types assignment.changed " +
			"--include-details --include-answers",
		"rondo lead create web demo --from kim@example.com --name Kim --field plan=pro",
	}
	run(job[0], "", "agent cho created")
	run(job[1], "", "rotation in team sales")
	run(job[2]+" --off", "", "types assignment.changed")
	hook := strings.NewReplacer("create crm", "create flows",
		"https://crm.example.com/rondo --allow-host", receiver.URL+"/hook").Replace(job[2])
	if !strings.Contains(hook, receiver.URL) {
		t.Fatalf("the URL of %q was not replaced", hook)
	}
	run("rondo audit", "", "(allow crm.example.com)")
	run(hook+" --header-name X-Api-Key --header-value-from env:KEY", "", "whsec_")

	if out, _ := command("rondo webhook set flows --url " + receiver.URL + "/moved").CombinedOutput(); !strings.Contains(string(out), "--header-value-from: ") {
		t.Errorf("a new URL without the header's value: %s", out)
	}

	listen := command("rondo listen --count 1 --include-details --include-answers --header X-Api-Key:sesame --forward-to " +
		receiver.URL + "/listen")
	notes, err := listen.StderrPipe()
	if err != nil || listen.Start() != nil {
		t.Fatal("rondo listen does not start", err)
	}
	if ready, _ := bufio.NewReader(notes).ReadString('\n'); !strings.HasPrefix(ready, "Forwarding") {
		t.Fatalf("rondo listen says %q", ready)
	}
	run(job[3], "", "is owned by ana")
	if err := listen.Wait(); err != nil {
		t.Fatal(err)
	}
	want := regexp.MustCompile(`^(/hook|/listen) application/json sesame \{.*"type":"assignment.changed".*"assignee":"ana".*` +
		`"contact_name":"Kim","contact_address":"kim@example.com".*"answers":\{"plan":"pro"\}`)
	if a, b := <-received, <-received; !want.MatchString(a) || !want.MatchString(b) || a[1] == b[1] {
		t.Errorf("the receiver got:\n%s\n%s", a, b)
	}

	file := codeBlockAfterHeading(t, "../../../httpapi/manual/cli.md", "### Example: web leads to a CRM")
	file = strings.NewReplacer("ana", "ida", "ben", "jon", "cho", "kay", "sales", "care", "web:", "site:",
		"crm: {", "erp: {off: true, ").Replace(file)
	run("rondo apply -f -", file, "")
	run("rondo lead create site demo --from lee@example.com", "", "is owned by ida")
	fails := func(line, want string) {
		t.Helper()
		if out, err := command(line).CombinedOutput(); err == nil || !strings.Contains(string(out), want) {
			t.Fatalf("%s: %v, want a failure with %q:\n%s", line, err, want, out)
		}
	}
	run("rondo inbox create manual --team care --mode manual --forms rules", "", "created")
	run("rondo lead create manual demo --from max@example.com", "", "no rule")
	run("rondo report problems", "", "rondo inbox set manual --forms assign")
	run("rondo apply -f -", `rules: {manual-forms: {state: published, on: {on: form_submitted, inbox: manual},
  steps: [{assign: {team: care, keep_open: true}}]}}`, "")
	run("rondo lead create manual demo --from max@example.com", "", "is owned by jon")
	run("rondo inbox set manual --team sales --mode rotation", "", "rondo inbox set manual --forms assign")
	run("rondo inbox show manual", "", "rondo inbox set manual --forms assign")
	run("rondo inbox list", "", `manual: rule "manual-forms" sends`)
	run("rondo inbox set manual --forms assign", "", `rule "manual-forms" is paused`)
	run("rondo lead create manual demo --from ned@example.com", "", "is owned by ben")
	fails("rondo team create care --members zed --create-agents", "rondo team set care")
	fails("rondo team create late --members zed,a/b --create-agents", "a/b")
	fails("rondo team create late --members zed", "add --create-agents") // zed was not left behind
	run("rondo team create empty", "", "rondo team set empty --members")
	run("rondo connector create form --inbox web", "", `<form action="`+c.nodes[0].url+"/v1/connectors/form/deliveries")
	run("rondo connector create form --inbox web --id jotform --setting provider=jotform", "", "/jotform/deliveries?token=")
	run("rondo agent create boss --role admin", "", "created")
	run("rondo team create night --members boss", "", "rondo agent available")
	const agents = "agents: {ana: {}, ben: {}, cho: {}, ida: {}, jon: {}, kay: {}"
	run("rondo apply --prune -f -", agents+"}", "")
	run("rondo agent show boss", "", "admin") // the last admin
	run("rondo apply --prune -f - --actor agent:boss", agents+", root: {role: admin}}", "")
	run("rondo agent show boss", "", "admin") // the caller
}

// codeBlockAfterHeading returns the first code block after a heading of a page.
func codeBlockAfterHeading(t *testing.T, path, heading string) string {
	t.Helper()
	page, err := os.ReadFile(path)
	found := regexp.MustCompile("(?s)" + heading + "\n.*?```\\w+\n(.*?)\n```").FindSubmatch(page)
	if err != nil || found == nil {
		t.Fatalf("%s has no code under %q: %v", path, heading, err)
	}
	return string(found[1])
}
