package cluster

import (
	"strings"
	"testing"
)

func TestRetentionChangesOnlyWhatIsNamed(t *testing.T) {
	const current = `{"closed_days":30,"archive":"none","days":40,"conversation_days":50,"contact_days":60}`
	for flags, want := range map[string]string{
		"":                                  "",
		"--closed 9d --history 9 --dry-run": "",
		"--closed 8760h":                    `retention {"closed_days":365,"archive":"none"}`,
		"--archive backups":                 `retention {"closed_days":30,"archive":"backups"}`,
		"--inactive-contacts forever":       `inactive-retention {"conversation_days":50,"contact_days":null}`,
		"--closed forever --history 240h":   `retention {"closed_days":null,"archive":null}history-retention {"days":10}`,
	} {
		_, writes, err := runCommand(t, 200, current, strings.Fields("retention "+flags)...)
		if got := strings.ReplaceAll(strings.Join(writes, ""), "PUT /v1/cluster/", ""); err != nil || got != want {
			t.Errorf("%s wrote %s (%v), want %s", flags, got, err, want)
		}
	}
}

func TestRetentionWritesNothingIfOneFlagIsInvalid(t *testing.T) {
	for _, flag := range []string{"--history=6", "--history=12m", "--history=", "--history=36501d", "--archive=tape", "--archive=none"} {
		_, writes, err := runCommand(t, 200, "{}", "retention", "--inactive-contacts=90d", flag)
		if name, _, _ := strings.Cut(flag, "="); err == nil || !strings.Contains(err.Error(), name) || len(writes) > 0 {
			t.Errorf("%s wrote %q: %v", flag, writes, err)
		}
	}
}

func TestRetentionDescribesPeriodsAndProgress(t *testing.T) {
	for _, c := range []struct{ flags, response, want string }{
		{"", `{}`, "Closed conversations are kept indefinitely"},
		{"", `{}`, "The event history has no retention period"},
		{"", `{"days":7}`, "deleted after 7 days"},
		{"", `{"closed_days":90,"archive":"none","forgotten":7,"due":10000}`,
			"They are not archived.\nDeleted so far: 7. Due for deletion: 10000 or more."},
		{"", `{"closed_days":90,"archive":"backups","due":3,"problem":"no room"}`,
			"backup destinations first.\nDeleted so far: 0. Due for deletion: 3.\nDeletion is blocked: no room"},
		{"", `{"conversation_days":90,"closed_conversations":4}`, "after 90 days. Closed so far: 4.\nInactive contacts are never deleted."},
		{"--inactive-contacts 730 --dry-run", `{"contacts":2,"kept_for_history":3}`,
			"delete 2 contacts, including 0 with an owner.\nWould keep 3 inactive contacts until their events"},
	} {
		out, _, err := runCommand(t, 200, c.response, strings.Fields("retention "+c.flags)...)
		if err != nil || !strings.Contains(out, c.want) {
			t.Errorf("%s: got %q and %v, want %q", c.response, out, err, c.want)
		}
	}
}
