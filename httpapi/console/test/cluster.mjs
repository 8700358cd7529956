// Helpers that start real nodes and a real browser for the tests in this directory.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, beforeEach } from "node:test";
import { setTimeout } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";

// An import would first scan the whole package for its exports, which takes half a second in each test file.
const { chromium } = createRequire(import.meta.url)("playwright-core");

const repository = new URL("../../..", import.meta.url);

/** The binary that RONDO_BINARY names, or one that is built now. */
function findOrBuildBinary() {
  if (process.env.RONDO_BINARY) return process.env.RONDO_BINARY;
  const file = join(mkdtempSync(join(tmpdir(), "rondo-")), "rondo");
  execFileSync("go", ["build", "-o", file, "./cmd/rondo"], { cwd: repository, stdio: "inherit" });
  return file;
}

/** The program that the tests run. */
export const rondoBinary = findOrBuildBinary();

/** Reserves 40 ports until this process exits, and returns the first. As in scripts/ports, a UDP socket is the lock. */
export async function freePort() {
  const first = Number(process.env.RONDO_TEST_PORT ?? 32120);
  for (let port = first; port < first + 16 * 40; port += 40) {
    const lock = createSocket("udp4").unref();
    lock.bind(port + 39, "127.0.0.1");
    if ((await isListening(lock)) && (await isPortFree(port))) return port;
    lock.close();
  }
  throw new Error(`no free range of ports from ${first}: set RONDO_TEST_PORT`);
}

function isListening(socket) {
  return once(socket, "listening").then(
    () => true,
    () => false, // the port is in use
  );
}

async function isPortFree(port) {
  const server = createServer().listen(port, "127.0.0.1");
  const isFree = await isListening(server);
  server.close();
  return isFree;
}

/** Starts `rondo dev --demo`, and stops it after the tests of the file. */
export const startCluster = (...flags) => startNodes("--demo", "--traffic", "0", ...flags);

/** Starts the demo on a single node, which is faster. Use it unless a test needs a failover or a second node. */
export const startNode = (...flags) => startCluster("--nodes", "1", ...flags);

/** Starts an empty cluster. */
export async function startNodes(...flags) {
  const base = await freePort();
  const arguments_ = ["dev", "--restart-after", "0", "--port-base", String(base), ...flags];
  const dev = spawn(rondoBinary, arguments_, { stdio: ["ignore", "pipe", "inherit"] });
  let out = "";
  await new Promise((done, failed) => {
    dev.on("exit", (code) => failed(new Error(`rondo dev ended with ${code}: ${out}`)));
    dev.stdout.on("data", (text) => {
      out += text;
      if (out.includes("Ctrl-C stops all nodes")) done();
    });
  });
  after(async () => {
    dev.removeAllListeners("exit");
    dev.kill("SIGINT");
    await once(dev, "exit");
  });
  const nodes = [...out.matchAll(/^ {2}(n\d) +(http\S+) +\S+ +\S+ +(\d+) *(leader)?/gm)].map(([, id, url, pid, leads]) => ({
    id,
    url,
    pid: Number(pid),
    leads: !!leads,
  }));
  servesOtherConsole ||= !(await embedsDist(nodes[0]));
  return { out, nodes, leader: nodes.find((node) => node.leads), others: nodes.filter((node) => !node.leads) };
}

