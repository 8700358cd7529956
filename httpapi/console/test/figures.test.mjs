// Every report has the same figures on the screen, in its CSV files and in the CLI.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { setTimeout } from "node:timers/promises";
import { callApi, eventually, rondoBinary, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";
import { inEveryView } from "./views.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const write = async (inbox) => (await sendCustomerMessage(node, "Kim", inbox)).conversation;
const act = (agent, { id }, action, body = {}) => api("POST", `/conversations/${id}/${action}`, body, { "Rondo-Actor": `agent:${agent}` });
const reply = (conversation, agent = conversation.assignee) => act(agent, conversation, "messages", { id: "R", direction: "outbound" });

await api("PUT", "/agents/robo", { name: "Robo", kind: "bot" });
await createDesk(node, "Sales", ["Ana", "Ben", "Cho"], { team: { service_level: { within_seconds: 600 }, show_turns: true } });
await createDesk(node, "Chat", ["Dev"], { inbox: { assignment: { mode: "rotation", team: "chat", bot: "robo" } } });
await createDesk(node, "Night", ["Eli"]);

// Ten conversations, of which one is moved by hand and one skips Cho. Ben answers one of his at once, and the others later.
const sales = [];
while (sales.length < 8) sales.push(await write("sales"));
await api("PUT", "/agents/cho/presence", { status: "away" });
while (sales.length < 10) sales.push(await write("sales"));
sales[0] = (await api("PUT", `/conversations/${sales[0].id}/assignee`, { agent: "cho" })).conversation;
for (const { id } of [sales[1], sales[4]]) await api("PUT", `/conversations/${id}/tags/invoice`);
for (const { contact } of sales.slice(0, 3)) await api("PATCH", `/contacts/${contact}`, { language: "de" });
await reply(sales[1]);
const released = await write("night");
await setTimeout(4000); // the times must differ
for (const conversation of sales.filter((other) => other !== sales[1])) await reply(conversation);
await act("ben", sales[1], "close");
const [resolved, handedOff] = [await write("chat"), await write("chat")];
await reply(resolved, "robo");
await act("robo", resolved, "close");
await act("robo", handedOff, "handoff");
await reply(handedOff, "dev");

const toKey = (name) =>
  name
    .toLowerCase()
    .replace(/ \(.*\)|[\ufeff"]/g, "")
    .replaceAll("_", " ");

/** Reads a number, a percentage or a duration in either language. The screen shows one decimal. */
function toNumber(text) {
  const plain = text.replace("−", "-").replace(",", ".");
  const [, minutes = 0, rest] = /^(?:(\d+)\s[mM]in\.?\s?)?(.*)/s.exec(plain.trim());
  const [number] = /^[-+±]?\d+(\.\d+)?/.exec(rest) ?? (minutes ? ["0"] : []);
  return number === undefined ? null : 60 * minutes + Math.round(10 * number.replace("±", "")) / 10;
}

/** Converts a table to objects by column name. Of columns with the same name, the first counts. */
const toRows = ([head, ...rows]) => rows.map((row) => Object.fromEntries(head.map((name, at) => [toKey(name), row[at]]).reverse()));

function parseCsv(text, separator = ",") {
  const cell = new RegExp(`(?:^|${separator})("(?:[^"]|"")*"|[^${separator}]*)`, "g");
  const lines = text.trimEnd().split("\r\n");
  return toRows(lines.map((line) => [...line.matchAll(cell)].map(([, value]) => value)));
}

const runReport = (command) =>
  execFileSync(rondoBinary, ["report", ...command.split(" ")], { env: { ...process.env, RONDO_SERVERS: node.url }, encoding: "utf8" });

/** Returns the rows of the CLI's table whose heading matches. */
function readCliTable(command, heading) {
  const lines = runReport(command).split("\n");
  const table = lines.slice(lines.findIndex((line) => heading.test(line)));
  const cells = table.map((line) => line.trimEnd().split(/ {2,}/));
  const end = cells.findIndex((row) => row.length < cells[0].length);
  return toRows(cells.slice(0, end));
}

const readCliCsv = (command) => parseCsv(runReport(`${command} -o csv`));

async function readScreen(table) {
  await table.locator("tbody tr").first().waitFor();
  return toRows(await table.locator("tr").evaluateAll((rows) => rows.map((row) => [...row.cells].map((cell) => cell.textContent))));
}

async function download(page, part, say) {
  const [file] = await Promise.all([page.waitForEvent("download"), part.getByRole("button", { name: /CSV/ }).click()]);
  return parseCsv(readFileSync(await file.path(), "utf8"), say(",", ";"));
}

/** Returns the figures of some columns. It fails if one is missing. */
function pick(rows, names) {
  assert.ok(rows.length > 0, "the table has no rows");
  for (const name of names) assert.ok(name in rows[0], `there is no column ${name} among ${Object.keys(rows[0])}`);
  return rows.map((row) => names.map((name) => toNumber(row[name])));
}

const sortBy = (name, rows) => rows.toSorted((a, b) => a[name].localeCompare(b[name]));

/** Compares a table and its CSV file with the CLI. `names` are the columns after the first, which German has under other names. */
async function assertTable(page, say, part, names, expected) {
  const screen = await readScreen(part);
  const shown = say(names, Object.keys(screen[0]).reverse().slice(1));
  assert.deepEqual(pick(screen, shown), expected, "the screen");
  assert.deepEqual(pick(await download(page, part, say), shown), expected, "the console's CSV");
}

test("fairness", async () => {
  const names = ["by turn", "as owner", "by hand", "other", "passed on", "kept", "difference", "share"];
  const expected = pick(readCliTable("turns --team sales", /^AGENT/), names);
  assert.deepEqual(expected[0], [4, 0, 0, 0, 1, 3, 0, 3.3], "Ana took a turn more than her share, and passed it on");
  assert.deepEqual(pick(readCliCsv("turns --team sales"), names.with(3, "by other routes")), expected);
  await inEveryView(browser, `${node.url}/#/reports/fairness/week/sales?fairness=agent`, async (page, say) => {
    const part = page.locator(".turns-report");
    const screen = await readScreen(part.locator("table").first());
    const shown = say(names, [...Object.keys(screen[0]).reverse().slice(1), "anteil"]);
    for (const row of screen) row[shown[7]] = /[\d.,]+$/.exec(row[shown[5]])[0]; // the share is in the cell of what was kept
    assert.deepEqual(pick(screen, shown), expected, "the screen");
    assert.deepEqual(pick(await download(page, part, say), shown), expected, "the console's CSV");
  });
});

const performance = {
  conversations: "came",
  "service level": "service level percent",
  "time to assignment": "waited median seconds",
  "first response time": "first reply median seconds",
  "next response time": "next reply median seconds",
  "resolution time": "resolution median seconds",
};

/** Returns the figures on which the CLI's table and CSV agree. */
function readCliGroups(command, by, heading, columns) {
  const groups = readCliTable(`${command} --by ${by}`, heading).filter(({ group }) => group !== "all");
  const expected = pick(sortBy("group", groups), Object.keys(columns));
  const csv = readCliCsv(command).filter((row) => groups.some(({ group }) => group === `${row.by} ${row.key}`));
  assert.deepEqual(pick(sortBy("key", csv), Object.values(columns)), expected, "the CLI's CSV");
  return expected;
}

test("performance, by team, inbox and agent", async () => {
  const { "time to assignment": _, ...ofAgents } = performance;
  const groupings = [
    ["team", performance],
    ["inbox", performance],
    ["agent", ofAgents],
  ].map(([by, columns]) => [Object.keys(columns), readCliGroups("waiting --team sales", by, /^GROUP +CONV/, columns)]);
  await inEveryView(browser, `${node.url}/#/reports/week/sales`, async (page, say) => {
    const part = page.locator(".breakdown").first();
    for (const [at, [names, expected]] of groupings.entries()) {
      await part.locator(".tabs button").nth(at).click();
      await part.locator(`.tabs button:nth-child(${at + 1})[aria-current]`).waitFor();
      await assertTable(page, say, part, names, expected);
    }
    const cards = await page.locator(".cards button b").allTextContents();
    assert.deepEqual(cards.map(toNumber), groupings[0][1][0], "the cards");
  });
});

test("performance of one tag, whose median is between its two replies", async () => {
  const expected = readCliGroups("waiting --tag invoice", "team", /^GROUP +CONV/, performance);
  const { first_reply } = (await api("GET", "/reports/waiting?tag=invoice")).all;
  assert.deepEqual([expected[0][0], expected[0][3]], [2, first_reply.mean_seconds]);
  await inEveryView(browser, `${node.url}/#/reports/week?tag=invoice`, (page, say) =>
    assertTable(page, say, page.locator(".breakdown").first(), Object.keys(performance), expected),
  );
});

test("performance of one language", async () => {
  const expected = readCliGroups("waiting --language de", "team", /^GROUP +CONV/, performance);
  assert.equal(expected[0][0], 3);
  await inEveryView(browser, `${node.url}/#/reports/week?language=de`, (page, say) =>
    assertTable(page, say, page.locator(".breakdown").first(), Object.keys(performance), expected),
  );
});

test("bots", async () => {
  const columns = {
    resolved: "bot resolved",
    "closed unanswered": "bot closed unanswered",
    "handed off": "bot handed off",
    "wait after handoff": "bot wait after handoff median seconds",
  };
  const expected = readCliGroups("waiting --team chat", "inbox", /^GROUP +RESOLVED/, columns);
  assert.deepEqual(expected[0].slice(0, 3), [1, 0, 1]);
  await inEveryView(browser, `${node.url}/#/reports/week/chat`, (page, say) =>
    assertTable(page, say, page.locator(".breakdown").nth(1), Object.keys(columns), expected),
  );
});

test("my turns", async () => {
  const command = "my-turns --agent cho";
  const names = ["by turn", "as owner", "by hand", "other", "passed on", "kept"];
  const [work] = pick(readCliTable(command, /^BY TURN/), names);
  const missed = pick(readCliTable(command, /^SKIPPED/), ["turns missed"]);
  assert.deepEqual(pick(readCliCsv(command), ["lost"]), missed);
  const check = async (page, say) => {
    const screen = await readScreen(page.locator(".turn-entries"));
    const shown = say(["turns missed"], Object.keys(screen[0]).slice(0, 1));
    assert.deepEqual(pick(screen, shown), missed, "the screen");
    assert.deepEqual(pick(await download(page, page, say), shown), missed, "the console's CSV");
    assert.deepEqual((await page.locator(".figures dd").allTextContents()).map(toNumber), work);
  };
  await inEveryView(browser, `${node.url}/#/turns`, check, { as: "cho" });
});

test("overview", async () => {
  const names = ["unassigned", "overdue", "available", "assigned", "load", "service level today"];
  const expected = pick(sortBy("team", readCliTable("overview", /^TEAM/)), names);
  const csv = sortBy("team", readCliCsv("overview"));
  assert.deepEqual(pick(csv, ["waiting", "overdue", "available", "open", "load percent", "service level percent"]), expected);
  await inEveryView(browser, `${node.url}/#/now?sort=team`, async (page, say) => {
    const screen = await readScreen(page.locator(".team-table"));
    assert.deepEqual(pick(screen, say(names, Object.keys(screen[0]).reverse().toSpliced(0, 1).toSpliced(1, 1))), expected);
  });
});

test("a released customer's wait goes on in the queue, and the CLI's problems agree with their CSV", async () => {
  await api("POST", "/agents/eli/release", { to: "requeue" });
  await eventually(async () => (await api("GET", `/conversations/${released.id}`)).assignment.state, "waiting");
  const { waiting_since, assignment } = await api("GET", `/conversations/${released.id}`);
  assert.ok(Date.parse(assignment.since) - Date.parse(waiting_since) >= 4000, "the wait has started again");
  const problems = readCliCsv("problems --team night");
  assert.ok(problems.length > 0);
  for (const { detail } of problems) assert.ok(runReport("problems --team night").includes(detail.replaceAll('"', "")), detail);
  await inEveryView(browser, `${node.url}/#/now/night`, async (page) => {
    const seconds = Math.floor((Date.now() - Date.parse(waiting_since)) / 1000) - 1;
    const shown = await page.locator(".queue-rows td:nth-child(5) bdi").textContent();
    assert.ok(toNumber(shown) >= (seconds < 60 ? seconds : seconds - (seconds % 60)), `${shown} is less than ${seconds} s`);
  });
});
