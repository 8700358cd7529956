// `bench day` simulates consoles from scripts/bench/day_consoles.json. These tests fail if the real console subscribes to
// other topics, reads something else after a change, or reads at another pace.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes, waitUntilSettled } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const { leader: node } = await startNodes("--nodes", "1");
const browser = await startBrowser();
const teams = [];
for (const letter of "abcdefg") teams.push(await createDesk(node, `Team${letter}`, [`Agent${letter}`]));
await callApi(node, "PUT", "/agents/boss", { name: "Boss", role: "supervisor" });
await sendCustomerMessage(node, "First Customer", teams[0]);
const cards = teams.slice(0, 6);

function loadModel(screen, me) {
  const values = { me, team: teams[0], cards: cards.map((team) => `rotation:${team}`).join() };
  const text = readFileSync("../../scripts/bench/day_consoles.json", "utf8");
  return JSON.parse(text.replace(/\{(me|team|cards)\}/g, (_, name) => values[name]))[screen];
}

/** Runs in the page. Replaces the stream with one that the test writes, and records the other requests. */
function interceptRequests() {
  const { fetch } = window;
  const responses = new Map();
  let stream;
  let index = 1;
  const write = (text) => stream.enqueue(new TextEncoder().encode(`${text}\n\n`));
  window.sent = [];
  window.sendPulse = (topics) => {
    if (topics.length) index++;
    const changes = { topics: Object.fromEntries(topics.map((topic) => [topic, index])), unassigned: { count: 77, exact: true } };
    if (topics.length) write(`event: changes\ndata: ${JSON.stringify(changes)}`);
    write(`id: ${index}.0\ndata:`);
  };
  window.fetch = async (address, options) => {
    const url = new URL(address);
    if (url.pathname === "/v1/events") {
      window.subscribed = Object.fromEntries(url.searchParams);
      const start = (controller) => {
        stream = controller;
        options.signal.addEventListener("abort", () => controller.error(options.signal.reason));
        window.sendPulse([]);
      };
      return new Response(new ReadableStream({ start }));
    }
    window.sent.push(address);
    url.searchParams.delete("min_index"); // the indexes are made up
    if (!responses.has(url.href)) responses.set(url.href, await (await fetch(url.href, options)).text());
    return { status: 200, headers: new Headers({ "Rondo-Index": index }), text: async () => responses.get(url.href) };
  };
}

function normalize(address) {
  const { pathname, searchParams } = new URL(address);
  if (searchParams.get("min_index") !== "0") searchParams.delete("min_index");
  if (searchParams.has("from")) searchParams.set("from", "{today}");
  searchParams.sort();
  return decodeURIComponent(`${pathname}?${searchParams}`);
}

function expectedAddress(read, ids) {
  const path = ((ids.length === 1 && read.path_for_one) || read.path).replace("{ids}", ids.join());
  return normalize(
    `${node.url}/v1${path}${path.includes("?") ? "&" : "?"}consistency=stale&min_index=${read.min_index === "none" ? 0 : 1}`,
  );
}

/** Lets virtual time pass, with a pulse before each step. Returns the requests. */
async function runPulses(page, topics, steps, stepMs) {
  for (let step = 0; step < steps; step++) {
    await page.evaluate((changed) => window.sendPulse(changed), topics);
    await page.clock.fastForward(stepMs);
    await eventually(() => page.evaluate(() => window.requests), 0);
  }
  const sent = await page.evaluate(() => window.sent.splice(0));
  return sent.map(normalize);
}

const sortUnique = (items) => [...new Set(items)].sort();

for (const [screen, me] of Object.entries({ agent: "agenta", overview: "boss" })) {
  test(`the benchmark's model of the screen "${screen}" matches the console`, async () => {
    const model = loadModel(screen, me);
    const topics = sortUnique(model.reads.flatMap(({ on }) => on.split(",")));
    const page = await openPage(browser, "about:blank", { as: me, countsRequests: true, timezoneId: "UTC" });
    await page.addInitScript(interceptRequests);
    await page.clock.install();
    await page.goto(`${node.url}/${model.page}`);
    await page.getByText("First Customer").first().waitFor();
    await waitUntilSettled(page);
    const changes = sortUnique([...topics, ...model.other_changes.split(",")]).join();
    await eventually(() => page.evaluate(() => window.subscribed), { topics: model.events, changes });
    await page.evaluate(() => window.sendPulse([]));
    await page.clock.pauseAt((await page.evaluate(() => Date.now())) + 16_000);
    await runPulses(page, [], 2, 1000);

    const polled = model.reads.filter((read) => read.poll_ms).map((read) => expectedAddress(read, []));
    const listUnpolled = (addresses) => sortUnique(addresses).filter((address) => !polled.includes(address));
    for (const topic of topics) {
      const sent = [...(await runPulses(page, [topic], 1, 1000)), ...(await runPulses(page, [], 1, 1000))];
      const reads = model.reads.filter(({ on }) => on.split(",").includes(topic));
      const expected = reads.map((read) => expectedAddress(read, [topic.split(":")[1]]));
      assert.deepEqual(listUnpolled(sent), listUnpolled(expected), `the reads after a change of ${topic}`);
    }

    const stepMs = 200;
    const steps = (Math.max(...model.reads.map((read) => read.pause_ms)) + 3000) / stepMs;
    const sent = await runPulses(page, [...topics, "unassigned"], steps, stepMs);
    if (screen === "agent") await page.getByRole("link", { name: "Unassigned 77" }).waitFor();
    const expected = model.reads.map((read) => expectedAddress(read, cards));
    assert.deepEqual(sortUnique(sent), sortUnique(expected), "the reads while everything changes");
    for (const [at, read] of model.reads.entries()) {
      const got = sent.filter((address) => address === expected[at]).length;
      const polls = read.poll_ms ? (steps * stepMs) / read.poll_ms : 0;
      const want = (steps * stepMs) / Math.max(read.pause_ms, stepMs);
      // The period can begin anywhere in a pause, and the Overview also reloads once a minute.
      assert.ok(got >= Math.floor(want) - 1 && got <= Math.ceil(want + polls) + 1, `${read.path}: got ${got} requests, want about ${want}`);
    }
    assert.deepEqual(page.pageErrors, []);
  });
}