/** Makes a call, and fails unless it is answered with a yes. */
export async function callApi(node, method, path, body, headers = {}) {
  const response = await fetch(`${node.url}/v1${path}`, {
    method,
    headers: { ...headers, ...(body && { "Content-Type": "application/json" }) },
    ...(body && { body: JSON.stringify(body) }),
  });
  const data = await response.json();
  if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${JSON.stringify(data)}`);
  return data;
}

/** Lets the nodes call a host, as an operator does, and returns when they may. */
export async function allowHost({ out, nodes }, host) {
  const [, data] = /data and logs in (\S+)/.exec(out);
  for (const { id, pid } of nodes) {
    const [file, log] = ["rondo.toml", "rondo.log"].map((name) => `${data}/${id}/${name}`);
    const logged = readFileSync(log, "utf8").length;
    writeFileSync(file, `webhook_hosts = ["${host}"]\n${readFileSync(file, "utf8").replace(/^webhook_hosts = .*\n/, "")}`);
    process.kill(pid, "SIGHUP");
    while (!/configuration reloaded.*webhook_hosts/.test(readFileSync(log, "utf8").slice(logged))) await setTimeout(50);
  }
}

let messageCount = 0;

/** A customer writes to the inbox sms, whose team is sales. */
export function sendCustomerMessage(node, name, inbox = "sms", headers = {}) {
  messageCount++;
  const from = { address: `+1555${String(messageCount).padStart(7, "0")}`, name };
  return callApi(node, "POST", `/inboxes/${inbox}/messages`, { id: `T${messageCount}`, direction: "inbound", from }, headers);
}

/** Polls until `read` returns `expected`, for a change that a page has the cluster make. */
export async function eventually(read, expected) {
  for (const end = Date.now() + 20_000; Date.now() < end && !isDeepStrictEqual(await read(), expected);) await setTimeout(25);
  assert.deepEqual(await read(), expected);
}

/**
 * Opens a browser, which is closed after the tests of the file. Pages that a test opens are closed after that test,
 * because every open page reloads its data after each event of the later tests.
 */
export async function startBrowser(...flags) {
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  const fewerProcesses = ["--in-process-gpu", "--enable-features=NetworkServiceInProcess2"]; // saves a tenth of the CPU time
  const args = [...sandbox, "--disable-gpu", ...fewerProcesses, ...flags];
  // The headless shell is the same engine without the browser's own interface, and needs 40 % less CPU.
  const executablePath = process.env.CHROMIUM ?? ["/usr/bin/chromium-headless-shell", "/usr/bin/chromium"].find(existsSync);
  const browser = await chromium.launch({ executablePath, args });
  const earlier = []; // a stack, because the hooks also run for subtests
  beforeEach(() => void earlier.push(browser.contexts()));
  afterEach(async () => {
    const kept = earlier.pop();
    for (const context of browser.contexts().filter((browserContext) => !kept.includes(browserContext))) {
      await Promise.all([context, ...context.pages()].map((item) => item.unrouteAll({ behavior: "ignoreErrors" })));
      await context.close();
    }
  });
  after(() => browser.close());
  return browser;
}

/** Runs in the page, and counts its requests whose response has not been read yet. The event stream never ends, so it is left out. */
function countRequests() {
  const { fetch } = window;
  window.requests = 0;
  window.fetch = async (address, ...rest) => {
    if (String(address).includes("/v1/events")) return fetch(address, ...rest);
    window.requests++;
    try {
      const response = await fetch(address, ...rest);
      await response.clone().arrayBuffer();
      return response;
    } finally {
      window.requests--;
    }
  };
}

/**
 * Waits until a page that was opened with `countsRequests` has drawn all its data: for several frames in a row, no
 * request is pending and no loading skeleton is shown.
 */
export const waitUntilSettled = (page) =>
  page.evaluate(async () => {
    for (let quiet = 0; quiet < 4;) {
      await new Promise(requestAnimationFrame);
      quiet = window.requests === 0 && document.querySelector("h1") && !document.querySelector("[aria-busy=true]") ? quiet + 1 : 0;
    }
  });

/** Whether the binary embeds another console than the one in dist. Intercepting requests slows pages down, so it is done only then. */
export let servesOtherConsole = false;

async function embedsDist({ url }) {
  const same = async (file) => (await (await fetch(`${url}/console/${file}`)).text()) === readFileSync(`dist/${file}`, "utf8");
  return (
    await Promise.all(
      readdirSync("dist")
        .filter((file) => file !== "index.html")
        .map(same),
    )
  ).every(Boolean);
}

/** Serves a console file from dist. */
async function serveFromDist(route) {
  const path = `dist/${new URL(route.request().url()).pathname.split("/").pop()}`;
  if (!existsSync(path)) return route.continue();
  const response = await route.fetch().catch(() => undefined);
  if (!response) return route.abort(); // the node is dead, as it is in some tests
  await route.fulfill({ path, ...(response.ok() && { response }) }); // the node may not have the file yet
}

/** Opens a page, and remembers in `pageErrors` what goes wrong on it. */
export async function openPage(browser, address, { as, countsRequests, ...settings } = {}) {
  const context = await browser.newContext({ locale: "en-GB", ...settings });
  if (as) await context.addInitScript((agent) => location.host && localStorage.setItem("rondo.as", agent), as);
  if (countsRequests) await context.addInitScript(countRequests);
  if (servesOtherConsole) await context.route("**/console/*", serveFromDist);
  const page = await context.newPage();
  page.pageErrors = [];
  // The console asks before unsaved work is left. A test answers no by setting `staysOnPage`.
  page.questions = [];
  context.on("dialog", (dialog) => {
    page.questions.push(dialog.message());
    (page.staysOnPage ? dialog.dismiss() : dialog.accept()).catch(() => {}); // the page may have been closed
  });
  page.on("pageerror", (error) => page.pageErrors.push(String(error)));
  page.on("console", (message) => {
    if (/Content Security Policy|TrustedHTML/.test(message.text())) page.pageErrors.push(message.text());
  });
  await page.goto(address);
  return page;
}

/** Waits until the page has the code of every screen, and so no longer needs the node that served it. */
export function waitForPreload(page) {
  const isLoaded = () => {
    const links = [...document.querySelectorAll("link[rel=modulepreload][fetchpriority=low]")];
    return links.length > 0 && links.every((link) => performance.getEntriesByName(link.href).length > 0);
  };
  return eventually(() => page.evaluate(isLoaded), true);
}
