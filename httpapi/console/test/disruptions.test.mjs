// Failures of webhooks, connectors and the cluster on the Overview, for each role.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { allowHost, callApi, eventually, openPage, sendCustomerMessage, startBrowser, startCluster, waitUntilSettled } from "./cluster.mjs";

const cluster = await startCluster("--access");
const node = cluster.leader;
const browser = await startBrowser();
const admin = { Authorization: `Bearer ${/^ +admin .*(rondo_\w+)/m.exec(cluster.out)[1]}` };
const listKinds = async (headers) => (await callApi(node, "GET", "/disruptions", undefined, headers)).items.map(({ kind }) => kind);

async function createToken(id, body) {
  const { secret } = await callApi(node, "PUT", `/tokens/${id}`, { name: id, ...body }, admin);
  return { Authorization: `Bearer ${secret}` };
}

const supervisor = await createToken("lead", { role: "supervisor" });
const receiver = createServer((_, response) => response.writeHead(500).end()).listen(0, "127.0.0.1");
await once(receiver, "listening");
after(() => receiver.close().closeAllConnections());

test("a failing webhook is on the Overview, and its deliveries name their customer", async () => {
  const host = `127.0.0.1:${receiver.address().port}`;
  await allowHost(cluster, host);
  await callApi(node, "PUT", "/webhooks/crm", { name: "CRM", url: `http://${host}/` }, admin);
  await sendCustomerMessage(node, "Ann Lee", "sms", admin);
  await eventually(() => listKinds(supervisor), ["webhook_failing"]);
  assert.deepEqual(await listKinds(await createToken("scoped", { role: "supervisor", inboxes: ["chat"] })), []);

  const problem = (page) => page.locator(".problems li", { hasText: "Deliveries to the webhook CRM are failing" });
  await problem(await openPage(browser, `${node.url}/#/now`, { extraHTTPHeaders: supervisor }))
    .getByText("Ask an admin")
    .waitFor();
  const page = await openPage(browser, `${node.url}/#/now`, { extraHTTPHeaders: admin });
  await problem(page).getByRole("link", { name: "Check webhook" }).click();
  await page.locator(".connections").getByRole("link", { name: "Ann Lee" }).first().click();
  await page.getByRole("heading", { name: "Ann Lee" }).waitFor();
  await callApi(node, "PATCH", "/webhooks/crm", { off: true }, admin);
  assert.deepEqual(await listKinds(supervisor), []);
});

test("a connector that rejects deliveries leads to its page under Channels", async () => {
  await callApi(node, "PUT", "/connectors/meta", { name: "Meta", kind: "whatsapp", inbox: "sms" }, admin);
  await assert.rejects(callApi(node, "POST", "/connectors/meta/deliveries", {}));
  const page = await openPage(browser, `${node.url}/#/now`, { extraHTTPHeaders: supervisor });
  await page.getByRole("link", { name: "Check connection" }).click();
  await page.locator(".to[aria-current]", { hasText: "Channels" }).click();
  await page.locator(".channels").getByText("1 delivery was rejected").waitFor();
});

test("an agent who supervises a team is offered no report, and a shared link says why it does not open", async () => {
  await callApi(node, "PUT", "/agents/tess", { name: "Tess" }, admin);
  await callApi(node, "PUT", "/teams/led", { name: "Led", members: [{ agent: "tess" }], supervisors: [{ agent: "tess" }] }, admin);
  const extraHTTPHeaders = await createToken("tess", { agent: "tess" });
  const page = await openPage(browser, `${node.url}/#/reports/fairness`, { extraHTTPHeaders, countsRequests: true });
  await page.getByRole("heading", { name: "You do not have permission to view this page" }).waitFor();
  for (const screen of ["now/led", "teams/led", "turns"]) {
    await page.goto(`${node.url}/#/${screen}`);
    await waitUntilSettled(page);
    assert.equal(await page.locator("a[href*='#/reports']").count(), 0, screen);
  }
});

test("a lost node is reported to admins, and not to supervisors while work goes on", async () => {
  process.kill(cluster.others[0].pid, "SIGKILL");
  await eventually(() => listKinds(admin), ["cluster_unhealthy", "connector_rejecting"]);
  assert.deepEqual(await listKinds(supervisor), ["connector_rejecting"]);
});
