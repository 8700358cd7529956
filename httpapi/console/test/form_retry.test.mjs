// The printed form and the retry page, while requests fail.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { callApi, eventually, openPage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
await createDesk(node, "Sales", ["Ana"]);

let html = "";
const site = createServer((request, response) => {
  const policy = new URL(request.url, "http://localhost").searchParams.get("policy");
  if (policy) response.setHeader("Content-Security-Policy", policy);
  response.setHeader("Content-Type", "text/html").end(request.url === "/thanks" ? "<h1>Thanks</h1>" : html);
}).listen(0, "127.0.0.1");
await once(site, "listening");
after(() => site.close().closeAllConnections());
const siteUrl = `http://localhost:${site.address().port}`;

const putInbox = (id) =>
  callApi(node, "PUT", `/inboxes/${id}`, {
    name: id,
    channel: { kind: "form" },
    assignment: { mode: "rotation", team: "sales", forms: "assign" },
  });
const putConnector = (inbox, settings = {}) => callApi(node, "PUT", "/connectors/web", { name: "Web", kind: "form", inbox, settings });
await putInbox("web");
await putConnector("web");
const wizard = await openPage(browser, `${node.url}/#/connect/form/web`);
html = await wizard.locator(".copy-text pre", { hasText: "<form" }).textContent();
await wizard.close();

const message = 'Two\nlines, "><b>bold</b>';
const deliveries = "**/deliveries";
const thanks = (page) => page.getByText("Thank you. Your form has been sent.");

/** Opens the form and fills it in. */
async function fillIn(name, { policy = "", ...settings } = {}) {
  const page = await (await browser.newContext(settings)).newPage();
  await page.goto(`${siteUrl}/?policy=${policy}`);
  await page.getByLabel("Email").fill(`${name}@example.com`);
  await page.getByLabel("Message").fill(message);
  return page;
}

const send = (page) => page.getByRole("button", { name: /^Send/ }).press("Enter");

/** Expects one submission from a visitor. */
async function assertStoredOnce(name) {
  const { items } = await callApi(node, "GET", "/conversations");
  const leads = await Promise.all(items.map(({ id }) => callApi(node, "GET", `/conversations/${id}`)));
  const answers = leads.flatMap(({ submissions }) => submissions.map(({ answers }) => answers));
  assert.deepEqual(
    answers.filter(({ email }) => email === `${name}@example.com`).map((answer) => answer.message),
    [message],
  );
}

/** Makes the node reject forms with 503, and returns the function that repairs it. */
async function breakConnector(inbox) {
  await putInbox(inbox);
  await putConnector(inbox);
  await fetch(`${node.url}/v1/inboxes/${inbox}`, { method: "DELETE" });
  return (settings) => putConnector("web", settings);
}

test("the form is retried after no response, a lost response and a stranger's 200, and is stored once", async () => {
  const page = await fillIn("kim");
  const headers = { "Access-Control-Allow-Origin": "*" };
  const faults = [
    (route) => route.abort(),
    (route) => route.fulfill({ headers, json: { message: "Welcome to the guest network" } }),
    (route) => route.fetch().then(() => route.abort()),
  ];
  await page.route(deliveries, (route) => (faults.length > 0 ? faults.shift()(route) : route.continue()));
  await send(page);
  await thanks(page).waitFor();
  assert.equal(faults.length, 0);
  await assertStoredOnce("kim");
});

test("retries stop after five minutes by the clock, and the button sends no second lead", async () => {
  const page = await fillIn("lou");
  let attempts = 0;
  await page.route(deliveries, async (route) => {
    await route.fetch();
    await page.clock.setSystemTime(Date.now() + ++attempts * 160_000); // as if the laptop had slept
    await route.abort();
  });
  await send(page);
  await page.getByText("Your form could not be sent.").waitFor();
  assert.equal(attempts, 2);
  assert.equal(await page.getByLabel("Message").inputValue(), message);
  await page.unroute(deliveries);
  const bodies = [];
  await page.route(deliveries, (route) => (bodies.push(route.request().postData()) === 1 ? route.abort() : route.continue()));
  await send(page); // the server is still down
  await thanks(page).waitFor();
  assert.ok(page.url().startsWith(siteUrl));
  assert.ok(new URLSearchParams(bodies[1]).get("_retry") >= 320);
  await assertStoredOnce("lou");
});

