// The reopen period, pauses after missed offers, suspension, and targets by priority and for later replies.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk, fillDuration, openSection, saveChanges } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

test("an agent who misses an offer is paused, and resumes with one click", async () => {
  const id = await createDesk(node, "Calls", ["Pia"], { team: { rotation: { offer_seconds: 5 } } });
  const page = await openPage(browser, `${node.url}/#/teams/${id}/advanced`);
  await page.getByLabel("Pause after missed offers").fill("1");
  await saveChanges(page);
  await sendCustomerMessage(node, "Caller", id);
  const own = await openPage(browser, `${node.url}/#/inbox`, { as: "pia" });
  await own.getByRole("button", { name: "Resume", exact: true }).click();
  await eventually(async () => (await callApi(node, "GET", "/agents/pia")).presence.status, "available");
  assert.deepEqual([...page.pageErrors, ...own.pageErrors], []);
});

test("the forms save a reopen period, a suspension and further targets", async () => {
  const id = await createDesk(node, "Mail", ["Sam"], { inbox: { service_level: { within_seconds: 3600 } } });
  const page = await openPage(browser, `${node.url}/#/inboxes/${id}`);
  await openSection(page, "Replies and closing");
  await page.getByLabel("Reopen period").fill("");
  await fillDuration(page, "Later replies within", 2, "hours");
  await page.getByRole("button", { name: "Add priority" }).click();
  assert.equal(await page.getByLabel("From priority").inputValue(), "7", "the proposal covers every urgent level");
  await page.getByLabel("From priority").selectOption({ label: "High" });
  await fillDuration(page, "First reply", 15, "minutes");
  await saveChanges(page);
  const { assignment, service_level: level } = await callApi(node, "GET", `/inboxes/${id}`);
  assert.deepEqual(
    [assignment.reopen_within_seconds, level.next_within_seconds, level.by_priority],
    [0, 7200, [{ priority: 4, within_seconds: 900, next_within_seconds: null }]],
  );

  await page.goto(`${node.url}/#/people/sam`);
  await page.getByRole("switch", { name: /^Suspended/ }).click();
  await saveChanges(page);
  assert.equal((await callApi(node, "GET", "/agents/sam")).suspended, true);
  assert.deepEqual(page.pageErrors, []);
});

test("a form names the settings without effect until they apply or are reset", async () => {
  const id = await createDesk(node, "Shares", ["Uma"]);
  await callApi(node, "PATCH", `/teams/${id}`, { members: [{ agent: "uma", weight: 3 }], rotation: { max_catch_up: 2 } });
  await callApi(node, "PATCH", `/inboxes/${id}`, { assignment: { outside_hours: "wait" } });
  const page = await openPage(browser, `${node.url}/#/teams/${id}`);
  const notice = page.getByRole("status", { name: "Settings without effect" });
  await notice.getByText("“Weights” has no effect until the assignment method is “Weighted round robin”.").waitFor();
  await notice.getByRole("button", { name: "Reset “Weights”" }).click();
  await eventually(async () => (await callApi(node, "GET", `/teams/${id}`)).members, [{ agent: "uma", group: null, weight: 1 }]);
  await callApi(node, "PATCH", `/teams/${id}`, { rotation: { strategy: "fewest_given" } });
  await notice.waitFor({ state: "detached" });

  await page.goto(`${node.url}/#/inboxes/${id}`);
  await notice.getByRole("button", { name: "Reset “Outside office hours”" }).click();
  await notice.waitFor({ state: "detached" });
  const { assignment } = await callApi(node, "GET", `/inboxes/${id}`);
  assert.deepEqual([assignment.outside_hours, assignment.mode], ["assign", "rotation"]);
  assert.deepEqual(page.pageErrors, []);
});

test("a form says that a rule overrides the saved change", async () => {
  const id = await createDesk(node, "Ruled", ["Vic"]);
  const steps = [{ assign: { team: id, strategy: "round_robin" } }];
  await callApi(node, "PUT", `/rules/${id}`, { name: "Ruled", on: { on: "conversation_opened", inbox: id }, steps });
  await callApi(node, "POST", `/rules/${id}/publish`, {});
  const page = await openPage(browser, `${node.url}/#/teams/${id}`);
  await openSection(page, "Assignment");
  await page.getByLabel("Assignment method").selectOption("least_open");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("a published rule overrides it").waitFor();
  await page.getByText("Changes saved").waitFor({ state: "detached" });
  await page.reload();
  await page.getByText("“Assignment method” has no effect on new conversations").waitFor();
  await page.getByRole("link", { name: "Open rules" }).click();
  await page.getByRole("link", { name: "Ruled" }).first().waitFor();
  assert.deepEqual(page.pageErrors, []);
});
