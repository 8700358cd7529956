// Ten thousand conversations and five hundred people: only what is seen is there, all can be
// reached, and it is said how long the frames took while they scrolled.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";
import { openPage, rondoBinary, startBrowser, startNode } from "./cluster.mjs";

const cluster = await startNode();
const { url } = cluster.leader;
const [conversations, people] = [10_000, 500];

const folder = mkdtempSync(join(tmpdir(), "rondo-"));
after(() => rmSync(folder, { recursive: true }));
const importCsv = async (kind, header, rows) => {
  const file = join(folder, `${kind}.csv`);
  writeFileSync(file, [header, ...rows].join("\n"));
  await promisify(execFile)(rondoBinary, ["import", kind, file, "--server", url], { maxBuffer: 1e8 });
};
const writers = Array.from(
  { length: conversations },
  (_, index) => `c${index},sms,+1555${String(index).padStart(7, "0")},Customer ${index},chris`,
);
await Promise.all([
  importCsv("conversations", "id,inbox,phone,name,assignee", writers),
  importCsv(
    "agents",
    "id,name",
    Array.from({ length: people }, (_, index) => `p${index},Person ${index}`),
  ),
]);
const browser = await startBrowser();

/** Scrolls a box to its end, as far as it grows, and says which rows were there and how many at once. */
function scrollToEnd(box) {
  return box.evaluate(async (list) => {
    const seen = new Set();
    let max = 0;
    const frame = () => new Promise(requestAnimationFrame);
    for (let still = 0; still < 60;) {
      const rows = Array.from(list.querySelectorAll("li, tbody tr"), (row) => row.ariaPosInSet ?? row.ariaRowIndex);
      max = Math.max(max, rows.length);
      for (const row of rows) seen.add(row);
      const before = list.scrollTop;
      list.scrollTop += list.clientHeight;
      await frame();
      still = list.scrollTop === before ? still + 1 : 0; // the next page may be on its way
    }
    return { seen: seen.size, most: max };
  });
}

/** How long frames take, in milliseconds, while a box scrolls as fast as by a wheel. */
function measureFrameTimes(box) {
  return box.evaluate(async (list) => {
    const took = [];
    let last = await new Promise(requestAnimationFrame);
    list.scrollTop = 0;
    for (let index = 0; index < 300; index++) {
      list.scrollTop += 120;
      const now = await new Promise(requestAnimationFrame);
      took.push(now - last);
      last = now;
    }
    took.sort((a, b) => a - b);
    return { median: took[150].toFixed(1), "95th": took[285].toFixed(1), longest: took[299].toFixed(1) };
  });
}

for (const [name, screen, box, count] of [
  ["conversations", "conversations", ".conversations", conversations],
  ["people", "people", ".many", people + 11],
])
  test(`${count} ${name} scroll, and all are reached`, async (t) => {
    const page = await openPage(browser, `${url}/#/${screen}`, { as: "chris" });
    const list = page.locator(box);
    await list.waitFor();
    const { seen, most } = await scrollToEnd(list);
    assert.equal(seen, count);
    assert.ok(most < 60, `${most} rows were there at once`);
    t.diagnostic(`frames of ${name}, in ms: ${JSON.stringify(await measureFrameTimes(list))}`);
    assert.deepEqual(page.pageErrors, []);
  });
