//go:build openapi

package openapi

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/input/hours"
	"github.com/rondohq/rondo/fsm/query/effect"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/query/usage"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/httpapi/connectors/ingest"
	"github.com/rondohq/rondo/httpapi/internal/integrations"
	"github.com/rondohq/rondo/httpapi/internal/operator"
	"github.com/rondohq/rondo/httpapi/internal/render"
	"github.com/rondohq/rondo/httpapi/internal/reports"
	"github.com/rondohq/rondo/httpapi/internal/rest"
	"github.com/rondohq/rondo/httpapi/internal/rules"
	"github.com/rondohq/rondo/httpapi/internal/teams"
	"github.com/rondohq/rondo/rotation"
)

var dependentSettings, settingConditions = effect.ListNames()

// fieldEnums lists the enum values of response fields.
var fieldEnums = map[string][]string{
	"batch.ImportRow.outcome": {"created", "changed", "unchanged", "skipped", "rejected"},

	"reports.listedProblem.code":       reports.ProblemCodes(),
	"reports.listedProblem.severity":   reports.ProblemSeverities,
	"reports.problemSubject.kind":      reports.ProblemSubjectKinds,
	"reports.problemFix.action":        reports.FixActions(),
	"reports.affectedCustomers.reason": store.WaitReasonNames,

	"access.lastSignOnView.rejection":  store.SignOnRejections,
	"reports.listedProblem.rejections": store.SignOnRejections,

	"reports.problemCause.kind":     reports.ProblemCauseKinds,
	"teams.earlyStartRemedy.action": {"inbox_hours", "schedule", "team_order"},

	"render.inboxAssignmentView.unclaimed_waits":  store.WaitPolicyNames[1:],
	"render.inboxAssignmentView.excluded_waits":   store.WaitPolicyNames[1:],
	"render.inboxAssignmentView.unanswered_waits": store.WaitPolicyNames[1:],
	"rules.ruleBodyView.office_hours":             store.RuleOfficeHoursNames,

	"store.Condition.read_as":                  store.ReadingNames,
	"render.ComparedValueView.unreadable_as":   store.ReadingNames,
	"rules.ruleReadingView.name":               store.ReadingNames,
	"rules.ruleDestinationView.kind":           fsm.RuleDestinationKinds,
	"rules.ruleDoubtView.reason":               fsm.ForecastDoubts,
	"rules.testedConversationView.cannot_tell": fsm.ForecastDoubts,

	"operator.disruptionView.kind": {
		"cluster_rejects_work", "cluster_unhealthy", "cluster_near_limit", "outgoing_paused", "connector_failing", "connector_rejecting",
		"connector_failed_items", "webhook_disabled", "webhook_failing", "webhook_undelivered",
		"team_calendar_failing", "agent_calendar_failing",
	},
	"integrations.previewedTitleView.verdict": hours.Verdicts,

	"audit.Entry.outcome":                            audit.Outcomes,
	"simulate.Comparison.verdict":                    {simulate.VerdictNone, simulate.VerdictBetter, simulate.VerdictWorse, simulate.VerdictSame, simulate.VerdictMixed, simulate.VerdictDepends},
	"simulate.Scope.start":                           {simulate.StartHistory, simulate.StartBackup, simulate.StartLog},
	"rest.NodeLoss.if_lost":                          clusterhealth.LossEffects,
	"rest.NodeLoss.if_removed":                       clusterhealth.RemovalEffects,
	"rest.NodePace.pace":                             {"keeps_up", "catches_up", "stuck"},
	"rest.NodeStatus.role":                           {"voter", "nonvoter"},
	"teams.ineffectiveSettingView.kind":              {"team", "inbox"},
	"teams.ineffectiveSettingView.setting":           dependentSettings,
	"teams.ineffectiveSettingView.needs":             settingConditions,
	"operator.limitWarningView.limit":                usage.Limits,
	"operator.operatorActionView.do":                 clusterhealth.ActionKinds,
	"operator.healthView.state":                      clusterhealth.States,
	"render.teamRules.when_away":                     enumValues(store.AwayPolicy.String),
	"render.AgentView.kind":                          enumValues(store.AgentKind.String),
	"render.AgentView.sign_in":                       render.SignInStates,
	"render.inboxAssignmentView.known_without_owner": enumValues(store.UnownedContactPolicy.String),
	"render.sameCompanyView.by":                      {store.ByDomain, store.ByField, "both"},
	"contacts.contactAccountView.by":                 {store.ByDomain, store.ByField},
	"render.inboxAssignmentView.mode":                enumValues(store.AssignmentMode.String),
	"render.inboxAssignmentView.reassign":            enumValues(store.ReassignPolicy.String),
	"render.inboxAssignmentView.form_owners":         enumValues(store.FormOwnerPolicy.String),
	"render.inboxAssignmentView.forms":               enumValues(store.FormRouting.String),
	"render.inboxAssignmentView.when_owner_absent":   enumValues(store.OwnerAbsentPolicy.String),
	"render.assignmentView.reason":                   enumValues(store.AssignmentCause.String),
	"render.assignmentView.state":                    enumValues(store.AssignmentState.String),
	"render.conversationActivity.kind":               {render.KindConversation, render.KindLead},
	"render.ConversationView.direction":              enumValues(store.Direction.String),
	"render.ConversationView.status":                 enumValues(store.ConversationStatus.String),
	"render.creditView.reason":                       {render.CreditRefund, render.CreditReturned, render.CreditGranted},
	"render.rateView.period":                         {"day", "week", "month"},
	"render.rotationConfig.period":                   {"day", "week", "month"},
	"reports.gainedTurns.cause":                      report.GainNames(),
	"reports.workCause.cause":                        report.WorkCauseNames(),
	"reports.agentWork.strategy":                     store.StrategyNames,
	"reports.withoutTurn.kind":                       enumValues(store.DecisionKind.String),
	"reports.turnEntry.kind":                         enumValues(store.DecisionKind.String),
	"reports.turnEntry.reason":                       enumValues(rotation.Verdict.String)[1:],
	"reports.OwnTurnsReport.list":                    report.EntryLists,
	"reports.agentAction.action":                     report.ActionNames(),
	"reports.turnAdjustment.kind":                    report.AdjustmentKinds,
	"render.DecisionView.event":                      enumValues(store.EventType.String),
	"render.DecisionView.kind":                       enumValues(store.DecisionKind.String),
	"render.DecisionView.reason":                     enumValues(store.AssignmentCause.String),
	"render.DecisionView.trigger":                    enumValues(store.EventType.String),
	"render.DecisionView.notes":                      enumValues(store.DecisionNote.String),
	"render.doneEscalationView.do":                   enumValues(store.EscalationAction.String),
	"render.doneEscalationView.outcome":              enumValues(store.EscalationOutcome.String),
	"render.doneEscalationView.when":                 enumValues(store.EscalationTrigger.String),
	"render.escalationView.do":                       enumValues(store.EscalationAction.String),
	"render.escalationView.when":                     enumValues(store.EscalationTrigger.String),
	"teams.referenceView.kind":                       teams.ReferenceKinds,
	"render.routingView.status":                      enumValues(store.ConversationStatus.String),
	"render.routingView.state":                       enumValues(store.AssignmentState.String),
	"render.inboxRouting.mode":                       enumValues(store.AssignmentMode.String),
	"render.eventEscalation.outcome":                 enumValues(store.EscalationOutcome.String),
	"render.EventResources.status":                   enumValues(rotation.Status.String),
	"render.EventView.type":                          store.SelectableTypeNames(),
	"render.eventAssignment.event":                   store.EventNames(),
	"integrations.webhookView.content_type":          {store.CloudEventsJSON, store.PlainJSON},
	"render.fallbackView.to":                         enumValues(store.FallbackAction.String),
	"rules.findingView.severity":                     {"error", "warning"},
	"render.replyLinkView.via":                       render.ReplyLinkKinds,
	"integrations.ConnectorTestView.read_in":         ingest.ReadingPlaces,
	"reports.HourWaiting.day":                        {"mon", "tue", "wed", "thu", "fri", "sat", "sun"},
	"render.inboxAssignmentView.outside_hours":       enumValues(store.OutsideHoursPolicy.String),
	"rules.LintView.of":                              {rules.LintTargetDraft, rules.LintTargetLive},
	"reports.lostTurns.reason":                       enumValues(rotation.Verdict.String)[1:],
	"conversations.timelineEntryView.event":          store.EventNames(),
	"render.nextEscalationView.do":                   enumValues(store.EscalationAction.String),
	"render.nextEscalationView.when":                 enumValues(store.EscalationTrigger.String),
	"render.NotifiedAgentView.kind":                  store.NoticeKindNames(),
	"teams.notifiedEscalationView.reason":            store.EscalationReasons,
	"teams.NotificationView.kind":                    store.NoticeKindNames(),
	"render.OfferView.state":                         fsm.OfferEndNames(),
	"operator.operationView.outcome":                 {rest.OutcomeCommitted, rest.OutcomeRejected, operator.OutcomePending},
	"teams.skipDecisionView.reason":                  enumValues(rotation.Verdict.String)[1:],
	"render.skippedAgentView.reason":                 enumValues(rotation.Verdict.String)[1:],
	"render.presencePlanView.status":                 enumValues(rotation.Status.String),
	"events.PositionLine.type":                       {"stream.position", "stream.comment"},
	"render.PresenceSpan.status":                     enumValues(rotation.Status.String),
	"batch.plannedChange.method":                     {"PUT", "PATCH", "POST", "DELETE"},
	"render.PresenceView.status":                     enumValues(rotation.Status.String),
	"render.profileView.role":                        enumValues(store.Role.String),
	"events.ResetView.reason":                        {"too_old", "unknown"},
	"rest.RetryInfo.outcome":                         {rest.OutcomeCommitted, rest.OutcomeRejected, rest.OutcomeUnknown},
	"teams.ringPositionView.reason":                  enumValues(rotation.Verdict.String)[1:],
	"render.rotationConfig.assign_to":                enumValues(rotation.Policy.String),
	"render.rotationConfig.least_open_by":            enumValues(store.LeastOpenScope.String),
	"render.rotationConfig.on_return":                enumValues(store.ReturnPolicy.String),
	"render.rotationConfig.order":                    enumValues(store.RingOrder.String),
	"render.rotationConfig.per":                      enumValues(store.RingScope.String),
	"render.rotationConfig.strategy":                 enumValues(store.Strategy.String),
	"render.InboxTurns.reason":                       enumValues(store.AssignmentCause.String),
	"render.RotationView.order":                      enumValues(store.RingOrder.String),
	"render.RotationView.per":                        enumValues(store.RingScope.String),
	"render.RotationView.strategy":                   enumValues(store.Strategy.String),
	"rules.ruleFieldView.type":                       {string(store.FieldText), string(store.FieldSet), string(store.FieldNumber), string(store.FieldBool)},
	"rules.ruleTestView.state":                       enumValues(store.RuleState.String),
	"rules.ruleView.state":                           fsm.RuleStateNames(),
	"rules.runEndView.outcome":                       {fsm.OutcomeEnded},
	"rules.runView.because":                          store.EventNames(),
	"rules.runView.waits_for":                        enumValues(store.RunWaitKind.String),
	"render.MemberView.reason":                       enumValues(rotation.Verdict.String)[1:],
	"integrations.failedItemView.kind":               store.ItemKinds(),
	"integrations.setAsideItemView.reason":           store.SetAsideReasons(),
	"integrations.setAsideCountView.reason":          store.SetAsideReasons(),
	"integrations.TicketReadingView.writing":         {"untested", "passed", "failed"},
	"integrations.pollingView.state":                 {"starting", "ok", "failing", "paused"},
	"integrations.connectorView.kind":                fsm.ConnectorKinds(),
	"integrations.connectorView.address_from":        integrations.AddressSources,
	"integrations.ProviderEventView.kind":            providerEventKinds,
	"operator.subjectView.noun":                      slices.Sorted(maps.Keys(rest.ResourcePlurals)),
	"operator.webhookTroubleView.trouble":            {"gone", "failing", "late", "missed", "given_up"},
	"teams.reassignedView.event":                     enumValues(store.EventType.String),
	"reports.teamOverview.trouble":                   report.ProblemNames,
}

