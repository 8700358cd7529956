import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createByName } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();

test("onboarding assigns a test lead, and connects a web form to the same inbox", async () => {
  const page = await openPage(browser, node.url);
  const click = (name) => page.getByRole("button", { name, exact: true }).click();
  await page.getByRole("textbox", { name: "Name" }).fill("Ana, Ben");
  await click("Add");
  await page.getByRole("combobox", { name: "Channel" }).selectOption("form");
  await click("Submit a test lead");
  await page.getByText("Customer 1 assigned to Ana.").waitFor();
  await page.getByRole("link", { name: "Team settings" }).click();
  await page.reload();
  await page.getByRole("link", { name: "Get started" }).click();
  await click("Submit a test lead");
  await page.getByText("Customer 2 assigned to Ben.").waitFor();
  await page.getByRole("link", { name: "Add the form to your website" }).click();
  await click("Continue");
  await click("Connect");
  await page.getByRole("button", { name: "Copy HTML" }).waitFor();
  assert.equal((await callApi(node, "GET", "/inboxes")).items.length, 1);
  assert.equal((await callApi(node, "GET", "/conversations?kind=lead&unseen=true")).items.length, 2);

  const [lead] = (await callApi(node, "GET", "/conversations?kind=lead")).items;
  await callApi(node, "POST", `/conversations/${lead.id}/close`, {});
  await page.goto(`${node.url}/#/start`);
  await click("Close test conversations and finish");
  await page.getByRole("link", { name: "Get started" }).waitFor({ state: "detached" });
  assert.deepEqual((await callApi(node, "GET", "/conversations?kind=lead&status=open")).items, []);
  assert.deepEqual(page.pageErrors, []);
});

test("a new agent does not get the id of a deleted namesake", async () => {
  await callApi(node, "PUT", "/agents/kim", { name: "Kim" });
  await callApi(node, "DELETE", "/agents/kim");
  const page = await openPage(browser, `${node.url}/#/people`);
  await createByName(page, "Create agent", "Kim");
  await page.waitForURL(/#\/people\/kim-2$/);
  assert.equal(await page.locator("#write-warnings").textContent(), "");
});
