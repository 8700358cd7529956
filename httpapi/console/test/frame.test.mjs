// The frame around every screen: landing page, menu, offers, unread counts and toasts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createDesk, openFromMenu, openSection, saveChanges } from "./desk.mjs";
import { assertAccessible } from "./lists.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

const openScreenAs = (as, screen = "") => openPage(browser, `${node.url}/#/${screen}`, { as });
const heading = (page, name) => page.getByRole("heading", { name, level: 1, exact: true }).waitFor();
const navEntries = (page) => page.locator("#console > nav > :is(a.to:not(.bell), .nav-heading)").allTextContents();

test("each role lands on its screen, and sees only the settings that it can use", async () => {
  await createDesk(node, "Roles", ["Agnes", "Lea"], { team: { supervisors: [{ agent: "lea" }] } });
  await callApi(node, "PUT", "/agents/sue", { name: "Sue", role: "supervisor" });
  const [agent, lead, supervisor] = await Promise.all(["agnes", "lea", "sue"].map((as) => openScreenAs(as)));
  await Promise.all([heading(agent, "Conversations"), heading(lead, "Conversations"), heading(supervisor, "Overview")]);
  const all = await navEntries(supervisor);
  const daily = all.slice(0, all.indexOf("Settings"));
  assert.deepEqual(daily, ["Conversations", "Overview", "Contacts", "Agents", "Reports"]);
  for (const setting of ["Teams", "Channels", "Rules", "Schedules"]) assert.ok(all.indexOf(setting) > daily.length, setting);
  const ofAgents = daily.map((name) => (name === "Reports" ? "My turns" : name));
  assert.deepEqual(await navEntries(agent), ofAgents);
  assert.deepEqual(await navEntries(lead), [...ofAgents, "Settings", "Teams"]);
});

test("an offer is shown on any screen and in the title, and is accepted or declined there", async () => {
  const id = await createDesk(node, "Offers", ["Ola"], { team: { rotation: { offer_seconds: 600 } } });
  const page = await openScreenAs("ola", "people");
  await heading(page, "Agents");
  const { conversation } = await sendCustomerMessage(node, "Kim Lund", id);
  await page.getByText("New offer: Kim Lund").waitFor();
  await eventually(async () => /New offer · Agents · Rondo$/.test(await page.title()), true);
  await openFromMenu(page, "Overview");
  await page.getByRole("button", { name: "Accept" }).click();
  await page.locator("article h1", { hasText: "Kim Lund" }).waitFor();
  assert.equal((await callApi(node, "GET", `/conversations/${conversation.id}`)).assignee, "ola");

  await openFromMenu(page, "Agents");
  await sendCustomerMessage(node, "Lou Marsh", id);
  await page.getByRole("button", { name: "Decline" }).click();
  await page.getByRole("button", { name: "On a call" }).click();
  await page.getByText("Offer declined.").waitFor();
  await eventually(async () => (await page.title()).includes("offer"), false);
  assert.deepEqual(page.pageErrors, []);
});

test("S4.6 unread conversations are counted in the menu and the title until they are read", async () => {
  const id = await createDesk(node, "Unread", ["Una"]);
  const page = await openScreenAs("una", "people");
  await eventually(() => page.title(), "Agents · Rondo");
  await sendCustomerMessage(node, "Mia Noor", id);
  await sendCustomerMessage(node, "Nat Orr", id);
  await eventually(() => page.title(), "(2) Agents · Rondo");
  await page.getByTitle("2 unread conversations").click();
  await page.getByRole("link", { name: "Mia Noor" }).click();
  await eventually(() => page.title(), "(1) Conversations · Rondo");
  assert.equal(await page.locator(".nav-count").textContent(), "1");
});

test("a click that changes nothing is not reported as a success, and offers no undo", async () => {
  await createDesk(node, "Toasts", ["Tom"]);
  const page = await openScreenAs("", "people/tom");
  const toast = page.locator("#toast");
  await page.getByRole("button", { name: "Available", exact: true }).click();
  await toast.getByText("Nothing changed").waitFor();
  assert.equal(await toast.getByRole("button", { name: "Undo" }).count(), 0);
  await page.getByRole("button", { name: "On a break" }).click();
  await toast.getByText("Tom is on a break.").getByRole("button", { name: "Undo" }).waitFor();

  const colours = await page.locator(".statuses .status").evaluateAll((all) => all.map((item) => getComputedStyle(item).color));
  assert.equal(new Set(colours).size, 4, "each status has its own colour");
});

