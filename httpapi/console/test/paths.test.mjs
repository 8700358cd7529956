// Round robin, presence and manual assignment, set up by clicking and checked with incoming messages. scripts/README.md
// explains the numbers in the test names.

import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createByName, createDesk, openFromMenu, openSection, saveChanges } from "./desk.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const [node] = cluster.nodes;

/** Clicks on exactly these words, wherever they stand, and counts; typing a name is a step, too. */
function createClickCounter(page) {
  const steps = {
    taken: 0,
    click: async (words, within = page) => {
      await within.locator(`xpath=.//*[text()[normalize-space(.)="${words}"]]`).filter({ visible: true }).first().click();
      steps.taken++;
    },
    press: async (name, within = page) => {
      await within.getByRole("button", { name }).first().click();
      steps.taken++;
    },
    type: async (text) => {
      await page.keyboard.type(text);
      steps.taken++;
    },
  };
  return steps;
}

const openScreenAs = (screen, as) => openPage(browser, `${node.url}/#/${screen}`, { as });
const fetchAssignee = async ({ conversation }) => (await callApi(node, "GET", `/conversations/${conversation.id}`)).assignee;
const waitUntilSaved = (page) => page.locator(".save").waitFor({ state: "hidden" });

const putInbox = (id, name, kind, assignment) => callApi(node, "PUT", `/inboxes/${id}`, { name, channel: { kind }, assignment });

test("S1.9 S1.10 S1.11 round robin is turned on for an inbox, with selected members", async () => {
  await putInbox("main", "Main number", "sms", { mode: "manual" });
  const page = await openScreenAs("now");
  const steps = createClickCounter(page);
  await steps.click("Channels");
  await steps.click("Main number");
  await steps.click("Round robin assignment");
  await steps.click("UK Team"); // who is ticked already is left out by it
  await steps.click("Save");
  await waitUntilSaved(page);
  assert.equal(steps.taken, 5); // there it takes 8
  const received = [];
  for (const name of ["Ann", "Bob", "Cem", "Dia"]) received.push(await fetchAssignee(await sendCustomerMessage(node, name, "main")));
  assert.deepEqual(received, ["chris", "mallory", "chris", "mallory"]);
  assert.deepEqual(page.pageErrors, []);
});

test("S1.12 a default assignee turns round robin off", async () => {
  await putInbox("second", "Second number", "sms", { mode: "rotation", team: "sales" });
  const page = await openScreenAs("now");
  const steps = createClickCounter(page);
  await steps.click("Channels");
  await steps.click("Second number");
  await page.getByText("This turns round robin off.").waitFor();
  await steps.click("Default assignee");
  await steps.click("Select an agent", page.getByRole("main"));
  await steps.click("Mallory Quinn", page.getByRole("dialog"));
  await page.getByRole("dialog").waitFor({ state: "hidden" });
  await steps.click("Save");
  await waitUntilSaved(page);
  assert.ok(steps.taken <= 6, `${steps.taken} clicks`);
  for (const name of ["Eva", "Fay"]) assert.equal(await fetchAssignee(await sendCustomerMessage(node, name, "second")), "mallory");
  assert.deepEqual(page.pageErrors, []);
});

test("S2.5 an agent sets themselves away", async () => {
  const page = await openScreenAs("inbox", "chris");
  const steps = createClickCounter(page);
  await steps.press(/^Your status/);
  await steps.click("Away");
  assert.equal(steps.taken, 2);
  await page.getByText("Your status is now Away.").waitFor();
  for (const name of ["Gil", "Hal", "Ida"]) assert.notEqual(await fetchAssignee(await sendCustomerMessage(node, name)), "chris");
  await callApi(node, "PUT", "/agents/chris/presence", { status: "available" });
  assert.deepEqual(page.pageErrors, []);
});

