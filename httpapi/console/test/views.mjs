// Repeats a check in both languages, at a phone's and a desk's width.
import assert from "node:assert/strict";
import { openPage } from "./cluster.mjs";

/** Opens the address in each view, and calls `check` with the page and a function that picks the English or the German text. */
export async function inEveryView(browser, address, check, settings = {}) {
  for (const locale of ["en-GB", "de-DE"])
    for (const width of [390, 1280]) {
      const page = await openPage(browser, address, { locale, viewport: { width, height: 900 }, ...settings });
      await check(page, (english, german) => (locale === "en-GB" ? english : german));
      assert.deepEqual(page.pageErrors, []);
      await page.context().close();
    }
}
