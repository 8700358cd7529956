// A web form, from the wizard's HTML on another site to the CRM's webhook.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { allowHost, callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const cluster = await startNodes("--restart-after", "100ms");
const browser = await startBrowser();
const [node] = cluster.others;
await createDesk(node, "Sales", ["Ana", "Ben", "Cho"]);

/** Starts a server on loopback. */
async function serve(handle, port = 0) {
  const server = createServer(handle).listen(port, "127.0.0.1");
  await once(server, "listening");
  const stop = () => server.close().closeAllConnections();
  after(stop);
  return { port: server.address().port, stop };
}

const copyableText = (page, name) =>
  page
    .locator(".copy-text", { has: page.getByRole("button", { name }) })
    .locator("pre")
    .textContent();

/** The port that the first test has allowed. allowHost cannot signal the node that was restarted since. */
let allowedPort;

test("a pasted form reaches the CRM whole, also when the leader and the CRM restart", async () => {
  let html = "";
  const site = await serve((request, response) => {
    response.setHeader("Content-Type", "text/html").end(request.url === "/thanks" ? "<h1>Thanks</h1>" : html);
  });
  const received = new Map(); // by webhook-id, because a new leader can repeat a delivery
  const receive = async (request, response) => {
    const { assignment, submissions } = (await json(request)).data;
    received.set(request.headers["webhook-id"], [assignment.assignee, assignment.contact_name, submissions.map(({ answers }) => answers)]);
    response.end();
  };
  const crm = await serve(receive);
  await allowHost(cluster, `127.0.0.1:${crm.port}`);

  const wizard = await openPage(browser, `${node.url}/#/connect`);
  await wizard.getByRole("link", { name: "Web form" }).click();
  await wizard.getByLabel("Thank-you page").fill(`http://localhost:${site.port}/thanks`);
  await wizard.getByRole("button", { name: "Continue" }).click();
  await wizard.getByLabel("Country of phone numbers").selectOption("France");
  await wizard.getByRole("button", { name: "Connect", exact: true }).click();
  html = await copyableText(wizard, "Copy HTML");
  assert.equal((await callApi(node, "GET", "/inboxes/web-form")).phone_region, "FR");
  assert.doesNotMatch(await wizard.locator(".wizard").textContent(), /credentials|your provider|test message/i);
  await callApi(node, "PUT", "/webhooks/crm", {
    name: "CRM",
    url: `http://127.0.0.1:${crm.port}/`,
    types: ["assignment.changed"],
    inbox: "web-form",
    include_details: true,
    include_answers: true,
  });

  const message = `Grüße, 東京 <b>&amp;</b>\n\n  ${"Please call. ".repeat(400)}Thanks`;
  const submit = async (name) => {
    const answers = { name, email: `${name}@example.com`, topics: "Demo, Pricing", message };
    const page = await openPage(browser, `http://localhost:${site.port}/`);
    for (const label of ["name", "email", "message"]) await page.getByLabel(label).fill(answers[label]);
    for (const topic of ["Demo", "Pricing"]) await page.getByRole("checkbox", { name: topic }).check();
    await page.getByRole("button", { name: "Send" }).click();
    await page.getByRole("heading", { name: "Thanks" }).waitFor();
    return [name, [answers]];
  };
  const deliveries = () => [...received.values()].sort();
  const kim = ["ana", ...(await submit("Kim"))];
  await eventually(deliveries, [kim]);
  await wizard.getByText(/Assigned to .?Ana/).waitFor();
  await wizard.getByRole("link", { name: "See why" }).click();
  assert.equal(await wizard.locator(".submission dd").last().textContent(), message);
  assert.deepEqual(wizard.pageErrors, []);

  crm.stop();
  const lou = ["ben", ...(await submit("Lou"))];
  process.kill(cluster.leader.pid, "SIGKILL");
  await submit("Lou"); // a duplicate uses no turn
  const max = ["cho", ...(await submit("Max"))];
  const restarted = await serve(receive, crm.port);
  await eventually(deliveries, [kim, lou, max]);
  await callApi(node, "DELETE", "/webhooks/crm");
  restarted.stop();
  allowedPort = crm.port;

  const [lead] = (await callApi(node, "GET", "/conversations?inbox=web-form&assignee=ben")).items;
  const readFromRestartedNode = () => callApi(cluster.leader, "GET", `/conversations/${lead.id}`).catch(() => undefined);
  await eventually(async () => (await readFromRestartedNode())?.submissions.map(({ answers }) => answers), lou[2]);
});

