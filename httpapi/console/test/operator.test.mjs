// What the operator sees and does: the lead is handed over, a node dies, one is added, and
// programs are let in.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { callApi, openPage, rondoBinary, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";
import { createByName } from "./desk.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const [first] = cluster.nodes;

/** The id of the node that stands on top of the ring, by where it is drawn. */
const topNodeId = (page) =>
  page.evaluate(() => {
    const seats = [...document.querySelectorAll(".leader .seat")];
    seats.sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top);
    return seats[0]?.textContent;
  });
const waitForTopNode = (page, id) =>
  page.waitForFunction((expected) => {
    const seats = [...document.querySelectorAll(".leader .seat")];
    seats.sort((a, b) => a.getBoundingClientRect().top - b.getBoundingClientRect().top);
    return seats[0]?.textContent === expected;
  }, id);
const waitForSummary = (page, text) => page.locator(".says", { hasText: text }).waitFor();

test("the lead is handed over, and the ring turns", async () => {
  const page = await openPage(browser, first.url);
  await page.locator("h1").waitFor();
  await page.keyboard.press("g");
  await page.keyboard.press("c");
  await waitForSummary(page, "All 3 nodes are healthy. The cluster can tolerate 1 node failure.");
  assert.equal(await topNodeId(page), cluster.leader.id);
  const next = cluster.others[1].id;
  await page.getByRole("listitem", { name: next }).getByRole("button", { name: "Transfer leadership" }).click();
  await page.getByText(`${next} is the leader.`).waitFor();
  await waitForTopNode(page, next);
  const { leader } = await callApi(first, "GET", "/cluster");
  assert.equal(leader, next);
  assert.deepEqual(page.pageErrors, []);
});

test("a node that is cut off does not claim that the quorum is lost, and notices are listed", async () => {
  const health = await callApi(first, "GET", "/cluster/health");
  const silent = { reachable: false, healthy: false, failing: [{ name: "response", detail: "no response" }] };
  const json = {
    ...health,
    state: "stopped",
    says: "n1 cannot reach n2, n3.",
    notices: ["n2 cannot reach the receiver."],
    to_do: [{ do: "start_node", node: "n3", says: "Start n3 again." }],
    nodes: health.nodes.map((node) => (node.id === first.id ? node : { ...node, ...silent })),
  };
  const page = await openPage(browser, `${first.url}/#/cluster`);
  await page.route("**/v1/cluster/health", (route) => route.fulfill({ json }));
  await waitForSummary(page, json.says);
  assert.deepEqual(await page.locator(".verdict li", { hasText: /n\d/ }).allTextContents(), json.notices);
  await page.close();
});

test("a region that holds the quorum for now is named", async () => {
  const json = { ...(await callApi(first, "GET", "/cluster/health")), quorum_site: "eu" };
  const page = await openPage(browser, `${first.url}/#/cluster`);
  await page.route("**/v1/cluster/health", (route) => route.fulfill({ json }));
  await page.getByText("For now, eu holds a quorum").waitFor();
  await page.close();
});

/** Shows the cluster as if its nodes were where `places` says; all else is true. */
const mockNodeRegions = (page, places) =>
  page.route("**/v1/cluster/health", async (route) => {
    const response = await route.fetch();
    const json = await response.json();
    for (const node of json.nodes) Object.assign(node, places[node.id]);
    await route.fulfill({ response, json });
  });

test("nodes far away stand in their regions, and say how far behind they are", async () => {
  const page = await openPage(browser, first.url);
  const behind = { healthy: false, lag_entries: 70, lag_bytes: 18 << 20, lag_ms: 90_000 };
  await mockNodeRegions(page, {
    n1: { region: "eu", round_trip_us: 0 },
    n2: { region: "us", round_trip_us: 89_400, ...behind, pace: "catches_up", caught_up_in_ms: 20_000 },
    n3: { region: "asia", round_trip_us: 161_000, ...behind, pace: "stuck" },
  });
  await page.goto(`${first.url}/#/cluster`);
  const asia = page.locator("section", { has: page.getByRole("heading", { name: "asia" }) });
  await asia.getByText("stalled, 18 MiB behind").waitFor();
  await asia.getByText("161 ms").waitFor();
  await asia.getByText("70 entries, 18 MiB, 1 min").waitFor();
  assert.equal(await asia.getByRole("listitem").count(), 1);
  await page.getByRole("listitem", { name: "n2" }).getByText("catching up, 18 MiB behind, about 20 s left").waitFor();
  await page.getByRole("listitem", { name: "n1" }).getByText("connected node").waitFor();
  await page.unrouteAll({ behavior: "wait" });
  await page.getByRole("heading", { name: "asia" }).waitFor({ state: "detached" });
  assert.deepEqual(page.pageErrors, []);
});

