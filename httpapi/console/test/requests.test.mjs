// Requests on a desktop and a phone, and the settings that decide who gets them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { assignNewCustomers, createDesk, saveChanges } from "./desk.mjs";
import { assertAccessible } from "./lists.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const open = (route, settings) => openPage(browser, `${node.url}/#/${route}`, { bypassCSP: true, reducedMotion: "reduce", ...settings });
const button = (within, name) => within.getByRole("button", { name, exact: true });

/** Whether an element's first line is on the screen, and not covered. */
const isInView = (locator) =>
  locator.evaluate((element) => {
    const { x, y, width } = element.getBoundingClientRect();
    return element.contains(document.elementFromPoint(x + width / 2, y + 10));
  });

test("the request and Reply are in view for an SMS, an email and a lead, whatever the customer wrote", async () => {
  await createDesk(node, "Care", ["Ana"], { inbox: { previews: true, assignment: { team: "care", forms: "rules" } } });
  await api("PUT", "/rules/forms", { name: "Forms", on: { on: "form_submitted" }, steps: [{ assign: { team: "care", keep_open: true } }] });
  await api("POST", "/rules/forms/publish", {});
  const submit = (id, fields) =>
    api("POST", "/inboxes/care/forms", { id, form: "demo", from: { address: "lea@example.com", name: "Lea" }, fields });
  await api("POST", "/inboxes/care/messages", { id: "1", from: { address: "+15550123456", name: "Sam" }, text: "أين طلبي؟ ".repeat(60) });
  await api("POST", "/inboxes/care/messages", {
    id: "2",
    from: { address: "eve@example.com", name: "Eve" },
    subject: "<img src=x>",
    text: "W".repeat(600),
  });
  await submit("3", { company: "Acme", message: "We need a quote.\n".repeat(80) });
  for (const viewport of [
    { width: 1280, height: 720 },
    { width: 360, height: 640 },
  ]) {
    const page = await open("", { as: "ana", viewport });
    for (const name of ["Sam", "Eve", "Lea"]) {
      await page.getByRole("link", { name, exact: true }).click();
      await page.getByRole("heading", { name, exact: true }).waitFor();
      assert.ok(await isInView(page.locator(".message-text, .submission .long dd")), `the request of ${name}`);
      assert.ok(await isInView(page.getByRole("link", { name: /^Reply/ })), `Reply to ${name}`);
      assert.ok(await page.locator(".pane").evaluate((pane) => pane.scrollWidth === pane.clientWidth && !pane.querySelector("img")));
      await assertAccessible(page);
      await page.getByRole("link", { name: "Back to list" }).click();
    }
  }

  const page = await open("notifications", { as: "ana" });
  await submit("4", { message: "Do you have an API?" });
  await page.locator(".told li", { hasText: "Lea submitted another form" }).getByRole("link").click();
  await page.locator(".submission").first().getByText("Do you have an API?").waitFor();
  await page.getByRole("button", { name: /^Close/ }).click();
  await button(page, "Undo").click();
  await button(page, "Mark as worked").click();
  await page.getByText(/^Replied /).waitFor();
});

test("previews and a reply link are set for an inbox, and a keyword rule uses the text", async () => {
  await createDesk(node, "Front", ["Fay"]);
  await createDesk(node, "Refunds", ["Rex"]);
  const page = await open("inboxes/front/reply_url");
  await page.getByLabel("Show message previews").check();
  await page.getByLabel("Reply link").fill("javascript:alert(1)");
  await button(page, "Save").click();
  await page.locator(".setting", { hasText: "Reply link" }).locator(".late").waitFor();
  await page.getByLabel("Reply link").fill("https://crm.example.com/?q={name}");
  await saveChanges(page);
  await page.goto(`${node.url}/#/rules/new/by-keyword`);
  await page.getByRole("textbox", { name: "Keywords" }).fill("refund, money back");
  await page.getByRole("combobox", { name: "Team", exact: true }).selectOption("refunds");
  await page.getByRole("combobox", { name: "Inbox", exact: true }).selectOption("front");
  await page.locator(".rule-says", { hasText: "refund or money back" }).waitFor();
  await button(page, "Customize").click();
  const fields = await page.getByRole("combobox", { name: "Field", exact: true }).locator("option").allTextContents();
  assert.deepEqual([fields.includes("the words in the subject"), fields.includes("the form")], [true, false]);
  await button(page, "Save and publish").click();
  await page.getByText("By keyword is now live.").waitFor();
  const message = { id: "5", from: { address: "al@example.com", name: "A&B" }, text: "I want my MONEY back!" };
  const { conversation } = await api("POST", "/inboxes/front/messages", message);
  assert.equal(conversation.assignee, "rex");
  await page.goto(`${node.url}/#/story/${conversation.id}`);
  assert.equal(await page.getByRole("link", { name: /^Reply/ }).getAttribute("href"), "https://crm.example.com/?q=A%26B");
});

