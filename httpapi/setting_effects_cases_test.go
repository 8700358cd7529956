package httpapi

import "maps"

// Steps that several cases share.
const (
	stepsAllAway     = "away a; away b;"
	stepsEvenTotals  = `team rotation.strategy "fewest_given";`
	stepsOffers      = "team rotation.offer_seconds 10;"
	stepsManualInbox = `inbox assignment.mode "manual";`
	stepsClosedInbox = `inbox assignment.hours "closed";`
	stepsOwnedByA    = `PUT contacts/p {"name":"P","addresses":["p@acme.example"],"owner":"a"};`
	stepsHourlyRate  = `team rate {"limit":1,"window_seconds":3600};`
	stepsDailyQuota  = `team rate {"limit":1,"period":"day"};`
	stepsOtherInbox  = `POST inboxes/j/messages {"id":"j","from":{"address":"j"}};`
	stepsReplyByB    = `as b POST inboxes/i/messages {"id":"reply","direction":"outbound","to":{"address":"1"}};`
	weightedMembers  = `[{"agent":"a","weight":3},{"agent":"b"}]`
)

var teamEffectCases = map[string]effectCase{
	"name":               {`"Renamed"`, "", "message 1; find conversations/LAST/story Renamed"},
	"members":            {`[{"agent":"b"}]`, "", "message 1"},
	"members.weight":     {weightedMembers, `team rotation.strategy "weighted"`, "message 1 2 3 4"},
	"supervisors":        {`[{"agent":"c"}]`, "", "as c DELETE teams/t/members/a"},
	"self_join":          {"true", "", "as c PUT teams/t/members/c"},
	"show_turns":         {"false", "", "as a GET reports/my-turns?team=t"},
	"auto_assign":        {"false", "", "message 1"},
	"automatic_away":     {"true", "", "as a POST agents/a/heartbeat; wait 10m; message 1"},
	"when_away":          {`"at_once"`, "", "message 1; away a; wait 1s"},
	"dwell_seconds":      {"60", "", "away a; available a; message 1"},
	"assignment_message": {`"Welcome"`, "", "message 1; find conversations/LAST/story assignment.message_due"},
	"held_alert_seconds": {"10", "", "message 1; DELETE conversations/LAST/assignee; wait 1m; find conversations/LAST/story held_alert"},
	"unassign_on_close":  {"true", "", "message 1; close"},
	"wrap_up_seconds":    {"60", "away b", "message 1; close; message 2"},
	"time_zone":          {`"Asia/Tokyo"`, stepsDailyQuota, "message 1 2 3; wait 7h"},
	"escalations": {`[{"when":"waiting","after_seconds":10,"do":"agent","agent":"c"},{"when":"no_reply","after_seconds":10,"do":"next"}]`,
		stepsAllAway, `message 1; wait 15s; available b; PUT conversations/LAST/assignee {"agent":"a"}; wait 15s`},

	"rotation.strategy": {`"weighted"`, "team members " + weightedMembers, "message 1 2 3 4"},
	"rotation.order": {`"least_recently_assigned"`, "PUT teams/t/members/c; available c",
		"away a; message 1; available a; message 2 3"},
	"rotation.assign_to":              {`"anyone"`, stepsAllAway, "message 1"},
	"rotation.per":                    {`"inbox"`, "", stepsOtherInbox + "message 1"},
	"rotation.fallback":               {`{"to":"agent","agent":"c"}`, stepsAllAway, "message 1; wait 2m"},
	"rotation.on_return":              {`"next"`, "PUT teams/t/members/c; available c", "away a; message 1; available a; message 2"},
	"rotation.exclude_tags":           {`["vip"]`, "", `POST conversations {"inbox":"i","from":{"address":"1"},"tags":["vip"]}`},
	"rotation.respect_capacity":       {"false", `PATCH agents/a {"limits":{"open":1}}`, "message 1 2 3"},
	"rotation.drain_burst":            {"1", stepsAllAway, "message 1 2 3; available a"},
	"rotation.drain_interval_seconds": {"5", stepsAllAway, "message 1 2 3 4 5; available a; wait 10s"},
	"rotation.alert_after_seconds":    {"5", stepsAllAway, `message 1; wait 10s; find teams/t/rotation "alerted":true`},
	"rotation.offer_seconds":          {"10", "", "message 1"},
	"rotation.offer_pause_seconds":    {"2", stepsOffers, "message 1; wait 25s"},
	"rotation.pause_after_missed":     {"1", stepsOffers, "message 1; wait 15s; message 2"},
	"rotation.least_open_by":          {`"inbox"`, `team rotation.strategy "least_open"`, stepsOtherInbox + "message 1; close; message 2"},
	"rotation.period":                 {`"day"`, stepsEvenTotals, "away b; message 1 2; available b; wait 24h; message 3 4"},
	"rotation.count_manual": {"false", stepsEvenTotals + `PATCH inboxes/j {"assignment":{"mode":"manual"}}`,
		stepsOtherInbox + `PUT conversations/LAST/assignee {"agent":"a"}; message 1`},
	"rotation.count_owned":  {"false", stepsEvenTotals + stepsOwnedByA, "message p@acme.example 1"},
	"rotation.max_catch_up": {"1", stepsEvenTotals, "away b; message 1 2 3 4; available b; message 5 6 7 8"},

	"rate.limit":          {"2", stepsHourlyRate, "message 1 2 3"},
	"rate.window_seconds": {"10", stepsHourlyRate, "message 1 2 3; wait 1m"},
	"rate.period":         {`"month"`, stepsDailyQuota, "message 1 2 3; wait 24h"},
	"rate.agents":         {`{"a":2}`, stepsHourlyRate, "message 1 2 3"},
}

