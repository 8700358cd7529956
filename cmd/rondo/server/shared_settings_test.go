package server

import (
	"maps"
	"strings"
	"testing"
)

func TestOnlyNewClustersAllowAdminHostsByDefault(t *testing.T) {
	for _, c := range []struct {
		setting   string
		foundedAt uint32
		want      bool
	}{{"auto", 10, true}, {"auto", 9, false}, {"auto", 0, false}, {"on", 9, true}, {"off", 10, false}} {
		if got := (WebhookConfig{AdminHosts: c.setting}).allowsAdminHosts(c.foundedAt); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestFingerprintsIgnoreTheOrderOfHosts(t *testing.T) {
	of := func(hosts ...string) map[string]string { return WebhookConfig{WebhookHosts: hosts}.fingerprints() }
	if !maps.Equal(of("a", "b"), of("b", "a")) || maps.Equal(of("a", "b"), of("a")) {
		t.Error(of("a", "b"), of("b", "a"), of("a"))
	}
}

func TestMisplacedSettingNamesItsSection(t *testing.T) {
	for key, want := range map[string]string{"backup.webhook_hosts": "above the first section", "http.bootstrap_expect": "[cluster]", "every_hours": "[backup]"} {
		if got := suggestSetting(key); !strings.Contains(got, want) {
			t.Errorf("%s%s", key, got)
		}
	}
}
