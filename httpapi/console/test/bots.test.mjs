// A bot answers first, and people take over.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
await callApi(node, "PUT", "/agents/robo", { name: "Robo", kind: "bot" });
await createDesk(node, "Chat", ["Ana", "Ben"], { inbox: { assignment: { mode: "rotation", team: "chat", bot: "robo" } } });

const asBot = (path, body) => callApi(node, "POST", `/conversations/${path}`, body, { "Rondo-Actor": "agent:robo" });
const startChat = async (name) => (await sendCustomerMessage(node, name, "chat")).conversation.id;

test("an agent reads the bot's note, and takes over", async () => {
  const id = await startChat("Kim");
  await asBot(`${id}/notes`, { id: "summary", text: "Kim was charged twice." });
  const page = await openPage(browser, `${node.url}/#/story/${id}`, { as: "ben" });
  await page.locator(".request .message", { hasText: "Note from the bot" }).getByText("Kim was charged twice.").waitFor();
  await page.getByRole("button", { name: "Take over" }).click();
  await eventually(async () => (await callApi(node, "GET", `/conversations/${id}`)).assignee, "ben");
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});

test("the report shows what the bot achieved, also for one tag", async () => {
  const id = await startChat("Lou");
  await callApi(node, "PUT", `/conversations/${id}/tags/invoice`);
  await asBot(`${id}/messages`, { id: "answer", direction: "outbound" });
  await asBot(`${id}/close`, {});
  const page = await openPage(browser, `${node.url}/#/reports/today`);
  const readCounts = async () => (await page.getByRole("region", { name: "Bots" }).getByRole("cell").allTextContents()).slice(0, 3);
  await eventually(readCounts, ["1", "0", "1"]);
  await page.getByLabel("Tags").fill("invoice");
  await page.keyboard.press("Enter");
  await eventually(readCounts, ["1", "0", "0"]);
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});