test("S2.18 a supervisor sets an agent away", async () => {
  const page = await openScreenAs("now");
  const steps = createClickCounter(page);
  await steps.click("Teams");
  await steps.click("Support");
  await steps.click("Away", page.locator(".members li", { hasText: "Ana Ruiz" }));
  assert.equal(steps.taken, 3);
  await page.getByText("Ana Ruiz is away").waitFor();
  const { decision } = await sendCustomerMessage(node, "Jon", "chat");
  assert.notEqual(decision.offered_to, "ana");
  assert.deepEqual(page.pageErrors, []);
});

test("S4.9 S4.12 a conversation is assigned by name and unassigned", async () => {
  const written = await sendCustomerMessage(node, "Kim Lund");
  const page = await openScreenAs("inbox/all", "mallory");
  const steps = createClickCounter(page);
  await steps.click("Kim Lund");
  await steps.click("Assigned to", page.locator("article"));
  await steps.type("farah");
  await steps.click("Farah Aziz", page.getByRole("dialog"));
  assert.equal(steps.taken, 4);
  await eventually(() => fetchAssignee(written), "farah");
  await steps.press("Unassign Farah Aziz");
  await eventually(() => fetchAssignee(written), null);
  await page.getByText("Kim Lund is now unassigned.").getByRole("button", { name: "Undo" }).click();
  await eventually(() => fetchAssignee(written), "farah");
  assert.deepEqual(page.pageErrors, []);
});

