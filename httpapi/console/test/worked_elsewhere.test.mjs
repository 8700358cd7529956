// A team that answers its leads in its own tools.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { callApi, eventually, openPage, rondoBinary, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk, saveChanges } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
await createDesk(node, "Sales", ["Ana", "Ben"]);

const cli = (line) => execFileSync(rondoBinary, [...line.split(" "), "--server", node.url], { encoding: "utf8", stdio: "pipe" });

async function readChoice(inbox) {
  const { assignment } = await callApi(node, "GET", `/inboxes/${inbox}`);
  return [assignment.unanswered_waits, assignment.close_inactive_days];
}

test("the console's question and the CLI's flag make the same choice", async () => {
  cli("connector create form --team sales --worked-elsewhere");
  assert.deepEqual(await readChoice("form"), ["ignore", 7]);

  const page = await openPage(browser, `${node.url}/#/inboxes/sales/advanced`);
  await page.getByText("choose “In another tool” above").waitFor({ state: "attached" }); // the only remedy that the page names
  await page.getByLabel("Where do agents work on these?").selectOption("In another tool");
  await saveChanges(page);
  await page.getByText("Quiet conversations that will close in ten minutes: 0.").waitFor();
  assert.deepEqual(await readChoice("sales"), ["ignore", 7]);
  await page.close();

  cli("inbox set sales --worked-elsewhere=false");
  assert.deepEqual(await readChoice("sales"), ["alert", 0]);
});

test("replies are not measured, and a release moves no owner", async () => {
  cli("lead create form quote --from kim@example.com");
  assert.match(cli("report waiting"), /not measured/);
  const page = await openPage(browser, `${node.url}/#/reports/waiting`);
  await page.getByRole("button", { name: /First response time\s*Not measured/ }).waitFor();

  await page.goto(`${node.url}/#/people/ana`);
  await page.getByRole("button", { name: "Requeue all conversations" }).click();
  await page.getByRole("button", { name: /and requeue$/ }).click();
  await page.getByText("Conversations requeued: 1. Kept: 0. Customers who change owner: 0.").waitFor();
  await page.close();
});

test("a rule is set to ignore office hours", async () => {
  await callApi(node, "PUT", "/rules/quotes", { name: "Quotes", on: { on: "form_submitted" }, steps: [{ assign: { team: "sales" } }] });
  const page = await openPage(browser, `${node.url}/#/rules/quotes`);
  await page.locator("summary", { hasText: "Advanced settings" }).last().click();
  await page.getByLabel("Respect office hours").selectOption("No, assign at any time");
  await page.getByRole("button", { name: "Save", exact: true }).click();
  await eventually(async () => (await callApi(node, "GET", "/rules/quotes")).office_hours, "ignore");
  assert.deepEqual(page.pageErrors, []);
  await page.close();
});

test("the Overview shows no reply time, and links to a target that waits for replies", async () => {
  cli("agent away ben");
  cli("lead create form quote --from lou@example.com");
  cli("team set sales --sla-within 5m");
  const page = await openPage(browser, `${node.url}/#/now`);
  await page.locator("[data-measure=first_reply]").getByText("Not measured").waitFor();
  await page.getByText("an escalation of Sales waits for replies").waitFor();
  assert.match(await page.getByRole("link", { name: "Fix setting" }).getAttribute("href"), /teams\/sales\/target/);
  await page.close();
});

test("an assignment that is undone from its toast does not count as manual", async () => {
  const { conversation } = await sendCustomerMessage(node, "Uma", await createDesk(node, "Care", ["Cal", "Dee"]));
  const page = await openPage(browser, `${node.url}/#/story/${conversation.id}`);
  await page.getByRole("button", { name: "Assigned to" }).click();
  await page.getByRole("dialog").getByText("Dee").click();
  await page.locator("#toast").getByRole("button", { name: "Undo" }).click();
  await eventually(async () => (await callApi(node, "GET", `/conversations/${conversation.id}`)).assignee, "cal");
  const report = JSON.stringify(await callApi(node, "GET", "/reports/turns?team=care&from=1d"));
  assert.match(report, /"by_hand":0/);
  assert.doesNotMatch(report, /"by_hand":1/);
  await page.close();
});

test("the wizard and the CLI ask for the same working hours", async () => {
  const readHours = async (inbox) => {
    const { assignment } = await callApi(node, "GET", `/inboxes/${inbox}`);
    const { zone, weekly } = await callApi(node, "GET", `/schedules/${assignment.hours}`);
    return [zone, weekly];
  };
  const want = ["Europe/Berlin", [{ days: ["mon", "tue", "wed", "thu", "fri"], from: "08:30", to: "17:00" }]];
  cli("connector create form --id quotes --team sales --worked-elsewhere --weekly mon-fri,08:30-17:00 --zone Europe/Berlin");
  assert.deepEqual(await readHours("quotes"), want);

  const page = await openPage(browser, `${node.url}/#/connect/form`);
  await page.getByRole("button", { name: "Continue" }).click();
  await page.locator(".wizard-form select").first().selectOption("sales");
  await page.getByLabel("Where do agents work on these?").selectOption("In another tool");
  await page.getByLabel("When do they work?").selectOption("Monday to Friday");
  await page.getByRole("textbox", { name: "Working hours", exact: true }).fill("8:30-5");
  await page.getByRole("button", { name: "Connect", exact: true }).click(); // the ambiguous hours block it
  await page.getByRole("button", { name: "08:30–17:00", exact: true }).click();
  await page.getByLabel("Time zone").selectOption("Europe/Berlin");
  await page.getByRole("button", { name: "Connect", exact: true }).click();
  await page.getByRole("button", { name: "Copy HTML" }).waitFor();
  assert.deepEqual(await readHours("web-form"), want);
  await page.close();
});
