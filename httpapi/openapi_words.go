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

// vocabulary lists the enum values of response fields.
var vocabulary = map[string][]string{
	"audit.Entry.outcome":                       audit.Outcomes,
	"simulate.Comparison.verdict":               {simulate.VerdictNone, simulate.VerdictBetter, simulate.VerdictWorse, simulate.VerdictSame, simulate.VerdictMixed, simulate.VerdictDepends},
	"simulate.Scope.start":                      {simulate.StartHistory, simulate.StartBackup, simulate.StartLog},
	"httpapi.NodeLoss.if_lost":                  clusterhealth.Losses,
	"httpapi.NodeLoss.if_removed":               clusterhealth.Removals,
	"httpapi.NodePace.pace":                     {"keeps_up", "catches_up", "stuck"},
	"httpapi.NodeStatus.role":                   {"voter", "nonvoter"},
	"httpapi.limitWarningView.limit":            usage.Limits,
	"httpapi.deedView.do":                       clusterhealth.Deeds,
	"httpapi.healthView.state":                  clusterhealth.States,
	"httpapi.teamRules.when_away":               wordsOf(store.WhenAway.String),
	"httpapi.agentView.kind":                    wordsOf(store.AgentKind.String),
	"httpapi.assigningView.known_without_owner": wordsOf(store.KnownWithoutOwner.String),
	"httpapi.colleaguesView.by":                 {store.ByDomain, store.ByField, "both"},
	"httpapi.contactAccountView.by":             {store.ByDomain, store.ByField},
	"httpapi.assigningView.mode":                wordsOf(store.Mode.String),
	"httpapi.assigningView.reassign":            wordsOf(store.Reassign.String),
	"httpapi.assigningView.when_owner_absent":   wordsOf(store.WhenOwnerAbsent.String),
	"httpapi.assignmentView.reason":             wordsOf(store.Cause.String),
	"httpapi.assignmentView.state":              wordsOf(store.AssignmentState.String),
	"httpapi.conversationLife.kind":             {kindConversation, kindLead},
	"httpapi.conversationView.direction":        wordsOf(store.Direction.String),
	"httpapi.conversationView.status":           wordsOf(store.ConversationStatus.String),
	"httpapi.creditView.reason":                 {creditRefund, creditReturned, creditGranted},
	"httpapi.rateView.period":                   {"day", "week", "month"},
	"httpapi.rotationConfig.period":             {"day", "week", "month"},
	"httpapi.gainedTurns.cause":                 report.GainNames(),
	"httpapi.agentAction.action":                report.ActionNames(),
	"httpapi.turnAdjustment.kind":               report.AdjustmentKinds,
	"httpapi.decisionView.event":                wordsOf(store.Event.String),
	"httpapi.decisionView.kind":                 wordsOf(store.DecisionKind.String),
	"httpapi.decisionView.reason":               wordsOf(store.Cause.String),
	"httpapi.decisionView.trigger":              wordsOf(store.Event.String),
	"httpapi.decisionView.notes":                wordsOf(store.Note.String),
	"httpapi.doneEscalationView.do":             wordsOf(store.EscalationDo.String),
	"httpapi.doneEscalationView.outcome":        wordsOf(store.EscalationOutcome.String),
	"httpapi.doneEscalationView.when":           wordsOf(store.EscalationWhen.String),
	"httpapi.escalationView.do":                 wordsOf(store.EscalationDo.String),
	"httpapi.escalationView.when":               wordsOf(store.EscalationWhen.String),
	"httpapi.referenceView.kind":                referenceKinds,
	"httpapi.routingView.status":                wordsOf(store.ConversationStatus.String),
	"httpapi.routingView.state":                 wordsOf(store.AssignmentState.String),
	"httpapi.inboxRouting.mode":                 wordsOf(store.Mode.String),
	"httpapi.eventEscalation.outcome":           wordsOf(store.EscalationOutcome.String),
	"httpapi.eventThings.status":                wordsOf(rotation.Status.String),
	"httpapi.eventView.type":                    append(store.EventNames(), store.AssignmentChanged),
	"httpapi.eventAssignment.event":             store.EventNames(),
	"httpapi.webhookView.content_type":          {store.CloudEventsJSON, store.PlainJSON},
	"httpapi.fallbackView.to":                   wordsOf(store.FallbackTo.String),
	"httpapi.findingView.severity":              {"error", "warning"},
	"httpapi.hourWaiting.day":                   {"mon", "tue", "wed", "thu", "fri", "sat", "sun"},
	"httpapi.assigningView.outside_hours":       wordsOf(store.OutsideHours.String),
	"httpapi.lintView.of":                       {ofDraft, ofLive},
	"httpapi.lostTurns.reason":                  wordsOf(rotation.Verdict.String)[1:],
	"httpapi.momentView.event":                  store.EventNames(),
	"httpapi.nextEscalationView.do":             wordsOf(store.EscalationDo.String),
	"httpapi.nextEscalationView.when":           wordsOf(store.EscalationWhen.String),
	"httpapi.noticeView.kind":                   store.NoticeKindNames(),
	"httpapi.notificationView.kind":             store.NoticeKindNames(),
	"httpapi.offerView.state":                   fsm.OfferEndNames(),
	"httpapi.operationView.outcome":             {outcomeCommitted, outcomeRejected, outcomePending},
	"httpapi.passedDecision.reason":             wordsOf(rotation.Verdict.String)[1:],
	"httpapi.passedView.reason":                 wordsOf(rotation.Verdict.String)[1:],
	"httpapi.planView.status":                   wordsOf(rotation.Status.String),
	"httpapi.positionLine.type":                 {"stream.position", "stream.comment"},
	"httpapi.presenceSpan.status":               wordsOf(rotation.Status.String),
	"httpapi.plannedChange.method":              {"PUT", "PATCH", "POST", "DELETE"},
	"httpapi.presenceView.status":               wordsOf(rotation.Status.String),
	"httpapi.profileView.role":                  wordsOf(store.Role.String),
	"httpapi.resetView.reason":                  {"too_old", "unknown"},
	"httpapi.retrial.outcome":                   {outcomeCommitted, outcomeRejected, outcomeUnknown},
	"httpapi.ringView.reason":                   wordsOf(rotation.Verdict.String)[1:],
	"httpapi.rotationConfig.assign_to":          wordsOf(rotation.Policy.String),
	"httpapi.rotationConfig.least_open_by":      wordsOf(store.LeastOpenBy.String),
	"httpapi.rotationConfig.on_return":          wordsOf(store.OnReturn.String),
	"httpapi.rotationConfig.order":              wordsOf(store.Order.String),
	"httpapi.rotationConfig.per":                wordsOf(store.Per.String),
	"httpapi.rotationConfig.strategy":           wordsOf(store.Strategy.String),
	"httpapi.rotationView.order":                wordsOf(store.Order.String),
	"httpapi.rotationView.per":                  wordsOf(store.Per.String),
	"httpapi.rotationView.strategy":             wordsOf(store.Strategy.String),
	"httpapi.ruleFieldView.type":                {string(store.FieldText), string(store.FieldSet), string(store.FieldNumber), string(store.FieldYesNo)},
	"httpapi.ruleTrialView.state":               wordsOf(store.RuleState.String),
	"httpapi.ruleView.state":                    fsm.RuleStateNames(),
	"httpapi.runEndView.outcome":                {fsm.OutcomeEnded},
	"httpapi.runView.because":                   store.EventNames(),
	"httpapi.runView.waits_for":                 wordsOf(store.PendingFor.String),
	"httpapi.seatView.reason":                   wordsOf(rotation.Verdict.String)[1:],
	"httpapi.failedItemView.kind":               {store.ItemTicket, store.ItemMessage, store.ItemNotification, store.ItemEmail, store.ItemRequest},
	"httpapi.pollingView.state":                 {"starting", "ok", "failing", "paused"},
	"httpapi.connectorView.kind":                fsm.ConnectorKinds(),
	"httpapi.connectorView.address_from":        {addressOfSetting, addressOfSignIn, addressOfNode},
	"httpapi.toldView.kind":                     {"message", "answer", "assignment", "status", "availability", "unknown"},
	"httpapi.subjectView.noun":                  slices.Sorted(maps.Keys(plurals)),
	"httpapi.webhookTroubleView.trouble":        {"gone", "failing", "late", "missed"},
	"httpapi.takenView.event":                   wordsOf(store.Event.String),
	"httpapi.teamOverview.trouble":              report.Troubles,
}

