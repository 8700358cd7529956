// Unit tests of src/data. They need no node and no browser: npm run unit.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { effect, signal } from "@preact/signals";
import { runnerImport } from "vite";

const load = async (name) => (await runnerImport(`./src/data/${name}.ts`, { logLevel: "error", configFile: false })).module;
const [{ mergeLists, findRows, replaceRows }, { applyEdits, withoutSecrets }, { PagedList }, { Refresher }, { RowCache }, errors] =
  await Promise.all(["merge", "edits", "pagedList", "refresher", "rowCache", "errors"].map(load));

const flushPromises = () => new Promise(setImmediate);

test("merged lists keep the additions and removals of both sides, and the order of the side that reordered", () => {
  const merge = (...lists) => mergeLists((id) => id)(...lists.map((list) => [...list])).join("");
  assert.equal(merge("abc", "abcd", "bc"), "bcd");
  assert.equal(merge("abc", "cba", "abxc"), "cbxa");
  assert.equal(merge("abc", "ab", "cab"), "ab");
  assert.equal(merge("abc", "bac", "acb"), "bac");
  assert.equal(merge("a", "ax", "ax"), "ax");
});

test("edits lie on top of others' changes, and only different values for one field conflict", () => {
  const start = { name: "A", open: 1, zone: "UTC", tags: ["x"] };
  const edits = { start, from: { name: "A", open: 1, tags: ["x"] }, mine: { name: "B", open: 2, tags: ["x", "y"] } };
  const result = applyEdits({ name: "C", open: 2, zone: "CET", tags: [] }, edits, { tags: mergeLists((id) => id) });
  assert.deepEqual(result.form, { name: "B", open: 2, zone: "CET", tags: ["y"] });
  assert.deepEqual(result.conflicts, { name: "C" });
  assert.deepEqual(result.changedByOthers, ["open", "zone", "tags"]);
});

test("a stored draft has no secrets", () => {
  const mine = { url: "https://example.com", header_value: "key", secrets: { auth_token: "token" } };
  assert.deepEqual(withoutSecrets({ start: {}, from: {}, mine }).mine, { url: "https://example.com" });
});

test("a write's response replaces older versions of the same resource only", () => {
  const open = { id: "x", revision: 5, status: "open" };
  const closed = { ...open, revision: 6, status: "closed" };
  const rows = findRows({ conversation: closed, decision: { id: "1.0" }, offer: null });
  assert.deepEqual(rows, [closed]);
  const data = { row: open, list: { rows: [open] }, team: { id: "x", revision: 1, members: [] }, timeline: [{ id: "x" }] };
  const after = replaceRows(data, rows);
  assert.deepEqual(after, { ...data, row: closed, list: { rows: [closed] } });
  assert.equal(after.timeline, data.timeline);
  assert.equal(replaceRows(after, [open]), after);
  assert.deepEqual(replaceRows({ ...open, unseen: true }, [closed]), closed, "a response omits a flag that it has cleared");
});

/** A list over `server.ids`, in pages of 200 whose token is the last id of the previous page. */
function createList(count) {
  const server = { ids: Array.from({ length: count }, (_, n) => n + 1), reads: [] };
  const list = new PagedList(async (token = "0") => {
    server.reads.push(Number(token));
    const rest = server.ids.filter((id) => id > Number(token));
    const items = rest.slice(0, 200).map((id) => ({ id: String(id), revision: 1 }));
    return { items, next_page_token: rest.length > 200 ? items.at(-1).id : null };
  }, signal({}));
  const scrollTo = (row) => flushPromises(list.setVisibleRange(row, row + 20));
  return { server, list, scrollTo, shownIds: () => list.into.value.value.rows.map(({ id }) => Number(id)) };
}

test("pages load on demand, and a change reloads only the first and the visible page", async () => {
  const { server, list, scrollTo } = createList(1000);
  assert.equal((await list.refresh()).more, true);
  await scrollTo(450);
  assert.deepEqual(server.reads.splice(0), [0, 200, 400]);
  await list.refresh();
  assert.deepEqual(server.reads.splice(0), [0, 400]);
  await scrollTo(250);
  assert.deepEqual(server.reads, [200]);
});

test("rows that move between pages are neither lost nor repeated", async () => {
  const { server, list, scrollTo, shownIds } = createList(500);
  await list.refresh();
  await scrollTo(450);
  server.ids.splice(300, 1);
  server.ids.unshift(0.5);
  await list.refresh();
  await scrollTo(250);
  await scrollTo(450);
  assert.deepEqual(shownIds(), server.ids);
});

