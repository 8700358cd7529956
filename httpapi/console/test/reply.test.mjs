// An agent reads a request, reaches the reply, and records it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();

test("an SMS shows its text, links to the reply, and counts once it is marked as replied", async () => {
  const inbox = { previews: true, channel: { kind: "sms" }, service_level: { within_seconds: 3600 } };
  await createDesk(node, "Care", ["Ana"], { inbox });
  const text = "Where is <b>order</b> 4711?";
  await callApi(node, "POST", "/inboxes/care/messages", { id: "1", from: { address: "+15550123456", name: "Kim" }, text });
  const page = await openPage(browser, node.url, { as: "ana" });
  const row = page.getByRole("row").filter({ hasText: text });
  await row.getByRole("img", { name: "SMS" }).waitFor();
  await row.getByRole("link").click();
  assert.equal(await page.locator(".message-text").textContent(), text);
  assert.equal(await page.getByRole("link", { name: /^Reply/ }).getAttribute("href"), "sms:+15550123456");
  await page.getByRole("button", { name: "Mark as replied" }).click();
  await page.getByText(/^Replied /).waitFor();

  await page.goto(`${node.url}/#/reports/week?measure=service_level`);
  const figure = (name) => page.locator(".figures div", { hasText: name }).locator("dd").textContent();
  await eventually(() => Promise.all(["Answered in time", "Self-reported replies"].map(figure)), ["1", "1 of 1"]);
  assert.deepEqual(page.pageErrors, []);
});
