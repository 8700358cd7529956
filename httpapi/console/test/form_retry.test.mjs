// The printed form and the retry page, while requests fail.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request as forward } from "node:http";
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

/** Intercepts the submissions, but not the GET with which the script checks for CORS headers. */
const routePosts = (page, handle) =>
  page.route(deliveries, (route) => (route.request().method() === "POST" ? handle(route) : route.continue()));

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

/** Makes the node reject forms with 503, by lowering its limit of idempotency keys. Returns the function that repairs it. */
async function exhaustKeys() {
  const limit = 1000; // the lowest
  const useKey = (n) => callApi(node, "PUT", "/groups/keys", { name: "Keys" }, { "Idempotency-Key": `key-${n}` });
  for (let first = 0; first < limit; first += 50) await Promise.all(Array.from({ length: 50 }, (_, n) => useKey(first + n)));
  await callApi(node, "PUT", "/cluster/limits", { idempotency_keys: limit });
  return async (settings) => {
    await putConnector("web", settings);
    await callApi(node, "PUT", "/cluster/limits", { idempotency_keys: 100 * limit });
  };
}

test("the form is retried after no response, a lost response and a stranger's 200, and is stored once", async () => {
  const page = await fillIn("kim");
  const headers = { "Access-Control-Allow-Origin": "*" };
  const faults = [
    (route) => route.abort(),
    (route) => route.fulfill({ headers, json: { message: "Welcome to the guest network" } }),
    (route) => route.fetch().then(() => route.abort()),
  ];
  await routePosts(page, (route) => (faults.length > 0 ? faults.shift()(route) : route.continue()));
  await send(page);
  await thanks(page).waitFor();
  assert.equal(faults.length, 0);
  await assertStoredOnce("kim");
});