// always lists the response fields that are never null, although their Go type allows it.
var always = map[string]bool{
	"httpapi.assignmentView.since":        true,
	"httpapi.clusterView.now":             true,
	"httpapi.conversationView.opened_at":  true,
	"httpapi.creditView.agent":            true,
	"httpapi.creditView.expires_at":       true,
	"httpapi.decisionView.at":             true,
	"httpapi.deadlineView.deadline":       true,
	"httpapi.doneEscalationView.at":       true,
	"httpapi.eventView.time":              true,
	"httpapi.followerView.agent":          true,
	"httpapi.followerView.since":          true,
	"httpapi.listedView.agent":            true,
	"httpapi.momentView.at":               true,
	"httpapi.nextEscalationView.at":       true,
	"httpapi.noticeView.agent":            true,
	"httpapi.notificationView.at":         true,
	"httpapi.overviewReport.now":          true,
	"httpapi.overviewReport.today":        true,
	"httpapi.passedDecision.at":           true,
	"httpapi.passedDecision.conversation": true,
	"httpapi.passedView.agent":            true,
	"httpapi.planView.from":               true,
	"httpapi.presenceSpan.from":           true,
	"httpapi.presenceView.since":          true,
	"httpapi.previewView.at":              true,
	"httpapi.rotationTurns.next":          true,
	"httpapi.seatView.agent":              true,
	"httpapi.summaryView.now":             true,
	"httpapi.summaryView.since":           true,
	"httpapi.turnAdjustment.at":           true,
	"httpapi.takenView.at":                true,
	"httpapi.takenView.conversation":      true,
	"httpapi.teamView.seats":              true,
	"httpapi.waitingNowView.since":        true,
	"httpapi.wroteView.at":                true,
	"httpapi.wroteView.contact":           true,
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

	"httpapi.NodeStatus":          "Node",
	"httpapi.NodeCheck":           "FailingCheck",
	"httpapi.SnapshotNote":        "NodeSnapshot",
	"httpapi.deedView":            "OperatorDeed",
	"httpapi.healthView":          "ClusterHealth",
	"httpapi.actionView":          "ConversationChange",
	"httpapi.addNodeBody":         "AddNode",
	"httpapi.answeredView":        "OfferAnswer",
	"httpapi.assigningView":       "InboxAssignment",
	"httpapi.assignmentView":      "ConversationAssignment",
	"httpapi.capacityView":        "Capacity",
	"httpapi.channelPreferences":  "ChannelPreferences",
	"httpapi.channelView":         "InboxChannel",
	"httpapi.replyTargetView":     "ReplyDesk",
	"httpapi.doneEscalationView":  "DoneEscalation",
	"httpapi.emptyBody":           "Nothing",
	"httpapi.escalatedView":       "Escalated",
	"httpapi.escalationView":      "Escalation",
	"httpapi.eventData":           "EventData",
	"httpapi.eventEscalation":     "EventEscalation",
	"httpapi.eventView":           "Event",
	"httpapi.exceptionView":       "ScheduleExceptionView",
	"httpapi.fallbackView":        "FallbackSettings",
	"httpapi.fieldError":          "Fault",
	"httpapi.heartbeatsBody":      "HeartbeatsInput",
	"httpapi.holidaysBody":        "HolidaysInput",
	"httpapi.holidaysView":        "Holidays",
	"httpapi.closedView":          "ClosedDate",
	"httpapi.hoursView":           "ScheduleHours",
	"httpapi.limitsView":          "Limits",
	"httpapi.listedView":          "ListedAgent",
	"httpapi.messageView":         "EventMessage",
	"httpapi.missedView":          "RuleMissed",
	"httpapi.momentView":          "StoryMoment",
	"httpapi.nextEscalationView":  "NextEscalation",
	"httpapi.nodeChangeView":      "NodeChange",
	"httpapi.noticePreferences":   "NoticePreferences",
	"httpapi.offerTerms":          "OfferTerms",
	"httpapi.offerView":           "Offer",
	"httpapi.participantView":     "Participant",
	"httpapi.passedDecision":      "PassedOverDecision",
	"httpapi.passedOverView":      "PassedOverSummary",
	"httpapi.passedView":          "PassedOver",
	"httpapi.planView":            "PresencePlan",
	"httpapi.positionLine":        "StreamNote",
	"httpapi.preferencesView":     "Preferences",
	"httpapi.previewBody":         "PreviewConversation",
	"httpapi.problemBody":         "Problem",
	"httpapi.profileView":         "Profile",
	"httpapi.rateView":            "Rate",
	"httpapi.receivedView":        "ReceivedMessage",
	"httpapi.revisionDetail":      "RevisionDetail",
	"httpapi.ringView":            "RingPlace",
	"httpapi.rotationConfig":      "RotationSettings",
	"httpapi.ruleAnswerView":      "RuleAnswer",
	"httpapi.ruleFieldView":       "RuleField",
	"httpapi.ruleFieldsView":      "RuleFields",
	"httpapi.ruleRunView":         "RulePreview",
	"httpapi.ruleTrial":           "RuleTrial",
	"httpapi.changeSet":           "MakeChanges",
	"httpapi.changeCall":          "ChangeCall",
	"httpapi.madeChangeView":      "MadeChange",
	"httpapi.madeView":            "MadeChanges",
	"httpapi.ruleTrialView":       "RuleTrialResult",
	"httpapi.sendFailureView":     "SendFailure",
	"httpapi.connectorTrial":      "ConnectorTrial",
	"httpapi.connectorTrialView":  "ConnectorTrialResult",
	"httpapi.missingView":         "ConnectorMissing",
	"httpapi.toldView":            "ToldByProvider",
	"httpapi.runEndView":          "RunEnd",
	"httpapi.runView":             "Run",
	"httpapi.seatView":            "Member",
	"httpapi.skippedView":         "SkippedEvent",
	"httpapi.storyView":           "Story",
	"httpapi.subjectView":         "OperationSubject",
	"httpapi.submittedView":       "SubmittedForm",
	"httpapi.summaryView":         "InboxSummary",
	"httpapi.takenView":           "TakenConversation",
	"httpapi.teamMemberView":      "TeamMember",
	"httpapi.transferBody":        "TransferLeadership",
	"httpapi.transferView":        "LeadershipTransfer",
	"httpapi.unreadView":          "UnreadCount",
	"httpapi.waitingView":         "Waiting",
	"httpapi.webhookProgressView": "WebhookCourse",
	"httpapi.wroteView":           "AnsweredConversation",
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
	if get(schema, "$ref") != nil {
		return // OpenAPI 3.0 ignores the siblings of a $ref
	}
	_, fields := g.comments.of(typ)
	text := cmp.Or(overrides[typ+"."+name], fields[name].text)
	explained := !strings.HasPrefix(typ, "fsm.") && !strings.HasPrefix(typ, "store.") && (obvious[name] || get(schema, "allOf") != nil)
	if text == "" && !explained {
		g.errorf("%s: the field %q of %s has no description; add a comment to it", fields[name].file, name, typ)
	}
	set(schema, "description", text)
}

// obvious lists the response fields that need no description.
var obvious = map[string]bool{"id": true, "name": true, "items": true, "title": true, "detail": true, "code": true, "status": true, "version": true,
	"direction": true, "opened_at": true, "closed_at": true, "agent": true, "team": true, "inbox": true, "conversation": true, "addresses": true}

// defined maps a type declared as "type A B" to B, which has the field comments.
var defined = map[string]string{"httpapi.previewBody": "fsm.OpenConversation"}

// overrides describes the fields of a defined type that differ in meaning from those of its base.
var overrides = map[string]string{"httpapi.previewBody.id": "Ignored. A preview opens nothing, so the id may already be in use."}
