package e2e

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// A prometheusServer is a real Prometheus that scrapes nodes every second. It has the alerts of
// deploy/monitoring, with shortened durations.
type prometheusServer struct {
	url     string
	config  string // the file's path
	process *process

	hasDroppedTargets bool
}

// The windows, `for:` and waiting times of alerts.yml are divided by alertSpeedup. Each `for:` is also
// capped at maxForDuration, because three days would still last an hour.
const (
	alertSpeedup   = 60
	maxForDuration = 5 * time.Second
)

var (
	windowInRule = regexp.MustCompile(`\[(\w+)\]`)
	forInRule    = regexp.MustCompile(`(?m)^( +for:) (\w+)$`)
	secondsIn    = regexp.MustCompile(`(\d+) \* 60\b`)
)

func shortenAlertDurations(t *testing.T, rules string) string {
	t.Helper()
	span := func(text string) time.Duration {
		if days, ok := strings.CutSuffix(text, "d"); ok {
			n, err := strconv.Atoi(days)
			if err != nil {
				t.Fatalf("alerts.yml: %s is no time: %v", text, err)
			}
			return time.Duration(n) * 24 * time.Hour / alertSpeedup
		}
		d, err := time.ParseDuration(text)
		if err != nil {
			t.Fatalf("alerts.yml: %s is no time: %v", text, err)
		}
		return d / alertSpeedup
	}
	rules = windowInRule.ReplaceAllStringFunc(rules, func(w string) string {
		return fmt.Sprintf("[%dms]", span(strings.Trim(w, "[]")).Milliseconds())
	})
	rules = forInRule.ReplaceAllStringFunc(rules, func(line string) string {
		m := forInRule.FindStringSubmatch(line)
		return fmt.Sprintf("%s %dms", m[1], min(span(m[2]), maxForDuration).Milliseconds())
	})
	return secondsIn.ReplaceAllString(rules, "$1 * 1")
}

// prometheusClient has a short timeout, because Prometheus responds at once.
var prometheusClient = &http.Client{Timeout: 10 * time.Second}

// startPrometheus starts a Prometheus that scrapes the addresses of each job.
func startPrometheus(t *testing.T, jobs map[string][]string) *prometheusServer {
	t.Helper()
	dir, at := t.TempDir(), portAt(allocatePortRange(t), 0, 0)
	// A node waits a second for a frozen peer before it serves its metrics, and the timeout cannot exceed the interval.
	config := "global: {scrape_interval: 2s, scrape_timeout: 2s, evaluation_interval: 1s}\nrule_files: [alerts.yml]\nscrape_configs:\n"
	for job, addresses := range jobs {
		config += fmt.Sprintf("  - {job_name: %q, static_configs: [{targets: [%q]}]}\n", job, strings.Join(addresses, `", "`))
		config = strings.ReplaceAll(config, `\"`, `"`)
	}
	for name, text := range map[string]string{"prometheus.yml": config, "alerts.yml": shortenAlertDurations(t, readFile(t, filepath.Join(monitoringDir, "alerts.yml")))} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p := &prometheusServer{url: "http://" + at, config: filepath.Join(dir, "prometheus.yml")}
	p.process = startProcess(t, "prometheus", nil, requireProgram(t, "prometheus"), "--config.file", filepath.Join(dir, "prometheus.yml"),
		"--storage.tsdb.path", filepath.Join(dir, "data"), "--web.listen-address", at, "--log.level", "warn")
	eventually(t, "Prometheus is ready", func() error {
		if hasExited(p.process) {
			t.Fatalf("Prometheus has ended:\n%s", p.process.stderr)
		}
		response, err := prometheusClient.Get(p.url + "/-/ready")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("it answers %s", response.Status)
		}
		return nil
	})
	return p
}

// dropTargets leaves every job without a target, as a failure of service discovery does.
func (p *prometheusServer) dropTargets(t *testing.T) {
	t.Helper()
	config := regexp.MustCompile(`targets: \[.*?\]`).ReplaceAllString(readFile(t, p.config), "targets: []")
	if err := os.WriteFile(p.config, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	p.hasDroppedTargets = true
	p.process.signal(t, syscall.SIGHUP)
}

// getAPI queries the Prometheus API and decodes the response's data.
func (p *prometheusServer) getAPI(path string, into any) error {
	response, err := prometheusClient.Get(p.url + path)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	var envelope struct {
		Status string          `json:"status"`
		Error  string          `json:"error"`
		Data   json.RawMessage `json:"data"`
	}
	if err := json.NewDecoder(response.Body).Decode(&envelope); err != nil {
		return fmt.Errorf("%s: %w", response.Status, err)
	}
	if envelope.Status != "success" {
		return fmt.Errorf("%s", envelope.Error)
	}
	return json.Unmarshal(envelope.Data, into)
}

// countSeries returns how many series an expression has now.
func (p *prometheusServer) countSeries(expr string) (int, error) {
	var found struct {
		Type   string            `json:"resultType"`
		Result []json.RawMessage `json:"result"`
	}
	err := p.getAPI("/api/v1/query?query="+url.QueryEscape(expr), &found)
	return len(found.Result), err
}

// runbookURL matches a link to a node. The packaged copy is only for when no node is up.
var runbookURL = regexp.MustCompile(`^https?://[\w.]+:\d+/manual/runbook\.md#`)

// firingAlerts returns the alerts that fire, each as "job/alert".
func (p *prometheusServer) firingAlerts(t *testing.T) []string {
	t.Helper()
	var now struct {
		Alerts []struct {
			State       string            `json:"state"`
			Labels      map[string]string `json:"labels"`
			Annotations map[string]string `json:"annotations"`
		} `json:"alerts"`
	}
	if err := p.getAPI("/api/v1/alerts", &now); err != nil {
		t.Fatalf("ask Prometheus for alerts: %v", err)
	}
	var list []string
	for _, a := range now.Alerts {
		if a.State != "firing" {
			continue
		}
		for name, text := range a.Annotations {
			if strings.Contains(text, "error expanding") || strings.Contains(text, "<no value>") {
				t.Errorf("%s: its %s is %q", a.Labels["alertname"], name, text)
			}
		}
		link := a.Annotations["runbook_url"]
		mayLackNodes := p.hasDroppedTargets || a.Labels["alertname"] == "RondoNoTargets" // which also fires before the first scrape
		isPackagedCopy := strings.HasPrefix(link, "file:///usr/share/doc/rondo/manual/runbook.md#")
		if !runbookURL.MatchString(link) && !(mayLackNodes && isPackagedCopy) {
			t.Errorf("%s: its runbook_url is %q", a.Labels["alertname"], link)
		}
		list = append(list, a.Labels["job"]+"/"+a.Labels["alertname"])
	}
	slices.Sort(list)
	return slices.Compact(list)
}
