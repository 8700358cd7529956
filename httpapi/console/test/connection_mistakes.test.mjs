// What the console says when a CAPTCHA, a ticket system's backlog, an address or a token needs attention.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { after, test } from "node:test";
import { allowHost, callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const node = cluster.leader;
const inbox = await createDesk(node, "Sales", ["Ana"]);

/** Starts a JSON server that the node may call, and returns its URL. */
async function startMock(answerTo) {
  const server = createServer(async (request, response) => response.end(JSON.stringify(await answerTo(request))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  const host = `127.0.0.1:${server.address().port}`;
  await allowHost(cluster, host);
  return `http://${host}`;
}

test("a CAPTCHA is unproven until a token passes, and a rejected form becomes a lead", async () => {
  const captcha = await startMock(async (request) => ({ success: (await text(request)).includes("response=solved") }));
  const secrets = { captcha_secret: "hush" };
  await callApi(node, "PUT", "/connectors/site", { name: "Site", kind: "form", inbox, settings: { captcha }, secrets });
  const submit = (answers) =>
    fetch(new URL("/v1/connectors/site/deliveries", node.url), { method: "POST", body: new URLSearchParams(answers) });
  const page = await openPage(browser, `${node.url}/#/connections/in/site`);
  await page.getByText("The CAPTCHA is unproven").waitFor();

  await submit({ email: "kim@example.com", "g-recaptcha-response": "solved" });
  assert.equal((await submit({ email: "lou@example.com", message: "Forty seats" })).status, 400);
  await page.reload();
  await page.getByRole("button", { name: "Create lead" }).click();
  await page.getByText("The form is now a lead.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a connector counts the older issues that it leaves alone", async () => {
  const at = "2020-01-01T00:00:00Z";
  const issue = { number: 1, title: "Old", state: "open", user: { id: 5, login: "kim" }, created_at: at, updated_at: at };
  const site = await startMock(({ url }) => {
    if (url.endsWith("/assignees")) return [{ login: "ana", email: "ana@example.com" }];
    return url.includes("page=") ? (url.endsWith("page=1") ? [issue] : []) : issue;
  });
  const settings = { provider: "gitea", site, project: "acme/support" };
  await callApi(node, "PUT", "/connectors/git", { name: "Git", kind: "ticket_system", inbox, settings, secrets: { api_token: "opens" } });
  const page = await openPage(browser, `${node.url}/#/connections/in/git`);
  await page.getByText("which Rondo leaves alone: 1.").waitFor({ timeout: 60_000 });
  assert.deepEqual(page.pageErrors, []);
});

test("an address must be one, and a taken one names its contact", async () => {
  await callApi(node, "PUT", "/contacts/max", { name: "Max Roth", addresses: ["max@example.com"] });
  await callApi(node, "PUT", "/contacts/eva", { name: "Eva Lang" });
  const page = await openPage(browser, `${node.url}/#/contacts/eva`);
  for (const [address, message] of [
    ["not an address", "Enter an email address"],
    ["max@example.com", "The contact Max Roth already has this address."],
    ["+49 30 1234567", "+49 30 1234567"],
  ]) {
    await page.getByLabel("Add address").fill(address);
    await page.keyboard.press("Enter");
    await page.getByText(message).first().waitFor();
  }
  assert.deepEqual(page.pageErrors, []);
});
