// The only browser test that `go test -short` runs. Keep it small.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";

const [node] = (await startCluster("--nodes", "1")).nodes;
const browser = await startBrowser();

test("the console loads, shows a rotation and shows a new assignment", async () => {
  const page = await openPage(browser, "about:blank");
  page.setDefaultTimeout(180_000); // the machine may be heavily loaded
  await page.goto(`${node.url}/#/now/sales`);
  await page.getByRole("heading", { name: "Sales", level: 1 }).waitFor();

  const { next } = await callApi(node, "GET", "/teams/sales/rotation");
  const { name } = await callApi(node, "GET", `/agents/${next[0]}`);
  await page.locator(".turns li.first", { hasText: name }).waitFor();
  await page.locator(".ring .seat").first().waitFor();

  await page.getByText("No decisions yet").waitFor();
  await sendCustomerMessage(node, "Ann Lee");
  await page.locator(".stream li", { hasText: `Ann Lee assigned to ${name}` }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});