// neverNull lists the response fields that are never null, although their Go type allows it.
var neverNull = map[string]bool{
	"integrations.setAsideItemView.at":    true,
	"integrations.senderDecisionView.at":  true,
	"render.assignmentView.since":         true,
	"operator.clusterView.now":            true,
	"render.ConversationView.opened_at":   true,
	"render.creditView.agent":             true,
	"render.creditView.expires_at":        true,
	"render.DecisionView.at":              true,
	"render.deadlineView.deadline":        true,
	"render.doneEscalationView.at":        true,
	"render.EventView.time":               true,
	"contacts.followerView.agent":         true,
	"contacts.followerView.since":         true,
	"render.listedAgentView.agent":        true,
	"conversations.timelineEntryView.at":  true,
	"render.nextEscalationView.at":        true,
	"render.NotifiedAgentView.agent":      true,
	"teams.NotificationView.at":           true,
	"reports.overviewReport.now":          true,
	"reports.overviewReport.today":        true,
	"teams.skipDecisionView.at":           true,
	"teams.skipDecisionView.conversation": true,
	"render.presencePlanView.from":        true,
	"render.CalendarAbsenceView.from":     true,
	"render.CalendarAbsenceView.until":    true,
	"render.PresenceSpan.from":            true,
	"render.PresenceView.since":           true,
	"conversations.PreviewView.at":        true,
	"render.NextTurns.next":               true,
	"render.InboxTurns.next":              true,
	"render.MemberView.agent":             true,
	"teams.summaryView.now":               true,
	"teams.summaryView.since":             true,
	"reports.turnEntry.at":                true,
	"reports.turnAdjustment.at":           true,
	"teams.reassignedView.at":             true,
	"teams.reassignedView.conversation":   true,
	"render.TeamView.seats":               true,
	"reports.waitingNowView.since":        true,
	"teams.newMessagesView.at":            true,
	"teams.newMessagesView.contact":       true,
}

