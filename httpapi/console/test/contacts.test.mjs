// The Contacts screens, and the conversation page with its details panel.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";
import { assertAccessible, expectRows, toggleFilterOption, waitUntilEqual } from "./lists.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const node = cluster.leader;
const api = (...request) => callApi(node, ...request);

await api("PUT", "/agents/sam", { name: "Sam Lead", role: "supervisor" });
const ann = (await sendCustomerMessage(node, "Ann Lee")).conversation; // chris
const bob = (await sendCustomerMessage(node, "Bob Ray")).conversation; // mallory

const page = await openPage(browser, `${node.url}/#/contacts`, { as: "sam", bypassCSP: true, reducedMotion: "reduce" });
const goTo = (route) => page.goto(`${node.url}/#/${route}`);
const button = (name) => page.getByRole("button", { name, exact: true });
const dialog = page.locator("dialog[open]");
const toast = (text) => page.locator("#toast").getByText(text).waitFor();
const fieldReader = (path, name) => async () => (await api("GET", path))[name];
const assignee = ({ id }) => fieldReader(`/conversations/${id}`, "assignee");

async function fillField(label, text) {
  await page.getByLabel(label, { exact: true }).fill(text);
  await page.keyboard.press("Enter");
}

async function pickAgent(menu, agent) {
  await page.getByRole("button", { name: menu }).click();
  await fillField("Search by name", agent);
}

/** Publishes a rule that assigns new SMS conversations, and returns the assignee of a new conversation with the contact. */
async function assigneeAfterRule(contact, when, assign) {
  await api("PUT", "/rules/test", { name: "Test", on: { on: "conversation_opened", inbox: "sms" }, when, steps: [{ assign }] });
  await api("POST", "/rules/test/publish");
  const { conversation } = await api("POST", "/conversations", { inbox: "sms", contact });
  await api("POST", `/conversations/${conversation.id}/close`);
  await api("POST", "/rules/test/pause");
  return conversation.assignee;
}

test("S4.14 the owner is set on the contact's page, and the list searches and filters by owner", async () => {
  await expectRows(page, ["Bob Ray", "Ann Lee"]);
  await page.getByLabel("Search by name or address").fill("lee");
  await expectRows(page, ["Ann Lee"]);
  await page.getByRole("link", { name: "Ann Lee" }).click();
  await pickAgent(/^Owner/, "ben");
  await toast("Ben Carter is now the owner of Ann Lee.");
  await page.getByRole("listitem").filter({ hasText: "SMS" }).getByText("Ben Carter").waitFor();
  await goTo("contacts");
  await toggleFilterOption(page, "Owner", "Ben Carter");
  await expectRows(page, ["Ann Lee"]);
  await toggleFilterOption(page, "Owner", "No owner");
  await expectRows(page, ["Bob Ray"]);

  await goTo(`contacts/${ann.contact}`);
  await page.getByRole("button", { name: /^Owner/ }).click();
  await page.getByLabel("Also reassign open conversations").uncheck();
  await button("Remove owner").click();
  await toast("Ann Lee no longer has an owner.");
  assert.equal(await assignee(ann)(), "ben");
});

test("S4.18 S4.20 S4.21 a tag, a region and a field that are set by hand route the contact", async () => {
  const path = `/contacts/${bob.contact}`;
  await goTo(`contacts/${bob.contact}`);
  await page.getByRole("heading", { name: "Bob Ray" }).waitFor();
  await fillField("Add contact tag", "vip");
  await button("Remove vip").waitFor();
  assert.equal(
    await assigneeAfterRule(bob.contact, { field: "contact.tags", op: "has_any", values: ["vip"] }, { agent: "farah" }),
    "farah",
  );
  await fillField("Region", "emea");
  await waitUntilEqual(fieldReader(path, "region"), "emea");
  assert.equal(await assigneeAfterRule(bob.contact, { field: "contact.region", op: "is", value: "emea" }, { agent: "dmitri" }), "dmitri");
  await button("Add field").click();
  await page.getByLabel("Field name").fill("manager");
  await fillField("Value", "chloe");
  await button("Remove manager").waitFor();
  assert.equal(await assigneeAfterRule(bob.contact, undefined, { field: "manager" }), "chloe");
  await button("Remove manager").click();
  await waitUntilEqual(fieldReader(path, "fields"), {});
  await assertAccessible(page);
});