test("a template is built from a real answer, and tested before it is saved", async () => {
  const received = [];
  const chat = await serve(async (request, response) => {
    received.push((await json(request)).text);
    response.end();
  }, allowedPort);
  const url = `http://127.0.0.1:${chat.port}/`;
  await callApi(node, "PUT", "/webhooks/chat", { name: "Chat", url, types: ["assignment.changed"], include_answers: true, off: true });
  const page = await openPage(browser, `${node.url}/#/connections/out/chat`);
  await page.getByLabel("Insert placeholder").selectOption("answer.topics");
  await page.getByText('{"text": "Demo, Pricing"}').waitFor();
  await page.getByRole("button", { name: "Send test event" }).click();
  await page.getByText(/^Delivered in/).waitFor();
  await page.getByRole("button", { name: "Send real event" }).click();
  assert.deepEqual(received, ["Sample topics"]);
  await page.getByRole("button", { name: "Send now" }).click();
  await eventually(() => received, ["Sample topics", "Demo, Pricing"]);
  assert.equal((await callApi(node, "GET", "/webhooks/chat")).body, null);
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});

test("a form's real answers are offered, and an unsaved wrong label fails the test", async () => {
  const [{ id }] = (await callApi(node, "GET", "/connectors")).items;
  const page = await openPage(browser, `${node.url}/#/connections/in/${id}`);
  await page.getByText("Contact details", { exact: true }).click();
  await page.locator("datalist option[value=topics]").waitFor({ state: "attached" });
  await page.getByLabel("Email address").fill("mail");
  await page.getByRole("button", { name: "Test connector" }).click();
  await page.getByText(/no recent submission has a usable answer/i).waitFor({ state: "attached" });
  await page.close();
});

test("Tally is connected in German to an inbox that has no rule for forms yet", async () => {
  const page = await openPage(browser, `${node.url}/#/connect/form`, { locale: "de-DE" });
  await page.getByLabel("Erstellt mit").selectOption("Tally");
  await page.getByRole("button", { name: "Weiter" }).click();
  await page.getByRole("radio").last().check();
  await page.locator(".wizard-form select").first().selectOption("sales");
  await page.getByLabel("Zweck der Formulare").selectOption("Supportanfragen");
  await page.getByLabel("Wo bearbeiten die Agenten").selectOption("In einem anderen Werkzeug");
  await page.getByRole("button", { name: "Verbinden", exact: true }).click();
  await eventually(async () => (await callApi(node, "GET", "/inboxes/sales")).assignment.form_owners, "ignore");
  await eventually(async () => (await callApi(node, "GET", "/inboxes/sales")).assignment.close_inactive_days, 7);
  await eventually(async () => (await callApi(node, "GET", "/inboxes/sales")).assignment.forms, "assign");

  const url = await copyableText(page, "URL kopieren");
  const body = JSON.stringify({ eventType: "FORM_RESPONSE", data: { submissionId: "1", fields: [{ label: "Name", value: "Uta" }] } });
  const signature = createHmac("sha256", await copyableText(page, "Secret kopieren"))
    .update(body)
    .digest("base64");
  assert.equal((await fetch(url, { method: "POST", body })).status, 401);
  assert.equal((await fetch(url, { method: "POST", body, headers: { "Tally-Signature": signature } })).status, 200);
  await page.locator(".arrival").getByText("Uta").waitFor();
});

test("the pasted form passes on UTM parameters, and also submits without JavaScript", async () => {
  const html = await copyableText(await openPage(browser, `${node.url}/#/connect/form/web-form`), "Copy HTML");
  const site = await serve((_, response) => response.setHeader("Content-Type", "text/html").end(html));
  for (const [javaScriptEnabled, attributes] of [
    [true, { source: "google", campaign: '"><b>' }],
    [false, {}],
  ]) {
    const page = await (await browser.newContext({ javaScriptEnabled })).newPage();
    await page.goto(`http://localhost:${site.port}/?utm_source=google&utm_campaign=%22%3E%3Cb%3E&email=other@example.com`);
    await page.getByLabel("Email").fill(`${javaScriptEnabled}@example.com`);
    await page.getByLabel("Message").fill(`Script ${javaScriptEnabled}`);
    await page.getByLabel("Email").press("Enter");
    const leads = async () => (await callApi(node, "GET", "/conversations?inbox=web-form")).items;
    await eventually(async () => (await leads()).find(({ summary }) => summary === `Script ${javaScriptEnabled}`)?.attributes, attributes);
  }
});

