import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";

const { leader, others } = await startCluster();
const browser = await startBrowser();
const { url } = leader;

const get = (path) => callApi(leader, "GET", path);
const update = (path, body) => callApi(leader, "PUT", path, body);
const publish = async (id, body) => {
  await update(`/rules/${id}`, body);
  return callApi(leader, "POST", `/rules/${id}/publish`);
};
/** Waits for something that a page has the cluster do. */
async function waitUntil(holds) {
  for (const end = Date.now() + 20_000; !(await holds()); await new Promise((done) => setTimeout(done, 50)))
    assert.ok(Date.now() < end, `in vain: ${holds}`);
}
const opened = { on: "conversation_opened" };
const toSales = [{ assign: { team: "sales" } }];

test("VIPs on WhatsApp go round robin to Sales, and to one person if nobody is there", async () => {
  await update("/inboxes/whatsapp", { name: "WhatsApp", channel: { kind: "whatsapp" }, assignment: { mode: "rotation", team: "support" } });
  await update("/contacts/vera", { name: "Vera", addresses: ["+15557001"], tags: ["vip"] });
  const page = await openPage(browser, `${url}/#/rules`);
  await page.getByRole("link", { name: "New rule" }).click();
  await page.getByRole("link", { name: "Round robin", exact: true }).click();
  await page.getByLabel("Team", { exact: true }).selectOption("Sales");
  await page.getByLabel("Inbox", { exact: true }).selectOption("WhatsApp");
  await page.getByRole("button", { name: "Customize" }).click();
  await page.getByRole("button", { name: "Add condition" }).click(); // it asks for VIPs unless one says otherwise
  await page.getByRole("button", { name: "Add fallback" }).first().click();
  await page.getByLabel("Assignee").nth(1).selectOption("Ana Ruiz");
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("is now live").waitFor();

  const from = { address: "+15557001" };
  const writes = async (id) =>
    (await callApi(leader, "POST", "/inboxes/whatsapp/messages", { id, direction: "inbound", from })).conversation;
  const expected = (await get("/teams/sales/rotation")).next[0];
  const first = await writes("w1");
  assert.equal(first.assignee, expected);
  assert.equal((await sendCustomerMessage(leader, "Nobody Special", "whatsapp")).conversation.team, "support");
  for (const { agent } of (await get("/teams/sales")).members) await update(`/agents/${agent}/presence`, { status: "away" });
  await update("/contacts/wim", { name: "Wim", addresses: ["+15557002"], tags: ["vip"] });
  const second = await callApi(leader, "POST", "/inboxes/whatsapp/messages", {
    id: "w2",
    direction: "inbound",
    from: { address: "+15557002" },
  });
  assert.equal(second.conversation.assignee, "ana");
  for (const { agent } of (await get("/teams/sales")).members) await update(`/agents/${agent}/presence`, { status: "available" });
  assert.deepEqual(page.pageErrors, []);
});

test("what is wrong stands beside its field as one types, and keeps the rule from being published", async () => {
  await update("/teams/empty", { name: "Empty" });
  await update("/rules/wrong", { name: "Wrong", on: opened, steps: toSales });
  const page = await openPage(browser, `${url}/#/rules/wrong`);
  await page.getByLabel("Assignee").selectOption("Empty");
  await page.locator(".rule-steps li .rule-finding", { hasText: "empty" }).waitFor();
  await page.getByText("This rule cannot be published:").waitFor();
  await page.getByRole("button", { name: "Save and publish" }).click({ force: true });
  assert.equal((await get("/rules/wrong")).revision, (await get("/rules/wrong/revisions")).items.at(-1).revision, "nothing was saved");
  await page.getByLabel("Assignee").selectOption("Sales");
  await page.getByText("This rule cannot be published:").waitFor({ state: "hidden" });
  await page.getByRole("button", { name: "Delete", exact: true }).click();
});

test("a rule is tried on what has come, with the way to each story, before it is in force", async () => {
  await sendCustomerMessage(leader, "Olga Tried", "chat");
  await update("/rules/try", { name: "Try", on: { ...opened, inbox: "chat" }, steps: toSales });
  const page = await openPage(browser, `${url}/#/rules/try`);
  await page.getByRole("button", { name: "Test on the last 100" }).click();
  const all = (await get("/conversations?limit=100")).items;
  const inChat = all.filter((item) => item.inbox === "chat").length;
  await page.getByText("from Web chat: Support → Sales").first().waitFor();
  await page.getByText("Show each conversation").click();
  await page.getByText(`Matches ${inChat} of ${all.length}`).waitFor();
  await page.getByText("Not met: a conversation is opened in Web chat").first().waitFor();
  await page.getByRole("link", { name: "Olga Tried" }).click();
  await page.getByRole("heading", { name: "Olga Tried" }).waitFor();
  await callApi(leader, "DELETE", "/rules/try");
});

