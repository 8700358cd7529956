import { participantName } from "../../components/ParticipantPicker";
import { formatTarget } from "../../components/ServiceLevel";
import { describeFallback, joinSentences } from "../../components/settingsPage/sentences";
import { agentName } from "../../data/directory";
import { interpolate, t } from "../../texts";
import { formatExactDuration } from "../../texts/times";
import { describeSentence, toSentences } from "./escalationSentences";
import { sharesOf, type TeamForm } from "./form";
import { describeQuota } from "./Quota";

const maxNamed = 4;

function describeMembers(form: TeamForm): string {
  const texts = t.settingsPage.team;
  const shares = sharesOf(form);
  if (!form.members.length) return t.teams.empty;
  const areNamed = form.members.length <= maxNamed;
  const members = areNamed ? t.list(form.members.map(participantName)) : t.setup.people(shares?.size ?? form.members.length);
  if (!shares || shares.size < 2) return `${members}.`;
  const [least = "", most = ""] = [Math.min(...shares.values()), Math.max(...shares.values())].map(t.sla.percent);
  if (least === most) return interpolate(texts.equalShares, { members });
  if (shares.size > maxNamed) return interpolate(texts.shareRange, { members, least, most });
  return `${t.list([...shares].map(([agent, share]) => `${agentName(agent)} ${t.sla.percent(share)}`))}.`;
}

function describeAssignment(form: TeamForm): string {
  const texts = t.settingsPage.team;
  if (!form.auto_assign) return texts.manual;
  const method = t.teams.options.strategy[form.strategy];
  return joinSentences(
    interpolate(texts.method, { method, eligible: texts.eligible[form.assign_to], fallback: describeFallback(form.fallback) }),
    form.offer_seconds && interpolate(texts.offers, { time: formatExactDuration(form.offer_seconds) }),
  );
}

function describeWorkload(form: TeamForm): string {
  const texts = t.settingsPage.team;
  const individual = Object.keys(form.individual_capacities).length;
  const capacities = joinSentences(
    form.open !== null && interpolate(texts.capacity, { n: String(form.open) }),
    individual && texts.individual(individual),
  );
  const limits = joinSentences(
    form.respect_capacity ? capacities : texts.ignoresCapacity,
    form.rate && interpolate(texts.quota, { quota: describeQuota(form.rate) }),
    form.wrap_up_seconds && interpolate(texts.wrapUp, { time: formatExactDuration(form.wrap_up_seconds) }),
  );
  return limits || texts.noLimits;
}

/** Returns the sentences that state the values of each section. */
export function summarizeTeam(form: TeamForm) {
  const texts = t.settingsPage.team;
  const { supervisors, service_level: level, alert_after_seconds: alertSeconds, escalations } = form;
  const target = { target: level ? formatTarget(level) : t.settingsPage.noTarget, time: formatExactDuration(alertSeconds) };
  const sentences = toSentences(escalations);
  const shown = sentences.filter(({ action }) => action);
  return {
    members: joinSentences(
      describeMembers(form),
      supervisors.length && interpolate(texts.supervisedBy, { names: t.list(supervisors.map(participantName)) }),
    ),
    assignment: describeAssignment(form),
    workload: describeWorkload(form),
    target: joinSentences(
      interpolate(alertSeconds ? texts.alert : texts.noAlert, target),
      ...shown.map(describeSentence),
      sentences.length > shown.length && texts.escalates(sentences.length - shown.length),
    ),
  };
}
