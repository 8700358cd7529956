// The German timeline says everything that the English one says.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";
import { inEveryView } from "./views.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...request) => callApi(node, ...request);
await createDesk(node, "Vega", ["Quilla", "Xaver", "Yrsa"]);
await createDesk(node, "Lyra", ["Zeno"]);

/** The names and texts of the samples, and all numbers. */
const facts = /Quilla|Xaver|Yrsa|Zeno|Vega|Lyra|Orion|Nimbus|Kumquat|Lapland|kiwi|mango|papaya|lychee|\d+/g;

/** These events have no conversation and cause no decision, so they need no German text. */
const neverInTimeline = new RegExp(
  "^((term|node|cluster|access|token|view|checkpoint|outgoing|routing|notifications|connector|criteria|rules|rotation|queue|allowance|window|fallback)\\.|" +
    "webhook\\.(changed|removed|stopped|missed)|turn\\.(skip|credited)|contact\\.(un)?followed|" +
    "agent\\.(presence_plan|preferences|invited|password|signed_in|wrap_up_started))",
);

async function readEntries(page) {
  await page.locator(".story li").first().waitFor();
  return page.locator(".story li > div > p:first-child").allTextContents();
}

/** Returns what the German entries lack: a name or number, a translation, or a difference that the English ones have. */
function findOmissions(english, german) {
  assert.equal(german.length, english.length);
  const meanings = new Map();
  return english.flatMap((sentence, at) => {
    const translation = german[at];
    const other = meanings.get(translation) ?? sentence;
    meanings.set(translation, sentence);
    const missing = (sentence.match(facts) ?? []).filter((fact) => !translation.match(facts)?.includes(fact));
    if (translation === sentence || /[{}[\]_]/.test(translation)) missing.push("a translation");
    if (other !== sentence) missing.push(`a difference from "${other}"`);
    return missing.length ? [`"${translation}" lacks ${missing.join(", ")} of "${sentence}"`] : [];
  });
}

test("every kind of event, decision, note and reason", async () => {
  const file = join(mkdtempSync(join(tmpdir(), "rondo-")), "samples.json");
  const env = { ...process.env, RONDO_TIMELINE_SAMPLES: file };
  execFileSync("go", ["test", "-vet=off", "-count=1", "-run", "TestTimelineEntriesHaveFacts", "../internal/conversations"], { env });
  const moments = JSON.parse(readFileSync(file, "utf8")).filter(({ facts }) => !neverInTimeline.test(facts.occasion ?? ""));
  assert.ok(moments.length > 300, `there are only ${moments.length} samples`);
  const { id } = (await sendCustomerMessage(node, "Kim", "lyra")).conversation;
  const read = async (locale) => {
    const page = await openPage(browser, "about:blank", { locale });
    await page.route("**/story*", (route) => route.fulfill({ json: { conversation: id, moments } }));
    await page.goto(`${node.url}/#/story/${id}`);
    return readEntries(page);
  };
  assert.deepEqual(findOmissions(await read("en-GB"), await read("de-DE")), []);
});

test("a note, a snooze, a message that reopens, a transfer, a release and a return", async () => {
  const { id, assignee } = (await sendCustomerMessage(node, "Lou", "vega")).conversation;
  const act = (action, body) => api("POST", `/conversations/${id}/${action}`, body, { "Rondo-Actor": `agent:${assignee}` });
  await act("notes", { id: "n", text: "Kumquat" });
  await act("snooze", { until: new Date(Date.now() + 3 * 86_400_000).toISOString() });
  await act("messages", { id: "again", direction: "inbound" });
  await api("PUT", `/conversations/${id}/team`, { team: "lyra" }, { "Rondo-Actor": `agent:${assignee}` });
  await api("POST", "/agents/zeno/release", { to: "requeue" });
  await api("PUT", "/agents/zeno/presence", { status: "available" });
  let english;
  await inEveryView(browser, `${node.url}/#/story/${id}`, async (page, say) => {
    const entries = await readEntries(page);
    english ??= entries;
    assert.match(entries.join(" "), say(/Reopened by a message.*released Zeno/, /Durch eine Nachricht wieder geöffnet.*aus dem Dienst/));
    if (say(false, true)) assert.deepEqual(findOmissions(english, entries), []);
  });
});
