// The frame around every screen: landing page, menu, offers, unread counts and toasts.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk, openFromMenu, openTab, saveChanges } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

const openScreenAs = (as, screen = "") => openPage(browser, `${node.url}/#/${screen}`, { as });
const heading = (page, name) => page.getByRole("heading", { name, level: 1, exact: true }).waitFor();
const navEntries = (page) => page.locator("#console > nav > :is(a.to, .nav-heading)").allTextContents();

test("each role lands on its screen, and sees only the settings that it can use", async () => {
  await createDesk(node, "Roles", ["Agnes", "Lea"], { team: { supervisors: [{ agent: "lea" }] } });
  await callApi(node, "PUT", "/agents/sue", { name: "Sue", role: "supervisor" });
  const [agent, lead, supervisor] = await Promise.all(["agnes", "lea", "sue"].map((as) => openScreenAs(as)));
  await Promise.all([heading(agent, "Inbox"), heading(lead, "Inbox"), heading(supervisor, "Overview")]);
  const all = await navEntries(supervisor);
  const daily = all.slice(0, all.indexOf("Settings"));
  assert.deepEqual(daily, ["Inbox", "Overview", "Conversations", "Contacts", "Agents", "Reports"]);
  for (const setting of ["Teams", "Channels", "Rules", "Schedules"]) assert.ok(all.indexOf(setting) > daily.length, setting);
  const ofAgents = daily.filter((name) => name !== "Reports");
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
  await page.locator(".long-list li", { hasText: "Mia Noor" }).click();
  await eventually(() => page.title(), "(1) Inbox · Rondo");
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
  await page.locator(".long-list li", { hasText: "Pia Quast" }).waitFor();
  await openFromMenu(page, "Rules");
  await page.getByRole("link", { name: "New rule" }).waitFor();
  await openFromMenu(page, "Channels");
  await page.getByRole("link", { name: "Web chat" }).click();
  await openTab(page, "Routing");
  await page.getByLabel("Assign unknown chat").click();
  await saveChanges(page);
  assert.equal((await callApi(node, "GET", "/inboxes/chat")).assignment.assign_unknown, false);
});

test("the inbox shows the time left for the first reply", async () => {
  const id = await createDesk(node, "Timed", ["Tia"], { team: { service_level: { within_seconds: 1800 } } });
  await sendCustomerMessage(node, "Quinn Roe", id);
  const page = await openScreenAs("tia");
  await page.locator(".long-list li .timeleft", { hasText: /\d+ min/ }).waitFor();
});
