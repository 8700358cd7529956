import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const [node] = cluster.nodes;
await sendCustomerMessage(node, "Zoë Quinn");

const searchField = (page) => page.getByRole("combobox", { name: /Search agents, customers/ });
const selectedOption = (page, name) => page.getByRole("option", { name, selected: true }).waitFor();

test("keys alone find customers, people, screens and what one wants to do", async () => {
  const page = await openPage(browser, `${node.url}/#/now`, { as: "mallory" });
  const { keyboard } = page;
  await page.locator("h1", { hasText: "Overview" }).waitFor();
  await keyboard.press("/");
  await keyboard.type("zoe"); // nobody types the dots
  await selectedOption(page, /^Zoë Quinn/);
  await keyboard.press("Enter");
  await page.locator("h1", { hasText: "Zoë Quinn" }).waitFor();

  await keyboard.press("Control+k");
  await keyboard.type("s");
  const active = () => searchField(page).getAttribute("aria-activedescendant");
  const first = await active();
  await keyboard.press("ArrowDown");
  assert.notEqual(await active(), first);
  assert.equal(await page.locator(`[id="${await active()}"]`).getAttribute("aria-selected"), "true");
  await searchField(page).fill("chris");
  await selectedOption(page, /^Chris Alder/);
  await keyboard.press("Enter");
  await page.locator("h1", { hasText: "Chris Alder" }).waitFor();

  await keyboard.press("Control+k");
  await keyboard.type("away");
  await selectedOption(page, /^Away/);
  await keyboard.press("Enter");
  await page.getByText("Mallory Quinn is away").waitFor();
  assert.equal((await callApi(node, "GET", "/agents/mallory")).presence.status, "away");
  assert.deepEqual(page.pageErrors, []);
});

test("“Add agent” leads into the field for the name", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.getByRole("button", { name: "Search" }).click();
  await page.keyboard.type("add ag");
  await page.keyboard.press("Enter");
  await page.waitForFunction(() => document.activeElement?.closest(".form-dialog"));
  await page.keyboard.type("Nora");
  await page.keyboard.press("Enter");
  await page.waitForURL(/people\/nora/);
  assert.deepEqual(page.pageErrors, []);
});

test("a screen is found by what it is about, too", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.locator("h1").waitFor();
  await page.keyboard.press("/");
  await page.keyboard.type("shifts");
  await page.getByRole("option", { name: "Schedules" }).waitFor();
  await page.keyboard.press("Enter");
  await page.waitForURL(/#\/schedules$/);
});

test("what one may not do is not found", async () => {
  const page = await openPage(browser, `${node.url}/#/now`, { as: "ana" });
  await page.getByRole("button", { name: "Search" }).click();
  await page.keyboard.type("add ag");
  await page.getByText("No results").waitFor();
  await page.keyboard.press("Escape");
  await searchField(page).waitFor({ state: "hidden" });
  assert.deepEqual(page.pageErrors, []);
});