for (const target of ["form", "body", "window"]) {
  test(`the site's submit handlers on the ${target} run first`, async () => {
    const handlers = {
      validates: `if (!window.isValid) event.preventDefault();`,
      fills: `form.message.value = ${JSON.stringify(message)}; event.stopPropagation();`,
      submits: `event.preventDefault(); form.submit();`,
      posts: `event.preventDefault();
        fetch(form.action, { method: "POST", body: new URLSearchParams(new FormData(form)) })
          .then((response) => response.ok && form.after("Thank you. Your form has been sent."));`,
    };
    for (const [kind, code] of Object.entries(handlers)) {
      const name = `${kind}-${target}`;
      const page = await fillIn(name);
      await page.addScriptTag({
        content: `const form = document.forms[0], body = document.body; ${target}.addEventListener("submit", (event) => { ${code} });`,
      });
      if (kind === "fills" || kind === "validates") await page.getByLabel("Message").fill("wrong");
      if (kind === "validates") {
        await send(page);
        assert.equal(await page.getByRole("status").textContent(), "");
        await page.getByLabel("Message").fill(message);
        await page.evaluate("window.isValid = true");
      }
      await send(page);
      await thanks(page).waitFor();
      assert.equal(page.url().startsWith(siteUrl), kind !== "submits");
      await assertStoredOnce(name);
      await page.close();
    }
  });
}

test("a mistyped connector id fails at once", async () => {
  const page = await fillIn("typo");
  await page.locator("form").evaluate((form) => form.setAttribute("action", form.action.replace("/web/", "/wbe/")));
  await send(page);
  await page.getByText("because its address is wrong").waitFor();
});

test("a strict content security policy leads to an ordinary submission", async () => {
  for (const [name, policy] of Object.entries({ max: "script-src 'self'", ned: "connect-src 'self'" })) {
    const page = await fillIn(name, { policy });
    await send(page);
    await page.waitForURL(deliveries);
    await thanks(page).waitFor();
    await assertStoredOnce(name);
  }
});

test("a rejected form keeps its answers, and is not retried", async () => {
  const page = await fillIn("big");
  await page.getByLabel("Company").fill("x".repeat(300_000));
  await send(page);
  await page.getByText("because it is too large. Please remove").waitFor();
  assert.ok(await page.getByLabel("Company").isEditable());
});

test("a failed navigation shows the answers as text, retries, and follows the redirect", async () => {
  const repair = await breakConnector("first");
  const page = await fillIn("pia", { policy: "script-src 'self'" });
  await send(page);
  await page.getByText("Sending your form.").waitFor();
  assert.equal(await page.locator("dd").last().textContent(), message);
  assert.ok(await page.getByRole("button").isHidden());
  await repair({ redirect: `${siteUrl}/thanks` });
  await page.getByRole("heading", { name: "Thanks" }).waitFor();
  await assertStoredOnce("pia");
});

test("the retry page shows its button after five minutes, and at once without JavaScript", async () => {
  for (const javaScriptEnabled of [true, false]) {
    const name = `script-${javaScriptEnabled}`;
    const repair = await breakConnector(name);
    const page = await fillIn(name, { policy: "script-src 'self'", javaScriptEnabled });
    await send(page);
    await page.getByText("Your form has not arrived yet").waitFor();
    if (javaScriptEnabled) await page.clock.setSystemTime(Date.now() + 300_000);
    await eventually(() => page.getByRole("button", { name: "Send again" }).isVisible(), true);
    await repair();
    await send(page);
    await thanks(page).waitFor();
    await assertStoredOnce(name);
  }
});
