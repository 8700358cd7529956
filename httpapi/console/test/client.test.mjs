// The library as a stranger has it: packed, installed into an empty folder, and used from there.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { createServer as createTLSServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import { allowHost, callApi, sendCustomerMessage, startCluster } from "./cluster.mjs";

const cluster = await startCluster();
const node = cluster.leader;
const origins = [node, ...cluster.others].map(({ url }) => url);
const consoleDir = fileURLToPath(new URL("..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "rondo-client-"));
after(() => rmSync(folder, { recursive: true }));
const settings = { cwd: folder, encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], timeout: 300_000 };
const runProgram = (program, ...words) => execFileSync(program, words, settings);

let Rondo;
let Refusal;

before(async () => {
  const [packed] = JSON.parse(runProgram("npm", "pack", "--silent", "--json", join(consoleDir, "client")).replace(/^[^[]*/, ""));
  writeFileSync(join(folder, "package.json"), '{ "private": true, "type": "module" }');
  runProgram("npm", "install", "--silent", "--offline", "--no-audit", "--no-fund", `./${packed.filename}`);
  ({ Rondo, Refusal } = await import(pathToFileURL(join(folder, "node_modules/@rondohq/client/dist/rondo.js"))));
});

test("the manual's examples have the right types, run, and handle a blocked sender", { timeout: 120_000 }, async (t) => {
  const crm = createServer((_, response) => response.end()).listen(0, "127.0.0.1");
  t.after(() => crm.close());
  await once(crm, "listening");
  const crmHost = `127.0.0.1:${crm.address().port}`;
  await allowHost(cluster, crmHost);
  const delivered = once(crm, "request");

  const manual = readFileSync(join(consoleDir, "../manual/api.md"), "utf8");
  const documented = [...manual.matchAll(/```js\n(.*?)```/gs)].map(([, example]) => example);
  // These programs are not in the manual. They cover the packed client's types for resources, webhooks, forms, events and batches.
  const others = ["share_leads", "follow_assignments", "import_contacts"].map((name) =>
    readFileSync(join(consoleDir, `test/${name}.txt`), "utf8").replace("https://crm.example.com", `http://${crmHost}`),
  );
  const examples = [...documented, ...others].map((example) =>
    origins.reduce((text, origin, index) => text.replaceAll(`http://127.0.0.1:46${index}0`, origin), example),
  );
  const expectedLines = [
    /^(Assigned to|Queued in) .*language es\)\.\n$/,
    /^Signing secret: whsec_\S+\nAssigned to dan by round robin \(demos\)\.\n$/,
    /^assignment\.changed \w+\n$/,
    /^1 201\n2 invalid\n3 201\n$/,
  ];
  assert.equal(examples.length, expectedLines.length);
  const files = examples.map((_, i) => `example${i}.js`);
  for (const [i, file] of files.entries()) {
    writeFileSync(join(folder, file), examples[i]);
    assert.match(runProgram("node", file), expectedLines[i]);
  }
  await delivered;
  const strict = ["--allowJs", "--checkJs", "--strict", "--noEmit", "--target", "es2022", "--module", "nodenext", "--types", ""];
  runProgram(join(consoleDir, "node_modules/.bin/tsc"), ...strict, ...files);

  const rondo = new Rondo({ nodes: origins });
  const spammer = { name: "Spam", addresses: ["spam@example.com"], blocked: true };
  await rondo.call("PUT /v1/contacts/{id}", { path: { id: "spam" }, body: spammer });
  for (const example of examples.slice(0, 2)) {
    writeFileSync(join(folder, "blocked.js"), example.replace("SM14", "SM15").replace(/address: ".*?"/, 'address: "spam@example.com"'));
    assert.equal(runProgram("node", "blocked.js"), "The sender is blocked.\n");
  }
  await rondo.call("DELETE /v1/webhooks/{id}", { path: { id: "demos" } });
});

test("a CommonJS program with the released types compiles and runs", () => {
  const program = `import { type Decision, Rondo } from "@rondohq/client";
    const rondo = new Rondo({ nodes: ["${node.url}"] });
    export const handOff = () => rondo.call("POST /v1/conversations/{id}/handoff", { path: { id: "c1" } });
    const body = { id: "m1", from: { address: "+15550198" }, subject: "Order 77", text: "Hello" };
    export const submit = () => rondo.call("POST /v1/inboxes/{id}/messages", { path: { id: "sms" }, body });
    export const listSkipped = (decision: Decision): string[] => decision.passed_over.map(({ agent }) => agent);
    rondo.all("GET /v1/rules/fields", {}).then(({ items }) => console.log(items.length > 0));`;
  writeFileSync(join(folder, "program.cts"), program);
  runProgram(
    join(consoleDir, "node_modules/.bin/tsc"),
    "--strict",
    "--target",
    "es2022",
    "--module",
    "node16",
    "--types",
    "",
    "program.cts",
  );
  assert.equal(runProgram("node", "program.cjs"), "true\n");
});

test("the version changes with the contents, and only then", () => {
  cpSync(join(consoleDir, "client"), join(folder, "source"), { recursive: true });
  const raiseVersion = () => {
    runProgram("node", "source/raise_version.mjs");
    return JSON.parse(readFileSync(join(folder, "source/package.json"), "utf8")).version;
  };
  const first = raiseVersion();
  assert.equal(raiseVersion(), first);
  appendFileSync(join(folder, "source/schema.ts"), "export type Added = string;");
  assert.notEqual(raiseVersion(), first);
});

test("all() sends no parameter that a list rejects", async () => {
  const rondo = new Rondo({ nodes: origins });
  const schema = readFileSync(join(consoleDir, "client/schema.ts"), "utf8");
  const lists = [...schema.matchAll(/^ {2}"(GET [^"]+)": \{.*?^ {4}answer: (.*?);/gms)].filter(([, , answer]) => answer.endsWith("Page"));
  assert.ok(lists.length >= 40, `only ${lists.length} lists`);
  for (const [, name] of lists) {
    const query = name === "GET /v1/customers" ? { conversations: "none" } : {};
    await rondo.all(name, { path: { id: "none" }, query }).catch((error) => assert.equal(error.problem?.status, 404, `${name}: ${error}`));
  }
});

test("a long poll outlasts the timeout of an attempt", async () => {
  const rondo = new Rondo({ nodes: origins, onTrouble: (trouble) => assert.fail(trouble?.code) });
  const path = { id: "quiet" };
  const { index } = await rondo.call("PUT /v1/agents/{id}", { path, body: { name: "Quiet" } });
  const { data } = await rondo.call("GET /v1/agents/{id}", { path, query: { min_index: index, wait: "5s500ms" } });
  assert.equal(data.name, "Quiet");
});

test("a no has its code, and its fields", async () => {
  const rondo = new Rondo({ nodes: origins });
  const pending = rondo.call("PUT /v1/agents/{id}", { path: { id: "zoe" }, body: { name: "Zoë", limits: { open: -1 } } });
  await assert.rejects(pending, (error) => {
    assert.ok(error instanceof Refusal);
    assert.equal(error.problem.status, 400);
    assert.equal(error.fields[0].pointer, "/limits/open");
    return error.code !== "" && error.detail !== "";
  });
  await assert.rejects(rondo.call("GET /v1/agents/{id}", { path: { id: "zoe" } }), { name: "Refusal", code: "not_found" });
  assert.throws(() => new Rondo({ nodes: [] }), /at least one URL/);
});

test("an untrusted certificate ends a request, a stream and a batch, and names the fix", async (t) => {
  const make = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=localhost -keyout tls.key -out tls.crt";
  execFileSync("openssl", make.split(" "), { cwd: folder, stdio: "ignore" });
  const [key, cert] = ["tls.key", "tls.crt"].map((name) => readFileSync(join(folder, name)));
  const server = createTLSServer({ key, cert }, (_, response) => response.end()).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const untrusted = `https://127.0.0.1:${server.address().port}`;
  const rondo = new Rondo({ nodes: [untrusted] });
  const want = { name: "Untrusted", message: /self.signed certificate.*NODE_EXTRA_CA_CERTS/ };
  await assert.rejects(rondo.call("GET /v1/agents", {}), want);
  await assert.rejects(rondo.events({ signal: AbortSignal.timeout(10_000) }).next(), want);
  const writes = [{ method: "PUT", path: "/v1/agents/zoe", body: { name: "Zoë" } }];
  await assert.rejects(rondo.batch(writes, { signal: AbortSignal.timeout(10_000) }).next(), want);
  await new Rondo({ nodes: [untrusted, node.url] }).call("GET /v1/agents", {}); // one trusted node is enough
});

/** Stands before a node, and hangs up instead of handing on the first answer to each change. */
async function startResponseDroppingProxy(origin) {
  const lost = new Set();
  const server = createServer((pending, response) => {
    const key = pending.headers["idempotency-key"];
    const on = request(origin + pending.url, { method: pending.method, headers: pending.headers }, (received) => {
      if (key && !lost.has(key)) {
        lost.add(key);
        received.resume().on("end", () => response.destroy());
      } else {
        response.writeHead(received.statusCode, received.headers);
        received.pipe(response);
      }
    });
    pending.pipe(on);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close());
  return { url: `http://127.0.0.1:${server.address().port}`, lost };
}

/**
 * Starts a proxy that passes requests to the leader at once, but holds the responses back for `delayMs`. It responds
 * to /readyz with `readiness`, or not at all. With `freezesStream`, only the start of a response gets through.
 */
async function startFaultyNode(t, { readiness, delayMs = 60_000, freezesStream = false } = {}) {
  const faulty = { requests: 0, probes: 0 };
  const server = createServer((incoming, response) => {
    if (incoming.url === "/readyz") {
      faulty.probes++;
      if (readiness) response.writeHead(readiness).end();
      return;
    }
    faulty.requests++;
    const outgoing = request(node.url + incoming.url, { method: incoming.method, headers: incoming.headers }, (received) => {
      response.writeHead(received.statusCode, received.headers);
      if (freezesStream) received.once("data", (start) => response.write(start));
      else setTimeout(() => received.pipe(response), delayMs).unref();
    });
    outgoing.on("error", () => response.destroy());
    response.on("close", () => outgoing.destroy());
    incoming.pipe(outgoing);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close().closeAllConnections());
  faulty.url = `http://127.0.0.1:${server.address().port}`;
  return faulty;
}

test("a write leaves a frozen or unready node within its deadline, and is applied once", async (t) => {
  const limits = { signal: () => ({ signal: AbortSignal.timeout(4_500) }), timeout: () => ({ timeout: 4_500 }) };
  for (const readiness of [undefined, 503]) {
    for (const [name, limit] of Object.entries(limits)) {
      const [first, second] = [await startFaultyNode(t, { readiness }), await startFaultyNode(t, { readiness })];
      const rondo = new Rondo({ nodes: [first.url, second.url, node.url] });
      // A second creation would be rejected.
      await rondo.call("PUT /v1/agents/{id}", { path: { id: `${name}-${readiness}` }, body: { name } }, { create: true, ...limit() });
      assert.deepEqual([first.requests, second.requests, rondo.node], [1, 0, node.url]);
    }
  }
});

test("a form without an id is submitted once, though two nodes get it", async (t) => {
  const unready = await startFaultyNode(t, { readiness: 503 });
  const connect = () => new Rondo({ nodes: [unready.url, node.url] });
  const direct = new Rondo({ nodes: [node.url] });
  const { index } = await direct.call("PUT /v1/inboxes/{id}", { path: { id: "site" }, body: { name: "Site" } });
  const body = { form: "demo", from: { address: "kim@example.com" } };
  await connect().call("POST /v1/inboxes/{id}/forms", { path: { id: "site" }, body });
  for await (const { refusal } of connect().batch([{ method: "POST", path: "/v1/inboxes/site/forms", body }])) assert.ifError(refusal);
  await direct.call("PUT /v1/agents/{id}", { path: { id: "marker" }, body: { name: "Marker" } });
  let submissions = 0;
  for await (const event of direct.events({ after: `${index}` })) {
    if (event.subject === "agents/marker") break;
    if (event.type === "form.submitted") submissions++;
  }
  assert.deepEqual([unready.requests, submissions], [2, 2]);
});

test("a signal that aborts before the first check still moves later requests", { timeout: 30_000 }, async (t) => {
  const frozen = await startFaultyNode(t);
  const timedOut = new Rondo({ nodes: [frozen.url, node.url] });
  await assert.rejects(timedOut.call("GET /v1/agents", {}, { signal: AbortSignal.timeout(50) }), { name: "TimeoutError" });
  assert.equal(timedOut.node, node.url);

  const cancelled = new Rondo({ nodes: [frozen.url, node.url] });
  const controller = new AbortController();
  const pending = cancelled.call("GET /v1/agents", {}, { signal: controller.signal });
  controller.abort();
  await assert.rejects(pending, { name: "AbortError" });
  while (cancelled.node !== node.url) await sleep(50, undefined, { signal: t.signal });
});

test("the timeout limits retries, and does not interrupt an attempt", async (t) => {
  const rondo = new Rondo({ nodes: [(await startFaultyNode(t, { delayMs: 600 })).url] });
  const write = rondo.call("PUT /v1/agents/{id}", { path: { id: "late" }, body: { name: "Late" } }, { timeout: 200, key: "late" });
  assert.equal((await write).data.name, "Late");
});

test("slow requests stay on a ready node, or if no node is ready, and share their probes", async (t) => {
  for (const readiness of [200, 503]) {
    const [slow, other] = [await startFaultyNode(t, { readiness, delayMs: 1_500 }), await startFaultyNode(t, { readiness })];
    const rondo = new Rondo({ nodes: [slow.url, other.url] });
    await Promise.all(Array.from({ length: 20 }, () => rondo.call("GET /v1/agents", {})));
    assert.deepEqual([slow.requests, other.requests], [20, 0]);
    assert.ok(slow.probes > 0 && slow.probes <= 10, `${slow.probes} probes`);
  }
});

test("an operation on the cluster is not sent to a second node while the first works on it", async (t) => {
  const [unready, ready] = [await startFaultyNode(t, { readiness: 503, delayMs: 1_500 }), await startFaultyNode(t, { readiness: 200 })];
  const rondo = new Rondo({ nodes: [unready.url, ready.url] });
  await assert.rejects(rondo.call("POST /v1/cluster/transfer", { body: { to: "nobody" } }), { name: "Refusal" });
  assert.deepEqual([unready.requests, ready.requests], [1, 0]);
});

test("a batch and an open event stream leave a frozen node before their idle timeouts", async (t) => {
  const signal = AbortSignal.timeout(15_000);
  const reader = new Rondo({ nodes: [(await startFaultyNode(t, { freezesStream: true })).url, node.url] });
  const writer = new Rondo({ nodes: [(await startFaultyNode(t)).url, node.url] });
  const stop = new AbortController();
  const opened = [];
  const onOpen = (url) => {
    opened.push(url);
    if (url === node.url) stop.abort();
  };
  const following = reader.follow({ onOpen, onEvent() {}, onReset() {} }, AbortSignal.any([signal, stop.signal]));
  const statuses = [];
  for await (const { status } of writer.batch([{ method: "PUT", path: "/v1/agents/batched", body: { name: "B" } }], { signal })) {
    statuses.push(status);
  }
  await following;
  assert.deepEqual([statuses, opened, signal.aborted], [[201], reader.settings.nodes, false]);
});

test("a change whose answer was lost is not made again", async () => {
  const { conversation } = await sendCustomerMessage(node, "Ann Lee");
  const { url, lost } = await startResponseDroppingProxy(node.url);
  const rondo = new Rondo({ nodes: [url] });
  const { index } = await rondo.call("GET /v1/conversations/{id}", { path: { id: conversation.id } });
  for (const id of ["one", "two"]) {
    await rondo.call("POST /v1/conversations/{id}/notes", { path: { id: conversation.id }, body: { id } });
  }
  assert.equal(lost.size, 2);
  await rondo.call("POST /v1/conversations/{id}/close", { path: { id: conversation.id }, body: {} });
  const received = [];
  for await (const event of rondo.events({ after: `${index}`, only: { conversation: conversation.id } })) {
    received.push(event.type);
    if (event.type === "conversation.closed") break;
  }
  assert.deepEqual(received, ["conversation.noted", "conversation.noted", "conversation.closed"]);
});

test("each change of a batch has its answer in order, though answers are cut off, and is made once", { timeout: 60_000 }, async () => {
  let calls = 0;
  const server = createServer((pending, response) => {
    const on = request(node.url + pending.url, { method: pending.method, headers: pending.headers }, (received) => {
      response.writeHead(received.statusCode, received.headers);
      if (++calls % 2) {
        let whole = "";
        received
          .on("data", (part) => (whole += part))
          .on("end", () => response.write(whole.slice(0, whole.length / 3), () => response.destroy()));
      } else received.pipe(response);
    });
    pending.pipe(on);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  after(() => server.close());
  const rondo = new Rondo({ nodes: [`http://127.0.0.1:${server.address().port}`] });
  async function* writes() {
    for (let i = 0; i < 1200; i++)
      yield { method: "POST", path: "/v1/conversations", body: { inbox: "sms", direction: "outbound", from: { address: `many-${i}` } } };
  }
  const ids = [];
  let replayed = 0;
  for await (const written of rondo.batch(writes())) {
    assert.equal(written.line, ids.length + 1);
    assert.equal(written.refusal, undefined);
    ids.push(written.body.conversation.id);
    replayed += written.replayed;
  }
  assert.equal(new Set(ids).size, 1200);
  assert.ok(replayed > 0);
});

test("a stream says that events are missing, and goes on", { timeout: 30_000 }, async () => {
  const rondo = new Rondo({ nodes: origins });
  const stream = rondo.events({ after: "99999999.0", only: { types: ["conversation.opened"] } });
  const { value: missing } = await stream.next();
  assert.equal(missing.type, "stream.reset");
  assert.equal(missing.reason, "unknown");
  const { conversation } = await sendCustomerMessage(node, "Ben Orr");
  assert.equal((await stream.next()).value.data.conversation, conversation.id);
  await stream.return();
});

test("while the leader dies, each change is made once and each event told once", { timeout: 60_000 }, async (t) => {
  const rondo = new Rondo({ nodes: origins });
  const { index } = await rondo.call("GET /v1/teams/{id}", { path: { id: "sales" } });
  const ended = new AbortController();
  t.after(() => ended.abort());
  const received = [];
  const listening = (async () => {
    const only = { types: ["conversation.opened", "conversation.noted"] };
    for await (const event of rondo.events({ after: `${index}`, only, signal: ended.signal })) {
      received.push(event);
      if (received.length === 80) setTimeout(() => ended.abort(), 300); // long enough for one too many
    }
  })();
  const created = await Promise.all(
    Array.from({ length: 40 }, async (_, i) => {
      const from = { address: `+1556${String(i).padStart(7, "0")}` };
      const message = { path: { id: "sms" }, body: { id: `F${i}`, direction: "inbound", from } };
      const { data } = await rondo.call("POST /v1/inboxes/{id}/messages", message);
      if (i === 20) process.kill(node.pid, "SIGKILL");
      await rondo.call("POST /v1/conversations/{id}/notes", { path: { id: data.conversation.id }, body: { id: `N${i}` } });
      return data.conversation.id;
    }),
  );
  await listening;
  for (const type of ["conversation.opened", "conversation.noted"]) {
    const about = received.filter((event) => event.type === type).map((event) => event.data.conversation);
    assert.deepEqual(about.sort(), created.toSorted(), type);
  }
  const positions = received.map(({ id }) => id.split(".").map(Number));
  assert.deepEqual(
    positions,
    positions.toSorted(([a, b], [c, d]) => a - c || b - d),
    "in order",
  );
  assert.equal((await callApi(cluster.others[0], "GET", "/teams/sales")).id, "sales");
});