test("the connector test shows which answer became which detail, and a setting corrects it", async () => {
  const page = await openPage(browser, `${node.url}/#/connections/in/web-form`);
  const readRegion = async () => {
    await page.getByRole("button", { name: "Test connector" }).click();
    return (await page.locator(".trial dl > div", { hasText: "Region" }).locator("dd").textContent()).replace(/\p{Cf}/gu, "");
  };
  await page.getByLabel("Sample submission").fill("email=uma@example.com&Pays=FR");
  await eventually(readRegion, "Not found");
  await page.getByText("Contact details", { exact: true }).click();
  await page.getByLabel("Region", { exact: true }).fill("Pays");
  await page.getByRole("button", { name: /^Save/ }).click();
  await eventually(readRegion, "FRfrom “Pays”");
  assert.deepEqual(page.pageErrors, []);
});

test("one click lets an inbox take over from its rule, and its lead is handled like a conversation", async () => {
  const api = (...request) => callApi(node, ...request);
  await createDesk(node, "Emea", ["Dan"]);
  await api("PUT", "/inboxes/site", { name: "Site", channel: { kind: "form" }, assignment: { team: "emea", forms: "rules" } });
  const steps = [{ assign: { team: "sales", keep_open: true } }];
  await api("PUT", "/rules/site-forms", { name: "Forms in site", on: { on: "form_submitted", inbox: "site" }, steps });
  await api("POST", "/rules/site-forms/publish");
  const page = await openPage(browser, `${node.url}/#/inboxes`);
  await page.getByRole("link", { name: "Does not apply to forms" }).click();
  await page.getByRole("link", { name: "Forms in site" }).waitFor();
  await page.getByRole("button", { name: "Use inbox settings for forms" }).click();
  await page.getByText("Only rules assign").waitFor({ state: "hidden" });

  const message = "<b>Call</b> +49 (0)30 1234567 or o'neil@example.com by 2027-01-15 or 15.01.2027. Order #12345678, budget 1.000.000.";
  const fields = { phone: "(415) 555-0188", size: "1000-5000", message };
  const { lead } = await api("POST", "/inboxes/site/forms", { form: "quote", from: { address: "pia@example.com" }, fields });
  await page.goto(`${node.url}/#/conversations/${lead}`);
  await page.locator(".submission").getByText(message).waitFor();
  const links = await page.locator(".submission a").evaluateAll((all) => all.map((link) => link.href));
  assert.deepEqual(links, ["tel:4155550188", "tel:+49301234567", "mailto:o'neil@example.com"]);

  const state = async () => {
    const { assignee, status, first_reply_at } = await api("GET", `/conversations/${lead}`);
    return [assignee, status, Boolean(first_reply_at)];
  };
  await page.getByRole("button", { name: "Mark as replied" }).click();
  await eventually(state, ["dan", "open", true]);
  await page
    .locator(".conversation-actions")
    .getByRole("button", { name: /Snooze/ })
    .waitFor();
  await page
    .locator(".conversation-actions")
    .getByRole("button", { name: /^Close/ })
    .click();
  await eventually(state, ["dan", "closed", true]);
  await page.getByRole("button", { name: /^Undo/ }).last().click();
  await eventually(state, ["dan", "open", true]);
  assert.deepEqual(page.pageErrors, []);
});

test("a lead that nothing routed is reopened, and qualifying hands it to the closers", async () => {
  const api = (...request) => callApi(node, ...request);
  await createDesk(node, "Qualifiers", ["Quinn"], { inbox: { assignment: { team: "qualifiers", forms: "rules" } } });
  await createDesk(node, "Closers", ["Cleo"]);
  await api("PUT", "/rules/qualified", { name: "Qualified", on: { on: "contact_qualified" }, steps: [{ assign: { team: "closers" } }] });
  await api("POST", "/rules/qualified/publish");
  const { lead } = await api("POST", "/inboxes/qualifiers/forms", { form: "demo", from: { address: "rob@example.com" } });
  const readAssignee = async () => (await api("GET", `/conversations/${lead}`)).assignee;
  const page = await openPage(browser, `${node.url}/#/conversations/${lead}`);
  await page.getByRole("button", { name: /^Reopen/ }).click();
  await eventually(readAssignee, "quinn");
  await page.getByRole("button", { name: "Qualify" }).click();
  await page.getByRole("button", { name: "Mark as qualified" }).click();
  await eventually(readAssignee, "cleo");
  await page.locator(".conversation-actions .tag", { hasText: "Qualified" }).waitFor();
});
