// Leave calendars and standing deputies.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk, saveChanges } from "./desk.mjs";
import { assertAccessible } from "./lists.mjs";

const inDays = (days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10).replaceAll("-", "");
const event = (title, first, end) =>
  `BEGIN:VEVENT\nSUMMARY:${title}\nDTSTART;VALUE=DATE:${inDays(first)}\nDTEND;VALUE=DATE:${inDays(end)}\nEND:VEVENT\n`;
const events = [event("Ines - Vacation", 5, 9), event("Robert Tan <b>PTO</b>", 7, 8), event("Robert Tan: Trade fair", 20, 22)];
const planner = createServer((request, response) => {
  if (request.url === "/slow.ics") return void setTimeout(() => response.end(), 6000);
  response.statusCode = request.headers.authorization === `Basic ${btoa("hr:p@ss")}` ? 200 : 401;
  response.end(`BEGIN:VCALENDAR\n${events.join("")}END:VCALENDAR\n`);
}).listen(0, "127.0.0.1");
await once(planner, "listening");
after(() => planner.close().closeAllConnections());
const host = `127.0.0.1:${planner.address().port}`;
process.env.RONDO_WEBHOOK_HOSTS = host;

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const open = (route) => openPage(browser, `${node.url}/#/${route}`, { bypassCSP: true, reducedMotion: "reduce" });
const button = (within, name) => within.getByRole("button", { name, exact: true });
await createDesk(node, "Leave", ["Ines", "Rob"]);

test("a manager previews, corrects and saves a team's leave calendar", async () => {
  const page = await open("teams/leave");
  await page.getByRole("link", { name: "Leave calendar" }).click();
  await page.getByLabel("Calendar URL").fill(`http://${host}/leave.ics`);
  await button(page, "Preview").click();
  await page.getByText("Check the URL and any password.").waitFor();
  assert.equal(await button(page, "Save").count(), 0);

  await page.getByText("The calendar needs a password").click();
  await page.getByLabel("User name").fill("hr");
  await page.getByLabel("Password").fill("p@ss");
  await button(page, "Preview").click();
  const rob = page.getByRole("list", { name: "Coming absences" }).getByRole("listitem").filter({ hasText: "Rob" });
  await rob.getByText("Never named").waitFor();
  await page.getByRole("list", { name: "Titles that do not count" }).getByText("Robert Tan <b>PTO</b>").waitFor();

  await button(rob, "Add spelling").click();
  await page.getByLabel("Other spellings of Rob").and(page.locator(":focus")).fill("Robert Tan");
  await page.getByLabel("Phrases that never count").fill("trade fair");
  assert.equal(await button(page, "Save").count(), 0);
  await button(page, "Preview").click();
  await page.getByText("Excluded phrase").waitFor();
  assert.equal(await page.getByText("Leaves the team with nobody").count(), 2);
  await assertAccessible(page);
  await button(page, "Save").click();
  await page.getByText(`Connected to ${host}. Rondo reads it`).waitFor();
  await eventually(async () => (await callApi(node, "GET", "/agents/rob")).presence.calendar_absences?.length, 1);
  assert.deepEqual(page.pageErrors, []);
});

test("time off lists the calendar's absences with the standing deputy", async () => {
  const page = await open("people/ines");
  await page.getByLabel("Standing deputy").selectOption("Rob");
  await saveChanges(page);
  const absence = page.getByRole("region", { name: "Time off" }).getByRole("listitem").filter({ hasText: "From a calendar" });
  await absence.getByText("Deputy: Rob").waitFor();
  assert.equal(await page.getByText("None planned.").count(), 0);
});

test("the preview waits for a slow feed", async () => {
  await createDesk(node, "Slow", ["Sia"]);
  const page = await open("teams/slow");
  await page.getByRole("link", { name: "Leave calendar" }).click();
  await page.getByLabel("Calendar URL").fill(`http://${host}/slow.ics`);
  await button(page, "Preview").click();
  await button(page, "Save").waitFor({ timeout: 20_000 });
});
