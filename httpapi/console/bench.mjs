// Measures the cold load time of each daily screen, and the requests of an open tab: npm run bench. scripts/bench/README.md describes the method.
import assert from "node:assert/strict";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { callApi, openPage, sendCustomerMessage, servesOtherConsole, startBrowser, startNodes, waitUntilSettled } from "./test/cluster.mjs";
import { createDesk } from "./test/desk.mjs";

const agents = process.env.RONDO_BENCH_AGENTS ?? "500";
const loadCount = 5;

/** Returns each screen's name, route, selectors that match once its data is shown, and the agent to act as. */
async function listScreens(node) {
  const { teams } = await callApi(node, "GET", "/reports/overview");
  const { team } = teams.reduce((max, team) => (team.waiting > max.waiting ? team : max));
  const [{ id, contact, assignee }] = (await callApi(node, "GET", `/conversations?team=${team}&status=open&state=assigned&limit=1`)).items;
  const list = [".conversations tbody tr", ".bulk-bar p:not(:empty)"];
  return [
    ["Overview", "now", [".team-table tbody tr", ".stream li"]],
    ["Team", `now/${team}`, [".live-figures", ".turns li", ".waits tbody tr", ".stream li"]],
    ["Wallboard", "wallboard", [".tiles li"]],
    ["Conversations", "conversations", list],
    ["Conversations by deadline", "conversations?sort=deadline", list],
    ["Conversations, filtered", `conversations?team=${team}&tag=invoice&older_than=1h`, list],
    ["Conversation", `story/${id}`, [".story li", ".contact-actions"]],
    ["Contacts", "contacts", [".long-table tbody tr"]],
    ["Contact", `contacts/${contact}`, ['.contact a[href^="#/story/"]']],
    ["Agents", "people", [".people tbody tr"]],
    ["Inbox", "inbox", [".desk .list bdi"], assignee],
    ["Reports, 28 days", "reports/month", [".plot canvas", ".breakdown tbody tr", ".turns-report tbody tr"]],
    ["Teams", "teams", ['.count-links a[href^="#/conversations"]']],
  ];
}

/** Runs in the page before its scripts, and records the time of the first frame that is complete. */
function recordCompletionTime(selectors) {
  const complete = () =>
    selectors.every((selector) => document.querySelector(selector)) &&
    !document.querySelector("[aria-busy=true]") &&
    !document.querySelector("main")?.textContent.includes("…");
  window.loadTime = new Promise((done) => {
    // A task that is queued in an animation frame runs after that frame's layout and paint.
    const check = () => (complete() ? setTimeout(() => done(performance.now())) : requestAnimationFrame(check));
    requestAnimationFrame(check);
    setTimeout(() => done(null), 30_000);
  });
}

/** Loads a URL with an empty cache, and returns the milliseconds until it is complete. */
async function measureLoadTime(browser, url, selectors, as) {
  const page = await openPage(browser, "about:blank", { as, viewport: { width: 1360, height: 850 } });
  await page.addInitScript(recordCompletionTime, selectors);
  page.pageErrors.length = 0; // about:blank has no storage for the agent's id
  await page.goto(url, { waitUntil: "commit" });
  const ms = await page.evaluate(() => window.loadTime);
  assert.ok(ms, `${url} did not show ${selectors.join(" and ")} within 30 seconds`);
  assert.deepEqual(page.pageErrors, []);
  await page.context().close();
  return Math.round(ms);
}

const median = (times) => times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)];

const printRow = (name, ...figures) => console.log(name.padEnd(28) + figures.map((figure) => String(figure).padStart(13)).join(""));

test(`load times with ${agents} agents`, async () => {
  const [node] = (await startNodes("--demo", "--agents", agents, "--nodes", "1")).nodes;
  if (servesOtherConsole) console.warn("The binary embeds another build. Files are served from dist instead, which adds to every figure.");
  const browser = await startBrowser();
  const { count } = await callApi(node, "GET", "/conversations/count?status=open&up_to=100000");
  console.log(`${agents} agents, ${count} open conversations. Milliseconds for ${loadCount} cold loads:`);
  printRow("Screen", "median", "maximum", "static file");
  for (const [name, route, selectors, as] of await listScreens(node)) {
    const [times, baseline] = [[], []];
    while (times.length < loadCount) {
      baseline.push(await measureLoadTime(browser, `${node.url}/console/icon.svg`, ["svg"]));
      times.push(await measureLoadTime(browser, `${node.url}/#/${route}`, selectors, as));
    }
    printRow(name, median(times), Math.max(...times), median(baseline));
  }
});

const conversationsPerSecond = 20;
const trafficSeconds = 20;
const teamSize = 20;

/** Creates available agents in teams of 20, each team with an inbox of the same id. Returns the teams' ids. */
async function createTeams(node) {
  const teams = Array.from({ length: Math.ceil(agents / teamSize) }, (_, n) => `team${n}`);
  for (const team of teams) {
    const people = Array.from({ length: teamSize }, (_, n) => `${team}-${n}`);
    await createDesk(node, team, people);
  }
  return teams;
}

/** Opens conversations at a steady rate, and closes each one two seconds later. */
async function sendTraffic(node, inboxes) {
  const start = Date.now();
  const handle = async (n) => {
    await sleep(start + (n * 1000) / conversationsPerSecond - Date.now());
    const { conversation } = await sendCustomerMessage(node, `Customer ${n}`, inboxes[n % inboxes.length]);
    await sleep(2000);
    await callApi(node, "POST", `/conversations/${conversation.id}/close`, {});
  };
  await Promise.all(Array.from({ length: conversationsPerSecond * trafficSeconds }, (_, n) => handle(n)));
}

test(`requests of an open tab with ${agents} agents`, async () => {
  const [node] = (await startNodes("--nodes", "1")).nodes;
  const teams = await createTeams(node);
  const browser = await startBrowser();
  const tabs = [];
  for (const [name, route, as] of [
    ["Inbox", "inbox", "team0-0"],
    ["Conversations", "conversations"],
    ["Overview", "now"],
  ]) {
    const page = await openPage(browser, `${node.url}/#/${route}`, { as, countsRequests: true, viewport: { width: 1360, height: 850 } });
    await waitUntilSettled(page);
    tabs.push({ name, page, requests: [] });
  }
  for (const { page, requests } of tabs) page.on("request", (request) => requests.push(new URL(request.url()).pathname));
  const start = Date.now();
  await sendTraffic(node, teams);
  const perMinute = (count) => Math.round((count * 60_000) / (Date.now() - start));
  console.log(`${agents} agents, ${conversationsPerSecond} conversations a second. Per minute:`);
  printRow("Screen", "requests", "all agents", "all rotations");
  for (const { name, page, requests } of tabs) {
    const count = (path) => perMinute(requests.filter((request) => request === path).length);
    printRow(name, perMinute(requests.length), count("/v1/agents"), count("/v1/rotations"));
    assert.deepEqual(page.pageErrors, []);
  }
});
