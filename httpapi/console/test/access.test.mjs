// Every screen in both themes, on a phone, and by keyboard.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode, waitUntilSettled } from "./cluster.mjs";

const cluster = await startNode();
const browser = await startBrowser();
const [node] = cluster.nodes;
const axe = readFileSync(new URL("../node_modules/axe-core/axe.min.js", import.meta.url), "utf8");

const { id: item, contact } = (await sendCustomerMessage(node, "Ann Lee")).conversation; // of chris
await sendCustomerMessage(node, "Bob Ray");

await callApi(node, "PUT", "/rules/vip", {
  name: "VIPs first",
  on: { on: "conversation_opened", inbox: "sms" },
  when: {
    all: [
      { field: "contact.vip", op: "is", value: "true" },
      { not: { any: [{ field: "contact.tags", op: "has_any", values: ["a", "b"] }] } },
    ],
  },
  steps: [
    { set_priority: { priority: 5 } },
    {
      branch: {
        if: { field: "team.eligible", of: "sales", op: "is", value: "true" },
        else: [{ assign: { team: "sales", within_seconds: 60, otherwise: [{ close: {} }] } }],
      },
    },
  ],
});

await callApi(node, "PUT", "/connectors/whatsapp", { name: "WhatsApp", kind: "whatsapp", inbox: "sms" });
await callApi(node, "PUT", "/connectors/chatwoot", { name: "Chatwoot", kind: "chatwoot", inbox: "chat" });
await callApi(node, "PUT", "/webhooks/crm", { name: "The CRM", url: "https://crm.example.com/rondo", off: true });

const screens = [
  "now",
  "wallboard",
  "now/support",
  "now/sales",
  "conversations?assignee=me",
  `conversations/${item}`,
  "notifications",
  `story/${item}`,
  "conversations",
  "conversations?team=sales&select=all",
  "contacts",
  "contacts?show=duplicates",
  "contacts?show=accounts",
  `contacts/${contact}`,
  "person/chris",
  "import/agents",
  "nowhere",
  "teams",
  "teams/sales",
  "teams/sales/advanced",
  "inboxes",
  "inboxes/sms",
  "inboxes/sms/advanced",
  "inboxes/sms/history",
  "connect",
  "connect/whatsapp/whatsapp",
  "connections",
  "connections/in/whatsapp",
  "connections/in/chatwoot",
  "connections/out/crm",
  "people",
  "people/ana",
  "people/ana/notifications",
  "schedules",
  "rules",
  "rules/new/templates",
  "rules/new/round-robin",
  "rules/new/by-keyword",
  "rules/vip",
  "reports",
  "reports/fairness",
  "turns?list=received",
  "start",
  "did",
  "cluster",
  "cluster/access",
  "cluster/audit",
];

test("an offer is accepted by a letter, and who is too slow is told who won", async () => {
  const page = await openPage(browser, `${node.url}/#/inbox`, { as: "ana" });
  await sendCustomerMessage(node, "Carla Nunes", "chat"); // the first turn of support is hers
  await page.getByText("New offer: Carla Nunes").waitFor();
  await page.keyboard.press("a");
  await page.getByText("Carla Nunes assigned to you.").waitFor();
  await page.locator("article h1", { hasText: "Carla Nunes" }).waitFor();

  const { conversation } = await sendCustomerMessage(node, "Dan Fox");
  await callApi(node, "DELETE", `/conversations/${conversation.id}/assignee`);
  await page.route("**/claim", async (route) => {
    await callApi(node, "POST", `/conversations/${conversation.id}/claim`, { agent: "mallory" });
    await route.continue();
  });
  await page.goto(`${node.url}/#/story/${conversation.id}`);
  await page.getByRole("button", { name: "Claim" }).click();
  await page.getByText("This conversation is already assigned to Mallory Quinn.").waitFor();
  assert.deepEqual(page.pageErrors, []);
});

/** The rules whose result depends on colours. The theme changes nothing else. */
const colourRules = ["color-contrast", "link-in-text-block"];

/** Runs all axe rules in the light theme, and the colour rules again in the dark theme. */
async function assertAccessible(page, screen) {
  for (const [colorScheme, options] of Object.entries({ light: {}, dark: { runOnly: colourRules } })) {
    await page.emulateMedia({ colorScheme });
    const found = await page.evaluate(async (args) => {
      const { violations } = await window.axe.run({ ...args, resultTypes: ["violations"] });
      return violations.map(({ id, nodes }) => `${id}: ${nodes.map((node) => node.html).join(" ")}`);
    }, options);
    assert.deepEqual(found, [], `${screen}, ${colorScheme}`);
  }
}

async function showScreen(page, screen) {
  await page.goto(`${node.url}/#/${screen}`);
  await waitUntilSettled(page);
}

