package setupguide

import (
	"slices"
	"strconv"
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
		{Name: "api", Where: "the base URL of the API, if it is not the site's", validate: validateSite},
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

// assignmentsHint belongs to the systems that are tested only against mocks, where Rondo never writes by default.
const assignmentsHint = "compare to change nothing in the ticket system, or write to assign its tickets"

// readySystemHints says where to find the values for each ready description. Every value with a hint is required.
var readySystemHints = map[string]map[string]string{
	"gitea": {
		helpdesk.ProjectSetting: "the repository, such as acme/support",
		"api_token":             "an access token with the scopes write:issue and read:repository, from Settings > Applications",
	},
	"github": {
		"site":                     "https://api.github.com, or https://HOST/api/v3 for GitHub Enterprise Server",
		helpdesk.ProjectSetting:    "the repository, such as acme/support",
		"api_token":                "a personal access token that can read and write the repository's issues",
		helpdesk.AgentFieldSetting: "the name of the agents' custom field for their GitHub login, such as github",
		store.AssignmentsSetting:   assignmentsHint,
	},
	"gitlab": {
		helpdesk.ProjectSetting:    "the project's path, such as acme/support",
		"api_token":                "an access token with the scope api and at least the role Reporter",
		helpdesk.AgentFieldSetting: "the name of the agents' custom field for their numeric GitLab user id, such as gitlab",
		store.AssignmentsSetting:   assignmentsHint,
	},
	"jira": {
		helpdesk.ProjectSetting:  "the project's key, such as SUP",
		"api_token":              "a personal access token of a user who may browse and assign the project's issues",
		store.AssignmentsSetting: assignmentsHint,
	},
	"jira_cloud": {
		"site":                     "the URL of your Jira site, such as https://acme.atlassian.net",
		helpdesk.ProjectSetting:    "the project's key, such as SUP",
		"api_token":                "EMAIL:TOKEN, the address and the API token of a user who may browse and assign the project's issues",
		helpdesk.AgentFieldSetting: "the name of the agents' custom field for their Atlassian account id, such as jira",
		store.AssignmentsSetting:   assignmentsHint,
	},
	"redmine": {
		helpdesk.ProjectSetting: "the project's identifier, which follows /projects/ in its URL",
		"api_token":             "an administrator's API access key, from My account",
	},
	"request_tracker": {
		helpdesk.ProjectSetting: "the name of the queue, such as General",
		"api_token":             "the token of a user whose time zone is UTC, from Settings > Auth Tokens",
	},
	"zammad": {
		helpdesk.ProjectSetting:  "the group's number, such as 1, which /api/v1/groups lists as id",
		"api_token":              "a token with the permission ticket.agent, of an agent with full access to the group",
		store.AssignmentsSetting: assignmentsHint,
	},
}

// readySystemValidators reject the values to which a system would respond with empty lists.
var readySystemValidators = map[string]map[string]func(string) string{
	"jira_cloud": {"api_token": validateUserAndToken, "site": validateJiraSite},
	"zammad":     {helpdesk.ProjectSetting: validateGroupNumber},
}

// RequiresAssignments reports whether a ticket system with these settings has no default for the setting assignments.
func RequiresAssignments(settings map[string]string) bool {
	return readySystemHints[settings[helpdesk.ProviderSetting]][store.AssignmentsSetting] != ""
}

// forTicketSystem marks the values that the chosen description needs.
func (g Guide) forTicketSystem(settings map[string]string) Guide {
	hints, isReady := readySystemHints[settings[helpdesk.ProviderSetting]]
	isRequired := map[string]bool{
		"site":                      true,
		"api_token":                 true,
		helpdesk.DescriptionSetting: !isReady,
		helpdesk.ProjectSetting:     isReady || strings.Contains(settings[helpdesk.DescriptionSetting], "{{project"),
	}
	validators := readySystemValidators[settings[helpdesk.ProviderSetting]]
	g.Values = slices.Clone(g.Values)
	for i, v := range g.Values {
		if isRequired[v.Name] || hints[v.Name] != "" {
			g.Values[i].Requirement = Required
		}
		if hint := hints[v.Name]; hint != "" {
			g.Values[i].Where = hint
		}
		if validate := validators[v.Name]; validate != nil && settings[helpdesk.DescriptionSetting] == "" {
			g.Values[i].validate = validate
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

func validateUserAndToken(text string) string {
	if err := helpdesk.ValidateUserAndToken(text); err != nil {
		return err.Error()
	}
	return ""
}

// validateJiraSite rejects Atlassian's gateway, because the links to tickets would lead there.
func validateJiraSite(text string) string {
	if strings.Contains(text, "/ex/jira/") {
		return "enter the URL at which agents open Jira, such as https://acme.atlassian.net, and put this one in the setting api"
	}
	return validateSite(text)
}

func validateGroupNumber(text string) string {
	if _, err := strconv.ParseUint(text, 10, 31); err != nil {
		return "enter the group's number and not its name; /api/v1/groups lists it as id"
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
