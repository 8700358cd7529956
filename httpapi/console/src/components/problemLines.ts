import type { ListedProblem } from "../../client/rondo";
import { runAction } from "../data/actions";
import { hasPermission } from "../data/api";
import { conversationsUrl } from "../data/conversationFilter";
import { agentName, inboxName, teamName, teams } from "../data/directory";
import { assignForms } from "../data/formRouting";
import { overdueUrl } from "../data/overview";
import { canAdminister, canSupervise, canSuperviseTeam } from "../data/roles";
import { routeUrl, routeUrlWithParams } from "../shell/route";
import { interpolate, t } from "../texts";
import { formatClockTime } from "../texts/times";
import { describeIneffectiveSetting } from "./ineffectiveSettingText";
import { compareNames } from "./ParticipantPicker";

// The server decides what is a problem. This file only puts its list into words and links.

export interface ProblemLine {
  key: string;
  severity: ListedProblem["severity"];
  title: string;
  detail: string;
  customersUrl: string | undefined;
  /** Where the problem is fixed; undefined if the user may not go there. */
  fix: { action: ListedProblem["fix"]["action"]; url: string } | undefined;
  /** Buttons that resolve the problem in place of the link to its fix. */
  buttons?: Array<{ label: string; run: () => unknown }> | undefined;
}

const subjectName = ({ subject }: ListedProblem) => subject.name || subject.id || t.sla.noTeam;

function findFixUrl({ code, agents, subject, fix: { action, id = "", kind } }: ListedProblem): string | false {
  const team = subject.kind === "team" ? teams.value.get(subject.id ?? "") : undefined;
  const supervises = team ? canSuperviseTeam(team) : canSupervise();
  if (code === "members_unreachable") return supervises && routeUrlWithParams("people", { team: team?.id, invite: "open" });
  if ((code === "no_email_address" || code === "address_unproved") && agents?.[0]) return supervises && routeUrl("people", agents[0]);
  switch (action) {
    case "agent":
      return supervises && routeUrl("people", id);
    case "team_calendar":
      return supervises && routeUrl("teams", id, "calendar");
    case "agent_calendar":
      return supervises && routeUrl("people", id, "calendar");
    case "inbox_access":
    case "inbox_hours":
      return canAdminister() && (id ? routeUrl("inboxes", id, action === "inbox_hours" ? "hours" : "access") : routeUrl("inboxes"));
    case "inbox_members":
      return canAdminister() && routeUrl("inboxes", id, "answers");
    case "schedule":
      return supervises && routeUrl("schedules", id);
    case "agent_skills":
      return canAdminister() && routeUrlWithParams("people", { team: team?.id });
    case "agents":
      return supervises && (team?.seats.length === 0 ? routeUrl("teams", id) : routeUrlWithParams("people", { team: team?.id }));
    case "team_capacity":
      return supervises && routeUrl("teams", id, "workload");
    case "inbox_capacity":
      return canAdminister() && routeUrl("inboxes", id, "open");
    case "worked_elsewhere":
      return canAdminister() && routeUrl("inboxes", id, "worked_elsewhere");
    case "supervisors":
      return canAdminister() && routeUrl("people");
    case "service_level":
      return id ? routeUrl("now", id) : conversationsUrl({ team: "none", status: "all", sla: "missed" });
    case "setting":
      if (kind === "rule") return supervises && routeUrl("rules", id);
      if (code === "replies_not_seen" && kind === "team" && teams.value.get(id)?.service_level) return routeUrl("teams", id, "target");
      return team || kind === "team" ? routeUrl("teams", id) : canAdminister() && routeUrl("inboxes", id);
    case "connector":
      return hasPermission("connectors.read") && routeUrl("connections", "in", id);
    case "webhook":
      return hasPermission("webhooks.read") && routeUrl("connections", "out", id);
    case "token":
      return hasPermission("access.read") && routeUrl("cluster", "access", id);
    case "cluster":
      return hasPermission("cluster.read") && routeUrl("cluster");
    default:
      return false;
  }
}

const maxNamedAgents = 12;

function listAgentNames(ids: string[]): string {
  const names = ids.slice(0, maxNamedAgents).map(agentName);
  if (ids.length > maxNamedAgents) names.push(t.decision.skippedMore(ids.length - maxNamedAgents));
  return t.list(names);
}

