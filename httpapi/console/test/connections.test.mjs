// Connections, from nothing until something arrives: a message that comes in, and an event that goes out.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import { allowHost, callApi, openPage, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";
import { saveChanges, saveSecret } from "./desk.mjs";

const cluster = await startCluster();
const browser = await startBrowser();
const node = cluster.leader;
const permissions = ["clipboard-read", "clipboard-write"];

/** Copies by a button, and returns what a person would paste. */
async function copyWithButton(page, name) {
  const button = page.locator(".copy-text", { has: page.getByRole("button", { name }) });
  await button.getByRole("button").click();
  await button.getByText("Copied").waitFor();
  return page.evaluate(() => navigator.clipboard.readText());
}

/** What Meta sends when somebody has written. */
const metaMessagePayload = (id, from, name) => {
  const value = {
    messaging_product: "whatsapp",
    metadata: { display_phone_number: "15550100", phone_number_id: "1055" },
    contacts: [{ profile: { name }, wa_id: from }],
    messages: [{ id, from, timestamp: String(Math.floor(Date.now() / 1000)), type: "text", text: { body: "Hello" } }],
  };
  return JSON.stringify({ object: "whatsapp_business_account", entry: [{ id: "1", changes: [{ field: "messages", value }] }] });
};

const deliverWebhook = (address, body, secret) =>
  fetch(address, {
    method: "POST",
    headers: {
      "Content-Type": "application/json",
      "X-Hub-Signature-256": `sha256=${createHmac("sha256", secret).update(body).digest("hex")}`,
    },
    body,
  });

test("WhatsApp is connected, and the first message finds somebody", async () => {
  const page = await openPage(browser, `${node.url}/#/connections`, { permissions });
  await page.getByRole("heading", { name: "Integrations" }).waitFor();
  await callApi(node, "PUT", "/connectors/whatsapp", { name: "WhatsApp", kind: "whatsapp", inbox: "sms" });
  await page.goto(`${node.url}/#/connections/in/whatsapp`);
  await page.getByRole("button", { name: "Generate token" }).click();

  await page.getByText("No deliveries received yet.").waitFor();
  const enter = (secret) => saveSecret(page, "App Secret", secret);
  const ask = () => page.getByRole("button", { name: "Test connector" }).click();
  await ask();
  await page.getByText("App Secret: enter it below.").waitFor();
  await enter("a-secret-of-meta");
  await ask();
  await page.getByText("App Secret: enter it below.").waitFor({ state: "hidden" });
  const promised = await page.locator(".trial .big").textContent();
  const address = await copyWithButton(page, "Copy callback URL");
  const value = await copyWithButton(page, "Copy verify token");

  const greeting = await fetch(`${address}?hub.mode=subscribe&hub.challenge=1158201444&hub.verify_token=${value}`);
  assert.equal(await greeting.text(), "1158201444");
  const body = metaMessagePayload("wamid.1", "4915550001", "Ann Lee");
  const elsewhere = address.replace(node.url, cluster.others[0].url); // each node tells the first thing that it sees at once
  assert.equal((await deliverWebhook(elsewhere, body, "wrong")).status, 401);
  assert.equal((await deliverWebhook(address, body, "a-secret-of-meta")).status, 200);
  const { items } = await callApi(node, "GET", "/conversations?inbox=sms");
  assert.equal(items.length, 1);
  assert.equal((await callApi(node, "GET", `/agents/${items[0].assignee}`)).name, promised, "who was to get it has it");

  await page.getByLabel("Public URL").fill("ftp://rondo.example.com");
  await page.locator(".save").getByRole("button", { name: "Save" }).click();
  await page.locator("label", { hasText: "Public URL" }).getByText("enter the full webhook URL").waitFor();
  await page.locator(".save").getByRole("button", { name: "Discard" }).click();

  await enter("another-secret");
  await page.getByText("The previous secret is valid until").waitFor();
  for (const secret of ["a-secret-of-meta", "another-secret"])
    assert.equal((await deliverWebhook(address, body, secret)).status, 200, secret);
  await page.getByText(/Last delivery received .* ago/).waitFor();
  await page.getByText(/1 delivery was rejected .* ago. The signature was invalid./).waitFor();

  assert.ok(!(await page.content()).includes("a-secret-of-meta"), "a secret is only ever written");
  await page.goto(`${node.url}/#/did`);
  await page.getByText("connector").first().waitFor();
  assert.ok(!(await page.content()).includes("a-secret-of-meta"), "and stands in no script");
  assert.ok(!(await page.content()).includes(value), "nor does the word");
  assert.deepEqual(page.pageErrors, []);
});