test("choosing whose inbox to see keeps the user's permissions", async () => {
  await sendCustomerMessage(node, "Pia Quast");
  const page = await openScreenAs("", "inbox");
  await page.getByRole("button", { name: "Chris Alder" }).click();
  await page.locator(".conversations tbody tr", { hasText: "Pia Quast" }).waitFor();
  await openFromMenu(page, "Rules");
  await page.getByRole("link", { name: "New rule" }).waitFor();
  await openFromMenu(page, "Channels");
  await page.getByRole("link", { name: "Web chat" }).click();
  await openSection(page, "Who answers");
  await page.getByLabel("Assign unknown chat").click();
  await saveChanges(page);
  assert.equal((await callApi(node, "GET", "/inboxes/chat")).assignment.assign_unknown, false);
});

test("the inbox shows the time left for the first reply", async () => {
  const id = await createDesk(node, "Timed", ["Tia"], { team: { service_level: { within_seconds: 1800 } } });
  await sendCustomerMessage(node, "Quinn Roe", id);
  const page = await openScreenAs("tia");
  await page.locator(".conversations tbody .timeleft:visible", { hasText: /\d+ min/ }).waitFor();
});

const openCustomer = (page, name) => page.locator("article").getByRole("heading", { name, exact: true }).waitFor();
const countOpen = async (agent) => (await callApi(node, "GET", `/conversations/count?assignee=${agent}&status=open`)).count;

test("an agent handles 20 conversations by keyboard alone", async () => {
  await assignNewCustomers(node, await createDesk(node, "Keys", ["Kay"]), 20);
  await createDesk(node, "Aaa", ["Abby"]);
  const page = await openPage(browser, node.url, { as: "kay", bypassCSP: true, reducedMotion: "reduce" });
  const press = async (...keys) => {
    for (const key of keys) await page.keyboard.press(key);
  };
  await page.getByText("20 conversations").waitFor();
  await page.getByRole("link", { name: "Customer 1", exact: true }).waitFor();
  await press("?");
  await page.getByRole("dialog", { name: "Keyboard shortcuts" }).getByText("Write a note").waitFor();
  await assertAccessible(page);
  await press("Escape", "j", "Enter");
  await openCustomer(page, "Customer 1");
  await press("n");
  await page.keyboard.type("Called back");
  await press("Control+Enter");
  await page.locator(".notes li").getByText("Called back", { exact: true }).waitFor();
  await press("p");
  await page.getByRole("dialog").waitFor();
  await press("Enter", "ArrowDown"); // with nothing typed, Enter selects nothing
  const focused = () => page.locator(":focus").textContent();
  await press("ArrowDown");
  assert.notEqual(await focused(), "Aaa");
  await press("ArrowUp");
  assert.equal(await focused(), "Aaa");
  await press("Enter");
  await openCustomer(page, "Customer 2");
  await press("s");
  await page.getByRole("dialog").waitFor();
  await press("Enter");
  for (let n = 3; n <= 20; n++) {
    await openCustomer(page, `Customer ${n}`);
    await press("e");
  }
  await page.getByText("No conversations are assigned to you.").waitFor();
  assert.equal(await countOpen("kay"), 0);
  assert.equal(await page.getByRole("button", { name: "Show as command" }).count(), 0, "commands are for admins");
  await eventually(() => page.evaluate(() => document.activeElement.tagName), "MAIN");
  await press("z");
  await openCustomer(page, "Customer 20");
  assert.equal(await countOpen("kay"), 1);
  assert.deepEqual(page.pageErrors, []);
});

