import { participantName } from "../../components/ParticipantPicker";
import { formatTarget } from "../../components/ServiceLevel";
import { describeFallback, joinSentences } from "../../components/settingsPage/sentences";
import { agentName, teamName, teams } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { channelName } from "./channelName";
import type { InboxForm } from "./form";
import { admitsNoMember } from "./InboxTeamFields";

// These sentences follow the order in which the server routes a conversation that no rule assigns.

const assignsAutomatically = ({ mode, team }: InboxForm) =>
  mode === "rotation" ? (teams.value.get(team ?? "")?.auto_assign ?? true) : mode === "default_assignee";

export function describeNewCustomer(form: InboxForm): string {
  const texts = t.settingsPage.inbox;
  const waits = !assignsAutomatically(form) || (form.mode === "rotation" && !form.assign_unknown);
  const toTeam = admitsNoMember(form) ? t.inboxes.noneOf : texts.toTeam;
  const destination = form.mode === "rotation" ? toTeam : texts.toAgent;
  return joinSentences(
    form.bot && interpolate(texts.botFirst, { bot: agentName(form.bot) }),
    waits ? texts.claimed : interpolate(destination, { team: teamName(form.team), agent: agentName(form.agent) || "…" }),
  );
}

function describeOwners(form: InboxForm): string {
  const texts = t.settingsPage.inbox;
  const others = [form.same_company && texts.accountOwner, form.last_assignee && texts.previous].filter(Boolean).join(texts.orElse);
  return others ? interpolate(texts.toOwnerOr, { others }) : texts.toOwner;
}

function describeCustomerWithoutOwner(form: InboxForm): string {
  const texts = t.settingsPage.inbox;
  if (form.mode !== "rotation" || !assignsAutomatically(form)) return texts.otherwiseNew;
  if (form.known_without_owner === "team_inbox") return texts.otherwiseClaimed;
  const toTeam = admitsNoMember(form) ? t.inboxes.noneOf : texts.otherwiseTeam;
  return form.assign_unknown ? texts.otherwiseNew : interpolate(toTeam, { team: teamName(form.team) });
}

export const describeReturningCustomer = (form: InboxForm) => joinSentences(describeOwners(form), describeCustomerWithoutOwner(form));

export function describeNight(form: InboxForm, schedule: string): string {
  const texts = t.settingsPage.inbox;
  if (form.hours && form.outside_hours !== "assign") {
    const opens = form.outside_hours === "wait" && form.mode !== "manual";
    return interpolate(opens ? texts.untilOpen : texts.closedClaimed, { schedule });
  }
  const rotation = form.mode === "rotation" && assignsAutomatically(form) && teams.value.get(form.team ?? "")?.rotation;
  return joinSentences(
    texts.asByDay,
    rotation && interpolate(texts.ifNobody[rotation.assign_to], { fallback: describeFallback(rotation.fallback) }),
  );
}

function describeReplies(form: InboxForm): string {
  const texts = t.settingsPage.inbox;
  const team = teams.value.get(form.team ?? "");
  const usesTeamTarget = !form.service_level && team?.service_level;
  const ownTarget = form.service_level ? formatTarget(form.service_level) : t.settingsPage.noTarget;
  const target = usesTeamTarget ? interpolate(texts.targetOfTeam, { team: team.name }) : `${ownTarget}.`;
  return joinSentences(
    form.unanswered_waits === "ignore" ? texts.elsewhere : target,
    form.reopen_within_seconds ? interpolate(texts.reopens, { time: formatExactDuration(form.reopen_within_seconds) }) : texts.neverReopens,
    form.close_inactive_days && interpolate(texts.closes, { time: t.span.days(form.close_inactive_days) }),
  );
}

/** Returns the sentences that state the values of each section. `schedule` is the name of the inbox's office hours. */
export function summarizeInbox(form: InboxForm, schedule: string) {
  const texts = t.settingsPage.inbox;
  const channel = [channelName(form.kind), form.address].filter(Boolean).join(", ");
  const assignment = interpolate(t.inboxes.takes[form.mode], { team: teamName(form.team), agent: agentName(form.agent) || "…" });
  return {
    connection: joinSentences(channel && `${channel}.`, form.previews ? texts.previews : texts.noPreviews),
    answers: joinSentences(`${assignment}.`, form.hours ? interpolate(texts.hours, { schedule }) : texts.alwaysOpen),
    returning: joinSentences(
      describeOwners(form),
      texts.ownerAway[form.when_owner_absent],
      form.set_owner === "first_assignee" && texts.makesOwner,
    ),
    replies: describeReplies(form),
    access: joinSentences(
      form.access.length ? interpolate(texts.someSee, { names: t.list(form.access.map(participantName)) }) : texts.everyoneSees,
      texts.reassign[form.reassign],
    ),
  };
}