var inboxEffectCases = map[string]effectCase{
	"name":            {`"Renamed"`, stepsManualInbox, "message 1; find conversations/LAST/story Renamed"},
	"channel.kind":    {`"sms"`, "", `message 1; find conversations/count?source=sms "count":1`},
	"channel.address": {`"help"`, `inbox channel.kind "chat"`, `find inboxes?address=help "id":"i"`},
	"phone_region":    {`"DE"`, "", "message +493012345678 030-12345678"},
	"previews":        {"true", "", "message 1; find conversations/LAST Hello"},
	"reply_url":       {`"https://crm.example/{address}"`, "", "message 1; find conversations/LAST crm.example/1"},
	"access":          {`[{"agent":"b"}]`, "", "message 1"},
	"members":         {`[{"agent":"a"},{"agent":"b"}]`, `inbox members [{"agent":"b"}]`, "message 1 2"},
	"excluded":        {`[{"agent":"a"}]`, "", `message 1; PUT conversations/LAST/team {"team":"t"}`},

	"assignment.mode":  {`"rotation"`, stepsManualInbox, "message 1"},
	"assignment.team":  {`"u"`, `PUT teams/u {"name":"U","members":[{"agent":"b"}]}`, "message 1"},
	"assignment.agent": {`"b"`, `inbox assignment {"mode":"default_assignee","agent":"a"}`, "message 1"},
	"assignment.form_owners": {`"ignore"`, `inbox assignment.forms "assign"`,
		`POST inboxes/i/forms {"id":"f","form":"f","from":{"address":"1"}}; find contacts "owner":"a"`},
	"assignment.unclaimed_waits":  {`"ignore"`, stepsManualInbox, "message 1; wait 1h; find reports/problems long_wait"},
	"assignment.unanswered_waits": {`"ignore"`, "", "message 1; away a; wait 1h; find reports/problems long_wait"},
	"assignment.excluded_waits":   {`"ignore"`, "", stepsExcludedTag + "wait 1h; find reports/problems long_wait"},
	"assignment.allow_unassigned_forms": {"true", `inbox assignment.forms "rules"`,
		`POST inboxes/i/forms {"id":"f","form":"f","from":{"address":"1"}}; find reports/problems leads_closed_unassigned`},
	"assignment.forms": {`"assign"`, `inbox assignment.forms "rules"`,
		`POST inboxes/i/forms {"id":"f","form":"f","from":{"address":"1"}}; find contacts "owner":"a"`},
	"assignment.assign_unknown":      {"false", "", "message 1"},
	"assignment.known_without_owner": {`"team_inbox"`, `PUT contacts/p {"name":"P","addresses":["1"]}`, "message 1"},
	"assignment.hours":               {`"closed"`, `inbox assignment.outside_hours "wait"`, "message 1"},
	"assignment.outside_hours":       {`"wait"`, stepsClosedInbox + stepsOwnedByA, "message 1 p@acme.example"},
	"assignment.same_company.by":     {`"domain"`, stepsOwnedByA, "message 1 q@acme.example"},
	"assignment.same_company.except": {`["acme.example"]`, stepsOwnedByA + `inbox assignment.same_company.by "domain"`,
		"message 1 q@acme.example"},
	"assignment.when_owner_absent": {`"keep"`, stepsOwnedByA, "away a; message p@acme.example"},
	"assignment.last_assignee":     {"true", "inbox assignment.reopen_within_seconds 0", "message 1; close; message 1"},
	"assignment.set_owner":         {`"first_assignee"`, "", `message 1; find contacts "owner":"a"`},
	"assignment.reassign":          {`"supervisors"`, "", `message 1; as b PUT conversations/LAST/assignee {"agent":"b"}`},
	"assignment.bot":               {`"bot"`, `PUT agents/bot {"name":"Bot","kind":"bot"}`, "message 1"},
	"assignment.hand_off_unanswered": {"false", `PUT agents/bot {"name":"Bot","kind":"bot"}; inbox assignment.bot "bot"`,
		`message 1; as bot POST conversations/LAST/messages {"id":"answer","direction":"outbound"}; message 2; wait 10m`},
	"assignment.answering_takes":       {"false", stepsManualInbox, "message 1;" + stepsReplyByB},
	"assignment.reply_goes_to":         {`"inbox"`, "", stepsReplyByB + "message 1"},
	"assignment.reopen_within_seconds": {"10", "", "message 1; close; wait 1m; message 1"},
	"assignment.close_inactive_days":   {"1", "", "message 1;" + stepsReplyByB + "wait 50h"},
}

