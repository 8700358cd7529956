// Details of daily work: counts and their lists, the timeline, slow nodes, and the wallboard's layout.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode, waitUntilSettled } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

const desk = await createDesk(node, "Daily", ["Abe", "Bea", "Zoe"]);
const assigned = (await sendCustomerMessage(node, "Ann Served", desk)).conversation;
await callApi(node, "PUT", "/agents/abe/presence", { status: "away" });
const closed = (await sendCustomerMessage(node, "Cal Closed", desk)).conversation;
await callApi(node, "POST", `/conversations/${closed.id}/close`, {});
const empty = await createDesk(node, "Empty", []);
const queued = (await sendCustomerMessage(node, "Quin Queued", empty)).conversation;

test("counts on the wallboard, a team's page and a report lead to as many rows", async () => {
  const page = await openPage(browser, "about:blank");
  const follow = async (route, link, rows, prepare) => {
    await page.goto(`${node.url}/#/${route}`);
    await prepare?.();
    assert.equal(await link.textContent(), String(rows));
    await link.click();
    await eventually(() => page.locator(".conversations tbody tr").count(), rows);
  };
  const figure = (name) => page.locator(".figures div", { hasText: name }).getByRole("link");
  await follow("wallboard", page.locator(".tiles li", { hasText: "Empty" }).locator("dd a").first(), 1);
  await follow("now/daily", page.locator(".turns li", { hasText: "Abe" }).locator(".load-link"), 1);
  await follow("people", page.getByRole("row", { name: /^Abe/ }).locator(".load-link"), 1);
  await follow("reports/week/daily", figure("New conversations"), 2);
  await follow("reports/week/empty", figure("Waiting for assignment"), 1);
  await follow("reports/week/daily", figure("Completed"), 1, () => page.getByRole("button", { name: /^Resolution time \d/ }).click());
  await follow("reports/week/daily", page.locator(".days a.count"), 2, () => page.locator(".days summary").click());
  assert.deepEqual(page.pageErrors, []);
});

test("a timeline states an assignment once, and offers undo only where it can succeed", async () => {
  const page = await openPage(browser, `${node.url}/#/story/${assigned.id}`);
  const undo = page.getByRole("button", { name: "Undo this decision" });
  await undo.waitFor();
  await page.getByText("Show rotation").click();
  await page.getByText("First turn in this rotation").waitFor();
  assert.equal(await page.locator(".story").getByText("Assigned to Abe").count(), 1);
  for (const [name, { id }] of Object.entries({ "Quin Queued": queued, "Cal Closed": closed })) {
    await page.goto(`${node.url}/#/story/${id}`);
    await page.getByRole("heading", { name }).waitFor();
    assert.equal(await undo.count(), 0, name);
  }
});

test("the list does not wait for the agents, and suggests the team's available members first", async () => {
  const page = await openPage(browser, "about:blank");
  let release;
  const held = new Promise((done) => {
    release = done;
  });
  await page.route("**/v1/agents?*", (route) => held.then(() => route.continue()));
  await page.goto(`${node.url}/#/conversations?team=daily`);
  const row = page.getByRole("row", { name: /Ann Served/ });
  await row.locator("bdi").getByText("…").waitFor();
  release();
  await row.getByText("Abe", { exact: true }).waitFor();
  await row.getByRole("checkbox").check();
  await page.getByRole("button", { name: "Assign", exact: true }).click();
  await eventually(async () => (await page.locator(".choices bdi").allTextContents()).slice(0, 3), ["Bea", "Zoe", "Abe"]);
  assert.deepEqual(page.pageErrors, []);
});

test("a screen that throws is replaced by one error", async () => {
  const page = await openPage(browser, "about:blank");
  await page.route("**/v1/agents/bea/preferences*", (route) => route.fulfill({ json: {} }));
  await page.goto(`${node.url}/#/people/bea/notifications`);
  await page.getByRole("button", { name: "Try again" }).waitFor();
  assert.equal(await page.locator("h1").count(), 1);
  await page.getByRole("link", { name: "Overview" }).click();
  await page.locator(".team-table").waitFor();
});

test("a handed-over conversation is unread until its assignee opens it, which clears its notifications", async () => {
  const inbox = await createDesk(node, "Handover", ["Hal", "Ida"]);
  const { id } = (await sendCustomerMessage(node, "Hans Handed", inbox)).conversation;
  await sendCustomerMessage(node, "Olga Other", inbox);
  await callApi(node, "POST", `/conversations/${id}/read`, {});
  await callApi(node, "PUT", `/conversations/${id}/assignee`, { agent: "ida" });
  assert.equal((await callApi(node, "GET", `/conversations/${id}`)).unread, 0);
  const page = await openPage(browser, `${node.url}/#/conversations?assignee=me`, { as: "ida" });
  await page.getByTitle("2 unread conversations").waitFor();
  await page.getByRole("link", { name: "2 notifications" }).waitFor();
  await page
    .getByRole("row", { name: /Unread Hans Handed/ })
    .getByRole("link")
    .click();
  await page.getByTitle("1 unread conversation").waitFor();
  await page.getByRole("link", { name: "1 notification" }).waitFor();
  await eventually(() => page.locator("a.unread").allTextContents(), ["Olga Other"]);
});