test("retries stop after five minutes by the clock, and the button sends no second lead", async () => {
  const page = await fillIn("lou");
  let attempts = 0;
  await routePosts(page, async (route) => {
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
  await routePosts(page, (route) => (bodies.push(route.request().postData()) === 1 ? route.abort() : route.continue()));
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

/** Starts a proxy on another origin, and points the form at it. */
async function sendThrough(page, respond) {
  const proxy = createServer(respond).listen(0, "127.0.0.1");
  await once(proxy, "listening");
  after(() => proxy.close().closeAllConnections());
  const action = `http://127.0.0.1:${proxy.address().port}/v1/connectors/web/deliveries`;
  await page.locator("form").evaluate((form, action) => form.setAttribute("action", action), action);
  await send(page);
}

const redirectToNode = (request, response) => response.writeHead(308, { Location: node.url + request.url }).end();

function forwardWithoutCors(request, response) {
  const options = { method: request.method, headers: { ...request.headers, host: new URL(node.url).host } };
  const relay = (reply) => {
    const { "access-control-allow-origin": _, ...headers } = reply.headers;
    reply.pipe(response.writeHead(reply.statusCode, headers));
  };
  request.pipe(forward(node.url + request.url, options, relay));
}

test("a redirect or a proxy without CORS headers leads to an ordinary submission, which is stored once", async () => {
  for (const [name, proxy, policy] of [
    ["redirected", redirectToNode, ""],
    ["stripped", forwardWithoutCors, ""],
    ["imageless", redirectToNode, "img-src 'none'"],
  ]) {
    const page = await fillIn(name, { policy });
    await sendThrough(page, proxy);
    await thanks(page).waitFor();
    await assertStoredOnce(name);
  }
});

test("a proxy's error page without CORS headers is retried, and never shown", async () => {
  const page = await fillIn("gateway");
  let failures = 0;
  await sendThrough(page, (request, response) => {
    if (failures === 3) return redirectToNode(request, response.setHeader("Access-Control-Allow-Origin", "*"));
    if (request.method === "POST") failures++;
    response.writeHead(502).end("Bad gateway");
  });
  await thanks(page).waitFor();
  assert.ok(page.url().startsWith(siteUrl));
  await assertStoredOnce("gateway");
});

test("the browser keeps a submission for another URL, method or window", async () => {
  const page = await fillIn("kept");
  const original = html;
  await page.route(deliveries, (route) => route.abort());
  for (const [from, to, isTakenOver] of [
    ["<button>", '<button formaction="/draft">', false],
    ["<button>", '<button formmethod="get">', false],
    ["<button>", '<button formtarget="_blank">', false],
    ["<form", '<form target="_top"', false],
    ["<form", '<base target="_parent"><form', false],
    ["<form", '<base target="_top"><form target="_self"', true],
    ["<button>", '<button formenctype="multipart/form-data">', true],
    [/action="([^"]*)"(.*?)<button>/s, 'action="/draft"$2<button formaction="$1">', true],
    [/action="[^"]*"/, 'action="/draft"', false],
  ]) {
    html = original.replace(from, to);
    await page.goto(`${siteUrl}/thanks`);
    await page.setContent(`<iframe src="${siteUrl}/" height="600"></iframe>`).finally(() => (html = original));
    const frame = page.frames()[1];
    await frame.getByLabel("Email").fill("kept@example.com");
    await frame.evaluate(() => {
      const record = (event) => {
        window.wasTakenOver = event.defaultPrevented;
        event.preventDefault();
      };
      document.addEventListener("submit", () => addEventListener("submit", record)); // behind the script's handler
    });
    await send(frame);
    assert.equal(await frame.evaluate("window.wasTakenOver"), isTakenOver, to);
  }
});

test("the site's confirmation is on the screen of a phone, and the site learns of the result", async () => {
  const original = html;
  html = `${original.replace(/data-sent="[^"]*"/, 'data-sent="Merci"').replace('rows="5"', 'rows="90"')}<p style="height: 4000px">More</p>`;
  const page = await fillIn("phone", { viewport: { width: 390, height: 600 } }).finally(() => (html = original));
  await page.evaluate(() => addEventListener("rondo:result", (event) => Object.assign(window, { result: event.detail })));
  await send(page);
  await page.getByText("Merci", { exact: true }).waitFor();
  const { y } = await page.getByRole("status").boundingBox();
  assert.ok(y >= 0 && y < 600, `the confirmation is at ${y}`);
  assert.deepEqual(await page.evaluate("window.result"), { ok: true });
});

test("after 15 seconds the button submits in the ordinary way, without a second lead", async () => {
  const page = await fillIn("slow");
  const loseResponse = (route) => route.fetch().then(() => route.abort());
  await page.route("**/deliveries*", (route) => {
    if (route.request().isNavigationRequest()) return route.continue();
    return route.request().method() === "POST" ? loseResponse(route) : route.abort();
  });
  await send(page);
  assert.ok(await page.getByRole("button").isDisabled());
  await page.getByText("This is taking longer than usual.").waitFor();
  await send(page);
  await page.waitForURL(deliveries);
  await thanks(page).waitFor();
  await assertStoredOnce("slow");
});

test("a confirmation that the site has not worded is in the visitor's language", async () => {
  const page = await fillIn("german", { locale: "de-DE" });
  await send(page);
  await page.getByText("Vielen Dank. Ihr Formular wurde gesendet.").waitFor();
});

test("a proxy's errors invite no click, and Back from its error page resumes the retries", async () => {
  const visit = async (name, headers, losesResponse) => {
    const page = await fillIn(name);
    await page.getByLabel("Pricing").check();
    let isDown = true;
    await sendThrough(page, async (request, response) => {
      if (!isDown) return redirectToNode(request, response.setHeader("Access-Control-Allow-Origin", "*"));
      if (losesResponse && request.method === "POST")
        await once(request.pipe(forward(node.url + request.url, { method: "POST", headers: request.headers })), "response");
      response.writeHead(502, { "Content-Type": "text/html", ...headers }).end("<h1>502 Bad Gateway</h1>");
    });
    await page.locator("button:enabled").waitFor();
    assert.match(await page.getByRole("status").textContent(), /^Sending your form/, name);
    await send(page);
    await page.getByText("502 Bad Gateway").waitFor();
    await page.goBack();
    await page.getByText("Sending your form.").waitFor();
    assert.equal(await page.getByLabel("Message").inputValue(), message, name);
    assert.deepEqual([await page.getByLabel("Demo").isChecked(), await page.getByLabel("Pricing").isChecked()], [false, true], name);
    isDown = false;
    await thanks(page).waitFor();
    assert.equal(await page.evaluate("sessionStorage.length"), 0, name);
    await assertStoredOnce(name);
  };
  await Promise.all([
    visit("readable", { "Access-Control-Allow-Origin": "*" }, false),
    visit("opaque", {}, false),
    visit("arrived", {}, true),
  ]);
});

test("a proxy that fails only POSTs is retried, and its error page is never shown", async () => {
  const page = await fillIn("balanced");
  let failures = 0;
  await sendThrough(page, (request, response) => {
    if (request.method === "POST" && ++failures <= 3) return response.writeHead(502).end("Bad gateway");
    redirectToNode(request, response.setHeader("Access-Control-Allow-Origin", "*"));
  });
  await thanks(page).waitFor();
  assert.ok(page.url().startsWith(siteUrl));
  await assertStoredOnce("balanced");
});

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
  const repair = await exhaustKeys();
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
    const repair = await exhaustKeys();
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

test("after a failed CAPTCHA, the answers stay and the widget is reset", async () => {
  const page = await fillIn("robin");
  await page.evaluate(() => {
    const token = Object.assign(document.createElement("input"), { type: "hidden", name: "h-captcha-response", value: "stale" });
    document.querySelector("form").append(token);
    window.turnstile = { reset: () => JSON.parse("a provider without a widget throws") };
    window.hcaptcha = { reset: () => Object.assign(token, { value: "fresh" }) };
  });
  const failure = { status: 400, headers: { "Access-Control-Allow-Origin": "*" }, json: { ok: false, message: "The check failed." } };
  await page.route(deliveries, (route) => (route.request().postData().includes("=fresh") ? route.continue() : route.fulfill(failure)));
  await send(page);
  await page.getByText("The check failed.").waitFor();
  await send(page);
  await thanks(page).waitFor();
  await assertStoredOnce("robin");
});
