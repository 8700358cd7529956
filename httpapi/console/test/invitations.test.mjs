// From the first-run screen to an agent who acts on a lead, with a real mail server.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { after, test } from "node:test";
import { allowHost, callApi, eventually, freePort, openPage, startBrowser, startNodes } from "./cluster.mjs";

const aiosmtpd = "/usr/bin/aiosmtpd";
const skip = !existsSync(aiosmtpd) && !process.env.RONDO_TEST_STRICT && "install python3-aiosmtpd";

const cluster = await startNodes("--nodes", "1");
const node = cluster.leader;
const browser = await startBrowser();
const admin = { Authorization: `Bearer ${(await callApi(node, "POST", "/access/start", {})).token.secret}` };

async function startMailServer() {
  const server = `127.0.0.1:${await freePort()}`;
  const child = spawn(aiosmtpd, ["-n", "-d", "-l", server], { env: { ...process.env, PYTHONUNBUFFERED: "1" } });
  after(() => child.kill());
  const output = { stdout: "", stderr: "" };
  for (const name of Object.keys(output))
    child[name].on("data", (text) => {
      output[name] += text;
    });
  await eventually(() => /listening/.test(output.stderr), true);
  const awaitMail = async (pattern) => {
    const listComplete = () => output.stdout.replaceAll("=\n", "").split("END MESSAGE").slice(0, -1);
    const find = () => listComplete().find((mail) => pattern.test(mail));
    await eventually(() => Boolean(find()), true);
    return find();
  };
  return { server, awaitMail };
}

async function setPassword(mail, password) {
  const page = await openPage(browser, /http\S+set-password#\w+/.exec(mail)[0]);
  await page.getByLabel("New password", { exact: true }).fill(password);
  await page.getByLabel("Confirm new password").fill(password);
  await page.getByRole("button", { name: "Set password" }).click();
  return page;
}

test("setup ends with invitations, a lead's email has its details, and a password can be reset", { skip }, async () => {
  const { server, awaitMail } = await startMailServer();
  await allowHost(cluster, server);
  const settings = { server, from: "rondo@example.com", security: "none", notify: "work" };
  await callApi(node, "PUT", "/connectors/mail", { name: "Mail", kind: "smtp", settings }, admin);

  const page = await openPage(browser, `${node.url}/#/start`, { extraHTTPHeaders: admin });
  await page.getByRole("textbox", { name: "Name" }).fill("Ana Ruiz <ana@example.com>, Ben Carter, Cleo");
  await page.keyboard.press("Enter");
  await page.getByRole("combobox", { name: "Channel" }).selectOption("form");
  await page.getByRole("button", { name: "Submit a test lead" }).click();
  await page.getByRole("button", { name: `Use ${node.url}` }).click();
  await page.getByText("needs its public URL").waitFor({ state: "detached" });
  await page.getByLabel("Email address of Ben Carter").fill("ben@example.com");
  await page.getByRole("button", { name: "Invite all" }).click();
  await page.getByText("emailed to ben@example.com").waitFor();
  await page.getByText("Send this link to the agent yourself").waitFor();

  await page.goto(`${node.url}/#/now`);
  await page
    .getByRole("listitem")
    .filter({ hasText: /cannot sign in.*Ana Ruiz/ })
    .getByRole("link")
    .last()
    .click();
  await page.getByText("3 agents have not signed in").waitFor();
  await setPassword(await awaitMail(/To: <ana@.*Your invitation/s), "the first password");
  await page.getByText("2 agents have not signed in").waitFor();
  assert.doesNotMatch(JSON.stringify(await callApi(node, "GET", "/reports/problems", undefined, admin)), /members_unreachable/);

  await page.goto(`${node.url}/#/connections/in/mail`);
  await page.getByLabel("Customer details").selectOption("on");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await eventually(async () => (await callApi(node, "GET", "/connectors/mail", undefined, admin)).settings.include_details, "on");
  const [inbox] = (await callApi(node, "GET", "/inboxes", undefined, admin)).items;
  const lead = { id: "1", form: "quote", from: { address: "kim@customer.example", name: "Kim" }, fields: { seats: "40" } };
  await callApi(node, "POST", `/inboxes/${inbox.id}/forms`, lead, admin);
  assert.match(await awaitMail(/To: <ben@.*Assigned to you: Kim/s), /Reply-To: <kim@customer.example>.*> seats: 40/s);

  await page.goto(`${node.url}/#/cluster/access`);
  await page.getByLabel("Let people reset").check();
  await eventually(async () => (await callApi(node, "GET", "/access", undefined, admin)).password_reset, true);
  const forgetful = await openPage(browser, `${node.url}/sign-in`);
  await forgetful.getByRole("link", { name: "Forgot your password?" }).click();
  await forgetful.waitForURL(/reset-password/);
  await forgetful.getByLabel("Your id or e-mail address").fill("ana@example.com");
  await forgetful.getByRole("button", { name: "Email me a link" }).click();
  await forgetful.getByText("a link is on its way").waitFor();
  const reset = await awaitMail(/To: <ana@.*Reset your Rondo password/s);
  await setPassword(reset, "the second password");
  await awaitMail(/To: <ana@.*password was reset/s);
  await (await setPassword(reset, "the third password")).getByText("already been used").waitFor();
  await callApi(node, "POST", "/sign-in", { name: "ana@example.com", password: "the second password" });
  assert.deepEqual([...page.pageErrors, ...forgetful.pageErrors], []);
});
