import { useEffect, useMemo, useState } from "preact/hooks";
import type { ListedProblem } from "../../client/rondo";
import { api } from "./api";
import { type LiveData, useSharedReport } from "./live";
import { overviewTopics, userTimeZone } from "./overview";
import { pollIntervalMs } from "./refresher";

const throttleMs = 2000;

/** Some problems begin and end without an event. */
function usePollCount(): number {
  const [count, setCount] = useState(0);
  useEffect(() => {
    const poll = () => {
      if (!document.hidden) setCount((previous) => previous + 1);
    };
    const timer = setInterval(poll, pollIntervalMs);
    document.addEventListener("visibilitychange", poll);
    return () => {
      clearInterval(timer);
      document.removeEventListener("visibilitychange", poll);
    };
  }, []);
  return count;
}

export type Problems = LiveData<ListedProblem[]>;

/** Keeps the server's list of problems up to date, for all teams or for some. A list that could not be renewed has an error. */
export function useProblems(team?: string): Problems {
  const poll = usePollCount();
  const last = useMemo<Problems & { poll: number }>(() => ({ value: undefined, error: undefined, poll }), [team]);
  const { value: report, error } = useSharedReport(
    `problems ${team} ${poll}`,
    (freshness) => api.call("GET /v1/reports/problems", { query: { zone: userTimeZone, ...(team && { team }), ...freshness } }),
    [...overviewTopics, "connector.*", "outgoing.*", "queue.*", "webhook.*"],
    throttleMs,
  );
  const value = report?.items;
  if (value || error) Object.assign(last, { value: value ?? last.value, error, poll });
  const hasMissedPoll = poll - last.poll > 1;
  return { value: last.value, error: last.error || hasMissedPoll };
}

/** Returns a team's problems, most serious first. The inboxes without a team count as the team null. */
export const listTeamProblems = ({ value = [] }: Problems, team: string | null) =>
  value.filter(({ subject, customers, setting }) =>
    subject.kind === "team"
      ? !setting && (subject.id ?? null) === team
      : customers && (new URLSearchParams(customers.filter).get("team") ?? "none") === (team ?? "none"),
  );

/** Returns a number that sorts teams in the order of their most serious problem. */
export function rankTeam(problems: Problems, team: string | null): number {
  const { value = [] } = problems;
  const [worst] = listTeamProblems(problems, team);
  return worst && worst.severity !== "info" ? value.findIndex(({ code }) => code === worst.code) : value.length;
}