test("axe finds nothing in either theme", async () => {
  const page = await openPage(browser, node.url, { as: "chris", countsRequests: true, reducedMotion: "reduce", bypassCSP: true });
  await page.evaluate(axe);
  for (const screen of screens) {
    await showScreen(page, screen);
    await assertAccessible(page, screen);
  }
  await page.keyboard.press("Control+k");
  await page.keyboard.type("ann");
  await page.getByRole("option", { name: "Ann Lee" }).waitFor();
  await waitUntilSettled(page);
  await assertAccessible(page, "find");
});

test("an offer and the Settings menu are accessible, and fit on a phone", async () => {
  const { offered_to: agent } = (await sendCustomerMessage(node, "Eli Gold", "chat")).decision;
  await callApi(node, "PATCH", `/agents/${agent}`, { role: "supervisor" });
  const page = await openPage(browser, node.url, { as: agent, countsRequests: true, reducedMotion: "reduce", bypassCSP: true });
  await page.getByText("New offer: Eli Gold").waitFor();
  await waitUntilSettled(page);
  await page.evaluate(axe);
  await assertAccessible(page, "offer");
  await showScreen(page, `conversations/${item}`);
  const [offer, actions] = await Promise.all([".offers", ".conversation-actions"].map((part) => page.locator(part).boundingBox()));
  assert.ok(actions.y + actions.height <= offer.y, "the offer covers the conversation's actions");
  await showScreen(page, "now");
  await page.setViewportSize({ width: 360, height: 740 });
  await waitUntilSettled(page);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
});

for (const [width, directions] of [
  [360, ["ltr", "rtl"]],
  [1280, ["rtl"]],
])
  test(`nothing is wider than ${width} pixels, ${directions.join(" and ")}`, async () => {
    const page = await openPage(browser, node.url, { as: "chris", countsRequests: true, viewport: { width, height: 740 } });
    for (const screen of screens) {
      await showScreen(page, screen);
      for (const direction of directions) {
        const found = await page.evaluate((dir) => {
          document.documentElement.dir = dir;
          return document.documentElement.scrollWidth;
        }, direction);
        assert.equal(found, width, `${screen}, ${direction}`);
      }
    }
  });

for (const width of [360, 390, 412])
  test(`what is done with a member of a team is in one line, ${width} pixels`, async () => {
    const page = await openPage(browser, `${node.url}/#/teams/sales`, { viewport: { width, height: 740 } });
    const row = page.locator(".members > li").first();
    const middle = async (part) => {
      const { y, height } = await part.boundingBox();
      return y + height / 2;
    };
    const away = await middle(row.getByRole("switch"));
    const takeOut = await middle(row.getByRole("button", { name: /^Remove / }));
    assert.ok(Math.abs(away - takeOut) < 3, `${away} and ${takeOut}`);
  });

test("what one may do with a new rule is in one line, on a phone, too", async () => {
  const page = await openPage(browser, `${node.url}/#/rules/new/least-open`, { viewport: { width: 390, height: 740 } });
  const top = async (name) => (await page.getByRole("button", { name, exact: true }).boundingBox()).y;
  const inOneLine = async () => assert.equal(await top("Save"), await top("Save and publish"));
  await inOneLine();
  await page.getByRole("button", { name: "Save and publish" }).click();
  await page.getByText("Required: Team.").waitFor();
  await inOneLine();
});

for (const locale of ["en-GB", "de-DE"])
  test(`at 1280 by 800, the first conversation starts within 120 pixels and assignees are not cut, ${locale}`, async () => {
    const page = await openPage(browser, node.url, { as: "chris", locale, countsRequests: true, viewport: { width: 1280, height: 800 } });
    for (const screen of ["conversations?assignee=me", "conversations", `conversations/${item}`]) {
      await showScreen(page, screen);
      const { y } = await page.locator(".conversations tbody tr").first().boundingBox();
      assert.ok(y <= 120, `${screen}: ${y}`);
    }
    const name = page.locator(".conversations").getByText("Mallory Quinn").first();
    assert.ok(await name.evaluate((text) => text.clientWidth > 0 && text.scrollWidth <= text.clientWidth));
  });

test("browser notifications are not offered where they cannot work", async () => {
  const url = `${node.url}/#/notifications`;
  const phone = await openPage(browser, url, { as: "chris", userAgent: "Mozilla/5.0 (Linux; Android 14) Chrome/130 Mobile" });
  const tablet = await openPage(browser, url, { as: "chris" });
  await tablet.evaluate(() => {
    window.Notification = Object.assign(() => {}, { requestPermission: async () => "granted" }); // `new` throws, as on Android
  });
  await tablet.getByLabel("Browser notifications").click();
  for (const page of [phone, tablet]) {
    await page.getByText("Use Slack or email instead.").waitFor();
    assert.equal(await page.getByLabel("Browser notifications").count(), 0);
  }
});
