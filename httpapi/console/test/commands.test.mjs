// What is copied as a command does in a shell what the console does.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runnerImport } from "vite";
import { callApi, openPage, rondoBinary, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";
import { createByName } from "./desk.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const node = cluster.leader;

/** Opens the commands of the toast or of the save bar, and copies one. */
async function copyCommand(page, place, name) {
  await page.locator(place).getByRole("button", { name: "Show as command" }).click();
  await page.getByRole("button", { name }).click();
  await page.getByText("Copied").waitFor();
  const text = await page.evaluate(() => navigator.clipboard.readText());
  await page.keyboard.press("Escape");
  return text;
}

const permissions = ["clipboard-read", "clipboard-write"];
const env = { ...process.env, RONDO_BINARY: rondoBinary, RONDO_SERVERS: node.url };
const prelude = 'rondo() { "$RONDO_BINARY" "$@"; }\n'; // the binary may have any file name
const runShell = (command) => execFileSync("sh", ["-c", prelude + command], { env, encoding: "utf8", stdio: ["ignore", "pipe", "pipe"] });

test("what was done is copied as curl, and as a command", async () => {
  const { conversation } = await sendCustomerMessage(node, "Ann Lee");
  const page = await openPage(browser, `${node.url}/#/story/${conversation.id}`, { permissions });
  await page.getByRole("button", { name: "Close" }).click();
  await page.getByText("Conversation with Ann Lee closed.").waitFor();
  for (const name of ["Copy as curl", "Copy as CLI command"]) {
    const command = await copyCommand(page, "#toast", name);
    await callApi(node, "POST", `/conversations/${conversation.id}/reopen`);
    runShell(command);
    assert.equal((await callApi(node, "GET", `/conversations/${conversation.id}`)).status, "closed", command);
  }
  assert.deepEqual(page.pageErrors, []);
});

test("a change is copied before it is saved, and a shell takes all that people write", async () => {
  const page = await openPage(browser, `${node.url}/#/teams/sales`, { permissions });
  const name = `Ann's "best" $HOME \`id\` \\ team`;
  for (const [expected, way] of [
    [name, "Copy as curl"],
    [`${name}!`, "Copy as CLI command"],
  ]) {
    await page.getByLabel("Name", { exact: true }).fill(expected);
    runShell(await copyCommand(page, ".save", way));
    assert.equal((await callApi(node, "GET", "/teams/sales")).name, expected);
    await page.locator(".save").waitFor({ state: "hidden" }); // there is nothing left to save
  }
  assert.deepEqual(page.pageErrors, []);
});

// What the console says of a call, what is typed for it, and where one sees that it was done.
const calls = [
  [
    "PUT /v1/agents/{id}/presence",
    ["chloe"],
    { status: "away", reason: "it's late", until: null },
    "agent away chloe --reason 'it'\\''s late'",
    "/agents/chloe",
  ],
  ["PUT /v1/agents/{id}/presence", ["chloe"], { status: "in_break", reason: null }, "agent break chloe", "/agents/chloe"],
  [
    "PATCH /v1/agents/{id}",
    ["chloe"],
    { skills: ["tax", "vip"], limits: { open: 7 } },
    "agent set chloe --skills tax,vip --max-open 7",
    "/agents/chloe",
  ],
  [
    "PATCH /v1/agents/{id}",
    ["chloe"],
    { fields: { seat: "by the window" } },
    `agent edit chloe --set '/fields/seat="by the window"'`,
    "/agents/chloe",
  ],
  ["PATCH /v1/agents/{id}", ["chloe"], { email: null, onboarded: false }, "agent set chloe --email= --onboarded=false", "/agents/chloe"],
  [
    "PATCH /v1/teams/{id}",
    ["support"],
    { rotation: { strategy: "least_open", drain_burst: 2 } },
    "team set support --strategy least_open --drain-burst 2",
    "/teams/support",
  ],
  [
    "PATCH /v1/teams/{id}",
    ["support"],
    {
      members: [
        { agent: "ana", group: null },
        { agent: "ben", weight: 3 },
      ],
    },
    "team set support --members ana,ben=3",
    "/teams/support",
  ],
  [
    "PATCH /v1/connectors/{id}",
    ["whatsapp"],
    { name: "Sales", opens: false },
    "connector set whatsapp --name Sales --opens=false",
    "/connectors/whatsapp",
  ],
  [
    "PATCH /v1/connectors/{id}",
    ["whatsapp"],
    { settings: { address: "https://rondo.example.com/in" } },
    `connector edit whatsapp --set '/settings/address="https://rondo.example.com/in"'`,
    "/connectors/whatsapp",
  ],
  ["PUT /v1/teams/{id}/members/{agent}", ["support", "chloe"], {}, "team members add support chloe", "/teams/support"],
  ["DELETE /v1/teams/{id}/members/{agent}", ["support", "chloe"], {}, "team members remove support chloe", "/teams/support"],
  [
    "PUT /v1/cluster/retention",
    [],
    { closed_days: 90, archive: "none" },
    "cluster retention --closed 90 --archive none",
    "/cluster/retention",
  ],
  ["PUT /v1/cluster/retention", [], { closed_days: null, archive: null }, "cluster retention --closed forever", "/cluster/retention"],
  [
    "PUT /v1/cluster/inactive-retention",
    [],
    { conversation_days: 90, contact_days: null },
    "cluster retention --inactive-conversations 90 --inactive-contacts forever",
    "/cluster/inactive-retention",
  ],
];

test("a command does what its call does", async () => {
  const { module } = await runnerImport("./src/data/command.ts", { logLevel: "error" });
  const entries = JSON.parse(readFileSync(new URL("../src/data/commands.json", import.meta.url), "utf8"));
  await callApi(node, "PUT", "/connectors/whatsapp", { name: "WhatsApp", kind: "whatsapp", inbox: "sms" });
  for (const [name, parts, body, expected, place] of calls) {
    const command = module.toCliCommand({ name, parts, query: {}, body }, entries);
    assert.equal(command, `rondo ${expected}`);
    runShell(command);
    const after = await callApi(node, "GET", place);
    const [method, path] = name.split(" ");
    const address = parts.reduce((filled, part) => filled.replace(/\{\w+\}/, part), path.replace("/v1", ""));
    // What is gone cannot go again; everything else may be repeated.
    await callApi(node, method, address, body).catch((refused) => assert.match(`${refused}`, /^Error: DELETE .* 404/));
    const repeated = await callApi(node, "GET", place);
    for (const times of [after, repeated]) for (const key of ["revision", "index", "seq", "now", "term"]) delete times[key];
    for (const { presence } of [after, repeated]) if (presence) delete presence.since;
    assert.deepEqual(repeated, after, command);
  }
  const to = cluster.others[0].id;
  const command = module.toCliCommand({ name: "POST /v1/cluster/transfer", parts: [], query: {}, body: { to } }, entries);
  assert.equal(runShell(command), `${to} is the leader\n`);
});

test("what no command can do has none", async () => {
  const { module } = await runnerImport("./src/data/command.ts", { logLevel: "error" });
  const entries = JSON.parse(readFileSync(new URL("../src/data/commands.json", import.meta.url), "utf8"));
  const none = (name, parts, body) => assert.equal(module.toCliCommand({ name, parts, query: {}, body }, entries), undefined);
  none("PATCH /v1/tokens/{id}", ["a"], { name: "b" });
  none("POST /v1/conversations/{id}/close", ["c"], { unknown: 1 });
  none("POST /v1/conversations/{id}/close", ["-c"], {});
});

test("all that was done in a tab is a script", async () => {
  const page = await openPage(browser, `${node.url}/#/people`, { permissions });
  await createByName(page, "Create agent", "Zoë O'Neil");
  await page.locator("h1 input").waitFor();
  await page
    .getByRole("button", { name: "Viewing as" })
    .or(page.getByRole("button", { name: "Select an agent" }))
    .first()
    .click();
  await page.getByRole("button", { name: "Changes as a script" }).click();
  const script = await page.locator("main pre").textContent();
  runShell(script.replaceAll("zoe-o-neil", "zoe-again"));
  assert.equal((await callApi(node, "GET", "/agents/zoe-again")).name, "Zoë O'Neil");
  assert.deepEqual(page.pageErrors, []);
});
