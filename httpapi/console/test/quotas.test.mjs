import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createDesk, fillDuration, openSection, saveChanges } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

test("a supervisor sets quotas, even totals and wrap-up time", async () => {
  const id = await createDesk(node, "Quota", ["Ana", "Ben"], { team: { rate: { limit: 9, window_seconds: 60, agents: { ana: 7 } } } });
  const page = await openPage(browser, `${node.url}/#/teams/${id}/limits`);
  await page.getByLabel("Quota period").selectOption("week");
  await page.getByLabel("Assignments per agent").fill("2");
  await page.getByText("Individual quotas").click();
  await page.getByLabel("Quota for Ana").fill("");
  await page.getByLabel("Quota for Ben").fill("1");
  await page.getByLabel("Time zone").selectOption("Europe/Berlin");
  await fillDuration(page, "Wrap-up time", 45, "seconds");
  await openSection(page, "Assignment");
  await page.locator("select", { hasText: "Even totals" }).selectOption("fewest_given");
  await page.getByLabel("Catch-up limit").fill("3");
  await saveChanges(page);
  const { rate, time_zone, wrap_up_seconds, rotation } = await callApi(node, "GET", `/teams/${id}`);
  assert.deepEqual(rate, { limit: 2, window_seconds: 0, period: "week", agents: { ben: 1 } });
  assert.deepEqual([time_zone, wrap_up_seconds, rotation.strategy, rotation.max_catch_up], ["Europe/Berlin", 45, "fewest_given", 3]);
  assert.deepEqual(await assignNewCustomers(node, id, 4), ["ana", "ben", "ana", null]);
  await openSection(page, "Members");
  await page.getByText("quota reached, 1 of 1 used, 1 this period").waitFor();

  await page.getByLabel("Quota period").selectOption("window");
  await saveChanges(page);
  assert.deepEqual((await callApi(node, "GET", `/teams/${id}`)).rate, { limit: 2, window_seconds: 3600, agents: { ben: 1 } });

  await page.getByLabel("Assignments per agent").fill("");
  await saveChanges(page);
  assert.equal((await callApi(node, "GET", `/teams/${id}`)).rate.limit, 0);
  await page.reload();
  assert.equal(await page.getByLabel("Assignments per agent").inputValue(), "");
  assert.deepEqual(page.pageErrors, []);
});

test("credits and debits apply at once, and the report gives their reasons", async () => {
  const id = await createDesk(node, "Credit", ["Cy", "Dee"]);
  const page = await openPage(browser, `${node.url}/#/teams/${id}`);
  await page.getByRole("button", { name: "Actions for Cy" }).click();
  await page.getByRole("link", { name: "Credit or debit turns" }).click();
  await page.getByLabel("Number of turns").fill("2");
  await page.getByRole("button", { name: "Debit turns" }).click();
  await page.getByRole("button", { name: "Cancel for Cy: skips 2 turns" }).click();
  await page.getByText("Pending turns canceled.").waitFor();
  await page.locator("section", { hasText: "Credit or debit turns" }).getByRole("combobox").selectOption("dee");
  await page.getByLabel("Reason").fill("<b>no-shows</b>");
  await page.getByRole("button", { name: "Credit turns" }).click();
  await page.getByText("2 extra turns").waitFor();
  assert.deepEqual(await assignNewCustomers(node, id, 4), ["dee", "dee", "cy", "dee"]);

  await page.goto(`${node.url}/#/reports/fairness`);
  await page.getByRole("row", { name: "Dee Credit +2 (credit) <b>no-shows</b>" }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the report lists required skills with the agents that were skipped", async () => {
  const id = await createDesk(node, "Skills", ["Eve", "Fay"]);
  await callApi(node, "PATCH", "/agents/fay", { skills: ["tax"], skill_levels: { tax: 3 } });
  const requires = { skills: [{ skill: "tax", level: 2 }] };
  await callApi(node, "POST", "/conversations", { inbox: id, from: { address: "kim@example.com" }, requires });
  const page = await openPage(browser, `${node.url}/#/reports/fairness`);
  await page.getByRole("row", { name: "Skill tax ≥ 2 1 0 1" }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});
