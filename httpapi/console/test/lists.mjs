// Helpers for the tests of list screens.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

/** Polls until a function returns the expected value. */
export async function waitUntilEqual(read, expected) {
  const deadline = Date.now() + 20_000;
  let actual = await read();
  while (!isDeepStrictEqual(actual, expected) && Date.now() < deadline) {
    await setTimeout(50);
    actual = await read();
  }
  assert.deepEqual(actual, expected);
}

/** Waits until the table shows exactly these names, in this order. */
export async function expectRows(page, names) {
  if (!names.length) await page.getByText(/^No \w+ match these filters\.$/).waitFor();
  await waitUntilEqual(() => page.locator("main .long-table tbody a").allInnerTexts(), names);
}

/** Toggles an option of a filter. */
export async function toggleFilterOption(page, filter, option) {
  const menu = page.locator("dialog[open]");
  const filters = page.getByRole("group", { name: "Filters" });
  await filters.waitFor();
  const more = filters.getByRole("button", { name: "More filters" });
  if (await more.count()) await more.click();
  await filters.getByRole("button", { name: filter }).click();
  await menu.waitFor();
  if (await menu.getByRole("textbox").count()) await menu.getByRole("textbox").fill(option);
  await menu.getByRole("button", { name: option, exact: true }).click();
  await page.keyboard.press("Escape");
  await menu.waitFor({ state: "hidden" });
}

/** Runs axe on a page that was opened with bypassCSP. */
export async function assertAccessible(page) {
  await page.evaluate(readFileSync(new URL("../node_modules/axe-core/axe.min.js", import.meta.url), "utf8"));
  const { violations } = await page.evaluate(() => window.axe.run());
  const found = violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(" ")}`);
  assert.deepEqual(found, []);
}
