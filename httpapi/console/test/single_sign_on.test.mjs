// Single sign-on against oidc-provider, a certified OpenID Connect issuer.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { after, test } from "node:test";
import Provider from "oidc-provider";
import { callApi, freePort, openPage, startBrowser, startNode } from "./cluster.mjs";

const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");
const stopIssuer = () => server.close().closeAllConnections();
after(stopIssuer);
const issuer = `http://127.0.0.1:${server.address().port}`;
const port = await freePort();
const signOnUrl = `http://127.0.0.1:${port}/v1/sign-in/openid`;
const changedAddresses = {};
const provider = new Provider(issuer, {
  clients: [
    {
      client_id: "rondo",
      token_endpoint_auth_method: "none",
      redirect_uris: [`${signOnUrl}/callback`],
      backchannel_logout_uri: `${signOnUrl}/logout`,
      backchannel_logout_session_required: true,
    },
  ],
  claims: { email: ["email"], profile: ["name"] },
  features: { backchannelLogout: { enabled: true } },
  // By default, the issuer calls no loopback address, and the node under test has one.
  fetch: (url, options) => fetch(url, String(url) === `${signOnUrl}/logout` ? { ...options, dispatcher: undefined } : options),
  findAccount: (_, id) => ({
    accountId: id,
    claims: () => ({ sub: id, name: `User ${id}`, email: changedAddresses[id] ?? `${id}@company.example` }),
  }),
});
provider.use(async (context, next) => {
  await next();
  if (typeof context.body === "string") context.body = context.body.replace(/@import url\(.*?\);/g, ""); // load no web fonts
});
server.on("request", provider.callback());

Object.assign(process.env, {
  RONDO_OIDC_ISSUER: issuer,
  RONDO_OIDC_CLIENT_ID: "rondo",
  RONDO_OIDC_REDIRECT_URL: `${signOnUrl}/callback`,
  RONDO_OIDC_DOMAINS: "company.example",
  RONDO_OIDC_CREATE_AGENTS: "true",
});
const { leader: node, out } = await startNode("--access", "--port-base", String(port));
const admin = { Authorization: `Bearer ${/^ +admin .*(rondo_\w+)/m.exec(out)[1]}` };
const browser = await startBrowser();
const password = "correct horse battery";
await callApi(node, "PUT", "/agents/emergency", { name: "Emergency", role: "admin" }, admin);
const invitation = await callApi(node, "POST", "/agents/emergency/invite", {}, admin);
await callApi(node, "POST", "/password", { secret: invitation.path.split("#")[1], password });

const click = (page, name) => page.getByRole("button", { name, exact: true }).click();

async function submitCredentials(page, nameField, name) {
  if (nameField === "name") await page.locator("summary").click();
  await page.locator(`[name=${nameField}]`).fill(name);
  await page.locator("[name=password]").fill(password);
  await page.keyboard.press("Enter");
}

async function signInAtIssuer(page, account) {
  await page.goto(signOnUrl);
  await submitCredentials(page, "login", account);
  await click(page, "Continue");
}

test("at a shared desk, signing out makes the next person authenticate", async () => {
  const page = await openPage(browser, `${node.url}/sign-in`);
  await signInAtIssuer(page, "early");
  await click(page, "User early");
  await click(page, "Sign out");
  await click(page, "Yes, sign me out");
  await page.getByText("Sign-out Success").waitFor();

  await signInAtIssuer(page, "late");
  await click(page, "User late");
  await click(page, "Sign out");
  await page.waitForURL(/id_token_hint=/); // and leaves without confirming
  await page.goto(signOnUrl);
  await page.locator("[name=login]").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

test("a logout at the issuer closes the open console", async () => {
  const page = await openPage(browser, `${node.url}/sign-in`);
  await signInAtIssuer(page, "leaver");
  await page.getByRole("button", { name: "User leaver" }).waitFor();
  const tab = await page.context().newPage();
  await tab.goto(`${issuer}/session/end`);
  await click(tab, "Yes, sign me out");
  await page.waitForURL(`${node.url}/sign-in`);
});

test("an admin approves a supervisor's unverified account", async () => {
  await callApi(node, "PUT", "/agents/lead", { name: "Team Lead", role: "supervisor", email: "lead@company.example" }, admin);
  const page = await openPage(browser, `${node.url}/sign-in`);
  await signInAtIssuer(page, "lead");
  await page.getByText("An admin must approve").waitFor();

  const adminPage = await openPage(browser, `${node.url}/#/people/lead`, { locale: "de" });
  await submitCredentials(adminPage, "name", "emergency");
  await click(adminPage, "Konto freigeben");
  await adminPage.getByRole("button", { name: "Trennen und abmelden" }).waitFor();
  await page.getByRole("link", { name: "Use your company account" }).click();
  await page.getByRole("button", { name: "Team Lead" }).waitFor();
  assert.deepEqual(adminPage.pageErrors, []);
});

test("an admin sees a rejected sign-in, and keeps or adopts a changed address", async () => {
  const signIn = async (account, arrival) => {
    const page = await openPage(browser, `${node.url}/sign-in`);
    await signInAtIssuer(page, account);
    await page.getByText(arrival).first().waitFor({ state: "attached" });
    await page.close();
  };
  await callApi(node, "PUT", "/agents/boss", { name: "Boss", role: "supervisor", email: "boss@company.example" }, admin);
  await signIn("boss", "An admin must approve");
  await callApi(node, "PUT", "/agents/wed", { name: "Newly Wed", email: "wed@company.example" }, admin);
  await signIn("wed", "Newly Wed");
  changedAddresses.wed = "married@company.example";
  await signIn("wed", "Newly Wed");

  const page = await openPage(browser, `${node.url}/#/people`);
  await submitCredentials(page, "name", "emergency");
  await page.getByRole("row", { name: /Boss.*Rejected/ }).waitFor();
  await page.getByRole("link", { name: "Newly Wed" }).first().click();
  await click(page, "Keep current address");
  await page.getByText("Address kept.").waitFor();
  await click(page, "Adopt this address");
  await page.getByText("sends another email address").waitFor({ state: "detached" });
  assert.equal(await page.locator("input[type=email]").inputValue(), "married@company.example");
  assert.deepEqual(page.pageErrors, []);
});

test("the emergency admin signs in and out while the issuer is down", async () => {
  stopIssuer();
  const page = await openPage(browser, `${node.url}/sign-in`);
  await submitCredentials(page, "name", "emergency");
  await click(page, "Emergency");
  await click(page, "Sign out");
  await page.waitForURL(`${node.url}/sign-in`);
});
