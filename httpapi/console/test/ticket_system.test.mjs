// Connecting a ticket system in the wizard, and testing it on the connector's page.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { after, test } from "node:test";
import { allowHost, callApi, openPage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const node = cluster.leader;

/** Gitea with the user ana, and the issues that the test adds. */
async function startGiteaMock() {
  const issues = [];
  const answerTo = async (request) => {
    if (request.url.endsWith("/assignees")) return [{ login: "ana", email: "ana@example.com" }];
    if (request.url.includes("page=")) return request.url.endsWith("page=1") ? issues : [];
    if (request.method === "PATCH") issues[0].assignees = (await json(request)).assignees.map((login) => ({ login }));
    return issues[0];
  };
  const server = createServer(async (request, response) => response.end(JSON.stringify(await answerTo(request))));
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  return { host: `127.0.0.1:${server.address().port}`, issues };
}

test("the wizard connects Gitea, and the test shows its tickets", async () => {
  const gitea = await startGiteaMock();
  await allowHost(cluster, gitea.host);
  const inbox = await createDesk(node, "Help", ["Ana"]);
  await callApi(node, "PATCH", "/agents/ana", { email: "ana@example.com" });

  const page = await openPage(browser, `${node.url}/#/connect/ticket_system?inbox=${inbox}`);
  await page.getByLabel("Ticket system URL").fill(`http://${gitea.host}`);
  await page.getByLabel("Repository, project or queue").fill("acme/support");
  await page.getByLabel("API token").fill("opens");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByRole("button", { name: "Connect", exact: true }).click();
  await page.getByText("Rondo polls for changed tickets.").waitFor();

  const now = new Date().toISOString();
  gitea.issues.push({
    number: 1,
    title: "Printer on fire",
    state: "open",
    user: { id: 5, login: "kim" },
    created_at: now,
    updated_at: now,
  });
  await page.locator(".arrival").getByText("Ana").waitFor({ timeout: 60_000 });

  await page.locator("a[href*='connections/in/']").click();
  await page.getByRole("button", { name: "Test connector" }).click();
  await page.getByText("Printer on fire").waitFor();
  await page.getByText("ticket.link (/html_url)").waitFor();
  await page.getByText("Writing is untested.").waitFor();
  await page.getByLabel("Id of a test ticket").fill("1");
  await page.getByRole("button", { name: "Test connector" }).click();
  await page.getByText("no other agent has an account").waitFor();
  assert.equal(await page.getByLabel("Sync mode").inputValue(), "write");
  assert.deepEqual(page.pageErrors, []);
});

/** GitLab with one member, and no issues. */
async function startGitLabMock() {
  const server = createServer((request, response) => {
    const listsMembers = request.url.includes("/acme%2Fsupport/members/all") && request.url.endsWith("page=1");
    response.end(JSON.stringify(listsMembers ? [{ id: 4711, username: "ben.k", state: "active" }] : []));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close().closeAllConnections());
  return `127.0.0.1:${server.address().port}`;
}

test("the wizard connects GitLab without writing, and lists the accounts' ids", async () => {
  const host = await startGitLabMock();
  await allowHost(cluster, host);
  const inbox = await createDesk(node, "Code", ["Ben"]);

  const page = await openPage(browser, `${node.url}/#/connect/ticket_system?inbox=${inbox}`);
  await page.getByRole("combobox", { name: "System" }).selectOption("gitlab");
  await page.getByText("tested only against a mock").waitFor();
  await page.getByLabel("Ticket system URL").fill(`http://${host}`);
  await page.getByLabel("Repository, project or queue").fill("acme/support");
  await page.getByLabel("Custom field with each agent’s user id").fill("gitlab");
  await page.getByLabel("API token").fill("opens");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByRole("button", { name: "Connect", exact: true }).click();
  await page.getByText("set “Sync mode” to “Two-way sync”").waitFor();
  await page.getByText("ben.k: 4711").waitFor();
  await callApi(node, "PATCH", "/agents/ben", { fields: { gitlab: "4711" } });
  await page.getByText("1 agent matched.").waitFor({ timeout: 60_000 });

  await page.locator("a[href*='connections/in/']").click();
  assert.equal(await page.getByLabel("Sync mode").inputValue(), "compare");
  assert.equal(await page.getByLabel("Custom field with each agent’s user id").inputValue(), "gitlab");
  assert.deepEqual(page.pageErrors, []);
});