test("a backup is saved, and is what rondo can read", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster/backups`);
  const coming = page.waitForEvent("download");
  await page.getByRole("button", { name: "Download snapshot" }).click();
  const file = await (await coming).path();
  await page.getByText(/Downloaded rondo-\d+\.snapshot/).waitFor();
  assert.match(execFileSync(rondoBinary, ["snapshot", "inspect", file], { encoding: "utf8" }), /agents/);
  assert.deepEqual(page.pageErrors, []);
});

test("old conversations are forgotten when somebody has read what that means", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster`);
  const part = page.getByRole("region", { name: "Conversation retention" });
  await part.getByText("Closed conversations are kept indefinitely").waitFor();
  const days = part.getByLabel("Keep closed conversations");
  const save = part.getByRole("button", { name: "Save" });
  await days.fill("3");
  await part.locator(".save").getByText("Enter a whole number from 7 to 36,500.").waitFor();
  assert.equal(await save.isEnabled(), false);
  await days.fill("90");
  await part.getByText(/no activity since .* will be deleted.* This cannot be undone\. Each conversation will be archived/).waitFor();
  await part.getByText("Backups are not configured.").waitFor();
  await save.click();
  await part.getByText("expired conversations cannot be archived").waitFor();
  assert.equal((await callApi(first, "GET", "/cluster/retention")).closed_days, null);
  await part.getByLabel("Archive before deleting").click();
  await part.getByText("This cannot be undone. Conversations are not archived.").waitFor();
  await save.click();
  await part.getByText("deleted after 90 days of inactivity").waitFor();
  const { closed_days, archive } = await callApi(first, "GET", "/cluster/retention");
  assert.deepEqual({ closed_days, archive }, { closed_days: 90, archive: "none" });

  await days.fill("");
  await part.getByText("No more conversations will be deleted.").waitFor();
  await save.click();
  await part.getByText("Closed conversations are kept indefinitely").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the periods of inactive data show their effect before they are saved", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster`);
  const part = page.getByRole("region", { name: "Inactive conversations and contacts" });
  const save = part.getByRole("button", { name: "Save" });
  const contacts = part.getByLabel("Delete contacts after");
  await contacts.fill("3");
  await part.locator(".save").getByText("Enter a whole number from 7 to 36,500.").waitFor();
  assert.equal(await save.isEnabled(), false);
  await contacts.fill("730");
  await part.getByText("Contacts to delete now: 0 (with an owner: 0).").waitFor();
  await part.getByLabel("Close conversations after").fill("90");
  await part.getByText("Conversations to close now: 0 (leads: 0).").waitFor();
  assert.equal((await callApi(first, "GET", "/cluster/inactive-retention")).contact_days, null);
  await save.click();
  await part.getByText("Contacts are deleted after 730 days of inactivity.").waitFor();
  assert.equal((await callApi(first, "GET", "/cluster/inactive-retention")).conversation_days, 90);
  assert.deepEqual(page.pageErrors, []);
});

test("what keeps old conversations from being forgotten stands there", async () => {
  const page = await openPage(browser, first.url);
  await page.route("**/v1/cluster/retention", (route) =>
    route.fulfill({
      json: { closed_days: 365, archive: "backups", revision: 7, forgotten: 12, due: 10_000, problem: "the disk of the backups is full" },
    }),
  );
  await page.goto(`${first.url}/#/cluster`);
  await page.getByText("Deletion is on hold: the disk of the backups is full").waitFor();
  await page.getByText("Deleted so far: 12. Due for deletion: 10,000 or more.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("webhooks wait after a restore, and are called again by a click", async () => {
  await callApi(first, "POST", "/cluster/pause", {});
  const page = await openPage(browser, `${first.url}/#/cluster`);
  await page.getByText("Webhook deliveries are paused.").waitFor();
  await page.getByRole("button", { name: "Resume deliveries" }).click();
  await page.getByText("Webhook deliveries resumed.").waitFor();
  const { outgoing } = await callApi(first, "GET", "/cluster/health");
  assert.equal(outgoing.paused, false);
  assert.deepEqual(page.pageErrors, []);
});

test("a node is added by what stands there to copy, and is removed again", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster`);
  await page.getByText("Add a node", { exact: true }).click();
  await page.getByLabel("Host name or IP address").fill("127.0.0.1");
  const command = await page.locator(".steps pre").textContent();
  const words = command.split(" ").slice(1);
  words[words.indexOf("--data-dir") + 1] = join(mkdtempSync(join(tmpdir(), "rondo-")), "n4");
  const node = spawn(rondoBinary, words, { stdio: "ignore" });
  after(async () => {
    if (node.exitCode !== null) return;
    node.kill("SIGKILL");
    await once(node, "exit");
  });
  const address = words[words.indexOf("--http-listen") + 1];
  for (let attempts = 0; attempts < 100 && !(await fetch(`http://${address}/livez`).catch(() => undefined)); attempts++)
    await new Promise((done) => setTimeout(done, 100));
  await page.getByRole("button", { name: "Add n4 to the cluster" }).click();
  await page.getByText("n4 joined the cluster.").waitFor();
  const row = page.getByRole("listitem", { name: "n4" });
  await row.getByText("non-voter").waitFor();
  await row.getByRole("button", { name: "Remove" }).click();
  await page.getByText("n4 does not count toward quorum.").waitFor();
  await page.getByRole("button", { name: "Remove n4 permanently" }).click();
  await row.waitFor({ state: "detached" });
  assert.deepEqual(page.pageErrors, []);
});

