// Entering and working leads, adding and importing people, and passing on the work of an agent who is away or leaves.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";
import { expectRows, waitUntilEqual } from "./lists.mjs";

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
  await button(admin, "Close as junk").click();
  await waitUntilEqual(field(`/conversations/${junk.id}`, "status"), "closed");
  await button(admin, "Not junk").click();
  await waitUntilEqual(field("/contacts/junk", "owner"), "jon");
  await button(admin, "Junk").click();
  await admin.getByLabel("Also block the contact").check();
  await button(admin, "Close as junk").click();
  await waitUntilEqual(field("/contacts/junk", "blocked"), true);
  assert.equal((await openLead("next", team)).assignee, "jon");
});

test("a supervisor clears a flood of junk, and undoes that", async () => {
  const team = await createDesk(node, "Flooded", ["Oda"]);
  for (let n = 0; n < 7; n++) await openLead(`bot${n}`, team);
  const page = await openPage(browser, `${node.url}/#/conversations?team=${team}`, { as: "root" });
  const dialog = page.locator("dialog[open]");
  await waitUntilEqual(() => page.locator("tbody input[type=checkbox]").count(), 7);
  await page.locator("thead input[type=checkbox]").check();
  await button(page, "Junk").click();
  await button(page, "Close as junk").click();
  await button(dialog, "Apply").click();
  await dialog.getByText("Changed: 7").waitFor();
  assert.equal(await dialog.getByText("The turn was refunded.").count(), 5);
  await button(dialog, "Undo").click();
  await waitUntilEqual(field("/contacts/bot6", "owner"), "oda");
});

test("deleting an agent lists what they own, which can be redistributed then or later", async () => {
  const team = await createDesk(node, "Field", ["Kai", "Lou", "Max"]);
  const [first, second] = [await openLead("first", team), await openLead("second", team)];
  const page = await openPage(browser, `${node.url}/#/people/kai`, { as: "root" });
  const dialog = page.locator("dialog[open]");
  await page.getByRole("link", { name: "Ownership" }).click();
  await page.getByRole("link", { name: "Contacts: 1" }).waitFor();
  await page.getByRole("link", { name: "General" }).click();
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
  await button(page, "Apply").click();
  await waitUntilEqual(field("/contacts/second", "owner"), "max");
});

test("a lead entered by hand is assigned with its note, and entering it again costs no turn", async () => {
  const team = await createDesk(node, "Phone", ["Pam", "Pat"]);
  const page = await openPage(browser, `${node.url}/#/now`, { as: "root" });
  const dialog = page.getByRole("dialog", { name: "New lead" });
  const enter = async (address, note) => {
    await dialog.getByLabel("Name").fill("Cal Caller");
    await dialog.getByLabel("Phone number or email").fill(address);
    await dialog.getByRole("combobox").selectOption(team);
    await dialog.getByLabel("Note").fill(note);
    await button(dialog, "Create lead").click();
    await page.waitForURL((url) => !url.hash.startsWith("#/contacts?"));
    await page.getByText(note).first().waitFor();
  };
  await page.getByRole("button", { name: "Search" }).click();
  await page.keyboard.type("new lead");
  await page.getByRole("option", { name: /^New lead/ }).click();
  await enter("+1 555 777 0101", "Wants a quote");
  await page.goto(`${node.url}/#/contacts`);
  await button(page, "New lead").click();
  await enter("+15557770101", "Called again");
  const { items } = await api("GET", `/conversations?team=${team}`);
  assert.deepEqual(
    items.map((lead) => [lead.kind, lead.assignee]),
    [["lead", "pam"]],
  );
  assert.deepEqual(page.pageErrors, []);
});

test("time off is entered in the time zone of the agent's shifts", async () => {
  await createDesk(node, "Tokyo", ["Kei"]);
  const shifts = [{ name: "day", days: ["mon"], from: "09:00", to: "17:00", agents: [{ agent: "kei" }] }];
  await api("PUT", "/schedules/tokyo", { name: "Tokyo", zone: "Asia/Tokyo", presence: true, shifts });
  const page = await openPage(browser, `${node.url}/#/people/kei?timeOff=new`, { as: "root", timezoneId: "America/Los_Angeles" });
  const day = new Date(Date.now() + 10 * 86_400_000).toISOString().slice(0, 10);
  await page.getByLabel("First day").fill(day);
  await page.getByLabel("Last day").fill(day);
  await button(page.getByRole("dialog"), "Save").click();
  await button(page, "Cancel time off").waitFor();
  const { planned } = await field("/agents/kei", "presence")();
  assert.deepEqual([planned.from, planned.until].map(Date.parse), [`${day}T00:00+09:00`, `${day}T24:00+09:00`].map(Date.parse));
  await page.close();
});

