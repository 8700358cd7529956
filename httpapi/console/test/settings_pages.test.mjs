// The pages of a team and an inbox: sections, search, shares and Restore.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { assignNewCustomers, createDesk, openSection, saveChanges } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...args) => callApi(node, ...args);
const open = (path, settings) => openPage(browser, `${node.url}/#/${path}`, settings);
const button = (page, name) => page.getByRole("button", { name, exact: true });
const readWeights = async (id) => (await api("GET", `/teams/${id}`)).members.map(({ agent, weight }) => `${agent}=${weight}`).join();
const readSettings = async (path) => ({ ...(await api("GET", path)), revision: 0, warnings: [] });
const listShown = (page) => page.locator("fieldset > [data-name]").evaluateAll((rows) => rows.map((row) => row.dataset.name).join(" "));

test("a section shows its main controls and what differs from the server's default", async () => {
  const id = await createDesk(node, "Plain", ["Pia"]);
  const page = await open(`teams/${id}`);
  await page.getByText("Round robin among available agents; otherwise wait.").waitFor();
  const main = "members strategy assign_to fallback offer_seconds open rate wrap_up_seconds service_level escalations alert_after_seconds";
  assert.equal(await listShown(page), main);
  await api("PATCH", `/teams/${id}`, { when_away: "at_once" });
  await eventually(() => listShown(page), main.replace("offer_seconds", "offer_seconds when_away"));

  await page.goto(`${node.url}/#/inboxes/${id}`);
  const returning = "when_owner_absent last_assignee set_owner";
  await eventually(
    () => listShown(page),
    `kind address previews mode hours ${returning} worked_elsewhere service_level reopen_within_seconds access reassign`,
  );
});

test("an inbox says who gets a new customer, a returning one, and one who writes at night", async () => {
  const id = await createDesk(node, "Night", ["Nia"]);
  const page = await open(`inboxes/${id}`);
  const lines = async () => (await page.locator(".journeys dd").allInnerTexts()).map((line) => line.trim());
  await eventually(lines, [
    "Goes to the next agent in Night.",
    "Goes to their owner. Everyone else is treated as new.",
    "As during the day. If no agent is available: wait.",
  ]);
  await api("PUT", "/schedules/days", { name: "Days", zone: "UTC", weekly: [{ days: ["mon"], from: "08:00", to: "18:00" }] });
  await api("PATCH", `/inboxes/${id}`, {
    assignment: { assign_unknown: false, last_assignee: true, hours: "days", outside_hours: "wait" },
  });
  await eventually(lines, [
    "Waits until an agent claims the conversation.",
    "Goes to their owner, or else to their previous assignee. Other known customers go to the next agent in Night.",
    "Outside “Days”, waits until the inbox opens.",
  ]);
});

test("the links of the former tabs and the search lead to a setting", async () => {
  const id = await createDesk(node, "Found", ["Fay"]);
  const page = await open("teams");
  for (const [path, label] of [
    [`teams/${id}/limits`, "Wrap-up time"],
    [`teams/${id}/service-level`, "Alert supervisors after a wait of"],
    [`teams/${id}/advanced`, "Assignment message"],
    [`inboxes/${id}/routing`, "Assign unknown chat"],
    [`inboxes/${id}/advanced`, "Country of phone numbers"],
  ]) {
    await page.goto(`${node.url}/#/${path}`);
    await page.getByLabel(label).waitFor();
  }
  const search = async (text, name) => {
    await page.keyboard.press("Control+k");
    await page.getByRole("dialog").getByRole("combobox").fill(text);
    await page.getByRole("option", { name }).click();
    await page.getByRole("dialog").waitFor({ state: "hidden" }); // until then, the shortcut finds the search still open
  };
  await search("found rotation scope", /^Rotation scope/);
  await eventually(() => page.evaluate(() => document.activeElement.closest("[data-name]")?.dataset.name), "per");
  await search("catch-up", /^Catch-up limit.*Found/);
  await page.getByText("“Catch-up limit” is hidden, because it has no effect").waitFor();
  for (const [text, name, path] of [
    ["Apply a preset", /^Apply a preset.*Found/, "teams/found/presets"],
    ["half as many", /^Half as many.*Found/, "teams/found/members"],
    ["Assign to available agents only", /^Assign to available.*Found/, "teams/found/assign_to"],
    ["sla", /^SLA.*Teams.*Found/, "teams/found/service_level"],
    ["auto close", /^Auto-close.*Found/, "inboxes/found/close_inactive_days"],
    ["sticky", /^Sticky assignment.*Found/, "inboxes/found/returning"],
  ]) {
    await search(text, name);
    await page.waitForURL(`**/#/${path}`);
  }
  assert.deepEqual(page.pageErrors, []);
});

