// Awkward entries, typed key by key into every kind of control, and compared with what the API has stored.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk, saveChanges } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...args) => callApi(node, ...args);
const open = (path, settings) => openPage(browser, `${node.url}/#/${path}`, settings);
const button = (page, name) => page.getByRole("button", { name, exact: true });

async function type(field, text) {
  await field.press("Control+a");
  await field.pressSequentially(text);
  assert.equal(await field.inputValue(), text, "the field keeps the typed text");
}

/** Checks that the save bar gives a reason, and that its button sends nothing. */
async function assertBlocked(page, reason) {
  await page.locator(".save").getByText(reason).waitFor();
  const writes = [];
  page.on("request", (request) => ["PUT", "PATCH"].includes(request.method()) && writes.push(request.url()));
  await button(page, "Save").click({ force: true });
  await page.locator(".save").getByText(reason).waitFor();
  assert.deepEqual(writes, []);
}

test("one digit of a number is edited, and a thousands separator is read", async () => {
  const path = "/cluster/inactive-retention";
  await api("PUT", path, { conversation_days: null, contact_days: 1095 });
  const page = await open("cluster");
  const days = page.getByLabel(/^Delete contacts after/);
  for (const key of ["Home", "Delete", "2"]) await days.press(key);
  await page.getByText("Delete contacts after: 1,095 days → 2,095 days").waitFor();
  await saveChanges(page);
  assert.equal((await api("GET", path)).contact_days, 2095);

  await type(days, "1.095");
  await assertBlocked(page, "This can mean several things");
  assert.equal(await page.locator(".save").count(), 1, "the page's other forms are not blocked");
  await button(page, "Discard").click();
  assert.equal(await days.inputValue(), "2095");

  const german = await open("cluster", { locale: "de-DE" });
  await type(german.getByLabel(/^Kontakte löschen nach/), "1.095 Tage");
  await button(german, "Speichern").click();
  await eventually(async () => (await api("GET", path)).contact_days, 1095);
});

test("a fraction or an emptied number blocks Save, even in a closed section, and no prefix of it is kept", async () => {
  const id = await createDesk(node, "Numbers", ["Ana"], { team: { service_level: { percent: 80, within_seconds: 60 } } });
  const page = await open(`teams/${id}/open`);
  const capacity = page.getByLabel(/^Capacity per agent/);
  await type(capacity, "2.5");
  await page.getByRole("heading", { name: "Workload" }).click();
  await page.getByLabel("Name", { exact: true }).fill("Renamed");
  await assertBlocked(page, "Capacity per agent: Enter a whole number of at least 1.");
  assert.ok(await capacity.isVisible(), "Save opens the section");
  await page.reload();
  assert.equal(await capacity.inputValue(), "");

  await page.getByRole("heading", { name: "Reply target" }).click();
  const percent = page.getByLabel("Customers to answer in time");
  for (const key of ["End", "Backspace", "Backspace"]) await percent.press(key);
  await assertBlocked(page, "Enter a whole number from 1 to 100.");
  await type(percent, "95 %");
  await percent.press("Enter");
  await eventually(async () => (await api("GET", `/teams/${id}`)).service_level.percent, 95);
  assert.equal((await api("GET", `/teams/${id}`)).capacity.open, null);
  assert.deepEqual(page.pageErrors, []);
});

test("a duration is stored with its typed unit, and an untouched one is stored unchanged", async () => {
  const id = await createDesk(node, "Durations", ["Ana"], {
    team: { service_level: { within_seconds: 3600, next_within_seconds: 90061 } },
  });
  const page = await open(`teams/${id}/target`);
  const within = page.getByRole("textbox", { name: "First reply within" });
  const stored = async () => (await api("GET", `/teams/${id}`)).service_level;
  for (const [text, seconds] of [
    ["90m", 5400],
    ["2,5 Std.", 9000],
    ["1.5h", 5400],
    ["3 days", 259_200],
  ]) {
    await type(within, text);
    await saveChanges(page);
    assert.equal((await stored()).within_seconds, seconds, text);
  }
  await within.fill("");
  await assertBlocked(page, "First reply within: Enter a duration above zero");
  await type(within, "0");
  await assertBlocked(page, "First reply within: Enter a duration above zero");
  await type(within, "1:30");
  await assertBlocked(page, "First reply within: This can mean several things");
  await button(page, "1 h 30 min").click();
  await saveChanges(page);
  assert.deepEqual(await stored(), { percent: 80, within_seconds: 5400, next_within_seconds: 90061, hours: "always" });
});

test("hours, a shift and a holiday are stored as they were meant", async () => {
  const shifts = [{ name: "Early", days: ["mon"], from: "06:00", to: "10:00", agents: [] }];
  await api("PUT", "/schedules/office", { name: "Office", zone: "UTC", weekly: [{ days: ["mon"], from: "08:00", to: "18:00" }], shifts });
  const page = await open("schedules/office");
  await type(page.getByLabel("Office hours on Monday"), "9-5pm");
  await page.getByText("Monday: 08:00–18:00 → 09:00–17:00").waitFor();
  await type(page.getByLabel("Office hours on Tuesday"), "9-12, 1-5");
  await assertBlocked(page, "Office hours on Tuesday: This can mean several things");
  await button(page, "09:00–12:00, 13:00–17:00").click();
  await button(page, "Early").click();
  await type(page.getByRole("textbox", { name: "Shift hours" }), "10pm to 6");

  const year = new Date().getFullYear() + 1;
  await type(page.getByLabel("Date").first(), `24.12.${year}`);
  await assertBlocked(page, "This day is not in the schedule yet");
  await type(page.getByPlaceholder("Closed").last(), "9-1");
  await page.keyboard.press("Enter");
  await button(page, "09:00–13:00").click();
  await page.keyboard.press("Enter");
  await saveChanges(page);
  const saved = await api("GET", "/schedules/office");
  const ranges = (rows) => rows.map(({ days, date, from, to }) => `${days ?? date} ${from}-${to}`);
  assert.deepEqual(ranges(saved.weekly), ["mon 09:00-17:00", "tue 09:00-12:00", "tue 13:00-17:00"]);
  assert.deepEqual(ranges([...saved.shifts, ...saved.exceptions]), ["mon 22:00-06:00", `${year}-12-24 09:00-13:00`]);
  assert.deepEqual(page.pageErrors, []);
});

