import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createByName, fillDuration, openSection } from "./desk.mjs";

const cluster = await startNodes();
const browser = await startBrowser();
const { url } = cluster.leader;

const saveAndWait = async (page) => {
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
};
const waitForNames = (page, expected) =>
  page.waitForFunction((all) => Array.from(document.querySelectorAll(".members li b"), (b) => b.textContent).join() === all, expected);
const fetchMembers = async () => (await callApi(cluster.leader, "GET", "/teams/first-team")).members.map((member) => member.agent);

test("keys alone lead from an empty cluster to the first assignment", async () => {
  const page = await openPage(browser, url);
  const { keyboard } = page;
  await page.getByText("Add your agents").waitFor();
  await page.waitForFunction(() => document.activeElement?.tagName === "INPUT");
  for (const name of ["Ana", "Ben", "Chloé"]) {
    await keyboard.type(name);
    await keyboard.press("Enter");
  }
  await page.reload(); // the names are not saved yet, and must survive
  await page.getByRole("button", { name: "Remove Chloé" }).waitFor();
  await page.waitForFunction(() => document.activeElement?.tagName === "INPUT");
  const focused = () => page.evaluate(() => document.activeElement?.textContent);
  for (let n = 0; n < 20 && (await focused()) !== "Send a test message"; n++) await keyboard.press("Tab");
  await keyboard.press("Enter");
  await page.getByText("Customer 1 assigned to Ana.").waitFor();
  await keyboard.press("Enter");
  await page.getByText("Customer 2 assigned to Ben.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("two people who change a team at once lose nothing, and see each other's change", async () => {
  const [item, two] = await Promise.all([
    openPage(browser, `${url}/#/teams/first-team`),
    openPage(browser, `${cluster.others[0].url}/#/teams/first-team`),
  ]);
  for (const page of [item, two]) await openSection(page, "Assignment");
  await item.getByRole("button", { name: "Move Chloé up" }).press("Enter");
  await item.getByRole("button", { name: "Move Chloé up" }).press("Enter"); // the focus goes with her
  await two.getByRole("button", { name: "Remove Ben" }).click();
  await two.getByLabel("Eligible agents").selectOption("not_away");
  await saveAndWait(two);
  await item.getByText("changed Members and Eligible agents while you were editing").waitFor();
  await saveAndWait(item);
  assert.deepEqual(await fetchMembers(), ["chloe", "ana"]);
  await waitForNames(two, "Chloé,Ana");

  await item.getByLabel("Eligible agents").selectOption("anyone");
  await two.getByLabel("Eligible agents").selectOption("available");
  await saveAndWait(two);
  await item.getByText("also changed Eligible agents, to “Available agents only”").waitFor();
  await item.getByRole("button", { name: "Use their value" }).click();
  assert.equal(await item.getByLabel("Eligible agents").inputValue(), "available");
  assert.deepEqual([...item.pageErrors, ...two.pageErrors], []);
});

test("a save that is refused opens the section of its field, says why there, and changes nothing", async () => {
  const page = await openPage(browser, `${url}/#/teams/first-team`);
  await openSection(page, "Assignment");
  await fillDuration(page, "Accept timeout", 2, "seconds");
  await page.getByLabel("Assignment method").selectOption("least_open");
  await page.getByRole("heading", { name: "Assignment" }).click();
  await page.getByRole("button", { name: "Save" }).click();
  await page.locator(".setting", { hasText: "Enter a duration from 5" }).waitFor();
  const { rotation } = await callApi(cluster.leader, "GET", "/teams/first-team");
  assert.deepEqual([rotation.offer_seconds, rotation.strategy], [0, "round_robin"]);
});

test("a team's history says who changed what", async () => {
  await callApi(cluster.leader, "PATCH", "/agents/ben", { role: "supervisor" });
  const change = { rotation: { alert_after_seconds: 7200 } };
  await callApi(cluster.leader, "PATCH", "/teams/first-team", change, { "Rondo-Actor": "agent:ben" });
  const page = await openPage(browser, `${url}/#/teams/first-team/history`);
  const entries = page.locator(".change-history > li");
  assert.match(await entries.first().innerText(), /^Ben\s.*Alert supervisors after a wait of: 5\smin → 2\sh$/s);
  await entries.getByText("Members: removed Ben").waitFor();
  await entries.getByText("Eligible agents: Available agents only → All except away agents").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a week is painted, and typed", async () => {
  const page = await openPage(browser, `${url}/#/schedules`);
  await createByName(page, "Create schedule", "Office");
  const plot = page.locator(".plot");
  const box = await plot.boundingBox();
  const point = (day, hour) => [box.x + (box.width * hour) / 24 + 2, box.y + (box.height * (day + 0.5)) / 7];
  await page.mouse.move(...point(5, 10));
  await page.mouse.down();
  await page.mouse.move(...point(6, 13.5), { steps: 4 });
  await page.mouse.up();
  await page.getByLabel("Office hours on Monday").fill("22-3");
  await saveAndWait(page);
  const { weekly } = await callApi(cluster.leader, "GET", "/schedules/office");
  assert.deepEqual(weekly, [
    { days: ["mon"], from: "22:00", to: "03:00" },
    { days: ["tue", "wed", "thu", "fri"], from: "09:00", to: "17:00" },
    { days: ["sat", "sun"], from: "10:00", to: "14:00" },
  ]);
  assert.deepEqual(page.pageErrors, []);
});

test("a team is set up like another product, with its inbox and rules, in one change", async () => {
  const page = await openPage(browser, `${url}/#/teams/first-team`);
  await page.getByRole("button", { name: "More actions" }).click();
  await page.getByRole("link", { name: "Apply a preset" }).click();
  await page.getByLabel("Apply a preset").selectOption({ label: "SalesHiker" });
  await page.getByLabel("Fallback agent").selectOption("ana");
  await page.getByRole("button", { name: "Apply preset" }).click();
  await page.getByText("Preset SalesHiker applied.").waitFor();
  const { rotation } = await callApi(cluster.leader, "GET", "/teams/first-team");
  const [inbox] = (await callApi(cluster.leader, "GET", "/inboxes")).items;
  assert.deepEqual([rotation.fallback.agent, rotation.per, inbox.assignment.when_owner_absent], ["ana", "inbox", "keep"]);
  assert.deepEqual(page.pageErrors, []);
});

test("where each inbox has a ring of its own, one sees whose turn it is in each", async () => {
  await callApi(cluster.leader, "PUT", "/inboxes/mail", { name: "Mail", assignment: { mode: "rotation", team: "first-team" } });
  await callApi(cluster.leader, "PATCH", "/teams/first-team", { rotation: { per: "inbox", order: "list" } });
  const from = { address: "ann@example.com" };
  const { conversation } = await callApi(cluster.leader, "POST", "/inboxes/mail/messages", { id: "own-ring", direction: "inbound", from });
  const { next } = await callApi(cluster.leader, "GET", "/teams/first-team/rotation?inbox=mail");
  const page = await openPage(browser, `${url}/#/now/first-team`);
  await page.getByLabel("Rotation for").selectOption("mail");
  const first = page.locator(".turns li.first");
  await first.waitFor();
  const people = (await callApi(cluster.leader, "GET", "/agents")).items;
  const named = (id) => people.find((agent) => agent.id === id).name;
  await page.waitForFunction((name) => document.querySelector(".turns li.first")?.textContent.includes(name), named(next[0]));
  assert.notEqual(next[0], conversation.assignee);
  assert.deepEqual(page.pageErrors, []);
});

test("the roster shows who works, with a cover of two hours", async () => {
  const date = new Date(Date.now() + 9 * 86_400_000).toISOString().slice(0, 10);
  const days = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
  await callApi(cluster.leader, "PUT", "/schedules/covered", {
    name: "Covered",
    zone: "UTC",
    shifts: [{ name: "late", days, from: "14:00", to: "20:00", agents: [{ agent: "ana" }] }],
    exceptions: [{ date, shift: "late", from: "18:00", to: "20:00", agents: [{ agent: "chloe" }] }],
  });
  const page = await openPage(browser, `${url}/#/schedules/covered`);
  const roster = page.getByRole("region", { name: "Who is on shift" });
  await roster.getByRole("button", { name: "Next week" }).click();
  await roster.getByRole("listitem").filter({ hasText: "18:00–20:00" }).getByText(/^Chlo/).waitFor();
  await roster.getByRole("listitem").filter({ hasText: "14:00–18:00" }).getByText(/^Ana/).waitFor();
  assert.equal(await roster.getByRole("listitem").count(), 8);
  assert.deepEqual(page.pageErrors, []);
});

test("two people swap their duties", async () => {
  const year = new Date().getUTCFullYear() + 1; // a schedule does not cover the past
  const marchDate = (day) => `${year}-03-${String(day).padStart(2, "0")}`;
  const secondSunday = 14 - new Date(marchDate(14)).getUTCDay();
  const shift = {
    name: "late",
    days: ["sat", "sun"],
    from: "18:00",
    to: "22:00",
    agents: [{ agent: "ana" }, { agent: "chloe" }],
    rotate: "daily",
    rotate_from: marchDate(1),
  };
  await callApi(cluster.leader, "PUT", "/schedules/duty", { name: "Duty", zone: "America/New_York", shifts: [shift] });
  const onAt = async (date) => (await callApi(cluster.leader, "GET", `/schedules/duty/state?at=${date}T23:30:00Z`)).shifts[0].agents;
  const dates = [marchDate(secondSunday - 1), marchDate(secondSunday)]; // clocks change in between
  const before = [await onAt(dates[0]), await onAt(dates[1])];
  assert.notDeepEqual(before[0], before[1]);
  const page = await openPage(browser, `${url}/#/schedules/duty`);
  await page.getByText("Swap shifts between two agents").click();
  for (const index of [0, 1]) {
    await page.getByLabel("Agent on shift").nth(index).selectOption(before[index][0]);
    await page.locator("details").getByLabel("Date").nth(index).fill(dates[index]);
  }
  await page.getByRole("button", { name: "Swap" }).click();
  await saveAndWait(page);
  assert.deepEqual([await onAt(dates[0]), await onAt(dates[1])], [before[1], before[0]]);
  assert.deepEqual(page.pageErrors, []);
});