function describeCauses({ causes = [], more_causes }: ListedProblem): string {
  const phrases = [...new Set(causes.map(({ kind }) => kind))].map((kind) => {
    const names = causes.filter((cause) => cause.kind === kind).map(({ name }) => name);
    return interpolate(t.problems.causes[kind] ?? "{names}", { names: names.join(", ") });
  });
  return phrases.join(" · ") + (more_causes ? ", …" : "");
}

function describeDetail(problem: ListedProblem): string {
  const { code, agents, customers, setting, since, fix, early_start, rejections = [] } = problem;
  if (code === "replies_not_seen" && fix.kind === "team") return interpolate(t.elsewhere.teamWaits, { team: teamName(fix.id ?? "") });
  // The rule is named by its id, because loading the rules would subscribe every screen to their changes.
  if (setting) return describeIneffectiveSetting(setting, fix.kind === "rule" ? (fix.id ?? "") : "");
  if (code === "no_agent_available") return t.problems.nobodyWaiting;
  if (code === "leads_closed_unassigned") return t.problems.noRuleTookLeads;
  if (code === "replies_not_reported") return t.elsewhere.problem;
  const parts = [
    agents && listAgentNames(agents),
    ...rejections.map((reason) => t.problems.rejections[reason]),
    code === "client_secret_rejected" && t.problems.renewSecret,
    customers && t.problems.waiting(customers.count),
    customers?.reason && customers.reason !== "queued" && t.problems.reasons[customers.reason],
    describeCauses(problem),
    early_start?.remedies.map(({ action }) => t.problems.remedies[action]).join(" "),
    fix.action === "inbox_capacity" && interpolate(t.problems.inboxCapacity, { inbox: inboxName(fix.id ?? "") }),
    since && interpolate(t.problems.since, { time: formatClockTime(since) }),
  ];
  return parts.filter(Boolean).join(" · ");
}

function listButtons({ fix: { action, id = "" } }: ListedProblem): ProblemLine["buttons"] {
  if (action !== "assign_forms" || !canAdminister()) return undefined;
  const dismiss = () => runAction("PATCH /v1/inboxes/{id}", { path: { id }, body: { assignment: { allow_unassigned_forms: true } } });
  return [
    { label: t.problems.fixes.assign_forms, run: () => assignForms(id) },
    { label: t.problems.intended, run: dismiss },
  ];
}

function describeProblem(problem: ListedProblem): ProblemLine {
  const { code, severity, subject, customers, setting } = problem;
  const title: string | undefined = t.problems.titles[code];
  const filter = Object.fromEntries(new URLSearchParams(customers?.filter));
  const customersUrl = customers && conversationsUrl({ status: "all", ...filter });
  const fixUrl = findFixUrl(problem);
  const showCustomers = customersUrl ? ({ action: "customers", url: customersUrl } as const) : undefined;
  return {
    key: [code, subject.kind, subject.id, customers?.filter, setting?.setting, setting?.needs].join(" "),
    severity,
    title: title ? interpolate(title, { name: subjectName(problem) }) : problem.detail,
    detail: describeDetail(problem),
    customersUrl,
    fix: fixUrl ? { action: problem.fix.action, url: fixUrl } : showCustomers,
    buttons: listButtons(problem),
  };
}

const maxNamedTeams = 3;

/** Returns one line for a problem that many teams can have at once, and that one screen shows. */
function describeSharedProblem(first: ListedProblem, all: ListedProblem[]): ProblemLine {
  const names = all.map(subjectName).sort(compareNames).slice(0, maxNamedTeams);
  if (all.length > maxNamedTeams) names.push(t.decision.skippedMore(all.length - maxNamedTeams));
  const line = { key: first.code, severity: first.severity, detail: t.list(names), customersUrl: undefined };
  if (first.code === "no_agent_available")
    return { ...line, title: t.problems.unstaffedTeams(all.length), fix: { action: "agents", url: routeUrl("people") } };
  const count = all.reduce((sum, { customers }) => sum + (customers?.count ?? 0), 0);
  return { ...line, title: t.problems.overdue(count), fix: { action: "customers", url: overdueUrl({}) } };
}

export function describeProblems(problems: ListedProblem[]): ProblemLine[] {
  return problems.flatMap((problem) => {
    const isShared = problem.code === "overdue" || problem.code === "no_agent_available";
    const same = isShared ? problems.filter(({ code }) => code === problem.code) : [problem];
    if (same.length === 1) return [describeProblem(problem)];
    return same[0] === problem ? [describeSharedProblem(problem, same)] : [];
  });
}