test("a new agent joins teams at once, and time off has dates and a deputy", async () => {
  await createDesk(node, "Late", ["Lia"]);
  const page = await openPage(browser, `${node.url}/#/people`, { as: "root", timezoneId: "Asia/Tokyo" });
  await button(page, "Create agent").click();
  await page.getByLabel("Agent name").fill("Nia");
  await button(page, "Teams: No team").click();
  await button(page.getByRole("dialog"), "Late").click();
  await page.keyboard.press("Escape");
  await button(page, "Create").click();
  await button(page, "Add to team").click();
  await button(page.getByRole("dialog"), "Sales").click();
  await waitUntilEqual(field("/agents/nia", "teams"), ["late", "sales"]);
  const presence = field("/agents/nia", "presence");
  assert.equal((await presence()).status, "available");

  const day = (offset) => new Date(Date.now() + offset * 86_400_000).toISOString().slice(0, 10);
  const addTimeOff = async (page, first, last) => {
    if (first) await page.getByLabel("First day").fill(first);
    await page.getByLabel("Last day").fill(last);
    await page.getByRole("combobox", { name: /^Deputy/ }).selectOption("lia");
    await button(page.getByRole("dialog"), "Save").click();
    await page.locator(".time-off li", { hasText: "Deputy: Lia" }).waitFor();
  };
  const [first, last] = [day(10), day(14)];
  await page.goto(`${node.url}/#/people`);
  await page.getByRole("link", { name: "Time off for Nia" }).click();
  await addTimeOff(page, first, last);
  await page
    .locator(".side")
    .getByText(/^Time off from \d+ \w+$/)
    .waitFor();
  const { status, planned } = await presence();
  assert.deepEqual(
    [status, planned.deputy, Date.parse(planned.from), Date.parse(planned.until)],
    ["available", "lia", Date.parse(`${first}T00:00+09:00`), Date.parse(`${last}T24:00+09:00`)],
  );
  await button(page, "Cancel time off").click();
  await waitUntilEqual(async () => (await presence()).planned, null);

  await api("PUT", "/agents/nia/presence", { status: "available", lease_seconds: 180 });
  const own = await openPage(browser, `${node.url}/#/now`, { as: "nia", timezoneId: "UTC" });
  await own.getByRole("button", { name: /^Your status/ }).click();
  await own.getByRole("link", { name: "Add time off" }).click();
  await addTimeOff(own, "", last);
  const away = await presence();
  assert.deepEqual([away.status, away.deputy, Date.parse(away.until)], ["away", "lia", Date.parse(`${last}T24:00Z`)]);
  assert.equal(away.lease_seconds, 180, "the lease stays");
  await own
    .locator(".side")
    .getByText(/^back on \d+ \w+ · Deputy: Lia$/)
    .waitFor();
  await button(own, "End now").click();
  await waitUntilEqual(async () => (await presence()).status, "available");
  assert.deepEqual([...page.pageErrors, ...own.pageErrors], []);
});

const importResults = (page) => () =>
  page.locator(".import tbody tr").evaluateAll((rows) => rows.map(({ cells }) => `${cells[0].textContent} ${cells[2].textContent}`));

test("agents are imported from pasted cells, after a preview that changes nothing", async () => {
  await createDesk(node, "Hires", ["Una", "Val", "Wes"]);
  await api("DELETE", "/agents/wes");
  const page = await openPage(browser, `${node.url}/#/people`, { as: "root" });
  await page.getByRole("link", { name: "Import agents" }).click();
  const rows = [
    "Name\tE-mail\tTeam\tSkills",
    "Lee, Xia\txia@example.com\thires\tbilling, returns",
    "Una\tuna@example.com\tHires\tN/A",
    "Val\t\t\t",
    "Yan\tyan@example.com\tNowhere\t",
    "Xia Other\tXIA@example.com\t\t",
    "Wes\t\t\t",
    `${"Z".repeat(300)}\tzed@example.com\tHires\t`,
  ];
  await page.getByLabel("Or paste cells").fill(rows.join("\n"));
  await button(page, "Show preview").click();
  await waitUntilEqual(importResults(page), [
    "5 Rejected",
    "6 Rejected",
    "7 Rejected",
    "8 Rejected",
    "2 New",
    "3 To update",
    "4 Unchanged",
  ]);
  await assert.rejects(api("GET", "/agents/xia"), /404/);
  await button(page, "Import 2 rows").click();
  await page.getByText("Rejected: 4 · Created: 1 · Updated: 1 · Unchanged: 1").waitFor();
  const { name, teams, skills, presence } = await api("GET", "/agents/xia");
  assert.deepEqual([name, teams, skills, presence.status], ["Lee, Xia", ["hires"], ["billing", "returns"], "unavailable"]);
  assert.equal((await api("GET", "/agents/una")).email, "una@example.com");
  assert.deepEqual(page.pageErrors, []);
});