test("S4.24 S4.27 a follower is notified when the customer writes", async () => {
  const written = await sendCustomerMessage(node, "Lou Marsh");
  await callApi(node, "PUT", `/conversations/${written.conversation.id}/assignee`, { agent: "chris" });
  const page = await openScreenAs("inbox/all", "mallory");
  const steps = createClickCounter(page);
  await steps.click("Lou Marsh");
  await steps.click("Follow", page.locator("article"));
  assert.equal(steps.taken, 2);
  await page.getByRole("button", { name: "Following" }).waitFor();
  const { contact } = await callApi(node, "GET", `/conversations/${written.conversation.id}`);
  const [address] = (await callApi(node, "GET", `/contacts/${contact}`)).addresses;
  await callApi(node, "POST", "/inboxes/sms/messages", { id: "follows", direction: "inbound", from: { address } });
  await page.getByRole("link", { name: /notifications?$/i }).click();
  await page.locator("main").getByText("sent a message (following)").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("S4.1 S4.2 S4.4 the inbox lists an agent's own, a team's and a colleague's conversations", async () => {
  const [hers, nobodys] = [await sendCustomerMessage(node, "Mia Noor"), await sendCustomerMessage(node, "Nat Orr")];
  await callApi(node, "PUT", `/conversations/${hers.conversation.id}/assignee`, { agent: "uk" });
  await callApi(node, "DELETE", `/conversations/${nobodys.conversation.id}/assignee`);
  const page = await openScreenAs("inbox", "mallory");
  const steps = createClickCounter(page);
  const rows = page.locator(".conversations tbody tr");
  await steps.click("All open");
  await steps.press(/^Assignee/);
  await steps.click("UK Team", page.getByRole("dialog"));
  assert.equal(steps.taken, 3);
  await page.keyboard.press("Escape");
  await page.waitForFunction(() => {
    const texts = Array.from(document.querySelectorAll(".conversations tbody tr"), (row) => row.textContent);
    return texts.length > 0 && texts.every((text) => text.includes("UK Team"));
  });
  await rows.filter({ hasText: "Mia Noor" }).waitFor();
  await steps.click("More views");
  await steps.click("Sales", page.getByRole("dialog"));
  await rows.filter({ hasText: "Nat Orr" }).waitFor();
  await steps.click("Mine");
  await rows.filter({ hasText: "Nat Orr" }).waitFor({ state: "detached" });
  assert.deepEqual(page.pageErrors, []);
});

test("S5.1 S5.2 S5.9 S5.13 an inbox gets an access list, available agents only and a fallback agent", async () => {
  await putInbox("whatsapp", "WhatsApp", "whatsapp", { mode: "rotation", team: "sales", assign_unknown: false });
  await callApi(node, "PATCH", "/teams/sales", { rotation: { assign_to: "anyone" } });
  await callApi(node, "PATCH", "/agents/mallory", { role: "admin" });
  const page = await openScreenAs("now");
  const steps = createClickCounter(page);
  await steps.click("Channels");
  await page.locator(".rows").getByText("WhatsApp", { exact: true }).first().click();
  steps.taken++;
  await steps.click("UK Team");
  await steps.click("Assign unknown chat");
  await steps.click("Access");
  await steps.press(/^Inbox access/);
  for (const name of ["Chris Alder", "Mallory Quinn"]) await steps.click(name, page.getByRole("dialog"));
  await page.keyboard.press("Escape");
  await steps.click("Save");
  await waitUntilSaved(page);
  await steps.click("Team settings");
  await page.getByLabel("Eligible agents").selectOption("available");
  await page.getByLabel("If no agent is available").selectOption({ label: "Assign to Mallory Quinn" });
  steps.taken += 2;
  await steps.click("Save");
  await waitUntilSaved(page);
  assert.ok(steps.taken <= 13, `${steps.taken} clicks`);

  const settings = await callApi(node, "GET", "/inboxes/whatsapp");
  assert.deepEqual(settings.access.map((item) => item.agent).sort(), ["chris", "mallory"]);
  assert.equal(await fetchAssignee(await sendCustomerMessage(node, "Oda", "whatsapp")), "chris");
  assert.equal(await fetchAssignee(await sendCustomerMessage(node, "Pia", "whatsapp")), "mallory");
  for (const id of ["chris", "mallory", "uk"]) await callApi(node, "PUT", `/agents/${id}/presence`, { status: "away" });
  assert.equal(await fetchAssignee(await sendCustomerMessage(node, "Quy", "whatsapp")), "mallory", "the admin gets what nobody can take");
  assert.deepEqual(page.pageErrors, []);
});

/** Sets an agent's status on their settings page. */
async function setStatus(page, agent, status) {
  await page.goto(`${node.url}/#/people/${agent}`);
  await page.getByText(`ID: ${agent}`, { exact: true }).waitFor();
  await page.getByRole("button", { name: status, exact: true }).click();
  await page.getByRole("button", { name: status, exact: true, pressed: true }).waitFor();
}

test("S1.3 S1.7 a new team takes turns alphabetically, and then starts again", async () => {
  await createDesk(node, "Pool", ["Zoe", "Abe", "Max"]);
  const page = await openScreenAs("teams");
  await createByName(page, "Create team", "Letters");
  await page.getByRole("button", { name: "Add members" }).click();
  for (const name of ["Zoe", "Abe", "Max"]) await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  await page.keyboard.press("Escape");
  await saveChanges(page);
  await putInbox("letters", "Letters", "sms", { mode: "rotation", team: "letters" });
  assert.deepEqual(await assignNewCustomers(node, "letters", 4), ["abe", "max", "zoe", "abe"]);
});

test("S1.10 choosing another team clears the selected members, and an inbox that serves nobody says so", async () => {
  const id = await createDesk(node, "Old", ["Olga", "Otto"]);
  await createDesk(node, "New", ["Nina"]);
  const page = await openScreenAs(`inboxes/${id}`);
  await page.getByRole("checkbox", { name: "Otto" }).uncheck();
  await saveChanges(page);
  await page.getByText("1 of 2 take turns").waitFor();
  await page.getByRole("combobox", { name: "Team", exact: true }).selectOption("New");
  await saveChanges(page);
  assert.deepEqual(await assignNewCustomers(node, id, 1), ["nina"]);

  await callApi(node, "PATCH", `/inboxes/${id}`, { members: [{ agent: "olga" }] });
  await page.getByText("No member of New takes turns here").nth(1).waitFor(); // in the summary, and beside the members
  const { conversation } = await sendCustomerMessage(node, "Stuck", id);
  await page.goto(`${node.url}/#/story/${conversation.id}`);
  await page.getByText("Manage members excludes every member").waitFor();
});

test("S2.6 an agent who returns waits for their turn", async () => {
  const id = await createDesk(node, "Return", ["Rae", "Rex", "Roy"]);
  const page = await openScreenAs(`teams/${id}`);
  const away = page.getByRole("switch", { name: "Rae is away" });
  await away.click();
  await page.getByText("Rae is away and").waitFor();
  assert.deepEqual(await assignNewCustomers(node, id, 3), ["rex", "roy", "rex"]);
  await away.and(page.locator("[aria-checked=true]")).click();
  await page.getByText("Rae is now available.").waitFor();
  assert.deepEqual(await assignNewCustomers(node, id, 3), ["roy", "rae", "rex"]);

  await callApi(node, "PUT", "/agents/rae/presence", { status: "unavailable" });
  await page.locator(".members li", { hasText: "Rae" }).getByText("unavailable").waitFor();
  await away.click();
  await away.and(page.locator("[aria-checked=true]")).click();
  await page.getByText("Rae is unavailable.").waitFor(); // the switch does not put an absent agent into the rotation
});

test("S2.7 an agent joins and leaves a team that allows it", async () => {
  const id = await createDesk(node, "Open", ["Jay", "Joy"]);
  await createDesk(node, "Closed", ["Jan"]);
  const admin = await openScreenAs(`teams/${id}`);
  await openSection(admin, "Members");
  await admin.getByLabel("Let agents join and leave this team").click();
  await saveChanges(admin);
  assert.deepEqual(await assignNewCustomers(node, id, 1), ["jay"]);

  const page = await openScreenAs("", "jan");
  const teams = page.getByRole("button", { name: "Join or leave teams" });
  await teams.click();
  assert.deepEqual(await page.getByRole("dialog").getByRole("button").allTextContents(), ["Join Open"]);
  await page.getByRole("button", { name: "Join Open" }).click();
  await page.getByText("You joined Open.").waitFor();
  assert.deepEqual(await assignNewCustomers(node, id, 3), ["joy", "jan", "jay"]);
  await teams.click();
  await page.getByRole("button", { name: "Leave Open" }).click();
  await page.getByText("You left Open.").waitFor();
  assert.deepEqual(await assignNewCustomers(node, id, 2), ["joy", "jay"]);
  assert.deepEqual(page.pageErrors, []);
});

test("S4.6 S4.10 S4.11 reassigning notifies the new and the previous assignee", async () => {
  const id = await createDesk(node, "Handover", ["Hana", "Hugo"]);
  const { conversation } = await sendCustomerMessage(node, "Uma Vance", id);
  const [hana, hugo, admin] = await Promise.all([
    openScreenAs("now", "hana"),
    openScreenAs("now", "hugo"),
    openScreenAs(`story/${conversation.id}`),
  ]);
  await admin.getByRole("button", { name: "Assigned to Hana" }).first().click();
  await admin.getByRole("dialog").getByRole("button", { name: "Hugo" }).click();
  await hugo.getByRole("link", { name: "1 notification" }).click();
  await hugo.getByText("Uma Vance was assigned to you").waitFor();
  await hana.getByRole("link", { name: "2 notifications" }).click();
  await hana.getByText("Uma Vance was reassigned to another agent").waitFor();
  await hana.getByRole("button", { name: "Mark all as read" }).click();
  await hana.getByRole("button", { name: "Apply" }).click();
  await hana.getByRole("link", { name: "2 notifications" }).waitFor({ state: "detached" });
});

test("S4.1 the count of Mine leaves out snoozed conversations, as its list does", async () => {
  const id = await createDesk(node, "Solo", ["Sol"]);
  const [, { conversation }] = [await sendCustomerMessage(node, "Awake", id), await sendCustomerMessage(node, "Asleep", id)];
  const page = await openScreenAs("", "sol");
  await page.getByRole("link", { name: "Mine 2" }).waitFor();
  await callApi(node, "POST", `/conversations/${conversation.id}/snooze`, { until: new Date(Date.now() + 3_600_000).toISOString() });
  await page.getByRole("link", { name: "Mine 1" }).waitFor();
  await eventually(() => page.locator(".conversations tbody tr").count(), 1);
});

test("S5.3 S5.4 S5.5 unknown senders are assigned only while the switch is on", async () => {
  const id = await createDesk(node, "Unknown", ["Ulf"]);
  const page = await openScreenAs(`inboxes/${id}/routing`);
  for (const assignee of [null, "ulf"]) {
    await page.getByLabel("Assign unknown chat").click();
    await saveChanges(page);
    assert.deepEqual(await assignNewCustomers(node, id, 1), [assignee]);
  }
});

test("S5.2 S5.7 S5.8 access is given to agents and groups, and Manage members lists only agents with access", async () => {
  const id = await createDesk(node, "Access", ["Ada", "Alf", "Amy"]);
  await callApi(node, "PUT", "/groups/seniors", { name: "Seniors", members: [{ agent: "amy" }] });
  const page = await openScreenAs(`inboxes/${id}/routing`);
  await page.getByRole("button", { name: /^Inbox access/ }).click();
  for (const name of ["Ada", "Seniors Group"]) await page.getByRole("dialog").getByRole("button", { name, exact: true }).click();
  await page.keyboard.press("Escape");
  await openSection(page, "Who answers");
  assert.deepEqual(await page.locator(".ticks li bdi").allTextContents(), ["Ada", "Amy"]);
  await page.getByText("1 member without inbox access is not listed.").waitFor();
  await saveChanges(page);
  assert.deepEqual(await assignNewCustomers(node, id, 3), ["ada", "amy", "ada"]);
});

test("S5.9 S5.13 only available agents take turns, and the admin gets the rest", async (t) => {
  const id = await createDesk(node, "Cases", ["A", "B", "C", "D"], { team: { rotation: { assign_to: "anyone" } } });
  await callApi(node, "PUT", "/agents/boss", { name: "Boss", role: "admin" });
  const page = await openScreenAs("now");
  await openFromMenu(page, "Channels");
  await page.getByRole("link", { name: "Cases line" }).click();
  await openSection(page, "Who answers");
  await page.getByRole("link", { name: "Team settings" }).click();
  await page.getByLabel("Eligible agents").selectOption("available");
  await page.getByLabel("If no agent is available").selectOption({ label: "Assign to Boss" });
  assert.equal((await callApi(node, "GET", `/teams/${id}`)).rotation.assign_to, "anyone", "nothing applies before Save");
  await saveChanges(page);
  await eventually(async () => {
    const { assign_to, fallback } = (await callApi(node, "GET", `/teams/${id}`)).rotation;
    return [assign_to, fallback.agent];
  }, ["available", "boss"]);

  await t.test("S5.17 everyone is available", async () => {
    assert.deepEqual(await assignNewCustomers(node, id, 5), ["a", "b", "c", "d", "a"]);
  });
  await t.test("S5.18 A is unavailable and C is on a break", async () => {
    await setStatus(page, "a", "Unavailable");
    await setStatus(page, "c", "On a break");
    assert.deepEqual(await assignNewCustomers(node, id, 5), ["b", "d", "b", "d", "b"]);
  });
  await t.test("S5.19 B leaves after a turn", async () => {
    await setStatus(page, "b", "Unavailable");
    assert.deepEqual(await assignNewCustomers(node, id, 2), ["d", "d"]);
    assert.equal((await callApi(node, "GET", "/agents/b")).open, 4, "B keeps their conversations");
  });
  await t.test("S5.20 nobody is available", async () => {
    await setStatus(page, "d", "Away");
    assert.deepEqual(await assignNewCustomers(node, id, 1), ["boss"]);
  });
  const durations = await page.getByLabel("Duration").locator("option").allTextContents();
  assert.deepEqual(durations, ["Until changed", "15 min", "1 h", "4 h", "1 day"]);
  assert.deepEqual(page.pageErrors, []);
});
