// A team's escalations: the sentences that set them, and the notification that they send.
import assert from "node:assert/strict";
import { test } from "node:test";
import { callApi, eventually, openPage, sendCustomerMessage, startBrowser, startNodes } from "./cluster.mjs";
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

test("the save bar names only the changed step, and stays small on a phone", async () => {
  const escalations = [90, 900, 1200].map((after_seconds) => ({ when: "no_reply", after_seconds, do: "next", only_first: true }));
  const id = await createDesk(node, "Bar", ["Bea"], { team: { escalations } });
  const page = await open(`teams/${id}`, { viewport: { width: 390, height: 800 } });
  await openSection(page, "Reply target");
  const action = page.getByRole("combobox", { name: "Action", exact: true }).last();
  await action.focus();
  await action.selectOption("supervisors");
  const lines = page.locator(".save .change-lines li");
  await eventually(() => lines.count(), 2);
  assert.match((await lines.allTextContents()).join("\n"), /^Escalation added: .*20\smin.*\nEscalation removed: .*20\smin.*$/);
  const [bar, field] = [await page.locator(".save").boundingBox(), await action.boundingBox()];
  assert.ok(bar.height <= 200, `the bar is ${bar.height} px high`);
  assert.ok(field.y + field.height <= bar.y, "the bar covers the field");
});

for (const [locale, heading, add, question] of [
  ["en-GB", "Reply target", "Add escalation", /not saved/],
  ["de-DE", "Antwortziel", "Eskalation hinzufügen", /nicht gespeichert/],
])
  test(`leaving an unsaved escalation asks first, and keeps the draft (${locale})`, async () => {
    const id = await createDesk(node, `Leave${locale.slice(0, 2)}`, [`Lea${locale.slice(0, 2)}`]);
    const page = await open(`teams/${id}`, { locale });
    const overview = page.locator("nav a[href='#/now']").first();
    await page.getByRole("heading", { name: heading }).click();
    await page.getByRole("button", { name: add }).click();
    page.staysOnPage = true;
    await overview.click();
    await eventually(() => page.questions.length, 1);
    assert.match(page.questions[0], question);
    await eventually(() => page.evaluate(() => navigation.canGoForward), true); // the link's entry is taken back
    await eventually(() => page.evaluate(() => location.hash), `#/teams/${id}`);

    page.staysOnPage = false;
    await page.goto(`${node.url}/#/teams/${id}/history`); // the same form
    await overview.click();
    await page.locator(".left-draft a").click();
    await page.getByRole("button", { name: /^(Discard|Verwerfen)$/ }).click();
    await overview.click();
    await page.locator(".form").waitFor({ state: "detached" });
    assert.equal(page.questions.length, 2);
  });

test("declining to leave a page keeps the browser's history", async () => {
  const id = await createDesk(node, "Declined", ["Dee"]);
  const page = await open("now");
  for (const screen of ["teams", `teams/${id}`, "people"]) await page.goto(`${node.url}/#/${screen}`);
  await page.goBack();
  await page.getByRole("heading", { name: "Reply target" }).click();
  await page.getByRole("button", { name: "Add escalation" }).click();
  const position = () =>
    page.evaluate(() => {
      const hashes = navigation.entries().map((entry) => new URL(entry.url).hash);
      return `${location.hash} in ${hashes.slice(-4).join(" ")}`;
    });
  const go = (steps) => () => page.evaluate((delta) => history.go(delta), steps);
  const replaceEntry = () => page.evaluate(() => location.replace("#/rules"));
  const followLink = () => page.locator("nav a[href='#/now']").first().click();
  page.staysOnPage = true;
  const attempts = [
    [go(1), "#/people"],
    [go(-1), "#/people"],
    [go(-2), "#/people"],
    [replaceEntry, "#/people"],
    [followLink, "#/now"], // as always, a link takes the place of the later entries
    [followLink, "#/now"],
    [go(1), "#/now"],
  ];
  for (const [earlierQuestions, [leave, next]] of attempts.entries()) {
    await leave();
    await eventually(() => page.questions.length, earlierQuestions + 1);
    await eventually(position, `#/teams/${id} in #/now #/teams #/teams/${id} ${next}`);
  }
  page.staysOnPage = false;
  await page.goBack();
  await page.getByRole("heading", { name: "Teams", exact: true }).waitFor();
  assert.equal(page.questions.length, attempts.length + 1);
});

test("a browser without the Navigation API stays on the page, too", async () => {
  const id = await createDesk(node, "Older", ["Ollie"]);
  const page = await open(`teams/${id}`);
  await page.addInitScript(() => Object.defineProperty(window, "navigation", { value: undefined }));
  await page.reload();
  await page.getByRole("heading", { name: "Reply target" }).click();
  await page.getByRole("button", { name: "Add escalation" }).click();
  page.staysOnPage = true;
  await page.locator("nav a[href='#/now']").first().click();
  await eventually(() => page.questions.length, 1);
  await eventually(() => page.evaluate(() => location.hash), `#/teams/${id}`);
  await page.getByRole("button", { name: "Discard", exact: true }).waitFor();
});

test("leaving the preview of an import asks first", async () => {
  const page = await open("import/agents");
  const file = { name: "people.csv", mimeType: "text/csv", buffer: Buffer.from("name,email\nNew One,new@example.com\n") };
  await page.getByLabel("Choose an Excel or CSV file").setInputFiles(file);
  await page.locator(".import .part .button.main").waitFor();
  await page.locator("h1 a").click();
  await eventually(() => page.questions.length, 1);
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
  await page.getByRole("link", { name: "Next shift" }).waitFor();
  assert.equal(await page.getByText(/prompt transfer/i).count(), 0);
});
