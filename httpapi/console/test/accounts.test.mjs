// Accounts, skill levels and the newer comparisons, set up by clicking.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { assertAccessible, waitUntilEqual } from "./lists.mjs";

const node = (await startNode()).leader;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);

await api("PUT", "/agents/ada", { name: "Ada Admin", role: "admin", skills: ["tax"] });
await api("PUT", "/agents/ada/presence", { status: "available" });
await api("PUT", "/teams/firms", { name: "Firms", members: [{ agent: "ada" }] });
await api("PUT", "/inboxes/firms", { name: "Firms", assignment: { mode: "rotation", team: "firms" } });

const page = await openPage(browser, `${node.url}/#/contacts?show=accounts`, { as: "ada", bypassCSP: true, reducedMotion: "reduce" });
const goTo = (route) => page.goto(`${node.url}/#/${route}`);
const button = (name) => page.getByRole("button", { name, exact: true });
const read = (path, pick) => async () => pick(await api("GET", path));

test("a saved account gets its colleagues' conversations", async () => {
  await page.getByText("Account settings").click();
  await page.getByLabel("More free-mail domains").fill("mail.example");
  await button("Save").click();
  await waitUntilEqual(
    read("/account-settings", (row) => row.free_domains),
    ["mail.example"],
  );
  await assertAccessible(page);

  await button("New account").click();
  await page.getByLabel("Name", { exact: true }).fill("Acme");
  await page.keyboard.press("Enter");
  await page.getByLabel("Email domains").fill("acme.example, gmail.com");
  await page.getByLabel("Account owner").selectOption("ada");
  await button("Save").click();
  await page.locator(".setting").getByText("is a free-mail domain").waitFor();
  await page.getByLabel("Email domains").fill("acme.example");
  await button("Save").click();
  await waitUntilEqual(
    read("/accounts/acme", (row) => row.owner),
    "ada",
  );

  await goTo("inboxes/firms/routing");
  await page.getByLabel("Assign colleagues to the account owner").selectOption("domain");
  await button("Save").click();
  await waitUntilEqual(
    read("/inboxes/firms", (row) => row.assignment.same_company?.by),
    "domain",
  );
  const { conversation, decision } = await api("POST", "/conversations", { inbox: "firms", from: { address: "kim@eu.acme.example" } });
  assert.equal(decision.kind, "account_owner");
  await goTo(`contacts/${conversation.contact}`);
  await page.getByRole("link", { name: "Acme", exact: true }).waitFor();
  await goTo("reports/fairness");
  await page.getByText("Includes 1 as account owner").waitFor();
});

test("a lead that no rule assigns says so", async () => {
  const when = { field: "contact.tags", op: "has", value: "pro" };
  await api("PUT", "/rules/pros", {
    name: "Pros",
    on: { on: "form_submitted" },
    when,
    steps: [{ assign: { team: "firms", keep_open: true } }],
  });
  await api("POST", "/rules/pros/publish", {});
  await api("PATCH", "/inboxes/firms", { assignment: { forms: "rules" } });
  await api("POST", "/inboxes/firms/forms", { id: "f1", form: "demo", from: { address: "max@other.example" } });
  const { items } = await api("GET", "/conversations?kind=lead");
  await goTo(`story/${items[0].id}`);
  await page.getByText("no rule assigned").first().waitFor();
});

test("skill levels are set on the agent and required in a rule", async () => {
  await goTo("people/ada");
  await page.getByLabel("Level in tax").fill("3");
  await button("Save").click();
  await waitUntilEqual(
    read("/agents/ada", (row) => row.skill_levels),
    { tax: 3 },
  );

  const when = { field: "contact.field.town", op: "is", value: "Bonn" };
  await api("PUT", "/rules/tax", { name: "Tax", on: { on: "conversation_opened" }, when, steps: [{ assign: { team: "firms" } }] });
  await goTo("rules/tax");
  await page.getByLabel("Ignore case").check();
  await page.locator(".rule-more-of summary").click();
  await button("Add skill").click();
  await page.locator(".rule-skill").getByLabel("Skill", { exact: true }).fill("tax");
  await page.getByLabel("Minimum level").fill("4");
  await button("Lower after waiting").click();
  await assertAccessible(page);
  await button("Save").click();
  await waitUntilEqual(
    read("/rules/tax", (rule) => [rule.when.any_case, rule.steps[0].assign.requires?.skills]),
    [true, [{ skill: "tax", level: 4, relax: [{ after_seconds: 60, level: 3 }] }]],
  );
});