test("a page is reloaded when the page before it ends elsewhere", async () => {
  const { server, list, scrollTo, shownIds } = createList(500);
  await list.refresh();
  await scrollTo(450);
  server.ids.splice(250, 0, 250.5);
  await list.refresh(); // the last page is fresh, but starts one row too late once the second page is reloaded
  await scrollTo(250);
  await scrollTo(450);
  assert.deepEqual(shownIds(), server.ids);
});

/** A refresher on a mock clock, whose loads end when the test says so. */
function createRefresher(t, throttleMs) {
  t.mock.timers.enable({ apis: ["setTimeout", "Date"] });
  const state = { loads: [], stale: false };
  const refresher = new Refresher({
    load: () => new Promise((resolve, reject) => state.loads.push({ resolve, reject })),
    throttleMs,
    onStale: (stale) => Object.assign(state, { stale }),
  });
  const pass = (ms) => flushPromises(t.mock.timers.tick(ms));
  const finish = (how = "resolve") => flushPromises(state.loads.at(-1)[how]());
  return { refresher, state, pass, finish };
}

test("requests during a load share one more load, which a slow response does not delay", async (t) => {
  const { refresher, state, pass, finish } = createRefresher(t);
  for (let n = 0; n < 5; n++) refresher.request();
  await pass(4000);
  assert.equal(state.loads.length, 1);
  await finish();
  assert.equal(state.loads.length, 2);
  await finish();
  await pass(60_000);
  assert.equal(state.loads.length, 2);
});

test("a throttled load waits, unless it is urgent or hurried", async (t) => {
  const { refresher, state, pass, finish } = createRefresher(t, 1000);
  refresher.request();
  await finish();
  refresher.hurry();
  refresher.request();
  await pass(999);
  assert.equal(state.loads.length, 1);
  await pass(1);
  await finish();
  refresher.request(true);
  assert.equal(state.loads.length, 3);
  await finish();
  refresher.request();
  refresher.hurry();
  assert.equal(state.loads.length, 4);
});

test("failed loads are retried with backoff, and data is stale from two seconds until one succeeds", async (t) => {
  const { refresher, state, pass, finish } = createRefresher(t);
  refresher.request();
  for (const pause of [500, 1000]) {
    const count = state.loads.length;
    await finish("reject");
    await pass(pause - 1);
    assert.equal(state.loads.length, count);
    await pass(1);
    assert.equal(state.loads.length, count + 1);
  }
  await pass(499);
  assert.equal(state.stale, false);
  await pass(1);
  assert.equal(state.stale, true);
  await finish();
  assert.equal(state.stale, false);
});

test("a stopped refresher withdraws its notice and loads nothing", async (t) => {
  const { refresher, state, pass, finish } = createRefresher(t);
  refresher.request();
  await pass(2000);
  refresher.stop();
  await finish("reject");
  await pass(60_000);
  assert.deepEqual([state.stale, state.loads.length], [false, 1]);
});

async function createCache() {
  const server = { rows: new Map([..."abcdefgh"].map((id) => [id, { id, open: 0 }])), reads: [], down: false };
  const read = async (what, result) => {
    server.reads.push(what);
    if (server.down) throw new Error("down");
    return result;
  };
  const cache = new RowCache({
    idOf: (row) => row.id,
    volatile: ["open"],
    readAll: () => read("all", [...server.rows.values()]),
    readOne: (id) => read(id, server.rows.get(id)),
    getIndex: () => server.index ?? 0,
    onDue: () => {},
  });
  await cache.load();
  const loadAndListReads = async () => {
    server.reads.length = 0;
    await cache.load();
    return server.reads;
  };
  return { server, cache, loadAndListReads };
}

test("a volatile field is reloaded only while it is shown, and when it is shown again", async () => {
  const { server, cache, loadAndListReads } = await createCache();
  const shown = [];
  const show = (id) => effect(() => void shown.push(cache.rows.value.get(id).open));
  const hide = show("a");
  for (const id of "ab") server.rows.set(id, { id, open: 1 });
  cache.invalidateVolatile();
  assert.deepEqual([await loadAndListReads(), shown.at(-1)], [["a"], 1]);
  hide();
  cache.invalidateVolatile(["a"]);
  assert.deepEqual(await loadAndListReads(), []);
  show("b");
  assert.deepEqual([await loadAndListReads(), shown.at(-1)], [["b"], 1]);
});

