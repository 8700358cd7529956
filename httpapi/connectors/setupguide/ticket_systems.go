package setupguide

import (
	"slices"
	"strings"

	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/connectors"
	"github.com/rondohq/rondo/httpapi/connectors/helpdesk"
)

var ticketSystemGuide = Guide{
	Kind: store.TicketSystemKind, Provider: "your ticket system",
	Values: []Value{
		{Name: helpdesk.ProviderSetting, Where: "the name of a ready description", validate: validateOneOf(helpdesk.ReadyDescriptions()...)},
		{
			Name:     helpdesk.DescriptionSetting,
			Where:    "a description of the system's API, as in /manual/ticket-systems#describe-another-system",
			validate: validateDescription,
		},
		apiValue(store.TicketSystemKind, "site"),
		{Name: helpdesk.ProjectSetting, Where: "the value of {{project}} in the description", validate: validateProject},
		apiValue(store.TicketSystemKind, "api_token"),
		{
			Name:     store.AssignmentsSetting,
			Where:    "write (the default) to sync assignees in both directions, or compare to change nothing in the ticket system",
			validate: validateOneOf(store.AssignmentsCompare, store.AssignmentsWrite),
		},
		{Name: helpdesk.TeamGroupSetting, Where: "the name or id of the group whose tickets Rondo routes like unassigned ones"},
		{Name: helpdesk.AgentFieldSetting, Where: "the agents' custom field that holds their user id in the ticket system"},
		{Name: helpdesk.SnoozedSetting, Where: "the statuses that wait for the customer, separated by commas"},
		{
			Name:     helpdesk.RepliesSetting,
			Where:    "marked if agents click Mark as replied, or unseen to expect no replies",
			validate: validateOneOf(helpdesk.RepliesMarked, helpdesk.RepliesUnseen),
		},
		{Name: "poll_seconds", Where: "the seconds between polls", validate: validateInterval},
		signingSecret(connectors.TicketSystem{}, "webhook_token", Optional),
	},
	Steps: []Step{{"Optionally, set the secret webhook_token, and add a webhook with the URL", "{address}?token=YOUR_WEBHOOK_TOKEN"}},
}

// readySystemHints says where to find the values for each ready description.
var readySystemHints = map[string]map[string]string{
	"gitea": {
		helpdesk.ProjectSetting: "the repository, such as acme/support",
		"api_token":             "an access token with the scopes write:issue and read:repository, from Settings > Applications",
	},
	"redmine": {
		helpdesk.ProjectSetting: "the project's identifier, which follows /projects/ in its URL",
		"api_token":             "an administrator's API access key, from My account",
	},
	"request_tracker": {
		helpdesk.ProjectSetting: "the name of the queue, such as General",
		"api_token":             "the token of a user whose time zone is UTC, from Settings > Auth Tokens",
	},
}

// forTicketSystem marks the values that the chosen description needs.
func (g Guide) forTicketSystem(settings map[string]string) Guide {
	hints, isReady := readySystemHints[settings[helpdesk.ProviderSetting]]
	isRequired := map[string]bool{
		"site":                      true,
		"api_token":                 true,
		helpdesk.DescriptionSetting: !isReady,
		helpdesk.ProjectSetting:     isReady || strings.Contains(settings[helpdesk.DescriptionSetting], "{{project}}"),
	}
	g.Values = slices.Clone(g.Values)
	for i, v := range g.Values {
		if isRequired[v.Name] {
			g.Values[i].Requirement = Required
		}
		if hint := hints[v.Name]; hint != "" {
			g.Values[i].Where = hint
		}
	}
	return g
}

func validateDescription(text string) string {
	if err := helpdesk.ValidateDescription(text); err != nil {
		return err.Error()
	}
	return ""
}

func validateProject(text string) string {
	for segment := range strings.SplitSeq(text, "/") {
		if strings.Trim(segment, ".") == "" || strings.ContainsAny(segment, `"\`) {
			return "enter only the name of the repository, project or queue, such as acme/support or General"
		}
	}
	return ""
}