test("a template needs its inboxes, and shows what would go elsewhere before it is published", async () => {
  for (const [id, language] of Object.entries({ uwe: "Deutsch", worf: "Klingon" })) {
    await update(`/contacts/${id}`, { name: id, language });
    await callApi(leader, "POST", "/conversations", { id, inbox: "chat", contact: id });
  }
  const page = await openPage(browser, `${url}/#/rules/new/language-teams`);
  await page.getByLabel("Teams by language, row 1", { exact: true }).fill("de");
  await page.getByLabel("Teams by language, row 1: team").selectOption("Sales");
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("Required: Inbox.").waitFor();
  await page.getByLabel("Inbox", { exact: true }).selectOption("Web chat");
  await page.getByText("Required: Inbox.").waitFor({ state: "detached" });
  await page.getByLabel("Add inbox").selectOption("sms");
  await page.locator(".save", { hasText: "1 from Web chat: Support → Sales" }).waitFor();
  await page.getByText(/Klingon.*cannot be read as a language/).waitFor();
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("is now live").waitFor();
  const { live } = await get("/rules/a-team-for-each-language");
  assert.deepEqual(live.when.all, [
    { field: "conversation.inbox", op: "in", values: ["chat", "sms"] },
    { field: "contact.language", op: "is", value: "de", read_as: "language" },
  ]);
  await callApi(leader, "DELETE", "/rules/a-team-for-each-language");
});

test("a new condition ignores case, and reads a number if its operator needs one", async () => {
  await update("/rules/reads", { name: "Reads", on: opened, steps: toSales });
  const page = await openPage(browser, `${url}/#/rules/reads`);
  await page.getByRole("button", { name: "Add condition" }).click();
  await page.getByLabel("Field", { exact: true }).selectOption("contact.field.");
  await page.getByLabel("Field name").fill("seats");
  assert.equal(await page.getByLabel("Ignore case").isChecked(), true);
  await page.getByLabel("Operator").selectOption("at_least");
  await page.getByLabel("Value", { exact: true }).fill("500");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("Draft saved").waitFor();
  assert.deepEqual((await get("/rules/reads")).when, { field: "contact.field.seats", op: "at_least", value: "500", read_as: "number" });
  await callApi(leader, "DELETE", "/rules/reads");
});

test("one sees what publishing changes, and goes back to what was in force", async () => {
  await publish("back", { name: "Back", on: { ...opened, inbox: "sms" }, steps: toSales });
  const page = await openPage(browser, `${url}/#/rules/back`);
  await page.getByLabel("Assignee").selectOption("Support");
  await page.getByText("1 change to publish").click();
  await page.locator("del", { hasText: "Sales" }).waitFor();
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("Back is now live").waitFor();
  assert.equal((await get("/rules/back")).live.steps[0].assign.team, "support");
  const before = page.getByRole("listitem").filter({ has: page.getByRole("button", { name: "Roll back" }) });
  await before.last().getByRole("button", { name: "Roll back" }).click();
  await page.getByText("Back rolled back to the selected version").waitFor();
  assert.equal((await get("/rules/back")).live.steps[0].assign.team, "sales");
  await page.waitForFunction(() => document.querySelector("[aria-label='Assignee']")?.selectedOptions[0]?.textContent === "Sales");
  assert.deepEqual(page.pageErrors, []);
});

test("two people who write a rule at once lose nothing", async () => {
  await update("/rules/both", { name: "Both", on: opened, steps: toSales });
  const [item, two] = await Promise.all([openPage(browser, `${url}/#/rules/both`), openPage(browser, `${others[0].url}/#/rules/both`)]);
  await item.getByLabel("Name", { exact: true }).fill("Ours");
  await two.getByLabel("Assignee").selectOption("Support");
  const save = async (page) => {
    await page.getByRole("button", { name: "Save", exact: true }).click();
    await page.getByText("Draft saved").waitFor();
  };
  await save(two);
  await item.getByText("changed Steps while you were editing").waitFor();
  await save(item);
  const { name, steps } = await get("/rules/both");
  assert.deepEqual([name, steps[0].assign.team], ["Ours", "support"]);
  await callApi(leader, "DELETE", "/rules/both");
});

test("rules are put in order by keys, paused, and removed with a way back", async () => {
  for (const { id } of (await get("/rules")).items) await callApi(leader, "DELETE", `/rules/${id}`);
  await publish("one", { name: "One", on: { ...opened, inbox: "sms" }, steps: toSales });
  await publish("two", { name: "Two", on: { ...opened, inbox: "chat" }, steps: toSales });
  await callApi(leader, "PATCH", "/rules/two", { steps: [{ assign: { team: "support", otherwise: [{ close: {} }] } }] });
  const was = await get("/rules/two");
  const page = await openPage(browser, url);
  await page.locator("h1").first().waitFor();
  await page.keyboard.press("g");
  await page.keyboard.press("u");
  await page.getByRole("button", { name: "Move Two up" }).press("Enter");
  await waitUntil(async () => (await get("/rules")).items[0].id === "two");
  const select = async (name) => {
    await page.getByRole("button", { name: "Actions for Two" }).press("Enter");
    await page.getByRole("button", { name, exact: true }).press("Enter");
  };
  await select("Pause");
  await page.getByText("Two paused.").waitFor();
  assert.equal((await get("/rules/two")).state, "paused");
  await select("Delete");
  await page.getByText("Two deleted.").waitFor();
  await page.getByRole("button", { name: "Undo" }).press("Enter");
  await page.getByRole("link", { name: "Two", exact: true }).waitFor();
  await waitUntil(async () => {
    const { state, changed } = await get("/rules/two").catch(() => ({}));
    return state === "paused" && changed;
  });
  const { state, live, steps } = await get("/rules/two");
  assert.deepEqual({ state, live, steps }, { state: "paused", live: was.live, steps: was.steps });
  assert.deepEqual(page.pageErrors, []);
});

