import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startCluster } from "./cluster.mjs";

const cluster = await startCluster("--access", "--nodes", "1");
const browser = await startBrowser();
const [node] = cluster.nodes;
const admin = { Authorization: `Bearer ${/^ +admin .*(rondo_\w+)/m.exec(cluster.out)[1]}` };

const languages = {
  "en-GB": ["Change password", "Current password", "New password", "Confirm new password", "current password is wrong", "has been changed"],
  "de-DE": ["Passwort ändern", "Aktuelles Passwort", "Neues Passwort", "Neues Passwort bestätigen", "ist falsch", "wurde geändert"],
};

for (const [locale, [change, current, fresh, confirm, error, done]] of Object.entries(languages)) {
  test(`an agent changes their password from the console, in ${locale}`, async () => {
    const [before, after] = ["correct horse battery", "another long password"];
    const { path } = await callApi(node, "POST", "/agents/mallory/invite", {}, admin);
    const { secret } = await callApi(node, "POST", "/password", { secret: path.split("#")[1], password: before });

    const page = await openPage(browser, `${node.url}/change-password`, { locale });
    await page.waitForURL("**/sign-in");
    await page.locator("[name=name]").fill("mallory");
    await page.locator("[name=password]").fill(before);
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: "Mallory Quinn" }).click();
    await page.getByRole("button", { name: change }).click();

    await page.getByLabel(current).fill("not this one");
    await page.getByLabel(fresh, { exact: true }).fill(after);
    await page.getByLabel(confirm).fill(after);
    await page.getByRole("button", { name: change }).click();
    await page.getByText(error).waitFor();
    await page.getByLabel(current).fill(before);
    await page.getByRole("button", { name: change }).click();
    await page.getByText(done).waitFor();
    await page.getByRole("link").click();
    await page.getByRole("button", { name: "Mallory Quinn" }).waitFor();

    await assert.rejects(callApi(node, "GET", "/self", undefined, { Authorization: `Bearer ${secret}` }), /401/);
    await callApi(node, "POST", "/sign-in", { name: "mallory", password: after });
    assert.deepEqual(page.pageErrors, []);
  });
}

test("an invited agent is told the id to sign in with, and lands in their inbox", async () => {
  for (const name of ["Ann Lee", "Bob Ray"]) await sendCustomerMessage(node, name, "sms", admin); // the second turn is Mallory's
  const { path } = await callApi(node, "POST", "/agents/mallory/invite", {}, admin);
  const page = await openPage(browser, node.url + path);
  for (const field of ["password", "again"]) await page.locator(`[name=${field}]`).fill("a third long password");
  await page.getByRole("button", { name: "Set password" }).click();
  await page.getByText("To sign in again, use your id: mallory").waitFor();
  await page.locator(".conversations tbody tr", { hasText: "Bob Ray" }).waitFor();
  await eventually(() => page.title(), "(1) Conversations · Rondo");
  assert.equal(await page.getByText("Settings", { exact: true }).count(), 0);
  assert.deepEqual(page.pageErrors, []);
});

test("a session that ends during an edit says so, and the draft is there after signing in again", async () => {
  const password = "a password for sam";
  await callApi(node, "PUT", "/agents/sam", { name: "Sam", role: "supervisor" }, admin);
  const { path } = await callApi(node, "POST", "/agents/sam/invite", {}, admin);
  await callApi(node, "POST", "/password", { secret: path.split("#")[1], password });
  const page = await openPage(browser, `${node.url}/#/teams`);
  const signIn = async () => {
    await page.locator("[name=name]").fill("sam");
    await page.locator("[name=password]").fill(password);
    await page.keyboard.press("Enter");
  };
  await signIn();
  await page.locator("main a[href='#/teams/sales']").first().click();
  await page.getByRole("heading", { name: "Assignment" }).click();
  const method = page.getByLabel("Assignment method");
  await method.selectOption("least_open");
  await callApi(node, "DELETE", "/agents/sam/sessions", undefined, admin);
  await page.locator("#banner", { hasText: "Your session has ended" }).waitFor();
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await page.locator(".save").getByText("Sign in and try again.").waitFor();
  await page.locator("#banner").getByRole("button", { name: "Sign in" }).click();
  await signIn();
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await eventually(async () => (await callApi(node, "GET", "/teams/sales", undefined, admin)).rotation.strategy, "least_open");
  assert.deepEqual(page.pageErrors, []);
});

test("signing out offers to make an available agent unavailable", async () => {
  const { path } = await callApi(node, "POST", "/agents/chris/invite", {}, admin);
  const page = await openPage(browser, node.url + path);
  for (const field of ["password", "again"]) await page.locator(`[name=${field}]`).fill("a fourth long password");
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: "Your status" }).waitFor();
  await page.getByRole("button", { name: "Chris Alder" }).click();
  await page.getByRole("button", { name: "Sign out" }).click();
  await page.getByRole("dialog", { name: "Sign out" }).getByRole("button", { name: "Sign out" }).click();
  await page.waitForURL("**/sign-in");
  assert.equal((await callApi(node, "GET", "/agents/chris", undefined, admin)).presence.status, "unavailable");
});
