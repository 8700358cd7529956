// A team's escalations: the sentences that set them, and the notification that they send.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
import { createDesk, fillDuration, openSection, saveChanges } from "./desk.mjs";

const [node] = (await startNodes("--nodes", "1")).nodes;
const browser = await startBrowser();
const api = (...args) => callApi(node, ...args);
const open = (path, settings) => openPage(browser, `${node.url}/#/${path}`, settings);
const formatStep = (step) => `${step.when} ${step.after_seconds} ${step.do} ${step.only_first} ${step.hours}`;
const readSteps = async (id) => (await api("GET", `/teams/${id}`)).escalations.map(formatStep);

test("a sentence sets a move and a notification, and keeps the steps that it cannot show", async () => {
  const kept = { when: "waiting", after_seconds: 60, do: "priority", priority: 5, hours: "always" };
  const id = await createDesk(node, "Sentences", ["Sam"], { team: { escalations: [kept] } });
  const page = await open(`teams/${id}`);
  await openSection(page, "Reply target");
  await page.getByText("waiting 60s priority:5 hours:always").waitFor();
  await page.getByRole("button", { name: "Add escalation" }).click();
  await saveChanges(page);
  const first = "waiting 60 priority false always";
  assert.deepEqual(await readSteps(id), [first, "no_reply 600 supervisors false inbox", "no_reply 600 next false inbox"]);

  await fillDuration(page, "Time without a reply", 3, "minutes");
  await page.getByRole("combobox", { name: "Action", exact: true }).selectOption("next");
  await page.getByRole("checkbox", { name: "Only for the first assignee" }).check();
  await saveChanges(page);
  assert.deepEqual(await readSteps(id), [first, "no_reply 180 next true inbox"]);

  await page.getByRole("button", { name: /^Remove: If nobody replies/ }).click();
  await saveChanges(page);
  assert.deepEqual(await readSteps(id), [first]);
  assert.deepEqual(page.pageErrors, []);
});

test("the supervisor's notification says what happened, and who has the customer now", async () => {
  await api("PUT", "/agents/mia", { name: "Mia", role: "supervisor" });
  const escalations = ["supervisors", "next"].map((action) => ({ when: "no_reply", after_seconds: 5, do: action, only_first: true }));
  const id = await createDesk(node, "Silent", ["Ada", "Bob"], { team: { escalations, supervisors: [{ agent: "mia" }] } });
  const page = await open("notifications", { as: "mia" });
  await sendCustomerMessage(node, "Kim", id);
  await page.locator(".told").getByText("got no reply in time. Bob has the conversation now.").waitFor();
});

test("the gallery of rules does not offer Prompt transfer", async () => {
  const page = await open("rules/new/templates");
  await page.getByText("Next shift").waitFor();
  assert.equal(await page.getByText(/prompt transfer/i).count(), 0);
});
