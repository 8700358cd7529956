// Fixtures and page helpers for tests that share a node but need agents, a team and an inbox of their own.
import { callApi, sendCustomerMessage } from "./cluster.mjs";

/**
 * Creates available agents, a team and an inbox that assigns to the team by round robin. The team and the inbox have
 * the id `name.toLowerCase()`, and each agent's id is their name in lower case.
 */
export async function createDesk(node, name, people, { team = {}, inbox = {} } = {}) {
  const id = name.toLowerCase();
  const members = people.map((person) => ({ agent: person.toLowerCase() }));
  const changes = [
    ...people.flatMap((person) => [
      { method: "PUT", path: `/v1/agents/${person.toLowerCase()}`, body: { name: person } },
      { method: "PUT", path: `/v1/agents/${person.toLowerCase()}/presence`, body: { status: "available" } },
    ]),
    { method: "PUT", path: `/v1/teams/${id}`, body: { name, members, ...team } },
    { method: "PUT", path: `/v1/inboxes/${id}`, body: { name: `${name} line`, assignment: { mode: "rotation", team: id }, ...inbox } },
  ];
  await callApi(node, "POST", "/changes", { changes });
  return id;
}

/** Has `count` new customers write to an inbox, and returns the assignees in order. */
export async function assignNewCustomers(node, inbox, count) {
  const found = [];
  while (found.length < count) found.push((await sendCustomerMessage(node, `Customer ${found.length + 1}`, inbox)).conversation.assignee);
  return found;
}

/** Clicks Save in the save bar, and waits until the change is stored. */
export async function saveChanges(page) {
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
}

/** Enters a connector's secret, and saves the form. */
export async function saveSecret(page, label, secret) {
  await page.getByLabel(label).and(page.locator("[type=password]")).fill(secret);
  await saveChanges(page);
}

/** Opens a screen from the menu. */
export const openFromMenu = (page, name) =>
  page.getByRole("navigation", { name: "Console" }).getByRole("link", { name, exact: true }).click();

/** Opens a section of a team or an inbox, with all its settings. */
export async function openSection(page, name) {
  const section = page.locator(".sections > details", { has: page.getByRole("heading", { name, exact: true }) });
  if ((await section.getAttribute("open")) === null) await section.locator("> summary").click();
  const showAll = section.getByRole("button", { name: /^Show all/ });
  if (await showAll.count()) await showAll.click();
}

/** Enters a duration. `unit` is seconds, minutes, hours or days. */
export const fillDuration = (page, name, amount, unit) => page.getByRole("textbox", { name, exact: true }).fill(`${amount} ${unit}`);

/** Creates a resource from its name, in the dialog that the button `opener` opens. */
export async function createByName(page, opener, name) {
  await page.getByRole("button", { name: opener }).click();
  await page.getByRole("dialog").getByLabel("name").fill(name);
  await page.getByRole("button", { name: "Create", exact: true }).click();
}
