import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startCluster, waitUntilSettled } from "./cluster.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const [node] = cluster.nodes;
const { members } = await callApi(node, "GET", "/teams/sales");
const [first] = members.map((member) => member.agent);
const person = await callApi(node, "GET", `/agents/${first}`);
await callApi(node, "PUT", `/agents/${first}/presence`, { status: "in_break" });
for (let n = 0; n < 4 * members.length; n++) await sendCustomerMessage(node, `Fair ${n}`);

async function exportCsv(page, button) {
  const [download] = await Promise.all([page.waitForEvent("download"), button.click()]);
  const [head, ...rows] = readFileSync(await download.path(), "utf8")
    .trimEnd()
    .split("\r\n");
  return { name: download.suggestedFilename(), head, rows };
}

test("who was on a break has fewer turns, and the reason stands beside them", async () => {
  const page = await openPage(browser, `${node.url}/#/reports/fairness/today/sales`);
  const row = page.locator(".turns-report tbody tr", { hasText: person.name });
  await row.getByText(`${person.name} kept 4 fewer than an even share, because they were on a break.`).waitFor();
  const [bar, mark] = await row.locator(".bar i").evaluateAll((all) => all.map((item) => item.getBoundingClientRect()));
  assert.ok(bar.right < mark.left, "her bar ends before the mark of the fair share");
  await row.getByRole("link", { name: person.name }).click();
  await page.getByRole("heading", { name: person.name }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the filters apply to the URL and to the CSV export", async () => {
  const page = await openPage(browser, `${node.url}/#/reports/fairness/month`, { countsRequests: true });
  const link = page.locator(".turns-report").getByRole("button", { name: "Export CSV" });
  await page.getByRole("combobox", { name: "Team" }).selectOption({ value: "support" });
  await page.getByText("No turns in this period.").waitFor();
  await page.getByRole("combobox", { name: "Team" }).selectOption({ value: "sales" });
  await link.waitFor();
  await page.getByRole("combobox", { name: "Period" }).selectOption("today");
  await page.waitForURL("**/#/reports/fairness/today/sales/-");
  await waitUntilSettled(page);
  const fairness = await exportCsv(page, link);
  assert.match(fairness.name, /^assignment-fairness_sales_\d{4}-\d\d-\d\d\.csv$/);
  assert.equal(
    fairness.head,
    "\ufeffAgent,Turns taken,Fair share,Difference,Explanation,By turn,As owner,By hand,Other,Passed on,Kept,Share",
  );
  assert.equal(fairness.rows.length, members.length);
  const explanation = `${person.name} kept 4 fewer than an even share, because they were on a break.`;
  assert.equal(fairness.rows[0], `${person.name},0,4,-4,"${explanation}",0,0,0,0,0,0,4`);

  await callApi(node, "PATCH", "/inboxes/sms", { name: '=1+1, "SMS"' });
  await page.getByRole("link", { name: "Performance" }).click();
  await page.getByRole("button", { name: "By inbox" }).click();
  await page.getByRole("rowheader", { name: "=1+1" }).waitFor();
  const performance = await exportCsv(page, page.locator(".breakdown").getByRole("button", { name: "Export CSV" }));
  assert.match(performance.name, /^performance-by-inbox_sales_\d{4}-/);
  assert.match(performance.head, /^\ufeffName,Conversations,Service level \(%\),"Time to assignment \(median, seconds\)",/);
  assert.equal(performance.rows.length, 1);
  assert.ok(performance.rows[0].startsWith(`"'=1+1, ""SMS""",${4 * members.length},`), performance.rows[0]);
  assert.deepEqual(page.pageErrors, []);
});

test("the report counts waiting customers, and compares with the previous period", async () => {
  await callApi(node, "PUT", "/teams/night", { name: "Night", service_level: { within_seconds: 1 } });
  await callApi(node, "PUT", "/inboxes/night", { name: "Night line", assignment: { mode: "rotation", team: "night" } });
  const { conversation } = await sendCustomerMessage(node, "Owl", "night");
  await eventually(async () => (await callApi(node, "GET", `/conversations/${conversation.id}`)).service_level.breached, true);
  const page = await openPage(browser, "about:blank");
  let previousVolume = 20;
  await page.route("**/v1/reports/waiting?*", async (route) => {
    const json = await (await route.fetch()).json();
    json.previous.all.came = previousVolume; // a new cluster has no previous period
    Object.assign(json.all.abandoned, { count: 2, median_seconds: 20, longest_seconds: 40 });
    await route.fulfill({ json });
  });
  await page.goto(`${node.url}/#/reports/week/night`);
  const longestAbandoned = page.locator(".figures div", { hasText: "Longest wait before leaving" }).getByText(/^40\s/);
  await longestAbandoned.waitFor();
  await page.getByRole("button", { name: "Conversations 1 −95% from 20" }).waitFor();
  await page.getByRole("button", { name: /^Time to assignment [1-9]\d*\ss/ }).click();
  assert.equal(await page.locator(".figures div", { hasText: "Still waiting" }).getByRole("link").textContent(), "1");
  await page.getByRole("button", { name: "Service level 0%" }).click();
  await page.locator(".figures").getByText("target 80%").waitFor();
  await longestAbandoned.waitFor();
  await page.locator(".plot canvas").waitFor();
  await page.getByRole("button", { name: "By inbox" }).click();
  await page.getByRole("rowheader", { name: "Night line" }).waitFor();
  await page.getByLabel("Time counted").selectOption("inbox");
  await page.waitForURL("**/#/reports/week/night/-/inbox?measure=service_level&by=inboxes");
  previousVolume = 4;
  await page.reload();
  await page.getByRole("button", { name: "Conversations 1 No comparison" }).waitFor();
  await page.getByRole("button", { name: "Service level 0%", pressed: true }).waitFor();
  await page.getByRole("rowheader", { name: "Night line" }).waitFor();
  const plot = page.locator(".plot .u-over");
  await plot.hover({ position: { x: (await plot.boundingBox()).width - 20, y: 50 } });
  await page.locator(".chart-tooltip").getByText("Service level: 0%").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("performance is in name order and fairness by difference, and figures per agent can be switched off", async () => {
  const page = await openPage(browser, `${node.url}/#/reports/fairness/today/sales`);
  await page.locator(".turns-report tbody").waitFor();
  const names = await page.locator(".turns-report tbody td:first-child b").allTextContents();
  assert.equal(names[0], person.name);
  const others = names.slice(1).sort();
  await page.getByRole("link", { name: "Performance" }).click();
  await page.getByRole("button", { name: "By agent" }).click();
  await eventually(() => page.locator(".breakdown tbody th").allTextContents(), others);
  await page.getByRole("switch", { name: "Figures per agent" }).click();
  await page.locator(".breakdown").getByText("Figures per agent are switched off").waitFor();
  assert.equal(await page.getByRole("main").getByText(others[0]).count(), 0);
  await page.getByRole("link", { name: "Fairness" }).click();
  await page.locator(".turns-report").getByText("Figures per agent are switched off").waitFor();
  assert.deepEqual(page.pageErrors, []);
});