// releasedAsNotNull lists the fields that can be null, although a released document says otherwise. The TypeScript
// client keeps their released types, so that programs still compile.
var releasedAsNotNull = map[string]bool{
	"render.skippedAgentView.agent":   true,
	"batch.presetChangesView.changes": true,
}

// componentNames lists the schema names that do not follow from the Go type name.
var componentNames = map[string]string{
	"audit.Entry":              "AuditEntry",
	"fsm.CapacitySettings":     "CapacityInput",
	"store.Channel":            "InboxChannelInput",
	"fsm.ChannelPreferences":   "ChannelPreferencesInput",
	"fsm.EscalationSettings":   "EscalationInput",
	"store.FallbackSettings":   "FallbackSettingsInput",
	"fsm.InboxAssignment":      "InboxAssignmentInput",
	"fsm.LimitSettings":        "LimitsInput",
	"fsm.ListedAgent":          "ListedAgentInput",
	"fsm.NoticePreferences":    "NoticePreferencesInput",
	"fsm.RateSettings":         "RateInput",
	"fsm.ReplyDesk":            "ReplyDeskInput",
	"fsm.RosterEntry":          "ParticipantInput",
	"store.RotationSettings":   "RotationSettingsInput",
	"fsm.ServiceLevelSettings": "ServiceLevelInput",
	"fsm.Shift":                "ShiftInput",
	"fsm.TeamMember":           "TeamMemberInput",
	"simulate.Comparison":      "SimulationResult",
	"simulate.Fidelity":        "SimulationFidelity",
	"simulate.Columns":         "SimulationColumns",
	"simulate.Figures":         "SimulationFigures",
	"simulate.Waits":           "SimulationWaits",
	"simulate.AgentShare":      "SimulationAgentShare",
	"simulate.Differences":     "SimulationDifferences",
	"simulate.Difference":      "SimulationDifference",
	"simulate.Fate":            "SimulationFate",
	"simulate.Assumption":      "SimulationAssumption",
	"simulate.Staffing":        "StaffingResult",
	"simulate.Goal":            "StaffingGoal",
	"simulate.Workload":        "StaffingWorkload",
	"simulate.Confirmation":    "StaffingConfirmation",
	"simulate.Trial":           "StaffingTrial",
	"simulate.StaffingHour":    "StaffingHour",

	"rest.AnonymousClientView":             "Stranger",
	"access.accessEnabledView":             "Started",
	"render.sameCompanyView":               "Colleagues",
	"integrations.comparedTurnsView":       "Turns",
	"integrations.connectorRejectionsView": "ConnectorRefusals",
	"contacts.duplicateView":               "Double",
	"integrations.matchedAgentView":        "Match",
	"render.NotifiedAgentView":             "Notice",
	"batch.importRequest":                  "ImportRequest",
	"batch.presetChangesView":              "FilledPreset",
	"reports.durationStats":                "TookFigure",
	"reports.serviceLevelStats":            "LevelFigure",
	"render.rateUsage":                     "RateUse",
	"render.requirementView":               "Requires",
	"rules.ruleRunCountView":               "RuleRan",
	"rules.unsavedLintView":                "WrittenLint",
	"rules.UnsavedRuleTestView":            "RuleTried",
	"rules.testedConversationView":         "TriedConversation",
	"teams.assignedSummary":                "YoursSummary",
	"teams.reassignedSummary":              "TakenSummary",
	"teams.newMessagesSummary":             "WroteSummary",
	"render.SecretValidityView":            "TokenTimes",
	"conversations.savedViewView":          "View",
	"conversations.viewCountsView":         "Badges",
	"conversations.viewCountView":          "Badge",
	"operator.joinBody":                    "httpapi.joinBody",
	"access.passwordBody":                  "httpapi.passwordBody",
	"access.logoutBody":                    "LogoutRequest",
	"access.passwordChangeBody":            "httpapi.passwordChangeBody",
	"operator.secretsKeyBody":              "httpapi.secretsKeyBody",
	"access.SignInBody":                    "httpapi.signInBody",
	"reports.simulationRequest":            "httpapi.simulationRequest",
	"reports.staffingRequest":              "httpapi.staffingRequest",
	"rest.NodeStatus":                      "Node",
	"batch.batchRequest":                   "httpapi.batchCall",
	"rest.NodeCheck":                       "FailingCheck",
	"rest.SnapshotNote":                    "NodeSnapshot",
	"operator.operatorActionView":          "OperatorDeed",
	"operator.healthView":                  "ClusterHealth",
	"operator.addNodeBody":                 "AddNode",
	"render.assignmentView":                "ConversationAssignment",
	"render.channelView":                   "InboxChannel",
	"render.replyTargetView":               "ReplyDesk",
	"rest.EmptyBody":                       "Nothing",
	"teams.ExceptionView":                  "ScheduleExceptionView",
	"render.fallbackView":                  "FallbackSettings",
	"strictjson.FieldError":                "Fault",
	"teams.heartbeatsBody":                 "HeartbeatsInput",
	"teams.holidaysBody":                   "HolidaysInput",
	"teams.hoursView":                      "ScheduleHours",
	"render.messageView":                   "EventMessage",
	"render.unmatchedRuleView":             "RuleMissed",
	"conversations.junkEntryView":          "StoryJunk",
	"conversations.timelineEntryView":      "StoryMoment",
	"teams.notificationPreferences":        "NoticePreferences",
	"teams.skipDecisionView":               "PassedOverDecision",
	"teams.skipSummaryView":                "PassedOverSummary",
	"render.skippedAgentView":              "PassedOver",
	"events.PositionLine":                  "StreamNote",
	"conversations.PreviewBody":            "PreviewConversation",
	"rest.ProblemBody":                     "Problem",
	"teams.ringPositionView":               "RingPlace",
	"render.rotationConfig":                "RotationSettings",
	"rules.ruleMatchView":                  "RuleAnswer",
	"conversations.ruleRunView":            "RulePreview",
	"rules.ruleTestBody":                   "RuleTrial",
	"batch.changeSet":                      "MakeChanges",
	"batch.ChangeRequest":                  "ChangeCall",
	"batch.changeResultView":               "MadeChange",
	"batch.changeSetResultView":            "MadeChanges",
	"rules.ruleTestView":                   "RuleTrialResult",
	"integrations.ConnectorTestBody":       "ConnectorTrial",
	"integrations.ConnectorTestView":       "ConnectorTrialResult",
	"integrations.ConnectorProblemView":    "ConnectorMissing",
	"integrations.ProviderEventView":       "ToldByProvider",
	"conversations.TimelineView":           "Story",
	"operator.subjectView":                 "OperationSubject",
	"contacts.FormSubmissionView":          "SubmittedForm",
	"teams.summaryView":                    "InboxSummary",
	"teams.reassignedView":                 "TakenConversation",
	"operator.transferBody":                "TransferLeadership",
	"operator.transferView":                "LeadershipTransfer",
	"teams.unreadView":                     "UnreadCount",
	"render.queueView":                     "Waiting",
	"integrations.webhookProgressView":     "WebhookCourse",
	"integrations.WebhookTestBody":         "TestWebhook",
	"contacts.SetOwner":                    "SetOwner",
	"teams.newMessagesView":                "AnsweredConversation",
}