test("the search opens again in the frame in which it closed", async () => {
  const page = await open("teams");
  await page.locator(".find-button").click();
  await page.getByRole("dialog").evaluate((dialog) => {
    const closed = new Promise((resolve) => dialog.addEventListener("close", () => resolve()));
    dialog.close();
    document.body.dispatchEvent(new KeyboardEvent("keydown", { key: "k", ctrlKey: true, bubbles: true }));
    return closed;
  });
  assert.equal(await page.getByRole("dialog").count(), 1);
  await page.keyboard.press("Escape");
  await page.locator("dialog.find").waitFor({ state: "detached" });
});

test("a slow deletion leads back to the list only if the user is still on the page", async () => {
  const id = await createDesk(node, "Slow", ["Sid", "Sol"]);
  const page = await open("people/sid");
  const deleteAgent = async () => {
    await button(page, "Delete agent").click();
    await button(page.getByRole("dialog"), "Delete agent").click();
  };
  await deleteAgent();
  await page.waitForURL("**/#/people");

  await page.goto(`${node.url}/#/people/sol`);
  await page.route("**/v1/agents/sol*", async (route) => {
    if (route.request().method() === "DELETE") await page.goto(`${node.url}/#/teams/${id}`);
    await route.continue();
  });
  await deleteAgent();
  await page.getByText("Sol deleted.").waitFor();
  assert.equal(await page.evaluate(() => location.hash), `#/teams/${id}`);
});

test("a slow deletion leaves every page of the deleted resource, and no other", async () => {
  await api("PUT", "/rules/slow", { name: "Slow rule", on: { on: "conversation_opened" }, steps: [] });
  await api("PUT", "/views/slow-view", { name: "Slow view", filter: "status=open" });
  const page = await open("rules/slow");
  const navigateDuringDeletion = (resource, path) =>
    page.route(`**/v1/${resource}*`, async (route) => {
      if (route.request().method() === "DELETE") await page.goto(`${node.url}/#/${path}`);
      await route.continue();
    });
  await navigateDuringDeletion("rules/slow", "conversations?view=slow-view");
  await button(page, "Delete").click();
  await page.getByText("Slow rule").getByText("deleted").waitFor();
  assert.equal(await page.evaluate(() => location.hash), "#/conversations?view=slow-view");

  await navigateDuringDeletion("views/slow-view", "conversations?view=slow-view&q=ann");
  await button(page, "Delete view").click();
  await button(page, "Delete").click();
  await page.waitForURL("**/#/conversations?status=open");
});

test("other screens mention unsaved edits, and Enter saves them", async () => {
  await api("PUT", "/agents/lou", { name: "Lou" });
  const page = await open("people/lou");
  await page.getByLabel("Email").fill("lou@example.com");
  await page.getByRole("link", { name: "Teams", exact: true }).click();
  await page.getByText("Your changes to Lou are not saved yet.").getByRole("link").click();
  await page.getByLabel("Email").press("Enter");
  await eventually(async () => (await api("GET", "/agents/lou")).email, "lou@example.com");
  await page.getByRole("link", { name: "Teams", exact: true }).click();
  await page.getByRole("heading", { name: "Teams" }).waitFor();
  assert.equal(await page.locator(".left-draft").count(), 0);
});

