// Every way of leaving a customer waiting is on the Overview, one click from the customer.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNode } from "./cluster.mjs";
import { createDesk } from "./desk.mjs";

const [node] = (await startNode()).nodes;
const browser = await startBrowser();

const setInbox = (id, assignment) => callApi(node, "PATCH", `/inboxes/${id}`, { assignment });
const leave = (id) => callApi(node, "PUT", `/agents/${id}-rep/presence`, { status: "away" });
const customerOf = (id) => ({ address: `${id}@example.com`, name: `Customer of ${id}` });

/** Each case is a team. `before` and `after` run around the customer's arrival, and `request` adds to it. */
const cases = {
  unstaffed: { text: "Nobody is available in unstaffed", before: leave },
  language: { text: "Needs the language tlh", request: { requires: { language: "tlh" } } },
  full: { text: "full is full", team: { capacity: { open: 1 } }, before: (id) => sendCustomerMessage(node, "Earlier", id) },
  manual: { text: "Not claimed", before: (id) => setInbox(id, { mode: "manual" }) },
  unknown: { text: "Unknown sender", before: (id) => setInbox(id, { assign_unknown: false }) },
  excluded: { text: "Excluded tag", request: { tags: ["legal"] } },
  bot: { text: "No response from the bot", before: (id) => setInbox(id, { bot: "robo" }) },
  held: { text: "On hold", after: (id) => callApi(node, "DELETE", `/conversations/${id}/assignee`) },
  absent: { text: "Assignee is absent", after: leave },
  owner: {
    text: "Reserved for an absent or busy agent",
    before: async (id) => {
      const { name, address } = customerOf(id);
      await callApi(node, "PUT", `/contacts/${id}`, { name, addresses: [address], owner: `${id}-rep` });
      await setInbox(id, { when_owner_absent: "wait" });
      await leave(id);
    },
  },
  closed: { text: "closed is closed", before: (id) => setInbox(id, { hours: "never", outside_hours: "wait" }) },
};

test("a list that cannot be read is never an all-clear", async () => {
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.getByText("Nothing needs attention.").waitFor();
  await page.route("**/v1/reports/problems*", (route) => route.fulfill({ status: 404, json: { status: 404, code: "no_route" } }));
  await sendCustomerMessage(node, "Served at once");
  await page.getByText("could not check for problems").waitFor();
  assert.equal(await page.getByText("Nothing needs attention.").count(), 0);
});

test("each waiting customer is one click from the Overview", async () => {
  await callApi(node, "PUT", "/agents/robo", { name: "Robo", kind: "bot" });
  await callApi(node, "PUT", "/agents/chief", { name: "Chief", role: "supervisor" });
  await callApi(node, "PUT", "/schedules/never", { name: "Never", zone: "UTC", weekly: [] });
  for (const [id, { team, before, request, after }] of Object.entries(cases)) {
    const alerts = { held_alert_seconds: 1, rotation: { alert_after_seconds: 1, exclude_tags: ["legal"] } };
    await createDesk(node, id, [`${id}-rep`], { team: { ...alerts, ...team } });
    await before?.(id);
    await callApi(node, "POST", "/conversations", { id, inbox: id, from: customerOf(id), ...request });
    await after?.(id);
  }
  const page = await openPage(browser, `${node.url}/#/now`);
  for (const [id, { text }] of Object.entries(cases)) {
    await page.locator(".problems li", { hasText: text }).getByRole("link").first().click();
    await page.waitForURL("**/#/conversations?*");
    await page.getByText(customerOf(id).name).first().waitFor();
    await page.goBack();
  }
  await page.getByRole("link", { name: "Wallboard" }).click();
  await page.locator(".tiles .warning", { hasText: "bot" }).getByText("Long wait").waitFor();
  await page.locator(".tiles .info").getByText("Closed", { exact: true }).waitFor();
  assert.deepEqual(page.pageErrors, []);
});
