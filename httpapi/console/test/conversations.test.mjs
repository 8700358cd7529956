// The Conversations list: filters, saved views, bulk actions and the counts that link to it.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, openPage, rondoBinary, startBrowser, startCluster } from "./cluster.mjs";
import { assertAccessible, expectRows, toggleFilterOption, waitUntilEqual } from "./lists.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const [node] = cluster.others;
const api = (...request) => callApi(node, ...request);

let serial = 0;
const createConversation = async (name, inbox, more = {}) =>
  (await api("POST", "/conversations", { id: `c${++serial}`, inbox, from: { address: `c${serial}@example.com`, name }, ...more }))
    .conversation;
const getConversation = (id) => api("GET", `/conversations/${id}`);
const countConversations = async (query) => (await api("GET", `/conversations/count?${query}`)).count;

await api("PUT", "/agents/sam", { name: "Sam Lead", role: "supervisor" });
await api("PUT", "/teams/night", { name: "Night", members: [{ agent: "hiro" }], supervisors: [{ agent: "sam" }] }); // hiro is away
await api("PUT", "/inboxes/web", { name: "Web form", assignment: { mode: "rotation", team: "night" } });
const ann = await createConversation("Ann", "sms", { tags: ["vip"] }); // chris
const bob = await createConversation("Bob", "sms", { priority: 5 }); // mallory
const cem = await createConversation("Cem", "web");
const dia = await createConversation("Dia", "sms", { direction: "outbound" });
const eva = await createConversation("Eva", "sms");
await api("POST", `/conversations/${eva.id}/snooze`, { until: new Date(Date.now() + 3_600_000).toISOString() });
await api("PUT", `/conversations/${bob.id}/followers/sam`);

const page = await openPage(browser, `${node.url}/#/conversations`, { as: "sam", bypassCSP: true, reducedMotion: "reduce" });
const goTo = (route) => page.goto(`${node.url}/#/${route}`);
const button = (name, within = page) => within.getByRole("button", { name, exact: true });
const dialog = page.locator("dialog[open]");
const tab = (name) =>
  page
    .getByRole("navigation", { name: "Views" })
    .getByRole("link", { name: new RegExp(`^${name}( \\d+)?$`) })
    .click();

async function openOtherView(name) {
  await page.getByRole("button", { name: "More views" }).click();
  await dialog.getByRole("link", { name }).click();
}

/** Waits for a bulk action to end with a summary, and closes its dialog. */
async function waitForBulkSummary(summary) {
  await dialog.getByText(summary, { exact: true }).waitFor();
  const results = await dialog.locator("tbody tr").allInnerTexts();
  await button("Done").click();
  return results.map((text) => text.replace(/\s+/g, " ").trim());
}

async function confirmBulkAction(summary) {
  await button("Apply").click();
  return waitForBulkSummary(summary);
}

test("S4.4 S4.23 the assignee filter is kept in the URL and survives a reload", async () => {
  await expectRows(page, ["Bob", "Ann", "Cem", "Dia"]); // without deadlines, a higher priority comes first
  await toggleFilterOption(page, "Assignee", "Chris Alder");
  await expectRows(page, ["Ann"]);
  assert.match(page.url(), /assignee=chris/);
  await page.reload();
  await expectRows(page, ["Ann"]);
  await toggleFilterOption(page, "Assignee", "None");
  await expectRows(page, ["Ann", "Cem", "Dia"]);
  await page.goBack();
  await expectRows(page, ["Ann"]);
});

test("every filter works by click and as a link, and columns sort", async () => {
  for (const [facet, option, query, rows] of [
    ["Team", "Night", "team=night", ["Cem"]],
    ["Inbox", "Web form", "inbox=web", ["Cem"]],
    ["Priority", "High", "priority=6,5,4", ["Bob"]],
    ["Tag", "vip", "tag=vip", ["Ann"]],
    ["Older than", "1 h", "older_than=1h", []],
    ["Status", "Snoozed", "status=open,snoozed", ["Ann", "Bob", "Cem", "Dia", "Eva"]],
  ]) {
    await goTo("conversations");
    await toggleFilterOption(page, facet, option);
    await expectRows(page, rows);
    assert.ok(page.url().includes(query), page.url());
  }
  await goTo("conversations?older_than=0s&inbox=sms&sort=-opened_at");
  await expectRows(page, ["Dia", "Bob", "Ann"]);
  await page.getByRole("columnheader").getByRole("button", { name: "Priority" }).click();
  await expectRows(page, ["Bob", "Ann", "Dia"]);
  await openOtherView("Snoozed");
  await expectRows(page, ["Eva"]);
  await goTo("conversations?team=missing");
  await page
    .getByRole("alert")
    .getByText(/missing/)
    .waitFor();
});

