//go:build openapi

package httpapi

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/rondohq/rondo/fsm"
	"github.com/rondohq/rondo/fsm/query/report"
	"github.com/rondohq/rondo/fsm/query/usage"
	"github.com/rondohq/rondo/fsm/simulate"
	"github.com/rondohq/rondo/fsm/store"
	"github.com/rondohq/rondo/httpapi/auth/audit"
	"github.com/rondohq/rondo/httpapi/clusterhealth"
	"github.com/rondohq/rondo/rotation"
)

// fieldEnums lists the enum values of response fields.
var fieldEnums = map[string][]string{
	"audit.Entry.outcome":                             audit.Outcomes,
	"simulate.Comparison.verdict":                     {simulate.VerdictNone, simulate.VerdictBetter, simulate.VerdictWorse, simulate.VerdictSame, simulate.VerdictMixed, simulate.VerdictDepends},
	"simulate.Scope.start":                            {simulate.StartHistory, simulate.StartBackup, simulate.StartLog},
	"httpapi.NodeLoss.if_lost":                        clusterhealth.Losses,
	"httpapi.NodeLoss.if_removed":                     clusterhealth.Removals,
	"httpapi.NodePace.pace":                           {"keeps_up", "catches_up", "stuck"},
	"httpapi.NodeStatus.role":                         {"voter", "nonvoter"},
	"httpapi.limitWarningView.limit":                  usage.Limits,
	"httpapi.operatorActionView.do":                   clusterhealth.Deeds,
	"httpapi.healthView.state":                        clusterhealth.States,
	"httpapi.teamRules.when_away":                     enumValues(store.WhenAway.String),
	"httpapi.agentView.kind":                          enumValues(store.AgentKind.String),
	"httpapi.inboxAssignmentView.known_without_owner": enumValues(store.KnownWithoutOwner.String),
	"httpapi.sameCompanyView.by":                      {store.ByDomain, store.ByField, "both"},
	"httpapi.contactAccountView.by":                   {store.ByDomain, store.ByField},
	"httpapi.inboxAssignmentView.mode":                enumValues(store.Mode.String),
	"httpapi.inboxAssignmentView.reassign":            enumValues(store.Reassign.String),
	"httpapi.inboxAssignmentView.when_owner_absent":   enumValues(store.WhenOwnerAbsent.String),
	"httpapi.assignmentView.reason":                   enumValues(store.Cause.String),
	"httpapi.assignmentView.state":                    enumValues(store.AssignmentState.String),
	"httpapi.conversationActivity.kind":               {kindConversation, kindLead},
	"httpapi.conversationView.direction":              enumValues(store.Direction.String),
	"httpapi.conversationView.status":                 enumValues(store.ConversationStatus.String),
	"httpapi.creditView.reason":                       {creditRefund, creditReturned, creditGranted},
	"httpapi.rateView.period":                         {"day", "week", "month"},
	"httpapi.rotationConfig.period":                   {"day", "week", "month"},
	"httpapi.gainedTurns.cause":                       report.GainNames(),
	"httpapi.agentAction.action":                      report.ActionNames(),
	"httpapi.turnAdjustment.kind":                     report.AdjustmentKinds,
	"httpapi.decisionView.event":                      enumValues(store.Event.String),
	"httpapi.decisionView.kind":                       enumValues(store.DecisionKind.String),
	"httpapi.decisionView.reason":                     enumValues(store.Cause.String),
	"httpapi.decisionView.trigger":                    enumValues(store.Event.String),
	"httpapi.decisionView.notes":                      enumValues(store.Note.String),
	"httpapi.doneEscalationView.do":                   enumValues(store.EscalationDo.String),
	"httpapi.doneEscalationView.outcome":              enumValues(store.EscalationOutcome.String),
	"httpapi.doneEscalationView.when":                 enumValues(store.EscalationWhen.String),
	"httpapi.escalationView.do":                       enumValues(store.EscalationDo.String),
	"httpapi.escalationView.when":                     enumValues(store.EscalationWhen.String),
	"httpapi.referenceView.kind":                      referenceKinds,
	"httpapi.routingView.status":                      enumValues(store.ConversationStatus.String),
	"httpapi.routingView.state":                       enumValues(store.AssignmentState.String),
	"httpapi.inboxRouting.mode":                       enumValues(store.Mode.String),
	"httpapi.eventEscalation.outcome":                 enumValues(store.EscalationOutcome.String),
	"httpapi.eventResources.status":                   enumValues(rotation.Status.String),
	"httpapi.eventView.type":                          append(store.EventNames(), store.AssignmentChanged),
	"httpapi.eventAssignment.event":                   store.EventNames(),
	"httpapi.webhookView.content_type":                {store.CloudEventsJSON, store.PlainJSON},
	"httpapi.fallbackView.to":                         enumValues(store.FallbackTo.String),
	"httpapi.findingView.severity":                    {"error", "warning"},
	"httpapi.hourWaiting.day":                         {"mon", "tue", "wed", "thu", "fri", "sat", "sun"},
	"httpapi.inboxAssignmentView.outside_hours":       enumValues(store.OutsideHours.String),
	"httpapi.lintView.of":                             {lintTargetDraft, lintTargetLive},
	"httpapi.lostTurns.reason":                        enumValues(rotation.Verdict.String)[1:],
	"httpapi.timelineEntryView.event":                 store.EventNames(),
	"httpapi.nextEscalationView.do":                   enumValues(store.EscalationDo.String),
	"httpapi.nextEscalationView.when":                 enumValues(store.EscalationWhen.String),
	"httpapi.notifiedAgentView.kind":                  store.NoticeKindNames(),
	"httpapi.notificationView.kind":                   store.NoticeKindNames(),
	"httpapi.offerView.state":                         fsm.OfferEndNames(),
	"httpapi.operationView.outcome":                   {outcomeCommitted, outcomeRejected, outcomePending},
	"httpapi.skipDecisionView.reason":                 enumValues(rotation.Verdict.String)[1:],
	"httpapi.skippedAgentView.reason":                 enumValues(rotation.Verdict.String)[1:],
	"httpapi.presencePlanView.status":                 enumValues(rotation.Status.String),
	"httpapi.positionLine.type":                       {"stream.position", "stream.comment"},
	"httpapi.presenceSpan.status":                     enumValues(rotation.Status.String),
	"httpapi.plannedChange.method":                    {"PUT", "PATCH", "POST", "DELETE"},
	"httpapi.presenceView.status":                     enumValues(rotation.Status.String),
	"httpapi.profileView.role":                        enumValues(store.Role.String),
	"httpapi.resetView.reason":                        {"too_old", "unknown"},
	"httpapi.retryInfo.outcome":                       {outcomeCommitted, outcomeRejected, outcomeUnknown},
	"httpapi.ringPositionView.reason":                 enumValues(rotation.Verdict.String)[1:],
	"httpapi.rotationConfig.assign_to":                enumValues(rotation.Policy.String),
	"httpapi.rotationConfig.least_open_by":            enumValues(store.LeastOpenBy.String),
	"httpapi.rotationConfig.on_return":                enumValues(store.OnReturn.String),
	"httpapi.rotationConfig.order":                    enumValues(store.Order.String),
	"httpapi.rotationConfig.per":                      enumValues(store.Per.String),
	"httpapi.rotationConfig.strategy":                 enumValues(store.Strategy.String),
	"httpapi.rotationView.order":                      enumValues(store.Order.String),
	"httpapi.rotationView.per":                        enumValues(store.Per.String),
	"httpapi.rotationView.strategy":                   enumValues(store.Strategy.String),
	"httpapi.ruleFieldView.type":                      {string(store.FieldText), string(store.FieldSet), string(store.FieldNumber), string(store.FieldYesNo)},
	"httpapi.ruleTestView.state":                      enumValues(store.RuleState.String),
	"httpapi.ruleView.state":                          fsm.RuleStateNames(),
	"httpapi.runEndView.outcome":                      {fsm.OutcomeEnded},
	"httpapi.runView.because":                         store.EventNames(),
	"httpapi.runView.waits_for":                       enumValues(store.PendingFor.String),
	"httpapi.memberView.reason":                       enumValues(rotation.Verdict.String)[1:],
	"httpapi.failedItemView.kind":                     {store.ItemTicket, store.ItemMessage, store.ItemNotification, store.ItemEmail, store.ItemRequest},
	"httpapi.pollingView.state":                       {"starting", "ok", "failing", "paused"},
	"httpapi.connectorView.kind":                      fsm.ConnectorKinds(),
	"httpapi.connectorView.address_from":              {addressFromSetting, addressFromSignIn, addressFromNode},
	"httpapi.providerEventView.kind":                  {"message", "answer", "assignment", "status", "availability", "unknown"},
	"httpapi.subjectView.noun":                        slices.Sorted(maps.Keys(resourcePlurals)),
	"httpapi.webhookTroubleView.trouble":              {"gone", "failing", "late", "missed"},
	"httpapi.reassignedView.event":                    enumValues(store.Event.String),
	"httpapi.teamOverview.trouble":                    report.Troubles,
}

