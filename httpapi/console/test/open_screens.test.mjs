// An open screen shows what a reload would show.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";

const node = (await startNodes("--nodes", "1")).leader;
const browser = await startBrowser();
const admin = { Authorization: `Bearer ${(await callApi(node, "POST", "/access/start", {})).token.secret}` };
const send = (method, path, body = {}) => callApi(node, method, path, body, admin);
const openAsAdmin = (hash) => openPage(browser, `${node.url}/#/${hash}`, { extraHTTPHeaders: admin });
const awaitText = (page, text, state = "visible") => page.locator("main").getByText(text).first().waitFor({ state });

for (const id of ["north", "south"]) {
  await send("PUT", `/agents/${id}`, { name: id });
  await send("PUT", `/agents/${id}/presence`, { status: "available" });
  await send("PUT", `/teams/${id}`, { name: id, members: [{ agent: id }] });
  await send("PUT", `/inboxes/${id}`, { name: id, access: [{ agent: id }], assignment: { mode: "rotation", team: id } });
  await sendCustomerMessage(node, `Customer of ${id}`, id, admin);
}

test("a tab takes the stream from a suspended one, which catches up when it wakes", async () => {
  const first = await openAsAdmin("conversations");
  await awaitText(first, "Customer of north");
  const devTools = await first.context().newCDPSession(first);
  await devTools.send("Debugger.enable");
  await Promise.all([new Promise((done) => devTools.once("Debugger.paused", done)), devTools.send("Debugger.pause")]);
  const second = await first.context().newPage();
  await Promise.all([second.waitForResponse(/v1\/events/), second.goto(`${node.url}/#/conversations`)]);
  await sendCustomerMessage(node, "While Asleep", "north", admin);
  await awaitText(second, "While Asleep");

  await devTools.send("Debugger.resume");
  await awaitText(first, "While Asleep");
  await sendCustomerMessage(node, "Both Awake", "north", admin);
  for (const page of [first, second]) await awaitText(page, "Both Awake");
  await second.close();
  await sendCustomerMessage(node, "Alone Again", "north", admin);
  await awaitText(first, "Alone Again");
  assert.deepEqual(first.pageErrors, []);
});

test("a page loads and refreshes while a proxy holds back the stream", async () => {
  const page = await openPage(browser, "about:blank", { extraHTTPHeaders: admin });
  await page.route(/v1\/events/, () => {});
  await page.goto(`${node.url}/#/conversations`);
  await awaitText(page, "Customer of north");
  await sendCustomerMessage(node, "Without Stream", "north", admin);
  await awaitText(page, "Without Stream");
});

test("a screen follows a new role and new access, also after being offline", async () => {
  await send("PUT", "/access/settings", { isolate_inboxes: true, restrict_supervisors: true });
  const { secret } = await send("PUT", "/tokens/north", { name: "North", agent: "north" });
  const page = await openPage(browser, `${node.url}/#/contacts`, { extraHTTPHeaders: { Authorization: `Bearer ${secret}` } });
  await awaitText(page, "Customer of north");
  await send("PATCH", "/agents/north", { role: "supervisor" });
  await page.getByRole("link", { name: "Reports" }).waitFor();
  await send("PUT", "/access/settings", { restrict_supervisors: false }); // it has no event
  await awaitText(page, "Customer of south");

  await page.context().setOffline(true);
  await page.evaluate(() => window.stop()); // going offline leaves an open stream alone
  await eventually(async () => (await page.locator("#banner").innerText()) !== "", true);
  await send("PUT", "/access/settings", { restrict_supervisors: true });
  await page.context().setOffline(false);
  await awaitText(page, "Customer of south", "detached");
  await send("PATCH", "/agents/north", { role: "agent" });
  await page.getByRole("link", { name: "Reports" }).waitFor({ state: "detached" });
  assert.deepEqual(page.pageErrors, []);
});

test("lists follow presence and time", async () => {
  await send("PUT", "/agents/south/presence", { status: "unavailable" });
  const page = await openAsAdmin("conversations?waiting=any");
  await awaitText(page, "Customer of south");
  await send("PUT", "/agents/south/presence", { status: "available" });
  await awaitText(page, "Customer of south", "detached");
  await sendCustomerMessage(node, "Getting Older", "south", admin);
  await page.goto(`${node.url}/#/conversations?older_than=5s`);
  await awaitText(page, "Getting Older");
});