test("unticking a member leaves the fallback team alone, and the history says who was removed", async () => {
  const fallback = { to: "team", team: await createDesk(node, "Backup", ["Bea"]) };
  const inbox = await createDesk(node, "Shop", ["Sid", "Tim"], { team: { rotation: { fallback } } });
  await api("PUT", "/agents/sid/presence", { status: "away" });
  const page = await open("inboxes/shop");
  await page.getByRole("checkbox", { name: "Tim" }).uncheck();
  await saveChanges(page);
  assert.deepEqual(await assignNewCustomers(node, inbox, 1), ["bea"]);

  await api("PATCH", "/inboxes/shop", { members: [{ agent: "sid" }], excluded: [] });
  await button(page, "Allow other teams").click();
  await saveChanges(page);
  assert.deepEqual(await assignNewCustomers(node, inbox, 1), ["bea"]);
  await page.getByRole("link", { name: "History" }).click();
  await page.getByText("Members: Everyone → only Sid").waitFor();
  await page.locator(".change-history > li").nth(2).getByText("Excluded members: added Tim").waitFor();
});

test("several absences are planned, moved and canceled separately", async () => {
  await createDesk(node, "Leave", ["Lia"]);
  const page = await open("people/lia", { as: "lia", timezoneId: "UTC" });
  const today = Date.now();
  const day = (offset) => new Date(today + offset * 86_400_000).toISOString().slice(0, 10);
  const firstDays = async () => (await api("GET", "/agents/lia")).presence.plans.map(({ from }) => from.slice(0, 10));
  const plan = async (opener, first, last) => {
    await button(page, opener).last().click();
    await page.getByLabel("First day").fill(day(first));
    await page.getByLabel("Last day").fill(day(last));
    await button(page.getByRole("dialog"), "Save").click();
    await page.getByRole("dialog").waitFor({ state: "detached" });
  };
  await plan("Add time off", 30, 40);
  await plan("Add time off", 5, 5);
  await page.getByText(/^Away on /).waitFor();
  await button(page, "Add time off").last().click();
  await page.getByLabel("First day").fill(day(35));
  await page.getByText("This overlaps another absence: Away from").waitFor();
  await page.keyboard.press("Escape");
  await plan("Edit", 31, 40);
  assert.deepEqual(await firstDays(), [day(5), day(31)]);
  await button(page, "Cancel time off").last().click();
  await eventually(firstDays, [day(5)]);
});

test("Agents and Overview count the same agents, and a picker leaves out a suspended one", async () => {
  await createDesk(node, "Count", ["Cal", "Sus"]);
  await api("PATCH", "/agents/sus", { suspended: true });
  await api("PUT", "/agents/teamless", { name: "Teamless" });
  await api("PUT", "/agents/teamless/presence", { status: "available" });
  const page = await open("now");
  const link = page.locator(".live-figures div", { hasText: "Available" }).getByRole("link");
  const figure = await link.textContent();
  await link.click();
  await page.getByText(`${figure} team members available`).waitFor();
  assert.equal(await page.locator(".people tbody tr").count(), Number.parseInt(figure, 10));
  await page.goto(`${node.url}/#/inboxes/count/routing`);
  await page.getByRole("button", { name: /^Inbox access/ }).click();
  await button(page, "Cal").waitFor();
  assert.equal(await button(page, "Sus").count(), 0);
});

test("after a reply on a phone, Next leads to the next waiting customer, and nothing hides Reply or Unassign", async () => {
  const settings = { inbox: { previews: true, service_level: { within_seconds: 900 } } };
  await createDesk(node, "Order", ["Maximiliane-Wilhelmine-Auguste"], settings);
  for (const name of ["One", "Two", "Three"]) {
    await api("POST", "/inboxes/order/messages", { id: name, from: { address: `${name}@example.com`, name }, text: "Hello\n".repeat(60) });
  }
  const page = await open("", { as: "maximiliane-wilhelmine-auguste", viewport: { width: 360, height: 640 } });
  await page.getByRole("link", { name: "One", exact: true }).click();
  await button(page, "Mark as replied").click();
  await page.getByText("3 of 3").waitFor();
  await page.keyboard.press("j");
  await page.getByRole("heading", { name: "Two", exact: true }).waitFor();
  await page.getByRole("link", { name: /^Reply/ }).waitFor();
  await button(page, "Mark as replied").click();
  const toast = await page.locator("#toast > div", { hasText: "Two" }).boundingBox();
  const reply = await page.getByRole("link", { name: /^Reply/ }).boundingBox();
  assert.ok(reply.y + reply.height <= toast.y, "the toast is below Reply");
  const unassign = await page.getByText("Unassign", { exact: true }).boundingBox();
  assert.ok(unassign.x + unassign.width <= 360, "Unassign is on the screen");

  const { items } = await api("GET", "/conversations?inbox=order");
  await api("POST", `/contacts/${items[0].contact}/erase`, {});
  await page.goto(`${node.url}/#/notifications`);
  await page.locator(".told").getByText("Unknown contact").first().waitFor();
});
