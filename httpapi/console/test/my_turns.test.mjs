import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { assignNewCustomers, createDesk, openFromMenu, saveChanges } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

const team = await createDesk(node, "Share", ["Ada", "Bo"]);
await assignNewCustomers(node, team, 2);
await callApi(node, "PUT", "/agents/ada/presence", { status: "away" });
await assignNewCustomers(node, team, 29);
await sendCustomerMessage(node, "<b>Kim</b>", team);
await callApi(node, "PUT", "/inboxes/closed", { name: "Closed", access: [{ agent: "bo" }], assignment: { mode: "manual", team } });
const { conversation } = await sendCustomerMessage(node, "Secret Customer", "closed");
await callApi(node, "PUT", `/conversations/${conversation.id}/assignee`, { agent: "bo" });

const openCalculation = (page) => page.locator(".turns-calculation:not([open]) summary").click();

test("an agent reads their share, each skip, and what went to others", async () => {
  const page = await openPage(browser, node.url, { as: "ada" });
  await openFromMenu(page, "My turns");
  await page.getByText("Ada kept 15 fewer than an even share, because they were away.").waitFor();
  await openCalculation(page);
  await page.getByText("1 turn; 16 were due; 15 were missed while you were away.").waitFor();
  await page.getByRole("row", { name: "<b>Kim</b> Share away 1" }).waitFor();
  await page.getByText("These are the newest 25 of 30.").waitFor();
  await page.getByRole("button", { name: "Show more" }).click();
  await eventually(() => page.locator(".turn-entries tbody tr").count(), 30);

  await page.getByRole("link", { name: "Without a turn 1" }).click();
  await page.getByRole("row", { name: "Manually 1 0" }).waitFor();
  await page.getByRole("row", { name: "Not visible to you Share Manually" }).waitFor();
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Export CSV" }).click()]);
  assert.match(readFileSync(await download.path(), "utf8"), /Not visible to you,Share,Manually,\s*$/);

  await page.getByLabel("Period").selectOption("own");
  await page.getByLabel("To", { exact: true }).fill("2020-01-31");
  await page.keyboard.press("Enter");
  await page.getByText("kept an even share.").waitFor();
  await openCalculation(page);
  await page.getByText("0 turns; 0 were due.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the German sentence has the same figures, and the screen fits on a phone", async () => {
  const page = await openPage(browser, `${node.url}/#/turns`, { as: "ada", locale: "de-DE", viewport: { width: 360, height: 740 } });
  await openCalculation(page);
  await page.getByText("1 Zuweisung; 16 standen Ihnen zu; 15 entfielen, während Sie abwesend waren.").waitFor();
  assert.equal(await page.locator("main").evaluate((main) => main.scrollWidth - main.clientWidth), 0);
  const colleague = await openPage(browser, `${node.url}/#/turns`, { as: "bo", locale: "de-DE" });
  await openCalculation(colleague);
  await colleague.getByText("31 Zuweisungen; 16 standen Ihnen zu; 15 mehr, weil andere übersprungen wurden.").waitFor();
});

test("the sentence names the two largest causes, and a list the others", async () => {
  const causes = await createDesk(node, "Causes", ["Cy", "Di"]);
  for (const [status, customers] of Object.entries({ in_break: 2, away: 6, unavailable: 4 })) {
    await callApi(node, "PUT", "/agents/cy/presence", { status });
    await assignNewCustomers(node, causes, customers);
  }
  const page = await openPage(browser, `${node.url}/#/turns`, { as: "cy" });
  await openCalculation(page);
  await page.getByText("0 turns; 6 were due; 3 were missed while you were away; 2 were missed while you were unavailable.").waitFor();
  assert.equal(await page.getByRole("list", { name: "Other causes" }).textContent(), "1 was missed while you were on a break");
  const german = await openPage(browser, `${node.url}/#/turns`, { as: "cy", locale: "de-DE" });
  await openCalculation(german);
  await german.getByText("3 entfielen, während Sie abwesend waren; 2 entfielen, während Sie nicht verfügbar waren.").waitFor();
  assert.equal(await german.getByRole("list", { name: "Weitere Gründe" }).textContent(), "1 entfiel, während Sie in der Pause waren");
});

test("a supervisor turns it off for the team", async () => {
  const agent = await openPage(browser, `${node.url}/#/turns`, { as: "ada" });
  const entry = agent.getByRole("link", { name: "My turns" });
  await entry.waitFor();
  const page = await openPage(browser, `${node.url}/#/teams/${team}/advanced`);
  await page.getByLabel("Let members see their own turns").uncheck();
  await saveChanges(page);
  await entry.waitFor({ state: "detached" });
  await agent.getByText("Your turns are not shown.").waitFor();
});