test("an address that belongs to another contact is rejected and stays in the field", async () => {
  const holder = await api("GET", `/contacts/${ann.contact}`);
  const [taken] = holder.addresses;
  await fillField("Add address", taken);
  await toast(holder.name);
  assert.equal(await page.getByLabel("Add address").inputValue(), taken);
  await fillField("Add address", "bob@example.com");
  await button("Remove bob@example.com").click();
  await waitUntilEqual(async () => (await fieldReader(`/contacts/${bob.contact}`, "addresses")()).length, 1);
});

test("S4.24 S4.25 S4.26 S4.27 followers are shown and edited beside the conversation, and are notified", async () => {
  await goTo(`story/${bob.id}`);
  await page.getByRole("button", { name: /^Follow/ }).click();
  await button("Remove Sam Lead").waitFor();
  await pickAgent("Add agent", "ana");
  await button("Remove Ana Ruiz").click();
  await waitUntilEqual(fieldReader(`/conversations/${bob.id}`, "followers"), ["sam"]);
  assert.equal(await assignee(bob)(), "mallory");
  await goTo("contacts");
  await toggleFilterOption(page, "Follower", "Sam Lead");
  await expectRows(page, ["Bob Ray"]);
  await api("POST", `/conversations/${bob.id}/messages`, { id: "again", direction: "inbound" });
  await goTo("inbox/told");
  await page.getByRole("main").getByText("sent a message (following)").waitFor();
});

test("the details panel edits priority, tags, notes and the contact's name", async () => {
  await goTo(`story/${bob.id}`);
  await page.getByLabel("Priority").selectOption("7");
  await fillField("Add tag", "refund");
  await page.getByLabel("Internal note").fill("Call <b>after</b> 14:00\nAsk for Rob");
  await button("Add note").click();
  await page.locator(".notes li", { hasText: "Sam Lead" }).getByText("Call <b>after</b> 14:00").waitFor();
  await waitUntilEqual(fieldReader(`/conversations/${bob.id}`, "tags"), ["refund"]);
  await waitUntilEqual(fieldReader(`/conversations/${bob.id}`, "priority"), 7);
  await fillField("Name", "Rob Ray");
  await page.getByRole("heading", { name: "Rob Ray" }).waitFor();
  await assertAccessible(page);
});

test("the page links to where the agent replies, or says that there is no link", async () => {
  await api("POST", "/conversations", { id: "unlinked", inbox: "sms", from: { address: "visitor-7" } });
  await goTo("story/unlinked");
  await page.getByText("No reply link. Reply in the application you use for SMS.").waitFor();
  const url = "https://desk.example.com/tickets/7";
  await api("POST", "/conversations", { id: "linked", inbox: "sms", contact: ann.contact, attributes: { url } });
  await goTo("story/linked");
  assert.equal(await page.getByRole("link", { name: /^Reply/ }).getAttribute("href"), url);
});

test("S4.8 S4.9 S4.10 S4.12 a conversation is reassigned by name, taken over and unassigned", async () => {
  await goTo(`story/${bob.id}`);
  await pickAgent("Assigned to Mallory Quinn", "chris");
  await button("Unassign Chris Alder").waitFor();
  assert.equal(await page.getByRole("button", { name: "Claim" }).count(), 0);
  await button("Take over").click();
  await button("Unassign Sam Lead").click();
  await page.getByRole("button", { name: "Claim" }).waitFor();
  assert.equal(await assignee(bob)(), null);
});

test("a transfer to the conversation's own team goes to the next agent, or says that nothing changed", async () => {
  const transfer = async (team) => {
    await page.getByRole("button", { name: /^Transfer/ }).click();
    await dialog.getByRole("button", { name: team, exact: true }).click();
  };
  const { conversation } = await sendCustomerMessage(node, "Cem Dal");
  await goTo(`story/${conversation.id}`);
  await page.getByRole("heading", { name: "Cem Dal" }).waitFor();
  await transfer("Sales");
  await toast("Assigned to");
  assert.notEqual(await assignee(conversation)(), conversation.assignee);
  await button("Undo").click();
  await waitUntilEqual(assignee(conversation), conversation.assignee);

  await api("PUT", "/teams/solo", { name: "Solo", members: [{ agent: "farah" }] });
  await transfer("Solo");
  await button("Unassign Farah Aziz").waitFor();
  await transfer("Solo");
  await toast("Nothing changed. Assigned to Farah Aziz.");
  assert.equal(await button("Undo").count(), 0);
});

