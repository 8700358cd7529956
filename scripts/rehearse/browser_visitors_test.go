package rehearse

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/rondohq/rondo/scripts/rehearse/machine"
)

// browserVisitors submit the printed form in Chromium, each of them once.
type browserVisitors struct {
	r    oneServerRehearsal
	node *machine.Machine
	stop func()

	counted int // the length of the log that has been checked
}

func (r oneServerRehearsal) startBrowserVisitors(m *machine.Machine) *browserVisitors {
	const create = "sudo rondo connector create form --id web --team sales --worked-elsewhere --secret signing_secret=form-secret"
	printed := regexp.MustCompile(`(?s)<form .*</form>`).FindString(runOn(r.t, m, create+" 2>&1"))
	action := regexp.MustCompile(`(action="[^"]*/deliveries)[^"]*`)
	r.writeFile("form.html", action.ReplaceAllString(printed, "${1}?token="+formSecret))
	b := &browserVisitors{r: r, node: m, stop: func() {}}
	b.restart()
	return b
}

// restart makes the browsers use the current address of the host name.
func (b *browserVisitors) restart() {
	b.stop()
	b.counted = 0
	pin := b.r.pinCAForChromium()
	b.stop = b.r.start("visitors.log", "node", "testdata/form_visitors.mjs", b.r.path("form.html"), b.r.path("open"), b.r.server, pin)
}

func (b *browserVisitors) countLines(prefix string) int {
	return strings.Count(b.r.readFile("visitors.log"), prefix+" browser")
}

// open lets visitors come, and returns once one has been thanked.
func (b *browserVisitors) open() {
	before := b.countLines("thanked")
	b.r.writeFile("open", "")
	b.r.awaitMatch("^true", func() string { return fmt.Sprint(b.countLines("thanked") > before, b.r.readFile("visitors.log")) })
}

// close returns once every visitor has a result.
func (b *browserVisitors) close() {
	if err := os.Remove(b.r.path("open")); err != nil {
		b.r.t.Fatal(err)
	}
	b.r.awaitMatch("^0$", func() string {
		return strconv.Itoa(b.countLines("sent") - b.countLines("thanked") - b.countLines("failed"))
	})
}

// wantEachFormOnce compares the forms since its last call with those that the cluster has stored.
func (b *browserVisitors) wantEachFormOnce(fault string) {
	log := b.r.readFile("visitors.log")[b.counted:]
	b.counted += len(log)
	const readSubmissions = "sudo timeout 10 rondo events --after 0 --inbox web --types form.submitted --include-answers -o json || true"
	stored, visitor := map[string]int{}, regexp.MustCompile(`browser\d+`)
	for event := range strings.Lines(runOn(b.r.t, b.node, readSubmissions)) {
		stored[visitor.FindString(event)]++
	}
	var lost, doubled, retried, slowestMs int
	results := regexp.MustCompile(`(thanked|failed) (browser\d+) (\d+) (\d+)`).FindAllStringSubmatch(log, -1)
	for _, result := range results {
		requests, _ := strconv.Atoi(result[3])
		tookMs, _ := strconv.Atoi(result[4])
		if result[1] == "failed" || stored[result[2]] == 0 {
			lost++
		}
		doubled += max(0, stored[result[2]]-1)
		retried += min(1, max(0, requests-1))
		slowestMs = max(slowestMs, tookMs)
	}
	b.r.t.Logf("outage: %s: Chromium sent %d forms: %d lost, %d doubled, %d retried, slowest %d ms",
		fault, len(results), lost, doubled, retried, slowestMs)
	if len(results) == 0 || lost+doubled > 0 {
		b.r.t.Errorf("%s: want forms, and none lost or doubled", fault)
	}
}