test("contacts are imported from CSV in each of Excel's encodings, and no one is overwritten", async () => {
  await api("PUT", "/contacts/bea", { name: "Bea Berg", addresses: ["+4930555001"], tags: ["old"] });
  await api("PUT", "/contacts/cem", { name: "Cem Can", addresses: ["+4930555002"] });
  await api("PUT", "/contacts/dan", { name: "Dan Dorn", addresses: ["+4930555003"] });
  const csv = [
    "Vorname;Nachname;Telefon;Firma;Tags;Betreuer",
    'Jörg;Müller;\'+4930555000;"Müller; ""Söhne""\r\nGmbH";Key Café;Root',
    "Bea;Berg;+49 30 555-001;;new;",
    "Eve;Else;+4930555002;;;",
    "Rob;Round;4,93056E+09;;;",
    "Dan;Dorn;+4930555003;Dorn AG;;",
  ].join("\r\n");
  const page = await openPage(browser, `${node.url}/#/import/contacts`, { as: "root" });
  const choose = (buffer) =>
    page.getByLabel("Choose an Excel or CSV file").setInputFiles({ name: "people.csv", mimeType: "text/csv", buffer });
  await choose(Buffer.from('Name,Phone\n"Ann,1\nBob,2'));
  await page.getByText("A quotation mark in row 2 is never closed.").waitFor();
  await choose(Buffer.from(`\ufeff${csv}`, "utf16le"));
  await waitUntilEqual(importResults(page), ["5 Rejected", "6 Rejected", "2 New", "4 To update", "7 To update"]);
  await api("PATCH", "/contacts/dan", { language: "de" });
  await button(page, "Import 3 rows").click();
  await page.getByRole("row", { name: /Dan Dorn Rejected Someone changed this record/ }).waitFor();
  const [created] = (await api("GET", "/contacts?address=%2B4930555000")).items;
  assert.deepEqual(
    [created.name, created.fields, created.tags, created.owner],
    ["Jörg Müller", { company: 'Müller; "Söhne" GmbH' }, ["Key-Cafe"], "root"],
  );
  assert.deepEqual((await api("GET", "/contacts/bea")).tags, ["new", "old"]);
  for (const buffer of [Buffer.from(`\ufeff${csv}\r\n`), Buffer.from(csv, "latin1")]) {
    await button(page, "Choose another file").click();
    await choose(buffer);
    await waitUntilEqual(importResults(page), ["5 Rejected", "6 Rejected", "7 To update", "2 Unchanged", "4 Unchanged"]);
  }
  assert.deepEqual(page.pageErrors, []);
});

test("unknown columns are mapped by hand, and a number without a country is pointed out", async () => {
  const page = await openPage(browser, `${node.url}/#/import/contacts`, { as: "root" });
  await page.getByLabel("Or paste cells").fill("Who\tLine\nLou\t(202) 555-0102");
  await button(page, "Show preview").click();
  await page.getByText("Select a field for each column").waitFor();
  await page.getByRole("combobox", { name: "Who" }).selectOption("name");
  await page.getByRole("combobox", { name: "Line" }).selectOption("phone");
  await page.getByRole("row", { name: /Lou New/ }).waitFor();
  await page.getByText("“(202) 555-0102” has no country code").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a workbook is imported from the sheet that has the columns", async () => {
  const page = await openPage(browser, `${node.url}/#/import/contacts`, { as: "root" });
  await page.getByLabel("Choose an Excel or CSV file").setInputFiles("../../cmd/rondo/internal/sheet/testdata/openpyxl.xlsx");
  await waitUntilEqual(importResults(page), ["6 Rejected", "4 New", "5 New"]);
  await button(page, "Import 2 rows").click();
  await page.getByText("Import finished").waitFor();
  assert.deepEqual((await api("GET", "/contacts/101")).addresses, ["+12025550101", "ana@example.org"]);
  assert.deepEqual(page.pageErrors, []);
});

test("the list of backups says what to ask for, and then has the newest first", async () => {
  const page = await openPage(browser, `${node.url}/#/cluster/backups`, { as: "root" });
  await page.getByText("Backups are not set up.").waitFor();
  const backup = (name) => ({ name, place: "/backups", at: "2026-01-01T03:00:00Z", bytes: 2048, verified: true, encrypted: false });
  await page.route("**/v1/backups", (route) => route.fulfill({ json: { items: [backup("older"), backup("newer")] } }));
  await page.reload();
  await waitUntilEqual(() => page.locator(".backups td:nth-child(2)").allTextContents(), ["newer/backups", "older/backups"]);
  assert.deepEqual(page.pageErrors, []);
});

test("the search in Conversations covers more customers than a filter can list", async () => {
  const inbox = await createDesk(node, "Namesakes", ["Nam"]);
  const changes = Array.from({ length: 60 }, (_, n) => api("PUT", `/contacts/namesake-${n}`, { name: `Zed ${n}` }));
  await Promise.all(changes);
  for (const name of ["Zed Last", "Yan Other"]) await sendCustomerMessage(node, name, inbox);
  await expectRows(await openPage(browser, `${node.url}/#/conversations?q=zed`, { as: "root" }), ["Zed Last"]);
});