test("a message in the conversation on screen is read at once, or when its tab becomes visible", async () => {
  const inbox = await createDesk(node, "Watching", ["Wes"]);
  const send = (id) => callApi(node, "POST", `/inboxes/${inbox}/messages`, { id, direction: "inbound", from: { address: "+15559990001" } });
  const { id } = (await send("first")).conversation;
  const countUnread = async () => (await callApi(node, "GET", `/conversations/${id}`)).unread;
  const page = await openPage(browser, `${node.url}/#/story/${id}`, { as: "wes", countsRequests: true });
  const setHidden = (hidden) =>
    page.evaluate((value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true });
      document.dispatchEvent(new Event("visibilitychange"));
    }, hidden);
  await eventually(countUnread, 0);
  await send("second");
  await eventually(countUnread, 0);
  await waitUntilSettled(page);
  await setHidden(true);
  await send("third");
  await page.getByTitle("1 unread conversation").waitFor();
  await waitUntilSettled(page);
  assert.equal(await countUnread(), 1);
  await setHidden(false);
  await eventually(countUnread, 0);
});

test("the Overview shows who is next and who is skipped, and says when a team is full", async () => {
  const inbox = await createDesk(node, "Busy", ["Kim", "Lou"], { team: { capacity: { open: 1 } } });
  const page = await openPage(browser, `${node.url}/#/now`);
  const card = page.locator(".rotation-cards > li", { hasText: "Busy" });
  for (const next of ["Kim", "Lou", "Team is full"]) {
    await card.locator(".next-name").getByText(next).waitFor();
    await sendCustomerMessage(node, "Cleo Caller", inbox);
  }
  assert.equal(await card.getByRole("list", { name: "Skipped" }).innerText(), "at capacity\nKim, Lou");
  await page.locator(".problems li", { hasText: "Busy is full" }).getByRole("link", { name: "Raise capacity" }).click();
  await page.getByLabel(/^Capacity/).waitFor();
  await page.goto(`${node.url}/#/now/busy`);
  await page.getByRole("cell", { name: "Busy is full" }).waitFor();
  await page.locator(".stream").getByText("Busy is full").waitFor();
  await callApi(node, "PATCH", "/teams/busy", { capacity: { open: 2 } });
  await eventually(() => page.locator(".problems li").allTextContents(), ["Nothing needs attention."]);
  assert.deepEqual(page.pageErrors, []);
});

test("twelve teams fit on the wallboard without scrolling", async () => {
  const { items } = await callApi(node, "GET", "/teams");
  for (let index = items.length; index < 12; index++) await callApi(node, "PUT", `/teams/extra-${index}`, { name: `Extra ${index}` });
  const page = await openPage(browser, `${node.url}/#/wallboard`, { locale: "de-DE" });
  await page.locator(".tiles li").nth(11).waitFor();
  for (const [width, height] of [
    [1280, 720],
    [1920, 1080],
  ]) {
    await page.setViewportSize({ width, height });
    const { y, height: tile } = await page.locator(".tiles li").last().boundingBox();
    assert.ok(y + tile <= height, `the last tile ends at ${y + tile} of ${height} pixels`);
  }
});

test("the assignee picker tells namesakes apart, and names each status", async () => {
  await callApi(node, "PUT", "/agents/kim-1", { name: "Kim Lee", email: "kim@north.example" });
  await callApi(node, "PUT", "/agents/kim-2", { name: "Kim Lee" });
  const page = await openPage(browser, `${node.url}/#/story/${queued.id}`);
  await page.getByRole("button", { name: "Assigned to" }).click();
  for (const name of ["Kim Lee kim@north.example Unavailable", "Kim Lee kim-2 Unavailable"])
    await page.getByRole("button", { name }).waitFor();
});

test("the status fits its column in a long list of agents", async () => {
  await Promise.all(Array.from({ length: 61 }, (_, n) => callApi(node, "PUT", `/agents/many-${n}`, { name: `Agent ${n}` })));
  const page = await openPage(browser, `${node.url}/#/people`, { viewport: { width: 1280, height: 800 } });
  const label = page.locator(".many td:nth-child(2) .row > span", { hasText: "Unavailable" }).first();
  assert.equal(await label.evaluate((span) => span.scrollWidth - span.clientWidth), 0);
});