test("a token is made and narrowed, and lets a program do no more than that", async () => {
  let page = await openPage(browser, `${first.url}/#/cluster/access`);
  await page.getByText("Access control is off").waitFor();
  await createByName(page, "Create token", "The gateway");
  const secret = await page.locator(".secret pre").textContent();
  await page.getByRole("button", { name: "Allowed inboxes" }).click();
  await page.locator("dialog").getByRole("button", { name: "sms" }).click();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
  assert.deepEqual(page.pageErrors, []);
  await page.close();
  const shows = (token) => ({ Authorization: `Bearer ${token}` });
  const admin = (await callApi(first, "POST", "/access/start", {})).token.secret;
  await sendCustomerMessage(first, "Ann Lee", "sms", shows(secret));
  await assert.rejects(sendCustomerMessage(first, "Bob Ray", "chat", shows(secret)), /40[34]/);
  await assert.rejects(callApi(first, "GET", "/agents", undefined, shows(secret)), /403/);
  await callApi(first, "POST", "/access/stop", {}, shows(admin));

  page = await openPage(browser, `${first.url}/#/cluster/audit`);
  await page.locator(".audit li", { hasText: "added a message to inbox SMS" }).first().waitFor();
  await page.getByLabel("Outcome").selectOption("refused");
  await page.locator(".audit li", { hasText: "token:the-gateway" }).filter({ hasText: "attempted" }).first().waitFor();
  await page.locator(".audit li", { hasNotText: "Rejected" }).first().waitFor({ state: "detached" });

  await page.goto(`${first.url}/#/cluster/access/the-gateway`);
  assert.equal(await page.locator(".secret").count(), 0); // it was shown once
  await page.getByRole("button", { name: "Revoke token" }).click();
  await page.locator("dialog").getByRole("button", { name: "Revoke token" }).click();
  await page.getByText("The gateway revoked.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a token can have selected permissions instead of a role", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster/access`);
  await page.getByRole("button", { name: "Create token" }).click();
  await page.getByLabel("Token name").fill("Prometheus");
  await page.getByLabel("Role").selectOption({ label: "Selected permissions" });
  await page.getByRole("button", { name: "None selected" }).click();
  await page.getByRole("button", { name: "metrics.read", exact: true }).click();
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Create", exact: true }).click();
  await page.locator(".secret pre").waitFor();
  assert.deepEqual((await callApi(first, "GET", "/tokens/prometheus")).permissions, ["metrics.read"]);

  await page.getByLabel("Role").selectOption("auditor");
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
  assert.equal((await callApi(first, "GET", "/tokens/prometheus")).role, "auditor");
  assert.deepEqual(page.pageErrors, []);
});

test("when a node dies the first sentence says what to do, and what one more would cost", async () => {
  const page = await openPage(browser, `${first.url}/#/cluster`);
  await waitForSummary(page, "All 3 nodes are healthy.");
  const dead = cluster.nodes[1];
  process.kill(dead.pid, "SIGKILL");
  await waitForSummary(page, "Degraded, but still assigning conversations. The cluster cannot tolerate a node failure.");
  await page.getByText(`${dead.id} is unreachable. Restart it. If the machine is permanently lost, remove the node`).waitFor();
  await page.getByText("If n3 fails, quorum is lost and assignments stop until a node recovers.").waitFor();
  process.kill(cluster.nodes[2].pid, "SIGKILL");
  await waitForSummary(page, "Quorum lost, so assignments have stopped. Healthy voters: 1 of 3, 2 required.");
  await page.getByText("follow the runbook").first().waitFor();
  await page.getByRole("link", { name: "Open the runbook" }).waitFor();
  assert.doesNotMatch(await page.locator(".verdict").textContent(), /remove/i, "a node cannot be removed without quorum");
  assert.deepEqual(page.pageErrors, []);
});
