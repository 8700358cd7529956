import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createDesk, fillDuration } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();
const team = await createDesk(node, "Trial", ["Ida", "Jon"]);
await assignNewCustomers(node, team, 12);

const tryChanges = async (page) => {
  await page.getByRole("button", { name: "Try on last week" }).click();
  return page.getByRole("dialog", { name: "Last week with your changes" });
};
const cells = (dialog, name) => dialog.getByRole("row", { name }).first().getByRole("cell").allTextContents();

test("a team's unsaved capacity is tried on last week, and stays unsaved", async () => {
  const page = await openPage(browser, `${node.url}/#/teams/${team}/limits`);
  await page.getByLabel(/^Capacity/).fill("2");
  const dialog = await tryChanges(page);
  await dialog.getByText("Customers would have waited longer.").waitFor();
  await dialog.getByText("reproduces 12 of 12 real decisions").waitFor();
  assert.deepEqual(await cells(dialog, /^Not assigned/), ["0", "0", "8"]);
  assert.match((await cells(dialog, /^Longest wait \(not assigned\)/)).join(" "), /^– – \d/);
  await dialog.getByRole("button", { name: "Close" }).click();
  await page.getByRole("button", { name: "Discard" }).click();
  assert.equal((await callApi(node, "GET", `/teams/${team}`)).capacity.open, null);

  await page.goto(`${node.url}/#/reports/staffing/${team}`);
  await page.getByRole("button", { name: "Estimate" }).click();
  await page.getByText("The team has no capacity").waitFor();
  await fillDuration(page, "Work per conversation", 10, "minutes");
  await page.getByRole("button", { name: "Estimate" }).click();
  await page.getByText("The history does not cover a whole week yet.").waitFor();
  assert.equal(await page.locator(".staffing .staffed").count(), 168);
});

test("an unpublished rule and an unsaved schedule are tried too", async () => {
  await callApi(node, "PUT", "/rules/to-ida", {
    name: "To Ida",
    on: { on: "conversation_opened", inbox: team },
    steps: [{ assign: { agent: "ida" } }],
  });
  const page = await openPage(browser, `${node.url}/#/rules/to-ida`);
  const dialog = await tryChanges(page);
  await dialog.locator(".verdict").waitFor();
  assert.deepEqual(await cells(dialog, /^Ida/), ["6", "6", "+612"]);
  await page.keyboard.press("Escape");
  assert.equal((await callApi(node, "GET", "/rules/to-ida")).state, "draft");

  await callApi(node, "PUT", "/schedules/trial", { name: "Trial", zone: "UTC" });
  await page.goto(`${node.url}/#/schedules/trial`);
  await page.getByRole("button", { name: "Add shift" }).click();
  await (await tryChanges(page)).getByText("Customers would have waited about as long.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});
