// Each action that has an Undo runs on one of two identical desks, with the requests that the console sends. After the undo,
// the desks must have the same conversations, quotas and turn counts, and assign the next ten customers alike.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { callApi, rondoBinary, sendCustomerMessage, startNodes } from "./cluster.mjs";
import { assignNewCustomers, createDesk } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const api = (...request) => callApi(node, ...request);
const asAgent = (agent, method, path, body) => api(method, path, body, { "Rondo-Actor": `agent:${agent}` });
const firstSeed = Number(process.env.RONDO_TEST_SEED ?? 1) % 1_000_000;
const strategies = ["round_robin", "least_open", "fewest_given", "weighted"];

/** Returns a function that draws integers below a limit. */
function newRandom(seed) {
  let state = seed;
  return (limit) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return (state >>> 8) % limit;
  };
}

/** Creates a team with a quota, and gives it customers. Nobody is queued, so no action leads to another assignment. */
async function createTeam(id, strategy, draw) {
  const people = ["a", "b", "c", "d"].slice(0, 2 + draw(3)).map((letter) => id + letter);
  const members = people.map((agent) => ({ agent, weight: strategy === "weighted" ? 1 + draw(3) : 1 }));
  const limit = 3 + draw(2);
  await createDesk(node, id, people, { team: { members, rotation: { strategy }, rate: { limit, period: "month" } } });
  const rows = [];
  for (let left = 2 + draw(limit * people.length - 2); left > 0; left--)
    rows.push((await sendCustomerMessage(node, "Kim", id)).conversation);
  return { id, people, rows };
}

async function createTwin(name, strategy, seed) {
  const draw = newRandom(seed);
  const [own, other] = [await createTeam(`${name}-own-`, strategy, draw), await createTeam(`${name}-other-`, strategy, draw)];
  const row = own.rows[draw(own.rows.length)];
  return { name, own, other, row, path: `/conversations/${row.id}`, colleague: own.people.find((agent) => agent !== row.assignee) };
}

async function observe({ name, own, other }) {
  const seen = [];
  for (const { id, rows } of [own, other]) {
    const { members } = await api("GET", `/teams/${id}/rotation`);
    const { agents } = await api("GET", `/reports/turns?team=${id}`);
    const now = await Promise.all(rows.map((row) => api("GET", `/conversations/${row.id}`)));
    const counts = agents.filter(({ turns, work }) => turns || work.kept).map(({ agent, turns, work }) => [agent, turns, work.kept]);
    seen.push({
      conversations: now.map(({ status, assignee, team }) => [status, assignee, team]),
      quotas: members.map(({ agent, rate, total, open }) => [agent, rate.used, total, open]).sort(),
      turns: counts.sort(),
      next: await assignNewCustomers(node, id, 10),
    });
  }
  return JSON.parse(JSON.stringify(seen).replaceAll(name, ""));
}

async function moveAndUndo(agent, method, path, body) {
  const { decision } = await asAgent(agent, method, path, body);
  await asAgent(agent, "POST", `/decisions/${decision.id}/undo`, {});
}

async function junkAndUndo(rows) {
  for (const { id } of rows) await api("PUT", `/conversations/${id}/junk`, { action: `all-${rows[0].id}` });
  for (const { id } of rows) await api("DELETE", `/conversations/${id}/junk`);
}

const actions = {
  junk: ({ row }) => junkAndUndo([row]),
  "bulk junk": ({ own }) => junkAndUndo(own.rows),
  transfer: ({ row, path, other }) => moveAndUndo(row.assignee, "PUT", `${path}/team`, { team: other.id, reassign: true }),
  assign: ({ row, path, colleague }) => moveAndUndo(row.assignee, "PUT", `${path}/assignee`, { agent: colleague }),
  "take over": ({ path, colleague }) => moveAndUndo(colleague, "PUT", `${path}/assignee`, { agent: colleague }),
  unassign: ({ row, path }) => moveAndUndo(row.assignee, "DELETE", `${path}/assignee`, {}),
  claim: ({ path, colleague }) => moveAndUndo(colleague, "POST", `${path}/claim`, { agent: colleague }),
  close: async ({ row, path }) => {
    await asAgent(row.assignee, "POST", `${path}/close`);
    await asAgent(row.assignee, "POST", `${path}/reopen`);
  },
  snooze: async ({ row, path }) => {
    await asAgent(row.assignee, "POST", `${path}/snooze`, { until: new Date(Date.now() + 3_600_000).toISOString() });
    await asAgent(row.assignee, "POST", `${path}/reopen`);
  },
  away: async ({ row }) => {
    await api("PUT", `/agents/${row.assignee}/presence`, { status: "away" });
    await api("PUT", `/agents/${row.assignee}/presence`, { status: "available", keep_plans: false });
  },
};

for (const [number, [action, run]] of Object.entries(actions).entries())
  test(`undoing ${action} restores quotas, turn counts and the next ten assignments`, async () => {
    for (const [index, strategy] of strategies.entries()) {
      const seed = firstSeed + 100 * number + index;
      const twins = [await createTwin(`undone${seed}`, strategy, seed), await createTwin(`untouched${seed}`, strategy, seed)];
      if (action === "claim") for (const { path } of twins) await api("DELETE", `${path}/assignee`, {});
      await run(twins[0]);
      const [got, want] = [await observe(twins[0]), await observe(twins[1])];
      assert.deepEqual({ strategy, seed, teams: got }, { strategy, seed, teams: want });
    }
  });

test("rondo verify accepts the history of all those undos", () => {
  execFileSync(rondoBinary, ["verify", "--server", node.url], { encoding: "utf8" });
});
