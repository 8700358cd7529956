package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/scripts/tier"
)

const monitoringDir = "../../../deploy/monitoring"

// A ruleFile is the part of deploy/monitoring/alerts.yml that the tests read.
type ruleFile struct {
	Groups []struct {
		Rules []alertRule `yaml:"rules"`
	} `yaml:"groups"`
}

type alertRule struct {
	Alert       string            `yaml:"alert"`
	Expr        string            `yaml:"expr"`
	Labels      map[string]string `yaml:"labels"`
	Annotations map[string]string `yaml:"annotations"`
}

func readYAML(t *testing.T, path string, into any) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err == nil {
		err = yaml.Unmarshal(data, into)
	}
	if err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

func readAlertRules(t *testing.T) (rules []alertRule) {
	t.Helper()
	var file ruleFile
	readYAML(t, filepath.Join(monitoringDir, "alerts.yml"), &file)
	for _, group := range file.Groups {
		rules = append(rules, group.Rules...)
	}
	if len(rules) == 0 {
		t.Fatal("there are no alerts")
	}
	return rules
}

// requireProgram returns the path of a program that .ci/run installs.
func requireProgram(t *testing.T, program string) string {
	t.Helper()
	path, err := exec.LookPath(program)
	if err != nil && os.Getenv("RONDO_TEST_STRICT") == "1" {
		t.Fatalf("%s is not installed: see .ci/run for its package", program)
	}
	if err != nil {
		skipWithNotice(t, program+" is not installed (see .ci/run for its package), so nothing was tested against it")
	}
	return path
}

// TestAlertRules checks that Prometheus accepts the alert rules and the example configuration, and that the
// rules' test cases pass.
func TestAlertRules(t *testing.T) {
	tier.Require(t, tier.All)
	t.Parallel()
	promtool := requireProgram(t, "promtool")
	for _, args := range [][]string{{"check", "rules", "alerts.yml"}, {"check", "config", "prometheus.yml"}, {"test", "rules", "alerts_test.yml", "alerts_days_test.yml"}} {
		cmd := exec.Command(promtool, args...)
		cmd.Dir = monitoringDir
		if output, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, output)
		}
	}
}

var alertInCase = regexp.MustCompile(`alertname="(\w+)"`)

// TestAlertsHaveCases checks that each alert has a case in which it fires and one in which it does not, and
// that it states its severity, what to do, and a runbook link.
func TestAlertsHaveCases(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	type cases struct {
		Tests []struct {
			Asked []struct {
				Expr string `yaml:"expr"`
				Want []any  `yaml:"exp_samples"`
			} `yaml:"promql_expr_test"`
		} `yaml:"tests"`
	}
	var file, days cases
	readYAML(t, filepath.Join(monitoringDir, "alerts_test.yml"), &file)
	readYAML(t, filepath.Join(monitoringDir, "alerts_days_test.yml"), &days)
	fires, silent := map[string]bool{}, map[string]bool{}
	for _, test := range append(file.Tests, days.Tests...) {
		for _, alertCase := range test.Asked {
			if name := alertInCase.FindStringSubmatch(alertCase.Expr); name != nil {
				fires[name[1]] = fires[name[1]] || len(alertCase.Want) > 0
				silent[name[1]] = silent[name[1]] || len(alertCase.Want) == 0
			}
		}
	}
	for _, rule := range readAlertRules(t) {
		if !fires[rule.Alert] || !silent[rule.Alert] {
			t.Errorf("%s: the cases for promtool have one in which it fires: %v, in which it is silent: %v; want both", rule.Alert, fires[rule.Alert], silent[rule.Alert])
		}
		if s := rule.Labels["severity"]; s != "page" && s != "ticket" {
			t.Errorf("%s: its severity is %q, want page or ticket", rule.Alert, s)
		}
		if rule.Annotations["summary"] == "" || rule.Annotations["description"] == "" {
			t.Errorf("%s: it lacks a summary or a description", rule.Alert)
		}
		anchor, ok := strings.CutPrefix(rule.Annotations["runbook"], "/manual/runbook#") // scripts/tidy checks the anchor
		if !ok || rule.Annotations["runbook_url"] != manualURL+"/runbook.md#"+anchor {
			t.Errorf("%s: add the annotations runbook: /manual/runbook#ANCHOR and runbook_url: %s/runbook.md#ANCHOR", rule.Alert, manualURL)
		}
	}
}

// manualURL is the template that starts each runbook_url. The chart and monitoring.md replace it.
const manualURL = `{{ with query "rondo_manual_info" }}{{ . | first | label "url" }}{{ else }}file:///usr/share/doc/rondo/manual{{ end }}`
