package catalog

import (
	"encoding/json"
	"strings"

	"github.com/rondohq/rondo/fsm/input/filter"
)

// jsonNumber returns a numeric default in its decoded JSON form.
func jsonNumber(n string) json.Number { return json.Number(n) }

// InitialPresence is the field of a manifest that sets the presence of a new agent.
const InitialPresence = "/initial_presence"

// Notifications is the field of a manifest that has an agent's notification preferences.
const Notifications = "/notifications"

// Agent, Group, Team, Inbox, Contact, Account and View are configurable resources.
var (
	Agent = &Resource{
		Name: "agent", Plural: "agents",
		Fields: []Field{
			{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name; also the sort key in rotations"},
			{Pointer: "/kind", Kind: Choice, Flag: "kind", Choices: []string{"person", "shared", "bot"}, Default: "person", Help: "account type"},
			{Pointer: "/email", Kind: Text, Flag: "email", Help: "email address"},
			{Pointer: "/role", Kind: Choice, Flag: "role", Choices: []string{"agent", "supervisor", "admin"}, Default: "agent", Help: "role"},
			{Pointer: "/onboarded", Kind: Bool, Flag: "onboarded", Default: true, Help: "if false, the agent is not eligible for assignment"},
			{Pointer: "/suspended", Kind: Bool, Flag: "suspended", Default: false,
				Help: "block the agent's sign-in, tokens and assignments, and requeue their conversations"},
			{Pointer: "/standing_deputy", Kind: Text, Flag: "standing-deputy", CompletesFrom: "agents",
				Help: "deputy during time off that has an end and names no deputy"},
			{Pointer: "/limits/open", Kind: Number, Flag: "max-open", Help: "capacity: maximum number of open conversations"},
			{Pointer: "/limits/binds_people", Kind: Bool, Flag: "limit-binds", Default: false, Help: "also enforce the capacity when the agent claims a conversation"},
			{Pointer: "/languages", Kind: List, Flag: "languages", Help: "comma-separated languages, such as de or German"},
			{Pointer: "/regions", Kind: List, Flag: "regions", Help: "comma-separated regions or countries, in any letter case"},
			{Pointer: "/skills", Kind: List, Flag: "skills", Help: "comma-separated skills"},
			{Pointer: "/skill_levels", Kind: Counts, Flag: "skill-levels", Help: "levels of those skills from 1 (the default) to 10, such as billing=4,tax=2"},
			{Pointer: "/fields", Kind: Mapping, Flag: "field", Help: "custom field as NAME=VALUE; NAME= removes it (repeatable)"},
			{Pointer: Notifications, Kind: Tree, SeparateRequest: true, Help: "notification preferences that differ from the defaults"},
			{Pointer: InitialPresence, Kind: Choice, Choices: []string{"available", "unavailable"}, Default: "unavailable", SeparateRequest: true, Help: "presence of a new agent; that of an existing one is never changed"},
		},
		WriteOnly: []Field{
			{Pointer: "/restore", Kind: Bool, Flag: "restore", Help: "restore the deleted agent with this id, with their history and contacts"},
		},
		Columns: agentColumns, Filters: []string{"q"}, Sorts: []string{"id", "-id", "name", "-name"},
	}
	Group = &Resource{
		Name: "group", Plural: "groups",
		Fields: []Field{
			{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
			{Pointer: "/members", Kind: Agents, Flag: "members", Help: "comma-separated agent ids", CompletesFrom: "agents"},
		},
		Columns: groupColumns, Sorts: byID,
	}
	Team  = &Resource{Name: "team", Plural: "teams", Fields: append(teamFields, plainTeamFields...), Columns: teamColumns, Sorts: byID}
	Inbox = &Resource{
		Name: "inbox", Plural: "inboxes", Fields: inboxFields, Columns: inboxColumns, Sorts: byID,
		Filters: []string{"channel", "team"},
	}
	Contact = &Resource{
		Name: "contact", Plural: "contacts",
		Fields: []Field{
			{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
			{Pointer: "/addresses", Kind: List, Flag: "addresses", Help: "comma-separated addresses"},
			{Pointer: "/owner", Kind: Text, Flag: "owner", Help: "agent who gets the contact's conversations", CompletesFrom: "agents"},
			{Pointer: "/tags", Kind: List, Flag: "tags", Help: "comma-separated tags, case-sensitive"},
			{Pointer: "/fields", Kind: Mapping, Flag: "field", Help: "custom field as NAME=VALUE; NAME= removes it (repeatable)"},
			{Pointer: "/language", Kind: Text, Flag: "language", Help: "contact's language"},
			{Pointer: "/region", Kind: Text, Flag: "region", Help: "contact's region"},
			{Pointer: "/blocked", Kind: Bool, Flag: "blocked", Default: false, Help: "block the contact: messages open no conversation and use no turn"},
		},
		Columns: contactColumns, Sorts: byID,
		Filters: []string{"address", "owner", "follower", "tag", "known", "blocked", "language", "region", "q"},
	}
	Account = &Resource{
		Name: "account", Plural: "accounts",
		Fields: []Field{
			{Pointer: "/name", Kind: Text, Flag: "name", Help: "company name, which is also matched against contacts' company field"},
			{Pointer: "/domains", Kind: List, Flag: "domains", Help: "comma-separated email domains"},
			{Pointer: "/owner", Kind: Text, Flag: "owner", Help: "agent who owns the account (default: the owner of its first contact)", CompletesFrom: "agents"},
			{Pointer: "/tags", Kind: List, Flag: "tags", Help: "comma-separated tags, case-sensitive"},
		},
		Columns: []Column{TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("DOMAINS", "/domains"), TextColumn("OWNER", "/owner"), TextColumn("TAGS", "/tags")},
		Sorts:   byID, Filters: []string{"owner", "q"},
	}
	View = &Resource{
		Name: "view", Plural: "views",
		Fields: []Field{
			{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
			{Pointer: "/owner", Kind: Text, Flag: "owner", Help: "agent that the view is private to (default: shared)", CompletesFrom: "agents"},
			{Pointer: "/team", Kind: Text, Flag: "team", Help: "team that the view is for", CompletesFrom: "teams"},
			{Pointer: "/filter", Kind: Filter, Flag: "filter", Help: "filter, such as assignee=ann,bob&status=open"},
			{Pointer: "/sort", Kind: Text, Flag: "sort", Help: "sort order, such as -activity or opened_at"},
		},
		Columns: viewColumns, Sorts: byID,
	}
)

// Conversation and Decision are not configured with PUT.
var (
	Conversation = &Resource{
		Name: "conversation", Plural: "conversations", Columns: conversationColumns,
		Filters: ConversationFilters,
		Sorts:   []string{"opened_at", "-opened_at", "queue", "activity", "-activity", "-priority", "deadline"},
	}
	Decision = &Resource{
		Name: "decision", Plural: "decisions", Columns: decisionColumns,
		Filters: []string{"conversation", "team", "agent"}, Sorts: byID,
	}
)

// ConversationFilters are the filter fields for conversation lists and saved views. Multiple
// values are comma-separated. "me" refers to the caller, or to the agent in "as".
var ConversationFilters = append(filter.Fields(), "as")

// All lists the resources in dependency order, which is the order in which a manifest is applied.
var All = []*Resource{Agent, Group, Team, Schedule, Inbox, Contact, Account, View, Rule, Conversation, Decision, Offer}

// ManifestResources lists the resources that can appear in a manifest, in dependency order.
var ManifestResources = []*Resource{
	Agent, Group, Schedule, Team, Inbox, Numbering, Contact, AccountSettings, Account, View, Rule, Criteria, Access, Hosts, Calendar,
	Connector, Webhook, Regions, Retention, History, Inactive, Limits, Reports,
}

// Numbering, AccountSettings, Criteria, Regions, Retention, History, Inactive, Limits and Reports are cluster-wide settings.
var (
	Numbering = &Resource{
		Name: "numbering", Plural: "numbering", SingletonField: "phone_region",
		Fields: []Field{{Pointer: "/phone_region", Kind: Text, Help: "default country for phone numbers without a country code"}},
	}
	AccountSettings = &Resource{
		Name: "account_settings", Plural: "account_settings", SubPath: "account-settings", SingletonField: "field",
		Fields: []Field{
			{Pointer: "/field", Kind: Text, Flag: "field", Default: "company", Help: "contact field that holds the company's name or id"},
			{Pointer: "/free_domains", Kind: List, Flag: "free-domains", Help: "comma-separated domains that never form an account, besides the built-in list"},
			{Pointer: "/business_domains", Kind: List, Flag: "business-domains", Help: "comma-separated domains that form an account despite the built-in list"},
		},
	}
	Criteria = &Resource{
		Name: "criteria", Plural: "criteria", SingletonField: "qualified",
		Fields: []Field{{Pointer: "/qualified", Kind: Tree, Help: "condition that qualifies a contact"}},
	}
	Regions = &Resource{
		Name: "regions", Plural: "regions", SubPath: "cluster/regions", SingletonField: "preferred",
		Fields: []Field{{Pointer: "/preferred", Kind: List, Help: "preferred regions for the leader, most preferred first"}},
	}
	Retention = &Resource{
		Name: "retention", Plural: "retention", SubPath: "cluster/retention", SingletonField: "closed_days",
		Fields: []Field{
			{Pointer: "/closed_days", Kind: Number, Help: "days to retain closed conversations after their last activity (default: forever)"},
			{Pointer: "/archive", Kind: Choice, Choices: []string{"backups", "none"}, Default: "backups", Help: "where purged conversations are archived"},
		},
	}
	Reports = &Resource{
		Name: "reports", Plural: "reports", SubPath: "reports/settings", SingletonField: "per_agent",
		Fields: []Field{{Pointer: "/per_agent", Kind: Bool, Default: true, Help: "if false, reports have no figures for individual agents"}},
	}
	Limits = &Resource{
		Name: "limits", Plural: "limits", SubPath: "cluster/limits", SingletonField: "idempotency_keys",
		Fields: []Field{
			{Pointer: "/idempotency_keys", Kind: Number, Default: jsonNumber("10000000"), Help: "number of idempotency keys from which new messages are rejected"},
			{Pointer: "/history_mib", Kind: Number, Default: jsonNumber("1024"), Help: "size of the event history in MiB above which the oldest events are deleted"},
		},
	}
	Inactive = &Resource{
		Name: "inactive", Plural: "inactive", SubPath: "cluster/inactive-retention", SingletonField: "conversation_days",
		Fields: []Field{
			{Pointer: "/conversation_days", Kind: Number, Help: "days without an event after which a conversation is closed (default: never)"},
			{Pointer: "/contact_days", Kind: Number, Help: "days without activity after which a contact is deleted (default: never)"},
		},
	}
	History = &Resource{
		Name: "history", Plural: "history", SubPath: "cluster/history-retention", SingletonField: "days",
		Fields: []Field{{Pointer: "/days", Kind: Number, Help: "days to retain events, decisions and presence history (default: no time limit)"}},
	}
)

// Access has the cluster-wide access settings. They have no revision, and their PUT changes only the fields that it names.
var Access = &Resource{
	Name: "access", Plural: "access", SubPath: "access/settings", ReadSubPath: "access", SingletonField: "isolate_inboxes",
	Fields: []Field{
		{Pointer: "/restrict_supervisors", Kind: Bool, Default: true, Help: "apply access lists to supervisors"},
		{Pointer: "/restrict_agents", Kind: Bool, Default: false, Help: "limit agents to their own conversations"},
		{Pointer: "/isolate_inboxes", Kind: Bool, Default: false, Help: "hide other inboxes' contacts and settings"},
		{Pointer: "/password_reset", Kind: Bool, Default: false, Help: "let people reset their password by email"},
	},
}

// ManifestSections returns the names of the manifest sections, comma-separated.
func ManifestSections() string {
	names := make([]string, 0, len(ManifestResources))
	for _, n := range ManifestResources {
		names = append(names, n.Plural)
	}
	return strings.Join(names, ", ")
}

var byID = []string{"id", "-id"}

var teamFields = []Field{
	{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
	{Pointer: "/members", Kind: Members, Flag: "members", Help: "comma-separated agents and groups with optional weights, such as a,b=3,group:g", CompletesFrom: "agents"},
	{Pointer: "/supervisors", Kind: Agents, Flag: "supervisors", Help: "comma-separated ids of the team's supervisors", CompletesFrom: "agents"},
	{Pointer: "/self_join", Kind: Bool, Flag: "self-join", Default: false, Help: "allow agents to join and leave the team themselves"},
	{Pointer: "/show_turns", Kind: Bool, Flag: "show-turns", Default: true,
		Help: "let members see their own turns, with rondo report my-turns"},
	{Pointer: "/when_away", Kind: Choice, Flag: "when-away", Choices: []string{"keep", "next_message", "at_once"}, Default: "keep", Help: "when to reassign the open conversations of an agent who goes away"},
	{Pointer: "/dwell_seconds", Kind: Number, Flag: "dwell", Default: jsonNumber("0"),
		Help: "time an agent must be available before becoming eligible"},
	{Pointer: "/unassign_on_close", Kind: Bool, Flag: "unassign-on-close", Default: false, Help: "unassign conversations when they are closed"},
	{Pointer: "/auto_assign", Kind: Bool, Flag: "auto-assign", Default: true, Help: "if false, conversations transferred to the team wait to be claimed"},
	{Pointer: "/held_alert_seconds", Kind: Number, Flag: "held-alert", Default: jsonNumber("1800"),
		Help: "time before supervisors are notified of a hold or an absent assignee; 0 disables this"},
	{Pointer: "/assignment_message", Kind: Text, Flag: "assignment-message", Help: "message to the customer on assignment, such as: Hello {{contact.name}}, {{agent.name}} is here"},
	{Pointer: "/rotation/strategy", Kind: Choice, Flag: "strategy", Choices: []string{"round_robin", "least_open", "weighted", "fewest_given"}, Default: "round_robin", Help: "assignment method"},
	{Pointer: "/rotation/period", Kind: Choice, Flag: "period", Choices: []string{"day", "week", "month"}, Default: "month", Help: "calendar period over which fewest_given evens out totals"},
	{Pointer: "/rotation/count_manual", Kind: Bool, Flag: "count-manual", Default: true, Help: "if false, fewest_given ignores claims and manual assignments"},
	{Pointer: "/rotation/count_owned", Kind: Bool, Flag: "count-owned", Default: true, Help: "if false, fewest_given ignores assignments to an owner or last assignee"},
	{Pointer: "/rotation/max_catch_up", Kind: Number, Flag: "max-catch-up", Default: jsonNumber("5"), Help: "assignments that a member can catch up on under fewest_given"},
	{Pointer: "/rotation/least_open_by", Kind: Choice, Flag: "least-open-by", Choices: []string{"overall", "team", "inbox"}, Default: "overall", Help: "which open conversations count for least_open"},
	{Pointer: "/rotation/respect_capacity", Kind: Bool, Flag: "respect-capacity", Default: true, Help: "if false, ignore members' capacity"},
	{Pointer: "/capacity/open", Kind: Number, Flag: "max-open", Help: "capacity: maximum open conversations per member in this team"},
	{Pointer: "/capacity/agents", Kind: Counts, Flag: "member-max-open", Help: "capacity overrides for individual members, such as ana=3,bob=5", CompletesFrom: "agents"},
	{Pointer: "/rate/limit", Kind: Number, Flag: "rate-limit", Help: "maximum assignments per member within the rate window or period"},
	{Pointer: "/rate/window_seconds", Kind: Number, Flag: "rate-window", Help: "length of the rate window"},
	{Pointer: "/rate/period", Kind: Text, Flag: "rate-period", Help: "quota: count assignments per calendar day, week or month instead of a rate window"},
	{Pointer: rateAgents, Kind: Counts, Flag: "member-rate-limit", Help: "rate limits or quotas for individual members, such as ana=3,bob=5", CompletesFrom: "agents"},
	{Pointer: "/time_zone", Kind: Text, Flag: "time-zone", Help: "time zone of calendar periods, such as Europe/Berlin (default: UTC)"},
	{Pointer: "/wrap_up_seconds", Kind: Number, Flag: "wrap-up", Default: jsonNumber("0"),
		Help: "time without automatic assignments after an agent's conversation is closed"},
	{Pointer: "/service_level/within_seconds", Kind: Number, Flag: "sla-within", Essential: true,
		Help: "service level target: time allowed for the first reply; --sla-within= removes the target"},
	{Pointer: "/service_level/next_within_seconds", Kind: Number, Flag: "sla-next-within",
		Help: "service level target: time allowed for each later reply (default: no target)"},
	{Pointer: "/service_level/percent", Kind: Number, Flag: "sla-percent", Default: jsonNumber("80"), Help: "service level target: percentage of customers to answer in time"},
	{Pointer: "/service_level/hours", Kind: Text, Flag: "sla-hours", Default: "always", Help: "time that counts for the service level: always, inbox (its office hours) or a schedule"},
	{Pointer: "/service_level/by_priority", Kind: Targets, Flag: "sla-by-priority",
		Help: "service level target: time allowed from a priority upwards, such as 5=1h,9=15m/30m (first/later replies)"},
	{Pointer: "/rotation/order", Kind: Choice, Flag: "order", Choices: []string{"name", "list", "least_recently_assigned"}, Default: "name", Help: "order of the rotation"},
	{Pointer: "/rotation/assign_to", Kind: Choice, Flag: "assign-to", Choices: []string{"available", "not_away", "anyone"}, Default: "available", Help: "which agents are eligible, by presence"},
	{Pointer: "/rotation/per", Kind: Choice, Flag: "per", Choices: []string{"team", "inbox"}, Default: "team", Help: "use one rotation per team or one per inbox"},
	{Pointer: "/rotation/on_return", Kind: Choice, Flag: "on-return", Choices: []string{"wait_turn", "next"}, Default: "wait_turn", Help: "when a returning agent gets their next turn"},
	{Pointer: "/rotation/exclude_tags", Kind: List, Flag: "exclude-tags",
		Help: "never automatically assign conversations with any of these case-sensitive tags"},
	{Pointer: "/rotation/fallback", Kind: FallbackChain, Flag: "fallback",
		Help: "fallback if no agent is eligible: wait, team_inbox, agent:ID or team:ID; chain steps with >, as in team:night@1m>agent:boss"},
	{Pointer: "/escalations", Kind: Escalations, Flag: "escalate",
		Help: `escalation step, such as "no_reply 5m next" or "waiting 90s team:night" (repeatable); --escalate= removes all`},
	{Pointer: "/rotation/drain_burst", Kind: Number, Flag: "drain-burst", Default: jsonNumber("3"), Help: "queued conversations that an agent gets at once on becoming available; 0 means no limit"},
	{Pointer: "/rotation/drain_interval_seconds", Kind: Number, Flag: "drain-interval", Default: jsonNumber("60"),
		Help: "time between further queued conversations after the burst"},
	{Pointer: "/rotation/offer_seconds", Kind: Number, Flag: "offer-seconds", Default: jsonNumber("0"),
		Help: "time that an agent has to accept an offer (5s to 1h); 0 assigns directly"},
	{Pointer: "/rotation/offer_pause_seconds", Kind: Number, Flag: "offer-pause-seconds", Default: jsonNumber("60"),
		Help: "time before agents who did not accept get the offer again"},
	{Pointer: "/rotation/pause_after_missed", Kind: Number, Flag: "pause-after-missed", Default: jsonNumber("0"), AcceptsNever: true, Help: "expired offers in a row after which an agent is set to away; 0 means never"},
	{Pointer: "/rotation/alert_after_seconds", Kind: Number, Flag: "alert-after", Default: jsonNumber("300"),
		Help: "time that a customer waits before supervisors are notified"},
}

var inboxFields = []Field{
	{Pointer: "/name", Kind: Text, Flag: "name", Help: "display name"},
	{Pointer: "/channel/kind", Kind: Text, Flag: "channel", Help: "channel type, such as sms, whatsapp or email"},
	{Pointer: "/channel/address", Kind: Text, Flag: "address", Help: "channel address, such as +15550100"},
	{Pointer: "/phone_region", Kind: Text, Flag: "phone-region", Help: "default country for customers' phone numbers, such as DE (default: see rondo contact numbering)"},
	{Pointer: "/capacity/open", Kind: Number, Flag: "max-open", Help: "capacity: maximum open conversations per agent in this inbox"},
	{Pointer: "/capacity/agents", Kind: Counts, Flag: "agent-max-open", Help: "capacity overrides for individual agents, such as ana=3,bob=5", CompletesFrom: "agents"},
	{Pointer: "/service_level/within_seconds", Kind: Number, Flag: "sla-within", Essential: true,
		Help: "service level target: time allowed for the first reply; --sla-within= removes the target"},
	{Pointer: "/service_level/next_within_seconds", Kind: Number, Flag: "sla-next-within",
		Help: "service level target: time allowed for each later reply (default: no target)"},
	{Pointer: "/service_level/percent", Kind: Number, Flag: "sla-percent", Default: jsonNumber("80"), Help: "service level target: percentage of customers to answer in time"},
	{Pointer: "/service_level/hours", Kind: Text, Flag: "sla-hours", Default: "always", Help: "time that counts for the service level: always, inbox (its office hours) or a schedule"},
	{Pointer: "/service_level/by_priority", Kind: Targets, Flag: "sla-by-priority",
		Help: "service level target: time allowed from a priority upwards, such as 5=1h,9=15m/30m (first/later replies)"},
	{Pointer: "/access", Kind: Members, Flag: "access", Help: "agents and groups with access, such as a,b,group:g (default: everyone)", CompletesFrom: "agents"},
	{Pointer: "/members", Kind: Members, Flag: "members", Help: "agents and groups eligible for assignment, such as a,b,group:g (default: everyone with access)", CompletesFrom: "agents"},
	{Pointer: "/excluded", Kind: Members, Flag: "excluded", Help: "agents and groups that the inbox's own team skips",
		CompletesFrom: "agents"},
	{Pointer: "/previews", Kind: Bool, Flag: "previews", Default: false, Help: "keep the subject and the beginning of customers' messages"},
	{Pointer: "/reply_url", Kind: Text, Flag: "reply-url", Help: "where agents reply, such as https://crm.example.com/chat?to={phone}"},
	{Pointer: "/assignment/mode", Kind: Choice, Flag: "mode", Choices: []string{"manual", "default_assignee", "rotation"},
		Help: "how new conversations are assigned (default: rotation if there is a team)"},
	{Pointer: "/assignment/team", Kind: Text, Flag: "team", Help: "team that gets the conversations", CompletesFrom: "teams"},
	{Pointer: "/assignment/agent", Kind: Text, Flag: "agent", Help: "agent for --mode default_assignee", CompletesFrom: "agents"},
	{Pointer: "/assignment/forms", Kind: Choice, Flag: "forms", Choices: []string{"assign", "rules"},
		Help: "whether form submissions are assigned like messages (the default), or left to rules"},
	{Pointer: "/assignment/allow_unassigned_forms", Kind: Bool, Flag: "allow-unassigned-forms", Default: false,
		Help: "with --forms rules, list no problem if a lead closes because no rule assigns it"},
	{Pointer: "/assignment/form_owners", Kind: Choice, Flag: "form-owners", Choices: []string{"use", "ignore"}, Default: "use",
		Help: "whether leads from forms go to owners and make owners; choose ignore for a support form"},
	{Pointer: "/assignment/unclaimed_waits", Kind: Choice, Flag: "unclaimed-waits", Choices: waitPolicies, Default: "alert",
		Help: "what to do about customers who wait too long to be claimed"},
	{Pointer: "/assignment/excluded_waits", Kind: Choice, Flag: "excluded-waits", Choices: waitPolicies, Default: "alert",
		Help: "what to do about customers who wait too long because of an excluded tag"},
	{Pointer: "/assignment/unanswered_waits", Kind: Choice, Flag: "unanswered-waits", Choices: waitPolicies, Default: "alert",
		Help: "what to do about unanswered customers of an absent assignee or a bot (if no replies are reported, use --worked-elsewhere)"},
	{Pointer: "/assignment/close_inactive_days", Kind: Number, Flag: "close-inactive", Default: jsonNumber("0"), AcceptsNever: true,
		Help: "time without activity after which an assigned conversation closes, such as 7d, or never"},
	{Pointer: "/assignment/assign_unknown", Kind: Bool, Flag: "assign-unknown", Default: true, Help: "if false, conversations from unknown senders go to the team inbox"},
	{Pointer: "/assignment/known_without_owner", Kind: Choice, Flag: "known-without-owner", Choices: []string{"rotation", "team_inbox"}, Default: "rotation", Help: "where known contacts without an owner go"},
	{Pointer: "/assignment/when_owner_absent", Kind: Choice, Flag: "when-owner-absent", Choices: []string{"reassign", "keep", "wait"}, Default: "reassign", Help: "what to do if the contact's owner is absent"},
	{Pointer: "/assignment/bot", Kind: Text, Flag: "bot", Help: "bot agent that handles new conversations first", CompletesFrom: "agents"},
	{Pointer: "/assignment/hand_off_unanswered", Kind: Bool, Flag: "hand-off-unanswered", Default: true,
		Help: "hand off a customer whom the bot has not answered by the team's alert time"},
	{Pointer: "/assignment/set_owner", Kind: Choice, Flag: "set-owner", Choices: []string{"never", "first_assignee"}, Default: "never", Help: "who becomes the contact's owner"},
	{Pointer: "/assignment/reassign", Kind: Choice, Flag: "reassign", Choices: []string{"anyone", "supervisors"}, Default: "anyone", Help: "who can reassign an assigned conversation"},
	{Pointer: "/assignment/hours", Kind: Text, Flag: "hours", Help: "schedule with the inbox's office hours (default: always open)", CompletesFrom: "schedules"},
	{Pointer: "/assignment/outside_hours", Kind: Choice, Flag: "outside-hours", Choices: []string{"assign", "team_inbox", "wait"},
		Help: "how to handle conversations outside office hours"},
	{Pointer: "/assignment/answering_takes", Kind: Bool, Flag: "answering-takes", Default: true, Help: "assign an unassigned conversation to the agent who replies"},
	{Pointer: "/assignment/reply_goes_to", Kind: Choice, Flag: "reply-goes-to", Choices: []string{"writer", "inbox"},
		Help: "who gets the reply to an outbound conversation (default: writer)"},
	{Pointer: "/assignment/reopen_within_seconds", Kind: Number, Flag: "reopen-within", Default: jsonNumber("604800"), AcceptsNever: true,
		Help: "time after closing in which a message reopens a conversation; 0 means never"},
	{Pointer: "/assignment/same_company/by", Kind: Choice, Flag: "same-company", Choices: []string{"domain", "field", "both"}, Essential: true, Help: "send colleagues to their account's owner (--same-company= turns this off); recognise them by"},
	{Pointer: "/assignment/same_company/except", Kind: List, Flag: "same-company-except",
		Help: "comma-separated domains that form no account in this inbox; implies --same-company"},
	{Pointer: "/assignment/last_assignee", Kind: Bool, Flag: "last-assignee", Default: false, Help: "prefer the contact's previous assignee"},
}

// Token is an API token. It has no Fields, because a dedicated command creates it together with
// its secret, and manifests never contain tokens.
var Token = &Resource{Name: "token", Plural: "tokens", Columns: []Column{
	TextColumn("ID", "/id"), TextColumn("NAME", "/name"), TextColumn("ROLE", "/role"), TextColumn("AGENT", "/agent"), TextColumn("INBOXES", "/inboxes"), TextColumn("TEAMS", "/teams"),
	TimestampColumn("EXPIRES", "/expires_at"), AgeColumn("USED", "/last_used_at"),
	TextColumn("PERMISSIONS", "/permissions"), TextColumn("CREATOR", "/created_by"),
}}

var waitPolicies = []string{"alert", "list", "ignore"}