test("the wizard connects a number, and shows its first message arriving", async () => {
  const page = await openPage(browser, `${node.url}/#/inboxes`, { permissions });
  const assertPlainWords = async () => assert.doesNotMatch(await page.locator("main").innerText(), /cluster|\bnodes?\b/i);
  await page.getByRole("link", { name: "Connect a channel" }).click();
  await page.getByRole("link", { name: "WhatsApp Business" }).click();
  await page.getByLabel("App Secret").fill("a-mistyped-secret");
  await assertPlainWords();
  await page.getByRole("button", { name: "Continue" }).click();
  await callApi(node, "PUT", "/teams/vacant", { name: "Vacant" });
  await page.getByRole("combobox").selectOption("vacant");
  await page.getByText("This team has no members").waitFor();
  await page.getByRole("radio", { name: /^Agents that I select/ }).check();
  await page.getByRole("button", { name: /Select agents/ }).click();
  await page.getByRole("dialog").getByRole("button", { name: "Mallory Quinn" }).click();
  await page.keyboard.press("Escape");
  await page.getByLabel("Channel name").fill("Hotline");
  await page.getByLabel("Show message previews").check();
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify(sessionStorage)), /a-mistyped-secret/);
  await page.getByRole("button", { name: "Connect", exact: true }).click();

  await page.getByText("Waiting for your message").waitFor();
  await assertPlainWords();
  assert.match(await copyWithButton(page, "Copy request"), /\/v1\/connectors\/hotline\/deliveries reachable from the internet/);
  const address = await copyWithButton(page, "Copy callback URL");
  const token = await copyWithButton(page, "Copy verify token");
  await page.getByRole("link", { name: "Finish later" }).click();
  await page.locator("li", { hasText: "Hotline" }).getByRole("link", { name: "Finish setup" }).click();
  assert.equal(await (await fetch(`${address}?hub.mode=subscribe&hub.challenge=7&hub.verify_token=${token}`)).text(), "7");
  const send = async (url) => (await deliverWebhook(url, metaMessagePayload("wamid.2", "4915550002", "Bo Test"), "the-secret")).status;
  assert.equal(await send(address.replace(node.url, cluster.others[1].url)), 401);
  await page.getByLabel("App Secret").fill("the-secret");
  await saveChanges(page);
  await page.getByText("Send another test message.").waitFor();
  assert.equal(await send(address), 200);
  await page.getByText("A message from Bo Test arrived, but nobody can read all of it.").waitFor();
  assert.equal(await page.getByRole("link", { name: "Done" }).count(), 0);
  await page.getByLabel("WhatsApp Business app").check();
  await page.getByText("It works.").waitFor();
  await page.getByLabel("WhatsApp Business app").uncheck();
  for (const [link, reason] of [
    ["tel:{phone}", "shows no messages"],
    ["https://chat.example.com/{email}", "this channel does not supply"],
  ]) {
    await page.getByLabel("Reply link").fill(link);
    await page.getByRole("button", { name: "Use this link" }).click();
    await page.getByText(reason).waitFor();
  }
  await page.getByLabel("Reply link").fill("https://chat.example.com/{phone}");
  await page.getByRole("button", { name: "Use this link" }).click();
  await page.getByText("It works. A message from Bo Test arrived.").waitFor();
  assert.equal((await callApi(node, "GET", "/inboxes/hotline")).previews, true);
  await page.getByText("Assigned to Mallory Quinn.").waitFor();
  await page.getByLabel("Public address").fill("rondo.example.com");
  await page.getByRole("button", { name: "Use this address" }).click();
  await page.getByText("https://rondo.example.com/v1/connectors/hotline/deliveries").waitFor();
  await page.goto(`${node.url}/#/inboxes/hotline`);
  await page.locator(".providers").getByText("Last delivery received").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("the wizard returns to rejected credentials, and leaves nothing behind", async () => {
  const page = await openPage(browser, `${node.url}/#/connect/generic`);
  await page.getByLabel("Field mapping").fill("not JSON");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByLabel("Channel name").fill("Rejected");
  await page.getByRole("combobox").selectOption("sales");
  await page.getByRole("button", { name: "Connect", exact: true }).click();
  await page.locator("label", { hasText: "Field mapping" }).locator(".late").waitFor();
  assert.equal(await page.getByLabel("Field mapping").inputValue(), "not JSON");
  assert.ok((await callApi(node, "GET", "/inboxes")).items.every(({ name }) => name !== "Rejected"));
});