test("a transfer goes to the name that is typed, and a snooze takes any time and can be undone", async () => {
  const id = await createDesk(node, "Typing", ["Tess"]);
  await createDesk(node, "Elsewhere", ["Zoltan"]);
  const { conversation: first } = await sendCustomerMessage(node, "First", id);
  const { conversation: second } = await sendCustomerMessage(node, "Second", id);
  await sendCustomerMessage(node, "Third", id);
  const read = async ({ id }, field) => (await callApi(node, "GET", `/conversations/${id}`))[field];
  const page = await openPage(browser, node.url, { as: "tess", timezoneId: "Asia/Tokyo", bypassCSP: true, reducedMotion: "reduce" });
  const { keyboard } = page;
  await page.getByRole("link", { name: "Third" }).waitFor();
  await page.route("**/story?*", () => {}); // the keys work before a timeline has loaded
  for (const key of ["j", "ArrowDown", "ArrowUp", "Enter"]) await keyboard.press(key);
  await openCustomer(page, "First");
  await keyboard.press("p");
  await page.getByRole("dialog").waitFor();
  await keyboard.type("zolt");
  await keyboard.press("Enter");
  await openCustomer(page, "Second");
  assert.equal(await read(first, "assignee"), "zoltan");

  await page.unrouteAll({ behavior: "ignoreErrors" });
  await page.reload();
  await openCustomer(page, "Second");
  await eventually(() => read(second, "unread"), 0);
  await keyboard.press("s");
  const day = new Date(Date.now() + 10 * 86_400_000).toISOString().slice(0, 10);
  await page.getByRole("textbox", { name: "Another time" }).fill("00:00");
  await keyboard.press("Enter");
  await page.getByText("This time has passed.").waitFor();
  await page.getByRole("textbox", { name: "Another time" }).fill("3:30pm");
  await page.getByRole("textbox", { name: "Date", exact: true }).fill(day);
  await assertAccessible(page);
  await keyboard.press("Enter");
  await openCustomer(page, "Third");
  assert.equal(Date.parse(await read(second, "snoozed_until")), Date.parse(`${day}T06:30:00Z`));
  await keyboard.press("z");
  await openCustomer(page, "Second");
  assert.equal(await read(second, "status"), "open");
  assert.deepEqual(page.pageErrors, []);
});

test("a conversation opened from a link is marked as read and leads to the list, where j resumes after Back", async () => {
  const id = await createDesk(node, "Linked", ["Lina"]);
  await sendCustomerMessage(node, "First", id);
  const { conversation } = await sendCustomerMessage(node, "Second", id);
  const page = await openScreenAs("lina", `story/${conversation.id}`);
  await openCustomer(page, "Second");
  await eventually(async () => (await callApi(node, "GET", `/conversations/${conversation.id}`)).unread, 0);
  for (const key of ["n", "Escape", "Escape"]) await page.keyboard.press(key);
  const row = page.getByRole("link", { name: "Second" });
  await row.focus();
  await openFromMenu(page, "Agents");
  await heading(page, "Agents");
  await page.goBack();
  await row.waitFor();
  await page.keyboard.press("j");
  assert.equal(await page.locator(":focus").textContent(), "Second");
});

test("an agent handles five conversations on a phone, ends wrap-up and takes a break", async () => {
  await assignNewCustomers(node, await createDesk(node, "Phone", ["Pam"], { team: { wrap_up_seconds: 600 } }), 5);
  const page = await openPage(browser, node.url, { as: "pam", viewport: { width: 360, height: 740 }, hasTouch: true });
  await page.getByRole("link", { name: "Customer 1" }).tap();
  for (let n = 1; n <= 5; n++) {
    await openCustomer(page, `Customer ${n}`);
    const tops = await page.locator(".conversation-actions > button").evaluateAll((all) => all.map((button) => button.offsetTop));
    assert.equal(new Set(tops).size, 1, "the actions are in one row");
    await page.getByRole("button", { name: "Close", exact: true }).tap();
  }
  await eventually(() => countOpen("pam"), 0);
  await page
    .getByRole("timer")
    .getByText(/^\d+:\d\d$/)
    .waitFor();
  await page.getByRole("button", { name: "End wrap-up" }).tap();
  await page.getByRole("button", { name: "Your status: Available" }).tap();
  await page.getByRole("button", { name: "On a break" }).tap();
  await page.getByLabel("Reason").fill("Lunch");
  await page.getByLabel("Duration").selectOption("1 h");
  await page.getByRole("button", { name: "Save reason and duration" }).tap();
  await eventually(async () => {
    const { status, reason, until, wrap_up_until } = (await callApi(node, "GET", "/agents/pam")).presence;
    return [status, reason, until !== null, wrap_up_until];
  }, ["in_break", "Lunch", true, null]);
  assert.deepEqual(page.pageErrors, []);
});

