import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer, request } from "node:http";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { callApi, openPage, rondoBinary, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";

const cluster = await startNode("--access");
const [node] = cluster.nodes;
const browser = await startBrowser();
const token = /^ +admin .*(rondo_\w+)/m.exec(cluster.out)[1];
const admin = { Authorization: `Bearer ${token}` };

/** Starts a reverse proxy that strips /tools/rondo, and lists in `missed` the requests outside that prefix. */
async function startProxy(headers) {
  const missed = [];
  const proxy = createServer((from, to) => {
    const [, path] = /^\/tools\/rondo(\/.*|)$/.exec(from.url) ?? [];
    if (path === undefined) {
      if (from.url !== "/favicon.ico") missed.push(from.url);
      return to.writeHead(404).end();
    }
    const onward = request(node.url + path, { method: from.method, headers: { ...from.headers, ...headers } }, (response) => {
      to.writeHead(response.statusCode, response.headers).flushHeaders();
      response.pipe(to);
    });
    to.on("close", () => onward.destroy());
    from.pipe(onward.on("error", () => to.destroy()));
  }).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  after(() => proxy.close().closeAllConnections());
  return { site: `http://127.0.0.1:${proxy.address().port}/tools/rondo`, missed };
}

for (const [name, headers, start, cookiePath] of [
  ["sends X-Forwarded-Prefix", { "x-forwarded-prefix": "/tools/rondo" }, "", "/tools/rondo/"],
  ["sends no header", {}, "/", "/"],
]) {
  test(`the console and the CLI work under the path prefix of a proxy that ${name}`, async () => {
    const { site, missed } = await startProxy(headers);
    const env = { ...process.env, RONDO_TOKEN: token };
    const { stdout: invitation } = await promisify(execFile)(rondoBinary, ["agent", "invite", "mallory", "--server", site], { env });
    assert.ok(invitation.startsWith(`${site}/set-password#`), invitation);
    const password = "correct horse battery";
    await callApi(node, "POST", "/password", { secret: invitation.trim().split("#")[1], password });

    const page = await openPage(browser, site + start);
    await page.waitForURL(`${site}/sign-in`);
    await page.locator("[name=name]").fill("mallory");
    await page.locator("[name=password]").fill(password);
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: "Overview" }).click();
    const [cookie] = await page.context().cookies();
    assert.equal(cookie.path, cookiePath);

    const customer = `Customer ${cookiePath.length}`;
    await sendCustomerMessage(node, customer, "sms", admin);
    await page.getByRole("link", { name: customer }).first().click();
    await page.locator("h1", { hasText: customer }).waitFor();

    await page.getByRole("button", { name: "Mallory Quinn" }).first().click();
    await page.getByRole("button", { name: "Change password" }).click();
    await page.waitForURL(`${site}/change-password`);
    await page.getByRole("link", { name: "Back to the console" }).click();
    await page.getByRole("button", { name: "Mallory Quinn" }).first().click();
    // Signing out ends the event stream, which then tries the node's own address. Let that happen before the response arrives.
    await page.route(`${node.url}/v1/**`, () => {});
    await page.route("**/v1/sign-out", async (route) => {
      const [response] = await Promise.all([route.fetch(), page.waitForRequest("**/v1/events*")]);
      await route.fulfill({ response });
    });
    await page.getByRole("button", { name: "Sign out" }).click();
    await page.getByLabel("Set my status to Unavailable").uncheck();
    await page.getByRole("button", { name: "Sign out" }).click();
    // The event stream also notices the end of the session, and its reload can replace the first navigation.
    await page.locator("[name=password]").waitFor();
    assert.equal(page.url(), `${site}/sign-in`);
    assert.deepEqual([await page.context().cookies(), missed, page.pageErrors], [[], [], []]);
  });
}

test("every screen and tab stays under the path prefix, in its requests and its links", async () => {
  const { site, missed } = await startProxy({ "x-forwarded-prefix": "/tools/rondo" });
  await callApi(node, "PUT", "/agents/root", { name: "Root", role: "admin" }, admin);
  const { path } = await callApi(node, "POST", "/agents/root/invite", {}, admin);
  const password = "correct horse battery";
  await callApi(node, "POST", "/password", { secret: path.split("#")[1], password });
  const page = await openPage(browser, `${site}/sign-in`);
  await page.locator("[name=name]").fill("root");
  await page.locator("[name=password]").fill(password);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Overview" }).waitFor();

  const links = (selector) => page.locator(selector).evaluateAll((all) => all.map((link) => link.href));
  const entries = 'nav a[href]:not([href="#/"])'; // without the logo
  const screens = new Set(await links(entries));
  const outside = [];
  for (const screen of screens) {
    await page.goto(screen);
    await page
      .locator(`nav a[aria-current][href="${new URL(screen).hash}"]`)
      .first()
      .waitFor();
    await page.locator("h1").first().waitFor();
    for (const tab of await links(entries)) screens.add(tab);
    outside.push(...(await links("a[href]")).filter((link) => link.startsWith(new URL(site).origin) && !link.startsWith(`${site}/`)));
  }
  assert.ok(screens.size > 12, [...screens].join("\n"));
  assert.deepEqual([outside, missed, page.pageErrors], [[], [], []]);
});

test("the manual stays under the path prefix of a proxy that sends no header", async () => {
  const { site, missed } = await startProxy({});
  const page = await openPage(browser, `${site}/manual`);
  await page.getByRole("searchbox").fill("runbook.md");
  await page.keyboard.press("Enter");
  await page.waitForURL(`${site}/manual/runbook`);
  assert.deepEqual([missed, page.pageErrors], [[], []]);
});