// listEffectCases returns the cases of a team or an inbox, including those of the settings that both have.
func listEffectCases(kind string) map[string]effectCase {
	target := kind + " service_level.within_seconds 60;"
	cases := map[string]effectCase{
		"capacity.open":                     {"1", "", "message 1 2 3"},
		"capacity.agents":                   {`{"a":1}`, "", "message 1 2 3"},
		"service_level.within_seconds":      {"60", "", "message 1"},
		"service_level.next_within_seconds": {"30", target, "message 1;" + stepsReplyByB + "message 1"},
		"service_level.percent":             {"37", target, "message 1;" + stepsReplyByB + `find reports/waiting?from=1d percent":37`},
		"service_level.hours":               {`"inbox"`, target + stepsClosedInbox, "message 1"},
		"service_level.by_priority": {`[{"priority":5,"within_seconds":10}]`, target,
			`message 1; PUT conversations/LAST/priority {"priority":5}`},
	}
	if kind == "team" {
		maps.Copy(cases, teamEffectCases)
	} else {
		maps.Copy(cases, inboxEffectCases)
	}
	return cases
}

// unmetConditions has, for each condition, the steps or the value of the setting that break it, and the command
// that the warning must then name.
var unmetConditions = map[string]struct{ steps, value, command string }{
	"weighted_strategy":     {steps: "team rotation.strategy null", command: "rondo team set t --strategy weighted"},
	"least_open_strategy":   {steps: "team rotation.strategy null", command: "rondo team set t --strategy least_open"},
	"fewest_given_strategy": {steps: "team rotation.strategy null", command: "rondo team set t --strategy fewest_given"},
	"member_weights":        {steps: `PUT teams/t/members/a {"weight":1}`, command: "rondo team members add t AGENT --weight 2"},
	"auto_assign":           {steps: "team auto_assign false", command: "rondo team set t --auto-assign"},
	"presence":              {steps: `team rotation.assign_to "anyone"`, command: "rondo team set t --assign-to available"},
	"one_rotation":          {steps: `team rotation.per "inbox"`, command: "rondo team set t --per team"},
	"fallback_step":         {value: `{"to":"wait","after_seconds":60}`, command: "rondo team set t --fallback team_inbox@60"},
	"drain_burst":           {steps: "team rotation.drain_burst 0", command: "rondo team set t --drain-burst 3"},
	"offers":                {steps: "team rotation.offer_seconds 0", command: "rondo team set t --offer-seconds 30"},
	"respect_capacity":      {steps: "team rotation.respect_capacity false", command: "rondo team set t --respect-capacity"},
	"team_membership":       {steps: "DELETE teams/t/members/a", command: "rondo team members add t a"},
	"office_hours":          {steps: "inbox assignment.hours null", command: "--hours SCHEDULE"},
	"outside_hours":         {steps: "inbox assignment.outside_hours null", command: "rondo inbox set i --outside-hours wait"},
	"rotation_mode":         {steps: `inbox assignment {"mode":"default_assignee","agent":"b"}`, command: "set i --mode rotation"},
	"automatic_mode":        {steps: stepsManualInbox, command: "rondo inbox set i --mode rotation"},
	"default_assignee_mode": {steps: stepsManualInbox, command: "rondo inbox set i --mode default_assignee --agent b"},
	"team":                  {steps: `inbox assignment {"mode":"manual","team":null}`, command: "rondo inbox set i --team TEAM"},
	"company_by_domain":     {steps: `inbox assignment.same_company.by "field"`, command: "rondo inbox set i --same-company both"},
	"inbox_access":          {steps: `inbox access [{"agent":"b"}]`, command: "rondo inbox access add i a"},
	"form_routing":          {steps: `inbox channel.kind "form"`, value: `"rules"`, command: "rondo inbox set i --forms assign"},
	"new_member_access": {value: `[{"agent":"a"},{"agent":"b"},{"agent":"c"}]`, command: "rondo inbox access add",
		steps: stepsAllAway + `available c; DELETE inboxes/j; inbox access [{"agent":"a"},{"agent":"b"}]`},
	"no_rule_override": {command: "rondo rule pause", steps: `PUT rules/r {"name":"R","on":{"on":"conversation_opened"},
		"steps":[{"assign":{"team":"t","strategy":"round_robin","assign_to":"not_away","ignore_limits":true}}]}; POST rules/r/publish`},
	"no_assigning_rule": {command: "rondo rule pause", steps: `available c;
		PUT rules/r {"name":"R","on":{"on":"conversation_opened"},"steps":[{"assign":{"agent":"c"}}]}; POST rules/r/publish`},
	"no_form_rule": {command: "rondo rule pause", steps: stepsManualInbox + `inbox assignment.forms "assign";
		PUT rules/r {"name":"R","on":{"on":"form_submitted","inbox":"i"},"steps":[{"assign":{"team":"t","keep_open":true}}]};
		POST rules/r/publish`},
}
