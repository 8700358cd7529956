// A team of 2,000: the pages draw only some members, and every member can still be found and edited.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { openSection, saveChanges } from "./desk.mjs";

const { leader } = await startNodes("--nodes", "1");
const members = Array.from({ length: 2000 }, (_, index) => ({ agent: `p${index}` }));
const put = (path, body) => JSON.stringify({ method: "PUT", path: `/v1${path}`, body });
const lines = [
  put("/agents/boss", { name: "Boss", role: "admin" }),
  put("/agents/guest", { name: "Guest" }),
  put("/agents/zoe", { name: "Zoe" }),
  ...members.flatMap(({ agent }, index) => [
    put(`/agents/${agent}`, { name: `Person ${index}` }),
    put(`/agents/${agent}/presence`, { status: index % 3 ? "available" : "away" }),
  ]),
  put("/groups/all", { name: "Everyone", members }),
  put("/teams/big", {
    name: "Big",
    members,
    supervisors: [{ agent: "boss" }],
    rotation: { strategy: "weighted" },
    rate: { limit: 10, period: "day", agents: { p1800: 3 } },
  }),
  put("/teams/grouped", { name: "Grouped", members: [{ group: "all" }] }),
];
const batch = { method: "POST", headers: { "Content-Type": "application/x-ndjson" }, body: lines.join("\n") };
assert.doesNotMatch(await (await fetch(`${leader.url}/v1/batch`, batch)).text(), /^\{"line":\d+,"status":[45].*/m);
const browser = await startBrowser();

const open = (path, as = "boss") => openPage(browser, `${leader.url}/#/${path}`, { as });
const search = (page, text) => page.getByRole("searchbox", { name: "Search by name" }).first().fill(text);
const readTeam = () => callApi(leader, "GET", "/teams/big");

for (const [path, list] of [
  ["teams/big", ".members"],
  ["teams/grouped", ".members ul"],
  ["now/big", ".turns ol"],
])
  test(`${path} has under 5,000 elements, and reaches every member`, async () => {
    const page = await open(path);
    const rows = page.locator(`${list} > li`);
    await eventually(() => rows.count(), 25);
    const elements = await page.locator("*").count();
    assert.ok(elements < 5000, `${elements} elements`);
    await page.getByRole("button", { name: "Show more" }).first().click();
    await eventually(() => rows.count(), 50);
    await search(page, "1999,  person");
    await eventually(() => rows.count(), 1);
    assert.match(await rows.innerText(), /Person 1999/);
    assert.deepEqual(page.pageErrors, []);
  });

test("an agent can search, but not edit", async () => {
  const page = await open("teams/big", "guest");
  await search(page, "Person 1999");
  assert.ok(await page.getByRole("button", { name: "Remove Person 1999" }).isDisabled());
  assert.ok(await page.getByRole("button", { name: "Add members" }).isDisabled());
});

test("edits outlast a search, even an unreadable one, and saving keeps the other members", async () => {
  const page = await open("teams/big");
  const weight = page.locator(".members > li", { hasText: "Person 1500" }).locator(".amount");
  await search(page, "Person 1500");
  await weight.fill("0.5");
  await search(page, "Person 1600");
  await page.getByRole("button", { name: "Remove Person 1600" }).click();
  assert.equal(await weight.inputValue(), "0.5");
  await weight.fill("3");

  await search(page, "Person 1700");
  const up = page.locator(".members > li", { hasText: "Person 1700" }).locator('[data-by="-1"]');
  await up.click();
  await page.keyboard.press("Enter");
  assert.equal(await page.locator(".members > li", { hasText: "Person 1700" }).locator(".position").innerText(), "1698");
  await page.getByRole("button", { name: "Add members" }).click();
  await page.getByPlaceholder("Search by name").and(page.locator("dialog *")).fill("Zoe");
  await page.keyboard.press("Enter");
  await page.keyboard.press("Escape");
  await page.getByRole("button", { name: "Remove Zoe" }).waitFor();
  await saveChanges(page);

  const saved = (await readTeam()).members;
  const expected = members.map(({ agent }) => agent).filter((agent) => agent !== "p1600" && agent !== "p1700");
  expected.splice(expected.indexOf("p1698"), 0, "p1700");
  assert.deepEqual(
    saved.map(({ agent }) => agent),
    [...expected, "zoe"],
  );
  assert.equal(saved[1500].weight, 3);
  await search(page, "Person 1999");
  await eventually(() => page.locator(".members > li").count(), 1);
  assert.deepEqual(page.pageErrors, []);
});

test("the button that removes a group is beside the group's name", async () => {
  const page = await open("teams/grouped");
  await search(page, "Person 1999");
  await eventually(() => page.locator(".members ul > li").count(), 1);
  const name = await page.locator(".members p b").boundingBox();
  const button = await page.getByRole("button", { name: "Remove Everyone" }).boundingBox();
  const offset = button.y + button.height / 2 - (name.y + name.height / 2);
  assert.ok(Math.abs(offset) < 6, `the button is ${offset} pixels below the name`);
});

test("the Overview's search ends with the change to another team", async () => {
  const page = await open("now/big");
  await search(page, "Nobody");
  await page.goto(`${leader.url}/#/now/grouped`);
  await eventually(() => page.locator(".turns ol > li").count(), 25);
});

test("individual quotas show those that are set, and find the other members", async () => {
  const page = await open("teams/big");
  await openSection(page, "Workload");
  const quotas = page.locator('[data-name="rate"] details');
  await quotas.locator("summary").click();
  assert.equal(await quotas.getByLabel("Person 1800").inputValue(), "3");
  await quotas.getByRole("searchbox").fill("Person 1900");
  await quotas.getByLabel("Person 1900").fill("4");
  await saveChanges(page);
  assert.deepEqual((await readTeam()).rate.agents, { p1800: 3, p1900: 4 });
});
