// Regenerates the screenshots of the main README and of the manual: npm run screenshots.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, openPage, startBrowser, startNodes, waitUntilSettled } from "./test/cluster.mjs";
import { followTutorial } from "./test/tutorial.mjs";

const maxBytes = 150 * 1024; // per image
const viewportSize = { width: 1280, height: 800 };

// A time zone where it is now 17:00, so that the charts show most of a working day.
const hour = new Date().getUTCHours();
const hoursAhead = ((17 - hour + 36) % 24) - 12;
const timezoneId = `Etc/GMT${hoursAhead > 0 ? "-" : "+"}${Math.abs(hoursAhead)}`;
process.env.TZ = timezoneId; // the generated company's shifts follow the time zone of its process

const settings = { timezoneId, viewport: viewportSize, reducedMotion: "reduce", countsRequests: true };

test("overview on a good day", async () => {
  const [node] = (await startNodes("--demo", "--agents", "100", "--nodes", "1")).nodes;
  const page = await openPage(await startBrowser(), `${node.url}/#/now`, { ...settings, colorScheme: "light" });
  await page.locator(".team-table tbody tr").first().waitFor();
  await page.locator(".hour-bars i").first().waitFor();
  await waitUntilSettled(page);
  const cards = await page.locator(".rotation-cards").boundingBox();
  await page.setViewportSize({ ...viewportSize, height: Math.ceil(cards.y + cards.height) + 10 });
  const png = await captureScreenshot(page);
  const { items } = await callApi(node, "GET", "/reports/problems");
  assert.ok(items.length <= 1, `the README shows at most one problem, but the demo has ${items.map((item) => item.code)}`);
  await saveScreenshots(page, [["overview", png]]);
});

test("daily screens", async () => {
  const [node] = (await startNodes("--demo", "--agents", "100", "--open-per-agent", "10", "--nodes", "1")).nodes;
  const browser = await startBrowser();
  const screenshots = [];
  const screenshot = async (name, page) => {
    await page.mouse.move(0, 0);
    await page.emulateMedia({ colorScheme: "light" });
    await waitUntilSettled(page);
    screenshots.push([name, await captureScreenshot(page)]);
  };

  const page = await openPage(browser, `${node.url}/#/conversations?assignee=none&state=waiting,held,manual&sort=-priority`, settings);
  for (const row of [0, 1]) await page.locator(".conversations tbody input").nth(row).check();
  await screenshot("conversations", page);

  const agent = await offerToBusyAgent(node);
  const [newest] = (
    await callApi(node, "GET", `/conversations?assignee=${agent}&status=open&state=assigned&kind=conversation&sort=-opened_at`)
  ).items;
  const [notification] = (await callApi(node, "GET", `/agents/${agent}/notifications?limit=1`)).items;
  await callApi(node, "POST", `/agents/${agent}/notifications/read`, { up_to: notification.id });
  const url = `${node.url}/#/conversations/${newest.id}?assignee=me&sort=-opened_at`;
  const inbox = await openPage(browser, url, { ...settings, as: agent });
  await inbox.getByRole("button", { name: /^Accept/ }).waitFor();
  await inbox.locator(".message-text").first().waitFor();
  await screenshot("inbox", inbox);
  await saveScreenshots(page, screenshots);
});

test("what-if", async () => {
  const [node] = (await startNodes("--demo", "--agents", "20", "--nodes", "1")).nodes;
  const page = await openPage(await startBrowser(), `${node.url}/#/teams/orders-europe/workload`, {
    timezoneId,
    viewport: viewportSize,
    reducedMotion: "reduce",
  });
  await page.getByLabel(/^Capacity/).fill("4");
  await page.getByRole("button", { name: "Try on last week" }).click();
  await page.locator(".verdict").waitFor({ timeout: 120_000 });
  await page.evaluate(() => document.activeElement.blur());
  await page.mouse.move(0, 0);
  await page.emulateMedia({ colorScheme: "light" });
  await saveScreenshots(page, [["what-if", await captureScreenshot(page)]]);
});

/** Makes a generated team require acceptance, has a customer write to it, and returns the agent who receives the offer. */
async function offerToBusyAgent(node) {
  await callApi(node, "PATCH", "/teams/orders-europe", { rotation: { offer_seconds: 45 } });
  const inbox = (await callApi(node, "GET", "/inboxes?limit=200")).items.find((item) => item.assignment.team === "orders-europe");
  const message = { id: "M1", direction: "inbound", from: { address: "wanda.kral@example.org", name: "Wanda Kral" } };
  return (await callApi(node, "POST", `/inboxes/${inbox.id}/messages`, message)).conversation.assignment.offer.agent;
}

test("tutorial", async () => {
  const [node] = (await startNodes()).nodes;
  const browser = await startBrowser();
  const viewport = { width: 1280, height: 800 };
  const screenshots = [];
  const screenshot = async (name, page) => {
    await page.setViewportSize(viewport); // a tab opened by a link has the browser's default size
    await page.mouse.move(0, 0);
    screenshots.push([name, await captureScreenshot(page)]);
  };
  await followTutorial(browser, node, { screenshot, timezoneId, viewport, colorScheme: "light", reducedMotion: "reduce" });
  await saveScreenshots(await openPage(browser, "about:blank"), screenshots);
});

/** Takes a PNG screenshot once all names on the page have loaded. */
async function captureScreenshot(page) {
  await page.getByText("…", { exact: true }).first().waitFor({ state: "detached" });
  return page.screenshot();
}

/** Writes pairs of name and PNG to the manual's images as WebP. */
async function saveScreenshots(page, screenshots) {
  for (const [name, png] of screenshots) {
    const file = `../manual/images/${name}.webp`;
    const webp = await toWebP(page, png);
    if (webp.length > maxBytes) throw new Error(`${file} is ${webp.length} bytes; the limit is ${maxBytes}`);
    writeFileSync(file, webp);
  }
}

/** Converts a PNG to WebP, which is much smaller, using the browser's encoder. */
async function toWebP(page, png) {
  const packed = await page.context().newPage();
  const data = await packed.evaluate(
    async (url) => {
      const picture = new Image();
      picture.src = url;
      await picture.decode();
      const canvas = new OffscreenCanvas(picture.width, picture.height);
      canvas.getContext("2d").drawImage(picture, 0, 0);
      const bytes = new Uint8Array(await (await canvas.convertToBlob({ type: "image/webp", quality: 0.85 })).arrayBuffer());
      return Array.from(bytes);
    },
    `data:image/png;base64,${png.toString("base64")}`,
  );
  await packed.close();
  return Buffer.from(data);
}