test("half as many takes one step, and a new member gets the commonest weight", async () => {
  const id = await createDesk(node, "Shares", ["Ana", "Ben", "Cho"]);
  for (const name of ["Dev", "Eve"]) await api("PUT", `/agents/${name.toLowerCase()}`, { name });
  const page = await open(`teams/${id}`);
  await button(page, "Actions for Cho").click();
  await button(page, "Half as many as the others").click();
  await eventually(() => page.locator(".share").allInnerTexts(), ["40%", "40%", "20%"]);
  await page.getByText("Shares: Cho 33.3% → 20%; Ana and Ben 33.3% → 40%").waitFor();
  await saveChanges(page);
  assert.equal((await assignNewCustomers(node, id, 10)).filter((agent) => agent === "cho").length, 2);

  await button(page, "Add members").click();
  await page.getByRole("dialog").getByRole("button", { name: "Dev" }).click();
  await page.keyboard.press("Escape");
  await saveChanges(page);
  await api("PUT", `/teams/${id}/members/eve`, {});
  assert.equal(await readWeights(id), "ana=2,ben=2,cho=1,dev=2,eve=2");

  await openSection(page, "Assignment");
  await page.getByLabel("Assignment method").selectOption("least_open");
  await button(page, "Actions for Ana").click();
  await page.getByText("“Fewest open conversations” does not use shares.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("Restore brings back every setting of a team, and its former members only if they are ticked", async () => {
  const id = await createDesk(node, "Undo", ["Uma", "Val", "Wes"]);
  const path = `/teams/${id}`;
  const weigh = (weights) => Object.entries(weights).map(([agent, weight]) => ({ agent, weight }));
  await api("PATCH", path, {
    members: weigh({ uma: 70, val: 35, wes: 70 }),
    rotation: { strategy: "weighted" },
    service_level: { within_seconds: 60 },
  });
  const good = await readSettings(path);
  await api("PATCH", path, {
    members: weigh({ uma: 2, val: 9 }),
    rotation: { exclude_tags: ["vip"], fallback: { to: "agent", agent: "uma" } },
    service_level: { next_within_seconds: 600 },
    capacity: { open: 4, agents: { uma: 2 } },
    rate: { limit: 5, period: "day" },
    escalations: [{ when: "waiting", after_seconds: 600, do: "supervisors" }],
  });
  const page = await open(`${path.slice(1)}/history`);
  await page.getByText("Shares: Uma 40% → 18.2%; Val 20% → 81.8%").waitFor();
  await button(page, "Restore").first().click();
  await button(page, "Fill the form").click();
  await page.locator(".save").getByText("Shares: Uma 18.2% → 66.7%; Val 81.8% → 33.3%").waitFor();
  assert.equal(await readWeights(id), "uma=2,val=9", "nothing changes before Save");
  await saveChanges(page);
  assert.deepEqual(await readSettings(path), { ...good, members: good.members.slice(0, 2), seats: ["uma", "val"] });

  await page.getByRole("link", { name: "History" }).click();
  await button(page, "Restore").nth(1).click();
  await page.getByRole("checkbox", { name: "Members: added Wes" }).check();
  await button(page, "Fill the form").click();
  await saveChanges(page);
  assert.deepEqual(await readSettings(path), good);
  assert.deepEqual(page.pageErrors, []);
});

test("Restore and the quota switch announce only real changes", async () => {
  const id = await createDesk(node, "Exact", ["Eli"], { team: { service_level: { within_seconds: 60 } } });
  await api("PATCH", `/teams/${id}`, { wrap_up_seconds: 30 });
  const page = await open(`teams/${id}/history`, { timezoneId: "UTC" });
  const listChanged = async () => (await page.locator(".change-lines li").allInnerTexts()).map((line) => line.split(":")[0]);
  await button(page, "Restore").first().click();
  await eventually(listChanged, ["Wrap-up time"]);
  await button(page, "Discard").click();
  await openSection(page, "Workload");
  await page.getByLabel(/^Quota per agent/).check();
  await eventually(listChanged, ["Quota per agent"]);
});

test("Restore does not open an inbox to everyone, delete its previews or close its conversations unless asked", async () => {
  const id = await createDesk(node, "Guard", ["Gus"]);
  const path = `/inboxes/${id}`;
  await api("PATCH", path, { assignment: { close_inactive_days: 3 } });
  await api("PATCH", path, { access: [{ agent: "gus" }], previews: true, assignment: { close_inactive_days: 0, last_assignee: true } });
  await api("PATCH", path, { assignment: { reassign: "supervisors" } });
  const today = await readSettings(path);
  const page = await open(`${path.slice(1)}/history`);
  await button(page, "Restore").nth(1).click();
  assert.deepEqual(await page.locator("dialog label").allInnerTexts(), [
    "Inbox access: only Gus → Everyone",
    "Who can reassign conversations: Supervisors only → Everyone",
    "Show message previews: On → Off",
    "Close quiet conversations after: Never → 3 days",
  ]);
  await button(page, "Fill the form").click();
  await saveChanges(page);
  assert.deepEqual(await readSettings(path), { ...today, assignment: { ...today.assignment, last_assignee: false } });
});

test("Restore tells members from exclusions, and the summary says when no member is left", async () => {
  const id = await createDesk(node, "Empty", ["Eva"]);
  const other = await createDesk(node, "Other", ["Oli", "Ora"]);
  await api("PATCH", `/inboxes/${id}`, { members: [{ agent: "oli" }], excluded: [{ agent: "ora" }], assignment: { team: other } });
  const page = await open(`inboxes/${id}/history`);
  await button(page, "Restore").first().click();
  assert.deepEqual(await page.locator("dialog label").allInnerTexts(), ["Members: only Oli → Everyone", "Excluded members: removed Ora"]);
  await button(page, "Fill the form").click();
  await page.getByText("No member of Empty takes turns here").first().waitFor();
  assert.equal(await page.getByText("Goes to the next agent").count(), 0);
});

test("a customer looks unanswered until someone replies, without a service level", async () => {
  const id = await createDesk(node, "Owed", ["Ola"]);
  const { conversation } = await sendCustomerMessage(node, "Kim", id);
  await api("POST", `/conversations/${conversation.id}/read`, {});
  const page = await open("conversations?assignee=me", { as: "ola" });
  const mark = page.getByRole("row", { name: /Kim/ }).getByText("Unanswered");
  await mark.waitFor();
  await api("POST", `/conversations/${conversation.id}/messages`, { id: "reply", direction: "outbound" });
  await mark.waitFor({ state: "detached" });
  await api("POST", `/conversations/${conversation.id}/messages`, { id: "again", direction: "inbound" });
  await mark.waitFor();
});
