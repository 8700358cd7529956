// Changes to members, shifts, deputies, tokens and rules show and store what was meant.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";
import { inEveryView } from "./views.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
const members = [{ agent: "ana", weight: 2 }, { agent: "ben", weight: 2 }, { agent: "cho" }];
await createDesk(node, "Sales", ["Ana", "Ben", "Cho"], { team: { members, rotation: { strategy: "weighted" } } });

const click = (page, name) => page.getByRole("button", { name, exact: true }).click();
const dateIn = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);

test("an import gives the usual share, reads a share column, and can create a team", async () => {
  let n = 0;
  await inEveryView(browser, `${node.url}/#/import/agents`, async (page, say) => {
    n++;
    await page
      .locator("textarea")
      .fill(`ID,Name,Team,Share\nfull${n},Full ${n},Sales,\nhalf${n},Half ${n},Sales,1\nnew${n},New ${n},Night ${n},`);
    await click(page, say("Show preview", "Vorschau anzeigen"));
    await page.getByText(say("Share (turns per round): 1", "Anteil (Zuweisungen pro Runde): 1")).waitFor();
    await page.getByLabel(say("Create the teams", "Teams erstellen")).check();
    await click(page, say("Import 3 rows", "3 Zeilen importieren"));
    await eventually(async () => (await api("GET", "/agents")).items.find(({ id }) => id === `new${n}`)?.teams, [`night-${n}`]);
    const added = (await api("GET", "/teams/sales")).members.filter(({ agent }) => agent.endsWith(n));
    assert.deepEqual(Object.fromEntries(added.map(({ agent, weight }) => [agent, weight])), { [`full${n}`]: 2, [`half${n}`]: 1 });
  });
});

test("covers follow a renamed shift and go with a deleted one, and a holiday can last several days", async () => {
  const shift = (name) => ({ name, days: ["mon"], from: "09:00", to: "17:00", agents: [{ agent: "ana" }] });
  const cover = (days, name) => ({ date: dateIn(days), shift: name, agents: [{ agent: "ben" }] });
  const exceptions = [cover(-9, "Early"), cover(9, "Early"), cover(10, "Late")];
  const reset = () => api("PUT", "/schedules/desk", { name: "Desk", zone: "UTC", shifts: [shift("Early"), shift("Late")], exceptions });
  const readCovers = async () => (await api("GET", "/schedules/desk")).exceptions.map((row) => row.shift ?? row.date);
  await reset();
  await inEveryView(browser, `${node.url}/#/schedules/desk`, async (page, say) => {
    const save = async (expected) => {
      await click(page, say("Save", "Speichern"));
      await eventually(readCovers, expected);
      await page.locator(".save").waitFor({ state: "hidden" });
    };
    await page.locator(".brushes").getByRole("button", { name: "Early" }).click();
    const name = page.locator(".shift input[type=text]").first();
    for (const typed of ["", "Late", "Later"]) await name.fill(typed);
    await save(["Later", "Later", "Late"]);
    await click(page, say("Delete shift", "Schicht löschen"));
    await page
      .locator(".add")
      .getByRole("textbox", { name: say("Date", "Datum") })
      .first()
      .fill(dateIn(20));
    await page
      .locator(".add")
      .getByRole("textbox", { name: say("Last day", "Letzter Tag") })
      .first()
      .fill(dateIn(22));
    await click(page, say("Add exception", "Ausnahme hinzufügen"));
    await save(["Late", dateIn(20), dateIn(21), dateIn(22)]);
    await reset();
  });
});

test("a deleted agent is no deputy, and the form says that a deputy is away too", async () => {
  await api("PUT", "/agents/ben/presence", { status: "away", until: `${dateIn(30)}T00:00:00Z` });
  await inEveryView(browser, `${node.url}/#/people/ana`, async (page, say) => {
    const id = `dora-${say("en", "de")}-${page.viewportSize().width}`;
    await api("PUT", `/agents/${id}`, { name: "Dora" });
    await api("PUT", "/agents/ana/presence", { status: "away", until: `${dateIn(5)}T00:00:00Z`, deputy: id });
    const deputy = page.locator(".time-off .rows").getByText(say("Deputy:", "Vertretung:"));
    await deputy.waitFor();
    await api("DELETE", `/agents/${id}`);
    await deputy.waitFor({ state: "detached" });
    await page.locator(".time-off .rows button").first().click();
    const field = page.getByRole("dialog").getByRole("combobox", { name: say("Deputy", "Vertretung") });
    const warning = page.getByText(say("is away for this whole period", "ebenfalls abwesend"));
    await field.selectOption("cho");
    assert.equal(await warning.count(), 0);
    await field.selectOption("ben");
    await warning.waitFor();
  });
});

test("a token's expiry is the local day west of UTC", async () => {
  const year = new Date().getFullYear() + 1;
  await api("PUT", "/tokens/crm", { name: "CRM", role: "admin", expires_at: `${year}-03-02T07:59:59Z` });
  const check = async (page) => {
    const expiry = page.locator(".entry-field input[type=text], input[type=text].entry-field").last();
    await eventually(async () => (await expiry.inputValue()).match(/\d+/g), ["1", String(year)]);
  };
  await inEveryView(browser, `${node.url}/#/cluster/access/crm`, check, { timezoneId: "America/Los_Angeles" });
});

test("chats do not crowd out a form rule's test, whose details are in the user's words", async () => {
  for (const size of ["900", "12"])
    await api("POST", "/inboxes/sales/forms", { id: size, form: "demo", from: { address: `kim@${size}.example` }, fields: { size } });
  await Promise.all(Array.from({ length: 100 }, () => sendCustomerMessage(node, "Lou", "sales")));
  const when = { field: "contact.field.size", op: "at_least", value: "500" };
  await api("PUT", "/rules/big", { name: "Big", on: { on: "form_submitted" }, when, steps: [{ assign: { agent: "cho" } }] });
  await inEveryView(browser, `${node.url}/#/rules/big`, async (page) => {
    await page.locator("p.big", { hasText: /\b1 (of|von) 2\b/ }).waitFor();
    const details = page.locator(".rule-matches");
    await details.locator("summary").click();
    await details.getByText(/Size: .12./).waitFor();
    assert.doesNotMatch(await details.innerText(), /form_submitted|contact\.field/);
  });
});

test("fairness names a vacation, and a rule that overrides the weights", async () => {
  const weighted = { members: [{ agent: "eli", weight: 3 }, { agent: "fay" }, { agent: "gus" }], rotation: { strategy: "weighted" } };
  await createDesk(node, "Field", ["Eli", "Fay", "Gus"], { team: weighted });
  for (const agent of ["eli", "fay"]) await api("PATCH", `/agents/${agent}`, { regions: ["north"] });
  await api("PUT", "/agents/gus/presence", { status: "away" });
  const steps = [{ assign: { team: "field", strategy: "round_robin" } }];
  await api("PUT", "/rules/even", { name: "Even", on: { on: "conversation_opened", inbox: "field" }, steps });
  await api("POST", "/rules/even/publish", {});
  for (let n = 0; n < 6; n++)
    await api("POST", "/inboxes/field/messages", { id: `F${n}`, from: { address: `${n}@example.com` }, requires: { region: "north" } });
  await inEveryView(browser, `${node.url}/#/reports/fairness/week/field`, async (page, say) => {
    const row = (name) => page.locator(".turns-report tr", { hasText: name });
    await row("Gus").getByText(say("because they were away", "abwesend")).waitFor();
    await row("Eli").getByText(say("overrides the team’s weights", "Gewichte des Teams außer Kraft")).waitFor();
  });
});