test("a row that appears on the screen is reloaded only if the log has advanced", async () => {
  const { server, cache, loadAndListReads } = await createCache();
  effect(() => void cache.rows.value.get("a").open);
  assert.deepEqual(await loadAndListReads(), []);
  server.index = 1;
  effect(() => void cache.rows.value.get("b").open);
  assert.deepEqual(await loadAndListReads(), ["b"]);
  assert.deepEqual(cache.shownIds.value, ["a", "b"]);
});

test("a subscriber is told of a gap only if the stream has advanced without its topics", async () => {
  const subscriptions = new (await load("subscriptions")).Subscriptions();
  const gaps = [];
  const subscribe = (topic) => subscriptions.set({ onGap: () => gaps.push(topic) }, { events: [], changes: [topic] });
  subscribe("team:covered");
  subscriptions.setCoverage(subscriptions.listWanted());
  subscribe("team:early");
  subscriptions.noteAdvance();
  subscribe("team:late");
  assert.deepEqual(gaps, []);
  subscriptions.setCoverage(subscriptions.listWanted());
  assert.deepEqual(gaps, ["team:early"]);
});

test("few rows load one by one and many as a list, and rows stay due after a failure", async () => {
  const { server, cache, loadAndListReads } = await createCache();
  server.rows.delete("a");
  cache.invalidate("a");
  server.down = true;
  await assert.rejects(cache.load());
  server.down = false;
  assert.deepEqual([await loadAndListReads(), cache.rows.value.has("a")], [["a"], false]);
  for (const id of "bcdef") cache.invalidate(id);
  assert.deepEqual(await loadAndListReads(), ["all"]);
});

test("a load that began before a write does not revert it", async () => {
  const { cache } = await createCache();
  cache.invalidate();
  const loading = cache.load();
  cache.put({ id: "a", open: 7 });
  await loading;
  assert.equal(cache.rows.value.get("a").open, 7);
});

test("validation errors take limits and values from their fields, whatever the wording", () => {
  const describe = (error) => errors.describeFieldError({ detail: 'from 7 to 8, or "other"', pointer: "/x", ...error });
  assert.equal(describe({ code: "out_of_range", min: 0, max: 9 }), "Enter a number from 0 to 9.");
  assert.equal(describe({ code: "too_long", max: 64 }), "Enter at most 64 characters.");
  assert.equal(describe({ code: "unknown_team", value: "x" }), "The team “x” does not exist.");
});

test("validation errors are worded from their code, and named by their field", () => {
  const describe = (code, detail, facts) => errors.describeFieldError({ code, detail, pointer: "/x", ...facts });
  const range = "0 is out of range; it must be from 1 to 100000, or null for no limit";
  assert.equal(describe("out_of_range", range, { min: 1, max: 100000 }), "Enter a number from 1 to 100,000.");
  assert.equal(describe("too_long", "70 characters, but at most 64 are allowed", { max: 64 }), "Enter at most 64 characters.");
  assert.equal(describe("unknown_team", 'there is no team "x"; create it first', { value: "x" }), "The team “x” does not exist.");
  assert.equal(describe("from_a_newer_release", "use another value"), "Use another value.");
  const summary = errors.summarizeFieldErrors(
    { "/capacity/open": "A.", "/members/0": "B.", "": "C." },
    { open: "Capacity", members: "Members" },
  );
  assert.equal(summary, "Capacity: A. Members: B. C.");
});

test("every finding of a rule and every failure of a connector has a German text", async () => {
  const { de } = await load("../texts/de");
  const constants = (path, type) =>
    [...readFileSync(path, "utf8").matchAll(new RegExp(` ${type} += "(\\w+)"`, "g"))].map(([, code]) => code);
  const [findings, failures] = [
    constants("../../fsm/query/rulelint/codes.go", "Code"),
    constants("../connectors/provider/failure.go", "Reason"),
  ];
  assert.ok(findings.includes("team_empty") && failures.includes("unauthorized"));
  assert.deepEqual(
    findings.filter((code) => !de.errors.fields[code] && !de.forms.rules.warnings[code]),
    [],
  );
  assert.deepEqual(
    failures.filter((code) => !de.errors.diagnostics[code]),
    [],
  );
});
