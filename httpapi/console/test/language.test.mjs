import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";

const cluster = await startNode();
const browser = await startBrowser();

test("the console speaks the language of who looks", async () => {
  const [node] = cluster.nodes;
  await sendCustomerMessage(node, "Ann Lee");
  const page = await openPage(browser, node.url, { locale: "de-AT" });
  await page.locator("h1", { hasText: "Übersicht" }).waitFor();
  await page.getByText("reguläre Rotation").first().waitFor();
  assert.equal(await page.locator("html").getAttribute("lang"), "de");
  await page.getByRole("link", { name: "Ann Lee" }).click();
  await page.getByText("Rotation anzeigen").click();
  await page.getByText("Erste Zuweisung in dieser Rotation").waitFor();
  await page.getByText("Nachricht im Postfach SMS eingegangen. Zugewiesen an Chris Alder. Grund: reguläre Rotation in Sales.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a validation error is German, at its field, and the save bar names the field", async () => {
  const page = await openPage(browser, `${cluster.nodes[0].url}/#/people/chris`, { locale: "de-AT" });
  await page.getByLabel("E-Mail").first().fill("chris@");
  await page.getByRole("button", { name: "Speichern", exact: true }).click();
  await page.locator(".setting", { hasText: "Geben Sie eine E-Mail-Adresse ein" }).waitFor();
  assert.match(await page.locator(".save [role=alert]").textContent(), /^E-Mail.*: Geben Sie eine E-Mail-Adresse ein/);
});

test("a German timeline says why a reopened conversation left its assignee", async () => {
  const [node] = cluster.nodes;
  const { id } = (await sendCustomerMessage(node, "Eli Fox")).conversation;
  await callApi(node, "PUT", "/agents/gast", { name: "Gast" });
  await callApi(node, "PUT", `/conversations/${id}/assignee`, { agent: "gast" });
  for (const action of ["close", "reopen"]) await callApi(node, "POST", `/conversations/${id}/${action}`, {});
  const page = await openPage(browser, `${node.url}/#/story/${id}`, { locale: "de-AT" });
  await page.getByText("Gast gehört nicht zum Team der Konversation").waitFor();
  await page.getByText("Zuweisung aufheben", { exact: true }).waitFor();
});

test("a timeline shows local times only", async () => {
  const [node] = cluster.nodes;
  const { id } = (await sendCustomerMessage(node, "Bob Ray")).conversation;
  const day = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
  await callApi(node, "POST", `/conversations/${id}/snooze`, { until: `${day}T03:00:00Z` });
  const page = await openPage(browser, `${node.url}/#/story/${id}`, { timezoneId: "Asia/Tokyo" });
  await page.getByText(/^Snoozed until .*12:00\.$/).waitFor();
});

test("errors of rules and connectors, diagnostics and presets are German", async () => {
  const [node] = cluster.nodes;
  const page = await openPage(browser, `${node.url}/#/rules`, { locale: "de-AT" });
  const assertGerman = async () => assert.doesNotMatch(await page.locator("main").innerText(), /\b(the|is|has|not|enter|such as)\b/i);
  await callApi(node, "PUT", "/teams/leer", { name: "Leer" });
  const steps = [{ add_tag: { tag: "neu" } }, { assign: { team: "leer" } }];
  await callApi(node, "PUT", "/rules/leer", { name: "Leer", on: { on: "conversation_opened" }, steps });
  await page.goto(`${node.url}/#/rules/leer`);
  await page.locator(".rule .rule-finding", { hasText: "Das Team hat keine Mitglieder" }).waitFor();
  await assertGerman();
  await page.locator(".rule").getByRole("textbox", { name: "Tag" }).fill("zwei Wörter");
  await page.locator(".rule .rule-finding.late", { hasText: "Verwenden Sie nur Buchstaben ohne Umlaute" }).waitFor();
  await assertGerman();
  await page.getByRole("button", { name: "Verwerfen" }).click();

  await callApi(node, "PUT", "/connectors/desk", { name: "Desk", kind: "chatwoot", inbox: "sms" });
  await page.goto(`${node.url}/#/connections/in/desk`);
  await page.locator(".trial button").click();
  await page.locator(".missing li").first().waitFor();
  await page.getByText("Technische Details").first().waitFor();
  await page.getByPlaceholder("https://chat.example.com").fill("kein Link");
  await page.getByRole("button", { name: "Speichern", exact: true }).click();
  await page.locator("label", { hasText: "Geben Sie eine URL ein" }).waitFor();
  await assertGerman();

  await page.goto(`${node.url}/#/teams/leer/presets`);
  for (const preset of ["crm", "respond-io", "chatwoot", "saleshiker"]) {
    await page.getByRole("combobox").first().selectOption(preset);
    await assertGerman();
  }
  assert.deepEqual(page.pageErrors, []);
});