test("the search narrows the list, and the export holds the same rows with names", async () => {
  await goTo("conversations");
  const search = page.getByLabel("Search customers");
  for (const [text, rows] of [
    ["nobody", []],
    [cem.id, ["Cem"]],
    ["bo", ["Bob"]],
  ]) {
    await search.fill(text);
    await expectRows(page, rows);
  }
  await api("PUT", `/conversations/${bob.id}/tags/+1`);
  const [download] = await Promise.all([page.waitForEvent("download"), button("Export CSV").click()]);
  const [header, ...rows] = readFileSync(await download.path(), "utf8")
    .trim()
    .split("\r\n");
  assert.match(header, /^Customer,.*,Assignee,Team,Priority,/);
  assert.deepEqual(
    rows.map((row) => row.split(",").slice(0, 7).join()),
    ["Bob,SMS,'+1,Open,Mallory Quinn,Sales,High +1"],
  );
  await api("DELETE", `/conversations/${bob.id}/tags/+1`);
});

test("S1.15 S1.17 outbound conversations have their own list, and are unassigned until the reply", async () => {
  await openOtherView("Outbound");
  await expectRows(page, ["Dia"]);
  const row = page.getByRole("row", { name: /Dia/ });
  await row.getByText("Unassigned").waitFor();
  await api("POST", `/conversations/${dia.id}/messages`, { id: "reply", direction: "inbound" });
  await row.getByText("Chris Alder").waitFor();
});

test("S4.26 the list can be filtered by follower", async () => {
  await goTo("conversations");
  await toggleFilterOption(page, "Follower", "Sam Lead");
  await expectRows(page, ["Bob"]);
});

test("S4.2 S4.3 a supervisor who takes no turns sees and claims the team's unassigned conversations", async () => {
  await goTo("inbox/team");
  await page.locator(".conversations tbody tr", { hasText: "Cem" }).waitFor();
  await goTo("conversations");
  await tab("Unassigned");
  await page.getByRole("link", { name: "Cem" }).click();
  await page.getByRole("button", { name: "Claim" }).click();
  await page.getByText("Cem assigned to you.").waitFor();
  await goTo("conversations?assignee=me");
  await expectRows(page, ["Cem"]);
});

test("S4.7 a filter is saved as a personal view, shared with a team, and deleted", async () => {
  await goTo("conversations?assignee=mallory&older_than=0s&sort=-priority");
  await button("Save view").click();
  await page.getByLabel("View name").fill("Mine"); // the id of a built-in view
  await button("Save").click();
  await page.getByText("View Mine saved.").waitFor();
  const saved = async () => (await api("GET", "/views")).items.map(({ owner, team, filter, sort }) => [owner, team, filter, sort]);
  assert.deepEqual(await saved(), [["sam", null, "assignee=mallory&status=open&opened_before=0s", "-priority"]]);

  await tab("All open");
  await button("Saved views").click();
  await dialog.getByRole("button", { name: /^Mine/ }).click();
  await expectRows(page, ["Bob"]);
  await toggleFilterOption(page, "Team", "Sales");
  await button("Update view").click();
  await page.getByLabel("Visible to").selectOption("Team Sales");
  await button("Save").click();
  await button("Edit view").waitFor();
  assert.deepEqual(await saved(), [[null, "sales", "assignee=mallory&team=sales&status=open&opened_before=0s", "-priority"]]);

  const member = await openPage(browser, `${node.url}/#/conversations?view=view-mine`, { as: "chris" });
  await expectRows(member, ["Bob"]);
  assert.equal(await button("Delete view", member).count(), 0);
  await member.close();

  await button("Delete view").click();
  await button("Delete").click();
  await waitUntilEqual(saved, []);
});

