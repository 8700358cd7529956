import type { Agent, ChangeCall } from "../../../client/rondo";
import { slugify } from "../../data/createResource";
import { agents, teams } from "../../data/directory";
import { t } from "../../texts";
import { dryRun } from "./batch";
import { fold, type ImportRow } from "./columns";
import {
  buildWrite,
  checkEmail,
  describeChanges,
  findNamed,
  isId,
  keepDifferences,
  namesMatch,
  type PlannedRow,
  planRows,
  RowError,
  readId,
} from "./plan";

/** Plans the import of agents. With `available`, new agents start as available. */
export async function planAgents(rows: ImportRow[], available: boolean): Promise<PlannedRow[]> {
  const newIds = new Map(rows.filter((row) => !row.text("id")).map((row) => [row, deriveId(row)]));
  const deleted = await findDeletedIds([...new Set(newIds.values())].filter((id) => !agents.value.has(id)));
  return planRows(rows, (row, claim) => {
    const email = row.text("email");
    if (email) checkEmail(email);
    const existing = findAgent(row);
    if (!existing && !row.name) throw new RowError("noName");
    const id = existing?.id ?? newIds.get(row) ?? readId(row);
    if (!existing && (agents.value.has(id) || (newIds.has(row) && deleted.has(id)))) throw new RowError("idTaken", { value: id });
    const joined = readTeams(row).filter((team) => !existing?.teams.includes(team.id));
    const changes = readChanges(row, existing);
    claim([`id ${id}`, ...(email ? [`email ${email.toLowerCase()}`] : [])]);
    const writes: ChangeCall[] = changes.length ? [buildWrite(`/v1/agents/${id}`, existing?.revision, changes)] : [];
    for (const team of joined) writes.push({ method: "PUT", path: `/v1/teams/${team.id}/members/${id}`, body: {} });
    if (!existing && available) writes.push({ method: "PUT", path: `/v1/agents/${id}/presence`, body: { status: "available" } });
    const memberships = keepDifferences([{ field: "teams", from: null, to: joined.map((team) => team.name), body: {} }]);
    return {
      name: row.name || existing?.name || id,
      outcome: !existing ? "created" : writes.length ? "changed" : "unchanged",
      detail: describeChanges([...changes.filter(({ field }) => existing || field !== "name"), ...memberships]),
      writes,
    };
  });
}

/** Like `rondo import`, prefers the part of the email address before the @. */
function deriveId(row: ImportRow): string {
  const [local = ""] = row.text("email").toLowerCase().split("@");
  return isId(local) ? local : slugify(row.name);
}

/** A new agent must not get a deleted agent's id by chance, because they would inherit that agent's contacts and history. */
async function findDeletedIds(ids: string[]): Promise<Set<string>> {
  const results = await dryRun(ids.map((id) => ({ method: "GET", path: `/v1/agents/${id}` })));
  return new Set(ids.filter((_, index) => results[index]?.refusal?.fields.some((error) => error.code === "deleted")));
}

/** Finds the row's agent by id, email address or name, and rejects a row that would overwrite another person. */
function findAgent(row: ImportRow): Agent | undefined {
  const [id, email] = [readId(row), row.text("email").toLowerCase()];
  const all = [...agents.value.values()];
  const hasOtherEmail = (agent: Agent) => Boolean(email && agent.email && agent.email.toLowerCase() !== email);
  const found = id ? agents.value.get(id) : all.find((agent) => agent.email?.toLowerCase() === email);
  if (found && !namesMatch(found.name, row.name) && (!id || hasOtherEmail(found)))
    throw new RowError("otherPerson", { name: found.name, id: found.id });
  if (found || id) return found;
  const name = fold(row.name);
  const namesakes = all.filter((agent) => fold(agent.name) === name && !hasOtherEmail(agent));
  if (namesakes.length > 1) throw new RowError("namesakes");
  return namesakes[0];
}

const readTeams = (row: ImportRow) =>
  row.list("teams").map((value) => {
    const team = findNamed(teams.value, value);
    if (!team) throw new RowError("unknownTeam", { value });
    return team;
  });

function readChanges(row: ImportRow, existing: Agent | undefined) {
  const [name, email, roleText, capacity] = [row.name, row.text("email"), row.text("role"), row.text("capacity")];
  const [role, roleName] = Object.entries(t.agents.roles).find((pair) => pair.some((text) => fold(text ?? "") === fold(roleText))) ?? [];
  if (roleText && !role) throw new RowError("unknownRole", { value: roleText });
  if (!/^\d*$/.test(capacity)) throw new RowError("invalidNumber", { value: capacity });
  return keepDifferences([
    { field: "name", from: existing?.name, to: name, body: { name } },
    { field: "email", from: existing?.email?.toLowerCase(), to: email.toLowerCase(), body: { email } },
    { field: "role", from: existing && t.agents.roles[existing.role], to: roleName, body: { role } },
    { field: "capacity", from: existing?.limits.open, to: capacity, body: { limits: { open: Number(capacity) } } },
    ...(["languages", "regions", "skills"] as const).map((field) => ({
      field,
      from: existing?.[field],
      to: row.list(field),
      body: { [field]: row.list(field) },
    })),
  ]);
}