test("an offer does not move the page, and accepting it keeps the note being written", async () => {
  const id = await createDesk(node, "Drafts", ["Dora"]);
  const { conversation } = await sendCustomerMessage(node, "First", id);
  await callApi(node, "PATCH", `/teams/${id}`, { rotation: { offer_seconds: 600 } });
  const page = await openScreenAs("dora", `inbox/mine/${conversation.id}`);
  const note = page.getByLabel("Internal note");
  await note.fill("Wants 40 seats");
  const top = async () => (await page.locator(".pane").boundingBox()).y;
  const before = await top();
  await sendCustomerMessage(node, "Second", id);
  await page.getByText("New offer: Second").waitFor();
  assert.equal(await top(), before);
  await page.getByRole("button", { name: "Accept" }).click();
  await openCustomer(page, "Second");
  assert.equal(await note.inputValue(), "");
  await page.goBack();
  await openCustomer(page, "First");
  assert.equal(await note.inputValue(), "Wants 40 seats");
});

test("a change of owner says which conversations stayed, and moves them on request", async () => {
  const { conversation } = await sendCustomerMessage(node, "Olga Held", await createDesk(node, "Owners", ["Oda", "Oli", "Otto"]));
  const path = `/conversations/${conversation.id}`;
  await callApi(node, "PUT", `${path}/assignee`, { agent: "oli" });
  const page = await openScreenAs("", `story/${conversation.id}`);
  await page.getByRole("button", { name: /^Owner/ }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Otto" }).click();
  await page.getByText("1 conversation did not move, because someone claimed or assigned it manually.").waitFor();
  assert.equal((await callApi(node, "GET", path)).assignee, "oli");
  await page.getByRole("button", { name: "Reassign anyway" }).click();
  await eventually(async () => (await callApi(node, "GET", path)).assignee, "otto");
});

test("automatic away is saved with the team, and reaches members who join later and open the console", async () => {
  const id = await createDesk(node, "Leases", ["Liv"]);
  await createDesk(node, "Later", ["Lee"]);
  const presence = async (agent) => {
    const { status, lease_seconds } = (await callApi(node, "GET", `/agents/${agent}`)).presence;
    return [status, lease_seconds];
  };
  const [admin, agent] = await Promise.all([openScreenAs("", `teams/${id}/advanced`), openScreenAs("lee")]);
  const setting = admin.getByRole("switch", { name: /^Automatic away/ });
  await setting.check();
  assert.equal((await callApi(node, "GET", `/teams/${id}`)).automatic_away, false);
  await saveChanges(admin);
  await callApi(node, "PUT", `/teams/${id}/members/lee`, {});
  await eventually(() => presence("lee"), ["available", 180]);
  assert.deepEqual(await presence("liv"), ["available", null]);

  // Another client drops the lease. The open console starts it again.
  await callApi(node, "PUT", "/agents/lee/presence", { status: "available" });
  await eventually(() => presence("lee"), ["available", 180]);
  await admin.reload();
  await setting.uncheck();
  await saveChanges(admin);
  await eventually(() => presence("lee"), ["available", null]);
  assert.deepEqual([...admin.pageErrors, ...agent.pageErrors], []);
});

test("a typed status reason survives a reload until it is saved, and a change of status keeps the lease", async () => {
  await createDesk(node, "Reasons", ["Rea"]);
  await callApi(node, "PUT", "/agents/rea/presence", { status: "away", reason: "Lunch", lease_seconds: 600 });
  const page = await openScreenAs("rea");
  const openMenu = () => page.getByRole("button", { name: /^Your status/ }).click();
  const reason = page.getByLabel("Reason");
  await openMenu();
  await reason.fill("Dentist");
  await page.reload();
  await openMenu();
  assert.equal(await reason.inputValue(), "Dentist");
  await reason.press("Enter");
  await eventually(async () => {
    const { presence } = await callApi(node, "GET", "/agents/rea");
    return [presence.reason, presence.lease_seconds];
  }, ["Dentist", 600]);
  await page.waitForFunction(() => !Object.keys(sessionStorage).some((key) => key.endsWith("status reason")));
});