test("bulk actions report a result for each row", async () => {
  await goTo("conversations?inbox=sms&sort=opened_at");
  await expectRows(page, ["Ann", "Bob", "Dia"]);
  for (const key of "jxjx") await page.keyboard.press(key);
  await page.getByText("2 selected").waitFor();
  await assertAccessible(page);
  await button("Edit tags").click();
  await dialog.getByLabel("Tag").fill("vip");
  await button("Add tag").click();
  await button("Apply").click();
  await button("Done").waitFor();
  await assertAccessible(page);
  assert.deepEqual(await waitForBulkSummary("Changed: 1 · Unchanged: 1"), [
    "Ann Unchanged Assigned to Chris Alder.",
    "Bob Changed Assigned to Mallory Quinn.",
  ]);

  await page.getByLabel("Select Ann").click();
  await page.getByLabel("Select Dia").click({ modifiers: ["Shift"] });
  await button("Assign").click();
  await dialog.getByRole("button", { name: "Emeka Obi" }).click(); // has a capacity of 2
  assert.equal((await confirmBulkAction("Changed: 3"))[2], "Dia Changed Assigned to Emeka Obi. Over capacity.");

  await page.getByLabel("Select Dia").click();
  await button("Set priority").click();
  await button("Urgent").click();
  await confirmBulkAction("Changed: 1");
  assert.equal((await getConversation(dia.id)).priority, 7);

  await page.getByLabel("Select all rows").click();
  await button("Transfer").click();
  await dialog.getByRole("button", { name: "Night" }).click();
  await confirmBulkAction("Changed: 3");
  assert.equal(await countConversations("team=night&state=waiting"), 3);

  await page.getByLabel("Select all rows").click();
  await button("Requeue").click();
  await confirmBulkAction("Unchanged: 3");
});

test("a bulk action does not take a conversation that was claimed in the meantime", async () => {
  await goTo("conversations?assignee=none");
  await expectRows(page, ["Dia", "Bob", "Ann"]);
  await page.getByLabel("Select all rows").click();
  const claimFirst = async (route) => {
    await api("POST", `/conversations/${ann.id}/claim`, { agent: "chris" });
    await route.continue();
  };
  await page.route("**/v1/batch", claimFirst, { times: 1 });
  await button("Assign").click();
  await dialog.getByRole("button", { name: "Mallory Quinn" }).click();
  assert.equal((await confirmBulkAction("Changed: 2 · Failed: 1"))[0], "Ann Failed The assignee has changed in the meantime.");
  assert.equal((await getConversation(ann.id)).assignee, "chris");
});

test("counts link to their lists, and the agents list filters and sorts", async () => {
  await goTo("inboxes");
  await page.locator("li", { hasText: "Web form" }).getByRole("link", { name: "1 open" }).click();
  await expectRows(page, ["Cem"]);
  await goTo("teams");
  await page.locator("main li", { hasText: "Night" }).getByRole("link", { name: "4 open" }).click();
  await expectRows(page, ["Dia", "Bob", "Ann", "Cem"]);
  await goTo("teams");
  await page.locator("main li", { hasText: "Sales" }).getByRole("link", { name: "3 agents" }).click();
  const agents = () => page.locator("tbody td:first-child b").allInnerTexts();
  await waitUntilEqual(agents, ["Chris Alder", "Mallory Quinn", "UK Team"]);
  await page.getByRole("columnheader").getByRole("button", { name: "Open" }).click();
  await waitUntilEqual(agents, ["Mallory Quinn", "Chris Alder", "UK Team"]);
  await page
    .getByRole("row", { name: /Mallory/ })
    .locator(".load")
    .click();
  await expectRows(page, ["Dia", "Bob"]);
  await goTo("people");
  await toggleFilterOption(page, "Status", "Away");
  await waitUntilEqual(agents, ["Hiro Tanaka"]);
});

test("a supervisor reassigns or releases all conversations of an absent agent", async () => {
  await goTo("people/mallory");
  await page.getByRole("link", { name: "2 open conversations" }).waitFor();
  await page.getByRole("link", { name: "Reassign conversations" }).click();
  await button("Assign").click();
  await dialog.getByRole("button", { name: "Ben Carter" }).click();
  await confirmBulkAction("Changed: 2");
  await goTo("people/ben");
  await button("Requeue all conversations").click();
  await button("Set unavailable and requeue").click();
  await page.getByRole("link", { name: "0 open conversations" }).waitFor();
  assert.equal((await getConversation(cem.id)).assignee, "sam");
});

test("the CLI applies an action to everything that matches", async () => {
  const cli = (...words) =>
    execFileSync(rondoBinary, ["conversation", ...words, "--server", node.url], { encoding: "utf8", stdio: "pipe" });
  cli("bulk", "tag", "vip", "--inbox", "sms");
  assert.equal(await countConversations("tag=vip"), 2, "without --yes nothing changes");
  assert.equal(cli("bulk", "tag", "vip", "--inbox", "sms", "--yes"), `${ann.id}  unchanged\n${bob.id}  unchanged\n${dia.id}  changed\n`);
  cli("bulk", "assign", "emeka", "--assignee", "chris", "--yes");
  assert.equal(cli("bulk", "close", "--assignee", "emeka", "--yes"), `${ann.id}  changed\n`);
  const closedToo = ["--tag", "vip", "--status", "open,closed", "--yes"];
  assert.throws(() => cli("bulk", "priority", "3", ...closedToo), /2 changed, 0 unchanged, 1 rejected/);
  assert.match(cli("count", "--status", "open,closed", "--group-by", "inbox"), /sms +3\nweb +1/);
});

