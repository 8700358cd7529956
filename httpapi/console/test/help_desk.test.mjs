// A help desk beside this cluster: who is who there, and how far both agree before anything is changed.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { allowHost, callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { saveSecret } from "./desk.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const node = cluster.leader;

/** Chatwoot with three colleagues: one of them has each conversation. */
async function startChatwootMock() {
  const agents = [
    { id: 1, name: "Chris", email: "chris@example.com" },
    { id: 2, name: "Mallory", email: "mallory@example.com" },
    { id: 3, name: "Eve Old", email: "eve@example.com" },
  ];
  const customer = { id: 9, name: "Zoe", email: "zoe@customer.example" };
  const conversation = (id, assignee) => ({
    id,
    inbox_id: 1,
    status: "open",
    created_at: 1_798_000_000,
    meta: { sender: customer, assignee, assignee_type: "User" },
  });
  const changes = [];
  const answerTo = ({ url }) => {
    if (url.endsWith("/agents")) return agents;
    if (url.endsWith("/inboxes")) return { payload: [{ id: 1, name: "Website chat" }] };
    if (url.endsWith("/teams")) return [];
    if (url.includes("status=open") && url.includes("page=1")) return { data: { payload: [conversation(9, agents[1])] } };
    const [, id] = /\/conversations\/(\d+)$/.exec(url) ?? [];
    if (id) return conversation(Number(id), agents[id === "9" ? 1 : 0]);
    return url.includes("/messages") ? { payload: [] } : { data: { payload: [] } };
  };
  const server = createServer((requested, response) => {
    if (requested.method !== "GET") changes.push(requested.url);
    response.writeHead(200, { "Content-Type": "application/json" }).end(JSON.stringify(answerTo(requested)));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => {
    server.closeAllConnections();
    server.close();
  });
  return { host: `127.0.0.1:${server.address().port}`, changes };
}

/** What Chatwoot sends when a customer has written. */
function deliverWebhook(address, conversation, secret) {
  const sender = { id: conversation, name: `Customer ${conversation}`, email: `c${conversation}@customer.example`, type: "contact" };
  const body = JSON.stringify({
    event: "message_created",
    id: conversation,
    message_type: "incoming",
    created_at: new Date().toISOString(),
    account: { id: 3 },
    inbox: { id: 1 },
    sender,
    conversation: { id: conversation, inbox_id: 1, status: "open", meta: { sender } },
  });
  const time = Math.floor(Date.now() / 1000);
  const signature = createHmac("sha256", secret).update(`${time}.${body}`).digest("hex");
  const headers = { "Content-Type": "application/json", "X-Chatwoot-Timestamp": `${time}`, "X-Chatwoot-Signature": `sha256=${signature}` };
  return fetch(address, { method: "POST", headers, body });
}

test("a help desk is compared before anything is changed there", async () => {
  const desk = await startChatwootMock();
  await allowHost(cluster, desk.host);
  for (const id of ["chris", "mallory"]) await callApi(node, "PATCH", `/agents/${id}`, { email: `${id}@example.com` });
  await callApi(node, "PUT", "/connectors/chatwoot", { name: "Chatwoot", kind: "chatwoot", inbox: "sms" });

  const page = await openPage(browser, `${node.url}/#/connections/in/chatwoot`);
  await page.getByLabel("Help desk URL").fill(`http://${desk.host}`);
  await page.getByLabel("Account ID").fill("3");
  await page.getByLabel("Sync mode").selectOption({ label: "Compare only" });
  await page.locator(".save").getByRole("button", { name: "Save" }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
  await saveSecret(page, "Webhook secret", "signs");
  await saveSecret(page, "API token", "opens");
  await page.getByText("2 agents matched.").waitFor();
  await page.getByText("Eve Old, eve@example.com").waitFor();

  await page.getByLabel("Website chat").selectOption("sms");
  await page.locator(".save").getByRole("button", { name: "Save" }).click();
  await page.locator(".save").waitFor({ state: "hidden" });
  assert.equal((await callApi(node, "GET", "/connectors/chatwoot")).settings.only_inboxes, "inbox:1=sms");

  for (const conversation of [1, 2, 3]) {
    const response = await deliverWebhook(`${node.url}/v1/connectors/chatwoot/deliveries`, conversation, "signs");
    assert.equal(response.status, 200, await response.text());
  }
  await page.getByText(/of 3 conversations/).waitFor();
  await page.getByText("conversations differ").click();
  await page.getByText("help desk: chris@example.com").first().waitFor();

  await page.getByRole("button", { name: "Start import" }).click();
  await page.getByText("Import complete: 1 open conversation found. 1 created.").waitFor();
  const { items } = await callApi(node, "GET", "/conversations?assignee=mallory");
  assert.ok(
    items.some((item) => item.attributes.url?.endsWith("/conversations/9")),
    "who has it there has it here",
  );
  assert.deepEqual(desk.changes, [], "nothing was changed there");
  assert.deepEqual(page.pageErrors, []);
});
