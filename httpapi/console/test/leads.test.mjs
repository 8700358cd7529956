// Working leads, and passing on the work of an agent who leaves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";
import { waitUntilEqual } from "./lists.mjs";

const node = (await startNode()).leader;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const field = (path, name) => async () => (await api("GET", path))[name];
const button = (within, name) => within.getByRole("button", { name, exact: true });
await api("PUT", "/agents/root", { name: "Root", role: "admin" });

async function openLead(contact, team) {
  await api("PUT", `/contacts/${contact}`, { name: contact });
  return (await api("POST", `/contacts/${contact}/assign`, { team, keep_open: true })).conversation;
}

test("an agent works a lead, and a supervisor refunds junk", async () => {
  const team = await createDesk(node, "Inbound", ["Ida", "Jon"]);
  const [good, junk] = [await openLead("good", team), await openLead("junk", team)];
  const page = await openPage(browser, `${node.url}/#/story/${good.id}`, { as: "ida" });
  await button(page, "Mark as worked").waitFor();
  assert.equal(await button(page, "Junk").count(), 0);
  await button(page, "Mark as worked").click();
  await waitUntilEqual(field(`/conversations/${good.id}`, "status"), "closed");

  const admin = await openPage(browser, `${node.url}/#/story/${junk.id}`, { as: "root" });
  await button(admin, "Junk").click();
  await button(admin, "Close and refund").click();
  await waitUntilEqual(field(`/conversations/${junk.id}`, "status"), "closed");
  assert.equal((await openLead("next", team)).assignee, "jon");
});

test("deleting an agent lists what they own, which can be redistributed then or later", async () => {
  const team = await createDesk(node, "Field", ["Kai", "Lou", "Max"]);
  const [first, second] = [await openLead("first", team), await openLead("second", team)];
  const page = await openPage(browser, `${node.url}/#/people/kai`, { as: "root" });
  const dialog = page.locator("dialog[open]");
  await page.getByRole("link", { name: "Contacts: 1" }).waitFor();
  await button(page, "Delete agent").click();
  await dialog.getByRole("link", { name: "Leads: 1" }).waitFor();
  await dialog.getByLabel("Give contacts to").selectOption("agent:max");
  await button(dialog, "Delete agent").click();
  await waitUntilEqual(field(`/conversations/${first.id}`, "assignee"), "max");

  await api("POST", `/conversations/${second.id}/worked`);
  await api("DELETE", "/agents/lou");
  await page.goto(`${node.url}/#/people/lou`);
  await page.getByText("This agent was deleted.").waitFor();
  await page.getByLabel("Give contacts to").selectOption(`team:${team}`);
  await button(page, "Redistribute").click();
  await waitUntilEqual(field("/contacts/second", "owner"), "max");
});