test("the dates of a report apply when they are complete", async () => {
  const page = await open("reports");
  await page.getByLabel("Period").selectOption("own");
  await page.getByRole("textbox", { name: "From" }).waitFor();
  // A busy browser handles the next keys before this event.
  await page.addInitScript(() => addEventListener("hashchange", (event) => event.stopImmediatePropagation()));
  await page.reload();
  await type(page.getByRole("textbox", { name: "From" }), "1 December 2025");
  await type(page.getByRole("textbox", { name: "To" }), "31.12.2025");
  await page.keyboard.press("Enter");
  await page.waitForURL(/2025-12-01.*2025-12-31/);
});

test("keywords become one value each, and a region with a space is not split", async () => {
  const id = await createDesk(node, "Lists", ["Lea"], { inbox: { previews: true } });
  const when = { field: "conversation.text", op: "has_any", values: ["Hello, I am a robot"] };
  await api("PUT", "/rules/money", { name: "Money", on: { on: "conversation_opened" }, when, steps: [{ assign: { team: id } }] });
  const page = await open("rules/money");
  await page.getByRole("textbox", { name: "Value" }).pressSequentially('refund, money back, "well, no", 19,99 Euro, 1,000 euro, cancel');
  await button(page, "Remove refund").click();
  await page
    .locator(".change-lines")
    .getByText(/I am a robot.* → .*19,99 Euro.*cancel/)
    .waitFor();
  await button(page, "Save and publish").click();
  const published = async () => (await api("GET", "/rules/money")).live?.when.values;
  await eventually(published, ["Hello, I am a robot", "money back", "well, no", "19,99 Euro", "1,000 euro", "cancel"]);

  await page.goto(`${node.url}/#/people/lea`);
  await page.getByRole("textbox", { name: "Regions" }).pressSequentially("EU, North America, South America");
  await assertBlocked(page, "Regions: This can mean several things");
  await button(page, "North-America, South-America").click();
  await page.getByRole("textbox", { name: "Languages" }).pressSequentially("de, en");
  await saveChanges(page);
  const { regions, languages } = await api("GET", "/agents/lea");
  assert.deepEqual([...regions, ...languages], ["EU", "North-America", "South-America", "de", "en"]);
  assert.deepEqual(page.pageErrors, []);
});

test("a rule's timeout is a duration with a limit, and the save bar shows its values", async () => {
  const steps = [{ webhook: { url: "https://crm.example.com/hook", timeout_seconds: 5 } }];
  await api("PUT", "/rules/hook", { name: "Hook", on: { on: "conversation_closed" }, steps });
  await api("POST", "/rules/hook/publish");
  const page = await open("rules/hook");
  await page.locator("details", { hasText: "Timeout per attempt" }).last().locator("> summary").click();
  const timeout = page.getByRole("textbox", { name: "Timeout per attempt" });
  await type(timeout, "2 min");
  await assertBlocked(page, "Enter a duration of at most 1 min");
  await type(timeout, "0.5 min");
  await page
    .locator(".change-lines")
    .getByText(/5 → 30/)
    .waitFor();
  await button(page, "Save").click();
  await eventually(async () => (await api("GET", "/rules/hook")).steps[0].webhook.timeout_seconds, 30);
});

test("a connector's addresses are a list", async () => {
  await createDesk(node, "Mail", ["Mia"]);
  await api("PUT", "/connectors/mail", { name: "Mail", kind: "email", inbox: "mail", settings: { own: "a@example.com" } });
  const page = await open("connections/in/mail");
  await page.getByRole("textbox", { name: "Your email addresses" }).pressSequentially("b@example.com; c@example.com");
  await button(page, "Remove a@example.com").click();
  await saveChanges(page);
  assert.equal((await api("GET", "/connectors/mail")).settings.own, "b@example.com, c@example.com");
});

test("the wait before a skill is relaxed is a duration", async () => {
  const team = await createDesk(node, "Skilled", ["Sam"]);
  const skills = [{ skill: "billing", level: 3, relax: [{ after_seconds: 60, level: 1 }] }];
  await api("PUT", "/rules/skills", {
    name: "Skills",
    on: { on: "conversation_opened" },
    steps: [{ assign: { team, requires: { skills } } }],
  });
  const page = await open("rules/skills");
  const wait = page.getByRole("textbox", { name: "After waiting", includeHidden: true });
  await wait.evaluate((field) => field.closest("details")?.setAttribute("open", ""));
  await type(wait, "1,5 Min.");
  await button(page, "Save").click();
  await eventually(async () => (await api("GET", "/rules/skills")).steps[0].assign.requires.skills[0].relax[0].after_seconds, 90);
});