// neverNull lists the response fields that are never null, although their Go type allows it.
var neverNull = map[string]bool{
	"httpapi.assignmentView.since":          true,
	"httpapi.clusterView.now":               true,
	"httpapi.conversationView.opened_at":    true,
	"httpapi.creditView.agent":              true,
	"httpapi.creditView.expires_at":         true,
	"httpapi.decisionView.at":               true,
	"httpapi.deadlineView.deadline":         true,
	"httpapi.doneEscalationView.at":         true,
	"httpapi.eventView.time":                true,
	"httpapi.followerView.agent":            true,
	"httpapi.followerView.since":            true,
	"httpapi.listedAgentView.agent":         true,
	"httpapi.timelineEntryView.at":          true,
	"httpapi.nextEscalationView.at":         true,
	"httpapi.notifiedAgentView.agent":       true,
	"httpapi.notificationView.at":           true,
	"httpapi.overviewReport.now":            true,
	"httpapi.overviewReport.today":          true,
	"httpapi.skipDecisionView.at":           true,
	"httpapi.skipDecisionView.conversation": true,
	"httpapi.skippedAgentView.agent":        true,
	"httpapi.presencePlanView.from":         true,
	"httpapi.presenceSpan.from":             true,
	"httpapi.presenceView.since":            true,
	"httpapi.previewView.at":                true,
	"httpapi.rotationTurns.next":            true,
	"httpapi.memberView.agent":              true,
	"httpapi.summaryView.now":               true,
	"httpapi.summaryView.since":             true,
	"httpapi.turnAdjustment.at":             true,
	"httpapi.reassignedView.at":             true,
	"httpapi.reassignedView.conversation":   true,
	"httpapi.teamView.seats":                true,
	"httpapi.waitingNowView.since":          true,
	"httpapi.newMessagesView.at":            true,
	"httpapi.newMessagesView.contact":       true,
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

	"httpapi.anonymousClientView":     "Stranger",
	"httpapi.accessEnabledView":       "Started",
	"httpapi.sameCompanyView":         "Colleagues",
	"httpapi.comparedTurnsView":       "Turns",
	"httpapi.connectorRejectionsView": "ConnectorRefusals",
	"httpapi.duplicateView":           "Double",
	"httpapi.matchedAgentView":        "Match",
	"httpapi.notifiedAgentView":       "Notice",
	"httpapi.presetChangesView":       "FilledPreset",
	"httpapi.durationStats":           "TookFigure",
	"httpapi.serviceLevelStats":       "LevelFigure",
	"httpapi.rateUsage":               "RateUse",
	"httpapi.requirementView":         "Requires",
	"httpapi.ruleRunCountView":        "RuleRan",
	"httpapi.unsavedLintView":         "WrittenLint",
	"httpapi.unsavedRuleTestView":     "RuleTried",
	"httpapi.testedConversationView":  "TriedConversation",
	"httpapi.assignedSummary":         "YoursSummary",
	"httpapi.reassignedSummary":       "TakenSummary",
	"httpapi.newMessagesSummary":      "WroteSummary",
	"httpapi.secretValidityView":      "TokenTimes",
	"httpapi.savedViewView":           "View",
	"httpapi.viewCountsView":          "Badges",
	"httpapi.viewCountView":           "Badge",
	"httpapi.NodeStatus":              "Node",
	"httpapi.batchRequest":            "httpapi.batchCall",
	"httpapi.NodeCheck":               "FailingCheck",
	"httpapi.SnapshotNote":            "NodeSnapshot",
	"httpapi.operatorActionView":      "OperatorDeed",
	"httpapi.healthView":              "ClusterHealth",
	"httpapi.addNodeBody":             "AddNode",
	"httpapi.assignmentView":          "ConversationAssignment",
	"httpapi.channelView":             "InboxChannel",
	"httpapi.replyTargetView":         "ReplyDesk",
	"httpapi.emptyBody":               "Nothing",
	"httpapi.exceptionView":           "ScheduleExceptionView",
	"httpapi.fallbackView":            "FallbackSettings",
	"httpapi.fieldError":              "Fault",
	"httpapi.heartbeatsBody":          "HeartbeatsInput",
	"httpapi.holidaysBody":            "HolidaysInput",
	"httpapi.hoursView":               "ScheduleHours",
	"httpapi.messageView":             "EventMessage",
	"httpapi.unmatchedRuleView":       "RuleMissed",
	"httpapi.timelineEntryView":       "StoryMoment",
	"httpapi.notificationPreferences": "NoticePreferences",
	"httpapi.skipDecisionView":        "PassedOverDecision",
	"httpapi.skipSummaryView":         "PassedOverSummary",
	"httpapi.skippedAgentView":        "PassedOver",
	"httpapi.positionLine":            "StreamNote",
	"httpapi.previewBody":             "PreviewConversation",
	"httpapi.problemBody":             "Problem",
	"httpapi.ringPositionView":        "RingPlace",
	"httpapi.rotationConfig":          "RotationSettings",
	"httpapi.ruleMatchView":           "RuleAnswer",
	"httpapi.ruleRunView":             "RulePreview",
	"httpapi.ruleTestBody":            "RuleTrial",
	"httpapi.changeSet":               "MakeChanges",
	"httpapi.changeRequest":           "ChangeCall",
	"httpapi.changeResultView":        "MadeChange",
	"httpapi.changeSetResultView":     "MadeChanges",
	"httpapi.ruleTestView":            "RuleTrialResult",
	"httpapi.connectorTestBody":       "ConnectorTrial",
	"httpapi.connectorTestView":       "ConnectorTrialResult",
	"httpapi.connectorProblemView":    "ConnectorMissing",
	"httpapi.providerEventView":       "ToldByProvider",
	"httpapi.timelineView":            "Story",
	"httpapi.subjectView":             "OperationSubject",
	"httpapi.formSubmissionView":      "SubmittedForm",
	"httpapi.summaryView":             "InboxSummary",
	"httpapi.reassignedView":          "TakenConversation",
	"httpapi.transferBody":            "TransferLeadership",
	"httpapi.transferView":            "LeadershipTransfer",
	"httpapi.unreadView":              "UnreadCount",
	"httpapi.queueView":               "Waiting",
	"httpapi.webhookProgressView":     "WebhookCourse",
	"httpapi.newMessagesView":         "AnsweredConversation",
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
var definedTypeBases = map[string]string{"httpapi.previewBody": "fsm.OpenConversation"}

// fieldDescriptionOverrides describes the fields of a defined type that differ in meaning from those of its base.
var fieldDescriptionOverrides = map[string]string{"httpapi.previewBody.id": "Ignored. A preview opens nothing, so the id may already be in use."}