func (g *generator) viewName(t reflect.Type) string {
	if name, ok := componentNames[t.String()]; ok {
		return name
	}
	name := strings.TrimSuffix(t.Name(), "View")
	return strings.ToUpper(name[:1]) + name[1:]
}

// inputName returns the schema name of a request type, by default the command's type name.
func (g *generator) inputName(typ string) string {
	if name, ok := componentNames[typ]; ok {
		return name
	}
	return strings.TrimPrefix(strings.TrimPrefix(typ, "fsm."), "store.")
}

// describeField sets a field's description from the comment on the Go field. A missing comment
// fails generation. Outside fsm and store, an obvious name or a described schema is enough.
func (g *generator) describeField(schema *yaml.Node, typ, name string) {
	if lookupKey(schema, "$ref") != nil {
		return // OpenAPI 3.0 ignores the siblings of a $ref
	}
	_, fields := g.comments.of(typ)
	text := cmp.Or(fieldDescriptionOverrides[typ+"."+name], fields[name].text)
	explained := !strings.HasPrefix(typ, "fsm.") && !strings.HasPrefix(typ, "store.") && (selfExplanatoryFields[name] || lookupKey(schema, "allOf") != nil)
	if text == "" && !explained {
		g.errorf("%s: the field %q of %s has no description; add a comment to it", fields[name].file, name, typ)
	}
	setKey(schema, "description", text)
}

// selfExplanatoryFields lists the response fields that need no description.
var selfExplanatoryFields = map[string]bool{"id": true, "name": true, "items": true, "title": true, "detail": true, "code": true, "status": true, "version": true,
	"direction": true, "opened_at": true, "closed_at": true, "agent": true, "team": true, "inbox": true, "conversation": true, "addresses": true}

// definedTypeBases maps a type declared as "type A B" to B, which has the field comments.
var definedTypeBases = map[string]string{"conversations.PreviewBody": "fsm.OpenConversation", "contacts.SetOwner": "fsm.PutContactOwner"}

// fieldDescriptionOverrides describes the fields of a defined type that differ in meaning from
// those of its base.
var fieldDescriptionOverrides = map[string]string{"conversations.PreviewBody.id": "Ignored. A preview opens nothing, so the id may already be in use."}

var providerEventKinds = []string{
	"message", "answer", "assignment", "status", "availability", "unknown", "submission", "address", "ignored",
}
