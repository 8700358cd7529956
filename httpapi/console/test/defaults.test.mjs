// What the console creates has the server's defaults. cmd/rondo/e2e/defaults_test.go compares the other ways.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { allowHost, callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createByName, createDesk } from "./desk.mjs";

const cluster = await startNodes("--nodes", "1");
const [node] = cluster.nodes;
const browser = await startBrowser();
await createDesk(node, "Sales", ["Ana", "Ben"]);

async function readSettings(path) {
  const { id, name, revision, place, secrets, deliveries, warnings, ...settings } = await callApi(node, "GET", path);
  return settings;
}

for (const [screen, button, plural, body] of [
  ["inboxes", "Create inbox", "inboxes", { channel: { kind: "sms" }, assignment: { team: "sales" } }],
  ["teams", "Create team", "teams", {}],
]) {
  test(`${button} applies the defaults of the API`, async () => {
    const page = await openPage(browser, `${node.url}/#/${screen}`);
    await createByName(page, button, "Clicked");
    await page.waitForURL(/clicked/);
    await callApi(node, "PUT", `/${plural}/sent`, { name: "Sent", ...body });
    assert.deepEqual(await readSettings(`/${plural}/clicked`), await readSettings(`/${plural}/sent`));
    await page.close();
  });
}

test("Create webhook applies the defaults of the API", async () => {
  const receiver = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  after(() => receiver.close());
  await once(receiver, "listening");
  const host = `127.0.0.1:${receiver.address().port}`;
  const url = `http://${host}/rondo`;
  await allowHost(cluster, host);
  const page = await openPage(browser, `${node.url}/#/connections`);
  await page.getByRole("button", { name: "Create webhook" }).click();
  await page.getByRole("dialog").getByLabel("Name").fill("Clicked");
  await page.getByRole("dialog").getByLabel("Endpoint URL").fill(url);
  await page.getByRole("button", { name: "Create", exact: true }).click();
  await page.waitForURL(/clicked/);
  await callApi(node, "PUT", "/webhooks/sent", { name: "Sent", url });
  assert.deepEqual(await readSettings("/webhooks/clicked"), await readSettings("/webhooks/sent"));
  await page.close();
});

test("one click fixes or dismisses the problem of leads that closed unassigned", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  for (const [id, button, setting, value] of [
    ["quotes", "Assign new leads", "forms", "assign"],
    ["news", "This is intended", "allow_unassigned_forms", true],
  ]) {
    await callApi(node, "PUT", `/inboxes/${id}`, { name: id, assignment: { team: "sales", forms: "rules" } });
    await callApi(node, "POST", `/inboxes/${id}/forms`, { form: id, from: { address: `${id}@example.com` } });
    const problem = page.getByRole("listitem").filter({ hasText: `Leads from the forms of ${id} were closed unassigned` });
    await problem.getByRole("button", { name: button }).click();
    await eventually(async () => (await callApi(node, "GET", `/inboxes/${id}`)).assignment[setting], value);
    await problem.waitFor({ state: "detached" });
  }
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});