test("a mailbox shows the values that its sign-in needs, and why it cannot be read", async () => {
  await callApi(node, "PUT", "/connectors/mailbox", { name: "Mailbox", kind: "imap", inbox: "sms" });
  const page = await openPage(browser, `${node.url}/#/connections/in/mailbox`);
  await page.getByText("The setup is incomplete.").waitFor();

  const unlisted = new URL(node.url).host;
  await page.getByLabel("IMAP server").fill(unlisted);
  await page.getByLabel("User name").fill("support@example.com");
  await page.getByLabel("Sign-in method").selectOption({ label: "Google service account" });
  await page.getByLabel("Service account key").waitFor();
  await page.getByText(`Allowed hosts: ${unlisted}, oauth2.googleapis.com`).waitFor();
  await page.getByLabel("Sign-in method").selectOption({ label: "Password" });
  await page.locator("input[type=password]").fill("hush");
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify(sessionStorage)), /hush/);
  assert.equal(await page.locator(".save").getByRole("button", { name: "Show as command" }).count(), 0, "a command would show the secret");
  await saveChanges(page);
  await page.getByText("Changes saved.").waitFor();
  assert.equal(await page.locator("input[type=password]").inputValue(), "");
  await page.getByText(`${unlisted} is not an allowed host`).waitFor();
  await callApi(node, "DELETE", "/connectors/mailbox");
  await page.close();
});

test("a notification that cannot be sent is listed until it is dismissed", async () => {
  await callApi(node, "PUT", "/agents/mute", { name: "Mute" });
  await callApi(node, "PUT", "/agents/mute/preferences", { notifications: { assigned: { email: true } } });
  await callApi(node, "PUT", "/connectors/smtp", { name: "Mail", kind: "smtp", settings: { auth: "client_credentials" } });
  await callApi(node, "POST", "/conversations", { id: "unheard", inbox: "sms", from: { address: "+15550177" } });
  await callApi(node, "PUT", "/conversations/unheard/assignee", { agent: "mute" });

  const page = await openPage(browser, `${node.url}/#/connections`);
  await page.getByText("1 failed item").waitFor();
  await page.locator("a[href$='/smtp']").click();
  await page.getByLabel("Directory (tenant) ID").waitFor();
  await page.getByText("agent mute has no e-mail address").last().waitFor();
  await page.getByRole("button", { name: "Retry now" }).click();
  await page.getByText("Retry requested.").waitFor();
  await page.getByRole("button", { name: "Dismiss", exact: true }).first().click();
  await page.getByRole("heading", { name: "Failed items" }).waitFor({ state: "detached" });
  await callApi(node, "DELETE", "/connectors/smtp");
  await page.close();
});

