// The table of teams, a team's queue, service level targets and the wallboard.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk, fillDuration, saveChanges } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

await callApi(node, "PUT", "/teams/weekend", { name: "Weekend", members: [] });
await callApi(node, "PUT", "/inboxes/weekend", { name: "Weekend line", assignment: { mode: "rotation", team: "weekend" } });
await sendCustomerMessage(node, "Ann Early", "weekend");
const vip = (await sendCustomerMessage(node, "Vic Urgent", "weekend")).conversation;
await callApi(node, "PUT", `/conversations/${vip.id}/priority`, { priority: 9 });
await sendCustomerMessage(node, "Served at once");

test("teams in trouble come first, columns sort, and a row opens the team's own queue", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  const teams = () => page.locator(".team-table tbody th b").allTextContents();
  await eventually(teams, ["Weekend", "Sales", "Support"]);
  const row = page.getByRole("row", { name: /Weekend/ });
  await row.getByText("No agent available").waitFor();
  assert.match(await row.getByRole("link", { name: "2", exact: true }).getAttribute("href"), /^#\/conversations\?team=weekend&status=open/);

  const byName = page.getByRole("button", { name: "Team", exact: true });
  for (const order of ["Sales Support Weekend", "Weekend Support Sales", "Weekend Sales Support"]) {
    await byName.press("Enter");
    await eventually(teams, order.split(" "));
  }

  await row.getByText("No agent available").click();
  await page.getByRole("heading", { name: "Weekend", level: 1 }).waitFor();
  await eventually(
    () => page.locator(".waits tbody td:nth-child(-n + 2)").allTextContents(),
    ["1", "Vic Urgent Urgent", "2", "Ann Early "],
  );
  assert.match(await page.getByRole("link", { name: "Transfer all" }).getAttribute("href"), /team=weekend.*&select=all$/);
  await eventually(() => page.locator(".stream li").count(), 2);
  assert.equal(await page.locator(".stream .why").count(), 1, "both wait for the same reason");
  await page.getByLabel("Team", { exact: true }).selectOption("sales");
  await page.getByText("No conversations are waiting.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a target set in the team's form shows as time left, and the inbox's target overrides it", async () => {
  const page = await openPage(browser, `${node.url}/#/teams/weekend/service-level`);
  const save = async (seconds, path) => {
    await page.getByRole("switch", { name: /^Service level target/ }).click();
    await fillDuration(page, "First reply within", seconds, "seconds");
    await page.getByRole("button", { name: "Save", exact: true }).click();
    const saved = { percent: 80, within_seconds: seconds, hours: "always" };
    await eventually(async () => (await callApi(node, "GET", path)).service_level, saved);
    await page.goto(`${node.url}/#/now/weekend`);
  };
  await save(3600, "/teams/weekend");
  await page.getByRole("row", { name: /Ann Early.* \d+\smin left/ }).waitFor();
  await page.goto(`${node.url}/#/inboxes/weekend/service-level`);
  await save(1, "/inboxes/weekend");
  await page.getByRole("row", { name: /Ann Early.* overdue/ }).waitFor();
  await page.locator(".live-figures div", { hasText: "Service level today" }).getByText("0%", { exact: true }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the wallboard hides the menu, and a burst of events causes few reloads", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.getByRole("link", { name: "Wallboard" }).click();
  const waiting = page.locator(".tiles li", { hasText: "Weekend" }).locator("dd").first();
  await waiting.getByText("2").waitFor();
  assert.deepEqual(await page.locator(".tiles .critical h2").allTextContents(), ["Weekend"]);
  assert.equal(await page.getByRole("link", { name: "Reports" }).count(), 0);
  let loads = 0;
  page.on("request", (request) => {
    if (request.url().includes("/v1/reports/overview")) loads++;
  });
  const started = Date.now();
  for (let n = 0; n < 40; n++) await sendCustomerMessage(node, `Burst ${n}`, "weekend");
  await waiting.getByText("42").waitFor();
  assert.ok(loads <= 2 + (Date.now() - started) / 1000, `${loads} loads in ${Date.now() - started} ms`);
  await page.getByRole("button", { name: "Full screen" }).click();
  await page.waitForFunction(() => document.fullscreenElement !== null);
  await page.getByRole("link", { name: "Close" }).click();
  await page.waitForFunction(() => document.fullscreenElement === null);
  assert.deepEqual(page.pageErrors, []);
});

test("in a large team, every eligible agent looks available, and load counts against the team's limit", async () => {
  const ids = Array.from({ length: 12 }, (_, n) => `big${n}`);
  for (const id of ids) {
    await callApi(node, "PUT", `/agents/${id}`, { name: id });
    await callApi(node, "PUT", `/agents/${id}/presence`, { status: "available" });
  }
  await callApi(node, "PUT", "/teams/big", { name: "Big", members: ids.map((agent) => ({ agent })), capacity: { open: 10 } });
  await callApi(node, "PUT", "/inboxes/big", { name: "Big", assignment: { mode: "rotation", team: "big" } });
  await sendCustomerMessage(node, "One of ten", "big");
  const page = await openPage(browser, `${node.url}/#/now/big`);
  const loaded = page.locator(".turns li", { hasText: "1 of 10" });
  assert.match(await loaded.locator(".meter span").getAttribute("style"), /10%/);
  assert.equal(await page.locator(".turns li.gone").count(), 0);
});

test("today's arrivals are drawn by the hour, and a setting without effect links to its form", async () => {
  await callApi(node, "PATCH", "/teams/big", { members: [{ agent: "big0", weight: 3 }, { agent: "big1" }] });
  const page = await openPage(browser, `${node.url}/#/now/big`);
  await page
    .locator("[data-measure=came]")
    .getByRole("img", { name: /^\d+:00 · 1$/ })
    .waitFor();
  await page.locator(".problems li", { hasText: "A setting of Big has no effect" }).getByRole("link").click();
  await page.waitForURL("**/#/teams/big");
});

test("with fifty teams, those in trouble come first and the others can be found", async () => {
  for (let n = 4; n < 50; n++) await callApi(node, "PUT", `/teams/area-${n}`, { name: `Area ${n}` });
  const page = await openPage(browser, `${node.url}/#/now`);
  const names = () => page.locator(".rotation-cards h3").allTextContents();
  await page.getByRole("button", { name: "Show all 50" }).waitFor();
  assert.deepEqual([(await names()).length, (await names())[0]], [6, "Weekend"]);
  await page.getByLabel("Find a team or agent").fill("mallory");
  await eventually(names, ["Sales"]);
});

test("a team that is full by its agents' own limits leads to the agents", async () => {
  const inbox = await createDesk(node, "Limited", ["Lim"], { team: { capacity: { open: 5 } } });
  await callApi(node, "PATCH", "/agents/lim", { limits: { open: 1 } });
  for (const name of ["First", "Second"]) await sendCustomerMessage(node, name, inbox);
  const page = await openPage(browser, `${node.url}/#/now/limited`);
  const fix = page.locator(".problems li", { hasText: "Limited is full" }).getByRole("link", { name: "View agent" });
  assert.equal(await fix.getAttribute("href"), "#/people/lim");
});

test("a full team is among the first of fifty, and its German labels are not cut off", async () => {
  const page = await openPage(browser, `${node.url}/#/now`, { locale: "de-DE" });
  const listClipped = (selector) =>
    page.locator(selector).evaluateAll((all) => all.filter((one) => one.scrollWidth > one.clientWidth).map((one) => one.textContent));
  await page.getByText("Team ausgelastet").waitFor();
  assert.deepEqual(await listClipped(".next-name, .next-name bdi"), []);
  await page.goto(`${node.url}/#/conversations?team=limited`);
  await page.getByText("Position 1").waitFor();
  assert.deepEqual(await listClipped(".who .cut, .who bdi"), []);
});

test("the table of teams sorts numbers in names by their value", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  const expected = Array.from({ length: 46 }, (_, n) => `Area ${n + 4}`);
  await eventually(() => page.locator(".team-table tbody th b", { hasText: "Area" }).allTextContents(), expected);
});

test("a team that is full by an inbox's capacity says so, and leads to that setting", async () => {
  const inbox = await createDesk(node, "Narrow", ["Nia"], { inbox: { capacity: { open: 1 } } });
  for (const name of ["First", "Second"]) await sendCustomerMessage(node, name, inbox);
  const page = await openPage(browser, `${node.url}/#/now/narrow`);
  await page.getByRole("cell", { name: "Narrow is full" }).waitFor();
  await page
    .locator(".problems li", { hasText: /Narrow is full.*Narrow line/ })
    .getByRole("link", { name: "Raise capacity" })
    .click();
  await page.getByRole("spinbutton", { name: /capacity/i }).fill("2");
  await saveChanges(page);
  await page.goto(`${node.url}/#/now/narrow`);
  await page.getByText("Nothing needs attention.").waitFor();
});

test("teams with nobody available share one line before a customer waits, except outside office hours", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  const listWarnings = () => page.locator(".problems [data-tint=amber] p", { hasText: "Nobody is available" }).allTextContents();
  for (const team of ["area-9", "area-10"])
    await callApi(node, "PUT", `/inboxes/${team}`, { name: team, assignment: { mode: "rotation", team } });
  await eventually(listWarnings, ["Nobody is available in 2 teams Area 9 and Area 10"]);
  await callApi(node, "PUT", "/schedules/closed", { name: "Closed", zone: "UTC", weekly: [] });
  await callApi(node, "PATCH", "/inboxes/area-10", { assignment: { hours: "closed" } });
  await eventually(listWarnings, ["Nobody is available in Area 9 No customer is waiting yet"]);
});
