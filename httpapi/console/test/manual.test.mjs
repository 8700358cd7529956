// The manual that every node serves. Set SCREENSHOTS to a directory to look at the pages.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { openPage, startBrowser, startCluster, startNode } from "./cluster.mjs";

const axe = readFileSync(new URL("../node_modules/axe-core/axe.min.js", import.meta.url), "utf8");
const { nodes } = await startCluster("--access");
const manual = `${nodes[0].url}/manual`;
const browser = await startBrowser();
const phone = { width: 360, height: 740 };

// Every test of this cluster runs without signing in and without a quorum.
for (const { pid } of nodes.slice(1)) process.kill(pid, "SIGKILL");

test("the navigation and the search work without JavaScript", async () => {
  const page = await openPage(browser, manual, { javaScriptEnabled: false });
  await page.getByRole("navigation", { name: "Contents" }).getByRole("link", { name: "Runbook" }).click();
  await page.getByRole("navigation", { name: "On this page" }).getByRole("link", { name: "Clock skew" }).click();
  await page.waitForURL(`${manual}/runbook#clock-skew`);

  const question = 'Why are the "clocks" <skewed>?';
  await page.getByRole("searchbox").fill(question);
  await page.keyboard.press("Enter");
  await page.locator("mark").first().waitFor();
  assert.equal(await page.getByRole("searchbox").inputValue(), question);
  await page.locator("main").getByRole("link").first().click();
  await page.waitForURL(`${manual}/runbook#clock-skew`);
  assert.deepEqual(page.pageErrors, []);
});

test("an alert's link opens its section", async () => {
  const page = await openPage(browser, `${manual}/runbook.md#idempotency-key-limit-reached`);
  const { y } = await page.getByRole("heading", { name: "Idempotency key limit reached" }).boundingBox();
  assert.ok(y > 60 && y < 120, `the heading is at ${y}, not just below the header`);
});

test("every page fits a phone and loads its images", async () => {
  const page = await openPage(browser, manual, { viewport: phone });
  const addresses = await page.locator("nav.contents a").evaluateAll((links) => links.map((link) => link.href));
  assert.ok(addresses.length > 20);
  for (const address of addresses) {
    await page.goto(address);
    const found = await page.evaluate(() => ({
      width: document.documentElement.scrollWidth,
      broken: [...document.images].filter((image) => !image.naturalWidth).map((image) => image.src),
    }));
    assert.deepEqual(found, { width: phone.width, broken: [] }, address);
  }
  assert.deepEqual(page.pageErrors, []);
});

test("axe finds nothing, on a desktop in light mode and on a phone in dark mode", async () => {
  for (const [colorScheme, viewport, background] of [
    ["light", { width: 1360, height: 900 }, "rgb(255, 255, 255)"],
    ["dark", phone, "rgb(19, 22, 23)"],
  ]) {
    const page = await openPage(browser, manual, { colorScheme, viewport });
    for (const path of ["index", "concepts", "install", "settings", "search?q=restore+a+backup"]) {
      await page.goto(`${manual}/${path}`);
      await page.evaluate(axe);
      const { violations } = await page.evaluate(() => window.axe.run({ resultTypes: ["violations"] }));
      const problems = violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
      assert.deepEqual(problems, [], path);
      assert.equal(await page.evaluate(() => getComputedStyle(document.body).backgroundColor), background);
      if (process.env.SCREENSHOTS) await page.screenshot({ path: `${process.env.SCREENSHOTS}/${path.split("?")[0]}-${colorScheme}.png` });
    }
  }
});

test("the console links to the manual", async () => {
  const [node] = (await startNode()).nodes;
  const page = await openPage(browser, node.url);
  await page.locator(".me > button").click();
  const opened = page.context().waitForEvent("page");
  await page.getByRole("link", { name: "Manual", exact: true }).click();
  await (await opened).getByRole("heading", { name: "Rondo manual" }).waitFor();
});