/** A system that wants to know what happens; `says` is what it answers. */
async function startReceiver() {
  const received = [];
  const server = createServer((requested, response) => {
    let body = "";
    requested.on("data", (text) => {
      body += text;
    });
    requested.on("end", () => {
      received.push({ headers: requested.headers, body });
      response.writeHead(here.says).end();
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close());
  const here = { got: received, says: 200, host: `127.0.0.1:${server.address().port}` };
  return here;
}

/** Whether a call was signed with a secret, as the Standard Webhooks have it. */
function isSignedWith({ headers, body }, secret) {
  const key = Buffer.from(secret.slice("whsec_".length), "base64");
  const text = `${headers["webhook-id"]}.${headers["webhook-timestamp"]}.${body}`;
  return headers["webhook-signature"].split(" ").includes(`v1,${createHmac("sha256", key).update(text).digest("base64")}`);
}

test("a webhook is told what happens, and what has failed is sent again", async () => {
  const endpoint = await startReceiver();
  const page = await openPage(browser, `${node.url}/#/connections`, { permissions });
  await page.getByRole("button", { name: "Create webhook" }).click();
  const goes = page.getByRole("dialog");
  await goes.getByLabel("Name").fill("The CRM");
  await goes.getByLabel("Endpoint URL").fill(endpoint.host);
  await goes.getByRole("button", { name: "Create" }).click();
  const address = goes.locator("label", { hasText: "Endpoint URL" });
  await address.getByText("the URL must start with https:// or http://").waitFor();
  await goes.getByLabel("Endpoint URL").fill(`http://${endpoint.host}/rondo`);
  await goes.getByRole("button", { name: "Create" }).click();
  await address.getByText("the host is not listed in webhook_hosts").waitFor();
  await allowHost(cluster, endpoint.host);
  await goes.getByRole("button", { name: "Create" }).click();
  const secret = await copyWithButton(page, "Copy secret");

  await page.getByRole("button", { name: "Send test event" }).click();
  await page.getByText(/Delivered in \d+ ms/).waitFor();
  assert.ok(isSignedWith(endpoint.got[0], secret), "the secret that is shown signs");

  await callApi(node, "PATCH", "/webhooks/the-crm", { types: ["assignment.changed"] });
  endpoint.got.length = 0;
  endpoint.says = 500;
  const { conversation } = await sendCustomerMessage(node, "Bob Ray");
  await page.getByText("the endpoint returned HTTP 500").waitFor({ timeout: 30_000 });
  endpoint.says = 200;
  await page.getByRole("button", { name: "Resend" }).click();
  await page.getByText("All deliveries succeeded.").waitFor({ timeout: 30_000 });
  const events = endpoint.got.map(({ body }) => JSON.parse(body));
  assert.ok(events.length >= 2);
  assert.ok(events.every((event) => event.type === "assignment.changed" && event.data.assignment.conversation === conversation.id));
  assert.equal(new Set(endpoint.got.map(({ headers }) => headers["webhook-id"])).size, 1, "it is the same event");

  endpoint.says = 410;
  await sendCustomerMessage(node, "Carla Nunes");
  await page.getByText("Disabled because the endpoint returned 410 Gone.").waitFor({ timeout: 30_000 });
  endpoint.says = 200;
  await page.getByRole("button", { name: "Enable webhook" }).click();
  await page.getByText(/Last delivery .* ago/).waitFor({ timeout: 30_000 });
  await page.getByText("All deliveries succeeded.").waitFor({ timeout: 30_000 });
  assert.deepEqual(page.pageErrors, []);
});

test("a webhook starts from a template, and its test shows the exchange without the token", async () => {
  const endpoint = await startReceiver();
  await allowHost(cluster, endpoint.host);
  const page = await openPage(browser, `${node.url}/#/connections`, { permissions });
  await page.getByRole("button", { name: "Create webhook" }).click();
  const dialog = page.getByRole("dialog");
  await dialog.getByLabel("Name").fill("Push");
  await dialog.getByLabel("Template").selectOption("ntfy");
  await dialog.getByLabel("Endpoint URL").fill(`http://${endpoint.host}/`);
  await dialog.getByLabel("Access token").fill("sesame");
  await dialog.getByRole("button", { name: "Create" }).click();
  for (const [list, row, name, value] of [
    ["Headers", 1, "X-Priority", "4"],
    ["Secret headers", 2, "X-Key", "sesame2"],
  ]) {
    await page.getByLabel(`${list}: Add`, { exact: true }).click();
    await page.getByLabel(`${list} ${row}: Name`, { exact: true }).fill(name);
    await page.getByLabel(`${list} ${row}: Value`, { exact: true }).fill(value);
  }
  const saved = page.waitForResponse((response) => response.request().method() === "PATCH");
  await page.getByRole("button", { name: /^Save/ }).click();
  assert.equal((await saved).status(), 200);

  await page.getByRole("button", { name: "Send test event" }).click();
  assert.match(await copyWithButton(page, "Copy request"), /Authorization: \*+\n.*X-Key: \*+\n.*rondo-sample-agent/s);
  await page.getByText("200 OK").waitFor();
  const { headers } = endpoint.got[0];
  assert.deepEqual([headers.authorization, headers["x-key"], headers["x-priority"]], ["Bearer sesame", "sesame2", "4"]);
  assert.doesNotMatch(await page.evaluate(() => JSON.stringify([sessionStorage, localStorage])), /sesame/);
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});

test("a change of owner that was not sent names its customer", async () => {
  const endpoint = await startReceiver();
  await allowHost(cluster, endpoint.host);
  const url = `http://${endpoint.host}/{{contact.email}}`;
  await callApi(node, "PUT", "/webhooks/owners", { name: "Owners", url, types: ["owner.changed"], include_details: true });
  await callApi(node, "PUT", "/agents/olga", { name: "Olga" });
  await callApi(node, "PUT", "/contacts/caller", { name: "Pia Caller", owner: "olga" });
  await callApi(node, "PUT", "/contacts/duplicate", { name: "P. Caller", owner: "olga" });
  await callApi(node, "POST", "/contacts/caller/merge", { from: "duplicate" });
  const page = await openPage(browser, `${node.url}/#/connections/out/owners`);
  await page.getByRole("link", { name: "Pia Caller" }).nth(1).waitFor();
  assert.equal(await page.locator(".secret").isVisible(), false, "there is no frame without a secret");
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});

test("an agent gets a custom field for templates, and loses it again", async () => {
  const [agent] = (await (await fetch(`${node.url}/v1/agents`)).json()).items;
  const page = await openPage(browser, `${node.url}/#/people/${agent.id}`);
  const saveFields = async () => {
    const saved = page.waitForResponse((response) => response.request().method() === "PATCH");
    await page.getByRole("button", { name: /^Save/ }).click();
    return (await (await saved).json()).fields;
  };
  await page.getByLabel("Custom fields: Add").click();
  await page.getByLabel("Custom fields 1: Name").fill("hubspot_id");
  await page.getByLabel("Custom fields 1: Value").fill("7");
  assert.deepEqual(await saveFields(), { hubspot_id: "7" });
  await page.getByRole("button", { name: /^Sav/ }).waitFor({ state: "hidden" });
  await page.getByLabel("Custom fields 1: Remove").click();
  assert.deepEqual(await saveFields(), {});
  await page.close();
});

test("an admin allows and removes a public host, but no private one", async () => {
  const page = await openPage(browser, `${node.url}/#/connections`, { permissions });
  const hosts = page.locator("section", { hasText: "Allowed hosts" });
  await hosts.getByLabel("Public host").fill("127.0.0.1");
  await hosts.getByRole("button", { name: "Allow host" }).click();
  await hosts.getByText("is not a public host").waitFor();
  await hosts.getByLabel("Public host").fill("https://crm.example.com/rondo");
  await hosts.getByRole("button", { name: "Allow host" }).click();
  await hosts.getByRole("button", { name: "Remove crm.example.com" }).click();
  await hosts.getByText("crm.example.com").waitFor({ state: "detached" });
});

test("saving a mail notifier that cannot send warns with the cause", async () => {
  await callApi(node, "PUT", "/connectors/smtp", { name: "Mail", kind: "smtp", settings: { from: "rondo@example.com" } });
  const page = await openPage(browser, `${node.url}/#/connections/in/smtp`);
  await page.getByLabel("SMTP server (host:port)").fill("mail.test:587");
  await saveChanges(page);
  await page.getByText("Rondo cannot send email with them.").waitFor();
  await page.getByRole("button", { name: "Explain" }).click();
  await page.getByText("cannot send email through mail.test:587: not_allowed").waitFor();
  await callApi(node, "DELETE", "/connectors/smtp");
  await page.close();
});

test("a set-aside email is found from the Overview, and becomes a conversation", async () => {
  const settings = { own: "help@acme.example" };
  await callApi(node, "PUT", "/connectors/post", { name: "Post", kind: "email", inbox: "sms", settings, secrets: { token: "hush-hush" } });
  for (const sender of ["buyer@firm.example", "news@shop.example"]) {
    const body = `From: ${sender}\r\nTo: help@acme.example\r\nMessage-ID: <${sender}>\r\nPrecedence: bulk\r\n\r\nHello`;
    await fetch(`${node.url}/v1/connectors/post/deliveries`, { method: "POST", headers: { Authorization: "Bearer hush-hush" }, body });
  }
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.getByRole("link", { name: "Post (2)" }).click();
  const section = page.getByRole("region", { name: "Set aside" });
  await section.locator("li", { hasText: "buyer@firm.example" }).getByRole("button", { name: "Open and accept sender" }).click();
  await section.getByRole("button", { name: "Stop accepting" }).click();
  await section.getByText("Not accepted").waitFor();
  await section.getByRole("button", { name: "Mark all as reviewed" }).click();
  await section.getByText("New", { exact: true }).waitFor({ state: "detached" });
  assert.equal(await section.getByRole("button", { name: "Open and accept sender" }).count(), 1);
  await page.close();
});
