package manifest

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/scripts/tier"
)

// omittedSettings are the stored settings that an export omits, each with the words of exportHelp that say so.
var omittedSettings = map[string]string{
	"Settings.AccessControlOn":        "whether access control is on",
	"Settings.Regions.Names":          "preferred regions",
	"Settings.Regions.PrimarySite":    "the primary site",
	"Settings.Egress.Leader":          "the nodes' own settings",
	"Settings.Public":                 "the public URL",
	"Agents.Calendar":                 "personal calendars",
	"Teams.Calendar.Address":          "secrets",
	"Views.Owner":                     "private views",
	"Connectors.Secrets":              "secrets",
	"Webhooks.Secrets":                "secrets",
	"Webhooks.EventFilter.WithinTeam": "from its author",
	"Webhooks.EventFilter.Inclusive":  "from an earlier release",
}

// storedState are the fields of the same rows that Rondo maintains itself.
var storedState = strings.Fields(`
	Settings.Outgoing Agents.Presence Agents.Plan Agents.LaterPlans Agents.LeftMs Agents.LatestPresence Agents.LatestLoss Agents.WrapUpMs
	Agents.SummaryMs Agents.TimeOffSinceMs Agents.Leave Agents.AwaitsHandOver Agents.BreachNotices Agents.FirstMessageMs
	Agents.MissedOffers Teams.Unattended Teams.LastSuccessor Schedules.Horizon Schedules.PastTransitions Connectors.Stats
	Teams.RetriesPaidMs Webhooks.WebhookProgress Webhooks.Format.ErasureFields Agents.NotAdmitted Connectors.Learned
	Teams.Calendar.Reason Teams.Calendar.Detail Teams.Calendar.FailedMs Teams.Calendar.FromMs Teams.Calendar.UntilMs`)

// configurationRows are the parts of the state that hold settings.
type configurationRows struct {
	Settings   store.Settings
	Agents     []store.Agent
	Groups     []store.Group
	Schedules  []store.Schedule
	Teams      []store.Team
	Inboxes    []store.Inbox
	Accounts   []store.Account
	Views      []store.SavedView
	Rules      []store.Rule
	Connectors []store.Connector
	Webhooks   []store.Webhook
}

func configurationRowsOf(s *store.State) configurationRows {
	return configurationRows{
		s.Settings, slices.Collect(s.Agents.AscendByID("")), slices.Collect(s.Groups.AscendByID("")), slices.Collect(s.Schedules.AscendByID("")),
		slices.Collect(s.Teams.AscendByID("")), slices.Collect(s.Inboxes.AscendByID("")), slices.Collect(s.Accounts.AscendByID("")),
		slices.Collect(s.Views.AscendByID("")), slices.Collect(s.Rules.AscendByID("")), slices.Collect(s.Connectors.AscendByID("")),
		slices.Collect(s.Webhooks.AscendByID("")),
	}
}

// noteValues records, for each setting in value, whether it has ever had a value. A list inside a row, a rule's body
// and a condition are exported whole, and count as one setting.
func noteValues(path string, value reflect.Value, hasValue map[string]bool) {
	isWhole := value.Type() == reflect.TypeFor[store.RuleBody]() || value.Type() == reflect.TypeFor[store.Condition]()
	switch {
	case omittedSettings[path] != "" || slices.Contains(storedState, path):
	case strings.HasSuffix(path, "Revision") || strings.HasSuffix(path, ".Removed"):
	case value.Kind() == reflect.Slice && !strings.Contains(path, "."):
		for _, row := range value.Seq2() {
			noteValues(path, row, hasValue)
		}
	case value.Kind() == reflect.Struct && !isWhole:
		for field, inner := range value.Fields() {
			noteValues(strings.TrimPrefix(path+"."+field.Name, "."), inner, hasValue)
		}
	default:
		hasValue[path] = hasValue[path] || !value.IsZero()
		if value.Kind() == reflect.Pointer && !value.IsNil() {
			noteValues(path, value.Elem(), hasValue)
		}
	}
}

// TestEveryStoredSettingIsExported copies random configurations until each stored setting has reached a copy.
func TestEveryStoredSettingIsExported(t *testing.T) {
	tier.Require(t, tier.CI)
	for path, words := range omittedSettings {
		if !strings.Contains(exportHelp, words) {
			t.Errorf("the help of export does not mention %s with the words %q", path, words)
		}
	}
	const maxConfigurations = 60
	hasValue := map[string]bool{}
	var missing []string
	for seed := range uint64(maxConfigurations) {
		source, copied := startNode(t), startNode(t)
		configureRandomly(source, tier.Seed()+seed)
		copied.mustRun(source.export(), "apply", "-f", "-")
		noteValues("", reflect.ValueOf(configurationRowsOf(copied.Copy())), hasValue)
		missing = slices.DeleteFunc(slices.Sorted(maps.Keys(hasValue)), func(path string) bool { return hasValue[path] })
		if len(missing) == 0 {
			return
		}
	}
	t.Errorf("no export has carried %v. Give a setting a row in package catalog and, if it rejects the random values, a line in "+
		"patchesByKind. Otherwise add the field to omittedSettings or storedState.", missing)
}