test("what is written as JSON is kept, and what cannot be read changes nothing", async () => {
  const steps = [
    { label: "a", webhook: { url: "https://example.com/x", save: { plan: "plan" }, otherwise: [{ jump: { to: "b" } }] } },
    { label: "b", close: {} },
  ];
  await update("/rules/json", { name: "JSON", on: opened, steps });
  const page = await openPage(browser, `${url}/#/rules/json`);
  await page.locator("summary", { hasText: "Advanced settings" }).last().click();
  const text = page.getByLabel("Edit as JSON");
  const written = await text.inputValue();
  await text.fill(written.slice(1));
  await page.locator(".rule-json .late").waitFor();
  assert.equal(await page.getByRole("button", { name: "Save", exact: true }).isEnabled(), false);
  await text.fill(written.replace('"even_if_owned": false', '"even_if_owned": true'));
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("Draft saved").waitFor();
  const now = await get("/rules/json");
  assert.deepEqual([now.even_if_owned, now.steps], [true, steps]);
});

test("priorities are chosen and shown by name", async () => {
  const when = { field: "conversation.priority", op: "at_least", value: "1" };
  await update("/rules/named", { name: "Named", on: opened, when, steps: [{ set_priority: { priority: 3 } }] });
  const page = await openPage(browser, `${url}/#/rules/named`);
  await page.getByRole("combobox", { name: "Set priority" }).selectOption({ label: "Urgent +2" });
  await page.getByRole("combobox", { name: "Value" }).selectOption({ label: "High" });
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.getByText("Draft saved").waitFor();
  await page.goto(`${url}/#/rules`);
  await page.getByText(/at least High.*set the priority to Urgent \+2/).waitFor();
});

test("an undo does not cover a later change that the response has shown", async () => {
  await publish("raced", { name: "Raced", on: { on: "conversation_reopened" }, steps: [{ close: {} }] });
  const page = await openPage(browser, `${url}/#/rules`);
  const respondAfterEdit = async (route) => {
    await route.fetch();
    await callApi(leader, "PATCH", "/rules/raced", { name: "Unfinished" });
    await route.fulfill({ response: await route.fetch() }); // a replay shows the current rule
  };
  await page.route("**/v1/rules/raced/pause", respondAfterEdit, { times: 1 });
  await page.getByRole("button", { name: "Actions for Raced" }).click();
  await page.getByRole("button", { name: "Pause", exact: true }).click();
  await page.getByRole("button", { name: "Undo" }).click();
  await page.getByText("Nothing was changed, because there has been another change").waitFor();
  assert.equal((await get("/rules/raced")).state, "paused");
  await callApi(leader, "DELETE", "/rules/raced");
});

test("undoing a move or a deletion changes everything or nothing", async () => {
  await update("/teams/brief", { name: "Brief", members: [{ agent: "chris" }] });
  await publish("last", { name: "Last", on: { on: "conversation_reopened" }, steps: [{ assign: { team: "brief" } }] });
  await callApi(leader, "POST", "/rules/last/pause");
  const order = async () => (await get("/rules")).items.map(({ id }) => id);
  const page = await openPage(browser, `${url}/#/rules`);
  const undo = page.getByRole("button", { name: "Undo" });
  const before = await order();
  await page.getByRole("button", { name: "Move Last up" }).click();
  await undo.click();
  await page.getByText("Change undone.").waitFor();
  assert.deepEqual(await order(), before);

  // A colleague reorders the rules while the undo is on its way.
  await page.locator(".rules > li:last-child", { hasText: "Last" }).waitFor();
  await page.getByRole("button", { name: "Move Last up" }).click();
  await undo.waitFor();
  const overtake = (route) => update("/rules/order", { rules: ["last"] }).then(() => route.continue());
  await page.route("**/v1/rules/order", overtake, { times: 1 });
  await undo.click();
  await page.getByText("Nothing was changed, because there has been another change").waitFor();
  assert.equal((await order())[0], "last");

  await page.getByRole("button", { name: "Actions for Last" }).click();
  await page.getByRole("button", { name: "Delete", exact: true }).click();
  await undo.waitFor();
  await callApi(leader, "DELETE", "/teams/brief");
  await undo.click();
  await page.getByText("The team “brief” does not exist.").waitFor();
  assert.ok(!(await order()).includes("last"));
});
