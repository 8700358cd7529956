// Misplaced typing, offers behind dialogs, and alerts for screen readers and in several tabs.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { assignNewCustomers, createDesk } from "./desk.mjs";
import { assertAccessible } from "./lists.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const open = (route, settings) => openPage(browser, `${node.url}/#/${route}`, { bypassCSP: true, reducedMotion: "reduce", ...settings });
const button = (within, name) => within.getByRole("button", { name, exact: true });

test("a sentence typed outside a field changes nothing, and a series of closes is undone at once", async () => {
  await assignNewCustomers(node, await createDesk(node, "Typing", ["Tess"]), 4);
  const countOpen = async () => (await api("GET", "/conversations/count?assignee=tess&status=open")).count;
  const page = await open("", { as: "tess" });
  await page.clock.install();
  await page.getByRole("link", { name: "Customer 1" }).click();
  const writes = [];
  page.on("request", (request) => request.method() !== "GET" && !request.url().endsWith("/read") && writes.push(request.url()));
  await page.getByRole("heading", { name: "Customer 1" }).waitFor();
  await page.clock.pauseAt(Date.now() + 60_000); // a slow machine must not look like a pause in typing
  for (const sentence of ["Hello, we are here", "email me", "so sorry", "for you"]) {
    await page.getByRole("heading", { name: "Customer 1" }).click();
    await page.locator("[data-key=e]").focus();
    await page.keyboard.type(`${sentence}\n`);
    await page.clock.runFor(400);
  }
  await page.getByText("Shortcuts are paused").waitFor();
  assert.deepEqual(writes, []);

  await page.clock.runFor(2000);
  await page.clock.resume();
  for (const n of [2, 3, 4]) {
    await page.keyboard.press("e");
    await page.getByRole("heading", { name: `Customer ${n}` }).waitFor();
  }
  assert.equal(await countOpen(), 1);
  await button(page, "Undo all 3").click();
  await page.getByText("3 of 3 conversations reopened.").waitFor();
  assert.equal(await countOpen(), 4);
});

test("an offer is accepted above a menu, the search and a form, which keeps its input", async () => {
  const inbox = await createDesk(node, "Offers", ["Ola"], { team: { rotation: { offer_seconds: 600 } } });
  const page = await open("people/ola", { as: "ola" });
  const acceptAbove = async (opener) => {
    await page.getByRole("button", { name: opener }).click();
    if (opener === "Add time off") await page.getByLabel("Reason").fill("Dentist");
    const { conversation } = await sendCustomerMessage(node, "Kim", inbox);
    await page.getByText("New offer: Kim").waitFor();
    await assertAccessible(page);
    await page.getByRole("button", { name: "Accept" }).click();
    await page.getByText("New offer: Kim").waitFor({ state: "detached" });
    assert.equal((await api("GET", `/conversations/${conversation.id}`)).assignee, "ola");
  };
  await acceptAbove("Add time off");
  assert.equal(await page.getByLabel("Reason").inputValue(), "Dentist");
  await page.keyboard.press("Escape");
  await acceptAbove("Search");
  await page.keyboard.press("Escape");
  await acceptAbove("Your status");
  await page.locator("article h1", { hasText: "Kim" }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("an assignment is announced, and sounds once if another tab turned the sound on", async () => {
  const inbox = await createDesk(node, "Tabs", ["Tom"]);
  const first = await open("", { as: "tom" });
  await first.getByText("No conversations are assigned to you.").waitFor();
  const second = await first.context().newPage();
  await second.goto(`${node.url}/#/notifications`);
  await second.getByLabel("Sound").check();
  const watch = () => {
    window.tones = 0;
    window.spoken = [];
    AudioScheduledSourceNode.prototype.stop = () => window.tones++;
    const record = (changes) => window.spoken.push(...changes.flatMap(({ addedNodes }) => [...addedNodes].map((line) => line.textContent)));
    new MutationObserver(record).observe(document.querySelector("#alerts [aria-live]"), { childList: true });
  };
  for (const page of [first, second]) await page.evaluate(watch);
  await sendCustomerMessage(node, "Lou", inbox);
  await first.getByRole("link", { name: "Lou" }).click();
  await eventually(() => first.evaluate("spoken"), ["Lou: was assigned to you", "Showing Lou"]);
  await eventually(async () => (await first.evaluate("tones")) + (await second.evaluate("tones")), 2);
});

test("the Undo of a slowly typed first letter neither expires nor is replaced", async () => {
  await assignNewCustomers(node, await createDesk(node, "Slow", ["Sol"]), 2);
  const page = await open("", { as: "sol" });
  await page.clock.install();
  await page.getByRole("link", { name: "Customer 1" }).click();
  await page.getByRole("heading", { name: "Customer 1" }).waitFor();
  await page.keyboard.press("e");
  await page.getByRole("heading", { name: "Customer 2" }).waitFor();
  await page.keyboard.type("ine neue");
  await page.clock.runFor(20_000);
  await button(page, "Mark as replied").click();
  await page.locator("#toast").getByText("Customer 2").waitFor();
  await button(page, "Undo").click();
  await eventually(async () => (await api("GET", "/conversations/count?assignee=sol&status=open")).count, 2);
});