test("actions that would be rejected are not offered", async () => {
  const offered = () => page.locator("article > header button").evaluateAll((all) => all.map((item) => item.textContent.split(/\s/)[0]));
  await api("POST", "/conversations", { id: "pending", inbox: "sms", contact: ann.contact, status: "pending" });
  await goTo("story/pending");
  await waitUntilEqual(offered, ["Claim", "Junk", "Follow", "Transfer", "Close"]);
  await api("PUT", "/contacts/lead", { name: "New Lead" });
  const { conversation } = await api("POST", "/contacts/lead/assign", { team: "sales" });
  await goTo(`story/${conversation.id}`);
  await waitUntilEqual(offered, ["Junk", "Follow"]);
});

test("a name with a directional override does not reverse the text around it", async () => {
  await api("PATCH", "/agents/dmitri", { name: "\u202eDmitri" });
  const { conversation } = await sendCustomerMessage(node, "\u2069\u202eEve");
  await goTo(`story/${conversation.id}`);
  await page.getByRole("heading", { name: "Eve" }).waitFor();
  await pickAgent("Assigned to", "dmitri");
  for (const [place, value] of [
    [page.locator("#toast p", { hasText: "Dmitri" }), "assigned"],
    [page.locator(".story p", { hasText: "Dmitri" }), "Lead"],
  ]) {
    const readsForwards = await place.evaluate((element, text) => {
      const node = [...element.childNodes].find((child) => child.data?.includes(text));
      const left = (offset) => {
        const range = new Range();
        range.setStart(node, node.data.indexOf(text) + offset);
        range.setEnd(node, range.startOffset + 1);
        return range.getBoundingClientRect().left;
      };
      return left(0) < left(2);
    }, value);
    assert.ok(readsForwards, value);
  }
});

test("S3.21 S3.29 a duplicate is merged, and the contact is blocked and erased", async () => {
  await goTo("contacts");
  await button("Create contact").click();
  await dialog.getByLabel("Name").fill("ROB RAY");
  await fillField("Phone number or email address", "rob@example.com");
  await page.getByRole("heading", { name: "ROB RAY" }).waitFor();
  const duplicate = page.url();
  await page.getByRole("link", { name: "Rob Ray", exact: true }).click();
  await page.getByRole("listitem").filter({ hasText: "rob@example.com" }).getByRole("button", { name: "Merge" }).click();
  await button("Merge contacts").click();
  await button("Remove rob@example.com").waitFor();
  await page.goto(duplicate);
  await page.waitForURL(`**/contacts/${bob.contact}`);

  await button("Block").click();
  await button("Block contact").click();
  await button("Unblock").waitFor();
  assert.equal((await api("POST", "/inboxes/chat/messages", { id: "m", from: { address: "rob@example.com" } })).blocked, true);

  await goTo(`story/${bob.id}`);
  await button("Erase").click();
  await button("Erase permanently").click();
  await page.getByText("Erased contact").first().waitFor();
  await waitUntilEqual(async () => /Rob|rob@|14:00|refund/.test(await page.locator("main").innerText()), false);
  assert.deepEqual(page.pageErrors, []);
});

test("blocking a number without a country shows the server's warning until it is fixed", async () => {
  await api("PUT", "/contacts/caller", { name: "Cold Caller", addresses: ["4155550177"] });
  await goTo("contacts/caller");
  await button("Block").click();
  await button("Block contact").click();
  const warning = page.locator("#write-warnings").getByText("This number can still write to you.");
  await warning.waitFor();
  await button("Explain").click();
  await page.getByText("blocking 4155550177 does not block its international form").waitFor();
  await assertAccessible(page);
  await button("Unblock").click();
  await warning.waitFor({ state: "detached" });
});

test("a second filter keeps the first one on a busy browser", async () => {
  const busy = await openPage(browser, `${node.url}/#/contacts`, { as: "sam" });
  await busy.addInitScript(() => addEventListener("hashchange", (event) => event.stopImmediatePropagation()));
  await busy.reload();
  await toggleFilterOption(busy, "Owner", "No owner");
  await toggleFilterOption(busy, "Follower", "Sam Lead");
  assert.match(busy.url(), /owner=none&follower=sam$/);
});