test("the list filters and sorts by service level, and a queued conversation shows its position", async () => {
  for (const [inbox, seconds] of Object.entries({ slow: 3600, fast: 1 })) {
    const assignment = { mode: "rotation", team: "night" };
    await api("PUT", `/inboxes/${inbox}`, { name: inbox, assignment, service_level: { within_seconds: seconds } });
    await createConversation(`Customer of ${inbox}`, inbox, { priority: 9 });
  }
  await goTo("conversations?sla=breached");
  await expectRows(page, ["Customer of fast"]);
  await page.getByRole("cell", { name: /overdue$/ }).waitFor();
  await goTo("conversations?priority=9&inbox=slow,fast");
  await expectRows(page, ["Customer of fast", "Customer of slow"]); // without a sort order, the most urgent is first
  await openOtherView("Reply due");
  await expectRows(page, ["Customer of fast", "Customer of slow"]);
  await page.getByRole("link", { name: "Customer of fast" }).click();
  const panel = page.getByRole("complementary", { name: "Details" });
  await panel.getByText("Position 2").waitFor();
  await api("POST", `/conversations/c${serial - 1}/close`);
  await panel.getByText("Position 1").waitFor();
  await panel.getByText(/overdue$/).waitFor();
});

test("a long list needs few requests under live events, and a bulk action over all matches survives a failover", async () => {
  const many = 450;
  await goTo("conversations?tag=storm");
  await expectRows(page, []);
  const requests = [];
  page.on("request", (request) => requests.push(new URL(request.url()).pathname));
  const began = Date.now();
  for (let index = 0; index < many; index += 10)
    await Promise.all(Array.from({ length: 10 }, (_, n) => createConversation(`Customer ${index + n}`, "web", { tags: ["storm"] })));
  await page.getByText(`${many} conversations`).waitFor();
  const seconds = Math.ceil((Date.now() - began) / 1000);
  for (const path of ["/v1/conversations", "/v1/conversations/count", "/v1/customers"]) {
    const sent = requests.filter((request) => request === path).length;
    assert.ok(sent <= seconds + 3, `${sent} requests for ${path} in ${seconds} s`);
  }
  assert.ok((await page.locator("tbody tr").count()) < 50);

  // Back restores a position beyond the first page, both from the detail pane and from another screen.
  const list = page.locator(".conversations");
  const scrollTop = () => list.evaluate((box) => box.scrollTop);
  await waitUntilEqual(
    () =>
      list.evaluate((box) => {
        box.scrollTop = 13_000;
        return box.scrollTop;
      }),
    13_000,
  );
  // Playwright scrolls the list when it retries a real click.
  await page.locator('[aria-rowindex="254"] a').dispatchEvent("click");
  await page.getByText(`253 of ${many}`).waitFor();
  await button("Next conversation").click();
  await page.getByText(`254 of ${many}`).waitFor();
  await page.goBack();
  await page.locator(".pane").waitFor({ state: "detached" });
  assert.equal(await scrollTop(), 13_000);
  await page.getByRole("link", { name: "Teams", exact: true }).click();
  await list.waitFor({ state: "detached" });
  await page.goBack();
  await waitUntilEqual(scrollTop, 13_000);

  await page.getByLabel("Select all rows").click();
  await button(`Select all ${many} that match`).click();
  await page
    .getByLabel(/^Select Customer/)
    .first()
    .click();
  await button("Close").click();
  await dialog.getByText(`This applies to ${many - 1} conversations.`).waitFor();
  // The first batch is applied, but the leader dies and the response is lost. Sent again under new keys, its rows would be unchanged.
  const loseResponse = async (route) => {
    await route.fetch();
    process.kill(cluster.leader.pid, "SIGKILL");
    await route.abort();
  };
  await page.route("**/v1/batch", loseResponse, { times: 1 });
  await button("Apply").click();
  await dialog.getByRole("progressbar").waitFor();
  await waitForBulkSummary(`Changed: ${many - 1}`);
  assert.equal(await countConversations("tag=storm&status=open"), 1);
  assert.deepEqual(page.pageErrors, []);
});
